//! The state of the network links: partitions, holds, degraded conditions and pending drops.

use super::ActorIndex;
use super::overrides::{Expires, FaultId, Lifetime, Overrides, expires_by_field};
use super::partitions::Partition;
use crate::collections::ordered::SortedMap;
use crate::command::syntax::LinkQualityOverrides;
use crate::time::{Span, Time};
use std::sync::Arc;

/// The faults on one directed network link. They are looked up for every message that is sent over it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Link {
    /// The number of partitions that block this link.
    pub blocking_partition_count: u16,
    pub is_holding_messages: bool,
    /// Whether a command has overridden the link's delay, loss, duplication, reordering or bandwidth.
    pub has_quality_override: bool,
}

impl Link {
    /// Whether messages can cross the link: neither a partition nor a `hold` command blocks it.
    #[inline]
    pub fn is_open(self) -> bool {
        self.blocking_partition_count == 0 && !self.is_holding_messages
    }
}

/// The active faults that override a link's conditions. Each condition is overridden separately.
#[derive(Clone, Debug, Default)]
struct LinkFaults {
    delay: Overrides<Span>,
    loss: Overrides<u32>,
    duplicate: Overrides<u32>,
    reorder: Overrides<u32>,
    bandwidth: Overrides<u64>,
}

expires_by_field!(LinkFaults { delay, loss, duplicate, reorder, bandwidth });

impl LinkFaults {
    fn add(&mut self, lifetime: Lifetime, quality: &LinkQualityOverrides) {
        let LinkQualityOverrides { delay, loss, duplicate, reorder, bandwidth } = *quality;
        delay.map(|value| self.delay.add(lifetime, value));
        loss.map(|value| self.loss.add(lifetime, value));
        duplicate.map(|value| self.duplicate.add(lifetime, value));
        reorder.map(|value| self.reorder.add(lifetime, value));
        bandwidth.map(|value| self.bandwidth.add(lifetime, value));
    }

    fn quality(&self) -> LinkQualityOverrides {
        LinkQualityOverrides {
            delay: self.delay.get().copied(),
            loss: self.loss.get().copied(),
            duplicate: self.duplicate.get().copied(),
            reorder: self.reorder.get().copied(),
            bandwidth: self.bandwidth.get().copied(),
        }
    }
}

/// The queueing state of a link with limited bandwidth or in-order delivery.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LinkQueueState {
    /// When the sender will finish transmitting its backlog.
    pub busy_until: Time,
    /// When the last message sent on this in-order link is due to arrive. The next message is scheduled after it, so that it
    /// cannot overtake.
    pub latest_scheduled_arrival: Time,
}

/// A pending `drop next` command, which will drop `drops_remaining` more matching messages.
#[derive(Clone, Debug)]
pub(crate) struct PendingMessageDrops {
    pub drops_remaining: u32,
    pub from: Option<ActorIndex>,
    pub to: Option<ActorIndex>,
    pub message_kind: Option<Arc<str>>,
}

/// The state of all network links in a cluster. Clones of a run share the per-link tables until one of them writes
/// (copy-on-write).
#[derive(Clone, Debug)]
pub(crate) struct LinkTable {
    actor_count: usize,
    links: Arc<Vec<Link>>,
    quality_overrides: Arc<SortedMap<(ActorIndex, ActorIndex), LinkFaults>>,
    /// The queueing state of every link, indexed by `link_index`. Empty until an in-order or bandwidth-limited link first needs
    /// it.
    queue_states: Arc<Vec<LinkQueueState>>,
    /// The extra latency of each link that is due to the distance between sites, indexed by `link_index`. Empty if no link has
    /// any.
    pub inter_site_latencies: Arc<[Span]>,
    pub partitions: Vec<Partition>,
    pub pending_message_drops: Vec<PendingMessageDrops>,
    /// Whether a `drop next` has dropped its last message during the current event, which may have ended the last fault.
    pub has_spent_drop: bool,
}

impl LinkTable {
    pub fn new(actor_count: usize) -> Self {
        Self {
            actor_count,
            links: Arc::new(vec![Link::default(); actor_count * actor_count]),
            quality_overrides: Arc::default(),
            queue_states: Arc::default(),
            inter_site_latencies: Arc::default(),
            partitions: Vec::new(),
            pending_message_drops: Vec::new(),
            has_spent_drop: false,
        }
    }

    #[inline(always)]
    fn link_index(&self, from: ActorIndex, to: ActorIndex) -> usize {
        usize::from(from) * self.actor_count + usize::from(to)
    }

    #[inline(always)]
    pub fn get(&self, from: ActorIndex, to: ActorIndex) -> Link {
        self.links[self.link_index(from, to)]
    }

    pub fn get_mut(&mut self, from: ActorIndex, to: ActorIndex) -> &mut Link {
        let at = self.link_index(from, to);
        &mut Arc::make_mut(&mut self.links)[at]
    }

