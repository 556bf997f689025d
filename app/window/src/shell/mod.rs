//! The application shell. It chooses a layout from the window's size relative to the text size, passes the state to each panel
//! and applies the actions that the panels return. It is the only layer that both changes [`State`] and draws the screen.

mod cluster_pane;
pub(crate) mod cluster_views;
mod debugger;
mod divider;
mod editor_column;
mod exercise;
mod history_editor;
mod keyboard;
mod phone_layout;
mod picture;
mod presentation;
mod scene;
mod screenshot;
mod selection_card;
mod side_by_side;
mod side_panel;
mod stage;
mod web_page;

pub use screenshot::SCREENSHOT_SETTLE_FRAMES;

use std::time::Duration;

use actions::command;
use actions::within::Within;
use actions::{Action, RULES_TAB_ID, SidePanelTab, WindowLayoutMode};
use drawing::canvas::Canvas;
use drawing::theme::{self, spacing};
use drawing::timeline::Timeline;
use eframe::egui::{
    self, Align, CentralPanel, Context, Frame, Layout, Margin, Panel, Rect, Ui, UiBuilder, Vec2,
};
#[cfg(not(target_arch = "wasm32"))]
use state::learning::user_lessons::UserLessonContent;
use state::storage::saved_state;
use state::storage::saved_state::ThemeChoice;
use state::{AppShellRequest, State};

use crate::files;
use crate::files::dropped;
use crate::files::export;
use crate::files::hosted::{self, ServerResponse};
#[cfg(not(target_arch = "wasm32"))]
use crate::files::local_lessons::{self, FileWatcher};
use crate::files::persistence::{self, StatePersister};
#[cfg(not(target_arch = "wasm32"))]
use crate::files::program_folder::{self, WatchedProgram};
use crate::panels::code::ProgramPanel;
use crate::panels::code::reference::LanguageReferencePage;
use crate::panels::command_palette::CommandPalette;
use crate::panels::export::ExportDialog;
use crate::panels::failures::{comparison, run_summary};
use crate::panels::learning::lesson;
use crate::panels::pages::home::HomePage;
use crate::panels::pages::{self, history, welcome};
use crate::panels::problems::problem::{ProblemInputs, ProblemPage};
use crate::panels::problems::{assignment, linked_work, puzzle};
use crate::panels::workbench::branches::BranchMenu;
use crate::panels::workbench::client::ClientRequestForm;
use crate::panels::workbench::commands::CommandListPanel;
use crate::panels::workbench::inspector::Inspector;
use crate::panels::workbench::orders::OrderPanel;
use crate::panels::workbench::run_until::RunUntilDialog;
use crate::panels::workbench::settings::SettingsPanel;
use crate::panels::workbench::source;
use crate::panels::{toasts, top_bar};
use crate::shell::cluster_views::WidgetsBelowCanvas;
use cluster_pane::canvas_ui;
use side_panel::scrollable_tab_ui;

/// The width class of the window, which determines the layout. It is measured in ems, so larger text acts like a smaller window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WidthClass {
    /// A phone, or very large text: one column, a tabbed sheet and controls at the bottom.
    Phone,
    /// A window from 45 to 70 ems wide, in which the lab's picture is usually below the cluster.
    Narrow,
    /// A window from 70 to 100 ems wide, in which the program editor is closed until the user asks for it.
    Medium,
    /// A wider window.
    Wide,
}

/// The size of one em, in points. Layout breakpoints are measured in ems.
const POINTS_PER_EM: f32 = 12.5;

/// Whether the window is too short to stack panels, like a phone in landscape. Panels then go side by side.
fn is_short_landscape(size: Vec2) -> bool {
    size.y / POINTS_PER_EM < 40.0 && size.x > 1.15 * size.y
}

impl WidthClass {
    /// The width class of a window that is `width` points wide.
    pub fn from_width(width: f32) -> WidthClass {
        match width / POINTS_PER_EM {
            ems if ems < 45.0 => WidthClass::Phone,
            ems if ems < 70.0 => WidthClass::Narrow,
            ems if ems < 100.0 => WidthClass::Medium,
            _ => WidthClass::Wide,
        }
    }
}

