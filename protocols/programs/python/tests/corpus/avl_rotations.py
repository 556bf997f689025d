class Node(object):
    def __init__(self, key):
        self.key, self.kids, self.h = key, [None, None], 1

    def __str__(self):
        return "({1} {0} {2})".format(self.key, *[k or "." for k in self.kids])

height = lambda n: n.h if n else 0

def fix(n):
    n.h = 1 + max(map(height, n.kids))
    return n

def lift(n, d):
    child = n.kids[d]
    n.kids[d] = child.kids[not d]
    child.kids[not d] = fix(n)
    return fix(child)

def insert(n, key):
    if not n:
        return Node(key)
    d = key > n.key
    n.kids[d] = insert(n.kids[d], key)
    if height(n.kids[d]) - height(n.kids[not d]) > 1:
        if (key > n.kids[d].key) != d:
            n.kids[d] = lift(n.kids[d], not d)
        return lift(n, d)
    return fix(n)

root = None
for key in [1, 2, 4, 5, 6, 3]:
    root = insert(root, key)
    print(root)
