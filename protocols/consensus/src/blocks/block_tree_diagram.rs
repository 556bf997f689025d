//! The picture of the blockchain: every block that any node holds, as a tree whose top row is the shop's chain.

use super::{Actor, Block, BlockId, Coin, Fact, Miner, Payment, PaymentLedger, Settings};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// How many heights are shown while the picture follows the run.
const SHOWN_BLOCK_HEIGHT_COUNT: u64 = 12;
/// How many heights are shown from the fork behind a violation.
const HEIGHTS_SHOWN_AFTER_FORK: u64 = 7;
/// The most blocks shown at one height.
const MAX_SHOWN_BLOCKS_PER_HEIGHT: usize = 4;
/// How far back a fork is looked for, in blocks.
const MAX_FORK_SEARCH_DEPTH: u64 = 200;

/// A node's main chain, read from its disk if the node is down.
struct NodeMainChain<'a> {
    id: ActorId,
    main: &'a ChunkedVec<Arc<Block>>,
    miner: Option<&'a Miner>,
}

impl NodeMainChain<'_> {
    fn block_id_at_height(&self, height: u64) -> Option<BlockId> {
        if height == 0 { Some(BlockId::default()) } else { Some(self.main.get(height - 1)?.id) }
    }

    fn contains(&self, id: BlockId) -> bool {
        self.block_id_at_height(id.height) == Some(id)
    }

    fn is_withholding(&self, id: BlockId) -> bool {
        self.contains(id) && self.miner.is_some_and(|miner| id.height > miner.published_chain_height())
    }

    /// The height of the last block that this chain shares with `other`, if each has at least two public blocks after that.
    fn fork_height_with(&self, other: &Self) -> Option<u64> {
        let top = self.miner?.published_chain_height().min(other.main.len());
        let is_shared = |height: &u64| self.block_id_at_height(*height) == other.block_id_at_height(*height);
        (top.saturating_sub(MAX_FORK_SEARCH_DEPTH)..=top).rfind(is_shared).filter(|height| height + 2 <= top)
    }
}

