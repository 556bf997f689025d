//! Interruptions that must happen only once: the pause at each violation, and warnings about a run that cannot play as it was saved.

use run::verdict::ineffective_commands::{IncompleteCommand, IncompleteStatus};
use run::{LiveVerdict, Playback};
use sim::EventId;
use sim::collections::ordered::SortedSet;

use crate::State;
use crate::storage::saved_state::{MAX_USER_CAUSED_VIOLATIONS, SavedState, UserCausedViolation};
use crate::toast::ToastQueue;

/// What the user has already been alerted to in the open run.
#[derive(Default)]
pub(crate) struct AlertsAlreadyShown {
    /// The violating events at which playback has paused.
    reported_violations: SortedSet<EventId>,
    failed_commands: Vec<IncompleteCommand>,
    pub has_warned_version_mismatch: bool,
    pub has_warned_stopped_program: bool,
}

impl AlertsAlreadyShown {
    /// Shows a toast, once, if the run was saved by another version of Potholes and may replay differently in this one.
    pub fn warn_of_version_mismatch(&mut self, playback: &Playback, toasts: &mut ToastQueue) {
        if let (Some(warning), false) = (playback.replay_mismatch_warning(), self.has_warned_version_mismatch)
        {
            self.has_warned_version_mismatch = true;
            toasts.show_message(warning);
        }
    }

    /// Shows a toast, once, that says why a run has stopped. Either its lab has an error, or a new branch needs an external
    /// program of which only the recorded output is available.
    pub fn warn_of_stopped_program(&mut self, playback: &Playback, toasts: &mut ToastQueue) {
        let reason = playback
            .stop_reason()
            .filter(|_| playback.run().has_external_program() || playback.lab_error().is_some());
        if let (Some(reason), false) = (reason, self.has_warned_stopped_program) {
            toasts.show_message(sim::kit::capitalized(reason));
        }
        self.has_warned_stopped_program = reason.is_some();
    }

    /// Shows a toast, once, when a command fails after it was accepted. If a seek passes several, it names the last.
    pub fn warn_of_failed_command(&mut self, playback: &Playback, toasts: &mut ToastQueue) {
        let mut failed = playback.incomplete_commands();
        failed.retain(|it| it.status != IncompleteStatus::Unfinished && !self.failed_commands.contains(it));
        if let Some(last) = failed.last() {
            let command = last.issued.command.to_string();
            toasts.show_message(format!("“{command}” {}", last.describe()));
        }
        self.failed_commands.extend(failed);
    }

    /// The earliest violating event from `since_event` up to the current moment. Each event is returned only once.
    fn take_unreported_violation_event(
        &mut self,
        playback: &Playback,
        since_event: EventId,
    ) -> Option<EventId> {
        let verdict = match playback.first_checked_guarantee_verdict() {
            LiveVerdict::Broken { event, .. } => Some(*event),
            _ => None,
        };
        let shown = playback.view().events;
        let name =
            |index: usize| playback.lab().invariants().get(index).map_or("", |invariant| invariant.name);
        let violations = playback.trace().violations.iter();
        let invariants = violations
            .filter(|violation| {
                playback.violation_counts_as_failure(name(violation.invariant), violation.event)
            })
            .map(|violation| violation.event);
        let event = invariants
            .chain(verdict)
            .filter(|event| {
                *event >= since_event && *event < shown && !self.reported_violations.contains(event)
            })
            .min()?;
        self.reported_violations.insert(event);
        Some(event)
    }
}

/// Adds the run's violation, with a link to the run, to the field guide: the saved list of violations that the user has caused.
/// Does nothing if it is already listed.
fn record_user_caused_violation(saved: &mut SavedState, playback: &Playback) {
    let sentence = match (playback.counterexample(), playback.trace().violations.last()) {
        (Some(evidence), _) => evidence.headline.clone(),
        (None, Some(violation)) => violation.sentence.to_string(),
        (None, None) => return,
    };
    let note = UserCausedViolation {
        sentence,
        lab: playback.lab().about().title.to_owned(),
        link: playback.shareable_link(),
    };
    let notes = &mut saved.field_guide;
    if notes.iter().any(|known| known.sentence == note.sentence && known.lab == note.lab) {
        return;
    }
    notes.push(note);
    let too_many = notes.len().saturating_sub(MAX_USER_CAUSED_VIOLATIONS);
    notes.drain(..too_many);
}

impl State {
    /// Pauses playback at the first new violation at or after `since_event`, and adds it to the field guide (the user's list of
    /// violations). Playback is not paused during a lecture or an unfinished lesson step, which decide for themselves where to
    /// stop.
    pub fn pause_at_violation(&mut self, since_event: EventId) {
        // A scene drops the alarms of earlier steps, even if the learner rewinds and replays them.
        let since_event = self.shown_scene().map_or(since_event, |scene| scene.since.max(since_event));
        let Some(event) = self.shown_alerts.take_unreported_violation_event(&self.playback, since_event)
        else {
            return;
        };
        let lesson_waits =
            self.lesson.as_ref().is_some_and(|course| course.phase() != lessons::StepPhase::Done);
        // A violation on the way to a puzzle's goal would look like the end of the attempt.
        if lesson_waits || self.is_puzzle_goal_unmet() || self.has_lecture_stops() {
            record_user_caused_violation(&mut self.saved, &self.playback);
            return;
        }
        self.pause_playback();
        self.saved.layout.verdict |= self.lesson_allows_ui_element("verdict");
        // The board reports a violation itself, and a move is not interrupted.
        if !self.playback.is_taking_moves() {
            // A step that has just been completed stays at the moment that its explanation describes.
            let is_explained = self.is_explanation_shown()
                && self
                    .lesson
                    .as_ref()
                    .is_some_and(|open| open.session().moment_left(&self.playback).is_none());
            if let Some(moment) = self.playback.position_after_event(event).filter(|_| !is_explained) {
                self.playback.seek(moment);
            }
            self.open_story_of_failure();
        }
        record_user_caused_violation(&mut self.saved, &self.playback);
    }

    /// Call this after the run has been edited. It lets violations pause playback again, re-enables the warning about a stopped
    /// program, and resets the smoothing of the playback speed.
    pub(crate) fn rearm_alerts_after_run_edit(&mut self) {
        self.shown_alerts.reported_violations.clear();
        self.shown_alerts.has_warned_stopped_program = false;
        self.pace.reset_rate_smoothing();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::Action;
    use sim::{RunPosition, Time};

    #[test]
    fn a_command_that_fails_later_gets_one_toast() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("derived"));
        let toasts_at = |state: &mut State, millis| {
            state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(millis))));
            state.run_frames_until_idle();
            state.toasts.visible_toasts().iter().filter(|toast| toast.text.contains("upgrade n4")).count()
        };
        toasts_at(&mut state, 1_000);
        for command in ["upgrade n4", "pause n4"] {
            state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
        }
        assert_eq!(toasts_at(&mut state, 1_100), 0);
        for command in ["crash n4", "restart n4"] {
            state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
        }
        assert_eq!([1_500, 1_050, 1_600].map(|millis| toasts_at(&mut state, millis)), [1; 3]);
    }
}
