//! The model map: the status of a history or run for every consistency model in the hierarchy.
//!
//! ```
//! use check::check::model_map::{ModelStatus, ModelStatusMap};
//! use check::isolation::lattice::{Model, OperationGranularity};
//!
//! // The guarantees of a run by name, and whether each holds (`None` if undecided).
//! let guarantees = [("read-committed", Some(true)), ("snapshot-isolation", Some(false)), ("causal", None)];
//! let map = ModelStatusMap::from_guarantees(guarantees, OperationGranularity::Transactions);
//! let serializable = map.entry(Model::Serializable);
//! assert_eq!(serializable.standing, ModelStatus::Violated);
//! assert_eq!(serializable.reason, "This model implies snapshot isolation, which is violated.");
//! assert_eq!(map.entry(Model::ReadUncommitted).standing, ModelStatus::Holds);
//! assert_eq!(map.weakest_violated(), [Model::SnapshotIsolation]);
//! ```
//!
//! Results propagate along implications. If a model holds, so does every weaker one, and if it is violated, so is
//! every stronger one. A [`ConsistencyModelWithStatus`] gives a model's status, the reason, its definition and its availability during a
//! network partition. [`super::HistoryCheck::consistency_model_statuses`] builds the map for a checked file.
//!
//! If each operation accesses one object, it is a transaction of its own. Strict serializability is then equivalent
//! to linearizability (which is local: Herlihy and Wing 1990), and strong session serializability to sequential
//! consistency. The same two equivalences hold if the whole database counts as one object.

use std::sync::{Arc, OnceLock};

use litemap::LiteMap;

use super::Counterexample;
use crate::isolation::HistoryFormatAssumptions;
pub use crate::isolation::lattice::ModelStatus;
use crate::isolation::lattice::{
    Model, ModelHierarchyDiagram, ModelSet, ModelStatuses, OperationGranularity, PartitionAvailability,
};

/// The result of running a checker for one consistency model, as opposed to inferring its status from other models.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckedModelResult {
    /// The consistency model that was checked.
    pub model: Model,
    /// Whether the model holds, is violated or is undecided.
    pub standing: ModelStatus,
    /// A sentence that explains the status.
    pub reason: String,
    /// The counterexample, if the model is violated and one was found.
    pub evidence: Option<Arc<Counterexample>>,
}

/// One consistency model in a [`ModelStatusMap`], with its status and the text needed to display it.
#[derive(Clone, Debug, PartialEq)]
pub struct ConsistencyModelWithStatus {
    /// The consistency model that this entry describes.
    pub model: Model,
    /// Its display name, such as `Strict serializability`.
    pub title: String,
    /// Whether the model holds, is violated or is undecided.
    pub standing: ModelStatus,
    /// A sentence that explains the status. It gives the result of the model's own check, names the other model whose result
    /// implies this status, or says why the model is undecided.
    pub reason: String,
    /// If the model is violated, its own counterexample or that of a weaker model.
    pub evidence: Option<Arc<Counterexample>>,
    /// Whether the model was checked directly rather than inferred.
    pub judged: bool,
    /// How available a system that provides this consistency model can be during a network partition.
    pub availability: PartitionAvailability,
    /// The model's definition, in two sentences.
    pub words: &'static str,
}

/// For every consistency model in the hierarchy, whether a history satisfies it, violates it or leaves it undecided.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelStatusMap {
    /// All models in the layout order of [`ModelHierarchyDiagram`]: by layer, then from left to right.
    pub nodes: Vec<ConsistencyModelWithStatus>,
}

/// All models in display order, strongest first.
fn models_in_display_order() -> &'static [Model] {
    static DISPLAY_ORDER: OnceLock<Vec<Model>> = OnceLock::new();
    DISPLAY_ORDER.get_or_init(|| {
        ModelHierarchyDiagram::of_all_models().models.iter().map(|placed| placed.model).collect()
    })
}

