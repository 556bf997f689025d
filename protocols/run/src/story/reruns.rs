//! Simulates changed runs within a budget, and tells whether each still fails in the same way.

use super::harm::{Harm, HarmKind, Violated};
use crate::report::RunExecution;
use crate::run::Run;
use crate::verdict::guarantees::reported_name;
use sim::time::Time;
use sim::trace::Trace;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::task::{Context, Poll, Waker};

/// The number of events that a rerun simulates before it may pause.
const EVENTS_PER_CHUNK: u64 = 1_000;
/// An external program's event counts as this many ordinary ones.
const EXTERNAL_EVENT_COST: u64 = 100;
/// This many steps of a checker count as one event.
const CHECKER_STEPS_PER_EVENT: u64 = 20;
/// The checkers give up on a rerun after this many chunks.
const MAX_CHECKER_CHUNKS: u64 = 100;

/// An investigation that runs in slices.
pub(crate) struct Task<T> {
    meter: Arc<Meter>,
    future: Option<Pin<Box<dyn Future<Output = T> + Send>>>,
}

impl<T> Task<T> {
    /// Prepares an investigation of `run` whose reruns may simulate `budget` events.
    pub fn new<F: Future<Output = T> + Send + 'static>(
        run: &Run,
        budget: u64,
        start: impl FnOnce(Arc<Meter>) -> F,
    ) -> Self {
        Self::with_rewording(run, budget, None, start)
    }

    /// Like [`Task::new`]. The investigation sees each of the lab's sentences only after `rewording`.
    pub fn with_rewording<F: Future<Output = T> + Send + 'static>(
        run: &Run,
        budget: u64,
        rewording: Option<fn(String) -> String>,
        start: impl FnOnce(Arc<Meter>) -> F,
    ) -> Self {
        let event_cost = if run.has_external_program() { EXTERNAL_EVENT_COST } else { 1 };
        let meter = Arc::new(Meter {
            budget,
            event_cost,
            rewording,
            used: AtomicU64::new(0),
            slice_end: AtomicU64::new(0),
        });
        Self { future: Some(Box::pin(start(meter.clone()))), meter }
    }

    /// Works for about `events` events. Returns the result once, when it is ready.
    pub fn advance(&mut self, events: u64) -> Option<T> {
        self.meter.slice_end.store(self.meter.used().saturating_add(events), Relaxed);
        let Poll::Ready(result) =
            self.future.as_mut()?.as_mut().poll(&mut Context::from_waker(Waker::noop()))
        else {
            return None;
        };
        self.future = None;
        Some(result)
    }

    pub fn share_used(&self) -> f32 {
        (self.events_used() as f32 / self.meter.budget.max(1) as f32).min(1.0)
    }

    pub fn is_done(&self) -> bool {
        self.future.is_none()
    }

    pub fn events_used(&self) -> u64 {
        self.meter.used()
    }
}

/// Counts the work of an investigation, and pauses it at the end of each slice.
pub(crate) struct Meter {
    budget: u64,
    event_cost: u64,
    pub rewording: Option<fn(String) -> String>,
    used: AtomicU64,
    slice_end: AtomicU64,
}

impl Meter {
    pub fn used(&self) -> u64 {
        self.used.load(Relaxed)
    }

    /// The number of events that the investigation may use in all.
    pub fn budget(&self) -> u64 {
        self.budget
    }

    /// The number of the run's own events to simulate between calls of [`Meter::charge`].
    pub fn chunk(&self) -> u64 {
        EVENTS_PER_CHUNK / self.event_cost
    }

    /// Accounts for `events` of the run's own events, and waits for the next slice if this one is over.
    pub async fn charge(&self, events: u64) {
        self.charge_for_reading(events.max(1) * self.event_cost).await;
    }

    /// Like [`Meter::charge`], for work on a finished trace that takes as long as `events` ordinary events.
    pub async fn charge_for_reading(&self, events: u64) {
        self.used.fetch_add(events, Relaxed);
        let is_paused = || self.used() >= self.slice_end.load(Relaxed);
        std::future::poll_fn(|_| if is_paused() { Poll::Pending } else { Poll::Ready(()) }).await;
    }
}

/// A finished rerun.
pub(crate) struct Rerun {
    pub trace: Trace,
    /// The harm under investigation, if it happened again.
    pub harm: Option<Harm>,
    /// All violations. Guarantees are checked only if the rerun was thorough or the harm is one.
    pub violations: Vec<Violated>,
}

/// Reruns variations of one failure.
#[derive(Clone)]
pub(crate) struct Reruns {
    pub meter: Arc<Meter>,
    pub kind: HarmKind,
    /// The name under which the program reported the violation, if it did. Another name is another failure.
    pub name: Option<Arc<str>>,
    /// Whether the harm fails the run. The stall of a request that liveness does not cover is then another harm.
    pub is_failure: bool,
    /// How far each rerun goes. A failure up to this time counts as the same one, merely delayed.
    pub until: Time,
    /// The reruns stop once the meter has reached this value.
    pub limit: u64,
    /// Settings that make a rerun faster without changing it.
    pub speedups: &'static [&'static str],
}

