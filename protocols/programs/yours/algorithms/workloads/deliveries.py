"""Broadcast: a node calls log("broadcast", id, text) for each request, and log("deliver", id, text) for each delivery.

The checker derives causality from the order of these calls, and never sees the algorithm's timestamps.
"""

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.letter = "pqrstuvwxyz"[(int(name[1:]) - 1) % 11]
        self.count = 0

    def next(self, last: Op | None) -> str:
        self.count += 1
        return f"broadcast {self.letter}{self.count}"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.requests: list[Op] = []  # not yet broadcast
        self.texts: dict[str, str] = {}
        self.causes: dict[str, list[str]] = {}  # each message's direct predecessors
        self.recent: dict[str, list[str]] = {node: [] for node in nodes()}  # its last broadcast, and deliveries since
        self.delivered: dict[str, set[str]] = {node: set() for node in nodes()}
        self.order: list[tuple[str, str]] = []  # the first (node, message) at each position
        self.spreading: dict[str, Op] = {}

    def invoked(self, op: Op) -> None:
        self.requests.append(op)

    def completed(self, op: Op) -> None:
        self.expect_success(op, "validity")

    def logged(self, node: str, words: list[str]) -> None:
        match words:
            case ["broadcast", message, text]:
                self.broadcast(node, message, text)
            case ["deliver", message, text]:
                self.deliver(node, message, text)

    def broadcast(self, node: str, message: str, text: str) -> None:
        for op in self.requests:
            if op.node == node and str(op.request["text"]) == text:
                self.requests.remove(op)
                self.texts[message], self.spreading[message] = text, op
                self.causes[message], self.recent[node] = self.recent[node], [message]
                return

    def deliver(self, node: str, message: str, text: str) -> None:
        delivered = self.delivered[node]
        if self.texts.get(message) != text:
            return violation("integrity", f"{node} delivered “{text}”, which no client had broadcast", about=[node, text])
        if message in delivered:
            return violation("integrity", f"{node} delivered “{text}” twice", about=[node, text])
        for cause in self.causes[message]:
            if cause not in delivered:
                violation("causal-order", f"{node} delivered “{text}” ahead of “{self.texts[cause]}”, which happened before it",
                          about=[node, text, self.texts[cause]])
        position = len(delivered)
        if position == len(self.order):
            self.order.append((node, message))
        first, expected = self.order[position]
        if message != expected:
            violation("total-order", f"delivery {position + 1} was “{text}” at {node}, but “{self.texts[expected]}” at {first}",
                      about=[text, node, self.texts[expected], first])
        delivered.add(message)
        self.recent[node].append(message)

    def tick(self) -> None:
        live = live_nodes()
        self.requests = [op for op in self.requests if op.node in live]
        for op in self.requests[:1]:
            if is_overdue(op.start):
                violation("validity", f"{op.node} never broadcast {op.client}'s message “{op.request['text']}”",
                          about=[op.node, op.client, op.request["text"]])
        for message, op in list(self.spreading.items()):
            if not is_overdue(op.start):
                break
            del self.spreading[message]
            have = [node for node in live if message in self.delivered[node]]
            lack = [node for node in live if node not in have]
            if op.node in lack:
                violation("validity", f"{op.node} broadcast “{self.texts[message]}”, but has still not delivered it",
                          about=[op.node, self.texts[message]])
            if have and lack:
                violation("agreement", f"{have[0]} delivered “{self.texts[message]}”, but {lack[0]} still has not",
                          about=[have[0], self.texts[message], lack[0]])
