//! The picture of the blockchain: every block that any node holds, as a tree whose top row is the shop's chain.

use super::{Actor, Block, BlockId, Coin, Fact, Miner, Payment, PaymentLedger, Settings};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED};
use sim::prelude::*;
use sim::whiteboard::{Diagram, DiagramItem, Graph, GraphCard, GraphLayout, ItemStyle, Panel, TraceSoFar};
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

    fn is_on_main_chain(&self, id: BlockId) -> bool {
        self.block_id_at_height(id.height) == Some(id)
    }

    fn is_withholding(&self, id: BlockId) -> bool {
        self.is_on_main_chain(id)
            && self.miner.is_some_and(|miner| id.height > miner.published_chain_height())
    }

    /// The height of the last block that this chain shares with `other`, if each has at least two public blocks after that.
    fn fork_height_with(&self, other: &Self) -> Option<u64> {
        let top = self.miner?.published_chain_height().min(other.main.len());
        let mut heights = (top.saturating_sub(MAX_FORK_SEARCH_DEPTH)..=top).rev();
        heights
            .find(|height| self.block_id_at_height(*height) == other.block_id_at_height(*height))
            .filter(|height| height + 2 <= top)
    }
}

/// The data from which the block tree is drawn.
struct BlockTreeDiagramBuilder<'a> {
    settings: &'a Settings,
    node_chains: &'a [NodeMainChain<'a>],
    shop_chain: &'a NodeMainChain<'a>,
    /// The coins for which the shop has delivered.
    delivered_coins: &'a SortedSet<Coin>,
    /// Recent reorganisations and rejected blocks, newest first.
    recent_trace_facts: Vec<(Time, ActorId, &'a Fact)>,
    /// The blocks in view, lowest first, each with its row.
    visible_block_rows: Vec<(&'a Block, u16)>,
    /// The payments of the reorganisation that caused a recent violation.
    payments_dropped_by_reorg: &'a [Payment],
}

pub(super) fn block_tree_panel(cluster: &Cluster<'_, PaymentLedger>, past: &TraceSoFar<'_>) -> Panel {
    let mut holders = Vec::new();
    let mut delivered_coins = None;
    for (id, miner, durable) in cluster.nodes_with_disks(Actor::miner) {
        let main = miner.map_or(&durable.blocks, |miner| miner.chain.main());
        holders.push(NodeMainChain { id, main, miner });
        delivered_coins = Some(miner.map_or(&durable.delivered, |miner| &miner.shop.delivered));
    }
    // The shop is the last node.
    let (Some(shop_chain), Some(delivered_coins)) = (holders.last(), delivered_coins) else {
        return Panel::new("Block tree", Diagram::Graph(Graph::default()));
    };
    let is_shown =
        |(.., fact): &(Time, ActorId, &Fact)| matches!(fact, Fact::Drops { .. } | Fact::Refuses { .. });
    let recent_trace_facts =
        past.facts((Time::ZERO, past.focus_time())).rev().take(MAX_FACTS_SCANNED).filter(is_shown).collect();
    let (settings, visible_block_rows) = (cluster.settings, Vec::new());
    let mut scene = BlockTreeDiagramBuilder {
        settings,
        node_chains: &holders,
        shop_chain,
        delivered_coins,
        recent_trace_facts,
        visible_block_rows,
        payments_dropped_by_reorg: &[],
    };
    let fork_height = holders.iter().filter_map(|holder| holder.fork_height_with(shop_chain)).min();
    let fork = if past.shown_violation().is_some() {
        scene.load_reorg_and_fork_height(past.focus_time()).or(fork_height)
    } else {
        None
    };
    let top = holders.iter().map(|holder| holder.main.len()).max().unwrap_or(0);
    let heights = fork.map_or(top.saturating_sub(SHOWN_BLOCK_HEIGHT_COUNT - 1)..=top, |fork| {
        fork..=top.min(fork + HEIGHTS_SHOWN_AFTER_FORK - 1)
    });
    scene.lay_out_blocks(heights.clone());
    if fork.is_some() && scene.payments_dropped_by_reorg.is_empty() {
        // A chain split needs the room for its rival branches.
        scene.visible_block_rows.retain(|(block, row)| {
            *row < 2 || holders.iter().any(|holder| holder.is_on_main_chain(block.id))
        });
    }
    let mut graph = scene.build_graph(*heights.start());
    graph.layout = if fork.is_some() { GraphLayout::FixedGrid } else { GraphLayout::GridKeepRightmost };
    let title = format!("Block tree (the top row is the chain of the shop, {})", shop_chain.id);
    let mut panel = Panel::new(&title, Diagram::Graph(graph));
    scene.add_explanatory_notes(&mut panel, past, fork_height);
    panel
}

impl<'a> BlockTreeDiagramBuilder<'a> {
    /// Returns the fork height of the reorganisation at `time`, if there was one, and stores its payments in `payments_dropped_by_reorg`.
    fn load_reorg_and_fork_height(&mut self, time: Time) -> Option<u64> {
        let (fork, payments) = self.recent_trace_facts.iter().find_map(|(at, _, fact)| match *fact {
            Fact::Drops { height, payments, .. } if *at == time => Some((height - 1, payments)),
            _ => None,
        })?;
        self.payments_dropped_by_reorg = payments;
        Some(fork)
    }

    /// Gathers the blocks at these heights. A branch keeps its parent's row, and a fork takes the first free one.
    fn lay_out_blocks(&mut self, heights: RangeInclusive<u64>) {
        for height in heights.filter(|height| *height > 0) {
            let mut found: Vec<&'a Block> = Vec::new();
            let followed = self.node_chains.iter().rev().filter_map(|holder| holder.main.get(height - 1));
            let miners = self.node_chains.iter().filter_map(|holder| holder.miner);
            for block in followed.chain(miners.flat_map(|miner| miner.chain.side_blocks_at(height))) {
                if found.len() < MAX_SHOWN_BLOCKS_PER_HEIGHT && found.iter().all(|other| other.id != block.id)
                {
                    found.push(block);
                }
            }
            let (first, beyond_shop) = (self.visible_block_rows.len(), height > self.shop_chain.main.len());
            let mut forks = Vec::new();
            for block in found {
                let parent = self
                    .visible_block_rows
                    .iter()
                    .find(|(other, _)| other.id == block.parent)
                    .map(|(_, row)| *row);
                let is_public = !self.node_chains.iter().any(|holder| holder.is_withholding(block.id));
                let inherited = parent.filter(|row| *row > 0 || beyond_shop && is_public);
                match if self.shop_chain.is_on_main_chain(block.id) { Some(0) } else { inherited } {
                    Some(row) if self.visible_block_rows[first..].iter().all(|(_, taken)| *taken != row) => {
                        self.visible_block_rows.push((block, row));
                    }
                    _ => forks.push(block),
                }
            }
            for block in forks {
                let is_free =
                    |row: &u16| self.visible_block_rows[first..].iter().all(|(_, taken)| taken != row);
                self.visible_block_rows.push((block, (1..u16::MAX).find(is_free).unwrap_or(1)));
            }
        }
    }

    fn build_graph(&self, lowest_height: u64) -> Graph {
        let mut graph = Graph::default();
        for (block, row) in &self.visible_block_rows {
            graph
                .cards
                .push(self.block_card(block).placed_at((block.id.height - lowest_height) as u16, *row));
        }
        if lowest_height == 0 {
            graph.cards.push(GraphCard::new(DiagramItem::new("genesis block", ItemStyle::Plain)));
        }
        for (index, (block, _)) in self.visible_block_rows.iter().enumerate() {
            let parent = self.visible_block_rows.iter().position(|(other, _)| other.id == block.parent);
            if let Some(parent) = parent
                .or((lowest_height == 0 && block.id.height == 1).then_some(self.visible_block_rows.len()))
            {
                graph.add_edge(index, parent, DiagramItem::default());
            }
        }
        graph
    }

    fn block_card(&self, block: &Block) -> GraphCard {
        let (id, miner) = (block.id, block.miner);
        let colour = ItemStyle::series_colour_for(miner.number().into());
        let (style, status) = if self.shop_chain.is_on_main_chain(id) {
            (colour, pluralize(self.shop_chain.main.len() + 1 - id.height, "confirmation"))
        } else if self.node_chains.iter().any(|holder| holder.is_withholding(id)) {
            (ItemStyle::Pending, "secret".to_owned())
        } else if self.node_chains.iter().any(|holder| holder.is_on_main_chain(id)) {
            (
                colour,
                if id.height > self.shop_chain.main.len() { "unconfirmed" } else { "rival branch" }
                    .to_owned(),
            )
        } else {
            (ItemStyle::Down, "orphaned".to_owned())
        };
        let detail =
            format!("Miner {miner} mined this block. Its chain has a total work of {}.", block.total);
        let mut card = GraphCard::new(
            DiagramItem::new(&format!("block {} by {miner}", id.height), style)
                .tooltip(&detail)
                .selecting(miner),
        );
        self.add_payment_lines(block, &mut card.lines);
        let mut rejecters = Vec::new();
        let rejection = Fact::Refuses { height: id.height, miner };
        for (_, actor, fact) in &self.recent_trace_facts {
            if **fact == rejection && block.payments.len() > 1 && !rejecters.contains(actor) {
                rejecters.push(*actor);
            }
        }
        if !rejecters.is_empty() {
            card.lines.push(DiagramItem::new(
                &format!("rejected by {}", join_with(&rejecters, ", ")),
                ItemStyle::Violation,
            ));
        }
        card.lines.push(DiagramItem::new(&status, ItemStyle::Plain));
        if self.is_on_double_spend_branch(block) {
            card.lines.push(DiagramItem::new("mined in secret", ItemStyle::InTransition));
        }
        if self.settings.retarget {
            card.lines.push(DiagramItem::new(&format!("total work {}", block.total), ItemStyle::Faint));
        }
        let tips = self
            .node_chains
            .iter()
            .filter(|holder| holder.main.len() == id.height && holder.is_on_main_chain(id));
        let tips: Vec<ActorId> = tips.map(|holder| holder.id).collect();
        if !tips.is_empty() {
            let who =
                if tips.len() > 3 { pluralize(tips.len() as u64, "node") } else { join_with(&tips, ", ") };
            let detail = format!("The last block in the chain of {}.", join_and(&tips));
            card.lines.push(DiagramItem::new(&format!("tip of {who}"), ItemStyle::Leader).tooltip(&detail));
        }
        card
    }

    /// Whether a block belongs to the branch with which its miner overtook a payment to the shop.
    fn is_on_double_spend_branch(&self, block: &Block) -> bool {
        let orphans =
            self.visible_block_rows.iter().filter(|(other, _)| !self.shop_chain.is_on_main_chain(other.id));
        let overtaken = orphans.map(|(orphan, _)| orphan.id.height + 1).max().unwrap_or(0);
        let is_root = |(root, _): &(&Block, u16)| {
            let is_theft = |payment: &Payment| {
                self.double_spending_block(payment.coin).is_some_and(|it| it.id == root.id)
            };
            root.miner == block.miner
                && root.id.height <= block.id.height
                && root.payments.iter().any(is_theft)
        };
        self.shop_chain.is_on_main_chain(block.id)
            && block.id.height <= overtaken
            && self.visible_block_rows.iter().any(is_root)
    }

    /// The block of the shop's chain that sends a delivered coin to somebody else.
    fn double_spending_block(&self, coin: Coin) -> Option<&'a Block> {
        let diverts =
            |block: &&Block| block.payments.iter().any(|it| it.coin == coin && it.to != self.shop_chain.id);
        let chain = self
            .visible_block_rows
            .iter()
            .map(|(block, _)| *block)
            .filter(|block| self.shop_chain.is_on_main_chain(block.id));
        chain.filter(|_| self.delivered_coins.contains(&coin)).find(diverts)
    }

    /// Adds a line or two for a block's payments, choosing the one that matters most.
    fn add_payment_lines(&self, block: &Block, lines: &mut Vec<DiagramItem>) {
        let on_chain = self.shop_chain.is_on_main_chain(block.id);
        let stolen = block.payments.iter().find(|payment| self.double_spending_block(payment.coin).is_some());
        let diverted = block.payments.iter().find(|payment| payment.to != self.shop_chain.id);
        let Some(payment) = stolen.or(diverted).or(block.payments.first()) else {
            return lines.push(DiagramItem::new("no payments", ItemStyle::Faint));
        };
        let (buyer, is_diverted) = (payment.coin.owner, payment.to != self.shop_chain.id);
        let is_lost = self.settings.potholes.forget_undone
            && !on_chain
            && self.payments_dropped_by_reorg.contains(payment);
        let (text, style) = match block.payments.len() {
            _ if is_diverted => (format!("{buyer} pays itself"), ItemStyle::InTransition),
            _ if stolen.is_some() => (format!("{buyer} pays the shop"), ItemStyle::Plain),
            1 => (format!("{buyer} buys {}", payment.text), ItemStyle::Plain),
            count => (pluralize(count as u64, "payment"), ItemStyle::Plain),
        };
        let style = if stolen.is_some() || is_lost { ItemStyle::Violation } else { style };
        lines.push(DiagramItem::new(&text, style).tooltip(&join_and(block.payments.iter())));
        if stolen.is_some() {
            let text =
                if is_diverted { "double spend".to_owned() } else { format!("{} delivered", payment.text) };
            lines.push(DiagramItem::new(&text, ItemStyle::Violation));
        }
    }

    /// Describes a double spend among the visible blocks, if there is one.
    fn describe_double_spend(&self) -> Option<String> {
        let (paid, payment, thief) = self.visible_block_rows.iter().find_map(|(block, _)| {
            let mut sales = block.payments.iter().filter(|payment| payment.to == self.shop_chain.id);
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
            Some(text) => panel.add_note(&text, ItemStyle::Violation),
            None => whiteboard_helpers::explain_violation(panel, past),
        }
        let latest = self.recent_trace_facts.iter().find(|(.., fact)| matches!(fact, Fact::Drops { .. }));
        if let Some((at, node, Fact::Drops { count, height, .. })) = latest.filter(|_| panel.notes.is_empty())
        {
            let blocks = pluralize(*count, "block");
            let text = format!(
                "Last reorganisation: at {at}, {node} orphaned {blocks} after block {} and switched to another branch.",
                height - 1
            );
            panel.add_note(&text, ItemStyle::Plain);
        }
        if let Some(height) = fork_height {
            let others =
                self.node_chains.iter().filter(|holder| holder.fork_height_with(self.shop_chain).is_some());
            let others = join_and(others.map(|holder| holder.id));
            let text = format!(
                "Chain split: the shop's chain has diverged from that of {others} since block {height}."
            );
            panel.add_note(
                &text,
                if past.violation().is_some() { ItemStyle::Violation } else { ItemStyle::InTransition },
            );
        }
        let wait = pluralize(self.settings.depth, "confirmation");
        let usual = if self.settings.potholes.deliver_too_soon { ", instead of the usual six" } else { "" };
        let key = format!(
            "Each block points to its parent. Miner n1 has {} % of the hash rate. The shop delivers after {wait}{usual}.",
            self.settings.power
        );
        panel.add_note(&key, ItemStyle::Faint);
    }
}
