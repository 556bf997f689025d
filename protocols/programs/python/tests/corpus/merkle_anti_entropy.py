import hashlib

class Replica:
    def __init__(self, blocks):
        self.blocks = list(blocks)

    def on_digest(self, lo, hi):
        h = hashlib.sha1()
        if hi - lo == 1:
            h.update(repr(self.blocks[lo]).encode())
        else:
            mid = (lo + hi) >> 1
            h.update(self.on_digest(lo, mid) + self.on_digest(mid, hi))
        return h.digest()

primary, backup = Replica("abcdefgh"), Replica("abXdefgY")
asks = [(0, 8)]
while asks:
    lo, hi = span = asks.pop()
    if primary.on_digest(*span) == backup.on_digest(*span):
        print(span, "in sync")
    elif hi - lo == 1:
        backup.blocks[lo] = primary.blocks[lo]
        print("copied block", lo)
    else:
        asks += (lo, (lo + hi) // 2), ((lo + hi) // 2, hi)
print(backup.blocks, backup.on_digest(0, 8).hex()[:12])
