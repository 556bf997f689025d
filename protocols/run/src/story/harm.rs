//! Chooses the failure that a run is known by, and words it. The verdict badge, the lab's picture, the command line and the
//! story all use this choice, so they cannot disagree.

use super::anomaly;
use super::topic::{subjects_of_facts, subjects_of_operation};
use crate::format::history::find_operation;
use crate::run::Run;
use crate::verdict::blame::guarantee_applies_only_after_healing;
use crate::verdict::breach::GuaranteeViolation;
use crate::verdict::guarantee_status::{
    GuaranteeOfferStatus, GuaranteeStatus, ViolationCause, attribute_violation,
};
use crate::verdict::guarantees;
use crate::verdict::outage;
use check::names::Guarantee;
use sim::collections::ordered::SortedSet;
use sim::command::Command;
use sim::ids::{EventId, OperationId};
use sim::lab::Lab;
use sim::names::{Name, NameKind};
use sim::time::{Span, Time};
use sim::trace::Trace;
use sim::trace::subject::{CompletedAt, Subject, subjects_of};
use sim::trace::timeline_data::{OperationOutcome, OperationRecord, RoleCategory, TimelineActorState, Value};

/// A cluster has no stable leader if it elects this many in [`CHURN_PERIOD`] without any new fault.
const CHURN_LEADERS: usize = 5;
const CHURN_PERIOD: Span = Span::secs(10);
/// Two violations in similar runs that are no further apart than this are the same incident.
const SAME_TIME: Span = Span::millis(100);
/// How many of the operations before a violation are searched for the ones that it concerns.
const MAX_WITNESS_CANDIDATES: usize = 500;

/// What kind of failure a [`Harm`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HarmKind {
    /// The guarantee or invariant with this ID is violated.
    Violation(&'static str),
    /// Requests have had no response since this time.
    Outage(Time),
    /// Leaders keep replacing each other.
    Churn,
}

/// The most serious thing that has gone wrong in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Harm {
    /// What kind of failure it is.
    pub kind: HarmKind,
    /// The name of the anomaly, such as "Lost write".
    pub name: String,
    /// The value that was lost, if that is the harm.
    pub lost_value: Option<String>,
    /// One sentence on what happened.
    pub sentence: String,
    /// When it was detected.
    pub at: Time,
    /// The event at which it was detected.
    pub event: EventId,
    /// The client operations that prove it or, for an invariant, that it concerns.
    pub witnesses: Vec<OperationId>,
    /// Whether the lab promised that this would not happen.
    pub promised: GuaranteeOfferStatus,
    /// Whether a fault is outside the fault model only because of the settings, as a pause is for Redlock.
    pub(super) is_tolerated_by_default: bool,
    /// The checker's or the monitor's own description.
    pub(super) evidence: String,
    /// For an invariant, what its violation is about. Otherwise the client that saw it.
    about: Vec<Subject>,
}

/// A violated guarantee or invariant.
#[derive(Clone)]
pub(crate) struct Violated {
    pub id: &'static str,
    pub violation: GuaranteeViolation,
    pub promised: GuaranteeOfferStatus,
}

impl Violated {
    /// Lists the violations in the first `event_count` events: the guarantees in `statuses`, then the other invariants.
    pub fn all(run: &Run, trace: &Trace, statuses: &[GuaranteeStatus], event_count: EventId) -> Vec<Self> {
        let guarantees = statuses.iter().filter_map(|status| {
            let (id, promised) = (status.guarantee, status.promised.clone());
            Some(Self { id, violation: status.broken.clone()?, promised })
        });
        let invariants = run.lab().invariants().iter().enumerate().filter_map(|(index, invariant)| {
            let found = trace.violations.iter().find(|it| it.invariant == index && it.event < event_count)?;
            if statuses.iter().any(|status| status.guarantee == invariant.name) {
                return None;
            }
            let promised = match attribute_violation(run, trace, invariant.name, found.event) {
                ViolationCause::Outside { sentence, .. } => GuaranteeOfferStatus::outside(&sentence),
                ViolationCause::NotPromised { sentence } => GuaranteeOfferStatus::No(sentence),
                _ => GuaranteeOfferStatus::Offered,
            };
            let (at, event, sentence) = (found.at, found.event, found.sentence.to_string());
            let violation = GuaranteeViolation { at, event, sentence, operations: Vec::new() };
            Some(Self { id: invariant.name, violation, promised })
        });
        guarantees.chain(invariants).collect()
    }

