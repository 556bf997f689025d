"""The functions that compiled statements call, and asynchronous generators."""


def _annotate(namespace: dict, name: str, annotation) -> None:
    namespace.setdefault("__annotations__", {})[name] = annotation


def _import_all(module, into: dict) -> None:
    members = module.__dict__
    # A name that only CPython's module has is then refused, instead of raising NameError.
    into["__star_imports__"] = (*into.get("__star_imports__", ())[-20:], module.__name__)
    for name in members.get("__all__") or [name for name in members if name[0] != "_"]:
        into[name] = getattr(module, name)


def _enter(manager) -> tuple:
    if not (_special(manager, "__enter__") and _special(manager, "__exit__")):
        raise TypeError(f"{type(manager).__name__!r} object does not support the context manager protocol")
    return manager.__exit__, manager.__enter__()


def _enter_async(manager) -> tuple:
    if not (_special(manager, "__aenter__") and _special(manager, "__aexit__")):
        raise TypeError(f"{type(manager).__name__!r} object does not support the asynchronous context manager protocol")
    return manager.__aexit__, manager.__aenter__()


def _exception_info(error: BaseException | None) -> tuple:
    return (None, None, None) if error is None else (type(error), error, error.__traceback__)


def _match_field(cls: type, position: int) -> str | None:
    """The attribute that a positional pattern matches, or None for the subject itself."""
    names = getattr(cls, "__match_args__", None)
    if names is None:
        names = (None,) if issubclass(cls, (int, float, str, bytes, list, tuple, dict, set, frozenset)) else ()
    if position >= len(names):
        accepted = _count(len(names), "positional sub-pattern")
        raise TypeError(f"{cls.__name__}() accepts {accepted} ({position + 1} given)")
    return names[position]


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"


def _label(function) -> str:
    return f"{function.__module__}.{function.__qualname__}" if type(function) is _function else function.__name__


def _bad_star_argument(function, value) -> None:
    raise TypeError(f"{_label(function)}() argument after * must be an iterable, not {type(value).__name__}")


def _repeated_keyword(function, name: str) -> None:
    raise TypeError(f"{_label(function)}() got multiple values for keyword argument {name!r}")


async def _next_async(iterator) -> tuple:
    """A tuple of the next item, or an empty tuple at the end."""
    try:
        return (await iterator.__anext__(),)
    except StopAsyncIteration:
        return ()


def aiter(iterable, /):
    if not _special(iterable, "__aiter__"):
        raise TypeError(f"'async for' requires an object with __aiter__ method, got {type(iterable).__name__}")
    return iterable.__aiter__()


async def anext(iterator, default=_MISSING, /):
    if default is _MISSING:
        return await iterator.__anext__()
    return (await _next_async(iterator) or (default,))[0]


@_extend(_coroutine)
class _Coroutine:
    def __await__(self):
        return (yield from self)


@_extend(_generator, _coroutine)
class _Generator:
    def __repr__(self) -> str:
        return f"<{type(self).__name__} object {self.__qualname__} at {id(self):#x}>"


class _AsyncItem:
    """Tells a value that an asynchronous generator yields from one that its `await` passes to the scheduler."""

    def __init__(self, value) -> None:
        self.value = value


class _AsyncGenerator:
    __name__ = __qualname__ = "async_generator"

    def __init__(self, coroutine) -> None:
        self._coroutine = coroutine

    def _until_item(self, resume, value):
        while self._coroutine._state != "CLOSED":
            try:
                yielded = resume(value)
            except StopIteration:
                break
            if type(yielded) is _AsyncItem:
                return yielded.value
            try:
                resume, value = self._coroutine.send, (yield yielded)
            except BaseException as error:
                resume, value = self._coroutine.throw, error
        raise StopAsyncIteration

    def __aiter__(self):
        return self

    def __anext__(self):
        return self.asend(None)

    def asend(self, value):
        return self._until_item(self._coroutine.send, value)._as_coroutine()

    def athrow(self, error: BaseException):
        return self._until_item(self._coroutine.throw, error)._as_coroutine()

    async def aclose(self) -> None:
        try:
            await self.athrow(GeneratorExit())
        except (GeneratorExit, StopAsyncIteration):
            return
        raise RuntimeError("async generator ignored GeneratorExit")


class _Signature:
    """Binds arguments to the fields of a dataclass or a named tuple, with the errors of a real function."""

    def __init__(self, function: str, names: tuple, positional: int, defaults: dict) -> None:
        self.function, self.names, self.positional, self.defaults = function, names, names[:positional], defaults

    def bind(self, args: tuple, keywords: dict) -> list:
        values, used = list(args), 0
        for name in self.names[len(args) :]:
            if name in keywords:
                values.append(keywords[name])
                used += 1
            elif name in self.defaults:
                values.append(self.defaults[name])
        if used != len(keywords) or len(values) != len(self.names) or len(args) > len(self.positional):
            raise TypeError(f"{self.function}() {self.problem(len(args), keywords)}")
        return values

    def problem(self, given: int, keywords: dict) -> str:
        for name in keywords:
            if name not in self.names:
                return f"got an unexpected keyword argument {name!r}"
            if name in self.positional[:given]:
                return f"got multiple values for argument {name!r}"
        if given > len(self.positional):
            optional = sum(name in self.defaults for name in self.positional)
            lower = f"from {len(self.positional) + 1 - optional} to " if optional else ""
            return f"takes {lower}{_count(len(self.positional) + 1, 'positional argument')} but {given + 1} were given"
        for kind, names in ("positional", self.positional), ("keyword-only", self.names):
            if missing := [repr(name) for name in names[given:] if name not in keywords and name not in self.defaults]:
                listed = f"{', '.join(missing[:-1])}, and {missing[-1]}" if len(missing) > 2 else " and ".join(missing)
                return f"missing {_count(len(missing), f'required {kind} argument')}: {listed}"
