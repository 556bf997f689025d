//! Display names of models and guarantees, and descriptions of anomalies.

use super::anomalies::{Anomaly, CycleShape, ExtraOrderingEdges};
use super::models::Model;
use crate::english::capitalized;
use crate::names::Guarantee;

impl Model {
    /// The model's standard name, capitalised: `Strict serializability`.
    pub fn title(self) -> String {
        capitalized(self.name_in_prose().trim_end_matches(" semantics"))
    }

    /// The model's standard name as it appears inside a sentence.
    pub(crate) fn name_in_prose(self) -> String {
        let name = match self {
            Model::Linearizable => "linearizability",
            Model::Sequential => "sequential consistency",
            Model::Causal => "causal consistency",
            Model::WeakCausal => "weak causal consistency",
            Model::CausalCerone => "causal consistency (Cerone)",
            Model::StrongSessionCausal => "strong session causal consistency",
            Model::Prefix => "prefix consistency",
            Model::StrongSessionPrefix => "strong session prefix consistency",
            Model::Pram => "PRAM consistency",
            Model::Convergent => "eventual consistency",
            Model::Regular => "regular register semantics",
            Model::NoLostWrite => "durability",
            Model::OneCopySerializable => "one-copy serializability",
            other => return other.name().replace('-', " ").replace("serializable", "serializability"),
        };
        name.to_owned()
    }
}

impl Anomaly {
    /// The anomaly's common name and meaning, in one sentence.
    pub fn description(self) -> String {
        let (description, order) = match self {
            Anomaly::Graph(shape, order) => return cycle_description(shape, order),
            Anomaly::NoOrder(model) => {
                return format!("No order of the versions satisfies {}.", model.name_in_prose());
            }
            Anomaly::Vanished(order) => (
                "Observed transaction vanishes: a transaction saw one of another transaction's writes, but a \
                 later read missed another of those writes",
                order,
            ),
            Anomaly::Fractured(order) => (
                "Fractured read: a transaction saw some of another transaction's writes but missed others",
                order,
            ),
            Anomaly::NotCausal(order) => {
                ("Causality violation: a transaction missed a write that causally precedes it", order)
            }
            plain => return plain.described().1.to_owned(),
        };
        let with = if order == ExtraOrderingEdges::DataDependenciesOnly {
            ""
        } else {
            ", taking session order into account"
        };
        format!("{description}{with}.")
    }
}

fn cycle_description(shape: CycleShape, order: ExtraOrderingEdges) -> String {
    match (shape, order) {
        (CycleShape::GSingle | CycleShape::GSingleItem, ExtraOrderingEdges::RealTime) => {
            return "Stale read: a transaction missed a write that precedes it in real time.".to_owned();
        }
        (CycleShape::GSingle | CycleShape::GSingleItem, ExtraOrderingEdges::SessionOrder) => {
            return "Stale read: a transaction missed a write that precedes it in session order.".to_owned();
        }
        _ => {}
    }
    let with = match order {
        ExtraOrderingEdges::DataDependenciesOnly => "",
        ExtraOrderingEdges::SessionOrder => ", taking session order into account",
        ExtraOrderingEdges::RealTime => ", taking real-time order into account",
    };
    format!("{}{with}.", shape.described().1)
}

/// The name of a guarantee as it appears inside a sentence: "sequential consistency".
pub(crate) fn guarantee_name_in_prose(guarantee: Guarantee) -> String {
    match guarantee {
        Guarantee::NoLostOrStaleElement => "the guarantee that no element is lost or stale".to_owned(),
        Guarantee::CounterWithinBounds => "the guarantee that counter reads match the additions".to_owned(),
        Guarantee::BalanceConservation => "conservation of money".to_owned(),
        other => Model::from_name(other.name()).map_or_else(|| other.to_string(), Model::name_in_prose),
    }
}
