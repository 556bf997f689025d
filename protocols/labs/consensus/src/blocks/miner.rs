//! A blockchain node: a miner, or the shop, which follows the chain without mining (Nakamoto 2008, section 5).
//!
//! No proof of work is computed. The time to mine a block is sampled from an exponential distribution, as if from many
//! independent attempts. That distribution is memoryless, so a miner loses nothing by starting over on a new tip.

use super::block::INITIAL_DIFFICULTY;
use super::byzantine::{MiningStrategy, WithheldBranchState};
use super::{
    Block, BlockId, BlockTree, Coin, Context, DiskRecord, Durable, Event, Fact, Message, OrderOutcome,
    Payment, Settings, Shop, Timer, fact,
};
use sim::client::next_node;
use sim::prelude::*;

/// The maximum number of payments in a block.
pub(super) const MAX_PAYMENTS_PER_BLOCK: usize = 8;
/// The longest that the mining timer may be overdue and still yield a block. A longer delay means that the node was
/// paused, and a paused node does not mine.
const PAUSE_DETECTION_THRESHOLD: Span = Span::millis(20);
/// The capacity of a miner's peer table. The table is used only with the `unfiltered_peers` pothole (injected bug), which
/// makes a miner ignore blocks from peers that are not in it. An attacker with this many identities can displace all honest
/// peers.
pub const PEER_TABLE_SLOTS: u8 = 8;

#[derive(Clone, Debug, Serialize)]
pub struct Miner {
    /// Whether this node is a miner or the shop.
    pub role: Role,
    pub chain: BlockTree,
    /// The mempool: payments that are waiting for a block.
    pub pool: SortedMap<Coin, Payment>,
    pub shop: Shop,
    /// At the shop: payments for goods already delivered that a reorganisation has removed from its chain, kept for
    /// resending to the miners. Empty at other nodes.
    shop_payments_to_resend: SortedMap<Coin, Payment>,
    /// The blocks that the miner is withholding, if it is Byzantine.
    pub secret: WithheldBranchState,
    /// How many blocks this node has abandoned in reorganisations.
    pub dropped: u64,
    /// When the next block will be mined, on the node's monotonic clock.
    mining_timer_due_at: Time,
    /// The node number (3 for n3) of the peer to which this node last announced its newest block. Peers take turns.
    last_tip_sent_to_node: u16,
    /// The peers that have most recently connected to this miner, newest first. The table is used only with the
    /// `unfiltered_peers` pothole, which makes a miner ignore blocks from all other peers. An attacker can then isolate the
    /// miner by filling every slot.
    peer_table: Vec<ActorId>,
    pub(super) unsynced_writes: UnsyncedWrites,
}

/// The target time between blocks, or `None` if the difficulty is fixed.
fn target_block_interval(settings: &Settings) -> Option<Span> {
    settings.retarget.then_some(settings.block_time)
}

