"""How keys are divided into shards, and where the shards start."""

SHARDS = 6
STORAGE_GROUPS = ["g1", "g2", "g3"]


def shard_of(key: int) -> int:
    return key % SHARDS


def first_owner(shard: int) -> str:
    """Return the group that serves a shard until it is moved."""
    return STORAGE_GROUPS[shard % len(STORAGE_GROUPS)]
