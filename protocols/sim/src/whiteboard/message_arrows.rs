//! Draws messages from the trace, so that an arrow cannot disagree with what happened.

use super::{DiagramItem, ItemStyle, LaneArrow, Swimlanes, TraceSoFar};
use crate::ids::{ActorId, EventId, MessageId};
use crate::trace::EventKind;
use crate::trace::timeline_data::MessageOutcome;

impl Swimlanes {
    /// The index of the lane whose heading selects `actor`.
    pub fn lane_of(&self, actor: ActorId) -> Option<usize> {
        self.lanes.iter().position(|lane| lane.heading.actor() == Some(actor))
    }
}

impl TraceSoFar<'_> {
    /// The message that an actor was handling in `event`, even if it first waited for its disk.
    pub fn message_handled_in(&self, event: EventId) -> Option<MessageId> {
        let record = self.sync_request(event).or_else(|| self.trace().event(event))?;
        match record.kind {
            EventKind::Deliver(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the arrow for a message, or `None` if it has not been sent yet or `lane_of` has no lane for one of its ends.
    ///
    /// The arrow has `item`'s style only if the message was delivered. Otherwise its style says that it is lost or in flight.
    pub fn message_arrow(
        &self,
        id: MessageId,
        lane_of: &dyn Fn(ActorId) -> Option<usize>,
        item: DiagramItem,
    ) -> Option<LaneArrow> {
        let message = self.message(id)?;
        let (style, ended) = match message.end {
            MessageOutcome::Delivered => (item.style, message.ended),
            MessageOutcome::InFlight => (ItemStyle::Pending, self.now()),
            _ => (ItemStyle::Down, message.ended),
        };
        Some(LaneArrow {
            from: (lane_of(message.from)?, message.sent),
            to: (lane_of(message.to)?, ended),
            item: DiagramItem { style, message: Some(id), ..item },
        })
    }

    /// Adds the [arrow](Self::message_arrow) for a message, if its sender and its receiver both have a lane.
    pub fn add_message(&self, lanes: &mut Swimlanes, id: MessageId, item: DiagramItem) {
        let arrow = self.message_arrow(id, &|actor| lanes.lane_of(actor), item);
        lanes.arrows.extend(arrow);
    }
}
