//! Checks the invariants incrementally during a run.
//!
//! [`Monitor`] tracks the ranges that each server owns (read from its state whenever a fact signals a change), the planned
//! placement, and how long a range has been hot. A crashed server's ranges are unknown until it restarts.

use super::Invariant::*;
use super::fact::{Fact, ShardIdWithRange};
use super::shard_map::{Reconfiguration, Shard, ShardId, ShardMap};
use super::{Actor, Invariant, Server, Settings, ShardingLab};
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use smallvec::SmallVec;

/// The key positions (keys or hash buckets) that a server owns, as (inclusive start, exclusive end) ranges.
type OwnedRanges = SmallVec<(u16, u16), 8>;

/// A shard that has received too large a share of the requests in consecutive reporting intervals, and so should be split.
#[derive(Clone, Copy, Debug)]
struct HotRange {
    shard: ShardId,
    epoch: u64,
    hot_since: Time,
    /// When the metadata service last reported this shard as hot.
    last_reported_at: Time,
}

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    owned_ranges_by_server: Arc<SortedMap<ActorId, OwnedRanges>>,
    /// The server that each shard should end up on according to the latest shard map, once all planned moves are done.
    planned_owners: Arc<SortedMap<ShardId, ActorId>>,
    /// The number of positions in the key space: keys with range placement, and otherwise hash buckets.
    key_position_count: u16,
    /// Whether shards are ranges of keys. If so, a key-space position is the key itself; otherwise it is the key's hash bucket.
    is_range_partitioned: bool,
    /// Whether the placement scheme guarantees that a join moves shards only to the new server.
    expects_minimal_moves_on_join: bool,
    /// Whether the placement scheme guarantees that a leave moves only the departing server's shards.
    expects_minimal_moves_on_leave: bool,
    /// The time limits for checking that a hot shard gets split, as (maximum time hot, maximum gap). If two reports that the
    /// shard is hot are more than the maximum gap apart, the time hot restarts from zero. `None` if the settings do not guarantee
    /// a split.
    hot_range_split_check_limits: Option<(Span, Span)>,
    hot_range: Option<HotRange>,
    cluster_health: ClusterHealth,
}

impl sim::Monitor<ShardingLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let split_limits = || (settings.max_split_delay(), settings.load_window * 2);
        Self {
            key_position_count: settings.key_position_count(),
            is_range_partitioned: settings.is_range_partitioned(),
            expects_minimal_moves_on_join: settings.placement.minimizes_moves_on_join(),
            expects_minimal_moves_on_leave: settings.placement.minimizes_moves_on_leave(),
            hot_range_split_check_limits: settings.can_guarantee_hot_range_splits().then(split_limits),
            ..Self::default()
        }
    }

    fn on_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        use Fact::{Dropped, HandsOver, ShardSplit, TookOver};
        Invariant::report_coverage(fact, report);
        match state {
            Some(Actor::Keeper(keeper)) => self.on_metadata_fact(at, fact, keeper.shard_map(), report),
            Some(Actor::Server(server)) => {
                self.on_server_fact(actor, server, fact, report);
                if matches!(fact, TookOver { .. } | HandsOver { .. } | Dropped { .. } | ShardSplit { .. }) {
                    self.update_ownership(actor, server, report);
                }
            }
            _ if matches!(fact, Fact::GaveUp { .. }) => report.goal_reached(ClientGivesUp),
            _ => {}
        }
    }

    fn on_start(&mut self, _: Time, actor: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        match state {
            Some(Actor::Server(server)) => self.update_ownership(actor, server, report),
            Some(Actor::Keeper(keeper)) => {
                self.planned_owners = Arc::new(planned_owners(keeper.shard_map()));
                self.hot_range = None;
                let moving = |shard: &Shard| matches!(shard.task, Reconfiguration::Moving { .. });
                let has_moves = keeper.shard_map().shards.iter().any(moving);
                report.goal_reached_if(has_moves, PlanRecovery);
            }
            _ => {}
        }
    }

    fn on_crash(&mut self, actor: ActorId) {
        Arc::make_mut(&mut self.owned_ranges_by_server).remove(&actor);
    }

    fn on_fault(&mut self) {
        (self.cluster_health, self.hot_range) = (ClusterHealth::FAULTY, None);
    }

    fn on_heal(&mut self, at: Time) {
        (self.cluster_health, self.hot_range) = (ClusterHealth::healed_at(at), None);
    }
}

