//! The monitor's check that a payment returns to the chain after a reorganisation has removed it.
//!
//! Blocks come at random and can be full, so the deadline is not a time. Once the network has been healthy for long enough
//! to carry the payment to every miner, the next block with spare room must contain it.

use self::OrphanedPaymentStatus::{DueInNextBlock, ReachingMinersSince};
use super::{BlockTree, Coin};
use sim::prelude::*;

/// Whether an orphaned payment is still on its way to the miners or is already due in a block. A payment is orphaned if a
/// reorganisation removes it from the shop's chain after the shop has delivered the goods.
#[derive(Clone, Copy, Debug)]
enum OrphanedPaymentStatus {
    /// The payment has been on its way back to the miners since this time. No block has to contain it yet, because some miners
    /// may not have received it.
    ReachingMinersSince(Time),
    /// Every miner should have received the payment again by now, so the next block above `above_height` that is not full must
    /// contain it.
    DueInNextBlock { above_height: u64 },
}

/// Tracks the payments that a reorganisation has removed from the shop's chain, so that the monitor can check that they are mined
/// again. Once a payment has had time to reach every miner, it must be in the next block that is not full.
#[derive(Clone, Debug, Default)]
pub(super) struct OrphanedPaymentTracker {
    /// The status of each payment that dropped out of the shop's chain after the shop had delivered the goods, keyed by its coin.
    status_by_coin: SortedMap<Coin, OrphanedPaymentStatus>,
    /// The greatest height of any block mined so far.
    highest_block_height: u64,
    has_active_fault: bool,
}

impl OrphanedPaymentTracker {
    /// Records that a fault has begun (`healthy` is false) or that all faults have ended. In both cases, each orphaned payment
    /// gets the full propagation time again, counted from `at`, because a fault can make miners lose or miss it.
    pub fn set_cluster_healthy(&mut self, healthy: bool, at: Time) {
        self.has_active_fault = !healthy;
        self.status_by_coin.values_mut().for_each(|status| *status = ReachingMinersSince(at));
    }

    /// Starts tracking the payments that have dropped out of the shop's `chain`, as of time `at`. `sale_coins` are coins for
    /// which the shop has delivered goods. Those that have no payment in `chain` are tracked.
    pub fn track_orphaned_payments<'a>(
        &mut self,
        sale_coins: impl Iterator<Item = &'a Coin>,
        chain: &BlockTree,
        at: Time,
    ) {
        for coin in sale_coins.filter(|coin| chain.spend_height_and_payee(coin).is_none()) {
            self.status_by_coin.insert(*coin, ReachingMinersSince(at));
        }
    }

    /// Stops waiting for the payments that have dropped out of the shop's chain. The monitor calls this when the shop
    /// crashes, because the shop cannot resend them while it is down.
    pub fn forget_all_payments(&mut self) {
        self.status_by_coin.clear();
    }

    /// Records that a block was mined at `height`, and marks orphaned payments as due. A payment becomes due once it has had more
    /// than `propagation_time` to reach the miners, unless a fault is active. From then on, any block that is not full and is
    /// higher than all blocks mined before this one must include it, if the chain does not already.
    pub fn on_block_mined(&mut self, height: u64, at: Time, propagation_time: Span) {
        for status in self.status_by_coin.values_mut().filter(|_| !self.has_active_fault) {
            if matches!(*status, ReachingMinersSince(since) if at.since(since) > propagation_time) {
                *status = DueInNextBlock { above_height: self.highest_block_height };
            }
        }
        self.highest_block_height = self.highest_block_height.max(height);
    }

    /// Returns the coin of an orphaned payment that was due in the shop's block at `height` but is missing from it. Returns
    /// `None` if there is no such payment, or if the block is full. It first stops tracking each payment whose coin is recorded
    /// in `chain` again.
    pub fn coin_of_overdue_payment(
        &mut self,
        chain: &BlockTree,
        height: u64,
        max_payments_per_block: usize,
    ) -> Option<Coin> {
        self.status_by_coin.retain(|coin, _| chain.spend_height_and_payee(coin).is_none());
        chain.main_chain_block_at(height).filter(|block| block.payments.len() < max_payments_per_block)?;
        let is_due = |status| matches!(status, DueInNextBlock { above_height } if height > above_height);
        self.status_by_coin.iter().find(|(_, status)| is_due(**status)).map(|(coin, _)| *coin)
    }
}
