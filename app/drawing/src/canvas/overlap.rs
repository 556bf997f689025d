//! Overlap detection for painted elements: names, nodes with their rings, captions, message pills and timeline labels.
//!
//! The painting code records each element as a [`PaintedElement`], and [`overlapping_pairs`] finds the pairs that collide. A test runs this
//! check for every lab at every window size.

use eframe::egui::{Pos2, Rangef, Rect};
use sim::{ActorId, MessageId};

/// The kind of a painted element.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PaintedElementKind {
    /// A node's disc or a client's square, including the ring around it.
    Actor(ActorId),
    /// The crown above a leader.
    Crown(ActorId),
    /// An actor's name.
    Name(ActorId),
    /// The caption under an actor's name, or the operation that a client is waiting for.
    Caption(ActorId),
    /// A fault badge on an actor's rim.
    Badge(ActorId),
    /// An actor's queue-length indicator.
    Queue(ActorId),
    /// The pill-shaped label of a message.
    Pill(MessageId),
    /// The single label shared by all the messages of a broadcast.
    BroadcastLabel,
    /// The title of the frame around a site or a group of actors.
    RegionTitle,
    /// A heading within the timeline, such as "Timeline" or "load".
    SectionTitle,
    /// The timeline's marker for the current moment, or for the moment when a guarantee was violated.
    TimeMarker,
    /// A time label on an axis.
    AxisLabel,
    /// The flag on the timeline that marks when a command, such as a crash or a partition, was executed.
    CommandFlag,
    /// The label of a client operation and its result.
    OperationLabel,
    /// The label of a point event on the timeline.
    EventLabel,
}

impl PaintedElementKind {
    /// The actor that this element belongs to, if any.
    fn owning_actor(self) -> Option<ActorId> {
        match self {
            Self::Actor(actor) | Self::Crown(actor) | Self::Name(actor) => Some(actor),
            Self::Caption(actor) | Self::Badge(actor) | Self::Queue(actor) => Some(actor),
            _ => None,
        }
    }
}

/// The area that an element covers, in screen coordinates.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ElementOutline {
    /// A disc, given by its centre and radius.
    Disc(Pos2, f32),
    Box(Rect),
}

/// A painted element and the area that it covers.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct PaintedElement {
    /// The kind of element.
    pub what: PaintedElementKind,
    /// The screen area that the element covers.
    pub outline: ElementOutline,
}

impl PaintedElement {
    /// Creates an element with a circular outline.
    pub fn from_disc(kind: PaintedElementKind, centre: Pos2, radius: f32) -> Self {
        Self { what: kind, outline: ElementOutline::Disc(centre, radius) }
    }

    /// Creates an element with a rectangular outline.
    pub fn from_rect(kind: PaintedElementKind, rect: Rect) -> Self {
        Self { what: kind, outline: ElementOutline::Box(rect) }
    }
}

impl ElementOutline {
    /// How deeply two outlines overlap, in points. Zero or negative if they are disjoint.
    pub fn overlap_depth(&self, other: &ElementOutline) -> f32 {
        match (self, other) {
            (Self::Disc(a, r), Self::Disc(b, s)) => r + s - a.distance(*b),
            (Self::Disc(at, radius), Self::Box(rect)) | (Self::Box(rect), Self::Disc(at, radius)) => {
                radius - rect.distance_to_pos(*at)
            }
            (Self::Box(a), Self::Box(b)) => {
                let both = a.intersect(*b);
                both.width().min(both.height())
            }
        }
    }

    /// How deeply `rect` overlaps this outline, in points.
    pub fn overlap_depth_with_rect(&self, rect: Rect) -> f32 {
        self.overlap_depth(&Self::Box(rect))
    }

    /// Returns the top and bottom y coordinates of the part of the outline that lies within `x_range`. A box always returns its
    /// full height.
    pub fn top_and_bottom_within(&self, x_range: Rangef) -> (f32, f32) {
        match self {
            Self::Disc(at, radius) => {
                let aside = (x_range.min - at.x).max(at.x - x_range.max).max(0.0);
                let half = (radius * radius - aside * aside).max(0.0).sqrt();
                (at.y - half, at.y + half)
            }
            Self::Box(rect) => (rect.top(), rect.bottom()),
        }
    }

