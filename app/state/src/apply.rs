//! Passes each action to the part of the state that carries it out.

use super::{AppShellRequest, State};
use actions::{InternalAction, UiAction};

impl State {
    /// Updates the state in response to a user action, then refreshes the highlighting.
    pub fn apply_action(&mut self, action: UiAction) {
        if let Some(follow_ups) = self.follow_ups_of_deferred_lab() {
            return follow_ups.push(action);
        }
        self.recovery_link_refresh_timer.force_refresh_next_frame();
        self.leave_home_for_run_action(&action);
        if !matches!(action, UiAction::Preview(_)) {
            self.invalidate_scene();
        }
        self.dispatch_action(action);
        self.save_work();
        self.save_own_setup();
        self.update_highlight();
    }

    /// Carries out the actions that panels have queued. Returns whether there were any.
    pub fn apply_queued_actions(&mut self) -> bool {
        let actions = self.queued_actions.take();
        if actions.is_empty() {
            return false;
        }
        for action in actions {
            match action {
                InternalAction::Debug(action) => run::on_demand::call(|| self.apply_debug_action(action)),
                InternalAction::Drag(drag) => run::on_demand::call(|| self.drag_handle(drag)),
                InternalAction::HistoryEditor(action) => {
                    run::on_demand::call(|| self.apply_history_editor_action(action));
                }
                InternalAction::Orders(action) => run::on_demand::call(|| self.apply_order_action(*action)),
                InternalAction::Study(action) => self.apply_study_action(action),
                InternalAction::Test(action) => run::on_demand::call(|| self.apply_test_action(action)),
                InternalAction::Work(action) => run::on_demand::call(|| self.apply_work_action(action)),
                InternalAction::OpenShrunkRun => self.open_shrunk_run(),
                InternalAction::OpenScene => self.open_scene(),
                InternalAction::OpenBoard => self.open_board(),
                InternalAction::OpenWorkbench => {
                    self.close_order_panel();
                    self.open_workbench();
                }
                InternalAction::PressControl(actions) => {
                    run::on_demand::call(|| self.press_control(&actions))
                }
                InternalAction::ExplainControl(reason) => self.toasts.show_message(reason),
                InternalAction::NextHint => self.give_next_hint(),
                InternalAction::OpenRerun(moment) => self.open_rerun_of_story(moment),
            }
        }
        self.recovery_link_refresh_timer.force_refresh_next_frame();
        self.save_own_setup();
        self.update_highlight();
        true
    }

    fn dispatch_action(&mut self, action: UiAction) {
        match action {
            UiAction::Select(selection) => self.select(selection),
            UiAction::Toggle(actor) => self.select(self.selection.with_actor_toggled(actor)),
            UiAction::Do(command) | UiAction::Mend(command) => self.run_sim_command(command),
            UiAction::Preview(command) => self.preview_sim_command(command),
            UiAction::Seek(moment) => {
                self.highlight_story_step(moment);
                self.seek(moment);
            }
            UiAction::ShowEvent(event) => self.seek_to_event(event),
            UiAction::OpenWhy(event) => self.show_event_causes(event),
            UiAction::RunUntil(text) => self.run_until(&text),
            UiAction::Window(key) => self.run_ui_command(key),
            UiAction::Open(page) => self.open_page(page),
            UiAction::ShowTab(tab) => self.show_tab(tab),
            UiAction::ShowStrip(title) => {
                self.leave_scene();
                self.show_view(&title);
            }
            UiAction::TogglePlot(id) => self.toggle_chart(&id),
            UiAction::OpenLab(id) => match catalog::lab(id) {
                Some(lab) if crate::downloads::is_lab_code_missing(lab) => {
                    self.defer_until_downloaded(UiAction::OpenLab(id));
                }
                Some(lab) => {
                    self.open_lab(lab);
                    self.toasts.announcement = format!("Opened the lab “{}”", lab.about().title);
                }
                None => self.toasts.show_message(format!("There is no lab called “{id}”")),
            },
            UiAction::OpenText(text) => {
                if let Err(error) = self.open_link_or_run_text(&text) {
                    self.toasts.show_message(error);
                }
            }
            UiAction::Edit(edit) => self.apply_run_edit(edit),
            UiAction::Lesson(lesson) => self.apply_lesson_action(lesson),
            UiAction::Figures(action) => {
                if let Err(error) = self.figures.apply_action(action, self.playback.run()) {
                    self.toasts.show_message(error.to_string());
                }
            }
            UiAction::PlayFailure(title) => self.play_gallery_failure(title),
            UiAction::Stage(stage) => self.set_window_mode(stage),
            UiAction::Assign(link_params) => self.set_assignment_from_params(link_params.as_deref()),
            UiAction::Beside(action) => self.apply_comparison_action(action),
            UiAction::Tale(action) => self.apply_summary_action(action),
            UiAction::Lecture(ask) => self.apply_lecture_action(ask),
            UiAction::Models(action) => self.models.apply_action(action),
            UiAction::History(action) => self.apply_history_action(action),
            UiAction::Search(action) => self.apply_search_action(action),
            UiAction::Pace(factor) => {
                self.pace.factor = factor;
                self.saved.preferences.pace = factor;
            }
            UiAction::Say(text) => self.toasts.show_message(text),
            UiAction::Futures(action) => self.apply_alternatives_action(action),
            UiAction::Export(export) => self.requests.push(AppShellRequest::Export(export)),
            UiAction::Copy(text) => self.requests.push(AppShellRequest::Copy(text)),
            UiAction::Copied(message) => self.show_copied_toast(message),
            UiAction::Save(name, bytes) => self.requests.push(AppShellRequest::Save(name, bytes)),
            UiAction::HandIn(name) => {
                let link = self.submission_link();
                self.requests.push(AppShellRequest::HandIn { name, link });
            }
            UiAction::Aside(action) => self.apply_backup_action(action),
        }
    }

    /// Shows `message` to confirm that text was copied to the clipboard. Does nothing if there is no clipboard, because the text
    /// is then displayed for the user to copy by hand.
    pub(super) fn show_copied_toast(&mut self, message: &str) {
        if self.clipboard {
            self.toasts.show_message(message);
        }
    }

    /// Prefixes a link with the page's address, which makes it a complete URL in the web app.
    pub fn full_url_for_link(&self, link: &str) -> String {
        format!("{}{link}", self.page_address)
    }
}
