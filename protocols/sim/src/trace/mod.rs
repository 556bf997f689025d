//! The record of a run, which playback, lessons, measures and explanations read.
//!
//! The trace is not part of a run's state. A [`TraceRecorder`] writes it once, when the run first executes. A replay from a
//! keyframe uses a recorder that is silent or collects only notes.
//!
//! Runs often have a million events, so the large lists ([`EventLog`], [`FactLog`], [`timeline_data::MessageArrows`]) are stored packed
//! and return their items by value.

pub mod coverage;
pub mod digest;
pub mod facts;
mod queries;
pub mod subject;
pub mod timeline_data;

use crate::collections::paged_vec::{List, PagedVec, list};
use crate::ids::{ActorId, EventId, MessageId, OperationId, narrow_id_to_u32, widen_id_to_u64};
use crate::time::Time;
pub use crate::trace::facts::{FactLog, FactRecord};
use crate::trace::timeline_data::TimelineData;
use std::sync::Arc;

/// The kind of a simulated event, with the message, timer or command that it concerns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum EventKind {
    /// An actor started (or restarted).
    ActorStarted,
    /// A message was delivered, and its receiver handled it.
    Deliver(MessageId),
    /// A timer fired. Holds the timer's ID, the number that [`Timer::pack`](crate::protocol::Timer::pack) encodes it as.
    Timer(u64),
    /// A disk sync (fsync) completed.
    DiskSynced,
    /// A node was notified that its disk is full or has failed.
    DiskFailed,
    /// A command ran. Holds its index in [`TimelineData::marks`].
    Command(u32),
    /// An actor handled a command that is specific to its lab, such as `add n6`. This includes client requests that are issued as
    /// commands rather than by the workload.
    LabCommand,
    /// A temporary fault expired.
    FaultEnded,
    /// A message was lost.
    Lost(MessageId),
}

impl EventKind {
    /// A fixed number that identifies the variant. It goes into the hash of a run's trace and into `PackedEvent`, so it must
    /// not change.
    #[inline]
    pub(crate) fn stable_variant_tag(self) -> u64 {
        match self {
            EventKind::ActorStarted => 1,
            EventKind::Deliver(_) => 2,
            EventKind::Timer(_) => 3,
            EventKind::DiskSynced => 4,
            EventKind::DiskFailed => 5,
            EventKind::Command(_) => 6,
            EventKind::LabCommand => 7,
            EventKind::FaultEnded => 8,
            EventKind::Lost(_) => 9,
        }
    }
}

/// The record of one simulated event: when and where it happened, and which events caused it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRecord {
    /// When the event happened.
    pub at: Time,
    /// The actor that handled it, or `None` for events such as commands.
    pub actor: Option<ActorId>,
    /// The kind of event.
    pub kind: EventKind,
    /// The event that sent the message, set the timer or requested the sync. The event's own ID if there is none.
    pub trigger: EventId,
    /// The actor's previous event, or the event's own ID if there is none.
    pub previous: EventId,
}

/// The parts of an [`EventRecord`] that are needed to find the event's causes. It is cheaper to read than the full record, which
/// matters in scans over millions of events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CausalLinks {
    /// When the event happened.
    pub at: Time,
    /// The actor that handled it, or `None` for events such as commands.
    pub actor: Option<ActorId>,
    /// Whether the event is of a kind that a command can cause immediately: an actor's start or a timer firing. A search for its
    /// causes must then also consider the commands at the same virtual time.
    pub at_once: bool,
    /// The event that sent the message, set the timer or requested the disk sync. This event's own ID if there is none.
    pub trigger: EventId,
    /// The same actor's previous event, or this event's own ID if there is none.
    pub previous: EventId,
}

/// The [`CausalLinks`] of a block of up to 64 consecutive events, as returned by [`EventLog::causal_links_block`].
#[derive(Clone, Copy, Debug)]
pub struct CausalLinksBlock<'a> {
    packed_events: &'a [PackedEvent],
}

