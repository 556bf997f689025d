"""The class statement, descriptors, and the type expressions that need no import.

The prelude is the `builtins` module. Its names that start with an underscore are visible to the library only.
"""

__name__ = "builtins"
Ellipsis = ...
_MISSING = _allocate(object)


def _build_class(body, name: str, written_bases: tuple, keywords: dict) -> type:
    bases = ()
    for base in written_bases:
        if type(base) is _function:
            _unsupported(f"inheriting from the function {base.__name__}")
        bases += (base,) if isinstance(base, type) else base.__mro_entries__(written_bases)
    metaclass = _most_derived(keywords.pop("metaclass", type), bases)
    if metaclass is not type and hasattr(metaclass, "__prepare__"):
        namespace = metaclass.__prepare__(name, bases, **keywords)
    else:
        namespace = {}
    body(namespace)
    if bases != written_bases:
        namespace["__orig_bases__"] = written_bases
    return metaclass(name, bases, namespace, **keywords)


def _most_derived(metaclass, bases: tuple) -> type:
    for candidate in map(type, bases):
        if issubclass(candidate, metaclass):
            metaclass = candidate
        elif not issubclass(metaclass, candidate):
            raise TypeError(
                "metaclass conflict: the metaclass of a derived class must be a (non-strict) subclass of "
                "the metaclasses of all its bases"
            )
    return metaclass


def _linearize(bases: tuple) -> list:
    """Orders the ancestors of a class by the C3 algorithm."""
    if len(bases) == 1:
        return list(bases[0].__mro__)
    order, chains = [], [base.__mro__ for base in bases] + [bases]
    while chains:
        heads = {chain[0]: chain[0].__name__ for chain in chains}
        for head in heads:
            if not any(head in chain[1:] for chain in chains):
                break
        else:
            names = ", ".join(heads.values())
            raise TypeError(f"Cannot create a consistent method resolution\norder (MRO) for bases {names}")
        order.append(head)
        chains = [chain[chain[0] is head :] for chain in chains if chain != (head,)]
    return order


def _allowed_attributes(name: str, bases: tuple, own) -> dict | None:
    """The attributes that `__slots__` allows, as keys, or None if it allows all."""
    if own is None or "__dict__" in own or None in map(_slots, bases):
        return None
    allowed = {slot: None for base in bases for slot in _slots(base)}
    for slot in [own] if isinstance(own, str) else own:
        is_private = slot.startswith("__") and not slot.endswith("__")
        allowed[f"_{name.lstrip('_')}{slot}" if is_private else slot] = None
    return allowed


def _new_class(metaclass: type, name: str, bases: tuple, namespace: dict, /, **keywords) -> type:
    bases = bases or (object,)
    if bool in bases:
        raise TypeError("type 'bool' is not an acceptable base type")
    slots = _allowed_attributes(name, bases, namespace.get("__slots__"))
    cls = _allocate_class(_most_derived(metaclass, bases), bases, _linearize(bases), slots)
    namespace = {"__name__": name, "__qualname__": name, "__module__": _user_module(), "__doc__": None, **namespace}
    if "__classcell__" in namespace:
        namespace.pop("__classcell__")._fill(cls)
    if "__eq__" in namespace:
        namespace.setdefault("__hash__", None)
    for key, wrap in _IMPLICIT_WRAPPERS:
        if type(namespace.get(key)) is _function:
            namespace[key] = wrap(namespace[key])
    for key, value in namespace.items():
        _define(cls, key, value)
    for key, value in namespace.items():
        if _special(value, "__set_name__"):
            value.__set_name__(cls, key)
    if keywords or bases != (object,):
        super(cls, cls).__init_subclass__(**keywords)
    return cls


_IMPLICIT_WRAPPERS = ("__new__", staticmethod), ("__init_subclass__", classmethod), ("__class_getitem__", classmethod)
_define(object, "__new__", _allocate)
_define(type, "__new__", _new_class)


