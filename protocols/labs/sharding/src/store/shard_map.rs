//! The shard map: each shard's range, owner and epoch.
//!
//! Every change to the map creates a new epoch. A shard's own epoch is that of the last change to its owner or its range. A
//! request carries the shard's epoch from the client's map, and a server serves it only if that matches its own. A stale map
//! therefore costs an extra round trip, but never causes a wrong response.

use sim::prelude::*;

/// A shard's ID, which is never reused. IDs start at 1 but are shown from `s0`, so that a hash bucket's shard has the bucket's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::Display)]
#[display("s{}", it.saturating_sub(1))]
pub struct ShardId(pub u16);

/// The move or split that is in progress on a shard, if any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Reconfiguration {
    Idle,
    /// The shard is moving to server `to`, and will have epoch `epoch` afterwards.
    Moving {
        to: ActorId,
        epoch: u64,
    },
    /// The shard is being split in two: its keys from `at` onwards go to a new shard with the ID `upper`. When the split
    /// completes, both halves get the version number `epoch`.
    Splitting {
        at: u16,
        upper: ShardId,
        epoch: u64,
    },
}

/// A shard's entry in the map.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Shard {
    pub id: ShardId,
    /// The inclusive start of the shard's range of key positions (keys or hash buckets).
    pub low: u16,
    /// The exclusive end of the shard's range of key positions (keys or hash buckets).
    pub high: u16,
    /// The epoch of the last change to the shard's owner or range.
    pub epoch: u64,
    pub owner: ActorId,
    /// The server that the shard is meant to be on. It differs from `owner` until the shard has moved there.
    pub wanted: ActorId,
    /// The move or split that is in progress on this shard, or [`Reconfiguration::Idle`] if there is none.
    pub task: Reconfiguration,
}

impl Shard {
    /// Creates a shard that covers the key positions `low..high` and belongs to `owner`, with no move or split pending.
    pub fn new(id: ShardId, low: u16, high: u16, epoch: u64, owner: ActorId) -> Self {
        Self { id, low, high, epoch, owner, wanted: owner, task: Reconfiguration::Idle }
    }

    pub fn contains_key_position(&self, position: u16) -> bool {
        (self.low..self.high).contains(&position)
    }

    pub(super) fn is_moving_to(&self, server: ActorId) -> bool {
        matches!(self.task, Reconfiguration::Moving { to, .. } if to == server)
    }