impl CausalLinksBlock<'_> {
    /// Iterates over the links in event order.
    #[inline(always)]
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = CausalLinks> + ExactSizeIterator + '_ {
        self.packed_events.iter().map(PackedEvent::causal_links)
    }

    /// Returns a bitmask of the block's events that a member of `actors` handled, with the first event in the lowest bit. Returns
    /// `None` unless each of those events is certain to have been caused by a member too.
    ///
    /// An event's cause is certain only for a message delivery, a disk sync, or a timer that is the first event at its virtual
    /// time.
    #[inline]
    pub fn internally_caused_event_mask(&self, actors: &ActorSet) -> Option<u64> {
        // Check every event, to avoid branching.
        let (mut word, mut sure) = (0, true);
        for (bit, event) in self.packed_events.iter().enumerate() {
            let within = actors.is_member_by_actor_id[usize::from(event.raw_actor_id)];
            word |= u64::from(within) << bit;
            sure &=
                !within | actors.contains_whole_hash_bucket[usize::from(event.triggering_actor_hash_bucket)];
        }
        sure.then_some(word)
    }
}

/// A set of actors, optimised for millions of lookups.
#[derive(Clone, Debug)]
pub struct ActorSet {
    /// Membership, indexed by raw actor ID.
    is_member_by_actor_id: Vec<bool>,
    /// For each bucket of actors (those with the same [`actor_hash_bucket`]), whether all of them are in the set. Stored events
    /// record only the bucket of the actor that triggered them, so this shows whether that actor is certain to be a member.
    contains_whole_hash_bucket: [bool; 256],
    /// For each bucket of actors (those with the same [`actor_hash_bucket`]), how many of them are not in the set. Only the run's
    /// actors are counted.
    non_member_count_by_bucket: [u16; 256],
}

impl ActorSet {
    /// Creates an empty set. `all_actors` must list every actor of the run.
    pub fn empty_subset_of(all_actors: impl IntoIterator<Item = ActorId>) -> Self {
        let mut non_member_count_by_bucket = [0; 256];
        all_actors
            .into_iter()
            .for_each(|actor| non_member_count_by_bucket[usize::from(actor_hash_bucket(actor))] += 1);
        Self {
            is_member_by_actor_id: vec![false; usize::from(u16::MAX) + 1],
            contains_whole_hash_bucket: [false; 256],
            non_member_count_by_bucket,
        }
    }

    /// Whether the set contains `actor`. Always false for `None`.
    #[inline(always)]
    pub fn is_member(&self, actor: Option<ActorId>) -> bool {
        self.is_member_by_actor_id[usize::from(actor.map_or(0, ActorId::raw))]
    }

    /// Adds an actor to the set.
    pub fn insert(&mut self, actor: ActorId) {
        if !std::mem::replace(&mut self.is_member_by_actor_id[usize::from(actor.raw())], true) {
            let name = usize::from(actor_hash_bucket(actor));
            self.non_member_count_by_bucket[name] = self.non_member_count_by_bucket[name].saturating_sub(1);
            self.contains_whole_hash_bucket[name] = self.non_member_count_by_bucket[name] == 0;
        }
    }
}

/// Hashes an actor's ID to a nonzero byte, its *bucket*, which is small enough to store in every [`PackedEvent`]. Several actors
/// may share a bucket.
#[inline]
fn actor_hash_bucket(actor: ActorId) -> u8 {
    (actor.raw() % 255) as u8 + 1
}

/// The value stored in place of an [`actor_hash_bucket`] when an event's cause cannot be attributed to a single actor. That
/// function never returns this value.
const UNATTRIBUTED_CAUSE_BUCKET: u8 = 0;

/// The compact form in which an [`EventLog`] stores an [`EventRecord`]. It takes half as much memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PackedEvent {
    at: Time,
    trigger_event: u32,
    previous_event: u32,
    /// The data of the event's [`EventKind`] variant, which `kind_tag` identifies: a message ID, a timer ID or an index into
    /// [`TimelineData::marks`]. It is 0 for variants without data.
    event_kind_payload: u32,
    /// The [`ActorId::raw`] value of the actor that handled the event, or 0 if no actor did.
    raw_actor_id: u16,
    kind_tag: u8,
    /// A one-byte hash ([`actor_hash_bucket`]) of the actor whose event triggered this one. It is [`UNATTRIBUTED_CAUSE_BUCKET`]
    /// if this event may have another cause, such as a command.
    triggering_actor_hash_bucket: u8,
}

