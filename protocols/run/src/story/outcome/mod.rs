//! What a fault did, whether or not it violated a guarantee. The window, the command line and JSON only render the [`Outcome`].
//!
//! A run is deterministic, so the same run without its faults, its [`Twin`], is an exact control. The two send different requests
//! after the first fault, so they are compared over periods, and request by request only where both sent the same one.
//!
//! | module | question |
//! |-|-|
//! | `twin`, `requests` | What is normal, and how did each request fare? |
//! | `episode` | Which faults belong together? |
//! | `impact` | Who was affected, and for how long? |
//! | `service` | Is the system answering now? |
//! | `beats`, `reactions`, `wording` | What did the protocol do, and how is it told? |
//! | `near_miss` | Which rule kept the system correct? |

mod beats;
mod episode;
mod impact;
mod near_miss;
mod reactions;
mod requests;
mod service;
mod twin;
mod wording;

pub use beats::narrate_request;
pub use episode::{first_fault, is_fault};
pub use impact::{Disruption, Impact, Tally};
pub use near_miss::{NearMiss, NearMissResult, NearMissSearch};
pub use requests::{Baseline, RequestStatus, describe_request, waited};
pub use service::{Service, ServiceState};
pub use twin::Twin;
pub use wording::format_wait;

use super::staging::Staging;
use super::{Harm, Step, Violated};
use crate::Playback;
use crate::pictures::scene::Scene;
use crate::report::RunExecution;
use crate::run::Run;
use crate::verdict::guarantee_status::GuaranteeStatus;
use episode::Episode;
use serde::Serialize;
use sim::command::TimedCommand;
use sim::ids::EventId;
use sim::time::Time;
use sim::trace::Trace;
use sim::view::UnavailablePart;

/// A report tells only this many of the last episodes.
const MAX_REPORTED: usize = 3;

/// The effect of one fault, or of several that overlap.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Outcome {
    /// Two sentences: what the clients saw, and whether anything was wrong.
    pub headline: String,
    /// The number of faults that it covers.
    pub faults: usize,
    /// The number of faults before those. The twin has none of either.
    pub earlier_faults: usize,
    /// When no fault was active any longer, if that has happened.
    #[serde(rename = "healed_ns")]
    pub healed: Option<Time>,
    /// What the clients saw, in numbers.
    #[serde(flatten)]
    pub impact: Impact,
    /// Whether anything was wrong.
    pub consistency: Consistency,
    /// Sentences that compare the run with its twin, and say who was spared.
    pub details: Vec<String>,
    /// The faults, the protocol's reactions and the clients' fate, in order.
    pub steps: Vec<Step>,
    /// The steps as marks on a message diagram.
    #[serde(skip)]
    pub scene: Option<Scene>,
}

/// What the checkers have found by the end of an episode.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "verdict", rename_all = "snake_case")]
pub enum Consistency {
    /// No guarantee is violated.
    Kept,
    /// None is known to be violated, but a checker has no verdict.
    Undecided,
    /// The only violations came before these faults.
    ViolatedEarlier,
    /// A guarantee was first violated during the episode.
    Violated {
        /// Its ID.
        guarantee: &'static str,
        /// The anomaly's name, such as "Lost write".
        anomaly: String,
        /// When it was detected.
        at_ns: Time,
        /// Whether the twin has violated it too by the end of the episode.
        also_in_twin: bool,
    },
}

/// A run as far as it has been simulated, with its verdicts.
pub struct Observed<'a> {
    run: &'a Run,
    trace: &'a Trace,
    random_faults: &'a [TimedCommand],
    now: Time,
    event_count: EventId,
    violations: Vec<Violated>,
    is_undecided: bool,
    unavailable: Option<UnavailablePart>,
}

impl<'a> Observed<'a> {
    /// The run up to the moment that `playback` shows.
    pub fn shown_by(playback: &'a Playback) -> Self {
        let (run, trace, view) = (playback.run(), playback.trace(), playback.view());
        let statuses = playback.guarantee_statuses();
        Self {
            run,
            trace,
            random_faults: playback.chaos_generated_commands(),
            now: playback.shown_moment().at,
            event_count: view.events,
            violations: Violated::all(run, trace, statuses, view.events),
            is_undecided: is_undecided(statuses, playback.is_at_end()),
            unavailable: view.unavailable,
        }
    }

    /// A run that has ended.
    pub fn at_end_of(execution: &'a RunExecution) -> Self {
        let (run, trace) = (execution.run(), execution.trace());
        let statuses = execution.guarantee_statuses();
        Self {
            run,
            trace,
            random_faults: execution.simulation().chaos(),
            now: execution.actual_end_position().at,
            event_count: execution.event_count(),
            violations: Violated::all(run, trace, &statuses, execution.event_count()),
            is_undecided: is_undecided(&statuses, true),
            unavailable: execution.simulation().view().unavailable,
        }
    }
}

