//! The status of each of a lab's guarantees in a run: whether it holds, and whether it is offered at all. Violations
//! are reported even for guarantees that are not offered.

pub use crate::verdict::blame::{InvariantGuaranteeStatus, ViolationCause, attribute_violation};
pub use crate::verdict::breach::GuaranteeViolation;

use crate::run::Run;
use crate::verdict::blame;
use crate::verdict::live_checker::{LiveChecker, LiveVerdict};
use crate::verdict::liveness;
use crate::verdict::offered_guarantees::{self, GuaranteeToCheck, NotOffered};
use check::names::Guarantee;
use sim::ids::EventId;
use sim::protocol::Doubt;
use sim::time::{RunPosition, Time};
use sim::trace::{Trace, Violation};

/// The status of one of the lab's guarantees at some moment.
#[derive(Clone, Debug, PartialEq)]
pub struct GuaranteeStatus {
    /// The guarantee's ID, such as `linearizable`.
    pub guarantee: &'static str,
    /// Whether the guarantee holds, or `None` if that is undecided.
    pub holds: Option<bool>,
    /// The violation, if there is one.
    pub broken: Option<GuaranteeViolation>,
    /// Whether the lab promises the guarantee in this run and, if it does not, why.
    pub promised: GuaranteeOfferStatus,
    /// Why the absence of a violation proves nothing, if the guarantee counts. A run that ends with a doubt is undecided.
    pub doubt: Option<Doubt>,
}

/// Whether the lab promises a guarantee in a given run and, if it does not, why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuaranteeOfferStatus {
    /// The lab promises the guarantee with the run's settings, and all faults so far are within its fault model.
    Offered,
    /// The run's settings do not offer the guarantee. Holds the reason, such as `Not guaranteed with w=1.`
    No(String),
    /// A fault outside the fault model occurred. Holds the reason, such as `Outside the fault model: n1's disk is
    /// wiped.`
    Outside(String),
    /// The guarantee applies only after all faults have healed, and a fault is still active.
    OfferedOnceFaultsHeal,
}

/// The text that tells the user why a guarantee with the status [`GuaranteeOfferStatus::OfferedOnceFaultsHeal`] does not apply
/// yet.
const CHECKED_ONCE_FAULTS_HEAL_TEXT: &str = "Checked once all faults have healed.";

impl GuaranteeOfferStatus {
    /// The status after a fault, given the sentence of a [`ViolationCause::Outside`].
    pub(crate) fn outside(sentence: &str) -> Self {
        Self::Outside(sim::kit::capitalized(sentence) + ".")
    }

    /// The reason why the guarantee is not offered, or `None` if it is.
    pub fn not_offered_reason(&self) -> Option<&str> {
        match self {
            GuaranteeOfferStatus::Offered => None,
            GuaranteeOfferStatus::No(why) | GuaranteeOfferStatus::Outside(why) => Some(why),
            GuaranteeOfferStatus::OfferedOnceFaultsHeal => Some(CHECKED_ONCE_FAULTS_HEAL_TEXT),
        }
    }
}

impl GuaranteeStatus {
    /// Whether the lab currently promises the guarantee, given the run's settings and the faults so far.
    pub fn is_offered(&self) -> bool {
        self.promised == GuaranteeOfferStatus::Offered
    }

    /// Whether this guarantee has to hold for the run to pass. If so, a violation or an undecided verdict counts as a failure. It
    /// has to hold if the lab promises it with the run's settings, even after a fault outside the fault model, unless it is still
    /// waiting for faults to heal.
    pub fn counts_toward_run_failure(&self) -> bool {
        !matches!(self.promised, GuaranteeOfferStatus::No(_) | GuaranteeOfferStatus::OfferedOnceFaultsHeal)
    }

    /// Whether the guarantee is violated and the violation counts as a failure (see [`Self::counts_toward_run_failure`]).
    pub fn is_violated(&self) -> bool {
        self.holds == Some(false) && self.counts_toward_run_failure()
    }
}

