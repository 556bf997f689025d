//! The contents of each kind of diagram.

use super::{Diagram, DiagramItem};
use crate::time::Time;

/// Rows of cells under column headings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Grid {
    /// The label in the top left corner, which says what the column headings are, such as `offset`.
    pub corner_label: String,
    /// The column headings.
    pub column_headings: Vec<String>,
    /// The rows, from top to bottom.
    pub rows: Vec<GridRow>,
    /// Labelled vertical lines across all rows, such as a high watermark. Each is at the left edge of the column with the given
    /// index, or after the last column if the index equals the number of columns.
    pub column_markers: Vec<(usize, DiagramItem)>,
    /// The index of a column to keep in view, such as the end of a log. A grid that is too wide then shows only the columns
    /// around it. If this is `None`, such a grid scrolls instead.
    pub focused_column: Option<usize>,
}

/// A row of a [`Grid`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GridRow {
    /// The row's heading.
    pub heading: DiagramItem,
    /// The row's cells, by column, with `None` for an empty one. A row may have fewer cells than the grid has columns.
    pub cells: Vec<Option<DiagramItem>>,
    /// Labelled pointers below the row, such as a consumer's position. Each points at the left edge of the column with the given
    /// index.
    pub column_pointers: Vec<(usize, DiagramItem)>,
}

impl GridRow {
    /// A row without cells.
    pub fn new(heading: DiagramItem) -> Self {
        Self { heading, ..Self::default() }
    }
}

/// A timeline diagram with one horizontal lane per participant. Anything outside its period is clipped.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Swimlanes {
    /// The time at the left edge.
    pub start_time: Time,
    /// The time at the right edge.
    pub end_time: Time,
    /// The lanes, from top to bottom.
    pub lanes: Vec<Lane>,
    /// Arrows between lanes.
    pub arrows: Vec<LaneArrow>,
    /// Labelled vertical lines across all lanes, each at the given time. They can mark a commit timestamp or the present, for
    /// example.
    pub time_markers: Vec<(Time, DiagramItem)>,
    /// The words that replace the times, if the axis is not to scale.
    pub axis_caption: Option<String>,
}

impl Swimlanes {
    /// Creates an empty timeline that covers this period.
    pub fn new((start_time, end_time): (Time, Time)) -> Self {
        Self { start_time, end_time, ..Self::default() }
    }
}

/// How a point or an arrow of [`Swimlanes`] is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LaneItemKind {
    #[default]
    Plain,
    /// A numbered dot that is pinned to the bar above it.
    PointOnBar,
    /// A curved arrow from one bar to another.
    Dependency,
    /// An arrow that is a part of a cut, with everything to its left shaded.
    EdgeOfCut,
}

/// One participant's horizontal row in a [`Swimlanes`] timeline.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lane {
    /// The lane's heading.
    pub heading: DiagramItem,
    /// The intervals in this lane. Overlapping intervals are stacked, up to three deep.
    pub bars: Vec<IntervalBar>,
    /// Events at single instants, each drawn as a dot. A label that does not fit appears only in the tooltip. Labels in the
    /// violation style get priority for the available space.
    pub points: Vec<(Time, DiagramItem)>,
}

impl Lane {
    /// An empty lane.
    pub fn new(heading: DiagramItem) -> Self {
        Self { heading, ..Self::default() }
    }

    /// Adds an interval.
    pub fn add_bar(&mut self, from: Time, to: Time, item: DiagramItem) {
        self.bars.push(IntervalBar { from, to, item });
    }
}

/// An interval in a [`Lane`].
#[derive(Clone, Debug, PartialEq)]
pub struct IntervalBar {
    /// The time at which the interval starts.
    pub from: Time,
    /// The time at which the interval ends.
    pub to: Time,
    /// The interval's label and style.
    pub item: DiagramItem,
}

/// An arrow between two points of a [`Swimlanes`] timeline, such as a message from one participant to another.
#[derive(Clone, Debug, PartialEq)]
pub struct LaneArrow {
    /// Where the arrow starts, as (lane index, time).
    pub from: (usize, Time),
    /// Where the arrow ends, as (lane index, time).
    pub to: (usize, Time),
    /// The arrow's label, which may be empty, and its style. The style [`ItemStyle::Down`](super::ItemStyle::Down) draws it as a
    /// lost message.
    pub item: DiagramItem,
}

