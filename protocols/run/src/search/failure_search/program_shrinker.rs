//! Shrinks the failures of an interpreted program, within a budget that is in proportion to the cost of finding them.
//!
//! [`Shrinker`](super::Shrinker) tries every edit until none helps, which takes thousands of runs. A program affords a few hundred, so
//! the same edits come in order of their expected gain. Those that shorten the run are first, because they make all later
//! attempts cheaper.

use super::attempts::Attempts;
use super::delta_debugging::Chunk;
use super::scenario::has_automatic_load;
use super::shrink::SIMPLIFICATION_ATTEMPTS_PER_COMMAND;
use super::{FoundViolation, ShrinkStats, edits};
use crate::run::{Run, SEED_UPPER_BOUND};
use crate::story::{Meter, Task};
use crate::verdict::guarantee_status::ViolationCause;
use sim::command::TimedCommand;
use sim::time::Span;
use std::sync::{Arc, Mutex, PoisonError};

/// The budget is this many events, plus multiples of the search's events and of the failing run's, up to a maximum.
const MIN_BUDGET: u64 = 40_000;
const BUDGET_PER_SEARCH_EVENT: u64 = 2;
const BUDGET_PER_RUN_EVENT: u64 = 25;
const MAX_BUDGET: u64 = 1_000_000;
/// A failure with at most this many events is cheaper to shrink than to replace with a better one.
const SHORT_RUN_EVENTS: u64 = 400;
/// Otherwise the search goes on for half as long again, plus this many events.
const MIN_EXTRA_SEARCH_EVENTS: u64 = 5_000;
/// A run with background load counts as having up to this many more commands. A longer list of requests would not be read.
const MAX_SIZE_OF_LOAD: usize = 24;
/// A run with at most this many commands is not worth trying other failures or seeds for.
const SMALL_SIZE: usize = 3;
/// The first pass over the commands divides them into at most about this many chunks.
const COARSE_CHUNKS: usize = 6;
const MAX_COMMANDS_FOR_PAIRS: usize = 12;
/// How many times an edit that depends on luck is tried at once.
const RETRIES: u64 = 4;
const MAX_OTHER_SEEDS: u64 = 32;

type Failure = (Run, FoundViolation, ShrinkStats);

/// The smallest failure so far and its [`size`], which can be read while shrinking goes on.
type Smallest = Mutex<(Failure, usize)>;

/// Shrinks a program's failure in slices. The result does not depend on their size.
pub struct ProgramShrinker {
    task: Task<()>,
    smallest: Arc<Smallest>,
}

impl ProgramShrinker {
    /// Whether the failure is that of an interpreted program, and is not due to a pothole.
    pub fn applies_to(run: &Run, violation: &FoundViolation) -> bool {
        run.lab().code(&run.parameters).is_some()
            && !run.has_external_program()
            && !matches!(violation.blame, ViolationCause::Pothole { .. })
    }

    /// How many more events a search should spend on finding a shorter failure than its first, which took `search_events`.
    pub(super) fn extra_search_events(first: &FoundViolation, search_events: u64) -> u64 {
        match first.event.0 {
            ..=SHORT_RUN_EVENTS => 0,
            _ => (MIN_EXTRA_SEARCH_EVENTS + search_events / 2).min(MAX_BUDGET / 4),
        }
    }

    /// Prepares to shrink `first`, and then the `others` if the budget allows. Finding them took `search_events`.
    pub fn new(first: (Run, FoundViolation), others: Vec<(Run, FoundViolation)>, search_events: u64) -> Self {
        let (run, violation) = first.clone();
        let budget =
            MIN_BUDGET + BUDGET_PER_SEARCH_EVENT * search_events + BUDGET_PER_RUN_EVENT * violation.event.0;
        let stats = ShrinkStats { before: run.commands.len(), after: run.commands.len(), attempts: 0 };
        let smallest = Arc::new(Mutex::new(((run.clone(), violation, stats), usize::MAX)));
        let failures = Vec::from_iter(std::iter::once(first).chain(others));
        let task = Task::new(&run, budget.min(MAX_BUDGET), |meter| {
            crate::on_demand::complete(shrink(failures, meter, Arc::clone(&smallest)))
        });
        Self { task, smallest }
    }

    /// Simulates about `events` events. Returns true when shrinking is finished.
    pub fn advance_and_check_done(&mut self, events: u64) -> bool {
        self.task.advance(events);
        self.is_done()
    }

    pub(super) fn is_done(&self) -> bool {
        self.task.is_done()
    }

    /// The events used so far, including the equivalent of other work.
    pub fn events_used(&self) -> u64 {
        self.task.events_used()
    }

    /// The smallest failing run so far.
    pub fn smallest_failure(&self) -> (Run, FoundViolation, ShrinkStats) {
        self.smallest.lock().unwrap_or_else(PoisonError::into_inner).0.clone()
    }
}