impl ModelStatusMap {
    /// Builds the map from the results of the consistency models that were checked, and infers the status of the others. `scope`
    /// says whether the history consists of single-object operations or of transactions.
    pub fn new(
        direct_results: impl IntoIterator<Item = CheckedModelResult>,
        scope: OperationGranularity,
    ) -> Self {
        let direct_results = ModelStatusInference::from_direct_results(direct_results, scope);
        let node = |model: &Model| {
            let model = *model;
            let (status, reason, evidence) = direct_results.explain_status(model);
            ConsistencyModelWithStatus {
                model,
                title: model.title(),
                standing: status,
                reason,
                evidence,
                judged: direct_results.checked_result_by_model.contains_key(&model),
                availability: model.availability_under_partition(),
                words: model.words(),
            }
        };
        Self { nodes: models_in_display_order().iter().map(node).collect() }
    }

    /// Builds the map from the verdicts on a simulated run's guarantees. Each is given as (name, whether it holds), with `None`
    /// for undecided. Guarantees that are not consistency models, such as `progress`, are ignored.
    pub fn from_guarantees<'a>(
        guarantees: impl IntoIterator<Item = (&'a str, Option<bool>)>,
        scope: OperationGranularity,
    ) -> Self {
        let known = guarantees.into_iter().filter_map(|(name, holds)| {
            let model = model_for_guarantee_name(name, scope, &HistoryFormatAssumptions::jepsen())?;
            let (status, reason) = match holds {
                Some(true) => (ModelStatus::Holds, "This guarantee has held so far in this run."),
                Some(false) => (ModelStatus::Violated, "This run violated the guarantee."),
                None => (ModelStatus::Undecided, "This guarantee has not been decided yet."),
            };
            Some(CheckedModelResult { model, standing: status, reason: reason.to_owned(), evidence: None })
        });
        Self::new(known, scope)
    }

    /// Returns the status and description of `model`.
    pub fn entry(&self, model: Model) -> &ConsistencyModelWithStatus {
        let found = self.nodes.iter().find(|node| node.model == model);
        found.expect("the map has every model")
    }

    /// The strongest models that hold. They imply all the others that hold.
    pub fn strongest_satisfied(&self) -> Vec<Model> {
        self.models_with_status(ModelStatus::Holds).strongest_models().iter().collect()
    }

    /// Returns the weakest consistency models that are violated. Every other violated model is stronger than one of them.
    pub fn weakest_violated(&self) -> Vec<Model> {
        self.models_with_status(ModelStatus::Violated).weakest_models().iter().collect()
    }

    fn models_with_status(&self, status: ModelStatus) -> ModelSet {
        self.nodes.iter().filter(|node| node.standing == status).map(|node| node.model).collect()
    }
}

/// Returns the consistency model that the guarantee called `name` stands for, if any. The answer depends on whether the history
/// consists of single-object operations or of transactions (`scope`). For transactions, it also depends on what the file format
/// assumes (`conventions`).
pub(super) fn model_for_guarantee_name(
    name: &str,
    scope: OperationGranularity,
    conventions: &HistoryFormatAssumptions,
) -> Option<Model> {
    match scope {
        OperationGranularity::SingleObjectOperations => Model::from_name(name),
        OperationGranularity::Transactions => Model::from_guarantee_name(name, conventions),
    }
}

/// Pairs of equivalent consistency models, as (single-object model, transactional model). They are equivalent when each operation
/// counts as a transaction of its own, or when the whole database counts as one object.
const EQUIVALENT_MODEL_PAIRS: [(Model, Model); 2] =
    [(Model::Linearizable, Model::StrictSerializable), (Model::Sequential, Model::StrongSessionSerializable)];

/// The transactional model that is equivalent to a single-object model, or the reverse, if there is one. For example,
/// linearizability corresponds to strict serializability.
fn transactional_or_single_object_equivalent(model: Model) -> Option<Model> {
    EQUIVALENT_MODEL_PAIRS.iter().find_map(|(one, other)| match model {
        _ if model == *one => Some(*other),
        _ if model == *other => Some(*one),
        _ => None,
    })
}

