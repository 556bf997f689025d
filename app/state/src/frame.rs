//! One frame of the app: advances playback, and then every task that works a little in each frame.

use actions::Overlay;
use actions::within::Within;
use run::PlaybackProgress;
use sim::{RunPosition, Time};

use super::State;
use super::learning::lesson::ActiveLesson;
use super::workbench::playback_speed::{self, PlaybackDirection};

/// The maximum number of events that the open run simulates per frame. Simulating this many takes a few milliseconds.
const SIM_EVENTS_PER_FRAME: u64 = 8_000;
/// The most real time, in seconds, by which one frame can advance playback. It keeps playback from jumping after a stall.
const MAX_FRAME_SECONDS: f64 = 0.1;

impl State {
    /// Advances the state by a frame that took `frame_seconds`. Returns whether another frame is needed immediately.
    pub fn tick(&mut self, frame_seconds: f64) -> bool {
        self.end_released_gesture();
        self.poll_deferred_action();
        self.tell_lesson_of_linked_program();
        self.continue_seeking();
        if self.continue_looking_for_failure() {
            self.continue_seeking();
        }
        if self.seek_progress.is_none() && self.pace.is_playing() {
            if self.is_prediction_pending() {
                self.pause_playback();
            } else if !self.playback.is_awaiting_order_report() {
                self.advance_playback(frame_seconds.within(0.0, MAX_FRAME_SECONDS));
            }
        }
        // A value that a drag merely passes through does not complete a step.
        let is_dragging = self.gesture.is_some();
        if self.seek_progress.is_none()
            && !self.pace.is_playing()
            && !self.is_welcome_screen()
            && !is_dragging
        {
            // A violation or a seek may have stopped the run at a moment where the lesson's goal holds.
            let signal =
                self.lesson.as_mut().and_then(|course| course.check_goal(&self.playback, &mut self.saved));
            self.handle_lesson_phase_change(signal);
        }

        self.recovery_link_refresh_timer.refresh_link_if_due(frame_seconds, &self.playback);
        self.shown_alerts.warn_of_version_mismatch(&self.playback, &mut self.toasts);
        self.shown_alerts.warn_of_stopped_program(&self.playback, &mut self.toasts);
        // A lesson tells its own story, and an incident hides its commands.
        if self.lesson.is_none() && (self.assignment.is_none() || self.unsolved_puzzle().is_some()) {
            self.shown_alerts.warn_of_failed_command(&self.playback, &mut self.toasts);
        }
        self.check_things_to_try(frame_seconds);
        let working = self.poll_background_work(frame_seconds) || is_dragging;
        self.update_move_mode();
        self.finish_opening_link();
        self.update_scene();
        self.update_move_table();
        let working = self.poll_lineups() || working;
        // Pausing at a violation seeks back to it, which takes another frame.
        self.pace.is_playing()
            || self.seek_progress.is_some()
            || self.playback.seek_target().is_some()
            || working
    }

    fn continue_seeking(&mut self) {
        self.seek_progress = match self.playback.advance_seek_and_checks(SIM_EVENTS_PER_FRAME) {
            PlaybackProgress::Done => None,
            PlaybackProgress::Working { share } => Some(share),
        };
    }

    /// Does one frame's work on each long-running task, such as grading, consistency checks, searches and figures. Returns
    /// whether any needs another frame immediately.
    fn poll_background_work(&mut self, frame_seconds: f64) -> bool {
        let mut busy = self.poll_side_by_side_comparison();
        busy |= self.continue_summarizing_run();
        if let Some(history) = &mut self.history {
            busy |= history.advance_frame(frame_seconds, self.pace.factor);
        } else if self.overlay == Some(Overlay::ConsistencyModels) && self.seek_progress.is_none() {
            busy |= self.models.poll_consistency_check(&self.playback);
        }
        self.start_lesson_violation_search();
        self.poll_search();
        // A search that has just passed asks for no further frame, so grading must start in this one.
        busy |= self.poll_assignment_grading();
        // The web app has no background threads, so its search needs frames to make progress.
        busy |= cfg!(target_arch = "wasm32") && self.search.is_running();
        self.update_highlight();
        busy |= self.poll_alternative_runs();
        busy |= self.poll_outcome();
        busy |= self.poll_allowed_search();
        busy |= self.poll_debugger();
        busy |= self.poll_order_check();
        let shows_figures = self.overlay == Some(Overlay::Figures);
        busy |= self.figures.poll_computations(shows_figures) && shows_figures;
        busy
    }

    fn advance_playback(&mut self, frame_seconds: f64) {
        if self.playback.is_taking_moves() && self.pace.motion == PlaybackDirection::Forwards {
            return run::on_demand::call(|| self.play_moves(frame_seconds));
        }
        let shown = self.playback.shown_moment().at;
        let events = self.playback.view().events;
        let next = self.playback.next_event_time();
        let mut wanted = playback_speed::target_playback_rate(self.playback.view(), next);
        let waits = !self.is_welcome_screen()
            && self.lesson.as_ref().is_some_and(ActiveLesson::is_waiting_on_simulation)
            || self.is_playing_what_if();
        if waits && self.shown_scene().is_some() {
            wanted = self.pace.scene_rate(frame_seconds, wanted, self.playback.view());
        } else if waits {
            wanted = self.pace.fast_forward_rate(frame_seconds, wanted, self.playback.view());
        }
        let nanos = self.pace.virtual_ns_for_frame(frame_seconds, wanted);
        if self.pace.motion == PlaybackDirection::Backwards {
            let to = Time(shown.0.saturating_sub(nanos));
            self.playback.seek(RunPosition::end_of(to));
            if to == Time::ZERO {
                self.pause_playback();
            }
            return;
        }
        let end = self.playback.run().end;
        let is_halted = (self.playback.run().has_external_program() || self.playback.lab_error().is_some())
            && self.playback.stop_reason().is_some()
            && shown >= self.playback.trace().timeline.end;
        if shown >= end || is_halted {
            self.pause_playback();
            if self.is_puzzle_out_of_time() {
                self.show_assignment_task();
            }
            return;
        }
        let stop = self.next_lecture_stop();
        let to = Time(shown.0.saturating_add(nanos)).min(stop.unwrap_or(end));
        match &mut self.lesson {
            Some(course) => {
                let signal = if waits {
                    course.play_until_non_routine_message(&mut self.playback, to, &mut self.saved)
                } else {
                    course.play_until(&mut self.playback, to, &mut self.saved)
                };
                self.handle_lesson_phase_change(signal);
            }
            None => self.playback.advance_to(to),
        }
        self.pause_at_violation(events);
        self.pause_if_stop_time_reached(stop);
    }

    /// Pauses playback.
    pub fn pause_playback(&mut self) {
        self.pace.motion = PlaybackDirection::Paused;
        self.pace.reset_rate_smoothing();
    }

    /// Whether playback has reached the end of the run.
    pub fn is_playback_at_end(&self) -> bool {
        self.playback.is_at_end()
    }
}
