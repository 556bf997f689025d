"""Container types."""

import collections.abc as abc

__all__ = ["ChainMap", "Counter", "OrderedDict", "UserDict", "defaultdict", "deque", "namedtuple"]

deque = _deque


@_extend(deque)
class _Deque:
    def __repr__(self) -> str:
        bound = "" if self.maxlen is None else f", maxlen={self.maxlen}"
        return f"{type(self).__name__}({list(self)}{bound})"

    def __add__(self, other: deque) -> deque:
        return type(self)([*self, *other], self.maxlen) if isinstance(other, deque) else NotImplemented

    def __iadd__(self, items) -> deque:
        self.extend(items)
        return self

    def __mul__(self, count: int) -> deque:
        return type(self)(list(self) * count, self.maxlen)

    __rmul__ = __mul__

    def copy(self) -> deque:
        return type(self)(self, self.maxlen)

    def insert(self, index: int, item, /) -> None:
        if len(self) == self.maxlen:
            raise IndexError("deque already at its maximum size")
        items = list(self)
        items.insert(index, item)
        deque.__init__(self, items, self.maxlen)

    def remove(self, item, /) -> None:
        del self[self.index(item)]

    def reverse(self) -> None:
        deque.__init__(self, list(self)[::-1], self.maxlen)

    def rotate(self, steps: int = 1, /) -> None:
        put, take = (deque.appendleft, deque.pop) if steps > 0 else (deque.append, deque.popleft)
        for _ in range(abs(steps) % (len(self) or 1)):
            put(self, take(self))


_define(deque, "__module__", __name__)


def _merged(mapping: dict, other: dict) -> dict:
    if not isinstance(other, dict):
        return NotImplemented
    result = mapping.copy()
    result.update(other)
    return result


class defaultdict(dict):
    default_factory = None
    __or__ = _merged

    def __init__(self, default_factory=None, /, *args, **keywords) -> None:
        if default_factory is not None and not callable(default_factory):
            raise TypeError("first argument must be callable or None")
        self.default_factory = default_factory
        dict.update(self, *args, **keywords)

    def __missing__(self, key):
        if self.default_factory is None:
            raise KeyError(key)
        value = self[key] = self.default_factory()
        return value

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.default_factory!r}, {dict.__repr__(self)})"

    def copy(self) -> dict:
        return type(self)(self.default_factory, self)


_shortcut(defaultdict.__missing__, "defaultdict_missing", defaultdict)


class OrderedDict(dict):
    __init__ = update = abc.MutableMapping.update
    setdefault = abc.MutableMapping.setdefault
    __or__ = _merged
    __ne__ = object.__ne__

    def __eq__(self, other) -> bool:
        if isinstance(other, OrderedDict) and list(self) != list(other):
            return False
        return dict.__eq__(self, other)

    @_guard_recursion
    def __repr__(self) -> str:
        return f"{type(self).__name__}({list(self.items()) or ''})"

    def keys(self):
        return _wrap(_OrderedKeys, dict.keys(self))

    def values(self):
        return _wrap(_OrderedValues, dict.values(self))

    def items(self):
        return _wrap(_OrderedItems, dict.items(self))

    def copy(self) -> dict:
        return type(self)(self)

    def move_to_end(self, key, last: bool = True) -> None:
        moved = {key: dict.pop(self, key)}
        if not last:
            moved.update(self)
            dict.clear(self)
        dict.update(self, moved)

    def popitem(self, last: bool = True) -> tuple:
        if not self:
            raise KeyError("dictionary is empty")
        key = next(reversed(self) if last else iter(self))
        return key, dict.pop(self, key)


_OrderedKeys, _OrderedValues, _OrderedItems = [
    type("o" + view.__name__, (view,), {"__reversed__": lambda self: reversed(list(self))})
    for view in (_dict_keys, _dict_values, _dict_items)
]


def _counter_operators(combine) -> tuple:
    def operator(left, right):
        if not isinstance(right, Counter):
            return NotImplemented
        return Counter({key: count for key in {**left, **right} if (count := combine(left[key], right[key])) > 0})

    def in_place(left, right):
        result = operator(left, Counter(right))
        left.clear()
        left.update(result)
        return left

    return operator, in_place


class Counter(dict):
    __add__, __iadd__ = _counter_operators(lambda a, b: a + b)
    __sub__, __isub__ = _counter_operators(lambda a, b: a - b)
    __or__, __ior__ = _counter_operators(max)
    __and__, __iand__ = _counter_operators(min)
    __ne__ = object.__ne__

    def _add(self, source, sign: int) -> None:
        if hasattr(source, "keys"):
            for key, count in source.items():
                self[key] = self.get(key, 0) + sign * count
        elif source is not None:
            for key in source:
                self[key] = self.get(key, 0) + sign

    def update(self, source=None, /, **counts: int) -> None:
        self._add(source, 1)
        self._add(counts, 1)

    __init__ = update

    def subtract(self, source=None, /, **counts: int) -> None:
        self._add(source, -1)
        self._add(counts, -1)

    def __missing__(self, key) -> int:
        return 0

    def __delitem__(self, key) -> None:
        self.pop(key, None)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({dict(self.most_common()) or ''})"

    def __pos__(self):
        return Counter() + self

    def __neg__(self):
        return Counter() - self

    def __eq__(self, other) -> bool:
        return self <= other <= self if isinstance(other, Counter) else NotImplemented

    def __le__(self, other) -> bool:
        return not self - other if isinstance(other, Counter) else NotImplemented

    def __lt__(self, other) -> bool:
        return self <= other and self != other

    def copy(self):
        return type(self)(self)

    def elements(self):
        return (key for key, count in self.items() for _ in range(count))

    def most_common(self, n: int | None = None) -> list:
        return sorted(self.items(), key=lambda entry: entry[1], reverse=True)[: n and max(n, 0)]

    def total(self) -> int:
        return sum(self.values())


