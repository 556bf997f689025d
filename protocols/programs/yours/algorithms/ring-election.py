# The Chang-Roberts election: IDs travel around a
# ring, and only the highest completes a lap.
from potholes import *
from textbook import pothole


class Node:
    def start(self, disk: dict) -> None:
        ring = nodes()
        self.next = ring[(ring.index(me()) + 1) % len(ring)]
        self.participant = False
        self.sent: str | None = None  # for the picture
        self.leader: str | None = None
        self.clients: list[dict] = []

    def request(self, r: dict) -> None:
        self.clients.append(r)
        if not self.participant:
            self.propose(me())

    def propose(self, candidate: str) -> None:
        self.participant = True
        self.sent = candidate
        send(self.next, {"type": "election", "id": candidate})

    def message(self, m: dict) -> None:
        if m["type"] == "elected":
            if m["id"] != me():
                self.announce(m["id"])
        elif m["id"] == me():
            self.announce(me())
        elif m["id"] > me():
            if self.participant and pothole("forward_once"):
                return
            self.propose(m["id"])
        elif not self.participant:
            self.propose(me())
        # A participant drops a lower ID.

    def announce(self, leader: str) -> None:
        self.participant = False
        self.sent = None
        self.leader = leader
        self.role = "leader" if leader == me() else "follower"
        send(self.next, {"type": "elected", "id": leader})
        for r in self.clients:
            reply(r, {"leader": leader})
        self.clients = []


DRAW = [{
    "ring": "next",
    "mark": "participant",
    "show": ["sent", "leader"],
    "title": "The ring",
    "note": "A participant shows the last ID that it sent.",
}]
