//! The simulated network: latency, loss and partitions. It has no clock; the caller passes times in nanoseconds since the
//! start of the run.
//!
//! As in Maelstrom, messages from and to clients are instantaneous, while those between nodes and services have latency. A
//! partition drops a message at its arrival time, and never affects services. Variable latency can reorder messages.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use rand::RngExt;
use serde_json::Value;

use crate::config::{LatencyDistribution, LatencyDistributionKind};
use crate::rng::SplitMix64;

/// Identifies a node, service or client by its index in the run's `participant_names`.
pub(crate) type ParticipantIndex = u32;

/// A message in flight.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Message {
    /// The message's sequence number in the run, starting at 0.
    pub id: u64,
    pub from: ParticipantIndex,
    pub to: ParticipantIndex,
    pub body: Value,
}

/// What happens to a message at its arrival time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeliveryOutcome {
    Arrives,
    /// Blocked by a partition.
    Partitioned,
    /// Lost at random.
    Lost,
}

/// The simulated network, which delays messages, loses them at random and drops those that cross a partition.
pub(crate) struct Network {
    latency: LatencyDistribution,
    loss_probability: f64,
    rng: SplitMix64,
    in_flight: BinaryHeap<Reverse<InFlightMessage>>,
    sent_message_count: u64,
    /// The (receiver, sender) pairs between which the active partition drops messages.
    blocked_links: BTreeSet<(ParticipantIndex, ParticipantIndex)>,
}

struct InFlightMessage {
    arrives_at: u64,
    message: Message,
    is_lost: bool,
}

impl InFlightMessage {
    fn sort_key(&self) -> (u64, u64) {
        (self.arrives_at, self.message.id)
    }
}

impl PartialEq for InFlightMessage {
    fn eq(&self, other: &Self) -> bool {
        self.sort_key() == other.sort_key()
    }
}

impl Eq for InFlightMessage {}

impl PartialOrd for InFlightMessage {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for InFlightMessage {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.sort_key().cmp(&other.sort_key())
    }
}

impl Network {
    pub(crate) fn new(latency: LatencyDistribution, loss_probability: f64, seed: u64) -> Self {
        let (in_flight, blocked_links) = Default::default();
        Self {
            latency,
            loss_probability,
            rng: SplitMix64::new(seed),
            in_flight,
            sent_message_count: 0,
            blocked_links,
        }
    }

    /// Puts a message in flight at time `now`, in nanoseconds since the start of the run, and returns its ID. `involves_client`
    /// marks a message from or to a client, which is never delayed or lost.
    pub(crate) fn send(
        &mut self,
        now: u64,
        from: ParticipantIndex,
        to: ParticipantIndex,
        body: Value,
        involves_client: bool,
    ) -> u64 {
        let id = self.sent_message_count;
        self.sent_message_count += 1;
        let delay = if involves_client { 0 } else { self.sample_latency_ns() };
        let is_lost = !involves_client
            && self.loss_probability > 0.0
            && self.rng.random_range(0.0..1.0) < self.loss_probability;
        let message = Message { id, from, to, body };
        self.in_flight.push(Reverse(InFlightMessage {
            arrives_at: now.saturating_add(delay),
            message,
            is_lost,
        }));
        id
    }

    fn sample_latency_ns(&mut self) -> u64 {
        let mean = self.latency.mean.as_nanos() as f64;
        match self.latency.spread {
            _ if mean == 0.0 => 0,
            LatencyDistributionKind::Constant => mean as u64,
            LatencyDistributionKind::Uniform => self.rng.random_range(0.0..mean * 2.0) as u64,
            LatencyDistributionKind::Exponential => {
                (-mean * (1.0 - self.rng.random_range(0.0..1.0_f64)).ln()) as u64
            }
        }
    }

    /// Removes the earliest message that is due by `now`, and returns it together with whether it arrives, is lost or is blocked
    /// by a partition.
    pub(crate) fn pop_due(&mut self, now: u64) -> Option<(Message, DeliveryOutcome)> {
        let Reverse(first) = self.in_flight.peek()?;
        if first.arrives_at > now {
            return None;
        }
        let Reverse(InFlightMessage { message, is_lost, .. }) = self.in_flight.pop()?;
        let delivery = match (is_lost, self.blocked_links.contains(&(message.to, message.from))) {
            (true, _) => DeliveryOutcome::Lost,
            (false, true) => DeliveryOutcome::Partitioned,
            (false, false) => DeliveryOutcome::Arrives,
        };
        Some((message, delivery))
    }

