# Unique IDs without coordination. An ID combines the node's
# name, its incarnation number and a counter.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        # A crash resets the counter, so the node stores a new
        # incarnation number each time it starts.
        self.incarnation: int = disk.get("incarnation", 0) + 1
        self.count = 0
        write("incarnation", self.incarnation)
        flush()

    def request(self, r: dict) -> None:
        self.count += 1
        reply(r, {"id": f"{me()}-{self.incarnation}-{self.count}"})
