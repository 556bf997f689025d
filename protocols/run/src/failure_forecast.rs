//! Finds the point of no return: the step after which a run's violation became all but inevitable.
//!
//! The failing run is forked at several moments. From each moment it is continued a hundred times with the same faults
//! and fresh randomness ([`Command::Redraw`]). The fraction of these *futures* that also violate the guarantee
//! estimates the probability of failure from that moment. The step at which this probability jumps is the point of no
//! return.
//!
//! Each future is a pure function of its number ([`ReseededContinuationsPlan::run_for_forked_future`]), so futures can run on any thread and in any order.
//! They are numbered round-robin across the moments: one round gives every moment a sample, and later rounds refine the
//! curve.
//!
//! [`FailureProbabilityEstimate::confidence_interval`] gives the 95 % confidence interval of each estimate (Wilson 1927).

use crate::failure_search::{ExecutionUntilViolation, SearchGoal};
use crate::playback::Playback;
use crate::run::Run;
use sim::chaos::ChaosLevel;
use sim::command::{Command, TimedCommand};
use sim::ids::EventId;
use sim::time::{RunPosition, Span, Time};
use sim::trace::HistoryStep;

/// The maximum number of moments at which the run is forked.
pub const MAX_FORK_POINTS: usize = 40;
/// The default number of futures per moment.
pub const DEFAULT_FUTURES_PER_FORK: u32 = 100;
/// The minimum number of samples on each side of a jump before it is reported.
const MIN_SAMPLES_FOR_PROBABILITY_JUMP: u32 = 12;
/// The minimum increase in failure probability that counts as a jump.
const MIN_PROBABILITY_JUMP: f64 = 0.25;
/// The minimum time for which futures continue past the original violation.
const MIN_SIMULATED_TIME_PAST_VIOLATION: Span = Span::millis(1_000);

/// A moment at which the run is forked, and the event just before it.
#[derive(Clone, Debug, PartialEq)]
pub struct ForkPoint {
    /// The moment at which the futures diverge.
    pub at: RunPosition,
    /// The preceding event, or `None` at the start of the run.
    pub event: Option<EventId>,
    /// A one-sentence description of that event.
    pub told: String,
    /// The number of significant events skipped since the previous step because there were too many to try.
    pub between: usize,
}

/// The futures (reseeded continuations of a failing run) to simulate: the base run, the violation to look for and the fork
/// points.
#[derive(Clone, Debug, PartialEq)]
pub struct ReseededContinuationsPlan {
    base_run: Run,
    goal: SearchGoal,
    first_violation_time: Time,
    fork_points: Vec<ForkPoint>,
    futures_per_fork: u32,
}

/// How many of the reseeded continuations (futures) from one fork point violated the guarantee.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct FailureProbabilityEstimate {
    /// The number of futures simulated, excluding inconclusive ones.
    pub tried: u32,
    /// The number of those futures that violated the guarantee.
    pub broken: u32,
    /// The index of the first future from this fork point that violated the guarantee.
    pub breaks: Option<u32>,
    /// The index of the first future from this fork point in which the guarantee held.
    pub escapes: Option<u32>,
}

impl FailureProbabilityEstimate {
    /// The fraction of futures that violated the guarantee, or `None` if there are no samples.
    pub fn failure_fraction(&self) -> Option<f64> {
        (self.tried > 0).then(|| f64::from(self.broken) / f64::from(self.tried))
    }

    /// The 95 % Wilson confidence interval for the failure probability, as `(low, high)`.
    pub fn confidence_interval(&self) -> (f64, f64) {
        const Z_SCORE_95: f64 = 1.96;
        let Some(share) = self.failure_fraction() else { return (0.0, 1.0) };
        let tried = f64::from(self.tried);
        let middle = share + Z_SCORE_95 * Z_SCORE_95 / (2.0 * tried);
        let half = Z_SCORE_95
            * (share * (1.0 - share) / tried + Z_SCORE_95 * Z_SCORE_95 / (4.0 * tried * tried)).sqrt();
        let whole = 1.0 + Z_SCORE_95 * Z_SCORE_95 / tried;
        (((middle - half) / whole).max(0.0), ((middle + half) / whole).min(1.0))
    }
}

/// A sharp increase in failure probability between two consecutive steps.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FailureProbabilityJump {
    /// The index of the step with the higher probability. The event just before its moment caused the increase.
    pub step: usize,
    /// The failure probability at the previous step.
    pub before: f64,
    /// The failure probability at this step.
    pub after: f64,
}

/// The conclusion about when the violation became likely.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PointOfNoReturn {
    /// There are too few samples for a conclusion.
    TooFewSamples,
    /// The probability jumped at one step.
    At(FailureProbabilityJump),
    /// Most futures fail even when forked at the start of the run.
    BeforeRunStart,
    /// The outcome was open until the violation itself: many futures from the last fork point still avoid it.
    AvoidableUntilViolation,
    /// The probability rises gradually, with no large jump.
    ProbabilityRisesGradually,
}