/// The transient UI state of each panel, such as text being typed or an open menu.
#[derive(Default)]
struct PanelStates {
    canvas: Canvas,
    lower_panes: WidgetsBelowCanvas,
    scene: scene::SceneViews,
    inspector: Inspector,
    commands_panel: CommandListPanel,
    settings_panel: SettingsPanel,
    request_form: ClientRequestForm,
    card_request_form: ClientRequestForm,
    /// Whether this frame shows the selection's card in a column, instead of beside the selection.
    is_card_docked: bool,
    code_editor: ProgramPanel,
    debugger: debugger::DebuggerPanes,
    language_reference: LanguageReferencePage,
    /// The value of [`State::run_navigation_index`] when the Rhai language reference was opened, or `None` while it is closed.
    /// Opening another run changes that value, which closes the reference.
    language_reference_opened_in_run: Option<u32>,
    /// Whether the last frame had the editor's column, which is where the reference is shown if there is one.
    was_editor_shown: bool,
    /// The width to which the user has dragged the picture beside the cluster.
    picture_width: Option<f32>,
    /// Whether the panel below the cluster has been expanded to cover it.
    is_panel_expanded: bool,
    /// Whether this run's faults have needed a second row of chips. The row then stays, so that the cluster stays in place.
    has_second_chip_row: bool,
    editor_column_sizes: editor_column::EditorColumnSizes,
    command_palette: CommandPalette,
    run_until_dialog: RunUntilDialog,
    orders: OrderPanel,
    home_page: HomePage,
    problem_page: ProblemPage,
    modal_pages: pages::ModalPages,
    export_dialog: ExportDialog,
    source_viewer: source::SourceViewer,
    run_branch_menu: BranchMenu,
    history_view: history::HistoryViewer,
    comparison_panel: comparison::ComparisonPanel,
    comparison_canvas: Canvas,
    comparison_lower_panes: WidgetsBelowCanvas,
    /// The value of [`State::run_navigation_index`] in the last painted frame. A different value means that another run has been
    /// opened.
    last_painted_navigation_index: u32,
    /// Whether everything that names the lab or gives away the verdict is hidden, as in a picture for a quiz.
    hides_spoilers: bool,
}

impl PanelStates {
    /// Resets zoom and scrolling when a different run has been opened.
    fn reset_view_if_new_run(&mut self, run_index: u32) {
        self.language_reference_opened_in_run.take_if(|opened_over| *opened_over != run_index);
        if std::mem::replace(&mut self.last_painted_navigation_index, run_index) != run_index {
            self.has_second_chip_row = false;
            self.card_request_form = ClientRequestForm::default();
            self.problem_page = ProblemPage::default();
            self.canvas.reset_view();
            self.comparison_canvas.reset_view();
            self.lower_panes.reset_timeline();
            self.comparison_lower_panes.reset_timeline();
        }
    }
}

/// The Potholes application.
pub struct App {
    state: State,
    panel_states: PanelStates,
    /// The time of the previous frame, in seconds on egui's clock.
    last_frame_at_seconds: Option<f64>,
    /// Persists the state between visits. `None` in tests and screenshots.
    persister: Option<StatePersister>,
    /// Whether this visit has yet to look for corrections to hosted lessons and assignments.
    is_correction_check_due: bool,
    /// Whether the files that the user saves are thrown away, which only tests ask for.
    discards_saved_files: bool,
    /// Watches the lesson or assignment file that was opened from disk, so that it is reloaded when it changes. `None` if no file
    /// is being watched.
    #[cfg(not(target_arch = "wasm32"))]
    file_watcher: Option<FileWatcher>,
    #[cfg(not(target_arch = "wasm32"))]
    watched_program: Option<WatchedProgram>,
}

/// The longest press that counts as a click, in seconds; the same as egui's default. At run time the app extends this limit by
/// the duration of two frames, to allow for slow frames.
const MAX_CLICK_HOLD_SECONDS: f64 = 0.8;

/// The width of the side column on a laptop or a larger screen, in points.
const WIDE_COLUMN_WIDTH: f32 = 320.0;
/// The width of a puzzle's side column, in points. It must fit the selection card.
const PUZZLE_COLUMN_WIDTH: f32 = 356.0;
/// The height of the top bar in the phone layout, in points.
const PHONE_TOP_BAR_HEIGHT: f32 = 52.0;
/// The height of the playback bar at the bottom of the phone layout, in points.
const PHONE_BOTTOM_BAR_HEIGHT: f32 = 60.0;
/// The height, in points, below which an area is too short to show everything. In such an area, the panes or tabs that a lesson's
/// prediction question does not need are hidden until the learner answers.
const CRAMPED_LAYOUT_HEIGHT_BREAKPOINT: f32 = 420.0;

/// The height, in points, of the row above the cluster diagram that shows a chip for each active fault. It includes the margins.
fn fault_status_row_height(ui: &Ui) -> f32 {
    theme::control_height(ui) + 16.0
}