    /// Whether the outline fully contains `rect`.
    pub fn contains_rect(&self, rect: Rect) -> bool {
        match self {
            Self::Disc(at, radius) => {
                let far = |low: f32, high: f32, at: f32| (at - low).abs().max((high - at).abs());
                let (x, y) = (far(rect.left(), rect.right(), at.x), far(rect.top(), rect.bottom(), at.y));
                x.hypot(y) <= *radius
            }
            Self::Box(whole) => whole.contains_rect(rect),
        }
    }
}

/// The overlap that is tolerated, in points. It allows for pixel rounding and the padding around glyphs.
const OVERLAP_TOLERANCE_POINTS: f32 = 1.0;

/// Returns the pairs of elements that overlap. An actor's own labels may lie fully inside it, and its crown and badges may
/// overlap its rings.
pub fn overlapping_pairs(elements: &[PaintedElement]) -> Vec<(PaintedElement, PaintedElement)> {
    let mut found = Vec::new();
    for (index, a) in elements.iter().enumerate() {
        for b in &elements[index + 1..] {
            if a.outline.overlap_depth(&b.outline) > OVERLAP_TOLERANCE_POINTS && !is_overlap_allowed(a, b) {
                found.push((*a, *b));
            }
        }
    }
    found
}

fn is_overlap_allowed(a: &PaintedElement, b: &PaintedElement) -> bool {
    if a.what.owning_actor().is_none() || a.what.owning_actor() != b.what.owning_actor() {
        return false;
    }
    let (body, part) = match (a.what, b.what) {
        (PaintedElementKind::Actor(_), _) => (a, b),
        (_, PaintedElementKind::Actor(_)) => (b, a),
        _ => return false,
    };
    match (part.what, part.outline) {
        (PaintedElementKind::Crown(_) | PaintedElementKind::Badge(_), _) => true,
        (_, ElementOutline::Box(rect)) => body.outline.contains_rect(rect.shrink(OVERLAP_TOLERANCE_POINTS)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::{pos2, vec2};

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    fn label(x: f32, y: f32) -> Rect {
        Rect::from_center_size(pos2(x, y), vec2(30.0, 14.0))
    }

    fn pairs(things: &[PaintedElement]) -> Vec<(PaintedElementKind, PaintedElementKind)> {
        overlapping_pairs(things).into_iter().map(|(a, b)| (a.what, b.what)).collect()
    }

    #[test]
    fn overlapping_pairs_are_found() {
        let node = PaintedElement::from_disc(PaintedElementKind::Actor(N1), pos2(0.0, 0.0), 30.0);
        let pill = |x| PaintedElement::from_rect(PaintedElementKind::Pill(MessageId(1)), label(x, 0.0));
        assert_eq!(
            pairs(&[node, pill(40.0)]),
            [(PaintedElementKind::Actor(N1), PaintedElementKind::Pill(MessageId(1)))]
        );
        assert!(pairs(&[node, pill(46.0)]).is_empty());
        let other = PaintedElement::from_disc(PaintedElementKind::Actor(N2), pos2(55.0, 0.0), 30.0);
        assert_eq!(pairs(&[node, other]).len(), 1);
        assert_eq!(pairs(&[pill(0.0), pill(25.0)]).len(), 1);
        assert!(pairs(&[pill(0.0), pill(31.0)]).is_empty());
    }

    #[test]
    fn a_name_may_be_inside_or_beside_its_node_but_not_across_the_rim() {
        let node = PaintedElement::from_disc(PaintedElementKind::Actor(N1), pos2(0.0, 0.0), 30.0);
        for (name, y, apart) in [(N1, 0.0, true), (N2, 0.0, false), (N1, 28.0, false), (N1, 38.0, true)] {
            let name = PaintedElement::from_rect(PaintedElementKind::Name(name), label(0.0, y));
            assert_eq!(pairs(&[node, name]).is_empty(), apart, "{name:?}");
        }
        let crown = PaintedElement::from_rect(PaintedElementKind::Crown(N1), label(0.0, -32.0));
        assert!(pairs(&[node, crown]).is_empty());
    }
}
