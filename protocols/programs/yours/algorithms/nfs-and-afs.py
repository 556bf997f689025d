# Client caching. An NFS client polls the server, n1.
# An AFS client waits for the server to call back.
from potholes import *
from textbook import pothole, setting

EMPTY = {"version": 0, "text": None}
CALLBACK_LIFETIME = 60_000  # ms


class Node:
    def start(self, disk: dict) -> None:
        if me() == "n1":
            self.files: dict[str, dict] = dict(disk)
            self.callbacks: dict[str, set[str]] = {}  # AFS only
            self.locked: set[str] = set()
        else:
            self.cache: dict[str, dict] = {}
            self.trusted_until: dict[str, int] = {}
            self.breaks: dict[str, int] = {}  # how many so far

    # The server.

    async def store(self, name: str, text: str, writer: str) -> None:
        while name in self.locked:
            await sleep(20)
        self.locked.add(name)
        version = self.files.get(name, EMPTY)["version"] + 1
        self.files[name] = {"version": version, "text": text}
        write(name, self.files[name])
        flush()
        holders = self.callbacks.pop(name, set()) - {writer}
        await self.break_callbacks(name, sorted(holders))
        self.locked.remove(name)

    async def break_callbacks(self, name: str, holders: list[str]) -> None:
        calls = [rpc(h, {"type": "break", "file": name}, 600) for h in holders]
        # Give up on a workstation that does not answer.
        await gather(*calls, return_exceptions=True)

    async def message(self, m: dict) -> None:
        name = m["file"]
        if m["type"] == "break":
            self.invalidate(name)
            return reply(m)
        if m["type"] == "store":
            await self.store(name, m["text"], m["src"])
        if setting("cache") == "afs":
            self.callbacks.setdefault(name, set()).add(m["src"])
        file = self.files.get(name, EMPTY)
        reply(m, {"version": file["version"]} if m["type"] == "getattr" else file)

    # The workstations.

    def invalidate(self, name: str) -> None:
        self.trusted_until.pop(name, None)
        self.breaks[name] = self.breaks.get(name, 0) + 1

    async def request(self, r: dict) -> None:
        if me() == "n1":
            return fail(r, 11, "not a workstation")
        name = str(r["file"])
        try:
            if r["type"] == "save":  # open, write, close
                self.invalidate(name)
                await self.call(name, {"type": "store", "text": r["text"]})
                return reply(r)
            if now() >= self.trusted_until.get(name, 0):
                type = "getattr" if name in self.cache else "fetch"
                await self.call(name, {"type": type})
            reply(r, {"text": self.cache[name]["text"]})
        except TimeoutError:
            pass  # a save may still take effect

    async def call(self, name: str, body: dict) -> None:
        lifetime = setting("attribute_timeout")
        if setting("cache") == "afs":
            lifetime = CALLBACK_LIFETIME
        until, breaks = now() + lifetime, self.breaks.get(name)
        file = await rpc("n1", body | {"file": name}, 3000)
        if name not in self.cache or file["version"] > self.cache[name]["version"]:
            if body["type"] == "getattr":  # the copy is stale
                return await self.call(name, {"type": "fetch"})
            self.cache[name] = {"version": file["version"], "text": file["text"]}
        # A break may have overtaken this response.
        if self.breaks.get(name) == breaks or pothole("callback_race"):
            self.trusted_until[name] = until


DRAW = [
    {"table": "files|cache", "text": "{text} (v{version})", "title": "The server's files and the cached copies"},
    {"table": "callbacks", "title": "Whom the AFS server will call back"},
]