impl App {
    /// Creates the app from the saved state. If `link` is given, its run is opened instead of the saved one.
    pub fn new(cc: &eframe::CreationContext<'_>, link: Option<&str>) -> App {
        let link = link.filter(|link| link.trim_start_matches('#').len() > 1);
        // Earlier versions of the desktop app saved their state in eframe's storage.
        let earlier = cc.storage.and_then(|storage| storage.get_string(saved_state::STATE_STORAGE_KEY));
        let (mut persister, startup) =
            StatePersister::open(Box::<persistence::Here>::default(), earlier, link.is_some());
        theme::install_theme(&cc.egui_ctx);
        cc.egui_ctx.options_mut(|options| options.quit_shortcuts.clear());
        let had_run = startup.saved.has_open_run();
        persister.record_startup_attempt();
        let mut state = State::restore(startup.saved);
        persister.clear_startup_attempt();
        let here = files::platform_capabilities();
        (state.clipboard, state.collects, state.page_address) = (here.clipboard, here.collects, here.page);
        if let Some(link) = link {
            state.open_startup_link(link, had_run);
        }
        match (startup.notice, startup.backup) {
            (Some(message), Some(backup)) => state.offer_backup_recovery(&message, backup),
            (message, backup) => {
                state.toasts.show_message(message.unwrap_or_default());
                state.backup = backup;
            }
        }
        App {
            persister: Some(persister),
            is_correction_check_due: cfg!(target_arch = "wasm32"),
            ..App::from_state(state)
        }
    }

