//! Finds the settings that keep a lab from claiming a guarantee.

use sim::lab::Lab;
use sim::lab::parameter::{ParameterKind, ParameterValue, Parameters};
use sim::lab::relation::Relation;
use std::cell::RefCell;
use std::collections::VecDeque;

/// The number of explanations that each thread remembers.
const MAX_REMEMBERED: usize = 64;

/// The index of a setting, and a new value for it.
type Change = (usize, ParameterValue);

thread_local! {
    /// An explanation takes up to a few hundred calls of [`Lab::claims`], and every trial of a search asks for the same ones.
    static REMEMBERED: RefCell<VecDeque<(MissingClaim, String)>> = const { RefCell::new(VecDeque::new()) };
}

/// A guarantee that `lab` does not claim under `parameters`.
#[derive(Clone)]
pub(crate) struct MissingClaim {
    pub lab: &'static dyn Lab,
    pub parameters: Parameters,
    pub guarantee: &'static str,
}

impl MissingClaim {
    /// A sentence that names the inequality that fails, or else the fewest settings that would have to change, such as `Not
    /// guaranteed with acks=1.`
    pub fn explain(&self) -> String {
        let remembered = REMEMBERED.with_borrow(|all| {
            all.iter().find(|(other, _)| self.is_same_as(other)).map(|(_, sentence)| sentence.clone())
        });
        remembered.unwrap_or_else(|| {
            let sentence = self.find_explanation();
            REMEMBERED.with_borrow_mut(|all| {
                all.truncate(MAX_REMEMBERED - 1);
                all.push_front((self.clone(), sentence.clone()));
            });
            sentence
        })
    }

    fn is_same_as(&self, other: &Self) -> bool {
        // Built-in labs may share an address, and labs that assignments define may share an ID.
        self.guarantee == other.guarantee
            && std::ptr::addr_eq(self.lab, other.lab)
            && self.lab.about().id == other.lab.about().id
            && self.parameters == other.parameters
    }

    fn find_explanation(&self) -> String {
        let relations = self.lab.relations(&self.parameters, self.guarantee);
        if let Some(failure) = relations.iter().find_map(Relation::describe_failure) {
            return format!("Not guaranteed unless {failure}.");
        }
        let Some(mut changes) = self.fewest_changes() else { return self.explain_without_remedy() };
        changes.sort_by_key(|(index, _)| *index);

        let current =
            changes.iter().filter_map(|(index, _)| Some((*index, self.parameters.value_at(*index)?)));
        let current = self.format_settings(&Vec::from_iter(current));
        let is_reset = |(index, value): &Change| self.parameters.specs()[*index].default == *value;
        if changes.iter().all(is_reset) {
            format!("Not guaranteed with {current}.")
        } else {
            format!("Not guaranteed with {current} (use {}).", self.format_settings(&changes))
        }
    }

    fn explain_without_remedy(&self) -> String {
        if self.lab.has_node_program(&self.parameters) {
            return "Neither this task nor the program asks for it.".to_owned();
        }

        let potholes = self.parameters.specs().iter().enumerate().filter(|(_, spec)| spec.pothole);
        let mut changes = potholes.map(|(index, _)| [(index, ParameterValue::Switch(true))]);
        match changes.find(|change| self.is_claimed_after(change)) {
            Some(change) => format!(
                "Guaranteed only with the pothole {}, which breaks another guarantee.",
                self.format_settings(&change)
            ),
            None => "Not guaranteed, and no change of one or two settings would guarantee it.".to_owned(),
        }
    }

    fn format_settings(&self, settings: &[Change]) -> String {
        let format = |(index, value): &Change| {
            let spec = &self.parameters.specs()[*index];
            format!("{}={}", spec.id, spec.format_value(*value))
        };
        sim::kit::join_with(settings.iter().map(format), " and ")
    }

