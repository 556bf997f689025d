//! Checks Kafka-style logs: producers append messages, each message gets an offset, and consumers poll them in order.
//!
//! The anomalies and their names are those of Jepsen's checker (`jepsen.tests.kafka`). Each guarantee is named after
//! the anomaly that violates it.
//!
//! | anomaly | meaning |
//! |-|-|
//! | lost-write | an acknowledged message was never polled, although a later one was |
//! | unseen | an acknowledged message was never polled, although its log was polled afterwards |
//! | duplicate | a message that was sent once appears at several offsets |
//! | inconsistent-offsets | different messages appear at one offset |
//! | G1a | a polled message was never sent, or its send failed |
//! | G1c | a cycle of operations, each of which polled from the previous one or began after it completed |
//! | precommitted-read | a transaction polled its own message |
//! | poll-skip, nonmonotonic-poll | a consumer's next poll skips messages or moves backwards |
//! | int-poll-skip, int-nonmonotonic-poll | the same within one operation |
//! | nonmonotonic-send, int-nonmonotonic-send | a producer's offsets did not increase, across or within operations |
//!
//! As in Jepsen, the writes of transactions may interleave (G0, int-send-skip), and a consumer's position may change
//! when logs are reassigned. If consumers subscribe, the broker may reassign logs at any time: see [`applicable_guarantees`].
//!
//! A poll counts for a log if its request or response names the log, or if it is marked as final. If no consumer
//! polled a log after a message was acknowledged, the history says nothing about that message, and `no-unseen` is
//! undecided.
//!
//! Offsets may have gaps, so only the order of the known ones matters. A poll reveals a log's contents whether or not
//! its transaction committed. A send does so only if it is known to have taken effect.

mod cycles;
mod parse;
mod session_order;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(crate) use parse::{KAFKA_FUNCTION_NAMES, is_kafka_history, is_kafka_micro_op, validate_operation};
use parse::{KafkaOperation, LogEntry, logs_named_in_poll, parse_kafka_operation};

use crate::english::join_as_prose_list;
use crate::history::{History, Operation, Outcome};
use crate::names::Guarantee as G;
use crate::read::origin::OperationFileMetadata;
use crate::value::Value;

/// Returns the guarantees to check on a Kafka history. Unless `include_optional` is set, it omits those that Jepsen would not
/// check.
///
/// If any consumer subscribes, its position may change between polls, so successive polls may skip messages or go backwards. If
/// any operation has its own key, messages need not all be polled.
pub(crate) fn applicable_guarantees(history: &History, include_optional: bool) -> Vec<G> {
    let any = |is: &dyn Fn(&Operation) -> bool| !include_optional && history.operations().iter().any(is);
    let (subscribes, singly) = (any(&|one| one.function == "subscribe"), any(&|one| one.key.is_some()));
    let moves = |one: &G| {
        subscribes && matches!(one, G::NoPollSkip | G::NoNonmonotonicPoll)
            || singly && *one == G::NoUnpolledMessage
    };
    let of_logs = |one: &G| {
        *one == G::NoLostWrite || (G::NoUnpolledMessage..=G::NoInternalNonmonotonicSend).contains(one)
    };
    G::ALL.iter().copied().filter(of_logs).filter(|one| !moves(one)).collect()
}

/// The first instance of one kind of Kafka anomaly, with a count of all its instances.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct KafkaAnomaly {
    /// The guarantee that it violates.
    pub violated_guarantee: G,
    /// A one-sentence description.
    pub description: String,
    /// The indexes of the operations involved.
    pub op_indexes: Vec<u32>,
    /// One sentence for each dependency between the operations involved. It is empty unless the anomaly is a cycle (G1c).
    pub dependency_explanations: Vec<String>,
    /// How many times this kind of anomaly occurred.
    pub occurrence_count: u64,
}

/// The result of checking a Kafka history.
#[derive(Clone, Debug, Default)]
pub(crate) struct KafkaReport {
    /// The first instance of each kind of anomaly.
    pub anomalies: Vec<KafkaAnomaly>,
    /// Whether any poll returned a message.
    pub has_polled_message: bool,
    /// Whether the history gives the offset of at least one message.
    pub has_any_message_offset: bool,
    /// How many acknowledged messages no poll returned, because nobody polled their log afterwards.
    pub unpolled_message_count: u64,
}

