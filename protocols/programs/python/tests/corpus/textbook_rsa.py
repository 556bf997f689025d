# Discrete maths, homework 6
def egcd(a, b):
    if b == 0:
        return a, 1, 0
    g, x, y = egcd(b, a % b)
    return g, y, x - a // b * y

def modexp(base, exp, mod):
    result = 1
    while exp:
        if exp & 1:
            result = result * base % mod
        base = base ** 2 % mod
        exp >>= 1
    return result

p, q, e = 2**61 - 1, 2**31 - 1, 65_537
phi = (p - 1) * (q - 1)
d = egcd(e, phi)[1] % phi
assert d == pow(e, -1, phi)
cipher = modexp(int.from_bytes(b"hello", "big"), e, p * q)
print(hex(cipher), modexp(cipher, d, p * q).to_bytes(5, "big").decode())
