//! Detects lost writes: acknowledged writes that a later leader (head or primary) does not have.

use super::WriteId;
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;
use std::cmp::Ordering;

/// The maximum number of acknowledged writes that the detector remembers, and also the maximum number of configurations. Older
/// ones are forgotten; the lab never loses more writes than this at once.
const MAX_TRACKED_WRITES: usize = 4_096;

/// Detects acknowledged writes that were lost, either because a new leader's log lacks them or because a leader assigned their
/// log positions to other writes.
#[derive(Clone, Debug, Default)]
pub struct LostWriteDetector {
    /// The configuration number of each acknowledged write, by log position.
    config_number_by_acked_position: SortedMap<u64, u64>,
    /// The first write of each configuration, as `(leader that appended it, write ID)`. It is used to detect overwritten writes:
    /// a write from an older configuration is lost if its log position is the same or higher.
    first_write_per_config: Vec<(ActorId, WriteId)>,
    newest_config_number: u64,
    /// The leader of the newest configuration, or `None` before there has been one. It also becomes `None` if that leader
    /// restarts in an older configuration. In that case, no other node ever saw it lead.
    newest_leader: Option<LeaderLogSummary>,
    /// The log position and request label of the last acknowledged write in the log.
    last_acked: (u64, std::sync::Arc<str>),
}

/// The leader (head or primary) of the newest configuration, and where its log ended at its promotion and ends now.
#[derive(Clone, Copy, Debug)]
struct LeaderLogSummary {
    node: ActorId,
    /// The last write in the leader's log when it became leader.
    last_write_at_promotion: WriteId,
    /// The position of the last write in the leader's log.
    last_position: u64,
}

impl LostWriteDetector {
    /// Returns true if the newest leader is known not to have this write.
    fn is_missing_from_leader(&self, id: WriteId) -> bool {
        let Some(leader) = self.newest_leader else { return false };
        let inherited = leader.last_write_at_promotion;
        match id.config.cmp(&self.newest_config_number) {
            Ordering::Less => id.place > inherited.place || id.config > inherited.config,
            Ordering::Equal => id.place > leader.last_position,
            Ordering::Greater => false,
        }
    }

    /// Remembers the label of an acknowledged request, for [`Self::describe_lost_writes`].
    pub(crate) fn label_ack(&mut self, id: WriteId, request: &std::sync::Arc<str>) {
        if id.place > self.last_acked.0 {
            self.last_acked = (id.place, request.clone());
        }
    }

    /// Names `count` lost writes. A leader can lack only the end of the log, so the last acknowledged write is among them.
    pub(crate) fn describe_lost_writes(&self, count: u64) -> String {
        match (count, &self.last_acked.1) {
            (1, request) => format!("the acknowledged “{request}”"),
            (_, request) => format!("{count} acknowledged writes, including “{request}”"),
        }
    }

    /// The label of the request that [`Self::describe_lost_writes`] names.
    pub(crate) fn last_acked_request(&self) -> &str {
        &self.last_acked.1
    }

    /// The leader of the newest configuration, if it is known.
    pub(crate) fn newest_leader_id(&self) -> Option<ActorId> {
        self.newest_leader.map(|leader| leader.node)
    }

    /// Records that a client received the acknowledgement of write `id`. Returns true if the write is already lost, because the
    /// newest leader lacks it or a later configuration has overwritten it.
    pub fn record_ack_detecting_loss(&mut self, id: WriteId) -> bool {
        let overwrites =
            |(_, first): &(ActorId, WriteId)| first.config > id.config && first.place <= id.place;
        if self.is_missing_from_leader(id) || self.first_write_per_config.iter().any(overwrites) {
            return true;
        }
        self.config_number_by_acked_position.insert(id.place, id.config);
        keep_highest_keys(&mut self.config_number_by_acked_position, MAX_TRACKED_WRITES);
        false
    }

