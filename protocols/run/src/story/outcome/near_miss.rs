//! Finds the rule that saved a run, by rerunning its faults with one rule removed.
//!
//! A rerun is a near miss if it violates a guarantee that the run keeps, and the same change without the faults does not. The change
//! is made just before the episode if the lab allows that, so that the past stays the same.

use super::Outcome;
use super::twin::without_faults;
use crate::run::Run;
use crate::search::failure_search::slowdown;
use crate::sorting::SharedSort;
use crate::story::conditions::{assignment, end_of_fault, is_valid};
use crate::story::fix::{Change, alternatives, nearby_counts};
use crate::story::reruns::{Meter, Rerun, Reruns, Task};
use crate::story::{Harm, HarmKind, Violated};
use serde::Serialize;
use sim::command::chaos::ChaosLevel;
use sim::command::{Command, TimedCommand};
use sim::lab::parameter::ParameterValue;
use sim::rules::RuleCard;
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// The events that all reruns may simulate, for a built-in protocol.
const BUDGET: u64 = 400_000;
/// The number of seeds with which a change must be harmless without the faults.
const CONTROL_SEEDS: u64 = 3;
/// How long the reruns go on after the episode's last command or the end of its last fault.
const HORIZON: Span = Span::secs(4);

/// A change of one rule under which the same faults violate a guarantee.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NearMiss {
    /// The change, as `ID=VALUE`.
    pub set: String,
    /// When it is made, or `None` if it applies from the start.
    #[serde(rename = "from_ns")]
    pub from: Option<Time>,
    /// The ID of the pothole that it turns on, if it is one.
    pub pothole: Option<&'static str>,
    /// The rule that it removes, such as "a write waits for a majority".
    pub safeguard: String,
    /// Says what happens without the rule.
    pub sentence: String,
    /// The ID of the guarantee that is then violated.
    pub guarantee: &'static str,
    /// When that happens.
    #[serde(rename = "at_ns")]
    pub at: Time,
    /// The rerun's file.
    pub run: String,
}

/// What a search for a near miss has shown.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NearMissResult {
    /// The near miss, if there is one.
    pub found: Option<NearMiss>,
    /// The number of changes that were tried.
    pub tried: usize,
    /// The number that were not, because the budget ran out.
    pub untried: usize,
    /// The anomaly that the unchanged run goes on to have, if any. Nothing has saved it then.
    pub fails_later: Option<String>,
}

impl NearMissResult {
    /// A sentence for a result without a near miss. Returns `None` if the lab has no rule to remove.
    pub fn describe_absence(&self) -> Option<String> {
        let tried = sim::kit::pluralize(self.tried as u64, "rerun");
        Some(match (&self.fails_later, self.tried, self.untried) {
            (Some(anomaly), ..) => format!("This run goes wrong a little later: {anomaly}."),
            (None, 0, 0) => return None,
            (None, 0, _) => "This run is too long to rerun with each rule removed.".to_owned(),
            (None, _, 0) => {
                format!(
                    "In {tried}, each with one safeguard removed, this fault violated no guarantee either."
                )
            }
            (None, _, untried) => format!(
                "In {tried}, each with one safeguard removed, this fault violated no guarantee either. There was no time for {untried} more."
            ),
        })
    }
}

/// Searches for a near miss in slices.
pub struct NearMissSearch {
    task: Task<NearMissResult>,
    result: Option<NearMissResult>,
}

impl NearMissSearch {
    /// Prepares to search for what saved `run` in the episode that `outcome` tells. `card` is the lab's rule card.
    pub fn new(run: &Run, outcome: &Outcome, card: RuleCard) -> Self {
        let start = outcome.impact.from;
        let until = horizon(run, outcome);
        let task =
            Task::new(run, BUDGET / slowdown(run), |meter| search(run.clone(), start..until, card, meter));
        Self { task, result: None }
    }

