//! The picture of a lab that an expert would draw on a whiteboard.
//!
//! A lab describes its picture as a few [`Panel`]s, each holding one kind of [`Diagram`]. It says what to show, and the app
//! decides where everything goes, so the same picture works on a desk and on a phone. A picture is computed from the cluster's
//! state and its [`TraceSoFar`] at the moment shown, and never affects the run.

mod brackets;
mod composition;
mod diagrams;
mod handle;
mod hash_ring;
mod message_arrows;
mod partitions;
mod request;
mod token_ring;
mod trace_so_far;
mod transcript;

pub use brackets::{Bracket, Brackets};
pub use composition::{Frame, ItemIcon, NestedSet, Outline};
pub use diagrams::{
    Axis, Chart, Edge, Graph, GraphCard, GraphLayout, Grid, GridRow, IntervalBar, Lane, LaneArrow,
    LaneItemKind, MeterBar, Series, SeriesStyle, Swimlanes,
};
pub use handle::{Handle, HandleEdit, HandleUnit};
pub use request::PanelRequest;
pub use token_ring::{RingKey, RingToken, TokenChange, TokenRing};
pub use trace_so_far::{TraceSoFar, Violation};
pub use transcript::{Transcript, TranscriptColumn};

use crate::ids::{ActorId, EventId, MessageId};

/// A lab's diagram of its current state. Its panels are side by side if they fit, and stacked otherwise.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Whiteboard {
    /// The panels, most important first.
    pub panels: Vec<Panel>,
}

/// One diagram with its title.
#[derive(Clone, Debug, PartialEq)]
pub struct Panel {
    /// The heading that says what the diagram shows, such as `Partition p1`.
    pub title: String,
    /// Lines below the diagram: a key to its marks, or a callout about the current state. Long lines wrap.
    pub notes: Vec<DiagramItem>,
    /// The diagram drawn below the title.
    pub diagram: Diagram,
    /// The name by which a lesson asks for the panel, such as `votes`. It never changes. Empty if the lab gave it none.
    pub id: String,
    /// What a lesson may choose the panel to be about, each with the value that is shown, such as `slot` and `1`.
    pub subjects: Vec<(&'static str, String)>,
    /// The lines round groups of the diagram's items.
    pub outlines: Vec<Outline>,
    /// A sentence that says why the diagram is missing, if a program's code for it has failed.
    pub error: Option<String>,
}

impl Panel {
    /// Creates a panel that shows `diagram` under `title`, with no notes below it yet.
    pub fn new(title: &str, diagram: Diagram) -> Self {
        Self {
            title: title.to_owned(),
            notes: Vec::new(),
            diagram,
            id: String::new(),
            subjects: Vec::new(),
            outlines: Vec::new(),
            error: None,
        }
    }

    /// Sets the name by which a lesson asks for the panel.
    #[must_use]
    pub fn with_id(mut self, id: &str) -> Self {
        id.clone_into(&mut self.id);
        self
    }

    /// Declares a subject that the lab reads with [`TraceSoFar::subject`], and the value of it that the panel shows.
    #[must_use]
    pub fn with_subject(mut self, name: &'static str, shown: &dyn std::fmt::Display) -> Self {
        self.subjects.push((name, shown.to_string()));
        self
    }

    /// Adds a line below the diagram.
    pub fn add_note(&mut self, text: &str, style: ItemStyle) {
        self.notes.push(DiagramItem::new(text, style));
    }

    /// Draws a line round the items that have `word` among their [words](DiagramItem::with_words).
    pub fn add_outline(&mut self, word: &str, label: DiagramItem) {
        self.outlines.push(Outline { label, word: word.to_owned() });
    }

    /// The labelled elements of the diagram, and the labels of its outlines.
    pub fn items(&self) -> Vec<&DiagramItem> {
        let mut items = self.diagram.items();
        items.extend(self.outlines.iter().map(|outline| &outline.label));
        items
    }
}

/// The kinds of diagram.
#[derive(Clone, Debug, PartialEq)]
pub enum Diagram {
    /// A table of cells with optional pointers between the columns. It suits logs, the versions of keys, or what each node
    /// believes about the others.
    Grid(Grid),
    /// A timeline with intervals, instants and arrows. It suits leases, locks or the phases of a protocol.
    Lanes(Swimlanes),
    /// Boxes joined by arrows. It suits a block tree, a ring, a chain, a state machine, or the copies of a document on several
    /// devices.
    Graph(Graph),
    /// A chart of data series with optional limit lines. It suits load, loss or throughput.
    Chart(Chart),
    /// Horizontal bars that fill up to a limit. They suit connection counts, queue lengths or balances.
    MeterBars(Vec<MeterBar>),
    /// A consistent-hashing ring with labelled tokens and keys, which shows what a change of membership moved.
    TokenRing(TokenRing),
    /// A row of cells with two brackets, which shows whether two quorums overlap.
    Brackets(Box<Brackets>),
    /// Several diagrams to compare, side by side if they fit.
    Frames(Vec<Frame>),
    /// Sets within sets, from the outermost to the innermost. They suit a hierarchy of guarantees.
    NestedSets(Vec<NestedSet>),
    /// The requests of several clients, side by side. It suits SQL sessions.
    Transcript(Transcript),
}

/// How a diagram item is drawn. Do not rely on the style alone to convey meaning: the item's text must convey it too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ItemStyle {
    /// Drawn solid in a neutral colour, for something that is committed, current or alive.
    #[default]
    Plain,
    /// Drawn dimmed, for something that is old, finished or idle.
    Faint,
    /// Drawn with a dashed outline, for something that is uncommitted, planned or in flight.
    Pending,
    /// Drawn in the colour used for leaders. It also suits an owner, a lock holder or the winning branch.
    Leader,
    /// In the colour for a transitional state, such as locked, suspected, in doubt or migrating.
    InTransition,
    /// Drawn hatched, for something that is crashed, paused, expired or orphaned.
    Down,
    /// In the colour of a violation. Use it only for what is actually wrong, such as a lost write or a false belief.
    Violation,
    /// One of six colours that tell things apart, such as terms, transactions or workers. Larger numbers wrap around.
    SeriesColour(u8),
    /// Dashed like `Pending`, in one of those six colours.
    PendingSeriesColour(u8),
    /// An unbroken outline in one of those six colours, for a stage between pending and done.
    HollowSeriesColour(u8),
    /// A heavy outline, for something that differs from its neighbours without being wrong.
    Outlined,
}

