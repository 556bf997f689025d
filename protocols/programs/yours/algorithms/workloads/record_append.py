"""Clients append records to one file and read it. Duplicates and holes are allowed."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name, self.count = name, 0

    def next(self, last: Op | None) -> str:
        if random.random() < 0.4:
            return "read"
        self.count += 1
        return f"append {self.name}r{self.count}"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.acknowledged: list[Op] = []
        self.primary, self.expiry = "", 0
        self.faults = 0

    def crashed(self, node: str) -> None:
        self.faults += 1
        if node == self.primary:
            self.primary = ""

    def tick(self) -> None:
        if now() > 0 and calm_for() == 0:
            self.faults += 1

    def logged(self, node: str, words: list[str]) -> None:
        if len(words) == 4 and words[:2] == ["primary", "for"] and words[2].isdigit():
            if self.primary not in ("", node) and now() < self.expiry:
                violation("single-primary", f"{node} became primary {self.expiry - now()} ms before {self.primary}'s lease expired",
                          about=[node, self.primary])
            self.primary, self.expiry = node, now() + int(words[2])

    def completed(self, op: Op) -> None:
        # After several faults, the only up-to-date replica may be on a chunkserver that is down.
        if op.node in ("n5", "n6") and (self.faults <= 1 or {"n2", "n3", "n4"} <= set(live_nodes())):
            self.expect_success(op, "available")
        if op.ok and op.type == "read":
            self.check_read(op, op.response.get("records", []))
        elif op.ok and isinstance(op.response.get("offset"), int):
            self.acknowledged.append(op)
        elif op.ok:
            violation("at-least-once", f"{op.client}'s append was acknowledged without an offset",
                      about=[op.client, op.request["record"]])

    def check_read(self, read: Op, records: list) -> None:
        for append in self.acknowledged:
            offset, record = append.response["offset"], append.request["record"]
            if append.end <= read.start and records[offset : offset + 1] != [record]:
                return violation("at-least-once", f"{read.client}'s read lacks {record}, which was acknowledged at offset {offset}",
                                 about=[read.client, record] + [other for other in records[offset : offset + 1] if other != "-"])  # a dash is a hole
