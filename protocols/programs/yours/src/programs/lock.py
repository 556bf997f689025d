# A central lock service. n1 stores the current holder on disk,
# and the other nodes forward requests to n1.
from potholes import *


class Node:
    def start(self, disk: dict) -> None:
        # self.last has the latest request ID from each client.
        self.holder, self.last = disk.get("state", (None, {}))

    def request(self, r: dict) -> None:
        if me() == "n1":
            self.serve(r)
        else:
            send("n1", {"type": "ask", "request": r})

    def message(self, m: dict) -> None:
        self.serve(m["request"])

    def serve(self, r: dict) -> None:
        client = r["src"]
        if r["msg_id"] <= self.last.get(client, 0):
            return
        self.last[client] = r["msg_id"]
        if self.holder in (None, client):
            self.holder = client if r["type"] == "acquire" else None
        write("state", [self.holder, self.last])
        flush()
        if r["type"] == "acquire" and self.holder != client:
            fail(r, 11, f"{self.holder} holds the lock")
        else:
            reply(r)
