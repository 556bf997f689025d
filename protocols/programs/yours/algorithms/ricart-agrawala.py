# Ricart-Agrawala mutual exclusion: a node enters
# once every other node has given its permission.
from potholes import *
from textbook import pothole


class Node:
    def start(self, disk: dict) -> None:
        self.state = "released"  # or wanted, held
        self.clock = 0  # a Lamport clock
        self.timestamp = 0  # of this node's request
        self.missing: list[str] = []  # yet to reply
        self.deferred: list[str] = []
        self.clients: dict[str, dict] = {}  # a queue
        self.last_id: dict[str, int] = {}  # by client

    def request_entry(self) -> None:
        self.state = "wanted"
        self.clock += 1
        self.timestamp = self.clock
        self.missing = others()
        for peer in others():
            send(peer, {"type": "request", "time": self.clock})

    def message(self, m: dict) -> None:
        if m["type"] == "request":
            self.clock = max(self.clock, m["time"])
            if self.goes_first(m["time"], m["src"]):
                self.deferred.append(m["src"])
            else:
                send(m["src"], {"type": "reply"})
        elif m["src"] in self.missing:
            self.missing.remove(m["src"])
            if not self.missing:
                self.state = "held"
                reply(self.clients[self.holder()])

    def goes_first(self, time: int, peer: str) -> bool:
        if self.state != "wanted":
            return self.state == "held"
        if self.timestamp == time and me() < peer:
            return not pothole("no_tie_break")
        return self.timestamp < time

    def release(self) -> None:
        self.state = "released"
        for peer in self.deferred:
            send(peer, {"type": "reply"})
        self.deferred = []

    # The node serves its own clients in turn.

    def holder(self) -> str:
        return next(iter(self.clients)) if self.state == "held" else ""

    def request(self, r: dict) -> None:
        if r["msg_id"] <= self.last_id.get(r["src"], 0):
            return  # a later request overtook it
        self.last_id[r["src"]] = r["msg_id"]
        is_holder = r["src"] == self.holder()
        if r["type"] == "enter" and not is_holder:
            self.clients[r["src"]] = r
        else:
            reply(r)
        if r["type"] == "leave" and is_holder:
            del self.clients[r["src"]]
            self.release()
        if self.clients and self.state == "released":
            self.request_entry()


LABELS = {"request": "request, timestamp {time}",
          "missing": "{}", "deferred": "{}"}
DRAW = [{
    "timeline": {"state=held": "critical section",
                 "deferred": "defers {}"},
    "mark": "state=held",
    "arrows": ["request", "reply"],
    "span": "1s",
    "title": "Requests and deferred replies",
}, {
    "ring": "missing",
    "mark": "state=held",
    "show": ["state", "timestamp"],
    "title": "Who is waiting for whom",
    "note": "An arrow points to a node that has not replied yet.",
}]
