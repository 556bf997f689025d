//! The monitor's check that a payment returns to the chain after a reorganisation has removed it.
//!
//! Blocks come at random and can be full, so the deadline is not a time. Once the network has been healthy for long enough
//! to carry the payment to every miner, the next block with spare room must contain it.

use self::ReinclusionDeadline::{DueInBlocksAboveHeight, PropagatingSince};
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
    deadlines: SortedMap<Coin, ReinclusionDeadline>,
    /// The greatest height of any block mined so far.
    max_mined_height: u64,
    has_active_fault: bool,
}

impl ReinclusionTracker {
    /// Records that a fault has begun or that all faults have ended. Either restarts every wait.
    pub fn set_cluster_healthy(&mut self, healthy: bool, at: Time) {
        self.has_active_fault = !healthy;
        self.deadlines.values_mut().for_each(|deadline| *deadline = PropagatingSince(at));
    }

    /// Starts the wait for each of these delivered coins that the shop's chain lacks.
    pub fn track_coins<'a>(&mut self, coins: impl Iterator<Item = &'a Coin>, chain: &BlockTree, at: Time) {
        for coin in coins.filter(|coin| chain.spend_height_and_payee(coin).is_none()) {
            self.deadlines.insert(*coin, PropagatingSince(at));
        }
    }

    /// Forgets all coins, because the shop has crashed.
    pub fn clear(&mut self) {
        self.deadlines.clear();
    }

    /// Records a newly mined block. `propagation_time` is how long a payment may take to reach every miner.
    pub fn on_block_mined(&mut self, height: u64, at: Time, propagation_time: Span) {
        for deadline in self.deadlines.values_mut().filter(|_| !self.has_active_fault) {
            if matches!(*deadline, PropagatingSince(since) if at.since(since) > propagation_time) {
                *deadline = DueInBlocksAboveHeight(self.max_mined_height);
            }
        }
        self.max_mined_height = self.max_mined_height.max(height);
    }

    /// Returns a coin that the shop's block at `height` should have contained. Blocks hold up to `capacity` payments.
    pub fn find_overdue_coin(&mut self, chain: &BlockTree, height: u64, capacity: usize) -> Option<Coin> {
        self.deadlines.retain(|coin, _| chain.spend_height_and_payee(coin).is_none());
        chain.main_chain_block_at(height).filter(|block| block.payments.len() < capacity)?;
        let is_due = |deadline| matches!(deadline, DueInBlocksAboveHeight(above) if height > above);
        self.deadlines.iter().find(|(_, deadline)| is_due(**deadline)).map(|(coin, _)| *coin)
    }
}
