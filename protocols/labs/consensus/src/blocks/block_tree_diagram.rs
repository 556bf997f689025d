//! The picture of the blockchain: every block that any node holds, as a tree whose top row is the shop's chain.

mod scene;

use super::{Actor, Block, BlockId, Coin, Fact, LedgerProtocol, Miner, Payment, Settings};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED_PER_DIAGRAM};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use std::ops::RangeInclusive;

/// How many of the newest block heights the diagram normally shows, one per column.
const LATEST_BLOCK_HEIGHTS_SHOWN: u64 = 12;
/// How many block heights the diagram shows, one per column, when it explains an invariant violation caused by a fork. The
/// columns start at the last block before the fork.
const FORK_VIEW_COLUMNS: u64 = 7;
/// The most blocks shown at one height.
const MAX_SHOWN_BLOCKS_PER_HEIGHT: usize = 4;
/// How many blocks back the diagram searches for the last block that two chains share, to keep drawing cheap.
const MAX_FORK_SEARCH_DEPTH: u64 = 200;

/// A row of the block diagram, counted from the top. Row 0 holds the shop's chain.
type DiagramRow = u16;

/// A node's main chain, read from its disk if the node is down.
struct NodeMainChain<'a> {
    node_id: ActorId,
    blocks: &'a ChunkedVec<Arc<Block>>,
    node_state_if_up: Option<&'a Miner>,
}

impl NodeMainChain<'_> {
    fn block_id_at_height(&self, height: u64) -> Option<BlockId> {
        if height == 0 { Some(BlockId::default()) } else { Some(self.blocks.get(height - 1)?.id) }
    }

    fn contains(&self, id: BlockId) -> bool {
        self.block_id_at_height(id.height) == Some(id)
    }

    fn is_withholding(&self, id: BlockId) -> bool {
        self.contains(id) && self.node_state_if_up.is_some_and(|it| id.height > it.published_chain_height())
    }

    /// Returns the height of the last block that this chain shares with `other`, if they have diverged by at least two blocks
    /// each. Shorter forks are normal, and this node's unpublished blocks do not count. Also returns `None` if this node is down
    /// or the fork is deeper than [`MAX_FORK_SEARCH_DEPTH`].
    fn fork_height_with(&self, other: &Self) -> Option<u64> {
        let top = self.node_state_if_up?.published_chain_height().min(other.blocks.len());
        let is_shared = |height: &u64| self.block_id_at_height(*height) == other.block_id_at_height(*height);
        (top.saturating_sub(MAX_FORK_SEARCH_DEPTH)..=top).rfind(is_shared).filter(|height| height + 2 <= top)
    }
}

/// A node's switch to another branch. `fork_height` is the height of the last block that both branches share.
struct BranchSwitch<'a> {
    fork_height: u64,
    /// The payments in the blocks that the node abandoned.
    orphaned_payments: &'a [Payment],
}

