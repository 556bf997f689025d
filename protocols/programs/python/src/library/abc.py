"""Abstract base classes."""


def abstractmethod(function):
    function.__isabstractmethod__ = True
    return function


class ABCMeta(type):
    def __new__(metaclass, name: str, bases: tuple, namespace: dict, /, **keywords) -> type:
        cls = super().__new__(metaclass, name, bases, namespace, **keywords)
        inherited = {key: getattr(cls, key) for base in bases for key in getattr(base, "__abstractmethods__", ())}
        members = (inherited | namespace).items()
        cls.__abstractmethods__ = frozenset([key for key, value in members if getattr(value, "__isabstractmethod__", False)])
        cls._abc_registry = ()
        return cls

    def register(cls, subclass: type) -> type:
        for base in cls.__mro__:
            if isinstance(base, ABCMeta):
                base._abc_registry += (subclass,)
        return subclass

    def __subclasshook__(cls, subclass: type):
        return NotImplemented

    def __instancecheck__(cls, value) -> bool:
        return issubclass(type(value), cls)

    def __subclasscheck__(cls, subclass: type) -> bool:
        verdict = cls.__subclasshook__(subclass)
        if verdict is not NotImplemented:
            return verdict
        return cls in subclass.__mro__ or issubclass(subclass, cls._abc_registry)


class ABC(metaclass=ABCMeta):
    __slots__ = ()
