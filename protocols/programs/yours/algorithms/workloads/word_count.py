"""Word-count jobs, whose results are compared with a sequential count."""

import random

from workload import *

WORDS = "a rose by any other name".split()


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        return "count " + " ".join(random.choice(WORDS) for _ in range(6))


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.pending: dict[str, Op] = {}
        self.since = 0  # when the current job could start
        self.abandoned = 0  # jobs that may still be running, although their clients have given up
        self.slowdown = 1

    def invoked(self, op: Op) -> None:
        if op.node == "n1":
            if not self.pending:
                self.since = now()
            self.pending[op.client] = op

    def completed(self, op: Op) -> None:
        if self.pending.pop(op.client, None) is None:
            return
        self.since = now()
        if op.response is None:
            self.abandoned += 1
        elif not op.ok or not isinstance(op.response.get("counts"), dict):
            violation("sequential-result", f"{op.client}'s job returned no counts", about=[op.client])
        else:
            words, counts = [str(word) for word in op.request["words"]], op.response["counts"]
            for word in sorted({*words, *counts}):
                if counts.get(word, 0) != words.count(word):
                    violation("sequential-result", f"{op.client}'s job counted {counts.get(word, 0)} of “{word}”, but the input has {words.count(word)}",
                              about=[op.client])

    def tick(self) -> None:
        if setting("straggler") != "none":
            self.slowdown = 10
        workers = len(live_nodes()) - 1
        if workers < 1:
            return
        # Fewer workers need more rounds of tasks.
        allowed = (setting("convergence_time") + 3600 // workers) * self.slowdown * (1 + self.abandoned)
        if min(calm_for(), now() - self.since) > allowed:
            for client, op in self.pending.items():
                label = "count " + " ".join([str(word) for word in op.request["words"]])
                violation("job-completes", f"{client}'s job has not finished, although a worker is up and the network is healthy",
                          about=[client, label])