/// Returns the status of each of the lab's guarantees after the first `event_count` events. Those that it promises with the run's
/// settings come first, followed by those that it promises only with other settings. For a liveness guarantee, `shown` supplies
/// the current time.
pub(crate) fn guarantee_statuses(
    run: &Run,
    trace: &Trace,
    checker: &LiveChecker,
    event_count: EventId,
    shown: RunPosition,
    doubts: &[Doubt],
) -> Vec<GuaranteeStatus> {
    let lab = run.lab();
    let mut terms = offered_guarantees::guarantees_after_events(lab, &run.parameters, trace, event_count);
    for guarantee in checker.checked_guarantees() {
        if terms.iter().all(|term| term.claimed_by_lab.guarantee != guarantee.name()) {
            let claimed_by_lab = offered_guarantees::placeholder_claim(guarantee.name());
            terms.push(GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: Some(NotOffered::Never) });
        }
    }
    let commands = blame::commands_that_took_effect(trace, event_count);
    let mended = liveness::are_all_faults_healed(trace, event_count);
    let status = |GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: not_offered_reason }: &GuaranteeToCheck| {
        let checked_from_history =
            claimed_by_lab.guarantee.parse().ok().filter(|guarantee| checker.is_checking(*guarantee));
        let mut is_monitored = true;
        let (holds, broken) = match (claimed_by_lab.guarantee, checked_from_history) {
            (name, None) if is_labs_own(run, name) => {
                is_monitored = not_offered_reason.is_none();
                invariant_verdict(run, trace, name, event_count)
            }
            ("no-lost-write", _) => {
                let broken = checker.lost_write_detector.first_violation(trace, event_count);
                (Some(broken.is_none()), broken)
            }
            ("progress", _) => {
                is_monitored = not_offered_reason.is_none();
                let broken = liveness::first_liveness_violation(run, trace, claimed_by_lab, shown.at);
                if broken.as_ref().is_some_and(|stall| follows_reported_violation(run, trace, stall)) {
                    let promised = GuaranteeOfferStatus::No("Not checked after the program's own violation.".to_owned());
                    return GuaranteeStatus { guarantee: "progress", holds: None, broken: None, promised, doubt: None };
                }
                // An exempt request's stall violates nothing, but it needs an explanation if there is nothing worse to report.
                let exempt_stall = || liveness::first_exempt_stall(run, trace, claimed_by_lab, shown.at).filter(|_| mended);
                let broken = broken.or_else(|| Some(exempt_stall()?.0));
                (Some(broken.is_none()), broken)
            }
            (_, Some(guarantee)) => history_verdict(guarantee, checker, trace, event_count),
            (name, None) => {
                is_monitored = not_offered_reason.is_none();
                invariant_verdict(run, trace, name, event_count)
            }
        };
        // Labs need not monitor guarantees that the settings do not offer, so the absence of a violation proves
        // nothing.
        let holds = holds.filter(|holds| !*holds || is_monitored);
        let outside = || match &broken {
            Some(breach) => Some(attribute_violation(run, trace, claimed_by_lab.guarantee, breach.event)),
            None => blame::find_command_outside_fault_model(
                run,
                claimed_by_lab,
                claimed_by_lab.guarantee,
                &terms,
                &commands,
            ),
        };
        // A later change of settings does not excuse a violation.
        let is_withdrawn = |why: &&NotOffered| {
            let was_offered = |breach: &GuaranteeViolation| is_violation_a_failure(run, trace, claimed_by_lab.guarantee, breach.event);
            matches!(why, NotOffered::Never) || !broken.as_ref().is_some_and(was_offered)
        };
        let promised = match not_offered_reason.as_ref().filter(is_withdrawn) {
            Some(why) => GuaranteeOfferStatus::No(why.sentence(lab, claimed_by_lab.guarantee)),
            None => match outside() {
                Some(ViolationCause::Outside { sentence, .. }) => GuaranteeOfferStatus::outside(&sentence),
                // A request can forfeit liveness, such as by being pinned to one node.
                Some(ViolationCause::NotPromised { sentence }) if claimed_by_lab.guarantee == "progress" => {
                    GuaranteeOfferStatus::No(sentence)
                }
                _ => GuaranteeOfferStatus::Offered,
            },
        };
        let later = !mended
            && broken.is_none()
            && blame::guarantee_applies_only_after_healing(lab, claimed_by_lab.guarantee);
        if later && promised == GuaranteeOfferStatus::Offered {
            return GuaranteeStatus {
                guarantee: claimed_by_lab.guarantee,
                holds: None,
                broken,
                promised: GuaranteeOfferStatus::OfferedOnceFaultsHeal,
                doubt: None,
            };
        }

        let is_about_claim = |doubt: &&Doubt| lab.invariants()[doubt.invariant].name == claimed_by_lab.guarantee;
        let is_unrefuted = broken.is_none() && not_offered_reason.is_none();
        let doubt = trace.lab_error(event_count).map(|error| Doubt::unchecked(0, error.sentence()));
        let doubt = doubt.or_else(|| doubts.iter().find(is_about_claim).cloned()).filter(|_| is_unrefuted);
        let holds = holds.filter(|_| doubt.as_ref().is_none_or(|doubt| doubt.is_premature));
        GuaranteeStatus { guarantee: claimed_by_lab.guarantee, holds, broken, promised, doubt }
    };
    terms.iter().map(status).collect()
}

