"""Dataclasses. The generated methods are closures, because there is no `exec`."""

from copy import _ATOMS, deepcopy as _deepcopy

MISSING, KW_ONLY = object(), object()


class FrozenInstanceError(AttributeError):
    pass


class InitVar:
    __class_getitem__ = classmethod(_GenericAlias)


class Field:
    def __init__(
        self, *, default=MISSING, default_factory=MISSING, init: bool = True, repr: bool = True,
        hash: bool | None = None, compare: bool = True, metadata: dict | None = None, kw_only=MISSING,
    ) -> None:  # fmt: skip
        if default is not MISSING and default_factory is not MISSING:
            raise ValueError("cannot specify both default and default_factory")
        self.default, self.default_factory, self.init, self.repr = default, default_factory, init, repr
        self.hash, self.compare, self.metadata, self.kw_only = hash, compare, metadata or {}, kw_only
        self._is_optional = default is not MISSING or default_factory is not MISSING

    def __repr__(self) -> str:
        _unsupported("printing a dataclasses.Field")


field = Field


def _is_marked(annotation, marker: str) -> bool:
    return str(annotation).split("[")[0].split(".")[-1].strip("'> ") == marker


def _collect_fields(cls: type, kw_only: bool) -> dict:
    found = {}
    for base in reversed(cls.__mro__):
        found.update(getattr(base, "__dataclass_fields__", {}))
    for name, annotation in cls.__annotations__.items():
        if annotation is KW_ONLY or _is_marked(annotation, "KW_ONLY"):
            kw_only = True
        elif not _is_marked(annotation, "ClassVar"):
            found[name] = _own_field(cls, name, annotation, kw_only)
        elif isinstance(spec := getattr(cls, name, None), Field):
            setattr(cls, name, spec.default)
    for name, value in cls.__dict__.items():
        if isinstance(value, Field):
            raise TypeError(f"{name!r} is a field but has no type annotation")
    return found


def _own_field(cls: type, name: str, annotation, kw_only: bool) -> Field:
    spec = getattr(cls, name, MISSING)
    if not isinstance(spec, Field):
        spec = Field(default=spec)
    elif spec.default is MISSING:
        delattr(cls, name)
    else:
        setattr(cls, name, spec.default)
    spec.name, spec.type, spec._is_stored = name, annotation, not _is_marked(annotation, "InitVar")
    if spec.kw_only is MISSING:
        spec.kw_only = kw_only
    if spec._is_stored and not _special(spec.default, "__hash__"):
        raise ValueError(f"mutable default {type(spec.default)} for field {name} is not allowed: use default_factory")
    return spec


def _names(specs) -> tuple:
    return tuple([spec.name for spec in specs])


def _make_init(cls: type, specs: list, positional: list, assign):
    for earlier, spec in zip(positional, positional[1:]):
        if earlier._is_optional and not spec._is_optional:
            raise TypeError(f"non-default argument {spec.name!r} follows default argument")
    names = _names(positional + [spec for spec in specs if spec.init and spec.kw_only])
    defaults = {spec.name: spec.default for spec in specs if spec._is_optional}
    signature = _Signature(f"{cls.__qualname__}.__init__", names, len(positional), defaults)
    exact_count = len(names) if len(names) == len(positional) else None
    is_plain = names == _names(specs) and all(spec._is_stored and spec.default_factory is MISSING for spec in specs)
    has_hook = hasattr(cls, "__post_init__")

    def __init__(self, /, *args, **keywords) -> None:
        if keywords or len(args) != exact_count:
            args = signature.bind(args, keywords)
        extras = ()
        if is_plain:
            _set_fields(self, names, args, assign)
        else:
            given = dict(zip(names, args))
            for spec in specs:
                value = given.get(spec.name, MISSING)
                if not spec._is_stored:
                    extras += (value,)
                elif value is not MISSING:
                    assign(self, spec.name, value)
                elif spec.default_factory is not MISSING:
                    assign(self, spec.name, spec.default_factory())
        if has_hook:
            self.__post_init__(*extras)

    if not is_plain and not all(spec._is_stored for spec in specs):
        return __init__
    # For each field: its name, the position of its argument, and its factory.
    positions = dict(zip(names, range(len(names))))
    plan = [(spec.name, positions.get(spec.name), spec.default_factory) for spec in specs]
    return _shortcut(__init__, "dataclass_init", (signature, plan, MISSING, assign is not setattr, has_hook))


def _make_repr(names: tuple):
    template = ", ".join([name + "={!r}" for name in names])
    return _guard_recursion(lambda self: f"{type(self).__qualname__}({template.format(*_get_fields(self, names))})")


def _make_comparison(compare, names: tuple):
    def method(self, other):
        if type(other) is not type(self):
            return NotImplemented
        return compare(_get_fields(self, names), _get_fields(other, names))

    return _shortcut(method, "dataclass_compare", (compare, names))


def _make_hash(names: tuple):
    return _shortcut(lambda self: hash(_get_fields(self, names)), "dataclass_hash", names)


