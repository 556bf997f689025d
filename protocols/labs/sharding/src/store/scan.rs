//! Checks the invariants from a single state. This is slow and independent of the monitor, which must already have reported every
//! violation found here.

use super::{Actor, Invariant, Settings, ShardMap, ShardingLab};
use sim::prelude::*;

/// Returns the violations that are visible in the nodes' current states.
pub(super) fn find_violations(cluster: &Cluster<'_, ShardingLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    for position in 0..cluster.settings.key_position_count() {
        let owners = cluster.running(Actor::server).filter(|(_, server)| {
            server.state_including_unsynced().shards.values().any(|held| held.serves_key_position(position))
        });
        let servers: Vec<ActorId> = owners.map(|(id, _)| id).collect();
        if servers.len() > 1 {
            let servers = join_as_prose_list(&servers);
            let sentence =
                format!("servers {servers} own the same keys (position {position} of the key space)");
            violations.push((Invariant::SingleOwner, sentence));
        }
    }
    if let Some(Actor::Keeper(keeper)) = cluster.actor_state(Settings::METADATA_SERVICE) {
        violations.extend(find_gaps_and_overlaps(keeper.shard_map(), cluster.settings.key_position_count()));
    }
    violations
}

/// Returns a violation, with its description, for each key position (a key or a hash bucket) in `0..position_count` that is not
/// in exactly one shard of `map`.
fn find_gaps_and_overlaps(map: &ShardMap, position_count: u16) -> impl Iterator<Item = (Invariant, String)> {
    (0..position_count).filter_map(|position| {
        let shards = map.shards.iter().filter(|shard| shard.contains_key_position(position)).count();
        let sentence =
            || format!("position {position} of the key space is in {shards} shards instead of exactly one");
        (shards != 1).then(|| (Invariant::CompleteMap, sentence()))
    })
}

#[cfg(test)]
mod tests {
    use super::super::settings::tests::settings;
    use super::*;

    #[test]
    fn a_gap_or_an_overlap_in_the_map_is_found() {
        let settings = settings(&[]);
        let found = |end_of_first_shard| -> Vec<String> {
            let mut map = settings.initial_shard_map();
            map.shards[0].high = end_of_first_shard;
            find_gaps_and_overlaps(&map, settings.key_position_count())
                .map(|(_, sentence)| sentence)
                .collect()
        };
        assert_eq!(found(3), ["position 3 of the key space is in 0 shards instead of exactly one"]);
        assert!(found(4).is_empty());
        assert_eq!(found(5), ["position 4 of the key space is in 2 shards instead of exactly one"]);
    }
}