impl PackedEvent {
    #[inline(always)]
    fn causal_links(&self) -> CausalLinks {
        let PackedEvent { at, trigger_event, previous_event, raw_actor_id, kind_tag, .. } = *self;
        CausalLinks {
            at,
            actor: (raw_actor_id != 0).then(|| ActorId::from_raw(raw_actor_id)),
            at_once: matches!(kind_tag, 1 | 3),
            trigger: EventId(widen_id_to_u64(trigger_event)),
            previous: EventId(widen_id_to_u64(previous_event)),
        }
    }
}

/// The value that a [`PackedEvent`] holds in place of a timer ID that does not fit in 32 bits. The real ID is in
/// [`EventLog::overflow_timer_ids_by_event`].
const TIMER_ID_OVERFLOW_MARKER: u32 = u32::MAX;

/// A run's events, indexed by [`EventId`]. They are stored packed and returned by value.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EventLog {
    packed_events: PagedVec<PackedEvent>,
    /// The timer IDs that are too large for a [`PackedEvent`], as (event index, timer ID) pairs sorted by event index.
    overflow_timer_ids_by_event: Vec<(u32, u64)>,
}

list!(EventLog, EventRecord);

impl List for EventLog {
    type Item<'a> = EventRecord;

    fn count(&self) -> usize {
        self.packed_events.len()
    }

    #[inline]
    fn at(&self, index: usize) -> EventRecord {
        let PackedEvent {
            at, trigger_event, previous_event, event_kind_payload, raw_actor_id, kind_tag, ..
        } = self.packed_events.at(index);
        let kind = match kind_tag {
            1 => EventKind::ActorStarted,
            2 => EventKind::Deliver(MessageId(widen_id_to_u64(event_kind_payload))),
            3 => EventKind::Timer(self.unpack_timer_id(index, event_kind_payload)),
            4 => EventKind::DiskSynced,
            5 => EventKind::DiskFailed,
            6 => EventKind::Command(event_kind_payload),
            7 => EventKind::LabCommand,
            8 => EventKind::FaultEnded,
            _ => EventKind::Lost(MessageId(widen_id_to_u64(event_kind_payload))),
        };
        EventRecord {
            at,
            actor: (raw_actor_id != 0).then(|| ActorId::from_raw(raw_actor_id)),
            kind,
            trigger: EventId(widen_id_to_u64(trigger_event)),
            previous: EventId(widen_id_to_u64(previous_event)),
        }
    }
}

impl EventLog {
    /// Returns the causal predecessors of the event at an index.
    #[inline]
    pub fn causal_links(&self, index: usize) -> Option<CausalLinks> {
        self.packed_events.get(index).map(PackedEvent::causal_links)
    }

