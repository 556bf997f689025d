# GFS record append, for a file of one chunk.
from potholes import *
from textbook import pothole

MASTER, SERVERS = "n1", ["n2", "n3", "n4"]
LEASE = 1500  # ms


async def ask(peers: list[str], body: dict, ms: int = 300) -> dict:
    """Returns the successful responses, by peer."""
    calls = [rpc(p, body, ms) for p in peers]
    results = await gather(*calls, return_exceptions=True)
    return {p: r for p, r in zip(peers, results) if isinstance(r, dict)}


class Node:
    async def start(self, disk: dict) -> None:
        self.replicas: list[str] = []  # the primary is first
        if me() in SERVERS:
            self.version, self.chunk = disk.get("chunk", (0, []))
            self.expiry = 0
        elif me() == MASTER:
            self.version, self.expiry, self.replicas = 0, 0, SERVERS
            self.is_ready = False
            while True:
                await self.manage_lease()
                await sleep(250)

    # The client library, on n5 and n6.

    async def request(self, r: dict) -> None:
        if me() in [MASTER] + SERVERS:
            return fail(r, 11, "not a GFS client")
        for attempt in range(8):
            if attempt or not self.replicas or r["type"] == "read":
                found = await ask([MASTER], {"type": "locate"})
                if not found:
                    continue
                self.replicas = found[MASTER]["replicas"]
            if r["type"] == "append":
                server = self.replicas[0]
                body = {"type": "order", "record": r["record"]}
            else:  # from the nearest replica
                server = self.replicas[0 if me() == "n5" else -1]
                body = {"type": "fetch"}
            if done := await ask([server], body, 500):
                return reply(r, done[server]["result"])
            await sleep(200)

    # The master.

    async def manage_lease(self) -> None:
        alive = await ask(SERVERS, {"type": "heartbeat"})
        if self.is_ready and set(alive) == set(self.replicas):
            primary, self.expiry = self.replicas[0], now() + LEASE
            send(primary, {"type": "lease", "version": self.version,
                           "replicas": self.replicas,
                           "until": alive[primary]["time"] + LEASE})
        elif now() > self.expiry or pothole("early_lease"):
            self.version += 1
            body = {"type": "version", "version": self.version}
            fresh = [s for s in alive if s in self.replicas or pothole("trust_stale_replicas")]
            fresh = list(await ask(fresh, body))
            self.is_ready = bool(fresh)
            if fresh:
                stale = [s for s in alive if s not in fresh]
                self.replicas = fresh + list(await ask(stale, body | {"clone": fresh[0]}))

    async def message(self, m: dict) -> None:
        match m["type"]:
            case "locate":
                reply(m, {"replicas": self.replicas})
            # The chunkservers.
            case "heartbeat":
                reply(m, {"time": now()})
            case "fetch":
                reply(m, {"result": {"records": self.chunk}})
            case "lease" if m["version"] == self.version and now() < m["until"]:
                self.expiry, self.replicas = m["until"], m["replicas"]
                self.role = "primary"
                log("primary for", self.expiry - now(), "ms")
                set_timer("expiry", self.expiry - now())
            case "version":
                copy = await ask([m["clone"]], {"type": "fetch"}) if "clone" in m else None
                if m["version"] > self.version and copy != {}:
                    if copy:
                        self.chunk = copy[m["clone"]]["result"]["records"]
                    self.version, self.expiry = m["version"], 0
                    self.persist()
                    reply(m)
            case "order" if now() < self.expiry:
                offset, secondaries = len(self.chunk), self.replicas[1:]
                self.put(offset, m["record"])
                body = {"type": "mutate", "version": self.version,
                        "offset": offset, "record": m["record"]}
                if len(await ask(secondaries, body)) < len(secondaries):
                    return fail(m, 13, "a secondary failed")  # nothing is undone
                reply(m, {"result": {"offset": offset}})
            case "mutate" if m["version"] == self.version:
                self.put(m["offset"], m["record"])
                reply(m)

    def timer(self, name: str) -> None:
        self.role = "chunkserver"

    def put(self, offset: int, record: str) -> None:
        self.chunk += ["-"] * (offset + 1 - len(self.chunk))
        self.chunk[offset] = record
        self.persist()

    def persist(self) -> None:
        write("chunk", (self.version, self.chunk))
        flush()


DRAW = [
    {"log": "chunk", "title": "The chunk's replicas", "note": "A dash is a hole. Column 1 is offset 0."},
    {"table": ["version", "replicas"], "title": "Versions and locations"},
]
