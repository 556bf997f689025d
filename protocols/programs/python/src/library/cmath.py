"""Complex numbers. The compiler imports this module for a program that names `complex` or has an imaginary literal."""

import builtins as _builtins
from math import e, inf, nan, pi, tau


def _operators(operation) -> tuple:
    def forward(x, y):
        if isinstance(x, (complex, int, float)) and isinstance(y, (complex, int, float)):
            return operation(float(x.real), float(x.imag), float(y.real), float(y.imag))
        return NotImplemented

    return forward, lambda y, x: forward(x, y)


def _divide(a: float, b: float, c: float, d: float):
    """Smith's algorithm, which avoids needless overflow."""
    if c == d == 0:
        raise ZeroDivisionError("complex division by zero")
    c_share, d_share = (1.0, d / c) if abs(c) >= abs(d) else (c / d, 1.0)
    scale = c * c_share + d * d_share
    return complex((a * c_share + b * d_share) / scale, (b * c_share - a * d_share) / scale)


def _power(a: float, b: float, c: float, d: float):
    base, result = complex(a, b), complex(1)
    if d == 0 and c.is_integer() and abs(c) <= 100:
        for bit in reversed(f"{int(abs(c)):b}"):
            result, base = result * base if bit == "1" else result, base * base
        return 1 / result if c < 0 else result
    length, angle = polar(base)
    if d == 0:
        return rect(length**c, angle * c)
    return rect(length**c / _math("exp", angle * d), angle * c + d * _math("log", length))


class complex:
    __module__ = "builtins"
    __add__, __radd__ = _operators(lambda a, b, c, d: complex(a + c, b + d))
    __sub__, __rsub__ = _operators(lambda a, b, c, d: complex(a - c, b - d))
    __mul__, __rmul__ = _operators(lambda a, b, c, d: complex(a * c - b * d, a * d + b * c))
    __truediv__, __rtruediv__ = _operators(_divide)
    __pow__, __rpow__ = _operators(_power)
    __eq__ = _operators(lambda a, b, c, d: a == c and b == d)[0]

    def __init__(self, real=0.0, imag=None) -> None:
        if isinstance(real, str):
            _unsupported("parsing a complex number")
        if _special(real, "__complex__") and imag is None:
            real, imag = _get_fields(real.__complex__(), ("real", "imag"))
        self.real, self.imag = _real(real), 0.0 if imag is None else _real(imag)

    def __complex__(self):
        return self

    __pos__ = __complex__

    def __neg__(self):
        return complex(-self.real, -self.imag)

    def conjugate(self):
        return complex(self.real, -self.imag)

    def __abs__(self) -> float:
        return _math("hypot", self.real, self.imag)

    def __bool__(self) -> bool:
        return self != 0

    def __hash__(self) -> int:
        return (hash(self.real) + 1000003 * hash(self.imag) + 2**63) % 2**64 - 2**63

    def __repr__(self) -> str:
        real, imag = repr(self.real).removesuffix(".0"), f"{self.imag:+}".removesuffix(".0")
        return f"{imag.removeprefix('+')}j" if real == "0" else f"({real}{imag}j)"

    def __format__(self, spec: str) -> str:
        layout, point, style = spec.partition(".")
        if not f"1{layout.lstrip('<>^')}".isdigit() or point and not style[-1:].isalpha():
            _unsupported(f"the format {spec!r} for a complex number")
        text = f"{self.real:.{style}}{self.imag:+.{style}}j" if point else repr(self)
        return format(text, ">" + layout if layout.isdigit() else layout)


_builtins.complex = complex


def phase(z: complex, /) -> float:
    return _math("atan2", z.imag, z.real)


def polar(z: complex, /) -> tuple:
    return float(abs(z)), phase(z)


def rect(r: float, phi: float, /) -> complex:
    return complex(r * _math("cos", phi), r * _math("sin", phi))


def exp(z: complex, /) -> complex:
    return rect(_math("exp", z.real), z.imag)


def sqrt(z: complex, /) -> complex:
    larger = _math("sqrt", (abs(z.real) + abs(z)) / 2)
    smaller = larger and abs(z.imag) / (2 * larger)
    real, imag = (larger, smaller) if z.real >= 0 else (smaller, larger)
    return complex(real, _math("copysign", imag, z.imag))


def isclose(a: complex, b: complex, *, rel_tol: float = 1e-9, abs_tol: float = 0.0) -> bool:
    return a == b or inf > abs(a - b) <= max(rel_tol * max(abs(a), abs(b)), abs_tol)
