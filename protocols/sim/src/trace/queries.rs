//! Follows messages and triggers through a trace.

use super::timeline_data::{MessageArrow, RoleCategory, TimelineActorState};
use super::{EventKind, Trace};
use crate::ids::{ActorId, EventId, MessageId};
use crate::time::Time;

impl Trace {
    /// When `event` happened, or zero if the trace does not reach that far.
    pub fn time_of(&self, event: EventId) -> Time {
        self.event(event).map_or(Time::ZERO, |record| record.at)
    }

    /// `event`, the event that sent its message or set its timer, and so on backwards.
    pub fn triggers(&self, event: EventId) -> impl Iterator<Item = EventId> {
        std::iter::successors(Some(event), |event| {
            Some(self.event(*event)?.trigger).filter(|trigger| trigger < event)
        })
    }

    /// The message that `event` delivers.
    pub fn delivered(&self, event: EventId) -> Option<(MessageId, MessageArrow)> {
        let EventKind::Deliver(id) = self.event(event)?.kind else { return None };
        Some((id, self.timeline.arrow(id)?))
    }

    /// The messages that are in flight at some time between `from` and `to`, or are sent then. It may include earlier ones.
    pub fn sent_between(
        &self,
        from: Time,
        to: Time,
    ) -> impl DoubleEndedIterator<Item = (MessageId, MessageArrow)> + Clone {
        let range = self.timeline.arrow_indices_between(from, to);
        range.clone().map(|index| MessageId(index as u64)).zip(self.timeline.arrows.range(range))
    }

    /// The messages that leave in `event`.
    pub fn sent_in(&self, event: EventId) -> impl Iterator<Item = (MessageId, MessageArrow)> + Clone {
        let arrows = &self.timeline.arrows;
        let at = self.time_of(event);
        let first = arrows.partition_point(|arrow| arrow.sent < at);

        let from_then = (first as u64..).map(MessageId).zip(arrows.range(first..));
        from_then
            .take_while(move |(_, arrow)| arrow.sent == at)
            .filter(move |(_, arrow)| arrow.sent_by == event)
    }

    /// Whether `actor` takes a leading role in `event`.
    pub fn becomes_leader(&self, actor: ActorId, event: EventId) -> bool {
        let periods = self.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
        periods.get(periods.partition_point(|period| period.event < event)).is_some_and(|period| {
            period.event == event
                && matches!(period.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader)
        })
    }
}
