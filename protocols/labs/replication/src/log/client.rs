//! The client workload. Each client produces records, and also polls the log from the start, one record at a time.
//!
//! Clients discover leaders by trial: a follower redirects them, and after a timeout they try the next broker. With acks=all,
//! each record has a sequence number that lets the leader detect duplicates. A producer that gives up on a record cannot know
//! whether it was appended, so it bumps its producer epoch and restarts its sequence (KIP-360).
//!
//! A transaction is one operation with several steps: begin at the coordinator, send each record to its partition, and end at the
//! coordinator.

use super::coordinator::COORDINATOR_PARTITION;
use super::display::narrate;
use super::fact::{ACKS_ZERO_RESPONSE, ObservedRecord, SentRecord};
use super::metadata::preferred_leader;
use super::{Acks, BrokerRequest, BrokerResponse, Context, Fact, Message, ProducerSequence, Settings, Timer};
use sim::client::{UniqueValueGenerator, excerpt, next_node};
use sim::prelude::*;

type LogClient = Client<ClientState>;
type SentRequest = OutstandingRequest<PartitionRequest>;

/// The maximum length of a record's value, in bytes.
const MAX_VALUE_BYTES: usize = 200;
/// The highest partition number that a user's command may name.
const MAX_PARTITIONS: u16 = 3;
/// The maximum number of records in a transaction.
const MAX_TRANSACTION_RECORDS: usize = 5;

/// An operation (send, poll or transaction) that a user's command or the workload asks a client to perform, and the partition
/// that it targets. A transaction's first record goes to that partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PartitionRequest {
    pub partition: u16,
    pub what: ClientOperation,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum ClientOperation {
    Send(Arc<str>),
    /// Reads the record at an offset or, given `None`, the next unread record.
    Poll(Option<u64>),
    /// Writes records atomically, spreading them round-robin across the partitions.
    Transact(Arc<[Arc<str>]>),
}

/// A producer's idempotence state: its epoch, and its next sequence number for each partition.
#[derive(Clone, Debug, Default, Serialize)]
struct ProducerSequenceState {
    producer_epoch: u64,
    next_sequence_by_partition: SortedMap<u16, u64>,
}

impl ProducerSequenceState {
    /// Switches to `producer_epoch`. All sequence numbers restart at 0 if the epoch changes.
    fn set_epoch(&mut self, producer_epoch: u64) {
        if producer_epoch != self.producer_epoch {
            *self = Self { producer_epoch, next_sequence_by_partition: SortedMap::new() };
        }
    }

    fn next_sequence(&self, partition: u16, in_transaction: bool) -> ProducerSequence {
        let number = self.next_sequence_by_partition.get(&partition).copied().unwrap_or(0);
        ProducerSequence { epoch: self.producer_epoch, number, in_transaction }
    }
}

/// A producer's open transaction.
#[derive(Clone, Debug, Default, Serialize)]
struct OpenTransaction {
    /// The ID of the request that began the transaction.
    begin_request_id: u64,
    /// The partition and offset of each record acknowledged so far.
    acked_offsets: Vec<(u16, u64)>,
}

/// The state of a client, which produces records and also polls partitions directly, outside the consumer group.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    /// The last known leader of each partition.
    known_leader_by_partition: SortedMap<u16, ActorId>,
    non_transactional_sequences: ProducerSequenceState,
    transactional_sequences: ProducerSequenceState,
    transaction: Option<OpenTransaction>,
    /// The ID of the request that awaits a response, and the partition to whose leader it is sent.
    pending_request_id_with_partition: (u64, u16),
    pending_request: Option<BrokerRequest>,
    /// The broker to which the next retry goes, if the latest error response named a leader or called for retrying the same
    /// broker. With `None`, the client tries the next broker in turn.
    retry_target: Option<ActorId>,
    /// The next offset to read in each partition.
    pub positions: SortedMap<u16, u64>,
    value_generator: UniqueValueGenerator,
}

impl ClientState {
    /// Makes `request` the pending request, with a new ID, and returns the broker to send it to.
    fn route_new_request(&mut self, partition: u16, request: BrokerRequest, settings: &Settings) -> ActorId {
        self.pending_request_id_with_partition = (self.pending_request_id_with_partition.0 + 1, partition);
        (self.pending_request, self.retry_target) = (Some(request), None);
        let known = self.known_leader_by_partition.get(&partition).copied();
        known.unwrap_or_else(|| preferred_leader(partition, settings.brokers))
    }
}

