"""Follows `language/records.py` in the program that `shortcuts.rs` runs."""

import random


def seeded():
    random.seed(1)
    return random.randint(1, 100), random.random()


DRAWS = [
    seeded,
    lambda: [(random.randint(-3, n), random.randrange(n), random.randrange(-1, n)) for n in (1, 9, 2**32 - 1, 2**63 - 1)],
    lambda: (random.random(), random.uniform(1, 2.5), random.choice([1, 2, 3]), random.choice("abc")),
    lambda: random.randint(2, 1),
    lambda: random.Random(1).randint(1, 100),
]


def nested(levels, action):
    return next(map(nested, [levels - 1], [action])) if levels else action()


def run_case(show, cases, index, is_deep):
    """Runs a case, and returns whether more follow. Shortcuts decline deep in the native stack."""
    cases = cases + DRAWS
    actions = lambda: show(cases[index]), lambda: None
    actions[is_deep]()
    nested(20, actions[not is_deep])
    print(hash(object()), random.getrandbits(32))
    return index + 1 < len(cases)
