import heapq
from itertools import groupby

class LSM:
    def __init__(self):
        self.mem, self.runs = {}, []

    def put(self, key, value=None, /):
        self.mem[key] = value
        if len(self.mem) >= 2:
            self.runs.insert(0, sorted(self.mem.items()))
            self.mem.clear()

    def compact(self):
        merged = heapq.merge(*self.runs, key=lambda kv: kv[0])
        newest = (next(g) for _, g in groupby(merged, lambda kv: kv[0]))
        self.runs = [[(k, v) for k, v in newest if v is not None]]

db = LSM()
for op in [("b", 1), ("a", 2), ("c", 3), ("b",), ("a", 9), ("d", 0)]:
    db.put(*op)
print(db.runs)
db.compact()
print(db.__dict__)