    /// Returns the violation to lead with. One that was promised beats one that was not, lost data beats any other anomaly, and
    /// what clients saw beats an internal invariant. Otherwise the lab's own order decides.
    pub fn worst<'a>(run: &Run, trace: &Trace, all: &'a [Self]) -> Option<&'a Self> {
        let (lab, has_program) = (run.lab(), run.has_own_node_program());
        let rank = |(index, it): &(usize, &Self)| {
            let (promised, is_allowed) = match it.promised {
                GuaranteeOfferStatus::Offered | GuaranteeOfferStatus::OfferedOnceFaultsHeal => (0, false),
                GuaranteeOfferStatus::Outside(_) => (1, false),
                GuaranteeOfferStatus::No(_) => (2, true),
            };
            // Labs list the strictest isolation level first. Of those not promised, the weakest is the most informative.
            let order = if is_allowed && is_isolation_level(it.id) { all.len() - index } else { *index };
            // An error in a learner's program says more than the silence that follows it.
            let is_internal = it.violation.operations.is_empty() || has_program && it.id == "progress";
            // A checker can only call another key's or tenant's value unwritten. The lab knows where it came from.
            let is_vague =
                anomaly::reads_unwritten_value(&trace.timeline.operations, &it.violation.operations)
                    && all.iter().any(|other| {
                        other.violation.event == it.violation.event && other.violation.operations.is_empty()
                    });
            (
                promised,
                // The rule that a program says it broke is nearer to the bug than any consequence.
                guarantees::reported_name(&it.violation.sentence).is_none(),
                !is_lost_write_guarantee(lab, it.id),
                is_vague,
                is_internal,
                it.id == "progress",
                order,
            )
        };
        all.iter().enumerate().min_by_key(rank).map(|(_, worst)| worst)
    }
}

impl Harm {
    /// Finds the harm in a run that has reached `now`, given its violations so far.
    pub(crate) fn find(run: &Run, trace: &Trace, all: &[Violated], now: Time) -> Option<Self> {
        let violation =
            Violated::worst(run, trace, all).map(|worst| Self::of_violation(run, trace, worst, all));
        violation.or_else(|| Self::outage(trace, now)).or_else(|| Self::churn(run, trace, now))
    }

