//! Drags of a picture's handles. However many values a gesture passes through, it leaves one edit of the run.
//!
//! A grip repeats its request in every frame while it is held, so a picture that disappears ends the gesture. A rewritten run has
//! new event IDs, so a lesson step with `drag=` begins at event 0. Other steps, and assignments, have no grips.

use actions::HandleDrag;
use run::Run;
use sim::whiteboard::Handle;

use crate::State;

/// The most events that are replayed at once after a handle has moved. A longer run catches up over the next frames.
const MAX_EVENTS_PER_MOVE: u64 = 20_000;

/// A drag in progress. The picture repeats its request in every frame, and the first frame without one ends it.
pub(crate) struct Gesture {
    /// The handle as it was before the gesture.
    handle: Handle,
    value: i64,
    /// The run that the gesture has made, if that differs from the one before it.
    edited_run: Option<Run>,
    is_renewed: bool,
}

impl State {
    /// Whether the workbench's pictures have grips. A lesson offers them only in its scenes, and a problem has its own rules.
    pub fn allows_free_dragging(&self) -> bool {
        self.lesson.is_none()
            && self.assignment.is_none()
            && self.beside.is_none()
            && !self.playback.is_taking_moves()
    }

    pub(crate) fn drag_handle(&mut self, HandleDrag { handle, value }: HandleDrag) {
        // Something else, such as Undo, may have edited the run in the middle of a gesture.
        let continued = self.gesture.take().filter(|gesture| {
            gesture.handle.id == handle.id
                && gesture.edited_run.as_ref().is_none_or(|run| run == self.playback.run())
        });
        let mut gesture =
            continued.unwrap_or(Gesture { value: handle.value, handle, edited_run: None, is_renewed: true });
        gesture.is_renewed = true;
        self.pause_playback();

        if std::mem::replace(&mut gesture.value, value) != value {
            self.replace_edit(&mut gesture);
        }
        self.gesture = Some(gesture);
    }

    fn replace_edit(&mut self, gesture: &mut Gesture) {
        if let Some(lesson) = &mut self.lesson {
            lesson.on_learner_command(&mut self.saved);
        }
        if gesture.edited_run.take().is_some() {
            self.playback.discard_last_edit();
        }

        match self.playback.move_handle(&gesture.handle, gesture.value) {
            Ok(has_changed) => gesture.edited_run = has_changed.then(|| self.playback.run().clone()),
            Err(error) => self.toasts.show_message(error.to_string()),
        }
        self.playback.advance_seek_and_checks(MAX_EVENTS_PER_MOVE);
        self.rearm_alerts_after_run_edit();
        self.invalidate_scene();
    }

    /// Ends the gesture if the last frame did not renew it.
    pub(crate) fn end_released_gesture(&mut self) {
        self.gesture.take_if(|gesture| !std::mem::take(&mut gesture.is_renewed));
    }
}
