"""Enumerations and flags."""


class auto:
    pass


class _Namespace(dict):
    """Collects the members of a class body, and numbers each `auto()` as it is assigned."""

    def __init__(self, generate) -> None:
        self.generate, self.members = generate, {}

    def __setitem__(self, name: str, value) -> None:
        if name == "_generate_next_value_":
            self.generate = value
        elif name == "_ignore_":
            _unsupported("_ignore_ in an enum")
        elif name in self.members:
            raise TypeError(f"{name!r} already defined as {self[name]!r}")
        elif not (name[0] == "_" and (name[-1] == "_" or "__" in name) or _special(value, "__get__")):
            value = self.members[name] = self.resolve(name, value)
        dict.__setitem__(self, name, value)

    def resolve(self, name: str, value):
        if type(value) is tuple and auto in map(type, value):
            _unsupported("auto() inside a tuple")
        return self.generate(name, 1, len(self.members), list(self.members.values())) if type(value) is auto else value


class EnumType(type):
    @classmethod
    def __prepare__(metaclass, name: str, bases: tuple, **keywords) -> _Namespace:
        for base in bases:
            if getattr(base, "_member_map_", None):
                raise TypeError(f"<enum {name!r}> cannot extend {base!r}")
        return _Namespace(getattr(bases[-1], "_generate_next_value_", None) if bases else None)

    def __new__(metaclass, name: str, bases: tuple, namespace: _Namespace, **keywords) -> type:
        tables = {"_member_map_": {}, "_value2member_map_": {}, "_member_names_": []}
        cls = super().__new__(metaclass, name, bases, namespace | tables, **keywords)
        # The enum's way of printing takes precedence over that of a built-in mixin.
        for method in "__repr__", "__str__", "__format__":
            if method not in namespace and type(getattr(cls, method)) is not _function:
                _define(cls, method, getattr(bases[-1], method))
        for key, value in namespace.members.items():
            cls._add_member(key, value)
        return cls

    def _new_member(cls, name: str | None, value):
        args = value if isinstance(value, tuple) and not issubclass(cls, tuple) else (value,)
        member = cls.__new__(cls, *args)
        for mixin in int, float, str:
            if isinstance(member, mixin) and cls.__new__ is _allocate:
                value = mixin(*args)
        state = member.__dict__
        state.update(_name_=name, name=name, value=state.setdefault("_value_", value))
        if cls.__init__ is not object.__init__:
            member.__init__(*args)
            state["value"] = member._value_
        return member

    def _add_member(cls, name: str, value) -> None:
        member = cls._new_member(name, value)
        original = cls._find(member._value_)
        if original is not None:
            member = original
        elif member._is_listed():
            cls._member_names_.append(name)
        cls._member_map_[name] = member
        _define(cls, name, member)
        try:
            cls._value2member_map_[member._value_] = member
        except TypeError:
            pass  # `_find` searches for an unhashable value.

    def _find(cls, value):
        try:
            return cls._value2member_map_.get(value)
        except TypeError:
            return next((member for member in cls if member._value_ == value), None)

    def __call__(cls, value, names=None, *, module: str | None = None, type: type | None = None, start: int = 1):
        if names is not None:
            return cls._create(value, (cls,) if type is None else (type, cls), names, start)
        member = value if value.__class__ is cls else cls._find(value)
        if member is None and (member := cls._missing_(value)) is None:
            raise ValueError(f"{value!r} is not a valid {cls.__qualname__}")
        return member

    def _create(cls, name: str, bases: tuple, entries, start: int) -> type:
        namespace = type(cls).__prepare__(name, bases)
        if isinstance(entries, str):
            entries = entries.replace(",", " ").split()
        for entry in entries.items() if isinstance(entries, dict) else entries:
            if isinstance(entry, str):
                entry = entry, namespace.generate(entry, start, len(namespace), list(namespace.values()))
            namespace[entry[0]] = entry[1]
        return type(cls)(name, bases, namespace)

    @property
    def __members__(cls) -> dict:
        return cls._member_map_.copy()

    def __getitem__(cls, name: str):
        return cls._member_map_[name]

    def __getattr__(cls, name: str):
        raise AttributeError(name)

    def __setattr__(cls, name: str, value) -> None:
        if name in cls._member_map_:
            raise AttributeError(f"cannot reassign member {name!r}")
        super().__setattr__(name, value)

    def __iter__(cls):
        return map(cls._member_map_.get, cls._member_names_)

    def __reversed__(cls):
        return reversed(list(cls))

    def __len__(cls) -> int:
        return len(cls._member_names_)

    def __bool__(cls) -> bool:
        return True

    def __contains__(cls, member) -> bool:
        if not isinstance(member, Enum):
            raise TypeError(f"unsupported operand type(s) for 'in': {type(member).__qualname__!r} and 'EnumType'")
        return type(member) is cls and member._name_ in cls._member_map_

    def __repr__(cls) -> str:
        return f"<{'flag' if issubclass(cls, Flag) else 'enum'} {cls.__name__!r}>"