async fn shrink(failures: Vec<(Run, FoundViolation)>, meter: Arc<Meter>, smallest: Arc<Smallest>) {
    let percent = |share: u64| meter.budget() / 100 * share;
    let mut best: Option<Attempts> = None;
    for (mut run, violation) in failures {
        run.commands = crate::run::enabled_commands(&run.commands);
        let run = edits::expand_random_faults_to_commands(&run).unwrap_or(run);
        let mut failure = Attempts::new(run, violation, Arc::clone(&meter));
        failure.limit = percent(if best.is_none() { 85 } else { 60 });
        if failure.confirm().await {
            publish(&mut failure, &smallest).await;
            reduce(&mut failure, &smallest).await;
            if best.as_ref().is_none_or(|best| size(&failure) < size(best)) {
                best = Some(failure);
            }
        }
        if meter.used() > percent(40) || best.as_ref().is_some_and(|best| size(best) <= SMALL_SIZE) {
            break;
        }
    }
    let Some(mut failure) = best else { return };
    failure.limit = percent(85);
    while remove_pair(&mut failure).await || remove_with_other_seed(&mut failure).await {
        reduce(&mut failure, &smallest).await;
    }
    if !publish(&mut failure, &smallest).await {
        // The version with background load is the smaller one.
        let (run, violation, stats) = smallest.lock().unwrap_or_else(PoisonError::into_inner).0.clone();
        failure = Attempts::new(run, violation, Arc::clone(&meter));
        failure.stats = stats;
        failure.confirm().await;
    }
    failure.limit = percent(100);
    simplify_settings(&mut failure).await;
    simplify_commands(&mut failure).await;
    publish(&mut failure, &smallest).await;
}

/// How much a reader has to follow, in commands.
fn size(failure: &Attempts) -> usize {
    let requests =
        if has_automatic_load(&failure.run) { 1 + failure.trace.timeline.operations.len() } else { 0 };
    failure.run.commands.len() + requests.min(MAX_SIZE_OF_LOAD)
}

/// Makes `failure` the result, unless a smaller one is known. Returns whether it did.
async fn publish(failure: &mut Attempts, smallest: &Smallest) -> bool {
    let is_confirmed = failure.confirm().await;
    let mut smallest = smallest.lock().unwrap_or_else(PoisonError::into_inner);
    let is_smallest = is_confirmed && size(failure) <= smallest.1;
    if is_smallest {
        *smallest = ((failure.run.clone(), failure.violation.clone(), failure.stats), size(failure));
    }
    is_smallest
}

/// Repeats the edits that usually succeed, for as long as they make the run smaller.
async fn reduce(failure: &mut Attempts, smallest: &Smallest) {
    if let Some(resolved) = edits::resolve_role_selectors(&failure.run) {
        let events = failure.event_count();
        failure.meter.charge(events).await;
        failure.attempt(Some(resolved)).await;
    }
    while failure.has_budget() {
        let before = (size(failure), failure.run.end);
        if has_automatic_load(&failure.run) {
            skip_prelude(failure).await;
            remove_groups(failure).await;
            remove_chunks(failure, COARSE_CHUNKS).await;
            shorten_waits(failure).await;
            publish(failure, smallest).await;
            for delay in 0..RETRIES {
                let explicit = edits::with_explicit_requests(&failure.run, &failure.trace, Span(delay));
                failure.attempt_and_truncate(explicit).await;
            }
        }
        remove_groups(failure).await;
        remove_chunks(failure, COARSE_CHUNKS).await;
        shorten_waits(failure).await;
        remove_chunks(failure, usize::MAX).await;
        remove_repaired_faults(failure).await;
        for index in (0..failure.run.commands.len()).rev() {
            let explicit = edits::with_explicit_drops(&failure.run, &failure.trace, index);
            if failure.attempt(explicit).await {
                remove_chunks(failure, usize::MAX).await;
            }
        }
        simplify_settings(failure).await;
        publish(failure, smallest).await;
        if (size(failure), failure.run.end) >= before {
            break;
        }
    }
}

/// Looks for the same failure in a run that has only the last few seconds of faults.
async fn skip_prelude(failure: &mut Attempts) {
    for attempt in 0..RETRIES {
        let short = edits::keep_last_commands(&failure.run, attempt);
        failure.attempt_and_truncate(short).await;
    }
}

fn without(run: &Run, is_removed: &dyn Fn(usize, &TimedCommand) -> bool) -> Run {
    let mut smaller = run.clone();
    let commands = std::mem::take(&mut smaller.commands).into_iter().enumerate();
    smaller.commands =
        commands.filter(|(index, timed)| !is_removed(*index, timed)).map(|(_, timed)| timed).collect();
    smaller
}

/// Removes commands that belong together but are spread over the run, such as all pauses or all requests for one key.
async fn remove_groups(failure: &mut Attempts) {
    for group in edits::CommandGroup::all_in(&failure.run) {
        let smaller = without(&failure.run, &|_, timed| group.contains(&timed.command));
        failure.attempt_and_truncate(Some(smaller)).await;
    }
}

