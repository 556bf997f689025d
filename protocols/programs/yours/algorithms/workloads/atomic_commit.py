"""Atomic commit: a node calls log(state, transaction) when its state changes. “uncertain” means that it has voted yes."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        return f"veto {random.choice(nodes())}" if random.random() < vary("vetoes", 0.15, 0, 0.6) else "transact"


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.yes: dict[str, set[str]] = {}
        self.decisions: dict[str, tuple[str, str]] = {}  # the first outcome, and the node that decided it
        self.undecided: dict[tuple[str, str], int] = {}

    def logged(self, node: str, words: list[str]) -> None:
        match words:
            case ["uncertain", txn]:
                self.yes.setdefault(txn, set()).add(node)
                self.undecided[node, txn] = now()
            case ["committed" | "aborted" as outcome, txn]:
                self.undecided.pop((node, txn), None)
                first, decider = self.decisions.setdefault(txn, (outcome, node))
                if outcome != first:
                    violation("atomicity", f"{node} {outcome} transaction {txn}, but {decider} {first} it",
                              about=[node, txn, decider])
                if outcome == "committed" and len(self.yes.get(txn, [])) < len(nodes()):
                    others = [other for other in nodes() if other not in self.yes.get(txn, [])]
                    violation("validity", f"{node} committed transaction {txn}, although not every node voted yes",
                              about=[node, txn] + others[:1])

    def completed(self, op: Op) -> None:
        self.expect_success(op, "non-blocking")
        if not op.ok:
            return
        txn, outcome = op.response.get("txn"), op.response.get("outcome")
        is_vetoed = op.request.get("node") in nodes()
        is_healthy = live_nodes() == nodes() and calm_for() > now() - op.start
        if txn not in self.decisions or self.decisions[txn][0] != outcome:
            deciders = [self.decisions[txn][1]] if txn in self.decisions else []
            violation("atomicity", f"{op.node} told {op.client} an outcome that the nodes had not decided",
                      about=[op.node, op.client] + deciders + ([] if txn is None else [txn]))
        elif outcome == "committed" and is_vetoed:
            violation("validity", f"transaction {txn} committed, although {op.request['node']} had to vote no",
                      about=[txn, op.request["node"], self.decisions[txn][1]])
        elif outcome == "aborted" and is_healthy and not is_vetoed:
            violation("validity", f"transaction {txn} aborted, although nothing failed and no node had to vote no",
                      about=[txn, self.decisions[txn][1]])

    def tick(self) -> None:
        for (node, txn), since in self.undecided.items():
            if is_overdue(since) and node in live_nodes():
                violation("non-blocking", f"{node} voted for transaction {txn}, and is still waiting for the outcome",
                          about=[node, txn])