    /// Opens a lesson or assignment from disk, and reloads it whenever the file is saved. If `path` is a Python program or its
    /// folder, it is the program that is reloaded.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn open_lesson_and_watch_file(&mut self, content: UserLessonContent, path: std::path::PathBuf) {
        if program_folder::is_program(&path) {
            self.watched_program = Some(WatchedProgram::open(&mut self.state, content, path));
            return;
        }
        self.file_watcher = Some(FileWatcher::new(path));
        self.state.open_user_lesson_content(content);
    }

    /// Polls the open file and reloads it if it has changed.
    #[cfg(not(target_arch = "wasm32"))]
    fn reload_watched_file(&mut self, context: &Context) {
        if let Some(program) = &mut self.watched_program {
            program.poll(&mut self.state, context.input(|input| input.time));
            context.request_repaint_after(Duration::from_secs_f64(program_folder::POLL_INTERVAL_SECONDS));
        }
        let Some(watched) = &mut self.file_watcher else { return };
        match watched.reload_if_changed(context.input(|input| input.time)) {
            Some(Ok(content)) => self.state.reload_user_content(content),
            Some(Err(error)) => self.state.toasts.show_message(error),
            None => {}
        }
        context.request_repaint_after(Duration::from_secs_f64(local_lessons::POLL_INTERVAL_SECONDS));
    }

    /// Creates an app that shows `state` and never saves it to storage. The caller must already have applied the theme to the
    /// egui context. The user's preferences are applied in the first frame.
    pub fn from_state(state: State) -> App {
        App {
            state,
            panel_states: PanelStates::default(),
            last_frame_at_seconds: None,
            persister: None,
            is_correction_check_due: false,
            discards_saved_files: false,
            #[cfg(not(target_arch = "wasm32"))]
            file_watcher: None,
            #[cfg(not(target_arch = "wasm32"))]
            watched_program: None,
        }
    }

    /// The app's state, for tests and the web page.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Mutable access to the state, for applying actions as a user would.
    pub fn state_mut(&mut self) -> &mut State {
        &mut self.state
    }

    /// The canvas as it was painted last, for tests.
    pub fn canvas(&self) -> &Canvas {
        &self.panel_states.canvas
    }

    /// The timeline as it was last painted, for tests.
    pub fn timeline(&self) -> &Timeline {
        self.panel_states.lower_panes.timeline()
    }

    /// The state of the Overview tab, which shows the lab's diagram, as of the last frame. For tests.
    pub fn last_painted_overview_diagram(&self) -> &drawing::whiteboard::OverviewTab {
        self.panel_states.lower_panes.overview_tab()
    }

    /// The program panel, for tests.
    pub fn program_panel(&self) -> &ProgramPanel {
        &self.panel_states.code_editor
    }

    /// The link to the run at the current time, without the leading `#`.
    pub fn link_to_current_run(&self) -> String {
        self.state.playback.shareable_link()
    }

    /// Returns the open run, its playback position, the selection and the verdicts as JSON.
    pub fn state_json(&self) -> String {
        self.state.state_json()
    }

    /// Opens a link.
    ///
    /// # Errors
    /// Returns a message that says what is wrong with the link. The state is then unchanged.
    pub fn open_link(&mut self, link: &str) -> Result<(), String> {
        self.state.open_link_or_run_text(link)
    }

    /// Runs one frame: handles input, advances time, paints and applies the resulting actions.
    pub fn run_frame(&mut self, ui: &mut Ui) {
        let context = ui.ctx().clone();
        self.panel_states.code_editor.defer_keys_after_editor_click(&context);
        self.handle_presenter_remote_keys(&context);
        self.handle_shortcuts(&context);
        self.exit_presentation_on_escape(&context);
        self.open_downloaded_or_dropped_files(&context);
        #[cfg(not(target_arch = "wasm32"))]
        self.reload_watched_file(&context);
        self.advance_playback_and_timers(&context);
        let mut actions = Vec::new();
        self.paint_window(ui, &mut actions);
        context.accesskit_node_builder(egui::accesskit_root_id(), |root| {
            root.set_label(self.state.window_title())
        });
        self.apply_actions(&context, actions);
    }

    fn apply_preferences(&mut self, context: &Context) {
        let preferences = &self.state.saved.preferences;
        context.set_theme(match preferences.theme {
            ThemeChoice::System => egui::ThemePreference::System,
            ThemeChoice::Dark => egui::ThemePreference::Dark,
            ThemeChoice::Light => egui::ThemePreference::Light,
        });
        theme::set_reduced_motion(
            context,
            preferences.is_motion_reduced(theme::system_prefers_reduced_motion()),
        );
        let presents = self.state.stage == WindowLayoutMode::Presentation;
        let scale = preferences.text_scale * if presents { presentation::PRESENTATION_ZOOM } else { 1.0 };
        if (context.zoom_factor() - scale).abs() > 0.001 {
            context.set_zoom_factor(scale);
        }
    }

    /// Handles finished server requests, and opens dropped files such as runs and histories.
    fn open_downloaded_or_dropped_files(&mut self, context: &Context) {
        // Parsing a lesson needs its lab, which arrives with the texts.
        if self.is_correction_check_due && state::downloads::are_downloaded_texts_ready() {
            self.is_correction_check_due = false;
            run::on_demand::call(|| self.state.check_for_corrections());
        }
        for arrived in hosted::take_fetch_results() {
            match arrived {
                ServerResponse::File { name, bytes } => {
                    run::on_demand::call(|| self.state.on_file_fetched(&name, bytes))
                }
                ServerResponse::Said(text) => self.state.toasts.show_message(text),
            }
        }
        let mut opened = Vec::new();
        for file in dropped::take_dropped_files(context) {
            match file.bytes {
                Ok(bytes) => opened.push((file.name, bytes)),
                Err(error) => self.state.toasts.show_message(format!("{}: {error}", file.name)),
            }
        }
        self.state.open_files(&opened);
    }

    fn advance_playback_and_timers(&mut self, context: &Context) {
        // A press and its release can each be seen a frame late. Allow for that, so that slow frames do not turn a click into a
        // long press.
        let frame = context.input(|input| f64::from(input.stable_dt));
        context.options_mut(|options| {
            options.input_options.max_click_duration = MAX_CLICK_HOLD_SECONDS + 2.0 * frame
        });
        let now = context.input(|input| input.time);
        let seconds = self.last_frame_at_seconds.map_or(0.0, |last| (now - last).max(0.0));
        self.last_frame_at_seconds = Some(now);
        let needs_repaint = self.state.tick(seconds);
        // After an idle spell or a slow frame, a new toast would otherwise expire before anyone saw it.
        let toast = self.state.toasts.count_down_toasts(seconds.min(1.0)).map(|left| left.min(1.0));
        if needs_repaint {
            context.request_repaint();
            return;
        }

        let soon = [toast, self.state.seconds_until_next_poll()].into_iter().flatten().reduce(f64::min);
        if let Some(soon) = soon {
            context.request_repaint_after(Duration::from_secs_f64(soon.within(0.05, 3_600.0)));
        }
    }

    /// Passes a user's action to [`State::apply_action`], after updating the panels that it affects. For example, opening the
    /// client request form gives that form the keyboard focus.
    fn apply_action(&mut self, mut action: Action) {
        files::eviction::refresh_backup(&self.state, &mut action);
        if matches!(action, Action::Menu(command::MenuCommand::SendRequest)) {
            self.panel_states.request_form.request_focus();
        }
        self.update_language_reference_visibility(&action);
        self.state.apply_user_action(action);
    }

    fn apply_actions(&mut self, context: &Context, actions: Vec<Action>) {
        let pointed = actions.iter().any(|action| matches!(action, Action::Preview(Some(_))));
        let had_preview = self.state.preview.is_some();
        if had_preview && !pointed {
            self.state.apply_action(Action::Preview(None));
        }
        let any = !actions.is_empty();
        for action in actions {
            self.apply_action(action);
        }
        for request in std::mem::take(&mut self.state.requests) {
            match request {
                AppShellRequest::Copy(text) => context.copy_text(text),
                AppShellRequest::OpenPalette => self.focus_page_search(&[]),
                AppShellRequest::OpenRunUntilDialog => self.panel_states.run_until_dialog.open(),
                AppShellRequest::OpenExportDialog => self
                    .panel_states
                    .export_dialog
                    .open(&self.state, self.panel_states.lower_panes.visible_time_range()),
                AppShellRequest::Export(part) if part.subject().is_some() => {
                    run::on_demand::call(|| self.save_picture(&part, context.theme()));
                }
                AppShellRequest::Export(part) => match export::export_current_run(&self.state, &part) {
                    Ok(bytes) => self.save_file(&part.name, &bytes),
                    Err(refused) => self.state.toasts.show_message(refused),
                },
                AppShellRequest::SaveComparisonScreenshot => {
                    run::on_demand::call(|| self.save_picture_of_both_runs(context.theme()));
                }
                AppShellRequest::Save(name, bytes) => self.save_file(&name, &bytes),
                AppShellRequest::Fetch(name) => hosted::fetch_hosted_file(context, &name),
                AppShellRequest::HandIn { name, link } => hosted::submit_assignment(context, &name, &link),
                AppShellRequest::ApplyPreferences => self.apply_preferences(context),
                AppShellRequest::DeleteSavedStateBackup => {
                    if let Some(persister) = &mut self.persister {
                        persister.delete_backup();
                    }
                }
            }
        }
        // Repaint to show the changes, unless the user is just still hovering over a fault.
        let pointed_again = pointed && had_preview;
        if any && !pointed_again {
            context.request_repaint();
        }
    }

    /// Keeps a test that presses every button from filling the folder for downloads.
    pub fn discard_saved_files(&mut self) {
        self.discards_saved_files = true;
    }

    fn save_file(&mut self, name: &str, bytes: &[u8]) {
        if self.discards_saved_files {
            return;
        }
        let (Ok(message) | Err(message)) = files::save_user_file(name, bytes);
        self.state.toasts.show_message(message);
    }

    fn paint_window(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.state.record_browser_entry();
        self.panel_states.reset_view_if_new_run(self.state.run_navigation_index());
        self.panel_states
            .lower_panes
            .sync_time_range_with_url(&mut self.panel_states.comparison_lower_panes, &mut self.state);
        self.panel_states.is_card_docked = false;
        self.panel_states.scene.rect = None;
        self.panel_states.scene.cluster.rect = None;
        let width_class = WidthClass::from_width(ui.available_width());
        let size = ui.available_size();
        // Only a phone in landscape is this short and wide.
        let is_phone_landscape = is_short_landscape(size) && size.x > 1.9 * size.y;
        let touch =
            self.state.saved.preferences.touch || width_class == WidthClass::Phone || is_phone_landscape;
        theme::set_touch_mode(ui.ctx(), touch);
        self.state.wide = width_class == WidthClass::Wide;
        self.state.has_sheet = width_class == WidthClass::Phone || is_short_landscape(size);
        self.state.is_dark = ui.ctx().theme() == egui::Theme::Dark;
        let is_desk = !self.state.has_sheet && self.state.stage == WindowLayoutMode::AllPanels;
        let shows_run =
            self.state.history.is_none() && self.state.page.is_none() && !self.state.is_welcome_screen();
        let shows_editor = is_desk
            && shows_run
            && self.state.has_editor()
            && self.state.is_inspector_shown()
            && !self.state.is_debugging()
            && self.state.shown_scene().is_none();
        // A reference that was beside the editor would otherwise cover whatever has taken the editor's place.
        if std::mem::replace(&mut self.panel_states.was_editor_shown, shows_editor) && !shows_editor {
            self.panel_states.language_reference_opened_in_run = None;
        }
        if self.panel_states.language_reference_opened_in_run.is_some() && !shows_editor {
            self.language_reference_ui(ui);
            return self.overlays_ui(ui, 0.0, actions);
        }
        if self.state.shown_history_editor().is_some() {
            run::on_demand::call(|| self.history_editor_layout_ui(ui, actions));
            return self.overlays_ui(ui, 0.0, actions);
        }
        if let Some(open) = &self.state.history {
            let is_phone = width_class <= WidthClass::Narrow;
            self.panel_states.history_view.show(ui, open, is_phone, actions);
            return self.overlays_ui(ui, if is_phone { PHONE_BOTTOM_BAR_HEIGHT } else { 0.0 }, actions);
        }
        if let Some(part) = self.state.page {
            self.panel_states.home_page.show(
                ui,
                &self.state,
                part,
                width_class == WidthClass::Phone,
                actions,
            );
            return self.overlays_ui(ui, 0.0, actions);
        }
        self.panel_states.home_page.reset_search_and_scroll();
        if let Some((open, attempt)) = self.state.shown_problem() {
            let inputs =
                ProblemInputs { open, attempt, saved: &self.state.saved, quoted_run: &self.state.playback };
            run::on_demand::call(|| self.panel_states.problem_page.show(ui, inputs, actions));
            return self.overlays_ui(ui, 0.0, actions);
        }
        if self.panel_states.hides_spoilers {
            if self.state.shown_exercise().is_some() {
                return self.exercise_stage_ui(ui, actions);
            }
            let bar = self.reserve_time_bar(ui);
            self.central_stage_ui(ui, false, actions);
            self.time_bar_ui(ui, bar, actions);
            return;
        }
        if self.state.stage != WindowLayoutMode::AllPanels {
            self.embedded_or_presentation_ui(ui, actions);
            return self.overlays_ui(ui, presentation::BOTTOM_BAR_HEIGHT, actions);
        }
        let bottom_bar_height = match (self.state.is_welcome_screen(), width_class) {
            (true, _) => {
                self.welcome_ui(ui, width_class, actions);
                0.0
            }
            (false, _) if self.state.shown_exercise().is_some() => {
                self.exercise_layout_ui(ui, width_class == WidthClass::Phone, actions);
                0.0
            }
            (false, _) if self.state.is_debugging() => run::on_demand::call(|| {
                self.debugger_layout_ui(ui, width_class == WidthClass::Phone, actions)
            }),
            (false, _) if self.state.shown_scene().is_some() => self.scene_layout_ui(ui, actions),
            (false, _) if is_short_landscape(size) => {
                self.landscape_layout_ui(ui, actions);
                0.0
            }
            (false, WidthClass::Phone) => {
                self.phone_layout_ui(ui, actions);
                PHONE_BOTTOM_BAR_HEIGHT
            }
            (false, _) => self.desktop_layout_ui(ui, actions),
        };
        self.overlays_ui(ui, bottom_bar_height, actions);
    }

    /// Shows the overlays: modal pages, dialogs and toasts.
    fn overlays_ui(&mut self, ui: &mut Ui, bottom_bar_height: f32, actions: &mut Vec<Action>) {
        if let Some(preferences) =
            pages::show_current_modal_page(ui, &self.state, &mut self.panel_states.modal_pages, actions)
        {
            self.state.saved.preferences = preferences;
            self.state.requests.push(AppShellRequest::ApplyPreferences);
            ui.ctx().request_repaint();
        }
        self.panel_states.run_until_dialog.show(ui, &self.state, actions);
        if self.state.is_order_dialog_shown() {
            run::on_demand::call(|| self.panel_states.orders.show_dialog(ui, &self.state, actions));
        }
        self.panel_states.export_dialog.show(ui, &self.state, actions);
        self.panel_states.source_viewer.show(ui, &self.state.playback);
        self.panel_states.command_palette.show(ui, &self.state, actions);
        if let Some(at) = toasts::show_toasts(ui, &self.state, bottom_bar_height, actions) {
            self.state.toasts.dismiss(at);
        }
    }

    fn top_bar_ui(&mut self, ui: &mut Ui, is_phone: bool, actions: &mut Vec<Action>) {
        let height = if is_phone { PHONE_TOP_BAR_HEIGHT } else { spacing::TOP_BAR_HEIGHT };
        let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(12, 0));
        let state = &self.state;
        Panel::top("top").exact_size(height).frame(frame).show(ui, |ui| {
            if is_phone {
                top_bar::show_phone_bar(ui, state, actions);
            } else {
                top_bar::show_desktop_bar(ui, state, actions);
            }
        });
        let has_own_bar =
            !state.is_welcome_screen() && (is_phone || !top_bar::has_room_for_assignment(ui, state));
        if let Some(assignment) = state.assignment.as_ref().filter(|_| has_own_bar) {
            let frame = Frame::new().fill(theme::palette(ui).raised).inner_margin(Margin::symmetric(12, 0));
            Panel::top("assignment").exact_size(spacing::TOP_BAR_HEIGHT).frame(frame).show(ui, |ui| {
                assignment::show_assignment_bar(ui, state, assignment, actions);
            });
        }
        linked_work::show_bar(ui, state, actions);
    }

    fn welcome_ui(&mut self, ui: &mut Ui, width_class: WidthClass, actions: &mut Vec<Action>) {
        self.top_bar_ui(ui, width_class == WidthClass::Phone, actions);
        let ground = Frame::new().fill(theme::palette(ui).canvas);
        CentralPanel::default().frame(ground).show(ui, |ui| {
            let whole = ui.max_rect();
            let canvas_area = welcome::canvas_rect(whole);
            let Self { state, panel_states, .. } = self;
            panel_states.scene.lists.show_unmarked(ui, canvas_area, &mut panel_states.canvas, state, actions);
            welcome::show_welcome_screen(ui, &self.state, whole, actions);
        });
    }

    /// Shows the top bar, at most one column of text, the stage and the time bar. Returns the time bar's height.
    fn desktop_layout_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) -> f32 {
        self.top_bar_ui(ui, false, actions);
        let (is_open, has_editor) = (self.state.is_inspector_shown(), self.state.has_editor());
        let has_lesson = self.state.lesson.is_some() || self.state.visible_summary().is_some();
        let lesson_fits =
            !(is_open && has_editor) || ui.available_width() >= editor_column::LESSON_COLUMN_WIDTH_BREAKPOINT;
        let has_details = is_open && !has_editor;
        // A failure's story, and the search for one, go beside the picture that they refer to. The inspector goes beside the rules,
        // because they mark the rule that it shows. Two runs have no room for any panel.
        let goes_beside = self.is_result_open() || self.state.active_view_id() == RULES_TAB_ID;
        let wants_column = has_details && (self.state.beside.is_some() || !has_lesson && goes_beside);
        let width = match ui.available_width() {
            ..760.0 => 240.0,
            ..1_300.0 => spacing::TEXT_COLUMN_WIDTH,
            _ => WIDE_COLUMN_WIDTH,
        };
        let top = if ui.available_height() < 440.0 || wants_column && !has_lesson { 8 } else { 20 };
        let frame = theme::panel_frame(ui).inner_margin(Margin { left: 20, right: 16, top, bottom: 8 });
        let column = |panel: Panel| panel.exact_size(width).resizable(false).frame(frame);
        if has_lesson && lesson_fits && !self.is_story_beside_editor() {
            column(Panel::left("lesson")).show(ui, |ui| self.lesson_column_ui(ui, actions));
        }
        if wants_column {
            let panel = if has_lesson { Panel::right("details") } else { Panel::left("details") };
            column(panel).show(ui, |ui| self.side_panel_ui(ui, width, actions));
        }
        let is_column_free =
            !(has_lesson || wants_column || has_editor && is_open) && self.state.beside.is_none();
        if is_column_free && self.state.wide && self.state.unsolved_puzzle().is_some() {
            self.puzzle_column_ui(ui, actions);
        }
        let bar = if has_editor && is_open {
            self.editor_layout_ui(ui, has_lesson && !lesson_fits, actions)
        } else {
            if has_editor && !self.panel_states.is_card_docked {
                Self::collapsed_editor_ui(ui, actions);
            }
            let bar = self.reserve_time_bar(ui);
            self.central_stage_ui(ui, has_details && !wants_column, actions);
            bar
        };
        self.time_bar_ui(ui, bar, actions);
        bar.height()
    }

    fn puzzle_column_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        panel_states.is_card_docked = true;
        // The cluster must not move when a second fault needs another row of chips.
        panel_states.has_second_chip_row = true;
        let column = Panel::left("puzzle").exact_size(PUZZLE_COLUMN_WIDTH).resizable(false);
        column.frame(theme::panel_frame(ui).inner_margin(12)).show(ui, |ui| {
            puzzle::show_column(ui, state, &mut panel_states.card_request_form, actions);
        });
    }

    fn central_stage_ui(&mut self, ui: &mut Ui, has_details: bool, actions: &mut Vec<Action>) {
        let frame = theme::canvas_background_frame(ui);
        CentralPanel::default().frame(frame).show(ui, |ui| self.stage_ui(ui, has_details, actions));
    }

    /// Shows the open lesson or, failing that, the story of the link that opened the run.
    fn lesson_column_ui(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        if let Some(open) = &self.state.lesson {
            lesson::show_lesson_panel(ui, &self.state, open, actions);
        } else if let Some(summary) = self.state.visible_summary() {
            scrollable_tab_ui(ui, (SidePanelTab::Lesson, self.state.run_navigation_index()), |ui| {
                run_summary::show_run_summary_panel(ui, &self.state, summary, actions);
            });
        }
    }
}

