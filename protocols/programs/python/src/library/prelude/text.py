"""The less used methods of strings, and bytes, whose methods work on the Latin-1 string with the same codes."""


@_extend(str)
class _Str:
    def capitalize(self) -> str:
        return self[:1].upper() + self[1:].lower()

    def casefold(self) -> str:
        return "".join(map(str.lower, self.upper()))

    def swapcase(self) -> str:
        return "".join([letter.lower() if letter.isupper() else letter.upper() for letter in self])

    def title(self) -> str:
        pairs = zip(" " + self, self)
        return "".join([letter.lower() if before.lower().islower() else letter.upper() for before, letter in pairs])

    def istitle(self) -> bool:
        return self == self.title() != self.lower()

    def isidentifier(self) -> bool:
        return self.replace("_", "a").isalnum() and not self[0].isnumeric()

    def ljust(self, width: int, fill: str = " ", /) -> str:
        return self + fill * (width - len(self))

    def rjust(self, width: int, fill: str = " ", /) -> str:
        return fill * (width - len(self)) + self

    def center(self, width: int, fill: str = " ", /) -> str:
        return (fill * ((width - len(self) + width % 2) // 2) + self).ljust(width, fill)

    def zfill(self, width: int, /) -> str:
        signs = self.startswith(("+", "-"))
        return self[:signs] + "0" * (width - len(self)) + self[signs:]

    def removeprefix(self, prefix: str, /) -> str:
        return self[len(prefix) if self.startswith(prefix) else 0 :]

    def removesuffix(self, suffix: str, /) -> str:
        return self[: len(self) - len(suffix) if self.endswith(suffix) else None]

    def partition(self, separator: str, /) -> tuple:
        parts = self.split(separator, 1)
        return (parts[0], separator, parts[1]) if len(parts) == 2 else (self, "", "")

    def rpartition(self, separator: str, /) -> tuple:
        parts = self.rsplit(separator, 1)
        return (parts[0], separator, parts[1]) if len(parts) == 2 else ("", "", self)

    def rsplit(self, sep: str | None = None, maxsplit: int = -1) -> list:
        return [part[::-1] for part in reversed(self[::-1].split(sep and sep[::-1], maxsplit))]

    def splitlines(self, keepends: bool = False) -> list:
        marked, lines, start = self, [], 0
        for ending in "\r\v\f\x1c\x1d\x1e\x85\u2028\u2029":
            if ending in marked:
                marked = marked.replace(ending, "\n")
        while (end := marked.find("\n", start)) >= 0:
            after = end + 1 + self.startswith("\r\n", end)
            lines.append(self[start : after if keepends else end])
            start = after
        return lines + [self[start:]] if start < len(self) else lines

    def expandtabs(self, tabsize: int = 8) -> str:
        result, *cells = self.split("\t")
        for cell in cells:
            column = len(result) - 1 - max(result.rfind("\n"), result.rfind("\r"))
            result += " " * (tabsize and tabsize - column % tabsize) + cell
        return result

    @staticmethod
    def maketrans(old, new: str | None = None, deleted: str = "", /) -> dict:
        if new is None:
            return {ord(key) if isinstance(key, str) else key: value for key, value in old.items()}
        if len(old) != len(new):
            raise ValueError("the first two maketrans arguments must have equal length")
        return dict(zip(map(ord, old), map(ord, new))) | dict.fromkeys(map(ord, deleted))

    def translate(self, table, /) -> str:
        parts = []
        for code in map(ord, self):
            try:
                part = table.get(code, code) if type(table) is dict else table[code]
            except LookupError:
                part = code
            parts.append(chr(part) if isinstance(part, int) else part or "")
        return "".join(parts)

    def encode(self, encoding: str = "utf-8", errors: str = "strict") -> bytes:
        codec = _codec(encoding, errors)
        if codec == "utf-8":
            return _to_utf8(self)
        limit = 128 if codec == "ascii" else 256
        fits = [ord(letter) < limit for letter in self]
        if errors == "strict" and not all(fits):
            start = fits.index(False)
            end = (fits + [True]).index(True, start)
            what = f"character {self[start]!a}" if end == start + 1 else "characters"
            raise _unicode_error(codec, self, start, end, what, f"ordinal not in range({limit})")
        return _to_latin1("".join([letter if fit else "?" * (errors == "replace") for letter, fit in zip(self, fits)]))


def _codec(encoding: str, errors: str) -> str:
    if errors not in ("strict", "ignore", "replace"):
        _unsupported(f"the error handler {errors!r}")
    codecs = {"utf8": "utf-8", "ascii": "ascii", "latin1": "latin-1", "iso88591": "latin-1"}
    return codecs.get(encoding.lower().replace("-", "").replace("_", "")) or _unsupported(f"the encoding {encoding!r}")


def _unicode_error(codec: str, source: str | bytes, start: int, end: int, what: str, reason: str) -> UnicodeError:
    cls, verb = (UnicodeEncodeError, "encode") if isinstance(source, str) else (UnicodeDecodeError, "decode")
    position = start if end == start + 1 else f"{start}-{end - 1}"
    error = cls(f"{codec!r} codec can't {verb} {what} in position {position}: {reason}")
    error.__dict__.update(encoding=codec, object=source, start=start, end=end, reason=reason)
    return error


def _decode_error(codec: str, data: bytes, start: int, count: int) -> UnicodeError:
    if codec == "ascii":
        reason = "ordinal not in range(128)"
    elif not 0xC2 <= data[start] <= 0xF4:
        reason = "invalid start byte"
    else:
        reason = "unexpected end of data" if start + count == len(data) else "invalid continuation byte"
    return _unicode_error(codec, data, start, start + count, f"byte {data[start]:#x}" if count == 1 else "bytes", reason)


def _new_bytes(source, encoding: str | None) -> bytes:
    if isinstance(source, str):
        if encoding is None:
            raise TypeError("string argument without an encoding")
        return source.encode(encoding)
    if _special(source, "__bytes__"):
        return source.__bytes__()
    if isinstance(source, int):
        return b"\0" * source
    return _to_latin1("".join([chr(code if 0 <= code < 256 else 256) for code in map(_index, source)]))


@_extend(bytes)
class _Bytes:
    def __bytes__(self) -> bytes:
        return self[:]

    def __mod__(self, values):
        _unsupported("formatting bytes with %")

    def decode(self, encoding: str = "utf-8", errors: str = "strict") -> str:
        codec, text, parts = _codec(encoding, errors), _from_latin1(self), []
        if codec == "latin-1" or text.isascii():
            return text
        if codec == "ascii":
            text = "".join([letter if letter.isascii() else "\xff" for letter in text])
        for valid, invalid in _utf8_chunks(_to_latin1(text)):
            if invalid and errors == "strict":
                raise _decode_error(codec, self, len(_to_utf8(valid)), invalid)
            parts.append(valid + "\ufffd" if invalid and errors == "replace" else valid)
        return "".join(parts)

    def hex(self, sep: str = "", bytes_per_sep: int = 1) -> str:
        if not sep:
            return _to_hex(self)
        digits, size = [f"{byte:02x}" for byte in self], abs(bytes_per_sep)
        starts = range(-(-len(self) % size) if bytes_per_sep > 0 else 0, len(self), size)
        return sep.join(["".join(digits[max(start, 0) : start + size]) for start in starts])

    @classmethod
    def fromhex(cls, text: str, /) -> bytes:
        digits = ""
        for position, letter in enumerate(text + " "):
            if letter in "0123456789abcdefABCDEF":
                digits += letter
            elif len(digits) % 2 or not letter.isspace():
                raise ValueError(f"non-hexadecimal number found in fromhex() arg at position {position}")
        return cls([int(digits[index : index + 2], 16) for index in range(0, len(digits), 2)])

    def join(self, parts, /) -> bytes:
        return _to_latin1(_from_latin1(self).join(map(_bytes_as_text, parts)))


def _bytes_as_text(value):
    if isinstance(value, tuple):
        return tuple(map(_bytes_as_text, value))
    if value is None or isinstance(value, int):
        return value
    return _from_latin1(value._data if isinstance(value, bytearray) else value)


def _map_text(value, kind: type, convert):
    """Converts a result of the given kind, or each item of a list or a tuple."""
    if isinstance(value, (list, tuple)):
        return type(value)(map(convert, value))
    return convert(value) if isinstance(value, kind) else value


def _borrow_from_str(name: str) -> None:
    def method(self, *args, **keywords):
        text, args = _from_latin1(self), list(_bytes_as_text(args))
        if name.endswith(("find", "index", "count")) and isinstance(args[0], int):
            args[0] = chr(args[0])
        if name.endswith("strip") and not any(args):
            args = [" \t\n\r\v\f"]
        if not args and not text.isascii():
            _unsupported(f"bytes.{name} on data that is not ASCII")
        return _map_text(getattr(text, name)(*args, **keywords), str, _to_latin1)

    _define(bytes, name, method)


for _name in """center count endswith find index isalnum isalpha isdigit isspace ljust lower lstrip partition removeprefix
    removesuffix replace rfind rindex rjust rpartition rsplit rstrip split splitlines startswith strip title upper zfill
    """.split():
    _borrow_from_str(_name)


def _byte(number: int) -> int:
    if not 0 <= _index(number) < 256:
        raise ValueError("byte must be in range(0, 256)")
    return _index(number)


class bytearray:
    def __init__(self, source=0, encoding: str | None = None) -> None:
        self._codes = list(_new_bytes(source, encoding))

    def __bytes__(self) -> bytes:
        return _to_latin1("".join(map(chr, self._codes)))

    _data = property(__bytes__)
    fromhex = _attributes(bytes)["fromhex"]

    def __getattr__(self, name: str):
        if name in ("clear", "pop", "remove", "reverse"):
            return getattr(self._codes, name)
        if name.startswith("_") or not hasattr(bytes, name):
            raise AttributeError(f"'bytearray' object has no attribute {name!r}")
        return lambda *args, **keywords: _map_text(getattr(self._data, name)(*args, **keywords), bytes, bytearray)

    def __repr__(self) -> str:
        return f"bytearray({self._data})"

    def __len__(self) -> int:
        return len(self._codes)

    def __iter__(self):
        return iter(self._codes)

    def __contains__(self, part) -> bool:
        return self.find(part) >= 0

    def __eq__(self, other) -> bool:
        return self._data == other

    def __lt__(self, other) -> bool:
        return self._data < other

    def __gt__(self, other) -> bool:
        return self._data > other

    def __getitem__(self, index):
        if type(index) is slice:
            return bytearray(self._codes[index])
        if not -len(self._codes) <= index < len(self._codes):
            raise IndexError("bytearray index out of range")
        return self._codes[index]

    def __setitem__(self, index, value) -> None:
        self._codes[index] = bytes(value) if type(index) is slice else _byte(value)

    def __delitem__(self, index) -> None:
        del self._codes[index]

    def __add__(self, other):
        return bytearray(self._data + other)

    def __radd__(self, other: bytes) -> bytes:
        return other + self._data

    def __iadd__(self, other):
        self._codes += b"" + other
        return self

    def __mul__(self, count: int):
        return bytearray(self._data * count)

    __rmul__ = __mul__

    def append(self, byte: int) -> None:
        self._codes.append(_byte(byte))

    def extend(self, data) -> None:
        self._codes += list(map(_byte, data))

    def insert(self, index: int, byte: int) -> None:
        self._codes.insert(index, _byte(byte))

    def copy(self):
        return bytearray(self)
