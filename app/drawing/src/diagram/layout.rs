//! Lays out a diagram: its geometry, its colours, the outlines of its marks, and as many labels as fit, the most important first.

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use run::pictures::diagram::{Anchor, MessageDiagram};
use run::pictures::scene::Mark;

use super::badges::MAX_GROUP_SPREAD;
use super::colours::Colours;
use super::geometry::{Flow, Geometry, ValueSizes};
use super::labels::{Label, Labeller, Measure, Style, value_size};
use crate::widgets::marks::BADGE_SIZE;

/// The room along its lane that a marked event gets, so that its badge cannot be taken for a neighbour's.
const MARKED_EVENT_ROOM: Vec2 = vec2(52.0, 18.0);
const MAX_TRAILING_ROOM: f32 = 130.0;
/// The factors by which text may be enlarged, largest first, each with the room that it needs for a lane.
const TEXT_SCALES: [(f32, Vec2); 2] = [(1.3, vec2(700.0, 125.0)), (1.15, vec2(600.0, 85.0))];
/// With shorter arrows than this, a diagram is too dense for enlarged text.
const MIN_SPACING_FOR_LARGE_TEXT: f32 = 48.0;

/// How much an arrow stands out. The later kinds are painted over the earlier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Emphasis {
    /// The marks are about something else.
    Faded,
    Normal,
    Marked,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Layout {
    pub geometry: Geometry,
    pub colours: Colours,
    pub labels: Vec<Label>,
    /// What each mark points at.
    pub anchors: Vec<Vec<Anchor>>,
    /// Whether any event, arrow or period is marked, so that the rest should recede.
    pub has_marks: bool,
    /// Each with the position of its mark in the list.
    pub outlines: Vec<(usize, Rect)>,
    /// The index of each arrow, in the order of painting.
    pub arrows: Vec<(Emphasis, usize)>,
}

impl Layout {
    /// Chooses the largest text that loses no label, from the layouts that `with_scale` makes. `previous` is the earlier scale if
    /// the diagram has only grown since then. The text then keeps its size for as long as the diagram fits.
    pub fn with_largest_text(
        room: Vec2,
        lanes: usize,
        previous: Option<f32>,
        with_scale: impl Fn(f32) -> Self,
    ) -> Self {
        let has_room = |needed: Vec2| room.x >= needed.x && room.y >= needed.y * lanes as f32;
        let mut enlarged = TEXT_SCALES
            .into_iter()
            .filter(|(scale, needed)| has_room(*needed) && previous.is_none_or(|previous| *scale <= previous))
            .map(|(scale, _)| with_scale(scale))
            .filter(|layout| {
                layout.geometry.size.x <= room.x + 1.0
                    && layout.geometry.spacing >= MIN_SPACING_FOR_LARGE_TEXT
            });
        if previous.is_some() {
            return enlarged.next().unwrap_or_else(|| with_scale(1.0));
        }

        let plain = with_scale(1.0);
        enlarged.find(|layout| layout.clear_labels() >= plain.clear_labels()).unwrap_or(plain)
    }

    /// Counts the texts that found a place. One that covers a line counts half as much.
    fn clear_labels(&self) -> usize {
        let texts = self.labels.iter().filter(|label| !label.text.is_empty());
        texts.map(|label| if label.is_crossed { 1 } else { 2 }).sum()
    }

