# A replicated counter. Each node sums the additions that it
# receives and gossips all known sums. A read adds them up.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        # Each node's sum, with a version number (changes).
        self.sums = {node: {"changes": 0, "sum": 0} for node in nodes()}
        # The latest request ID from each client.
        self.last: dict[str, int] = {}
        if "state" in disk:
            self.sums[me()], self.last = disk["state"]
        set_timer("gossip", 100)

    def request(self, r: dict) -> None:
        if r["type"] == "add":
            is_duplicate = r["msg_id"] <= self.last.get(r["src"], 0)
            if not is_duplicate:
                self.add(r)
            reply(r)
        else:
            total = sum(entry["sum"] for entry in self.sums.values())
            reply(r, {"value": total})

    def add(self, r: dict) -> None:
        self.last[r["src"]] = r["msg_id"]
        mine = self.sums[me()]
        mine["changes"] += 1
        mine["sum"] += r["delta"]
        write("state", [mine, self.last])
        flush()  # holds the response until the addition is durable

    def timer(self, name: str) -> None:
        for peer in others():
            send(peer, {"type": "sums", "sums": self.sums})
        set_timer("gossip", 100)

    def message(self, m: dict) -> None:
        for node, theirs in m["sums"].items():
            if theirs["changes"] > self.sums[node]["changes"]:
                self.sums[node] = theirs
