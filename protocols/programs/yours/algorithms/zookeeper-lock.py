# ZooKeeper's lock recipe. n1 stands for ZooKeeper.
from potholes import *
from textbook import pothole, setting

PING, SESSION_TIMEOUT = 200, 1000  # ms


class Node:
    def start(self, disk: dict) -> None:
        if me() == "n1":
            self.znodes: dict[str, dict] = {}
            self.heard: dict[str, int] = {}  # by session
            self.expired: set[str] = set()
            self.sequence = 0
        else:
            self.sessions = disk.get("sessions", 0)
            self.open_session()
        set_timer("tick", PING)

    # The recipe, which the application servers run.

    async def lock(self) -> str:
        mine = await self.call("create")  # ephemeral, sequential
        while True:
            children = await self.call("children")
            lower = [z for z in children if z < mine]
            if not lower:
                return mine
            watched = max(lower) if setting("watch") == "predecessor" else min(lower)
            if await self.call("exists", watched) or pothole("ignore_exists"):
                await self.notification(watched)
                if len(lower) > 1 and pothole("no_recheck"):
                    return mine

    async def request(self, r: dict) -> None:
        if me() == "n1":
            return fail(r, 11, "not an application server")
        client, locks = r["src"], self.locks
        try:
            if r["type"] == "enter":
                if client not in locks:
                    locks[client] = spawn(self.lock())
                await locks[client]
            elif client in locks:
                await self.call("delete", await locks.pop(client))
            reply(r)
        except (TimeoutError, RpcError):
            if locks is self.locks:
                self.open_session()  # the old one will expire

    # The client library.

    def open_session(self) -> None:
        self.sessions += 1
        write("sessions", self.sessions)
        flush()
        self.session = f"{me()}.{self.sessions}"
        self.locks: dict = {}  # each client's call of lock()
        self.deleted: set[str] = set()

    async def call(self, type: str, znode: str = "") -> str | list | bool:
        body = {"type": type, "znode": znode, "session": self.session}
        return (await rpc("n1", body))["result"]

    async def notification(self, znode: str) -> None:
        session = self.session
        while znode not in self.deleted:
            await sleep(20)
            if session != self.session:
                raise TimeoutError("session expired")

    def message(self, m: dict) -> None:
        if m["type"] == "notify":
            self.deleted.add(m["znode"])
        elif m["type"] == "expired":
            if m["session"] == self.session:
                self.open_session()
        elif m["session"] in self.expired:  # ZooKeeper, from here on
            send(m["src"], {"type": "expired", "session": m["session"]})
        else:
            self.heard[m["session"]] = now()
            if m["type"] != "ping":
                reply(m, {"result": self.execute(m, m["znode"])})

    def execute(self, m: dict, znode: str) -> str | list | bool:
        if m["type"] == "create":
            self.sequence += 1
            znode = f"lock-{self.sequence:05}"
            self.znodes[znode] = {"session": m["session"], "watchers": []}
            return znode
        if m["type"] == "children":
            return list(self.znodes)
        if m["type"] == "exists" and znode in self.znodes:
            self.znodes[znode]["watchers"].append(m["src"])
        elif znode in self.znodes:  # delete
            for watcher in self.znodes.pop(znode)["watchers"]:
                send(watcher, {"type": "notify", "znode": znode})
        return znode in self.znodes

    def timer(self, name: str) -> None:
        set_timer("tick", PING)
        if me() != "n1":
            return send("n1", {"type": "ping", "session": self.session})
        self.expired |= {s for s, at in self.heard.items() if now() - at > SESSION_TIMEOUT}
        for znode, data in list(self.znodes.items()):
            if data["session"] in self.expired:
                self.execute({"type": "delete"}, znode)


DRAW = [{"table": "znodes", "columns": ["session", "watchers"], "title": "The lock's znodes", "note": "The lowest znode holds the lock."}]
