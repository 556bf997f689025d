//! Finds the point of no return: the step after which a run's violation became all but inevitable.
//!
//! The failing run is forked at several moments. From each moment it is continued a hundred times with the same faults
//! and fresh randomness ([`Command::Reseed`]). The fraction of these *continuations* that also violate the guarantee
//! estimates the probability of failure from that moment. The step at which this probability jumps is the point of no
//! return.
//!
//! Each continuation is a pure function of its number ([`ForecastSamplingPlan::build_continuation_run`]), so continuations can run on any
//! thread and in any order. They are numbered round-robin across the moments: one round gives every moment a sample, and later
//! rounds refine the curve.
//!
//! [`FailureProbabilityEstimate::confidence_interval`] gives the 95 % confidence interval of each estimate (Wilson 1927).

use crate::playback::Playback;
use crate::run::Run;
use crate::search::failure_search::{ExecutionUntilViolation, SearchGoal};
use crate::sorting::SharedSort;
use sim::command::chaos::ChaosLevel;
use sim::command::{Command, TimedCommand};
use sim::ids::EventId;
use sim::time::{RunPosition, Span, Time};
use sim::trace::HistoryStep;

/// The maximum number of moments at which the run is forked.
pub const MAX_FORK_POINTS: usize = 40;
/// The default number of continuations (reseeded runs) to simulate from each fork point.
pub const DEFAULT_CONTINUATIONS_PER_FORK: u32 = 100;
/// A jump in failure probability is reported only if the fork points before and after it each have at least this many conclusive
/// results.
const MIN_SAMPLES_FOR_PROBABILITY_JUMP: u32 = 12;
/// The minimum increase in failure probability that counts as a jump.
const PROBABILITY_JUMP_THRESHOLD: f64 = 0.25;
/// The minimum time for which each reseeded run continues past the time of the original violation, so that a violation that
/// merely comes later is still caught. The run is never extended beyond its original end.
const MIN_SIMULATED_TIME_PAST_VIOLATION: Span = Span::millis(1_000);

/// A moment at which the run is forked, and the event just before it.
#[derive(Clone, Debug, PartialEq)]
pub struct ForkPoint {
    /// The position in the run from which each fork uses fresh randomness.
    pub at: RunPosition,
    /// The event just before the fork point, or `None` if the fork is at the start of the run.
    pub event: Option<EventId>,
    /// A one-sentence description of the event just before the fork point.
    pub description: String,
    /// The number of events between the previous fork point and this one that qualified as fork points but were skipped, to stay
    /// within [`MAX_FORK_POINTS`].
    pub between: usize,
}

/// A plan for estimating when a failing run's violation became likely. It lists the positions (fork points) from which the run is
/// continued many times with fresh randomness, and the violation to look for in those continuations.
#[derive(Clone, Debug, PartialEq)]
pub struct ForecastSamplingPlan {
    base_run: Run,
    goal: SearchGoal,
    base_run_violation_time: Time,
    fork_points: Vec<ForkPoint>,
    continuations_per_fork: u32,
}

/// The estimated probability of the violation from one position in the run (a fork point). It counts the outcomes of runs that
/// continue from there with fresh randomness.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct FailureProbabilityEstimate {
    /// The number of continuations (reseeded runs) from this fork point that gave a conclusive result.
    pub tried: u32,
    /// How many of the reseeded runs counted in `tried` violated the guarantee.
    pub broken: u32,
    /// The index of the first reseeded run from this fork point that violated the guarantee, or `None` if none did. Pass it to
    /// [`ForecastSamplingPlan::build_continuation_run`] to get an example of a failing run.
    pub breaks: Option<u32>,
    /// The index of the first reseeded run from this fork point in which the guarantee held, or `None` if there is none. Pass it
    /// to [`ForecastSamplingPlan::build_continuation_run`] to get an example of a passing run.
    pub escapes: Option<u32>,
}

