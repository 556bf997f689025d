//! Checks transactions against the consistency models that have no [`Guarantee`] of their own, such as cursor stability.

use std::sync::atomic::AtomicBool;

use check::check::model_map::ModelStatus;
use check::check::{HistoryCheck, HistoryCheckOptions, TRANSACTION_GUARANTEES};
use check::isolation::lattice::Model;
use check::names::{DataModelName, Guarantee};

use crate::findings::MisbehaviourFinding;
use crate::report::FinishedRun;
use crate::verdict::{ModelVerdict, run_checker_until_time_limit};

/// Returns the guarantee to put in [`RunConfig::levels`](crate::RunConfig::levels) in order to check `model`, or `None` if no
/// guarantee corresponds to it. A transaction counts as a single operation on the whole database, so linearizability maps to
/// strict serializability.
pub fn guarantee_for_model(model: Model) -> Option<Guarantee> {
    match model {
        Model::Linearizable => Some(Guarantee::StrictSerializable),
        Model::Sequential => Some(Guarantee::StrongSessionSerializable),
        _ => TRANSACTION_GUARANTEES.into_iter().find(|guarantee| guarantee.name() == model.name()),
    }
}

impl FinishedRun {
    /// Checks a transactional history against those `models` for which [`guarantee_for_model`] returns `None`. The results are
    /// appended to `model_verdicts`. A violated model is also added to the report's findings, and an undecided one to its reasons
    /// for an undecided verdict.
    pub fn check_models_lacking_equivalent_guarantee(&mut self, models: &[Model], interrupted: &AtomicBool) {
        let models: Vec<Model> =
            models.iter().copied().filter(|model| guarantee_for_model(*model).is_none()).collect();
        let data_model = self.report.workload.checker_model_name().parse::<DataModelName>();
        if models.is_empty() || !data_model.is_ok_and(|model| model.is_transactional()) {
            return;
        }
        // If the history cannot be checked, the report already says so.
        let Ok(history) = self.parse_history() else { return };
        let request = HistoryCheckOptions {
            guarantees: TRANSACTION_GUARANTEES.to_vec(),
            ..HistoryCheckOptions::default()
        };
        let Ok(mut checker) = HistoryCheck::new(history, &request) else { return };
        run_checker_until_time_limit(&mut checker, interrupted);
        let statuses = checker.consistency_model_statuses();
        for model in models {
            let entry = statuses.entry(model);
            let is_satisfied = match entry.standing {
                ModelStatus::Holds => Some(true),
                ModelStatus::Violated => Some(false),
                ModelStatus::Undecided => None,
            };
            if is_satisfied.is_none() {
                self.report.open.push(format!("{} could not be decided. {}", model.name(), entry.reason));
            } else if is_satisfied == Some(false) {
                let proof = entry.evidence.iter().flat_map(|proof| {
                    let operations = proof.operations.iter().map(|operation| {
                        let name = operation.name.as_deref().unwrap_or(&operation.client);
                        format!(
                            "{name} on {}: {}",
                            self.node_that_received(operation).unwrap_or("a node"),
                            operation.label
                        )
                    });
                    [proof.sentence.clone()]
                        .into_iter()
                        .chain(operations)
                        .chain(proof.because.iter().cloned())
                });
                let line = Some(proof.collect::<Vec<_>>().join("\n"));
                self.report.findings.push(MisbehaviourFinding {
                    kind: "model",
                    node: None,
                    at: self.report.seconds,
                    sentence: format!("the history violates {}", model.name()),
                    line,
                    times: 1,
                });
            }
            self.model_verdicts.push(ModelVerdict { model, is_satisfied, reason: entry.reason.clone() });
        }
    }
}
