class Sparse(dict):
    def __missing__(self, key):
        return 0

    def __matmul__(self, other):
        out = Sparse()
        for (i, k), a in self.items():
            for (row, j), b in other.items():
                if k == row:
                    out[i, j] += a * b
        return out

    def __rmul__(self, scalar):
        return Sparse((k, scalar * v) for k, v in self.items())

    @property
    def T(self):
        return Sparse({(j, i): v for (i, j), v in self.items()})

A = Sparse({(0, 0): 2, (0, 2): -1, (2, 2): 4})
B = 0.5 * A @ A.T
for i in range(3):
    print([B[i, j] for j in range(3)])
