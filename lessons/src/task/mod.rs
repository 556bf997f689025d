//! What a step gives the learner to work with: its `controls:` lines, and the `missed:` lines that say when to start again.
//!
//! In older files, prose before a step's first instruction may start with `goal:`, `controls:` or `missed:`, so those keys are
//! read as instructions only after that point. A `controls:` line may come earlier if it is valid, and either names an actor or
//! offers choices.

pub(crate) mod line;
mod offer;
pub(crate) mod orders;

pub(crate) use line::{ControlLine, Miss, TASK_KEYS, resembles_controls};
pub use offer::{Availability, Control, Offer};

/// The current step's controls, as they apply to the moment shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Task {
    pub controls: Vec<Control>,
    /// Why the goal is out of reach, if it is.
    pub miss: Option<String>,
}
