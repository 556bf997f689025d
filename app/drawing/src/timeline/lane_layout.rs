//! The vertical layout of the timeline's lanes. Node lanes are close together, and client lanes leave space for labels above
//! their operation boxes.

use actions::within::Within;
use sim::{ActorId, TimelineData};

/// The vertical layout of the timeline's lanes, one per actor. All offsets are in points from the top of the first lane.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct LaneLayout {
    /// Each lane's actor and the y offset of its line.
    pub lanes: Vec<(ActorId, f32)>,
    /// The total height of all lanes.
    pub height: f32,
    /// The height, in points, of a node's lane that has not been collapsed to a thin line. It is also the distance between the
    /// centre lines of two such lanes that are adjacent.
    pub step: f32,
    /// Whether the client lanes lack the height for a label above each operation's box.
    pub(super) is_client_label_space_insufficient: bool,
    /// The nodes whose lanes are collapsed to thin lines to save height. Adjacent ones share one heading.
    pub(super) nodes_with_collapsed_lanes: Vec<ActorId>,
    /// The y offset of each lane's bottom edge.
    lane_bottom_ys: Vec<f32>,
    node_lifeline_ys: Vec<f32>,
    client_lifeline_ys: Vec<f32>,
}

/// The minimum and maximum height of a node's lane.
const NODE_LANE_HEIGHT_RANGE: [f32; 2] = [22.0, 28.0];
/// The preferred height of a node's lane.
const PREFERRED_NODE_LANE_HEIGHT: f32 = 26.0;
/// The height of a client's lane relative to a node's. Client lanes are taller to fit labels above their operation boxes.
const CLIENT_TO_NODE_HEIGHT_RATIO: f32 = 1.32;
/// The minimum height of a client's lane, in points, unless the lanes are squeezed to avoid scrolling.
const MIN_CLIENT_LANE_HEIGHT: f32 = 29.0;
/// The smallest heights, in points, to which lanes shrink to avoid scrolling: `[node lane, client lane]`. Lanes that are
/// collapsed to a thin line may be thinner.
const COMPACT_HEIGHT_BY_LANE_KIND: [f32; 2] = [22.0, 22.0];
/// The minimum height, in points, of a lane that is collapsed to a thin line. If the lanes do not fit even at this height, they
/// scroll instead of collapsing.
const MIN_COLLAPSED_LANE_HEIGHT: f32 = 2.5;

/// The preferred total height of the lanes, in points.
pub fn preferred_height_of_lanes(timeline: &TimelineData) -> f32 {
    timeline
        .lanes
        .iter()
        .map(|lane| {
            if lane.actor.is_client() {
                PREFERRED_NODE_LANE_HEIGHT * CLIENT_TO_NODE_HEIGHT_RATIO
            } else {
                PREFERRED_NODE_LANE_HEIGHT
            }
        })
        .sum()
}

/// The minimum total height of the lanes, in points. With less space they scroll.
pub fn min_height_of_lanes(timeline: &TimelineData) -> f32 {
    timeline
        .lanes
        .iter()
        .map(|lane| if lane.actor.is_client() { MIN_CLIENT_LANE_HEIGHT } else { NODE_LANE_HEIGHT_RANGE[0] })
        .sum()
}

impl LaneLayout {
    /// Lays out the lanes to fill the height `available_height`. If they do not fit, they get their minimum height and scroll.
    pub fn new(timeline: &TimelineData, available_height: f32) -> Self {
        let clients = timeline.lanes.iter().filter(|lane| lane.actor.is_client()).count() as f32;
        let nodes = timeline.lanes.len() as f32 - clients;
        let parts = nodes + clients * CLIENT_TO_NODE_HEIGHT_RATIO;
        let step = if parts > 0.0 { available_height / parts } else { NODE_LANE_HEIGHT_RANGE[1] };
        // If clients are at their minimum height, nodes share the remaining space.
        let rest = (available_height - clients * MIN_CLIENT_LANE_HEIGHT) / nodes.max(1.0);
        let step = if step * CLIENT_TO_NODE_HEIGHT_RATIO < MIN_CLIENT_LANE_HEIGHT { rest } else { step }
            .within(NODE_LANE_HEIGHT_RANGE[0], NODE_LANE_HEIGHT_RANGE[1]);
        Self::with_lane_heights(
            timeline,
            [step, (step * CLIENT_TO_NODE_HEIGHT_RATIO).max(MIN_CLIENT_LANE_HEIGHT), step],
            &[],
        )
    }

