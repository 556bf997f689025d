//! The block tree for a scene: only the step's blocks, with the first miner set apart from the others.

use super::super::{Block, Fact};
use super::BlockTreeDiagram;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{
    Down, InTransition, Pending, PendingSeriesColour, Plain, SeriesColour, Violation,
};

/// The most heights that a scene shows. Any later blocks of a branch are only counted.
const MAX_SHOWN_HEIGHTS: u64 = 10;
/// The fewest heights that a scene shows, so that there is a chain to see before anything happens.
const MIN_SHOWN_HEIGHTS: u64 = 3;

impl BlockTreeDiagram<'_> {
    pub(super) fn scene_panel(mut self, past: &TraceSoFar<'_>, start: Time) -> Panel {
        let top = self.chains.iter().map(|chain| chain.blocks.len()).max().unwrap_or(0);
        let lowest =
            first_height_of_interest(past, start, top).min(top.saturating_sub(MIN_SHOWN_HEIGHTS - 1));
        let highest = top.min(lowest + MAX_SHOWN_HEIGHTS - 1);
        self.lay_out_blocks(lowest..=highest);

        let mut graph = self.build_graph(lowest, &|block| self.plain_block_card(block));
        graph.layout = GraphLayout::FixedGrid;
        self.count_later_blocks(&mut graph, highest);
        Panel::new("The block tree", Diagram::Graph(graph)).with_id("blocks")
    }

    /// Ends each branch that goes on beyond the height `highest` with a card that says by how much.
    fn count_later_blocks(&self, graph: &mut Graph, highest: u64) {
        for (index, (block, row)) in self.drawn_blocks.iter().enumerate() {
            let chains = self.chains.iter().filter(|chain| chain.contains(block.id));
            let top = chains.map(|chain| chain.blocks.len()).max().unwrap_or(0);
            if block.id.height < highest || top <= highest {
                continue;
            }

            let words = if self.shop_chain.contains(block.id) { "main tip" } else { "" };
            let heading = DiagramItem::new(&format!("{} more", top - highest), Plain).with_words(words);
            let column = graph.cards[index].column + 1;
            graph.add_edge(graph.cards.len(), index, DiagramItem::default());
            graph.cards.push(GraphCard::new(heading).placed_at(column, *row));
        }
    }

    /// A block's miner and payment. A mark finds it by `main`, `secret`, `rival` or `abandoned`, and by `tip`.
    fn plain_block_card(&self, block: &Block) -> GraphCard {
        let Block { id, miner, .. } = *block;
        let colour = u8::from(miner.number() == 1);
        let is_main = self.shop_chain.contains(id);
        let is_secret = !is_main && self.chains.iter().any(|chain| chain.is_withholding(id));
        let (style, status) = if is_main {
            (SeriesColour(colour), "main")
        } else if is_secret {
            (PendingSeriesColour(colour), "secret")
        } else if self.chains.iter().any(|chain| chain.contains(id)) {
            (SeriesColour(colour), "rival")
        } else {
            (Down, "abandoned")
        };
        let is_shop_tip = self.shop_chain.block_id_at_height(self.shop_chain.blocks.len()) == Some(id);
        let heading = DiagramItem::new(&format!("by {miner}"), style)
            .with_words(status)
            .with_words(if is_shop_tip { "tip" } else { "" })
            .tooltip(&format!("Block {}, mined by {miner}", id.height));
        let mut card = GraphCard::new(heading);

        for payment in block.payments.iter().take(2) {
            let is_sale = payment.to == self.shop_chain.node_id;
            let text = if is_sale { format!("buys {}", payment.text) } else { "pays itself".to_owned() };
            let style = match (self.double_spending_block(payment.coin), is_sale) {
                (Some(_), _) => Violation,
                (None, true) => Plain,
                (None, false) => InTransition,
            };
            card.lines.push(DiagramItem::new(&text, style).tooltip(&payment.to_string()));
        }
        if is_secret && card.lines.is_empty() {
            card.lines.push(DiagramItem::new("secret", Pending));
        }
        card
    }
}

/// The height from which the latest secret branch since `start` forks. Without one, it is the parent of the first block
/// mined since then, or of as many recent blocks as fit.
fn first_height_of_interest(past: &TraceSoFar<'_>, start: Time, top: u64) -> u64 {
    let mut first_mined = top + 1;
    let mut first_secret = None;
    let mut is_hiding = false;
    for (.., fact) in past.facts::<Fact>((start, past.now())) {
        match *fact {
            Fact::Mines { height } => first_mined = first_mined.min(height),
            Fact::Hides { height } if !is_hiding => {
                first_secret = Some(height);
                is_hiding = true;
            }
            Fact::Publishes { .. } | Fact::GivesUp { .. } => is_hiding = false,
            _ => {}
        }
    }

    let first_that_fits = top.saturating_sub(MAX_SHOWN_HEIGHTS - 2);
    first_secret.unwrap_or(first_mined.max(first_that_fits)).saturating_sub(1)
}
