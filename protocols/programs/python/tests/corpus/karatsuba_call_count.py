import functools
import math

def counted(fn):
    @functools.wraps(fn)
    def wrapper(*args, **kwargs):
        wrapper.calls += 1
        return fn(*args, **kwargs)
    wrapper.calls = 0
    return wrapper

@counted
def karatsuba(x, y):
    if x < 10 or y < 10:
        return x * y
    base = 10 ** (len(str(max(x, y))) // 2)
    a, b = divmod(x, base)
    c, d = divmod(y, base)
    hi, lo = karatsuba(a, c), karatsuba(b, d)
    return hi * base * base + (karatsuba(a + b, c + d) - hi - lo) * base + lo

print(karatsuba(math.factorial(22), 3 ** 40))
print(karatsuba.__name__, "was called", karatsuba.calls, "times")
