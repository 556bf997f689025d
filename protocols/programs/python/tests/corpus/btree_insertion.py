import bisect
import json

def insert(node, key):
    keys, kids = node["keys"], node["kids"]
    i = bisect.bisect(keys, key)
    if not kids:
        keys.insert(i, key)
    elif split := insert(kids[i], key):
        keys[i:i] = split["keys"]
        kids[i:i + 1] = split["kids"]
    if len(keys) == 3:
        left = dict(keys=keys[:1], kids=kids[:2])
        right = dict(keys=keys[2:], kids=kids[2:])
        return dict(keys=[keys[1]], kids=[left, right])

root = {"keys": [], "kids": []}
for k in (10, 20, 5, 6, 12, 30, 7, 17):
    root = insert(root, k) or root
print(json.dumps(root, indent=2))