impl FailureProbabilityEstimate {
    /// The fraction of continuations that violated the guarantee, or `None` if there are no samples.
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

/// A sharp increase in failure probability between two consecutive fork points.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FailureProbabilityJump {
    /// The index of the fork point just after the jump. The event just before that fork point caused the increase.
    pub step: usize,
    /// The estimated failure probability, from 0 to 1, at the fork point just before the jump.
    pub before: f64,
    /// The estimated failure probability, from 0 to 1, at the fork point just after the jump.
    pub after: f64,
}

/// The point of a failing run at which its violation became likely, or the reason why no single point was found.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ViolationOnsetEstimate {
    /// Too few reseeded runs have given a result to draw a conclusion.
    TooFewSamples,
    /// The failure probability rose sharply between two consecutive fork points.
    At(FailureProbabilityJump),
    /// The violation was likely from the outset: more than three quarters of the reseeded runs fail even when forked at the
    /// start.
    LikelyFromTheStart,
    /// The violation stayed avoidable until it happened: even from the last fork point, at least a quarter of the reseeded runs
    /// avoid it.
    StayedAvoidable,
    /// The failure probability rises gradually over the run, with no large jump between two fork points.
    ProbabilityRisesGradually,
}

/// Returns the earliest violation up to the playback's current position, as `(violated property, time, event)`. Invariants count,
/// and so do the guarantees that the run's settings offer.
pub fn first_violation(playback: &Playback) -> Option<(SearchGoal, Time, EventId)> {
    playback.all_violations().into_iter().min_by_key(|(_, _, event)| *event)
}

impl ForecastSamplingPlan {
    /// Creates a plan to analyse the earliest violation up to the playback's current position, with `continuations_per_fork` reseeded
    /// runs from each fork point. Returns `None` if there is no violation.
    pub fn new(playback: &Playback, continuations_per_fork: u32) -> Option<Self> {
        let (goal, base_run_violation_time, event) = first_violation(playback)?;
        let mut base_run = playback.run().clone();
        base_run.commands = crate::run::enabled_commands(&base_run.commands);
        // Give all continuations the same length, long enough to catch a violation that merely comes later. With chaos, the
        // faults depend on the length of the run, so it must not change.
        if base_run.chaos == ChaosLevel::None {
            let after = Span(MIN_SIMULATED_TIME_PAST_VIOLATION.0.max(base_run_violation_time.0 / 4));
            base_run.end = (base_run_violation_time + after).min(base_run.end);
        }
        let fork_points = choose_fork_points(playback, event);
        Some(Self {
            base_run,
            goal,
            base_run_violation_time,
            fork_points,
            continuations_per_fork: continuations_per_fork.max(1),
        })
    }

    /// The time of the violation in the original run.
    pub fn base_run_violation_time(&self) -> Time {
        self.base_run_violation_time
    }

    /// The run that all continuations are forked from.
    pub fn base_run(&self) -> &Run {
        &self.base_run
    }

    /// The fork points, in chronological order.
    pub fn fork_points(&self) -> &[ForkPoint] {
        &self.fork_points
    }

    /// The total number of continuations (reseeded runs) to simulate, over all fork points.
    pub fn continuation_count(&self) -> u64 {
        self.fork_points.len() as u64 * u64::from(self.continuations_per_fork)
    }

    /// Whether the plan has no fork points, and therefore nothing to simulate.
    pub fn is_empty(&self) -> bool {
        self.fork_points.is_empty()
    }

    /// Splits the number of a continuation (a reseeded run) into `(fork point index, index within that fork point)`. Numbers are
    /// assigned round-robin: with 10 fork points, continuation 23 gives `(3, 2)`.
    fn locate_continuation(&self, continuation_number: u64) -> (usize, u32) {
        let steps = self.fork_points.len().max(1) as u64;
        ((continuation_number % steps) as usize, (continuation_number / steps) as u32)
    }

