//! Finds the anomalies that a run's settings allow, each with a small run and a change of settings that prevents it.
//!
//! The search for failures counts only the guarantees that the settings offer, and injects only the faults that they tolerate. This
//! search covers the rest: the guarantees that they give up, and the faults that the lab's defaults tolerate but they do not.

use super::conditions::is_valid;
use super::fix::{self, Change, alternatives};
use super::reruns::{Meter, Reruns, Task};
use super::{Harm, HarmKind};
use crate::report::RunExecution;
use crate::run::Run;
use crate::search::failure_search::{
    CandidateRunGenerator, Draw, FoundViolation, SearchGoal, Shrinker, Variation, rng_for, slowdown,
};
use crate::verdict::guarantee_status::{GuaranteeOfferStatus, attribute_violation};
use crate::verdict::guarantees::describe_guarantee;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::ActorId;
use sim::kit::join_as_prose_list;
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// The events for finding anomalies, and for shrinking each one, for a built-in protocol.
const SEARCH_EVENTS: u64 = 300_000;
const SHRINK_EVENTS: u64 = 100_000;
/// The length of the runs that are tried.
const RUN_LENGTH: Time = Time::millis(8_000);
/// Starting and checking a short run takes as long as this many events.
const ATTEMPT_COST: u64 = 100;

/// The faults that a report on a search mentions if the search did not inject them.
const COMMON_FAULTS: [(FaultClass, &str); 9] = [
    (FaultClass::Crash, "crashes"),
    (FaultClass::Partition, "partitions"),
    (FaultClass::Loss, "lost messages"),
    (FaultClass::Duplication, "duplicated messages"),
    (FaultClass::Delay, "long delays"),
    (FaultClass::Pause, "pauses"),
    (FaultClass::ClockStep, "clock jumps"),
    (FaultClass::WipedDisk, "wiped disks"),
    (FaultClass::Lies { limit: 0 }, "Byzantine nodes"),
];

/// Something that can go wrong without any bug.
#[derive(Clone, Debug, PartialEq)]
pub struct Anomaly {
    /// The ID of the guarantee that the settings give up.
    pub guarantee: &'static str,
    /// What goes wrong in `run`.
    pub harm: Harm,
    /// The smallest run that was found.
    pub run: Run,
    /// A setting, as `ID=VALUE`, with which that run keeps the guarantee.
    pub fix: Option<String>,
    /// Whether the lab offers the guarantee with that setting. Otherwise it only offers a weaker one.
    pub is_fix_complete: bool,
}

/// What can go wrong under a run's settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Allowed {
    /// One for each kind of anomaly that was found.
    pub anomalies: Vec<Anomaly>,
    /// The IDs of the guarantees that the settings do not offer, and of which no violation was found.
    pub not_found: Vec<&'static str>,
    /// The common kinds of fault that neither this search nor the search for failures injects.
    pub untried_faults: Vec<&'static str>,
}

impl Anomaly {
    /// Says how to prevent it.
    pub fn describe_fix(&self) -> String {
        match &self.fix {
            Some(set) if self.is_fix_complete => format!("`{set}` prevents it."),
            Some(set) => format!("`{set}` prevents it in this run, but not in every run."),
            None => "No single change of a setting rules it out.".to_owned(),
        }
    }
}

impl Allowed {
    /// Searches to the end.
    pub fn find(run: &Run, goal: SearchGoal, variation: Variation) -> Self {
        let mut search = AllowedSearch::new(run, goal, variation);
        while search.advance(u64::MAX).is_none() {}
        search.result.unwrap_or_default()
    }

    /// Says what a search of the lab of `run` that found nothing has left out.
    pub fn describe_gaps(&self, run: &Run) -> Vec<String> {
        let mut sentences = Vec::new();
        if !self.not_found.is_empty() {
            let titles =
                self.not_found.iter().map(|id| format!("“{}”", describe_guarantee(run.lab(), id).title));
            sentences.push(format!(
                "These settings do not offer {}. The search has no example of a violation.",
                join_as_prose_list(titles)
            ));
        }
        if !self.untried_faults.is_empty() {
            sentences.push(format!(
                "The search left out {}, which are outside the lab's fault model.",
                join_as_prose_list(&self.untried_faults)
            ));
        }
        sentences
    }
}

/// Searches for what is [`Allowed`] in slices.
pub struct AllowedSearch {
    task: Task<Allowed>,
    result: Option<Allowed>,
}

impl AllowedSearch {
    /// Prepares to search with the settings and commands of `run`. `variation` says which settings may vary.
    pub fn new(run: &Run, goal: SearchGoal, variation: Variation) -> Self {
        Self {
            task: Task::new(run, u64::MAX / 2, |meter| search(run.clone(), goal, variation, meter)),
            result: None,
        }
    }

