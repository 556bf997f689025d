from array import array
from itertools import accumulate

class Fenwick:
    def __init__(self, n):
        self.t = array("i", [0] * (n + 1))

    def add(self, i, delta):
        while i < len(self.t):
            self.t[i] += delta
            i += i & -i

    def prefix(self, i):
        return self.t[i] + self.prefix(i & (i - 1)) if i else 0

sales = [5, 3, -2, 8, 1, 6]
f = Fenwick(len(sales))
for day, n in enumerate(sales, 1):
    f.add(day, n)
assert [f.prefix(i) for i in range(7)] == list(accumulate(sales, initial=0))
print(f.t.tolist(), f.prefix(5) - f.prefix(2))