/// Everything known about one message of one log.
struct LogMessage {
    log_index: usize,
    value: Value,
    /// The history indexes of the operations that tried to send this message, whatever their outcome.
    attempted_send_ops: Vec<u32>,
    /// The history index of the first operation that is known to have sent this message.
    first_definite_send_op: Option<u32>,
    /// The log offsets at which this message appeared, each with the history index of the first operation that reported it there.
    offsets: BTreeMap<i64, u32>,
    /// The history index of the first successful operation that polled this message.
    first_poll_op: Option<u32>,
}

/// A message as one operation reported it, with its offset if known.
#[derive(Clone, Copy)]
struct MessageObservation {
    message_index: usize,
    offset: Option<i64>,
}

/// An offset that a consumer reached, with the history indexes of its poll and of an operation that shows the offset.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct PolledOffset {
    offset: i64,
    poll: u32,
    witness: u32,
}

/// An operation that sends or polls.
struct SendOrPollOperation {
    op_index: u32,
    sends: Vec<MessageObservation>,
    polls: Vec<MessageObservation>,
    rebalanced_logs: Vec<usize>,
    requested_start_offsets: Vec<(usize, i64)>,
}

struct KafkaChecker<'a> {
    history: &'a History,
    lane_display_name: &'a dyn Fn(u32) -> String,
    log_names: Vec<Arc<str>>,
    log_index_by_name: BTreeMap<Arc<str>, usize>,
    messages: Vec<LogMessage>,
    message_index_by_value: BTreeMap<(usize, Value), usize>,
    /// For each log, the messages at each offset.
    messages_by_log_and_offset: Vec<BTreeMap<i64, Vec<usize>>>,
    /// For each log, its known offsets in order.
    known_offsets_by_log: Vec<Vec<i64>>,
    /// For each log name, the history index of the most recently invoked successful poll that names that log.
    last_poll_op_by_log: BTreeMap<Arc<str>, u32>,
    /// The history index of the last successful poll that is marked `:final? true`. Such a poll is treated as having polled every
    /// log.
    final_poll_op_index: Option<u32>,
    /// For each send whose outcome is unknown but that took effect, the poll that shows this. Both are history indexes.
    confirming_polls: BTreeMap<u32, u32>,
    report: KafkaReport,
}

