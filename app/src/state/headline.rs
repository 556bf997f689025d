//! The headline: the most serious problem at the current moment, in a few words. The status indicator in the top bar,
//! presentations and `window.potholes.state()` all show it.

use check::names::Guarantee;
use run::guarantee_status::{GuaranteeOfferStatus, GuaranteeStatus};
use run::{LiveVerdict, Playback, guarantees};
use sim::lab::{Invariant, InvariantMode, Quorum};
use sim::names::{Name, NameKind};
use sim::timeline_data::{OperationOutcome, OperationRecord, Value};
use sim::view::{ActorStatus, ClusterView};
use sim::{ActorId, Command, EventId, Lab, Time};

use super::{State, stale_read};
use crate::theme::Verdict;

/// A short statement of the run's most serious problem, or that there is none.
#[derive(Clone, Debug, PartialEq)]
pub struct VerdictHeadline {
    /// The severity, which sets the status indicator's colour.
    pub verdict: Verdict,
    /// The headline's full text, including details such as the value that was lost.
    pub words: String,
    /// The headline without its details, such as "Lost write", for a narrow status indicator.
    pub short: String,
    /// The guarantee or problem that the headline refers to.
    pub about: HeadlineSubject,
}

/// The check, guarantee or problem that a [`VerdictHeadline`] reports on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HeadlineSubject {
    /// The consistency check of the clients' history.
    HistoryCheck,
    /// A violation of the guarantee with this ID.
    Guarantee(&'static str),
    /// A violation of the invariant with this ID.
    Invariant(&'static str),
    /// Unavailability: requests get no response.
    Unavailability,
    /// The guarantees in general, none of which is violated.
    NoViolation,
}

/// The maximum length, in characters, of the top bar's verdict badge when space is short. See
/// [`VerdictHeadline::status_badge_text`].
const MAX_STATUS_BADGE_CHARS: usize = 24;
/// The generic headline for a run that violates no guarantee.
const GUARANTEES_HOLD_TEXT: &str = "Guarantees hold";
const WRITES_BLOCKED_TEXT: &str = "Writes are blocked";

/// A violated guarantee or invariant.
struct ViolatedProperty {
    property_id: &'static str,
    violating_event: EventId,
    subject: HeadlineSubject,
    guarantee_offer_status: GuaranteeOfferStatus,
}

impl VerdictHeadline {
    /// Creates a headline whose full text is `short` followed by `detail`.
    fn new(verdict: Verdict, short: &str, detail: &str, about: HeadlineSubject) -> Self {
        Self { verdict, words: format!("{short}{detail}"), short: short.to_owned(), about }
    }

    /// The text for the top bar's verdict badge when space is short. It is [`Self::short`] if that has at most
    /// `MAX_STATUS_BADGE_CHARS` characters, and otherwise a generic phrase such as "Guarantee violated".
    pub fn status_badge_text(&self) -> &str {
        match self.verdict {
            _ if self.short.chars().count() <= MAX_STATUS_BADGE_CHARS => &self.short,
            Verdict::Violated => "Guarantee violated",
            Verdict::NotGuaranteed => "Not guaranteed",
            Verdict::Holds => GUARANTEES_HOLD_TEXT,
            _ => "Unavailable",
        }
    }

    /// The headline at the current moment. In order of priority, it reports a violated guarantee (lost writes first),
    /// unavailability, an anomaly that the settings allow, or that the guarantees hold.
    pub fn for_playback(playback: &Playback) -> Self {
        let broken = violated_properties(playback);
        let worst = |broken: &&ViolatedProperty| {
            (
                !matches!(broken.guarantee_offer_status, GuaranteeOfferStatus::Offered),
                !is_lost_write_guarantee(playback.lab(), broken.property_id),
                !violates_primary_consistency_guarantee(playback, broken),
            )
        };
        let first = broken
            .iter()
            .filter(|broken| !matches!(broken.guarantee_offer_status, GuaranteeOfferStatus::No(_)))
            .min_by_key(|broken| (worst(broken), broken.violating_event));
        if let Some(first) = first {
            return first.to_headline(playback, &broken);
        }
        if let Some(unserved) = playback.current_outage() {
            // Labs whose history is checked store data, so the blocked requests are reads and writes.
            let words = match (playback.is_checker_verdict_overall_result(), unserved.only_writes) {
                (true, true) => WRITES_BLOCKED_TEXT,
                (true, false) => "Reads and writes are blocked",
                (false, _) => "Requests get no response",
            };
            return Self::new(Verdict::Undecided, words, "", HeadlineSubject::Unavailability);
        }
        if let Some(words) = quorum_loss_headline(playback) {
            return Self::new(Verdict::Undecided, words, "", HeadlineSubject::Unavailability);
        }
        // The weakest violated isolation level is the most informative, and labs list the strictest first.
        let history = broken.iter().find(|broken| violates_primary_consistency_guarantee(playback, broken));
        let unpromised = history
            .or(broken.iter().find(|broken| is_lost_write_guarantee(playback.lab(), broken.property_id)));
        let unpromised = unpromised.or(broken.iter().rfind(|broken| is_isolation_level(broken.property_id)));
        if let Some(unpromised) = unpromised.or(broken.first()) {
            return unpromised.to_headline(playback, &broken);
        }
        headline_without_violation(playback)
    }
}

/// Returns a headline if replica groups have lost their write quorum, whether or not any client has tried to write.
fn quorum_loss_headline(playback: &Playback) -> Option<&'static str> {
    let quorums = playback.lab().write_quorums(&playback.run().parameters);
    match quorums.iter().filter(|quorum| !is_quorum_reachable(quorum, playback.view())).count() {
        0 => None,
        blocked if blocked == quorums.len() => Some(WRITES_BLOCKED_TEXT),
        _ => Some("Some writes are blocked"),
    }
}