impl PartitionRequest {
    pub fn label(&self) -> String {
        match &self.what {
            ClientOperation::Send(value) => format!("send {value}"),
            ClientOperation::Poll(Some(offset)) => format!("poll offset {offset}"),
            ClientOperation::Poll(None) => "poll".to_owned(),
            ClientOperation::Transact(values) => format!("send {}", join_as_prose_list(values.iter())),
        }
    }

    /// Returns the partition that the transaction's record at `record_index` goes to. Records are spread round-robin, starting at
    /// this request's partition.
    fn partition_for_record(&self, record_index: usize, partition_count: u16) -> u16 {
        let turn = u16::try_from(record_index).unwrap_or(0);
        (self.partition - 1 + turn) % partition_count + 1
    }
}

impl Requests for ClientState {
    type Protocol = super::KafkaLogLab;
    type Request = PartitionRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<PartitionRequest, String> {
        parse_request(verb, arguments)
    }

    /// Picks a random request. Every record has a unique value, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<PartitionRequest> {
        use ClientOperation::{Poll, Send, Transact};
        let (mut draw, settings) = (context.new_rng(), context.settings());
        let partition = draw.random_range(1..=u64::from(settings.partitions)) as u16;
        if draw.random_range(0..100) < settings.reads_share {
            return Some(PartitionRequest { partition, what: Poll(None) });
        }
        let transacts = settings.acks == Acks::All && draw.random_range(0..100) < settings.transactions;
        let mut value = || client.memory.value_generator.next_value(context.me(), settings.clients);
        let what = if transacts { Transact([value(), value()].into()) } else { Send(value()) };
        Some(PartitionRequest { partition, what })
    }

    fn begin(&mut self, request: &PartitionRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (partition, acks) = (request.partition, context.settings().acks);
        let key = format!("p{partition}");
        match &request.what {
            ClientOperation::Send(value) => {
                let sequence = self.non_transactional_sequences.next_sequence(partition, false);
                let sequence = context.settings().uses_sequence_numbers(acks).then_some(sequence);
                let ask = BrokerRequest::Produce { value: Arc::clone(value), sequence, acks };
                let id = context.invoke_operation("send", &key, [Value::Text(value.clone())], ask.label());
                (id, self.route_new_request(partition, ask, context.settings()))
            }
            ClientOperation::Poll(offset) => {
                let offset = offset.or(self.positions.get(&partition).copied()).unwrap_or(0);
                let ask = BrokerRequest::Poll { offset, waits: false };
                let label = ask.label();
                let id = context.invoke_operation("poll", &key, [Value::from(offset)], label);
                (id, self.route_new_request(partition, ask, context.settings()))
            }
            ClientOperation::Transact(values) => {
                let partition_count = context.settings().partitions;
                let partitions = (0..).map(|at| request.partition_for_record(at, partition_count));
                let steps = partitions.zip(values.iter().cloned().map(Value::Text));
                let steps = steps.map(|(partition, sent)| jepsen_send_micro_op(partition, sent)).collect();
                let label = request.label();
                let id = context.invoke_operation("txn", "", [Value::List(steps)], label);
                let ask = BrokerRequest::Begin;
                let node = self.route_new_request(COORDINATOR_PARTITION, ask, context.settings());
                let begin_request_id = self.pending_request_id_with_partition.0;
                self.transaction = Some(OpenTransaction { begin_request_id, acked_offsets: Vec::new() });
                (id, node)
            }
        }
    }

    fn send(&mut self, pending: &mut SentRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let (ask, (request_id, partition)) =
            (self.pending_request.clone()?, self.pending_request_id_with_partition);
        let text = ask.label().into();
        if is_retry {
            let next = next_node(pending.node, context.settings().brokers);
            pending.node = self.retry_target.take().unwrap_or(next);
            context.report_fact(Fact::Retried { text, node: pending.node });
        } else {
            let transaction = self.transaction.as_ref().map(|transaction| transaction.begin_request_id);
            let is_send = matches!(ask, BrokerRequest::Produce { .. });
            let sends = is_send.then_some(SentRecord { request_id, transaction });
            context.report_fact(Fact::RequestSent { text, node: pending.node, sends });
        }
        if let BrokerRequest::Produce { value, sequence, acks } = &ask {
            context.rule("send", narrate::sends(value, pending.node, *acks, *sequence, is_retry));
            context.concerns(value);
        }
        context.send(pending.node, Message::Request { number: request_id, partition, ask });
        Some(context.settings().timeout)
    }

    /// Abandons a request. Its record may already be in the log, or still be in flight.
    fn gave_up(&mut self, pending: &SentRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.label().into() });
        if matches!(pending.request.what, ClientOperation::Send(_)) {
            // The sequence may now have a gap, so bump the producer epoch.
            self.non_transactional_sequences.set_epoch(self.non_transactional_sequences.producer_epoch + 1);
        }
        self.transaction = None;
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        use BrokerResponse::{NotEnoughReplicas, NotLeader, OutOfOrderSequence, TransactionPending};
        let Message::Reply { number, answer } = message else { return };
        let (awaited, _) = client.memory.pending_request_id_with_partition;
        if client.outstanding_request().is_none() || number != awaited {
            return context.note_decision(narrate::late_client_response(number));
        }
        let in_transaction = client.memory.transaction.is_some();
        match answer {
            // The transaction has ended or is missing a record. The coordinator knows which.
            OutOfOrderSequence if in_transaction => {
                let epoch = client.memory.transactional_sequences.producer_epoch;
                let abort = BrokerRequest::EndTxn { epoch, commit: false };
                send_transaction_request(client, COORDINATOR_PARTITION, abort, context);
            }
            NotLeader { .. } | NotEnoughReplicas | OutOfOrderSequence | TransactionPending => {
                on_error_response(client, from, &answer, context);
            }
            _ if in_transaction => on_transaction_response(client, from, &answer, context),
            _ => on_send_or_poll_response(client, from, answer, context),
        }
    }
}

