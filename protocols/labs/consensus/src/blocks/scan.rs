//! Checks the shop's deliveries against its current chain, independently of the monitor.

use super::{Actor, Invariant, LedgerProtocol};
use sim::protocol::Cluster;

/// The invariants that the current state violates, each with an explanation.
pub(super) fn find_violations(cluster: &Cluster<'_, LedgerProtocol>) -> Vec<(Invariant, String)> {
    let shop = cluster.settings.shop_id();
    let Some(miner) = cluster.actor_state(shop).and_then(Actor::miner) else { return Vec::new() };
    let check = |coin| {
        let (height, to) = miner.chain.spend_height_and_payee(coin).filter(|(_, to)| *to != shop)?;
        let sentence = format!(
            "the shop, {shop}, delivered goods, but block {height} double-spends the coin that paid \
             for them, sending it to {to}"
        );
        Some((Invariant::PaymentFinality, sentence))
    };
    miner.shop.delivered.iter().filter_map(check).collect()
}
