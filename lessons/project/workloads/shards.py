"""Requests to a sharded store, and moves of its shards.

The history checker judges consistency. This checker judges availability: it follows the acknowledged moves, so it knows
which groups a request may depend on.
"""

import random

from workload import BaseChecker, Op, calm_for, groups, live_nodes, now, setting, vary, violation

SHARDS = 6
STORAGE_GROUPS = ["g1", "g2", "g3"]
ADMINISTRATORS = ["c3", "c4", "c5"]
MOVE_GAP_MS = 200


def optional_setting(name: str, default: int) -> int:
    """Returns a setting that only one of the two stages has."""
    try:
        return int(setting(name))
    except ValueError:
        return default


class Client:
    def __init__(self, name: str) -> None:
        self.is_administrator = name in ADMINISTRATORS[: optional_setting("movers", 1)]
        self.value = 1000 + int(name[1:])  # no two appends have the same value
        self.keys = vary("keys", setting("key_count"), 2, 3)
        self.appends = vary(f"{name}'s appends", 50, 20, 80)
        self.max_steps = optional_setting("max_steps", 0)  # 0 if the stage has no transactions
        self.next_move = 0

    def next(self, last: Op | None) -> str:
        if self.is_administrator and setting("moves") and now() >= self.next_move:
            self.next_move = now() + MOVE_GAP_MS
            return f"move {random.randrange(self.keys) % SHARDS} {random.choice(STORAGE_GROUPS)}"
        if not self.max_steps:
            return self.step("get")
        return "txn " + " ".join(self.step("r") for _ in range(random.randint(1, self.max_steps)))

    def step(self, read: str) -> str:
        key = random.randrange(self.keys)
        if random.randrange(100) >= self.appends:
            return f"{read} {key}"
        self.value += 10
        return f"append {key} {self.value}"


def shards_of(op: Op) -> set[int]:
    """Returns the shards that a request touches, or nothing if the request is outside the handout's terms."""
    if op.type == "move":
        is_valid = op.request["shard"] in range(SHARDS) and op.request["group"] in STORAGE_GROUPS
        return {op.request["shard"]} if is_valid else set()
    keys = [step[1] for step in op.request["txn"]] if op.type == "txn" else [op.request["key"]]
    return {key % SHARDS for key in keys} if all(isinstance(key, int) for key in keys) else set()


def has_majority(group: str) -> bool:
    members, live = groups()[group], live_nodes()
    return 2 * sum(member in live for member in members) > len(members)


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.owners = [STORAGE_GROUPS[shard % len(STORAGE_GROUPS)] for shard in range(SHARDS)]
        self.has_moved = False
        self.open_moves = [0] * SHARDS
        # A move that was never acknowledged, or that raced with another, leaves the owner unknown.
        self.unknown: set[int] = set()
        self.last_moves: list[list[int]] = [[] for _ in range(SHARDS)]
        self.last_commit = [0] * SHARDS
        self.last_acknowledged_move = 0

    def invoked(self, op: Op) -> None:
        for shard in shards_of(op) if op.type == "move" else ():
            self.has_moved = True
            if self.open_moves[shard]:
                self.unknown.add(shard)
            self.open_moves[shard] += 1
            self.last_moves[shard] = [*self.last_moves[shard][-1:], now()]

    def completed(self, op: Op) -> None:
        shards = shards_of(op)
        if not op.ok and shards:
            self.check_failure(op, shards)
        for shard in shards:
            if op.type == "move":
                self.open_moves[shard] -= 1
                self.owners[shard] = op.request["group"]
                if op.ok:
                    self.last_acknowledged_move = now()
                else:
                    self.unknown.add(shard)
            elif op.ok and op.type == "txn":
                self.last_commit[shard] = now()

    def needed_groups(self, op: Op, shards: set[int]) -> list[str]:
        # A transaction can also wait for another, whose outcome only a third group knows.
        is_settled = op.type in ("get", "append") and not any(self.is_unsettled(shard) for shard in shards)
        needed = [self.owners[shard] for shard in shards] if is_settled else STORAGE_GROUPS
        return [*needed, "controller"] if self.has_moved else needed

    def is_unsettled(self, shard: int) -> bool:
        return shard in self.unknown or self.open_moves[shard] > 0

    def was_outrun(self, op: Op, shard: int) -> bool:
        """Returns whether other requests made progress on the shard instead of this one."""
        if op.type == "move":
            return self.last_acknowledged_move > op.start
        moves = self.last_moves[shard]
        if len(moves) == 2 and moves[0] >= op.start:
            return True
        return op.type == "txn" and self.last_commit[shard] > op.start

    def describe_moves(self, shards: set[int]) -> str:
        moved = [shard for shard in sorted(shards) if self.last_moves[shard] and not self.is_unsettled(shard)]
        return "".join(f". The move of shard {shard} to {self.owners[shard]} was acknowledged" for shard in moved)

    def check_failure(self, op: Op, shards: set[int]) -> None:
        waited = now() - op.start
        was_healthy = op.node in live_nodes() and calm_for() >= waited + setting("convergence_time")
        was_replaced = op.response is None and waited < setting("timeout") - 1
        if not was_healthy or was_replaced or any(self.was_outrun(op, shard) for shard in shards):
            return
        needed = self.needed_groups(op, shards)
        if all(has_majority(group) for group in needed):
            outcome = "timed out" if op.response is None else "failed"
            violation(
                "availability",
                f"{op.client}'s {op.type} request {outcome}, although the network is healthy and it needs only "
                f"these groups, which are up: {', '.join(needed)}{self.describe_moves(shards)}",
                about=[op.client, op.node],
            )