    /// Returns the base run, reseeded at fork point `fork_index`. Each `continuation_index` gives different randomness from that
    /// point onwards. Returns `None` if there is no such fork point.
    pub fn build_continuation_run(&self, fork_index: usize, continuation_index: u32) -> Option<Run> {
        let at = self.fork_points.get(fork_index)?.at;
        let mut run = self.base_run.clone();
        let index = run.commands.partition_point(|timed| timed.at <= at);
        run.commands
            .insert(index, TimedCommand::new(at, Command::Reseed(continuation_index.saturating_add(1))));
        Some(run)
    }

    /// Simulates one continuation (a reseeded run) to completion, identified by its number in the whole plan. Returns whether it
    /// violates the guarantee, or `None` if the result is inconclusive.
    pub fn simulate_continuation(&self, continuation_number: u64) -> Option<bool> {
        let (step, which) = self.locate_continuation(continuation_number);
        let mut check = ExecutionUntilViolation::new(self.build_continuation_run(step, which)?, self.goal);
        while !check.advance_and_check_done(u64::MAX) {}
        was_goal_violated(check)
    }
}

/// Returns whether a finished simulation violated the guarantee or invariant being analysed, or `None` if the simulator or the
/// checkers gave up before reaching a verdict.
fn was_goal_violated(finished_attempt: ExecutionUntilViolation) -> Option<bool> {
    let holds = finished_attempt.has_passed_conclusively();
    let broke = finished_attempt.violation().is_some();
    (broke || holds).then_some(broke)
}

/// Chooses the positions from which the failing run is continued with fresh randomness. They are the run's start and an evenly
/// spaced sample of the notable events before `violation_event`. An event is notable if the lab logs it as significant, or if it
/// runs a command or completes a client operation.
fn choose_fork_points(playback: &Playback, violation_event: EventId) -> Vec<ForkPoint> {
    let trace = playback.trace();
    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(violation_event));
    let mut events: Vec<EventId> = facts.filter(|fact| fact.is_key_event).map(|fact| fact.event).collect();
    events
        .extend(trace.timeline.marks.iter().map(|mark| mark.event).filter(|event| *event < violation_event));
    let answers = trace.history.iter().filter(|(_, step)| matches!(step, HistoryStep::Completed(_)));
    events.extend(answers.map(|(event, _)| *event).filter(|event| *event < violation_event));
    events.order_with(Ord::cmp);
    events.dedup();
    let all = events.len();
    // Always keep the last event, and as many others as the limit allows.
    let count = all.min(MAX_FORK_POINTS - 1);
    let indices: Vec<usize> = (1..=count).map(|index| index * all / count - 1).collect();
    let begin = ForkPoint {
        at: RunPosition::START,
        event: None,
        description: "the run starts".to_owned(),
        between: 0,
    };
    let mut steps = vec![begin];
    let mut next = 0;
    for index in indices {
        let (event, between) = (events[index], index - next);
        next = index + 1;
        let (Some(at), Some(record)) = (playback.position_after_event(event), trace.event(event)) else {
            continue;
        };
        if steps.last().is_some_and(|last| last.at == at) {
            continue;
        }
        let told = crate::explain::explanation::TraceExplainer::new(trace).describe_event(event, record);
        steps.push(ForkPoint { at, event: Some(event), description: told, between });
    }
    steps
}

/// Executes a [`ForecastSamplingPlan`] and accumulates its results.
pub struct FailureForecaster {
    plan: ForecastSamplingPlan,
    failure_probability_estimates: Vec<FailureProbabilityEstimate>,
    finished_continuation_count: u64,
    next_continuation_number: u64,
    /// The partly simulated continuation (reseeded run) that the next call to [`Self::advance_and_check_done`] resumes, with its
    /// number in the plan.
    continuation_being_simulated: Option<(u64, ExecutionUntilViolation)>,
}

impl FailureForecaster {
    /// Creates a forecaster for `plan`. Nothing is simulated yet.
    pub fn new(plan: ForecastSamplingPlan) -> Self {
        let failure_probability_estimates =
            vec![FailureProbabilityEstimate::default(); plan.fork_points.len()];
        Self {
            plan,
            failure_probability_estimates,
            finished_continuation_count: 0,
            next_continuation_number: 0,
            continuation_being_simulated: None,
        }
    }

