from itertools import groupby

def transform(s):
    s += "$"
    order = sorted(range(len(s)), key=lambda i: s[i:])
    return "".join(s[i - 1] for i in order)

def invert(last):
    rows = [""] * len(last)
    for _ in last:
        rows = sorted(c + r for c, r in zip(last, rows))
    [row] = filter(lambda r: r.endswith("$"), rows)
    return row.removesuffix("$")

def rle(s):
    return "".join(f"{len(list(g))}{c}" for c, g in groupby(s))

for word in "banana", "mississippi", "tomtomtom":
    t = transform(word)
    print(word, t, rle(t), invert(t) == word, sep="\t")
