# A key-value store that is linearizable because n1 holds the
# only copy. The other nodes forward requests to n1.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        # self.last has the latest request ID from each client,
        # so that a duplicated request is applied only once.
        self.values, self.last = disk.get("state", ({}, {}))

    def request(self, r: dict) -> None:
        if me() == "n1":
            self.serve(r)
        else:
            send("n1", {"type": "ask", "request": r})

    def message(self, m: dict) -> None:
        self.serve(m["request"])

    def serve(self, r: dict) -> None:
        if r["msg_id"] <= self.last.get(r["src"], 0):
            return
        self.last[r["src"]] = r["msg_id"]
        key = str(r["key"])  # keys on disk must be strings
        value = self.values.get(key)
        if r["type"] == "read":
            reply(r, {"value": value})
        elif r["type"] == "cas" and value != r["from"]:
            self.persist()  # a duplicate must not succeed later
            fail(r, 22, f"the value is {value}, not {r['from']}")
        else:
            self.values[key] = r["to"] if r["type"] == "cas" else r["value"]
            self.persist()
            reply(r)

    def persist(self) -> None:
        write("state", [self.values, self.last])
        flush()
