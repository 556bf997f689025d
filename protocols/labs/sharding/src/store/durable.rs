//! Durable state: the metadata service's shard map, or a server's shards.
//!
//! A deleted shard leaves a tombstone with its epoch, so that the server can recognise a late or duplicate handoff.

use super::tokens::MovedTokens;
use super::{ShardId, ShardMap};
use sim::prelude::*;

/// A shard's status on one server: being served, being handed off until the transfer is confirmed, or deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ShardStatus {
    Serving,
    HandingOff { new_owner: ActorId },
    Deleted,
}

/// One server's copy of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StoredShard {
    /// The inclusive start of the shard's range of key-space positions. A position is a key with range placement, and otherwise a
    /// hash bucket.
    pub low_position: u16,
    /// The exclusive end of the shard's range of key positions (keys or hash buckets).
    pub high_position: u16,
    /// The shard's epoch as far as this server knows. A shard gets a higher epoch each time it is moved or split.
    pub epoch: u64,
    pub status: ShardStatus,
    pub values_by_key: SortedMap<u16, Arc<str>>,
    /// The request ID of each client's last write to this shard, for deduplicating retries.
    pub last_request_by_client: SortedMap<ActorId, u64>,
}

impl StoredShard {
    pub fn new(low_position: u16, high_position: u16, epoch: u64) -> Self {
        let status = ShardStatus::Serving;
        let (values_by_key, last_request_by_client) = Default::default();
        Self { low_position, high_position, epoch, status, values_by_key, last_request_by_client }
    }

    /// Returns true if this server is serving the shard and `position` is in its range.
    pub fn serves_key_position(&self, position: u16) -> bool {
        self.status == ShardStatus::Serving && (self.low_position..self.high_position).contains(&position)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DurableShards {
    /// The shard map. `None` on servers, and on the metadata service before its first write.
    pub shard_map: Option<Arc<ShardMap>>,
    /// The server's shards, including the tombstones of deleted ones.
    pub shards: SortedMap<ShardId, Arc<StoredShard>>,
    /// The tokens that the shard map's plan assumes to have been moved.
    #[serde(skip_serializing_if = "MovedTokens::is_empty")]
    pub moved_tokens: MovedTokens,
}

#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Replaces the shard map.
    SetShardMap(Arc<ShardMap>),
    /// Installs a received shard with all its data.
    InstallShard { shard: ShardId, contents: Arc<StoredShard> },
    /// Stops serving a shard and starts handing it off to `new_owner`. `new_epoch` is the shard's epoch after the move.
    BeginHandoff { shard: ShardId, new_owner: ActorId, new_epoch: u64 },
    /// Deletes the data of a shard that now has another owner. It leaves a tombstone that records `epoch`, the shard's epoch
    /// under that owner.
    DeleteShard { shard: ShardId, epoch: u64 },
    /// Splits a shard so that `upper_shard` starts at key `split_position`, and moves both halves to `new_epoch`. Only range
    /// placement splits shards.
    SplitShard { shard: ShardId, split_position: u16, upper_shard: ShardId, new_epoch: u64 },
    /// Writes a value, and records the client's request ID.
    Put { shard: ShardId, key: u16, value: Arc<str>, client: ActorId, request_id: u64 },
    /// Replaces the shard map and the moved tokens at once, so that a crash cannot separate a plan from its ring.
    SetShardMapAndTokens(Arc<ShardMap>, Arc<MovedTokens>),
}

impl DurableShards {
    /// Applies one write to the state.
    pub fn apply(&mut self, write: &DiskRecord) {
        use DiskRecord::*;
        match *write {
            SetShardMap(ref map) => self.shard_map = Some(Arc::clone(map)),
            SetShardMapAndTokens(ref map, ref tokens) => {
                self.shard_map = Some(Arc::clone(map));
                self.moved_tokens = MovedTokens::clone(tokens);
            }
            InstallShard { shard, ref contents } => _ = self.shards.insert(shard, Arc::clone(contents)),
            BeginHandoff { shard, new_owner, new_epoch } => self.update_shard(shard, |stored| {
                (stored.status, stored.epoch) = (ShardStatus::HandingOff { new_owner }, new_epoch)
            }),
            DeleteShard { shard, epoch } => self.update_shard(shard, |stored| {
                (stored.status, stored.epoch) = (ShardStatus::Deleted, epoch);
                stored.values_by_key.clear();
                stored.last_request_by_client.clear();
            }),
            SplitShard { shard, split_position, upper_shard, new_epoch } => {
                self.split_shard(shard, split_position, upper_shard, new_epoch)
            }
            Put { shard, key, ref value, client, request_id } => self.update_shard(shard, |stored| {
                stored.values_by_key.insert(key, Arc::clone(value));
                stored.last_request_by_client.insert(client, request_id);
            }),
        }
    }

