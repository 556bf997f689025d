from fractions import Fraction

def solve(rows):
    m = [list(map(Fraction, r)) for r in rows]
    n = len(m)
    for c in range(n):
        pivot = next((r for r in range(c, n) if m[r][c]), None)
        if pivot is None:
            raise ArithmeticError("singular matrix")
        m[c], m[pivot] = m[pivot], m[c]
        m[c] = [x / m[c][c] for x in m[c]]
        for r in range(n):
            if r != c:
                m[r] = [a - m[r][c] * b for a, b in zip(m[r], m[c], strict=True)]
    return [r[-1] for r in m]

try:
    print(*solve([[2, 1, -1, 3], [1, 3, 2, 1], [4, 0, 1, 7]]))
    print(*solve([[1, 2, 3], [2, 4, 6]]))
except ArithmeticError as err:
    print(repr(err))