    /// Simulates about `events` events. Returns the result once there is one.
    pub fn advance(&mut self, events: u64) -> Option<&Allowed> {
        self.result = self.task.advance(events).or(self.result.take());
        self.result()
    }

    /// The result, if the search has finished.
    pub fn result(&self) -> Option<&Allowed> {
        self.result.as_ref()
    }
}

async fn search(mut base: Run, goal: SearchGoal, variation: Variation, meter: Arc<Meter>) -> Allowed {
    let lab = base.lab();
    let mut faults = lab.faults(&base.parameters);
    // A program's settings choose its task, and not its design.
    if lab.has_node_program(&base.parameters) {
        return Allowed { untried_faults: untried(&faults), ..Allowed::default() };
    }

    let is_wanted =
        |id: &str| id != "progress" && (goal == SearchGoal::AnyViolation || goal.guarantee_id(lab) == id);
    let statuses = RunExecution::new(&base).guarantee_statuses();
    let unoffered = statuses.iter().filter(|status| matches!(status.promised, GuaranteeOfferStatus::No(_)));
    let not_found = unoffered.map(|status| status.guarantee).filter(|id| is_wanted(id)).collect();
    // With a pothole, an anomaly need not be the settings' doing.
    if lab.potholes().iter().any(|pothole| base.parameters.get_switch(pothole.id)) {
        return Allowed { anomalies: Vec::new(), not_found, untried_faults: untried(&faults) };
    }

    let by_default = lab.faults(&Run::new(lab).parameters);
    let given_up =
        Vec::from_iter(by_default.into_iter().filter(|fault| is_simple(fault) && !faults.contains(fault)));
    faults.extend(given_up.iter().cloned());
    let mut allowed = Allowed { anomalies: Vec::new(), not_found, untried_faults: untried(&faults) };

    base.end = base
        .commands
        .last()
        .map_or(RUN_LENGTH, |last| last.at.at + Span(RUN_LENGTH.0))
        .min(crate::run::MAX_RUN_LENGTH);
    let generator = CandidateRunGenerator::with_variation(&base, SearchGoal::AnyViolation, variation);
    let mut reruns = Reruns::listing_violations(meter.clone(), base.end, lab.quick());
    reruns.limit = SEARCH_EVENTS / slowdown(&base);
    let mut seen = Vec::new();

    for number in 0.. {
        let has_goal = !allowed.not_found.is_empty() || !given_up.is_empty() && seen.is_empty();
        if reruns.is_exhausted() || !has_goal {
            break;
        }

        // Runs with one fault come first in each round, because they are the easiest to understand.
        let run = match number % 4 {
            _ if number == 0 => base.clone(),
            0 => generator.candidate_run(number / 4),
            _ => with_one_fault(&base, if given_up.is_empty() { &faults } else { &given_up }, number),
        };
        let Some(rerun) = reruns.examine(&run).await else { continue };

        let is_allowed = |violated: &&super::Violated| {
            violated.promised.not_offered_reason().is_some() && is_wanted(violated.id)
        };
        let mut new = Vec::from_iter(
            rerun
                .violations
                .iter()
                .filter(is_allowed)
                .filter(|violated| !seen.contains(&violated.id))
                .cloned(),
        );
        // Only a fault that the defaults tolerate is the settings' doing.
        new.retain(|violated| {
            let harm = Harm::of_violation(&run, &rerun.trace, violated, &rerun.violations);
            !harm.is_failure() || harm.is_tolerated_by_default
        });
        while let Some(worst) = super::Violated::worst(&run, &rerun.trace, &new).cloned() {
            new.retain(|violated| violated.id != worst.id);
            seen.push(worst.id);
            allowed.not_found.retain(|id| *id != worst.id);

            let violation = FoundViolation {
                goal: SearchGoal::Anomaly(worst.id),
                at: worst.violation.at,
                event: worst.violation.event,
                blame: attribute_violation(&run, &rerun.trace, worst.id, worst.violation.event),
                sentence: worst.violation.sentence,
            };
            let before = meter.used();
            let anomaly = explain(&run, violation, &meter).await;
            reruns.limit += meter.used() - before;
            allowed.anomalies.extend(anomaly.filter(|new| {
                allowed
                    .anomalies
                    .iter()
                    .all(|old| old.harm.name != new.harm.name && old.harm.sentence != new.harm.sentence)
            }));
        }
    }
    allowed
}

