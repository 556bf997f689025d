# The ABD register. Reads and writes both query a
# majority, and then store on a majority.
from potholes import *
from textbook import pothole

EMPTY = {"tag": [0, "", 0], "value": None}


class Node:
    def start(self, disk: dict) -> None:
        self.registers: dict[str, dict] = dict(disk)
        self.ops: dict[str, dict] = {}  # by client

    # The coordinator of a client's request, r.

    def request(self, r: dict) -> None:
        self.begin_phase(r, "query", EMPTY)

    def after_query(self, r: dict, copies: list[dict]) -> None:
        newest = max(copies, key=lambda copy: copy["tag"])
        if r["type"] == "write":
            # The client and its request ID break ties.
            tag = [newest["tag"][0] + 1, r["src"], r["msg_id"]]
            self.begin_phase(r, "store", {"tag": tag, "value": r["value"]})
        elif pothole("no_write_back"):
            self.respond(r, newest)
        else:
            self.begin_phase(r, "store", newest)

    def respond(self, r: dict, copy: dict) -> None:
        reply(r, {"value": copy["value"]} if r["type"] == "read" else {})

    def begin_phase(self, r: dict, phase: str, copy: dict) -> None:
        id = [r["src"], r["msg_id"], phase]
        if r["src"] in self.ops and self.ops[r["src"]]["id"] > id:
            return  # the client has moved on
        self.ops[r["src"]] = {"id": id, "r": r, "copy": copy, "acks": {}}
        for node in nodes():
            send(node, {"type": phase, "id": id, "key": str(r["key"]), "copy": copy})

    def count_ack(self, m: dict) -> None:
        client, _, phase = m["id"]
        op = self.ops.get(client)
        if op is None or op["id"] != m["id"]:
            return  # that phase is over
        op["acks"][m["src"]] = m["copy"]
        if len(op["acks"]) > len(nodes()) // 2:
            del self.ops[client]
            if phase == "query":
                self.after_query(op["r"], list(op["acks"].values()))
            else:
                self.respond(op["r"], op["copy"])

    # The replica.

    def message(self, m: dict) -> None:
        if m["type"] == "ack":
            return self.count_ack(m)
        copy = self.registers.get(m["key"], EMPTY)
        if m["type"] == "store" and m["copy"]["tag"] > copy["tag"]:
            copy = self.registers[m["key"]] = m["copy"]
            write(m["key"], copy)
            flush()
        send(m["src"], {"type": "ack", "id": m["id"], "copy": copy})


DRAW = [{
    "table": "registers",
    "text": "{value}, tag {tag}",
    "title": "Each replica's copy",
    "note": "A tag is a counter, the writer and its request ID.",
}]
