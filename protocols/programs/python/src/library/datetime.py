"""Dates, times and durations, with fixed time zones. Nothing here reads a clock."""

import re as _re
from fractions import Fraction as _Fraction

_SECOND, _DAY = 10**6, 86400 * 10**6
_WEEKDAYS = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split()
_MONTHS = "January February March April May June July August September October November December".split()
_NUMBERS = {"Y": "year", "m": "month", "d": "day", "H": "hour", "M": "minute", "S": "second", "f": "microsecond"}
_ZONE = r"Z|[-+]\d\d:?\d\d"
_PATTERNS = {"Y": r"\d{4}", "m": "1[0-2]|0?[1-9]", "d": r"3[01]|[12]\d|0?[1-9]", "H": r"2[0-3]|[01]?\d", "M": r"[0-5]?\d"}
_PATTERNS.update(S=_PATTERNS["M"], I=_PATTERNS["m"], f=r"\d{1,6}", p="AM|PM", z=_ZONE, B="|".join(_MONTHS))
_PATTERNS.update(b="|".join(month[:3] for month in _MONTHS), A="|".join(_WEEKDAYS), a="|".join(day[:3] for day in _WEEKDAYS))
_ISO_DATE = r"(?P<Y>\d{4})-?(?P<m>\d\d)-?(?P<d>\d\d)"
_ISO_TIME = rf"(?P<H>\d\d)(:?(?P<M>\d\d)(:?(?P<S>\d\d)([.,](?P<f>\d+))?)?)?(?P<z>{_ZONE})?"


def _comparison(compare):
    def method(self, other):
        if not (isinstance(other, _Value) and self._FIELDS is other._FIELDS):
            return NotImplemented
        if self._is_aware == other._is_aware:
            return compare(self._micros, other._micros)
        if compare is not int.__eq__:
            raise TypeError(f"can't compare offset-naive and offset-aware {type(self).__name__}s")
        return False

    return method


class _Value:
    """Compares and hashes by `_micros`."""

    _is_aware = False
    __eq__, __lt__, __le__, __gt__, __ge__ = map(_comparison, (int.__eq__, int.__lt__, int.__le__, int.__gt__, int.__ge__))

    def __hash__(self) -> int:
        return hash(self._micros)


def _nearest(micros) -> timedelta:
    return timedelta(0, 0, round(micros))


class timedelta(_Value):
    _FIELDS = "days", "seconds", "microseconds"

    def __init__(self, days=0, seconds=0, microseconds=0, milliseconds=0, minutes=0, hours=0, weeks=0) -> None:
        counts = days, seconds, microseconds, milliseconds, minutes, hours, weeks
        units = _DAY, _SECOND, 1, 1000, 60 * _SECOND, 3600 * _SECOND, 7 * _DAY
        self._micros = round(sum([int(count) * unit + _fraction_of(count, unit) for count, unit in zip(counts, units) if count]))
        self.days, self.seconds, self.microseconds = self._micros // _DAY, *divmod(self._micros % _DAY, _SECOND)

    def total_seconds(self) -> float:
        return self._micros / _SECOND

    def __add__(self, other):
        return _nearest(self._micros + other._micros) if isinstance(other, timedelta) else NotImplemented

    def __sub__(self, other):
        return self + -other if isinstance(other, timedelta) else NotImplemented

    def __mul__(self, factor: float):
        return _nearest(self._micros * _Fraction(factor)) if isinstance(factor, (int, float)) else NotImplemented

    __rmul__ = __mul__

    def __truediv__(self, other):
        return self._micros / other._micros if isinstance(other, timedelta) else _nearest(self._micros / _Fraction(other))

    def __floordiv__(self, other):
        return self._micros // other._micros if isinstance(other, timedelta) else _nearest(self._micros // _index(other))

    def __mod__(self, other):
        return _nearest(self._micros % other._micros)

    def __neg__(self):
        return _nearest(-self._micros)

    def __abs__(self):
        return _nearest(abs(self._micros))

    def __bool__(self) -> bool:
        return self._micros != 0

    def __repr__(self) -> str:
        parts = [f"{name}={getattr(self, name)}" for name in self._FIELDS if getattr(self, name)]
        return f"datetime.timedelta({', '.join(parts) or 0})"

    def __str__(self) -> str:
        days = f"{self.days} day{'s' * (abs(self.days) != 1)}, " if self.days else ""
        return days + str(time(*_clock(self._micros))).removeprefix("0")


def _fraction_of(count: float, unit: int):
    return 0 if isinstance(count, int) else _Fraction((count - int(count)) * unit)


def _clock(micros: int) -> tuple:
    seconds = micros % _DAY // _SECOND
    return seconds // 3600, seconds // 60 % 60, seconds % 60, micros % _SECOND