class _TupleField(property):
    def __init__(self, index: int) -> None:
        self.index = index

    def __get__(self, instance: tuple | None, owner: type | None = None):
        return self if instance is None else tuple.__getitem__(instance, self.index)

    def __set__(self, instance: tuple, value) -> None:
        raise AttributeError("can't set attribute")


class _NamedTupleMembers:
    __slots__ = ()

    def __new__(cls, /, *args, **keywords) -> tuple:
        if keywords or len(args) != len(cls._fields):
            args = cls._signature.bind(args, keywords)
        return _allocate(cls, args)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(map('{}={!r}'.format, self._fields, self))})"

    @classmethod
    def _make(cls, items) -> tuple:
        result = _allocate(cls, items)
        if len(result) != len(cls._fields):
            raise TypeError(f"Expected {len(cls._fields)} arguments, got {len(result)}")
        return result

    def _asdict(self) -> dict:
        return dict(zip(self._fields, self))

    def _replace(self, /, **changes) -> tuple:
        if unknown := [name for name in changes if name not in self._fields]:
            raise ValueError(f"Got unexpected field names: {unknown}")
        return self._make((self._asdict() | changes).values())


_shortcut(_TupleField.__get__, "namedtuple_field")
_shortcut(_NamedTupleMembers.__new__, "namedtuple_new")


def namedtuple(typename: str, field_names, *, rename: bool = False, defaults=None, module: str | None = None) -> type:
    names = ()
    for name in field_names.replace(",", " ").split() if isinstance(field_names, str) else field_names:
        problem = _field_problem(name, names)
        if problem and not rename:
            raise ValueError(f"{problem}: {name!r}")
        names += (f"_{len(names)}" if problem else name,)
    defaults = list(defaults or ())
    defaults = dict(zip(names[len(names) - len(defaults) :], defaults))
    members = _NamedTupleMembers.__dict__ | {name: _TupleField(index) for index, name in enumerate(names)}
    members.update(_fields=names, __match_args__=names, _field_defaults=defaults, __module__=module or _user_module())
    members["__doc__"] = typename + repr(names).replace("'", "")
    members["_signature"] = _Signature(f"{typename}.__new__", names, len(names), defaults)
    return type(typename, (tuple,), members)


def _field_problem(name: str, earlier: tuple) -> str | None:
    if not name.isidentifier():
        return "Type names and field names must be valid identifiers"
    if _is_keyword(name):
        return "Type names and field names cannot be a keyword"
    if name.startswith("_"):
        return "Field names cannot start with an underscore"
    return "Encountered duplicate field name" if name in earlier else None


class _Wrapper(abc.MutableMapping):
    def __missing__(self, key):
        raise KeyError(key)

    def __ior__(self, other):
        self.update(other)
        return self

    def __or__(self, other):
        return self.copy().__ior__(other)

    def __copy__(self):
        return self.copy()


class UserDict(_Wrapper):
    def __init__(self, source=None, /, **keywords) -> None:
        self.data = {}
        self.update(source or (), **keywords)

    def __getitem__(self, key):
        return self.data[key] if key in self.data else self.__missing__(key)

    def __setitem__(self, key, value) -> None:
        self.data[key] = value

    def __delitem__(self, key) -> None:
        del self.data[key]

    def __contains__(self, key) -> bool:
        return key in self.data

    def __iter__(self):
        return iter(self.data)

    def __len__(self) -> int:
        return len(self.data)

    def __repr__(self) -> str:
        return repr(self.data)

    def copy(self):
        result = _allocate(type(self))
        result.__dict__.update(self.__dict__, data=self.data.copy())
        return result


class ChainMap(_Wrapper):
    def __init__(self, *maps: dict) -> None:
        self.maps = list(maps or [{}])

    def __getitem__(self, key):
        for layer in self.maps:
            if (value := abc.Mapping.get(layer, key, _MISSING)) is not _MISSING:
                return value
        return self.__missing__(key)

    def __setitem__(self, key, value) -> None:
        self.maps[0][key] = value

    def __delitem__(self, key) -> None:
        if self.maps[0].pop(key, _MISSING) is _MISSING:
            raise KeyError(f"Key not found in the first mapping: {key!r}")

    def __contains__(self, key) -> bool:
        return any(key in layer for layer in self.maps)

    def __iter__(self):
        return iter({key: None for layer in reversed(self.maps) for key in layer})

    def __len__(self) -> int:
        return len(list(self))

    def __repr__(self) -> str:
        return f"{type(self).__name__}({repr(self.maps)[1:-1]})"

    def popitem(self) -> tuple:
        return self.maps[0].popitem()

    def copy(self):
        return type(self)(self.maps[0].copy(), *self.maps[1:])

    def new_child(self, m: dict | None = None, **keywords):
        child = type(self)({} if m is None else m, *self.maps)
        child.update(keywords)
        return child

    @property
    def parents(self):
        return type(self)(*self.maps[1:])