    /// Simulates about `events` events. Returns the result once there is one.
    pub fn advance(&mut self, events: u64) -> Option<&NearMissResult> {
        self.result = self.task.advance(events).or(self.result.take());
        self.result()
    }

    /// The result, if the search has finished.
    pub fn result(&self) -> Option<&NearMissResult> {
        self.result.as_ref()
    }
}

/// How far the reruns go. It depends on the run's commands and not on the playhead, so the result stays as the run plays.
fn horizon(run: &Run, outcome: &Outcome) -> Time {
    let mut last = outcome.impact.from;
    for timed in run.commands.iter().filter(|timed| !timed.disabled && timed.at.at >= outcome.impact.from) {
        if timed.at.at > last.max(outcome.impact.until) + HORIZON {
            break;
        }
        let expiry = end_of_fault(timed).filter(|end| *end < Time::MAX);
        last = last.max(expiry.unwrap_or(timed.at.at));
    }
    run.end.min(last + HORIZON)
}

async fn search(
    run: Run,
    period: std::ops::Range<Time>,
    card: RuleCard,
    meter: Arc<Meter>,
) -> NearMissResult {
    let candidates = candidates(&run, period.start);
    let mut result = NearMissResult { found: None, tried: 0, untried: candidates.len(), fails_later: None };
    let reruns = Reruns::listing_violations(meter, period.end, run.lab().quick());
    if candidates.is_empty() {
        return result;
    }

    let Some(original) = reruns.examine(&run).await else { return result };
    if let Some(worst) = Violated::worst(&run, &original.trace, &original.violations) {
        let harm = Harm::of_violation(&run, &original.trace, worst, &original.violations);
        return NearMissResult { fails_later: Some(harm.name), ..result };
    }

    // Harm that a client sees says more than a broken invariant, so the search goes on until it finds some.
    for (change, from) in candidates {
        let changed = apply(change, from, &run);
        let rerun = reruns.examine(&changed).await;
        if rerun.is_none() && reruns.is_exhausted() {
            break;
        }
        result.untried -= 1;
        result.tried += 1;

        let Some((guarantee, harm)) = rerun.and_then(|rerun| harm_after(period.start, &changed, rerun))
        else {
            continue;
        };
        let is_visible = harm.lost_value.is_some() || guarantee.parse::<check::names::Guarantee>().is_ok();
        if (is_visible || result.found.is_none()) && needs_faults(&reruns, &changed, guarantee).await {
            result.found = Some(describe(&run, (change, from), guarantee, &harm, &card, period.end));
            if is_visible {
                break;
            }
        }
    }
    result
}

/// The worst violation of `rerun`, provided that it has none before `start`.
fn harm_after(
    start: Time,
    run: &Run,
    Rerun { trace, mut violations, .. }: Rerun,
) -> Option<(&'static str, Harm)> {
    // A stall says little about a rule that exists to keep the data safe.
    violations.retain(|violated| violated.id != "progress");
    let is_from_faults = violations.iter().all(|violated| violated.violation.at >= start);

    let worst = Violated::worst(run, &trace, &violations).filter(|_| is_from_faults)?;
    Some((worst.id, Harm::of_violation(run, &trace, worst, &violations)))
}

/// Whether `run` is harmless without its faults. A fault also reshuffles the later requests, so it must keep `guarantee` with other
/// seeds too.
async fn needs_faults(reruns: &Reruns, run: &Run, guarantee: &'static str) -> bool {
    let reruns = Reruns { kind: HarmKind::Violation(guarantee), ..reruns.clone() };
    for offset in 0..CONTROL_SEEDS {
        let control = without_faults(run).with_seed((run.seed + offset) % crate::run::SEED_UPPER_BOUND);
        let rerun = reruns.examine(&control).await;
        let counts =
            |violated: &Violated| violated.id == guarantee || offset == 0 && violated.id != "progress";
        if rerun.is_none_or(|rerun| rerun.violations.iter().any(counts)) {
            return false;
        }
    }
    true
}

