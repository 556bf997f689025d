"""A storage group's state machine."""

from typing import Any

from layout import SHARDS, first_owner, shard_of

Json = dict[str, Any]


class Storage:
    def __init__(self, group: str) -> None:
        # Each shard that this group owns, as a dict from keys to lists.
        self.shards: dict[int, dict[str, list[int]]] = {
            shard: {} for shard in range(SHARDS) if first_owner(shard) == group
        }

    def apply(self, command: Json) -> Json:
        # TODO: detect duplicates, and hand over and receive shards
        lists, key = self.shards[shard_of(command["key"])], str(command["key"])
        if command["type"] == "get":
            return {"values": list(lists.get(key, []))}
        lists.setdefault(key, []).append(command["value"])
        return {}
