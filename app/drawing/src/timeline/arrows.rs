//! Draws messages as arrows between lanes, with more detail as the user zooms in or selects something.
//!
//! Dense arrows merge into an unreadable bar, so there are three levels of detail. All visible messages are drawn if they
//! fit. Otherwise heartbeats and client messages (which the operation boxes already show) are omitted. If that is still too
//! many, only the [message rate](super::message_rate) is shown. Messages that the selection or the causal filter highlights
//! are drawn at every level.

use std::ops::Range;

use actions::causal_filter::{CausalFilter, CausalVisibility};
use eframe::egui::{Color32, Pos2, Rect, Shape};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};
use sim::{ActorId, MessageId, TimelineData};

use super::viewport::TimelineViewport;
use crate::canvas::primitives::{self, LineBatch};
use crate::theme::blend_colours;

/// The limits on message arrows per point of timeline width, beyond which fewer messages are drawn to keep the timeline legible.
/// The first applies to [`ArrowDetailLevel::AllMessages`] and the second to the other levels.
/// [`ArrowDetailLevel::HighlightedOnly`] triples its limit.
const MAX_ARROW_DENSITY_BY_DETAIL: [f32; 2] = [0.22, 0.3];
/// The number of arrows per point of timeline width above which the timeline counts as crowded and frequent message kinds are
/// dimmed. Background traffic, such as heartbeats, is not counted.
const ARROW_DENSITY_DIMMING_THRESHOLD: f32 = 0.12;
/// The number of arrows of one message kind per point of timeline width above which that kind counts as frequent. Frequent kinds
/// are dimmed when the timeline is crowded.
const FREQUENT_MESSAGE_DENSITY_THRESHOLD: f32 = 0.02;
/// The width, in points, that a narrower timeline is assumed to have when deciding whether its arrows are crowded enough to dim.
/// Without this floor, even a single round of a protocol would be dimmed on a phone.
const DENSITY_CALCULATION_MIN_WIDTH: f32 = 600.0;
/// How much the arrows of a frequent message kind fade when the timeline is crowded. The scale runs from 0 (unchanged) to 255
/// (the background colour).
const FREQUENT_MESSAGE_FADE_OF_255: u16 = 175;
/// The factor by which the number of arrows must exceed the current [`ArrowDetailLevel`]'s limit before fewer messages are drawn.
/// This hysteresis stops the level from flickering during playback.
const DETAIL_LEVEL_HYSTERESIS_FACTOR: f32 = 1.25;
/// The maximum number of messages in view that are examined to choose which ones to draw. If more are in view, no arrows are
/// drawn.
const MAX_MESSAGES_TO_FILTER: usize = 20_000;
/// How much an element fades when a [`CausalFilter`] dims it, for example because it is concurrent with the chosen event. The
/// scale runs from 0 (unchanged) to 255 (the background colour).
pub const CAUSAL_FILTER_FADE_OF_255: u16 = 205;

/// The level of detail: which messages are drawn.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ArrowDetailLevel {
    /// Every visible message.
    #[default]
    AllMessages,
    /// All messages except background traffic, such as heartbeats and client messages. Background messages are still drawn if
    /// [`ArrowDetailLevel::HighlightedOnly`] would draw them.
    NonBackgroundOrHighlighted,
    /// Only the messages to or from a selected actor. If a [`CausalFilter`] is active, it decides instead: it keeps the messages
    /// that are causally related to its event (except background traffic) or known to its actor.
    HighlightedOnly,
}

/// The set of messages to draw in one frame.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ArrowFilter {
    /// The indices in [`TimelineData::arrows`] of the messages that may be drawn: those in the visible time range, or none if
    /// there are too many.
    pub among: Range<usize>,
    /// The level of detail, which decides which of the messages in `among` are drawn.
    pub detail: ArrowDetailLevel,
    /// The actors that the user has selected. Unless a [`CausalFilter`] is active, their messages are still drawn when others are
    /// left out to reduce clutter.
    pub of: Vec<ActorId>,
}