class timezone(_Value):
    _FIELDS = ("offset",)

    def __init__(self, offset: timedelta, name: str | None = None) -> None:
        self._micros, self._name = offset._micros, name
        self._suffix = "+-"[self._micros < 0] + str(time(*_clock(abs(self._micros)))).removesuffix(":00")

    def utcoffset(self, moment=None) -> timedelta:
        return _nearest(self._micros)

    def tzname(self, moment=None) -> str:
        return self._name or "UTC" + self._suffix * bool(self._micros)

    __str__ = tzname

    def __repr__(self) -> str:
        name = f", {self._name!r}" if self._name else ""
        return f"datetime.timezone({self.utcoffset()!r}{name})" if name or self._micros else "datetime.timezone.utc"


def _ordinal(year: int, month: int, day: int) -> int:
    """Counts in years that start in March, so that the leap day comes last."""
    year, month = divmod(12 * year + month - 3, 12)
    return 365 * year + year // 4 - year // 100 + year // 400 + (153 * month + 2) // 5 + day - 306


def _calendar(ordinal: int) -> tuple:
    months = ordinal * 4800 // 146097 + 1
    while (first := _ordinal(1, months + 1, 1)) > ordinal:
        months -= 1
    return 1 + months // 12, 1 + months % 12, 1 + ordinal - first


def _from_codes(found: _re.Match) -> dict:
    codes = {code: text for code, text in found.groupdict().items() if text}
    fields = {_NUMBERS[code]: int(f"{text:0<6.6}" if code == "f" else text) for code, text in codes.items() if code in _NUMBERS}
    if name := codes.get("b") or codes.get("B"):
        fields["month"] = [month[:3] for month in _MONTHS].index(name[:3].title()) + 1
    if "I" in codes:
        fields["hour"] = int(codes["I"]) % 12 + 12 * (codes.get("p", "").upper() == "PM")
    if zone := codes.get("z"):
        fields["tzinfo"] = UTC if zone == "Z" else timezone(timedelta(hours=int(zone[:3]), minutes=int(zone[0] + zone[-2:])))
    return fields


class _Moment(_Value):
    def _as_dict(self) -> dict:
        return dict(zip(self._FIELDS, _get_fields(self, self._FIELDS)))

    def replace(self, *values, **changes):
        return type(self)(**self._as_dict() | dict(zip(self._FIELDS, values)) | changes)

    @classmethod
    def fromisoformat(cls, text: str, /):
        if not (found := _re.fullmatch(cls._ISO, text)):
            raise ValueError(f"Invalid isoformat string: {text!r}")
        return cls(**_from_codes(found))

    def strftime(self, format: str) -> str:
        moment = datetime(1900, 1, 1).replace(**self._as_dict())
        return _re.sub("%(.)", lambda code: moment._directive(code[1]), format)

    def __format__(self, spec: str) -> str:
        return self.strftime(spec) if spec else str(self)

    def __str__(self) -> str:
        return self.isoformat().replace("T", " ")

    def __repr__(self) -> str:
        fields = self._as_dict()
        zone = fields.pop("tzinfo", None)
        numbers = ", ".join(map(str, fields.values())).removesuffix(", 0").removesuffix(", 0")
        return f"datetime.{type(self).__name__}({numbers}{f', tzinfo={zone!r}' if zone else ''})"


class date(_Moment):
    _FIELDS, _ISO = ("year", "month", "day"), _ISO_DATE

    def __init__(self, year: int, month: int, day: int) -> None:
        if not 1 <= _index(year) <= 9999:
            raise ValueError(f"year {year} is out of range")
        if not 1 <= _index(month) <= 12:
            raise ValueError("month must be in 1..12")
        if _index(day) < 1 or _ordinal(year, month, day) >= _ordinal(year, month + 1, 1):
            raise ValueError("day is out of range for month")
        self.year, self.month, self.day, self._micros = year, month, day, _ordinal(year, month, day) * _DAY

    @classmethod
    def fromordinal(cls, ordinal: int, /):
        return cls(*_calendar(ordinal))

    def toordinal(self) -> int:
        return _ordinal(self.year, self.month, self.day)

    def weekday(self) -> int:
        return (self.toordinal() - 1) % 7

    def isoweekday(self) -> int:
        return self.weekday() + 1

    def isoformat(self) -> str:
        return f"{self.year:04}-{self.month:02}-{self.day:02}"

    def _shifted(self, duration: timedelta, sign: int):
        return self.fromordinal(self.toordinal() + sign * duration.days)

    def __add__(self, other):
        return self._shifted(other, 1) if isinstance(other, timedelta) else NotImplemented

    __radd__ = __add__

    def __sub__(self, other):
        if not (isinstance(other, date) and self._FIELDS is other._FIELDS):
            return self._shifted(other, -1) if isinstance(other, timedelta) else NotImplemented
        if self._is_aware != other._is_aware:
            raise TypeError("can't subtract offset-naive and offset-aware datetimes")
        return _nearest(self._micros - other._micros)


