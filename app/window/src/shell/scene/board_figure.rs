//! The board of moves as a scene's figure.

use actions::Action;
use drawing::board::{BoardInputs, BoardView};
use drawing::theme;
use eframe::egui::Ui;
use lessons::StepPhase;
use run::pictures::scene::Mark;
use state::State;

/// A click at least this long ago did not press the button that entered the mode.
const RECENT_CLICK_SECONDS: f32 = 1.0;

#[derive(Default)]
pub(super) struct BoardFigure {
    pub view: BoardView,
    /// Whether the lesson's step was done when the board was last shown.
    pub is_finished: bool,
    /// The run and the lesson's step that `view` is for.
    subject: (u32, Option<usize>),
    entries: u32,
}

impl BoardFigure {
    pub(super) fn for_picture(&self) -> Self {
        Self { view: self.view.for_picture(), ..*self }
    }

    pub(super) fn show(&mut self, ui: &mut Ui, state: &State, marks: &[Mark], actions: &mut Vec<Action>) {
        let subject = (state.run_navigation_index(), state.lesson.as_ref().map(|open| open.step_index()));
        if std::mem::replace(&mut self.subject, subject) != subject {
            self.view = BoardView::default();
        }
        self.is_finished = state.lesson.as_ref().is_some_and(|open| open.phase() == StepPhase::Done);
        let Some(table) = state.move_table() else {
            ui.label(theme::muted_text(ui, "You cannot make a move at this point in the run."));
            return;
        };

        // The button that entered the mode has gone, and the keyboard's focus with it.
        let is_new =
            std::mem::replace(&mut self.entries, state.move_mode_entries()) != state.move_mode_entries();
        if is_new && ui.input(|input| input.pointer.time_since_last_click()) > RECENT_CLICK_SECONDS {
            self.view.request_focus();
        }

        let preview = state.move_preview().map(|(_, effects)| effects);
        let inputs = BoardInputs {
            table,
            preview,
            last_move: state.last_move(),
            marks,
            is_guided: state.playback.order_check().is_some_and(|check| check.request.is_guided),
            outlooks: state.playback.order_report().map_or(&[], |report| &report.outlooks),
            is_finished: self.is_finished,
        };
        actions.extend(self.view.show(ui, ui.max_rect(), &inputs));
    }
}