/// Delta debugging, until there would be more than `max_chunks`. It works backwards, which keeps the snapshots valid.
async fn remove_chunks(failure: &mut Attempts, max_chunks: usize) {
    let mut next = Chunk::first_half(failure.run.commands.len());
    while let Some(chunk) = next
        && failure.has_budget()
        && failure.run.commands.len() / chunk.size <= max_chunks
    {
        let count = failure.run.commands.len();
        let smaller = without(&failure.run, &|index, _| chunk.indices(count).contains(&(count - 1 - index)));
        let is_removed = failure.attempt_and_truncate(Some(smaller)).await;
        next = chunk.next(is_removed, failure.run.commands.len());
    }
}

/// Removes each fault together with its repair.
async fn remove_repaired_faults(failure: &mut Attempts) {
    for fault in (0..failure.run.commands.len()).rev() {
        let Some(repair) = edits::repair_of(&failure.run, fault) else { continue };
        let smaller = without(&failure.run, &|index, _| index == fault || index == repair);
        failure.attempt_and_truncate(Some(smaller)).await;
    }
}

/// Removes any two commands, neighbours first. Returns whether it did.
async fn remove_pair(failure: &mut Attempts) -> bool {
    let count = failure.run.commands.len();
    let distances = if count <= MAX_COMMANDS_FOR_PAIRS { 1..count } else { 1..2 };
    for distance in distances {
        for first in (0..count - distance).rev() {
            if !failure.has_budget() {
                return false;
            }
            let smaller = without(&failure.run, &|index, _| index == first || index == first + distance);
            if failure.attempt_and_truncate(Some(smaller)).await {
                return true;
            }
        }
    }
    false
}

/// Looks for a seed with which the failure needs fewer nodes, fewer commands or no background load. Returns whether it found one.
async fn remove_with_other_seed(failure: &mut Attempts) -> bool {
    let has_faults = failure.run.commands.iter().any(|timed| timed.command.is_fault());
    let seeds = if has_faults && size(failure) > SMALL_SIZE { MAX_OTHER_SEEDS } else { 1 };
    for offset in 0..=seeds {
        let explicit = edits::with_explicit_requests(&failure.run, &failure.trace, Span(RETRIES + offset));
        if failure.attempt_and_truncate(explicit).await {
            return true;
        }
        for node in (1..=edits::node_count(&failure.run).filter(|_| offset < RETRIES).unwrap_or(0)).rev() {
            let smaller = edits::without_node(&failure.run, node, offset);
            if failure.attempt_and_truncate(smaller).await {
                return true;
            }
        }
        let reseeded = failure.run.with_seed((failure.run.seed + offset) % SEED_UPPER_BOUND);
        let count = reseeded.commands.len();
        let mut next = Chunk::first_half(count).filter(|_| offset > 0);
        while let Some(chunk) = next
            && failure.has_budget()
        {
            let smaller = without(&reseeded, &|index, _| chunk.indices(count).contains(&index));
            if failure.attempt_and_truncate(Some(smaller)).await {
                return true;
            }
            next = chunk.next(false, count);
        }
    }
    false
}

/// Shortens each long stretch without a command, such as an outage: to almost nothing if possible, and otherwise by halves.
async fn shorten_waits(failure: &mut Attempts) {
    for (from, mut length) in edits::long_waits(&failure.run).into_iter().rev() {
        let short = edits::without_time(&failure.run, from, length);
        if failure.attempt_and_truncate(Some(short)).await {
            continue;
        }
        while length >= Span::secs(1) {
            length = Span::millis(length.0 / 200_000_000 * 100);
            let short = edits::without_time(&failure.run, from, length);
            if !failure.attempt_and_truncate(Some(short)).await {
                break;
            }
        }
    }
}

async fn simplify_settings(failure: &mut Attempts) {
    for index in 0..failure.run.parameters.specs().len() {
        for step in 0..u8::MAX {
            let simpler = edits::reset_or_decrement_parameter(&failure.run, index, step.min(1));
            if !failure.attempt_and_truncate(simpler).await && step > 0 {
                break;
            }
        }
    }
}

/// Tries each simplification on all commands at once, and then on each alone.
async fn simplify_commands(failure: &mut Attempts) {
    let count = failure.run.commands.len();
    for indices in std::iter::once(0..count).chain((0..count).map(|index| index..index + 1)) {
        for simplification in 0..SIMPLIFICATION_ATTEMPTS_PER_COMMAND {
            if !failure.has_budget() {
                return;
            }
            let simpler = indices.clone().fold(failure.run.clone(), |run, index| {
                edits::simplify_command(&run, index, simplification).unwrap_or(run)
            });
            failure.attempt(Some(simpler)).await;
        }
    }
}
