//! The hierarchy of consistency models: which implies which, which anomalies each forbids, and the resulting status
//! of every model for a history.
//!
//! Everything here is tables and their transitive closures. A test recomputes the weakest models that each anomaly
//! rules out. [`diagram`] lays the models out for drawing, and `descriptions` gives their display names and descriptions.

pub(crate) mod anomalies;
mod descriptions;
pub(crate) mod diagram;
pub(crate) mod models;

use serde::{Deserialize, Serialize};

pub use anomalies::{Anomaly, CycleShape, ExtraOrderingEdges};
pub(crate) use descriptions::guarantee_name_in_prose;
pub use diagram::{ImplicationEdge, ModelHierarchyDiagram, PositionedModel};
pub use models::{Model, OperationGranularity, PartitionAvailability};

use super::history::{HistoryFormatAssumptions, LevelsRequiringSessionOrder};

/// A set of models.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ModelSet(u64);

impl ModelSet {
    /// The empty set.
    pub const EMPTY: ModelSet = ModelSet(0);

    /// Whether the set contains `model`.
    pub fn contains(self, model: Model) -> bool {
        self.0 & (1 << model.index()) != 0
    }

    /// Returns the set with `model` added.
    #[must_use]
    pub fn with(self, model: Model) -> ModelSet {
        ModelSet(self.0 | 1 << model.index())
    }

    /// Returns the union with `other`.
    #[must_use]
    pub fn union(self, other: ModelSet) -> ModelSet {
        ModelSet(self.0 | other.0)
    }

    /// The number of models in the set.
    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// The models, in the order of [`Model::ALL`].
    pub fn iter(self) -> impl Iterator<Item = Model> {
        Model::ALL.into_iter().filter(move |model| self.contains(*model))
    }

    /// The models in the set and all that imply one of them.
    pub fn with_stronger_models(self) -> ModelSet {
        Model::ALL.into_iter().filter(|model| model.all_implied_models().0 & self.0 != 0).collect()
    }

    /// The models in the set that imply no other member.
    pub fn weakest_models(self) -> ModelSet {
        let implies_another =
            |model: Model| self.iter().any(|other| other != model && model.is_at_least_as_strong_as(other));
        self.iter().filter(|model| !implies_another(*model)).collect()
    }

    /// The models in the set that no other member implies.
    pub fn strongest_models(self) -> ModelSet {
        let is_implied =
            |model: Model| self.iter().any(|other| other != model && other.is_at_least_as_strong_as(model));
        self.iter().filter(|model| !is_implied(*model)).collect()
    }
}

impl FromIterator<Model> for ModelSet {
    fn from_iter<T: IntoIterator<Item = Model>>(models: T) -> Self {
        models.into_iter().fold(ModelSet::EMPTY, ModelSet::with)
    }
}

impl Model {
    /// This model and every model that it implies, directly or transitively.
    pub fn all_implied_models(self) -> ModelSet {
        let mut reached = ModelSet::EMPTY.with(self);
        let mut open = vec![self];
        while let Some(model) = open.pop() {
            for implied in model.directly_implied_models() {
                if !reached.contains(*implied) {
                    reached = reached.with(*implied);
                    open.push(*implied);
                }
            }
        }
        reached
    }

    /// Whether this model implies or equals `other`.
    pub fn is_at_least_as_strong_as(self, other: Model) -> bool {
        self.all_implied_models().contains(other)
    }

    /// Looks up a model by a name such as `serializable`, read the way the history's format means it, or returns `None` if the
    /// name is unknown. If the format requires session order at every level, the result is the strong session variant where there
    /// is one. `causal` always means strong session causal consistency.
    pub fn from_guarantee_name(name: &str, conventions: &HistoryFormatAssumptions) -> Option<Model> {
        let model = Model::from_name(name)?;
        if model == Model::Causal {
            return Some(Model::StrongSessionCausal);
        }
        if conventions.sessions == LevelsRequiringSessionOrder::OnlyStrongSessionLevels {
            return Some(model);
        }
        Some(match model {
            Model::ReadUncommitted => Model::StrongSessionReadUncommitted,
            // What Biswas and Enea call read committed is monotonic atomic view with session order.
            Model::ReadCommitted | Model::MonotonicAtomicView => Model::StrongSessionMonotonicAtomicView,
            Model::ReadAtomic => Model::StrongSessionReadAtomic,
            Model::CausalCerone => Model::StrongSessionCausal,
            Model::Prefix => Model::StrongSessionPrefix,
            Model::ParallelSnapshotIsolation => Model::StrongSessionParallelSnapshotIsolation,
            Model::SnapshotIsolation => Model::StrongSessionSnapshotIsolation,
            Model::Serializable => Model::StrongSessionSerializable,
            other => other,
        })
    }
}

