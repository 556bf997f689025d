//! Handles, by which the user drags an item of a diagram and so edits the run.

use std::ops::RangeInclusive;

use super::{DiagramItem, Panel};
use crate::command::Command;
use crate::ids::ActorId;

/// Makes an item draggable. The item is drawn at the present value, and the kind of item gives the value its unit:
///
/// | item | what moves | unit |
/// |-|-|-|
/// | A token on a ring | The token | Degrees, clockwise from the top |
/// | A bar or a point in a lane | The bar's end, or the point | Nanoseconds |
/// | A bracket | Its free end | Cells |
#[derive(Clone, Debug, PartialEq)]
pub struct Handle {
    /// The name by which a lesson asks for the handle, such as `cut-n2`. It never changes.
    pub id: String,
    /// What a screen reader calls it, such as `Read quorum R`.
    pub name: String,
    /// What the value measures.
    pub unit: HandleUnit,
    /// The present value.
    pub value: i64,
    /// The values that a drag can reach.
    pub range: RangeInclusive<i64>,
    /// The distance between those values, starting from the least.
    pub step: i64,
    /// How a new value changes the run.
    pub edit: HandleEdit,
}

/// What a handle's value measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HandleUnit {
    /// A number of things.
    Count,
    /// An angle, which wraps around.
    Degrees,
    /// A duration, an offset or a time since the start of the run.
    Nanoseconds,
}

/// How a handle's value enters the run. All but the last rewrite the past, so that the same requests and faults get a new outcome.
#[derive(Clone, Debug, PartialEq)]
pub enum HandleEdit {
    /// The value is that of the setting with this ID, from the start of the run or from when it was last set.
    Setting(&'static str),
    /// The value is how far this actor's wall clock is ahead. A change applies from the start of the run.
    ClockOffset(ActorId),
    /// The value is the time at which this command runs.
    TimeOf(Command),
    /// The value is the last word of this lab-specific command, which runs at the moment shown.
    LastWordOf(Command),
}

impl Handle {
    /// The reachable value that is nearest to `value`.
    pub fn snap(&self, value: i64) -> i64 {
        let (min, max) = (*self.range.start(), *self.range.end());
        let step = self.step.max(1);
        let value = if self.unit == HandleUnit::Degrees { value.rem_euclid(360) } else { value };

        let steps = (value.min(max).max(min) - min + step / 2) / step;
        min + steps.min((max - min).max(0) / step) * step
    }

    /// Whether `name` is the handle's ID or a leading part of it. `partition` names `cut-n1` and `cut-n2`.
    pub fn is_named_by(&self, name: &str) -> bool {
        self.id.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    }
}

impl DiagramItem {
    /// Makes the item draggable.
    #[must_use]
    pub fn with_handle(mut self, handle: Handle) -> Self {
        self.handle = Some(Box::new(handle));
        self
    }
}

impl Panel {
    /// The handles of the diagram's items.
    pub fn handles(&self) -> impl Iterator<Item = &Handle> {
        self.diagram.items().into_iter().filter_map(|item| item.handle.as_deref())
    }
}