impl App {
    /// Runs a frame and saves any changes to the app's state. During startup it also maintains a crash counter in storage, so
    /// that the next launch can tell whether this one crashed.
    fn run_frame_with_persistence(&mut self, ui: &mut Ui) {
        if let Some(persister) = &mut self.persister {
            persister.record_startup_attempt();
        }
        self.run_frame_catching_panics(ui, App::run_frame);
        if let Some(persister) = &mut self.persister {
            if persister.record_painted_frame() {
                // A visitor may leave between two frames. The page itself counts a crash that happens then.
                if cfg!(target_arch = "wasm32") {
                    persister.clear_startup_attempt();
                }
                ui.ctx().request_repaint();
            }
            persister.save_if_changed(&mut self.state);
            if persister.is_save_due(&self.state) {
                ui.ctx().request_repaint_after(Duration::from_millis(50));
            }
        }
    }

    /// Runs a frame. Panics cannot be caught in a browser, so there a panic ends the app and the web page reports it.
    #[cfg(target_arch = "wasm32")]
    fn run_frame_catching_panics(&mut self, ui: &mut Ui, frame: fn(&mut App, &mut Ui)) {
        frame(self, ui);
    }

    /// Runs a frame. If it panics, backs up the run and returns to the welcome screen. A second panic right after that ends the
    /// app.
    #[cfg(not(target_arch = "wasm32"))]
    fn run_frame_catching_panics(&mut self, ui: &mut Ui, frame: fn(&mut App, &mut Ui)) {
        use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
        let Err(panic) = catch_unwind(AssertUnwindSafe(|| frame(self, ui))) else { return };
        let Some(persister) = self.persister.as_mut() else { resume_unwind(panic) };
        if !persister.record_panic() {
            resume_unwind(panic);
        }
        let backup = persister.back_up_state_after_panic(&self.state.to_saved_state());
        let saved = std::mem::take(&mut self.state.saved).without_run(false);
        let message = panic_recovery_message(self.state.lab());
        self.state.replace_with_welcome_screen(saved);
        self.panel_states = PanelStates::default();
        self.state.offer_backup_recovery(&message, backup);
        ui.ctx().request_repaint();
    }
}

