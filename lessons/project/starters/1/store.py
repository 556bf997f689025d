"""The state machine. It uses neither the network nor the disk, so pytest can test it."""

from typing import Any

Json = dict[str, Any]


class Store:
    def __init__(self) -> None:
        self.lists: dict[str, list[int]] = {}  # JSON allows only strings as keys

    def apply(self, request: Json) -> Json:
        """Execute a client's request, and return the fields of the response."""
        key = str(request["key"])
        if request["type"] == "get":
            return {"values": list(self.lists.get(key, []))}
        # TODO: recognise a request that has already been executed
        self.lists.setdefault(key, []).append(request["value"])
        return {}
