"""Gives each node its role. You should not need to change this file."""

from typing import Any

from gateway import Gateway
from potholes import my_group
from server import Server

Json = dict[str, Any]


class Node:
    def start(self, disk: Json) -> None:
        self.part = Server(disk) if my_group() == "server" else Gateway()

    async def request(self, r: Json) -> None:
        if isinstance(self.part, Gateway):
            await self.part.request(r)

    def message(self, m: Json) -> None:
        if isinstance(self.part, Server):
            self.part.message(m)