    /// Finds changes that make the lab claim the guarantee, none of which can be left out. It prefers a return to the defaults.
    fn fewest_changes(&self) -> Option<Vec<Change>> {
        // If either of two changes would do, blame the later setting. Labs declare a mode before the settings that refine it.
        let specs = self.parameters.specs().iter().enumerate().rev();
        let resets = specs.map(|(index, spec)| (index, spec.default));
        let resets = Vec::from_iter(resets.filter(|change| self.is_new(change)));
        if let Some(reset) = resets.iter().find(|reset| self.is_claimed_after(&[**reset])) {
            return Some(vec![*reset]);
        }
        if self.is_claimed_after(&resets) {
            return Some(self.minimize(resets));
        }

        // Even the defaults do not offer the guarantee. It may need an option that is off by default.
        let options = self.options();
        let new_options = Vec::from_iter(options.iter().copied().filter(|option| self.is_new(option)));
        if let Some(found) = singles_and_pairs(&new_options).find(|some| self.is_claimed_after(some)) {
            return Some(found);
        }
        let with_resets = |some: Vec<Change>| {
            let others = resets.iter().filter(|(index, _)| some.iter().all(|(other, _)| other != index));
            Vec::from_iter(others.chain(&some).copied().filter(|change| self.is_new(change)))
        };
        let found = singles_and_pairs(&options).map(with_resets).find(|all| self.is_claimed_after(all))?;
        Some(self.minimize(found))
    }

    /// The other values of the lab's switches and choices, and 1 for a count that is 0 by default. A pothole is no remedy.
    /// A programmable lab has no options, because its guarantees depend on the task, which is not the user's to change.
    fn options(&self) -> Vec<Change> {
        if self.lab.has_node_program(&self.parameters) {
            return Vec::new();
        }
        let mut options = Vec::new();
        for (index, spec) in self.parameters.specs().iter().enumerate().filter(|(_, spec)| !spec.pothole) {
            let values = match spec.kind {
                ParameterKind::Switch => vec![ParameterValue::Switch(false), ParameterValue::Switch(true)],
                ParameterKind::Choice(words) => (0..).take(words.len()).map(ParameterValue::Choice).collect(),
                ParameterKind::Count { min: 0, .. } if spec.default == ParameterValue::Count(0) => {
                    vec![ParameterValue::Count(1)]
                }
                ParameterKind::Count { .. } | ParameterKind::Span { .. } => Vec::new(),
            };
            options.extend(
                values.into_iter().filter(|value| *value != spec.default).map(|value| (index, value)),
            );
        }
        options
    }

    /// Drops the changes that are not needed. Settings may depend on each other, as N, R and W do, so one pass is not enough.
    fn minimize(&self, mut changes: Vec<Change>) -> Vec<Change> {
        if let Some(few) = singles_and_pairs(&changes).find(|some| self.is_claimed_after(some)) {
            return few;
        }
        loop {
            let without = |dropped: Vec<Change>| {
                Vec::from_iter(changes.iter().copied().filter(|change| !dropped.contains(change)))
            };
            let fewer = singles_and_pairs(&changes).map(without).find(|rest| self.is_claimed_after(rest));
            match fewer {
                Some(fewer) => changes = fewer,
                None => return changes,
            }
        }
    }

    fn is_new(&self, (index, value): &Change) -> bool {
        self.parameters.value_at(*index) != Some(*value)
    }

    fn is_claimed_after(&self, changes: &[Change]) -> bool {
        let mut parameters = self.parameters.clone();
        changes.iter().for_each(|(index, value)| parameters.set_value(*index, *value));
        self.lab.claims(&parameters).iter().any(|claim| claim.guarantee == self.guarantee)
    }
}

/// Each of `changes` alone, and then each pair that concerns two settings.
fn singles_and_pairs(changes: &[Change]) -> impl Iterator<Item = Vec<Change>> {
    let pairs = changes.iter().enumerate().flat_map(|(position, first)| {
        changes[position + 1..]
            .iter()
            .filter(|second| second.0 != first.0)
            .map(|second| vec![*first, *second])
    });
    changes.iter().map(|change| vec![*change]).chain(pairs)
}
