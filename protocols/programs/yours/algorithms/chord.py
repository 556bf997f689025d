# Chord: a key belongs to its successor on the ring.
# Nodes refer to each other by their positions.
from potholes import *
from textbook import pothole

BITS, SIZE, LIST_LENGTH = 6, 64, 3
RING = [1, 8, 14, 21, 32, 42, 51, 56]
NAME = {id: f"n{i + 1}" for i, id in enumerate(RING)}


def between(a: int, x: int, b: int) -> bool:
    """Is x strictly between a and b, clockwise?"""
    return a < x < b if a < b else x > a or x < b


async def call(node: int, type: str, **body) -> dict | None:
    try:
        return await rpc(NAME[node], {"type": type, **body}, 100)
    except TimeoutError:
        return None  # the node has failed


class Node:
    async def start(self, disk: dict) -> None:
        i = nodes().index(me())
        self.id, peers = RING[i], RING[i + 1:] + RING[:i]
        self.predecessor: int | None = None
        self.successor: int | None = None
        self.fingers = [self.id] * BITS
        if now() == 0:  # the founders form a ring
            self.follow(peers)
        while self.successor is None:  # others join it
            peers = peers[1:] + peers[:1]
            if path := await self.find(self.id, peers[0], [self.id]):
                await self.adopt(path[-1])
        spawn(self.fix_fingers())
        while True:
            await sleep(300)
            await self.stabilise()

    async def stabilise(self) -> None:
        while not (state := await self.adopt(self.successor)):
            if not self.backups or pothole("one_successor"):
                return
            self.follow(self.backups)
        x = state["predecessor"]
        if x is not None and between(self.id, x, self.successor):
            await self.adopt(x)
        send(NAME[self.successor], {"type": "notify", "id": self.id})

    # Makes a node the successor, if it responds.
    async def adopt(self, node: int) -> dict | None:
        if state := await call(node, "neighbours"):
            self.follow([node] + state["successors"])
        return state

    def follow(self, successors: list[int]) -> None:
        self.successor, *self.backups = successors[:LIST_LENGTH]

    async def fix_fingers(self) -> None:
        while True:
            for i in range(BITS):
                await sleep(300)
                if path := await self.find(self.id + 2**i, self.id, []):
                    self.fingers[i] = path[-1]

    # Returns the nodes asked, and then the key's owner.
    async def find(self, key: int, first: int, dead: list) -> list[int]:
        path, key = [first], key % SIZE
        while path:
            hop = (self.route(key, dead) if path[-1] == self.id else
                   await call(path[-1], "route", key=key, dead=dead))
            if not hop:
                dead.append(path.pop())
                continue
            path.append(hop["next"])
            if not between(path[-2], path[-1], key) or path[-2] == path[-1]:
                break  # this hop reached or passed the key
        return path

    # The closest finger before the key, or else the successor.
    def route(self, key: int, dead: list) -> dict | None:
        successors = [n for n in [self.successor] + self.backups if n not in dead]
        closer = [n for n in self.fingers if n not in dead and between(self.id, n, key)]
        if successors and between(self.id, successors[0], key) and closer:
            return {"next": closer[-1]}
        return {"next": successors[0]} if successors else None

    async def message(self, m: dict) -> None:
        if self.successor is None:
            return  # not a member yet
        if m["type"] == "neighbours":
            reply(m, {"predecessor": self.predecessor,
                      "successors": [self.successor] + self.backups})
        elif m["type"] == "route":
            if hop := self.route(m["key"], m["dead"]):
                reply(m, hop)
        elif (old := self.predecessor) != m["id"]:  # notify
            if (old is None or between(old, m["id"], self.id)
                    or not await call(old, "neighbours")):
                self.predecessor = m["id"]

    async def request(self, r: dict) -> None:
        if not isinstance(r["key"], int):
            fail(r, 12, "the key must be an integer")
        elif self.successor and (path := await self.find(r["key"], self.id, [])):
            log("path", "-".join(map(str, path)))
            reply(r, {"owner": NAME[path[-1]]})


DRAW = [
    {"ring": "successor", "links": "fingers", "route": "path",
     "positions": [str(id) for id in RING], "title": "The ring"},
    {"log": "fingers", "title": "Finger tables"},
    {"table": ["predecessor", "successor", "backups"], "title": "Neighbours"},
]
