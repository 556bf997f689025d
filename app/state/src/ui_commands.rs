//! Carries out the window's commands, which come from keyboard shortcuts, buttons and the command palette.

use actions::Page;
use actions::command::{CommandCategory, MenuCommand};
use actions::{Overlay, SidePanelTab, WindowLayoutMode};
use sim::{EventId, RunPosition};

use super::storage::saved_state::ThemeChoice;
use super::workbench::faults;
use super::workbench::playback_speed::PlaybackDirection;
use super::{AppShellRequest, State};

impl State {
    /// Runs a UI command, such as Play or Undo, whether it comes from a keyboard shortcut, a button or the command palette.
    pub fn run_ui_command(&mut self, ui_command: MenuCommand) {
        match ui_command.entry().topic {
            CommandCategory::Playback => match &mut self.history {
                Some(history) => history.handle_playback_command(ui_command),
                None => self.run_playback_command(ui_command),
            },
            CommandCategory::Faults => self.run_fault_command(ui_command),
            CommandCategory::RunActions => self.run_edit_command(ui_command),
            CommandCategory::Window => self.run_page_or_panel_command(ui_command),
            CommandCategory::Debugging => run::on_demand::call(|| self.run_debug_command(ui_command)),
        }
    }

    fn run_playback_command(&mut self, ui_command: MenuCommand) {
        let forwards = self.pace.motion == PlaybackDirection::Forwards;
        match ui_command {
            MenuCommand::PlayOrPause if self.pace.is_playing() => self.pause_playback(),
            MenuCommand::PlayOrPause => self.start_playing(PlaybackDirection::Forwards),
            MenuCommand::Play if forwards => self.step_playback_speed(true),
            MenuCommand::Play => self.start_playing(PlaybackDirection::Forwards),
            MenuCommand::Pause => self.pause_playback(),
            MenuCommand::PlayBackwards => self.start_playing(PlaybackDirection::Backwards),
            MenuCommand::PlaySlower => self.step_playback_speed(false),
            MenuCommand::PlayFaster => self.step_playback_speed(true),
            MenuCommand::GoToStart => self.seek(RunPosition::START),
            MenuCommand::GoToEnd => self.seek(self.playback.latest_simulated_moment()),
            MenuCommand::StepBack | MenuCommand::PreviousKeyEvent => {
                self.pause_playback();
                let actor = self.actor_to_step_through().filter(|_| ui_command == MenuCommand::StepBack);
                let moved = match (ui_command, actor) {
                    (_, Some(actor)) => self.step_back_through(actor),
                    (MenuCommand::StepBack, None) => self.playback.step_back(),
                    _ => self.playback.try_seek_previous_significant_event(),
                };
                if moved {
                    self.announce_latest_event();
                } else {
                    self.toasts.show_message(match actor {
                        Some(actor) => {
                            format!("{actor} has no earlier event. Press Esc to step through all events")
                        }
                        None => "You are at the start of the run".to_owned(),
                    });
                }
            }
            _ => self.step_to_next_event(ui_command),
        }
    }

    fn step_to_next_event(&mut self, ui_command: MenuCommand) {
        self.pause_playback();
        if self.is_prediction_pending() {
            return self.toasts.show_message(super::MAKE_PREDICTION_FIRST_MESSAGE);
        }
        let from = self.playback.view().events;
        let actor = self.actor_to_step_through().filter(|_| ui_command == MenuCommand::StepForward);
        let moved = match (ui_command, actor) {
            (_, Some(actor)) => return self.step_forward_through(actor),
            (MenuCommand::StepForward, None) => self.playback.try_step_one_event(),
            _ => self.playback.try_seek_next_significant_event(),
        };
        if moved {
            self.finish_step_forward(from);
        } else {
            self.toasts.show_message("There are no more events in this run");
        }
    }

    /// Reacts to the events that a step has passed, of which `first` is the first.
    pub(super) fn finish_step_forward(&mut self, first: EventId) {
        self.announce_latest_event();
        self.pause_at_violation(first);
        self.check_lesson_goal();
    }

    pub(super) fn start_playing(&mut self, direction: PlaybackDirection) {
        if self.is_prediction_pending() {
            return self.toasts.show_message(super::MAKE_PREDICTION_FIRST_MESSAGE);
        }
        if direction == PlaybackDirection::Forwards && self.is_playback_at_end() {
            return self.toasts.show_message("The run has ended. You can make it longer in the settings");
        }
        self.pace.reset_rate_smoothing();
        self.pace.motion = direction;
    }

    fn step_playback_speed(&mut self, faster: bool) {
        self.pace.step_speed_factor(faster);
        self.saved.preferences.pace = self.pace.factor;
    }

    fn run_fault_command(&mut self, ui_command: MenuCommand) {
        match faults::commands_for_fault_key(ui_command, &self.selection, self.playback.view(), self.lab()) {
            Ok(commands) => commands.into_iter().for_each(|command| self.run_sim_command(command)),
            Err(error) => self.toasts.show_message(error),
        }
    }

