//! Determines which guarantees a lab offers under a run's settings, including settings changed during the run.

use crate::verdict::missing_claims::MissingClaim;
use sim::command::Command;
use sim::ids::EventId;
use sim::lab::parameter::Parameters;
use sim::lab::{FaultClass, GuaranteeClaim, Lab};
use sim::trace::Trace;

/// A guarantee to check in a run, with the terms on which the lab promises it. It is checked even if the run's settings mean that
/// the lab does not promise it.
#[derive(Clone, Debug)]
pub(crate) struct GuaranteeToCheck {
    /// The terms on which the lab promises this guarantee: the faults that it tolerates and any time limit. If the settings
    /// changed during the run, this holds the faults tolerated under every version of the settings, and the longest time limit.
    pub claimed_by_lab: GuaranteeClaim,
    /// Why the lab does not promise this guarantee under the run's settings. It is `None` if the lab does promise it.
    pub not_guaranteed_reason: Option<NotOffered>,
}

/// Why a lab does not offer a guarantee.
#[derive(Clone, Debug)]
pub(crate) enum NotOffered {
    /// No settings offer it.
    Never,
    /// These settings do not offer it, but others do.
    WithSettings(Parameters),
}

impl NotOffered {
    /// The reason as a sentence, such as `Not guaranteed with acks=1.`
    pub fn sentence(&self, lab: &'static dyn Lab, guarantee: &'static str) -> String {
        match self {
            Self::Never => NEVER_GUARANTEED_MESSAGE.to_owned(),
            Self::WithSettings(parameters) => {
                MissingClaim { lab, parameters: parameters.clone(), guarantee }.explain()
            }
        }
    }
}

/// Returns the guarantees to check at the start of a run: first those that the lab offers under `parameters`, then those that it
/// offers only under other settings.
pub(crate) fn initial_guarantees(lab: &dyn Lab, parameters: &Parameters) -> Vec<GuaranteeToCheck> {
    let promised = |claimed_by_lab| GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: None };
    let mut terms: Vec<GuaranteeToCheck> = lab.claims(parameters).into_iter().map(promised).collect();
    let default_claims = lab.claims(&Parameters::defaults(lab.parameters()));
    let others = lab.only_claimed().iter().copied().map(placeholder_claim);
    for claimed_by_lab in default_claims.into_iter().chain(others) {
        if terms.iter().all(|term| term.claimed_by_lab.guarantee != claimed_by_lab.guarantee) {
            let not_guaranteed_reason = Some(NotOffered::WithSettings(parameters.clone()));
            terms.push(GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason });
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
                None => term.not_guaranteed_reason = Some(NotOffered::WithSettings(parameters.clone())),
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
    let marks =
        trace.timeline.marks.iter().filter(move |mark| {
            mark.event < event_count && matches!(mark.command, Some(Command::Set { .. }))
        });
    marks.filter_map(move |mark| {
        let Command::Set { parameter, value } = mark.command.as_ref()? else { return None };
        parameters.set(parameter, value).ok().map(|_| parameters.clone())
    })
}

/// Returns a [`GuaranteeClaim`] with no tolerated faults and no time limit. It stands in for a guarantee that the lab does not
/// promise, and so has no claim for.
pub(crate) fn placeholder_claim(guarantee: &'static str) -> GuaranteeClaim {
    GuaranteeClaim { guarantee, tolerates: Vec::new(), within: None, partial_heal: false }
}

fn intersect_tolerated_faults(claim: &mut GuaranteeClaim, other: &GuaranteeClaim) {
    let least = |fault: &FaultClass| {
        other.tolerates.iter().find_map(|also| match (fault, also) {
            (FaultClass::ClockDrift { limit_ppb: one }, FaultClass::ClockDrift { limit_ppb: other }) => {
                Some(FaultClass::ClockDrift { limit_ppb: *one.min(other) })
            }
            (FaultClass::Lies { limit: one }, FaultClass::Lies { limit: other }) => {
                Some(FaultClass::Lies { limit: *one.min(other) })
            }
            _ => (fault == also).then(|| fault.clone()),
        })
    };
    claim.tolerates = claim.tolerates.iter().filter_map(least).collect();
    claim.within = claim.within.max(other.within);
    claim.partial_heal &= other.partial_heal;
}

/// The reason given for a guarantee that the lab never offers.
pub(crate) const NEVER_GUARANTEED_MESSAGE: &str = "This lab does not offer this guarantee.";
