"""Reads and writes JSON."""

_UNESCAPED = dict(zip('"\\bfnrt/', '"\\\b\f\n\r\t/'))
_ESCAPED = {letter: "\\" + code for code, letter in _UNESCAPED.items() if code != "/"}
_WORDS = {"null": None, "true": True, "false": False}
_NOT_FINITE = {"nan": "NaN", "inf": "Infinity", "-inf": "-Infinity"}


class JSONDecodeError(ValueError):
    def __init__(self, msg: str, doc: str, pos: int) -> None:
        lines = doc[:pos].split("\n")
        self.msg, self.doc, self.pos, self.lineno, self.colno = msg, doc, pos, len(lines), len(lines[-1]) + 1
        super().__init__(f"{msg}: line {self.lineno} column {self.colno} (char {pos})")


class JSONEncoder:
    def __init__(
        self, *, skipkeys: bool = False, ensure_ascii: bool = True, check_circular: bool = True, allow_nan: bool = True,
        sort_keys: bool = False, indent: int | str | None = None, separators: tuple | None = None, default=None,
    ) -> None:  # fmt: skip
        self.skipkeys, self.ensure_ascii, self.allow_nan, self.sort_keys = skipkeys, ensure_ascii, allow_nan, sort_keys
        self.indent = " " * indent if isinstance(indent, int) else indent
        self.item_separator, self.key_separator = separators or (", " if indent is None else ",", ": ")
        if default is not None:
            self.default = default

    def default(self, o):
        raise TypeError(f"Object of type {type(o).__name__} is not JSON serializable")

    def encode(self, o) -> str:
        if self.indent is None and (text := _write_plain_json(o, self.item_separator, self.key_separator, self.sort_keys)):
            return text
        return self._value(o, "" if self.indent is None else "\n", ())

    def _value(self, value, margin: str, enclosing: tuple) -> str:
        if text := self._scalar(value):
            return text
        if id(value) in enclosing:
            raise ValueError("Circular reference detected")
        inner, enclosing = margin + (self.indent or ""), enclosing + (id(value),)
        if isinstance(value, (list, tuple)):
            brackets, parts = "[]", [self._value(item, inner, enclosing) for item in value]
        elif isinstance(value, dict):
            brackets, entries = "{}", sorted(value.items()) if self.sort_keys else value.items()
            parts = [label + self._value(item, inner, enclosing) for key, item in entries if (label := self._label(key))]
        else:
            return self._value(self.default(value), margin, enclosing)
        return (inner + (self.item_separator + inner).join(parts) + margin).join(brackets) if parts else brackets

    def _label(self, key) -> str | None:
        if text := self._scalar(key):
            return (text if text[0] == '"' else f'"{text}"') + self.key_separator
        if not self.skipkeys:
            raise TypeError(f"keys must be str, int, float, bool or None, not {type(key).__name__}")
        return None

    def _scalar(self, value) -> str | None:
        if isinstance(value, str):
            if '"' in value or "\\" in value or not (value.isascii() and value.isprintable()):
                value = "".join(map(self._escape, value))
            return '"' + value + '"'
        if value is None or type(value) is bool:
            return "null" if value is None else "true" if value else "false"
        if isinstance(value, int):
            return int.__repr__(value)
        if not isinstance(value, float):
            return None
        text = float.__repr__(value)
        if text in _NOT_FINITE and not self.allow_nan:
            raise ValueError("Out of range float values are not JSON compliant")
        return _NOT_FINITE.get(text, text)

    def _escape(self, letter: str) -> str:
        if letter in _ESCAPED or letter >= " " and (letter <= "~" or not self.ensure_ascii):
            return _ESCAPED.get(letter, letter)
        high, low = divmod(ord(letter) - 0x10000, 0x400)
        return f"\\u{ord(letter):04x}" if high < 0 else f"\\u{0xD800 + high:x}\\u{0xDC00 + low:x}"