/// Whether a fault so far has voided a guarantee and is one that the lab as a whole does not tolerate. A tolerated fault does not
/// count, even if it voids a guarantee with a narrower fault model, such as “Fresh reads without faults”.
pub fn is_outside_fault_model(playback: &crate::Playback) -> bool {
    let (run, trace, event_count) = (playback.run(), playback.trace(), playback.view().events);
    let terms = offered_guarantees::guarantees_after_events(run.lab(), &run.parameters, trace, event_count);
    let commands = blame::commands_that_took_effect(trace, event_count);
    terms.iter().filter(|term| term.not_guaranteed_reason.is_none()).any(|term| {
        let claim = &term.claimed_by_lab;
        blame::first_command_outside_lab_model(run, claim, claim.guarantee, &terms, &commands).is_some()
    })
}

/// Whether the lab's monitor judges `guarantee`, although it has the ID of a standard one. A textbook algorithm may define its
/// own `progress`, for example.
pub(crate) fn is_labs_own(run: &Run, guarantee: &str) -> bool {
    let lab = run.lab();
    lab.code(&run.parameters).is_some()
        && lab.invariants().iter().any(|invariant| invariant.name == guarantee)
}

/// Whether a report on `run` should mention `guarantee` even if it was not checked. That is so unless the guarantee belongs to
/// another workload of a programmable lab, or to a requirement that the run does not ask for.
pub fn is_relevant(run: &Run, guarantee: &str) -> bool {
    let (lab, parameters) = (run.lab(), &run.parameters);
    if !lab.has_node_program(parameters) {
        return true;
    }
    let Ok((index, _)) = parameters.find("workload") else {
        let ignores_elections = parameters.get("election_safety") == Some(sim::ParameterValue::Switch(false));
        let is_unasked = ignores_elections && guarantee == "election-safety";
        return !is_unasked && guarantee != crate::verdict::guarantees::OWN_INVARIANTS;
    };
    let mut usual = sim::Parameters::defaults(lab.parameters());
    parameters.value_at(index).into_iter().for_each(|workload| usual.set_value(index, workload));
    [parameters, &usual].into_iter().flat_map(|it| lab.claims(it)).any(|claim| claim.guarantee == guarantee)
}

/// Whether an external program had reported a violation before requests stalled. It may have stopped for that reason.
fn follows_reported_violation(run: &Run, trace: &Trace, stall: &GuaranteeViolation) -> bool {
    let reported = || {
        first_invariant_violation(run, trace, crate::verdict::guarantees::OWN_INVARIANTS, EventId(u64::MAX))
    };
    run.has_external_program() && reported().is_some_and(|violation| violation.at <= stall.at)
}

