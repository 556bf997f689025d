//! Multiplexes many deadlines onto one timer, which is set to the earliest and reset only when that changes.

use sim::Context;
use sim::prelude::*;

/// Lets one timer serve many deadlines. It remembers the deadline that the timer is set to, on the node's monotonic clock, so
/// that the timer is reset only when that deadline changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DeadlineTimer(Option<Time>);

impl DeadlineTimer {
    /// Sets `timer` to fire at `deadline`, or cancels it if `deadline` is `None`. Does nothing if the deadline is
    /// unchanged.
    pub fn set<P: Protocol>(
        &mut self,
        timer: P::Timer,
        deadline: Option<Time>,
        context: &mut Context<'_, P>,
    ) {
        if deadline == self.0 {
            return;
        }
        self.0 = deadline;
        match deadline {
            Some(deadline) => context.set_timer(timer, deadline.since(context.monotonic_time())),
            None => context.cancel_timer(timer),
        }
    }

    /// Records that the timer has fired and is no longer set.
    pub fn mark_fired(&mut self) {
        self.0 = None;
    }
}

/// Returns the keys whose deadlines are due when their shared timer fires at `now`. A user of the simulator can make a timer fire
/// early. If no deadline has passed yet, the keys with the earliest one therefore count as due.
pub(crate) fn keys_with_due_deadlines<K>(
    deadlines: impl IntoIterator<Item = (K, Time)>,
    now: Time,
) -> Vec<K> {
    let deadlines: Vec<(K, Time)> = deadlines.into_iter().collect();
    let cutoff = deadlines.iter().map(|(_, due)| *due).min().map_or(now, |earliest| earliest.max(now));
    deadlines.into_iter().filter(|(_, due)| *due <= cutoff).map(|(key, _)| key).collect()
}
