from itertools import zip_longest

class Poly:
    def __init__(self, *coeffs):
        self.c = coeffs
    def __add__(self, other):
        if isinstance(other, (int, float)):
            other = Poly(other)
        if not isinstance(other, Poly):
            return NotImplemented
        return Poly(*map(sum, zip_longest(self.c, other.c, fillvalue=0)))
    __radd__ = __add__
    def __neg__(self):
        return Poly(*[-a for a in self.c])
    def __call__(self, x):
        return sum(a * x**i for i, a in enumerate(self.c))
    def __repr__(self):
        return " ".join(f"{a:+}x^{i}" for i, a in enumerate(self.c) if a) or "0"

p, q = Poly(1, 0, 3), Poly(-4, 2)
print([sum([p, q]), p + -p, 2.5 + q], p(2))
