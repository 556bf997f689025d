# Bayou books a meeting room. Any replica accepts a
# write, and the primary fixes the final order.
from potholes import *
from textbook import pothole

PRIMARY = "n1"


def execute(calendar: dict, writes: list[dict]) -> dict:
    for w in writes:
        # The dependency check: is the slot free?
        # The merge procedure: try the alternative.
        for slot in w["slots"]:
            if slot not in calendar:
                calendar[slot] = w["meeting"]
                break
    return calendar


def write_id(w: dict) -> tuple[int, str]:
    return (w["time"], w["node"])


class Node:
    def start(self, disk: dict) -> None:
        self.role = "primary" if me() == PRIMARY else "replica"
        # The first `csn` writes in the log are committed.
        self.log, self.csn, self.vector = disk.get("state", ([], 0, {}))
        self.calendar = execute({}, self.log)
        self.round = 0
        set_timer("sync", 300)

    def learn(self, commits: list[dict], writes: list[dict]) -> None:
        new = [w for w in commits + writes if w["time"] > self.vector.get(w["node"], 0)]
        if not new and not commits:
            return
        for w in new:
            self.vector[w["node"]] = w["time"]
        old = self.log
        tentative = [w for w in old[self.csn :] + new if w not in commits]
        self.log = old[: self.csn] + commits + sorted(tentative, key=write_id)
        self.csn = len(self.log) if me() == PRIMARY else self.csn + len(commits)
        if self.log == old + new or pothole("no_rollback"):
            execute(self.calendar, new)
        else:  # roll back, and replay in the new order
            self.calendar = execute({}, self.log)
        write("state", (self.log, self.csn, self.vector))
        flush()

    def request(self, r: dict) -> None:
        if r["type"] == "book":
            # Later than every write that this node has seen.
            time = max([wall_clock(), 0, *self.vector.values()]) + 1
            slots = [str(r["slot"]), str(r["alternative"])]
            booking = {"meeting": r["meeting"], "slots": slots}
            self.learn([], [booking | {"time": time, "node": me()}])
            reply(r)
        else:
            is_early = self.csn < len(self.log) and pothole("tentative_as_final")
            stable = self.log if is_early else self.log[: self.csn]
            reply(r, {"calendar": self.calendar, "committed": execute({}, stable)})

    # Anti-entropy, with one peer at a time.

    def timer(self, name: str) -> None:
        set_timer("sync", 300)
        self.round += 1
        peer = others()[self.round % len(others())]
        send(peer, {"type": "pull", "csn": self.csn, "vector": self.vector})

    def message(self, m: dict) -> None:
        if m["type"] == "pull":
            commits = self.log[m["csn"] : self.csn]
            writes = [w for w in self.log[self.csn :]
                      if w["time"] > m["vector"].get(w["node"], 0)]
            if commits or writes:
                send(m["src"], {"type": "writes", "csn": m["csn"],
                                "commits": commits, "writes": writes})
        else:
            self.learn(m["commits"][self.csn - m["csn"] :], m["writes"])


DRAW = [
    {"table": "calendar", "title": "Each replica's calendar, by slot"},
    {"log": "log", "text": "meeting", "commit": "csn", "title": "Write logs", "note": "Dashed writes are tentative."},
]