    /// Returns the [`CausalLinks`] of a block of up to 64 events, starting at event `64 * block_index`, for bulk scans.
    #[inline]
    pub fn causal_links_block(&self, block_index: usize) -> CausalLinksBlock<'_> {
        CausalLinksBlock { packed_events: self.packed_events.slice_within_page(block_index * 64, 64) }
    }

    /// Appends an event.
    #[inline(always)]
    pub fn push(&mut self, record: EventRecord) {
        let event_kind_payload = match record.kind {
            EventKind::Deliver(id) | EventKind::Lost(id) => narrow_id_to_u32(id.0),
            EventKind::Timer(packed) => self.pack_timer_id(packed),
            EventKind::Command(mark) => mark,
            _ => 0,
        };
        self.packed_events.push(PackedEvent {
            at: record.at,
            trigger_event: narrow_id_to_u32(record.trigger.0),
            previous_event: narrow_id_to_u32(record.previous.0),
            event_kind_payload,
            raw_actor_id: record.actor.map_or(0, ActorId::raw),
            kind_tag: record.kind.stable_variant_tag() as u8,
            triggering_actor_hash_bucket: self.hash_bucket_of_triggering_actor(record),
        });
    }

    /// Returns a one-byte hash ([`actor_hash_bucket`]) of the actor that triggered `record`, the event about to be appended.
    /// Returns [`UNATTRIBUTED_CAUSE_BUCKET`] if the event may have another cause, such as a command.
    ///
    /// For example, a command can start an actor or fire a timer. A timer is known not to have been fired by one only if it is
    /// the first event at its virtual time.
    #[inline]
    fn hash_bucket_of_triggering_actor(&self, record: EventRecord) -> u8 {
        let plain = match record.kind {
            EventKind::Deliver(_) | EventKind::DiskSynced => true,
            EventKind::Timer(_) => {
                let before =
                    self.packed_events.len().checked_sub(1).and_then(|last| self.packed_events.get(last));
                before.is_none_or(|before| before.at != record.at)
            }
            _ => false,
        };
        let trigger = usize::try_from(record.trigger.0).ok().and_then(|at| self.packed_events.get(at));
        // An event without a trigger depends only on its own actor.
        let actor = trigger.map_or(record.actor, |trigger| {
            (trigger.raw_actor_id != 0).then(|| ActorId::from_raw(trigger.raw_actor_id))
        });
        actor.filter(|_| plain && record.actor.is_some()).map_or(UNATTRIBUTED_CAUSE_BUCKET, actor_hash_bucket)
    }

    #[inline]
    fn pack_timer_id(&mut self, timer_id: u64) -> u32 {
        let narrow = narrow_id_to_u32(timer_id);
        if narrow == TIMER_ID_OVERFLOW_MARKER {
            self.store_overflow_timer_id(timer_id);
        }
        narrow
    }

    #[cold]
    fn store_overflow_timer_id(&mut self, timer_id: u64) {
        self.overflow_timer_ids_by_event.push((self.packed_events.len() as u32, timer_id));
    }

    fn unpack_timer_id(&self, index: usize, payload: u32) -> u64 {
        if payload != TIMER_ID_OVERFLOW_MARKER {
            return payload.into();
        }
        let found =
            self.overflow_timer_ids_by_event.binary_search_by_key(&(index as u32), |(event, _)| *event);
        found.map_or(u64::MAX, |at| self.overflow_timer_ids_by_event[at].1)
    }

    /// Keeps the first `len` events and discards the rest.
    pub fn truncate(&mut self, len: usize) {
        self.packed_events.truncate(len);
        self.overflow_timer_ids_by_event
            .truncate(self.overflow_timer_ids_by_event.partition_point(|(event, _)| (*event as usize) < len));
    }

    fn size_bytes(&self) -> u64 {
        self.packed_events.size_bytes()
            + (self.overflow_timer_ids_by_event.capacity() * size_of::<(u32, u64)>()) as u64
    }
}

/// The invocation or completion of a client operation. The consistency checkers read a run as a sequence of these.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HistoryStep {
    /// An operation was invoked.
    Invoked(OperationId),
    /// An operation completed. Its record holds the outcome.
    Completed(OperationId),
}

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The index in the lab's list of invariants.
    pub invariant: usize,
    /// When the violation was detected.
    pub at: Time,
    /// The event at which it was detected.
    pub event: EventId,
    /// A description of the violation.
    pub sentence: Arc<str>,
}

/// All records of a run so far.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// The events, indexed by [`EventId`].
    pub events: EventLog,
    /// The data that the timeline draws.
    pub timeline: TimelineData,
    /// The reported facts, in order.
    pub facts: FactLog,
    /// The invocations and completions of client operations in order, each with the event in which it happened.
    pub history: Vec<(EventId, HistoryStep)>,
    /// The first violation of each invariant that must always hold, in order of occurrence.
    pub violations: Vec<Violation>,
}

impl Trace {
    /// Returns the display names of the lab that produced this trace. They map IDs to the titles that users read.
    pub fn names(&self) -> crate::names::DisplayNames {
        self.facts.display_names
    }

    /// Returns the record of an event, or `None` if the trace does not reach that far.
    pub fn event(&self, id: EventId) -> Option<EventRecord> {
        self.events.get(usize::try_from(id.0).ok()?)
    }

    /// What the monitor said that `violation` concerns; see [`MonitorReport::concerns`](crate::protocol::MonitorReport::concerns).
    pub fn subjects_of(&self, violation: &Violation) -> &[crate::trace::subject::Subject] {
        self.facts.violation_subjects.get(&violation.invariant).map_or(&[], Vec::as_slice)
    }

    /// The error in the lab's own code that stopped the run, if that was in one of the first `event_count` events.
    pub fn lab_error(&self, event_count: EventId) -> Option<&crate::lab::LabError> {
        self.facts.lab_error.as_ref().filter(|(event, _)| *event < event_count).map(|(_, error)| error)
    }

