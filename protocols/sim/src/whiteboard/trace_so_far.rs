//! The part of a trace that a picture may read: everything up to the moment shown, and nothing after it.

use super::{DiagramItem, ItemStyle, Lane, PanelRequest};
use crate::ids::{ActorId, EventId, MessageId, OperationId};
use crate::protocol::data::Fact;
use crate::time::{Span, Time};
use crate::trace::timeline_data::{
    MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, TimelineActorState,
};
use crate::trace::{EventKind, EventRecord, Trace};
use std::ops::Range;

/// The first violation of a guarantee or an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Violation<'a> {
    /// The ID of the guarantee or invariant.
    pub id: &'static str,
    /// The simulated time at which the violation was detected.
    pub at: Time,
    /// The client operations that prove the violation. Empty if what was violated is an invariant rather than a guarantee.
    pub operations: &'a [OperationId],
}

/// A read-only view of a run's trace up to the moment shown, from which a lab draws its diagram.
///
/// A picture is redrawn whenever that moment changes, so its cost must not grow with the length of the run. Each query
/// therefore returns at most the newest [`TraceSoFar::MAX_TRACE_RECORDS_PER_LOOKUP`] records of its period.
#[derive(Clone, Copy)]
pub struct TraceSoFar<'a> {
    trace: &'a Trace,
    next_event_id: EventId,
    now: Time,
    violation: Option<Violation<'a>>,
    pub(super) request: Option<PanelRequest<'a>>,
}

impl<'a> TraceSoFar<'a> {
    /// The maximum number of trace records, such as facts or messages, that one query reads. If its period has more, the oldest
    /// are skipped.
    pub const MAX_TRACE_RECORDS_PER_LOOKUP: usize = 8_000;
    /// How long a diagram keeps showing the moment of a violation before it returns to the current time.
    const VIOLATION_IN_VIEW_DURATION: Span = Span::secs(10);

    /// Creates a view of the first `event_count` events of a trace, as seen at time `now`.
    pub fn new(trace: &'a Trace, event_count: EventId, now: Time, violation: Option<Violation<'a>>) -> Self {
        Self { trace, next_event_id: event_count, now, violation, request: None }
    }

