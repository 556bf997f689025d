import hashlib

class Bloom:
    BITS = 64

    def __init__(self, words):
        self.mask = 0
        for w in words:
            for p in self.positions(w):
                self.mask |= 1 << p

    @classmethod
    def positions(cls, word):
        return [b % cls.BITS for b in hashlib.sha256(word.encode("utf-8")).digest()[:3]]

    def __contains__(self, word):
        return all(self.mask >> p & 1 for p in self.positions(word))

b = Bloom(f"user{i}" for i in range(12))
print(f"{b.mask:#018x}", b.mask.bit_count(), "user3" in b)
print("false positives", [i for i in range(60) if f"guest{i}" in b])
