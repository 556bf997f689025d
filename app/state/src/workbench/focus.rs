//! Decides which stretch of a run the timeline fits itself to, and whose lanes it keeps in view.

use actions::TimelineAutoFitTarget;
use run::Playback;
use sim::{ActorId, EventId, OperationId, Time};

use crate::State;

/// How far back from the event of interest, in nanoseconds, the timeline looks for commands that may have caused it.
const AUTO_FIT_COMMAND_LOOKBACK_NS: u64 = 8_000_000_000;
/// When an event violates an invariant or a guarantee, the timeline keeps at most this many recipients of that event's messages
/// in view.
const MAX_AUTO_FIT_MESSAGE_RECIPIENTS: usize = 2;
/// The shortest time range, in nanoseconds, that the timeline zooms to automatically. A shorter one would show little more than
/// an instant.
const MIN_AUTO_FIT_RANGE_NS: u64 = 5_000_000;

/// Returns a time range that ends at `to`. It starts at the earliest command within [`AUTO_FIT_COMMAND_LOOKBACK_NS`] of `to` or, if
/// there is none, at the last command before that.
fn auto_fit_range_ending_at(playback: &Playback, to: Time) -> (Time, Time) {
    let recent = Time(to.0.saturating_sub(AUTO_FIT_COMMAND_LOOKBACK_NS));
    let given = playback.run().commands.iter().filter(|timed| !timed.disabled).map(|timed| timed.at.at);
    // Commands at the very start set the scene.
    let given = given.filter(|at| *at > Time::ZERO && at.0.saturating_add(MIN_AUTO_FIT_RANGE_NS) < to.0);
    let first = given.clone().filter(|at| *at >= recent).min();
    (first.or(given.max()).unwrap_or(recent), to)
}

/// Returns the time range and the actors that the timeline should show for a violation at time `at`. They cover the commands
/// shortly before it, the violating `event`, and the client operations in `proof`.
pub(crate) fn auto_fit_target_for_violation(
    playback: &Playback,
    at: Time,
    event: Option<EventId>,
    proof: &[OperationId],
) -> TimelineAutoFitTarget {
    let (mut from, to) = auto_fit_range_ending_at(playback, at);
    let mut actors: Vec<ActorId> =
        event.and_then(|event| playback.trace().event(event)?.actor).into_iter().collect();
    for operation in proof.iter().rev().filter_map(|id| playback.timeline().operations.get(id.0 as usize)) {
        from = from.min(operation.invoked);
        actors.push(operation.client);
    }
    // An invariant has no operations for proof. Its victim is whoever was sent a reply.
    let arrows = &playback.timeline().arrows;
    let sent = arrows.range(arrows.partition_point(|arrow| Some(arrow.sent_by) < event)..);
    actors.extend(
        sent.take(MAX_AUTO_FIT_MESSAGE_RECIPIENTS)
            .take_while(|arrow| Some(arrow.sent_by) == event)
            .map(|arrow| arrow.to),
    );
    TimelineAutoFitTarget { range: Some((from, to)), actors }
}

impl State {
    /// Returns the time range and the actors that the timeline should zoom to automatically. If a run summary is shown, they
    /// cover its steps. Otherwise the range covers an open lesson's latest events, or else the first violation, or else the
    /// commands just before the playback position of the opened link.
    pub fn timeline_auto_fit_target(&self) -> TimelineAutoFitTarget {
        let playback = &self.playback;
        if let Some(summary) = self.visible_summary().filter(|summary| summary.is_summary_of(playback.run()))
        {
            return summary.generated_summary().timeline_auto_fit_target.clone();
        }
        let breach = playback
            .first_violated_guarantee()
            .map(|(_, breach)| (breach.at, breach.event, &breach.operations[..]));
        let invariant = || playback.trace().violations.first().map(|first| (first.at, first.event, &[][..]));
        let violation = breach.or_else(invariant).filter(|_| !self.is_prediction_pending());
        let mut focus = violation.map_or_else(TimelineAutoFitTarget::default, |(at, event, proof)| {
            auto_fit_target_for_violation(playback, at, Some(event), proof)
        });
        if self.lesson.is_some() {
            let end = if self.is_prediction_pending() {
                playback.shown_moment()
            } else {
                playback.latest_simulated_moment()
            };
            focus.range = Some(auto_fit_range_ending_at(playback, end.at));
        } else if let Some(opened_at) = self
            .linkable_view_state
            .run_time_when_link_opened
            .filter(|_| playback.next_undo_label().is_none())
        {
            focus.range = focus.range.or(Some(auto_fit_range_ending_at(playback, opened_at)));
        }
        // The range does not jump while the run plays, or in front of an audience.
        let is_steady = !self.pace.is_playing() && !self.has_lecture_stops();
        focus.range =
            focus.range.filter(|(from, to)| is_steady && to.since(*from).0 >= MIN_AUTO_FIT_RANGE_NS);
        focus
    }
}
