//! Detects circular information flow (G1c) in Kafka histories.

use std::sync::Arc;

use super::{KafkaChecker, MessageObservation, SendOrPollOperation};
use crate::english::{capitalized, join_as_prose_list};
use crate::isolation::{
    Anomaly, AnomalyProof, CycleShape, DependencyReason, EventPositionAndTimestamp, HistoryFormatAssumptions,
    IsolationCheck, KeyDataType, MicroOpInput as Mop, Model, RequestedModels, TransactionHistoryBuilder,
    TransactionInput,
};
use crate::names::Guarantee as G;
use crate::value::Value;

impl KafkaChecker<'_> {
    /// Looks for a cycle of operations in which each polled a message from the previous one or began after it
    /// completed. This is G1c for register transactions, with each message as a register that its send writes.
    pub(super) fn check_g1c_cycles(&mut self, steps: &[SendOrPollOperation]) {
        let mut builder =
            TransactionHistoryBuilder::new(KeyDataType::Registers, HistoryFormatAssumptions::jepsen());
        for SendOrPollOperation { op_index, sends, polls, .. } in steps {
            let operation = &self.history.operations()[*op_index as usize];
            let key = |occurrence: &MessageObservation| Value::Int(occurrence.message_index as i64);
            // The writer is known only if the message has exactly one possible sender.
            let of_others = |occurrence: &&MessageObservation| matches!(self.messages[occurrence.message_index].attempted_send_ops[..], [one] if one != *op_index);
            let sent = sends.iter().map(|occurrence| Mop::Write { key: key(occurrence), value: 1.into() });
            let polled = polls
                .iter()
                .filter(of_others)
                .map(|occurrence| Mop::Read { key: key(occurrence), seen: Some(1.into()) });
            let draft = TransactionInput {
                label: u64::from(*op_index),
                process: u64::from(*op_index),
                began: Some(EventPositionAndTimestamp::at_position(operation.invoked)),
                ended: operation.completed.map(EventPositionAndTimestamp::at_position),
                outcome: operation.outcome,
                steps: sent.chain(polled).collect(),
            };
            if builder.add(&draft).is_err() {
                return;
            }
        }
        let history = Arc::new(builder.finish());
        let report = IsolationCheck::run_to_completion(
            Arc::clone(&history),
            RequestedModels::One(Model::StrongReadCommitted),
            u64::MAX,
        );
        let cycle = report.findings.iter().find_map(|finding| match (finding.anomaly, &finding.proof) {
            (Anomaly::Graph(CycleShape::G1c, _), AnomalyProof::Cycle(links)) => Some(links),
            _ => None,
        });
        let Some(links) = cycle else { return };
        let op_index = |transaction: u32| history.get(transaction).label as u32;
        let why = |link: &crate::isolation::Dependency| {
            let (earlier, later) =
                (self.client_name(op_index(link.from)), self.client_name(op_index(link.to)));
            let message = match link.because {
                DependencyReason::Saw { version } => history.key_name(history.key_of_version(version)),
                _ => &Value::Nil,
            };
            match message {
                Value::Int(message) => {
                    let message = self.describe_message(MessageObservation {
                        message_index: *message as usize,
                        offset: None,
                    });
                    format!(
                        "{consumer} polled {message}, which {producer} sent.",
                        consumer = later,
                        producer = earlier
                    )
                }
                _ => format!("{later}'s operation began after {earlier}'s operation had completed."),
            }
        };
        let because: Vec<String> = links.iter().map(|link| capitalized(&why(link))).collect();
        let mut op_indexes: Vec<u32> = links.iter().map(|link| op_index(link.from)).collect();
        op_indexes.sort_unstable();
        self.report_anomaly(G::NoG1c, &op_indexes, |judge| {
            let mut names: Vec<String> =
                op_indexes.iter().map(|op_index| judge.client_name(*op_index)).collect();
            names.sort();
            names.dedup();
            format!("the operations of {} form a dependency cycle.", join_as_prose_list(&names))
        });
        if let Some(case) =
            self.report.anomalies.last_mut().filter(|case| case.violated_guarantee == G::NoG1c)
        {
            case.dependency_explanations = because;
        }
    }
}
