"""Short transactions on a few keys. The consistency checkers judge their history, and this checker rules out needless aborts."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.value = int(name[1:])  # no two writes have the same value
        self.writes = vary(f"{name}'s writes", 0.4, 0, 0.4, 1)

    def next(self, last: Op | None) -> str:
        if setting("request_mix"):
            keys = range(1, vary("keys", 4, 2, 3) + 1)
            return "txn " + " ".join(self.step(key) for key in random.choices(keys, k=random.randint(1, 5)))
        a, b = random.sample(range(1, 5), 2)
        self.value += 100
        return "txn " + random.choice([f"r {a} r {b}", f"r {a} w {a} {self.value}", f"r {a} r {b} w {a} {self.value}"])

    def step(self, key: int) -> str:
        self.value += 100
        return f"w {key} {self.value}" if random.random() < self.writes else f"r {key}"


def keys(op: Op, action: str) -> set[int]:
    return {step[1] for step in op.request["txn"] if step[0] == action}


def may_overlap(other: Op, op: Op) -> bool:
    # A transaction can still commit after its client has timed out.
    return other.end is None or other.end + (0 if other.response else setting("convergence_time")) >= op.start


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.recent: list[Op] = []

    def invoked(self, op: Op) -> None:
        horizon = now() - setting("timeout") - setting("convergence_time")
        self.recent = [other for other in self.recent if other.end is None or other.end >= horizon] + [op]

    def completed(self, op: Op) -> None:
        if op.ok or "n1" not in live_nodes():
            return
        rivals = [other for other in self.recent if other is not op and may_overlap(other, op)]
        used = keys(op, "r") | keys(op, "w")
        if op.response is None or not any(used & keys(other, "w") for other in rivals):
            self.expect_success(op, "progress")
