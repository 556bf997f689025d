"""Loggers that write to streams. Records have no time or source position."""

import sys as _sys

_LEVELS = {"NOTSET": 0, "DEBUG": 10, "INFO": 20, "WARNING": 30, "ERROR": 40, "CRITICAL": 50}
NOTSET, DEBUG, INFO, WARNING, ERROR, CRITICAL = _LEVELS.values()


def getLevelName(level: int | str):
    return (_LEVELS | dict(zip(_LEVELS.values(), _LEVELS))).get(level, f"Level {level}")


class LogRecord:
    def __init__(self, name: str, level: int, msg, args: tuple) -> None:
        self.name, self.levelno, self.levelname, self.msg = name, level, getLevelName(level), msg
        self.args = args[0] if len(args) == 1 and isinstance(args[0], dict) and args[0] else args

    def getMessage(self) -> str:
        return str(self.msg) % self.args if self.args else str(self.msg)

    def __getattr__(self, name: str):
        _unsupported(f"the log field {name!r}")


class _Fields(dict):
    __missing__ = LogRecord.__getattr__


class Formatter:
    def __init__(self, fmt: str | None = None, datefmt: str | None = None, style: str = "%") -> None:
        self._fill = (fmt or "{message}").format_map if style == "{" else (fmt or "%(message)s").__mod__

    def format(self, record: LogRecord) -> str:
        record.message = record.getMessage()
        return self._fill(_Fields(vars(record)))


class Handler:
    def __init__(self, level: int | str = NOTSET) -> None:
        self.formatter = None
        self.setLevel(level)

    def setLevel(self, level: int | str) -> None:
        self.level = _LEVELS.get(level, level)

    def setFormatter(self, fmt: Formatter) -> None:
        self.formatter = fmt

    def format(self, record: LogRecord) -> str:
        return (self.formatter or Formatter()).format(record)


class StreamHandler(Handler):
    terminator = "\n"

    def __init__(self, stream=None) -> None:
        super().__init__()
        self.stream = _sys.stderr if stream is None else stream

    def emit(self, record: LogRecord) -> None:
        self.stream.write(self.format(record) + self.terminator)


def _at_level(level: int):
    return lambda self, msg, *args, **options: self.log(level, msg, *args, **options)


class Logger:
    debug, info, warning, error, critical = map(_at_level, (DEBUG, INFO, WARNING, ERROR, CRITICAL))
    setLevel = Handler.setLevel

    def __init__(self, name: str, level: int = NOTSET) -> None:
        self.name, self.level, self.parent, self.handlers = name, level, None, []
        self.propagate, self.disabled = True, False

    def addHandler(self, handler: Handler) -> None:
        if handler not in self.handlers:
            self.handlers.append(handler)

    def getChild(self, suffix: str):
        return getLogger(suffix if self is root else f"{self.name}.{suffix}")

    def getEffectiveLevel(self) -> int:
        return self.level or (self.parent.getEffectiveLevel() if self.parent else NOTSET)

    def isEnabledFor(self, level: int) -> bool:
        return not self.disabled and level >= self.getEffectiveLevel()

    def _all_handlers(self) -> list:
        return self.handlers + (self.parent._all_handlers() if self.propagate and self.parent else [])

    def log(self, level: int, msg, *args, extra: dict | None = None) -> None:
        if self.isEnabledFor(level):
            record = LogRecord(self.name, level, msg, args)
            vars(record).update(extra or {})
            for handler in self._all_handlers() or [lastResort]:
                if level >= handler.level:
                    handler.emit(record)


root, lastResort = Logger("root", WARNING), StreamHandler()
lastResort.setLevel(WARNING)
_loggers = dict.fromkeys([None, "", "root"], root)


def getLogger(name: str | None = None) -> Logger:
    if name not in _loggers:
        _loggers[name] = Logger(name)
        _loggers[name].parent = getLogger(name.rpartition(".")[0])
    return _loggers[name]


def basicConfig(*, level=None, format="%(levelname)s:%(name)s:%(message)s", style="%", stream=None, handlers=None, force=False):
    if force or not root.handlers:
        root.handlers = list(handlers or [StreamHandler(stream)])
        root.setLevel(root.level if level is None else level)
        for handler in root.handlers:
            handler.formatter = handler.formatter or Formatter(format, style=style)


def log(level: int, msg, *args, **options) -> None:
    basicConfig()
    root.log(level, msg, *args, **options)


debug, info, warning, error, critical = [_method(log, level) for level in (DEBUG, INFO, WARNING, ERROR, CRITICAL)]
