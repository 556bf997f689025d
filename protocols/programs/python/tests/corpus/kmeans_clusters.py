import random
from math import hypot

rng = random.Random(4)
points = [(rng.gauss(x, 1), rng.gauss(y, 1))
          for x, y in [(0, 0), (8, 1), (4, 7)] for _ in range(10)]

def centroid(group):
    return tuple(sum(axis) / len(group) for axis in zip(*group))

centers = rng.sample(points, 3)
for step in range(20):
    groups = {}
    for x, y in points:
        near = min(centers, key=lambda c: hypot(c[0] - x, c[1] - y))
        groups.setdefault(near, []).append((x, y))
    updated = sorted(map(centroid, groups.values()))
    if updated == centers:
        break
    centers = updated
for c in centers:
    print("({:+.2f}, {:+.2f}) has {n} points".format(*c, n=len(groups[c])))
