# The bully algorithm: the live node with the
# highest ID becomes the leader.
from potholes import *
from textbook import pothole

HEARTBEAT = 200
ANSWER_TIMEOUT = 300  # longer than any round trip
LEADER_TIMEOUT = 500


class Node:
    def start(self, disk: dict) -> None:
        self.leader: str | None = None
        # The message that a candidate expects next.
        self.waits_for = ""
        self.hold_election()

    def hold_election(self) -> None:
        self.role = "candidate"
        self.waits_for = "answer"
        self.adopt(None)
        cancel_timer("silence")
        higher = [n for n in others() if n > me()]
        for peer in higher:
            send(peer, {"type": "election"})
        set_timer("no_answer", ANSWER_TIMEOUT if higher else 0)

    def message(self, m: dict) -> None:
        sender = m["src"]
        match m["type"]:
            case "election":
                send(sender, {"type": "answer"})
                if self.role == "follower":
                    self.hold_election()
            case "answer" if self.role == "candidate":
                # A higher node takes over. It may
                # crash too, so do not wait forever.
                self.waits_for = "announcement"
                cancel_timer("no_answer")
                if not pothole("wait_forever"):
                    set_timer("silence", LEADER_TIMEOUT)
            case "coordinator" | "heartbeat":
                self.role = "follower"
                self.waits_for = ""
                self.adopt(sender)
                cancel_timer("no_answer")
                set_timer("silence", LEADER_TIMEOUT)

    def timer(self, name: str) -> None:
        if name == "silence":
            self.hold_election()
        elif name == "no_answer":
            self.role = "leader"
            self.waits_for = ""
            self.adopt(me())
            self.tell_lower_nodes("coordinator")
        elif self.role == "leader":
            self.tell_lower_nodes("heartbeat")

    def adopt(self, leader: str | None) -> None:
        if leader != self.leader:
            self.leader = leader
            log("leader", leader or "unknown")

    def tell_lower_nodes(self, kind: str) -> None:
        for peer in others():
            if peer < me():
                send(peer, {"type": kind})
        set_timer("heartbeat", HEARTBEAT)

    def request(self, r: dict) -> None:
        reply(r, {"leader": self.leader})


LABELS = {"waits_for": "{}"}
DRAW = [{
    "timeline": {"role=candidate": "holds an election",
                 "role=leader": "leader"},
    "mark": "role=leader",
    "arrows": ["election", "answer", "coordinator"],
    "span": "1500ms",
    "title": "Elections",
    "note": "Heartbeats are not shown.",
}, {
    "ring": "leader",
    "title": "Whom each node follows",
    "note": "A candidate follows no node.",
}]