    fn update_shard(&mut self, shard: ShardId, update: impl FnOnce(&mut StoredShard)) {
        if let Some(stored) = self.shards.get_mut(&shard) {
            update(Arc::make_mut(stored));
        }
    }

    fn split_shard(&mut self, shard: ShardId, split_position: u16, upper: ShardId, epoch: u64) {
        let Some(stored) = self.shards.get_mut(&shard) else { return };
        let lower = Arc::make_mut(stored);
        let mut above = StoredShard::new(split_position, lower.high_position, epoch);
        above.values_by_key = lower.values_by_key.split_off(&split_position);
        above.last_request_by_client = lower.last_request_by_client.clone();
        (lower.high_position, lower.epoch) = (split_position, epoch);
        self.shards.insert(upper, Arc::new(above));
    }

    /// This server's copy or tombstone of `shard`, if any.
    pub fn stored_shard(&self, shard: ShardId) -> Option<&StoredShard> {
        self.shards.get(&shard).map(|stored| &**stored)
    }

    /// The shards that this server is serving.
    pub fn serving_shards(&self) -> impl Iterator<Item = &StoredShard> {
        self.shards.values().map(|stored| &**stored).filter(|stored| stored.status == ShardStatus::Serving)
    }

    /// The number of shards that are being handed off.
    pub fn pending_handoff_count(&self) -> usize {
        self.shards.values().filter(|stored| matches!(stored.status, ShardStatus::HandingOff { .. })).count()
    }

    /// The highest epoch among the shards being served, or 0 if there are none.
    pub fn max_served_epoch(&self) -> u64 {
        self.serving_shards().map(|stored| stored.epoch).max().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_split_divides_the_data_and_copies_the_request_ids() {
        let (mut durable, client) = (DurableShards::default(), ActorId::client(1));
        let (shard, upper_shard) = (ShardId(1), ShardId(2));
        durable.apply(&DiskRecord::InstallShard { shard, contents: StoredShard::new(0, 8, 1).into() });
        for key in [1, 5] {
            let value = format!("v{key}").into();
            durable.apply(&DiskRecord::Put { shard, key, value, client, request_id: u64::from(key) });
        }
        durable.apply(&DiskRecord::SplitShard { shard, split_position: 4, upper_shard, new_epoch: 2 });
        let (lower, above) =
            (durable.stored_shard(shard).unwrap(), durable.stored_shard(upper_shard).unwrap());
        assert!(
            lower.serves_key_position(3)
                && !lower.serves_key_position(4)
                && above.serves_key_position(4)
                && !above.serves_key_position(8)
        );
        assert_eq!(
            (
                lower.epoch,
                above.epoch,
                lower.last_request_by_client[&client],
                above.last_request_by_client[&client]
            ),
            (2, 2, 5, 5)
        );
        assert_eq!((lower.values_by_key.len(), above.values_by_key.len()), (1, 1));
    }

    #[test]
    fn a_deleted_shard_leaves_a_tombstone_with_its_epoch() {
        let (mut durable, shard) = (DurableShards::default(), ShardId(1));
        durable.apply(&DiskRecord::InstallShard { shard, contents: StoredShard::new(0, 8, 1).into() });
        durable.apply(&DiskRecord::BeginHandoff { shard, new_owner: ActorId::node(3), new_epoch: 7 });
        assert!(
            !durable.stored_shard(shard).unwrap().serves_key_position(1)
                && durable.serving_shards().next().is_none()
        );
        durable.apply(&DiskRecord::DeleteShard { shard, epoch: 7 });
        assert_eq!(
            durable.stored_shard(shard).map(|held| (held.status, held.epoch)),
            Some((ShardStatus::Deleted, 7))
        );
    }
}
