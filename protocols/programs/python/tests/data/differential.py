"""Prints the results of random operations on built-in values. The test defines `SEED`."""

import base64, csv, decimal, heapq, json, operator, pprint, random, re, statistics, struct, textwrap, zlib
from datetime import datetime, timedelta
from fractions import Fraction

random.seed(SEED)
pick, between = random.choice, random.randint


def show(label, function, *args):
    try:
        print(label, args, repr(function(*args)))
    except (ArithmeticError, LookupError, TypeError, ValueError, re.error, struct.error) as error:
        print(label, args, type(error).__name__)


def integer():
    return pick([1, -1]) * (pick([random.getrandbits, (1).__lshift__])(pick([1, 3, 10, 31, 53, 63, 64, 130])) - between(0, 1))


def real():
    return pick([between(-40, 40) / 8, random.uniform(-1000, 1000), float(f"{between(-999, 999)}e{between(-20, 20)}")])


def number():
    return pick([integer(), integer(), real(), real(), pick([True, False, -0.0, float("inf")])])


def text(length=8):
    return "".join(random.choices("aab B,\n\té'1", k=between(0, length)))


def bound():
    return pick([None, between(-9, 9), between(-9, 9)])


def numbers():
    name = pick("add sub mul truediv floordiv mod and_ or_ xor lt le eq".split())
    show(name, getattr(operator, name), number(), number())
    name = pick(["lshift", "rshift", "pow"])
    show(name, getattr(operator, name), integer(), between(0, 70))
    show("pow", pow, integer(), integer(), integer())
    show("round", round, pick([integer(), between(-99999, 99999) / 200]), bound())
    function = pick([int, float, abs, hash, hex, round, operator.neg, operator.invert])
    show(function.__name__, function, number())
    show("hash", hash, (number(), frozenset([integer(), integer()])))


def formats():
    parts = [["<", "*^", "0=", ">"], "+- ", "#", "0", ["3", "12"], ",_", [".0", ".2", ".11"], "dxXbofeEgG%s"]
    show("format", format, pick([number(), number(), text()]), "".join(pick(part) for part in parts if between(0, 2) == 0))
    spec = "".join(pick(part) for part in ["-0", "+ #", ["3", "12"], [".0", ".3"]] if between(0, 1))
    show("%", operator.mod, f"%{spec}{pick('dxofegsr')}", pick([number(), text()]))


def strings():
    for names, args in [
        ("find rfind index count startswith endswith", (text(2), bound(), bound())),
        ("split rsplit", (pick([None, text(2)]), between(-1, 3))),
        ("strip lstrip rstrip partition rpartition removeprefix removesuffix join", (text(2),)),
        ("title capitalize swapcase splitlines strip istitle islower isalnum isidentifier encode", ()),
        ("center ljust rjust zfill expandtabs splitlines", (between(0, 12),)),
        ("replace", (text(1), text(2), between(-1, 2))),
    ]:
        name = pick(names.split())
        show(name, getattr(str, name), text(), *args)
    document = json.dumps({text(): [number(), None, {}], 1: text()}, indent=pick([None, 1]))
    cut = between(0, len(document))
    show("loads", json.loads, document[:cut] + document[cut + between(0, 1) :])


def sequences():
    items = [between(0, 9) for _ in range(between(0, 12))]
    key = pick([between(-9, 9), slice(bound(), bound(), pick([None, 1, 2, -1, -3]))])
    show("get", operator.getitem, pick([items, text(), text().encode(), range(3, 20, 2)]), key)
    print(sorted(items, key=lambda item: item % 3, reverse=pick([True, False])), heapq.heapify(items), items)
    show("del", operator.delitem, items, key)
    show("set", operator.setitem, items, key, [-1] * between(0, 3))


def tables(members=set(), mapping={}):
    keys = [pick([between(-5, 90), (between(0, 3), 8)]) for _ in range(between(0, pick([3, 25])))]
    name = pick("union intersection difference symmetric_difference update difference_update symmetric_difference_update".split())
    print(name, getattr(members, name)(pick([set, list, frozenset])(keys)), members)
    for key in keys:
        pick([members.add, members.discard])(key)
        pick([mapping.setdefault, mapping.pop, mapping.pop])(key, 1)
    print(members and members.pop(), mapping and mapping.popitem(), members.copy(), list(mapping))
    if between(0, 5) == 0:
        members &= set(keys)


def pattern(depth=2):
    if depth == 0:
        return pick(["a", "b", ".", r"\w", r"\s", "[^a,]", r"[A-b\d]"]) + pick(["", "", "*", "+", "?", "*?", "{1,2}"])
    shape = pick(["{}{}", "{}|{}", "({}){}", "(a{})+{}", "(?:{})*{}", "({})??{}", "(?={}){}", "{}(?<!a){}", r"\b{}$"])
    return shape.format(pattern(depth - 1), pattern(between(0, depth - 1)))


def nested(depth=3):
    if depth == 0:
        return pick([between(0, 9999), "milk", None, {between(0, 99) for _ in range(4)}])
    items = [nested(between(0, depth - 1)) for _ in range(between(0, 5))]
    return pick([items, tuple(items), {between(0, 999): item for item in items}])


def documents():
    expression = re.compile(pattern(), pick([0, re.I, re.M | re.S]))
    show(f"re {expression.pattern}", getattr(expression, pick(["findall", "split", "fullmatch", "search"])), text())
    show("pprint", lambda *args: pprint.pformat(*args, compact=between(0, 1)), nested(), between(1, 3), between(5, 60))
    prose = "".join(random.choices(["a", "bc", "def", " ", " ", "-", ", "], k=20))
    show("wrap", lambda *args: textwrap.wrap(*args, max_lines=pick([None, 2])), prose, between(6, 20))
    show("csv", lambda lines: list(csv.reader(lines, quotechar="'")), text(20).splitlines(True))
    show("binary", lambda data: (code := base64.b64encode(data), base64.b64decode(code), zlib.crc32(data)), text().encode())
    layout = pick("<!@") + pick("bHiQld?") + pick("fd")
    show("struct", lambda *args: (data := struct.pack(*args), struct.unpack(layout, data)), layout, integer(), real())


def quantities():
    decimal.getcontext().prec, name = pick([5, 28]), pick("add sub mul truediv floordiv mod lt".split())
    a, b = [decimal.Decimal(f"{between(-300, 300) or 7}e{between(-8, 2)}") for _ in range(2)]
    for kind in decimal.Decimal, Fraction, lambda value: complex(float(value), between(-2, 2)):
        show(name, getattr(operator, name), kind(a), pick([kind(b), 3, 0.5]))
    show("decimal", lambda a: (f"{a:>12,.2f} {a:.1%} {a:9}", abs(a).sqrt(), a.normalize(), hash(a), a**2, round(a, 2)), a)
    show("limit", Fraction(real()).limit_denominator, between(1, 200))
    name = pick("mean fmean median mode variance stdev pstdev quantiles".split())
    show(name, getattr(statistics, name), [pick([between(0, 9), between(0, 9), real()]) for _ in range(between(0, 5))])
    duration = timedelta(between(-9999, 9999), hours=between(0, 99) / 7)
    moment = datetime(2000, 2, 29) + duration
    print("time", duration, repr(duration / 3), f"{moment:%a %b %j %I%p}", repr(datetime.fromisoformat(str(moment))))


for _ in range(500):
    for topic in numbers, formats, strings, sequences, tables, documents, quantities:
        topic()