/// Checks a Kafka history. `lane_display_name` gives the display name of the client on a lane.
pub(crate) fn check_kafka_history(
    history: &History,
    origins: &[OperationFileMetadata],
    lane_display_name: &dyn Fn(u32) -> String,
) -> KafkaReport {
    let mut checker = KafkaChecker {
        history,
        lane_display_name,
        log_names: Vec::new(),
        log_index_by_name: BTreeMap::new(),
        messages: Vec::new(),
        message_index_by_value: BTreeMap::new(),
        messages_by_log_and_offset: Vec::new(),
        known_offsets_by_log: Vec::new(),
        last_poll_op_by_log: BTreeMap::new(),
        final_poll_op_index: None,
        confirming_polls: BTreeMap::new(),
        report: KafkaReport::default(),
    };
    let mut steps = Vec::new();
    let mut clients: BTreeMap<u64, Vec<KafkaSessionAction>> = BTreeMap::new();
    for (op_index, operation) in (0..).zip(history.operations()) {
        let turn = match parse_kafka_operation(operation) {
            Some(KafkaOperation::SendsAndPolls {
                sends,
                polls,
                requested_start_offsets,
                rebalanced_logs,
            }) => {
                let sends: Vec<MessageObservation> =
                    sends.into_iter().map(|entry| checker.intern_entry(entry)).collect();
                let polls: Vec<MessageObservation> =
                    polls.into_iter().map(|entry| checker.intern_entry(entry)).collect();
                for sent in &sends {
                    checker.messages[sent.message_index].attempted_send_ops.push(op_index);
                }
                for polled in polls.iter().filter(|_| operation.outcome == Outcome::Ok) {
                    checker.messages[polled.message_index].first_poll_op.get_or_insert(op_index);
                }
                if operation.outcome == Outcome::Ok {
                    checker
                        .last_poll_op_by_log
                        .extend(logs_named_in_poll(operation).into_iter().map(|log| (log, op_index)));
                    if operation.function == "poll"
                        && origins
                            .get(op_index as usize)
                            .is_some_and(OperationFileMetadata::ran_after_faults_healed)
                    {
                        checker.final_poll_op_index = Some(op_index);
                    }
                }
                let rebalanced_logs =
                    rebalanced_logs.into_iter().map(|log| checker.intern_log(log)).collect();
                let requested_start_offsets = requested_start_offsets
                    .into_iter()
                    .map(|(log, offset)| (checker.intern_log(log), offset))
                    .collect();
                steps.push(SendOrPollOperation {
                    op_index,
                    sends,
                    polls,
                    rebalanced_logs,
                    requested_start_offsets,
                });
                KafkaSessionAction::SendOrPollAtIndex(steps.len() - 1)
            }
            Some(KafkaOperation::AssignLogs { newly_assigned_logs, from_beginning })
                if operation.outcome != Outcome::Failed =>
            {
                let kept = newly_assigned_logs
                    .into_iter()
                    .filter(|_| !from_beginning)
                    .map(|log| checker.intern_log(log));
                KafkaSessionAction::AssignLogs(kept.collect())
            }
            _ => continue,
        };
        clients.entry(operation.process).or_default().push(turn);
    }
    checker.record_observed_offsets(&mut steps);
    checker.check_session_independent_anomalies(&steps);
    steps.iter().for_each(|step| checker.check_order_within_operation(step));
    clients.values().for_each(|turns| checker.check_client_session_order(&steps, turns));
    checker.check_g1c_cycles(&steps);
    checker.report
}

/// One action in a client's session.
enum KafkaSessionAction {
    SendOrPollAtIndex(usize),
    /// The client was assigned a new set of logs. Holds the indexes of the logs in which it keeps its position; in all others the
    /// position is forgotten.
    AssignLogs(BTreeSet<usize>),
}