fn planned_owners(map: &ShardMap) -> SortedMap<ShardId, ActorId> {
    map.shards.iter().map(|shard| (shard.id, shard.wanted)).collect()
}

/// The shards at `server` whose range contains `position`, including any that it has handed off or deleted.
fn stored_shards_at(server: &Server, position: u16) -> Vec<ShardId> {
    let stored = server.state_including_unsynced().shards.iter();
    stored
        .filter(|(_, it)| (it.low_position..it.high_position).contains(&position))
        .map(|(id, _)| *id)
        .collect()
}

impl Monitor {
    /// Names a key-space position for a violation message: "key k3" with range placement, and "shard s3" with hash placement.
    fn describe_key_position(&self, position: u16) -> String {
        if self.is_range_partitioned { format!("key k{position}") } else { format!("shard s{position}") }
    }

    /// Records the ranges that a server now owns, and checks that no other server owns any part of them.
    fn update_ownership(&mut self, actor: ActorId, server: &Server, report: &mut MonitorReport) {
        let shards = server.state_including_unsynced().serving_shards();
        let owned: OwnedRanges = shards.map(|held| (held.low_position, held.high_position)).collect();
        for (other, theirs) in self.owned_ranges_by_server.iter().filter(|(other, _)| **other != actor) {
            let both = owned.iter().find_map(|mine| {
                let theirs = theirs.iter().find(|theirs| mine.0 < theirs.1 && theirs.0 < mine.1)?;
                Some(mine.0.max(theirs.0))
            });
            if let Some(position) = both {
                let described = self.describe_key_position(position);
                let sentence = format!("servers {actor} and {other} both own {described}");
                report.violation(SingleOwner, sentence);
                report.concerns(&(actor, other, stored_shards_at(server, position)));
            }
        }
        Arc::make_mut(&mut self.owned_ranges_by_server).insert(actor, owned);
    }

