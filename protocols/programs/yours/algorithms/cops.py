# COPS: causal+ consistency across two datacentres.
# Each has one shard for keys a-m, and one for n-z.
from potholes import *
from textbook import pothole

EAST, WEST = ["n1", "n2"], ["n3", "n4"]
EMPTY = {"value": None, "version": 0}


def owner(key: str, is_local: bool = True) -> str:
    shards = EAST if (me() in EAST) == is_local else WEST
    return shards[0 if key < "n" else 1]


class Node:
    def start(self, disk: dict) -> None:
        self.store: dict[str, dict] = {}
        self.clock = 0  # a Lamport clock
        self.contexts: dict[str, set] = {}  # by client
        self.outbox: dict[int, dict] = {}  # by version
        self.pending: dict[int, dict] = {}  # not visible yet
        self.committed: set[int] = set()  # in this datacentre
        self.checks: dict[int, str] = {}  # yet to be answered
        set_timer("retry", 400)

    # The client library.

    async def request(self, r: dict) -> None:
        key = str(r["key"])
        context = self.contexts.setdefault(r["src"], set())
        try:
            if r["type"] == "get":
                item = await rpc(owner(key), {"type": "lookup", "key": key})
                if item["version"] and not pothole("untracked_reads"):
                    context.add((key, item["version"]))
                reply(r, {"value": item["value"]})
            else:
                deps = sorted(context)
                put = {"key": key, "value": r["value"], "deps": deps}
                item = await rpc(owner(key), put | {"type": "put_after"})
                # The put now stands for its dependencies.
                context.difference_update(deps)
                context.add((key, item["version"]))
                reply(r)
        except TimeoutError:
            pass  # a put may still take effect

    # The shards.

    def message(self, m: dict) -> None:
        match m["type"]:
            case "lookup":
                reply(m, self.store.get(m["key"], EMPTY))
            case "put_after":
                self.clock = max([self.clock] + [v // 10 for _, v in m["deps"]]) + 1
                version = self.clock * 10 + int(me()[1])
                put = {"type": "replicate", "key": m["key"], "value": m["value"],
                       "deps": m["deps"], "version": version}
                self.commit(put)
                reply(m, {"version": version})
                self.outbox[version] = put
                send(owner(m["key"], is_local=False), put)
            case "replicate":
                send(m["src"], {"type": "ack", "version": m["version"]})
                self.pending[m["version"]] = m
                self.check_dependencies(m)
            case "ack":
                self.outbox.pop(m["version"], None)
            case "dep_check":
                self.checks[m["version"]] = m["src"]
            case "dep_ok":
                self.committed.add(m["version"])
        for version in sorted(self.pending):
            if not self.missing(self.pending[version]) or pothole("no_dep_check"):
                self.commit(self.pending.pop(version))
        for version in [v for v in self.checks if v in self.committed]:
            send(self.checks.pop(version), {"type": "dep_ok", "version": version})

    def missing(self, put: dict) -> list[tuple[str, int]]:
        return [(key, v) for key, v in put["deps"] if v not in self.committed]

    def check_dependencies(self, put: dict) -> None:
        for key, version in self.missing(put):
            if owner(key) != me():
                send(owner(key), {"type": "dep_check", "version": version})

    def commit(self, put: dict) -> None:
        key, version = put["key"], put["version"]
        self.committed.add(version)
        self.clock = max(self.clock, version // 10)
        if version > self.store.get(key, EMPTY)["version"]:  # last writer wins
            self.store[key] = {"value": put["value"], "version": version}

    def timer(self, name: str) -> None:
        set_timer("retry", 400)
        for put in self.outbox.values():
            send(owner(put["key"], is_local=False), put)
        for put in self.pending.values():
            self.check_dependencies(put)


DRAW = [
    {"table": "store", "text": "{value} (v{version})", "title": "Visible values", "note": "A version is a Lamport timestamp followed by a node number."},
    {"table": "pending", "columns": ["key", "value", "deps"], "title": "Puts that wait for a dependency"},
]
