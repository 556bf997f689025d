//! The playback speed, which adapts to what is happening in the run.
//!
//! While no message is in flight, virtual time races to the next event. A significant message takes about one second on screen.
//! The user's speed factor multiplies both.

use actions::within::Within;
use sim::view::InFlightMessageView;
use sim::{ClusterView, Time};

/// Whether a run is paused, playing forwards or playing backwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlaybackDirection {
    /// Playback is stopped at the current moment.
    #[default]
    Paused,
    /// Playback is moving forwards in simulated time.
    Forwards,
    /// Playing in reverse.
    Backwards,
}

/// The speed slider's factors, slowest first.
pub const SPEED_FACTORS: &[f32] = &[0.062_5, 0.125, 0.25, 0.5, 1.0, 2.0, 4.0, 8.0, 16.0];

/// How long a non-routine message (not background traffic such as a heartbeat) takes to cross the screen at normal speed, in real
/// seconds.
const MESSAGE_ON_SCREEN_SECONDS: f64 = 1.0;
/// How long a routine message, such as a heartbeat, takes to cross the screen at normal speed, in real seconds.
const ROUTINE_MESSAGE_ON_SCREEN_SECONDS: f64 = 0.35;
/// The real time, in seconds at normal speed, in which playback aims to reach the next event while no message is in flight.
const TARGET_SECONDS_TO_NEXT_EVENT: f64 = 0.35;
/// The minimum playback rate while no message is in flight, in virtual nanoseconds per real second. Without it, the rate would
/// shrink with the time left until the next event, and playback would never get there.
const MIN_IDLE_PLAYBACK_RATE: f64 = 3e8;
/// How long fast-forwarding waits on an idle network before it accelerates, in real seconds. Routine messages, such as
/// heartbeats, count as idle. The rate then doubles every [`IDLE_SECONDS_PER_RATE_DOUBLING`], up to [`MAX_FAST_FORWARD_RATE`].
const IDLE_SECONDS_BEFORE_SPEEDUP: f64 = 0.4;
/// The multiplier for the playback rate when fast-forwarding while a message is in flight. Routine messages, such as heartbeats,
/// do not count.
const FAST_FORWARD_MESSAGE_SPEEDUP: f64 = 1.5;
/// How much longer messages take in a scene, and how much later playback accelerates there.
const SCENE_SLOWDOWN: f64 = 1.5;
const IDLE_SECONDS_PER_RATE_DOUBLING: f64 = 0.2;
/// The playback rate at which fast-forwarding stops accelerating, in virtual nanoseconds per real second. It is the fastest
/// that a user can follow.
const MAX_FAST_FORWARD_RATE: f64 = 1.5e9;
/// How long fast-forwarding shows messages in flight before it accelerates, in real seconds. The delay lets the learner watch the
/// traffic first, and routine messages such as heartbeats do not count. The rate then doubles every
/// [`TRAFFIC_SECONDS_PER_RATE_DOUBLING`].
const TRAFFIC_SECONDS_BEFORE_SPEEDUP: f64 = 4.0;
const TRAFFIC_SECONDS_PER_RATE_DOUBLING: f64 = 1.2;
/// The minimum rate in virtual nanoseconds per second, so that playback never appears to stop.
const MIN_PLAYBACK_RATE: f64 = 1e6;
/// The maximum playback rate at normal speed, in virtual nanoseconds per real second. Any faster, and a whole run would pass too
/// quickly to see.
const MAX_PLAYBACK_RATE: f64 = 20e9;

/// The playback direction and speed, and the state that smooths the speed between frames.
#[derive(Clone, Debug, PartialEq)]
pub struct PlaybackSpeed {
    /// Whether the run is paused, playing forwards or playing backwards.
    pub motion: PlaybackDirection,
    /// The user's speed factor, one of [`SPEED_FACTORS`].
    pub factor: f32,
    /// The previous frame's playback rate, in virtual nanoseconds per real second. The rate rises gradually from this value, but
    /// falls at once.
    virtual_ns_per_second: f64,
    /// The fraction of a virtual nanosecond carried over from the previous frame.
    leftover_fractional_ns: f64,
    /// How long the network has been idle during the current fast-forward, in real seconds. Routine messages, such as heartbeats,
    /// count as idle. Any other message in flight resets it to 0.
    fast_forward_idle_seconds: f64,
    /// How long the current fast-forward has had messages in flight, in real seconds. Routine messages, such as heartbeats, do
    /// not count. Once this exceeds [`TRAFFIC_SECONDS_BEFORE_SPEEDUP`], playback accelerates.
    fast_forward_traffic_seconds: f64,
}

impl Default for PlaybackSpeed {
    fn default() -> Self {
        Self {
            motion: PlaybackDirection::Paused,
            factor: 1.0,
            virtual_ns_per_second: 0.0,
            leftover_fractional_ns: 0.0,
            fast_forward_idle_seconds: 0.0,
            fast_forward_traffic_seconds: 0.0,
        }
    }
}

impl PlaybackSpeed {
    /// Creates a paused playback speed with the speed multiplier `factor`, where 1 is normal speed.
    pub fn new(factor: f32) -> Self {
        Self { factor, ..Self::default() }
    }

