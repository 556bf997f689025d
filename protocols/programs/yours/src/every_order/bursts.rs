//! A **burst** lasts while some node's message to itself is waiting. In a timed run that message joins the node's queue as the
//! handler ends, so whatever has reached the node by then goes first. But a burst is short, and a message that is sent during it
//! normally arrives after it. The search allows no more than that, or it would blame programs for orders that cannot happen.
//!
//! That rule is dropped if the processing times could add up to the shortest latency. Other actors move in between only if an
//! invariant or a checker could tell.

use super::World;
use super::actors::Envelope;
use sim::time::Span;

/// Marks a waiting message that was sent during the current burst.
pub(super) const RECENT: u32 = 1 << 31;

/// A burst of more events than this counts as long whatever the settings, because its length multiplies the states.
const MAX_SHORT_BURST: u64 = 200;

/// What can happen during a burst. A search begins with the first, and moves on when that turns out to leave orders out.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Overtaking {
    /// Only the busy node moves. The moves of other actors can wait as long as no invariant or checker sees the burst's events.
    AtOneNode,
    /// Any actor moves, but no recent message arrives.
    ByOlderMessages,
    /// A burst may last as long as a message's flight, so there is no rule.
    Unlimited,
}

pub(super) struct Bursts {
    pub overtaking: Overtaking,
    /// How many events are certainly over before a message can arrive.
    max_events: usize,
    is_processing_free: bool,
}

impl Bursts {
    pub fn new(world: &World, overtaking: Overtaking) -> Self {
        let work = world.max_processing_time(world.settings().processing_time);
        let max_events = world.min_latency().0 / work.0.max(1);
        Self {
            overtaking,
            max_events: max_events.min(MAX_SHORT_BURST) as usize,
            is_processing_free: work == Span::ZERO,
        }
    }

    /// The nodes whose messages to themselves are among `waiting`, in order and with repeats. There are none if no rule applies.
    #[inline]
    pub fn busy_nodes(&self, waiting: &[u32], envelopes: &[Envelope]) -> impl Iterator<Item = u16> {
        let waiting = if self.overtaking == Overtaking::Unlimited { &[] } else { waiting };
        let all = waiting.iter().map(|number| &envelopes[(number & !RECENT) as usize]);
        all.filter(|envelope| envelope.from == envelope.to).map(|envelope| envelope.to)
    }

    /// Whether a message can get ahead of its receiver's message to itself. If processing takes no time, it must arrive at the same
    /// instant, and the kernel then takes the sender with the lower number first.
    pub fn can_overtake(&self, envelope: &Envelope) -> bool {
        !self.is_processing_free || envelope.from <= envelope.to
    }

    /// Whether a burst may outlast a message's flight. Half of its events may be the nodes' own, and half may deliver the messages
    /// that were waiting.
    pub fn is_long(&self, own_events: u32, waiting_count: usize) -> bool {
        2 * waiting_count.max(own_events as usize + 1) > self.max_events
    }
}