    /// Records that the leader `node` appended the write `id` to its log, and returns how many acknowledged writes this loses.
    /// Any acknowledged write at position `id.place` or later is lost, because the leader's log evidently lacked it. A write from
    /// an outdated configuration is ignored and returns 0.
    pub fn record_ordered_write(&mut self, node: ActorId, id: WriteId) -> u64 {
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
        self.config_number_by_acked_position.split_off(&id.place).len() as u64
    }

    /// Records that server `id` started in or adopted configuration `config`, with a log that ends at `last`. Returns how many
    /// acknowledged writes that log lacks if the server leads the newest configuration, and otherwise 0. Any writes that it had
    /// appended as leader beyond `last` are forgotten, because no other node saw them.
    pub fn record_role_change(&mut self, id: ActorId, is_leader: bool, config: u64, last: WriteId) -> u64 {
        self.first_write_per_config.retain(|(by, first)| *by != id || first.place <= last.place);
        self.newest_leader.take_if(|leader| leader.node == id && config < self.newest_config_number);
        if !is_leader || config < self.newest_config_number {
            return 0;
        }
        self.newest_config_number = config;
        let leader = LeaderLogSummary { node: id, last_write_at_promotion: last, last_position: last.place };
        self.newest_leader = Some(leader);
        // Configuration numbers never decrease along a log, so it has no write from a configuration later than that of `last`.
        self.first_write_per_config.retain(|(_, first)| first.config <= last.config);
        let acked = &mut self.config_number_by_acked_position;
        let before = acked.len();
        acked.retain(|place, by| *place <= last.place && *by <= last.config);
        (before - acked.len()) as u64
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
        assert!((1..=5).all(|place| !lost.record_ack_detecting_loss(id(place, 1))));
        assert_eq!(
            (lost.record_role_change(N2, true, 2, id(3, 1)), lost.record_role_change(N2, true, 3, id(3, 1))),
            (2, 0)
        );
        assert_eq!(
            lost.record_role_change(N1, true, 1, id(0, 0)),
            0,
            "who hears late that it leads an old configuration leads nobody"
        );
        assert_eq!(lost.record_role_change(N2, true, 3, id(0, 0)), 3, "it came back with nothing");
    }

    #[test]
    fn a_late_acknowledgement_is_a_lost_write_if_the_new_leader_lacks_it() {
        let mut lost = LostWriteDetector::default();
        lost.record_role_change(N2, true, 2, id(3, 1));
        assert!(lost.record_ack_detecting_loss(id(4, 1)));
        assert_eq!(lost.record_ordered_write(N2, id(4, 2)), 0, "the loss is counted once");
        assert_eq!(lost.record_ordered_write(N1, id(4, 1)), 0, "n1 has not heard yet that others go on");
        assert!(
            lost.record_ack_detecting_loss(id(5, 1))
                && !lost.record_ack_detecting_loss(id(3, 1))
                && !lost.record_ack_detecting_loss(id(4, 2))
        );
        lost.record_role_change(N2, false, 1, id(3, 1));
        assert!(!lost.record_ack_detecting_loss(id(5, 1)), "n2 forgot its write before anybody heard of it");
    }

    #[test]
    fn a_returning_leader_has_only_the_writes_in_its_own_log() {
        let mut lost = LostWriteDetector::default();
        lost.record_role_change(N1, true, 2, id(3, 1));
        lost.record_ordered_write(N1, id(4, 2));
        // n2 never replicated that write. It has its own fourth write, from configuration 1, and now becomes the leader.
        assert_eq!(lost.record_role_change(N2, true, 3, id(4, 1)), 0);
        assert!(!lost.record_ack_detecting_loss(id(4, 1)), "the one that n1 had in its place is gone");
        lost.record_ordered_write(N2, id(5, 3));
        assert!(!lost.record_ack_detecting_loss(id(5, 3)));
        assert_eq!(
            lost.record_role_change(N1, true, 4, id(6, 2)),
            1,
            "n1 has a fifth write, and not the one that was acknowledged"
        );
    }
}
