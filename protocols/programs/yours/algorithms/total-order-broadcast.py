# The ISIS algorithm: every node proposes a sequence
# number for a message, and the highest one wins.
from potholes import *
from textbook import pothole


class Node:
    def start(self, disk: dict) -> None:
        self.count = 0  # of this node's broadcasts
        self.highest = 0  # proposed or agreed
        self.proposals: dict[str, list] = {}  # by ID
        self.queue: list[dict] = []  # held back
        self.delivered: list[str] = []

    def deliver_ready(self) -> None:
        self.queue.sort(key=lambda entry: entry["number"])
        for entry in list(self.queue):
            if entry["state"] == "agreed":
                is_first = entry is self.queue[0]
                if is_first or pothole("skip_queue"):
                    self.deliver(entry)

    def deliver(self, entry: dict) -> None:
        self.queue.remove(entry)
        self.delivered.append(entry["text"])
        log("deliver", entry["id"], entry["text"])

    def request(self, r: dict) -> None:
        self.count += 1
        id = f"{me()}.{self.count}"
        log("broadcast", id, r["text"])
        self.proposals[id] = []
        for node in nodes():
            send(node, {"type": "data", "id": id, "text": r["text"]})
        reply(r)

    def message(self, m: dict) -> None:
        if m["type"] == "data":
            self.propose(m["src"], m["id"], m["text"])
        elif m["type"] == "proposed":
            self.collect(m["id"], m["number"])
        else:
            self.agree(m["id"], m["number"])

    def propose(self, sender: str, id: str, text: str) -> None:
        self.highest += 1
        number = [self.highest, me()]  # the ID breaks ties
        self.queue.append({"id": id, "text": text,
                           "number": number, "state": "proposed"})
        send(sender, {"type": "proposed", "id": id, "number": number})

    def collect(self, id: str, number: list) -> None:
        self.proposals[id].append(number)
        if len(self.proposals[id]) == len(nodes()):
            number = max(self.proposals.pop(id))
            for node in nodes():
                send(node, {"type": "agreed", "id": id, "number": number})

    def agree(self, id: str, number: list) -> None:
        self.highest = max(self.highest, number[0])
        for entry in self.queue:
            if entry["id"] == id:
                entry.update(number=number, state="agreed")
        self.deliver_ready()


DRAW = [
    {"log": "delivered", "title": "Delivered messages"},
    {"log": "queue", "text": "{text} {number} {state}",
     "colour": "state", "title": "Hold-back queues"},
]
