"""Gets and puts. The checker works out causality from the values that clients see, not from the store's versions."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name, self.count = name, 0

    def next(self, last: Op | None) -> str:
        if setting("request_mix"):
            key = random.choice(["photo", "album", "profile"][: vary("keys", 2, 3)])
            return self.request(key, random.random() < vary(f"{self.name}'s puts of {key}", 0, 0, 0.3, 0.7))
        key = "album" if last and last.request["key"] == "photo" else "photo"
        # Concurrent puts hide reordering, so at first only c1 writes photos and only c2 writes albums.
        # Then all clients write, and finally none does, so that convergence can be seen.
        time = now() % 20_000
        if time < 12_000:
            is_put = (self.name, key) in [("c1", "photo"), ("c2", "album")]
        else:
            is_put = time < 15_000 and random.random() < 0.4
        return self.request(key, is_put)

    def request(self, key: str, is_put: bool) -> str:
        if not is_put:
            return f"get {key}"
        self.count += 1
        return f"put {key} {self.name}p{self.count}"


class Put:
    def __init__(self, op: Op, past: dict) -> None:
        self.op, self.past = op, dict(past)
        self.stream = (op.client, op.node, op.request["key"])

    def precedes(self, other: "Put") -> bool:
        seen = other.past.get(self.stream)
        return seen is self or seen is not None and self.op.ok and self.op.start < seen.op.start


def subjects_of_get(op: Op) -> list:
    value = op.response.get("value")
    return [op.client, op.node] + ([] if value is None else [value])


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.pasts: dict[tuple, dict] = {}  # for each context, the latest put of each stream that it depends on
        self.puts: dict[tuple, list[Put]] = {}  # by key and value
        self.last_put: dict[str, int] = {}
        self.settled: dict[str, Op] = {}

    def invoked(self, op: Op) -> None:
        key, past = op.request["key"], self.pasts.setdefault((op.client, op.node), {})
        if op.type == "put":
            self.puts.setdefault((key, op.request["value"]), []).append(Put(op, past))
            self.last_put[key] = now()
            self.settled.pop(key, None)

    def completed(self, op: Op) -> None:
        self.expect_success(op, "available")
        if not op.ok:
            return
        key, past = op.request["key"], self.pasts[op.client, op.node]
        if op.type == "put":
            sources = [put for put in self.puts[key, op.request["value"]] if put.op is op]
        else:
            sources = self.puts.get((key, op.response.get("value")), [])
            self.check_get(op, past, sources)
        if len(sources) == 1:  # a value that was written twice does not identify its put
            for put in [*sources[0].past.values(), sources[0]]:
                if put.stream not in past or past[put.stream].op.start < put.op.start:
                    past[put.stream] = put

    def check_get(self, op: Op, past: dict, sources: list[Put]) -> None:
        key, value = op.request["key"], op.response.get("value")
        got = f"{op.client} got {'nothing' if value is None else value} for {key}"
        if value is not None and not sources:
            violation("causal-reads", f"{got}, which no client had written", about=subjects_of_get(op))
        for known in past.values():
            if known.stream[2] == key and all(put.precedes(known) for put in sources):
                violation("causal-reads", f"{got}, although it already depends on {known.op.client}'s later put of {known.op.request['value']}",
                          about=subjects_of_get(op) + [known.op.client, known.op.request["value"]])
        if min(calm_for(), now() - self.last_put.get(key, 0)) >= setting("convergence_time") + now() - op.start:
            first = self.settled.setdefault(key, op)
            if first.response.get("value") != value:
                violation("convergence", f"{got} and {first.client} got another value, long after the last put",
                          about=subjects_of_get(op) + subjects_of_get(first))
