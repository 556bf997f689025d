"""Elections on demand: a client calls an election at its node, and waits for the result."""

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        return "elect"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.waiting: dict[str, Op] = {}

    def invoked(self, op: Op) -> None:
        self.waiting[op.client] = op

    def completed(self, op: Op) -> None:
        del self.waiting[op.client]
        self.expect_success(op, "termination")
        highest = max(live_nodes(), default="")
        if op.ok and (leader := op.response.get("leader")) != highest:
            violation("highest-wins", f"{op.node} told {op.client} that {leader} won, but the highest live node is {highest}",
                      about=[op.node, op.client, highest] + ([leader] if leader in nodes() else []))

    def tick(self) -> None:
        for op in self.waiting.values():
            if op.node in live_nodes() and is_overdue(op.start):
                violation("termination", f"the election that {op.client} called at {op.node} still has no winner",
                          about=[op.client, op.node])
