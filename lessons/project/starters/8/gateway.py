"""The client library, which runs a transaction on the groups that own its keys."""

from typing import Any

from caller import Caller
from layout import SHARDS, first_owner, shard_of
from potholes import reply

Json = dict[str, Any]


class Gateway:
    def __init__(self) -> None:
        self.caller = Caller()
        self.owners = [first_owner(shard) for shard in range(SHARDS)]

    async def request(self, r: Json) -> None:
        if r["type"] == "move":
            return  # TODO: move the shard, as in stage 7
        # TODO: these steps are neither atomic nor isolated
        steps = []
        for action, key, value in r["txn"]:
            command = {"type": "get" if action == "r" else action, "key": key, "value": value}
            result = await self.caller.call(self.owners[shard_of(key)], command)
            if result is None:
                return
            steps.append([action, key, result.get("values", value)])
        reply(r, {"txn": steps})
