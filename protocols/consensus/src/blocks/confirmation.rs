//! The monitor's check that a payment returns to the chain after a reorganisation has removed it.
//!
//! Blocks come at random and can be full, so the deadline is not a time. Once the network has been healthy for long enough
//! to carry the payment to every miner, the next block with spare room must contain it.

use self::ReinclusionDeadline::{DueInBlocksAboveHeight, PropagatingSince};
use super::{BlockTree, Coin};
use sim::prelude::*;

#[derive(Clone, Copy, Debug)]
enum ReinclusionDeadline {
    /// The shop's payment dropped out of the chain, and has had since this time to reach the miners again. Some may
    /// still lack it, so no block has to contain it yet.
    PropagatingSince(Time),
    /// Every miner should by now have the payment that dropped out of the shop's chain, so the next block above this
    /// height that is not full must contain it.
    DueInBlocksAboveHeight(u64),
}

/// Checks that a payment to the shop returns to the chain in time after a reorganisation has removed it.
#[derive(Clone, Debug, Default)]
pub(super) struct ReinclusionTracker {
    /// For each coin whose payment dropped out of the shop's chain after the shop had delivered the goods, when that
    /// payment must be back in the chain.
    deadlines: SortedMap<Coin, ReinclusionDeadline>,
    /// The greatest height of any block mined so far.
    highest_block_height: u64,
    has_active_fault: bool,
}

impl ReinclusionTracker {
    /// Records that a fault has begun (`healthy` is false) or that all faults have ended. Either way, each payment that
    /// has dropped out of the shop's chain gets the full time to reach the miners again, counted from `at`.
    pub fn set_cluster_healthy(&mut self, healthy: bool, at: Time) {
        self.has_active_fault = !healthy;
        self.deadlines.values_mut().for_each(|deadline| *deadline = PropagatingSince(at));
    }

    /// Takes `coins` for which the shop has delivered goods, and starts waiting at time `at` for those that `chain`
    /// does not spend: their payments have dropped out of the chain and must return to it.
    pub fn track_if_lost<'a>(&mut self, coins: impl Iterator<Item = &'a Coin>, chain: &BlockTree, at: Time) {
        for coin in coins.filter(|coin| chain.spend_height_and_payee(coin).is_none()) {
            self.deadlines.insert(*coin, PropagatingSince(at));
        }
    }

    /// Stops waiting for the payments that have dropped out of the shop's chain. The monitor calls this when the shop
    /// crashes, because the shop cannot resend them while it is down.
    pub fn clear(&mut self) {
        self.deadlines.clear();
    }

    /// Records that a block was mined at `height`. Unless a fault is active, each payment that dropped out of the
    /// shop's chain and has had `propagation_time` to reach the miners again must now appear in the next new block with
    /// room.
    pub fn on_block_mined(&mut self, height: u64, at: Time, propagation_time: Span) {
        for deadline in self.deadlines.values_mut().filter(|_| !self.has_active_fault) {
            if matches!(*deadline, PropagatingSince(since) if at.since(since) > propagation_time) {
                *deadline = DueInBlocksAboveHeight(self.highest_block_height);
            }
        }
        self.highest_block_height = self.highest_block_height.max(height);
    }

    /// Returns the coin of a payment that dropped out of the shop's `chain` and should have been mined again in the
    /// block at `height`. Returns `None` if there is none, or if that block already holds its `capacity` of payments.
    pub fn find_overdue_coin(&mut self, chain: &BlockTree, height: u64, capacity: usize) -> Option<Coin> {
        self.deadlines.retain(|coin, _| chain.spend_height_and_payee(coin).is_none());
        chain.main_chain_block_at(height).filter(|block| block.payments.len() < capacity)?;
        let is_due = |deadline| matches!(deadline, DueInBlocksAboveHeight(above) if height > above);
        self.deadlines.iter().find(|(_, deadline)| is_due(**deadline)).map(|(coin, _)| *coin)
    }
}
