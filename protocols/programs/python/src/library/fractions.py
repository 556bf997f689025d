"""Exact rational numbers."""

from math import gcd as _gcd, isfinite as _isfinite


def _parse_decimal(text: str) -> tuple:
    """The integers (c, e) for a numeral that means c * 10**e."""
    mantissa, marker, exponent = text.strip().lower().partition("e")
    whole, _, decimals = mantissa.partition(".")
    return int(whole + decimals), (int(exponent) if marker else 0) - len(decimals.replace("_", ""))


def _scaled(coefficient: int, exponent: int) -> tuple:
    return coefficient * 10 ** max(exponent, 0), 10 ** max(-exponent, 0)


def _comparison(compare):
    def method(self, other):
        if isinstance(other, float) and not _isfinite(other):
            return compare(0.0, other)
        if not isinstance(other, (int, float, _Exact)):
            return NotImplemented
        (a, b), (c, d) = self.as_integer_ratio(), other.as_integer_ratio()
        return compare(float((a * d > c * b) - (a * d < c * b)), 0.0)

    return method


class _Exact:
    """What fractions and decimals derive from `as_integer_ratio`."""

    __eq__, __lt__, __le__ = map(_comparison, (float.__eq__, float.__lt__, float.__le__))
    __gt__, __ge__ = map(_comparison, (float.__gt__, float.__ge__))

    def __hash__(self) -> int:
        numerator, denominator = self.as_integer_ratio()
        return hash(numerator * pow(denominator, -1, 2**61 - 1))

    def __bool__(self) -> bool:
        return self.as_integer_ratio()[0] != 0

    def __float__(self) -> float:
        return int.__truediv__(*self.as_integer_ratio())

    def __floor__(self) -> int:
        return int.__floordiv__(*self.as_integer_ratio())

    def __ceil__(self) -> int:
        return self.__floor__() + (self.as_integer_ratio()[1] != 1)

    def __int__(self) -> int:
        return self.__ceil__() if self < 0 else self.__floor__()

    __trunc__ = __int__


def _operators(exact, inexact) -> tuple:
    def forward(x, y):
        if isinstance(x, (Fraction, int)) and isinstance(y, (Fraction, int)):
            return exact(x.numerator, x.denominator, y.numerator, y.denominator)
        return inexact(float(x), float(y)) if isinstance(x, float) or isinstance(y, float) else NotImplemented

    return forward, lambda y, x: forward(x, y)


def _power(a: int, b: int, c: int, d: int):
    return (a / b) ** (c / d) if d != 1 else Fraction(a**c, b**c) if c >= 0 else Fraction(b**-c, a**-c)


def _ratio(value) -> tuple:
    if not isinstance(value, (str, int, float, _Exact)):
        raise TypeError("argument should be a string or a Rational instance")
    if not isinstance(value, str):
        return value.as_integer_ratio()
    try:
        return tuple(map(int, value.split("/", 1))) if "/" in value else _scaled(*_parse_decimal(value))
    except ValueError:
        raise ValueError(f"Invalid literal for Fraction: {value!r}") from None


class Fraction(_Exact):
    __add__, __radd__ = _operators(lambda a, b, c, d: Fraction(a * d + c * b, b * d), float.__add__)
    __sub__, __rsub__ = _operators(lambda a, b, c, d: Fraction(a * d - c * b, b * d), float.__sub__)
    __mul__, __rmul__ = _operators(lambda a, b, c, d: Fraction(a * c, b * d), float.__mul__)
    __truediv__, __rtruediv__ = _operators(lambda a, b, c, d: Fraction(a * d if c else (a > 0) - (a < 0), b * c), float.__truediv__)
    __floordiv__, __rfloordiv__ = _operators(lambda a, b, c, d: a * d // (b * c), float.__floordiv__)
    __mod__, __rmod__ = _operators(lambda a, b, c, d: Fraction(a * d % (b * c), b * d), float.__mod__)
    __pow__, __rpow__ = _operators(_power, float.__pow__)

    def __init__(self, numerator=0, denominator=None) -> None:
        a, b = _ratio(numerator) if denominator is None else (numerator, denominator)
        if not type(a) is type(b) is int:
            if not (isinstance(a, (Fraction, int)) and isinstance(b, (Fraction, int))):
                raise TypeError("both arguments should be Rational instances")
            a, b = a.numerator * b.denominator, a.denominator * b.numerator
        if b == 0:
            raise ZeroDivisionError(f"Fraction({a}, 0)")
        common = _gcd(a, b) if b > 0 else -_gcd(a, b)
        self.numerator, self.denominator = a // common, b // common

    from_float = from_decimal = classmethod(type.__call__)

    def as_integer_ratio(self) -> tuple:
        return self.numerator, self.denominator

    def __repr__(self) -> str:
        return f"{type(self).__name__}{self.as_integer_ratio()}"

    def __str__(self) -> str:
        return f"{self.numerator}/{self.denominator}".removesuffix("/1")

    def __pos__(self):
        return self

    def __neg__(self):
        return Fraction(-self.numerator, self.denominator)

    def __abs__(self):
        return Fraction(abs(self.numerator), self.denominator)

    def __round__(self, digits: int | None = None):
        if digits is not None:
            return round(self * Fraction(10) ** digits) / Fraction(10) ** digits
        whole, rest = divmod(self.numerator, self.denominator)
        return whole + (2 * rest + whole % 2 > self.denominator)

    def limit_denominator(self, max_denominator: int = 1000000):
        """Follows the continued fraction, and picks the last convergent or the semiconvergent after it."""
        older, last, (a, b) = (0, 1), (1, 0), self.as_integer_ratio()
        while b:
            term = min(a // b, (max_denominator - older[1]) // last[1]) if last[1] else a // b
            older, last = last, (older[0] + term * last[0], older[1] + term * last[1])
            if term < a // b:
                return min(Fraction(*older), Fraction(*last), key=lambda candidate: abs(candidate - self))
            a, b = b, a % b
        return self