/// Schedules a retry after an error response: almost immediately if it names another broker, otherwise after a delay.
fn on_error_response(
    client: &mut LogClient,
    from: ActorId,
    answer: &BrokerResponse,
    context: &mut Context<'_>,
) {
    let Some(pending) = client.outstanding_request() else { return };
    let (answer_label, text) = (answer.label().into(), pending.request.label().into());
    context.report_fact(Fact::Refused { text, answer: answer_label, node: from });
    let reason = match answer {
        BrokerResponse::NotLeader { .. } => "is not the partition's leader",
        BrokerResponse::NotEnoughReplicas => "has too few in-sync replicas",
        BrokerResponse::TransactionPending => "is still ending the previous transaction",
        _ => "expects another sequence number",
    };
    context.describe_response(pending.id, format_args!("{from} {reason}"));

    let memory = &mut client.memory;
    memory.retry_target = match answer {
        BrokerResponse::NotLeader { leader } => leader.filter(|leader| *leader != from),
        BrokerResponse::NotEnoughReplicas | BrokerResponse::TransactionPending => Some(from),
        // This broker lacks earlier records, so it may have been deposed. Only its successor knows whether this record was
        // appended.
        _ => None,
    };
    let elsewhere = memory.retry_target.is_some_and(|retry_target| retry_target != from);
    context.set_timer(Timer::Retry, if elsewhere { Span::millis(2) } else { context.settings().fetch_wait });
}

/// Builds the [`ObservedRecord`] for a produce acknowledgement, which says that the record was stored at `offset` of `partition`.
fn acked_record(partition: u16, offset: u64, producer_and_request: (ActorId, u64)) -> ObservedRecord {
    let poll_start_offset = offset;
    ObservedRecord { partition, poll_start_offset, offset, producer_and_request, is_produce_ack: true }
}

/// Completes a send or a poll that is not part of a transaction.
fn on_send_or_poll_response(
    client: &mut LogClient,
    from: ActorId,
    answer: BrokerResponse,
    context: &mut Context<'_>,
) {
    let Some(pending) = client.outstanding_request().cloned() else { return };
    let text = pending.request.label().into();
    let answer_label: Arc<str> = answer.label().into();
    let memory = &mut client.memory;
    let (number, partition) = memory.pending_request_id_with_partition;
    memory.known_leader_by_partition.insert(partition, from);
    let mut learned = None;
    let failed = matches!(answer, BrokerResponse::NoSuch { .. });
    let outcome = if failed { OperationOutcome::Failed } else { OperationOutcome::Ok };
    let output: Vec<Value> = match answer {
        BrokerResponse::Stored { offset } => {
            *memory.non_transactional_sequences.next_sequence_by_partition.entry(partition).or_default() += 1;
            learned = Some(acked_record(partition, offset, (context.me(), number)));
            vec![offset.into()]
        }
        BrokerResponse::Found { offset, value, by } => {
            memory.positions.insert(partition, offset + 1);
            let mut record = ObservedRecord { is_produce_ack: false, ..acked_record(partition, offset, by) };
            if let Some(BrokerRequest::Poll { offset, .. }) = memory.pending_request {
                record.poll_start_offset = offset;
            }
            learned = Some(record);
            vec![Value::Text(value), offset.into()]
        }
        // An empty poll proves nothing, because the leader may not yet know that a record is committed.
        BrokerResponse::NoVisibleRecord => {
            context.describe_response(pending.id, "no record yet");
            Vec::new()
        }
        _ => {
            context.describe_response(pending.id, &answer_label);
            Vec::new()
        }
    };
    context.report_fact(Fact::ResponseReceived { text, answer: answer_label, node: from, learned });
    client.complete_request(pending.id, outcome, output, from, context);
}

