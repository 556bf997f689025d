//! The contents of each kind of diagram.

use super::{Diagram, DiagramItem};
use crate::time::Time;

/// Rows of cells under column headings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Grid {
    /// The label before the column headings: `offset`.
    pub corner_label: String,
    /// The column headings.
    pub column_headings: Vec<String>,
    /// The rows, from top to bottom.
    pub rows: Vec<GridRow>,
    /// Labelled lines through all rows, each at the left edge of the column with this index: a high watermark. The index may
    /// equal the number of columns.
    pub column_markers: Vec<(usize, DiagramItem)>,
    /// For a log, the index of the column to keep in view: columns that do not fit are then left out. Without a focus, a grid
    /// that is too wide scrolls.
    pub focused_column: Option<usize>,
}

/// A row of a [`Grid`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GridRow {
    /// The row's heading.
    pub heading: DiagramItem,
    /// Its cells, by column. A row may be shorter than the grid.
    pub cells: Vec<Option<DiagramItem>>,
    /// Labelled pointers below the row, each at the left edge of the column with this index: a consumer's position.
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
    /// Labelled lines through all lanes: a commit timestamp, the present.
    pub time_markers: Vec<(Time, DiagramItem)>,
}

impl Swimlanes {
    /// Creates an empty timeline that covers this period.
    pub fn new((start_time, end_time): (Time, Time)) -> Self {
        Self { start_time, end_time, ..Self::default() }
    }
}

/// One lane of [`Lanes`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lane {
    /// The lane's heading.
    pub heading: DiagramItem,
    /// The intervals in this lane. Overlapping intervals are stacked, up to three deep.
    pub bars: Vec<IntervalBar>,
    /// Events at single instants. A label that does not fit appears only in the tooltip; labels of violations are placed first.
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

/// An arrow in [`Lanes`].
#[derive(Clone, Debug, PartialEq)]
pub struct LaneArrow {
    /// The index of the lane where it starts, and when.
    pub from: (usize, Time),
    /// The index of the lane where it ends, and when.
    pub to: (usize, Time),
    /// Its label, which may be empty, and its style. [`ItemStyle::Down`](super::ItemStyle::Down) draws a lost message.
    pub item: DiagramItem,
}

/// Boxes and the arrows between them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Graph {
    /// How the boxes are placed.
    pub layout: GraphLayout,
    /// The boxes.
    pub cards: Vec<GraphCard>,
    /// The arrows.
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
    /// In order, wrapping like text.
    #[default]
    WrappingFlow,
    /// Each at its own [`GraphCard::column`] and [`GraphCard::row`]. A graph that is too wide scrolls.
    FixedGrid,
    /// Like `FixedGrid`, but the leftmost columns are left out if they do not fit, as suits a growing chain.
    GridKeepRightmost,
    /// Clockwise around an ellipse, starting at the top.
    Ring,
}

/// A box in a [`Graph`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GraphCard {
    /// Its heading, whose style is also that of the box.
    pub heading: DiagramItem,
    /// The lines below the heading.
    pub lines: Vec<DiagramItem>,
    /// Its column, from 0, if the placement uses one.
    pub column: u16,
    /// Its row, from 0, if the placement uses one.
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
    /// The index of the card where it starts.
    pub from_card: usize,
    /// The index of the card where it ends.
    pub to_card: usize,
    /// Its label, which may be empty, and its style.
    pub label: DiagramItem,
}

/// Curves on two axes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    /// The horizontal axis.
    pub x_axis: Axis,
    /// The vertical axis.
    pub y_axis: Axis,
    /// The curves. Those with a label appear in the legend.
    pub series: Vec<Series>,
    /// Labelled horizontal lines: a capacity, a limit.
    pub limit_lines: Vec<(f64, DiagramItem)>,
    /// Labelled ranges of the horizontal axis: an outage, an open circuit breaker.
    pub labelled_x_ranges: Vec<(f64, f64, DiagramItem)>,
}

impl Chart {
    /// An empty chart with these axis labels.
    pub fn new(x: &'static str, y: &'static str) -> Self {
        let axis = |label| Axis { label, ..Axis::default() };
        Self { x_axis: axis(x), y_axis: axis(y), ..Self::default() }
    }

    /// Adds a curve.
    pub fn add_curve(&mut self, label: DiagramItem, style: SeriesStyle, points: Vec<(f64, f64)>) {
        self.series.push(Series { label, style, points });
    }
}

/// An axis of a [`Chart`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Axis {
    /// What it measures, with the unit: `time (s)`.
    pub label: &'static str,
    /// The least and greatest values shown. By default the axis fits the data, and a linear vertical axis includes zero.
    pub range: Option<(f64, f64)>,
    /// Whether it is logarithmic.
    pub log: bool,
}

/// A curve in a [`Chart`].
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// Its label and colour.
    pub label: DiagramItem,
    /// How its points are drawn.
    pub style: SeriesStyle,
    /// The curve's `(x, y)` points from left to right. A few hundred are enough.
    pub points: Vec<(f64, f64)>,
}

/// How the points of a [`Series`] are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeriesStyle {
    /// Joined by a line.
    Line,
    /// Joined by a dashed line: a baseline, a prediction.
    Dashed,
    /// As a staircase, in which each value lasts until the next.
    Staircase,
    /// As separate dots.
    Dots,
}

/// A horizontal bar that shows an amount against a limit. All the meters of a panel share one scale.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MeterBar {
    /// The heading before the bar.
    pub heading: DiagramItem,
    /// Its segments from left to right, each with its amount.
    pub segments: Vec<(f64, DiagramItem)>,
    /// The capacity, drawn as an outline that the segments fill or overflow.
    pub capacity: Option<f64>,
    /// The text after the bar: `58 of 60`.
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
            Diagram::Meters(meters) => {
                for meter in meters {
                    items.extend([&meter.heading, &meter.value_label]);
                    items.extend(meter.segments.iter().map(|(_, item)| item));
                }
            }
            Diagram::Ring(_) => {}
        }
        items
    }
}
