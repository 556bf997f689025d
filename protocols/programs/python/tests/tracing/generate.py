"""Prints a random program for SEED. Its `main` always ends, and closes every generator that it starts."""

import random

rng = random.Random(SEED)  # noqa: F821 (the test defines it)
PRELUDE = """
class Box:
    def __init__(self, n):
        self.n = n
        self.items = [n]
    @property
    def half(self):
        return self.n // 2
    def add(self, n):
        self.n = (self.n + n) % 7
        return self
    def __enter__(self):
        return self
    def __exit__(self, kind, error, _):
        return kind is KeyError
    def __await__(self):
        return (yield self.n)

def drive(coroutine):
    try:
        n = coroutine.send(None)
        while True:
            n = coroutine.send(n + 1)
    except StopIteration as stop:
        return stop.value
"""
NAMES = ["a", "b", "c"]


def gap():
    """Inside brackets, an expression may continue on the next line."""
    return "\n            " if rng.random() < 0.15 else " "


def number(depth=2):
    if depth == 0 or rng.random() < 0.3:
        return rng.choice(NAMES + NAMES + ["1", "3", "box.n", "alias.half", "d['k']", "xs[0]", "d['box'].n"])
    x, y = rng.choice(NAMES), number(depth - 1)
    return rng.choice([
        lambda: f"({x} +{gap()}{y}) % 5",
        lambda: f"min({gap()}{x},{gap()}{y}{gap()})",
        lambda: f"({x}{gap()}if {condition(depth - 1)}{gap()}else {y})",
        lambda: f"({x} or{gap()}{y})",
        lambda: f"(box{gap()}.add({y}){gap()}.n)",
        lambda: f"sum({gap()}v + {x}{gap()}for v in xs[:2]{gap()}if v != {y})",
        lambda: f"len([{gap()}v{gap()}for v in range(2){gap()}if v < {y}{gap()}])",
        lambda: f"len({{v: {x}{gap()}for v in xs[:2]{gap()}for w in range(v % 2)}})",
        lambda: f"{{{gap()}'p': {x},{gap()}'q': {y}{gap()}}}['q']",
        lambda: f"({gap()}{x},{gap()}{y})[1]",
        lambda: f"max(xs[:2],{gap()}key=lambda v: v - {x})",
        lambda: f"(6 //{gap()}({x} + 1) % 4)",
    ])()


def condition(depth=2):
    x, y = rng.choice(NAMES), number(depth // 2)
    if depth == 0 or rng.random() < 0.5:
        return rng.choice([x, f"{x} < {y}", f"{x} != {y}", f"0 < {x} <= {y}", f"{x} in (1, 2)", f"d.get({x}) is None"])
    if rng.random() < 0.2:
        return f"not {condition(depth - 1)}"
    return f"({condition(depth - 1)}{gap()}{rng.choice(['and', 'or'])} {condition(depth - 1)})"


def simple(kind, in_loop, callees):
    name = rng.choice(NAMES)
    choices = [
        f"{name} = {number()}",
        f"{name} = {number()}",
        f"a, b = b, {number(1)}",
        f"alias.n += {number(1)}",
        f"d['k'] = {number()}",
        f"xs[-1:] = [{name},{gap()}{number(1)}][:3 - len(xs) // 2]",
        "alias = d['box'] if alias is box else box",
        f"alias.items[0] = {number(1)}",
        "pass",
        f"if {condition(1)}: {name} = 2",
        f"if {condition(1)}: raise {rng.choice(['KeyError', 'ValueError'])}({name})",
        f"assert {name} != 4, {number(1)}",
        f"if {condition(1)}: return {number(1)}",
    ]
    choices += [f"{name} = {call.format(number(1))} or 0" for call in callees]
    choices += [f"if {condition(1)}: {leave}" for leave in ["break", "continue"] if in_loop]
    choices += {"generator": [f"yield {number(1)}", "yield from xs[:2]"], "async": [f"{name} = await box"] * 2}.get(kind, [])
    return [rng.choice(choices)]


def block(depth, kind, in_loop, callees):
    def body(is_loop=in_loop):
        lines = block(depth - 1, kind, is_loop, callees)
        if rng.random() < 0.1:
            lines.append(rng.choice(["break", "continue", "return a"] if is_loop else ["return b", "raise KeyError"]))
        return ["    " + line for line in lines]

    def maybe(*header):
        return [*header, *body()] if rng.random() < 0.4 else []

    lines, count = [], f"count{depth}"
    for _ in range(rng.randint(1, 2) + depth // 2):
        if depth == 0 or rng.random() < 0.45:
            lines += simple(kind, in_loop, callees)
            continue
        lines += rng.choice([
            lambda: [f"if {condition()}:", *body(), *maybe(f"elif {condition()}:"), *maybe("else:")],
            lambda: [f"for {rng.choice(NAMES)} in range({number(1)} % 3):", *body(True), *maybe("else:")],
            lambda: ["for i, c in enumerate(xs[:2]):", *body(True)],
            lambda: [f"{count} = 0", f"while {count} < 2 and {condition(1)}:", f"    {count} += 1", *body(True), *maybe("else:")],
            lambda: [f"{count} = 0", "while True:", f"    {count} += 1", f"    if {count} > 2:", "        break", *body(True)],
            lambda: ["try:", *body(), "except KeyError:", *body(), *maybe("except:"), *maybe("else:"), *maybe("finally:")],
            lambda: ["try:", *body(), "except Exception as error:", "    c = len(error.args)"],
            lambda: ["try:", *body(), "finally:", *body()],
            lambda: [rng.choice(["with box:", "with box as alias, Box(a):"]), *body()],
            lambda: [f"match {number(1)}, d:", *["    " + line for line in [
                "case 1 | 2, _:", *body(), f"case c, {{'k': 0}} if {condition(0)}:", *body(), *maybe("case _:")]]],
            lambda: ["def bump(n):", "    nonlocal c", "    c = (c + n) % 5", f"bump({number(1)})"],
        ])()
    return lines


def function(header, kind, callees):
    setup = ["b, c = 1, 0", "alias, xs = box, box.items", "d = {'k': a, 'box': Box(2)}"]
    body = setup + block(2, kind, False, callees) + (["yield c"] if kind == "generator" else [])
    print(header, *["    " + line for line in body], sep="\n")


CALLS = ["plain({}, alias)", "len(list(items({}, box)))", "drive(task({}, box))"]
print(PRELUDE)
function("def plain(a, box):", "plain", [])
function("def items(a, box):", "generator", CALLS[:1])
function("async def task(a, box):", "async", ["await inner({}, box)"])
function("async def inner(a, box):", "async", [])
print("def main():\n    box = Box(1)")
for call in CALLS:
    print(f"    try:\n        {call.format(rng.randint(0, 3)).replace('alias', 'box')}\n    except Exception:\n        pass")
