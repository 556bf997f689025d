//! The monitor's check that a payment returns to the chain after a reorganisation has removed it.
//!
//! Blocks come at random and can be full, so the deadline is not a time. Once the network has been healthy for long enough
//! to carry the payment to every miner, the next block with spare room must contain it.

use self::ReinclusionDeadline::{DueInBlocksAboveHeight, PropagatingSince};
use super::{BlockTree, Coin};
use sim::prelude::*;

#[derive(Clone, Copy, Debug)]
enum ReinclusionDeadline {
    /// The payment has been spreading to the miners since this time. Some may still lack it, so no block has to contain
    /// it yet.
    PropagatingSince(Time),
    /// Every miner should have the payment by now, so the next block above this height that is not full must contain
    /// it.
    DueInBlocksAboveHeight(u64),
}

/// Checks that a payment to the shop returns to the chain in time after a reorganisation has removed it.
#[derive(Clone, Debug, Default)]
pub(super) struct ReinclusionTracker {
    /// When each missing payment must be back in the shop's chain, by coin. Covers only goods that the shop has
    /// delivered.
    deadlines: SortedMap<Coin, ReinclusionDeadline>,
    /// The greatest height of any block mined so far.
    highest_block_height: u64,
    has_active_fault: bool,
}

impl ReinclusionTracker {
    /// Records that a fault has begun (`healthy` is false) or that all faults have ended. Either way, each missing
    /// payment gets the full propagation time again, counted from `at`.
    pub fn set_cluster_healthy(&mut self, healthy: bool, at: Time) {
        self.has_active_fault = !healthy;
        self.deadlines.values_mut().for_each(|deadline| *deadline = PropagatingSince(at));
    }

    /// Starts a deadline at `at` for each of `coins` that `chain` does not spend. The caller passes coins for which the
    /// shop has delivered goods, so their payments must return to the chain.
    pub fn track_coins<'a>(&mut self, coins: impl Iterator<Item = &'a Coin>, chain: &BlockTree, at: Time) {
        for coin in coins.filter(|coin| chain.spend_height_and_payee(coin).is_none()) {
            self.deadlines.insert(*coin, PropagatingSince(at));
        }
    }

    /// Stops tracking all missing payments. The monitor calls this when the shop crashes, since it cannot resend them
    /// while it is down.
    pub fn clear(&mut self) {
        self.deadlines.clear();
    }

    /// Records a newly mined block. If no fault is active, each missing payment that has had `propagation_time` to
    /// reach every miner becomes due in any block higher than those mined before.
    pub fn on_block_mined(&mut self, height: u64, at: Time, propagation_time: Span) {
        for deadline in self.deadlines.values_mut().filter(|_| !self.has_active_fault) {
            if matches!(*deadline, PropagatingSince(since) if at.since(since) > propagation_time) {
                *deadline = DueInBlocksAboveHeight(self.highest_block_height);
            }
        }
        self.highest_block_height = self.highest_block_height.max(height);
    }

    /// Returns the coin of a missing payment that the shop's block at `height` should have contained. Returns `None` if
    /// no payment is due, or if the block is full, with `capacity` payments.
    pub fn find_overdue_coin(&mut self, chain: &BlockTree, height: u64, capacity: usize) -> Option<Coin> {
        self.deadlines.retain(|coin, _| chain.spend_height_and_payee(coin).is_none());
        chain.main_chain_block_at(height).filter(|block| block.payments.len() < capacity)?;
        let is_due = |deadline| matches!(deadline, DueInBlocksAboveHeight(above) if height > above);
        self.deadlines.iter().find(|(_, deadline)| is_due(**deadline)).map(|(coin, _)| *coin)
    }
}
