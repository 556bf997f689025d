from itertools import compress, takewhile
from math import isqrt

def sieve(n):
    flags = bytearray([1]) * (n + 1)
    flags[0] = flags[1] = 0
    for p in range(2, isqrt(n) + 1):
        if flags[p]:
            flags[p*p::p] = bytes(len(range(p*p, n + 1, p)))
    return flags

is_prime = sieve(500)
primes = list(compress(range(501), is_prime))
print(len(primes), "primes, last", primes[-3:])
for n in (28, 98, 27, 500):
    for p in takewhile(lambda q: q <= n / 2, primes):
        if is_prime[n - p]:
            print(n, "=", p, "+", n - p)
            break
    else:
        print(n, "is not a sum of two primes")