/// Whether `quorum` can still commit a write in `view`: some running voter is connected to the required number of running voters,
/// counting itself. Also true before any voter has started.
fn is_quorum_reachable(quorum: &Quorum, view: &ClusterView) -> bool {
    let voters = || quorum.voters.iter().filter_map(|id| view.actor(*id));
    let running = || voters().filter(|voter| voter.status == ActorStatus::Up);
    let majority = || voters().filter(|voter| voter.status != ActorStatus::NotStarted).count() / 2 + 1;
    let needed = quorum.required_size.map_or_else(majority, usize::from);
    let is_partitioned = |a: ActorId, b: ActorId| {
        a != b
            && view.broken.iter().filter(|fault| matches!(fault.mend, Command::Mend(_))).any(|fault| {
                let sides_of =
                    |id| (0..fault.sides.len()).filter(move |side| fault.sides[*side].contains(&id));
                sides_of(a).any(|one| sides_of(b).any(|other| one != other))
            })
    };
    // Before the nodes have started, nothing is known.
    voters().all(|voter| voter.status == ActorStatus::NotStarted)
        || running().any(|one| running().filter(|other| !is_partitioned(one.id, other.id)).count() >= needed)
}

impl ViolatedProperty {
    /// Builds the headline for this violation. `all_violations` holds every current violation, including this one, and is used to
    /// report a stale read as a lost write if the missed value was lost.
    fn to_headline(&self, playback: &Playback, all_violations: &[ViolatedProperty]) -> VerdictHeadline {
        let about = if violates_primary_consistency_guarantee(playback, self) {
            HeadlineSubject::HistoryCheck
        } else {
            self.subject
        };
        let (verdict, qualifier) = match self.guarantee_offer_status {
            // A guarantee that only applies later is reported like any other.
            GuaranteeOfferStatus::Offered | GuaranteeOfferStatus::OfferedOnceFaultsHeal => {
                (Verdict::Violated, "")
            }
            GuaranteeOfferStatus::Outside(_) => (Verdict::NotGuaranteed, " (outside the fault model)"),
            GuaranteeOfferStatus::No(_) => (Verdict::NotGuaranteed, " (allowed by these settings)"),
        };
        let is_linearizability =
            about == HeadlineSubject::HistoryCheck && self.property_id == Guarantee::Linearizable.name();
        let missed = if is_linearizability { stale_read::operation_missed_by_read(playback) } else { None };
        // A read may have missed a write because that write no longer exists.
        let is_lost = |value: &String| {
            all_violations.iter().any(|other| other.lost_acknowledged_value(playback).as_ref() == Some(value))
        };
        let lost = self
            .lost_acknowledged_value(playback)
            .or_else(|| missed.and_then(written_value_for_headline).filter(is_lost));
        let (short, value) = match (lost, missed) {
            (Some(value), _) => ("Lost write".to_owned(), format!(": “{value}”")),
            (None, Some(_)) => ("Stale read".to_owned(), String::new()),
            (None, None) => (self.anomaly_name(playback), String::new()),
        };
        VerdictHeadline::new(verdict, &short, &format!("{value}{qualifier}"), about)
    }

