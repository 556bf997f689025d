//! Passes each action to the part of the state that carries it out.

use super::links::problem_address::ProblemAddress;
use super::{AppShellRequest, State};
use actions::Action;

impl State {
    /// Updates the state in response to a user action, then refreshes the highlighting.
    pub fn apply_action(&mut self, action: Action) {
        if let Some(follow_ups) = self.follow_ups_of_deferred_lab() {
            return follow_ups.push(action);
        }
        self.recovery_link_refresh_timer.force_refresh_next_frame();
        self.leave_home_for_run_action(&action);
        if !matches!(action, Action::Preview(_)) {
            self.invalidate_scene();
        }
        self.dispatch_action(action);
        self.save_work();
        self.save_own_setup();
        self.update_highlight();
    }

    fn dispatch_action(&mut self, action: Action) {
        match action {
            Action::Select(selection) => self.select(selection),
            Action::Toggle(actor) => self.select(self.selection.with_actor_toggled(actor)),
            Action::Do(command) => self.run_sim_command(command),
            Action::Preview(command) => self.preview_sim_command(command),
            Action::Seek(moment) => {
                self.highlight_story_step(moment);
                self.seek(moment);
            }
            Action::ShowEvent(event) => self.seek_to_event(event),
            Action::OpenWhy(event) => self.show_event_causes(event),
            Action::RunUntil(text) => self.run_until(&text),
            Action::Menu(key) => self.run_ui_command(key),
            Action::Navigate(page) => self.show_page(page),
            Action::Open(overlay) => self.open_overlay(overlay),
            Action::Close => self.close_topmost(),
            Action::OpenScene => self.open_scene(),
            Action::OpenBoard => self.open_board(),
            Action::OpenWorkbench => {
                self.close_order_panel();
                self.open_workbench();
            }
            Action::ShowTab(tab) => self.show_tab(tab),
            Action::ShowView(title) => {
                self.leave_scene();
                self.show_view(&title);
                self.keep_shown_view();
            }
            Action::TogglePlot(id) => self.toggle_chart(&id),
            Action::OpenLab(id) => match catalog::lab(id) {
                Some(lab) if crate::downloads::is_lab_code_missing(lab) => {
                    self.defer_until_downloaded(Action::OpenLab(id));
                }
                Some(lab) => {
                    self.open_lab(lab);
                    self.toasts.announcement = format!("Opened the lab “{}”", lab.about().title);
                }
                None => self.toasts.show_message(format!("There is no lab called “{id}”")),
            },
            Action::OpenRun(run) => self.open_run_at_start(*run),
            Action::OpenText(text) => self.report_error(|state| state.open_link_or_run_text(&text)),
            Action::OpenProblem(_)
            | Action::OpenStage(_)
            | Action::OpenBuiltInProgram(_)
            | Action::OpenHistoryEditor
                if !crate::downloads::are_downloaded_texts_ready() =>
            {
                self.defer_until_downloaded(action)
            }
            Action::OpenProblem(id) => self.open_problem(&ProblemAddress::BuiltIn(id.to_owned())),
            Action::OpenStage(id) => self.open_problem(&ProblemAddress::Stage(id.to_owned())),
            Action::OpenBuiltInProgram(id) => self.open_built_in_program(id),
            Action::OpenHistoryEditor => {
                self.report_error(|state| run::on_demand::call(|| state.show_history_editor(None, None)))
            }
            Action::Study(action) => self.apply_study_action(action),
            Action::Problem(action) => self.apply_problem_action(action),
            Action::ShowOutcome => self.show_outcome(),
            Action::OpenOutcome(run, moment) => self.open_run_with_outcome(*run, moment),
            Action::TryFaultOnOtherSystems => run::on_demand::call(|| self.try_fault_on_other_systems()),
            Action::SetLineup(spec) => self.lineups.spec = spec,
            Action::NextHint => self.give_next_hint(),
            Action::OpenRerun(moment) => self.open_rerun_of_story(moment),
            Action::OpenShrunkRun => self.open_shrunk_run(),
            // The web app downloads the code of these parts after its first screen.
            Action::Debug(action) => run::on_demand::call(|| self.apply_debug_action(action)),
            Action::Drag(drag) => run::on_demand::call(|| self.drag_handle(drag)),
            Action::HistoryEditor(action) => {
                run::on_demand::call(|| self.apply_history_editor_action(action))
            }
            Action::Orders(action) => run::on_demand::call(|| self.apply_order_action(*action)),
            Action::PressControl(actions) => run::on_demand::call(|| self.press_control(&actions)),
            Action::Test(action) => run::on_demand::call(|| self.apply_test_action(action)),
            Action::Work(action) => run::on_demand::call(|| self.apply_work_action(action)),
            Action::Edit(edit) => self.apply_run_edit(edit),
            Action::Lesson(lesson) => self.apply_lesson_action(lesson),
            Action::Figures(action) => {
                if let Err(error) = self.figures.apply_action(action, self.playback.run()) {
                    self.toasts.show_message(error.to_string());
                }
            }
            Action::PlayFailure(title) => self.play_gallery_failure(title),
            Action::SetLayout(stage) => self.set_window_mode(stage),
            Action::Assign(link_params) => self.set_assignment_from_params(link_params.as_deref()),
            Action::Comparison(action) => self.apply_comparison_action(action),
            Action::RunSummary(action) => self.apply_summary_action(action),
            Action::Lecture(ask) => self.apply_lecture_action(ask),
            Action::Models(action) => self.models.apply_action(action),
            Action::History(action) => self.apply_history_action(action),
            Action::Search(action) => self.apply_search_action(action),
            Action::Pace(factor) => {
                self.pace.factor = factor;
                self.saved.preferences.pace = factor;
            }
            Action::Toast(text) => self.toasts.show_message(text),
            Action::WhatIf(action) => self.apply_alternatives_action(action),
            Action::Export(export) => self.requests.push(AppShellRequest::Export(export)),
            Action::Copy(text) => self.requests.push(AppShellRequest::Copy(text)),
            Action::Copied(message) => self.show_copied_toast(message),
            Action::Save(name, bytes) => self.requests.push(AppShellRequest::Save(name, bytes)),
            Action::HandIn(name) => {
                let link = self.submission_link();
                self.requests.push(AppShellRequest::HandIn { name, link });
            }
            Action::Backup(action) => self.apply_backup_action(action),
        }
    }

    fn open_problem(&mut self, address: &ProblemAddress) {
        self.report_error(|state| run::on_demand::call(|| state.open_problem_address(address)));
    }

    /// Makes a change that may fail, and shows its error as a toast.
    fn report_error(&mut self, change: impl FnOnce(&mut Self) -> Result<(), String>) {
        if let Err(error) = change(self) {
            self.toasts.show_message(error);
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
