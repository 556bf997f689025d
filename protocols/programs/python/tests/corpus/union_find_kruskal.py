from operator import itemgetter

class DSU:
    def __init__(self, n):
        self.p = [*range(n)]; self.size = [1] * n

    def find(self, x):
        if self.p[x] != x:
            self.p[x] = self.find(self.p[x])
        return self.p[x]

    def union(self, a, b):
        a, b = sorted((self.find(a), self.find(b)), key=self.size.__getitem__)
        if a != b:
            self.p[a] = b
            self.size[b] += self.size[a]
        return a != b

d = DSU(5)
edges = [(0, 1, 4), (1, 2, 1), (0, 2, 2), (3, 4, 7), (2, 3, 5), (1, 4, 9)]
print([e for e in sorted(edges, key=itemgetter(2)) if d.union(*e[:2])])
print(vars(d))
