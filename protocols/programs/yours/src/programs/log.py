# A Kafka-style log. n1 assigns each message an offset, and the
# other nodes forward requests to n1.
from potholes import *

MAX_MESSAGES = 20  # per log in one poll


class Node:
    def start(self, disk: dict) -> None:
        # self.last has the latest request ID from each client.
        state = disk.get("state", ({}, {}, {}))
        self.logs, self.committed, self.last = state

    def request(self, r: dict) -> None:
        if me() == "n1":
            self.serve(r)
        else:
            send("n1", {"type": "ask", "request": r})

    def message(self, m: dict) -> None:
        self.serve(m["request"])

    def serve(self, r: dict) -> None:
        if r["msg_id"] <= self.last.get(r["src"], 0):
            return
        self.last[r["src"]] = r["msg_id"]
        match r["type"]:
            case "send":
                messages = self.logs.setdefault(r["key"], [])
                messages.append(r["msg"])
                self.persist()
                reply(r, {"offset": len(messages) - 1})
            case "poll":
                reply(r, {"msgs": self.poll(r["offsets"])})
            case "commit_offsets":
                self.committed.update(r["offsets"])
                self.persist()
                reply(r)
            case "list_committed_offsets":
                reply(r, {"offsets": self.committed})

    def persist(self) -> None:
        # With one key, a crash cannot leave the state half updated.
        write("state", [self.logs, self.committed, self.last])
        flush()

    def poll(self, offsets: dict[str, int]) -> dict[str, list]:
        """Return each log's (offset, message) pairs from its offset on."""
        found = {}
        for key, first in offsets.items():
            messages = self.logs.get(key, [])[first : first + MAX_MESSAGES]
            found[key] = list(enumerate(messages, first))
        return found