    fn on_server_fact(&mut self, actor: ActorId, server: &Server, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            Fact::Serving { client, text, position, again } => {
                report.goal_reached_if(*again, RetryRecognised);
                let mut owned = self.owned_ranges_by_server.get(&actor).into_iter().flatten();
                let owns = owned.any(|(low, high)| (low..high).contains(&position));
                if !owns {
                    let sentence = format!(
                        "server {actor} served the request “{text}” from client {client}, although it \
                         does not own that key"
                    );
                    report.violation(OnlyOwnerServes, sentence);
                    report.concerns(&(actor, client, text, stored_shards_at(server, *position)));
                }
            }
            Fact::WrongServer { asked, mine, .. } if asked < mine => report.goal_reached(StaleMap),
            _ => {}
        }
    }

    fn on_metadata_fact(&mut self, at: Time, fact: &Fact, map: &ShardMap, report: &mut MonitorReport) {
        match fact {
            Fact::Joined { node, .. } => {
                report.goal_reached(ServerJoins);
                let needless = self.count_planned_owner_changes(map, |_, new| new != *node);
                report.violation_if(self.expects_minimal_moves_on_join && needless > 0, MinimalMovementJoin, || {
                    let shards = pluralize(needless as u64, "shard");
                    format!("when server {node} joined, rebalancing needlessly moved {shards} between existing servers")
                });
                report.concerns(node);
            }
            Fact::Left { node, .. } => {
                report.goal_reached(ServerLeaves);
                let needless = self.count_planned_owner_changes(map, |old, _| old != *node);
                report.violation_if(self.expects_minimal_moves_on_leave && needless > 0, MinimalMovementLeave, || {
                    let shards = pluralize(needless as u64, "shard");
                    format!("when server {node} left, rebalancing needlessly moved {shards} between the remaining servers")
                });
                report.concerns(node);
            }
            Fact::Hot { shard, share, room: true } => {
                let epoch = map.shard(shard.id).map_or(0, |shard| shard.epoch);
                self.on_hot_range(at, shard, epoch, *share, report)
            }
            Fact::Epoch { .. } => {
                if let Some(position) = map.first_gap_or_overlap(self.key_position_count) {
                    let (epoch, described) = (map.epoch, self.describe_key_position(position));
                    let sentence =
                        format!("the shard map for epoch {epoch} does not cover {described} exactly once");
                    report.violation(CompleteMap, sentence);
                    // The range includes its end, to find the shard that stops where a gap begins.
                    let adjacent = map.shards.iter().filter(|it| (it.low..=it.high).contains(&position));
                    report.concerns(&Vec::from_iter(adjacent.map(|it| it.id)));
                }
                self.planned_owners = Arc::new(planned_owners(map));
            }
            _ => {}
        }
    }

    /// Counts the shards whose planned owner in `map` differs from the one that the monitor last recorded, and for which
    /// `should_count_move(old_owner, new_owner)` is true.
    fn count_planned_owner_changes(
        &self,
        map: &ShardMap,
        should_count_move: impl Fn(ActorId, ActorId) -> bool,
    ) -> usize {
        let owners = map.shards.iter().filter_map(|it| Some((*self.planned_owners.get(&it.id)?, it.wanted)));
        owners.filter(|(old, new)| old != new && should_count_move(*old, *new)).count()
    }

    /// Records that `hot_shard`, at `epoch`, received `load_percent` percent of all requests in the interval that ended at `at`. Reports
    /// a violation if it has stayed hot for too long without being split.
    fn on_hot_range(
        &mut self,
        at: Time,
        hot_shard: &ShardIdWithRange,
        epoch: u64,
        load_percent: u64,
        report: &mut MonitorReport,
    ) {
        let limits = self.hot_range_split_check_limits.filter(|_| !self.cluster_health.is_faulty());
        let Some((within, gap)) = limits else { return };
        let same = self.hot_range.filter(|it| it.shard == hot_shard.id && it.epoch == epoch);
        let hot_since = same.filter(|it| at.since(it.last_reported_at) <= gap).map_or(at, |it| it.hot_since);
        self.hot_range = Some(HotRange { shard: hot_shard.id, epoch, hot_since, last_reported_at: at });
        report.violation_if(at.since(hot_since) > within, HotRangeSplit, || {
            format!(
                "shard {hot_shard} receives {load_percent} % of all requests and has been hot since {hot_since} \
                 without being split"
            )
        });
        report.concerns(hot_shard);
    }
}

#[cfg(test)]
mod tests {
    use super::super::settings::tests::settings;
    use super::*;
    use sim::Monitor as _;

    /// No pothole creates a gap in the map, so this check has to be tested directly.
    #[test]
    fn a_gap_in_the_map_is_a_violation() {
        let settings = settings(&[]);
        let mut monitor = Monitor::new(&settings, &Parameters::defaults(Settings::PARAMETERS));
        let mut map = settings.initial_shard_map();
        let mut violations = |map: &ShardMap| {
            let mut report = MonitorReport::default();
            monitor.on_metadata_fact(Time::ZERO, &Fact::Epoch { epoch: 1, shards: 12 }, map, &mut report);
            report.all_violations().map(|(_, sentence)| sentence.to_owned()).collect::<Vec<_>>()
        };
        assert!(violations(&map).is_empty());
        map.shards.remove(3);
        assert_eq!(violations(&map), ["the shard map for epoch 1 does not cover key k12 exactly once"]);
    }
}