    /// Like [`LaneLayout::new`], but avoids scrolling where it can: first by making all lanes thinner, and then by folding the lanes
    /// of the `foldable` nodes into thin lines.
    pub(super) fn with_lanes_squeezed_to_fit(
        timeline: &TimelineData,
        available_height: f32,
        foldable: &[ActorId],
    ) -> Self {
        let tight: f32 = timeline
            .lanes
            .iter()
            .map(|lane| COMPACT_HEIGHT_BY_LANE_KIND[usize::from(lane.actor.is_client())])
            .sum();
        if available_height >= min_height_of_lanes(timeline) {
            return Self::new(timeline, available_height);
        }
        let share = ((available_height - tight) / (min_height_of_lanes(timeline) - tight).max(1.0)).max(0.0);
        let [node, client] = COMPACT_HEIGHT_BY_LANE_KIND;
        let thin = node - (tight - available_height) / foldable.len().max(1) as f32;
        let folded = if (MIN_COLLAPSED_LANE_HEIGHT..node).contains(&thin) { foldable } else { &[] };
        let heights = [
            node + (NODE_LANE_HEIGHT_RANGE[0] - node) * share,
            client + (MIN_CLIENT_LANE_HEIGHT - client) * share,
            thin,
        ];
        Self::with_lane_heights(timeline, heights, folded)
    }

    fn with_lane_heights(
        timeline: &TimelineData,
        [node_height, client_height, folded_height]: [f32; 3],
        folded: &[ActorId],
    ) -> Self {
        let is_client_label_space_insufficient = client_height < MIN_CLIENT_LANE_HEIGHT - 4.0;
        let mut rows = Self {
            step: node_height,
            is_client_label_space_insufficient,
            nodes_with_collapsed_lanes: folded.to_vec(),
            ..Self::default()
        };
        let mut y = 0.0;
        for lane in &timeline.lanes {
            let height = if lane.actor.is_client() {
                client_height
            } else if folded.contains(&lane.actor) {
                folded_height
            } else {
                node_height
            };
            // A client's line is below the middle of its lane, because its labels go above.
            let line =
                y + if lane.actor.is_client() { (height * 0.62).min(height - 8.0) } else { height * 0.5 };
            let places = if lane.actor.is_client() {
                &mut rows.client_lifeline_ys
            } else {
                &mut rows.node_lifeline_ys
            };
            let number = usize::from(lane.actor.number());
            if places.len() <= number {
                places.resize(number + 1, f32::NAN);
            }
            places[number] = line;
            rows.lanes.push((lane.actor, line));
            y += height;
            rows.lane_bottom_ys.push(y);
        }
        rows.height = y;
        rows
    }

    /// Adjusts the vertical view so that no lane is cut off. Given a scroll offset and the available height, returns the offset
    /// of the first visible lane and the height of the view after trimming any partial lane.
    pub fn snap_viewport_to_lanes(&self, scroll: f32, available_height: f32) -> (f32, f32) {
        // Lanes that fill the space exactly may exceed it by a rounding error.
        if self.height <= available_height + 0.5 {
            return (0.0, available_height);
        }
        let begins = std::iter::once(0.0).chain(self.lane_bottom_ys.iter().copied());
        let first = begins.take_while(|y| *y < self.height).find(|y| *y >= scroll).unwrap_or(scroll);
        let last = self.lane_bottom_ys.iter().copied().take_while(|y| *y <= first + available_height).last();
        (first, last.filter(|last| *last > first).map_or(available_height, |last| last - first))
    }

