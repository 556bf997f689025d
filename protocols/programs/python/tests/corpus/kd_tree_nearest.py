from collections import namedtuple
from math import dist

KD = namedtuple("KD", ["point", "axis", "left", "right"])

def build(pts, axis=0):
    if pts:
        pts = sorted(pts, key=lambda p: p[axis])
        m = len(pts) // 2
        return KD(pts[m], axis, build(pts[:m], 1 - axis), build(pts[m+1:], 1 - axis))

def nearest(t, q, best=(float("inf"), None)):
    if t is None:
        return best
    gap = q[t.axis] - t.point[t.axis]
    near, far = (t.left, t.right) if gap < 0 else (t.right, t.left)
    best = nearest(near, q, min(best, (dist(q, t.point), t.point)))
    return nearest(far, q, best) if abs(gap) < best[0] else best

tree = build([(1, 3), (6, 4), (9, 9), (4, 8), (8, 1)])
for q in [(9, 2), (3, 5.5)]:
    print("%.3f away: %r" % nearest(tree, q))
