//! The picture of a lab that an expert would draw on a whiteboard.
//!
//! A lab describes its picture as a few [`Panel`]s, each holding one kind of [`Diagram`]. It says what to show, and the app
//! decides where everything goes, so the same picture works on a desk and on a phone. A picture is computed from the cluster's
//! state and its [`TraceSoFar`] at the moment shown, and never affects the run.

mod diagrams;
mod partitions;
mod trace_so_far;

pub use diagrams::{
    Axis, Chart, Edge, Graph, GraphCard, GraphLayout, Grid, GridRow, IntervalBar, Lane, LaneArrow, MeterBar,
    Series, SeriesStyle, Swimlanes,
};
pub use trace_so_far::{TraceSoFar, Violation};

use crate::ids::ActorId;
use crate::view::HashRingView;

/// A lab's diagram of its current state. Its panels are side by side if they fit, and stacked otherwise.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Whiteboard {
    /// The panels, most important first.
    pub panels: Vec<Panel>,
}

/// One diagram with its title.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Panel {
    /// What the diagram shows: `Partition p1`.
    pub title: String,
    /// Lines below the diagram: a key to its marks, or a callout about the current state. Long lines wrap.
    pub notes: Vec<DiagramItem>,
    /// The diagram.
    pub diagram: Diagram,
}

impl Panel {
    /// A panel without notes.
    pub fn new(title: &str, diagram: Diagram) -> Self {
        Self { title: title.to_owned(), notes: Vec::new(), diagram }
    }

    /// Adds a line below the diagram.
    pub fn add_note(&mut self, text: &str, style: ItemStyle) {
        self.notes.push(DiagramItem::new(text, style));
    }
}

/// The kinds of diagram.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Diagram {
    /// Rows of cells with pointers between the columns: logs, versions of keys, a matrix of beliefs.
    Grid(Grid),
    /// Intervals, instants and arrows on a time axis: leases, locks, the phases of a protocol.
    Lanes(Swimlanes),
    /// Boxes joined by arrows: a block tree, a ring, a chain, a state machine, a document on each device.
    Graph(Graph),
    /// Curves with limits: load, loss, throughput.
    Chart(Chart),
    /// Horizontal bars that fill up to a limit: connections, queues, balances.
    Meters(Vec<MeterBar>),
    /// A consistent-hashing ring.
    Ring(HashRingView),
}

/// How an item is drawn. A style never carries meaning on its own, so the item's text must say the same.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ItemStyle {
    /// Neutral and solid: committed, current, alive.
    #[default]
    Plain,
    /// Dimmed: old, finished, idle.
    Faint,
    /// A dashed outline: uncommitted, planned, in flight.
    Pending,
    /// In the leader's colour: the owner, the holder, the winning branch.
    Leader,
    /// In the colour for a transitional state, such as locked, suspected, in doubt or migrating.
    InTransition,
    /// Hatched: crashed, paused, expired, orphaned.
    Down,
    /// In the colour of a violation. Use it only for what is actually wrong, such as a lost write or a false belief.
    Violation,
    /// One of six colours that tell things apart, such as terms, transactions or workers. Larger numbers wrap around.
    SeriesColour(u8),
}

impl ItemStyle {
    /// Returns one of six distinct colours, chosen by a term, a version or an index.
    pub const fn series_colour_for(number: u64) -> Self {
        Self::SeriesColour((number % 6) as u8)
    }
}

/// What happens when the user clicks an item.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClickAction {
    /// Nothing, apart from showing its details.
    #[default]
    Nothing,
    /// Selects this actor.
    SelectActor(ActorId),
    /// Runs this command.
    RunCommand(String),
    /// Asks for text, and runs this command with the text in place of `{}`. The item's detail is the prompt.
    PromptForCommand(String),
}

/// A labelled element of a diagram: a cell, a bar, a pointer, a line in a box.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct DiagramItem {
    /// Its label. In a cell or a row heading, a line break starts a second, smaller line.
    pub text: String,
    /// The item's colour and outline.
    pub style: ItemStyle,
    /// A sentence for its tooltip and for screen readers. Empty if the label says everything.
    pub tooltip: String,
    /// The action that a click on the item performs.
    pub click_action: ClickAction,
}

impl DiagramItem {
    /// An item with a label.
    pub fn new(text: &str, style: ItemStyle) -> Self {
        Self { text: text.to_owned(), style, ..Self::default() }
    }

    /// Adds a tooltip.
    #[must_use]
    pub fn tooltip(mut self, detail: &str) -> Self {
        detail.clone_into(&mut self.tooltip);
        self
    }

    /// Sets the action that a click on the item performs.
    #[must_use]
    pub fn with_click_action(mut self, click: ClickAction) -> Self {
        self.click_action = click;
        self
    }

    /// Makes a click select this actor.
    #[must_use]
    pub fn selecting(self, actor: ActorId) -> Self {
        self.with_click_action(ClickAction::SelectActor(actor))
    }
}

impl Whiteboard {
    /// Returns every labelled element of every panel, including the notes.
    pub fn items(&self) -> Vec<&DiagramItem> {
        self.panels.iter().flat_map(|panel| panel.diagram.items().into_iter().chain(&panel.notes)).collect()
    }
}