impl KafkaChecker<'_> {
    fn intern_log(&mut self, name: Arc<str>) -> usize {
        let new = self.log_names.len();
        let log = *self.log_index_by_name.entry(Arc::clone(&name)).or_insert(new);
        if log == new {
            self.log_names.push(name);
            self.messages_by_log_and_offset.push(BTreeMap::new());
        }
        log
    }

    fn intern_entry(
        &mut self,
        LogEntry { log_name: log_index, offset, message: value }: LogEntry,
    ) -> MessageObservation {
        let log_index = self.intern_log(log_index);
        let new = self.messages.len();
        let message_index = *self.message_index_by_value.entry((log_index, value.clone())).or_insert(new);
        if message_index == new {
            let (attempted_send_ops, offsets) = Default::default();
            self.messages.push(LogMessage {
                log_index,
                value,
                attempted_send_ops,
                first_definite_send_op: None,
                offsets,
                first_poll_op: None,
            });
        }
        MessageObservation { message_index, offset }
    }

    /// Records the offsets at which the send and poll operations in `steps` reported each message. It first clears an operation's
    /// `sends` unless they definitely took effect.
    fn record_observed_offsets(&mut self, steps: &mut [SendOrPollOperation]) {
        for step in steps {
            let poll = step.sends.iter().find_map(|sent| self.messages[sent.message_index].first_poll_op);
            match (self.history.operations()[step.op_index as usize].outcome, poll) {
                (Outcome::Ok, _) => {}
                (Outcome::Pending | Outcome::Unknown, Some(poll)) => {
                    self.confirming_polls.insert(step.op_index, poll);
                }
                _ => step.sends.clear(),
            }
            for sent in &step.sends {
                self.messages[sent.message_index].first_definite_send_op.get_or_insert(step.op_index);
            }
            for MessageObservation { message_index, offset } in step.sends.iter().chain(&step.polls) {
                let Some(offset) = offset else { continue };
                let known = &mut self.messages[*message_index];
                if let Entry::Vacant(entry) = known.offsets.entry(*offset) {
                    entry.insert(step.op_index);
                    self.messages_by_log_and_offset[known.log_index]
                        .entry(*offset)
                        .or_default()
                        .push(*message_index);
                }
            }
            self.report.has_polled_message |= !step.polls.is_empty();
        }
        self.known_offsets_by_log =
            self.messages_by_log_and_offset.iter().map(|log| log.keys().copied().collect()).collect();
        self.report.has_any_message_offset = self.known_offsets_by_log.iter().any(|log| !log.is_empty());
    }

    /// Records an anomaly. Its proof consists of `op_indexes`, and the polls which show that their sends took effect.
    fn report_anomaly(&mut self, violated: G, op_indexes: &[u32], description: impl FnOnce(&Self) -> String) {
        if let Some(case) = self.report.anomalies.iter_mut().find(|case| case.violated_guarantee == violated)
        {
            case.occurrence_count += 1;
            return;
        }
        let description = format!("{}: {}", anomaly_title(violated), description(self));
        let confirming = op_indexes.iter().filter_map(|op_index| self.confirming_polls.get(op_index));
        let mut listed = BTreeSet::new();
        let proof = op_indexes.iter().chain(confirming).copied().filter(|op_index| listed.insert(*op_index));
        self.report.anomalies.push(KafkaAnomaly {
            violated_guarantee: violated,
            description,
            op_indexes: proof.collect(),
            dependency_explanations: Vec::new(),
            occurrence_count: 1,
        });
    }

    fn client_name(&self, op_index: u32) -> String {
        (self.lane_display_name)(self.history.operations()[op_index as usize].lane)
    }

    /// Describes a message, as in `message 2 (log 7, offset 1)`.
    fn describe_message(&self, occurrence: MessageObservation) -> String {
        let message = &self.messages[occurrence.message_index];
        let log = &self.log_names[message.log_index];
        match self.known_offset(occurrence) {
            Some(offset) => format!("message {} (log {log}, offset {offset})", message.value),
            None => format!("message {} (log {log})", message.value),
        }
    }

    fn known_offset(&self, occurrence: MessageObservation) -> Option<i64> {
        occurrence.offset.or_else(|| self.messages[occurrence.message_index].offsets.keys().next().copied())
    }

    /// The history index of the first operation that reported a message at its [known offset](Self::known_offset).
    fn offset_witness(&self, occurrence: MessageObservation) -> Option<u32> {
        self.messages[occurrence.message_index].offsets.get(&self.known_offset(occurrence)?).copied()
    }

    /// Like [`Self::offset_witness`], but only if the operation behind `occurrence` did not report an offset itself.
    fn witness_of_missing_offset(&self, occurrence: MessageObservation) -> Option<u32> {
        self.offset_witness(occurrence).filter(|_| occurrence.offset.is_none())
    }

    /// Returns the signed distance from `from` to `to` in their log, counting only offsets that are known to hold a message: 1 if
    /// `to` is the next message. Returns `None` if either offset is unknown.
    fn distance_in_known_messages(&self, from: MessageObservation, to: MessageObservation) -> Option<i64> {
        let order = &self.known_offsets_by_log[self.messages[from.message_index].log_index];
        let rank = |occurrence: MessageObservation| {
            self.known_offset(occurrence).map(|offset| order.partition_point(|other| *other < offset) as i64)
        };
        Some(rank(to)? - rank(from)?)
    }

    /// Finds the anomalies that do not depend on session order: lost, unseen, duplicate and aborted messages, and
    /// inconsistent offsets.
    fn check_session_independent_anomalies(&mut self, steps: &[SendOrPollOperation]) {
        // For each log, the highest offset that was polled and by whom, and the polls that name a starting offset.
        let mut highest: Vec<Option<PolledOffset>> = vec![None; self.messages_by_log_and_offset.len()];
        for message in &self.messages {
            let first = message.offsets.first_key_value().zip(message.first_poll_op);
            let polled = first.map(|((&offset, &witness), poll)| PolledOffset { offset, poll, witness });
            highest[message.log_index] = highest[message.log_index].max(polled);
        }
        let mut ranges: Vec<Vec<(i64, i64, u32)>> = vec![Vec::new(); self.messages_by_log_and_offset.len()];
        for step in steps {
            let end = step.polls.iter().filter_map(|occurrence| occurrence.offset).max();
            for (log_index, from) in &step.requested_start_offsets {
                ranges[*log_index].extend(end.map(|end| (*from, end, step.op_index)));
            }
        }
        // The lost messages, each with the poll that passed it.
        let mut lost = BTreeMap::new();
        for (log_index, (last, mut ranges)) in highest.into_iter().zip(ranges).enumerate() {
            ranges.sort_unstable();
            let mut ranges = ranges.into_iter().peekable();
            let mut reached: Option<PolledOffset> = None;
            for offset in self.known_offsets_by_log[log_index].clone() {
                if let [one, other, ..] = self.messages_by_log_and_offset[log_index][&offset][..] {
                    let op_indexes = [one, other].map(|message| self.messages[message].offsets[&offset]);
                    self.report_anomaly(G::NoInconsistentOffsets, &op_indexes, |checker| {
                        let value = |message_index: usize| &checker.messages[message_index].value;
                        let (one, other, log_index) =
                            (value(one), value(other), &checker.log_names[log_index]);
                        format!(
                            "messages {one} and {other} both appeared at offset {offset} of log {log_index}."
                        )
                    });
                }
                while let Some((_, end, op_index)) = ranges.next_if(|(from, ..)| *from <= offset) {
                    if reached.is_none_or(|furthest| end > furthest.offset) {
                        reached = Some(PolledOffset { offset: end, poll: op_index, witness: op_index });
                    }
                }
                // A poll that names its starting offset only passes the messages from there on.
                let is_keyed = |op_index: u32| self.history.operations()[op_index as usize].key.is_some();
                let passed = last.and_then(|last| if is_keyed(last.poll) { reached } else { Some(last) });
                for message_index in self.messages_by_log_and_offset[log_index][&offset].clone() {
                    if let Some(passed) = passed
                        && self.report_if_lost(message_index, offset, passed)
                    {
                        lost.insert(message_index, passed);
                    }
                }
            }
        }
        for message_index in 0..self.messages.len() {
            let LogMessage { attempted_send_ops, offsets, first_poll_op, .. } = &self.messages[message_index];
            let occurrence = MessageObservation { message_index, offset: None };
            let outcome = |op_index: &u32| self.history.operations()[*op_index as usize].outcome;
            let may_be =
                attempted_send_ops.iter().filter(|op_index| outcome(op_index) != Outcome::Failed).count();
            let acknowledged =
                attempted_send_ops.iter().copied().find(|op_index| outcome(op_index) == Outcome::Ok);
            let (failed, first_poll_op) = (attempted_send_ops.first().copied(), *first_poll_op);
            if offsets.len() > may_be.max(1) {
                let all = join_as_prose_list(offsets.keys().map(ToString::to_string).collect::<Vec<_>>());
                let op_indexes = Vec::from_iter(attempted_send_ops.iter().chain(offsets.values()).copied());
                self.report_anomaly(G::NoDuplicateMessage, &op_indexes, |checker| {
                    let LogMessage { value, log_index, .. } = &checker.messages[message_index];
                    format!(
                        "message {value} appeared at offsets {all} of log {}, more often than it was sent.",
                        checker.log_names[*log_index]
                    )
                });
            }
            if let Some(first_poll_op) = first_poll_op.filter(|_| may_be == 0) {
                let attempts = self.messages[message_index].attempted_send_ops.iter().copied();
                let op_indexes = Vec::from_iter(attempts.chain([first_poll_op]));
                self.report_anomaly(G::NoG1a, &op_indexes, |checker| {
                    let (consumer, message_index) = (checker.client_name(first_poll_op), checker.describe_message(occurrence));
                    match failed {
                        Some(failed) => {
                            format!(
                                "{consumer} polled {message_index}, although {}'s attempt to send that message failed.",
                                checker.client_name(failed)
                            )
                        }
                        None => format!("{consumer} polled {message_index}, which no producer sent."),
                    }
                });
            }
            if let Some(sender) = acknowledged.filter(|_| first_poll_op.is_none()) {
                let poll = self.find_poll_after_send(self.messages[message_index].log_index, sender);
                let op_indexes = match (poll, lost.get(&message_index)) {
                    (Some(poll), _) => vec![sender, poll],
                    (None, Some(passed)) => self.proof_of_loss(message_index, sender, *passed),
                    (None, None) => {
                        self.report.unpolled_message_count += 1;
                        continue;
                    }
                };
                self.report_anomaly(G::NoUnpolledMessage, &op_indexes, |checker| {
                    let (client, what) = (checker.client_name(sender), checker.describe_message(occurrence));
                    format!(
                        "{client}'s send of {what} was acknowledged, but no poll ever returned that message."
                    )
                });
            }
        }
    }

    /// Returns the history index of a poll of `log` that began after the send at history index `sender` was acknowledged, if
    /// there is one.
    fn find_poll_after_send(&self, log: usize, sender: u32) -> Option<u32> {
        let poll =
            self.last_poll_op_by_log.get(&self.log_names[log]).copied().max(self.final_poll_op_index)?;
        let operations = self.history.operations();
        operations[sender as usize].precedes_in_real_time(&operations[poll as usize]).then_some(poll)
    }

    /// The operations which show that `sender` sent a message, where it is, and that a consumer passed it.
    fn proof_of_loss(&self, message_index: usize, sender: u32, passed: PolledOffset) -> Vec<u32> {
        let witness = self.messages[message_index].offsets.values().next_back().copied();
        [sender, passed.poll, passed.witness].into_iter().chain(witness).collect()
    }

    /// Reports a message as lost, and returns true, if it was definitely sent but never polled although a later offset was. It
    /// does so only if `offset` is the highest offset at which the message appears. `passed` is the log's highest polled offset.
    fn report_if_lost(&mut self, message_index: usize, offset: i64, passed: PolledOffset) -> bool {
        let LogMessage { first_definite_send_op, offsets, first_poll_op, .. } = &self.messages[message_index];
        let Some(sender) = first_definite_send_op.filter(|_| passed.offset > offset) else { return false };
        let is_lost = first_poll_op.is_none() && offsets.keys().next_back() == Some(&offset);
        if is_lost {
            let proof = self.proof_of_loss(message_index, sender, passed);
            self.report_anomaly(G::NoLostWrite, &proof, |checker| {
                let what = checker.describe_message(MessageObservation { message_index, offset: Some(offset) });
                format!(
                    "{} sent {what}, but no poll ever returned that message, although {} polled the later offset {}.",
                    checker.client_name(sender),
                    checker.client_name(passed.poll),
                    passed.offset
                )
            });
        }
        is_lost
    }
}

/// The title of the anomaly that violates `guarantee`, followed by Jepsen's name in parentheses where that differs.
fn anomaly_title(guarantee: G) -> &'static str {
    match guarantee {
        G::NoLostWrite => "Lost write",
        G::NoUnpolledMessage => "Message never delivered (unseen)",
        G::NoDuplicateMessage => "Duplicate message",
        G::NoInconsistentOffsets => "Two messages at one offset (inconsistent-offsets)",
        G::NoG1a => "Aborted read (G1a)",
        G::NoG1c => "Circular information flow (G1c)",
        G::NoPrecommittedRead => "Precommitted read",
        G::NoPollSkip => "Skipped message (poll-skip)",
        G::NoNonmonotonicPoll => "Poll went backwards (nonmonotonic-poll)",
        G::NoInternalPollSkip => "Message skipped in a transaction (int-poll-skip)",
        G::NoInternalNonmonotonicPoll => "Poll went backwards in a transaction (int-nonmonotonic-poll)",
        G::NoNonmonotonicSend => "Sends reordered (nonmonotonic-send)",
        G::NoInternalNonmonotonicSend => "Sends reordered in a transaction (int-nonmonotonic-send)",
        _ => "Anomaly",
    }
}
