//! Highlighting filters: the causal past and future of one event, or everything that one node can know.
//!
//! The canvas and the timeline draw through a [`CausalFilter`]. Without one, everything is drawn normally.

use run::explain::causal_cone::{CausalCone, CausalRelation};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, OperationRecord};
use sim::{ActorId, EventId, Time};

/// How a [`CausalFilter`] draws an event, message or operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CausalVisibility {
    /// Drawn normally.
    Normal,
    /// Dimmed, because it is concurrent with the selected event.
    Dimmed,
    /// Only the start is known to the actor whose view a [`CausalFilter::Knowledge`] shows. It knows that the message was sent or
    /// the operation was invoked, but not how it ended.
    OnlyStartKnownToObserver,
    /// Hidden, because the actor whose view a [`CausalFilter::Knowledge`] shows cannot know about it.
    Hidden,
}

/// A filter that dims or hides parts of a run according to the happens-before relation. It shows either one event's causes and
/// effects, or what one actor can know.
#[derive(Clone, Copy, Debug)]
pub enum CausalFilter<'a> {
    /// Highlights an event's causal past and future, and dims concurrent events.
    Causes(&'a CausalCone),
    /// Shows only what one actor can know: its own events and what it has learned from messages.
    Knowledge {
        /// The observing actor.
        of: ActorId,
        /// The causal past and future of the actor's latest event. The actor can know only that event and its past.
        cone: &'a CausalCone,
    },
}

impl CausalFilter<'_> {
    fn is_in_causal_past(cone: &CausalCone, event: EventId) -> bool {
        event == cone.first || cone.causal_past().contains(event)
    }

    /// Returns how an event is drawn under this filter.
    pub fn event_visibility(&self, event: EventId) -> CausalVisibility {
        match self {
            CausalFilter::Causes(cone) if cone.classify_event(event) == CausalRelation::Concurrent => {
                CausalVisibility::Dimmed
            }
            CausalFilter::Knowledge { cone, .. } if !Self::is_in_causal_past(cone, event) => {
                CausalVisibility::Hidden
            }
            _ => CausalVisibility::Normal,
        }
    }

    /// Returns how a message is drawn under this filter.
    pub fn message_visibility(&self, arrow: &MessageArrow) -> CausalVisibility {
        match self {
            CausalFilter::Causes(cone) if cone.classify_arrow(arrow) == CausalRelation::Concurrent => {
                CausalVisibility::Dimmed
            }
            CausalFilter::Causes(_) => CausalVisibility::Normal,
            CausalFilter::Knowledge { cone, .. } => {
                let arrived =
                    arrow.end == MessageOutcome::Delivered && Self::is_in_causal_past(cone, arrow.end_event);
                match (Self::is_in_causal_past(cone, arrow.sent_by), arrived) {
                    (false, _) => CausalVisibility::Hidden,
                    (true, true) => CausalVisibility::Normal,
                    (true, false) => CausalVisibility::OnlyStartKnownToObserver,
                }
            }
        }
    }

    /// Returns how a client operation is drawn under this filter.
    pub fn operation_visibility(&self, operation: &OperationRecord) -> CausalVisibility {
        match self {
            CausalFilter::Causes(cone)
                if cone.classify_operation(operation) == CausalRelation::Concurrent =>
            {
                CausalVisibility::Dimmed
            }
            CausalFilter::Causes(_) => CausalVisibility::Normal,
            CausalFilter::Knowledge { cone, .. } => {
                let answered =
                    operation.completed_by.is_some_and(|event| Self::is_in_causal_past(cone, event));
                match (Self::is_in_causal_past(cone, operation.invoked_by), answered) {
                    (false, _) => CausalVisibility::Hidden,
                    (true, true) => CausalVisibility::Normal,
                    (true, false) => CausalVisibility::OnlyStartKnownToObserver,
                }
            }
        }
    }

    /// Returns the period during which an actor's row of the timeline is dimmed, as exclusive `(start, end)` bounds where `None`
    /// means unbounded. Returns `None` if nothing is dimmed.
    pub fn dimmed_lane_interval(&self, actor: ActorId) -> Option<(Option<Time>, Option<Time>)> {
        match self {
            CausalFilter::Causes(cone) => {
                let (until, from) = cone.concurrent_interval(actor);
                let none = matches!((until, from), (Some(until), Some(from)) if from <= until);
                (!none).then_some((until, from))
            }
            CausalFilter::Knowledge { of, .. } if *of == actor => None,
            CausalFilter::Knowledge { cone, .. } => Some((cone.concurrent_interval(actor).0, None)),
        }
    }

    /// Whether this filter dims `actor` at time `at`. A `Causes` filter dims the period that is concurrent with the selected
    /// event. A `Knowledge` filter dims the period that the observing actor has not heard about.
    pub fn is_dimmed_at(&self, actor: ActorId, at: Time) -> bool {
        self.dimmed_lane_interval(actor).is_some_and(|(until, from)| {
            until.is_none_or(|until| at > until) && from.is_none_or(|from| at < from)
        })
    }

    /// Returns the actor and time of the event whose causal past and future are highlighted. Returns `None` for a `Knowledge`
    /// filter, or if the event did not happen at an actor.
    pub fn focused_event_actor_and_time(&self) -> Option<(ActorId, Time)> {
        match self {
            CausalFilter::Causes(cone) => cone.actor.map(|actor| (actor, cone.at)),
            CausalFilter::Knowledge { .. } => None,
        }
    }
}
