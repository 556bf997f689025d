from functools import lru_cache, partial

WORDS = "graph grape stack queue tree three heap".split()

@lru_cache(maxsize=None)
def distance(a: str, b: str) -> int:
    if not a or not b:
        return len(a) + len(b)
    return min(
        distance(a[1:], b) + 1,
        distance(a, b[1:]) + 1,
        distance(a[1:], b[1:]) + (a[0] != b[0]),
    )

def main() -> None:
    for typo in ["Grahp", "que", "stak"]:
        ranked = sorted(WORDS, key=partial(distance, typo.lower()))
        print(f"{typo!r}: did you mean {ranked[:2]}?")
    print(distance.cache_info())

if __name__ == "__main__":
    main()
