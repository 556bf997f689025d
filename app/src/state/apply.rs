//! Dispatches each [`UiAction`], and carries out those that select, seek, run commands or edit the run.

use run::Playback;
use sim::{ActorId, Command, RunPosition, Time};

use super::workbench::condition;
use super::{AppShellRequest, State};
use crate::action::{InternalAction, RunEdit, Selection, SidePanelTab, UiAction};

/// The number of events that "Run until" simulates between checks of its work limit.
const EVENTS_PER_WORK_LIMIT_CHECK: u64 = 500;
/// The work limit for one "Run until", in trace records examined. It amounts to less than a second, so the window stays
/// responsive. The condition is evaluated after every event, and each evaluation inspects the cluster and, at worst, every record
/// so far.
const RUN_UNTIL_WORK_BUDGET: u64 = 400_000_000;
/// The amount of [`RUN_UNTIL_WORK_BUDGET`] that one inspection of the cluster's state uses up. It is an estimate, in units of the
/// time needed to examine one trace record.
const WORK_UNITS_PER_CLUSTER_INSPECTION: u64 = 10_000;

impl State {
    /// Updates the state in response to a user action, then refreshes the highlighting.
    pub fn apply_action(&mut self, action: UiAction) {
        if let Some(follow_ups) = self.follow_ups_of_deferred_lab() {
            return follow_ups.push(action);
        }
        self.recovery_link_refresh_timer.force_refresh_next_frame();
        self.leave_home_for_run_action(&action);
        self.dispatch_action(action);
        self.update_highlight();
    }

