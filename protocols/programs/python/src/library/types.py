"""Names for the built-in classes that have none."""

from collections.abc import Mapping as _Mapping

FunctionType = LambdaType = _function
BuiltinFunctionType, MethodType = _builtin_function_or_method, _method
GeneratorType, CoroutineType, AsyncGeneratorType = _generator, _coroutine, _AsyncGenerator
NoneType, TracebackType, GenericAlias, UnionType = _NoneType, _Traceback, _GenericAlias, _UnionType


def coroutine(function):
    def start(*args, **keywords):
        return function(*args, **keywords)._as_coroutine()

    start.__name__ = function.__name__
    return start


class SimpleNamespace:
    def __init__(self, /, **attributes) -> None:
        self.__dict__.update(attributes)

    @_guard_recursion
    def __repr__(self) -> str:
        name = "namespace" if type(self) is SimpleNamespace else type(self).__name__
        return f"{name}({', '.join(f'{key}={value!r}' for key, value in self.__dict__.items())})"

    def __eq__(self, other) -> bool:
        return self.__dict__ == other.__dict__ if isinstance(other, SimpleNamespace) else NotImplemented


class MappingProxyType:
    __name__ = __qualname__ = "mappingproxy"
    __match_mapping__, __hash__ = True, None

    def __init__(self, mapping: dict) -> None:
        self._mapping = mapping

    def __repr__(self) -> str:
        return f"mappingproxy({self._mapping!r})"


def _forward(name: str) -> None:
    setattr(MappingProxyType, name, lambda self, *args: getattr(self._mapping, name)(*args))


for _name in "__contains__ __eq__ __getitem__ __iter__ __len__ __or__ __ror__ __reversed__ __str__ copy get items keys values".split():
    _forward(_name)
_Mapping.register(MappingProxyType)
