import math
from itertools import pairwise
from typing import NamedTuple

class Point(NamedTuple):
    x: int
    y: int

    def turn(self, a, b):
        return (a.x - self.x) * (b.y - self.y) - (a.y - self.y) * (b.x - self.x)

def half(points):
    out = []
    for p in points:
        while len(out) > 1 and out[-2].turn(out[-1], p) <= 0:
            out.pop()
        out.append(p)
    return out[:-1]

trees = sorted({Point(i * 7 % 11, i * i % 13) for i in range(15)})
hull = half(trees) + half(reversed(trees))
print(hull)
print(f"fence {sum(math.dist(a, b) for a, b in pairwise(hull + hull[:1])):.3f}")
