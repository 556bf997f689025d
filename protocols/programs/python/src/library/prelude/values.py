"""The less used functions and methods of numbers and containers."""


def bin(number: int, /) -> str:
    return format(_index(number), "#b")


def oct(number: int, /) -> str:
    return format(_index(number), "#o")


def hex(number: int, /) -> str:
    return format(_index(number), "#x")


def divmod(a, b, /) -> tuple:
    if _special(a, "__divmod__"):
        return a.__divmod__(b)
    if _special(b, "__rdivmod__"):
        return b.__rdivmod__(a)
    if b == 0 and float in (type(a), type(b)):
        raise ZeroDivisionError("float divmod()")
    return a // b, a % b


def pow(base, exp, mod: int | None = None):
    if mod is None:
        return base**exp
    if not isinstance(base, (int, float)):
        return base.__pow__(exp, mod)
    if exp < 0 and mod:
        # The extended Euclidean algorithm finds the inverse.
        a, b, base, next_factor = base, abs(mod), 1, 0
        while b:
            a, b, base, next_factor = b, a % b, next_factor, base - a // b * next_factor
        if a != 1:
            raise ValueError("base is not invertible for the given modulus")
    return _power_modulo(base, exp, mod)


def _round_to_tens(number: float, digits: int) -> float:
    unit = 10**-digits
    count, rest = divmod(abs(number), unit)
    return (count + (2 * rest > unit or 2 * rest == unit and count % 2 == 1)) * (-unit if number < 0 else unit)


def _call_until(function, sentinel):
    try:
        while (value := function()) != sentinel:
            yield value
    except StopIteration:
        return


def _zip_strictly(*iterables):
    iterators = list(map(iter, iterables))
    while iterators:
        row = tuple(next(iterator, _MISSING) for iterator in iterators)
        ended = row[0] is _MISSING
        for index, item in enumerate(row):
            if (item is _MISSING) != ended:
                earlier = "argument 1" if index == 1 else f"arguments 1-{index}"
                raise ValueError(f"zip() argument {index + 1} is {'longer' if ended else 'shorter'} than {earlier}")
        if ended:
            return
        yield row


def _in_byte_order(data: list | bytes, byteorder: str) -> list | bytes:
    if byteorder not in ("big", "little"):
        raise ValueError("byteorder must be either 'little' or 'big'")
    return data if byteorder == "little" else data[::-1]


@_extend(int)
class _Int:
    real = numerator = property(int)
    imag, denominator = 0, 1

    def as_integer_ratio(self) -> tuple:
        return int(self), 1

    def to_bytes(self, length: int = 1, byteorder: str = "big", *, signed: bool = False) -> bytes:
        if self < 0 and not signed:
            raise OverflowError("can't convert negative int to unsigned")
        if self and max(self, ~self).bit_length() + signed > 8 * length:
            raise OverflowError("int too big to convert")
        return bytes(_in_byte_order([self >> 8 * index & 255 for index in range(length)], byteorder))

    @classmethod
    def from_bytes(cls, bytes, byteorder: str = "big", *, signed: bool = False) -> int:
        data = _in_byte_order(_new_bytes(bytes, None), byteorder)
        number = int("0" + _to_hex(data[::-1]), 16)
        return cls(number - (1 << 8 * len(data)) if signed and data and data[-1] > 127 else number)


@_extend(float)
class _Float:
    real, imag = property(float), 0.0

    def is_integer(self) -> bool:
        return self % 1 == 0

    def as_integer_ratio(self) -> tuple:
        fraction, exponent = _frexp(self)
        numerator, denominator = int(fraction * 2**53) << max(exponent, 0), 2**53 << max(-exponent, 0)
        common = min(numerator & -numerator or denominator, denominator)
        return numerator // common, denominator // common


@_extend(list, dict, set, _deque)
class _Mutable:
    __hash__ = None


@_extend(list, tuple, range, _deque)
class _Sequence:
    __match_sequence__ = True


@_extend(list)
class _List:
    def __imul__(self, count: int) -> list:
        self[:] = self * count
        return self


@_extend(dict)
class _Dict:
    __match_mapping__ = True

    @classmethod
    def fromkeys(cls, keys, value=None, /) -> dict:
        result = cls()
        for key in keys:
            result[key] = value
        return result


_shortcut(dict.fromkeys.__func__, "fromkeys")


@_extend(set, frozenset)
class _Set:
    def __repr__(self) -> str:
        items = "{" + repr(list(self))[1:-1] + "}" if self else ""
        return items if items and type(self) is set else f"{type(self).__name__}({items})"


@_extend(_dict_keys, _dict_values, _dict_items)
class _View:
    def __repr__(self) -> str:
        return f"{type(self).__name__}({list(self)})"


def _view_operators(update) -> tuple:
    def forward(left, right) -> set:
        result = set(dict.fromkeys(left) if type(left) is _dict_keys else left)
        update(result, right)
        return result

    return forward, lambda right, left: forward(left, right)


@_extend(_dict_keys, _dict_items)
class _SetView:
    __or__, __ror__ = _view_operators(set.update)
    __sub__, __rsub__ = _view_operators(set.difference_update)
    __xor__, __rxor__ = _view_operators(set.symmetric_difference_update)

    def __and__(self, other) -> set:
        if type(other) is set and len(self) <= len(other) or type(other) is type(self) and len(self) < len(other):
            self, other = other, self
        return {item for item in other if item in self}

    __rand__ = __and__

    def isdisjoint(self, other) -> bool:
        return not self & other


@_extend(range)
class _Range:
    def __repr__(self) -> str:
        return f"range{(self.start, self.stop) if self.step == 1 else (self.start, self.stop, self.step)}"

    def count(self, number: int) -> int:
        return int(number in self)

    def index(self, number: int) -> int:
        if number not in self:
            raise ValueError(f"{number!r} is not in range")
        return (number - self.start) // self.step


@_extend(slice)
class _Slice:
    def __repr__(self) -> str:
        return f"slice{self.start, self.stop, self.step}"

    def indices(self, length: int) -> tuple:
        fitted = range(length)[self]
        return fitted.start, fitted.stop, fitted.step


def _singleton_deepcopy(self, memo: dict | None = None):
    """The `__deepcopy__` method of an object that is its own copy. Native code recognises it, and saves the call."""
    return self


def _guard_recursion(describe):
    """Makes a `__repr__` method return "..." for an object that contains itself."""
    active = set()

    def guarded(self) -> str:
        if id(self) in active:
            return "..."
        active.add(id(self))
        try:
            return describe(self)
        finally:
            active.remove(id(self))

    return guarded
