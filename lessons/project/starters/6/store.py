"""The state machine. It uses neither the network nor the disk, so pytest can test it."""

from typing import Any

Json = dict[str, Any]


class Store:
    def __init__(self) -> None:
        self.lists: dict[str, list[int]] = {}  # JSON allows only strings as keys

    def apply(self, command: Json) -> Json:
        """Execute a client's request, and return the fields of the response."""
        key = str(command["key"])
        if command["type"] == "get":
            return {"values": list(self.lists.get(key, []))}
        # TODO: detect duplicates, as in stage 1
        self.lists.setdefault(key, []).append(command["value"])
        return {}

    def snapshot(self) -> Json:
        """Return a copy of everything that later commands depend on."""
        raise NotImplementedError

    def restore(self, state: Json) -> None:
        """Replace the state with a copy of a snapshot."""
        raise NotImplementedError
