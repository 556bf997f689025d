# A grow-only set. Clients add elements at any node, and each node
# resends an element until every peer has acknowledged it. Merging
# is idempotent, so duplicates do no harm.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        self.seen: set[int] = set(disk.values())
        self.unacknowledged = {peer: set(self.seen) for peer in others()}
        set_timer("gossip", 300)

    def request(self, r: dict) -> None:
        if r["type"] == "add":
            self.merge({r["element"]})
            reply(r)
        else:
            reply(r, {"value": sorted(self.seen)})

    def merge(self, elements: set[int]) -> None:
        if new := elements - self.seen:
            self.seen |= new
            for peer in others():
                self.unacknowledged[peer] |= new
            for element in new:
                write(str(element), element)
            flush()

    def timer(self, name: str) -> None:
        for peer, elements in self.unacknowledged.items():
            if elements:
                send(peer, {"type": "set", "elements": sorted(elements)})
        set_timer("gossip", 300)

    def message(self, m: dict) -> None:
        if m["type"] == "set":
            self.merge(set(m["elements"]))
            send(m["src"], {"type": "ack", "elements": m["elements"]})
        else:
            self.unacknowledged[m["src"]] -= set(m["elements"])
