"""Finite decimal numbers with a precision and a rounding mode."""

from fractions import Fraction as _Fraction, _Exact, _parse_decimal, _scaled
from math import isqrt as _isqrt

ROUND_UP, ROUND_DOWN, ROUND_CEILING, ROUND_FLOOR = "ROUND_UP", "ROUND_DOWN", "ROUND_CEILING", "ROUND_FLOOR"
ROUND_HALF_UP, ROUND_HALF_DOWN, ROUND_HALF_EVEN = "ROUND_HALF_UP", "ROUND_HALF_DOWN", "ROUND_HALF_EVEN"


class DecimalException(ArithmeticError):
    pass


class InvalidOperation(DecimalException):
    pass


class ConversionSyntax(InvalidOperation):
    pass


class DivisionByZero(DecimalException, ZeroDivisionError):
    pass


class Context:
    def __init__(self, prec: int = 28, rounding: str = ROUND_HALF_EVEN) -> None:
        self.prec, self.rounding = prec, rounding

    def __enter__(self):
        _contexts.append(self)
        return self

    def __exit__(self, *details) -> None:
        _contexts.pop()

    def __getattr__(self, name: str):
        _unsupported(f"decimal.Context.{name}")


_contexts = [Context()]


def getcontext() -> Context:
    return _contexts[-1]


def localcontext(ctx: Context | None = None, **settings) -> Context:
    return Context(**vars(ctx or getcontext()) | settings)


def _make(sign: int, digits: int, exponent: int):
    number = _allocate(Decimal)
    number._sign, number._digits, number._exponent = sign, digits, exponent
    return number


def _from_truncated(sign: int, digits: int, exponent: int, is_exact: bool, ideal: int):
    """Rounds a result that has spare digits. An exact result drops zeros until it reaches the ideal exponent."""
    digits, exponent = 10 * digits + (not is_exact), exponent - 1
    while digits % 10 == 0 and exponent < ideal:
        digits, exponent = digits // 10, exponent + 1
    return _make(sign, digits, exponent)._rounded()


def _aligned(x, y) -> tuple:
    exponent = min(x._exponent, y._exponent)
    return x._digits * 10 ** (x._exponent - exponent), y._digits * 10 ** (y._exponent - exponent), exponent


def _add(x, y):
    a, b, exponent = _aligned(x, y)
    total = x._sign * a + y._sign * b
    sign = total // abs(total) if total else (min if getcontext().rounding == ROUND_FLOOR else max)(x._sign, y._sign)
    return _make(sign, abs(total), exponent)._rounded()


def _multiply(x, y):
    return _make(x._sign * y._sign, x._digits * y._digits, x._exponent + y._exponent)._rounded()


def _check_divisor(x, y) -> None:
    if not y._digits:
        raise DivisionByZero([DivisionByZero]) if x else InvalidOperation([InvalidOperation])


def _divide(x, y):
    _check_divisor(x, y)
    shift, ideal = getcontext().prec + len(str(y._digits)) + 1, x._exponent - y._exponent
    quotient, rest = divmod(x._digits * 10**shift, y._digits)
    return _from_truncated(x._sign * y._sign, quotient, ideal - shift, rest == 0, ideal)