    /// `measure` must already allow for `text_scale`.
    pub fn new(
        diagram: &MessageDiagram,
        marks: &[Mark],
        flow: Flow,
        room: Vec2,
        spacing: Option<f32>,
        text_scale: f32,
        measure: Measure<'_>,
    ) -> Self {
        let anchors: Vec<Vec<Anchor>> = marks.iter().map(|mark| diagram.anchors(&mark.target)).collect();
        let is_marked = |arrow: usize| anchors.iter().any(|anchors| is_arrow_among(anchors, arrow));
        let values = value_sizes(diagram, marks, &anchors, flow, measure);
        let mut geometry = Geometry::new(diagram, flow, room, &values, spacing, text_scale);

        let mut labeller = Labeller::new(diagram, &geometry, measure);
        labeller.label_values(&values);
        labeller.label_inside_periods();
        let outlines = labeller.label_marks(marks, &anchors);
        labeller.label_waiting_arrows();
        // In move mode, a note is all that shows why a message was sent.
        if diagram.is_taking_moves {
            labeller.label_notes();
        }
        labeller.label_arrows(is_marked);
        labeller.label_beside_periods();
        if !diagram.is_taking_moves {
            labeller.label_notes();
        }
        // A stripe without its label would be a riddle.
        let mut breaks = geometry.breaks.clone();
        breaks.retain(|(column, stripe)| labeller.label_break(*column, *stripe));
        labeller.label_held_arrows();
        labeller.label_losses(is_marked);
        let labels = labeller.labels;
        geometry.breaks = breaks;

        let has_marks = anchors.iter().flatten().any(|anchor| !matches!(anchor, Anchor::Lane(_)));
        let colours = Colours::of(diagram);
        let mut layout = Self { geometry, colours, labels, anchors, has_marks, outlines, arrows: Vec::new() };
        layout.arrows = (0..diagram.arrows.len()).map(|arrow| (layout.emphasis(arrow), arrow)).collect();
        layout.arrows.sort_unstable();
        layout
    }

    /// The position in the list of a mark that outlines the event at `position`.
    pub fn mark_at(&self, position: Pos2) -> Option<usize> {
        let is_point = |outline: &Rect| self.geometry.flow.along(outline.size()) <= MAX_GROUP_SPREAD;
        self.outlines
            .iter()
            .find(|(_, outline)| is_point(outline) && outline.shrink(3.0).contains(position))
            .map(|(mark, _)| *mark)
    }

    fn emphasis(&self, arrow: usize) -> Emphasis {
        let path = &self.geometry.arrows[arrow];
        let touches_mark =
            [path.first(), path.last()].into_iter().flatten().any(|end| self.mark_at(*end).is_some());
        if self.anchors.iter().any(|anchors| is_arrow_among(anchors, arrow)) {
            Emphasis::Marked
        } else if self.has_marks && !touches_mark {
            Emphasis::Faded
        } else {
            Emphasis::Normal
        }
    }
}

pub(super) fn is_arrow_among(anchors: &[Anchor], arrow: usize) -> bool {
    anchors.contains(&Anchor::Arrow(arrow)) || anchors.contains(&Anchor::ArrowEnd(arrow))
}

/// The room that the values and the marked events need.
fn value_sizes(
    diagram: &MessageDiagram,
    marks: &[Mark],
    anchors: &[Vec<Anchor>],
    flow: Flow,
    measure: Measure<'_>,
) -> ValueSizes {
    let mut sizes = ValueSizes {
        points: diagram
            .points
            .iter()
            .map(|point| value_size(diagram, measure, flow, &point.values))
            .collect(),
        lanes: diagram
            .lanes
            .iter()
            .map(|lane| value_size(diagram, measure, flow, lane.first_value.as_slice()))
            .collect(),
        trailing: 0.0,
    };

    let marked_point = |anchor: &Anchor| match *anchor {
        Anchor::Point(point) => Some(point),
        Anchor::ArrowEnd(arrow) => diagram.point_index(diagram.arrows[arrow].ended_by?),
        _ => None,
    };
    let room = flow.pos(flow.along(MARKED_EVENT_ROOM), 0.0).to_vec2();
    for (mark, anchors) in marks.iter().zip(anchors) {
        for point in anchors.iter().filter_map(marked_point) {
            sizes.points[point] = sizes.points[point].max(room);

            // A label near the end can also use the room of the columns after its own.
            let columns_left = diagram.columns.len() - diagram.points[point].column;
            if let Some(label) = mark.label.as_ref().filter(|_| columns_left <= 2 && flow == Flow::Rightwards)
            {
                let width = measure(label, Style::Mark, MAX_TRAILING_ROOM).x + BADGE_SIZE;
                sizes.trailing = sizes.trailing.max(width / columns_left as f32);
            }
        }
    }
    sizes
}