/// Handles the response to one step of the open transaction, and sends the next step or completes the operation.
fn on_transaction_response(
    client: &mut LogClient,
    from: ActorId,
    answer: &BrokerResponse,
    context: &mut Context<'_>,
) {
    let Some(pending) = client.outstanding_request().cloned() else { return };
    let ClientOperation::Transact(values) = &pending.request.what else { return };
    let partitions = context.settings().partitions;
    let memory = &mut client.memory;
    let (number, partition) = memory.pending_request_id_with_partition;
    memory.known_leader_by_partition.insert(partition, from);
    let Some(transaction) = &mut memory.transaction else { return };
    match *answer {
        BrokerResponse::Begun { epoch } => memory.transactional_sequences.set_epoch(epoch),
        BrokerResponse::Stored { offset } => {
            *memory.transactional_sequences.next_sequence_by_partition.entry(partition).or_default() += 1;
            transaction.acked_offsets.push((partition, offset));
            let learned = Some(acked_record(partition, offset, (context.me(), number)));
            let text = memory.pending_request.as_ref().map(sim::Message::label).unwrap_or_default().into();
            context.report_fact(Fact::ResponseReceived {
                text,
                answer: answer.label().into(),
                node: from,
                learned,
            });
        }
        _ => {
            let committed = matches!(answer, BrokerResponse::Ended { committed: true });
            let places = values.iter().zip(&transaction.acked_offsets).map(|(value, (partition, offset))| {
                let sent = [Value::from(*offset), Value::Text(Arc::clone(value))];
                jepsen_send_micro_op(*partition, Value::List(sent.into()))
            });
            let outcome = if committed { OperationOutcome::Ok } else { OperationOutcome::Failed };
            let output = committed.then(|| Value::List(places.collect()));
            if !committed {
                context.describe_response(pending.id, answer.label());
            }
            let (text, answer) = (pending.request.label().into(), answer.label().into());
            let began = transaction.begin_request_id;
            context.report_fact(Fact::Transacted { text, answer, node: from, began, committed });
            memory.transaction = None;
            return client.complete_request(pending.id, outcome, output, from, context);
        }
    }
    let sent = transaction.acked_offsets.len();
    let epoch = memory.transactional_sequences.producer_epoch;
    let (partition, ask) = match values.get(sent) {
        Some(value) => {
            let partition = pending.request.partition_for_record(sent, partitions);
            let sequence = Some(memory.transactional_sequences.next_sequence(partition, true));
            (partition, BrokerRequest::Produce { value: Arc::clone(value), sequence, acks: Acks::All })
        }
        None => (COORDINATOR_PARTITION, BrokerRequest::EndTxn { epoch, commit: true }),
    };
    send_transaction_request(client, partition, ask, context);
}

/// Sends the next request of the open transaction.
fn send_transaction_request(
    client: &mut LogClient,
    partition: u16,
    request: BrokerRequest,
    context: &mut Context<'_>,
) {
    let node = client.memory.route_new_request(partition, request, context.settings());
    client.redirect_request(node, context);
}

/// Builds the entry for one record of a transaction in Jepsen's history format, such as `[send p1 milk]`. `sent` is the record's
/// value in an invocation, and `[offset value]` in a result.
fn jepsen_send_micro_op(partition: u16, sent: Value) -> Value {
    Value::List([Value::from("send"), Value::from(&*format!("p{partition}")), sent].into())
}

/// Completes sends with acks=0 immediately, because they never get a response.
pub(super) fn complete_acks_zero_sends(client: &mut LogClient, context: &mut Context<'_>) {
    while let Some(BrokerRequest::Produce { acks: Acks::None, .. }) = &client.memory.pending_request
        && let Some(pending) = client.outstanding_request().cloned()
    {
        client.memory.pending_request = None;
        let (text, answer) = (pending.request.label().into(), ACKS_ZERO_RESPONSE.into());
        context.report_fact(Fact::ResponseReceived { text, answer, node: pending.node, learned: None });
        client.complete_request(pending.id, OperationOutcome::Ok, None, pending.node, context);
    }
}