/// Infers the status of every consistency model from the results of the ones that were checked. If a model holds, so does every
/// weaker one, and if it is violated, so is every stronger one.
struct ModelStatusInference {
    history_kind: OperationGranularity,
    /// The results of the models that were checked directly.
    checked_result_by_model: LiteMap<Model, CheckedModelResult>,
    statuses: ModelStatuses,
}

impl ModelStatusInference {
    fn from_direct_results(
        known: impl IntoIterator<Item = CheckedModelResult>,
        history_kind: OperationGranularity,
    ) -> Self {
        let mut checked_result_by_model: LiteMap<Model, CheckedModelResult> = LiteMap::default();
        for known in known {
            let is_better = |old: &CheckedModelResult| {
                old.standing == ModelStatus::Undecided && known.standing != ModelStatus::Undecided
            };
            if checked_result_by_model.get(&known.model).is_none_or(is_better) {
                checked_result_by_model.insert(known.model, known);
            }
        }
        let mut statuses = ModelStatuses::default();
        for known in checked_result_by_model.values() {
            let pair = [Some(known.model), transactional_or_single_object_equivalent(known.model)];
            for model in pair.into_iter().flatten() {
                match known.standing {
                    ModelStatus::Holds => statuses.held = statuses.held.union(model.all_implied_models()),
                    ModelStatus::Violated => {
                        statuses.broken =
                            statuses.broken.union(ModelSet::EMPTY.with(model).with_stronger_models());
                    }
                    ModelStatus::Undecided => {}
                }
            }
        }
        Self { history_kind, checked_result_by_model, statuses }
    }

    /// Returns the status of `model`, a sentence that explains it, and the counterexample if there is one.
    fn explain_status(&self, model: Model) -> (ModelStatus, String, Option<Arc<Counterexample>>) {
        let status = self.statuses.get(model);
        if let Some(known) = self.checked_result_by_model.get(&model).filter(|known| known.standing == status)
        {
            return (status, known.reason.clone(), known.evidence.clone());
        }
        let settled = match status {
            ModelStatus::Holds => self.closest_result_implying_status(model, ModelStatus::Holds, |other| {
                other.is_at_least_as_strong_as(model)
            }),
            ModelStatus::Violated => {
                self.closest_result_implying_status(model, ModelStatus::Violated, |other| {
                    model.is_at_least_as_strong_as(other)
                })
            }
            ModelStatus::Undecided => None,
        };
        if let Some((reason, known)) = settled {
            return (status, reason, known.evidence.clone());
        }
        (status, self.undecided_reason(model), None)
    }

    /// Finds the checked model whose result implies that `model` has `status`. If there are several, picks the one closest to
    /// `model` in strength. `decides_model(other)` says whether `other` having `status` implies that `model` has it too. Returns
    /// a sentence that explains the inference, and the checked model's result.
    fn closest_result_implying_status(
        &self,
        model: Model,
        status: ModelStatus,
        decides_model: impl Fn(Model) -> bool,
    ) -> Option<(String, &CheckedModelResult)> {
        let candidates = || self.checked_result_by_model.values().filter(|known| known.standing == status);
        let distance =
            |other: Model| other.all_implied_models().count().abs_diff(model.all_implied_models().count());
        let plain = |known: &&CheckedModelResult| decides_model(known.model);
        if let Some(known) = candidates().filter(plain).min_by_key(|known| distance(known.model)) {
            let name = known.model.name_in_prose();
            let reason = match status {
                ModelStatus::Holds => format!("Implied by {name}, which holds."),
                _ => format!("This model implies {name}, which is violated."),
            };
            return Some((reason, known));
        }
        let pair = |known: &&CheckedModelResult| {
            transactional_or_single_object_equivalent(known.model).is_some_and(&decides_model)
        };
        let known = candidates().filter(pair).min_by_key(|known| distance(known.model))?;
        let (name, other) = (
            known.model.name_in_prose(),
            transactional_or_single_object_equivalent(known.model)?.name_in_prose(),
        );
        let verb = if status == ModelStatus::Holds { "holds" } else { "is violated" };
        let reason = match self.history_kind {
            OperationGranularity::SingleObjectOperations => {
                format!(
                    "Each operation counts as its own transaction here, so {other} is equivalent to {name}, which \
                     {verb}."
                )
            }
            OperationGranularity::Transactions => {
                format!(
                    "Each transaction counts as one operation on the whole database here, so {other} is \
                     equivalent to {name}, which {verb}."
                )
            }
        };
        Some((reason, known))
    }

