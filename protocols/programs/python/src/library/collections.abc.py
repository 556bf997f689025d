"""Abstract containers with their mixin methods."""

from abc import ABCMeta as _ABCMeta, abstractmethod as _abstractmethod


@_abstractmethod
def _required(self, *args) -> None:
    raise NotImplementedError


def _interface(name: str, bases: tuple, methods: str, **mixins) -> type:
    """An abstract class that every class with the right methods belongs to."""

    def has_methods(cls: type, other: type):
        if cls is interface and all(_implements(other, method) for method in [*cls.__abstractmethods__, *mixins]):
            return True
        return NotImplemented

    members = dict.fromkeys(methods.split(), _required) | mixins | {"__slots__": (), "__module__": __name__}
    members.update(__subclasshook__=classmethod(has_methods), __class_getitem__=classmethod(_GenericAlias))
    interface = _ABCMeta(name, bases, members)
    return interface


def _implements(cls: type, method: str) -> bool:
    for members in map(_attributes, cls.__mro__):
        if method in members:
            return members[method] is not None
    return False


Hashable = _interface("Hashable", (), "__hash__")
Callable = _interface("Callable", (), "__call__")
Sized = _interface("Sized", (), "__len__")
Container = _interface("Container", (), "__contains__")
Iterable = _interface("Iterable", (), "__iter__")
Iterator = _interface("Iterator", (Iterable,), "__next__", __iter__=lambda self: self)
Generator = _interface("Generator", (Iterator,), "send throw", __next__=lambda self: self.send(None))
Reversible = _interface("Reversible", (Iterable,), "__reversed__")
Collection = _interface("Collection", (Sized, Iterable, Container), "")
Awaitable = _interface("Awaitable", (), "__await__")
Coroutine = _interface("Coroutine", (Awaitable,), "send throw")
AsyncIterable = _interface("AsyncIterable", (), "__aiter__")
AsyncIterator = _interface("AsyncIterator", (AsyncIterable,), "__anext__", __aiter__=lambda self: self)
AsyncGenerator = _interface("AsyncGenerator", (AsyncIterator,), "asend athrow")


class Sequence(Reversible, Collection):
    __slots__ = ()
    __match_sequence__ = True
    __getitem__ = _required

    def __iter__(self):
        for index in range(1 << 62):
            try:
                yield self[index]
            except IndexError:
                return

    def __contains__(self, value) -> bool:
        return value in iter(self)

    def __reversed__(self):
        return map(self.__getitem__, reversed(range(len(self))))

    def index(self, value, start: int = 0, stop: int | None = None) -> int:
        for index in range(len(self))[start:stop]:
            if self[index] == value:
                return index
        raise ValueError

    def count(self, value) -> int:
        return list(self).count(value)


class MutableSequence(Sequence):
    __slots__ = ()
    __setitem__ = __delitem__ = insert = _required

    def append(self, value) -> None:
        self.insert(len(self), value)

    def extend(self, values) -> None:
        for value in list(values):
            self.append(value)

    def __iadd__(self, values):
        self.extend(values)
        return self

    def pop(self, index: int = -1):
        value = self[index]
        del self[index]
        return value

    def remove(self, value) -> None:
        del self[self.index(value)]

    def clear(self) -> None:
        while self:
            self.pop()

    def reverse(self) -> None:
        for index, value in enumerate(list(reversed(self))):
            self[index] = value


