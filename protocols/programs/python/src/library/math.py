"""Mathematical functions."""

pi, tau, e = 3.141592653589793, 6.283185307179586, 2.718281828459045
inf, nan = float("inf"), float("nan")


def _export(name: str, is_binary: bool) -> None:
    function = (lambda x, y, /: _math(name, x, y)) if is_binary else (lambda x, /: _math(name, x))
    function.__name__ = function.__qualname__ = name
    globals()[name] = function


for _name in "sqrt cbrt exp expm1 log1p sin cos tan asin acos sinh cosh tanh asinh acosh atanh erf erfc".split():
    _export(_name, is_binary=False)
for _name in "pow atan2 fmod remainder nextafter ldexp copysign".split():
    _export(_name, is_binary=True)


def _logarithm(name: str, x: float) -> float:
    if isinstance(x, int) and (bits := x.bit_length()) > 1023:
        return _math(name, x / (1 << bits)) + _math(name, 2) * bits
    return _math(name, x)


def log(x: float, base: float | None = None, /) -> float:
    return _logarithm("log", x) if base is None else log(x) / log(base)


def log2(x: float, /) -> float:
    return _logarithm("log2", x)


def log10(x: float, /) -> float:
    return _logarithm("log10", x)


def exp2(x: float, /) -> float:
    return _math("pow", 2, x)


def atan(x: float, /) -> float:
    return _math("atan2", x, 1)


def floor(x: float, /) -> int:
    return int(x // 1) if _is_unknown(x) else (x if _special(x, "__floor__") else _real(x)).__floor__()


def ceil(x: float, /) -> int:
    return -int(-x // 1) if _is_unknown(x) else (x if _special(x, "__ceil__") else _real(x)).__ceil__()


def trunc(x: float, /) -> int:
    return (x if _special(x, "__trunc__") else _real(x)).__trunc__()


def fabs(x: float, /) -> float:
    return abs(_real(x))


frexp = _frexp


def modf(x: float, /) -> tuple:
    fraction = copysign(0, x) if isinf(x) else fmod(x, 1)
    return fraction, copysign(x - fraction, x)


def isnan(x: float, /) -> bool:
    return not fabs(x) <= inf


def isinf(x: float, /) -> bool:
    return fabs(x) == inf


def isfinite(x: float, /) -> bool:
    return fabs(x) < inf


def isclose(a: float, b: float, *, rel_tol: float = 1e-9, abs_tol: float = 0.0) -> bool:
    return a == b or inf > fabs(a - b) <= max(rel_tol * max(abs(a), abs(b)), abs_tol)


def ulp(x: float, /) -> float:
    return max(x and ldexp(1, frexp(x)[1] - 53), 5e-324) if isfinite(x) else fabs(x)


def degrees(x: float, /) -> float:
    return x * (180 / pi)


def radians(x: float, /) -> float:
    return x * (pi / 180)


def _on_common_scale(values: list) -> tuple:
    """Writes numbers exactly as integers over one denominator."""
    ratios = [value.as_integer_ratio() for value in values]
    scale = lcm(*{denominator for _, denominator in ratios})
    return [numerator * (scale // denominator) for numerator, denominator in ratios], scale


def _sqrt_of_ratio(numerator: int, denominator: int) -> float:
    return isqrt(numerator * denominator << 256) / (denominator << 128)


def fsum(values, /) -> float:
    values = list(map(_real, values))
    if not all(map(isfinite, values)):
        return sum(values)
    integers, scale = _on_common_scale(values)
    return sum(integers) / scale


def hypot(*coordinates: float) -> float:
    if len(coordinates) == 2:
        return _math("hypot", *coordinates)
    lengths = list(map(fabs, coordinates))
    if not all(map(isfinite, lengths)):
        return inf if inf in lengths else nan
    integers, scale = _on_common_scale(lengths)
    return _sqrt_of_ratio(sum([n * n for n in integers]), scale * scale)


def dist(p, q, /) -> float:
    p, q = tuple(p), tuple(q)
    if len(p) != len(q):
        raise ValueError("both points must have the same number of dimensions")
    return hypot(*[a - b for a, b in zip(p, q)])


def prod(iterable, /, *, start=1):
    for factor in iterable:
        start = start * factor
    return start


def gcd(*integers: int) -> int:
    result = 0
    for other in map(_index, integers):
        while other:
            result, other = other, result % other
    return abs(result)


def lcm(*integers: int) -> int:
    result = 1
    for other in integers:
        result = abs(result * other) // (gcd(result, other) or 1)
    return result


def isqrt(n: int, /) -> int:
    if _index(n) < 0:
        raise ValueError("isqrt() argument must be nonnegative")
    root = 1 << (n.bit_length() + 1) // 2
    while root * root > n:
        root = (root + n // root) // 2
    return root


def factorial(n: int, /) -> int:
    if _index(n) < 0:
        raise ValueError("factorial() not defined for negative values")
    return prod(range(2, n + 1))


def perm(n: int, k: int | None = None, /) -> int:
    if k is None:
        return factorial(n)
    if min(_index(n), _index(k)) < 0:
        raise ValueError(f"{'n' if n < 0 else 'k'} must be a non-negative integer")
    return prod([n - taken for taken in range(k)]) if k <= n else 0


def comb(n: int, k: int, /) -> int:
    k = min(k, n - k) if k <= n else k
    ordered = perm(n, k)
    return ordered and ordered // factorial(k)