    /// The ID of the violated guarantee or invariant.
    pub fn guarantee(&self) -> Option<&'static str> {
        match self.kind {
            HarmKind::Violation(id) => Some(id),
            HarmKind::Outage(_) | HarmKind::Churn => None,
        }
    }

    /// Whether it makes the run fail, as opposed to being allowed by the settings.
    pub fn is_failure(&self) -> bool {
        !matches!(self.promised, GuaranteeOfferStatus::No(_))
    }

    /// The request whose response was wrong: the write that was lost, or the response that revealed the violation.
    pub fn wrong_request(&self, trace: &Trace) -> Option<OperationId> {
        let mut witnesses = self.witnesses.iter().filter_map(|id| find_operation(trace, *id));
        let wrong = match self.lost_value {
            _ if self.is_about_progress() => None,
            Some(_) => witnesses.rfind(|write| write.is_ok() && written_text(write) == self.lost_value),
            None => witnesses.find(|witness| witness.completed_by == Some(self.event)),
        };
        wrong.map(|operation| operation.id)
    }

    /// What follows the name of a violation that the lab did not rule out. It starts with a space, unless it is empty.
    pub fn qualifier(&self) -> &'static str {
        match self.promised {
            // A guarantee that only applies later is reported like any other.
            GuaranteeOfferStatus::Offered | GuaranteeOfferStatus::OfferedOnceFaultsHeal => "",
            GuaranteeOfferStatus::Outside(_) if self.is_tolerated_by_default => {
                " (these settings do not tolerate this fault)"
            }
            GuaranteeOfferStatus::Outside(_) => " (outside the fault model)",
            GuaranteeOfferStatus::No(_) => " (allowed by these settings)",
        }
    }

    /// Whether `other`, in a similar run, loses the same value as this harm, if this one loses any.
    pub(super) fn has_same_victim(&self, other: &Self) -> bool {
        self.lost_value.is_none() || self.lost_value == other.lost_value
    }

    pub(super) fn is_simultaneous_with(&self, other: &Self) -> bool {
        self.at.0.abs_diff(other.at.0) <= SAME_TIME.0
    }

    /// Whether `other`, in a similar run, is this very failure, and not just another violation of the same guarantee.
    pub(super) fn is_same_incident(&self, other: &Self) -> bool {
        self.is_about_same_thing(other) && (self.lost_value.is_some() || self.is_simultaneous_with(other))
    }

    /// Whether `other`, in a similar run, concerns the same value or the same actors as this harm.
    pub(super) fn is_about_same_thing(&self, other: &Self) -> bool {
        self.has_same_victim(other) && (self.lost_value.is_some() || self.about == other.about)
    }

    /// Whether the harm is that nothing happens.
    pub(super) fn is_about_progress(&self) -> bool {
        self.guarantee().is_none_or(|id| id == "progress")
    }

    pub(crate) fn of_violation(run: &Run, trace: &Trace, violated: &Violated, all: &[Violated]) -> Self {
        let (lab, Violated { id, violation, promised }) = (run.lab(), violated);
        let witnesses = match &violation.operations[..] {
            [] => operations_concerned(lab, trace, violated),
            proof => proof.to_vec(),
        };
        let proof: Vec<_> = witnesses.iter().filter_map(|id| find_operation(trace, *id)).collect();
        let lost = lost_write(lab, trace, violated, all);
        let name = if is_lost_write_guarantee(lab, id) && lost.is_some() {
            "Lost write".to_owned()
        } else if *id == Guarantee::Linearizable.name() && anomaly::find_missed_operation(&proof).is_some() {
            "Stale read".to_owned()
        } else {
            anomaly::anomaly_name_override(id, &trace.timeline.operations, &violation.operations)
                .map_or_else(|| guarantees::violation_headline(lab, id, &violation.sentence), str::to_owned)
        };
        let sentence = match (lost, &proof[..]) {
            (Some(write), _) => {
                format!("{}'s “{}” was acknowledged and then lost", write.client, write.label)
            }
            (None, [request, ..]) if *id == "progress" && !violation.operations.is_empty() => format!(
                "{} had no successful response to its request “{}”{} for {}, although {}",
                request.client,
                request.label,
                if request.completed.is_some_and(|end| end < violation.at) {
                    ", or to any later one,"
                } else {
                    ""
                },
                violation.at.since(request.invoked).rounded(),
                match crate::verdict::blame::commands_that_took_effect(trace, violation.event)
                    .iter()
                    .any(|it| matches!(it.0, Command::Byzantine { .. }))
                {
                    true => "the network was healthy by then",
                    false => "no fault was active by then",
                }
            ),
            _ => opening_of(&violation.sentence).to_owned(),
        };
        let mut witnesses = witnesses;
        witnesses.retain(|id| !violation.operations.is_empty() || lost.is_none_or(|write| write.id <= *id));
        witnesses.extend(lost.map(|write| write.id).filter(|id| !witnesses.contains(id)));
        Self {
            kind: HarmKind::Violation(id),
            name,
            lost_value: lost.and_then(written_text),
            sentence: super::steps::polish(&lab.cast(&run.parameters), &sentence),
            at: violation.at,
            event: violation.event,
            witnesses,
            promised: promised.clone(),
            is_tolerated_by_default: is_tolerated_by_default(run, trace, violated),
            evidence: violation.sentence.clone(),
            about: identifying(subjects_of_violation(lab, trace, violated)),
        }
    }

    pub(super) fn outage(trace: &Trace, now: Time) -> Option<Self> {
        let outage = outage::current_outage(trace, now)?;
        let (name, nothing) = match outage.only_writes {
            true => ("Writes are blocked", "No write has been acknowledged"),
            false => ("Requests get no response", "No request has completed"),
        };
        let sentence = format!("{nothing} since {}.", outage.since);
        Some(Self::without_violation(HarmKind::Outage(outage.since), name, sentence, trace, now))
    }

    pub(super) fn churn(run: &Run, trace: &Trace, now: Time) -> Option<Self> {
        let from = Time(now.0.checked_sub(CHURN_PERIOD.0)?);
        let is_disturbed =
            trace.timeline.marks.iter().any(|it| (from..=now).contains(&it.at) && !it.is_client_request());
        if is_disturbed || run.lab().write_quorums(&run.parameters).len() != 1 {
            return None;
        }
        let bands = trace.timeline.lanes.iter().flat_map(|lane| {
            lane.bands[lane.bands.partition_point(|band| band.from < from)..]
                .iter()
                .take_while(|it| it.from <= now)
        });
        let terms: SortedSet<u64> = bands
            .filter_map(|band| match band.state {
                TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => Some(role.version),
                _ => None,
            })
            .collect();
        let sentence = format!(
            "No leader lasts: the cluster elected {} in the last {CHURN_PERIOD}, and requests wait during each election.",
            terms.len()
        );
        (terms.len() >= CHURN_LEADERS)
            .then(|| Self::without_violation(HarmKind::Churn, "No stable leader", sentence, trace, now))
    }

    fn without_violation(kind: HarmKind, name: &str, sentence: String, trace: &Trace, now: Time) -> Self {
        let events = trace.events.partition_point(|record| record.at <= now) as u64;
        Self {
            kind,
            name: name.to_owned(),
            lost_value: None,
            is_tolerated_by_default: false,
            evidence: sentence.clone(),
            about: Vec::new(),
            sentence,
            at: now,
            event: EventId(events.saturating_sub(1)),
            witnesses: Vec::new(),
            promised: GuaranteeOfferStatus::No("No guarantee applies while faults are active.".to_owned()),
        }
    }
}

