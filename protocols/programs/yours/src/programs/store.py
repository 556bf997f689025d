# Transactions on lists or registers. n1 runs each transaction
# atomically, and the other nodes forward requests to n1.
from copy import copy

from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        # self.last has the latest request ID from each client.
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
        results = []
        for op, key, value in r["txn"]:
            if op == "append":
                self.values.setdefault(str(key), []).append(value)
            elif op == "w":
                self.values[str(key)] = value
            else:
                # A later append must not change what was read.
                value = copy(self.values.get(str(key)))
            results.append([op, key, value])
        # With one key, a crash cannot leave the state half updated.
        write("state", [self.values, self.last])
        flush()
        reply(r, {"txn": results})
