"""The messages of the errors that programs commonly catch and print."""

import collections
import json
import math
from dataclasses import dataclass, field
from enum import Enum


def f(a, b=1, /, c=2, *, d): ...
def unpack(items):
    a, b = items
def unbound():
    x += 1
def grow(table):
    for key in table:
        table.update({key + 1: 0})


class Slotted:
    __slots__ = ("a",)
    size = property(lambda self: 1)


@dataclass(frozen=True, order=True)
class Entry:
    term: int
    value: str
    tags: list = field(default_factory=list)


Role = Enum("Role", "A B")
Pair = collections.namedtuple("Pair", "a b")

for attempt in [
    lambda: f(),
    lambda: f(1),
    lambda: f(1, 2, 3, 4),
    lambda: f(1, 2, 3, c=1),
    lambda: f(a=1, b=2),
    lambda: f(1, 2, 3, 4, d=1),
    lambda: f(1, e=1),
    lambda: f(*1),
    lambda: f(d=1, **{"d": 2}),
    lambda: unpack([1]),
    lambda: unpack("abc"),
    lambda: unpack(None),
    lambda: unbound(),
    lambda: grow({1: 1}),
    lambda: grow({1}),
    lambda: Slotted(1),
    lambda: setattr(Slotted(), "b", 1),
    lambda: setattr(Slotted(), "size", 1),
    lambda: Slotted().a,
    lambda: Slotted.b,
    lambda: Entry(),
    lambda: Entry(1, 2, 3, 4),
    lambda: Entry(1, term=2),
    lambda: Entry(1, 2) < 1,
    lambda: hash(Entry(1, 2)),
    lambda: setattr(Entry(1, 2), "term", 1),
    lambda: Role(3),
    lambda: Role["C"],
    lambda: Role.C,
    lambda: Role.A.c,
    lambda: Role.A < Role.B,
    lambda: setattr(Role, "A", 1),
    lambda: setattr(Role.A, "value", 1),
    lambda: Pair(1),
    lambda: setattr(Pair(1, 2), "a", 1),
    lambda: 1 + "a",
    lambda: "a" + 1,
    lambda: [1] + (1,),
    lambda: "a" * 1.5,
    lambda: None[0],
    lambda: None(),
    lambda: -"a",
    lambda: 1 < None,
    lambda: sorted([1, "a"]),
    lambda: sorted([3, 2, None, 1]),
    lambda: sorted([1, 2, "a"]),
    lambda: max([1, "a"]),
    lambda: max([]),
    lambda: len(1),
    lambda: len(),
    lambda: 1 in 1,
    lambda: 1 in "a",
    lambda: [][0],
    lambda: ""[0],
    lambda: ()[0],
    lambda: []["a"],
    lambda: "a"["a"],
    lambda: [1][1.0],
    lambda: {}[1, 2],
    lambda: {[]: 1},
    lambda: {{1}},
    lambda: [].pop(),
    lambda: [].index(1),
    lambda: [].remove(1),
    lambda: set().pop(),
    lambda: set().remove(1),
    lambda: {}.popitem(),
    lambda: {}.get(1, default=2),
    lambda: collections.deque().pop(),
    lambda: collections.deque().remove(1),
    lambda: collections.deque()[1:],
    lambda: 1 / 0,
    lambda: 1 // 0,
    lambda: 1 % 0,
    lambda: 1.0 / 0,
    lambda: 1.0 % 0,
    lambda: 1.0 // 0,
    lambda: divmod(1, 0),
    lambda: divmod(1.0, 0),
    lambda: 0**-1,
    lambda: 2.0**9999,
    lambda: int("1.5"),
    lambda: int(None),
    lambda: int(""),
    lambda: float("x"),
    lambda: float(10**400),
    lambda: int(math.nan),
    lambda: range(1.5),
    lambda: math.sqrt(-1),
    lambda: math.log(0),
    lambda: math.exp(1000),
    lambda: math.sqrt("a"),
    lambda: math.factorial(-1),
    lambda: ",".join([1]),
    lambda: ",".join(1),
    lambda: "a".split(""),
    lambda: "a".startswith(1),
    lambda: "a".replace(1, 2),
    lambda: "{} {}".format(1),
    lambda: "{a}".format(),
    lambda: "{} {0}".format(1),
    lambda: "%d" % "a",
    lambda: "%s %s" % 1,
    lambda: "%s" % (1, 2),
    lambda: "%x" % 1.5,
    lambda: f"{'a':d}",
    lambda: f"{None:>5}",
    lambda: f"{1.5:d}",
    lambda: b"a" + "a",
    lambda: b"\xff".decode(),
    lambda: "é".encode("ascii"),
    lambda: bytes([256]),
    lambda: bytearray(1)[2],
    lambda: dict([1]),
    lambda: dict(["abc"]),
    lambda: next([]),
    lambda: next(iter([])),
    lambda: reversed({1}),
    lambda: list(zip([1], [], strict=True)),
    lambda: isinstance(1, 1),
    lambda: ord("ab"),
    lambda: chr(-1),
    lambda: sum(["a"]),
    lambda: json.loads("{'a': 1}"),
    lambda: json.loads("[1,]"),
    lambda: json.loads(""),
    lambda: json.loads('{"a": 1'),
    lambda: json.dumps({1}),
    lambda: ValueError(a=1),
    lambda: frozenset().add,
    lambda: str(10**5000),
    lambda: delattr(Pair, "z"),
    lambda: setattr(1, "a", 1),
    lambda: setattr([], "append", 1),
]:
    try:
        print(attempt())
    except Exception as error:
        print(type(error).__name__, error)
