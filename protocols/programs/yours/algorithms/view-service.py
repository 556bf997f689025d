# Primary-backup replication. The view service, n1,
# decides which servers are primary and backup.
from potholes import *
from textbook import pothole

PING, DEAD = 100, 500  # ms


class Node:
    def start(self, disk: dict) -> None:
        self.view, self.primary, self.backup = 0, "", ""
        self.acked = 0  # the last view that is ready
        if me() == "n1":
            self.heard: dict[str, int] = {}
        else:
            # A server restarts empty, with a new name.
            boot = disk.get("boot", 0) + 1
            write("boot", boot)
            flush()
            self.name = f"{me()}.{boot}" if boot > 1 else me()
            self.data: dict[str, int] = {}
            self.applied = 0
            self.queue: list[dict] = []
        set_timer("tick", PING)

    def timer(self, name: str) -> None:
        set_timer("tick", PING)
        if me() == "n1":
            return self.choose_view()
        send("n1", {"type": "ping", "name": self.name, "acked": self.acked})
        self.replicate()

    def message(self, m: dict) -> None:
        getattr(self, "on_" + m["type"])(m)

    # The view service.

    def on_ping(self, m: dict) -> None:
        self.heard[m["name"]] = now()
        if m["name"] == self.primary:
            self.acked = max(self.acked, m["acked"])
        send(m["src"], {"type": "view", "view": [self.view, self.primary, self.backup]})

    def choose_view(self) -> None:
        alive = sorted(s for s, at in self.heard.items() if now() - at < DEAD)
        kept = [s for s in (self.primary, self.backup) if s in alive]
        if self.view > 0 and not kept:
            return  # no live server has the data
        pair = (kept + [s for s in alive if s not in kept] + ["", ""])[:2]
        if pair != [self.primary, self.backup]:
            if self.acked == self.view or pothole("no_view_ack"):
                self.view += 1
                self.primary, self.backup = pair

    # The servers.

    def on_view(self, m: dict) -> None:
        if m["view"][0] > self.view:
            self.view, self.primary, self.backup = m["view"]
            roles = {self.primary: "primary", self.backup: "backup"}
            self.role = roles.get(self.name, "idle")
            if self.role != "primary":
                self.queue = []
            elif not self.backup:
                self.acked = self.view

    def request(self, r: dict) -> None:
        if self.primary:
            send(self.primary[:2], {"type": "relay", "r": r})

    def on_relay(self, m: dict) -> None:
        if self.name == self.primary:
            if m["r"]["type"] == "read" and pothole("local_reads"):
                return reply(m["r"], {"value": self.data.get(str(m["r"]["key"]))})
            self.queue.append(m["r"])
            self.replicate()

    def replicate(self) -> None:
        while self.queue and not self.backup:
            reply(self.queue[0], self.apply(self.queue.pop(0)))
        m = {"view": self.view, "applied": self.applied}
        if self.name == self.primary and self.acked < self.view:
            send(self.backup[:2], m | {"type": "transfer", "data": self.data})
        elif self.queue:
            send(self.backup[:2], m | {"type": "forward", "r": self.queue[0]})

    def on_forward(self, m: dict) -> None:
        if m["view"] != self.view or self.name != self.backup:
            return  # the sender may have been replaced
        if m["type"] == "transfer" and self.acked < self.view:
            self.data, self.applied, self.acked = m["data"], m["applied"], self.view
        elif m["type"] == "forward" and m["applied"] == self.applied:
            self.apply(m["r"])
        send(m["src"], {"type": "ack", "view": self.view, "applied": self.applied})

    on_transfer = on_forward

    def on_ack(self, m: dict) -> None:
        if m["view"] == self.view and self.name == self.primary:
            self.acked = self.view
            if m["applied"] > self.applied:
                reply(self.queue[0], self.apply(self.queue.pop(0)))
                self.replicate()

    def apply(self, r: dict) -> dict:
        self.applied += 1
        if r["type"] == "read":
            return {"value": self.data.get(str(r["key"]))}
        self.data[str(r["key"])] = r["value"]
        return {}


DRAW = [{"table": ["view", "primary", "backup", "acked", "data"], "title": "Each node's view"}]
