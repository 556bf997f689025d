"""Connects the store to the network and the disk."""

from typing import Any

from potholes import disk_append, flush, reply
from store import Store

Json = dict[str, Any]


class Server:
    def __init__(self, disk: Json) -> None:
        self.store = Store()
        for request in disk.get("appends", []):
            self.store.apply(request)

    def message(self, m: Json) -> None:
        request = m["request"]
        if request["type"] == "append":
            disk_append("appends", request)
            flush()
        reply(m, {"result": self.store.apply(request)})
