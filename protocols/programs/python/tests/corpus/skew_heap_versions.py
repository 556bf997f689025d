from functools import total_ordering

@total_ordering
class Version:
    def __init__(self, text):
        self.parts = tuple(int(p) for p in text.lstrip("v").split("."))
    def __eq__(self, other):
        return self.parts == other.parts
    def __lt__(self, other):
        return self.parts < other.parts

def meld(a, b):
    if not (a and b):
        return a or b
    if a[0] >= b[0]:
        a, b = b, a
    return a[0], meld(a[2], b), a[1]

heap = None
for v in ["v1.10", "1.2.3", "v0.9", "2.0", "1.2"]:
    heap = meld(heap, (Version(v), None, None))
while heap:
    top, *children = heap
    print(*top.parts, sep=".")
    heap = meld(*children)
