"""The object model, and the library modules that are built on it."""

import abc, copy, functools, heapq, io, json, math, operator, random, string
from collections import *
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import *
from enum import *
from itertools import *
from typing import ClassVar, Dict, Generic, List, NamedTuple, Optional, Protocol, TypedDict, TypeVar, runtime_checkable

T = TypeVar("T")


class Role(str, Enum):
    LEADER = "leader"
    BOSS = "leader"


class Planet(Enum):
    EARTH = (1, 2)

    def __init__(self, mass, radius):
        self.mass = mass


class Access(Flag):
    R = auto()
    W = auto()
    X = auto()
    RW = R | W


Level, Bits, Word = IntEnum("Level", "LOW HIGH"), IntFlag("Bits", "A B"), StrEnum("Word", "YES")
for member in Role.BOSS, Planet.EARTH, Access.R | Access.X, ~Access.X, Access(0), Level.HIGH, Bits.A | 2, Word.YES:
    print(member, repr(member), f"{member} {member:>14}", "%s" % (member,), member.name, member.value, bool(member))
print(list(Access), {"leader": 1}[Role.LEADER], json.dumps({Role.LEADER: Level.LOW}), Level.LOW + 1, "ab"[Level.LOW], Role)


@dataclass(order=True, slots=True)
class Box(Generic[T]):
    made: ClassVar[int] = 0
    item: Optional[T]
    scale: InitVar[int] = 1
    _: KW_ONLY
    tags: Dict[str, List["Box"]] = field(default_factory=dict, compare=False)

    def __post_init__(self, scale):
        self.item *= scale


class Point(NamedTuple):
    x: int
    y: int = 0


class Body(TypedDict, total=False):
    term: int


@runtime_checkable
class Sized(Protocol):
    def __len__(self): ...


class Base(abc.ABC):
    def __init_subclass__(cls, tag="", **keywords):
        super().__init_subclass__(**keywords)
        cls.tag = tag

    @property
    @abc.abstractmethod
    def size(self): ...


class Stack(Base, list, tag="s"):
    size = property(len)

    def __getitem__(self, index):
        return "item", super().__getitem__(index)


box = Box[int](2, 3, tags={"a": [Box(Point(1))]})
print(box, asdict(box), astuple(box), replace(box, item=1) < box, [f.type for f in fields(box)], copy.deepcopy(box) == box)
print(Point(1)._replace(y=2), Body(term=1), isinstance([], Sized), isinstance(1, Sized | None), Base.__abstractmethods__)
print(Stack("ab")[0], Stack("ab").size, Stack.tag, Stack.__mro__, [0] + Stack("a"), copy.copy(Stack("a")))
print([isinstance(value, cls) for value in ({}, "", 1) for cls in (Hashable, Iterable, Mapping)])
ordered, counts, queue = OrderedDict(a=1, b=2), Counter("abracadabra"), deque(range(5), 4)
ordered.move_to_end("b", last=False), queue.rotate(-1), counts.subtract("cc")
print(copy.deepcopy([ordered, counts, queue, defaultdict(list, a=[1])]), ordered.items(), ordered.keys() & {"a"})
print(+counts, counts & Counter("aab"), ChainMap({1: 2}, {3: 4}).new_child(), dict(UserDict(a=1)), type(queue))
for items in [
    product("ab", repeat=2), permutations("abc", 2), combinations("abcd", 3), combinations_with_replacement("ab", 2),
    ((key, list(group)) for key, group in groupby("aabca")), islice(count(5, 2), 1, 8, 3), zip_longest("ab", "c"),
    accumulate([1, 2], operator.mul, initial=3), dropwhile(bool, [1, 0, 1]), chain(*tee(pairwise("abc"))),
    heapq.merge([1, 4], [2, 3]), io.StringIO("a\nb"), bytearray(b"a b").split(), (258).to_bytes(2, "little").hex(),
]:  # fmt: skip
    print(*items)


@functools.singledispatch
def describe(value):
    return "other"


@describe.register
def _(value: int):
    return "int"


@functools.lru_cache(3)
def fibonacci(n):
    return n if n < 2 else fibonacci(n - 1) + fibonacci(n - 2)


print(describe(True), describe(""), fibonacci(300), fibonacci.cache_info(), string.Template("$a$$${b}").safe_substitute(a=1))
print(math.exp(1), math.log(1000, 10), math.log10(1000), math.sin(math.pi), math.tan(math.pi / 4), 27 ** (1 / 3), math.acos(0.5))
print(math.fsum([0.1] * 10), math.hypot(1, 2, 2), math.comb(50, 20), math.isqrt(10**40 - 1), math.log2(2**2000), 1.05**10)
random.seed(2**40)
print(random.sample(range(100), 6), random.sample("abc", 2), random.choices("ab", [1, 3], k=4), random.gauss(), random.normalvariate())
print(random.expovariate(2), random.randrange(9, 0, -2), random.triangular(), random.Random(0.5).getrandbits(70))
