"""Prints nested containers over several lines when they do not fit on one."""

from collections import Counter as _Counter, OrderedDict as _OrderedDict, defaultdict as _defaultdict


class _Ranked:
    """Orders values of any types."""

    def __init__(self, value) -> None:
        self.value = value

    def __lt__(self, other) -> bool:
        try:
            return self.value < other.value
        except TypeError:
            return str(type(self.value)) < str(type(other.value))


def _prints_as(value, *classes: type) -> bool:
    return any(isinstance(value, cls) and type(value).__repr__ is cls.__repr__ for cls in classes)


def _brackets(value) -> tuple:
    if isinstance(value, (set, frozenset)) and type(value) is not set:
        return type(value).__name__ + "({", "})"
    if isinstance(value, tuple):
        return "(", ",)" if len(value) == 1 else ")"
    return ("[", "]") if isinstance(value, list) else ("{", "}")


class PrettyPrinter:
    def __init__(self, indent: int = 1, width: int = 80, depth=None, stream=None, *, compact=False, sort_dicts=True) -> None:
        self._margin, self._width, self._depth, self._stream = " " * (indent - 1), width, depth or -1, stream
        self._is_compact, self._sorts = compact, sort_dicts

    def pprint(self, object) -> None:
        print(self.pformat(object), file=self._stream)

    def pformat(self, object) -> str:
        return self._layout(object, 0, 0, self._depth)

    def _entries(self, value, depth: int) -> list:
        """The items of a container, each with the text that goes before it."""
        if isinstance(value, dict):
            keys = sorted(value, key=_Ranked) if self._sorts else value
            return [(self._flat(key, depth - 1) + ": ", value[key]) for key in keys]
        return [("", item) for item in (sorted(value, key=_Ranked) if isinstance(value, (set, frozenset)) else value)]

    def _flat(self, value, depth: int) -> str:
        if not (_prints_as(value, dict, list, tuple) and value):
            return repr(value)
        parts = [label + self._flat(item, depth - 1) for label, item in self._entries(value, depth)] if depth else ["..."]
        return ", ".join(parts).join(_brackets(value))

    def _layout(self, value, column: int, reserved: int, depth: int) -> str:
        """`reserved` is the length of the punctuation that will follow on the last line."""
        flat, call = self._flat(value, depth), type(value).__name__ + "("
        if column + len(flat) + reserved <= self._width or isinstance(value, (set, frozenset, _Counter, _OrderedDict, _defaultdict)) and not value:
            return flat
        inner = column + len(call)
        if _prints_as(value, _OrderedDict):
            return f"{call}{self._layout(list(value.items()), inner, reserved + 1, depth - 1)})"
        if _prints_as(value, _defaultdict):
            entries = self._block("{" + self._margin, self._entries(value, depth), "})", inner, reserved, depth)
            return f"{call}{value.default_factory!r},\n{' ' * inner}{entries}"
        if _prints_as(value, _Counter):
            entries = [(f"{key!r}: ", count) for key, count in value.most_common()]
            return self._block(call + "{" + self._margin, entries, "})", column, reserved, depth)
        if _prints_as(value, dict, list, tuple, set, frozenset):
            opening, closing = _brackets(value)
            return self._block(opening + self._margin, self._entries(value, depth), closing, column, reserved, depth)
        if (fields := _special(value, "__dataclass_fields__")) and type(value).__repr__.__module__ == "builtins":
            entries = [(name + "=", getattr(value, name)) for name, spec in fields.items() if spec.repr and spec._is_stored]
            return self._block(call, entries, "", column, reserved, depth) + ")"
        is_phrase = _prints_as(value, str) and len(("." + value).split()) > 1
        if is_phrase or call in ("bytes(", "bytearray(", "deque(", "ChainMap(", "SimpleNamespace(", "mappingproxy("):
            _unsupported(f"pprint of a {type(value).__name__} that does not fit on one line")
        return flat

    def _block(self, opening: str, entries: list, closing: str, column: int, reserved: int, depth: int) -> str:
        column, lines, can_share = column + len(opening), [], False
        for number, (label, item) in enumerate(entries, 1):
            is_last = number == len(entries)
            after = reserved + len(closing) if is_last else 1
            if self._is_compact and not label:
                flat, room = self._flat(item, depth - 1), self._width - column - after - is_last
                if len(flat) <= room:
                    lines.append(f"{lines.pop()}, {flat}" if can_share and len(lines[-1] + flat) + 2 <= room else flat)
                    can_share = True
                    continue
            lines.append(label + self._layout(item, column + len(label), after, depth - 1))
            can_share = False
        return opening + (",\n" + " " * column).join(lines) + closing


def pformat(object, *settings, **options) -> str:
    return PrettyPrinter(*settings, **options).pformat(object)


def pprint(object, stream=None, *settings, **options) -> None:
    print(pformat(object, *settings, **options), file=stream)


def pp(object, *settings, sort_dicts: bool = False, **options) -> None:
    pprint(object, *settings, sort_dicts=sort_dicts, **options)
