//! Generates the `kafka` workload with Maelstrom's mix of requests, which depends on state that all clients share.
//!
//! Half of the operations send a message, and half poll the logs that are assigned to the client. One operation in 64 assigns
//! other logs instead. Each log is twice as popular as the next, and is retired after a fixed number of messages. The sources
//! are `maelstrom.workload.kafka`, `jepsen.tests.kafka` and `elle.txn`.
//!
//! [`WorkloadClient`](crate::WorkloadClient) generates a simpler mix over a fixed set of logs, and needs no shared state.

use std::collections::{BTreeMap, BTreeSet};

use rand::{Rng, RngExt};
use serde_json::Value;

use crate::{Workload, WorkloadOptions, WorkloadRequest};

/// On average, one operation in this many changes the set of logs that the client polls.
const MEAN_OPS_BETWEEN_CONSUMER_REASSIGNMENTS: u32 = 64;
/// On average, one in this many reassignments of a client's logs also assigns it every log that has unpolled messages.
const REASSIGNMENTS_PER_BACKLOG_POLL: u32 = 3;
/// How many times as many messages as the others the one long log gets.
const LONG_LOG_FACTOR: u32 = 8;

/// A log that the generator still sends messages to, because it has not yet been retired.
#[derive(Clone, Copy, Debug)]
struct ActiveLog {
    log_key: u64,
    sent_message_count: u32,
}

/// Client number `index` out of `count`.
#[derive(Clone, Copy, Debug)]
struct Owner {
    index: u64,
    count: u64,
    sent_message_count: u64,
}

/// Generates requests for the `kafka` workload. All clients share one generator, which tracks the active logs and their highest
/// offsets.
#[derive(Clone, Debug)]
pub struct KafkaGenerator {
    /// The logs in use, from the most popular to the least.
    active_logs: Vec<ActiveLog>,
    next_log_key: u64,
    max_messages_per_log: u32,
    /// The key of the log that is retired later than the others, if there is one.
    long_log: Option<u64>,
    /// The client that has this generator to itself, or `None` if all clients share it.
    owner: Option<Owner>,
    /// The highest acknowledged offset of each log.
    max_acked_offset_by_log: BTreeMap<String, i64>,
    /// The highest offset of each log that any client has polled.
    max_polled_offset_by_log: BTreeMap<String, i64>,
}

/// One client's consumer state: the next offset to poll in each log assigned to it. A client that restarts gets a new, empty
/// consumer.
#[derive(Clone, Debug, Default)]
pub struct KafkaConsumer {
    next_offset_by_log: BTreeMap<String, i64>,
    /// For each log, the offset that the end-of-run polls must reach. A log is removed once they have reached it.
    final_poll_target_offsets: BTreeMap<String, i64>,
}

impl KafkaGenerator {
    /// Creates a generator that uses `options.keys` logs at a time, and retires each after `options.writes` messages.
    pub fn new(options: WorkloadOptions) -> Self {
        let log_count = u64::from(options.keys.max(1));
        Self {
            active_logs: (0..log_count)
                .rev()
                .map(|log_key| ActiveLog { log_key, sent_message_count: 0 })
                .collect(),
            next_log_key: log_count,
            max_messages_per_log: options.writes.max(1),
            long_log: None,
            owner: None,
            max_acked_offset_by_log: BTreeMap::new(),
            max_polled_offset_by_log: BTreeMap::new(),
        }
    }

    /// Like [`KafkaGenerator::new`], but with the default options one log grows longer than Maelstrom's do. Short logs hide bugs in
    /// paging and in discarding old messages.
    pub fn with_one_long_log(options: WorkloadOptions) -> Self {
        let generator = Self::new(options);
        let is_default = options == WorkloadOptions::maelstrom_default_for(Workload::Kafka);
        let long_log = generator.active_logs.get(1).filter(|_| is_default).map(|log| log.log_key);
        Self { long_log, ..generator }
    }

    /// Gives the generator to client number `index` out of `count`, for clients that cannot share state. They agree on the logs in
    /// use by calling [`KafkaGenerator::advance_to`].
    #[must_use]
    pub fn owned_by(self, index: u16, count: u16) -> Self {
        Self {
            owner: Some(Owner { index: index.into(), count: count.max(1).into(), sent_message_count: 0 }),
            ..self
        }
    }

    /// Retires the logs that would be full, on average, after this many operations by all clients.
    pub fn advance_to(&mut self, operations: u64) {
        let (log_count, mut sends) = (self.active_logs.len() as u64, operations / 2);
        for (first_key, log) in (0..log_count).rev().zip(&mut self.active_logs) {
            sends /= if first_key == 0 { 1 } else { 2 };
            let delay = if self.long_log == Some(first_key) { LONG_LOG_FACTOR - 1 } else { 0 };
            let retired = (sends / u64::from(self.max_messages_per_log)).saturating_sub(delay.into());
            log.log_key = retired * log_count + first_key;
        }
    }