impl ArrowFilter {
    /// Chooses which messages to draw in `area`, leaving out more of them the more crowded it is. `previous_level` is the
    /// previous frame's level of detail, which gets a higher limit so that the choice does not flicker.
    pub fn new(
        viewport: &TimelineViewport<'_>,
        timeline: &TimelineData,
        area: Rect,
        selected_actors: &[ActorId],
        previous_level: ArrowDetailLevel,
    ) -> Self {
        let (first, last) = viewport.axis.visible_time_range();
        let among = timeline.arrow_indices_between(first, last);
        let max_arrows = |detail: ArrowDetailLevel| {
            let hysteresis = if previous_level <= detail { DETAIL_LEVEL_HYSTERESIS_FACTOR } else { 1.0 };
            (area.width()
                * MAX_ARROW_DENSITY_BY_DETAIL[usize::from(detail != ArrowDetailLevel::AllMessages)]
                * hysteresis) as usize
        };
        let some = Self {
            among: among.clone(),
            detail: ArrowDetailLevel::NonBackgroundOrHighlighted,
            of: selected_actors.to_vec(),
        };
        if among.len() <= max_arrows(ArrowDetailLevel::AllMessages) {
            return Self { detail: ArrowDetailLevel::AllMessages, ..some };
        }
        let all = || among.clone().zip(timeline.arrows.range(among.clone()));
        let fits = |filter: &Self, max_arrows: usize| {
            among.len() <= MAX_MESSAGES_TO_FILTER
                && all().filter(|(_, arrow)| filter.includes(viewport, arrow)).nth(max_arrows).is_none()
        };
        if fits(&some, max_arrows(ArrowDetailLevel::NonBackgroundOrHighlighted)) {
            return some;
        }
        let asked = Self { detail: ArrowDetailLevel::HighlightedOnly, ..some };
        // Even the highlighted messages may be too many to draw.
        if fits(&asked, 3 * max_arrows(ArrowDetailLevel::HighlightedOnly)) {
            asked
        } else {
            Self { among: 0..0, ..asked }
        }
    }

    /// Whether a message is drawn.
    pub fn includes(&self, viewport: &TimelineViewport<'_>, arrow: &MessageArrow) -> bool {
        let asked = || match viewport.lens {
            Some(CausalFilter::Causes(_)) => {
                !is_background_traffic(arrow) && viewport.arrow_visibility(arrow) == CausalVisibility::Normal
            }
            Some(CausalFilter::Knowledge { .. }) => {
                viewport.arrow_visibility(arrow) != CausalVisibility::Hidden
            }
            None => self.of.contains(&arrow.from) || self.of.contains(&arrow.to),
        };
        match self.detail {
            ArrowDetailLevel::AllMessages => true,
            ArrowDetailLevel::NonBackgroundOrHighlighted => !is_background_traffic(arrow) || asked(),
            ArrowDetailLevel::HighlightedOnly => asked(),
        }
    }

    fn included_arrows<'s>(
        &'s self,
        viewport: &'s TimelineViewport<'_>,
        timeline: &'s TimelineData,
    ) -> impl Iterator<Item = (usize, MessageArrow)> {
        let all = self.among.clone().zip(timeline.arrows.range(self.among.clone()));
        all.filter(|(_, arrow)| self.includes(viewport, arrow))
    }
}

