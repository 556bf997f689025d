"""Type hints. They can be written, subscripted and inherited from, but nothing checks them."""

import collections as _collections
from abc import ABCMeta as _ABCMeta

TYPE_CHECKING = False


class _Form(_GenericAlias):
    """A name such as `List` or `Any`, with the class that it stands for and its arguments."""

    def __init__(self, name: str, origin=None, args: tuple = ()) -> None:
        super().__init__(origin, args)
        self.__name__ = name

    def __repr__(self) -> str:
        return f"typing.{self.__name__}{_type_repr(list(self.__args__)) if self.__args__ else ''}"

    def __getitem__(self, args):
        if self is Optional:
            return Union[args, None]
        args = args if type(args) is tuple else (args,)
        if self is not Literal and self is not Annotated:
            args = tuple([ForwardRef(arg) if type(arg) is str else _NoneType if arg is None else arg for arg in args])
        if self is not Union:
            return _Form(self.__name__, self.__origin__ or self, args)
        members = []
        for arg in args:
            members += arg.__args__ if isinstance(arg, _UnionType) else [arg]
        members = tuple(dict.fromkeys(members))
        return members[0] if len(members) == 1 else _Union(Union, members)

    def __or__(self, other):
        return Union[self, other]

    def __ror__(self, other):
        return Union[other, self]

    def __instancecheck__(self, value) -> bool:
        return issubclass(type(value), self)

    def __subclasscheck__(self, cls: type) -> bool:
        if self.__args__:
            raise TypeError("Subscripted generics cannot be used with class and instance checks")
        return issubclass(cls, self.__origin__)


class _Union(_UnionType):
    __or__, __ror__ = _Form.__or__, _Form.__ror__

    def __repr__(self) -> str:
        others = [member for member in self.__args__ if member is not _NoneType]
        return f"typing.Optional{_type_repr(others)}" if len(others) == 1 else _GenericAlias.__repr__(self)


_ORIGINS = {name: cls for name, cls in vars(_collections.abc).items() if name[0] != "_"}
_ORIGINS.update(AbstractSet=_ORIGINS["Set"], List=list, Tuple=tuple, Dict=dict, Set=set, FrozenSet=frozenset, Type=type)
_ORIGINS.update(Deque=_deque, DefaultDict=_collections.defaultdict, OrderedDict=_collections.OrderedDict)
_ORIGINS.update(Counter=_collections.Counter, ChainMap=_collections.ChainMap)
_SPECIAL_FORMS = """Annotated Any AnyStr BinaryIO ClassVar Concatenate ContextManager Final IO Literal LiteralString Never
    NoReturn NotRequired Optional Required Self TextIO TypeAlias TypeGuard Union Unpack""".split()
globals().update({name: _Form(name, _ORIGINS.get(name)) for name in [*_ORIGINS, *_SPECIAL_FORMS]})


class TypeVar(_Form):
    def __init__(self, name: str, *constraints, bound=None, covariant: bool = False, contravariant: bool = False) -> None:
        super().__init__(name)
        self.__constraints__, self.__bound__ = constraints, bound
        self._variance = "+" if covariant else "-" if contravariant else "~"

    def __repr__(self) -> str:
        return self._variance + self.__name__


class ForwardRef(_Form):
    def __repr__(self) -> str:
        return f"ForwardRef({self.__name__!r})"


class ParamSpec(TypeVar):
    args = kwargs = Any


class NewType(_Form):
    def __init__(self, name: str, tp: type) -> None:
        super().__init__(name)
        self.__supertype__, self.__module__ = tp, _user_module()

    def __call__(self, value, /):
        return value

    def __repr__(self) -> str:
        return f"{self.__module__}.{self.__name__}"


class Generic:
    __slots__ = ()
    __class_getitem__ = classmethod(_GenericAlias)