fn untried(faults: &[FaultClass]) -> Vec<&'static str> {
    let is_tried =
        |class| faults.iter().any(|fault| std::mem::discriminant(fault) == std::mem::discriminant(class));
    COMMON_FAULTS.iter().filter(|(class, _)| !is_tried(class)).map(|(_, name)| *name).collect()
}

/// Whether [`with_one_fault`] can inject `fault`.
fn is_simple(fault: &FaultClass) -> bool {
    matches!(fault, FaultClass::Crash | FaultClass::Partition | FaultClass::Pause)
}

/// Returns `base` with another seed, and one long fault that strikes a role, a node or a client.
fn with_one_fault(base: &Run, classes: &[FaultClass], number: u64) -> Run {
    let lab = base.lab();
    let rng = &mut rng_for(base.seed, "anomaly", number);
    let mut run = base.with_seed(rng.random_below(1_000));

    let population = lab.population(&base.parameters);
    let who = match rng.random_below(3) {
        0 if !lab.roles().is_empty() => ActorSelector::Role(rng.pick(lab.roles()).into()),
        1 if population.clients > 0 => {
            ActorSelector::Actor(ActorId::client(rng.random_below(population.clients.into()) as u16 + 1))
        }
        _ => ActorSelector::Actor(rng.node(population.nodes)),
    };
    let span = Some(Span::secs(3));
    let simple = Vec::from_iter(classes.iter().filter(|class| is_simple(class)));
    let command = match simple.get(rng.random_below(simple.len().max(1) as u64) as usize) {
        Some(FaultClass::Crash) => Command::Crash { who, keep: None, torn: false },
        Some(FaultClass::Partition) => Command::Partition { groups: vec![vec![who]], span },
        Some(_) => Command::Pause { who, span },
        None => return run,
    };

    if lab.check(&command, &run.parameters).is_ok() {
        let at = Time::millis(1_000 + 10 * rng.random_below(200));
        run.commands.push(TimedCommand::new(RunPosition { at, after: 0 }, command));
        run.sort_commands();
    }
    run
}

/// Shrinks a run that has an anomaly, and finds its fix.
async fn explain(run: &Run, violation: FoundViolation, meter: &Arc<Meter>) -> Option<Anomaly> {
    let lab = run.lab();
    let guarantee = violation.goal.guarantee_id(lab);
    let mut reruns = Reruns::listing_violations(meter.clone(), crate::run::MAX_RUN_LENGTH, lab.quick());
    reruns.kind = HarmKind::Violation(guarantee);
    reruns.name = crate::verdict::guarantees::reported_name(&violation.sentence).map(Arc::from);

    let mut shrinker = Shrinker::keeping_settings(&reruns.quickened(run), violation);
    let limit = meter.used() + SHRINK_EVENTS / slowdown(run);
    while !shrinker.is_done() && meter.used() < limit {
        let before = (shrinker.simulated_event_count(), shrinker.stats().attempts);
        shrinker.advance_and_check_done(meter.chunk());
        let attempts = shrinker.stats().attempts - before.1;
        meter.charge(shrinker.simulated_event_count() - before.0 + attempts * ATTEMPT_COST).await;
    }

    let mut smallest = shrinker.smallest_run().clone();
    for (id, _) in lab.quick().iter().filter_map(|set| set.split_once('=')) {
        let (index, _) = run.parameters.find(id).ok()?;
        smallest.parameters.set_value(index, run.parameters.value_at(index)?);
    }
    let rerun = reruns.examine(&smallest).await?;
    let harm = rerun.harm?;

    let offers_it =
        |fixed: &Run| lab.claims(&fixed.parameters).iter().any(|claim| claim.guarantee == guarantee);
    let remedy =
        fix::find(&reruns, &smallest, &rerun.trace, &harm).await.filter(|remedy| offers_it(&remedy.run));
    let is_fix_complete = remedy.is_some();
    let change = match remedy {
        Some(remedy) => Some(remedy.change),
        None => partial_fix(&reruns, &smallest).await,
    };

    let fix = change.map(|change| change.assignment(&smallest));
    Some(Anomaly { guarantee, harm, run: smallest, fix, is_fix_complete })
}

/// Finds a change that adds some guarantee, and with which `run` does not have its anomaly.
async fn partial_fix(reruns: &Reruns, run: &Run) -> Option<Change> {
    let count_claims = |run: &Run| run.lab().claims(&run.parameters).len();
    for change in alternatives(run) {
        let fixed = change.applied_to(run);
        if count_claims(&fixed) > count_claims(run)
            && is_valid(&fixed)
            && reruns.examine(&fixed).await.is_some_and(|rerun| rerun.harm.is_none())
        {
            return Some(change);
        }
    }
    None
}