/// The potholes that are off and the settings that give up a guarantee, each with the time at which to make the change. Late
/// changes come first.
fn candidates(run: &Run, start: Time) -> Vec<(Change, Option<Time>)> {
    const MILLISECOND: u64 = 1_000_000;
    let lab = run.lab();
    // The potholes are in the lab's own program, and a learner's has no settings of its own.
    if run.parameters.code().is_some() {
        return Vec::new();
    }

    let potholes = lab.potholes().iter().filter(|pothole| !run.parameters.get_switch(pothole.id));
    let potholes = potholes.filter_map(|pothole| {
        let (index, _) = run.parameters.find(pothole.id).ok()?;
        Some(Change { index, value: ParameterValue::Switch(true), pothole: Some(pothole) })
    });
    let offered = lab.claims(&run.parameters);
    let is_weaker = |change: &Change| {
        let changed = change.applied_to(run);
        let still_offered = lab.claims(&changed.parameters);
        lab.population(&changed.parameters) == lab.population(&run.parameters)
            && offered.iter().any(|claim| {
                claim.guarantee != "progress"
                    && still_offered.iter().all(|other| other.guarantee != claim.guarantee)
            })
    };
    let settings =
        alternatives(run).chain(nearby_counts(run)).filter(|_| lab.code(&run.parameters).is_none());
    let changes = potholes.chain(settings.filter(is_weaker));
    let is_untouched =
        |change: &Change| run.commands.iter().all(|timed| !change.is_overridden_by(run, &timed.command));

    let just_before = start.0.checked_sub(1).map(|nanos| Time(nanos / MILLISECOND * MILLISECOND));
    let mut candidates = Vec::new();
    for change in changes.filter(is_untouched) {
        let late = just_before.filter(|_| run.parameters.specs()[change.index].live);
        candidates.extend(late.map(|time| (change, Some(time))));
        candidates.push((change, None));
    }
    candidates.retain(|(change, from)| is_valid(&apply(*change, *from, run)));
    candidates.order_by(|(_, from)| from.is_none());
    candidates
}

fn apply(change: Change, from: Option<Time>, run: &Run) -> Run {
    let Some(time) = from else { return change.applied_to(run) };
    let spec = &run.parameters.specs()[change.index];
    let command = Command::Set { parameter: spec.id.into(), value: spec.format_value(change.value).into() };

    let mut changed = run.clone();
    changed.commands.push(TimedCommand::new(RunPosition { at: time, after: 0 }, command));
    changed.sort_commands();
    changed
}

/// `end` is the time at which the reruns stopped.
fn describe(
    run: &Run,
    (change, from): (Change, Option<Time>),
    guarantee: &'static str,
    harm: &Harm,
    card: &RuleCard,
    end: Time,
) -> NearMiss {
    let set = change.assignment(run);
    let (safeguard, condition) = match change.pothole {
        Some(pothole) => {
            let rule = card.rules.iter().find(|rule| rule.is_changed_by_pothole(pothole.id));
            let by_title = || {
                rule.map_or_else(|| "the protocol".to_owned(), |rule| format!("the rule “{}”", rule.title))
            };
            (
                card.safeguard(pothole.id).map_or_else(by_title, str::to_owned),
                format!("the pothole “{}”", pothole.title),
            )
        }
        None => (format!("the setting `{}`", assignment(run, change.index)), format!("`{set}`")),
    };

    // Random faults are planned for the run's length.
    let mut changed = apply(change, from, run);
    if changed.chaos == ChaosLevel::None {
        changed.end = end;
    }

    let when = if from.is_some() { "" } else { " from the start" };
    NearMiss {
        sentence: format!(
            "In a rerun with {condition}{when}, the same fault does harm at {}. {}",
            harm.at, harm.sentence
        ),
        set,
        from,
        pothole: change.pothole.map(|pothole| pothole.id),
        safeguard,
        guarantee,
        at: harm.at,
        run: changed.to_text(Some(RunPosition::end_of(harm.at)), None),
    }
}