/// Returns the message shown after recovering from a panic in a run of `lab`. It blames a third-party lab as the likely cause,
/// and otherwise blames Potholes itself.
#[cfg(not(target_arch = "wasm32"))]
fn panic_recovery_message(lab: &dyn sim::Lab) -> String {
    let cause = if run::is_third_party_lab(lab) {
        format!("a bug, probably in the lab “{}”,", lab.about().id)
    } else {
        "a bug in Potholes".to_owned()
    };
    format!("This run triggered {cause} and had to be closed. A backup was saved, and your progress is safe")
}

impl eframe::App for App {
    fn ui(&mut self, ui: &mut Ui, _: &mut eframe::Frame) {
        self.run_frame_with_persistence(ui);
    }

    fn save(&mut self, _: &mut dyn eframe::Storage) {
        self.save_now();
    }

    fn auto_save_interval(&self) -> Duration {
        Duration::from_secs(5)
    }

    fn persist_egui_memory(&self) -> bool {
        false
    }

    fn clear_color(&self, visuals: &egui::Visuals) -> [f32; 4] {
        visuals.extreme_bg_color.to_normalized_gamma_f32()
    }
}

/// Runs `add_contents` in a child UI that is clipped to `rect` and takes no space in the parent's layout.
fn with_clipped_ui<R>(ui: &mut Ui, rect: Rect, id_salt: &str, add_contents: impl FnOnce(&mut Ui) -> R) -> R {
    let layout = Layout::top_down(Align::Min);
    let mut child = ui.new_child(UiBuilder::new().id_salt(id_salt).max_rect(rect).layout(layout));
    child.set_clip_rect(rect.intersect(ui.clip_rect()));
    add_contents(&mut child)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_layout_follows_the_width_in_text() {
        for (width, room) in [
            (1280.0, WidthClass::Wide),
            (1024.0, WidthClass::Medium),
            (800.0, WidthClass::Narrow),
            (390.0, WidthClass::Phone),
            (1280.0 / 3.0, WidthClass::Phone),
        ] {
            assert_eq!(WidthClass::from_width(width), room, "{width}");
        }
    }

    #[test]
    fn the_app_recovers_from_one_panic_but_not_from_two_in_a_row() {
        use std::panic::{AssertUnwindSafe, catch_unwind};
        let context = Context::default();
        theme::install_theme(&context);
        let mut state = State::at_welcome_screen(saved_state::SavedState::default());
        state.apply_action(Action::OpenLab("2pc"));
        let run = state.playback.run().clone();
        let (keeper, _) = StatePersister::open(Box::<persistence::tests::Shelf>::default(), None, false);
        let mut app = App { persister: Some(keeper), ..App::from_state(state) };
        let paint = |app: &mut App, frame: fn(&mut App, &mut Ui)| {
            let output =
                context.run_ui(egui::RawInput::default(), |ui| app.run_frame_catching_panics(ui, frame));
            output.drop_without_applying_deltas();
        };
        paint(&mut app, |_, _| panic!("on purpose"));
        assert!(app.state.is_welcome_screen());
        assert_eq!(
            app.state.toasts.visible_toasts().last().map(|toast| toast.text.as_str()),
            Some(panic_recovery_message(run.lab()).as_str())
        );
        paint(&mut app, App::run_frame);
        app.state.apply_action(Action::Backup(actions::AppStateBackupAction::OpenBackedUpRun));
        assert_eq!(app.state.playback.run(), &run);
        let again = catch_unwind(AssertUnwindSafe(|| paint(&mut app, |_, _| panic!("on purpose"))));
        assert!(again.is_err());
    }
}
