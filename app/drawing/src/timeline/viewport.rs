//! The timeline's viewport, and the endpoints of each message's arrow within it.

use actions::causal_filter::{CausalFilter, CausalVisibility};
use actions::within::Within;
use eframe::egui::{Pos2, pos2};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};
use sim::view::InFlightMessageView;
use sim::{MessageId, Time};

use super::axis::TimeAxis;
use super::lane_layout::LaneLayout;
use crate::theme::Palette;

/// How far short of the receiver's line a lost message's arrow stops, as a fraction of the height of a node's lane.
const LOST_ARROW_GAP_LANE_FRACTION: f32 = 0.45;
/// The flight time that is assumed when the real one is unknown, in nanoseconds.
const ASSUMED_MESSAGE_LATENCY_NANOS: u64 = 60_000_000;

/// The mapping from a run's times and actors to screen positions in one frame of the timeline. It also holds the colours,
/// playhead time and filter that decide how each message's arrow looks.
pub struct TimelineViewport<'a> {
    pub axis: TimeAxis<'a>,
    /// The vertical layout of the lanes.
    pub rows: &'a LaneLayout,
    /// The screen y coordinate of the top of the first lane.
    pub top: f32,
    /// The playhead's time. Later events are drawn pale.
    pub shown: Time,
    pub palette: &'a Palette,
    /// The messages in flight, sorted by ID. They supply the expected arrival times.
    pub in_flight: &'a [InFlightMessageView],
    /// Whether events after the playhead are drawn. If so, they are pale.
    pub future: bool,
    /// The causal filter, if any, which highlights the events causally related to one event, or shows only what one actor knows.
    pub lens: Option<CausalFilter<'a>>,
}

impl TimelineViewport<'_> {
    /// Returns the start and end of a message's arrow on the screen, or `None` if it is not drawn. `index` is the arrow's index
    /// in the run's history.
    pub fn arrow_endpoints(&self, index: usize, arrow: &MessageArrow) -> Option<[Pos2; 2]> {
        if !self.future && arrow.sent > self.shown {
            return None;
        }
        let from = self.top + self.rows.lane_y(arrow.from)?;
        let to = self.top + self.rows.lane_y(arrow.to)?;
        // A lost message ends between two lanes, near its receiver. On a line, it would seem to have reached that actor.
        let short = self.rows.step * LOST_ARROW_GAP_LANE_FRACTION * (to - from).signum();
        let (until, y) = match self.arrow_visibility(arrow) {
            CausalVisibility::Hidden => return None,
            // The observer does not know whether the message arrived.
            CausalVisibility::OnlyStartKnownToObserver => {
                let usual = Time(arrow.sent.0.saturating_add(ASSUMED_MESSAGE_LATENCY_NANOS));
                (arrow.ended.min(usual), to - short)
            }
            // The message's outcome is in the hidden future.
            _ if !self.future && arrow.ended > self.shown => {
                self.in_flight_arrow_tip(index, arrow, [from, to])
            }
            _ => match arrow.end {
                MessageOutcome::Delivered => (arrow.ended, to),
                MessageOutcome::InFlight => self.in_flight_arrow_tip(index, arrow, [from, to]),
                MessageOutcome::NeverSent => (arrow.ended, from + short),
                _ => (arrow.ended, to - short),
            },
        };
        Some([pos2(self.axis.time_to_x(arrow.sent), from), pos2(self.axis.time_to_x(until), y)])
    }

    /// Returns how far the arrow of an in-flight message extends at the current moment, as (time, screen y). `from` and `to` are
    /// the y coordinates of the sender's and receiver's lanes, and `index` is the message's index in the run.
    fn in_flight_arrow_tip(&self, index: usize, arrow: &MessageArrow, [from, to]: [f32; 2]) -> (Time, f32) {
        let arrives = self.expected_arrival(index, arrow);
        let whole = arrives.since(arrow.sent).0.max(1) as f32;
        let part = (self.shown.since(arrow.sent).0 as f32 / whole).within(0.0, 1.0);
        (arrow.sent.max(self.shown.min(arrives)), from + (to - from) * part)
    }

    /// Returns whether `arrow` is drawn normally, dimmed or hidden, given its causal relation to the event or actor that the user
    /// has chosen. Without a [`CausalFilter`], every arrow is drawn normally.
    pub(super) fn arrow_visibility(&self, arrow: &MessageArrow) -> CausalVisibility {
        self.lens.map_or(CausalVisibility::Normal, |lens| lens.message_visibility(arrow))
    }

    fn expected_arrival(&self, index: usize, arrow: &MessageArrow) -> Time {
        if arrow.ended != Time::MAX {
            return arrow.ended;
        }
        // Flights are sorted oldest first, so their IDs increase.
        let id = MessageId(index as u64);
        let at = self.in_flight.partition_point(|flight| flight.id < id);
        let known = self.in_flight.get(at).filter(|flight| flight.id == id && flight.arrives != Time::MAX);
        known
            .map_or(Time(arrow.sent.0.saturating_add(ASSUMED_MESSAGE_LATENCY_NANOS)), |flight| flight.arrives)
    }
}
