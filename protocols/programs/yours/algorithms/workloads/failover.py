"""Two registers, which must stay available after isolated crashes. The consistency checkers judge their history."""

import random

from workload import *

FAILOVER_TIME = 1000


class Client:
    def __init__(self, name: str) -> None:
        self.value = int(name[1:])  # no two writes have the same value
        self.keys, self.reads = vary("keys", 2, 1, 4), vary(f"{name}'s reads", 0.7, 0.3, 1)

    def next(self, last: Op | None) -> str:
        self.value += 100
        key = random.randint(1, self.keys)
        return f"read {key}" if random.random() < self.reads else f"write {key} {self.value}"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.was_calm = False
        self.last_crash = -FAILOVER_TIME
        self.may_be_stuck = False  # a fault during a view change can stop the service permanently

    def crashed(self, node: str) -> None:
        if not self.was_calm or len(live_nodes()) < 2:
            self.may_be_stuck = True
        self.was_calm, self.last_crash = False, now()

    def tick(self) -> None:
        self.was_calm = calm_for() >= FAILOVER_TIME
        if calm_for() + 1 < now() - self.last_crash < FAILOVER_TIME:
            self.may_be_stuck = True

    def completed(self, op: Op) -> None:
        if not self.may_be_stuck:
            self.expect_success(op, "failover")
