//! Checks every order of moves, a slice in each frame, and opens the runs that the check finds.

use actions::OrderAction;
use actions::{Selection, SidePanelTab};
use run::search::every_order::{self, Counts};
use run::search::order_check::{OrderSearch, Path, Position};

use super::failures::search_task::TestedProgram;
use super::{MAKE_PREDICTION_FIRST_MESSAGE, State};

/// Visiting this many states takes about 10 ms.
const STATES_PER_FRAME: u64 = 5_000;

#[derive(Default)]
pub(super) struct OrdersState {
    is_panel_open: bool,
    search: Option<Box<OrderSearch>>,
}

impl State {
    /// Whether the learner may open the panel. A lesson has it as a figure, and it would solve a puzzle.
    pub fn can_check_orders(&self) -> bool {
        self.lesson.is_none()
            && self.beside.is_none()
            && (self.assignment.is_none() || self.is_program_editable())
            && every_order::is_available(self.playback.run())
    }

    /// Whether the learner is free to make moves on a board, where a check begins at the moment shown.
    pub fn is_on_free_board(&self) -> bool {
        self.assignment.is_none() && self.is_board_shown()
    }

    pub fn is_order_column_shown(&self) -> bool {
        self.orders.is_panel_open && self.is_on_free_board() && self.can_check_orders()
    }

    pub fn is_order_dialog_shown(&self) -> bool {
        self.orders.is_panel_open && !self.is_on_free_board() && self.can_check_orders()
    }

    /// Where a check would begin: at the moment shown on a board, and otherwise at the start of a run with the learner's settings.
    pub fn order_check_start(&self) -> Position {
        match self.lesson.is_some() || self.is_on_free_board() {
            true => Position::shown_by(&self.playback),
            false => Position::start_of(&self.playback.own_run()),
        }
    }

    /// The program of the latest check. A check ends when the nodes run another, so only unrun edits put it out of date.
    pub fn program_of_order_check(&self) -> Option<TestedProgram<'_>> {
        self.playback.order_check()?;
        self.tested_program(self.program_text()?)
    }

    /// How far the running check has got.
    pub fn order_progress(&self) -> Option<Counts> {
        self.orders.search.as_ref()?.counts()
    }

    /// Does one frame's work on the check. Returns whether it needs another frame.
    pub(super) fn poll_order_check(&mut self) -> bool {
        if self.seek_progress.is_some() {
            return false;
        }
        if !self.playback.is_awaiting_order_report() && self.orders.search.is_none() {
            return false;
        }
        run::on_demand::call(|| self.advance_order_search());
        true
    }

    fn advance_order_search(&mut self) {
        let running = self.orders.search.take().filter(|search| search.is_needed_by(&self.playback));
        let Some(mut search) = running.or_else(|| OrderSearch::begin(&self.playback).map(Box::new)) else {
            return;
        };

        if search.advance(STATES_PER_FRAME) {
            search.conclude(&mut self.playback);
            self.check_lesson_goal();
        } else {
            self.orders.search = Some(search);
        }
    }

    /// Closes the panel, so that the column beside the board does not turn into a dialog.
    pub(super) fn close_order_panel(&mut self) {
        self.orders.is_panel_open = false;
    }

    pub(super) fn apply_order_action(&mut self, action: OrderAction) {
        match action {
            OrderAction::OpenPanel => self.open_order_panel(),
            OrderAction::ClosePanel => {
                self.close_order_panel();
                // A finished check keeps its answer, but nothing should work or mark moves unseen.
                let is_guided = self.playback.order_check().is_some_and(|check| check.request.is_guided);
                if is_guided || self.playback.is_awaiting_order_report() {
                    self.playback.set_order_check(None);
                }
            }
            OrderAction::Stop => {
                let search = self.orders.search.take().filter(|search| search.is_needed_by(&self.playback));
                if let Some(search) = search {
                    search.conclude(&mut self.playback);
                    self.pause_playback();
                }
            }
            _ if self.is_prediction_pending() => self.toasts.show_message(MAKE_PREDICTION_FIRST_MESSAGE),
            OrderAction::Check { scope, is_guided } => self.start_order_check(scope, is_guided),
            OrderAction::OpenPath { path, is_failure } => self.open_path(&path, is_failure),
            OrderAction::Rewind => {
                let start = self.playback.order_check().map(|check| check.request.start.moment);
                start.into_iter().for_each(|moment| self.seek(moment));
            }
        }
    }

    fn open_order_panel(&mut self) {
        if !self.can_check_orders() {
            return self.toasts.show_message(
                "To check every order, open a lab that runs a Python program, outside a lesson or a puzzle",
            );
        }
        self.pause_playback();
        (self.page, self.overlay) = (None, None);
        self.orders.is_panel_open = true;
        if self.is_board_shown() {
            self.open_board();
        }
    }

    fn start_order_check(&mut self, scope: every_order::Scope, is_guided: bool) {
        let moment = self.position_after_pending_seek();
        if !self.run_edited_program() {
            return;
        }
        if self.playback.is_replaying_edit() {
            self.stop_looking_for_failure();
            self.playback.jump_to(moment);
        }
        self.pause_playback();

        let start = self.order_check_start();
        if !is_guided {
            return self.playback.request_order_check(scope, start);
        }

        if start.run != *self.playback.run() {
            self.open_keeping_task(start.run, start.moment, "guided moves");
        }
        self.playback.jump_to(start.moment);
        match self.playback.request_order_guide(scope) {
            Ok(()) if self.lesson.is_none() => self.open_board(),
            Ok(()) => {}
            Err(reason) => self.toasts.show_message(reason),
        }
    }

    fn open_path(&mut self, path: &Path, is_failure: bool) {
        let end = match path.end() {
            Ok(end) => end,
            Err(reason) => return self.toasts.show_message(reason),
        };
        let name = if is_failure { "A shortest failing run" } else { "A possible outcome" };

        self.pause_playback();
        self.narration.summary_of_linked_run = None;
        self.open_keeping_task(end.run, end.moment, name);
        self.playback.jump_to(end.moment);
        (self.selection, self.why) = (Selection::None, None);
        self.rearm_alerts_after_run_edit();
        self.invalidate_scene();
        if self.lesson.is_some() {
            return self.check_lesson_goal();
        }

        // Entering move mode opens the board, which would otherwise close the verdict again.
        self.update_move_mode();
        self.open_board();
        let is_guided = self.playback.order_check().is_some_and(|check| check.request.is_guided);
        if is_failure && !is_guided {
            self.close_order_panel();
            self.show_tab(SidePanelTab::Verdict);
        } else if self.assignment.is_some() {
            self.close_order_panel();
        }
    }
}