impl TimelineViewport<'_> {
    fn arrow_colour(&self, arrow: &MessageArrow) -> Color32 {
        let colour = primitives::role_colour(self.palette, arrow.rank);
        let colour = if is_background_traffic(arrow) {
            blend_colours(colour, self.palette.canvas, 140)
        } else {
            colour
        };
        let colour =
            if arrow.sent > self.shown { blend_colours(colour, self.palette.canvas, 170) } else { colour };
        match self.arrow_visibility(arrow) {
            CausalVisibility::Normal => colour,
            CausalVisibility::OnlyStartKnownToObserver => blend_colours(colour, self.palette.canvas, 120),
            CausalVisibility::Dimmed | CausalVisibility::Hidden => {
                blend_colours(colour, self.palette.canvas, CAUSAL_FILTER_FADE_OF_255)
            }
        }
    }

    /// Returns the arrows of all drawn messages as a single mesh.
    pub fn arrows_mesh(&self, timeline: &TimelineData, filter: &ArrowFilter, area: Rect) -> Shape {
        let mut lines = LineBatch::with_capacity(filter.among.len().min(2_000) * 2);
        let arrows: Vec<(usize, MessageArrow)> = filter.included_arrows(self, timeline).collect();
        let frequent = message_kinds_to_dim(&arrows, area.width());
        // Among dense arrows, a frequent kind counts as routine too, unless the message is lost or highlighted.
        let is_routine = |arrow: &MessageArrow| {
            let asked =
                self.lens.is_some() || filter.of.contains(&arrow.from) || filter.of.contains(&arrow.to);
            frequent.get(usize::from(arrow.kind)) == Some(&true) && !arrow.end.is_lost() && !asked
        };
        // Draw faint arrows first, so that significant ones end up on top.
        for quiet in [true, false] {
            for (index, arrow) in arrows
                .iter()
                .filter(|(_, arrow)| (is_background_traffic(arrow) || is_routine(arrow)) == quiet)
            {
                let Some(ends) = self.arrow_endpoints(*index, arrow) else { continue };
                if ends[0].x > area.right() || ends[1].x < area.left() {
                    continue;
                }
                if is_routine(arrow) {
                    lines.add_segment(
                        ends,
                        1.0,
                        blend_colours(
                            self.arrow_colour(arrow),
                            self.palette.canvas,
                            FREQUENT_MESSAGE_FADE_OF_255,
                        ),
                    );
                } else {
                    self.add_arrow(&mut lines, arrow, ends);
                }
            }
        }
        lines.into_shape()
    }

    fn add_arrow(&self, lines: &mut LineBatch, arrow: &MessageArrow, ends: [Pos2; 2]) {
        let colour = self.arrow_colour(arrow);
        let width = if is_background_traffic(arrow) { 1.0 } else { 1.35 };
        lines.add_segment(ends, width, colour);
        let way = ends[1] - ends[0];
        let long = way.length();
        let light = self.arrow_visibility(arrow);
        // The observer may not know the message's outcome yet.
        let over =
            (self.future || arrow.ended <= self.shown) && light != CausalVisibility::OnlyStartKnownToObserver;
        let dim = light == CausalVisibility::Dimmed;
        if arrow.end.is_lost() && over && dim {
            lines.add_cross(
                ends[1],
                2.5,
                1.0,
                blend_colours(self.palette.soft, self.palette.canvas, CAUSAL_FILTER_FADE_OF_255),
            );
        } else if arrow.end.is_lost() && over {
            let cross = if arrow.sent > self.shown {
                self.palette.faded_colour(self.palette.soft)
            } else {
                self.palette.soft
            };
            lines.add_cross(ends[1], 3.0, 1.2, cross);
        } else if arrow.end == MessageOutcome::Delivered
            && over
            && !is_background_traffic(arrow)
            && long > 9.0
        {
            lines.add_arrowhead(ends[1], way / long, 6.0, width, colour);
        }
    }

    /// Returns the drawn message nearest to `pointer`, if it is within `max_distance` points.
    pub fn nearest_message(
        &self,
        timeline: &TimelineData,
        filter: &ArrowFilter,
        pointer: Pos2,
        max_distance: f32,
    ) -> Option<MessageId> {
        let far = filter.included_arrows(self, timeline).filter_map(|(index, arrow)| {
            let ends = self.arrow_endpoints(index, &arrow)?;
            let far = crate::canvas::partition::distance_to_segment(pointer, ends);
            // Prefer non-routine messages when distances are similar.
            (far <= max_distance).then_some((far + if arrow.routine { 2.0 } else { 0.0 }, index))
        });
        far.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, index)| MessageId(index as u64))
    }

    /// Returns accent-coloured arrows for the messages in `chain`, to be drawn over the ordinary arrows. `chain` is a message
    /// followed by the messages that caused it, and the first gets a thicker arrow.
    pub fn causal_chain_mesh(&self, timeline: &TimelineData, chain: &[MessageId]) -> Shape {
        let mut lines = LineBatch::default();
        for (id, width) in chain.iter().zip([2.6].into_iter().chain(std::iter::repeat(1.8))) {
            let index = id.0 as usize;
            let Some(ends) = timeline.arrow(*id).and_then(|arrow| self.arrow_endpoints(index, &arrow)) else {
                continue;
            };
            lines.add_segment(ends, width, self.palette.accent);
            let way = ends[1] - ends[0];
            if way.length() > 4.0 {
                lines.add_arrowhead(ends[1], way.normalized(), 7.0, width, self.palette.accent);
            }
        }
        lines.into_shape()
    }
}

/// Returns a table, indexed by message kind, that is true for each kind to dim. A kind is dimmed if it is frequent and `arrows`
/// as a whole are dense on a timeline `width` points wide.
fn message_kinds_to_dim(arrows: &[(usize, MessageArrow)], width: f32) -> [bool; 64] {
    let mut counts = [0.0_f32; 64];
    for (_, arrow) in arrows.iter().filter(|(_, arrow)| !is_background_traffic(arrow)) {
        if let Some(count) = counts.get_mut(usize::from(arrow.kind)) {
            *count += 1.0;
        }
    }
    let is_dense = counts.iter().sum::<f32>()
        > width.max(DENSITY_CALCULATION_MIN_WIDTH) * ARROW_DENSITY_DIMMING_THRESHOLD;
    counts.map(|count| {
        is_dense && count > width.max(DENSITY_CALCULATION_MIN_WIDTH) * FREQUENT_MESSAGE_DENSITY_THRESHOLD
    })
}

