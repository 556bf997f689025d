"""A `lin-kv` store that uses every way to wait. n1 holds the only copy, and the other nodes call it."""

import random
from collections import Counter
from dataclasses import asdict, dataclass

from potholes import *


@dataclass
class Session:
    msg_id: int
    response: dict


class Node:
    def start(self, disk):
        saved = disk.get("state", {"values": [], "sessions": {}})
        self.values = dict(saved["values"])
        self.sessions = {client: Session(**fields) for client, fields in saved["sessions"].items()}
        self.pongs = Counter()
        spawn(self.watch_peers())

    async def watch_peers(self):
        while True:
            await sleep(random.uniform(200, 400))
            pings = [rpc(peer, {"type": "ping"}, 150) for peer in others()]
            alive = {pong["src"] for pong in await gather(*pings, return_exceptions=True) if isinstance(pong, dict)}
            self.pongs.update(alive)
            log(alive, f"{random.expovariate(2):.9f}", wall_clock() ** 3 % 1009)

    async def request(self, r):
        try:
            reply(r, await rpc("n1", {"type": r["type"], "request": r}, timeout_ms=800))
        except RpcError as error:
            fail(r, error.code, error.text)
        except TimeoutError:
            pass

    async def message(self, m):
        if m["type"] == "ping":
            return reply(m)
        r = m["request"]
        session = self.sessions.get(r["src"])
        if session is None or session.msg_id < r["msg_id"]:
            session = self.sessions[r["src"]] = Session(r["msg_id"], self.execute(r))
            sessions = {client: asdict(it) for client, it in self.sessions.items()}
            write("state", {"values": list(self.values.items()), "sessions": sessions})
            await flush()
        if session.msg_id == r["msg_id"]:
            reply(m, session.response)

    def execute(self, r):
        match r:
            case {"type": "read", "key": key}:
                return {"value": self.values.get(key)}
            case {"type": "cas", "key": key, "from": old} if self.values.get(key) != old:
                return {"type": "error", "code": 22, "text": "the value differs"}
            case {"key": key, "value": new} | {"key": key, "to": new}:
                self.values[key] = new
                return {}
