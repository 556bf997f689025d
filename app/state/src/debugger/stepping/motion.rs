//! Where each motion leads among the steps of one event.

use actions::LineMotion;
use run::debug::LineStep;

#[derive(Debug, PartialEq)]
pub(super) enum Destination {
    Step(u32),
    /// The handler has no such step in this event. `other_handler` is the nearest step of another handler in that direction.
    Beyond {
        other_handler: Option<u32>,
    },
}

pub(super) fn is_forwards(motion: LineMotion) -> bool {
    matches!(motion, LineMotion::Over | LineMotion::Into | LineMotion::Out)
}

/// Where `motion` leads from the step `from`. One event can resume several `async` handlers, which `is_same_handler` tells apart.
pub(super) fn destination(
    steps: &[LineStep],
    from: u32,
    motion: LineMotion,
    is_same_handler: &dyn Fn(u32) -> bool,
) -> Destination {
    let start = &steps[from as usize];
    let nearest = |matches: &dyn Fn(u32) -> bool| match is_forwards(motion) {
        true => (from + 1..steps.len() as u32).find(|index| matches(*index)),
        false => (0..from).rfind(|index| matches(*index)),
    };
    let stops_at = |step: &LineStep| match motion {
        LineMotion::Into | LineMotion::BackInto => true,
        LineMotion::Over | LineMotion::Back => step.call == start.call || step.depth < start.depth,
        LineMotion::Out | LineMotion::BackOut => step.depth < start.depth,
    };
    match nearest(&|index| stops_at(&steps[index as usize]) && is_same_handler(index)) {
        Some(index) => Destination::Step(index),
        None => Destination::Beyond { other_handler: nearest(&|index| !is_same_handler(index)) },
    }
}
