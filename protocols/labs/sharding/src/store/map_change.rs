//! Decides from the shard map whether a user's command has completed.

use super::ShardId;
use super::shard_map::{Reconfiguration, ShardMap};
use sim::ActorId;
use sim::command::GoalOutcome;

/// The goal of a `join`, `leave` or `split` command.
pub(super) enum MapChange {
    Membership { node: ActorId, is_join: bool, moving: Vec<ShardId> },
    Split { key: u16 },
}

impl MapChange {
    /// Judges the change by a durable `map`. `if_absent` is the reason to give if the map does not even plan it.
    pub fn outcome(&self, map: &ShardMap, if_absent: &str) -> Option<GoalOutcome> {
        let (is_planned, is_done) = match self {
            Self::Membership { node, is_join, moving } => {
                let mut shards = moving.iter().filter_map(|id| map.shard(*id));
                (map.members.contains(node) == *is_join, shards.all(|shard| shard.owner == shard.wanted))
            }
            Self::Split { key } => {
                let shard = map.shard_at_position(*key)?;
                let is_splitting = matches!(shard.task, Reconfiguration::Splitting { at, .. } if at == *key);
                (is_splitting || shard.low == *key, shard.low == *key)
            }
        };
        if is_planned {
            is_done.then_some(GoalOutcome::Reached)
        } else {
            Some(GoalOutcome::Failed(if_absent.to_owned()))
        }
    }
}
