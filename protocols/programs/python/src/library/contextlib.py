"""Helpers for the with statement."""

import sys as _sys
from functools import partial as _partial, wraps as _wraps


class AbstractContextManager:
    __class_getitem__ = classmethod(_GenericAlias)

    def __enter__(self):
        return self

    def __exit__(self, *details) -> None:
        return None


class ContextDecorator:
    def _fresh(self):
        return self

    def __call__(self, function):
        @_wraps(function)
        def managed(*args, **keywords):
            with self._fresh():
                return function(*args, **keywords)

        return managed


class _GeneratorContextManager(ContextDecorator):
    def __init__(self, start) -> None:
        self._start, self.gen = start, start()

    def _fresh(self):
        return type(self)(self._start)

    def __enter__(self):
        for value in self.gen:
            return value
        raise RuntimeError("generator didn't yield")

    def __exit__(self, cls: type | None, error: BaseException | None, traceback) -> bool:
        try:
            next(self.gen) if error is None else self.gen.throw(error)
        except StopIteration:
            return error is not None
        except BaseException as raised:
            if raised is error or isinstance(error, StopIteration) and raised.__cause__ is error:
                return False
            raise
        raise RuntimeError("generator didn't stop" + ("" if error is None else " after throw()"))


class _AsyncGeneratorContextManager:
    def __init__(self, generator) -> None:
        self.gen = generator

    async def __aenter__(self):
        async for value in self.gen:
            return value
        raise RuntimeError("generator didn't yield")

    async def __aexit__(self, cls: type | None, error: BaseException | None, traceback) -> bool:
        try:
            await (anext(self.gen) if error is None else self.gen.athrow(error))
        except StopAsyncIteration:
            return error is not None
        raise RuntimeError("generator didn't stop")


def contextmanager(function):
    return _wraps(function)(lambda *args, **keywords: _GeneratorContextManager(_partial(function, *args, **keywords)))


def asynccontextmanager(function):
    return _wraps(function)(lambda *args, **keywords: _AsyncGeneratorContextManager(function(*args, **keywords)))


class nullcontext(AbstractContextManager):
    def __init__(self, enter_result=None) -> None:
        self.enter_result = enter_result

    def __enter__(self):
        return self.enter_result


class closing(nullcontext):
    def __exit__(self, *details) -> None:
        self.enter_result.close()


class suppress(nullcontext):
    def __init__(self, *classes: type) -> None:
        self.enter_result, self._classes = None, classes

    def __exit__(self, cls: type | None, error: BaseException | None, traceback) -> bool:
        return isinstance(error, self._classes)


class redirect_stdout(nullcontext):
    def __enter__(self):
        self._previous, _sys.stdout = _sys.stdout, self.enter_result
        return self.enter_result

    def __exit__(self, *details) -> None:
        _sys.stdout = self._previous


class ExitStack(AbstractContextManager):
    def __init__(self) -> None:
        self._exits = []

    def push(self, exit):
        self._exits.append(getattr(exit, "__exit__", exit))
        return exit

    def enter_context(self, manager):
        exit, value = _enter(manager)
        self._exits.append(exit)
        return value

    def callback(self, function, /, *args, **keywords):
        def exit(*details) -> None:
            function(*args, **keywords)

        self._exits.append(exit)
        return function

    def pop_all(self):
        successor = type(self)()
        successor._exits, self._exits = self._exits, []
        return successor

    def close(self) -> None:
        self.__exit__(None, None, None)

    def __exit__(self, cls: type | None, error: BaseException | None, traceback) -> bool:
        while self._exits:
            try:
                if self._exits.pop()(*_exception_info(error)):
                    error = None
            except BaseException as raised:
                if not self.__exit__(*_exception_info(raised)):
                    raise
                error = None
        return error is None