    /// Whether no link has a fault.
    pub fn are_all_links_healthy(&self) -> bool {
        let is_open = |link: &Link| link.is_open();
        self.partitions.is_empty()
            && self.pending_message_drops.is_empty()
            && self.quality_overrides.is_empty()
            && self.links.iter().all(is_open)
    }

    /// The latency that a link adds because its two actors are at different sites (such as data centres). Zero if they are not.
    pub fn inter_site_latency(&self, from: ActorIndex, to: ActorIndex) -> Span {
        self.inter_site_latencies.get(self.link_index(from, to)).copied().unwrap_or(Span::ZERO)
    }

    /// Returns a link's queueing state.
    pub fn queue_state_mut(&mut self, from: ActorIndex, to: ActorIndex) -> &mut LinkQueueState {
        let at = self.link_index(from, to);
        let ends = Arc::make_mut(&mut self.queue_states);
        if ends.is_empty() {
            ends.resize(self.actor_count * self.actor_count, LinkQueueState::default());
        }
        &mut ends[at]
    }

    /// Iterates over the links with a transmission backlog, with the time that each needs to drain.
    pub fn backlogged_links(&self, now: Time) -> impl Iterator<Item = (ActorIndex, ActorIndex, Span)> {
        let busy = self.queue_states.iter().enumerate().filter(move |(_, ends)| ends.busy_until > now);
        let pair = |at: usize| ((at / self.actor_count) as ActorIndex, (at % self.actor_count) as ActorIndex);
        busy.map(move |(at, ends)| (pair(at).0, pair(at).1, ends.busy_until.since(now)))
    }

    /// Returns the delay, loss, duplication, reordering and bandwidth that commands have set on a link in place of the lab's
    /// defaults.
    #[inline]
    pub fn quality(&self, from: ActorIndex, to: ActorIndex) -> LinkQualityOverrides {
        match self.get(from, to).has_quality_override {
            false => LinkQualityOverrides::default(),
            true => self.quality_overrides.get(&(from, to)).map(LinkFaults::quality).unwrap_or_default(),
        }
    }

    /// Overrides the conditions that `quality` names on one link.
    pub fn degrade(
        &mut self,
        from: ActorIndex,
        to: ActorIndex,
        lifetime: Lifetime,
        quality: &LinkQualityOverrides,
    ) {
        if *quality != LinkQualityOverrides::default() {
            self.get_mut(from, to).has_quality_override = true;
            Arc::make_mut(&mut self.quality_overrides).entry((from, to)).or_default().add(lifetime, quality);
        }
    }

    /// Ends every fault that overrides a link's conditions.
    pub fn restore(&mut self, from: ActorIndex, to: ActorIndex) {
        if self.get(from, to).has_quality_override {
            self.get_mut(from, to).has_quality_override = false;
            Arc::make_mut(&mut self.quality_overrides).remove(&(from, to));
        }
    }

    /// Whether the `link` command with this ID, which is the next fault due to expire, still applies to any link.
    pub fn has_override(&self, fault: FaultId) -> bool {
        self.quality_overrides.values().any(|faults| faults.has(fault))
    }

    /// Ends the `link` command with this ID.
    pub fn expire_override(&mut self, fault: FaultId) {
        let mut restored = Vec::new();
        Arc::make_mut(&mut self.quality_overrides).retain(|link, faults| {
            faults.expire(fault);
            let is_degraded = faults.quality() != LinkQualityOverrides::default();
            restored.extend((!is_degraded).then_some(*link));
            is_degraded
        });
        restored.into_iter().for_each(|(from, to)| self.get_mut(from, to).has_quality_override = false);
    }

    /// Iterates over the links, as `(from, to)`, whose delay, loss, duplication, reordering or bandwidth a command has changed.
    pub fn links_with_quality_override(&self) -> impl Iterator<Item = (ActorIndex, ActorIndex)> {
        self.quality_overrides.keys().copied()
    }

    /// Returns the links, as `(from, to)`, on which a `hold` command is holding back messages.
    pub fn held_links(&self) -> Vec<(ActorIndex, ActorIndex)> {
        let held = self.links.iter().enumerate().filter(|(_, link)| link.is_holding_messages);
        held.map(|(at, _)| ((at / self.actor_count) as ActorIndex, (at % self.actor_count) as ActorIndex))
            .collect()
    }

    /// Blocks the links that cross a partition if `is_blocking` is true, and otherwise unblocks them.
    pub fn set_partition_links_blocked(&mut self, partition: &Partition, is_blocking: bool) {
        for (a, side) in partition.sides.iter().enumerate() {
            for (b, other) in partition.sides.iter().enumerate() {
                if a == b || (partition.is_one_way && (a, b) != (0, 1)) {
                    continue;
                }
                for from in side {
                    // An actor is never partitioned from itself, even if it is on several sides.
                    for to in other.iter().filter(|to| *to != from) {
                        let link = self.get_mut(*from, *to);
                        link.blocking_partition_count = if is_blocking {
                            link.blocking_partition_count.saturating_add(1)
                        } else {
                            link.blocking_partition_count.saturating_sub(1)
                        };
                    }
                }
            }
        }
    }
}