EnumMeta = EnumType
_shortcut(EnumType.__call__, "enum_by_value")


class Enum(metaclass=EnumType):
    @staticmethod
    def _generate_next_value_(name: str, start: int, count: int, last_values: list):
        return max([value for value in last_values if isinstance(value, (int, float))], default=start - 1) + 1

    @classmethod
    def _missing_(cls, value):
        return None

    def _is_listed(self) -> bool:
        return True

    def __setattr__(self, name: str, value) -> None:
        if name in ("name", "value"):
            raise AttributeError(f"<enum 'Enum'> cannot set attribute {name!r}")
        object.__setattr__(self, name, value)

    def __repr__(self) -> str:
        return f"<{type(self).__name__}{'.' + self._name_ if self._name_ else ''}: {self._value_!r}>"

    def __str__(self) -> str:
        return type(self).__name__ + (f".{self._name_}" if self._name_ else f"({self._value_})")

    def __format__(self, spec: str) -> str:
        return format(str(self), spec)

    __copy__ = __deepcopy__ = _singleton_deepcopy


class ReprEnum(Enum):
    __format__ = object.__format__

    def __str__(self) -> str:
        return str(self._value_)


class IntEnum(int, ReprEnum):
    pass


class StrEnum(str, ReprEnum):
    @staticmethod
    def _generate_next_value_(name: str, start: int, count: int, last_values: list) -> str:
        return name.lower()


def _flag_operator(combine):
    def method(self, other):
        if type(other) is type(self) or isinstance(self, int) and isinstance(other, int):
            return type(self)(combine(self._value_, getattr(other, "_value_", other)))
        return NotImplemented

    return method


class Flag(Enum):
    __or__ = __ror__ = _flag_operator(int.__or__)
    __and__ = __rand__ = _flag_operator(int.__and__)
    __xor__ = __rxor__ = _flag_operator(int.__xor__)

    @staticmethod
    def _generate_next_value_(name: str, start: int, count: int, last_values: list) -> int:
        return 1 << max(last_values).bit_length() if last_values else start

    @classmethod
    def _missing_(cls, value):
        if not isinstance(value, int):
            return None
        known = sum(member._value_ for member in cls)
        if value < 0:
            return cls(value & known)
        names, unknown = [member._name_ for member in cls if member._value_ & value], value & ~known
        if unknown and not issubclass(cls, int):
            width = max(value, known).bit_length()
            raise ValueError(f"{cls!r} invalid value {value}\n    given 0b0 {value:0{width}b}\n  allowed 0b0 {known:0{width}b}")
        name = "|".join(names + [str(unknown)] * bool(unknown)) if names else None
        return cls._value2member_map_.setdefault(value, cls._new_member(name, value))

    def _is_listed(self) -> bool:
        return self._value_.bit_count() == 1

    def __invert__(self):
        return type(self)(~self._value_)

    def __contains__(self, other) -> bool:
        return other & self == other

    def __iter__(self):
        return (member for member in type(self) if member._value_ & self._value_)

    def __len__(self) -> int:
        return self._value_.bit_count()


class IntFlag(ReprEnum, Flag, int):
    pass


def unique(cls: type) -> type:
    if aliases := [f"{name} -> {member.name}" for name, member in cls._member_map_.items() if name != member.name]:
        raise ValueError(f"duplicate values found in {cls!r}: {', '.join(aliases)}")
    return cls