    /// The simulated time of the moment being displayed, where this view of the trace ends.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Returns the run's first violation of a guarantee or invariant, or `None` if there is none up to the moment being
    /// displayed.
    pub fn violation(&self) -> Option<Violation<'a>> {
        self.violation
    }

    /// The time that a diagram should keep in view: when the violation was detected, if that was recent, and otherwise
    /// [`TraceSoFar::now`].
    pub fn time_in_view(&self) -> Time {
        let recent = self
            .violation
            .filter(|violation| self.now.since(violation.at) <= Self::VIOLATION_IN_VIEW_DURATION);
        recent.map_or(self.now, |violation| violation.at)
    }

    /// Returns the (start, end) of the period that a timeline should show. The period has the given `length` and ends shortly
    /// after [`TraceSoFar::time_in_view`]. Early in a run, it is moved later so that it starts at time zero. In a
    /// lesson's scene, it covers the step instead.
    pub fn timeline_window(&self, length: Span) -> (Time, Time) {
        if let Some(window) = self.scene_window(length) {
            return window;
        }
        let to = (self.time_in_view() + Span(length.0 / 10)).max(Time::ZERO + length);
        (Time(to.0 - length.0), to)
    }

    /// The facts that the protocol reported in a period, oldest first. `F` is the lab's own type of fact.
    pub fn facts<F: Fact>(
        &self,
        period: (Time, Time),
    ) -> impl DoubleEndedIterator<Item = (Time, ActorId, &'a F)> + Clone + use<'a, F> {
        let facts = &self.trace.facts;
        let stated = facts.typed_protocol_facts::<F>();
        self.fact_index_range(period).filter_map(move |index| {
            let (at, actor, index) = facts.locate_protocol_fact(index)?;
            Some((at, actor, stated?.get(index)?))
        })
    }

    /// Like [`TraceSoFar::facts`], but each fact also has the event in which it was reported.
    pub fn facts_with_events<F: Fact>(
        &self,
        period: (Time, Time),
    ) -> impl DoubleEndedIterator<Item = (Time, ActorId, EventId, &'a F)> + use<'a, F> {
        let records = self.trace.facts.range(self.fact_index_range(period));
        records.filter_map(|record| Some((record.at, record.actor, record.event, record.downcast()?)))
    }

    fn fact_index_range(&self, (from, to): (Time, Time)) -> Range<usize> {
        let facts = &self.trace.facts;
        let end = facts
            .first_fact_index_from_event(self.next_event_id)
            .min(facts.count_leading_facts_by_time(&|at| at <= to));
        limit_to_newest_records(facts.count_leading_facts_by_time(&|at| at < from)..end)
    }

    /// Returns the client operations invoked between `from` and `to`, oldest first. An operation that completes after the moment
    /// being displayed is reported as still pending.
    pub fn operations(&self, (from, to): (Time, Time)) -> Vec<OperationRecord> {
        let all = &self.trace.timeline.operations;
        let end = all.partition_point(|it| it.invoked_by < self.next_event_id && it.invoked <= to);
        let range = limit_to_newest_records(all.partition_point(|it| it.invoked < from)..end);
        all[range].iter().map(|operation| self.operation_as_of_now(operation)).collect()
    }

    /// The operations that prove the violation, if there is one.
    pub fn counterexample_operations(&self) -> Vec<OperationRecord> {
        let ids = self.violation.map_or(&[][..], |violation| violation.operations);
        ids.iter()
            .filter_map(|id| self.trace.timeline.operations.get(id.0 as usize))
            .map(|it| self.operation_as_of_now(it))
            .collect()
    }

    fn operation_as_of_now(&self, operation: &OperationRecord) -> OperationRecord {
        let mut operation = operation.clone();
        if operation.completed_by.is_some_and(|event| event >= self.next_event_id) {
            (operation.completed, operation.completed_by, operation.answered_by) = (None, None, None);
            operation.outcome = OperationOutcome::Pending;
            operation.output.clear();
        }
        operation
    }

    /// Returns the messages sent between `from` and `to`, oldest first, each with the ID of its message kind. A message that is
    /// delivered or lost after the moment being displayed is reported as still in flight.
    pub fn messages(&self, period: (Time, Time)) -> Vec<(MessageArrow, &'static str)> {
        self.messages_with_ids(period).into_iter().map(|(_, message, kind)| (message, kind)).collect()
    }

    /// Like [`TraceSoFar::messages`], but each message also has its ID.
    pub fn messages_with_ids(
        &self,
        (from, to): (Time, Time),
    ) -> Vec<(MessageId, MessageArrow, &'static str)> {
        let story = &self.trace.timeline;
        let end =
            story.arrows.partition_point(|arrow| arrow.sent_by < self.next_event_id && arrow.sent <= to);
        let range = limit_to_newest_records(story.arrows.partition_point(|arrow| arrow.sent < from)..end);
        let describe = |(index, arrow): (usize, MessageArrow)| {
            let kind = story.kinds.get(usize::from(arrow.kind)).copied().unwrap_or_default();
            (MessageId(index as u64), self.message_as_of_now(arrow), kind)
        };
        range.clone().zip(story.arrows.range(range)).map(describe).collect()
    }

    /// A message as of the moment being displayed, or `None` if it has not been sent by then.
    pub fn message(&self, id: MessageId) -> Option<MessageArrow> {
        let arrow = self.trace.timeline.arrow(id)?;
        (arrow.sent_by < self.next_event_id && arrow.sent <= self.now).then(|| self.message_as_of_now(arrow))
    }

    fn message_as_of_now(&self, mut arrow: MessageArrow) -> MessageArrow {
        if arrow.ended > self.now
            || arrow.end == MessageOutcome::Delivered && arrow.end_event >= self.next_event_id
        {
            (arrow.end, arrow.ended) = (MessageOutcome::InFlight, Time::MAX);
        }
        arrow
    }

    /// If `event` completes a disk sync, returns the event that requested the sync.
    pub fn sync_request(&self, event: EventId) -> Option<EventRecord> {
        let synced = self.trace.event(event).filter(|record| record.kind == EventKind::DiskSynced)?;
        self.trace.event(synced.trigger)
    }

    /// An actor's states (its roles, crashes and pauses) that overlap a period, each with its start and its end so far.
    pub fn actor_states(
        &self,
        actor: ActorId,
        (from, to): (Time, Time),
    ) -> Vec<(Time, Time, TimelineActorState)> {
        let bands = self.trace.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
        let bands = &bands[..bands.partition_point(|band| band.event < self.next_event_id)];
        let first = bands.partition_point(|band| band.from <= from).saturating_sub(1);
        let range = limit_to_newest_records(first..bands.partition_point(|band| band.from <= to));
        let end = |index: usize| bands.get(index + 1).map_or(self.now, |next| next.from);
        range.map(|index| (bands[index].from, end(index), bands[index].state)).collect()
    }

    /// Whether an actor is paused at the moment shown.
    pub fn is_paused(&self, actor: ActorId) -> bool {
        matches!(
            self.actor_states(actor, (self.now, self.now)).last(),
            Some((.., TimelineActorState::Paused))
        )
    }

    /// Creates a timeline lane for an actor, with a bar for each of its crashes and pauses in the period.
    pub fn lane_with_downtime(&self, heading: &str, actor: ActorId, period: (Time, Time)) -> Lane {
        let mut lane = Lane::new(DiagramItem::new(heading, ItemStyle::Plain).selecting(actor));
        for (from, to, state) in self.actor_states(actor, period) {
            match state {
                TimelineActorState::Down if to > from => {
                    lane.add_bar(from, to, DiagramItem::new("down", ItemStyle::Down))
                }
                TimelineActorState::Paused => {
                    lane.add_bar(from, to, DiagramItem::new("paused", ItemStyle::Down))
                }
                _ => {}
            }
        }
        lane
    }

    /// Returns the whole trace, for queries that this type has no method for. It may include events after the moment being
    /// displayed, which a diagram must ignore: those from [`TraceSoFar::next_event_id`] on.
    pub fn trace(&self) -> &'a Trace {
        self.trace
    }

    /// The number of trace events up to the moment being displayed, which is also the ID of the first event after it.
    pub fn next_event_id(&self) -> EventId {
        self.next_event_id
    }
}

/// Shortens a range of indices to its last [`TraceSoFar::MAX_TRACE_RECORDS_PER_LOOKUP`] elements.
fn limit_to_newest_records(range: Range<usize>) -> Range<usize> {
    range.start.max(range.end.saturating_sub(TraceSoFar::MAX_TRACE_RECORDS_PER_LOOKUP)).min(range.end)
        ..range.end
}