impl Miner {
    pub fn start(durable: &Durable, context: &mut Context<'_>) -> Self {
        let chain = BlockTree::from_main_chain(&durable.blocks);
        let is_shop = context.me() == context.settings().shop_id();
        let role = if is_shop { fact::SHOP_ROLE } else { fact::MINER_ROLE };
        context.report_fact(Fact::Starts { role, size: chain.height() });
        context.set_timer(Timer::Status, context.settings().status_interval);
        let wallet = durable.payments_for_delivered_goods.iter();
        let lost = wallet.filter(|payment| chain.spend_height_and_payee(&payment.coin).is_none());
        let shop_payments_to_resend = lost.map(|payment| (payment.coin, payment.clone())).collect();
        let mut miner = Self {
            shop_payments_to_resend,
            role,
            chain,
            pool: SortedMap::new(),
            shop: Shop::from_delivered_coins(&durable.delivered),
            secret: WithheldBranchState::default(),
            dropped: 0,
            mining_timer_due_at: Time::ZERO,
            last_tip_sent_to_node: context.me().number(),
            peer_table: Vec::new(),
            unsynced_writes: UnsyncedWrites::default(),
        };
        miner.arm_mining_timer(context);
        miner
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        self.publish_withheld_blocks_if_honest(context);
        match event {
            Event::Timer(Timer::Block) => self.mine_block(context),
            Event::Timer(Timer::Status) => self.announce_tip_to_next_peer(context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(_) | Event::LabCommand { .. } | Event::DiskFailed { .. } => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        use Message::{Block, Connect, GetBlocks, Order, Payment, Rebroadcast, Reply, Tip};
        match message {
            Order { number, payment } => {
                let is_new = self.shop.try_open_order(from, number, &payment, self.unsynced_writes, context);
                if is_new {
                    send_to_peers(&Payment(payment.clone()), context);
                    let coin = payment.coin;
                    self.add_to_mempool(payment);
                    self.answer_confirmed_orders(&[coin], context);
                }
            }
            Payment(payment) => self.add_to_mempool(payment),
            Rebroadcast(payments) => payments.iter().for_each(|it| self.add_to_mempool(it.clone())),
            Reply { number, answer: OrderOutcome::Delivered } => self.on_goods_received(number, context),
            Connect { names } => _ = self.admit_peer(from, names, context),
            Tip { tip, total } if self.admit_peer(from, 1, context) => self.on_tip(from, tip, total, context),
            GetBlocks { known } if self.admit_peer(from, 0, context) => {
                let blocks = self.chain.blocks_after_locator(&known, self.published_chain_height());
                if !blocks.is_empty() {
                    context.send(from, Block(blocks));
                }
            }
            Block(blocks) if self.admit_peer(from, 0, context) => self.on_blocks(from, &blocks, context),
            Block(_) => context.rule("peers", || {
                format!("ignores new blocks from {from}, because {from} is not in its peer table")
            }),
            _ => {}
        }
    }

    // --- mining ---

    /// Sets the mining timer to a random delay that depends on the difficulty and on the node's share of the hash rate.
    fn arm_mining_timer(&mut self, context: &mut Context<'_>) {
        let settings = context.settings();
        let share = settings.hash_rate_basis_points(context.me());
        if share == 0 {
            return;
        }
        let difficulty = self.chain.next_difficulty(target_block_interval(settings));
        let mean = settings.block_time.0 as f64 * difficulty as f64 / INITIAL_DIFFICULTY as f64;
        let span = -libm::log(context.new_rng().random_fraction()) * mean * 10_000.0 / share as f64;
        let span = Span(span as u64).max(Span::micros(1));
        self.mining_timer_due_at = Time(context.monotonic_time().0.saturating_add(span.0));
        context.set_timer(Timer::Block, span);
    }

    fn mine_block(&mut self, context: &mut Context<'_>) {
        if context.monotonic_time().since(self.mining_timer_due_at) > PAUSE_DETECTION_THRESHOLD {
            context.report_fact(Fact::MissedBlock);
            return self.arm_mining_timer(context);
        }
        let strategy = MiningStrategy::active_on_this_node(context);
        let own = self.double_spend_payment(strategy, context);
        let others = self.pool.values().filter(|one| own.as_ref().is_none_or(|own| own.coin != one.coin));
        let capacity = if miner_has_one_payment_limit(context) { 1 } else { MAX_PAYMENTS_PER_BLOCK };
        let mut payments: Vec<Payment> = others.take(capacity).cloned().collect();
        payments.extend(own);
        let interval = target_block_interval(context.settings());
        let block =
            self.chain.build_next_block(context.me(), context.wall_clock().to_virtual(), payments, interval);
        let id = block.id;
        let adjusts = context.settings().retarget;
        context.rule("mine", || {
            let difficulty =
                if adjusts { format!(" at the adjusted difficulty {}", block.work) } else { String::new() };
            let (height, payments) = (id.height, pluralize(block.payments.len() as u64, "payment"));
            let total = block.total;
            format!(
                "mines block {height} with {payments}{difficulty}, which brings its chain's work to {total}"
            )
        });
        context.report_fact(Fact::Mines { height: id.height });
        self.chain.insert(Arc::new(block));
        self.switch_to_tip(id, context);
        self.publish_or_withhold_block(strategy, context);
    }

    /// Sends every other node the main-chain blocks from height `above_height + 1` to height `max_height`, inclusive.
    pub(super) fn broadcast_blocks(&self, above_height: u64, max_height: u64, context: &mut Context<'_>) {
        let blocks = self.chain.blocks_between(above_height, max_height).cloned().collect();
        send_to_peers(&Message::Block(blocks), context);
    }

    // --- other nodes ---

    /// Returns whether to accept a message from `from`, and updates the peer table. The shop accepts every message, and so does a
    /// miner unless the `unfiltered_peers` pothole (injected bug) is on.
    ///
    /// With that pothole, the sender must already have been in the table before this call. A sender that is new, or that requests
    /// several slots, gets `slots_requested` slots. If the table is full, that evicts the oldest peers.
    fn admit_peer(&mut self, from: ActorId, slots_requested: u8, context: &mut Context<'_>) -> bool {
        let settings = context.settings();
        if !settings.potholes.unfiltered_peers || context.me() == settings.shop_id() {
            return true;
        }
        let known = self.peer_table.contains(&from);
        if slots_requested > 1 || (slots_requested == 1 && !known) {
            if slots_requested > 1 {
                context.rule("peers", || {
let evicted: SortedSet<_> = self.peer_table.iter().filter(|peer| **peer != from).collect();
let gives = format!("gives {slots_requested} of its {PEER_TABLE_SLOTS} peer slots to {from}");
if evicted.is_empty() { return gives; }
format!("{gives} and evicts {}, without noticing that all these identities belong to one node", join_as_prose_list(evicted)) });
                context.concerns(&from);
            }
            self.peer_table.splice(0..0, std::iter::repeat_n(from, slots_requested.into()));
            self.peer_table.truncate(PEER_TABLE_SLOTS.into());
        }
        known
    }

    /// Tells the next peer, in round-robin order, about this node's newest published block. The shop also resends to
    /// that peer the payments that dropped out of its chain after it had delivered the goods.
    fn announce_tip_to_next_peer(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::Status, context.settings().status_interval);
        let nodes = context.settings().nodes + 1;
        let next = next_node(ActorId::node(self.last_tip_sent_to_node), nodes);
        let peer = if next == context.me() { next_node(next, nodes) } else { next };
        self.last_tip_sent_to_node = peer.number();
        self.send_chain_tip(peer, context);
        self.resend_orphaned_payments(peer, context);
        self.launch_eclipse_attack(context);
    }

    /// Resends to miner `to` the payments that a reorganisation removed after the shop had delivered the goods, so that
    /// they are mined again. Does nothing if the `rebroadcast` setting is off.
    fn resend_orphaned_payments(&self, to: ActorId, context: &mut Context<'_>) {
        let orphaned = &self.shop_payments_to_resend;
        if context.settings().rebroadcast && !orphaned.is_empty() {
            context.rule("rebroadcast", || {
                let payments = pluralize(orphaned.len() as u64, "unconfirmed payment");
                format!("resends {payments} to {to}")
            });
            context.send(to, Message::Rebroadcast(orphaned.values().cloned().collect()));
        }
    }

    fn send_chain_tip(&self, peer: ActorId, context: &mut Context<'_>) {
        let tip = self.chain.block_id_at_height(self.published_chain_height());
        let total = self.chain.get(tip).map_or(0, |block| block.total);
        context.send(peer, Message::Tip { tip, total });
    }

    /// Handles a peer's announcement that its chain ends in block `tip` and has the total work `work`. If this node lacks that
    /// block, it requests the missing blocks. Otherwise it switches to the peer's chain if that has more work, or replies with
    /// its own tip if the peer's has less and it is withholding no blocks.
    fn on_tip(&mut self, from: ActorId, tip: BlockId, work: u64, context: &mut Context<'_>) {
        if tip.height > 0 && !self.chain.contains(tip) {
            context.rule("peers", || {
                format!("asks {from} for blocks, because it lacks {from}'s tip, block {}", tip.height)
            });
            self.request_blocks(from, context);
        } else if work > self.chain.total_work() {
            // The node has this branch but does not follow it, because it was withholding blocks when the branch arrived.
            self.apply_fork_choice(tip, context);
        } else if work < self.chain.total_work() && self.secret.hidden == 0 {
            self.send_chain_tip(from, context);
        }
    }

    fn request_blocks(&self, peer: ActorId, context: &mut Context<'_>) {
        let known = self.chain.block_locator(self.published_chain_height());
        context.send(peer, Message::GetBlocks { known });
    }

    /// Validates received blocks, adds them to the block tree, and applies the fork-choice rule.
    fn on_blocks(&mut self, from: ActorId, blocks: &[Arc<Block>], context: &mut Context<'_>) {
        let mut last = None;
        for block in blocks.iter() {
            let (height, payments) = (block.id.height, block.payments.len());
            if self.chain.contains(block.id) {
                continue;
            }
            if block.parent.height > 0 && !self.chain.contains(block.parent) {
                context.rule("validate", || {
                    format!("asks {from} for earlier blocks, because it lacks the parent of block {height}")
                });
                self.request_blocks(from, context);
                break;
            }
            if miner_has_one_payment_limit(context) && payments > 1 {
                context.rule("validate", || {
                    let work = blocks.last().map_or(0, |tip| tip.total);
                    let (miner, own) = (block.miner, self.chain.total_work());
                    format!(
                        "rejects {miner}'s block {height}, and with it a branch whose total work is {work}, because the block has \
                         {payments} payments and this miner allows only one, although the shop accepts such blocks; \
                         its own chain's work stays at {own}"
                    )
                });
                context.concerns(&(block.id, &block.payments));
                context.report_fact(Fact::Refuses { height, miner: block.miner });
                break;
            }
            // Accept fixed and adjusted difficulty alike, because the block may predate a pothole being switched on or off.
            let rules = [None, Some(context.settings().block_time)];
            if !rules.into_iter().any(|rule| self.chain.is_valid_block(block, rule)) {
                context.rule("validate", || {
                    format!("rejects block {height}, because it breaks a consensus rule")
                });
                break;
            }
            self.chain.insert(Arc::clone(block));
            last = Some(block.id);
        }
        if let Some(last) = last {
            self.apply_fork_choice(last, context);
        }
    }

    /// Switches to the branch that ends in `id` if it has more work. On a tie, the branch that was seen first wins.
    fn apply_fork_choice(&mut self, id: BlockId, context: &mut Context<'_>) {
        if self.secret.hidden > 0 {
            return self.on_competing_block(id, context);
        }
        let total = self.chain.get(id).map_or(0, |block| block.total);
        let (measure, theirs, own) = match context.settings().potholes.count_blocks {
            true => ("length", id.height, self.chain.height()),
            false => ("total work", total, self.chain.total_work()),
        };
        context.rule("fork-choice", || {
            let verb = if theirs > own { "follows" } else { "ignores" };
            let (exceeds, tip) = (if theirs > own { "exceeds" } else { "does not exceed" }, id.height);
            let work = self.chain.total_work();
            let lapse = match (theirs > own) == (total > work) {
                true => String::new(),
                false => {
                    let (fork_height, shared_work) =
                        std::iter::successors(self.chain.get(id), |block| self.chain.get(block.parent))
                            .find(|block| self.chain.block_id_at_height(block.id.height) == block.id)
                            .map_or((0, 0), |block| (block.id.height, block.total));
                    let mean = |sum: u64, height: u64| (sum - shared_work) / (height - fork_height).max(1);
                    let (new, old) = (mean(total, id.height), mean(work, self.chain.height()));
                    format!(
                        ", although that branch's total work is {total} and its own chain's is {work} \
                         (since the fork, their average difficulties are {new} and {old})"
                    )
                }
            };
            format!(
                "{verb} the branch that ends in block {tip}, because its {measure}, {theirs}, \
                 {exceeds} {own}{lapse}"
            )
        });
        if theirs > own {
            self.secret.racing = false;
            self.switch_to_tip(id, context);
        }
    }

    /// Makes the branch that ends in `id` the main chain. Payments in abandoned blocks return to the mempool.
    pub(super) fn switch_to_tip(&mut self, id: BlockId, context: &mut Context<'_>) {
        let had = self.chain.total_work();
        let change = self.chain.switch_to_tip(id);
        let record = DiskRecord::Blocks { above: change.from, blocks: Arc::clone(&change.added) };
        self.unsynced_writes.write_and_sync(record, context);
        for payment in change.added.iter().flat_map(|block| block.payments.iter()) {
            self.pool.remove(&payment.coin);
            self.shop_payments_to_resend.remove(&payment.coin);
        }
        if !change.dropped.is_empty() {
            let (count, has) = (change.dropped.len() as u64, self.chain.total_work());
            self.dropped += count;
            let payments: Arc<[Payment]> =
                change.dropped.iter().flat_map(|block| block.payments.iter().cloned()).collect();
            let mut missing = payments.to_vec();
            missing.retain(|payment| self.chain.spend_height_and_payee(&payment.coin).is_none());
            let was_sale = |it: &&Payment| it.to == context.me() && self.shop.delivered.contains(&it.coin);
            for payment in missing.iter().filter(was_sale) {
                self.shop_payments_to_resend.insert(payment.coin, payment.clone());
            }
            let forgets = context.settings().potholes.forget_reorged_payments;
            context.rule("reorganise", || {
                let (blocks, lost) = (pluralize(count, "block"), pluralize(missing.len() as u64, "payment"));
                let orphans = format!("orphans {blocks} above height {}", change.from);
                let Some(first) = missing.first().filter(|_| forgets) else {
                    return format!("{orphans} and requeues {lost} that the new branch lacks");
                };
                let block = change.dropped.iter().find(|block| block.payments.contains(first));
                format!(
                    "{orphans} and discards {lost} that the new branch lacks, instead of refilling its \
                     mempool; the payment for {} was in block {}",
                    first.text,
                    block.map_or(0, |block| block.id.height)
                )
            });
            context.concerns(&missing);
            for payment in missing.into_iter().filter(|_| !forgets) {
                context.report_fact(Fact::Returns { text: Arc::clone(&payment.text) });
                self.pool.insert(payment.coin, payment);
            }
            context.report_fact(Fact::Reorganises { count, height: change.from + 1, had, has, payments });
        }
        for block in change.added.iter() {
            let Block { id, miner, total, .. } = **block;
            context.report_fact(Fact::Adds { height: id.height, miner, total });
        }
        self.arm_mining_timer(context);
        self.answer_confirmed_orders(&self.shop.coins_of_open_orders(), context);
    }

    // --- payments ---

    /// Adds a payment to the mempool, unless its coin is already spent or waiting there.
    fn add_to_mempool(&mut self, payment: Payment) {
        if self.chain.spend_height_and_payee(&payment.coin).is_none() {
            self.pool.entry(payment.coin).or_insert(payment);
        }
    }

    /// At the shop: answers each open order whose coin is in `coins`, once the block that spends the coin has enough
    /// confirmations (Nakamoto 2008, section 11). The shop delivers the goods if that block pays the shop. It declines if the
    /// buyer has spent the coin elsewhere.
    fn answer_confirmed_orders(&mut self, coins: &[Coin], context: &mut Context<'_>) {
        let (me, depth, height) = (context.me(), context.settings().confirmations, self.chain.height());
        let deep = |coin: &Coin| {
            let (block_height, to) = self.chain.spend_height_and_payee(coin)?;
            (height + 1 >= block_height + depth).then_some((*coin, block_height, to))
        };
        for (coin, block_height, to) in coins.iter().filter_map(deep) {
            let answer = if to == me { OrderOutcome::Delivered } else { OrderOutcome::NotPaid };
            context.rule("deliver", || {
                let confirmations = pluralize(height + 1 - block_height, "confirmation");
                let item = self.shop.ordered_item(&coin);
                match to == me {
                    true => format!("delivers, because the payment for {item} in block {block_height} has {confirmations} and it requires {depth}"),
                    false => format!("refuses to deliver, because block {block_height}, with {confirmations}, pays the coin to {to}"),
                }
            });
            context.concerns(&coin);
            self.shop.settle_order(coin, answer, block_height, &mut self.unsynced_writes, context);
        }
    }
}

/// Whether this miner allows only one payment per block. With the `inconsistent_rules` pothole, every third miner does.
fn miner_has_one_payment_limit(context: &Context<'_>) -> bool {
    let (me, settings) = (context.me(), context.settings());
    settings.potholes.inconsistent_rules && me != settings.shop_id() && me.number().is_multiple_of(3)
}

/// Sends a message to every other node.
fn send_to_peers(message: &Message, context: &mut Context<'_>) {
    let me = context.me();
    context.broadcast(context.settings().node_ids().filter(|node| *node != me), message);
}
