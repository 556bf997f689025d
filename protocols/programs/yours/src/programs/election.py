# Raft-style leader election. A candidate needs votes from a
# majority, so each term has at most one leader.
import random

from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        self.term: int = disk.get("term", 0)
        self.vote: str | None = disk.get("vote")
        self.role = "follower"
        self.leader: str | None = None
        self.votes: set[str] = set()
        self.reset_election_timer()

    def reset_election_timer(self) -> None:
        # The timeout is random so that split votes are rare.
        set_timer("election", random.randrange(400, 800))

    def persist(self) -> None:
        write("term", self.term)
        write("vote", self.vote)
        flush()

    def enter_term(self, term: int) -> None:
        if self.role == "leader":
            cancel_timer("heartbeat")
            self.reset_election_timer()
        self.term = term
        self.vote = None
        self.leader = None
        self.role = "follower"
        self.persist()

    def timer(self, name: str) -> None:
        if name == "election":
            self.start_election()
        else:
            self.send_heartbeats()

    def start_election(self) -> None:
        self.enter_term(self.term + 1)
        self.role = "candidate"
        self.vote = me()
        self.persist()
        self.votes = set()
        self.reset_election_timer()
        for peer in others():
            send(peer, {"type": "request_vote", "term": self.term})
        self.count_vote(me())

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) > len(nodes()) // 2:
            self.role = "leader"
            self.leader = me()
            cancel_timer("election")
            self.send_heartbeats()

    def send_heartbeats(self) -> None:
        for peer in others():
            send(peer, {"type": "heartbeat", "term": self.term})
        set_timer("heartbeat", 100)

    def message(self, m: dict) -> None:
        if m["term"] > self.term:
            self.enter_term(m["term"])
        if m["term"] < self.term:
            return
        match m["type"]:
            case "request_vote" if self.vote in (None, m["src"]):
                self.vote = m["src"]
                self.persist()
                self.reset_election_timer()
                send(m["src"], {"type": "vote", "term": self.term})
            case "vote" if self.role == "candidate":
                self.count_vote(m["src"])
            case "heartbeat":
                self.leader = m["src"]
                self.role = "follower"
                self.reset_election_timer()

    def request(self, r: dict) -> None:
        reply(r, {"leader": self.leader, "term": self.term})
