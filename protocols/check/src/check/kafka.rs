//! The job for Kafka histories. [`crate::kafka`] checks all their guarantees in one go.

use crate::history::Outcome;
use crate::kafka::{KafkaAnomaly, KafkaReport, check_kafka_history};
use crate::names::Guarantee;
use crate::read::{HistoryContents, ImportedHistory};

use super::{CheckJob, Counterexample, CounterexampleOperation, GuaranteeResult, GuaranteeWitness};

/// The job that checks a Kafka history.
pub(super) struct KafkaHistoryCheckJob {
    pub(super) requested_guarantees: Vec<Guarantee>,
    pub(super) report: Option<KafkaReport>,
}

impl CheckJob for KafkaHistoryCheckJob {
    fn advance(&mut self, imported: &ImportedHistory, _steps: u64) -> bool {
        if let HistoryContents::Objects(history) = &imported.subject {
            self.report = Some(check_kafka_history(history, &imported.origins, &|lane| {
                super::client_name(imported, lane)
            }));
        }
        true
    }

    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        let Some(found) = &self.report else { return Vec::new() };
        let concerns_sends = |guarantee: Guarantee| {
            matches!(
                guarantee,
                Guarantee::NoDuplicateMessage
                    | Guarantee::NoInconsistentOffsets
                    | Guarantee::NoNonmonotonicSend
                    | Guarantee::NoInternalNonmonotonicSend
            )
        };
        let claim = |guarantee: &Guarantee| {
            let case = found.anomalies.iter().find(|case| case.violated_guarantee == *guarantee);
            if case.is_none() && !found.has_polled_message && !concerns_sends(*guarantee) {
                return GuaranteeResult::undecided_because(
                    *guarantee,
                    "no poll returned a message, so there is nothing to check",
                );
            }
            match case {
                Some(case) => GuaranteeResult::violated(*guarantee, anomaly_counterexample(imported, case)),
                None if *guarantee == Guarantee::NoUnpolledMessage && found.unpolled_message_count > 0 => {
                    let reason = match found.unpolled_message_count {
                        1 => "1 acknowledged message was never returned, but no consumer polled its log \
                            afterwards; end the test by polling every log"
                            .to_owned(),
                        more => format!(
                            "{more} acknowledged messages were never returned, but no consumer polled their logs \
                             afterwards; end the test by polling every log"
                        ),
                    };
                    GuaranteeResult::undecided_because(*guarantee, reason)
                }
                None if !found.has_any_message_offset => {
                    GuaranteeResult::undecided_because(*guarantee, "the history does not record any offsets")
                }
                None => GuaranteeResult::satisfied_with_witness(
                    *guarantee,
                    GuaranteeWitness::from_description("No response violates this guarantee."),
                ),
            }
        };
        self.requested_guarantees.iter().map(claim).collect()
    }
}

fn anomaly_counterexample(imported: &ImportedHistory, case: &KafkaAnomaly) -> Counterexample {
    let mut because = case.dependency_explanations.clone();
    if case.occurrence_count > 1 {
        because.push(format!("This is the first of {} such anomalies.", case.occurrence_count));
    }
    let operations = case.op_indexes.iter().map(|op_index| proof_operation(imported, *op_index)).collect();
    Counterexample { sentence: case.description.clone(), operations, because }
}

/// Describes an operation of a proof. What an aborted transaction polled is evidence too, so its label includes that.
fn proof_operation(imported: &ImportedHistory, op_index: u32) -> CounterexampleOperation {
    let mut shown = CounterexampleOperation::from_history_index(imported, op_index);
    if let HistoryContents::Objects(history) = &imported.subject
        && let operation = &history.operations()[op_index as usize]
        && operation.outcome == Outcome::Failed
        && operation.output != operation.input
        && let Some(output) = operation.output.first()
    {
        shown.label += &format!(": {output}");
    }
    shown
}