    /// The number of messages sent so far, which is also the next ID.
    pub(crate) fn sent_message_count(&self) -> u64 {
        self.sent_message_count
    }

    /// Returns when the next message in flight is due, in nanoseconds since the start of the run, or `None` if no message is in
    /// flight.
    pub(crate) fn next_arrival_time(&self) -> Option<u64> {
        self.in_flight.peek().map(|Reverse(first)| first.arrives_at)
    }

    /// The number of messages in flight.
    pub(crate) fn in_flight_count(&self) -> u64 {
        self.in_flight.len() as u64
    }

    /// Replaces the active partition with these blocked (receiver, sender) pairs.
    pub(crate) fn set_blocked_links(
        &mut self,
        blocked_links: BTreeSet<(ParticipantIndex, ParticipantIndex)>,
    ) {
        self.blocked_links = blocked_links;
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::json;

    use super::*;

    const MS: u64 = 1_000_000;

    fn network(spread: LatencyDistributionKind, loss: f64) -> Network {
        Network::new(LatencyDistribution { mean: Duration::from_millis(100), spread }, loss, 1)
    }

    #[test]
    fn messages_arrive_after_their_latency() {
        let mut network = network(LatencyDistributionKind::Constant, 0.0);
        network.send(0, 0, 1, json!("slow"), false);
        network.send(MS, 0, 1, json!("quick"), true);
        assert_eq!(network.next_arrival_time(), Some(MS));
        assert_eq!(network.pop_due(MS).unwrap().0.body, json!("quick"));
        assert_eq!(network.pop_due(99 * MS), None);
        assert_eq!(network.in_flight_count(), 1);
        assert_eq!(network.pop_due(100 * MS).unwrap().0.body, json!("slow"));
        assert_eq!(network.next_arrival_time(), None);
    }

    #[test]
    fn latencies_have_the_mean_that_was_asked_for() {
        for (spread, most) in
            [(LatencyDistributionKind::Uniform, 200), (LatencyDistributionKind::Exponential, 2_000)]
        {
            let mut network = network(spread, 0.0);
            let latencies: Vec<u64> = (0..10_000).map(|_| network.sample_latency_ns() / MS).collect();
            let mean = latencies.iter().sum::<u64>() / 10_000;
            assert!((97..=102).contains(&mean), "{spread:?}: {mean}");
            assert!(latencies.iter().all(|latency| *latency <= most), "{spread:?}");
            assert!(latencies.iter().filter(|latency| **latency < 20).count() > 500, "{spread:?}");
        }
    }

    #[test]
    fn a_partition_drops_messages_on_arrival() {
        let mut network = network(LatencyDistributionKind::Constant, 0.0);
        network.send(0, 0, 1, json!(1), false);
        network.send(0, 1, 0, json!(2), false);
        network.set_blocked_links([(1, 0)].into());
        let fates: Vec<DeliveryOutcome> =
            std::iter::from_fn(|| network.pop_due(100 * MS)).map(|(_, fate)| fate).collect();
        assert_eq!(fates, [DeliveryOutcome::Partitioned, DeliveryOutcome::Arrives]);
        network.set_blocked_links(BTreeSet::new());
        network.send(100 * MS, 0, 1, json!(3), false);
        assert_eq!(network.pop_due(200 * MS).unwrap().1, DeliveryOutcome::Arrives);
    }

    #[test]
    fn random_loss_spares_client_messages() {
        let mut network = network(LatencyDistributionKind::Constant, 0.25);
        for _ in 0..1_000 {
            network.send(0, 0, 1, json!(1), false);
            network.send(0, 2, 1, json!("client"), true);
        }
        let mut lost = 0;
        while let Some((message, fate)) = network.pop_due(100 * MS) {
            assert!(fate != DeliveryOutcome::Lost || message.from == 0);
            lost += u32::from(fate == DeliveryOutcome::Lost);
        }
        assert!((200..300).contains(&lost), "{lost}");
    }
}
