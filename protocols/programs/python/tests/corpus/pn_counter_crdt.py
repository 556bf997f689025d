from collections import Counter

class PNCounter:
    def __init__(self, name):
        self.name, self.up, self.down = name, Counter(), Counter()

    def __iadd__(self, n):
        (self.up if n > 0 else self.down)[self.name] += abs(n)
        return self

    def __int__(self):
        return self.up.total() - self.down.total()

    def on_sync(self, other):
        self.up |= other.up
        self.down |= other.down

nodes = list(map(PNCounter, ["eu", "us", "asia"]))
for i, n in [(0, 5), (1, -2), (2, 4), (0, -1)]:
    nodes[i] += n
for src, dst in [(0, 1), (0, 1), (1, 2), (2, 0), (0, 1)]:
    nodes[dst].on_sync(nodes[src])
    print(src, "->", dst, [int(n) for n in nodes])
