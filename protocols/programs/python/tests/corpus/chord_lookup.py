from functools import cached_property

M = 6
IDS = [2, 9, 17, 25, 36, 44, 58]

class ChordNode:
    def __init__(self, id):
        self.id = id
    def gap(self, x):
        return (x - self.id) % 2**M
    @cached_property
    def fingers(self):
        starts = [(self.id + 2**i) % 2**M for i in range(M)]
        return [min((n for n in IDS if n >= s), default=IDS[0]) for s in starts]
    def on_lookup(self, key):
        for f in reversed(self.fingers):
            if 0 < self.gap(f) < self.gap(key):
                return [self.id] + nodes[f].on_lookup(key)
        return [self.id, self.fingers[0]]

nodes = {i: ChordNode(i) for i in IDS}
for key in (12, 40, 63):
    print("key", key, "route", nodes[9].on_lookup(key))
