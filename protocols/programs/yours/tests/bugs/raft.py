"""Raft for the lin-kv workload, with the names from Figure 2 of the paper.

Reads go through the log, and a new leader appends no no-op. Each bug in bugs.txt replaces one line of this program.
"""

import random

from potholes import *

HEARTBEAT_INTERVAL = 50
ELECTION_TIMEOUT = 300
MAX_ENTRIES = 64


def majority() -> int:
    return len(nodes()) // 2 + 1


def reset_election_timer() -> None:
    set_timer("election", ELECTION_TIMEOUT + random.randrange(ELECTION_TIMEOUT))


class Node:
    def start(self, disk: dict) -> None:
        hard_state = disk.get("hard_state", {})
        self.current_term: int = hard_state.get("current_term", 0)
        self.voted_for: str | None = hard_state.get("voted_for")
        # The entry at index 0 is a sentinel, so that real entries start at 1. It is not stored on disk.
        self.log: list[dict] = [{"term": 0}, *disk.get("log", [])]

        self.role = "follower"
        self.leader_id: str | None = None
        self.commit_index = 0
        self.last_applied = 0
        self.votes: list[str] = []
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}

        self.store: dict[int, int] = {}
        # Each client's latest request ID and its result.
        self.sessions: dict[str, tuple[int, dict]] = {}
        # The requests that this node appended as leader and has not answered, by log index.
        self.pending: dict[int, dict] = {}
        reset_election_timer()

    def timer(self, name: str) -> None:
        if name == "election" and self.role != "leader":
            self.start_election()
        elif name == "heartbeat" and self.role == "leader":
            self.send_heartbeats()

    def request(self, r: dict) -> None:
        # A node that knows no leader sends no error, because a duplicate of the request may still succeed.
        if self.role == "leader":
            self.submit(r)
        elif self.leader_id is not None:
            send(self.leader_id, {"type": "Forward", "term": self.current_term, "command": r})

    def message(self, m: dict) -> None:
        if m["term"] > self.current_term:
            self.step_down(m["term"])
        match m["type"]:
            case "RequestVote":
                self.on_request_vote(m)
            case "RequestVoteReply":
                self.on_request_vote_reply(m)
            case "AppendEntries":
                self.on_append_entries(m)
            case "AppendEntriesReply":
                self.on_append_entries_reply(m)
            case "Forward" if self.role == "leader":
                self.submit(m["command"])

    def last_index(self) -> int:
        return len(self.log) - 1

    def persist_term_and_vote(self) -> None:
        write("hard_state", {"current_term": self.current_term, "voted_for": self.voted_for})
        flush()

    def replace_log_from(self, index: int, entries: list[dict]) -> None:
        if index < len(self.log):
            disk_truncate("log", index - 1)
        self.log[index:] = entries
        for entry in entries:
            disk_append("log", entry)
        flush()  # Entries must be durable before they are acknowledged.

    # Leader election (section 5.2)

    def step_down(self, term: int) -> None:
        if self.role == "leader":
            reset_election_timer()
        self.role = "follower"
        self.leader_id = None
        self.current_term = term
        self.voted_for = None
        self.persist_term_and_vote()

    def start_election(self) -> None:
        self.role = "candidate"
        self.leader_id = None
        self.current_term += 1
        self.voted_for = me()
        self.persist_term_and_vote()
        reset_election_timer()
        for peer in others():
            send(peer, {
                "type": "RequestVote",
                "term": self.current_term,
                "last_log_index": self.last_index(),
                "last_log_term": self.log[-1]["term"],
            })
        self.votes = []
        self.count_vote(me())

    def is_up_to_date(self, last_log_term: int, last_log_index: int) -> bool:
        return (last_log_term, last_log_index) >= (self.log[-1]["term"], self.last_index())

    def on_request_vote(self, m: dict) -> None:
        can_vote = m["term"] == self.current_term and self.voted_for in (None, m["src"])
        vote_granted = can_vote and self.is_up_to_date(m["last_log_term"], m["last_log_index"])
        if vote_granted:
            self.voted_for = m["src"]
            self.persist_term_and_vote()
            reset_election_timer()
        send(m["src"], {"type": "RequestVoteReply", "term": self.current_term, "vote_granted": vote_granted})

    def on_request_vote_reply(self, m: dict) -> None:
        if self.role != "candidate" or m["term"] != self.current_term:
            return
        if m["vote_granted"]:
            self.count_vote(m["src"])

    def count_vote(self, voter: str) -> None:
        if voter not in self.votes:
            self.votes.append(voter)
        if len(self.votes) < majority():
            return
        self.role = "leader"
        self.leader_id = me()
        for peer in others():
            self.next_index[peer] = self.last_index() + 1
            self.match_index[peer] = 0
        self.send_heartbeats()

    # Log replication (sections 5.3 and 5.4)

    def submit(self, command: dict) -> None:
        self.replace_log_from(len(self.log), [{"term": self.current_term, "command": command}])
        self.pending[self.last_index()] = command
        for peer in others():
            self.send_append_entries(peer, MAX_ENTRIES)
        self.advance_commit_index()

    def send_heartbeats(self) -> None:
        for peer in others():
            self.send_append_entries(peer, 0)
        set_timer("heartbeat", HEARTBEAT_INTERVAL)

    def send_append_entries(self, peer: str, limit: int) -> None:
        first = self.next_index[peer]
        send(peer, {
            "type": "AppendEntries",
            "term": self.current_term,
            "prev_log_index": first - 1,
            "prev_log_term": self.log[first - 1]["term"],
            "entries": self.log[first : first + limit],
            "leader_commit": self.commit_index,
        })

    def has_entry(self, index: int, term: int) -> bool:
        return index <= self.last_index() and self.log[index]["term"] == term

    def reject(self, m: dict) -> None:
        """Tell the leader where to retry: after the end of a short log, or up to a batch back in the conflicting term."""
        index = min(m["prev_log_index"], len(self.log))
        if index < len(self.log):
            lowest = max(1, index - MAX_ENTRIES + 1)
            while index > lowest and self.log[index - 1]["term"] == self.log[index]["term"]:
                index -= 1
        send(m["src"], {"type": "AppendEntriesReply", "term": self.current_term, "success": False, "conflict_index": index})

    def on_append_entries(self, m: dict) -> None:
        if m["term"] < self.current_term:
            return self.reject(m)
        self.role = "follower"
        self.leader_id = m["src"]
        reset_election_timer()
        if not self.has_entry(m["prev_log_index"], m["prev_log_term"]):
            return self.reject(m)

        entries = m["entries"]
        last_new_index = m["prev_log_index"] + len(entries)
        # Skip the entries that the log already has.
        index = first = m["prev_log_index"] + 1
        while index <= last_new_index and self.has_entry(index, entries[index - first]["term"]):
            index += 1
        if index <= last_new_index:
            self.replace_log_from(index, entries[index - first :])

        committed = min(m["leader_commit"], last_new_index)
        self.commit_index = max(self.commit_index, committed)
        self.apply_committed()
        send(m["src"], {
            "type": "AppendEntriesReply",
            "term": self.current_term,
            "success": True,
            "match_index": last_new_index,
            "heartbeat": not entries,
        })

    def on_append_entries_reply(self, m: dict) -> None:
        if self.role != "leader" or m["term"] != self.current_term:
            return
        peer = m["src"]
        previous = self.next_index[peer]
        if m["success"]:
            self.match_index[peer] = max(self.match_index[peer], m["match_index"])
            self.next_index[peer] = self.match_index[peer] + 1
            self.advance_commit_index()
        else:
            self.next_index[peer] = max(self.match_index[peer] + 1, min(previous, m["conflict_index"]))
        # Send more after any progress. The reply to a heartbeat also triggers a retry, in case entries were lost.
        is_behind = self.next_index[peer] <= self.last_index()
        if is_behind and (self.next_index[peer] != previous or m.get("heartbeat")):
            self.send_append_entries(peer, MAX_ENTRIES)

    def advance_commit_index(self) -> None:
        n = sorted([*self.match_index.values(), self.last_index()])[-majority()]
        if n > self.commit_index and self.has_entry(n, self.current_term):
            self.commit_index = n
            self.apply_committed()

    # The state machine (section 8)

    def apply_committed(self) -> None:
        while self.last_applied < min(self.commit_index, self.last_index()):
            self.last_applied += 1
            command = self.log[self.last_applied]["command"]
            result = self.execute_once(command)
            waiting = self.pending.pop(self.last_applied, None)
            if waiting is None or result is None:
                continue
            # Another leader may have put a different command at this index.
            if waiting == command:
                reply(waiting, result)

    def execute_once(self, command: dict) -> dict | None:
        """Return the command's result, or None if its client has since moved on to a later request."""
        last_id, result = self.sessions.get(command["src"], (-1, None))
        if command["msg_id"] <= last_id:
            return result if command["msg_id"] == last_id else None
        result = self.execute(command)
        self.sessions[command["src"]] = (command["msg_id"], result)
        return result

    def execute(self, command: dict) -> dict:
        key = command["key"]
        if command["type"] == "write":
            self.store[key] = command["value"]
            return {}
        if key not in self.store:
            return {"type": "error", "code": 20, "text": "key does not exist"}
        if command["type"] == "read":
            return {"value": self.store[key]}
        if self.store[key] != command["from"]:
            return {"type": "error", "code": 22, "text": "precondition failed"}
        self.store[key] = command["to"]
        return {}
