import math
import operator

class SegmentTree:
    def __init__(self, data, op, unit):
        self.n, self.op, self.unit = len(data), op, unit
        self.t = [unit] * self.n + data
        for i in range(self.n - 1, 0, -1):
            self.t[i] = op(self.t[2*i], self.t[2*i+1])

    def __getitem__(self, span):
        l, r, _ = span.indices(self.n)
        l, r, acc = l + self.n, r + self.n, self.unit
        while l < r:
            if l % 2:
                acc = self.op(acc, self.t[l])
            if r % 2:
                acc = self.op(acc, self.t[r - 1])
            l, r = (l + 1) // 2, r // 2
        return acc

for op, unit in (min, math.inf), (operator.add, 0), (math.gcd, 0):
    st = SegmentTree([12, 18, 24, 9, 30, 45], op, unit)
    print(op.__name__, st[:3], st[2:5], st[-2:])
