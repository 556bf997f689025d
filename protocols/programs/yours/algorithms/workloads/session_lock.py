"""A lock whose holder may crash. A client's turn ends when it leaves, or when its server crashes."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.stay = 0  # in think times

    def next(self, last: Op | None) -> str | None:
        if last is not None and not last.ok:
            return last.type
        if last is None or last.type == "leave":
            self.stay = random.choice(vary("stays", [0, 0, 6], [0], [0, 1, 2]))  # some turns outlast a session timeout
            return "enter"
        self.stay -= 1
        return "leave" if self.stay < 0 else None


def may_be_in_flight(sent: int) -> bool:
    """A request that is still on its way can reach a server after its restart."""
    return now() - sent <= 6 * setting("latency_max")


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.inside: set[tuple[str, str]] = set()  # (client, server)
        self.unsure: dict[tuple[str, str], int] = {}  # these may hold the lock without knowing it, and asked at this time
        self.waiting: dict[str, Op] = {}
        self.free_since = 0

    def invoked(self, op: Op) -> None:
        pair = (op.client, op.node)
        # A server that is down may miss this request, and yet receive the previous one after a restart.
        if pair in self.unsure and (op.node in live_nodes() or not may_be_in_flight(self.unsure[pair])):
            del self.unsure[pair]
        if op.type == "enter" and op.node in live_nodes() and op.node != "n1":
            self.waiting[op.client] = op
        elif op.type == "leave":
            self.inside.discard(pair)
            self.free_since = now()

    def crashed(self, node: str) -> None:
        self.inside = {pair for pair in self.inside if pair[1] != node}
        self.unsure |= {(op.client, node): op.start for op in self.waiting.values() if op.node == node}
        self.unsure = {pair: sent for pair, sent in self.unsure.items() if pair[1] != node or may_be_in_flight(sent)}
        self.waiting = {client: op for client, op in self.waiting.items() if op.node != node}

    def completed(self, op: Op) -> None:
        if op.response is None:
            self.tick()
        was_waiting = self.waiting.pop(op.client, None) is not None
        if was_waiting and op.ok:
            for other, _ in sorted(self.inside):
                if other != op.client:
                    violation("mutual-exclusion", f"{op.client} got the lock while {other} was still in the critical section",
                              about=[op.client, other])
            self.inside.add((op.client, op.node))
            self.free_since = now()
        elif was_waiting and op.response is not None:
            violation("lock-progress", f"{op.node} refused {op.client}'s request for the lock", about=[op.node, op.client])
        elif op.response is None or op.ok and op.type == "enter":
            if op.node in live_nodes() or may_be_in_flight(op.start):
                self.unsure[op.client, op.node] = op.start

    def tick(self) -> None:
        if self.inside or self.unsure:
            self.free_since = now()
        for op in self.waiting.values():
            if is_overdue(max(op.start, self.free_since)):
                violation("lock-progress", f"{op.client} is still waiting, although no client holds the lock",
                          about=[op.client, op.node])