/// The data from which the block tree is drawn.
struct BlockTreeDiagram<'a> {
    settings: &'a Settings,
    chains: &'a [NodeMainChain<'a>],
    shop_chain: &'a NodeMainChain<'a>,
    /// The coins for which the shop has delivered goods. If a block in the shop's chain pays one of them to anyone but the shop,
    /// the diagram marks it as a double spend.
    coins_for_delivered_goods: &'a SortedSet<Coin>,
    /// The recent events in which a node switched to another branch or rejected a block, newest first, each with its
    /// time and node.
    recent_fork_events: Vec<(Time, ActorId, &'a Fact)>,
    /// The blocks to draw, lowest first, each with its row in the diagram. Row 0 is the shop's chain.
    drawn_blocks: Vec<(&'a Block, DiagramRow)>,
    /// The payments in the blocks that a node abandoned when it switched branches. The list is filled only if the diagram shows
    /// an invariant violation and the switch happened at that same moment.
    orphaned_payments: &'a [Payment],
}

pub(super) fn block_tree_panel(cluster: &Cluster<'_, LedgerProtocol>, past: &TraceSoFar<'_>) -> Panel {
    let mut chains = Vec::new();
    let mut sale_coins = None;
    for (id, miner, durable) in cluster.nodes_with_disks(Actor::miner) {
        let blocks = miner.map_or(&durable.blocks, |miner| miner.chain.main_chain());
        chains.push(NodeMainChain { node_id: id, blocks, node_state_if_up: miner });
        sale_coins = Some(miner.map_or(&durable.delivered, |miner| &miner.shop.delivered));
    }
    // The shop is the last node.
    let (Some(shop_chain), Some(sale_coins)) = (chains.last(), sale_coins) else {
        return Panel::new("Block tree", Diagram::Graph(Graph::default())).with_id("blocks");
    };
    let facts = past.facts((Time::ZERO, past.time_in_view())).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM);
    let recent_fork_events =
        facts.filter(|it| matches!(it.2, Fact::Reorganises { .. } | Fact::Refuses { .. })).collect();
    let mut scene = BlockTreeDiagram {
        settings: cluster.settings,
        chains: &chains,
        shop_chain,
        coins_for_delivered_goods: sale_coins,
        recent_fork_events,
        drawn_blocks: Vec::new(),
        orphaned_payments: &[],
    };
    if let Some(start) = past.scene_start() {
        return scene.scene_panel(past, start);
    }

    let fork_height = chains.iter().filter_map(|chain| chain.fork_height_with(shop_chain)).min();
    let mut fork = past.shown_violation().and(fork_height);
    if let Some(switch) = past.shown_violation().and_then(|_| scene.branch_switch_at(past.time_in_view())) {
        fork = Some(switch.fork_height);
        scene.orphaned_payments = switch.orphaned_payments;
    }
    let top = chains.iter().map(|chain| chain.blocks.len()).max().unwrap_or(0);
    let latest = top.saturating_sub(LATEST_BLOCK_HEIGHTS_SHOWN - 1)..=top;
    let heights = fork.map_or(latest, |fork| fork..=top.min(fork + FORK_VIEW_COLUMNS - 1));
    scene.lay_out_blocks(heights.clone());
    if fork.is_some() && scene.orphaned_payments.is_empty() {
        // A chain split needs the room for its rival branches.
        scene.drawn_blocks.retain(|(block, row)| *row < 2 || chains.iter().any(|it| it.contains(block.id)));
    }
    let mut graph = scene.build_graph(*heights.start(), &|block| scene.build_block_card(block));
    graph.layout = if fork.is_some() { GraphLayout::FixedGrid } else { GraphLayout::GridClippedOnLeft };
    let title = format!("Block tree (the first branch is the chain of the shop, {})", shop_chain.node_id);
    let mut panel = Panel::new(&title, Diagram::Graph(graph)).with_id("blocks");
    scene.add_explanatory_notes(&mut panel, past, fork_height);
    panel
}

impl<'a> BlockTreeDiagram<'a> {
    /// The index of a block in `drawn_blocks`, if it is shown.
    fn drawn_block_index(&self, id: BlockId) -> Option<usize> {
        self.drawn_blocks.iter().position(|(block, _)| block.id == id)
    }

