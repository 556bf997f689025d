# Gossip: rumours spread an update quickly, and
# anti-entropy reaches the nodes that they miss.
import random

from potholes import *
from textbook import pothole, setting

RUMOUR_INTERVAL = 100  # ms
EXCHANGE_INTERVAL = 400


class Node:
    def start(self, disk: dict) -> None:
        self.versions: dict[str, int] = {}  # by file
        self.hot: dict[str, int] = {}  # wasted pushes
        self.merge(disk)
        self.partners = others()
        random.shuffle(self.partners)
        set_timer("exchange", EXCHANGE_INTERVAL)

    def message(self, m: dict) -> None:
        if m["type"] == "rumour":
            if not self.hear(m["file"], m["version"]):
                send(m["src"], {"type": "known", "file": m["file"]})
        elif m["type"] == "known" and m["file"] in self.hot:
            self.hot[m["file"]] += 1
            if self.hot[m["file"]] >= setting("stop_after"):
                del self.hot[m["file"]]  # loses interest
        elif m["type"] == "compare":
            self.merge(m["versions"])  # push
            if self.versions != m["versions"]:  # pull
                send(m["src"], {"type": "repair", "versions": self.versions})
        elif m["type"] == "repair":
            self.merge(m["versions"])

    def timer(self, name: str) -> None:
        if name == "exchange":
            set_timer("exchange", EXCHANGE_INTERVAL)
            if not pothole("rumours_only"):
                self.exchange()
        elif self.hot:
            set_timer("spread", RUMOUR_INTERVAL)
            for file in self.hot:
                send(random.choice(others()), {
                    "type": "rumour", "file": file,
                    "version": self.versions[file]})

    def exchange(self) -> None:
        partner = self.partners.pop(0)
        self.partners.append(partner)
        send(partner, {"type": "compare", "versions": self.versions})

    def request(self, r: dict) -> None:
        if not isinstance(r["version"], int):
            return fail(r, 12, "the version must be an integer")
        self.hear(str(r["file"]), r["version"])
        reply(r)

    # Starts to spread an update, if it is news.
    def hear(self, file: str, version: int) -> bool:
        if version <= self.versions.get(file, 0):
            return False
        self.merge({file: version})
        if not self.hot:
            set_timer("spread", RUMOUR_INTERVAL)
        self.hot[file] = 0
        return True

    def merge(self, versions: dict[str, int]) -> None:
        for file, version in versions.items():
            if version > self.versions.get(file, 0):
                self.versions[file] = version
                write(file, version)
                flush()
                log("has", file, version)


DRAW = [
    {"table": "versions", "title": "Each node's versions"},
    {"table": "hot", "title": "Hot rumours",
     "note": "A number counts the pushes that were not news."},
]
