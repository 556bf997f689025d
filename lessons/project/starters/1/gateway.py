"""The client library, which runs on the same machine as its clients."""

from typing import Any

from potholes import groups, reply, rpc

Json = dict[str, Any]


class Gateway:
    def __init__(self) -> None:
        self.server = groups()["server"][0]

    async def request(self, r: Json) -> None:
        try:
            response = await rpc(self.server, {"type": "execute", "request": r}, 100)
        except TimeoutError:
            return  # TODO: try again
        reply(r, response["result"])

    def message(self, m: Json) -> None:
        """Handle a message that is not the response to an `rpc`."""

    def timer(self, name: str) -> None:
        """Handle a timer, if you set any."""