/// The data from which the block tree is drawn.
struct BlockTreeDiagram<'a> {
    settings: &'a Settings,
    chains: &'a [NodeMainChain<'a>],
    shop: &'a NodeMainChain<'a>,
    /// The coins for which the shop has delivered.
    delivered_coins: &'a SortedSet<Coin>,
    /// Recent reorganisations and rejected blocks, newest first.
    recent_facts: Vec<(Time, ActorId, &'a Fact)>,
    /// The blocks in view, lowest first, each with its row.
    block_rows: Vec<(&'a Block, u16)>,
    /// The payments of the reorganisation that caused a recent violation.
    dropped_payments: &'a [Payment],
}

pub(super) fn block_tree_panel(cluster: &Cluster<'_, PaymentLedger>, past: &TraceSoFar<'_>) -> Panel {
    let mut chains = Vec::new();
    let mut delivered_coins = None;
    for (id, miner, durable) in cluster.nodes_with_disks(Actor::miner) {
        let main = miner.map_or(&durable.blocks, |miner| miner.chain.main());
        chains.push(NodeMainChain { id, main, miner });
        delivered_coins = Some(miner.map_or(&durable.delivered, |miner| &miner.shop.delivered));
    }
    // The shop is the last node.
    let (Some(shop), Some(delivered_coins)) = (chains.last(), delivered_coins) else {
        return Panel::new("Block tree", Diagram::Graph(Graph::default()));
    };
    let facts = past.facts((Time::ZERO, past.focus_time())).rev().take(MAX_FACTS_SCANNED);
    let recent_facts = facts.filter(|it| matches!(it.2, Fact::Drops { .. } | Fact::Refuses { .. })).collect();
    let mut scene = BlockTreeDiagram {
        settings: cluster.settings,
        chains: &chains,
        shop,
        delivered_coins,
        recent_facts,
        block_rows: Vec::new(),
        dropped_payments: &[],
    };
    let fork_height = chains.iter().filter_map(|chain| chain.fork_height_with(shop)).min();
    let fork = past.shown_violation().and_then(|_| scene.load_reorg(past.focus_time()).or(fork_height));
    let top = chains.iter().map(|chain| chain.main.len()).max().unwrap_or(0);
    let heights = fork.map_or(top.saturating_sub(SHOWN_BLOCK_HEIGHT_COUNT - 1)..=top, |fork| {
        fork..=top.min(fork + HEIGHTS_SHOWN_AFTER_FORK - 1)
    });
    scene.lay_out_blocks(heights.clone());
    if fork.is_some() && scene.dropped_payments.is_empty() {
        // A chain split needs the room for its rival branches.
        scene.block_rows.retain(|(block, row)| *row < 2 || chains.iter().any(|it| it.contains(block.id)));
    }
    let mut graph = scene.build_graph(*heights.start());
    graph.layout = if fork.is_some() { GraphLayout::FixedGrid } else { GraphLayout::GridKeepRightmost };
    let title = format!("Block tree (the top row is the chain of the shop, {})", shop.id);
    let mut panel = Panel::new(&title, Diagram::Graph(graph));
    scene.add_explanatory_notes(&mut panel, past, fork_height);
    panel
}

impl<'a> BlockTreeDiagram<'a> {
    /// The index of a block in `block_rows`, if it is shown.
    fn position_of(&self, id: BlockId) -> Option<usize> {
        self.block_rows.iter().position(|(block, _)| block.id == id)
    }

    /// Returns the fork height of the reorganisation at `time`, if there was one, and stores its payments in `dropped_payments`.
    fn load_reorg(&mut self, time: Time) -> Option<u64> {
        let (fork, payments) = self.recent_facts.iter().find_map(|(at, _, fact)| match *fact {
            Fact::Drops { height, payments, .. } if *at == time => Some((height - 1, payments)),
            _ => None,
        })?;
        self.dropped_payments = payments;
        Some(fork)
    }

    /// Gathers the blocks at these heights. A branch keeps its parent's row, and a fork takes the first free one.
    fn lay_out_blocks(&mut self, heights: RangeInclusive<u64>) {
        for height in heights.filter(|height| *height > 0) {
            let mut found: Vec<&'a Block> = Vec::new();
            let followed = self.chains.iter().rev().filter_map(|chain| chain.main.get(height - 1));
            let miners = self.chains.iter().filter_map(|chain| chain.miner);
            for block in followed.chain(miners.flat_map(|miner| miner.chain.side_blocks_at(height))) {
                if found.len() < MAX_SHOWN_BLOCKS_PER_HEIGHT && found.iter().all(|it| it.id != block.id) {
                    found.push(block);
                }
            }
            let (first, beyond_shop) = (self.block_rows.len(), height > self.shop.main.len());
            let is_free = |rows: &[(&Block, u16)], row| rows[first..].iter().all(|(_, taken)| *taken != row);
            let mut forks = Vec::new();
            for block in found {
                let parent = self.position_of(block.parent).map(|index| self.block_rows[index].1);
                let is_public = !self.chains.iter().any(|chain| chain.is_withholding(block.id));
                let inherited = parent.filter(|row| *row > 0 || beyond_shop && is_public);
                match if self.shop.contains(block.id) { Some(0) } else { inherited } {
                    Some(row) if is_free(&self.block_rows, row) => self.block_rows.push((block, row)),
                    _ => forks.push(block),
                }
            }
            for block in forks {
                let row = (1..u16::MAX).find(|row| is_free(&self.block_rows, *row));
                self.block_rows.push((block, row.unwrap_or(1)));
            }
        }
    }

    fn build_graph(&self, lowest: u64) -> Graph {
        let card = |&(block, row): &(&Block, u16)| {
            self.block_card(block).placed_at((block.id.height - lowest) as u16, row)
        };
        let mut graph = Graph { cards: self.block_rows.iter().map(card).collect(), ..Graph::default() };
        if lowest == 0 {
            graph.cards.push(GraphCard::new(DiagramItem::new("genesis block", Plain)));
        }
        for (index, (block, _)) in self.block_rows.iter().enumerate() {
            let genesis = (lowest == 0 && block.id.height == 1).then_some(self.block_rows.len());
            if let Some(parent) = self.position_of(block.parent).or(genesis) {
                graph.add_edge(index, parent, DiagramItem::default());
            }
        }
        graph
    }

    fn block_card(&self, block: &Block) -> GraphCard {
        let Block { id, miner, total, .. } = *block;
        let colour = ItemStyle::series_colour_for(miner.number().into());
        let (style, status) = if self.shop.contains(id) {
            (colour, pluralize(self.shop.main.len() + 1 - id.height, "confirmation"))
        } else if self.chains.iter().any(|chain| chain.is_withholding(id)) {
            (Pending, "secret".to_owned())
        } else if self.chains.iter().any(|chain| chain.contains(id)) {
            (colour, if id.height > self.shop.main.len() { "unconfirmed" } else { "rival branch" }.to_owned())
        } else {
            (Down, "orphaned".to_owned())
        };
        let detail = format!("Miner {miner} mined this block. Its chain has a total work of {total}.");
        let heading = DiagramItem::new(&format!("block {} by {miner}", id.height), style);
        let mut card = GraphCard::new(heading.tooltip(&detail).selecting(miner));
        self.add_payment_lines(block, &mut card.lines);
        let mut add_line = |text: &str, style| card.lines.push(DiagramItem::new(text, style));
        let mut rejecters = Vec::new();
        let rejection = Fact::Refuses { height: id.height, miner };
        for (_, actor, fact) in &self.recent_facts {
            if **fact == rejection && block.payments.len() > 1 && !rejecters.contains(actor) {
                rejecters.push(*actor);
            }
        }
        if !rejecters.is_empty() {
            add_line(&format!("rejected by {}", join_with(&rejecters, ", ")), Violation);
        }
        add_line(&status, Plain);
        if self.is_on_double_spend_branch(block) {
            add_line("mined in secret", InTransition);
        }
        if self.settings.retarget {
            add_line(&format!("total work {}", block.total), Faint);
        }
        let tips = self.chains.iter().filter(|chain| chain.main.len() == id.height && chain.contains(id));
        let tips: Vec<ActorId> = tips.map(|chain| chain.id).collect();
        if !tips.is_empty() {
            let who =
                if tips.len() > 3 { pluralize(tips.len() as u64, "node") } else { join_with(&tips, ", ") };
            let detail = format!("The last block in the chain of {}.", join_and(&tips));
            card.lines.push(DiagramItem::new(&format!("tip of {who}"), Leader).tooltip(&detail));
        }
        card
    }

    /// Whether a block belongs to the branch with which its miner overtook a payment to the shop.
    fn is_on_double_spend_branch(&self, block: &Block) -> bool {
        let orphans = self.block_rows.iter().filter(|(other, _)| !self.shop.contains(other.id));
        let overtaken = orphans.map(|(orphan, _)| orphan.id.height + 1).max().unwrap_or(0);
        let is_root = |(root, _): &(&Block, u16)| {
            let is_theft =
                |it: &Payment| self.double_spending_block(it.coin).is_some_and(|by| by.id == root.id);
            let is_earlier = root.miner == block.miner && root.id.height <= block.id.height;
            is_earlier && root.payments.iter().any(is_theft)
        };
        self.shop.contains(block.id) && block.id.height <= overtaken && self.block_rows.iter().any(is_root)
    }

    /// The block of the shop's chain that sends a delivered coin to somebody else.
    fn double_spending_block(&self, coin: Coin) -> Option<&'a Block> {
        let diverts =
            |block: &&Block| block.payments.iter().any(|it| it.coin == coin && it.to != self.shop.id);
        let chain = self.block_rows.iter().map(|(block, _)| *block).filter(|it| self.shop.contains(it.id));
        chain.filter(|_| self.delivered_coins.contains(&coin)).find(diverts)
    }

    /// Adds a line or two for a block's payments, choosing the one that matters most.
    fn add_payment_lines(&self, block: &Block, lines: &mut Vec<DiagramItem>) {
        let on_chain = self.shop.contains(block.id);
        let stolen = block.payments.iter().find(|payment| self.double_spending_block(payment.coin).is_some());
        let diverted = block.payments.iter().find(|payment| payment.to != self.shop.id);
        let Some(payment) = stolen.or(diverted).or(block.payments.first()) else {
            return lines.push(DiagramItem::new("no payments", Faint));
        };
        let (buyer, is_diverted) = (payment.coin.owner, payment.to != self.shop.id);
        let is_lost =
            self.settings.potholes.forget_undone && !on_chain && self.dropped_payments.contains(payment);
        let (text, style) = match block.payments.len() {
            _ if is_diverted => (format!("{buyer} pays itself"), InTransition),
            _ if stolen.is_some() => (format!("{buyer} pays the shop"), Plain),
            1 => (format!("{buyer} buys {}", payment.text), Plain),
            count => (pluralize(count as u64, "payment"), Plain),
        };
        let style = if stolen.is_some() || is_lost { Violation } else { style };
        lines.push(DiagramItem::new(&text, style).tooltip(&join_and(block.payments.iter())));
        if stolen.is_some() {
            let text =
                if is_diverted { "double spend".to_owned() } else { format!("{} delivered", payment.text) };
            lines.push(DiagramItem::new(&text, Violation));
        }
    }

    /// Describes a double spend among the visible blocks, if there is one.
    fn describe_double_spend(&self) -> Option<String> {
        let (paid, payment, thief) = self.block_rows.iter().find_map(|(block, _)| {
            let mut sales = block.payments.iter().filter(|payment| payment.to == self.shop.id);
            sales.find_map(|payment| Some((block, payment, self.double_spending_block(payment.coin)?)))
        })?;
        let (buyer, wait) = (payment.coin.owner, pluralize(self.settings.depth, "confirmation"));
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
            None => whiteboard_helpers::explain_violation(panel, past),
        }
        let latest = self.recent_facts.iter().find(|(.., fact)| matches!(fact, Fact::Drops { .. }));
        if let (Some((at, node, Fact::Drops { count, height, .. })), []) = (latest, &panel.notes[..]) {
            let (blocks, fork) = (pluralize(*count, "block"), height - 1);
            let text = format!(
                "Last reorganisation: at {at}, {node} orphaned {blocks} after block {fork} and switched to another branch."
            );
            panel.add_note(&text, Plain);
        }
        if let Some(height) = fork_height {
            let others = self.chains.iter().filter(|chain| chain.fork_height_with(self.shop).is_some());
            let others = join_and(others.map(|chain| chain.id));
            let text = format!(
                "Chain split: the shop's chain has diverged from that of {others} since block {height}."
            );
            panel.add_note(&text, if past.violation().is_some() { Violation } else { InTransition });
        }
        let wait = pluralize(self.settings.depth, "confirmation");
        let usual = if self.settings.potholes.deliver_too_soon { ", instead of the usual six" } else { "" };
        let key = format!(
            "Each block points to its parent. Miner n1 has {} % of the hash rate. The shop delivers after {wait}{usual}.",
            self.settings.power
        );
        panel.add_note(&key, Faint);
    }
}
