//! Determines which guarantees a lab offers under a run's settings, including settings changed during the run.

use sim::command::Command;
use sim::ids::EventId;
use sim::lab::{FaultClass, GuaranteeClaim, Lab};
use sim::parameter::Parameters;
use sim::relation::Relation;
use sim::trace::Trace;

/// A guarantee to check in a run, with the terms on which the lab promises it. It is checked even if the run's settings mean that
/// the lab does not promise it.
#[derive(Clone, Debug)]
pub(crate) struct GuaranteeToCheck {
    /// The terms on which the lab promises this guarantee: the faults that it tolerates and any time limit. If the settings
    /// changed during the run, this holds the faults tolerated under every version of the settings, and the longest time limit.
    pub claimed_by_lab: GuaranteeClaim,
    /// Why the lab does not promise this guarantee under the run's settings, such as `Not guaranteed with acks=1.` It is `None` if
    /// the lab does promise it.
    pub not_guaranteed_reason: Option<String>,
}

/// Returns the guarantees to check at the start of a run: first those that the lab offers under `parameters`, then those that it
/// offers only under other settings.
pub(crate) fn initial_guarantees(lab: &dyn Lab, parameters: &Parameters) -> Vec<GuaranteeToCheck> {
    let promised = |claimed_by_lab| GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: None };
    let mut terms: Vec<GuaranteeToCheck> = lab.claims(parameters).into_iter().map(promised).collect();
    let default_claims = lab.claims(&Parameters::defaults(lab.parameters()));
    for claimed_by_lab in default_claims {
        if terms.iter().all(|term| term.claimed_by_lab.guarantee != claimed_by_lab.guarantee) {
            let not_offered_reason = Some(explain_not_offered(lab, parameters, claimed_by_lab.guarantee));
            terms.push(GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: not_offered_reason });
        }
    }
    for name in lab.only_claimed() {
        if terms.iter().all(|term| term.claimed_by_lab.guarantee != *name) {
            terms.push(GuaranteeToCheck {
                claimed_by_lab: placeholder_claim(name),
                not_guaranteed_reason: explain_failed_relation(lab, parameters, name)
                    .or_else(|| Some(NEEDS_OTHER_SETTINGS_MESSAGE.to_owned())),
            });
        }
    }
    terms
}

/// Returns the guarantees to check after the first `event_count` events, each with whether the lab still promises it. A `set`
/// command, which changes a setting during the run, can end a promise. Changing the setting back does not restore the promise,
/// because the effects of the first change persist.
pub(crate) fn guarantees_after_events(
    lab: &dyn Lab,
    parameters: &Parameters,
    trace: &Trace,
    event_count: EventId,
) -> Vec<GuaranteeToCheck> {
    let mut terms = initial_guarantees(lab, parameters);
    for parameters in settings_after_each_change(parameters, trace, event_count) {
        let now = lab.claims(&parameters);
        for term in terms.iter_mut().filter(|term| term.not_guaranteed_reason.is_none()) {
            match now.iter().find(|claim| claim.guarantee == term.claimed_by_lab.guarantee) {
                Some(claim) => intersect_tolerated_faults(&mut term.claimed_by_lab, claim),
                None => {
                    term.not_guaranteed_reason =
                        Some(explain_not_offered(lab, &parameters, term.claimed_by_lab.guarantee))
                }
            }
        }
    }
    terms
}

/// Iterates over the settings after each `set` command among the first `event_count` events, given the `initial` ones.
pub(crate) fn settings_after_each_change(
    initial: &Parameters,
    trace: &Trace,
    event_count: EventId,
) -> impl Iterator<Item = Parameters> {
    let mut parameters = initial.clone();
    let marks = trace.story.marks.iter().filter(move |mark| mark.event < event_count && &*mark.word == "set");
    marks.filter_map(move |mark| {
        let Command::Set { parameter, value } = mark.command()? else { return None };
        parameters.set(&parameter, &value).ok().map(|_| parameters.clone())
    })
}

/// Returns a [`GuaranteeClaim`] with no tolerated faults and no time limit. It stands in for a guarantee that the lab does not
/// promise, and so has no claim for.
pub(crate) fn placeholder_claim(guarantee: &'static str) -> GuaranteeClaim {
    GuaranteeClaim { guarantee, stands: Vec::new(), within: None, partial_heal: false }
}

fn intersect_tolerated_faults(claim: &mut GuaranteeClaim, other: &GuaranteeClaim) {
    let least = |fault: &FaultClass| {
        other.stands.iter().find_map(|also| match (fault, also) {
            (FaultClass::ClockDrift { limit_ppb: one }, FaultClass::ClockDrift { limit_ppb: other }) => {
                Some(FaultClass::ClockDrift { limit_ppb: *one.min(other) })
            }
            (FaultClass::Lies { limit: one }, FaultClass::Lies { limit: other }) => {
                Some(FaultClass::Lies { limit: *one.min(other) })
            }
            _ => (fault == also).then(|| fault.clone()),
        })
    };
    claim.stands = claim.stands.iter().filter_map(least).collect();
    claim.within = claim.within.max(other.within);
    claim.partial_heal &= other.partial_heal;
}

/// Returns a sentence about the first inequality that `guarantee` needs and `parameters` violate, if there is one.
fn explain_failed_relation(lab: &dyn Lab, parameters: &Parameters, guarantee: &str) -> Option<String> {
    let failure = lab.relations(parameters, guarantee).iter().find_map(Relation::describe_failure)?;
    Some(format!("Not guaranteed unless {failure}."))
}

/// Returns a sentence that says why the lab does not offer `guarantee` under `parameters`, such as `Not guaranteed with acks=1.` It
/// names the inequality that fails, or else a minimal set of settings that would have to be reset to their defaults.
fn explain_not_offered(lab: &dyn Lab, parameters: &Parameters, guarantee: &str) -> String {
    if let Some(sentence) = explain_failed_relation(lab, parameters, guarantee) {
        return sentence;
    }
    let specs = parameters.specs();
    let changed = |index: &usize| parameters.value_at(*index) != Some(specs[*index].default);
    let is_claimed_without = |indices: &[usize]| {
        let mut without = parameters.clone();
        indices.iter().for_each(|index| without.set_value(*index, specs[*index].default));
        lab.claims(&without).iter().any(|claim| claim.guarantee == guarantee)
    };
    let mut indices: Vec<usize> = (0..specs.len()).filter(changed).collect();
    if !is_claimed_without(&indices) {
        return NEVER_GUARANTEED_MESSAGE.to_owned();
    }
    for index in indices.clone() {
        let fewer: Vec<usize> = indices.iter().copied().filter(|other| *other != index).collect();
        if is_claimed_without(&fewer) {
            indices = fewer;
        }
    }
    let set = |index: &usize| {
        let value = parameters.value_at(*index).unwrap_or(specs[*index].default);
        lab.names().format_setting_with_aliases(&format!(
            "{}={}",
            specs[*index].id,
            specs[*index].format_value(value)
        ))
    };
    format!("Not guaranteed with {}.", indices.iter().map(set).collect::<Vec<_>>().join(" and "))
}

/// The reason given for a guarantee that the lab offers only under other settings.
const NEEDS_OTHER_SETTINGS_MESSAGE: &str = "Guaranteed only with other settings.";
/// The reason given for a guarantee that the lab never offers.
pub(crate) const NEVER_GUARANTEED_MESSAGE: &str = "This lab does not offer this guarantee.";