    /// Generates the next request of the client that owns `consumer`.
    pub fn next_request(&mut self, consumer: &KafkaConsumer, rng: &mut impl Rng) -> WorkloadRequest {
        // The number of trailing zeros is geometrically distributed.
        let rank = rng.next_u64().trailing_zeros() as usize % self.active_logs.len();
        let log = &mut self.active_logs[rank];
        if rng.random_range(0..MEAN_OPS_BETWEEN_CONSUMER_REASSIGNMENTS) == 0 {
            let mut logs = BTreeSet::from([log.log_key.to_string()]);
            if rng.random_range(0..REASSIGNMENTS_PER_BACKLOG_POLL) == 0 {
                // Clients that cannot see each other's polls divide the backlog among themselves.
                let is_own = |log: &str| {
                    self.owner.is_none_or(|it| log.parse().is_ok_and(|key: u64| key % it.count == it.index))
                };
                let is_unpolled = |(log, end): &(&String, &i64)| {
                    self.max_polled_offset_by_log.get(*log) < Some(*end) && is_own(log)
                };
                logs.extend(
                    self.max_acked_offset_by_log.iter().filter(is_unpolled).map(|(log, _)| log.clone()),
                );
            }
            return WorkloadRequest::assign_logs(logs.into_iter().collect());
        }
        if rng.random_range(0..2) == 0 {
            return WorkloadRequest::poll_logs(&consumer.next_offset_by_log);
        }
        if let Some(owner) = &mut self.owner {
            owner.sent_message_count += 1;
            let message = owner.sent_message_count * owner.count + owner.index;
            return WorkloadRequest::send_to_log(log.log_key.to_string(), message.into());
        }
        let factor = if self.long_log == Some(log.log_key) { LONG_LOG_FACTOR } else { 1 };
        if log.sent_message_count == self.max_messages_per_log * factor {
            *log = ActiveLog { log_key: self.next_log_key, sent_message_count: 0 };
            self.next_log_key += 1;
            // Elle also chooses again at this point, which makes polls slightly more common than sends.
            return self.next_request(consumer, rng);
        }
        log.sent_message_count += 1;
        WorkloadRequest::send_to_log(log.log_key.to_string(), log.sent_message_count.into())
    }

    /// Records the results of a successful request. If it was a poll that returned messages, this returns the request that
    /// commits their offsets, which the client must send next as part of the same operation.
    pub fn record_result_returning_offset_commit(
        &mut self,
        consumer: &mut KafkaConsumer,
        request: &WorkloadRequest,
        output: &[Value],
    ) -> Option<WorkloadRequest> {
        let results = output.first()?;
        match request.function {
            "assign" => {
                // Maelstrom's clients ignore the committed offsets, and poll from their own position or from 0.
                let position =
                    |log: &str| (log.to_owned(), *consumer.next_offset_by_log.get(log).unwrap_or(&0));
                consumer.next_offset_by_log =
                    results.as_array()?.iter().filter_map(Value::as_str).map(position).collect();
                None
            }
            // [["send", log, [offset, message]]]
            "send" => {
                raise_offset_to(
                    &mut self.max_acked_offset_by_log,
                    results[0][1].as_str()?,
                    results[0][2][0].as_i64()?,
                );
                None
            }
            // [["poll", {log: [[offset, message], ..]}]]
            "poll" => {
                let mut polled = BTreeMap::new();
                for (log, pairs) in results[0][1].as_object()? {
                    let offsets = pairs.as_array().into_iter().flatten().filter_map(|pair| pair[0].as_i64());
                    // Later polls repeat every remembered log, so ignore the logs that a node makes up.
                    let is_known = consumer.next_offset_by_log.contains_key(log)
                        || self.max_acked_offset_by_log.contains_key(log);
                    let Some(highest) = offsets.max().filter(|_| is_known) else { continue };
                    raise_offset_to(&mut consumer.next_offset_by_log, log, highest.saturating_add(1));
                    raise_offset_to(&mut self.max_polled_offset_by_log, log, highest);
                    polled.insert(log.clone(), highest);
                }
                consumer.final_poll_target_offsets.retain(|log, end| polled.get(log) < Some(&*end));
                (!polled.is_empty()).then(|| WorkloadRequest::commit_offsets(&polled))
            }
            _ => None,
        }
    }

    /// Returns a consumer for the final polls. It reads every log from offset 0 to the highest offset seen so far.
    pub fn consumer_for_final_polls(&self) -> KafkaConsumer {
        let mut final_poll_target_offsets = self.max_acked_offset_by_log.clone();
        for (log, end) in &self.max_polled_offset_by_log {
            raise_offset_to(&mut final_poll_target_offsets, log, *end);
        }
        let next_offset_by_log = final_poll_target_offsets.keys().map(|log| (log.clone(), 0)).collect();
        KafkaConsumer { next_offset_by_log, final_poll_target_offsets }
    }
}

impl KafkaConsumer {
    /// Whether a consumer from [`KafkaGenerator::consumer_for_final_polls`] has reached the end of every log.
    pub fn has_caught_up(&self) -> bool {
        self.final_poll_target_offsets.is_empty()
    }

    /// Returns the next final poll, which asks for the unfinished logs, or `None` once the consumer has caught up.
    pub fn next_final_poll(&self) -> Option<WorkloadRequest> {
        let mut offsets = self.next_offset_by_log.clone();
        offsets.retain(|log, _| self.final_poll_target_offsets.contains_key(log));
        (!self.has_caught_up()).then(|| WorkloadRequest::poll_logs(&offsets))
    }
}

fn raise_offset_to(offsets: &mut BTreeMap<String, i64>, log: &str, offset: i64) {
    let known = offsets.entry(log.to_owned()).or_insert(offset);
    *known = offset.max(*known);
}