/// Returns the earliest violation of an offered guarantee or an invariant up to the moment shown, with its time and
/// event.
pub fn first_violation(playback: &Playback) -> Option<(SearchGoal, Time, EventId)> {
    playback.all_violations().into_iter().min_by_key(|(_, _, event)| *event)
}

impl ReseededContinuationsPlan {
    /// Plans `futures_per_fork` futures per step for the earliest violation up to the moment shown. Returns `None` if there is
    /// no violation.
    pub fn new(playback: &Playback, futures_per_fork: u32) -> Option<Self> {
        let (goal, first_violation_time, event) = first_violation(playback)?;
        let mut base_run = playback.run().clone();
        base_run.commands = crate::run::enabled_commands(&base_run.commands);
        // Give all futures the same length, long enough to catch a violation that merely comes later. With chaos, the
        // faults depend on the length of the run, so it must not change.
        if base_run.chaos == ChaosLevel::None {
            let after = Span(MIN_SIMULATED_TIME_PAST_VIOLATION.0.max(first_violation_time.0 / 4));
            base_run.end = (first_violation_time + after).min(base_run.end);
        }
        let fork_points = choose_fork_points(playback, event);
        Some(Self {
            base_run,
            goal,
            first_violation_time,
            fork_points,
            futures_per_fork: futures_per_fork.max(1),
        })
    }

    /// The guarantee or invariant whose violation is being analysed.
    pub fn violated_property(&self) -> SearchGoal {
        self.goal
    }

    /// The time of the violation in the original run.
    pub fn first_violation_time(&self) -> Time {
        self.first_violation_time
    }

    /// The run that all futures are forked from.
    pub fn base_run(&self) -> &Run {
        &self.base_run
    }

    /// The fork points, in chronological order.
    pub fn fork_points(&self) -> &[ForkPoint] {
        &self.fork_points
    }

    /// The total number of futures across all steps.
    pub fn future_count(&self) -> u64 {
        self.fork_points.len() as u64 * u64::from(self.futures_per_fork)
    }

    /// Whether the plan has no futures.
    pub fn is_empty(&self) -> bool {
        self.fork_points.is_empty()
    }

    /// Maps a future's number to its step and its index within that step.
    fn fork_and_future_index(&self, future_number: u64) -> (usize, u32) {
        let steps = self.fork_points.len().max(1) as u64;
        ((future_number % steps) as usize, (future_number / steps) as u32)
    }

    /// Returns future `future_index` of `fork_index`: the base run with fresh randomness from that step onwards.
    pub fn run_for_forked_future(&self, fork_index: usize, future_index: u32) -> Option<Run> {
        let at = self.fork_points.get(fork_index)?.at;
        let mut run = self.base_run.clone();
        let index = run.commands.partition_point(|timed| timed.at <= at);
        run.commands.insert(index, TimedCommand::new(at, Command::Redraw(future_index.saturating_add(1))));
        Some(run)
    }

    /// Simulates the future with this number. Returns whether it violates the guarantee, or `None` if that is
    /// inconclusive.
    pub fn simulate_future_for_violation(&self, future_number: u64) -> Option<bool> {
        let (step, which) = self.fork_and_future_index(future_number);
        let mut check = ExecutionUntilViolation::new(self.run_for_forked_future(step, which)?, self.goal);
        while !check.advance_and_check_done(u64::MAX) {}
        was_goal_violated(check)
    }
}

/// Whether a finished future violated the guarantee. `None` if the simulation or its checkers gave up.
fn was_goal_violated(check: ExecutionUntilViolation) -> Option<bool> {
    let holds = check.is_goal_known_to_hold();
    let broke = check.violation().is_some();
    (broke || holds).then_some(broke)
}

/// Chooses the fork points before the violation: the start, and an even sample of the significant facts, commands and
/// responses.
fn choose_fork_points(playback: &Playback, violation_event: EventId) -> Vec<ForkPoint> {
    let trace = playback.trace();
    let facts = trace.facts.range(..trace.facts.first_index_at_or_after(violation_event));
    let mut events: Vec<EventId> = facts.filter(|fact| fact.matters).map(|fact| fact.event).collect();
    events.extend(trace.story.marks.iter().map(|mark| mark.event).filter(|event| *event < violation_event));
    let answers = trace.history.iter().filter(|(_, step)| matches!(step, HistoryStep::Completed(_)));
    events.extend(answers.map(|(event, _)| *event).filter(|event| *event < violation_event));
    events.sort_unstable();
    events.dedup();
    let all = events.len();
    // Always keep the last event, and as many others as the limit allows.
    let count = all.min(MAX_FORK_POINTS - 1);
    let indices: Vec<usize> = (1..=count).map(|index| index * all / count - 1).collect();
    let begin =
        ForkPoint { at: RunPosition::START, event: None, told: "the run starts".to_owned(), between: 0 };
    let mut steps = vec![begin];
    let mut next = 0;
    for index in indices {
        let (event, between) = (events[index], index - next);
        next = index + 1;
        let (Some(at), Some(record)) = (playback.moment_after_event(event), trace.event(event)) else {
            continue;
        };
        if steps.last().is_some_and(|last| last.at == at) {
            continue;
        }
        let told = crate::explanation::TraceExplainer::new(trace).describe_event(event, record);
        steps.push(ForkPoint { at, event: Some(event), told, between });
    }
    steps
}

