//! Follows the user's lab commands from the moment they are issued until they complete or fail.
//!
//! The handler that accepts a command names what must still happen, with [`Context::await_goal`](crate::Context::await_goal).
//! A later handler, on any node, decides the outcome with [`Context::settle_goals`](crate::Context::settle_goals). Goals are kept
//! in the trace, outside its hash, so they outlive a crash and cannot affect the run.

use crate::ids::{ActorId, EventId};
use crate::time::Time;
use crate::trace::Trace;
use std::any::Any;
use std::sync::Arc;

/// How a goal ended. A reason is a clause for the user, such as `n2 is not responding`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GoalOutcome {
    /// What the command waited for has happened.
    Reached,
    /// The command was accepted, and failed later.
    Failed(String),
    /// The command was never accepted, so it had no effect.
    Refused(String),
}

/// Something that must happen before a command is complete. A command may have several goals.
#[derive(Clone)]
pub struct CommandGoal {
    /// The index of the command in `trace.story.marks`.
    pub mark: usize,
    /// The actor that was given the command.
    pub actor: ActorId,
    /// When the goal was set.
    pub since: (EventId, Time),
    /// What is true until the goal is reached, such as `n2 has not become the leader`.
    pub missing: String,
    /// When and how the goal ended.
    pub end: Option<(EventId, Time, GoalOutcome)>,
    value: Arc<dyn Any + Send + Sync>,
}

/// The first goal of the command at this event: its actor, which may be busy or paused, must handle it.
pub(crate) struct Delivery(pub EventId);

#[derive(Clone, Default)]
pub(crate) struct GoalLog {
    goals: Vec<CommandGoal>,
    /// The indices of the goals that have not ended.
    open: Vec<usize>,
}

impl GoalLog {
    /// Ends each open goal of type `G` for which `judge` returns an outcome. It is given the newest goal first.
    pub fn settle<G: Any>(
        &mut self,
        event: EventId,
        at: Time,
        mut judge: impl FnMut(&G) -> Option<GoalOutcome>,
    ) {
        for index in self.open.iter().rev() {
            let goal = &mut self.goals[*index];
            goal.end =
                goal.value.downcast_ref::<G>().and_then(&mut judge).map(|outcome| (event, at, outcome));
        }
        self.open.retain(|index| self.goals[*index].end.is_none());
    }

    /// Forgets everything from event `event_count` on.
    pub fn truncate(&mut self, event_count: EventId) {
        self.goals.retain(|goal| goal.since.0 < event_count);
        for goal in &mut self.goals {
            goal.end.take_if(|(event, ..)| *event >= event_count);
        }
        self.open = (0..self.goals.len()).filter(|index| self.goals[*index].end.is_none()).collect();
    }
}

impl Trace {
    /// The goals of the user's commands, in the order in which they were set.
    pub fn command_goals(&self) -> &[CommandGoal] {
        &self.facts.goals.goals
    }

    /// Sets a goal for the user's command that `event` issues or handles. Does nothing at any other event.
    pub(crate) fn add_goal(
        &mut self,
        event: EventId,
        actor: ActorId,
        value: Arc<dyn Any + Send + Sync>,
        missing: String,
    ) {
        let Some(record) = self.event(event) else { return };
        let marks = &self.timeline.marks;
        if let Ok(mark) = marks.binary_search_by_key(&record.trigger, |mark| mark.event)
            && !marks[mark].by_chaos
        {
            let log = &mut self.facts.goals;
            log.open.push(log.goals.len());
            log.goals.push(CommandGoal { mark, actor, since: (event, record.at), missing, end: None, value });
        }
    }
}