    /// Returns true if the shard is already on the server that it is meant to be on (`wanted`), and no move or split is in
    /// progress.
    pub fn is_settled_on_planned_owner(&self) -> bool {
        self.owner == self.wanted && self.task == Reconfiguration::Idle
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ShardMap {
    /// The map's version, which increases with every change.
    pub epoch: u64,
    /// The ID for the next new shard.
    pub next: ShardId,
    /// The servers that are in the cluster. The order matters to placement schemes that number the servers, so when one leaves,
    /// the last server takes its index and the others keep theirs.
    pub members: Vec<ActorId>,
    /// The servers that were in the cluster before the last join or leave.
    pub before: Vec<ActorId>,
    /// All shards, sorted by the start of their key range.
    pub shards: Vec<Shard>,
}

impl ShardMap {
    /// Returns the shard whose range contains the key position `position` (a key or a hash bucket).
    pub fn shard_at_position(&self, position: u16) -> Option<&Shard> {
        let after = self.shards.partition_point(|shard| shard.low <= position);
        self.shards[..after].last().filter(|shard| shard.contains_key_position(position))
    }

    pub fn shard(&self, id: ShardId) -> Option<&Shard> {
        self.shards.iter().find(|shard| shard.id == id)
    }

    fn shard_mut(&mut self, id: ShardId) -> Option<&mut Shard> {
        self.shards.iter_mut().find(|shard| shard.id == id)
    }

    /// The number of shards that `node` will own once all planned moves are complete.
    pub fn planned_shard_count(&self, node: ActorId) -> usize {
        self.shards.iter().filter(|shard| shard.wanted == node).count()
    }

    /// The number of shards that are being moved or split.
    pub fn reconfiguring_shard_count(&self) -> usize {
        self.shards.iter().filter(|shard| shard.task != Reconfiguration::Idle).count()
    }

    /// Checks that the shards cover the key positions `0..position_count` exactly once. Returns the first position where there is
    /// a gap or an overlap, or `None` if there is neither.
    pub fn first_gap_or_overlap(&self, position_count: u16) -> Option<u16> {
        let mut expected_start = 0;
        for shard in &self.shards {
            if shard.low != expected_start || shard.high < shard.low {
                return Some(expected_start.min(shard.low));
            }
            expected_start = shard.high;
        }
        (expected_start != position_count).then_some(expected_start)
    }

    /// Starts moving shards that are not on their `wanted` server, keeping at most `max_tasks` moves and splits in progress at
    /// once. Returns the number of moves started, and increments the map's epoch if there are any.
    pub fn begin_moves(&mut self, max_tasks: usize) -> usize {
        let free_slots = max_tasks.saturating_sub(self.reconfiguring_shard_count());
        let epoch = self.epoch + 1;
        let due =
            self.shards.iter_mut().filter(|it| it.task == Reconfiguration::Idle && it.owner != it.wanted);
        let mut begun = 0;
        for shard in due.take(free_slots) {
            shard.task = Reconfiguration::Moving { to: shard.wanted, epoch };
            begun += 1;
        }
        if begun > 0 {
            self.epoch = epoch;
        }
        begun
    }

    /// Completes the move of shard `id` to `new_owner`, and gives the shard the epoch `epoch`. Returns false, changing nothing,
    /// unless a move with this destination and epoch is in progress.
    pub fn try_complete_move(&mut self, id: ShardId, new_owner: ActorId, epoch: u64) -> bool {
        let Some(shard) = self.shard_mut(id) else { return false };
        if shard.task != (Reconfiguration::Moving { to: new_owner, epoch }) {
            return false;
        }
        (shard.owner, shard.epoch, shard.task) = (new_owner, epoch, Reconfiguration::Idle);
        self.epoch += 1;
        true
    }

    /// Starts splitting shard `id` so that the upper half begins at `split_position`. Returns false if the shard does not exist,
    /// is already moving or splitting, or would be left with an empty half.
    pub fn begin_split(&mut self, id: ShardId, split_position: u16) -> bool {
        let (upper, epoch) = (self.next, self.epoch + 1);
        let shard = self.shard_mut(id).filter(|shard| shard.task == Reconfiguration::Idle);
        let Some(shard) = shard.filter(|it| it.low < split_position && split_position < it.high) else {
            return false;
        };
        shard.task = Reconfiguration::Splitting { at: split_position, upper, epoch };
        (self.epoch, self.next) = (epoch, ShardId(upper.0 + 1));
        true
    }

    /// Completes the split of shard `id` that was started with epoch `split_epoch`. Both halves stay on the current server, but
    /// the upper half is marked to move to `upper_owner`. Returns false if no such split is in progress.
    pub fn try_complete_split(&mut self, id: ShardId, split_epoch: u64, upper_owner: ActorId) -> bool {
        let Some(index) = self.shards.iter().position(|shard| shard.id == id) else { return false };
        let shard = &mut self.shards[index];
        let Reconfiguration::Splitting { at, upper, epoch } = shard.task else { return false };
        if epoch != split_epoch {
            return false;
        }
        let above = Shard { wanted: upper_owner, ..Shard::new(upper, at, shard.high, epoch, shard.owner) };
        (shard.high, shard.epoch, shard.task) = (at, epoch, Reconfiguration::Idle);
        self.shards.insert(index + 1, above);
        self.epoch += 1;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map() -> ShardMap {
        let node = ActorId::node;
        let shards = vec![Shard::new(ShardId(1), 0, 4, 1, node(2)), Shard::new(ShardId(2), 4, 9, 1, node(3))];
        ShardMap { epoch: 1, next: ShardId(3), members: vec![node(2), node(3)], before: vec![], shards }
    }

    #[test]
    fn a_shard_moves_once_and_under_a_new_epoch() {
        let mut map = map();
        let to = ActorId::node(3);
        map.shards[0].wanted = to;
        assert_eq!((map.begin_moves(2), map.epoch, map.reconfiguring_shard_count()), (1, 2, 1));
        assert_eq!(map.begin_moves(2), 0);
        assert!(
            !map.try_complete_move(ShardId(1), to, 1)
                && !map.try_complete_move(ShardId(1), ActorId::node(2), 2)
        );
        assert!(map.try_complete_move(ShardId(1), to, 2) && !map.try_complete_move(ShardId(1), to, 2));
        assert_eq!((map.shards[0].owner, map.shards[0].epoch, map.epoch), (to, 2, 3));
        assert!(map.shards[0].is_settled_on_planned_owner());
    }

    #[test]
    fn a_shard_is_split_in_two() {
        let mut map = map();
        for wrong in [0, 4, 9] {
            assert!(!map.begin_split(ShardId(1), wrong), "{wrong}");
        }
        assert!(map.begin_split(ShardId(1), 1) && !map.begin_split(ShardId(1), 2));
        assert!(!map.try_complete_split(ShardId(1), 9, ActorId::node(3)));
        assert!(map.try_complete_split(ShardId(1), 2, ActorId::node(3)));
        let bounds: Vec<_> = map.shards.iter().map(|shard| (shard.id.0, shard.low, shard.high)).collect();
        assert_eq!(bounds, [(1, 0, 1), (3, 1, 4), (2, 4, 9)]);
        assert_eq!(
            (
                map.first_gap_or_overlap(9),
                map.first_gap_or_overlap(10),
                map.shard_at_position(1).unwrap().wanted
            ),
            (None, Some(9), ActorId::node(3))
        );
    }

    #[test]
    fn a_gap_in_the_map_is_found() {
        let mut map = map();
        map.shards[1].low = 5;
        assert_eq!(map.first_gap_or_overlap(9), Some(4));
        assert!(
            map.shard_at_position(4).is_none()
                && map.shard_at_position(5).is_some()
                && map.shard_at_position(9).is_none()
        );
    }
}
