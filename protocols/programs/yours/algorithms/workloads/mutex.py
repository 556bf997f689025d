"""Mutual exclusion: each client enters the critical section, stays for its think time, and leaves."""

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        if last is None:
            return "enter"
        if not last.ok:
            return last.type
        return "leave" if last.type == "enter" else "enter"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.inside: set[str] = set()
        self.waiting: dict[str, Op] = {}
        self.abandoned: set[str] = set()  # clients that timed out, and may be inside without knowing it
        self.free_since = 0
        self.entries: dict[str, list[str]] = {}  # for each waiting client, the others that have entered in calm times

    def invoked(self, op: Op) -> None:
        if op.type == "enter":
            self.waiting[op.client] = op
            self.entries[op.client] = []
        elif op.client in self.inside:
            self.inside.remove(op.client)
            self.free_since = now()

    def completed(self, op: Op) -> None:
        self.waiting.pop(op.client, None)
        self.entries.pop(op.client, None)
        if op.response is None:
            self.abandoned.add(op.client)
        elif not op.ok:
            violation("no-starvation", f"{op.node} refused {op.client}'s request to {op.type}", about=[op.node, op.client])
        elif op.type == "enter" and op.client not in self.inside:
            self.entered(op.client)

    def entered(self, client: str) -> None:
        for other in sorted(self.inside):
            violation("mutual-exclusion", f"{client} entered the critical section while {other} was still inside",
                      about=[client, other])
        self.inside.add(client)
        self.abandoned.discard(client)
        for other, entries in self.entries.items():
            if is_overdue(self.waiting[other].start):
                entries.append(client)
            # The clients of one node take turns, so each of them can let another node go first.
            if entries.count(client) > setting("clients"):
                violation("no-starvation", f"{client} has entered {entries.count(client)} times while {other} has been waiting",
                          about=[client, other])

    def tick(self) -> None:
        for op in self.waiting.values():
            is_free = not self.inside and not self.abandoned
            if is_free and op.node in live_nodes() and is_overdue(max(op.start, self.free_since)):
                violation("no-starvation", f"{op.client} is still waiting to enter, although the critical section is free",
                          about=[op.client, op.node])