/// Whether a message is background traffic, which is drawn faintly. This covers routine messages such as heartbeats. It also
/// covers messages to or from a client, because the client's lane already shows each operation as a box.
fn is_background_traffic(arrow: &MessageArrow) -> bool {
    arrow.routine || arrow.from.is_client() || arrow.to.is_client()
}

/// Returns `message` followed by the messages that caused it, newest first and at most `max_length` in all. The delivery of each
/// message in the list triggered the sending of the one listed before it.
pub fn causal_chain(timeline: &TimelineData, message: MessageId, max_length: usize) -> Vec<MessageId> {
    let mut chain = vec![message];
    let mut wanted = timeline.arrow(message).map(|arrow| arrow.sent_by);
    let mut index = usize::try_from(message.0).unwrap_or(usize::MAX).min(timeline.arrows.len());
    while let Some(event) = wanted.take().filter(|_| chain.len() < max_length) {
        let mut before = timeline.arrows.range(..index);
        let found =
            before.rposition(|arrow| arrow.end == MessageOutcome::Delivered && arrow.end_event == event);
        if let Some(at) = found {
            chain.push(MessageId(at as u64));
            wanted = timeline.arrows.get(at).map(|arrow| arrow.sent_by);
            index = at;
        }
    }
    chain
}

#[cfg(test)]
mod tests {
    use super::super::axis::{AxisSpacing, TimeAxis, VisibleRange};
    use super::super::lane_layout::LaneLayout;
    use super::*;
    use crate::canvas::sample;
    use crate::theme::Palette;
    use eframe::egui::{Rangef, pos2, vec2};
    use sim::Time;

    fn sight<'a>(story: &'a TimelineData, rows: &'a LaneLayout, span: f64) -> TimelineViewport<'a> {
        let axis = TimeAxis {
            across: Rangef::new(0.0, 640.0),
            window: VisibleRange { from: 0.0, span },
            spacing: AxisSpacing::ByTime,
            arrows: &story.arrows,
        };
        TimelineViewport {
            axis,
            rows,
            top: 0.0,
            shown: story.end,
            palette: Palette::for_theme(true),
            in_flight: &[],
            future: true,
            lens: None,
        }
    }

    const ROOM: Rect = Rect { min: Pos2::ZERO, max: pos2(640.0, 200.0) };

    fn drawn(
        story: &TimelineData,
        span: f64,
        of: &[ActorId],
        before: ArrowDetailLevel,
    ) -> (ArrowDetailLevel, usize) {
        let rows = LaneLayout::new(story, 200.0);
        let sight = sight(story, &rows, span);
        let drawn = ArrowFilter::new(&sight, story, ROOM, of, before);
        (drawn.detail, drawn.included_arrows(&sight, story).count())
    }

    #[test]
    fn detail_increases_with_zoom_and_selection() {
        let story = sample::busy(9, 100_000, Time::millis(10_000));
        assert_eq!(
            drawn(&story, 10.0, &[], ArrowDetailLevel::AllMessages),
            (ArrowDetailLevel::HighlightedOnly, 0)
        );
        let (detail, near) = drawn(&story, 0.01, &[], ArrowDetailLevel::AllMessages);
        assert!(detail == ArrowDetailLevel::AllMessages && near > 100, "{detail:?} {near}");
        // Half of them are heartbeats.
        let story = sample::busy(9, 300, Time::millis(10_000));
        assert_eq!(
            drawn(&story, 10.0, &[], ArrowDetailLevel::HighlightedOnly),
            (ArrowDetailLevel::NonBackgroundOrHighlighted, 150)
        );
        let (detail, asked) = drawn(&story, 10.0, &[sample::n(3)], ArrowDetailLevel::HighlightedOnly);
        assert!(
            detail == ArrowDetailLevel::NonBackgroundOrHighlighted && (151..200).contains(&asked),
            "{detail:?} {asked}"
        );
        // Hysteresis keeps the level of detail from flickering.
        let story = sample::busy(9, 160, Time::millis(10_000));
        assert_eq!(drawn(&story, 10.0, &[], ArrowDetailLevel::AllMessages).0, ArrowDetailLevel::AllMessages);
        assert_eq!(
            drawn(&story, 10.0, &[], ArrowDetailLevel::HighlightedOnly).0,
            ArrowDetailLevel::NonBackgroundOrHighlighted
        );
    }

