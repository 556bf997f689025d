//! Finds a setting that prevents a failure, and confirms it by a rerun.

use super::conditions::{assignment, changed_settings, is_valid};
use super::harm::Harm;
use super::reruns::{Rerun, Reruns};
use crate::run::Run;
use crate::sorting::SharedSort;
use crate::verdict::blame;
use crate::verdict::guarantee_status::{ViolationCause, attribute_violation};
use sim::command::Command;
use sim::lab::Pothole;
use sim::lab::parameter::{ParameterKind, ParameterValue};
use sim::trace::Trace;

/// Changing one of these settings moves every event a little, which can avoid a failure without fixing anything.
pub(super) const TIMING_SETTINGS: [&str; 4] = ["latency_min", "latency_max", "sync_min", "sync_max"];
/// These settings describe the experiment, not the protocol.
pub(super) const SCENARIO_SETTINGS: [&str; 5] = ["nodes", "clients", "load", "script", "interleaving"];

/// A change of one setting.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub index: usize,
    pub value: ParameterValue,
    /// The pothole that it turns off.
    pub pothole: Option<&'static Pothole>,
}

/// A change that prevented the failure, and the rerun that showed it.
pub(super) struct Remedy {
    pub change: Change,
    pub run: Run,
    pub rerun: Rerun,
}

impl Change {
    /// Whether `command` changes the same setting.
    pub fn is_overridden_by(self, run: &Run, command: &Command) -> bool {
        matches!(command, Command::Set { parameter, .. } if &**parameter == run.parameters.specs()[self.index].id)
    }

    /// Returns `run` with this value throughout.
    pub fn applied_to(self, run: &Run) -> Run {
        let mut changed = run.clone();
        changed.parameters.set_value(self.index, self.value);
        changed.commands.retain(|timed| !self.is_overridden_by(run, &timed.command));
        changed
    }

    /// Whether the lab offers the guarantee that `harm` violates only until this change is made.
    pub fn withdraws(self, run: &Run, harm: &Harm) -> bool {
        let claims = |run: &Run| {
            run.lab().claims(&run.parameters).iter().any(|it| Some(it.guarantee) == harm.guarantee())
        };
        claims(run) && !claims(&self.applied_to(run))
    }

    /// The change as `ID=VALUE`.
    pub fn assignment(self, run: &Run) -> String {
        assignment(&self.applied_to(run), self.index)
    }
}

/// Returns the first of the candidate changes with which `run` does not fail.
pub(super) async fn find(reruns: &Reruns, run: &Run, trace: &Trace, harm: &Harm) -> Option<Remedy> {
    for change in candidates(run, trace, harm) {
        let run = change.applied_to(run);
        if is_valid(&run)
            && let Some(rerun) = reruns.examine(&run).await.filter(|rerun| rerun.harm.is_none())
        {
            return Some(Remedy { change, run, rerun });
        }
    }
    None
}

/// Every value of each switch and choice that configures the protocol.
pub(super) fn alternatives(run: &Run) -> impl Iterator<Item = Change> {
    let specs = run.parameters.specs().iter().enumerate();
    specs.filter(|(_, spec)| !spec.pothole && !SCENARIO_SETTINGS.contains(&spec.id)).flat_map(
        |(index, spec)| {
            let values: Vec<ParameterValue> = match spec.kind {
                ParameterKind::Switch => vec![ParameterValue::Switch(false), ParameterValue::Switch(true)],
                ParameterKind::Choice(options) => {
                    (0..options.len() as u8).map(ParameterValue::Choice).collect()
                }
                _ => Vec::new(),
            };
            values.into_iter().map(move |value| Change { index, value, pothole: None })
        },
    )
}

/// The values near those of the protocol's counts, such as quorum sizes, nearest first.
pub(super) fn nearby_counts(run: &Run) -> impl Iterator<Item = Change> {
    [1, -1, 2, -2].into_iter().flat_map(move |step: i64| {
        run.parameters.specs().iter().enumerate().filter_map(move |(index, spec)| {
            let ParameterKind::Count { min, max } = spec.kind else { return None };
            let count = run.parameters.get_integer(spec.id).checked_add(step)?;
            let is_valid = (min..=max).contains(&count) && !SCENARIO_SETTINGS.contains(&spec.id);
            is_valid.then_some(Change { index, value: ParameterValue::Count(count), pothole: None })
        })
    })
}

/// Some potholes also select the mode that they belong to, such as strict quorums, so turning one off withdraws the guarantee
/// instead of restoring it. Returns the setting that keeps that mode.
pub(super) fn implied_setting(run: &Run, trace: &Trace, harm: &Harm) -> Option<Change> {
    let off = candidates(run, trace, harm).into_iter().next()?;
    let id = harm.guarantee()?;
    // The mode may also decide which nodes there are, or which faults they tolerate.
    let loses_mode = |run: &Run| {
        let fixed = off.applied_to(run);
        off.withdraws(run, harm)
            || run.lab().cast(&run.parameters) != run.lab().cast(&fixed.parameters)
            || matches!(attribute_violation(&fixed, trace, id, harm.event), ViolationCause::Outside { .. })
    };
    let is_needed = off.pothole.is_some() && loses_mode(run);
    alternatives(run)
        .find(|mode| is_needed && !mode.withdraws(run, harm) && !loses_mode(&mode.applied_to(run)))
}

/// Lists the changes to try, best explanation first: turning off a pothole, choosing a value with which the lab offers the
/// guarantee, and restoring a default.
fn candidates(run: &Run, trace: &Trace, harm: &Harm) -> Vec<Change> {
    let (lab, specs) = (run.lab(), run.parameters.specs());
    let id = harm.guarantee().unwrap_or_default();
    let reset = |index: usize, pothole| Change { index, value: specs[index].default, pothole };
    let mut potholes = blame::injected_bugs_enabled_up_to(run, trace, harm.event);
    potholes.order_by(|pothole| !pothole.breaks.contains(&id));
    let turn_off =
        |pothole: &'static Pothole| Some(reset(run.parameters.find(pothole.id).ok()?.0, Some(pothole)));
    let mut changes: Vec<Change> = potholes.into_iter().filter_map(turn_off).collect();
    // In a lab with a choice of workloads, or an assignment's, the settings choose the program's task, not its algorithm.
    let has_workloads = lab.code(&run.parameters).is_some() && run.parameters.get("workload").is_some();
    if has_workloads || lab.definition().is_some() {
        return changes;
    }
    let is_relevant = |index: &usize| {
        let spec = &specs[*index];
        !spec.pothole && !TIMING_SETTINGS.contains(&spec.id) && !SCENARIO_SETTINGS.contains(&spec.id)
    };
    // Labs declare a mode before the settings that refine it, so a later setting is the smaller change.
    let mut resets: Vec<Change> =
        changed_settings(run).into_iter().rev().filter(is_relevant).map(|index| reset(index, None)).collect();
    resets.order_by(|change| match specs[change.index].kind {
        ParameterKind::Switch | ParameterKind::Choice(_) => 0,
        ParameterKind::Count { .. } => 1,
        ParameterKind::Span { .. } => 2,
    });

    if !harm.is_failure() {
        let offers_it = |change: &Change| {
            lab.claims(&change.applied_to(run).parameters).iter().any(|claim| claim.guarantee == id)
        };
        changes.extend(
            resets.iter().copied().chain(alternatives(run)).chain(nearby_counts(run)).filter(offers_it),
        );
    }
    changes.extend(resets);
    changes
}