/// Boxes and the arrows between them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Graph {
    /// How the boxes are placed.
    pub layout: GraphLayout,
    /// The graph's nodes, each drawn as a box. Edges refer to them by index.
    pub cards: Vec<GraphCard>,
    /// The arrows between the graph's cards.
    pub edges: Vec<Edge>,
}

impl Graph {
    /// Adds an arrow between the cards with these indices.
    pub fn add_edge(&mut self, from_card: usize, to_card: usize, label: DiagramItem) {
        self.edges.push(Edge { from_card, to_card, label });
    }
}

/// How the boxes of a [`Graph`] are placed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum GraphLayout {
    /// Places the cards in order from left to right, starting a new row when one is full.
    #[default]
    WrappingFlow,
    /// Places each card at its [`GraphCard::column`] and [`GraphCard::row`]. A graph that is too wide scrolls.
    FixedGrid,
    /// Like `FixedGrid`, but the leftmost columns are left out if they do not fit, as suits a growing chain.
    GridClippedOnLeft,
    /// Places the cards clockwise around an ellipse, starting at the top.
    Ring,
}

/// A box in a [`Graph`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GraphCard {
    /// The card's heading. Its style also applies to the card's box.
    pub heading: DiagramItem,
    /// The lines below the heading.
    pub lines: Vec<DiagramItem>,
    /// The card's column, counting from 0. Only the grid variants of [`GraphLayout`] use it.
    pub column: u16,
    /// The card's row, counting from 0. Only the grid variants of [`GraphLayout`] use it.
    pub row: u16,
}

impl GraphCard {
    /// A box with only a heading.
    pub fn new(heading: DiagramItem) -> Self {
        Self { heading, ..Self::default() }
    }

    /// Sets the box's column and row.
    #[must_use]
    pub fn placed_at(self, column: u16, row: u16) -> Self {
        Self { column, row, ..self }
    }
}

/// An arrow in a [`Graph`].
#[derive(Clone, Debug, PartialEq)]
pub struct Edge {
    /// The index in [`Graph::cards`] of the card that the arrow starts from.
    pub from_card: usize,
    /// The index in [`Graph::cards`] of the card that the arrow points to.
    pub to_card: usize,
    /// The arrow's label, which may be empty, and its style.
    pub label: DiagramItem,
}

/// A chart that plots one or more data series against an x-axis and a y-axis.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    /// The horizontal axis.
    pub x_axis: Axis,
    /// The vertical axis.
    pub y_axis: Axis,
    /// The curves. Those with a label appear in the legend.
    pub series: Vec<Series>,
    /// Labelled horizontal lines, each at the given y value. They can mark a capacity or another limit.
    pub limit_lines: Vec<(f64, DiagramItem)>,
    /// Labelled ranges of the x-axis, each as (start, end, label). They can mark an outage or an open circuit breaker, for
    /// example.
    pub labelled_x_ranges: Vec<(f64, f64, DiagramItem)>,
}

impl Chart {
    /// An empty chart with these axis labels.
    pub fn new(x: &'static str, y: &'static str) -> Self {
        let axis = |label| Axis { label, ..Axis::default() };
        Self { x_axis: axis(x), y_axis: axis(y), ..Self::default() }
    }

    /// An empty chart whose horizontal axis is the run's time.
    pub fn over_time(y: &'static str) -> Self {
        let mut chart = Self::new("time (s)", y);
        chart.x_axis.is_time = true;
        chart
    }

    /// Adds a curve.
    pub fn add_curve(&mut self, label: DiagramItem, style: SeriesStyle, points: Vec<(f64, f64)>) {
        self.series.push(Series { label, style, points });
    }
}

/// An axis of a [`Chart`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Axis {
    /// What the axis measures, with the unit, such as `time (s)`.
    pub label: &'static str,
    /// The least and greatest values shown. By default the axis fits the data, and a linear vertical axis includes zero.
    pub range: Option<(f64, f64)>,
    /// Whether the axis has a logarithmic scale.
    pub log: bool,
    /// Whether the values are the run's time, in seconds.
    pub is_time: bool,
}

