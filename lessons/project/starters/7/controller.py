"""The controller's state machine, which decides where each shard belongs."""

from typing import Any

from layout import SHARDS, first_owner

Json = dict[str, Any]


class Controller:
    def __init__(self) -> None:
        self.owners = [first_owner(shard) for shard in range(SHARDS)]

    def apply(self, command: Json) -> Json:
        # TODO: record moves, and their progress
        return {"owners": list(self.owners)}