    /// The name of the anomaly, such as "Lost write".
    fn anomaly_name(&self, playback: &Playback) -> String {
        let promise =
            playback.guarantee_statuses().iter().find(|promise| promise.guarantee == self.property_id);
        let proof =
            promise.and_then(|promise| promise.broken.as_ref()).map_or(&[][..], |breach| &breach.operations);
        match stale_read::anomaly_name_override(self.property_id, &playback.timeline().operations, proof) {
            Some(anomaly) => anomaly.to_owned(),
            None => guarantees::violation_headline(
                playback.lab(),
                self.property_id,
                &self.describe_violation(playback),
            ),
        }
    }

    /// The full sentence in which the checker or the invariant explains this violation, or an empty string if there is none.
    fn describe_violation(&self, playback: &Playback) -> String {
        let promise =
            playback.guarantee_statuses().iter().find(|promise| promise.guarantee == self.property_id);
        if let Some(breach) = promise.and_then(|promise| promise.broken.as_ref()) {
            return breach.sentence.clone();
        }
        let mut standings = playback.invariant_statuses().into_iter();
        let violation = standings
            .find(|(invariant, _)| invariant.name == self.property_id)
            .and_then(|(_, standing)| standing.broken);
        violation.map_or_else(String::new, |(.., sentence)| sentence.to_string())
    }

    /// The lost value, if this violation is the loss of a single acknowledged write.
    fn lost_acknowledged_value(&self, playback: &Playback) -> Option<String> {
        if !is_lost_write_guarantee(playback.lab(), self.property_id) {
            return None;
        }
        let operations = &playback.timeline().operations;
        let of_guarantee = || {
            let promise =
                playback.guarantee_statuses().iter().find(|promise| promise.guarantee == self.property_id)?;
            let write = promise.broken.as_ref()?.operations.first()?;
            written_value_for_headline(operations.iter().find(|operation| operation.id == *write)?)
        };
        // An invariant has only its sentence, which gives the written value in parentheses.
        let of_invariant = || {
            let sentence = self.describe_violation(playback);
            let acknowledged =
                operations.iter().filter(|operation| operation.outcome == OperationOutcome::Ok);
            let mut words = acknowledged.filter_map(written_value_for_headline);
            words.find(|word| sentence.contains(&format!("({word})")))
        };
        of_guarantee().or_else(of_invariant)
    }
}

/// The value that `operation` writes, which is its last argument that is not a list. Trailing lists are skipped because they hold
/// a multi-value register's causal context.
pub(super) fn written_value(operation: &OperationRecord) -> Option<&Value> {
    operation.input.iter().rfind(|value| !matches!(value, Value::List(_)))
}

