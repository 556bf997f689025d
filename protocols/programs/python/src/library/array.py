"""Arrays of numbers with a fixed range."""

import struct as _struct
from collections.abc import MutableSequence as _MutableSequence


class array(_MutableSequence):
    def __init__(self, typecode: str, initializer=(), /) -> None:
        self.typecode, self.itemsize, self._items = typecode, _struct.calcsize(typecode), []
        self._low, self._high = _struct._limits(typecode, self.itemsize)
        (self.frombytes if isinstance(initializer, (bytes, bytearray)) else self.extend)(initializer)

    def _checked(self, number: float) -> float:
        if self.typecode in "fd":
            return _float_from_bits(_float_to_bits(number, self.itemsize), self.itemsize)
        if self._low <= _index(number) <= self._high:
            return _index(number)
        noun = {"b": "char", "B": "byte integer", "h": "short integer", "H": "short", "I": "int"}.get(self.typecode, "integer")
        problem = "less than minimum" if number < 0 else "greater than maximum"
        raise OverflowError(f"{'signed' if self._low else 'unsigned'} {noun} is {problem}")

    def __len__(self) -> int:
        return len(self._items)

    def __getitem__(self, index):
        try:
            return array(self.typecode, self._items[index]) if type(index) is slice else self._items[index]
        except IndexError:
            raise IndexError("array index out of range") from None

    def __setitem__(self, index, value) -> None:
        self._items[index] = map(self._checked, value) if type(index) is slice else self._checked(value)

    def __delitem__(self, index) -> None:
        del self._items[index]

    def __eq__(self, other) -> bool:
        return isinstance(other, array) and self._items == other._items

    def __lt__(self, other) -> bool:
        return self._items < other._items

    def __add__(self, other):
        return array(self.typecode, self._items + other._items)

    def __mul__(self, count: int):
        result = array(self.typecode)
        result._items = self._items * count
        return result

    __rmul__ = __mul__

    def __copy__(self):
        return self * 1

    def __repr__(self) -> str:
        return f"array{self.typecode, self._items}" if self else f"array({self.typecode!r})"

    def insert(self, index: int, value: float) -> None:
        self._items.insert(index, self._checked(value))

    def tolist(self) -> list:
        return self._items[:]

    def tobytes(self) -> bytes:
        return b"".join(map(_struct.Struct(self.typecode).pack, self._items))

    __bytes__ = tobytes

    def frombytes(self, data: bytes) -> None:
        self._items += [number for (number,) in _struct.iter_unpack(self.typecode, data)]
