"""Two groups, each of which elects its own leader. Any node answers an echo request while its group has a leader."""
import random

from potholes import *

GROUPS = {
    "right": {"nodes": ["n4", "n5", "n6"], "kind": "shard", "icon": "database"},
    "left": ["n1", "n2", "n3"],
}
DRAW = [{"log": "terms", "commit": "known"}]


class Election:
    def __init__(self, members, disk):
        self.members = members
        self.role, self.votes, self.heard_at = "follower", set(), -1000
        self.term, self.voted_for = disk.get("vote", (0, None))
        self.terms = []
        set_timer("election", random.randint(200, 400))

    @property
    def known(self):
        return len(self.terms)

    def vote(self, term, candidate):
        self.term, self.voted_for = term, candidate
        write("vote", (term, candidate))
        flush()

    def timer(self, name):
        if self.role == "leader":
            set_timer("election", 80)
        else:
            self.role, self.votes = "candidate", set()
            self.vote(self.term + 1, me())
            set_timer("election", random.randint(200, 400))
        for member in self.members:
            send(member, {"type": self.role, "term": self.term})

    def message(self, m):
        if m["term"] > self.term:
            self.role = "follower"
            self.vote(m["term"], None)
        if m["term"] < self.term:
            return
        if m["type"] == "candidate" and self.voted_for in (None, m["src"]):
            self.vote(self.term, m["src"])
            send(m["src"], {"type": "vote", "term": self.term})
        elif m["type"] == "vote" and self.role == "candidate":
            self.votes.add(m["src"])
            if len(self.votes) > len(self.members) // 2:
                self.role = "leader"
                self.terms.append(self.term)
                self.timer("election")
        elif m["type"] == "leader":
            self.heard_at = now()
            if m["src"] != me():
                self.role = "follower"
                set_timer("election", random.randint(200, 400))


@invariant
def every_election_is_among_a_group(cluster):
    return all(node.election.members in groups().values() for node in cluster.values())


class Node:
    def start(self, disk):
        self.election = Election(groups()[my_group()], disk)

    def timer(self, name):
        self.election.timer(name)

    def message(self, m):
        self.election.message(m)

    def request(self, r):
        if now() - self.election.heard_at < 500:
            reply(r, {"echo": r["echo"]})
