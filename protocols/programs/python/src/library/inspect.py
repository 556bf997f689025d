"""Tests for the kinds of functions and generators."""


def _is_a(cls: type):
    return lambda value: isinstance(value, cls)


isclass, isfunction, ismethod = map(_is_a, (type, _function, _method))
isgenerator, iscoroutine, isasyncgen = map(_is_a, (_generator, _coroutine, _AsyncGenerator))


def _flags(value) -> tuple | None:
    code = getattr(value, "__code__", None)
    return code and (code._is_generator, code._is_async)


def isgeneratorfunction(value) -> bool:
    return _flags(value) == (True, False)


def iscoroutinefunction(value) -> bool:
    return _flags(value) == (False, True)


def isawaitable(value) -> bool:
    return _special(value, "__await__") is not None


def getgeneratorstate(generator) -> str:
    return "GEN_" + generator._state


def getcoroutinestate(coroutine) -> str:
    return "CORO_" + coroutine._state
