"""The interpreter's settings and standard streams."""


class _Stream:
    def write(self, text: str, /) -> int:
        _write(text)
        return len(text)

    def flush(self) -> None:
        pass

    def __getattr__(self, name: str):
        _unsupported(f"sys.stdout.{name}")


class _FloatInfo:
    max, min, epsilon, dig, mant_dig = 1.7976931348623157e308, 2.2250738585072014e-308, 2.220446049250313e-16, 15, 53

    def __getattr__(self, name: str):
        _unsupported(f"sys.float_info.{name}")


stdout = stderr = __stdout__ = __stderr__ = _Stream()
float_info = _FloatInfo()
argv, byteorder, maxsize, modules = [""], "little", 2**63 - 1, _modules()
exit, exception = exit, _handled_exception


def exc_info() -> tuple:
    return _exception_info(exception())


def getrecursionlimit() -> int:
    return _recursion_limit()


def setrecursionlimit(limit: int, /) -> None:
    _recursion_limit(limit)