/// A curve in a [`Chart`].
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// The series' name in the legend, and the style that sets its colour.
    pub label: DiagramItem,
    /// How the series is drawn, such as a line or separate dots.
    pub style: SeriesStyle,
    /// The curve's `(x, y)` points from left to right. A few hundred are enough.
    pub points: Vec<(f64, f64)>,
}

/// How the points of a [`Series`] are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeriesStyle {
    /// Joins the points with a solid line.
    Line,
    /// Joins the points with a dashed line. It suits a baseline or a prediction.
    Dashed,
    /// Joins the points with steps, so that each value holds until the next point.
    Staircase,
    /// Draws each point as a separate dot.
    Dots,
}

/// A horizontal bar that shows an amount against a limit. All the meters of a panel share one scale.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MeterBar {
    /// The label to the left of the bar, which says what it measures.
    pub heading: DiagramItem,
    /// The bar's segments from left to right, each as (amount, label and style).
    pub segments: Vec<(f64, DiagramItem)>,
    /// The limit for the total of the segments, if there is one. It is drawn as an outline that they fill or overflow.
    pub capacity: Option<f64>,
    /// The text to the right of the bar, which states the amount, such as `58 of 60`.
    pub value_label: DiagramItem,
}

impl Diagram {
    /// Returns every labelled element of the diagram.
    pub fn items(&self) -> Vec<&DiagramItem> {
        let mut items = Vec::new();
        match self {
            Diagram::Grid(grid) => {
                for row in &grid.rows {
                    items.push(&row.heading);
                    items.extend(row.cells.iter().flatten());
                    items.extend(row.column_pointers.iter().map(|(_, item)| item));
                }
                items.extend(grid.column_markers.iter().map(|(_, item)| item));
            }
            Diagram::Lanes(lanes) => {
                for lane in &lanes.lanes {
                    items.push(&lane.heading);
                    items.extend(lane.bars.iter().map(|bar| &bar.item));
                    items.extend(lane.points.iter().map(|(_, item)| item));
                }
                items.extend(lanes.arrows.iter().map(|arrow| &arrow.item));
                items.extend(lanes.time_markers.iter().map(|(_, item)| item));
            }
            Diagram::Graph(graph) => {
                for card in &graph.cards {
                    items.push(&card.heading);
                    items.extend(&card.lines);
                }
                items.extend(graph.edges.iter().map(|edge| &edge.label));
            }
            Diagram::Chart(chart) => {
                items.extend(chart.series.iter().map(|series| &series.label));
                items.extend(chart.limit_lines.iter().map(|(_, item)| item));
                items.extend(chart.labelled_x_ranges.iter().map(|(.., item)| item));
            }
            Diagram::MeterBars(meters) => {
                for meter in meters {
                    items.extend([&meter.heading, &meter.value_label]);
                    items.extend(meter.segments.iter().map(|(_, item)| item));
                }
            }
            Diagram::Brackets(brackets) => {
                items.extend(&brackets.cells);
                for bracket in [&brackets.upper, &brackets.lower] {
                    items.push(&bracket.item);
                    items.extend(bracket.tags.iter().map(|(_, item)| item));
                }
            }
            Diagram::Frames(frames) => {
                for frame in frames {
                    items.push(&frame.caption);
                    items.extend(frame.diagram.items());
                }
            }
            Diagram::NestedSets(sets) => {
                for set in sets {
                    items.push(&set.heading);
                    items.extend(&set.members);
                }
            }
            Diagram::Transcript(transcript) => items.extend(transcript.items()),
            Diagram::TokenRing(ring) => {
                items.extend(ring.tokens.iter().map(|token| &token.item));
                items.extend(ring.keys.iter().map(|key| &key.item));
                items.push(&ring.summary);
                for row in &ring.table.rows {
                    items.push(&row.heading);
                    items.extend(row.cells.iter().flatten());
                }
            }
        }
        items
    }
}
