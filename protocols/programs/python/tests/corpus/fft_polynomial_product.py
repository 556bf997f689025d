import cmath
from operator import mul

def fft(a, sign=1):
    n = len(a)
    if n == 1:
        return a
    even, odd = fft(a[::2], sign), fft(a[1::2], sign)
    out = [0j] * n
    for k in range(n // 2):
        t = cmath.exp(sign * 2j * cmath.pi * k / n) * odd[k]
        out[k], out[k + n // 2] = even[k] + t, even[k] - t
    return out

def multiply(p, q):
    size = len(p) + len(q) - 1
    n = 1 << size.bit_length()
    fp, fq = (fft(x + [0] * (n - len(x))) for x in (p, q))
    return [round(z.real / n) for z in fft(list(map(mul, fp, fq)), -1)][:size]

print(multiply([1, 2, 3], [4, -5, 6, 1]))