/// Executes a [`ReseededContinuationsPlan`] and accumulates its results.
pub struct ForkedFuturesEstimator {
    plan: ReseededContinuationsPlan,
    failure_probability_estimates: Vec<FailureProbabilityEstimate>,
    finished_future_count: u64,
    next_future_number: u64,
    /// The number and state of the future that [`Self::advance_and_check_done`] is simulating.
    future_being_simulated: Option<(u64, ExecutionUntilViolation)>,
}

impl ForkedFuturesEstimator {
    /// Starts on `plan` with no results.
    pub fn new(plan: ReseededContinuationsPlan) -> Self {
        let failure_probability_estimates =
            vec![FailureProbabilityEstimate::default(); plan.fork_points.len()];
        Self {
            plan,
            failure_probability_estimates,
            finished_future_count: 0,
            next_future_number: 0,
            future_being_simulated: None,
        }
    }

    /// The plan being executed.
    pub fn plan(&self) -> &ReseededContinuationsPlan {
        &self.plan
    }

    /// The results so far, one per step.
    pub fn estimates(&self) -> &[FailureProbabilityEstimate] {
        &self.failure_probability_estimates
    }

    /// The number of futures finished.
    pub fn finished_future_count(&self) -> u64 {
        self.finished_future_count
    }

    /// Whether every future has finished.
    pub fn is_done(&self) -> bool {
        self.finished_future_count >= self.plan.future_count()
    }

    /// Records the result of a future: whether it violated the guarantee, or `None` if it was inconclusive.
    pub fn record_result(&mut self, future_number: u64, violated: Option<bool>) {
        let (step, which) = self.plan.fork_and_future_index(future_number);
        let Some(point) = self.failure_probability_estimates.get_mut(step) else { return };
        self.finished_future_count += 1;
        let Some(violated) = violated else { return };
        point.tried += 1;
        point.broken += u32::from(violated);
        // Keep the lowest index, so that the result does not depend on which future finished first.
        let kept = if violated { &mut point.breaks } else { &mut point.escapes };
        *kept = Some(kept.map_or(which, |known| known.min(which)));
    }

    /// Simulates about `max_events` events on this thread. Returns true when every future has finished.
    pub fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        if self.next_future_number >= self.plan.future_count() && self.future_being_simulated.is_none() {
            return true;
        }
        let (future_number, mut check) = match self.future_being_simulated.take() {
            Some(in_progress) => in_progress,
            None => {
                let future_number = self.next_future_number;
                self.next_future_number += 1;
                let (step, which) = self.plan.fork_and_future_index(future_number);
                let Some(run) = self.plan.run_for_forked_future(step, which) else { return true };
                (future_number, ExecutionUntilViolation::new(run, self.plan.goal))
            }
        };
        if check.advance_and_check_done(max_events) {
            self.record_result(future_number, was_goal_violated(check));
        } else {
            self.future_being_simulated = Some((future_number, check));
        }
        self.is_done()
    }

    /// Returns the largest jump in failure probability that is at least 0.25 and whose confidence intervals do not
    /// overlap.
    pub fn largest_probability_jump(&self) -> Option<FailureProbabilityJump> {
        let pairs = self.failure_probability_estimates.windows(2).enumerate().filter_map(|(at, pair)| {
            let tried = pair.iter().all(|point| point.tried >= MIN_SAMPLES_FOR_PROBABILITY_JUMP);
            let (before, after) = (pair[0].failure_fraction()?, pair[1].failure_fraction()?);
            let apart = pair[0].confidence_interval().1 <= pair[1].confidence_interval().0;
            (tried && apart && after - before >= MIN_PROBABILITY_JUMP).then_some(FailureProbabilityJump {
                step: at + 1,
                before,
                after,
            })
        });
        pairs.max_by(|a, b| (a.after - a.before).total_cmp(&(b.after - b.before)))
    }

    /// Concludes when the violation became likely, based on the futures finished so far.
    pub fn estimate_when_violation_became_likely(&self) -> PointOfNoReturn {
        if let Some(jump) = self.largest_probability_jump() {
            return PointOfNoReturn::At(jump);
        }
        let (Some(first), Some(last)) =
            (self.failure_probability_estimates.first(), self.failure_probability_estimates.last())
        else {
            return PointOfNoReturn::TooFewSamples;
        };
        if self
            .failure_probability_estimates
            .iter()
            .any(|point| point.tried < MIN_SAMPLES_FOR_PROBABILITY_JUMP)
        {
            PointOfNoReturn::TooFewSamples
        } else if first.confidence_interval().0 > 1.0 - MIN_PROBABILITY_JUMP {
            PointOfNoReturn::BeforeRunStart
        } else if last.confidence_interval().1 <= 1.0 - MIN_PROBABILITY_JUMP {
            // The violation itself acts as a final step, after which every future has failed.
            PointOfNoReturn::AvoidableUntilViolation
        } else {
            PointOfNoReturn::ProbabilityRisesGradually
        }
    }
}

crate::deprecated::aliases!(failure_forecast);
