# Token-ring mutual exclusion: only the node with
# the token may enter the critical section.
from potholes import *
from textbook import pothole


class Node:
    def start(self, disk: dict) -> None:
        ring = nodes()
        self.next = ring[(ring.index(me()) + 1) % len(ring)]
        self.token = False
        self.inside: str | None = None  # a client
        self.waiting: list[str] = []
        self.requests: dict[str, dict] = {}
        self.last_id: dict[str, int] = {}  # by client
        if me() == "n1" and not disk:
            write("token_created", True)
            flush()
            self.take_token()

    def take_token(self) -> None:
        self.token = True
        cancel_timer("overdue")
        if self.inside:
            return  # only a second token gets here
        if self.waiting:
            self.inside = self.waiting.pop(0)
            reply(self.requests.pop(self.inside))
        else:
            self.pass_token()

    def pass_token(self) -> None:
        self.token = False
        send(self.next, {"type": "token"})
        if me() == "n1":
            set_timer("overdue", 3000)

    def message(self, m: dict) -> None:
        self.take_token()

    def timer(self, name: str) -> None:
        # The token may be lost, or only slow.
        if pothole("regenerate_token"):
            self.take_token()

    def request(self, r: dict) -> None:
        if r["msg_id"] <= self.last_id.get(r["src"], 0):
            return  # a later request overtook it
        self.last_id[r["src"]] = r["msg_id"]
        client = r["src"]
        if r["type"] == "enter" and client != self.inside:
            if client not in self.waiting:
                self.waiting.append(client)
            self.requests[client] = r
        else:
            reply(r)
        if r["type"] == "leave" and client == self.inside:
            self.inside = None
            self.pass_token()


DRAW = [{
    "ring": "next",
    "mark": "token",
    "show": ["inside", "waiting"],
    "title": "The token's route",
    "note": "A node keeps the token only while its client is inside.",
}]