    /// Whether the run is playing, in either direction.
    pub fn is_playing(&self) -> bool {
        self.motion != PlaybackDirection::Paused
    }

    /// The speed as a label: `1/4 speed`, `1x speed`, `2x speed`.
    pub fn speed_label(&self) -> String {
        format!("{} speed", self.short_speed_label())
    }

    /// The speed as a short label: `1/4`, `1x`, `2x`.
    pub fn short_speed_label(&self) -> String {
        if self.factor < 0.95 {
            format!("1/{:.0}", 1.0 / self.factor)
        } else if self.factor > 1.05 {
            format!("{:.0}x", self.factor)
        } else {
            "1x".to_owned()
        }
    }

    /// Switches to the next faster (`is_faster`) or slower speed factor.
    pub fn step_speed_factor(&mut self, is_faster: bool) {
        let index = SPEED_FACTORS
            .iter()
            .position(|factor| *factor >= self.factor * 0.99)
            .unwrap_or(SPEED_FACTORS.len() - 1);
        let to = if is_faster { (index + 1).min(SPEED_FACTORS.len() - 1) } else { index.saturating_sub(1) };
        self.factor = SPEED_FACTORS[to];
    }

    /// Returns how many virtual nanoseconds to advance in a frame that lasts `frame_seconds` of real time. `desired_rate` is in
    /// virtual nanoseconds per real second, before the user's speed factor and smoothing are applied.
    pub fn virtual_ns_for_frame(&mut self, frame_seconds: f64, desired_rate: f64) -> u64 {
        let desired_rate = desired_rate * f64::from(self.factor);
        // Speeding up is gradual. Slowing down is immediate, or the interesting part would be over before it took effect.
        self.virtual_ns_per_second = if desired_rate < self.virtual_ns_per_second {
            desired_rate
        } else {
            self.virtual_ns_per_second
                + (desired_rate - self.virtual_ns_per_second) * (frame_seconds * 8.0).min(1.0)
        };
        self.leftover_fractional_ns += self.virtual_ns_per_second * frame_seconds;
        let whole = self.leftover_fractional_ns.floor().within(0.0, 1e15);
        self.leftover_fractional_ns -= whole;
        whole as u64
    }

    /// Returns the playback rate to use while fast-forwarding, which is `desired_rate` or higher. Call it once per frame, because
    /// it adds `frame_seconds` to the time spent fast-forwarding. The rate grows quickly while the network is idle or carries
    /// only routine messages such as heartbeats, and slowly while other messages are in flight.
    pub fn fast_forward_rate(&mut self, frame_seconds: f64, desired_rate: f64, view: &ClusterView) -> f64 {
        if is_significant_message_in_flight(view) {
            self.fast_forward_idle_seconds = 0.0;
            self.fast_forward_traffic_seconds += frame_seconds;
            let doublings = (self.fast_forward_traffic_seconds - TRAFFIC_SECONDS_BEFORE_SPEEDUP).max(0.0)
                / TRAFFIC_SECONDS_PER_RATE_DOUBLING;
            return rate_after_doublings(desired_rate * FAST_FORWARD_MESSAGE_SPEEDUP, doublings);
        }
        self.fast_forward_idle_seconds += frame_seconds;
        rate_after_doublings(
            desired_rate,
            (self.fast_forward_idle_seconds - IDLE_SECONDS_BEFORE_SPEEDUP).max(0.0)
                / IDLE_SECONDS_PER_RATE_DOUBLING,
        )
    }

    /// Like [`Self::fast_forward_rate`] for a scene, where the learner reads each message's label before the next appears.
    pub(crate) fn scene_rate(&mut self, frame_seconds: f64, desired_rate: f64, view: &ClusterView) -> f64 {
        let slowdown = if is_significant_message_in_flight(view) { SCENE_SLOWDOWN } else { 1.0 };
        self.fast_forward_rate(frame_seconds / slowdown, desired_rate / slowdown, view)
    }

    /// Forgets the previous frame's rate and the time spent fast-forwarding, so that playback accelerates from zero again. Call
    /// it when playback starts, pauses or seeks.
    pub fn reset_rate_smoothing(&mut self) {
        (self.fast_forward_idle_seconds, self.fast_forward_traffic_seconds) = (0.0, 0.0);
        self.virtual_ns_per_second = 0.0;
        self.leftover_fractional_ns = 0.0;
    }
}

/// Multiplies the playback `rate` by `2^doublings`, for at most 10 doublings. The result does not grow beyond
/// [`MAX_FAST_FORWARD_RATE`], but a rate that is already higher is kept.
fn rate_after_doublings(rate: f64, doublings: f64) -> f64 {
    (rate * doublings.min(10.0).exp2()).min(MAX_FAST_FORWARD_RATE.max(rate))
}

