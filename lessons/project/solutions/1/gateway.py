"""The client library, which runs on the same machine as its clients."""

from typing import Any

from potholes import groups, reply, rpc

RETRY_MS = 100

Json = dict[str, Any]


class Gateway:
    def __init__(self) -> None:
        self.server = groups()["server"][0]
        self.latest: dict[str, int] = {}  # each client's open request

    async def request(self, r: Json) -> None:
        self.latest[r["src"]] = r["msg_id"]
        while self.latest[r["src"]] == r["msg_id"]:
            try:
                response = await rpc(self.server, {"type": "execute", "request": r}, RETRY_MS)
            except TimeoutError:
                continue
            reply(r, response["result"])
            return