    fn undecided_reason(&self, model: Model) -> String {
        if let Some(known) = self.checked_result_by_model.get(&model) {
            return known.reason.clone();
        }
        let reason = match (self.history_kind, model.operation_granularity()) {
            (OperationGranularity::SingleObjectOperations, OperationGranularity::Transactions) => {
                "This model applies to multi-step transactions, but each operation in this history touches a \
                 single object."
            }
            (OperationGranularity::Transactions, OperationGranularity::SingleObjectOperations) => {
                "This model applies to single operations, but this history consists of transactions."
            }
            _ => "This model was not checked, and the other results do not decide it.",
        };
        reason.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(model: Model, standing: ModelStatus) -> CheckedModelResult {
        CheckedModelResult { model, standing, reason: "found".to_owned(), evidence: None }
    }

    #[test]
    fn no_results_leave_every_model_undecided() {
        let map = ModelStatusMap::new([], OperationGranularity::SingleObjectOperations);
        assert_eq!(map.nodes.len(), Model::ALL.len());
        assert!(
            map.nodes.iter().all(|node| node.standing == ModelStatus::Undecided && !node.reason.is_empty())
        );
        assert_eq!(map.strongest_satisfied(), []);
        assert_eq!(map.weakest_violated(), []);
    }

    #[test]
    fn a_model_that_holds_implies_the_weaker_ones() {
        let map = ModelStatusMap::new(
            [known(Model::Sequential, ModelStatus::Holds)],
            OperationGranularity::SingleObjectOperations,
        );
        for node in &map.nodes {
            let follows = Model::Sequential.is_at_least_as_strong_as(node.model)
                || Model::StrongSessionSerializable.is_at_least_as_strong_as(node.model);
            assert_eq!(node.standing == ModelStatus::Holds, follows, "{}", node.title);
        }
        assert_eq!(map.entry(Model::Pram).reason, "Implied by sequential consistency, which holds.");
        assert_eq!(
            map.entry(Model::Serializable).reason,
            "Each operation counts as its own transaction here, so strong session serializability is equivalent to \
             sequential consistency, which holds."
        );
        assert!(map.entry(Model::Sequential).judged);
    }

    #[test]
    fn a_violation_rules_out_the_stronger_models() {
        let broken = [
            known(Model::MonotonicReads, ModelStatus::Violated),
            known(Model::Causal, ModelStatus::Undecided),
        ];
        let map = ModelStatusMap::new(broken, OperationGranularity::SingleObjectOperations);
        let standing = |model| map.entry(model).standing;
        assert_eq!(standing(Model::Causal), ModelStatus::Violated);
        assert_eq!(map.entry(Model::Causal).reason, "This model implies monotonic reads, which is violated.");
        assert_eq!(standing(Model::StrictSerializable), ModelStatus::Violated);
        assert_eq!(standing(Model::StrongSessionSerializable), ModelStatus::Undecided);
        assert_eq!(standing(Model::ReadYourWrites), ModelStatus::Undecided);
        assert_eq!(map.weakest_violated(), [Model::MonotonicReads]);
    }

    #[test]
    fn every_model_has_a_title_and_definition() {
        let map = ModelStatusMap::new([], OperationGranularity::Transactions);
        for node in &map.nodes {
            assert!(node.words.ends_with('.') && node.words.contains(". "), "{}: {}", node.title, node.words);
            assert!(node.title.starts_with(char::is_uppercase), "{}", node.title);
        }
    }
}