class Set(Collection):
    __slots__ = ()

    @classmethod
    def _from_iterable(cls, values):
        return cls(values)

    def __le__(self, other) -> bool:
        return all(value in other for value in self) if isinstance(other, Set) else NotImplemented

    def __ge__(self, other) -> bool:
        return Set.__le__(other, self) if isinstance(other, Set) else NotImplemented

    def __lt__(self, other) -> bool:
        return self <= other and len(self) < len(other)

    def __gt__(self, other) -> bool:
        return self >= other and len(self) > len(other)

    def __eq__(self, other) -> bool:
        return isinstance(other, Set) and len(self) == len(other) and self <= other

    def __and__(self, other):
        return self._from_iterable(filter(self.__contains__, other))

    def __or__(self, other):
        return self._from_iterable([*self, *other])

    def __sub__(self, other):
        return self._from_iterable(value for value in self if value not in other)

    def __rsub__(self, other):
        return self._from_iterable(value for value in other if value not in self)

    def __xor__(self, other):
        return (self - other) | self.__rsub__(other)

    __rand__, __ror__, __rxor__ = __and__, __or__, __xor__

    def isdisjoint(self, other) -> bool:
        return not any(map(self.__contains__, other))


class MutableSet(Set):
    __slots__ = ()
    add = discard = _required
    clear = MutableSequence.clear

    def remove(self, value) -> None:
        if value not in self:
            raise KeyError(value)
        self.discard(value)

    def pop(self):
        for value in self:
            self.discard(value)
            return value
        raise KeyError

    def _apply(self, action, values):
        for value in list(values):
            action(value)
        return self

    def __ior__(self, values):
        return self._apply(self.add, values)

    def __isub__(self, values):
        return self._apply(self.discard, values)

    def __iand__(self, values):
        return self._apply(self.discard, self - values)

    def __ixor__(self, values):
        return self._apply(lambda value: self.discard(value) if value in self else self.add(value), values)


class MappingView(Collection):
    _from_iterable = set
    __contains__ = Sequence.__contains__

    def __init__(self, mapping) -> None:
        self._mapping = mapping

    def __len__(self) -> int:
        return len(self._mapping)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._mapping!r})"


class KeysView(MappingView, Set):
    def __iter__(self):
        return iter(self._mapping)


class ValuesView(MappingView):
    def __iter__(self):
        return map(self._mapping.__getitem__, self._mapping)


class ItemsView(MappingView, Set):
    def __iter__(self):
        return ((key, self._mapping[key]) for key in self._mapping)


class Mapping(Collection):
    __slots__ = ()
    __match_mapping__ = True
    __getitem__ = _required

    def get(self, key, default=None):
        try:
            return self[key]
        except KeyError:
            return default

    def __contains__(self, key) -> bool:
        return Mapping.get(self, key, _MISSING) is not _MISSING

    def __eq__(self, other) -> bool:
        return dict(self.items()) == dict(other.items()) if isinstance(other, Mapping) else NotImplemented

    def keys(self) -> KeysView:
        return KeysView(self)

    def values(self) -> ValuesView:
        return ValuesView(self)

    def items(self) -> ItemsView:
        return ItemsView(self)


class MutableMapping(Mapping):
    __slots__ = ()
    __setitem__ = __delitem__ = _required

    def pop(self, key, default=_MISSING):
        try:
            return MutableSequence.pop(self, key)
        except KeyError:
            if default is _MISSING:
                raise
            return default

    def popitem(self) -> tuple:
        for key in self:
            return key, self.pop(key)
        raise KeyError

    def clear(self) -> None:
        for key in list(self):
            self.pop(key, None)

    def update(self, source=(), /, **keywords) -> None:
        pairs = [(key, source[key]) for key in source.keys()] if hasattr(source, "keys") else source
        for key, value in [*pairs, *keywords.items()]:
            self[key] = value

    def setdefault(self, key, default=None):
        value = Mapping.get(self, key, _MISSING)
        if value is _MISSING:
            value = self[key] = default
        return value


for _abstract, _concrete in {
    Sequence: (tuple, str, bytes, range),
    MutableSequence: (list, _deque, bytearray),
    Set: frozenset,
    MutableSet: set,
    MutableMapping: dict,
    KeysView: _dict_keys,
    ValuesView: _dict_values,
    ItemsView: _dict_items,
}.items():
    _abstract.register(_concrete)