impl Reruns {
    pub fn new(meter: Arc<Meter>, harm: &Harm, until: Time) -> Self {
        let name = reported_name(&harm.evidence).map(Arc::from);
        Self {
            limit: meter.budget,
            meter,
            kind: harm.kind,
            name,
            is_failure: harm.is_failure(),
            until,
            speedups: &[],
        }
    }

    /// Reruns that look for no harm in particular, and only list the violations up to `until`.
    pub fn listing_violations(meter: Arc<Meter>, until: Time, speedups: &'static [&'static str]) -> Self {
        Self {
            limit: meter.budget,
            meter,
            kind: HarmKind::Churn,
            name: None,
            is_failure: true,
            until,
            speedups,
        }
    }

    /// The same reruns, limited to this percentage of the budget that is left.
    pub fn share(&self, percent: u64) -> Self {
        let used = self.meter.used();
        Self { limit: used + self.limit.saturating_sub(used) / 100 * percent, ..self.clone() }
    }

    /// The same reruns, ending once `harm` can no longer count as merely delayed.
    pub fn until_soon_after(&self, harm: &Harm) -> Self {
        Self { until: self.until.min(harm.at + super::mechanism::TOLERANCE), ..self.clone() }
    }

    pub fn is_exhausted(&self) -> bool {
        self.meter.used() >= self.limit
    }

    /// Returns `run` with the speedups applied, except for settings that it has chosen itself.
    pub fn quickened(&self, run: &Run) -> Run {
        let mut run = run.clone();
        let chosen = run.parameters.non_default_assignments();
        for set in self
            .speedups
            .iter()
            .filter(|set| chosen.iter().all(|it| it.split('=').next() != set.split('=').next()))
        {
            run.parameters.assign(set).ok();
        }
        run
    }

    /// Reruns just far enough to tell whether the harm happens. Returns `None` if that could not be decided.
    pub async fn test(&self, run: &Run) -> Option<Rerun> {
        self.simulate(run, false).await
    }

    /// Reruns to the end, and checks every guarantee.
    pub async fn examine(&self, run: &Run) -> Option<Rerun> {
        self.simulate(run, true).await
    }

    async fn simulate(&self, run: &Run, is_thorough: bool) -> Option<Rerun> {
        let invariant = match self.kind {
            HarmKind::Violation(id) if id.parse::<check::names::Guarantee>().is_err() => {
                run.lab().invariants().iter().position(|invariant| invariant.name == id)
            }
            _ => None,
        };
        let mut execution = RunExecution::new(&self.quickened(run));
        execution.stop_at(self.until);
        loop {
            let before = execution.event_count().0;
            if self.is_exhausted() {
                return None;
            }
            let has_ended = execution.poll_run_ended(self.meter.chunk());
            // A chunk of expensive events has fewer of them, but takes as long.
            let cost = if has_ended { execution.event_count().0 - before + 50 } else { self.meter.chunk() };
            self.meter.charge(cost).await;
            let has_failed = execution.trace().violations.iter().any(|it| Some(it.invariant) == invariant);
            if has_ended || has_failed && !is_thorough {
                break;
            }
        }
        if is_thorough || invariant.is_none() && matches!(self.kind, HarmKind::Violation(_)) {
            let steps = EVENTS_PER_CHUNK * CHECKER_STEPS_PER_EVENT;
            for _ in 0..MAX_CHECKER_CHUNKS {
                // Only a thorough rerun needs the smallest proof.
                if if is_thorough {
                    execution.poll_checkers_done(steps)
                } else {
                    execution.poll_verdicts_done(steps)
                } {
                    break;
                }
                self.meter.charge(self.meter.chunk()).await;
            }
        }
        self.judge(run, execution)
    }

    fn judge(&self, run: &Run, execution: RunExecution) -> Option<Rerun> {
        let (statuses, event_count) = (execution.guarantee_statuses(), execution.event_count());
        let (is_whole, mut recorded) = (execution.stop_reason().is_none(), execution.into_trace());
        let mut violations = Violated::all(run, &recorded, &statuses, event_count);
        if self.is_failure {
            violations.retain(|it| {
                !crate::verdict::liveness::is_exempt_stall(run, &recorded, it.id, &it.violation)
            });
        }
        if let Some(reword) = self.meter.rewording {
            recorded.facts.reword(reword);
            recorded
                .violations
                .iter_mut()
                .for_each(|it| it.sentence = reword(it.sentence.to_string()).into());
            violations
                .iter_mut()
                .for_each(|it| it.violation.sentence = reword(std::mem::take(&mut it.violation.sentence)));
        }
        let trace = &recorded;
        let now = self.until.min(run.end);
        let harm = match self.kind {
            HarmKind::Violation(id) => violations
                .iter()
                .find(|it| it.id == id && reported_name(&it.violation.sentence) == self.name.as_deref())
                .map(|it| Harm::of_violation(run, trace, it, &violations)),
            HarmKind::Outage(_) => Harm::outage(trace, now),
            HarmKind::Churn => Harm::churn(run, trace, now),
        };
        let is_undecided = |status: &crate::verdict::guarantee_status::GuaranteeStatus| {
            self.kind == HarmKind::Violation(status.guarantee)
                && status.holds.is_none()
                && status.is_offered()
        };
        let is_settled = harm.is_some() || is_whole && !statuses.iter().any(is_undecided);
        is_settled.then_some(Rerun { trace: recorded, harm, violations })
    }
}
