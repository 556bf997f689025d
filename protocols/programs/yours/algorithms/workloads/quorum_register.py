"""One register, which must be available while a majority is up. The consistency checkers judge its history."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.value = int(name[1:])  # no two writes have the same value
        self.reads = vary(f"{name}'s reads", 0.65, 0.2, 1)

    def next(self, last: Op | None) -> str:
        if random.random() < self.reads:
            return "read 1"
        self.value += 100
        return f"write 1 {self.value}"


class Checker(BaseChecker):
    def completed(self, op: Op) -> None:
        if 2 * len(live_nodes()) > len(nodes()):
            self.expect_success(op, "majority-progress")
