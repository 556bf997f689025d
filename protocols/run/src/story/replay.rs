//! Replays a run to read what the trace does not record: the rules that fired, the nodes' states and the contents of messages.

use super::reruns::Meter;
use crate::run::Run;
use sim::ids::{ActorId, EventId};
use sim::lab::{Simulation, StopReason};
use sim::rules::RuleFiring;
use sim::time::{RunPosition, Time};
use sim::trace::TraceRecorder;
use sim::view::InspectorField;

/// Rules are collected for at most this many events, because each firing is formatted as text.
pub(super) const MAX_EXPLAINED_EVENTS: u64 = 30_000;
/// An event whose rules are collected counts as this many ordinary ones.
const EXPLAINED_EVENT_COST: u64 = 3;

/// A simulation that can only move forwards.
pub(super) struct Replay<'a> {
    pub simulation: Box<dyn Simulation>,
    meter: &'a Meter,
    end: RunPosition,
}

impl<'a> Replay<'a> {
    pub fn new(run: &Run, meter: &'a Meter) -> Self {
        Self { simulation: run.lab().start(run.simulator_setup()), meter, end: RunPosition::end_of(run.end) }
    }

    /// A copy in which a setting has just changed, or `None` if it cannot change now.
    pub fn fork_with_setting(&self, id: &str, value: &str) -> Option<Self> {
        Some(Self { simulation: self.simulation.fork_with_setting(id, value)?, ..*self })
    }

    /// Advances to just before `event`, or as close as it can get: a command and the events that it triggers are one step.
    pub async fn skip_to(&mut self, event: EventId) {
        while self.simulation.events() < event {
            let count = (event.0 - self.simulation.events().0).min(self.meter.chunk());
            let stop = self.simulation.advance(self.end, count, &mut TraceRecorder::discarding());
            self.meter.charge(count).await;
            if stop != StopReason::EventLimitReached {
                break;
            }
        }
    }

    /// Advances to just before `event`, but not past `until`, and returns the rules that fire on the way.
    pub async fn rules_up_to(&mut self, event: EventId, until: Time) -> Vec<RuleFiring> {
        let (until, mut firings) = (self.end.min(RunPosition::end_of(until)), Vec::new());
        while self.simulation.events() < event {
            let before = self.simulation.events();
            let count = (event.0 - before.0).min(self.meter.chunk() / EXPLAINED_EVENT_COST);
            firings.extend(self.simulation.advance_collecting_rules(until, count));
            self.meter.charge(count * EXPLAINED_EVENT_COST).await;
            if self.simulation.events() == before {
                break;
            }
        }
        if let Some(reword) = self.meter.rewording {
            firings.iter_mut().for_each(|it| it.explanation = reword(std::mem::take(&mut it.explanation)));
        }
        firings
    }

    /// The state that the inspector would show for `actor` now.
    pub fn fields(&self, actor: ActorId) -> Vec<InspectorField> {
        self.simulation.actor_view(actor).map(|it| it.fields).unwrap_or_default()
    }
}