    /// Carries out the actions that panels have queued. Returns whether there were any.
    pub(crate) fn apply_queued_actions(&mut self) -> bool {
        let actions = self.queued_actions.take();
        if actions.is_empty() {
            return false;
        }
        for action in actions {
            match action {
                InternalAction::Study(action) => self.apply_study_action(action),
                InternalAction::NextHint => self.give_next_hint(),
            }
        }
        self.recovery_link_refresh_timer.force_refresh_next_frame();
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
            UiAction::ShowStrip(title) => self.show_view(&title),
            UiAction::TogglePlot(id) => self.toggle_chart(&id),
            UiAction::OpenLab(id) => match catalog::lab(id) {
                Some(lab) if crate::downloads::is_lab_code_missing(lab) => {
                    self.defer_until_downloaded(UiAction::OpenLab(id));
                }
                Some(lab) => self.open_lab(lab),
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

    fn select(&mut self, selection: Selection) {
        let has_card = match &selection {
            Selection::Actor(_) | Selection::Actors(_) | Selection::Link(..) => self.beside.is_none(),
            Selection::Message(id) => {
                self.beside.is_none() && self.playback.view().flights.iter().any(|flight| flight.id == *id)
            }
            _ => false,
        };
        let (has_editor, is_allowed) = (self.has_editor(), self.lesson_allows_ui_element("inspector"));
        let layout = &mut self.saved.layout;
        match selection {
            Selection::None if layout.tab != SidePanelTab::Inspector => {}
            Selection::None if has_editor => layout.tab = SidePanelTab::CodeEditor,
            Selection::None => layout.drawer = false,
            // Selecting something does not open the inspector before the lesson has introduced it.
            _ if !is_allowed => {}
            _ if has_card || layout.first => layout.sheet = SidePanelTab::Inspector,
            _ => layout.show_tab(SidePanelTab::Inspector),
        }
        self.is_selected_by_user = has_card;
        if selection != self.selection || selection == Selection::None {
            self.why = None;
        }
        self.selection = selection;
    }

    /// Runs a command at the current moment.
    pub(super) fn run_sim_command(&mut self, command: Command) {
        self.preview = None;
        if self.is_puzzle_out_of_time() {
            return self.show_assignment_task();
        }
        if self.is_forbidden_by_puzzle(&command) {
            return self
                .toasts
                .show_message("This puzzle does not allow that fault. Press “Show task” to see its rules");
        }
        if let Some(course) = &mut self.lesson {
            course.on_learner_command(&mut self.saved);
        }
        let past = self.playback.is_showing_past();
        // A puzzle may depend on how much of a lease or a timeout is left.
        let max_rounding = self.assignment.as_ref().map(|_| sim::Span::millis(10));
        match self.playback.issue_command_rounded(command, max_rounding) {
            Ok(acted) => {
                self.saved.layout.first = false;
                self.rearm_alerts_after_run_edit();
                if past {
                    self.toasts.show_message(
                        "Started a new branch. The previous run is still available as another branch",
                    );
                }
                // A command at exactly the current moment has already run, so we know whether it had any effect.
                let idle = self.playback.ineffective_commands();
                if let Some(idle) = idle.iter().find(|idle| {
                    idle.command == acted.text && idle.at == RunPosition::at(acted.at.at).to_string()
                }) {
                    let command = self.lab().names().reformat_with_aliases(&idle.command);
                    self.toasts.show_message(format!("“{command}” had no effect: {}", idle.why));
                }
                self.warn_of_broken_puzzle_rule();
                self.check_lesson_goal();
                self.play_or_pause_for_lesson();
            }
            Err(error) => self.toasts.show_message(error.to_string()),
        }
    }

    fn preview_sim_command(&mut self, command: Option<Command>) {
        self.preview = match command {
            // A preview could give away the answer to an open question.
            Some(_) if self.is_prediction_pending() => None,
            Some(command) if self.preview.as_ref().is_some_and(|(shown, _)| *shown == command) => return,
            Some(command) => {
                let message = self.playback.describe_command_effect(&command);
                Some((command, message))
            }
            None => None,
        };
    }

    pub(super) fn seek(&mut self, moment: RunPosition) {
        self.pause_playback();
        // At `RunPosition::START` no node has started yet, so no command would work there.
        let (first, last) = (RunPosition::end_of(Time::ZERO), RunPosition::end_of(self.playback.run().end));
        self.playback.seek(moment.max(first).min(last));
    }

    fn seek_to_event(&mut self, event: sim::EventId) {
        if let Some(moment) = self.playback.position_after_event(event) {
            self.seek(moment);
        }
    }

    fn show_event_causes(&mut self, event: sim::EventId) {
        self.why = Some(event);
        // The lanes highlight the event's causes.
        (self.saved.layout.time, self.are_lanes_open) = (true, true);
        self.saved.layout.show_tab(SidePanelTab::Inspector);
    }

    fn run_until(&mut self, condition_text: &str) {
        let condition = match condition::parse_condition(condition_text, self.playback.run()) {
            Ok(condition) => condition.starting_at_event(self.playback.view().events),
            Err(error) => return self.toasts.show_message(error),
        };
        if self.is_prediction_pending() {
            return self.toasts.show_message(super::MAKE_PREDICTION_FIRST_MESSAGE);
        }
        let (limit, mut budget) = (self.playback.run().end, RUN_UNTIL_WORK_BUDGET);
        let holds = |playback: &Playback| condition.holds(playback);
        let (mut reached, mut ended) = (false, false);
        while !reached && !ended && budget > 0 {
            let before = self.playback.shown_event_count();
            reached = self.playback.run_until(&holds, limit, EVENTS_PER_WORK_LIMIT_CHECK);
            ended = self.playback.shown_event_count().0 < before.0 + EVENTS_PER_WORK_LIMIT_CHECK;
            let trace = self.playback.trace();
            let records = trace.story.arrows.len() + trace.story.operations.len() + trace.facts.len();
            budget = budget.saturating_sub(
                EVENTS_PER_WORK_LIMIT_CHECK * (WORK_UNITS_PER_CLUSTER_INSPECTION + records as u64),
            );
        }
        self.pause_playback();
        let shown = self.playback.shown_moment().at;
        self.toasts.show_message(match (reached, ended) {
            (true, _) => format!("“{condition_text}” is true at {shown}"),
            (false, true) => format!("The run reached {shown}, and “{condition_text}” never became true"),
            (false, false) => {
                format!("The condition is still false at {shown}. Choose “Run until” again to continue")
            }
        });
    }

    pub(super) fn show_tab(&mut self, tab: SidePanelTab) {
        self.saved.layout.show_tab(tab);
        match tab {
            SidePanelTab::Verdict => (self.selection, self.why) = (Selection::None, None),
            SidePanelTab::Timeline => self.are_lanes_open = true,
            SidePanelTab::Cluster => self.are_lanes_open = false,
            // The card would cover the panel.
            _ => self.is_selected_by_user = false,
        }
    }

    /// Selects the node with this number. With `extend_selection`, toggles it in the current selection instead.
    pub fn select_node(&mut self, number: u16, extend_selection: bool) {
        let actor = ActorId::node(number);
        if self.playback.view().actor(actor).is_some() {
            self.apply_action(if extend_selection {
                UiAction::Toggle(actor)
            } else {
                UiAction::Select(Selection::Actor(actor))
            });
        }
    }

    fn apply_run_edit(&mut self, edit: RunEdit) {
        let shown = self.playback.shown_moment();
        match edit {
            RunEdit::Commands(commands) => self.playback.set_commands(commands),
            RunEdit::Parameter(assignment) => {
                if self.try_switch_language(&assignment) {
                    return;
                }
                if let Err(error) = self.playback.set_parameter(&assignment) {
                    return self.toasts.show_message(error.to_string());
                }
            }
            RunEdit::Code(text) => self.run_program(&text),
            RunEdit::Seed(seed) => {
                self.playback.set_seed(seed.min(run::run::SEED_UPPER_BOUND - 1));
                self.playback.seek(shown);
            }
            RunEdit::Chaos(chaos) => {
                self.playback.set_chaos(chaos);
                self.playback.seek(shown);
            }
            RunEdit::Length(text) => match run::text_format::parse_run_length(&text) {
                Ok(end) => self.playback.set_end_time(end),
                Err(error) => return self.toasts.show_message(error.to_string()),
            },
            RunEdit::Branch(index) => self.playback.switch_to_branch(index),
            RunEdit::ForgetBranch(index) => drop(self.playback.remove_branch(index)),
            RunEdit::NameBranch(index, name) => self.playback.rename_branch(index, &name),
        }
        self.rearm_alerts_after_run_edit();
        self.check_lesson_goal();
    }
}

crate::deprecated::aliases!(state::apply);
