"""Scopes, cleanup on every way out of a block, generators, coroutines and patterns."""

import contextlib
import types


@contextlib.contextmanager
def traced(name):
    try:
        yield name
    except KeyError as error:
        print("swallowed", error)
    finally:
        print("exit", name)


def leave(how):
    for outer in range(2):
        try:
            with traced("a") as a, traced("b"):
                for inner in "xy":
                    if how == 0:
                        return a, inner
                    {1: 1, 3: 3}[how] / (how - 3)
                continue
        finally:
            if how == 3:
                break
    else:
        return "exhausted"


print([leave(how) for how in range(4)])
try:
    try:
        [][0]
    except IndexError as first:
        with contextlib.ExitStack() as stack:
            stack.callback(print, "callback")
            raise ValueError("second") from first
except ValueError as error:
    print(repr(error.__cause__), error.__context__ is error.__cause__, error.__suppress_context__)


def inner():
    try:
        print((yield 1))
        yield 2
    except KeyError:
        return "result"
    finally:
        print("closed")


def outer():
    while True:
        print((yield from inner()))


g = outer()
print(next(g), g.send("sent"), g.throw(KeyError), g.close(), list(g))
kept = inner()
for item in kept:
    break
for item in inner():
    break
for mapped in list(map(type(inner).__call__, [inner])):
    for item in mapped:
        break
    print("still open", list(mapped))
print("after the loops", list(kept))


@types.coroutine
def pause(value):
    return (yield value)


async def numbers():
    for n in range(3):
        yield await pause(n)


@contextlib.asynccontextmanager
async def lock():
    yield await pause("acquire")
    await pause("release")


async def main():
    async with lock() as held:
        return held, [n async for n in numbers()], {n: await pause(n) for n in "a"}


task, reply = main(), None
try:
    while True:
        reply = task.send(reply) * 2
except StopIteration as stop:
    print(stop.value)


def scopes(x: int, *rest: list[str]) -> int | None:
    class Inner:
        y = x
        __hidden = [x + n for n in range(y)]

        def get(self):
            nonlocal x
            x += 1
            return self.__hidden, __class__.__qualname__

    print(Inner().get(), x, [last := n for n in range(3)], last, [f() for f in [lambda: n for n in range(2)]])


scopes(2)
print(scopes.__annotations__, 1 < 2 < 3 > 4, -(2**2), 2**-1, not 1 == 2, f"{reply = } {1.5:{'>'}{6}} {{}}")
print({100, 8, 16, 24, 32, 1}, [n for n in {100, 8, 16, 24, 32, 1}], {(1, 2), (2, 1), (0, 5)}, {9, 1}, {17, 9, 1})
for subject in [0, True, -1.5, "ab", [1], (1, 2, 3), {"type": "vote", "term": 3, "x": 1}, KeyError(4), None]:
    match subject:
        case True | None:
            print("singleton")
        case (int(n) | float(n)) as same if n < 0:
            print("negative", same)
        case 0 + 0j:
            print("zero")
        case [only]:
            print("one", only)
        case first, *middle, 3:
            print(first, middle)
        case {"type": "vote", "term": int(term), **rest}:
            print(term, rest)
        case KeyError(args=(code,)):
            print(code)
        case _:
            print("other")
