//! Runs tests in parallel, and delivers their results in the assignment's order, so that the output does not depend on scheduling.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use ::lessons::assignment::format::named_tests::NamedTest;
use ::lessons::assignment::judge::Status;
use ::lessons::assignment::judge::test_result::TestResult;
use console::{CliError, Console};
use rayon::ThreadPoolBuilder;
use sim::ProgramSource;

/// The number of events that a worker simulates before it reports its progress and checks whether to stop.
const EVENTS_PER_SLICE: u64 = 5_000;
/// How often to check for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

enum Update {
    /// The fraction of the test that is done.
    Progress(f32),
    Finished(Box<TestResult>, Duration),
}

/// Passes each test's result and duration to `receive`, until that returns false. Returns whether Ctrl-C stopped the tests.
pub(super) fn run_in_order(
    tests: &[NamedTest],
    program: &ProgramSource,
    jobs: Option<NonZeroUsize>,
    out: &mut Console<'_>,
    mut receive: impl FnMut(TestResult, Duration, &mut Console<'_>) -> Result<bool, CliError>,
) -> Result<bool, CliError> {
    let pool = ThreadPoolBuilder::new().num_threads(jobs.map_or(0, usize::from).min(tests.len())).build();
    let interrupted = out.interrupt_flag();
    pool.map_err(CliError::from_display)?.in_place_scope_fifo(|scope| {
        // The tests stop once the receiver has been dropped.
        let (sender, updates) = mpsc::channel();
        for (index, test) in tests.iter().enumerate() {
            let (sender, interrupted) = (sender.clone(), &*interrupted);
            let report = move |update| sender.send((index, update)).is_ok();
            scope.spawn_fifo(move |_| run_test(test, program, interrupted, &report));
        }
        drop(sender);

        let mut latest = BTreeMap::new();
        for (index, test) in tests.iter().enumerate() {
            let (result, duration) = loop {
                match latest.remove(&index) {
                    Some(Update::Finished(result, duration)) => break (*result, duration),
                    Some(Update::Progress(done)) => {
                        out.show_progress(&format!("{} … {:.0}%", test.name, 100.0 * done))
                    }
                    None => {}
                }
                match updates.recv_timeout(POLL_INTERVAL) {
                    _ if interrupted.load(Ordering::Relaxed) => return Ok(true),
                    Ok((index, update)) => _ = latest.insert(index, update),
                    Err(RecvTimeoutError::Timeout) => {}
                    // A worker has panicked, which the scope reports.
                    Err(RecvTimeoutError::Disconnected) => return Ok(true),
                }
            };
            if !receive(result, duration, out)? {
                break;
            }
        }
        Ok(false)
    })
}

/// Runs a test for as long as `report` says that somebody wants its updates.
fn run_test(
    test: &NamedTest,
    program: &ProgramSource,
    interrupted: &AtomicBool,
    report: &dyn Fn(Update) -> bool,
) {
    if !report(Update::Progress(0.0)) {
        return;
    }

    let began = Instant::now();
    let mut judge = test.judge(program);
    while judge.advance(EVENTS_PER_SLICE) != Status::Done {
        if interrupted.load(Ordering::Relaxed) || !report(Update::Progress(judge.progress())) {
            return;
        }
    }
    report(Update::Finished(Box::new(test.result_of(judge.verdict())), began.elapsed()));
}
