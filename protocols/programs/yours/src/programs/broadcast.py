# Broadcast by gossip. Each node resends a value until its peers
# acknowledge it, so the value survives message loss and crashes.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        self.seen: set[int] = set(disk.values())
        # The values that each peer has not acknowledged yet.
        self.owed = {peer: set(self.seen) for peer in others()}
        set_timer("gossip", 100)

    def request(self, r: dict) -> None:
        if r["type"] == "broadcast":
            self.learn(r["message"])
            reply(r)
        else:
            reply(r, {"messages": sorted(self.seen)})

    def learn(self, value: int) -> None:
        if value not in self.seen:
            self.seen.add(value)
            for values in self.owed.values():
                values.add(value)
            write(str(value), value)
            flush()

    def timer(self, name: str) -> None:
        for peer, values in self.owed.items():
            if values:
                send(peer, {"type": "gossip", "values": sorted(values)})
        set_timer("gossip", 100)

    def message(self, m: dict) -> None:
        if m["type"] == "gossip":
            for value in m["values"]:
                self.learn(value)
            send(m["src"], {"type": "ack", "values": m["values"]})
        else:
            self.owed[m["src"]] -= set(m["values"])