/// Returns the time and event at which the guarantee or invariant `name` was violated, if that happened within the first
/// `event_count` events. For a liveness guarantee, `shown` supplies the current time. Lessons call this after every event, so it
/// does less work than [`guarantee_statuses`].
pub(crate) fn violation_time_and_event(
    run: &Run,
    trace: &Trace,
    checker: &LiveChecker,
    name: &str,
    shown: RunPosition,
    event_count: EventId,
) -> Option<(Time, EventId)> {
    if matches!(name, "no-lost-write" | "progress") && !is_labs_own(run, name) {
        let terms =
            offered_guarantees::guarantees_after_events(run.lab(), &run.parameters, trace, event_count);
        let term = terms.iter().find(|term| term.claimed_by_lab.guarantee == name)?;
        let breach = match name {
            "progress" => liveness::first_liveness_violation(run, trace, &term.claimed_by_lab, shown.at)
                .filter(|stall| !follows_reported_violation(run, trace, stall)),
            _ => checker.lost_write_detector.first_violation(trace, event_count),
        }?;
        return Some((breach.at, breach.event));
    }
    if let Some(guarantee) = name.parse().ok().filter(|guarantee| checker.is_checking(*guarantee)) {
        return match checker.verdict_on(guarantee, trace, event_count) {
            LiveVerdict::Broken { at, event, .. } => Some((at, event)),
            _ => None,
        };
    }
    first_invariant_violation(run, trace, name, event_count).map(|violation| (violation.at, violation.event))
}

/// Whether a violation of `invariant` at `event` makes the run fail. It does, unless `invariant` is one of the lab's guarantees
/// and the lab does not promise it with the settings in effect at `event`.
pub fn is_violation_a_failure(run: &Run, trace: &Trace, invariant: &str, event: EventId) -> bool {
    let terms =
        offered_guarantees::guarantees_after_events(run.lab(), &run.parameters, trace, EventId(event.0 + 1));
    terms
        .iter()
        .all(|term| term.claimed_by_lab.guarantee != invariant || term.not_guaranteed_reason.is_none())
}

/// Returns whether the lab's invariant `name` holds over the first `event_count` events, and its first violation if not. Both are
/// `None` if the lab has no such invariant.
fn invariant_verdict(
    run: &Run,
    trace: &Trace,
    name: &str,
    event_count: EventId,
) -> (Option<bool>, Option<GuaranteeViolation>) {
    if run.lab().invariants().iter().all(|invariant| invariant.name != name) {
        return (None, None);
    }
    let breach =
        first_invariant_violation(run, trace, name, event_count).map(|violation| GuaranteeViolation {
            at: violation.at,
            event: violation.event,
            sentence: violation.sentence.to_string(),
            operations: Vec::new(),
        });
    (Some(breach.is_none()), breach)
}

/// Returns the first violation of the named invariant within the first `event_count` events.
fn first_invariant_violation<'a>(
    run: &Run,
    trace: &'a Trace,
    name: &str,
    event_count: EventId,
) -> Option<&'a Violation> {
    let index = run.lab().invariants().iter().position(|invariant| invariant.name == name)?;
    trace.violations.iter().find(|violation| violation.invariant == index && violation.event < event_count)
}

/// Returns whether the clients' history satisfies `guarantee` after the first `event_count` events (`None` if undecided), and the
/// violation if it does not.
fn history_verdict(
    guarantee: Guarantee,
    checker: &LiveChecker,
    trace: &Trace,
    event_count: EventId,
) -> (Option<bool>, Option<GuaranteeViolation>) {
    match checker.verdict_on(guarantee, trace, event_count) {
        LiveVerdict::Holds { .. } => (Some(true), None),
        LiveVerdict::NotDecided { .. } => (None, None),
        LiveVerdict::Broken { at, event, key } => {
            let evidence = checker.counterexample_for(guarantee, trace);
            let plain = || match (guarantee, &key) {
                (Guarantee::Linearizable, Some(key)) => {
                    format!("No sequential order of the operations on “{key}” explains every response.")
                }
                (Guarantee::Linearizable, None) => {
                    "No sequential order of the operations explains every response.".to_owned()
                }
                _ => format!(
                    "The clients' history violates {}.",
                    crate::verdict::guarantees::describe_standard_guarantee(guarantee.name()).title
                ),
            };
            let sentence = evidence.as_ref().map_or_else(plain, |evidence| evidence.headline.clone());
            let operations = evidence.map(|evidence| evidence.operations).unwrap_or_default();
            (Some(false), Some(GuaranteeViolation { at, event, sentence, operations }))
        }
    }
}