def _extend(*classes: type):
    """A class decorator that adds the members of the decorated class to built-in classes."""

    def copy_members(source: type) -> None:
        members = source.__dict__
        del members["__module__"], members["__doc__"]
        for cls in classes:
            for name, member in members.items():
                _define(cls, name, member)

    return copy_members


@_extend(staticmethod, classmethod)
class _FunctionWrapper:
    def __init__(self, function) -> None:
        self.__func__ = self.__wrapped__ = function

    def __getattr__(self, name: str):
        return getattr(self.__func__, name)

    def __get__(self, instance, owner: type | None = None):
        return self.__func__ if isinstance(self, staticmethod) else _method(self.__func__, owner or type(instance))


@_extend(staticmethod)
class _StaticMethod:
    def __call__(self, /, *args, **keywords):
        return self.__func__(*args, **keywords)


@_extend(property)
class _Property:
    def __init__(self, fget=None, fset=None, fdel=None, doc: str | None = None) -> None:
        self.fget, self.fset, self.fdel, self._label = fget, fset, fdel, "property"
        self.__doc__ = doc or (fget.__doc__ if type(fget) is _function else None)
        self.__isabstractmethod__ = getattr(fget, "__isabstractmethod__", False)

    def __set_name__(self, owner: type, name: str) -> None:
        self._label = f"property {name!r}"

    def _require(self, accessor, role: str, instance):
        if accessor is None:
            raise AttributeError(f"{self._label} of {type(instance).__qualname__!r} object has no {role}")
        return accessor

    def __get__(self, instance, owner: type | None = None):
        return self if instance is None else self._require(self.fget, "getter", instance)(instance)

    def __set__(self, instance, value) -> None:
        self._require(self.fset, "setter", instance)(instance, value)

    def __delete__(self, instance) -> None:
        self._require(self.fdel, "deleter", instance)(instance)

    def getter(self, fget) -> property:
        return type(self)(fget, self.fset, self.fdel)

    def setter(self, fset) -> property:
        return type(self)(self.fget, fset, self.fdel)

    def deleter(self, fdel) -> property:
        return type(self)(self.fget, self.fset, fdel)


def _type_repr(value) -> str:
    if isinstance(value, type):
        return value.__qualname__ if value.__module__ == "builtins" else f"{value.__module__}.{value.__qualname__}"
    if type(value) is list:
        return f"[{', '.join(map(_type_repr, value))}]"
    return "..." if value is ... else repr(value)


@_extend(object)
class _Object:
    def __repr__(self) -> str:
        return f"<{_type_repr(type(self))} object at {id(self):#x}>"

    def __init_subclass__(cls, **keywords) -> None:
        if keywords:
            raise TypeError(f"{cls.__qualname__}.__init_subclass__() takes no keyword arguments")

    def __lt__(self, other):
        return NotImplemented

    __le__ = __gt__ = __ge__ = __lt__


def _union(left, right):
    members = []
    for side in left, right:
        if side is not None and not isinstance(side, (type, _GenericAlias)):
            return NotImplemented
        members += side.__args__ if type(side) is _UnionType else [_NoneType if side is None else side]
    members = tuple(dict.fromkeys(members))
    return members[0] if len(members) == 1 else _UnionType(_UnionType, members)


@_extend(type)
class _Type:
    __or__ = _union

    def __ror__(cls, other):
        return _union(other, cls)

    def __repr__(cls) -> str:
        return f"<class '{_type_repr(cls)}'>"

    def mro(cls) -> list:
        return list(cls.__mro__)

    @classmethod
    def __prepare__(cls, name: str, bases: tuple, /, **keywords) -> dict:
        return {}

    @property
    def __base__(cls) -> type | None:
        return next(iter(cls.__bases__), None)

    @property
    def __annotations__(cls) -> dict:
        return _attributes(cls).get("__annotations__", {})

    @__annotations__.setter
    def __annotations__(cls, annotations: dict) -> None:
        _define(cls, "__annotations__", annotations)


