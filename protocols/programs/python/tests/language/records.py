"""The library functions that have native shortcuts. `shortcuts.rs` also runs each case without them."""

import json
from collections import defaultdict, deque, namedtuple
from copy import copy, deepcopy
from dataclasses import InitVar, asdict, astuple, dataclass, field, make_dataclass, replace
from enum import Enum, IntEnum

Role = Enum("Role", {"LEADER": "leader", "FOLLOWER": 2})
Level = IntEnum("Level", "LOW HIGH")
Kind = Enum("Kind", {"VOTE": "vote"}, type=str)
Point = namedtuple("Point", "x y", defaults=[7])
Wide = make_dataclass("Wide", [f"f{index}" for index in range(20)], frozen=True)


@dataclass
class Entry:
    term: int
    command: object = None


@dataclass(frozen=True, order=True)
class Ballot:
    number: int
    node: str = "n1"
    note: str = field(default="", compare=False)


@dataclass
class Slot(Entry):
    owner: str = field(default="n2", kw_only=True)
    votes: list = field(default_factory=list)
    seen: set = field(default_factory=set, init=False)
    double: int = field(init=False)

    def __post_init__(self):
        self.double = 2 * self.term


@dataclass
class Scaled:
    size: int
    factor: InitVar[int] = 2

    def __post_init__(self, factor):
        self.size *= factor


@dataclass
class Countdown:
    left: int

    def __post_init__(self):
        self.next = self.left and Countdown(self.left - 1)


class Hooked(Entry):
    def __deepcopy__(self, memo):
        return Entry(id(self.command) in memo, deepcopy(self.command, memo))


class Forgetful(Entry):
    def __getstate__(self):
        return {"term": -1}


class Meddler(Entry):
    def __deepcopy__(self, memo):
        self.command["added"] = 1


class Masked(dict):
    def items(self):
        return [("hidden", True)]


def aliasing():
    shared, constant = [1], (1, "a")
    cycle = ([],)
    cycle[0].append(cycle)
    a, b, c, d, e, f = deepcopy([shared, Entry(1, shared), Hooked(1, shared), {1: shared}, constant, cycle])
    return a is b.command is c.command is d[1] is not shared, c, e is constant, f[0][0] is f is not cycle


def unaliasing():
    shared = {"k": [1]}
    a, b = asdict(Entry(shared, shared)).values()
    return a == b, a is b, a["k"] is shared["k"]


def removed_keys():
    table = {key: [key] if key == 5 else key for key in range(12)}
    del table[0], table[7]
    return deepcopy(table), asdict(Entry(1, table))


def meddling():
    table = {}
    table[1] = Meddler(1, table)
    return deepcopy(table)


def chain(wrap, depth):
    value = None
    for _ in range(depth):
        value = wrap(value)
    return value


def grouping():
    groups = defaultdict(list)
    groups["a"].append(1)
    return groups, deepcopy(groups)


MIXED = [1.5, 2**70, b"a", Role.LEADER, Level.LOW, {3, 1}, Point([1]), deque([[1]]), {(1, 2): Ballot(1)}, int]
CASES = [
    aliasing,
    unaliasing,
    removed_keys,
    meddling,
    grouping,
    lambda: (Entry(1), Entry(command=2, term=1), Entry(**{"TERM".lower(): 3})),
    lambda: (vars(Slot(1, 2, [3], owner="n3")), Slot(1).votes is Slot(1).votes),
    lambda: (Scaled(2, 3), asdict(Scaled(2))),
    lambda: Countdown(300).next.next,
    lambda: Entry(),
    lambda: Entry(1, 2, 3),
    lambda: Entry(1, term=2),
    lambda: Entry(1, index=2),
    lambda: [(a == b, a != b, a < b, a <= b, a > b, a >= b) for a in [Ballot(1)] for b in [Ballot(1, note="x"), Ballot(1, "n0")]],
    lambda: (Entry(1) == Slot(1), hash(Ballot(1, 2)), Wide(*range(20)) in {Wide(*range(20))}),
    lambda: Ballot(1) < Ballot(None),
    lambda: (replace(Ballot(1), node="n2"), replace(Slot(1), term=4)),
    lambda: replace(Slot(1), double=4),
    lambda: replace(Entry(1), index=4),
    lambda: (asdict(Entry(1, MIXED)), astuple(Entry(1, MIXED)), asdict(Entry(1), dict_factory=list)),
    lambda: asdict(Entry),
    lambda: (deepcopy(MIXED), deepcopy({Ballot(1): {Ballot(2)}}), deepcopy(Forgetful(1, 2))),
    lambda: [copy(value) is value for value in [*MIXED, [], {}, Entry(1)]],
    lambda: (copy(Entry(1, MIXED)).command is MIXED, copy(Forgetful(1, 2))),
    lambda: len(deepcopy(chain(lambda inner: [inner], 450))),
    lambda: deepcopy(chain(lambda inner: Hooked(1, inner), 300)).term,
    lambda: len(asdict(chain(lambda inner: Entry(1, inner), 400))),
    lambda: (Role("leader"), Role(2), Role(2.0), Role(Role.LEADER), Level(True)),
    lambda: Role("candidate"),
    lambda: (Point(1), Point(y=1, x=2).y),
    lambda: Point(y=1),
    lambda: defaultdict()[1],
    lambda: (dict.fromkeys([1, 1.0, "a"], 0), dict.fromkeys(range(2)), defaultdict.fromkeys([1])),
    lambda: (StopIteration(1).value, StopIteration().value, OSError("a").errno),
    lambda: json.dumps({"b": ['"', None, True], "a": (1.5, {})}, sort_keys=True, separators=(",", ":")),
    lambda: (json.dumps(["é\n", Level.LOW, Entry(1)], default=asdict), json.dumps([1], indent=1)),
    lambda: json.dumps({1}),
    lambda: (json.dumps([Kind.VOTE, Level.HIGH, Point(1), defaultdict(int, a=1)]), json.dumps(Masked(a=1))),
    lambda: (json.loads('{"term": 1, "t\\"m": "a\\"b", "": null}'), json.loads('["\\n", 1e3]')),
    lambda: json.loads('{"term" 1}'),
]


def show(case):
    try:
        print(case())
    except (KeyError, RuntimeError, TypeError, ValueError) as error:
        print(type(error).__name__, error)


if __name__ == "__main__":
    for case in CASES:
        show(case)
