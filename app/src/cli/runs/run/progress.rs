//! Advances a simulation in slices, shows its progress, and says why an external program's run is slow.

use std::time::{Duration, Instant};

use ::run::Run;
use ::run::report::RunExecution;
use console::Console;
use sim::Time;

use super::STEPS_PER_PROGRESS_UPDATE;

/// An external program's events take far longer than a lab's, so its slices are this many times smaller.
const EXTERNAL_SLICE_DIVISOR: u64 = 40;
/// The real time until the first line about a slow run. Each later line waits twice as long.
const FIRST_NOTICE_AFTER: Duration = Duration::from_secs(8);
/// More messages per request than this count as a flood. Forwarding over a grid of 25 nodes takes about 80.
const FLOOD_MESSAGES_PER_REQUEST: u64 = 200;

pub(crate) struct Progress {
    is_external: bool,
    started_at: Instant,
    next_notice_after: Duration,
}

impl Progress {
    pub fn new(run: &Run) -> Self {
        Self {
            is_external: run.has_external_program(),
            started_at: Instant::now(),
            next_notice_after: FIRST_NOTICE_AFTER,
        }
    }

    /// Simulates one slice. Returns true when the run has ended.
    pub fn advance(&mut self, execution: &mut RunExecution, out: &mut Console<'_>) -> bool {
        let divisor = if self.is_external { EXTERNAL_SLICE_DIVISOR } else { 1 };
        if execution.poll_run_ended(STEPS_PER_PROGRESS_UPDATE / divisor) {
            return true;
        }
        let (percent, events) =
            (execution.fraction_of_virtual_time_elapsed() * 100.0, execution.event_count());
        // Unlike the progress line, this also reaches a log file or a pipe.
        if self.is_external && self.started_at.elapsed() >= self.next_notice_after {
            self.next_notice_after = self.started_at.elapsed() * 2;
            let trace = execution.trace();
            let (messages, requests) =
                (trace.timeline.arrows.len() as u64, trace.timeline.operations.len() as u64);
            out.print_error(&format!(
                "potholes: still running, at {} of virtual time ({percent:.0} %), after {requests} requests and {messages} \
                 messages.{}",
                trace.events.iter().next_back().map_or(Time::ZERO, |event| event.at),
                cause_of_slowness(events.0, messages, requests)
            ));
        }
        out.show_progress(&format!("Running: {percent:.0} %, {events} events"));
        false
    }
}

fn cause_of_slowness(events: u64, messages: u64, requests: u64) -> &'static str {
    if messages > FLOOD_MESSAGES_PER_REQUEST * requests.max(50) {
        " The program is flooding the network. Does it forward values that it has already seen, or retry without a pause?"
    } else if events > 10 * messages.max(100) {
        " The program keeps waking up without sending anything. Does it poll in a loop, or sleep very briefly?"
    } else {
        ""
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_and_a_polling_loop_are_told_from_a_busy_run() {
        assert!(cause_of_slowness(90_000, 80_000, 100).contains("flooding"));
        assert!(cause_of_slowness(90_000, 500, 100).contains("poll in a loop"));
        assert_eq!(cause_of_slowness(200_000, 160_000, 2_000), "");
    }
}