class time(_Moment):
    _FIELDS, _ISO = ("hour", "minute", "second", "microsecond", "tzinfo"), _ISO_TIME

    def __init__(self, hour: int = 0, minute: int = 0, second: int = 0, microsecond: int = 0, tzinfo=None) -> None:
        micros = 0
        for name, value, limit in zip(time._FIELDS, (hour, minute, second, microsecond), (24, 60, 60, _SECOND)):
            if not 0 <= _index(value) < limit:
                raise ValueError(f"{name} must be in 0..{limit - 1}")
            setattr(self, name, value)
            micros = micros * limit + value
        self.tzinfo, self._is_aware, self._micros = tzinfo, bool(tzinfo), micros - (tzinfo._micros if tzinfo else 0)

    def utcoffset(self) -> timedelta | None:
        return self.tzinfo and self.tzinfo.utcoffset()

    def tzname(self) -> str | None:
        return self.tzinfo and self.tzinfo.tzname()

    def isoformat(self, timespec: str = "auto") -> str:
        lengths = dict(hours=2, minutes=5, seconds=8, milliseconds=12, microseconds=15, auto=15 if self.microsecond else 8)
        text = f"{self.hour:02}:{self.minute:02}:{self.second:02}.{self.microsecond:06}"
        return text[: lengths[timespec]] + (self.tzinfo._suffix if self.tzinfo else "")


class datetime(date):
    _FIELDS, _ISO = date._FIELDS + time._FIELDS, f"{_ISO_DATE}(.{_ISO_TIME})?"
    utcoffset, tzname = time.utcoffset, time.tzname

    def __init__(self, year: int, month: int, day: int, *clock, **named) -> None:
        date.__init__(self, year, month, day)
        time.__init__(self, *clock, **named)
        self._micros += self.toordinal() * _DAY

    @classmethod
    def _at(cls, micros: int, zone: timezone | None):
        micros += zone._micros if zone else 0
        return cls(*_calendar(micros // _DAY), *_clock(micros), zone)

    def _shifted(self, duration: timedelta, sign: int):
        return self._at(self._micros + sign * duration._micros, self.tzinfo)

    @classmethod
    def combine(cls, date, time, tzinfo: timezone | None = None):
        return cls(date.year, date.month, date.day, **time._as_dict() | {"tzinfo": tzinfo or time.tzinfo})

    @classmethod
    def fromtimestamp(cls, timestamp: float, tz: timezone | None = None):
        return (_EPOCH + timedelta(0, timestamp)).astimezone(tz)

    @classmethod
    def strptime(cls, text: str, format: str, /):
        def translate(part: _re.Match) -> str:
            if code := part[1]:
                return f"(?P<{code}>{_PATTERNS.get(code) or _unsupported(f'%{code} in strptime')})"
            return r"\s+" if part[0].isspace() else _re.escape(part[0])

        if not (found := _re.match(_re.sub(r"%(.)|\s+|.", translate, format), text, _re.IGNORECASE)):
            raise ValueError(f"time data {text!r} does not match format {format!r}")
        if rest := text[found.end() :]:
            raise ValueError(f"unconverted data remains: {rest}")
        return cls(1900, 1, 1).replace(**_from_codes(found))

    def astimezone(self, tz: timezone | None = None):
        return self._at(self._micros, tz) if tz and self.tzinfo else _unsupported("the local time zone")

    def timestamp(self) -> float:
        return (self.astimezone(UTC) - _EPOCH).total_seconds()

    def date(self):
        return date(self.year, self.month, self.day)

    def time(self):
        return time(self.hour, self.minute, self.second, self.microsecond)

    def isoformat(self, sep: str = "T", timespec: str = "auto") -> str:
        return date.isoformat(self) + sep + time.isoformat(self, timespec)

    def _directive(self, code: str) -> str:
        if code in _NUMBERS:
            return str(getattr(self, _NUMBERS[code])).zfill(6 if code == "f" else 2)
        weekday, month, clock = _WEEKDAYS[self.weekday()], _MONTHS[self.month - 1], time.isoformat(self, "seconds")
        texts = {"A": weekday, "a": weekday[:3], "B": month, "b": month[:3], "y": f"{self.year % 100:02}", "%": "%"}
        texts.update(I=f"{self.hour % 12 or 12:02}", p="AM" if self.hour < 12 else "PM", T=clock[:8], X=clock[:8])
        texts.update(j=f"{self.toordinal() - _ordinal(self.year, 1, 0):03}", F=date.isoformat(self))
        texts.update(z=clock[8:].replace(":", ""), Z=self.tzname() or "")
        return texts[code] if code in texts else _unsupported(f"%{code} in strftime")


UTC = timezone.utc = timezone(timedelta())
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
date.min, date.max = date(1, 1, 1), date(9999, 12, 31)
datetime.min, datetime.max = datetime(1, 1, 1), datetime(9999, 12, 31, 23, 59, 59, 999999)