/// Returns a playback rate that suits what `view` shows, in virtual nanoseconds per real second, before the user's speed factor.
/// While messages are travelling, it is slow enough to follow each of them. Otherwise it is fast enough to reach the next event
/// quickly.
///
/// `next_event_at` is the time of the next event, if there is one.
pub fn target_playback_rate(view: &ClusterView, next_event_at: Option<Time>) -> f64 {
    let now = view.moment.at;
    let slowest =
        messages_still_travelling(view).map(playback_rate_for_message).fold(f64::INFINITY, f64::min);
    let rate = if slowest.is_finite() {
        slowest
    } else {
        let idle = next_event_at.map_or(1e9, |at| at.since(now).0 as f64);
        (idle / TARGET_SECONDS_TO_NEXT_EVENT).max(MIN_IDLE_PLAYBACK_RATE)
    };
    rate.within(MIN_PLAYBACK_RATE, MAX_PLAYBACK_RATE)
}

/// The messages that are still travelling, which excludes those held on a link or queued at their receiver.
fn messages_still_travelling(view: &ClusterView) -> impl Iterator<Item = &InFlightMessageView> {
    let now = view.moment.at;
    view.in_flight.iter().filter(move |flight| !flight.held && !flight.waiting && flight.arrives > now)
}

/// Whether a significant message is in flight: one that is not routine and will not be dropped by a partition.
pub fn is_significant_message_in_flight(view: &ClusterView) -> bool {
    messages_still_travelling(view).any(|flight| !flight.routine && !flight.will_be_lost)
}

fn playback_rate_for_message(flight: &InFlightMessageView) -> f64 {
    let span = flight.arrives.since(flight.sent).0 as f64;
    span / if flight.routine { ROUTINE_MESSAGE_ON_SCREEN_SECONDS } else { MESSAGE_ON_SCREEN_SECONDS }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{ActorId, EventId, MessageId, RunPosition};

    fn view(flights: Vec<InFlightMessageView>) -> ClusterView {
        ClusterView {
            moment: RunPosition::at(Time::millis(100)),
            events: EventId(0),
            actors: Vec::new(),
            in_flight: flights,
            broken: Vec::new(),
            state_panels: vec![],
            links: Vec::new(),
            unavailable: None,
        }
    }

    fn flight(routine: bool, sent: u64, arrives: u64) -> InFlightMessageView {
        InFlightMessageView {
            id: MessageId(0),
            from: ActorId::node(1),
            to: ActorId::node(2),
            kind: "append",
            number: 1,
            label: String::new(),
            detail: String::new(),
            is_request: true,
            routine,
            bytes: 100,
            sent: Time::millis(sent),
            arrives: Time::millis(arrives),
            held: false,
            waiting: false,
            will_be_lost: false,
        }
    }

    #[test]
    fn a_significant_message_takes_a_second() {
        let rate = target_playback_rate(&view(vec![flight(false, 95, 115), flight(true, 95, 105)]), None);
        assert!((rate - 20e6).abs() < 1.0, "{rate}");
        let mut pace = PlaybackSpeed::default();
        let mut passed = 0;
        for _ in 0..600 {
            passed += pace.virtual_ns_for_frame(1.0 / 60.0, rate);
        }
        assert!((190_000_000..=200_000_000).contains(&passed), "{passed} in ten seconds");
    }

    #[test]
    fn a_heartbeat_is_quicker_and_idle_time_flies() {
        let quiet = target_playback_rate(&view(vec![flight(true, 95, 115)]), None);
        let idle = target_playback_rate(&view(Vec::new()), Some(Time::millis(350)));
        assert!(quiet > 50e6 && idle > 10.0 * quiet, "{quiet} {idle}");
        let held = InFlightMessageView { held: true, ..flight(false, 95, 115) };
        assert_eq!(
            target_playback_rate(&view(vec![held]), Some(Time::millis(350))),
            idle,
            "what is held does not hold the pace"
        );
    }

    #[test]
    fn a_wait_speeds_up_even_while_messages_are_in_flight() {
        // A 5 ms message is always in flight, and the awaited event comes after 3 s.
        let busy = view(vec![flight(false, 98, 103)]);
        let (mut pace, mut passed, mut frames) = (PlaybackSpeed::default(), 0, 0);
        while passed < 3_000_000_000 {
            let wanted = pace.fast_forward_rate(1.0 / 60.0, target_playback_rate(&busy, None), &busy);
            passed += pace.virtual_ns_for_frame(1.0 / 60.0, wanted);
            frames += 1;
            assert!(frames > 4 * 60 || passed < 50_000_000, "at first one sees them");
            assert!(frames < 20 * 60, "{passed} after 20 s");
        }
    }

    #[test]
    fn the_speed_factor_scales_the_rate() {
        let mut pace = PlaybackSpeed { factor: 0.25, ..PlaybackSpeed::default() };
        assert_eq!((pace.speed_label().as_str(), pace.short_speed_label().as_str()), ("1/4 speed", "1/4"));
        for _ in 0..200 {
            pace.virtual_ns_for_frame(0.1, 1e9);
        }
        assert_eq!(pace.virtual_ns_for_frame(1.0, 1e9), 250_000_000);
        pace.step_speed_factor(true);
        assert_eq!(pace.factor, 0.5);
        (0..20).for_each(|_| pace.step_speed_factor(false));
        assert_eq!(pace.factor, SPEED_FACTORS[0]);
    }
}