    fn run_edit_command(&mut self, ui_command: MenuCommand) {
        match ui_command {
            MenuCommand::Undo => self.undo(),
            MenuCommand::Redo => match self.playback.redo() {
                Some(command_text) => {
                    self.rearm_alerts_after_run_edit();
                    self.toasts.show_message(format!("Redid “{command_text}”"));
                }
                None if self.navigate_run_history(false) => {}
                None => self.toasts.show_message("Nothing to redo"),
            },
            MenuCommand::CopyLink => match self.link_with_recorded_program_output() {
                Some(link) => {
                    self.requests.push(AppShellRequest::Copy(link));
                    // A lesson holds back a run that would give its question away.
                    self.show_copied_toast(match self.lesson {
                        Some(_) => "Link copied. It opens this step of the lesson",
                        None => "Link copied. It opens this run at this moment",
                    });
                }
                None => {
                    self.requests.push(AppShellRequest::Copy(self.share_link()));
                    self.show_copied_toast(
                        "Link copied. The program's output does not fit, so it opens only with --bin",
                    );
                }
            },
            MenuCommand::AddCaption => self.apply_summary_action(actions::RunSummaryAction::EditCaption),
            MenuCommand::RunUntil => self.requests.push(AppShellRequest::OpenRunUntilDialog),
            MenuCommand::Export => self.requests.push(AppShellRequest::OpenExportDialog),
            MenuCommand::ShowCommandList => self.show_tab(SidePanelTab::Commands),
            MenuCommand::ShowLabSettings => self.show_tab(SidePanelTab::Settings),
            MenuCommand::SendRequest => self.show_tab(SidePanelTab::ClientRequests),
            MenuCommand::CompareSideBySide => self.show_tab(SidePanelTab::Comparison),
            MenuCommand::SearchForViolation => self.show_tab(SidePanelTab::ViolationSearch),
            MenuCommand::EditProgram => self.show_tab(SidePanelTab::CodeEditor),
            _ => {}
        }
    }

    fn undo(&mut self) {
        let commands = self.playback.run().commands.clone();
        let last_move = self
            .own_moves()
            .last()
            .filter(|_| !self.playback.is_showing_past())
            .map(|last| last.sentence.clone());
        match self.playback.undo() {
            Some(command_text) => {
                self.pause_playback();
                self.rearm_alerts_after_run_edit();
                self.rewind_puzzle_after_undo(&commands);
                let command_text = last_move.unwrap_or(command_text);
                self.toasts.replace_messages(format!(
                    "Undid “{command_text}”. The previous run is still available as a branch"
                ));
            }
            None if self.navigate_run_history(true) => {}
            None => self.toasts.show_message("Nothing to undo"),
        }
    }

    fn run_page_or_panel_command(&mut self, ui_command: MenuCommand) {
        match ui_command {
            MenuCommand::OpenCommandPalette => self.requests.push(AppShellRequest::OpenPalette),
            MenuCommand::GoHome => self.show_page(Page::Home),
            MenuCommand::BrowseLessons => self.show_page(Page::LESSONS),
            MenuCommand::BrowseLabs => self.show_page(Page::Labs),
            MenuCommand::ShowCausedFailures => self.overlay = Some(Overlay::UserViolationList),
            MenuCommand::ShowGlossary => self.overlay = Some(Overlay::Glossary),
            MenuCommand::ShowPreferences => self.overlay = Some(Overlay::Settings),
            MenuCommand::ShowFailureGallery => self.show_page(Page::Failures),
            MenuCommand::CreateAssignment => self.overlay = Some(Overlay::CreateAssignment),
            MenuCommand::StartPresentation if self.stage == WindowLayoutMode::Presentation => {
                self.set_window_mode(WindowLayoutMode::AllPanels)
            }
            MenuCommand::StartPresentation => {
                self.overlay = None;
                self.set_window_mode(WindowLayoutMode::Presentation);
            }
            MenuCommand::ShowConsistencyModels => self.overlay = Some(Overlay::ConsistencyModels),
            MenuCommand::ShowFigures => self.overlay = Some(Overlay::Figures),
            MenuCommand::NextLabView if self.is_debugging() => self.close_debugger(),
            MenuCommand::NextLabView if self.shown_scene().is_some() => self.open_workbench(),
            MenuCommand::NextLabView => self.show_next_view(),
            MenuCommand::ToggleNodePointOfView => {
                self.leave_scene();
                self.toggle_actor_point_of_view();
            }
            MenuCommand::ToggleInspector
                if self.shown_scene().is_some() && (self.lesson.is_some() || !self.is_inspector_shown()) =>
            {
                self.show_tab(SidePanelTab::Inspector)
            }
            MenuCommand::ToggleInspector if self.is_debugging() => self.show_tab(SidePanelTab::Inspector),
            MenuCommand::ToggleInspector => {
                // A story's scene goes with the panel that tells it.
                if self.shown_scene().is_some()
                    && self.visible_summary().is_none()
                    && !self.playback.is_taking_moves()
                {
                    self.open_workbench();
                }
                let (shown, wide) = (self.is_inspector_shown(), self.wide);
                let layout = &mut self.saved.layout;
                // A wide window hides the inspector. A narrow one only closes its drawer.
                (layout.inspector, layout.drawer) = (!shown || !wide, !shown);
            }
            MenuCommand::ToggleTheme => {
                let preferences = &mut self.saved.preferences;
                preferences.theme = match preferences.theme {
                    ThemeChoice::Dark => ThemeChoice::Light,
                    ThemeChoice::System if self.is_dark => ThemeChoice::Light,
                    ThemeChoice::System | ThemeChoice::Light => ThemeChoice::Dark,
                };
                self.requests.push(AppShellRequest::ApplyPreferences);
            }
            MenuCommand::ShowWelcomeScreen => self.return_to_welcome_screen(),
            _ => {}
        }
    }
}
