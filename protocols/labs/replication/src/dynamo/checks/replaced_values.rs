//! Detects reads of values that a client has overwritten or deleted, using only clients' requests and responses.
//!
//! It tracks which clients have seen each value, and when one of them got an acknowledgement for a write that replaces it. A
//! value that is written a second time is ambiguous, and is no longer checked.

use crate::dynamo::Dot;
use ValueOverwriteStatus::{ReplacedBy, WrittenOnce, WrittenRepeatedly};
use sim::prelude::*;
use std::collections::BTreeMap;

/// How many of a key's most recently replaced values are remembered.
const MAX_OVERWRITTEN_VALUES: usize = 400;

/// The acknowledged write that replaced a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct AckedOverwrite {
    /// The client that made the write.
    pub writer: ActorId,
    /// The write's ID.
    pub dot: Dot,
    /// When the client received the acknowledgement.
    pub acked_at: Time,
    /// True if the write was a deletion.
    pub is_deletion: bool,
}

/// Whether a value has been written once, written several times, or replaced by a later write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueOverwriteStatus {
    /// Exactly one write of this value has been requested, and no acknowledged write has replaced it yet.
    WrittenOnce,
    /// Clients have requested more than one write of this value. A read of it cannot be attributed to one write, so it is not
    /// reported as overwritten.
    WrittenRepeatedly,
    /// A client that had seen the value has replaced it.
    ReplacedBy(AckedOverwrite),
}

/// Tracks which values of one key clients have overwritten or deleted, to detect a read that returns such a value.
#[derive(Clone, Debug, Default)]
pub(crate) struct OverwrittenValueTracker {
    status_by_value: BTreeMap<Arc<str>, ValueOverwriteStatus>,
    /// The replaced values, oldest first.
    overwritten_values_oldest_first: std::collections::VecDeque<Arc<str>>,
    /// The values that each client has read or written and not yet replaced.
    seen_values_by_client: SortedMap<ActorId, Vec<Arc<str>>>,
    /// For each client's pending write, the values that it replaces and whether it is a deletion.
    pending_overwrites_by_client: SortedMap<ActorId, (Vec<Arc<str>>, bool)>,
}

impl OverwrittenValueTracker {
    /// Records that a client requested a write of `value`, or a deletion if it is `None`.
    pub fn on_write_requested(&mut self, client: ActorId, value: Option<&Arc<str>>) {
        let knows = self.seen_values_by_client.entry(client).or_default();
        let replaced_values = knows.iter().filter(|known| Some(*known) != value).cloned().collect();
        self.pending_overwrites_by_client.insert(client, (replaced_values, value.is_none()));
        let Some(value) = value else { return };
        if !knows.contains(value) {
            knows.push(Arc::clone(value));
        }
        let status = if self.status_by_value.contains_key(value) { WrittenRepeatedly } else { WrittenOnce };
        self.status_by_value.insert(Arc::clone(value), status);
    }

    /// Records that the pending write of client `writer` was acknowledged. The values that the client had seen before it
    /// requested the write now count as overwritten by `dot`.
    pub fn on_write_acked(&mut self, writer: ActorId, dot: Dot, acked_at: Time) {
        let Some((replaced, is_deletion)) = self.pending_overwrites_by_client.remove(&writer) else { return };
        self.seen_values_by_client.entry(writer).or_default().retain(|known| !replaced.contains(known));
        let overwritten = &mut self.overwritten_values_oldest_first;
        for value in replaced {
            if let Some(status @ WrittenOnce) = self.status_by_value.get_mut(&value) {
                *status = ReplacedBy(AckedOverwrite { writer, dot, acked_at, is_deletion });
                overwritten.push_back(value);
            }
        }
        let excess = overwritten.len().saturating_sub(MAX_OVERWRITTEN_VALUES);
        for oldest in overwritten.drain(..excess) {
            self.status_by_value.remove(&oldest);
        }
    }

    /// Records that `client` read `values`, and checks them for an overwritten value. Returns the first such value, with the
    /// write that replaced it. `must_be_visible` says whether the read had to reflect a given write; if not, the value that it
    /// replaced is allowed.
    pub fn check_read(
        &mut self,
        client: ActorId,
        values: &[Arc<str>],
        must_be_visible: impl Fn(&AckedOverwrite) -> bool,
    ) -> Option<(Arc<str>, AckedOverwrite)> {
        let knows = self.seen_values_by_client.entry(client).or_default();
        for value in values {
            if !knows.contains(value) {
                knows.push(Arc::clone(value));
            }
        }
        values.iter().find_map(|value| match self.status_by_value.get(value)? {
            ReplacedBy(replaced) if must_be_visible(replaced) => Some((Arc::clone(value), *replaced)),
            _ => None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const C1: ActorId = ActorId::client(1);
    const C2: ActorId = ActorId::client(2);

    fn name(count: u64) -> Dot {
        Dot { who: C1, count }
    }

    /// Returns true if c2's read of tea is a violation after c1 has written tea and `then` has run.
    fn undone(then: impl Fn(&mut OverwrittenValueTracker)) -> bool {
        let mut tracker = OverwrittenValueTracker::default();
        let tea: Arc<str> = "tea".into();
        tracker.on_write_requested(C1, Some(&tea));
        tracker.on_write_acked(C1, name(1), Time::millis(1));
        then(&mut tracker);
        tracker.check_read(C2, &[tea], |_| true).is_some()
    }

    fn deletes(tracker: &mut OverwrittenValueTracker, client: ActorId) {
        tracker.on_write_requested(client, None);
        tracker.on_write_acked(client, name(2), Time::millis(2));
    }

    #[test]
    fn a_value_deleted_by_a_client_that_saw_it_must_not_be_read() {
        assert!(!undone(|_| {}));
        assert!(undone(|tracker| deletes(tracker, C1)));
        assert!(!undone(|tracker| deletes(tracker, C2)), "c2 had not read it");
        assert!(!undone(|tracker| tracker.on_write_requested(C1, None)), "nobody has heard ok");
        let read_first = |tracker: &mut OverwrittenValueTracker| {
            tracker.check_read(C2, &["tea".into()], |_| true);
            deletes(tracker, C2);
        };
        assert!(undone(read_first));
        let replaced = |tracker: &mut OverwrittenValueTracker| {
            tracker.on_write_requested(C1, Some(&"salt".into()));
            tracker.on_write_acked(C1, name(2), Time::millis(2));
        };
        assert!(undone(replaced));
    }

    #[test]
    fn a_rewritten_value_may_be_read_again() {
        let again = |tracker: &mut OverwrittenValueTracker| {
            deletes(tracker, C1);
            tracker.on_write_requested(C2, Some(&"tea".into()));
        };
        assert!(!undone(again));
    }

    #[test]
    fn memory_use_is_bounded() {
        let mut tracker = OverwrittenValueTracker::default();
        for at in 1..2_000 {
            tracker.on_write_requested(C1, Some(&format!("v{at}").into()));
            tracker.on_write_acked(C1, name(at), Time::millis(at));
        }
        assert!(
            tracker.status_by_value.len() <= MAX_OVERWRITTEN_VALUES + 1
                && tracker.overwritten_values_oldest_first.len() == MAX_OVERWRITTEN_VALUES
        );
        assert_eq!(tracker.seen_values_by_client.get(&C1).map(Vec::len), Some(1));
    }
}
