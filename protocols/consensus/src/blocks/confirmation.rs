//! The monitor's check that a payment returns to the chain after a reorganisation has removed it.
//!
//! Blocks come at random and can be full, so the deadline is not a time. Once the network has been healthy for long enough
//! to carry the payment to every miner, the next block with spare room must contain it.

use super::{BlockTree, Coin};
use sim::prelude::*;

#[derive(Clone, Copy, Debug)]
enum ReinclusionDeadline {
    /// Miners may not have received the payment yet.
    PropagatingSince(Time),
    /// Every block above this height was mined after all miners should have had the payment.
    DueInBlocksAboveHeight(u64),
}

#[derive(Clone, Debug, Default)]
pub(super) struct ReinclusionTracker {
    /// Coins that the shop has delivered for and that its chain does not contain.
    deadline_by_coin: SortedMap<Coin, ReinclusionDeadline>,
    /// The greatest height of any block mined so far.
    max_mined_height: u64,
    has_active_fault: bool,
}

impl ReinclusionTracker {
    /// Records that a fault has begun or that all faults have ended. Either restarts every wait.
    pub(super) fn set_cluster_healthy(&mut self, healthy: bool, at: Time) {
        self.has_active_fault = !healthy;
        self.deadline_by_coin
            .values_mut()
            .for_each(|missing| *missing = ReinclusionDeadline::PropagatingSince(at));
    }

    /// Starts the wait for each of these delivered coins that the shop's chain lacks.
    pub(super) fn track_coins<'a>(
        &mut self,
        coins: impl Iterator<Item = &'a Coin>,
        chain: &BlockTree,
        at: Time,
    ) {
        for coin in coins.filter(|coin| chain.spend_height_and_payee(coin).is_none()) {
            self.deadline_by_coin.insert(*coin, ReinclusionDeadline::PropagatingSince(at));
        }
    }

    /// Forgets all coins, because the shop has crashed.
    pub(super) fn clear(&mut self) {
        self.deadline_by_coin.clear();
    }

    /// Records a newly mined block. `propagation_time` is how long a payment may take to reach every miner.
    pub(super) fn on_block_mined(&mut self, height: u64, at: Time, propagation_time: Span) {
        for missing in self.deadline_by_coin.values_mut() {
            if !self.has_active_fault
                && matches!(*missing, ReinclusionDeadline::PropagatingSince(since) if at.since(since) > propagation_time)
            {
                *missing = ReinclusionDeadline::DueInBlocksAboveHeight(self.max_mined_height);
            }
        }
        self.max_mined_height = self.max_mined_height.max(height);
    }

    /// Returns a coin that the shop's block at `height` should have contained. Blocks hold up to `block_capacity` payments.
    pub(super) fn find_overdue_coin(
        &mut self,
        chain: &BlockTree,
        height: u64,
        block_capacity: usize,
    ) -> Option<Coin> {
        self.deadline_by_coin.retain(|coin, _| chain.spend_height_and_payee(coin).is_none());
        chain.main_chain_block_at(height).filter(|block| block.payments.len() < block_capacity)?;
        let is_due = |missing: &ReinclusionDeadline| matches!(*missing, ReinclusionDeadline::DueInBlocksAboveHeight(above) if height > above);
        self.deadline_by_coin.iter().find(|(_, missing)| is_due(missing)).map(|(coin, _)| *coin)
    }
}
