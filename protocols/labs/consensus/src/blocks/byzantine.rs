//! Byzantine miners that withhold blocks.
//!
//! - `selfish`: the miner publishes its blocks only when the public chain is about to catch up, which wastes the honest miners'
//!   work (Eyal and Sirer, “Majority is not Enough”, 2014, section 4).
//! - `steal`: the miner pays the shop while holding a secret block that sends the same coin back to itself. It publishes its
//!   branch once it has the goods and the branch is longer (Nakamoto 2008, section 11). If peer tables are unprotected, it also
//!   fills them with Sybil identities, so that miners hear from no one else (Heilman and others, “Eclipse Attacks”, 2015).
//! - `split-view`: the log operator shows its victims a different log. See [`super::log_node`].

use super::miner::PEER_TABLE_SLOTS;
use super::{Coin, Context, Fact, Message, Miner, Payment};
use sim::prelude::*;

pub(super) const BYZANTINE_STRATEGY_IDS: &[&str] = &["selfish", "double-spend", "split-view"];

/// A miner that attempts a double spend abandons its secret branch once the public chain is this many blocks longer,
/// because it is then unlikely to catch up.
const MAX_ATTACKER_LAG_BLOCKS: u64 = 6;

/// A miner's policy for publishing its blocks. An honest miner publishes them at once. A selfish miner withholds them to waste
/// other miners' work, and a double-spender withholds them to undo a payment later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MiningStrategy {
    Honest,
    Selfish,
    DoubleSpend,
}

impl MiningStrategy {
    /// Returns the strategy that this node follows now. Fault injection can change it during a run.
    pub fn active_on_this_node(context: &Context<'_>) -> Self {
        match context.byzantine_behaviour() {
            Some("selfish") => MiningStrategy::Selfish,
            Some("double-spend") => MiningStrategy::DoubleSpend,
            _ => MiningStrategy::Honest,
        }
    }
}

/// What a Byzantine miner tracks about the blocks that it has mined but not yet published.
#[derive(Clone, Debug, Default, Serialize)]
pub struct WithheldBranchState {
    /// How many blocks at the end of the miner's chain it has not yet published.
    pub hidden: u64,
    /// The height of the highest competing chain that this miner has seen, which its secret branch must beat.
    public_chain_height: u64,
    /// Whether this selfish miner has just published a branch as long as the honest miners' chain. If so, it publishes
    /// its next block at once, to win the tie.
    pub racing: bool,
    /// The double spend that this miner is attempting, if any.
    double_spend_attempt: Option<DoubleSpendAttempt>,
}

/// An attacker's payment to the shop, which it plans to undo once the shop has delivered the goods.
#[derive(Clone, Debug, Serialize)]
struct DoubleSpendAttempt {
    payment_to_shop: Payment,
    goods_received: bool,
}

impl Miner {
    /// Returns the height of this miner's chain without the blocks that it keeps secret. For an honest miner, that is
    /// the whole chain.
    pub fn published_chain_height(&self) -> u64 {
        self.chain.height() - self.secret.hidden
    }

    /// Publishes all withheld blocks if the miner has stopped being Byzantine.
    pub fn publish_withheld_blocks_if_honest(&mut self, context: &mut Context<'_>) {
        if self.secret.hidden > 0 && MiningStrategy::active_on_this_node(context) == MiningStrategy::Honest {
            context.rule("withhold", || "stops withholding blocks, because its attack has ended".to_owned());
            self.publish_withheld_blocks(0, context);
        }
    }

    /// Returns the payment that sends the attacker's coin back to itself, for the first block of its secret branch.
    /// Returns `None` if `strategy` is not to double-spend, or if that branch already exists.
    pub fn double_spend_payment(&self, strategy: MiningStrategy, context: &Context<'_>) -> Option<Payment> {
        (strategy == MiningStrategy::DoubleSpend && self.secret.hidden == 0)
            .then(|| self.attacker_payment_to_shop(self.chain.height() + 1, context).with_payee(context.me()))
    }

    fn attacker_payment_to_shop(&self, coin_serial: u64, context: &Context<'_>) -> Payment {
        let coin = Coin { owner: context.me(), number: coin_serial };
        Payment { coin, to: context.settings().shop_id(), text: "gold".into() }
    }

