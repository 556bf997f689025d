//! Detects lost writes: acknowledged writes that a later leader (head or primary) does not have.

use super::WriteId;
use sim::prelude::*;
use std::cmp::Ordering;

/// The maximum number of writes, and of configurations, that are tracked. The lab never loses more than this at once.
const MAX_TRACKED_WRITES: usize = 4_096;

/// Compares acknowledged writes with each new leader's log and with the positions that it overwrites.
#[derive(Clone, Debug, Default)]
pub struct LostWriteDetector {
    /// The configuration number of each acknowledged write, by log position.
    acked_write_configs: SortedMap<u64, u64>,
    /// Each configuration's first write, and the leader that ordered it. It supersedes older configurations' writes from that
    /// position on.
    first_write_per_config: Vec<(ActorId, WriteId)>,
    newest_config_number: u64,
    /// `None` once the newest leader has restarted in an older configuration, which means that no other node saw it lead.
    newest_leader: Option<LeaderLogSummary>,
}

/// A summary of the log of the newest configuration's leader.
#[derive(Clone, Copy, Debug)]
struct LeaderLogSummary {
    node: ActorId,
    /// The last write in its log when it became leader.
    write_at_promotion: WriteId,
    /// The position of its last write.
    last_position: u64,
}

impl LostWriteDetector {
    /// Returns true if the newest leader is known not to have this write.
    fn is_missing_from_leader(&self, id: WriteId) -> bool {
        self.newest_leader.is_some_and(|leader| match id.config.cmp(&self.newest_config_number) {
            Ordering::Less => {
                id.place > leader.write_at_promotion.place || id.config > leader.write_at_promotion.config
            }
            Ordering::Equal => id.place > leader.last_position,
            Ordering::Greater => false,
        })
    }

    /// Records that a client received an acknowledgement. Returns true if the write is already lost.
    pub fn is_lost_when_acked(&mut self, id: WriteId) -> bool {
        let overwrites =
            |(_, first): &(ActorId, WriteId)| first.config > id.config && first.place <= id.place;
        if self.is_missing_from_leader(id) || self.first_write_per_config.iter().any(overwrites) {
            return true;
        }
        self.acked_write_configs.insert(id.place, id.config);
        if self.acked_write_configs.len() > MAX_TRACKED_WRITES {
            self.acked_write_configs.pop_first();
        }
        false
    }

    /// Records that a leader ordered a write, and returns how many acknowledged writes that overwrites. A stale leader overwrites
    /// none.
    pub fn count_lost_on_write(&mut self, node: ActorId, id: WriteId) -> u64 {
        if id.config < self.newest_config_number {
            return 0;
        }
        if let Some(leader) = &mut self.newest_leader {
            leader.last_position = id.place;
        }
        if self.first_write_per_config.last().is_none_or(|(_, first)| first.config != id.config) {
            self.first_write_per_config.push((node, id));
            if self.first_write_per_config.len() > MAX_TRACKED_WRITES {
                self.first_write_per_config.remove(0);
            }
        }
        self.acked_write_configs.split_off(&id.place).len() as u64
    }

    /// Records that a server restarted or adopted a configuration with a log that ends at `last`. No other node saw any later
    /// write that it had ordered. If it is the newest leader, returns how many acknowledged writes it lacks.
    pub fn count_lost_on_role_change(&mut self, id: ActorId, leads: bool, config: u64, last: WriteId) -> u64 {
        self.first_write_per_config.retain(|(by, first)| *by != id || first.place <= last.place);
        self.newest_leader.take_if(|leader| leader.node == id && config < self.newest_config_number);
        if !leads || config < self.newest_config_number {
            return 0;
        }
        self.newest_config_number = config;
        self.newest_leader =
            Some(LeaderLogSummary { node: id, write_at_promotion: last, last_position: last.place });
        // Configuration numbers never decrease along a log, so it has no write from a configuration later than that of `last`.
        self.first_write_per_config.retain(|(_, first)| first.config <= last.config);
        let before = self.acked_write_configs.len();
        self.acked_write_configs.retain(|place, by| *place <= last.place && *by <= last.config);
        (before - self.acked_write_configs.len()) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    fn id(place: u64, config: u64) -> WriteId {
        WriteId { place, config }
    }

    #[test]
    fn writes_missing_from_a_new_leader_are_counted_once() {
        let mut lost = LostWriteDetector::default();
        assert!((1..=5).all(|place| !lost.is_lost_when_acked(id(place, 1))));
        assert_eq!(
            (
                lost.count_lost_on_role_change(N2, true, 2, id(3, 1)),
                lost.count_lost_on_role_change(N2, true, 3, id(3, 1))
            ),
            (2, 0)
        );
        assert_eq!(
            lost.count_lost_on_role_change(N1, true, 1, id(0, 0)),
            0,
            "who hears late that it leads an old configuration leads nobody"
        );
        assert_eq!(lost.count_lost_on_role_change(N2, true, 3, id(0, 0)), 3, "it came back with nothing");
    }

    #[test]
    fn a_late_acknowledgement_is_a_lost_write_if_the_new_leader_lacks_it() {
        let mut lost = LostWriteDetector::default();
        lost.count_lost_on_role_change(N2, true, 2, id(3, 1));
        assert!(lost.is_lost_when_acked(id(4, 1)));
        assert_eq!(lost.count_lost_on_write(N2, id(4, 2)), 0, "the loss is counted once");
        assert_eq!(lost.count_lost_on_write(N1, id(4, 1)), 0, "n1 has not heard yet that others go on");
        assert!(
            lost.is_lost_when_acked(id(5, 1))
                && !lost.is_lost_when_acked(id(3, 1))
                && !lost.is_lost_when_acked(id(4, 2))
        );
        lost.count_lost_on_role_change(N2, false, 1, id(3, 1));
        assert!(!lost.is_lost_when_acked(id(5, 1)), "n2 forgot its write before anybody heard of it");
    }

    #[test]
    fn a_returning_leader_has_only_the_writes_in_its_own_log() {
        let mut lost = LostWriteDetector::default();
        lost.count_lost_on_role_change(N1, true, 2, id(3, 1));
        lost.count_lost_on_write(N1, id(4, 2));
        // n2 never replicated that write. It has its own fourth write, from configuration 1, and now becomes the leader.
        assert_eq!(lost.count_lost_on_role_change(N2, true, 3, id(4, 1)), 0);
        assert!(!lost.is_lost_when_acked(id(4, 1)), "the one that n1 had in its place is gone");
        lost.count_lost_on_write(N2, id(5, 3));
        assert!(!lost.is_lost_when_acked(id(5, 3)));
        assert_eq!(
            lost.count_lost_on_role_change(N1, true, 4, id(6, 2)),
            1,
            "n1 has a fifth write, and not the one that was acknowledged"
        );
    }
}
