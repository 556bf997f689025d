//! What a step gives the learner to work with: its `controls:` lines, and the `missed:` lines that say when to start again.
//!
//! The keys `goal:`, `controls:` and `missed:` count only after a step's first instruction, where older files could not have
//! prose. The exception is a `controls:` line that parses and names an actor or has choices.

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