    /// Returns the switch to another branch that a node made at `time`, or `None` if no node switched then.
    fn branch_switch_at(&self, time: Time) -> Option<BranchSwitch<'a>> {
        self.recent_fork_events.iter().find_map(|&(at, _, fact)| match fact {
            Fact::Reorganises { height, payments, .. } if at == time => {
                Some(BranchSwitch { fork_height: height - 1, orphaned_payments: payments })
            }
            _ => None,
        })
    }

    /// Chooses the blocks to draw at these heights and gives each a row. The shop's chain takes row 0. Any other block
    /// stays in its parent's row if it can, and otherwise takes the first free row.
    fn lay_out_blocks(&mut self, heights: RangeInclusive<u64>) {
        for height in heights.filter(|height| *height > 0) {
            let mut found: Vec<&'a Block> = Vec::new();
            let followed = self.chains.iter().rev().filter_map(|chain| chain.blocks.get(height - 1));
            let miners = self.chains.iter().filter_map(|chain| chain.node_state_if_up);
            for block in followed.chain(miners.flat_map(|miner| miner.chain.side_branch_blocks_at(height))) {
                if found.len() < MAX_SHOWN_BLOCKS_PER_HEIGHT && found.iter().all(|it| it.id != block.id) {
                    found.push(block);
                }
            }
            let (first, beyond_shop) = (self.drawn_blocks.len(), height > self.shop_chain.blocks.len());
            let is_free = |rows: &[(&Block, u16)], row| rows[first..].iter().all(|(_, taken)| *taken != row);
            let mut forks = Vec::new();
            for block in found {
                let parent = self.drawn_block_index(block.parent).map(|index| self.drawn_blocks[index].1);
                let is_public = !self.chains.iter().any(|chain| chain.is_withholding(block.id));
                let inherited = parent.filter(|row| *row > 0 || beyond_shop && is_public);
                match if self.shop_chain.contains(block.id) { Some(0) } else { inherited } {
                    Some(row) if is_free(&self.drawn_blocks, row) => self.drawn_blocks.push((block, row)),
                    _ => forks.push(block),
                }
            }
            for block in forks {
                let row = (1..u16::MAX).find(|row| is_free(&self.drawn_blocks, *row));
                self.drawn_blocks.push((block, row.unwrap_or(1)));
            }
        }
    }

    fn build_graph(&self, lowest_height: u64, build_card: &dyn Fn(&Block) -> GraphCard) -> Graph {
        let card = |&(block, row): &(&Block, u16)| {
            build_card(block).placed_at((block.id.height - lowest_height) as u16, row)
        };
        let mut graph = Graph { cards: self.drawn_blocks.iter().map(card).collect(), ..Graph::default() };
        if lowest_height == 0 {
            graph.cards.push(GraphCard::new(DiagramItem::new("genesis block", Plain)));
        }
        for (index, (block, _)) in self.drawn_blocks.iter().enumerate() {
            let genesis = (lowest_height == 0 && block.id.height == 1).then_some(self.drawn_blocks.len());
            if let Some(parent) = self.drawn_block_index(block.parent).or(genesis) {
                graph.add_edge(index, parent, DiagramItem::default());
            }
        }
        graph
    }

    fn build_block_card(&self, block: &Block) -> GraphCard {
        let Block { id, miner, total, .. } = *block;
        let shop_height = self.shop_chain.blocks.len();
        let colour = ItemStyle::series_colour_for(miner.number().into());
        let (style, status) = if self.shop_chain.contains(id) {
            (colour, pluralize(shop_height + 1 - id.height, "confirmation"))
        } else if self.chains.iter().any(|chain| chain.is_withholding(id)) {
            (Pending, "secret".to_owned())
        } else if self.chains.iter().any(|chain| chain.contains(id)) {
            (colour, if id.height > shop_height { "unconfirmed" } else { "rival branch" }.to_owned())
        } else {
            (Down, "orphaned".to_owned())
        };
        let detail = format!("Miner {miner} mined this block. Its chain has a total work of {total}.");
        let heading = DiagramItem::new(&format!("block {} by {miner}", id.height), style);
        let mut card = GraphCard::new(heading.tooltip(&detail).selecting(miner));
        self.add_payment_summary(block, &mut card.lines);
        let mut add_line = |text: &str, style| card.lines.push(DiagramItem::new(text, style));
        let mut rejecters = Vec::new();
        let rejection = Fact::Refuses { height: id.height, miner };
        for (_, actor, fact) in &self.recent_fork_events {
            if **fact == rejection && block.payments.len() > 1 && !rejecters.contains(actor) {
                rejecters.push(*actor);
            }
        }
        if !rejecters.is_empty() {
            add_line(&format!("rejected by {}", join_with(&rejecters, ", ")), Violation);
        }
        add_line(&status, Plain);
        if self.was_mined_to_double_spend(block) {
            add_line("mined in secret", InTransition);
        }
        if self.settings.retarget {
            add_line(&format!("total work {}", block.total), Faint);
        }
        let tips = self.chains.iter().filter(|chain| chain.blocks.len() == id.height && chain.contains(id));
        let tips: Vec<ActorId> = tips.map(|chain| chain.node_id).collect();
        if !tips.is_empty() {
            let who =
                if tips.len() > 3 { pluralize(tips.len() as u64, "node") } else { join_with(&tips, ", ") };
            let detail = format!("The last block in the chain of {}.", join_as_prose_list(&tips));
            card.lines.push(DiagramItem::new(&format!("tip of {who}"), Leader).tooltip(&detail));
        }
        card
    }

    /// Whether `block` belongs to the secret branch with which an attacker undid a payment to the shop. Only blocks that are now
    /// in the shop's chain count.
    fn was_mined_to_double_spend(&self, block: &Block) -> bool {
        let orphans = self.drawn_blocks.iter().filter(|(other, _)| !self.shop_chain.contains(other.id));
        let overtaken = orphans.map(|(orphan, _)| orphan.id.height + 1).max().unwrap_or(0);
        let is_root = |(root, _): &(&Block, u16)| {
            let is_theft =
                |it: &Payment| self.double_spending_block(it.coin).is_some_and(|by| by.id == root.id);
            let is_earlier = root.miner == block.miner && root.id.height <= block.id.height;
            is_earlier && root.payments.iter().any(is_theft)
        };
        self.shop_chain.contains(block.id)
            && block.id.height <= overtaken
            && self.drawn_blocks.iter().any(is_root)
    }

    /// Returns the block that double-spends `coin`, if the diagram shows one. That is a block in the shop's chain that pays the
    /// coin to another payee, although the shop has delivered goods for it.
    fn double_spending_block(&self, coin: Coin) -> Option<&'a Block> {
        let shop = self.shop_chain.node_id;
        let diverts = |block: &&Block| block.payments.iter().any(|it| it.coin == coin && it.to != shop);
        let chain = self.drawn_blocks.iter().map(|(it, _)| *it).filter(|it| self.shop_chain.contains(it.id));
        chain.filter(|_| self.coins_for_delivered_goods.contains(&coin)).find(diverts)
    }

    /// Appends a one-line summary of `block`'s payments to `lines`, the text of the block's box in the diagram. If a payment is
    /// double-spent or does not go to the shop, the line describes that payment; otherwise it names the only purchase or counts
    /// the payments. A double spend adds a second line as a warning.
    fn add_payment_summary(&self, block: &Block, lines: &mut Vec<DiagramItem>) {
        let on_chain = self.shop_chain.contains(block.id);
        let stolen = block.payments.iter().find(|payment| self.double_spending_block(payment.coin).is_some());
        let diverted = block.payments.iter().find(|payment| payment.to != self.shop_chain.node_id);
        let Some(payment) = stolen.or(diverted).or(block.payments.first()) else {
            return lines.push(DiagramItem::new("no payments", Faint));
        };
        let (buyer, is_diverted) = (payment.coin.owner, payment.to != self.shop_chain.node_id);
        let is_lost = self.settings.potholes.forget_reorged_payments
            && !on_chain
            && self.orphaned_payments.contains(payment);
        let (text, style) = match block.payments.len() {
            _ if is_diverted => (format!("{buyer} pays itself"), InTransition),
            _ if stolen.is_some() => (format!("{buyer} pays the shop"), Plain),
            1 => (format!("{buyer} buys {}", payment.text), Plain),
            count => (pluralize(count as u64, "payment"), Plain),
        };
        let style = if stolen.is_some() || is_lost { Violation } else { style };
        lines.push(DiagramItem::new(&text, style).tooltip(&join_as_prose_list(block.payments.iter())));
        if stolen.is_some() {
            let text =
                if is_diverted { "double spend".to_owned() } else { format!("{} delivered", payment.text) };
            lines.push(DiagramItem::new(&text, Violation));
        }
    }

    /// Returns the diagram's note on how an attacker paid the shop, got the goods and took its coin back. Returns
    /// `None` if the drawn blocks contain no such double spend.
    fn describe_double_spend(&self) -> Option<String> {
        let (paid, payment, thief) = self.drawn_blocks.iter().find_map(|(block, _)| {
            let mut sales = block.payments.iter().filter(|payment| payment.to == self.shop_chain.node_id);
            sales.find_map(|payment| Some((block, payment, self.double_spending_block(payment.coin)?)))
        })?;
        let (buyer, wait) = (payment.coin.owner, pluralize(self.settings.confirmations, "confirmation"));
        Some(format!(
            "Double spend: miner {buyer} paid the shop in {}'s block {}, and the shop delivered the {} after {wait}. {buyer} then \
             published a longer branch that it had mined in secret, in which its own block {} pays the same coin back to {buyer}. \
             This reorganisation orphaned the payment.",
            paid.miner, paid.id.height, payment.text, thief.id.height
        ))
    }

    fn add_explanatory_notes(&self, panel: &mut Panel, past: &TraceSoFar<'_>, fork_height: Option<u64>) {
        match self.describe_double_spend() {
            Some(text) => panel.add_note(&text, Violation),
            None => whiteboard_helpers::add_violation_note(panel, past),
        }
        let latest =
            self.recent_fork_events.iter().find(|(.., fact)| matches!(fact, Fact::Reorganises { .. }));
        if let (Some((at, node, Fact::Reorganises { count, height, .. })), []) = (latest, &panel.notes[..]) {
            let (blocks, fork) = (pluralize(*count, "block"), height - 1);
            let text = format!(
                "Last reorganisation: at {at}, {node} orphaned {blocks} after block {fork} and switched to another branch."
            );
            panel.add_note(&text, Plain);
        }
        if let Some(height) = fork_height {
            let others = self.chains.iter().filter(|chain| chain.fork_height_with(self.shop_chain).is_some());
            let others = join_as_prose_list(others.map(|chain| chain.node_id));
            let text = format!(
                "Chain split: the shop's chain has diverged from that of {others} since block {height}."
            );
            panel.add_note(&text, if past.violation().is_some() { Violation } else { InTransition });
        }
        let wait = pluralize(self.settings.confirmations, "confirmation");
        let usual = if self.settings.potholes.deliver_too_soon { ", instead of the usual six" } else { "" };
        let key = format!(
            "Each block points to its parent. Miner n1 has {} % of the hash rate. The shop delivers after {wait}{usual}.",
            self.settings.hash_rate
        );
        panel.add_note(&key, Faint);
    }
}