/// The value that an operation writes, if it is short enough for a headline.
fn written_value_for_headline(operation: &OperationRecord) -> Option<String> {
    const MAX_VALUE_CHARS: usize = 16;
    let word = written_value(operation)?.to_string().trim_start().to_owned();
    (!word.is_empty() && word.chars().count() <= MAX_VALUE_CHARS).then_some(word)
}

impl State {
    /// The top bar's headline, which states the run's most serious problem at the current moment, or that there is none. Beginner
    /// lessons get a version without technical terms.
    pub fn verdict_headline(&self) -> VerdictHeadline {
        let mut headline = VerdictHeadline::for_playback(&self.playback);
        if self.is_beginner_mode() && headline.verdict == Verdict::Holds {
            headline.words = "No data lost".to_owned();
            headline.short.clone_from(&headline.words);
        }
        headline
    }

    /// Makes a sentence about the run easier to read by saying what kind of actor each ID is: "n5 skips offset 3" becomes
    /// "consumer n5 skips offset 3". In beginner lessons and for imported histories, `sentence` is returned unchanged.
    pub fn add_actor_kinds_to_sentence(&self, sentence: &str) -> String {
        let has_cast = !self.is_beginner_mode() && self.history.is_none();
        if has_cast {
            self.playback.actor_roles().label_ids_with_actor_kinds(sentence)
        } else {
            sentence.to_owned()
        }
    }

    /// Whether the top bar shows the run's verdict, such as "Lost write". A lesson may hide the verdict until a later step, but a
    /// violation always reveals it.
    pub fn is_headline_shown(&self) -> bool {
        self.saved.layout.verdict
            || self.lesson.is_some()
                && VerdictHeadline::for_playback(&self.playback).verdict == Verdict::Violated
    }
}

/// The headline for a run without violations.
fn headline_without_violation(playback: &Playback) -> VerdictHeadline {
    let judges = playback.is_checker_verdict_overall_result();
    if judges && matches!(playback.first_checked_guarantee_verdict(), LiveVerdict::NotDecided { .. }) {
        return VerdictHeadline::new(Verdict::Undecided, "No verdict yet", "", HeadlineSubject::HistoryCheck);
    }
    let (main, promised) = playback.first_checked_guarantee_claim_status();
    let of_history = judges && promised;
    let about = if of_history { HeadlineSubject::HistoryCheck } else { HeadlineSubject::NoViolation };
    let holds = if of_history { guarantee_holds_text(main) } else { GUARANTEES_HOLD_TEXT.to_owned() };
    let is_outside =
        |promise: &&GuaranteeStatus| matches!(promise.promised, GuaranteeOfferStatus::Outside(_));
    let is_relevant = |promise: &&GuaranteeStatus| !of_history || promise.guarantee == main.name();
    match playback.guarantee_statuses().iter().filter(is_relevant).any(|promise| is_outside(&promise)) {
        true if holds == GUARANTEES_HOLD_TEXT => {
            VerdictHeadline::new(Verdict::NotGuaranteed, "Outside the fault model", "", about)
        }
        true => VerdictHeadline::new(Verdict::NotGuaranteed, &holds, " so far (no longer guaranteed)", about),
        false => VerdictHeadline::new(Verdict::Holds, &holds, " so far", about),
    }
}

/// Returns the headline saying that `guarantee` holds: "Linearizable", or the guarantee's title followed by "holds". For a title
/// that would read badly in that form, returns the generic "Guarantees hold".
fn guarantee_holds_text(guarantee: Guarantee) -> String {
    match guarantee {
        Guarantee::Linearizable => "Linearizable".to_owned(),
        Guarantee::Sequential
        | Guarantee::Causal
        | Guarantee::WeakCausal
        | Guarantee::CausalConvergence
        | Guarantee::Pram
        | Guarantee::BoundedStaleness
        | Guarantee::Convergent => {
            format!("{} holds", guarantees::describe_standard_guarantee(guarantee.name()).title)
        }
        _ => GUARANTEES_HOLD_TEXT.to_owned(),
    }
}

