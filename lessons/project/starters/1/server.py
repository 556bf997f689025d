"""Connects the store to the network and the disk."""

from typing import Any

from potholes import reply
from store import Store

Json = dict[str, Any]


class Server:
    def __init__(self, disk: Json) -> None:
        self.store = Store()  # TODO: recover from the disk

    def message(self, m: Json) -> None:
        reply(m, {"result": self.store.apply(m["request"])})

    def timer(self, name: str) -> None:
        """Handle a timer, if you set any."""
