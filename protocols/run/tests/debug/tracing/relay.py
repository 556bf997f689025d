# n1 stores each write, and passes it to n2. Tests find a line by its comment.

from potholes import *

LIMIT = 100  # limit


class Node:
    def start(self, disk):
        self.limit = LIMIT  # copy limit
        self.last = disk.get("last")  # recover last
        self.journal = disk.get("journal", [])
        self.config = {"inner": {"size": 0}}  # create config
        self.alias = self.config["inner"]
        self.store = {}
        self.copy = None
        self.answer = None
        set_timer("tick", 900)
        set_timer("tick", 50)  # set tick
        set_timer("other", 2000)

    def timer(self, name):
        self.fired = name  # note timer
        self.pair = {"first": 1}  # replace pair
        self.pair["second"] = 2

    async def request(self, r):
        if r["type"] == "write":  # is write
            self.apply(r["key"], r["value"])  # call apply
            reply(r)  # acknowledge
        elif r["type"] == "cas":
            number = r["to"]  # before await
            response = await rpc("n2", {"type": "double", "number": number})  # call n2
            await self.rest()
            self.answer = response["doubled"] + number  # after await
            await rpc("lin-kv", {"type": "write", "key": 0, "value": number})
            self.stored = (await rpc("lin-kv", {"type": "read", "key": 0}))["value"]  # ask service
            reply(r)
        elif r["key"] in self.store:  # has key
            reply(r, {"value": self.store[r["key"]]})  # reply value
        else:
            fail(r, 20, "no such key")  # reply error

    async def rest(self):
        for _ in range(2):
            await sleep(5)  # sleep

    def apply(self, key, value):
        self.store[key] = value  # store
        self.alias["size"] = len(self.store)  # through alias
        if value > self.limit:  # over limit
            self.limit = value  # raise limit
        write("last", value)  # write last
        disk_append("journal", {"value": value})  # append
        flush()
        send("n2", {"type": "copy", "value": 0})
        body = {"type": "copy", "value": value}  # build body
        send("n2", body)  # send copy

    def message(self, m):
        if m["type"] == "double":
            reply(m, {"doubled": 2 * m["number"]})  # double
        elif m["value"]:
            self.copy = m["value"]  # keep copy

# A test follows a value through the condition that max() would hide.
# ruff: noqa: PLR1730
