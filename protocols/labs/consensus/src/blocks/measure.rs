//! The measures computed from a run, and the plots over time.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);
    let miners = block_miners_in_shop_chain(trace);
    let mined = count_facts!(trace, Fact::Mines { .. });
    let mined_by_n1 = miners.iter().filter(|miner| **miner == ActorId::node(1)).count();
    let double_spends = count_facts!(trace, Fact::DoubleSpends { .. });

    /// Orders completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median time to complete an order.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The number of blocks mined.
    blocks = mined;
    /// The share of mined blocks that are not in the shop's chain at the end of the run.
    stale in "%" = percent((mined - miners.len() as f64).max(0.0), mined);
    /// The largest number of blocks that a node abandoned in one reorganisation.
    deepest_reorg in "blocks" = sample_facts!(trace, Fact::Reorganises { count, .. } => *count as f64).max_or_zero();
    /// The share of blocks in the shop's chain that n1 mined.
    n1_block_share in "%" = percent(mined_by_n1 as f64, miners.len() as f64);
    /// The share of finished double-spend attempts that succeeded.
    double_spend_rate in "%" = percent(double_spends, double_spends + count_facts!(trace, Fact::GivesUp { .. }));
}

/// The miner of each block in the shop's chain at the end of the run.
fn block_miners_in_shop_chain(trace: &Trace) -> Vec<ActorId> {
    // The shop is the last node.
    let shop = trace.facts.iter().map(|fact| fact.actor).filter(|actor| actor.is_node()).max();
    let mut miners = Vec::new();
    for (.., fact) in trace.facts_of_type().filter(|(_, node, _)| Some(*node) == shop) {
        match fact {
            Fact::Adds { miner, .. } => miners.push(*miner),
            Fact::Reorganises { height, .. } => miners.truncate(height.saturating_sub(1) as usize),
            // After a restart, the shop has only the blocks that were on its disk.
            Fact::Starts { size, .. } => miners.truncate(*size as usize),
            _ => {}
        }
    }
    miners
}

sim::plots! {
    /// The height of each node's chain. A drop means that the node abandoned blocks for another branch.
    "heights": "Chain height" in "blocks" {
        "height" => PlottedQuantity::fact_value_per_actor("adds", 0),
    }

    /// Orders delivered per second, and orders that were declined or abandoned.
    "answers": "Orders" in "1/s" {
        "delivered" => PlottedQuantity::SuccessRate,
        "declined or abandoned" => PlottedQuantity::FailureRate,
    }
}
