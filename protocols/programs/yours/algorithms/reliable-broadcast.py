# Eager reliable broadcast: a node relays each
# message the first time that it sees it.
from potholes import *
from textbook import pothole

SEND_TIME = 50  # ms, so a crash can split a broadcast


class Node:
    def start(self, disk: dict) -> None:
        self.count = 0  # of this node's broadcasts
        self.seen: set[str] = set()  # message IDs
        self.delivered: list[str] = []

    async def request(self, r: dict) -> None:
        self.count += 1
        id = f"{me()}.{self.count}"
        log("broadcast", id, r["text"])
        self.deliver(id, r["text"])
        await self.send_to_all(id, r["text"])
        reply(r)

    async def message(self, m: dict) -> None:
        if m["id"] in self.seen:
            return
        self.deliver(m["id"], m["text"])
        if not pothole("no_relay"):
            await self.send_to_all(m["id"], m["text"])

    # On its own, this is best-effort broadcast.
    async def send_to_all(self, id: str, text: str) -> None:
        for peer in others():
            await sleep(SEND_TIME)
            send(peer, {"type": "data", "id": id, "text": text})

    # Hands a message to the application.
    def deliver(self, id: str, text: str) -> None:
        self.seen.add(id)
        self.delivered.append(text)
        log("deliver", id, text)


LABELS = {"data": "“{text}”", "delivered": "{}"}
DRAW = [{
    "timeline": [],
    "points": {"delivered": "delivers {}"},
    "arrows": "data",
    "span": "500ms",
    "replaces": "log",
    "title": "Sends and deliveries",
    "note": "A faint arrow is a duplicate, which is ignored.",
}]
