//! Runs tests in parallel, and delivers their results in the assignment's order, so that the output does not depend on scheduling.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use ::lessons::assignment::named_tests::NamedTest;
use ::lessons::assignment::test_runner::{TestResult, TestRunner};
use console::{CliError, Console};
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
    let jobs = jobs.or_else(|| std::thread::available_parallelism().ok()).map_or(1, usize::from);
    let (next_test, interrupted) = (AtomicUsize::new(0), out.interrupt_flag());
    std::thread::scope(|scope| {
        // The workers stop once the receiver has been dropped.
        let (sender, updates) = mpsc::channel();
        for _ in 0..jobs.min(tests.len()) {
            let (sender, next_test, interrupted) = (sender.clone(), &next_test, &*interrupted);
            scope.spawn(move || work(tests, program, next_test, interrupted, &sender));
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

/// Runs tests until none is left or nobody wants the results.
fn work(
    tests: &[NamedTest],
    program: &ProgramSource,
    next_test: &AtomicUsize,
    interrupted: &AtomicBool,
    updates: &Sender<(usize, Update)>,
) -> Option<()> {
    loop {
        let index = next_test.fetch_add(1, Ordering::Relaxed);
        let (mut runner, began) = (TestRunner::new(tests.get(index)?, program), Instant::now());
        let result = loop {
            if interrupted.load(Ordering::Relaxed) {
                return None;
            }
            match runner.advance(EVENTS_PER_SLICE) {
                Some(result) => break result,
                None => updates.send((index, Update::Progress(runner.progress()))).ok()?,
            }
        };
        updates.send((index, Update::Finished(Box::new(result), began.elapsed()))).ok()?;
    }
}