    /// Publishes the block just mined, or adds it to the miner's secret branch. A miner with no secret blocks publishes it if it
    /// is honest, or if its last published branch was tied with the public chain. With its first secret block, a double-spender
    /// also orders the goods that it plans not to pay for.
    pub fn publish_or_withhold_block(&mut self, strategy: MiningStrategy, context: &mut Context<'_>) {
        let height = self.chain.height();
        if self.secret.hidden == 0 && (strategy == MiningStrategy::Honest || self.secret.racing) {
            self.secret.racing = false;
            return self.broadcast_blocks(height - 1, height, context);
        }
        if self.secret.hidden == 0 {
            self.secret.public_chain_height = height - 1;
        }
        self.secret.hidden += 1;
        let public_height = self.secret.public_chain_height;
        context.rule("withhold", || {
            format!("withholds block {height}, while the public chain has height {public_height}")
        });
        context.report_fact(Fact::Hides { height });
        if strategy == MiningStrategy::DoubleSpend && self.secret.hidden == 1 {
            let gold = self.attacker_payment_to_shop(height, context);
            context.rule("withhold", || {
                format!("pays for gold with a coin that its secret block {height} sends back to itself")
            });
            context.report_fact(Fact::Pays { text: Arc::clone(&gold.text) });
            context.send(gold.to, Message::Order { number: height, payment: gold.clone() });
            self.secret.double_spend_attempt =
                Some(DoubleSpendAttempt { payment_to_shop: gold, goods_received: false });
        }
        self.try_double_spend(context);
    }

    /// Broadcasts the blocks that this miner has kept secret, except the newest `blocks_to_keep` of them.
    fn publish_withheld_blocks(&mut self, blocks_to_keep: u64, context: &mut Context<'_>) {
        let (from, upto) = (self.published_chain_height(), self.chain.height() - blocks_to_keep);
        self.secret.hidden = blocks_to_keep;
        context.rule("withhold", || {
            let public = self.secret.public_chain_height;
            format!("publishes its branch up to block {upto}, while the public chain has height {public}")
        });
        if blocks_to_keep == 0 {
            context.report_fact(Fact::Publishes { count: upto - from });
            self.secret.double_spend_attempt = None;
        }
        self.broadcast_blocks(from, upto, context);
    }

    /// Decides what to do with this miner's secret branch when another miner's block `id` extends the public chain.
    ///
    /// A selfish miner that still leads by two or more blocks publishes its branch up to the height of `id`. If it leads by one
    /// or is level, it publishes the whole branch, and if it is behind, it abandons the branch. A double-spender abandons its
    /// branch only once it is `MAX_ATTACKER_LAG_BLOCKS` behind.
    pub fn on_competing_block(&mut self, id: super::block::BlockId, context: &mut Context<'_>) {
        use MiningStrategy::{DoubleSpend, Selfish};
        let (tip, height) = (id.height, self.chain.height());
        if tip <= self.secret.public_chain_height {
            return;
        }
        self.secret.public_chain_height = tip;
        match (MiningStrategy::active_on_this_node(context), height.checked_sub(tip)) {
            (DoubleSpend, _) if tip < height + MAX_ATTACKER_LAG_BLOCKS => self.try_double_spend(context),
            (Selfish, Some(ahead)) if ahead > 1 => self.publish_withheld_blocks(ahead, context),
            (Selfish, Some(ahead)) => {
                self.publish_withheld_blocks(0, context);
                self.secret.racing = ahead == 0;
            }
            _ => {
                context.rule("withhold", || {
                    format!(
                        "gives up its branch at height {height}, because the public chain has reached {tip}"
                    )
                });
                context.report_fact(Fact::GivesUp { count: self.secret.hidden });
                self.secret = WithheldBranchState::default();
                self.switch_to_tip(id, context);
            }
        }
    }

    // --- double spending ---

    /// Handles the shop's reply that it has delivered the goods for the attacker's order `request_number`. If that order belongs
    /// to the current double-spend attempt, the attacker may now publish its secret branch. It does so as soon as the branch is
    /// longer than the public chain.
    pub fn on_goods_received(&mut self, request_number: u64, context: &mut Context<'_>) {
        if let Some(attempt) = &mut self.secret.double_spend_attempt {
            attempt.goods_received |= attempt.payment_to_shop.coin.number == request_number;
        }
        self.try_double_spend(context);
    }

    /// Completes a double spend by publishing the attacker's secret branch, which undoes its payment to the shop. Does
    /// nothing until the shop has delivered the goods and that branch is longer than the public chain.
    fn try_double_spend(&mut self, context: &mut Context<'_>) {
        let Some(attempt) = &self.secret.double_spend_attempt else { return };
        if attempt.goods_received && self.chain.height() > self.secret.public_chain_height {
            context.report_fact(Fact::DoubleSpends { text: Arc::clone(&attempt.payment_to_shop.text) });
            self.publish_withheld_blocks(0, context);
        }
    }

    /// Mounts an eclipse attack: connects to every other miner under enough fake identities to fill its peer table. Does nothing
    /// unless this miner is a double-spender and the `unfiltered_peers` pothole is on.
    pub fn launch_eclipse_attack(&self, context: &mut Context<'_>) {
        let settings = context.settings();
        let is_thief = || MiningStrategy::active_on_this_node(context) == MiningStrategy::DoubleSpend;
        if !settings.potholes.unfiltered_peers || !is_thief() {
            return;
        }
        let (me, shop) = (context.me(), settings.shop_id());
        let miners = settings.node_ids().filter(|node| *node != me && *node != shop);
        context.broadcast(miners, &Message::Connect { names: PEER_TABLE_SLOTS });
    }
}