class _GenericAlias:
    __or__, __ror__ = _union, type.__ror__

    def __init__(self, origin, args) -> None:
        self.__origin__, self.__args__ = origin, args if type(args) is tuple else (args,)

    def __repr__(self) -> str:
        return _type_repr(self.__origin__) + _type_repr(list(self.__args__))

    def __eq__(self, other) -> bool:
        return type(other) is type(self) and repr(self) == repr(other)

    def __hash__(self) -> int:
        return hash(repr(self))

    def __call__(self, /, *args, **keywords):
        return self.__origin__(*args, **keywords)

    def __getattr__(self, name: str):
        return getattr(self.__origin__, name)

    def __getitem__(self, args):
        return _GenericAlias(self, args)

    def __mro_entries__(self, bases: tuple) -> tuple:
        origin = self.__origin__
        if not isinstance(origin, type):
            return origin.__mro_entries__(bases)
        later = [getattr(base, "__origin__", base) for base in bases[bases.index(self) + 1 :]]
        return () if any(origin in getattr(base, "__mro__", ()) for base in later) else (origin,)

    def __instancecheck__(self, value) -> bool:
        raise TypeError("isinstance() argument 2 cannot be a parameterized generic")


class _UnionType(_GenericAlias):
    __getattr__ = None

    def __repr__(self) -> str:
        return " | ".join("None" if member is _NoneType else _type_repr(member) for member in self.__args__)

    def __eq__(self, other) -> bool:
        return isinstance(other, _UnionType) and set(self.__args__) == set(other.__args__)

    def __hash__(self) -> int:
        return hash(frozenset(self.__args__))

    def __instancecheck__(self, value) -> bool:
        return isinstance(value, self.__args__)

    def __subclasscheck__(self, cls: type) -> bool:
        return issubclass(cls, self.__args__)


@_extend(list, tuple, dict, set, frozenset, _deque, enumerate)
class _Subscriptable:
    __class_getitem__ = classmethod(_GenericAlias)


def _subscript_class(cls: type, args):
    if cls is type:
        return _GenericAlias(cls, args)
    if not hasattr(cls, "__class_getitem__"):
        raise TypeError(f"type {cls.__name__!r} is not subscriptable")
    return cls.__class_getitem__(args)


def _refuse_abstract(cls: type) -> None:
    names = sorted(cls.__abstractmethods__)
    noun = "methods" if len(names) > 1 else "method"
    raise TypeError(f"Can't instantiate abstract class {cls.__name__} with abstract {noun} {', '.join(names)}")


@_extend(_function)
class _Function:
    def __repr__(self) -> str:
        return f"<function {self.__qualname__} at {id(self):#x}>"

    def __get__(self, instance, owner: type | None = None):
        return self if instance is None else _method(self, instance)


@_extend(_builtin_function_or_method)
class _Native:
    def __repr__(self) -> str:
        return f"<built-in function {self.__name__}>"


@_extend(_method)
class _Method:
    __getattr__ = staticmethod.__getattr__

    def __repr__(self) -> str:
        return f"<bound method {self.__qualname__} of {self.__self__!r}>"


@_extend(_module)
class _Module:
    def __repr__(self) -> str:
        return f"<module {self.__name__!r}>"

    def __getattr__(self, name: str):
        if "__getattr__" in self.__dict__:
            return self.__getattr__(name)
        raise AttributeError(f"module {self.__name__!r} has no attribute {name!r}")


class _Code:
    def __init__(self, *fields) -> None:
        self.co_name, self.co_firstlineno, self.co_argcount, self._is_generator, self._is_async = fields

    def __getattr__(self, name: str):
        _unsupported(f"code.{name}")


def vars(value=_MISSING, /) -> dict:
    if value is _MISSING:
        _unsupported("vars() without an argument")
    if not hasattr(value, "__dict__"):
        raise TypeError("vars() argument must have __dict__ attribute")
    return value.__dict__


def dir(value=_MISSING, /) -> list:
    if value is _MISSING:
        _unsupported("dir() without an argument")
    if _special(value, "__dir__"):
        return sorted(type(value).__dir__(value))
    owners = value.__mro__ if isinstance(value, type) else (value, *type(value).__mro__)
    return sorted({name for owner in owners for name in _attributes(owner) or ()})
