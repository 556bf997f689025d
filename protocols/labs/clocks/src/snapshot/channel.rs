//! A reliable FIFO channel, as the paper assumes: no loss, no duplication and no reordering. It is built from
//! sequence numbers, acknowledgements and retransmission.

use super::message::ChannelPayload;
use sim::prelude::*;

/// The maximum number of messages retransmitted at once.
const RETRANSMIT_WINDOW: usize = 16;

/// The sending end of a channel.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ChannelSender {
    /// The sequence number of the last message sent.
    last_sequence_number: u64,
    /// The unacknowledged messages, oldest first.
    unacknowledged_messages: VecDeque<(u64, ChannelPayload)>,
}

impl ChannelSender {
    /// Queues a message and returns its sequence number.
    pub fn enqueue(&mut self, payload: ChannelPayload) -> u64 {
        self.last_sequence_number += 1;
        self.unacknowledged_messages.push_back((self.last_sequence_number, payload));
        self.last_sequence_number
    }

    /// Handles a cumulative acknowledgement of all messages up to `sequence_number`.
    pub fn acknowledge_up_to(&mut self, sequence_number: u64) {
        while self.unacknowledged_messages.front().is_some_and(|(first, _)| *first <= sequence_number) {
            self.unacknowledged_messages.pop_front();
        }
    }

    /// The oldest unacknowledged messages, at most `RETRANSMIT_WINDOW` of them, each with its sequence number.
    pub fn messages_to_retransmit(&self) -> impl Iterator<Item = &(u64, ChannelPayload)> {
        self.unacknowledged_messages.iter().take(RETRANSMIT_WINDOW)
    }

    /// All unacknowledged messages.
    pub fn unacknowledged_payloads(&self) -> impl Iterator<Item = &ChannelPayload> {
        self.unacknowledged_messages.iter().map(|(_, payload)| payload)
    }
}

/// The receiving end of a channel.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ChannelReceiver {
    /// Every message up to this sequence number has been delivered.
    delivered_up_to: u64,
    /// The messages delivered ahead of a gap, which happens only on an unordered channel.
    delivered_out_of_order: SortedSet<u64>,
}

impl ChannelReceiver {
    /// Returns whether the message with `sequence_number` should be delivered, and if so records it as delivered.
    /// Duplicates are rejected, and so are out-of-order messages unless `allows_reordering` is set.
    pub fn accept_for_delivery(&mut self, sequence_number: u64, allows_reordering: bool) -> bool {
        if sequence_number <= self.delivered_up_to || self.delivered_out_of_order.contains(&sequence_number) {
            return false;
        }
        if sequence_number > self.delivered_up_to + 1 {
            let early = &mut self.delivered_out_of_order;
            return allows_reordering && early.len() < 1_000 && early.insert(sequence_number);
        }
        self.delivered_up_to = sequence_number;
        while self.delivered_out_of_order.remove(&(self.delivered_up_to + 1)) {
            self.delivered_up_to += 1;
        }
        true
    }

    /// The highest sequence number up to which every message has been delivered.
    pub fn delivered_up_to(&self) -> u64 {
        self.delivered_up_to
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn cargo(coins: u64) -> ChannelPayload {
        ChannelPayload::Money { coins }
    }

    proptest! {
        /// Despite loss, duplication and reordering, retransmission eventually delivers every message once
        /// and in order.
        #[test]
        fn messages_are_delivered_once_and_in_order(
            count in 1u64..20, chances in prop::collection::vec((0usize..30, prop::bool::ANY), 0..200)
        ) {
            let (mut out, mut inward, mut taken, mut wire) = (ChannelSender::default(), ChannelReceiver::default(), Vec::new(), Vec::new());
            for coins in 1..=count {
                wire.push((out.enqueue(cargo(coins)), cargo(coins)));
            }
            for (pick, lost) in chances {
                if wire.is_empty() {
                    wire.extend(out.messages_to_retransmit().cloned());
                }
                if wire.is_empty() {
                    break;
                }
                let (number, cargo) = wire[pick % wire.len()].clone();
                if !lost && inward.accept_for_delivery(number, false) {
                    taken.push((number, cargo));
                }
                if lost {
                    wire.swap_remove(pick % wire.len());
                }
                out.acknowledge_up_to(inward.delivered_up_to());
            }
            while out.unacknowledged_payloads().next().is_some() {
                for (number, cargo) in out.messages_to_retransmit().cloned().collect::<Vec<_>>() {
                    if inward.accept_for_delivery(number, false) {
                        taken.push((number, cargo));
                    }
                }
                out.acknowledge_up_to(inward.delivered_up_to());
            }
            let all: Vec<_> = (1..=count).map(|coins| (coins, cargo(coins))).collect();
            prop_assert_eq!(taken, all);
        }
    }

    #[test]
    fn an_unordered_channel_delivers_each_message_once() {
        let mut inward = ChannelReceiver::default();
        let taken: Vec<bool> =
            [2, 2, 1, 3, 2, 5, 4, 5].map(|number| inward.accept_for_delivery(number, true)).into();
        assert_eq!(taken, [true, false, true, true, false, true, true, false]);
        assert_eq!(inward.delivered_up_to(), 5);
    }
}
