"""The constructs that `generate.py` does not produce, and the ways in which people lay out long statements."""

from dataclasses import dataclass

total = 0


@dataclass
class Entry:
    term: int
    command: dict


class Base:
    def describe(self):
        return "base"


class Log(Base):
    def __init__(self):
        self.entries = []

    def __len__(self):
        return len(self.entries)

    def __getitem__(self, index):
        return self.entries[index]

    def __lt__(self, other):
        return len(self) < len(other)

    def describe(self):
        return super().describe() + "!"


class Pause:
    def __await__(self):
        yield

    async def __aenter__(self):
        await self

    async def __aexit__(self, *_):
        await self


def documented():
    """Has nothing else."""


def unfinished():
    """Has a placeholder."""
    ...


def twice(function):
    return lambda n: function(function(n))


def objects():
    log, command = Log(), {"key": [1]}
    same = log
    for term in (1, 2):
        same.entries.append(Entry(term, command))
    log[0].command["key"].append(2)
    first, *rest = log.entries
    del same, rest
    if not log:
        never = True
    return sorted([log, Log()])[0].describe()


def layouts(m):
    global total
    total += 1
    body = {
        "type": "append",
        "entries": [
            entry
            for entry in m["entries"]
            if entry > 1
        ],
        "flags": (
            1,
            2,
        ),
    }
    if (
        m["term"] > 1
        and m["entries"]
        and not total
    ):
        pass
    elif (
        m["entries"]
    ):
        pass
    else:
        pass
    text = (
        f"{total} "
        "items"
    )
    (
        low,
        high,
    ) = divmod(
        m["term"],
        2,
    )
    for key, value in sorted(
        m.items()
    ):
        pass
    else:
        pass
    return dict(
        body,
        count=sum(
            1
            for entry in m["entries"]
        ),
    )


def closures():
    count = 0

    @twice
    def bump(n):
        nonlocal count
        count += n
        return count

    for n in range(2): bump(n + 1)
    return [[count * row + column for column in range(2)] for row in range(2)]


def exceptions(n):
    try:
        try:
            return 1 // n
        except (KeyError, ValueError):
            return None
        finally:
            n += 1
    except ZeroDivisionError as error:
        try:
            raise KeyError(n) from error
        except KeyError:
            pass
    return exceptions(n)


def echo():
    try:
        received = yield 1
        while received:
            received = yield received
    except KeyError:
        yield -1
    finally:
        received = None


async def ticks():
    for tick in range(2):
        await Pause()
        yield tick


async def handler():
    async with Pause():
        seen = [tick async for tick in ticks()]
    async for tick in ticks():
        seen.append(tick)
    try:
        await Pause()
    except KeyError:
        seen = None


def main():
    documented()
    unfinished()
    objects()
    layouts({"term": 2, "entries": [1, 2]})
    closures()
    exceptions(0)
    generator = echo()
    next(generator)
    generator.send(5)
    generator.throw(KeyError())
    generator.close()
    coroutine = handler()
    for _ in range(7):
        coroutine.send(None)
    try:
        coroutine.throw(KeyError())
    except StopIteration:
        pass

# Each construct is here to be stepped through, so none may be simplified.
# ruff: noqa: F841, FURB192, PIE790, PLW0120, RUF059, SIM114