/// All violated guarantees, and all violated invariants that are not also listed as guarantees.
fn violated_properties(playback: &Playback) -> Vec<ViolatedProperty> {
    let promises = playback.guarantee_statuses();
    let guarantee = |promise: &GuaranteeStatus| {
        let violating_event = promise.broken.as_ref()?.event;
        let (property_id, guarantee_offer_status) = (promise.guarantee, promise.promised.clone());
        Some(ViolatedProperty {
            property_id,
            violating_event,
            subject: HeadlineSubject::Guarantee(property_id),
            guarantee_offer_status,
        })
    };
    let mut broken: Vec<ViolatedProperty> = promises.iter().filter_map(guarantee).collect();
    for (invariant, violating_event, _) in violated_invariants_excluding_guarantees(playback) {
        let guarantee_offer_status = match playback.attribute_violation(invariant.name) {
            run::ViolationCause::Outside { sentence, .. } => GuaranteeOfferStatus::Outside(sentence),
            run::ViolationCause::NotPromised { sentence } => GuaranteeOfferStatus::No(sentence),
            _ => GuaranteeOfferStatus::Offered,
        };
        let (property_id, subject) = (invariant.name, HeadlineSubject::Invariant(invariant.name));
        broken.push(ViolatedProperty { property_id, violating_event, subject, guarantee_offer_status });
    }
    broken
}

/// The violated invariants that are not also listed as guarantees, each with the event and time of its violation.
pub fn violated_invariants_excluding_guarantees(
    playback: &Playback,
) -> Vec<(&'static Invariant, EventId, Time)> {
    let is_listed =
        |name: &str| playback.guarantee_statuses().iter().any(|promise| promise.guarantee == name);
    let standings = playback.invariant_statuses().into_iter();
    let always = standings
        .filter(|(invariant, _)| invariant.mode == InvariantMode::Always && !is_listed(invariant.name));
    always
        .filter_map(|(invariant, standing)| {
            let (event, at, _) = standing.broken?;
            Some((invariant, event, at))
        })
        .collect()
}

fn violates_primary_consistency_guarantee(playback: &Playback, violation: &ViolatedProperty) -> bool {
    playback.is_checker_verdict_overall_result()
        && violation.property_id == playback.first_checked_guarantee_claim_status().0.name()
}

/// Whether this is the ID of a transaction isolation level.
fn is_isolation_level(guarantee_id: &str) -> bool {
    matches!(
        guarantee_id.parse(),
        Ok(Guarantee::Serializable | Guarantee::StrictSerializable | Guarantee::SnapshotIsolation)
    )
}

/// Whether violating the guarantee with this ID means that an acknowledged write was lost.
pub(super) fn is_lost_write_guarantee(lab: &dyn Lab, guarantee_id: &str) -> bool {
    guarantee_id == Guarantee::NoLostWrite.name()
        || lab.names().get(NameKind::Guarantee, guarantee_id).is_some_and(Name::is_lost_write_guarantee)
}

crate::deprecated::aliases!(state::headline);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_declares_which_of_its_guarantees_detects_lost_writes() {
        let lab = |id| catalog::lab(id).unwrap();
        for id in ["raft", "chain", "dynamo", "regions"] {
            assert!(is_lost_write_guarantee(lab(id), "an acknowledged write survives"), "{id}");
        }
        assert!(
            is_lost_write_guarantee(lab("log"), "ok survives")
                && !is_lost_write_guarantee(lab("raft"), "ok survives")
        );
        assert!(
            is_lost_write_guarantee(lab("yours"), "no-lost-write")
                && !is_lost_write_guarantee(lab("raft"), "at most one leader a term")
        );
    }
}
