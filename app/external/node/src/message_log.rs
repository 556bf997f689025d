//! The message log. It counts all messages and records individual ones up to a limit.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::Value;

use crate::network::{Message, ParticipantIndex};

/// The record of one message. Times are in nanoseconds since the start of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MessageRecord {
    pub from: ParticipantIndex,
    pub to: ParticipantIndex,
    /// The message's type, as an index into [`MessageLog::type_names`].
    pub type_index: u32,
    pub sent_at: u64,
    pub delivered_or_dropped_at: u64,
    pub outcome: MessageOutcome,
}

/// Whether a logged message is still in flight, has arrived, or was dropped and why.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageOutcome {
    InFlight,
    Arrived,
    Lost,
    Partitioned,
    /// The message was dropped because the receiving node was not running.
    ReceiverDown,
}

/// Message counts, as Maelstrom reports them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct MessageCounts {
    /// Messages that were sent.
    pub sent: u64,
    /// Messages that arrived.
    pub received: u64,
    /// The number of messages sent per operation. A Kafka poll and the commit that follows it are one operation.
    pub per_operation: f64,
}

/// The message counts of a run: in total, and split into client traffic and server traffic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct NetworkStats {
    /// All messages.
    pub all: MessageCounts,
    /// Messages from or to a client.
    pub clients: MessageCounts,
    /// Messages between nodes, or between a node and a service.
    pub servers: MessageCounts,
}

/// Counts every message of a run, and keeps an individual record of each one until `max_records` is reached.
pub(crate) struct MessageLog {
    pub records: Vec<MessageRecord>,
    /// The JSON body of each message in `records`, at the same index. Later messages have no entry once the bodies reach their
    /// total size limit.
    pub json_bodies: Vec<String>,
    body_bytes: usize,
    pub type_names: Vec<String>,
    type_index_by_name: BTreeMap<String, u32>,
    max_records: usize,
    pub traffic_counts: NetworkStats,
}

/// The maximum number of distinct message type names to store, because a program could invent one per message. Any further types
/// are logged as `message`.
const MAX_MESSAGE_TYPES: usize = 1_000;
/// The limit on the total size of the recorded message bodies, in bytes. Once it is reached, messages are recorded without their
/// bodies.
const MAX_TOTAL_BODY_BYTES: usize = 64 << 20;

impl MessageLog {
    pub(crate) fn new(max_records: usize) -> Self {
        let type_names = vec!["message".to_owned()];
        Self {
            records: Vec::new(),
            json_bodies: Vec::new(),
            body_bytes: 0,
            type_names,
            type_index_by_name: BTreeMap::new(),
            max_records,
            traffic_counts: NetworkStats::default(),
        }
    }

    fn update_message_counts(&mut self, involves_client: bool, add: impl Fn(&mut MessageCounts)) {
        add(&mut self.traffic_counts.all);
        add(if involves_client {
            &mut self.traffic_counts.clients
        } else {
            &mut self.traffic_counts.servers
        });
    }

    /// Stores the body of the message that is about to be sent, unless the log has reached its limit on messages or on total body
    /// size.
    pub(crate) fn record_next_message_body(&mut self, body: &Value) {
        if self.json_bodies.len() < self.max_records && self.body_bytes < MAX_TOTAL_BODY_BYTES {
            let text = body.to_string();
            self.body_bytes += text.len();
            self.json_bodies.push(text);
        }
    }

    /// Returns a warning that says how many messages and bodies were recorded, or `None` if the log's limits left nothing out.
    pub(crate) fn describe_unlogged_messages(&self) -> Option<String> {
        let (sent, records, bodies) =
            (self.traffic_counts.all.sent, self.records.len(), self.json_bodies.len());
        ((bodies as u64) < sent).then(|| {
            format!(
                "the saved run has {records} of the {sent} messages, and the bodies of the first {bodies}"
            )
        })
    }

    /// Counts a sent message and, if the log still has room, adds a record for it. Message IDs must be consecutive from 0,
    /// because they index the records.
    pub(crate) fn record_send(
        &mut self,
        sent_at: u64,
        id: u64,
        from: ParticipantIndex,
        to: ParticipantIndex,
        type_name: Option<&str>,
        involves_client: bool,
    ) {
        self.update_message_counts(involves_client, |counts| counts.sent += 1);
        if id < self.max_records as u64 {
            let type_name = type_name.map_or(0, |type_name| self.intern_message_type(type_name));
            self.records.push(MessageRecord {
                from,
                to,
                type_index: type_name,
                sent_at,
                delivered_or_dropped_at: sent_at,
                outcome: MessageOutcome::InFlight,
            });
        }
    }

    fn intern_message_type(&mut self, name: &str) -> u32 {
        if let Some(kind) = self.type_index_by_name.get(name) {
            return *kind;
        }
        if self.type_names.len() >= MAX_MESSAGE_TYPES || name.len() > 100 {
            return 0;
        }
        let kind = self.type_names.len() as u32;
        self.type_names.push(name.to_owned());
        self.type_index_by_name.insert(name.to_owned(), kind);
        kind
    }

    /// Records that `message` was delivered or dropped at time `at`, in nanoseconds since the start of the run. `involves_client`
    /// says whether to count it as client traffic or as server traffic.
    pub(crate) fn record_outcome(
        &mut self,
        at: u64,
        message: &Message,
        outcome: MessageOutcome,
        involves_client: bool,
    ) {
        if outcome == MessageOutcome::Arrived {
            self.update_message_counts(involves_client, |counts| counts.received += 1);
        }
        let sent = usize::try_from(message.id).ok().and_then(|index| self.records.get_mut(index));
        if let Some(sent) = sent {
            (sent.delivered_or_dropped_at, sent.outcome) = (at, outcome);
        }
    }

    /// Returns the message counts, with each `per_operation` set to the number of messages sent divided by `request_count`.
    pub(crate) fn stats_with_per_request_averages(&self, request_count: u64) -> NetworkStats {
        let mut net = self.traffic_counts;
        for counts in [&mut net.all, &mut net.clients, &mut net.servers] {
            counts.per_operation = counts.sent as f64 / request_count.max(1) as f64;
        }
        net
    }
}
