"""Loggers that write to streams. A record's time comes from the host's clock."""

import sys as _sys
from datetime import datetime as _datetime
from datetime import timedelta as _timedelta

_LEVELS = {"NOTSET": 0, "DEBUG": 10, "INFO": 20, "WARNING": 30, "ERROR": 40, "CRITICAL": 50}
NOTSET, DEBUG, INFO, WARNING, ERROR, CRITICAL = _LEVELS.values()
WARN, FATAL = WARNING, CRITICAL


def getLevelName(level: int | str):
    return (_LEVELS | dict(zip(_LEVELS.values(), _LEVELS))).get(level, f"Level {level}")


class LogRecord:
    def __init__(self, name: str, level: int, msg, args: tuple, exc_info: tuple | None = None) -> None:
        now = self.relativeCreated = _wall_clock_ms()
        self.created, self.msecs = (now, now) if _is_unknown(now) else (now / 1000, float(now % 1000))
        self.exc_info = exc_info
        self.funcName, self.lineno = _location()
        self.module, self.filename, self.threadName = _user_module(), f"{_user_module()}.py", "MainThread"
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
        self.datefmt, self._uses_time = datefmt, "asctime" in (fmt or "")

    def formatTime(self, record: LogRecord, datefmt: str | None = None) -> str:
        moment = _datetime(1970, 1, 1) + _timedelta(seconds=record.created // 1)
        return moment.strftime(datefmt) if datefmt else f"{moment.isoformat(' ')},{int(record.msecs):03}"

    def formatException(self, exc_info: tuple) -> str:
        return f"{type(exc_info[1]).__name__}: {exc_info[1]}"

    def format(self, record: LogRecord) -> str:
        record.message = record.getMessage()
        if self._uses_time:
            record.asctime = self.formatTime(record, self.datefmt)
        text = self._fill(_Fields(vars(record)))
        return f"{text}\n{self.formatException(record.exc_info)}" if record.exc_info else text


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
        # An unknown time makes no difference if it is only printed.
        if _is_unknown(record.created) and (type(self), type(self.formatter), type(self.stream)) == _PRINTING:
            fields, record = vars(record), object.__new__(LogRecord)
            vars(record).update(fields, created=0.0, msecs=0.0, relativeCreated=0)
        try:
            self.stream.write(self.format(record) + self.terminator)
        except Exception as error:
            # As in CPython, a faulty call is reported and the program continues.
            problem = f"{type(error).__name__}: {error}\nMessage: {record.msg!r}\nArguments: {record.args}"
            _sys.stderr.write(f"--- Logging error ---\n{problem}\n")


_PRINTING = StreamHandler, Formatter, type(_sys.stderr)


def _at_level(level: int):
    return lambda self, msg, *args, **options: self.log(level, msg, *args, **options)


class Logger:
    debug, info, warning, error, critical = map(_at_level, (DEBUG, INFO, WARNING, ERROR, CRITICAL))
    warn, fatal, setLevel = warning, critical, Handler.setLevel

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

    def exception(self, msg, *args, exc_info=True, **options) -> None:
        self.error(msg, *args, exc_info=exc_info, **options)

    def log(self, level: int, msg, *args, exc_info=None, extra: dict | None = None, stack_info=False, stacklevel=1) -> None:
        if self.isEnabledFor(level):
            if exc_info and not isinstance(exc_info, tuple):
                exc_info = _exception_info(exc_info) if isinstance(exc_info, BaseException) else _sys.exc_info()
            record = LogRecord(self.name, level, msg, args, exc_info)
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


def basicConfig(
    *, level=None, format="%(levelname)s:%(name)s:%(message)s", datefmt=None, style="%", stream=None, handlers=None,
    force=False, filename=None,
):  # fmt: skip
    if filename:
        _unsupported("logging to a file")
    if force or not root.handlers:
        root.handlers = list(handlers or [StreamHandler(stream)])
        root.setLevel(root.level if level is None else level)
        for handler in root.handlers:
            handler.formatter = handler.formatter or Formatter(format, datefmt, style)


def log(level: int, msg, *args, **options) -> None:
    basicConfig()
    root.log(level, msg, *args, **options)


def exception(msg, *args, exc_info=True, **options) -> None:
    log(ERROR, msg, *args, exc_info=exc_info, **options)


debug, info, warning, error, critical = [_method(log, level) for level in (DEBUG, INFO, WARNING, ERROR, CRITICAL)]
warn, fatal = warning, critical
