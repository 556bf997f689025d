def buildTable(pat):
    table = [0] * len(pat)
    k = 0
    for i in range(1, len(pat)):
        while k > 0 and pat[i] != pat[k]:
            k = table[k-1]
        if pat[i] == pat[k]:
            k = k + 1
        table[i] = k
    return table

def findAll(text, pat):
    table = buildTable(pat + "#" + text)
    hits = []
    for i in range(len(table)):
        if table[i] == len(pat):
            hits.append(i - 2*len(pat))
    return hits

dna = "ACGACGACTTGTCGT"
reverse = dna.translate(str.maketrans("ACGT", "TGCA"))[::-1]
for p in ["ACGAC", "GT", "GGG"]:
    print("%-6s forward %s reverse %s" % (p, findAll(dna, p), findAll(reverse, p)))
