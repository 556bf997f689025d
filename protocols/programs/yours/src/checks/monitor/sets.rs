//! Checks the reads of a set.

use super::{CompletedRequest, Monitor, to_json_text, truncate_for_violation_message};
use crate::checks::invariants::Invariant;
use serde_json::Value as Json;
use sim::prelude::*;

/// An element in a set workload. Integers are stored directly instead of as JSON text, because checking one read compares
/// hundreds of them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SetElement {
    Integer(i64),
    Other(Arc<str>),
}

impl SetElement {
    pub fn from_json(value: &Json) -> Self {
        value.as_i64().map_or_else(|| SetElement::Other(to_json_text(value)), SetElement::Integer)
    }

    fn to_plain_text(&self) -> String {
        match self {
            SetElement::Integer(number) => number.to_string(),
            SetElement::Other(text) => {
                serde_json::from_str::<String>(text).unwrap_or_else(|_| text.to_string())
            }
        }
    }
}

impl std::fmt::Display for SetElement {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            SetElement::Integer(number) => number.fmt(f),
            SetElement::Other(text) => truncate_for_violation_message(text).fmt(f),
        }
    }
}

/// The requests to add one element to a set.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SetAdd {
    /// How many have not definitely failed.
    pub unrefused_count: u32,
    pub acknowledged_at: Option<Time>,
}

impl Monitor {
    pub(super) fn check_returned_set_elements(
        &self,
        completed: CompletedRequest,
        returned: &[Json],
        report: &mut MonitorReport,
    ) {
        let CompletedRequest { client, node, sent_at, .. } = completed;
        let mut returned: Vec<SetElement> = returned.iter().map(SetElement::from_json).collect();
        returned.sort_unstable();

        // The client has already rejected a response that repeats an integer.
        if let Some([twice, _]) = returned.array_windows().find(|[first, second]| first == second) {
            let sentence = format!("{node}'s response to {client}'s read contains {twice} more than once");
            report.violation(Invariant::ValidResponses, sentence);
            report.concerns(&(twice.to_plain_text(), client, node));
        }

        // After a fault, the network may have delivered a refused request again.
        let is_refused = |(value, add): &(&SetElement, &SetAdd)| {
            add.unrefused_count == 0 && returned.binary_search(value).is_ok()
        };
        if self.health.healthy_since() == Some(Time::ZERO)
            && let Some((value, _)) = self.set_adds.iter().find(is_refused)
        {
            let sentence = format!(
                "{node} returned the value {value} to {client}, but the request that added it failed"
            );
            report.violation(Invariant::NoFabricatedValues, sentence);
            report.concerns(&(value.to_plain_text(), client, node));
        }

        if returned.iter().eq(self.set_adds.keys()) {
            return;
        }
        if let Some(other) = returned.iter().find(|value| !self.set_adds.contains_key(*value)) {
            let sentence =
                format!("{node} returned the value {other} to {client}, but no client ever added that value");
            report.violation(Invariant::NoFabricatedValues, sentence);
            report.concerns(&(other.to_plain_text(), client, node));
        }
        let convergence = self.convergence(client);
        let lost = self.set_adds.iter().find(|(value, add)| {
            add.acknowledged_at.is_some_and(|at| convergence.must_see(at, sent_at))
                && returned.binary_search(value).is_err()
        });
        if let Some((value, _)) = lost {
            let sentence = format!(
                "the value {value} was acknowledged, but it is missing from {node}'s response to {client}'s read"
            );
            convergence.report_miss(Invariant::NoLostValues, sentence, report);
            report.concerns(&(value.to_plain_text(), client, node));
        }
    }
}
