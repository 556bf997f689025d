//! The decisive step of a violation and the commands that it needs, as found by reruns.

use crate::explain::explanation::ExplanationStep;
use crate::search::failure_search::SearchGoal;
use sim::ids::EventId;
use sim::time::RunPosition;

/// The counterfactual causes of a violation.
#[derive(Clone, Debug, PartialEq)]
pub struct CounterfactualCauses {
    /// The guarantee or invariant that was violated.
    pub goal: SearchGoal,
    /// The event at which [`Self::goal`] was violated.
    pub broken: EventId,
    /// The event at which the planted bug took effect, if one was found. Switching the bug off just before this event prevents
    /// the violation, and switching it off just after does not.
    pub mistake: Option<ExplanationStep>,
    /// The positions in the run just before and just after [`Self::mistake`], the event at which the planted bug took effect.
    pub between: Option<(RunPosition, RunPosition)>,
    /// The events of the commands without which the violation does not occur.
    pub needed: Vec<EventId>,
}