    #[test]
    fn only_a_frequent_kind_among_dense_arrows_is_dimmed() {
        let arrow = sample::desk_story().arrows.iter().find(|arrow| !is_background_traffic(arrow)).unwrap();
        let arrows = |many| {
            [
                vec![(0, MessageArrow { kind: 0, ..arrow }); many],
                vec![(0, MessageArrow { kind: 1, ..arrow }); 4],
            ]
            .concat()
        };
        assert_eq!(message_kinds_to_dim(&arrows(150), 640.0)[..2], [true, false]);
        assert_eq!(message_kinds_to_dim(&arrows(40), 640.0)[..2], [false, false]);
    }

    #[test]
    fn the_nearest_arrow_is_found() {
        let story = sample::desk_story();
        let rows = LaneLayout::new(&story, 200.0);
        let sight = sight(&story, &rows, 4.0);
        let drawn = ArrowFilter::new(&sight, &story, ROOM, &[], ArrowDetailLevel::AllMessages);
        let (index, arrow) = story.arrows.iter().enumerate().find(|(_, arrow)| arrow.kind == 2).unwrap();
        let ends = sight.arrow_endpoints(index, &arrow).unwrap();
        let at = ends[0].lerp(ends[1], 0.5);
        let found = sight.nearest_message(&story, &drawn, at, 5.0).unwrap();
        let found_ends = sight.arrow_endpoints(found.0 as usize, &story.arrow(found).unwrap()).unwrap();
        assert!(crate::canvas::partition::distance_to_segment(at, found_ends) < 1.0);
        assert_eq!(sight.nearest_message(&story, &drawn, pos2(600.0, 400.0), 5.0), None);
    }

    #[test]
    fn a_lost_message_ends_between_lanes_before_its_receiver() {
        let mut story = sample::desk_story();
        let lost: Vec<MessageArrow> = story.arrows.iter().filter(|arrow| arrow.end.is_lost()).collect();
        assert!(!lost.is_empty());
        let ends = [
            MessageOutcome::LostToPartition,
            MessageOutcome::LostOnLink,
            MessageOutcome::ReceiverDown,
            MessageOutcome::NeverSent,
        ];
        story.arrows = ends
            .iter()
            .flat_map(|end| lost.iter().map(|arrow| MessageArrow { end: *end, ..*arrow }))
            .collect();
        for room in [120.0, 200.0, 300.0] {
            let rows = LaneLayout::new(&story, room);
            let sight = sight(&story, &rows, 4.0);
            for (index, arrow) in story.arrows.iter().enumerate() {
                let ends = sight.arrow_endpoints(index, &arrow).unwrap();
                let (from, to) = (rows.lane_y(arrow.from).unwrap(), rows.lane_y(arrow.to).unwrap());
                for (actor, y) in &rows.lanes {
                    assert!((ends[1].y - y).abs() > 6.0, "{:?} ends on {actor}'s line", arrow.end);
                }
                assert!(
                    (ends[1].y - from) * (to - from) > 0.0 && (ends[1].y - from).abs() < (to - from).abs()
                );
            }
        }
    }

    #[test]
    fn causes_lead_back() {
        let mut story = sample::desk_story();
        let next = |(index, arrow): (u64, MessageArrow)| MessageArrow {
            sent_by: sim::EventId(10 * index),
            end_event: sim::EventId(10 * index + 10),
            end: MessageOutcome::Delivered,
            ..arrow
        };
        story.arrows = (0u64..).zip(story.arrows.range(..3)).map(next).collect();
        assert_eq!(causal_chain(&story, MessageId(2), 12), [2, 1, 0].map(MessageId));
        assert_eq!(causal_chain(&story, MessageId(2), 2).len(), 2);
        assert_eq!(causal_chain(&story, MessageId(99), 12), [MessageId(99)]);
    }

    #[test]
    fn a_hundred_thousand_make_one_small_shape() {
        let story = sample::busy(9, 100_000, Time::millis(10_000));
        let rows = LaneLayout::new(&story, 200.0);
        let sight = sight(&story, &rows, 0.02);
        let drawn = ArrowFilter::new(&sight, &story, ROOM, &[], ArrowDetailLevel::AllMessages);
        let Shape::Mesh(mesh) = sight.arrows_mesh(&story, &drawn, ROOM) else { panic!("one shape") };
        assert!(!mesh.is_empty() && mesh.vertices.iter().all(|vertex| vertex.pos.is_finite()));
        assert_eq!(vec2(640.0, 200.0), ROOM.size());
    }
}
