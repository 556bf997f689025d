"""Gets and appends. The history checker judges linearizability, and this checker judges progress."""

import random

from workload import BaseChecker, Op, now, setting, vary


class Client:
    def __init__(self, name: str) -> None:
        self.value = 1000 + int(name[1:])  # no two appends have the same value
        self.keys = vary("keys", 3, 1, 2)
        self.appends = vary(f"{name}'s appends", setting("appends"), 50, 90)

    def next(self, last: Op | None) -> str | None:
        if now() < setting("first_request"):
            return None
        key = random.randrange(self.keys)
        if random.randrange(100) >= self.appends:
            return f"get {key}"
        self.value += 10
        return f"append {key} {self.value}"


class Checker(BaseChecker):
    def completed(self, op: Op) -> None:
        self.expect_success(op, "progress")
