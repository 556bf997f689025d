# Optimistic concurrency control: a transaction runs
# without locks, and is validated when it commits.
from potholes import *
from textbook import pothole

DATABASE = "n1"


class Node:
    def start(self, disk: dict) -> None:
        if me() == DATABASE:
            self.data: dict[str, int] = {}
            # The writes of each committed transaction.
            self.commits: list[dict] = []
            for writes in disk.get("commits", []):
                self.apply(writes)

    # The database: validation and the write phase.

    def is_valid(self, start: int, reads: list, writes: dict) -> bool:
        for committed in self.commits[start:]:
            for key in committed:
                if key in reads:
                    if key in writes or not pothole("writes_only"):
                        return False
        return True

    def message(self, m: dict) -> None:
        if m["type"] == "begin":
            reply(m, {"start": len(self.commits)})
        elif m["type"] == "get":
            reply(m, {"value": self.data.get(m["key"])})
        elif self.is_valid(m["start"], m["reads"], m["writes"]):
            if m["writes"]:
                self.apply(m["writes"])
                disk_append("commits", m["writes"])
                flush()
            reply(m)
        else:
            fail(m, 30, "validation failed")

    def apply(self, writes: dict) -> None:
        self.commits.append(writes)
        self.data.update(writes)

    # An application server: the read phase.

    async def request(self, r: dict) -> None:
        try:
            reply(r, {"txn": await self.run(r["txn"])})
        except RpcError as error:
            fail(r, error.code, error.text)
        except TimeoutError:
            pass  # it may or may not have committed

    async def run(self, steps: list) -> list:
        start = (await rpc(DATABASE, {"type": "begin"}))["start"]
        reads: list[str] = []
        writes: dict[str, int] = {}  # private until commit
        # The picture shows the latest transaction.
        self.began_at, self.reads, self.writes = start, reads, writes
        for step in steps:  # [action, key, value]
            key = str(step[1])
            if step[0] == "w":
                writes[key] = step[2]
            elif key in writes:
                step[2] = writes[key]
            else:
                reads.append(key)
                got = await rpc(DATABASE, {"type": "get", "key": key})
                step[2] = got["value"]
        await rpc(DATABASE, {"type": "commit", "start": start,
                             "reads": reads, "writes": writes})
        return steps


DRAW = [
    {"table": "data|writes", "title": "Data and private writes",
     "note": "n1 has the committed values."},
    {"table": ["began_at", "reads"], "title": "Read sets"},
]