/// Whether `violated` is blamed on a fault under which the lab's default settings would offer the guarantee.
fn is_tolerated_by_default(run: &Run, trace: &Trace, violated: &Violated) -> bool {
    let with_defaults =
        || attribute_violation(&Run::new(run.lab()), trace, violated.id, violated.violation.event);
    matches!(violated.promised, GuaranteeOfferStatus::Outside(_))
        && !run.lab().has_node_program(&run.parameters)
        && with_defaults() == ViolationCause::SimulatorBug
}

/// Returns the description of a violation without the proof that follows its first sentence, unless that sentence is too short
/// to stand alone.
pub(super) fn opening_of(description: &str) -> &str {
    const MIN_BYTES: usize = 36;
    let end = description.match_indices(". ").map(|(at, _)| at).find(|at| *at >= MIN_BYTES);
    &description[..end.unwrap_or(description.len())]
}

/// Returns the acknowledged write that was lost, if `violated` is about one and some violation identifies it.
fn lost_write<'a>(
    lab: &dyn Lab,
    trace: &'a Trace,
    violated: &Violated,
    all: &[Violated],
) -> Option<&'a OperationRecord> {
    let identify = |it: &Violated| {
        let named = it.violation.operations.first().copied();
        let named = named.map_or_else(|| operations_concerned(lab, trace, it), |id| vec![id]);
        // A lost compare-and-set also mentions the value of an earlier write.
        let mut named = named.into_iter().rev().filter_map(|id| find_operation(trace, id));
        named.find(|write| write.outcome == OperationOutcome::Ok && !write.input.is_empty())
    };
    let mut losses = [violated].into_iter().chain(all).filter(|it| is_lost_write_guarantee(lab, it.id));
    is_lost_write_guarantee(lab, violated.id).then(|| losses.find_map(identify)).flatten()
}