impl Anomaly {
    /// This anomaly and every anomaly that it implies, directly or transitively, without duplicates.
    pub fn all_implied_anomalies(self) -> Vec<Anomaly> {
        let mut reached = vec![self];
        let mut seen = 0;
        while let Some(anomaly) = reached.get(seen) {
            for implied in anomaly.directly_implied_anomalies() {
                if !reached.contains(&implied) {
                    reached.push(implied);
                }
            }
            seen += 1;
        }
        reached
    }

    /// The models that a history with this anomaly violates.
    pub fn ruled_out_models(self) -> ModelSet {
        models_ruled_out_by(self, |model, anomaly| {
            model.anomalies_forbidden_by_elle().contains(&anomaly)
                || model.forbidden_anomalies_elle_omits().contains(&anomaly)
                || anomaly == Anomaly::NoOrder(model)
        })
    }

    /// The subset of Elle's 36 models that this anomaly rules out according to Elle's table alone.
    pub fn models_ruled_out_per_elle(self) -> ModelSet {
        models_ruled_out_by(self, |model, anomaly| {
            model.anomalies_forbidden_by_elle().contains(&anomaly) || anomaly == Anomaly::NoOrder(model)
        })
        .iter()
        .filter(|model| model.is_defined_by_elle())
        .collect()
    }
}

fn models_ruled_out_by(anomaly: Anomaly, forbids: impl Fn(Model, Anomaly) -> bool) -> ModelSet {
    let shown = anomaly.all_implied_anomalies();
    let directly = |model: &Model| shown.iter().any(|anomaly| forbids(*model, *anomaly));
    let broken: ModelSet = Model::ALL.into_iter().filter(directly).collect();
    broken.with_stronger_models()
}

/// The status of a model for a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ModelStatus {
    /// The history satisfies the model.
    Holds,
    /// The history violates the model.
    #[serde(rename = "broken")]
    Violated,
    /// The model is undecided, so far or permanently.
    #[serde(rename = "not-decided")]
    Undecided,
}

/// The status of every model.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ModelStatuses {
    /// The models that are known to hold.
    pub held: ModelSet,
    /// The models that are known to be violated.
    pub broken: ModelSet,
}

impl ModelStatuses {
    /// Derives the statuses from the anomalies found and the models known to hold.
    pub fn from_results(
        anomalies: impl IntoIterator<Item = Anomaly>,
        satisfied: impl IntoIterator<Item = Model>,
    ) -> Self {
        let mut statuses = Self::default();
        for anomaly in anomalies {
            statuses.broken = statuses.broken.union(anomaly.ruled_out_models());
        }
        for model in satisfied {
            statuses.held = statuses.held.union(model.all_implied_models());
        }
        statuses
    }

