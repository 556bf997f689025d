"""Each `step` calls a random built-in, method or operator on awkward values, and keeps the result for later steps."""

import collections
import math
import operator
import sys
from random import choice


class Meddler:
    """Empties a container while the interpreter is in the middle of an operation."""

    def __index__(self):
        choice(containers).clear()
        return 1

    def __eq__(self, other):
        return choice([self.__index__(), False])

    __hash__ = __len__ = __index__
    __lt__ = __call__ = __eq__


def generator(default=1):
    try:
        yield from choice(values)
    finally:
        yield step()


async def coroutine():
    await choice(values)


containers = [[]]
containers += [[3, 1, Meddler()], {1: 2, Meddler(): 3}, {Meddler(), *range(20)}, collections.deque("abc", 4)]
values = [None, True, 0, 1, -1, 2, 2**31, 2**63 - 1, -(2**63), 10**30, -0.5, 1e308, math.inf, math.nan, "", "é∑ a"]
values += ["{0[0]:{1}}{", "%*.*d%(é", "é<09,.3", "__class__", "__dict__", "__init__", b"\xff\0a", (), (1, 2), frozenset([1])]
values += [range(-(2**63), 2**63 - 1, 3), range(5), slice(None, None, -(2**63)), slice(2, Meddler()), Meddler(), Meddler]
values += [generator, generator(), coroutine(), KeyError(1), KeyError, type, object, containers[2].items(), len]
values += [type("Sub", (cls,), {})() for cls in (int, float, str, bytes, list, tuple, dict, set)] + containers * 2
functions = [value for module in (sys.modules["builtins"], math) for value in vars(module).values() if callable(value)]
operators = [value for value in vars(operator).values() if callable(value)]
names = {type(value): dir(value) for value in values}


def step():
    receiver, source = choice(values), choice([functions, operators, None, None])
    function = choice(source) if source else getattr(receiver, choice(names.get(type(receiver)) or dir(receiver)))
    keywords = {choice(["key", "start", "sep"]): receiver} if choice(range(16)) == 0 else {}
    result = function(*[choice(values) for _ in range(choice([0, 1, 1, 1, 2, 2, 2, 3, 4]))], **keywords)
    if not isinstance(result, (bool, type(None), type(NotImplemented))):
        values.append(result)
