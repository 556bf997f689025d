# Three-phase commit: no node commits while a live
# node is uncertain, so survivors can always decide.
from potholes import *
from textbook import pothole

SEND_TIME = 20  # ms, so a crash can split a round
TIMEOUT = 100  # longer than any round trip
TURN = 700  # longer than a coordinator's three rounds
DECIDED = ("committed", "aborted")


# The termination rule, given the live nodes' states.
def should_commit(states: list[str]) -> bool:
    if "aborted" in states:
        return False
    return "committed" in states or "precommitted" in states


class Node:
    def start(self, disk: dict) -> None:
        self.states: dict[str, str] = {}  # by transaction
        self.recent: dict[str, str] = {}  # for the picture

    # The coordinator.

    async def request(self, r: dict) -> None:
        txn = f"{r['src']}.{r['msg_id']}"
        votes = await self.round(txn, "prepare", veto=r.get("node"))
        await self.finish(txn, votes.count("uncertain") == len(nodes()))
        reply(r, {"txn": txn, "outcome": self.states[txn]})

    async def finish(self, txn: str, commit: bool) -> None:
        if commit and not pothole("no_precommit"):
            await self.round(txn, "precommit")
        await self.round(txn, "commit" if commit else "abort")

    # Returns the states of the nodes that respond.
    async def round(self, txn: str, type: str, **fields) -> list[str]:
        m = {"type": type, "txn": txn, **fields}
        own, calls = self.handle(me(), m), []
        for peer in others():
            await sleep(SEND_TIME)
            calls.append(rpc(peer, m, TIMEOUT))
        acks = await gather(*calls, return_exceptions=True)
        return [own] + [a["state"] for a in acks if isinstance(a, dict)]

    # A participant.

    def message(self, m: dict) -> None:
        reply(m, {"state": self.handle(m["src"], m)})

    def handle(self, sender: str, m: dict) -> str:
        txn, type = m["txn"], m["type"]
        state = self.states.get(txn)
        if state in DECIDED:
            return state
        if type == "prepare" and m["veto"] != me():
            self.enter(txn, "uncertain")  # a yes vote
            if sender != me():
                spawn(self.take_over(txn, sender))
        elif type == "abort" or state is None:
            self.enter(txn, "aborted")
        elif type == "precommit":
            self.enter(txn, "precommitted")
        elif type == "commit":
            self.enter(txn, "committed")
        return self.states[txn]

    # Participants take turns to replace the coordinator.
    async def take_over(self, txn: str, coordinator: str) -> None:
        backups = [n for n in nodes() if n != coordinator]
        await sleep(TURN * (backups.index(me()) + 1))
        if self.states[txn] not in DECIDED:
            states = await self.round(txn, "status")
            await self.finish(txn, should_commit(states))

    def enter(self, txn: str, state: str) -> None:
        self.states[txn] = self.recent[txn] = state
        self.recent = dict(list(self.recent.items())[-3:])
        log(state, txn)


DRAW = [{
    "table": "recent",
    "title": "Transactions",
    "note": "Each node shows its latest three.",
}]