impl ItemStyle {
    /// Returns the style for one of six distinct colours, chosen by `number` modulo 6. Pass a term, a version or an index to give
    /// each its own colour.
    pub const fn series_colour_for(number: u64) -> Self {
        Self::SeriesColour((number % 6) as u8)
    }
}

/// What happens when the user clicks an item.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ClickAction {
    /// A click does nothing beyond showing the item's tooltip.
    #[default]
    Nothing,
    /// Selects this actor.
    SelectActor(ActorId),
    /// Runs this command.
    RunCommand(String),
    /// Asks the user for text, and runs this command with the text in place of `{}`. The item's tooltip is used as the prompt.
    PromptForCommand(String),
    /// Replays the run with this `SETTING=VALUE` assignment.
    ChangeSetting(String),
    /// Starts the run again, without its commands and with these `SETTING=VALUE` assignments.
    RestartWith(Vec<String>),
}

impl ClickAction {
    /// Whether a click changes the run.
    pub fn is_button(&self) -> bool {
        !matches!(self, Self::Nothing | Self::SelectActor(_))
    }
}

/// A labelled element of a diagram: a cell, a bar, a pointer, a line in a box.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DiagramItem {
    /// The item's label. In a cell or a row heading, a line break starts a second, smaller line.
    pub text: String,
    /// The item's colour and outline.
    pub style: ItemStyle,
    /// A sentence about the item, for its tooltip and for screen readers. Empty if the label needs no explanation.
    pub tooltip: String,
    /// The action that a click on the item performs.
    pub click_action: ClickAction,
    /// Words by which a lesson's mark can find the item, besides those of its label and its headings.
    pub words: Vec<String>,
    /// The event that the item stands for.
    pub event: Option<EventId>,
    /// The traced message that an arrow stands for; see [`TraceSoFar::message_arrow`].
    pub message: Option<MessageId>,
    /// Whether a cell is drawn without its box, or an arrow as a mere line, which cannot be mistaken for a message.
    /// A bare column pointer marks the middle of its column.
    pub is_bare: bool,
    /// What dragging the item changes, if it can be dragged.
    pub handle: Option<Box<Handle>>,
    /// Whether the item is the ghost of something that was deleted, with a line through its label.
    pub is_struck_out: bool,
    /// The picture before the label.
    pub icon: Option<ItemIcon>,
    pub lane_kind: LaneItemKind,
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

    /// Adds words, separated by spaces, by which a lesson's mark can find the item.
    #[must_use]
    pub fn with_words(mut self, words: &str) -> Self {
        self.words.extend(words.split_whitespace().map(str::to_owned));
        self
    }

    /// Sets the event that the item stands for, so that a mark on that event finds it.
    #[must_use]
    pub fn for_event(mut self, event: EventId) -> Self {
        self.event = Some(event);
        self
    }

    #[must_use]
    pub fn with_lane_kind(self, lane_kind: LaneItemKind) -> Self {
        Self { lane_kind, ..self }
    }

    /// Leaves out a cell's box or an arrow's head.
    #[must_use]
    pub fn bare(mut self) -> Self {
        self.is_bare = true;
        self
    }

    /// Draws a line through the label.
    #[must_use]
    pub fn struck_out(mut self) -> Self {
        self.is_struck_out = true;
        self
    }

    /// Puts a picture before the label.
    #[must_use]
    pub fn with_icon(mut self, icon: ItemIcon) -> Self {
        self.icon = Some(icon);
        self
    }

    /// The actor that a click on the item selects.
    pub fn actor(&self) -> Option<ActorId> {
        match self.click_action {
            ClickAction::SelectActor(actor) => Some(actor),
            _ => None,
        }
    }
}

impl Whiteboard {
    /// Returns every labelled element of every panel, including the notes.
    pub fn items(&self) -> Vec<&DiagramItem> {
        self.panels.iter().flat_map(|panel| panel.items().into_iter().chain(&panel.notes)).collect()
    }
}
