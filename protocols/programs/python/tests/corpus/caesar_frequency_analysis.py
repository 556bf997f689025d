import string

COMMON = "etaoinshr"

def shift(text, k):
    result = ""
    for ch in text:
        if ch in string.ascii_letters:
            base = ord("A") if ch.isupper() else ord("a")
            ch = chr((ord(ch) - base + k) % 26 + base)
        result += ch
    return result

def score(text):
    return sum([text.lower().count(c) for c in COMMON])

puzzle = shift("Meet me at the north station, ten to nine!", 11)
print("Puzzle: " + puzzle)
for k in sorted(range(26), key=lambda k: -score(shift(puzzle, -k)))[:3]:
    print(str(k) + ": " + shift(puzzle, -k))