    /// The scroll position closest to `scroll` at which an actor's whole lane is in view.
    pub(super) fn scroll_offset_to_reveal(&self, actor: ActorId, scroll: f32, available_height: f32) -> f32 {
        let Some(index) = self.lanes.iter().position(|lane| lane.0 == actor) else { return scroll };
        let top = index.checked_sub(1).map_or(0.0, |above| self.lane_bottom_ys[above]);
        scroll.max(self.lane_bottom_ys[index] - available_height).min(top)
    }

    /// The y offset of an actor's line, or `None` if it has no lane.
    pub fn lane_y(&self, actor: ActorId) -> Option<f32> {
        let places = if actor.is_client() { &self.client_lifeline_ys } else { &self.node_lifeline_ys };
        places.get(usize::from(actor.number())).copied().filter(|y| y.is_finite())
    }

    /// The y offset of the bottom of the last node's lane.
    pub fn node_lanes_bottom(&self) -> f32 {
        let last = self.lanes.iter().rev().find(|(actor, _)| actor.is_node());
        last.map_or(0.0, |(_, y)| y + self.step / 2.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::{self, c, n};

    #[test]
    fn compact_lanes_fit_into_less_room_and_any_lane_can_be_revealed() {
        let story = sample::desk_story();
        let room = min_height_of_lanes(&story) - 10.0;
        assert!(LaneLayout::with_lanes_squeezed_to_fit(&story, room, &[]).height <= room + 0.5);
        let folded = LaneLayout::with_lanes_squeezed_to_fit(&story, 90.0, &[n(2), n(3), n(4), n(5)]);
        assert!(folded.height <= 90.5 && folded.nodes_with_collapsed_lanes.len() == 4, "{folded:?}");
        let rows = LaneLayout::with_lanes_squeezed_to_fit(&story, 50.0, &[]);
        for (actor, y) in &rows.lanes {
            for scroll in [0.0, rows.height - 50.0] {
                let (first, height) =
                    rows.snap_viewport_to_lanes(rows.scroll_offset_to_reveal(*actor, scroll, 50.0), 50.0);
                assert!((first..first + height).contains(y), "{actor}");
            }
        }
    }

    #[test]
    fn lanes_fill_the_room_or_scroll() {
        let story = sample::desk_story();
        let wide = LaneLayout::new(&story, 200.0);
        assert!(wide.height <= 200.5 && wide.height > 180.0, "{wide:?}");
        assert!(
            wide.lane_y(n(1)).unwrap() < wide.lane_y(n(5)).unwrap()
                && wide.lane_y(n(5)).unwrap() < wide.lane_y(c(1)).unwrap()
        );
        assert_eq!(wide.lane_y(n(9)), None);
        let narrow = LaneLayout::new(&story, 50.0);
        assert!(narrow.height > 120.0 && narrow.step == NODE_LANE_HEIGHT_RANGE[0]);
        // When lanes overflow, none is clipped and the last one can be reached.
        let (node, client) = (NODE_LANE_HEIGHT_RANGE[0], MIN_CLIENT_LANE_HEIGHT);
        assert_eq!(narrow.snap_viewport_to_lanes(0.0, 50.0), (0.0, 2.0 * node));
        assert_eq!(narrow.snap_viewport_to_lanes(3.0, 50.0), (node, 2.0 * node));
        let (first, height) = narrow.snap_viewport_to_lanes(narrow.height - 50.0, 50.0);
        assert!(first + height == narrow.height && (height - client).abs() < 0.1);
        assert_eq!(wide.snap_viewport_to_lanes(0.0, 200.0), (0.0, 200.0));
        assert_eq!(LaneLayout::new(&TimelineData::default(), 100.0).height, 0.0);
    }
}