    /// The status of one model.
    pub fn get(&self, model: Model) -> ModelStatus {
        if self.broken.contains(model) {
            ModelStatus::Violated
        } else if self.held.contains(model) {
            ModelStatus::Holds
        } else {
            ModelStatus::Undecided
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table from PAPERS, section 10: each anomaly, how many of the 36 models it rules out, and the weakest of
    /// those.
    const TABLE: &str = "
        G0 25 read-uncommitted
        cyclic-versions 25 read-uncommitted
        duplicate-elements 25 read-uncommitted
        G1a 22 read-committed
        G1b 22 read-committed
        G1c 22 read-committed
        dirty-update 22 read-committed
        incompatible-order 22 read-committed
        future-read 22 read-committed
        internal 11 read-atomic
        lost-update 13 cursor-stability update-atomic
        G-cursor 11 cursor-stability
        G-monotonic 10 monotonic-view
        G-MSR 7 monotonic-snapshot-read
        G-single 9 consistent-view
        G-single-item 10 consistent-view repeatable-read
        G-SIb 8 forward-consistent-view
        G-update 4 update-serializable
        G-SI 6 snapshot-isolation
        G-nonadjacent 6 snapshot-isolation
        G-nonadjacent-item 7 repeatable-read snapshot-isolation
        G2-item 4 repeatable-read
        G2 3 serializable
        write-skew 3 serializable
        predicate-read-miss 3 serializable
        G0-process 8 strong-session-read-uncommitted
        G1c-process 6 strong-session-read-committed
        G-single-process 4 strong-session-snapshot-isolation
        G-nonadjacent-process 4 strong-session-snapshot-isolation
        G2-process 2 strong-session-serializable
        G2-item-process 2 strong-session-serializable
        G0-realtime 4 strong-read-uncommitted
        G1c-realtime 3 strong-read-committed
        G-single-realtime 2 strong-snapshot-isolation
        G-nonadjacent-realtime 2 strong-snapshot-isolation
        G2-realtime 1 strict-serializable
        G2-item-realtime 1 strict-serializable";

    #[test]
    fn the_weakest_models_ruled_out_are_those_of_the_table() {
        for line in TABLE.lines().filter(|line| !line.trim().is_empty()) {
            let mut words = line.split_whitespace();
            let anomaly = Anomaly::from_name(words.next().unwrap()).unwrap();
            let count: u32 = words.next().unwrap().parse().unwrap();
            let broken = anomaly.models_ruled_out_per_elle();
            let mut weakest: Vec<&str> = broken.weakest_models().iter().map(Model::name).collect();
            weakest.sort_unstable();
            assert_eq!((broken.count(), weakest), (count, words.collect()), "{anomaly}");
        }
    }

    #[test]
    fn our_table_extends_elles() {
        for anomaly in Anomaly::all() {
            for model in anomaly.models_ruled_out_per_elle().iter() {
                assert!(anomaly.ruled_out_models().contains(model), "{anomaly} {}", model.name());
            }
        }
        assert!(Anomaly::UnwrittenRead.ruled_out_models().contains(Model::ReadCommitted));
        let fractured = Anomaly::Fractured(ExtraOrderingEdges::SessionOrder).ruled_out_models();
        assert!(fractured.contains(Model::StrongSessionReadAtomic));
        assert!(!fractured.contains(Model::ReadAtomic));
        assert!(fractured.contains(Model::StrongSessionSnapshotIsolation));
    }

    #[test]
    fn names_round_trip() {
        for (number, model) in Model::ALL.into_iter().enumerate() {
            assert_eq!(model.index() as usize, number);
            assert_eq!(Model::from_name(model.name()), Some(model));
            if let Some(short) = model.short_name() {
                assert_eq!(Model::from_name(short), Some(model));
            }
        }
        for anomaly in Anomaly::all() {
            assert_eq!(Anomaly::from_name(&anomaly.name()), Some(anomaly));
        }
        assert_eq!(Model::ALL.into_iter().filter(|model| model.is_defined_by_elle()).count(), 36);
    }

    #[test]
    fn implication_is_acyclic() {
        for model in Model::ALL {
            for implied in model.directly_implied_models() {
                assert!(!implied.is_at_least_as_strong_as(model), "{} and {}", model.name(), implied.name());
            }
        }
    }

    #[test]
    fn nothing_is_more_available_than_what_it_implies() {
        let rank = |model: Model| match model.availability_under_partition() {
            PartitionAvailability::Unavailable => Some(0),
            PartitionAvailability::StickyAvailable => Some(1),
            PartitionAvailability::TotallyAvailable => Some(2),
            PartitionAvailability::NotStatedInLiterature => None,
        };
        for model in Model::ALL {
            for implied in model.all_implied_models().iter() {
                match (rank(model), rank(implied)) {
                    (Some(own), Some(other)) => {
                        assert!(own <= other, "{} and {}", model.name(), implied.name());
                    }
                    (None, Some(0)) => panic!("{} implies {}", model.name(), implied.name()),
                    _ => {}
                }
            }
        }
        // The sources classify none of these directly.
        for name in ["consistent-view", "update-atomic", "strong-snapshot-isolation", "session-serializable"]
        {
            assert_eq!(
                Model::from_name(name).unwrap().availability_under_partition(),
                PartitionAvailability::Unavailable,
                "{name}"
            );
        }
        assert_eq!(
            Model::StrongReadCommitted.availability_under_partition(),
            PartitionAvailability::NotStatedInLiterature
        );
    }

    #[test]
    fn a_guarantee_keeps_sessions_where_the_format_does() {
        let promised = |name, conventions| Model::from_guarantee_name(name, &conventions).map(Model::name);
        assert_eq!(promised("serializable", HistoryFormatAssumptions::jepsen()), Some("serializable"));
        assert_eq!(
            promised("serializable", HistoryFormatAssumptions::for_plume_format()),
            Some("strong-session-serializable")
        );
        assert_eq!(promised("causal", HistoryFormatAssumptions::jepsen()), Some("strong-session-causal"));
        assert_eq!(
            promised("read-committed", HistoryFormatAssumptions::for_awdit_format()),
            Some("strong-session-monotonic-atomic-view")
        );
        assert_eq!(promised("PL-2+", HistoryFormatAssumptions::for_awdit_format()), Some("consistent-view"));
        assert_eq!(promised("eventual", HistoryFormatAssumptions::for_awdit_format()), None);
    }
}