def _make_guard(cls: type, verb: str, inherited):
    def method(self, name: str, *value) -> None:
        if type(self) is cls or name in cls.__dataclass_fields__:
            raise FrozenInstanceError(f"cannot {verb} field {name!r}")
        inherited(self, name, *value)

    return method


def dataclass(
    cls: type | None = None, /, *, init: bool = True, repr: bool = True, eq: bool = True, order: bool = False,
    unsafe_hash: bool = False, frozen: bool = False, match_args: bool = True, kw_only: bool = False, slots: bool = False,
):  # fmt: skip
    def decorate(cls: type) -> type:
        if getattr(cls, "__dataclass_frozen__", frozen) != frozen:
            child, parent = ("frozen", "non-frozen") if frozen else ("non-frozen", "frozen")
            raise TypeError(f"cannot inherit {child} dataclass from a {parent} one")
        cls.__dataclass_fields__, cls.__dataclass_frozen__ = _collect_fields(cls, kw_only), frozen
        specs, stored, own, added = list(cls.__dataclass_fields__.values()), fields(cls), cls.__dict__, {}
        positional = [spec for spec in specs if spec.init and not spec.kw_only]
        if init:
            added["__init__"] = _make_init(cls, specs, positional, object.__setattr__ if frozen else setattr)
        if repr:
            added["__repr__"] = _make_repr(_names(spec for spec in stored if spec.repr))
        if match_args:
            added["__match_args__"] = _names(positional)
        for name in ["__eq__"] * eq + ["__lt__", "__le__", "__gt__", "__ge__"] * order:
            added[name] = _make_comparison(getattr(tuple, name), _names(spec for spec in stored if spec.compare))
        if frozen:
            added["__setattr__"] = _make_guard(cls, "assign to", cls.__setattr__)
            added["__delattr__"] = _make_guard(cls, "delete", cls.__delattr__)
        for name, member in added.items():
            setattr(cls, name, own.get(name, member))
        if (eq or unsafe_hash) and not own.get("__hash__"):
            hashed = _names(spec for spec in stored if (spec.compare if spec.hash is None else spec.hash))
            cls.__hash__ = _make_hash(hashed) if frozen or unsafe_hash else None
        if hasattr(cls, "__abstractmethods__"):
            cls.__abstractmethods__ -= set(added)
        return _with_slots(cls) if slots else cls

    return decorate if cls is None else decorate(cls)


def _with_slots(cls: type) -> type:
    inherited = _slots(cls.__base__) or ()
    names = _names(spec for spec in fields(cls) if spec.name not in inherited)
    return type(cls)(cls.__name__, cls.__bases__, cls.__dict__ | {"__slots__": names, "__qualname__": cls.__qualname__})


def make_dataclass(cls_name: str, fields, *, bases: tuple = (), namespace: dict | None = None, **options) -> type:
    members = dict(namespace or {})
    for spec in fields:
        name, annotation, *default = (spec, "typing.Any") if isinstance(spec, str) else spec
        _annotate(members, name, annotation)
        members.update(zip([name], default))
    return dataclass(type(cls_name, bases, members), **options)


def is_dataclass(obj) -> bool:
    return hasattr(obj if isinstance(obj, type) else type(obj), "__dataclass_fields__")


def fields(class_or_instance) -> tuple:
    if not is_dataclass(class_or_instance):
        raise TypeError("must be called with a dataclass type or instance")
    return tuple([spec for spec in class_or_instance.__dataclass_fields__.values() if spec._is_stored])


def _instance(obj, function: str):
    if _special(obj, "__dataclass_fields__") is None:
        raise TypeError(f"{function}() should be called on dataclass instances")
    return obj


def _convert(value, build):
    if type(value) in _ATOMS:
        return value
    if (specs := _special(value, "__dataclass_fields__")) is not None:
        return build([(name, _convert(getattr(value, name), build)) for name in specs if specs[name]._is_stored])
    if isinstance(value, (list, tuple)):
        return getattr(value, "_make", type(value))([_convert(item, build) for item in value])
    if isinstance(value, dict):
        return type(value)([(_convert(key, build), _convert(value[key], build)) for key in value])
    return _deepcopy(value)


def asdict(obj, *, dict_factory=dict) -> dict:
    return _convert(_instance(obj, "asdict"), dict_factory)


def astuple(obj, *, tuple_factory=tuple) -> tuple:
    return _convert(_instance(obj, "astuple"), lambda pairs: tuple_factory([value for _, value in pairs]))


def replace(obj, /, **changes):
    for name, spec in _instance(obj, "replace").__dataclass_fields__.items():
        if name in changes and not spec.init:
            raise ValueError(f"field {name} is declared with init=False, it cannot be specified with replace()")
        if name not in changes and spec.init:
            changes[name] = getattr(obj, name)
    return type(obj)(**changes)


_shortcut(asdict, "asdict", (_convert, dict))
_shortcut(astuple, "astuple", (_convert, lambda pairs: tuple([value for _, value in pairs])))
_shortcut(replace, "replace")