/// Keeps only the values among `subjects` or, if there are none, the actors. The number of an entry or a probe changes with
/// whatever came before it.
fn identifying(mut subjects: Vec<Subject>) -> Vec<Subject> {
    if subjects.iter().any(|it| matches!(it, Subject::Text(_))) {
        subjects.retain(|it| matches!(it, Subject::Text(_)));
    } else if subjects.iter().any(|it| matches!(it, Subject::Actor(_))) {
        subjects.retain(|it| matches!(it, Subject::Actor(_)));
    }
    subjects
}

/// What the monitor says that a violation concerns or, failing that, the subjects of its event.
fn subjects_of_violation(
    lab: &dyn Lab,
    trace: &Trace,
    Violated { id, violation, .. }: &Violated,
) -> Vec<Subject> {
    let invariant = lab.invariants().iter().position(|it| it.name == *id);
    let records =
        trace.violations.iter().filter(|it| it.event == violation.event && Some(it.invariant) == invariant);
    let named = Vec::from_iter(records.flat_map(|it| trace.subjects_of(it)).cloned());
    // A deadline is noticed at whichever event comes next.
    if !named.is_empty() || guarantee_applies_only_after_healing(lab, id) {
        return named;
    }
    let actor = trace.event(violation.event).and_then(|it| it.actor).map(Subject::Actor);
    actor.into_iter().chain(subjects_of_facts(trace, violation.event)).collect()
}

/// Finds the witnesses of an invariant's violation: the latest operation for each label or value that it concerns.
fn operations_concerned(
    lab: &dyn Lab,
    trace: &Trace,
    violated @ Violated { id, violation, .. }: &Violated,
) -> Vec<OperationId> {
    let operations = &trace.timeline.operations;
    let before = &operations[..operations.partition_point(|it| it.invoked_by <= violation.event)];
    let recent = || before.iter().rev().take(MAX_WITNESS_CANDIDATES);
    // The response that reveals a violation is part of it.
    let revealing = recent().find(|it| it.completed_by == Some(violation.event)).map(|it| it.id);
    let find = |mut subjects: Vec<Subject>| {
        let mut found = Vec::new();
        for operation in recent() {
            let mut own = subjects_of_operation(operation);
            own.extend(subjects_of(&operation.completed.map(|at| CompletedAt(at.0))));
            if Some(operation.id) != revealing && own.iter().any(|it| subjects.contains(it)) {
                subjects.retain(|it| !own.contains(it));
                found.insert(0, operation.id);
            }
        }
        found
    };
    // A checker's witnesses are its proof, which it may not have found yet.
    if lab.invariants().iter().all(|it| it.name != *id) {
        return Vec::new();
    }
    let mut found = find(subjects_of_violation(lab, trace, violated));
    found.extend(revealing);
    found
}

/// The value that `operation` writes, which is its last argument that is not a list. Trailing lists hold a multi-value
/// register's causal context.
pub(super) fn written_text(operation: &OperationRecord) -> Option<String> {
    let value = operation.input.iter().rfind(|value| !matches!(value, Value::List(_) | Value::Nil))?;
    Some(value.to_string().trim_start().to_owned()).filter(|text| !text.is_empty())
}

fn is_isolation_level(id: &str) -> bool {
    matches!(
        id.parse(),
        Ok(Guarantee::Serializable | Guarantee::StrictSerializable | Guarantee::SnapshotIsolation)
    )
}

/// Whether violating the guarantee with this ID means that an acknowledged write was lost.
fn is_lost_write_guarantee(lab: &dyn Lab, id: &str) -> bool {
    id == Guarantee::NoLostWrite.name()
        || lab.names().get(NameKind::Guarantee, id).is_some_and(Name::is_lost_write_guarantee)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_declares_which_of_its_guarantees_detects_lost_writes() {
        let detects = |lab, id| is_lost_write_guarantee(catalog::lab(lab).unwrap(), id);
        for lab in ["raft", "chain", "dynamo", "regions"] {
            assert!(detects(lab, "durability"), "{lab}");
        }
        assert!(detects("log", "durability") && !detects("paxos", "durability"));
        assert!(detects("yours", "no-lost-write") && !detects("raft", "election-safety"));
    }
}
