"""The methods of exceptions, and the exception classes that native code never raises."""


class _Traceback:
    __name__ = __qualname__ = "traceback"

    def __getattr__(self, name: str):
        _unsupported(f"traceback.{name}")


@_extend(BaseException)
class _BaseException:
    def __str__(self) -> str:
        args = self.args
        return "" if not args else str(args[0] if len(args) == 1 else args)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(map(repr, self.args))})"

    def with_traceback(self, traceback) -> BaseException:
        return self

    def add_note(self, note: str) -> None:
        self.__dict__.setdefault("__notes__", []).append(note)


class _Argument:
    """An attribute that is one of the exception's arguments if it has at least `needed` of them, and None otherwise."""

    def __init__(self, index: int, needed: int) -> None:
        self.index, self.needed = index, needed

    def __get__(self, error: BaseException | None, owner: type):
        return error.args[self.index] if error is not None and len(error.args) >= self.needed else None


_shortcut(_Argument.__get__, "exception_argument")


@_extend(KeyError)
class _KeyError:
    def __str__(self) -> str:
        return repr(self.args[0]) if len(self.args) == 1 else BaseException.__str__(self)


@_extend(OSError)
class _OSError:
    errno, strerror, filename = _Argument(0, 2), _Argument(1, 2), _Argument(2, 3)

    def __new__(cls, *args, **keywords):
        if cls is OSError and len(args) > 1:
            cls = _CLASS_BY_ERRNO.get(args[0], cls)
        return _allocate(cls, *args)

    def __str__(self) -> str:
        if self.strerror is None:
            return BaseException.__str__(self)
        return f"[Errno {self.errno}] {self.strerror}" + ("" if self.filename is None else f": {self.filename!r}")


def _derive(base: type, names: str) -> None:
    for name in names.split():
        cls = globals()[name] = _allocate_class(type, (base,), base.__mro__, None)
        cls.__name__ = cls.__qualname__ = name
        cls.__module__ = __name__


_derive(BaseException, "KeyboardInterrupt SystemExit")
_derive(Exception, "BufferError EOFError MemoryError ReferenceError SyntaxError SystemError Warning")
_derive(ArithmeticError, "FloatingPointError")
_derive(SyntaxError, "IndentationError")
_derive(Warning, "DeprecationWarning RuntimeWarning UserWarning")
_derive(OSError, "BlockingIOError ConnectionError FileExistsError FileNotFoundError InterruptedError")
_derive(OSError, "IsADirectoryError NotADirectoryError PermissionError ProcessLookupError")
_derive(ConnectionError, "BrokenPipeError ConnectionAbortedError ConnectionRefusedError ConnectionResetError")
_derive(ValueError, "UnicodeError")
_derive(UnicodeError, "UnicodeDecodeError UnicodeEncodeError")
_define(StopIteration, "value", _Argument(0, 1))
SystemExit.code = SyntaxError.msg = _Argument(0, 1)
IOError = EnvironmentError = OSError
_CLASS_BY_ERRNO = {
    1: PermissionError, 2: FileNotFoundError, 3: ProcessLookupError, 4: InterruptedError, 11: BlockingIOError,
    13: PermissionError, 17: FileExistsError, 20: NotADirectoryError, 21: IsADirectoryError, 32: BrokenPipeError,
    103: ConnectionAbortedError, 104: ConnectionResetError, 110: TimeoutError, 111: ConnectionRefusedError,
}  # fmt: skip


def exit(code=None) -> None:
    raise SystemExit if code is None else SystemExit(code)