    /// The value of type `T` that the handler of `event` passed to [`Context::annotate`](crate::Context::annotate).
    pub fn annotation<T: 'static>(&self, event: EventId) -> Option<&T> {
        self.facts.annotation(event)
    }

    /// The [annotations](Self::annotation) of type `T` among `events`, in order.
    pub fn annotations_in<T: 'static>(
        &self,
        events: std::ops::Range<EventId>,
    ) -> impl DoubleEndedIterator<Item = (EventId, &T)> {
        let all = &self.facts.annotations;
        let before_end = &all[..all.partition_point(|(event, _)| *event < events.end)];
        let within = &before_end[before_end.partition_point(|(event, _)| *event < events.start)..];
        within.iter().filter_map(|(event, value)| Some((*event, value.downcast_ref()?)))
    }

    /// The approximate memory use, in bytes.
    pub fn size_bytes(&self) -> u64 {
        let operations =
            self.timeline.operations.capacity() * size_of::<crate::trace::timeline_data::OperationRecord>();
        let history = self.history.capacity() * size_of::<(EventId, HistoryStep)>();
        self.events.size_bytes()
            + self.timeline.arrows.size_bytes()
            + self.facts.size_bytes()
            + (operations + history) as u64
    }

    /// Iterates over the facts called `name` that were reported during or before `event`, newest first.
    pub fn facts_by_name_up_to<'a>(
        &'a self,
        event: EventId,
        name: &'a str,
    ) -> impl Iterator<Item = FactRecord<'a>> {
        let end = self.facts.first_fact_index_from_event(EventId(event.0.saturating_add(1)));
        self.facts.range(..end).rev().filter(move |fact| fact.name == name)
    }

    /// Discards everything from event `event_count` on, so that a new branch of the run can continue from there. `end` becomes
    /// the timeline's end time.
    ///
    /// `message_count` is the number of messages that had left their senders by then. The caller must supply it, because a
    /// message that waited for a disk sync or was duplicated by a command leaves later than the event that sent it.
    pub fn truncate(&mut self, event_count: EventId, message_count: MessageId, end: Time) {
        let before = |event: EventId| event < event_count;
        self.events.truncate(usize::try_from(event_count.0).unwrap_or(usize::MAX));
        self.facts.truncate(self.facts.first_fact_index_from_event(event_count));
        self.facts.annotations.retain(|(event, _)| before(*event));
        self.facts.goals.truncate(event_count);
        self.facts.lab_error.take_if(|(event, _)| !before(*event));
        self.violations.truncate(self.violations.partition_point(|v| before(v.event)));
        self.history.truncate(self.history.partition_point(|(event, _)| before(*event)));
        let story = &mut self.timeline;
        story.marks.truncate(story.marks.partition_point(|m| before(m.event)));
        story.whole.truncate(story.whole.partition_point(|(event, _)| before(*event)));
        for lane in &mut story.lanes {
            let keep = lane.bands.partition_point(|b| before(b.event));
            lane.bands.truncate(keep);
        }
        let keep = story.operations.partition_point(|o| before(o.invoked_by));
        story.operations.truncate(keep);
        for operation in &mut story.operations {
            if operation.completed_by.is_some_and(|event| !before(event)) {
                operation.completed = None;
                operation.completed_by = None;
                operation.outcome = crate::trace::timeline_data::OperationOutcome::Pending;
                operation.output.clear();
                operation.answered_by = None;
            }
        }
        story.rewind_arrows(usize::try_from(message_count.0).unwrap_or(usize::MAX), event_count, end);
        story.end = end;
    }
}

/// A node's explanation of a decision. Notes are produced only when part of a run is replayed to explain it.
#[derive(Clone, Debug, PartialEq)]
pub struct DecisionNote {
    /// The event during which the note was made.
    pub event: EventId,
    /// The virtual time at which the note was made.
    pub at: Time,
    /// The actor that made the note.
    pub actor: ActorId,
    /// The decision and the values that led to it, such as "vote denied: candidate's last term 2 < mine 3".
    pub text: String,
}

/// Where a running simulation writes its records: a [`Trace`], a list of [`DecisionNote`]s, or nowhere.
#[derive(Default)]
pub struct TraceRecorder<'a> {
    /// The trace to append records to. It is `None` during a replay, because the trace already holds those records.
    pub trace: Option<&'a mut Trace>,
    /// The list that receives the actors' explanations of their decisions, or `None` if they are not being collected.
    pub notes: Option<&'a mut Vec<DecisionNote>>,
}

