"""Chord lookups: the checker works out each key's owner from the nodes that are really up."""

import random

from workload import *

POSITIONS = {"n1": 1, "n2": 8, "n3": 14, "n4": 21, "n5": 32, "n6": 42, "n7": 51, "n8": 56}
SIZE = 64


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        return f"lookup {random.randrange(SIZE)} to {random.choice(nodes())}"


class Checker(BaseChecker):
    def completed(self, op: Op) -> None:
        key = op.request["key"]
        if not isinstance(key, int):
            return
        self.expect_success(op, "correct-lookups")
        if op.ok and calm_for() >= now() - op.start + setting("convergence_time"):
            owner = min(live_nodes(), key=lambda node: (POSITIONS[node] - key) % SIZE)
            found = op.response.get("owner")
            if found != owner:
                violation("correct-lookups", f"{op.node} told {op.client} that key {key} belongs to {found}, but its live successor is {owner}",
                          about=[op.node, op.client, key, owner] + ([found] if found in nodes() else []))
