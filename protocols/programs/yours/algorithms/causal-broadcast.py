# Causal broadcast: a message waits until all the
# messages that happened before it are delivered.
from potholes import *
from textbook import pothole


class Node:
    def start(self, disk: dict) -> None:
        # How many of each node's messages
        # this node has delivered.
        self.vector = {node: 0 for node in nodes()}
        self.held: list[dict] = []  # hold-back queue
        self.delivered: list[str] = []

    def is_ready(self, sender: str, stamp: dict) -> bool:
        if stamp[sender] != self.vector[sender] + 1:
            return pothole("skip_gaps")  # normally False
        for node in nodes():
            if node != sender and stamp[node] > self.vector[node]:
                return pothole("fifo_only")  # normally False
        return not self.is_held_by_mistake(stamp)  # normally True

    def request(self, r: dict) -> None:
        stamp = dict(self.vector)
        stamp[me()] += 1
        m = {"type": "data", "id": f"{me()}.{stamp[me()]}",
             "text": r["text"], "stamp": stamp}
        log("broadcast", m["id"], m["text"])
        for peer in others():
            send(peer, m)
        self.deliver(me(), m)
        reply(r)

    def message(self, m: dict) -> None:
        self.held.append(m)
        # One delivery can unblock several more.
        while ready := self.next_ready():
            self.held.remove(ready)
            self.deliver(ready["src"], ready)

    def next_ready(self) -> dict | None:
        for m in self.held:
            if self.is_ready(m["src"], m["stamp"]):
                return m
        return None

    def deliver(self, sender: str, m: dict) -> None:
        self.vector[sender] += 1
        self.delivered.append(m["text"])
        log("deliver", m["id"], m["text"])

    def is_held_by_mistake(self, stamp: dict) -> bool:
        # A planted bug: the sender's vector must match ours.
        is_behind = any(stamp[node] < self.vector[node] for node in nodes())
        return is_behind and pothole("hold_concurrent")


LABELS = {"data": "“{text}” {stamp}", "vector": "{}",
          "held": "{text}", "delivered": "{}"}
DRAW = [
    {"timeline": {"held": "holds back {text}"},
     "points": {"delivered": "{}"},
     "arrows": "data", "span": "500ms", "replaces": "log-2",
     "title": "Stamps and hold-back queues",
     "note": "A dot is a delivery."},
    {"log": "delivered", "title": "Delivered messages"},
    {"table": "vector", "title": "Vectors"},
]