    /// The plan being executed.
    pub fn plan(&self) -> &ForecastSamplingPlan {
        &self.plan
    }

    /// The failure probability estimates so far, one for each fork point, in chronological order.
    pub fn estimates(&self) -> &[FailureProbabilityEstimate] {
        &self.failure_probability_estimates
    }

    /// The number of continuations (reseeded runs) simulated so far, including inconclusive ones.
    pub fn finished_continuation_count(&self) -> u64 {
        self.finished_continuation_count
    }

    /// Whether all the continuations (reseeded runs) in the plan have been simulated.
    pub fn is_done(&self) -> bool {
        self.finished_continuation_count >= self.plan.continuation_count()
    }

    /// Adds the result of one continuation (a reseeded run) to the estimate for its fork point. `violated` says whether it
    /// violated the guarantee, and is `None` if the result was inconclusive.
    pub fn record_result(&mut self, continuation_number: u64, violated: Option<bool>) {
        let (step, which) = self.plan.locate_continuation(continuation_number);
        let Some(point) = self.failure_probability_estimates.get_mut(step) else { return };
        self.finished_continuation_count += 1;
        let Some(violated) = violated else { return };
        point.tried += 1;
        point.broken += u32::from(violated);
        // Keep the lowest index, so that the result does not depend on which continuation finished first.
        let kept = if violated { &mut point.breaks } else { &mut point.escapes };
        *kept = Some(kept.map_or(which, |known| known.min(which)));
    }

    /// Simulates about `max_events` events on this thread. Returns true when every continuation has finished.
    pub fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        if self.next_continuation_number >= self.plan.continuation_count()
            && self.continuation_being_simulated.is_none()
        {
            return true;
        }
        let (future_number, mut check) = match self.continuation_being_simulated.take() {
            Some(in_progress) => in_progress,
            None => {
                let future_number = self.next_continuation_number;
                self.next_continuation_number += 1;
                let (step, which) = self.plan.locate_continuation(future_number);
                let Some(run) = self.plan.build_continuation_run(step, which) else { return true };
                (future_number, ExecutionUntilViolation::new(run, self.plan.goal))
            }
        };
        if check.advance_and_check_done(max_events) {
            self.record_result(future_number, was_goal_violated(check));
        } else {
            self.continuation_being_simulated = Some((future_number, check));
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
            (tried && apart && after - before >= PROBABILITY_JUMP_THRESHOLD)
                .then_some(FailureProbabilityJump { step: at + 1, before, after })
        });
        pairs.max_by(|a, b| (a.after - a.before).total_cmp(&(b.after - b.before)))
    }

    /// Estimates at which point of the run the violation became likely, from the continuations (reseeded runs) simulated so far.
    pub fn estimate_violation_onset(&self) -> ViolationOnsetEstimate {
        if let Some(jump) = self.largest_probability_jump() {
            return ViolationOnsetEstimate::At(jump);
        }
        let (Some(first), Some(last)) =
            (self.failure_probability_estimates.first(), self.failure_probability_estimates.last())
        else {
            return ViolationOnsetEstimate::TooFewSamples;
        };
        if self
            .failure_probability_estimates
            .iter()
            .any(|point| point.tried < MIN_SAMPLES_FOR_PROBABILITY_JUMP)
        {
            ViolationOnsetEstimate::TooFewSamples
        } else if first.confidence_interval().0 > 1.0 - PROBABILITY_JUMP_THRESHOLD {
            ViolationOnsetEstimate::LikelyFromTheStart
        } else if last.confidence_interval().1 <= 1.0 - PROBABILITY_JUMP_THRESHOLD {
            // The violation itself acts as a final step, after which every continuation has failed.
            ViolationOnsetEstimate::StayedAvoidable
        } else {
            ViolationOnsetEstimate::ProbabilityRisesGradually
        }
    }
}