/// Parses a client command into a request, or returns an error message for the user. Examples of `verb` and `arguments` are `send
/// milk to p2`, `transact milk tea` and `poll 3 of p2`. The partition defaults to p1.
fn parse_request(verb: &str, arguments: &[Arc<str>]) -> Result<PartitionRequest, String> {
    let words: Vec<&str> =
        arguments.iter().map(|it| &**it).filter(|it| !matches!(*it, "to" | "of" | "at")).collect();
    let (rest, partition) = match words.last().and_then(|word| parse_partition(word)) {
        Some(partition) => (&words[..words.len() - 1], partition?),
        None => (&words[..], 1),
    };
    let fits = |value: &&str| value.len() <= MAX_VALUE_BYTES;
    let operation = match (verb, rest) {
        ("send", [value]) if fits(value) => Ok(ClientOperation::Send((*value).into())),
        ("send", [_]) => Err(format!("a record can have at most {MAX_VALUE_BYTES} bytes")),
        ("send", _) => Err("expected one record, as in “send c1 milk” or “send c1 milk to p2”".to_owned()),
        ("transact", [_, _, ..]) if rest.len() <= MAX_TRANSACTION_RECORDS && rest.iter().all(fits) => {
            Ok(ClientOperation::Transact(rest.iter().map(|value| (*value).into()).collect()))
        }
        ("transact", _) => {
            Err(format!("expected 2 to {MAX_TRANSACTION_RECORDS} records, as in “transact c1 milk tea”"))
        }
        (_, []) => Ok(ClientOperation::Poll(None)),
        (_, [word]) => match word.parse::<u64>() {
            Ok(offset) if offset < 1 << 40 => Ok(ClientOperation::Poll(Some(offset))),
            _ => Err(format!("“{}” is not a valid offset; use a whole number such as 0 or 1", excerpt(word))),
        },
        _ => Err(
            "expected at most an offset and a partition, as in “poll c1”, “poll c1 3” or “poll c1 3 of p2”"
                .to_owned(),
        ),
    };
    Ok(PartitionRequest { partition, what: operation? })
}

/// Parses a partition name such as `p2` into its number. Returns `None` if `word` is not `p` followed by a `u16`, and an error
/// message if the number is out of range.
fn parse_partition(word: &str) -> Option<Result<u16, String>> {
    let number = word.strip_prefix('p')?.parse().ok()?;
    let wrong =
        || format!("there is no partition “{}”; partitions are named p1 to p{MAX_PARTITIONS}", excerpt(word));
    Some((1..=MAX_PARTITIONS).contains(&number).then_some(number).ok_or_else(wrong))
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, key, .. } = operation;
    match (operation.function, operation.input.first()) {
        ("send", Some(value)) => Some(format!("send {client} {value} to {key}")),
        ("poll", Some(offset)) => Some(format!("poll {client} {offset} of {key}")),
        ("txn", _) => {
            let records = super::checks::lost_records::records_written_by(operation);
            let (first_partition, _) = records.first()?;
            let values = join_with(records.iter().map(|(_, value)| value), " ");
            Some(format!("transact {client} {values} to {first_partition}"))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<PartitionRequest, String> {
        parse_request(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn manual_requests_are_parsed() {
        for (verb, words, partition, what) in [
            ("send", "milk", 1, ClientOperation::Send("milk".into())),
            ("send", "milk to p2", 2, ClientOperation::Send("milk".into())),
            ("send", "p1 to p2", 2, ClientOperation::Send("p1".into())),
            ("poll", "", 1, ClientOperation::Poll(None)),
            ("poll", "p3", 3, ClientOperation::Poll(None)),
            ("poll", "4 of p2", 2, ClientOperation::Poll(Some(4))),
            (
                "transact",
                "milk tea to p2",
                2,
                ClientOperation::Transact(["milk".into(), "tea".into()].into()),
            ),
        ] {
            assert_eq!(request(verb, words), Ok(PartitionRequest { partition, what }), "{verb} {words}");
        }
    }

    #[test]
    fn invalid_requests_are_rejected() {
        for (verb, words) in [
            ("send", ""),
            ("send", "milk tea"),
            ("send", "milk to p9"),
            ("poll", "x"),
            ("poll", "1 2"),
            ("transact", "milk"),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
