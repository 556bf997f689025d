"""Binary records. The native layout is that of 64-bit little-endian Linux."""

_SIZES = {"x": 1, "c": 1, "s": 1, "?": 1, "b": 1, "h": 2, "i": 4, "l": 4, "q": 8, "f": 4, "d": 8}


class error(Exception):
    pass


def _limits(code: str, size: int) -> tuple:
    low = -(1 << 8 * size - 1) if code.islower() else 0
    return low, low + (1 << 8 * size) - 1


class Struct:
    def __init__(self, format: str) -> None:
        self.format, self.size, self._fields = format, 0, []
        self._order = "big" if format.startswith((">", "!")) else "little"
        is_native, digits = not format.startswith(("<", ">", "!", "=")), ""
        for code in "".join(format.lstrip("@<>!=").split()):
            if code.isdigit():
                digits += code
                continue
            if code not in "xcs?bBhHiIlLqQfd":
                _unsupported(f"the struct format {code!r}")
            size, count, digits = 8 if is_native and code in "lL" else _SIZES[code.lower()], int(digits or 1), ""
            self.size += -self.size % size * is_native
            for size in [count] if code == "s" else [size] * count:
                if code != "x":
                    self._fields.append((code, self.size, size))
                self.size += size

    def _encode(self, code: str, size: int, value) -> bytes:
        if code in "cs":
            if not isinstance(value, (bytes, bytearray)):
                raise error(f"argument for {code!r} must be a bytes object")
            return value[:size].ljust(size, b"\0")
        value = _float_to_bits(value, size) if code in "fd" else bool(value) if code == "?" else value
        if not _special(value, "__index__"):
            raise error("required argument is not an integer")
        low, high = _limits(code, size)
        if not low <= value <= high:
            name = {"b": "byte", "B": "ubyte"}.get(code, repr(code))
            raise error(f"{name} format requires {low} <= number <= {high}")
        return value.to_bytes(size, self._order, signed=low < 0)

    def _decode(self, code: str, data: bytes):
        if code in "cs":
            return bytes(data)
        number = int.from_bytes(data, self._order, signed=code.islower())
        return _float_from_bits(number, len(data)) if code in "fd" else bool(number) if code == "?" else number

    def pack(self, *values) -> bytes:
        if len(values) != len(self._fields):
            raise error(f"pack expected {len(self._fields)} items for packing (got {len(values)})")
        data = b""
        for (code, offset, size), value in zip(self._fields, values):
            data += b"\0" * (offset - len(data)) + self._encode(code, size, value)
        return data + b"\0" * (self.size - len(data))

    def unpack(self, buffer: bytes) -> tuple:
        if len(buffer) != self.size:
            raise error(f"unpack requires a buffer of {self.size} bytes")
        return tuple([self._decode(code, buffer[offset : offset + size]) for code, offset, size in self._fields])

    def _window(self, function: str, verb: str, buffer: bytes, offset: int) -> slice:
        offset += len(buffer) * (offset < 0)
        if not 0 <= offset <= len(buffer) - self.size:
            raise error(
                f"{function} requires a buffer of at least {offset + self.size} bytes for {verb} {self.size} bytes "
                f"at offset {offset} (actual buffer size is {len(buffer)})"
            )
        return slice(offset, offset + self.size)

    def pack_into(self, buffer: bytearray, offset: int, *values) -> None:
        buffer[self._window("pack_into", "packing", buffer, offset)] = self.pack(*values)

    def unpack_from(self, buffer: bytes, offset: int = 0) -> tuple:
        return self.unpack(buffer[self._window("unpack_from", "unpacking", buffer, offset)])

    def iter_unpack(self, buffer: bytes):
        return (self.unpack_from(buffer, offset) for offset in range(0, len(buffer), self.size))


def _shortcut(method):
    return lambda format, /, *args, **keywords: method(Struct(format), *args, **keywords)


pack, pack_into, calcsize = map(_shortcut, (Struct.pack, Struct.pack_into, lambda layout: layout.size))
unpack, unpack_from, iter_unpack = map(_shortcut, (Struct.unpack, Struct.unpack_from, Struct.iter_unpack))
