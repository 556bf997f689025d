"""Multi-Paxos for the lin-kv workload, after "Paxos Made Simple".

Every node is a proposer, an acceptor and a learner. A proposer runs phase 1 once for all slots, and then phase 2 for each
command. Each bug in bugs.txt replaces one line of this program.
"""

import random

from potholes import *

HEARTBEAT_INTERVAL = 50
LEADER_TIMEOUT = 300
MAX_VALUES = 64
# A ballot is its round * ROUND + the proposer's position in nodes().
ROUND = 10
NO_OP = {"type": "no-op"}


def is_quorum(count: int) -> bool:
    return count * 2 > len(nodes())


def reset_leader_timeout() -> None:
    set_timer("leader-timeout", LEADER_TIMEOUT + random.randrange(LEADER_TIMEOUT))


class Node:
    def start(self, disk: dict) -> None:
        # Acceptor. A slot holds the ballot and value of the last accepted proposal, and is empty if there is none.
        self.promised: int = disk.get("promised", 0)
        self.accepted: list[dict] = []
        for slot, proposal in disk.get("accepted", []):
            self.fill_slot(slot, proposal)

        # Proposer. The phase is 0 unless this node is trying to lead (1) or leading (2).
        self.phase = 0
        self.ballot = 0
        self.highest_seen = 0
        self.leader: str | None = None
        self.promises: dict[str, dict] = {}
        # The acceptors that have accepted this ballot's proposal, for each slot that is not yet executed.
        self.votes: dict[int, set[str]] = {}
        # Each peer's first unchosen slot, as last reported.
        self.progress: dict[str, int] = {}

        # Learner. The accepted values below first_unchosen are chosen, and have been executed.
        self.first_unchosen = 0
        self.store: dict[int, int] = {}
        self.last_executed: dict[str, int] = {}
        self.waiting: dict[str, int] = {}
        while self.first_unchosen < disk.get("first_unchosen", 0):
            self.execute_next()
        reset_leader_timeout()

    def timer(self, name: str) -> None:
        if name == "leader-timeout" and self.phase != 2:
            self.start_phase_1()
        elif name == "heartbeat" and self.phase == 2:
            self.heartbeat()

    def request(self, r: dict) -> None:
        # The node that receives a request answers it, when its own learner executes the command.
        self.waiting[r["src"]] = max(self.waiting.get(r["src"], 0), r["msg_id"])
        if self.phase == 2:
            self.propose(r)
        elif self.leader is not None:
            send(self.leader, {"type": "forward", "command": r})

    def message(self, m: dict) -> None:
        if m["type"] == "forward":
            if self.phase == 2:
                self.propose(m["command"])
            return
        self.highest_seen = max(self.highest_seen, m["ballot"])
        if self.phase != 0 and m["ballot"] > self.ballot:
            self.phase = 0
            reset_leader_timeout()
        # A "nack" needs no handler, because it only carries a higher ballot.
        match m["type"]:
            case "prepare":
                self.on_prepare(m)
            case "promise":
                self.on_promise(m)
            case "accept":
                self.on_accept(m)
            case "accepted":
                self.on_accepted(m)

    # Acceptor

    def promise(self, ballot: int) -> None:
        if ballot != self.promised:
            self.promised = ballot
            write("promised", ballot)
            flush()

    def proposal_in(self, slot: int) -> dict:
        return self.accepted[slot] if slot < len(self.accepted) else {}

    def fill_slot(self, slot: int, proposal: dict) -> None:
        while len(self.accepted) <= slot:
            self.accepted.append({})
        self.accepted[slot] = proposal

    def accept(self, slot: int, ballot: int, value: dict) -> bool:
        """Return whether the slot changed."""
        if self.proposal_in(slot).get("ballot") == ballot:
            return False
        self.fill_slot(slot, {"ballot": ballot, "value": value})
        disk_append("accepted", [slot, self.accepted[slot]])
        return True

    def persist_accepted(self) -> None:
        write("first_unchosen", self.first_unchosen)
        flush()  # Proposals must be durable before they are acknowledged.

    def nack(self, m: dict) -> None:
        send(m["src"], {"type": "nack", "ballot": self.promised})

    def on_prepare(self, m: dict) -> None:
        ballot, slot = m["ballot"], m["slot"]
        if ballot < self.promised:
            return self.nack(m)
        self.promise(ballot)
        reset_leader_timeout()
        send(m["src"], {"type": "promise", "ballot": ballot, "slot": slot, "proposals": self.accepted[slot:]})

    def on_accept(self, m: dict) -> None:
        if m["ballot"] < self.promised:
            return self.nack(m)
        self.promise(m["ballot"])
        self.leader = m["src"]
        reset_leader_timeout()
        changed = False
        for slot, value in enumerate(m["values"], m["slot"]):
            changed |= self.accept(slot, m["ballot"], value)
        if changed:
            self.persist_accepted()
        self.learn(m["ballot"], m["first_unchosen"])
        send(m["src"], {
            "type": "accepted",
            "ballot": m["ballot"],
            "slot": m["slot"],
            "count": len(m["values"]),
            "first_unchosen": self.first_unchosen,
        })

    # Proposer

    def start_phase_1(self) -> None:
        next_round = max(self.promised, self.highest_seen) // ROUND + 1
        self.ballot = next_round * ROUND + nodes().index(me())
        self.phase = 1
        self.leader = None
        self.promises = {}
        self.promise(self.ballot)
        reset_leader_timeout()
        slot = self.first_unchosen
        for peer in others():
            send(peer, {"type": "prepare", "ballot": self.ballot, "slot": slot})
        self.on_promise({"src": me(), "ballot": self.ballot, "slot": slot, "proposals": self.accepted[slot:]})

    def on_promise(self, m: dict) -> None:
        if self.phase != 1 or m["ballot"] != self.ballot:
            return
        self.promises[m["src"]] = m
        if is_quorum(len(self.promises)):
            self.start_phase_2()

    def start_phase_2(self) -> None:
        """Propose the highest-numbered proposal's value again in each open slot, and fill the gaps with no-ops."""
        highest: dict[int, dict] = {}
        for _, promise in sorted(self.promises.items()):
            for slot, proposal in enumerate(promise["proposals"], promise["slot"]):
                if proposal and (slot not in highest or proposal["ballot"] > highest[slot]["ballot"]):
                    highest[slot] = proposal
        self.phase = 2
        self.promises = {}
        self.votes = {}
        for slot in range(self.first_unchosen, max(highest, default=-1) + 1):
            self.accept(slot, self.ballot, highest[slot]["value"] if slot in highest else NO_OP)
            self.votes[slot] = {me()}
        self.persist_accepted()
        self.progress = {peer: self.first_unchosen for peer in others()}
        self.heartbeat()
        self.execute_chosen()

    def propose(self, command: dict) -> None:
        slot = len(self.accepted)
        self.accept(slot, self.ballot, command)
        self.votes[slot] = {me()}
        self.persist_accepted()
        for peer in others():
            self.send_accept(peer, slot)
        self.execute_chosen()

    def heartbeat(self) -> None:
        """Repeat the proposals that either side does not know to be chosen, which also catches up a lagging peer."""
        for peer in others():
            self.send_accept(peer, min(self.progress[peer], self.first_unchosen))
        set_timer("heartbeat", HEARTBEAT_INTERVAL)

    def send_accept(self, peer: str, slot: int) -> None:
        send(peer, {
            "type": "accept",
            "ballot": self.ballot,
            "slot": slot,
            "values": [proposal["value"] for proposal in self.accepted[slot : slot + MAX_VALUES]],
            "first_unchosen": self.first_unchosen,
        })

    def on_accepted(self, m: dict) -> None:
        if self.phase != 2 or m["ballot"] != self.ballot:
            return
        self.progress[m["src"]] = m["first_unchosen"]
        for slot in range(max(m["slot"], self.first_unchosen), m["slot"] + m["count"]):
            if slot in self.votes:
                self.votes[slot].add(m["src"])
        self.execute_chosen()

    # Learner

    def execute_chosen(self) -> None:
        while is_quorum(len(self.votes.get(self.first_unchosen, ()))):
            del self.votes[self.first_unchosen]
            self.execute_next()

    def learn(self, ballot: int, end: int) -> None:
        """Execute the slots below `end`, which the leader of this ballot says are chosen."""
        while self.first_unchosen < end:
            proposal = self.proposal_in(self.first_unchosen)
            # A proposal that was accepted in an earlier ballot may have a different value from the chosen one.
            if not proposal or proposal["ballot"] != ballot:
                return
            self.execute_next()

    def execute_next(self) -> None:
        command = self.accepted[self.first_unchosen]["value"]
        self.first_unchosen += 1
        if command == NO_OP or command["msg_id"] <= self.last_executed.get(command["src"], -1):
            return
        self.last_executed[command["src"]] = command["msg_id"]

        kind, key = command["type"], command["key"]
        old = self.store.get(key)
        swaps = kind == "cas" and old is not None and old == command["from"]
        if kind == "write" or swaps:
            self.store[key] = command["to" if swaps else "value"]

        if self.waiting.get(command["src"]) != command["msg_id"]:
            return
        if kind == "write" or swaps:
            reply(command)
        elif old is None:
            fail(command, 20, "key does not exist")
        elif kind == "read":
            reply(command, {"value": old})
        else:
            fail(command, 22, "precondition failed")