class _Reader:
    def __init__(self, text: str, make_object, parse_float, parse_int, parse_constant) -> None:
        # The sentinel saves a bounds check at every step.
        self.text, self.position, self.make_object = text + "\0", 0, make_object
        self.parse_float, self.parse_int, self.parse_constant = parse_float, parse_int, parse_constant

    def error(self, message: str, position: int | None = None) -> JSONDecodeError:
        return JSONDecodeError(message, self.text[:-1], self.position if position is None else position)

    def peek(self) -> str:
        while (letter := self.text[self.position]) in " \t\n\r":
            self.position += 1
        return letter

    def eat(self, word: str) -> bool:
        found = self.text.startswith(word, self.position)
        if found:
            self.position += len(word)
        return found

    def delimiter(self, symbol: str) -> None:
        if self.peek() != symbol:
            raise self.error(f"Expecting {symbol!r} delimiter")
        self.position += 1

    def value(self):
        first, start = self.peek(), self.position
        if first == '"':
            return self.string()
        if first == "[":
            return self.items(self.value, "]")
        if first == "{":
            return self.make_object(self.items(self.entry, "}"))
        if self.eat("0") or self.eat("-0") or self.digits("", "-"):
            is_float = self.digits(".") | (self.text[self.position] in "eE" and self.digits("e", "E", "e+", "E+", "e-", "E-"))
            return (self.parse_float if is_float else self.parse_int)(self.text[start : self.position])
        for word in *_WORDS, *_NOT_FINITE.values():
            if self.eat(word):
                return _WORDS[word] if word in _WORDS else self.parse_constant(word)
        raise self.error("Expecting value")

    def digits(self, *prefixes: str) -> bool:
        """Consumes one of the prefixes and the digits after it, if there are any."""
        start = self.position
        for prefix in prefixes:
            if self.eat(prefix) and self.text[self.position] in "0123456789":
                while self.text[self.position] in "0123456789":
                    self.position += 1
                return True
            self.position = start
        return False

    def items(self, read, close: str) -> list:
        self.position += 1
        items = []
        while self.peek() != close:
            if items:
                self.delimiter(",")
            items.append(read())
        self.position += 1
        return items

    def entry(self) -> tuple:
        if self.peek() != '"':
            raise self.error("Expecting property name enclosed in double quotes")
        key = self.string()
        self.delimiter(":")
        return key, self.value()

    def string(self) -> str:
        start, letters = self.position, []
        self.position += 1
        plain = self.text[self.position : self.text.find('"', self.position)]
        if "\\" not in plain and plain.isprintable() and self.eat(plain + '"'):
            return plain
        while not self.eat('"'):
            is_escaped, letter = self.eat("\\"), self.text[self.position]
            self.position += 1
            if self.position == len(self.text):
                raise self.error("Unterminated string starting at", start)
            if letter < " " and not is_escaped:
                raise self.error("Invalid control character at", self.position - 1)
            letters.append(self.escape(letter) if is_escaped else letter)
        return "".join(letters)

    def escape(self, letter: str) -> str:
        if letter in _UNESCAPED:
            return _UNESCAPED[letter]
        if letter != "u":
            raise self.error("Invalid \\escape", self.position - 2)
        code = self.code_unit()
        if 0xD800 <= code < 0xDC00 and self.eat("\\u") and 0 <= (low := self.code_unit() - 0xDC00) < 0x400:
            code = 0x10000 + (code - 0xD800) * 0x400 + low
        return chr(code)

    def code_unit(self) -> int:
        digits = self.text[self.position : self.position + 4]
        if digits.lower().strip("0123456789abcdef"):
            raise self.error("Invalid \\uXXXX escape", self.position - 1)
        self.position += 4
        return int(digits, 16)


class decoder:
    """Stands in for the submodule."""

    JSONDecodeError = JSONDecodeError


class encoder:
    """Stands in for the submodule."""

    JSONEncoder = JSONEncoder


def dumps(obj, *, cls: type | None = None, **options) -> str:
    return (cls or JSONEncoder)(**options).encode(obj)


def dump(obj, fp, **options) -> None:
    fp.write(dumps(obj, **options))


def loads(s, *, object_hook=None, object_pairs_hook=None, parse_float=None, parse_int=None, parse_constant=None):
    if not isinstance(s, (str, bytes, bytearray)):
        raise TypeError(f"the JSON object must be str, bytes or bytearray, not {type(s).__name__}")
    text = s if isinstance(s, str) else s.decode()
    if not (object_hook or object_pairs_hook or parse_float or parse_int) and (plain := _read_plain_json(text)):
        return plain[0]
    make_object = object_pairs_hook or (dict if object_hook is None else lambda pairs: object_hook(dict(pairs)))
    return _parse(text, make_object, parse_float or float, parse_int or int, parse_constant or float)


def _parse(text: str, make_object=dict, parse_float=float, parse_int=int, parse_constant=float):
    reader = _Reader(text, make_object, parse_float, parse_int, parse_constant)
    value = reader.value()
    reader.peek()
    if reader.position < len(text):
        raise reader.error("Extra data")
    return value


def load(fp, **options):
    return loads(fp.read(), **options)


_shortcut(dumps, "dumps", lambda obj, **options: JSONEncoder(**options)._value(obj, "", ()))
_shortcut(loads, "loads", _parse)
_shortcut(JSONEncoder._scalar, "json_scalar")
