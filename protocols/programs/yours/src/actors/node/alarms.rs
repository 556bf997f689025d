//! A Python node keeps the deadlines of `sleep` and `rpc` behind one timer, so they end in order. In move mode, any timer may fire
//! next, so each deadline gets a timer of its own: `await-1` for the oldest, and so on.

use super::Node;
use crate::languages::python::ALARM_TIMER;
use crate::{Context, Timer};
use sim::prelude::*;

/// The index of the timer `await-1`. A program's own timers have lower ones.
const FIRST_INDEX: u16 = 1_000;

/// The position of the deadline that `Timer::Timer(index)` stands for, if any.
pub(super) fn position(index: u16) -> Option<u16> {
    index.checked_sub(FIRST_INDEX)
}

pub(crate) fn timer_name(index: u16) -> Option<Arc<str>> {
    position(index).map(|position| format!("await-{}", position + 1).into())
}

impl Node {
    /// Sets a timer for each deadline in move mode, and the one for all of them otherwise.
    pub(crate) fn arrange_alarms(&mut self, context: &mut Context<'_>) {
        let Some(deadlines) = self.python().map(|python| python.deadlines()) else { return };
        let now = context.monotonic_time();
        for position in 0..std::mem::take(&mut self.separate_alarms) {
            context.cancel_timer(Timer::Timer(FIRST_INDEX + position));
        }
        let Some(shared) = self.timer_named(ALARM_TIMER) else { return };

        if context.is_taking_moves() {
            context.cancel_timer(shared);
            for (index, deadline) in (FIRST_INDEX..u16::MAX).zip(deadlines) {
                context.set_timer(Timer::Timer(index), deadline.since(now));
                self.separate_alarms += 1;
            }
        } else if let Some(earliest) = deadlines.into_iter().min() {
            context.set_timer(shared, earliest.since(now));
        }
    }
}