class _ProtocolMeta(_ABCMeta):
    def __call__(cls, /, *args, **keywords):
        if Protocol in cls.__bases__:
            raise TypeError("Protocols cannot be instantiated")
        return super().__call__(*args, **keywords)

    def _is_satisfied_by(cls, candidate) -> bool:
        if Protocol not in cls.__bases__:
            return False
        if not hasattr(cls, "_required"):
            raise TypeError("Instance and class checks can only be used with @runtime_checkable protocols")
        return all(hasattr(candidate, name) for name in cls._required)

    def __instancecheck__(cls, value) -> bool:
        return cls._is_satisfied_by(value) or issubclass(type(value), cls)

    def __subclasscheck__(cls, other: type) -> bool:
        return cls._is_satisfied_by(other) or super().__subclasscheck__(other)


class Protocol(Generic, metaclass=_ProtocolMeta):
    __slots__ = ()


def runtime_checkable(cls: type) -> type:
    declared = [entry for base in cls.__mro__[:-1] for entry in (base.__dict__ | base.__annotations__).items()]
    cls._required = [name for name, member in declared if name[0] != "_" or type(member) is _function]
    return cls


class _NamedTupleMeta(type):
    def __new__(metaclass, name: str, bases: tuple, namespace: dict) -> type:
        if not bases:
            return super().__new__(metaclass, name, bases, namespace)
        fields, defaults = namespace.get("__annotations__", {}), {}
        for field in fields:
            if field in namespace:
                defaults[field] = namespace.pop(field)
            elif defaults:
                raise TypeError(f"Non-default namedtuple field {field} cannot follow default field {', '.join(defaults)}")
        cls = _collections.namedtuple(name, fields, defaults=defaults.values())
        for key, member in namespace.items():
            if member is not None:
                setattr(cls, key, member)
        return cls

    def __call__(cls, name: str, fields=(), /, **keywords) -> type:
        return type(cls)(name, (cls,), {"__annotations__": dict(fields, **keywords)})


class NamedTuple(metaclass=_NamedTupleMeta):
    pass


class _TypedDictMeta(type):
    def __new__(metaclass, name: str, bases: tuple, namespace: dict, total: bool = True) -> type:
        cls, hints, required = super().__new__(metaclass, name, (dict,), namespace), {}, set()
        for base in bases:
            hints.update(base.__annotations__)
            required.update(getattr(base, "__required_keys__", ()))
        for key, hint in cls.__annotations__.items():
            hints[key] = hint
            if get_origin(hint) is Required or total and get_origin(hint) is not NotRequired:
                required.add(key)
        cls.__annotations__, cls.__total__ = hints, total
        cls.__required_keys__, cls.__optional_keys__ = frozenset(required), frozenset(hints) - required
        return cls

    def __call__(cls, /, *args, **keywords):
        if cls is not TypedDict:
            return dict(*args, **keywords)
        name, hints = args
        return type(cls)(name, (), {"__annotations__": hints}, **keywords)

    def __instancecheck__(cls, value) -> bool:
        raise TypeError("TypedDict does not support instance and class checks")


class TypedDict(metaclass=_TypedDictMeta):
    pass


def cast(typ, val):
    return val


def final(decorated):
    return decorated


overload = no_type_check = final


def assert_never(value, /) -> None:
    raise AssertionError(f"Expected code to be unreachable, but got: {value!r}")


def get_origin(hint):
    return hint.__origin__ if isinstance(hint, _GenericAlias) else None


def get_args(hint) -> tuple:
    return hint.__args__ if isinstance(hint, _GenericAlias) else ()


def get_type_hints(obj) -> dict:
    owners = reversed(obj.__mro__) if isinstance(obj, type) else [obj]
    hints = {name: _NoneType if hint is None else hint for owner in owners for name, hint in owner.__annotations__.items()}
    if str in map(type, hints.values()) or "ForwardRef(" in repr(hints):
        _unsupported("get_type_hints with an annotation that is a string")
    return hints