/// Whether some guarantee cannot be said to hold. One whose deadline is still to come holds so far, until the run has ended.
fn is_undecided(statuses: &[GuaranteeStatus], has_ended: bool) -> bool {
    statuses.iter().filter(|status| status.counts_toward_run_failure()).any(|status| {
        status.holds.is_none() || status.doubt.as_ref().is_some_and(|doubt| has_ended || !doubt.is_premature)
    })
}

/// The outcomes of a run's latest faults, and the state that they have left it in.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Outcomes {
    /// The latest episodes of faults, oldest first. There is at least one.
    pub episodes: Vec<Outcome>,
    /// Whether the system is answering at the end.
    pub service: Service,
    /// What the requests are measured against.
    #[serde(skip)]
    pub baseline: Baseline,
}

impl Outcomes {
    /// The outcomes of a run that has ended. Returns `None` if it has no faults or no [twin](Twin::of).
    pub fn of_finished(execution: &RunExecution) -> Option<Self> {
        let observed = Observed::at_end_of(execution);
        first_fault(observed.trace, observed.event_count)?;

        let mut twin = Twin::of(observed.run)?;
        while !twin.advance(observed.now, u64::MAX) {}
        Self::new(&observed, &mut twin, MAX_REPORTED)
    }

    /// Tells the last `count` episodes. `twin` must have reached the same time as `observed`. Returns `None` if there has been no fault.
    pub fn new(observed: &Observed<'_>, twin: &mut Twin, count: usize) -> Option<Self> {
        let first = first_fault(observed.trace, observed.event_count)?;
        let baseline = Baseline::new(observed.trace, twin.trace(), first.at, observed.now);
        if !observed.violations.is_empty() {
            twin.check();
        }

        let all = episode::split(observed, &baseline);
        let told = all[all.len().saturating_sub(count)..].iter();
        let mut episodes = Vec::new();
        let mut service = None;
        for episode in told {
            let impact = Impact::new(observed.trace, twin.trace(), &baseline, episode);
            service = (episode.as_of == observed.now)
                .then(|| Service::after_faults(observed, &baseline, episode, &impact));
            let is_failing = service.as_ref().is_some_and(|service| service.state >= ServiceState::Partial);
            episodes.push(Outcome::new(observed, episode, twin, impact, is_failing));
        }
        Some(Self { episodes, service: service?, baseline })
    }
}

impl Outcome {
    /// `is_failing` says that the episode is the latest, and that requests are still failing.
    fn new(
        observed: &Observed<'_>,
        episode: &Episode<'_>,
        twin: &Twin,
        impact: Impact,
        is_failing: bool,
    ) -> Self {
        let Observed { run, trace, .. } = *observed;
        let (consistency, harm) = judge(observed, episode, twin);

        let roster = run.lab().cast(&run.parameters);
        let (beats, has_reaction) =
            beats::collect(observed, &roster, episode, twin.trace(), &impact, harm.as_ref());
        let commands = crate::run::enabled_commands(&run.commands);
        let steps = Vec::from_iter(beats.iter().map(|beat| {
            let moment = crate::playback::position_after_events(
                trace,
                &commands,
                observed.random_faults,
                beat.event.0 + 1,
            );
            beat.to_step(trace, &roster, moment)
        }));

        let worst = impact.worst.and_then(|id| crate::format::history::find_operation(trace, id));
        let staging = Staging {
            trace,
            requests: Vec::from_iter(worst),
            witnesses: Vec::from_iter(impact.worst),
            last_event: episode.faults[0].event,
            deciding_event: &|event| event,
        };
        let scene = staging.scene("What the fault did", &beats, &steps, |beat| beat.label.clone());

        let words = wording::Wording {
            observed,
            episode,
            twin: twin.trace(),
            impact: &impact,
            is_failing,
            has_reaction,
        };
        Self {
            headline: words.headline(&consistency, harm.as_ref()),
            details: words.details(&consistency),
            faults: episode.faults.len(),
            earlier_faults: episode.earlier_faults,
            healed: episode.healed.map(|(_, at)| at),
            impact,
            consistency,
            steps,
            scene,
        }
    }
}

/// Returns the verdict on an episode, with its worst new violation.
fn judge(observed: &Observed<'_>, episode: &Episode<'_>, twin: &Twin) -> (Consistency, Option<Harm>) {
    let Observed { run, trace, .. } = *observed;
    let so_far = observed.violations.iter().filter(|violated| violated.violation.at <= episode.as_of);
    let (new, earlier): (Vec<_>, Vec<_>) =
        so_far.cloned().partition(|violated| violated.violation.event >= episode.faults[0].event);

    match Violated::worst(run, trace, &new) {
        Some(worst) => {
            let harm = Harm::of_violation(run, trace, worst, &new);
            let consistency = Consistency::Violated {
                guarantee: worst.id,
                anomaly: harm.name.clone(),
                at_ns: harm.at,
                also_in_twin: twin.has_violated(worst.id, episode.as_of),
            };
            (consistency, Some(harm))
        }
        None if !earlier.is_empty() => (Consistency::ViolatedEarlier, None),
        None if observed.is_undecided => (Consistency::Undecided, None),
        None => (Consistency::Kept, None),
    }
}
