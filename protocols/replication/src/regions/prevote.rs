//! Before a voter asks others to follow it, it finds out whether it could win (Ongaro, “Consensus: Bridging Theory and Practice”,
//! 2014, section 9.6).
//!
//! Whoever says yes to a bid waits anew before it makes one itself. A voter that reaches too few, or hears no answers, would so keep
//! those from leading who could. For the same reason a leader hands over only to a voter that most others answer.

use super::Context;
use super::message::Message;
use super::replica::Replica;
use serde::Serialize;
use sim::{ActorId, Time};

/// A voter's last answer.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Polled {
    /// When the question left, by the clock of who asked.
    asked: Time,
    /// No leader counts on it.
    free: bool,
}

impl Replica {
    /// Asks all other voters. That binds nobody, and changes nothing for them.
    pub(super) fn poll(&self, context: &mut Context<'_>) {
        let (me, rows, asked) = (context.me(), self.rows, context.monotonic());
        for voter in context.settings().voters(rows).iter().filter(|voter| **voter != me) {
            context.send(*voter, Message::Poll { rows, asked });
        }
    }

    pub fn on_poll(&self, from: ActorId, asked: Time, context: &mut Context<'_>) {
        let (rows, epoch, free) = (self.rows, self.epoch(), !self.is_bound(context));
        context.send(from, Message::Polled { rows, epoch, asked, free });
    }

    pub fn on_polled(
        &mut self,
        from: ActorId,
        epoch: u64,
        asked: Time,
        free: bool,
        context: &mut Context<'_>,
    ) {
        self.seen = self.seen.max(epoch);
        if self.polled.get(&from).is_none_or(|known| known.asked < asked) {
            self.polled.insert(from, Polled { asked, free });
        }
        let since = self.bids_at;
        if !self.leads() && self.is_majority(|polled| polled.free && polled.asked >= since, context) {
            self.bid_to_lead(context);
        }
    }

    /// Whether most voters have answered it lately.
    pub(super) fn reaches_most(&self, context: &Context<'_>) -> bool {
        let (now, patience) = (context.monotonic(), context.settings().patience);
        self.is_majority(|polled| now.since(polled.asked) < patience, context)
    }

    /// It is one of them itself.
    fn is_majority(&self, counts: impl Fn(&Polled) -> bool, context: &Context<'_>) -> bool {
        self.polled.values().filter(|polled| counts(polled)).count() + 1
            >= context.settings().majority(self.rows)
    }
}