impl<'a> TraceRecorder<'a> {
    /// Creates a recorder that records nothing, for replaying a part of the run that is already in the trace.
    pub fn discarding() -> Self {
        Self { trace: None, notes: None }
    }

    /// Creates a recorder that appends events, facts and operations to `trace`.
    pub fn for_trace(trace: &'a mut Trace) -> Self {
        Self { trace: Some(trace), notes: None }
    }

    /// Creates a recorder that collects only the nodes' notes.
    pub fn for_decision_notes(notes: &'a mut Vec<DecisionNote>) -> Self {
        Self { trace: None, notes: Some(notes) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_masks_are_returned_only_when_all_causes_are_known() {
        let n = ActorId::node;
        // n1 and n256 share a bucket.
        assert_eq!(actor_hash_bucket(n(1)), actor_hash_bucket(n(256)));
        let mut events = EventLog::default();
        let mut push = |at, actor: Option<ActorId>, kind, trigger| {
            let previous = EventId(u64::MAX);
            events.push(EventRecord { at: Time(at), actor, kind, trigger: EventId(trigger), previous });
            events.clone()
        };
        push(1, Some(n(1)), EventKind::Deliver(MessageId(0)), 0);
        push(2, Some(n(2)), EventKind::Deliver(MessageId(1)), 0);
        push(3, Some(n(1)), EventKind::Timer(5), 0);
        let three = push(3, Some(n(2)), EventKind::DiskSynced, 1);
        let mut actors = ActorSet::empty_subset_of([1, 2, 256].map(n));
        assert_eq!(three.causal_links_block(0).internally_caused_event_mask(&actors), Some(0));
        actors.insert(n(2));
        assert_eq!(three.causal_links_block(0).internally_caused_event_mask(&actors), None, "n2 heard of n1");
        actors.insert(n(1));
        assert_eq!(three.causal_links_block(0).internally_caused_event_mask(&actors), None, "or of n256");
        actors.insert(n(256));
        assert_eq!(three.causal_links_block(0).internally_caused_event_mask(&actors), Some(0b1111));
        let second = push(3, Some(n(1)), EventKind::Timer(6), 2);
        assert_eq!(
            second.causal_links_block(0).internally_caused_event_mask(&actors),
            None,
            "a command may be behind it"
        );
        let mut others = ActorSet::empty_subset_of([1, 2, 256].map(n));
        others.insert(n(2));
        assert!(others.is_member(Some(n(2))) && !others.is_member(Some(n(1))) && !others.is_member(None));
    }

    #[test]
    fn events_come_back_as_they_were_put_in() {
        assert_eq!(size_of::<PackedEvent>(), 24);
        let kinds = [
            EventKind::ActorStarted,
            EventKind::Deliver(MessageId(7)),
            EventKind::Timer(3),
            EventKind::Timer(u64::MAX),
            EventKind::Timer(TIMER_ID_OVERFLOW_MARKER.into()),
            EventKind::DiskSynced,
            EventKind::DiskFailed,
            EventKind::Command(9),
            EventKind::LabCommand,
            EventKind::FaultEnded,
            EventKind::Lost(MessageId(8)),
            EventKind::Timer(1 << 40),
        ];
        let record = |at: usize, kind| EventRecord {
            at: Time(u64::MAX - at as u64),
            actor: [None, Some(ActorId::node(1)), Some(ActorId::client(300))][at % 3],
            kind,
            trigger: EventId(at as u64),
            previous: EventId(at as u64 / 2),
        };
        let records: Vec<EventRecord> =
            kinds.iter().cycle().take(100).enumerate().map(|(at, kind)| record(at, *kind)).collect();
        let mut events = EventLog::default();
        records.iter().for_each(|record| events.push(*record));
        assert!(events.iter().eq(records.iter().copied()));
        // Wide timers must still match their events after truncating and appending.
        events.truncate(52);
        records[30..].iter().for_each(|record| events.push(*record));
        assert!(events.range(..52).eq(records[..52].iter().copied()));
        assert!(events.range(52..).eq(records[30..].iter().copied()));
    }
}