def _divide_whole(x, y) -> tuple:
    _check_divisor(x, y)
    a, b, exponent = _aligned(x, y)
    if a // b >= 10 ** getcontext().prec:
        raise InvalidOperation([InvalidOperation])
    return _make(x._sign * y._sign, a // b, 0), _make(x._sign, a % b, exponent)._rounded()


def _power(x, y):
    count = abs(int(y)) if y == int(y) else _unsupported("a fractional power of a Decimal")
    power = _make(x._sign**count, x._digits**count, x._exponent * count if x else 0)
    return 1 / power if y < 0 else power._rounded()


def _operators(operation) -> tuple:
    def forward(x, y):
        if isinstance(x, (Decimal, int)) and isinstance(y, (Decimal, int)):
            return operation(Decimal(x), Decimal(y))
        return NotImplemented

    return forward, lambda y, x: forward(x, y)


def _parse(text: str):
    if text.strip("+- ").lower() in ("inf", "infinity", "nan", "snan"):
        _unsupported("a Decimal that is not finite")
    try:
        digits, exponent = _parse_decimal(text)
    except ValueError:
        raise InvalidOperation([ConversionSyntax]) from None
    return _make(-1 if text.strip()[0] == "-" else 1, abs(digits), exponent)


class Decimal(_Exact):
    __add__, __radd__ = _operators(_add)
    __sub__, __rsub__ = _operators(lambda x, y: _add(x, y.copy_negate()))
    __mul__, __rmul__ = _operators(_multiply)
    __truediv__, __rtruediv__ = _operators(_divide)
    __floordiv__, __rfloordiv__ = _operators(lambda x, y: _divide_whole(x, y)[0])
    __mod__, __rmod__ = _operators(lambda x, y: _divide_whole(x, y)[1])
    __pow__, __rpow__ = _operators(_power)

    def __init_subclass__(cls) -> None:
        _unsupported("subclassing Decimal")

    def __new__(cls, value=0):
        if isinstance(value, Decimal):
            return value
        if isinstance(value, int):
            return _make(-1 if value < 0 else 1, abs(value), 0)
        if isinstance(value, float):
            return _parse(f"{value:.1074f}".rstrip("0"))
        if isinstance(value, (tuple, list)):
            _unsupported("making a Decimal from a tuple")
        if not isinstance(value, str):
            raise TypeError(f"conversion from {type(value).__name__} to Decimal is not supported")
        return _parse(value)

    def _rescaled(self, exponent: int, rounding: str | None = None):
        digits, unit = _scaled(self._digits, self._exponent - exponent)
        digits, rest = divmod(digits, unit)
        rounds_away = {
            ROUND_UP: True,
            ROUND_DOWN: False,
            ROUND_CEILING: self._sign > 0,
            ROUND_FLOOR: self._sign < 0,
            ROUND_HALF_UP: 2 * rest >= unit,
            ROUND_HALF_DOWN: 2 * rest > unit,
            ROUND_HALF_EVEN: 2 * rest + digits % 2 > unit,
        }
        return _make(self._sign, digits + (rest and rounds_away[rounding or getcontext().rounding]), exponent)

    def _rounded(self):
        excess = len(str(self._digits)) - getcontext().prec
        return self._rescaled(self._exponent + excess)._rounded() if excess > 0 else self

    def quantize(self, exp, rounding: str | None = None):
        result = self._rescaled(Decimal(exp)._exponent, rounding)
        if result._rounded() is not result:
            raise InvalidOperation([InvalidOperation])
        return result

    def to_integral_value(self, rounding: str | None = None):
        return self._rescaled(max(self._exponent, 0), rounding)

    def normalize(self):
        number = self._rounded() if self else self._rescaled(0)
        return _from_truncated(self._sign, number._digits, number._exponent, True, number.adjusted())

    def sqrt(self):
        if self < 0:
            raise InvalidOperation([InvalidOperation])
        shift, (ideal, odd) = getcontext().prec + 1, divmod(self._exponent, 2)
        root = _isqrt(square := self._digits * 10 ** (2 * shift + odd))
        with localcontext(rounding=ROUND_HALF_EVEN):
            return _from_truncated(self._sign, root, ideal - shift, root * root == square, ideal)

    def adjusted(self) -> int:
        return self._exponent + len(str(self._digits)) - 1

    def copy_negate(self):
        return _make(-self._sign, self._digits, self._exponent)

    def as_integer_ratio(self) -> tuple:
        return _Fraction(*_scaled(self._sign * self._digits, self._exponent)).as_integer_ratio()

    def __pos__(self):
        return self + _make(1, 0, self._exponent)

    def __neg__(self):
        return +self.copy_negate()

    def __abs__(self):
        return _make(1, self._digits, self._exponent)._rounded()

    def __round__(self, digits: int | None = None):
        return round(_Fraction(self)) if digits is None else self.quantize(_make(1, 1, -digits))

    def __repr__(self) -> str:
        return f"Decimal('{self}')"

    def __str__(self) -> str:
        return format(self)

    def __format__(self, spec: str) -> str:
        kind = spec[-1] if spec.endswith(("f", "F", "%")) else ""
        aligned = 2 if spec[1:].startswith(("<", ">", "^")) else spec.startswith(("<", ">", "^"))
        layout, _, decimals = spec[aligned:].removesuffix(kind).partition(".")
        width = layout.lstrip("+- ").removesuffix(",")
        if not f"0{width}{decimals}".isdigit() or decimals and not kind or width[:1] == "0" and "," in layout:
            _unsupported(f"the format {spec!r} for a Decimal")
        number, suffix = _make(self._sign, self._digits, self._exponent + 2 * (kind == "%")), kind.strip("fF")
        if kind:
            number = number._rescaled(-int(decimals) if decimals else min(number._exponent, 0))
        elif self._exponent > 0 or self.adjusted() < -6:
            number._exponent, suffix = self._exponent - self.adjusted(), f"E{self.adjusted():+}"
        whole, fraction = divmod(number._digits, 10**-number._exponent)
        text = ("-" if self._sign < 0 else layout[:1].strip("-,0123456789")) + format(whole, "," * ("," in layout))
        text += (f".{fraction:0{-number._exponent}}" if number._exponent else "") + suffix
        return text.zfill(int(width)) if width[:1] == "0" else format(text, (spec[:aligned] or ">") + width)
