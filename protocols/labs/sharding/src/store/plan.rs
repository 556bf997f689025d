//! Plans which server should own each shard after a server joins or leaves.
//!
//! With a hashing scheme, the whole placement is recomputed. With ranges, a new server takes shards from the servers that have
//! the most, and a departing server's shards go to those that have the fewest.

use super::tokens::Token;
use super::{Settings, ShardMap};
use sim::ActorId;

/// Updates the planned owners after `node` joins or leaves. `map.members` must already reflect the change.
pub(super) fn replan_owners(
    map: &mut ShardMap,
    node: ActorId,
    is_join: bool,
    moved: &[Token],
    settings: &Settings,
) {
    if !settings.is_range_partitioned() {
        place_by_hash(map, moved, settings);
    } else if is_join {
        let share = map.shards.len() / map.members.len().max(1);
        (0..share).for_each(|_| steal_one_shard_for(map, node));
    } else {
        reassign_shards_of(map, node);
    }
}

/// Plans every shard's owner afresh, given the tokens that have been `moved`.
pub(super) fn place_by_hash(map: &mut ShardMap, moved: &[Token], settings: &Settings) {
    let owners = settings.owners_with_tokens(map.shards.len() as u16, &map.members, moved);
    map.shards.iter_mut().zip(owners).for_each(|(shard, owner)| shard.wanted = owner);
}

/// Plans to move one shard to `node`. Of the other members, it picks the one with the most planned shards, and takes that
/// server's last shard in the map.
fn steal_one_shard_for(map: &mut ShardMap, node: ActorId) {
    let others = map.members.iter().copied().filter(|member| *member != node);
    let fullest = others.max_by_key(|&member| (map.planned_shard_count(member), std::cmp::Reverse(member)));
    if let Some(shard) = map.shards.iter_mut().rev().find(|shard| Some(shard.wanted) == fullest) {
        shard.wanted = node;
    }
}

fn reassign_shards_of(map: &mut ShardMap, node: ActorId) {
    for index in 0..map.shards.len() {
        if map.shards[index].wanted == node {
            let emptiest = map.members.iter().min_by_key(|&&it| (map.planned_shard_count(it), it));
            map.shards[index].wanted = emptiest.copied().unwrap_or(node);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::settings::tests::settings;
    use super::*;

    #[test]
    fn ranges_move_only_to_a_joining_or_from_a_leaving_server() {
        let settings = settings(&[]);
        let mut map = settings.initial_shard_map();
        let before = map.clone();
        let new = ActorId::node(6);
        map.members.push(new);
        replan_owners(&mut map, new, true, &[], &settings);
        assert_eq!(map.planned_shard_count(new), 2);
        let moved = before.shards.iter().zip(&map.shards).filter(|(old, new)| old.wanted != new.wanted);
        assert_eq!(moved.count(), 2);
        let before = map.clone();
        let gone = ActorId::node(3);
        map.members.retain(|member| *member != gone);
        replan_owners(&mut map, gone, false, &[], &settings);
        assert_eq!(map.planned_shard_count(gone), 0);
        let kept = before
            .shards
            .iter()
            .zip(&map.shards)
            .all(|(old, new)| old.wanted == gone || old.wanted == new.wanted);
        assert!(kept);
        let counts: Vec<usize> = map.members.iter().map(|member| map.planned_shard_count(*member)).collect();
        assert_eq!(counts.iter().max().unwrap() - counts.iter().min().unwrap(), 0, "{counts:?}");
    }
}
