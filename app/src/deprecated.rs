//! The released names of public items that have since been renamed, and released methods that the window no longer calls.
//! Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

pub(crate) mod drawing_names;
pub(crate) mod state_names;

macro_rules! aliases {
    (action) => { sim::renamed! {
        use Action => UiAction;
        use FIGURES => CHARTS_TAB_ID;
        use Page => AppPage;
        use Stage => WindowLayoutMode;
        use Tab => SidePanelTab;
        use Aside => AppStateBackupAction;
        use Beside => ComparisonAction;
        use Change => ComparisonVariation;
        use Edit => RunEdit;
        use Export => ExportRequest;
        use FigureForm => CustomFigureForm;
        use Figures => FiguresAction;
        use Futures => WhatIfAnalysisAction;
        use History => ImportedHistoryAction;
        use Lecture => LectureAction;
        use Lesson => LessonAction;
        use Models => ConsistencyMapAction;
        use Search => ViolationSearchAction;
        use Tale => RunSummaryAction;
    } };
    (action::layout) => { sim::renamed! {
        impl WindowLayoutMode { Desk => AllPanels; Embed => Embedded; Present => Presentation; }
        impl AppPage {
            FieldGuide => UserViolationList;
            Words => Glossary;
            Models => ConsistencyModels;
            Gallery => FailureGallery;
            Assignment => CreateAssignment;
            Task => AssignmentInstructions;
            HandIn => SubmitAssignment;
        }
        impl SidePanelTab {
            Logs => LabSpecificViews;
            Time => Timeline;
            Client => ClientRequests;
            Break => ViolationSearch;
            Code => CodeEditor;
            Beside => Comparison;
        }
    } };
    (action::panel_actions) => { sim::renamed! {
        impl LectureAction { Next => PlayToNextPausePoint; Back => GoToPreviousPausePoint; }
        impl LessonAction {
            Answer => SubmitAnswer;
            Next => NextStep;
            Back => PreviousStep;
            TakeMeBack => RestartStep;
            DoIt => PerformStepAutomatically;
            Leave => CloseLesson;
        }
        impl FigureChoice { First => LabDefault; Free => CustomFigure; }
        impl ComparisonAction { Picture => SavePicture; Stop => EndComparison; }
        impl RunSummaryAction { Write => EditCaption; Try => RewindBeforeFailureCause; }
        impl ViolationSearchAction {
            Begin => StartSearch;
            Show => OpenFoundRun;
            Play => PlayFoundRun;
            Stop => StopSearch;
        }
        impl WhatIfAnalysisAction { Back => ReturnToOriginalRun; Stop => StopFailureForecast; }
        impl AppStateBackupAction { Save => SaveToFile; Open => OpenBackedUpRun; }
        impl FiguresAction { Cancel => CancelComputation; }
    } };
    (action::selection) => { sim::renamed! {
        impl Selection {
            fn has(&self, actor: ActorId) -> bool => contains_actor;
            fn toggled(&self, actor: ActorId) -> Selection => with_actor_toggled;
        }
    } };
    (background) => { sim::renamed! {
        use Figures => BackgroundFigureComputation;
        use Futures => BackgroundFailureForecast;
        use Search => BackgroundFailureSearch;
        use Status => FailureSearchStatus;
    } };
    (background::figures) => { sim::renamed! {
        impl BackgroundFigureComputation {
            fn making(&self) -> &FigureComputation => computation;
            fn finish(&mut self, on_progress: impl FnMut(&FigureComputation) -> bool) => run_to_completion;
        }
    } };
    (background::forecast) => { sim::renamed! {
        impl BackgroundFailureForecast {
            fn fate(&self) -> &FailureForecaster => forecaster;
            fn is_working(&self) -> bool => is_running;
        }
    } };
    (background::search) => { sim::renamed! {
        impl BackgroundFailureSearch { fn look(&mut self) -> FailureSearchStatus => poll_status; }
    } };
    (below_canvas) => { sim::renamed! {
        struct Lower => WidgetsBelowCanvas;
        fn strip_height(state: &State) -> f32 => preferred_lab_view_height;
        fn time_height(state: &State) -> f32 => preferred_timeline_height;
        fn time_height_of(playback: &Playback) -> f32 => timeline_height_for;
        fn strip_ui(ui: &mut Ui, lower: &mut WidgetsBelowCanvas, state: &State, is_timeline_visible: bool, actions: &mut Vec<UiAction>) => lab_view_ui;
        fn timeline_of(ui: &mut Ui, lower: &mut WidgetsBelowCanvas, state: &State, playback: &Playback, actions: &mut Vec<UiAction>) => playback_timeline_ui;
        impl WidgetsBelowCanvas {
            fn look_afresh(&mut self) => reset_timeline;
            fn seen(&self) -> Option<(Time, Time)> => visible_time_range;
        }
    } };
    (causal_filter) => { sim::renamed! {
        use Light => CausalVisibility;
        use Lens => CausalFilter;
        impl CausalVisibility {
            Full => Normal;
            Dim => Dimmed;
            Begun => OnlyStartKnownToObserver;
            Out => Hidden;
        }
        impl CausalFilter<'_> {
            fn event(&self, event: EventId) -> CausalVisibility => event_visibility;
            fn arrow(&self, arrow: &MessageArrow) -> CausalVisibility => message_visibility;
            fn operation(&self, operation: &OperationRecord) -> CausalVisibility => operation_visibility;
            fn veil(&self, actor: ActorId) -> Option<(Option<Time>, Option<Time>)> => dimmed_lane_interval;
            fn is_veiled(&self, actor: ActorId, at: Time) -> bool => is_dimmed_at;
            fn middle(&self) -> Option<(ActorId, Time)> => focused_event_actor_and_time;
        }
    } };
    (cli) => { sim::renamed! {
        const HELD: u8 => EXIT_OK;
        const VIOLATION: u8 => EXIT_VIOLATION;
        const BAD: u8 => EXIT_INVALID_REQUEST;
        const OPEN: u8 => EXIT_INCONCLUSIVE;
        use Surroundings => CliEnvironment;
        fn main_with(args: impl IntoIterator<Item = OsString>, environment: &mut CliEnvironment<'_>) -> u8 => run_with_environment;
        use Opens => LaunchTarget;
    } };
    (command) => { sim::renamed! {
        use Topic => CommandCategory;
        struct Entry => CommandInfo;
        fn key_name(context: &Context, shortcut: &KeyboardShortcut) -> String => format_shortcut;
        struct Pressed => PressedShortcuts;
        fn pressed(context: &Context, letter_shortcuts_enabled: bool) -> PressedShortcuts => take_pressed_shortcuts;
        impl CommandCategory {
            Time => Playback;
            Run => RunActions;
            const fn name(self) -> &'static str => display_name;
        }
        impl Command {
            PlayBack => PlayBackwards;
            Step => StepForward;
            PreviousEvent => PreviousKeyEvent;
            NextEvent => NextKeyEvent;
            ToStart => GoToStart;
            ToEnd => GoToEnd;
            Slower => PlaySlower;
            Faster => PlayFaster;
            Crash => CrashNode;
            CutOff => PartitionNodes;
            Slow => SlowDownNode;
            Clock => InjectClockFault;
            Disk => InjectDiskFault;
            Heal => HealAllFaults;
            Tell => AddCaption;
            Commands => ShowCommandList;
            Parameters => ShowLabSettings;
            BreakIt => SearchForViolation;
            Program => EditProgram;
            Beside => CompareSideBySide;
            Client => SendRequest;
            Palette => OpenCommandPalette;
            Home => GoHome;
            Lessons => BrowseLessons;
            Labs => BrowseLabs;
            FieldGuide => ShowCausedFailures;
            Figures => ShowFigures;
            Models => ShowConsistencyModels;
            Gallery => ShowFailureGallery;
            Assignment => CreateAssignment;
            Present => StartPresentation;
            NextStrip => NextLabView;
            Knowledge => ToggleNodePointOfView;
            Words => ShowGlossary;
            Inspector => ToggleInspector;
            Theme => ToggleTheme;
            Settings => ShowPreferences;
            First => ShowWelcomeScreen;
            fn named(id: &str) -> Option<Command> => from_id;
            fn key(self, context: &Context) -> String => shortcut_label;
            fn tip(self, context: &Context) -> String => tooltip_with_shortcut;
            const fn needs_somebody(self) -> bool => needs_selected_actor;
        }
    } };
    (crate) => { sim::renamed! {
        use amount => number_format;
        use dropped => dropped_files;
        use fetched => server_requests;
        use kept => persistence;
        use lens => causal_filter;
        use lower => below_canvas;
        use paint => chart_painter;
        use picture => screenshot;
        use words => text_format;
        #[cfg(not(target_arch = "wasm32"))] use written => lesson_files;
        use current_link => crash_recovery_link;
    } };
    (dropped_files) => { sim::renamed! {
        struct Dropped => DroppedFileContents;
        #[cfg(not(target_arch = "wasm32"))] fn taken(context: &Context) -> Vec<DroppedFileContents> => take_dropped_files;
    } };
    (export) => { sim::renamed! {
        fn title(run: &Run) -> String => title_for_export;
        fn bytes(source: &ExportSource<'_>, part: &ExportSelection, format: ExportFormat, theme: Theme) -> Result<Vec<u8>, String> => render_export;
        fn of_state(state: &State, export: &ExportRequest) -> Result<Vec<u8>, String> => export_current_run;
    } };
    (files) => { sim::renamed! {
        struct Here => PlatformCapabilities;
        use folder => download_folder;
        use here => platform_capabilities;
        use save => save_user_file;
    } };
    (icons) => { sim::renamed! {
        fn paint(painter: &Painter, icon: Icon, centre: Pos2, size: f32, colour: Color32) => paint_icon;
        fn paint_on(painter: &Painter, icon: Icon, centre: Pos2, size: f32, colour: Color32, background: Color32) => paint_icon_on_background;
        fn show(ui: &mut Ui, icon: Icon, size: f32, colour: Color32) -> Response => show_icon;
        impl Icon {
            Crown => LeaderCrown;
            CrownHollow => StaleLeaderCrown;
            Step => StepForward;
            Holds => GuaranteeHolds;
            Broken => GuaranteeViolated;
            Open => GuaranteeUndecided;
        }
    } };
    (lesson_files) => { sim::renamed! {
        const LOOK_EVERY: f64 => POLL_INTERVAL_SECONDS;
        fn files(path: &Path) -> Result<Vec<(String, String)>, String> => read_lesson_texts_by_name;
        fn read(path: &Path) -> Result<Option<UserLessonContent>, String> => load_lesson_content;
        struct Watched => FileWatcher;
        impl FileWatcher {
            fn look(&mut self, now_seconds: f64) -> Option<Result<UserLessonContent, String>> => reload_if_changed;
        }
    } };
    (number_format) => { sim::renamed! {
        fn amount(value: f64) -> String => format_number;
        fn grouped(number: i64) -> String => format_grouped_digits;
        fn with_unit(value: f64, unit: &str) -> String => format_with_unit;
    } };
    (panels) => { sim::renamed! {
        use beside => comparison;
        use break_it => violation_search;
        use first => welcome;
        use futures => failure_forecast;
        use hand_in => submission;
        use lists => shopping_lists;
        use models => consistency_models;
        use palette => command_palette;
        use tale => run_summary;
        use top => top_bar;
    } };
    (panels::assignment) => { sim::renamed! {
        fn line_ui(ui: &mut Ui, state: &State, active_assignment: &ActiveAssignment, actions: &mut Vec<UiAction>) => show_assignment_bar;
        struct Page => AssignmentForm;
    } };
    (panels::branches) => { sim::renamed! { struct Branches => BranchMenu; } };
    (panels::chips) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, branch_menu: &mut BranchMenu, actions: &mut Vec<UiAction>) => show_status_chip_row;
    } };
    (panels::client) => { sim::renamed! {
        struct Client => ClientRequestForm;
        impl ClientRequestForm { fn focus(&mut self) => request_focus; }
    } };
    (panels::code) => { sim::renamed! { struct Code => ProgramPanel; } };
    (panels::command_palette) => { sim::renamed! {
        struct Finder => CommandSearch;
        struct Palette => CommandPalette;
        impl CommandSearch {
            fn ask(&mut self, query: &str) => start_search;
            fn is_idle(&self) -> bool => is_query_blank;
            fn field_ui(&mut self, ui: &mut Ui, state: &State, hint: &str) => show_field;
            fn list_ui(&mut self, ui: &mut Ui, actions: &mut Vec<UiAction>) -> bool => pick_from_results;
            fn focus(&mut self, typed_events: &[Event]) => focus_with_early_input;
        }
    } };
    (panels::commands) => { sim::renamed! { struct Commands => CommandListPanel; } };
    (panels::comparison) => { sim::renamed! {
        struct Panel => ComparisonPanel;
        fn head_ui(ui: &mut Ui, run_name: &str, playback: &Playback) => show_run_header;
    } };
    (panels::consistency_models) => { sim::renamed! {
        const WIDEST: f32 => MAX_PAGE_WIDTH;
        struct Page => ConsistencyModelsPage;
        fn evidence_ui(ui: &mut Ui, evidence: &check::check::Counterexample) => show_counterexample_text;
    } };
    (panels::export) => { sim::renamed! { struct Export => ExportDialog; } };
    (panels::failure_forecast) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_failure_inevitability_analysis;
    } };
    (panels::figures) => { sim::renamed! {
        const WIDEST: f32 => MAX_PAGE_WIDTH;
        struct Page => FiguresPage;
    } };
    (panels::history) => { sim::renamed! { struct View => HistoryViewer; } };
    (panels::home) => { sim::renamed! {
        struct Home => HomePage;
        impl HomePage {
            fn search(&mut self, typed_events: &[Event]) => focus_search;
            fn leave(&mut self) => reset_search_and_scroll;
        }
    } };
    (panels::inspector) => { sim::renamed! {
        fn cluster_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_cluster_table;
        fn within<R>(ui: &mut Ui, rect: Rect, id_salt: &str, add_contents: impl FnOnce(&mut Ui) -> R) -> R => show_clipped_in;
    } };
    (panels::lecture) => { sim::renamed! {
        fn height(ui: &Ui, state: &State) -> f32 => caption_bar_height;
        fn show(ui: &mut Ui, state: &State) => show_caption_bar;
    } };
    (panels::lesson) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, active_lesson: &ActiveLesson, actions: &mut Vec<UiAction>) => show_lesson_panel;
        fn sheet_ui(ui: &mut Ui, state: &State, active_lesson: &ActiveLesson, actions: &mut Vec<UiAction>) => show_lesson_in_bottom_sheet;
        fn wanted_height(ui: &Ui, active_lesson: &ActiveLesson) -> Option<f32> => needed_bottom_sheet_height;
        fn place_ui(ui: &mut Ui, active_lesson: &ActiveLesson) => show_title_and_step;
    } };
    (panels::pages) => { sim::renamed! {
        struct Pages => ModalPages;
        fn show(ui: &mut Ui, state: &State, pages: &mut ModalPages, actions: &mut Vec<UiAction>) -> Option<Preferences> => show_current_modal_page;
    } };
    (panels::run_summary) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, story: &RunSummaryState, actions: &mut Vec<UiAction>) => show_run_summary_panel;
        fn line_ui(ui: &mut Ui, story: &RunSummaryState) => show_summary_headline;
    } };
    (panels::run_until) => { sim::renamed! { struct RunUntil => RunUntilDialog; } };
    (panels::settings) => { sim::renamed! {
        struct Settings => SettingsPanel;
        fn turned(state: &State, pothole_setting: &str) -> Option<RunEdit> => edit_to_toggle_pothole;
    } };
    (panels::shopping_lists) => { sim::renamed! {
        fn picture_rect(area: Rect) -> Rect => capped_drawing_area;
        fn canvas_rect(area: Rect) -> Rect => area_left_of_shopping_lists;
        fn show(ui: &mut Ui, lists: &[ShoppingList], area: Rect, locate_actor: impl Fn(ActorId) -> Option<(Pos2, f32)>) => show_shopping_lists;
    } };
    (panels::submission) => { sim::renamed! {
        fn task_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_assignment_task;
        struct HandIn => SubmissionPage;
    } };
    (panels::toasts) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, bottom_inset: f32, actions: &mut Vec<UiAction>) -> Option<usize> => show_toasts;
    } };
    (panels::top_bar) => { sim::renamed! {
        const LINE_WIDTH: f32 => MIN_TOP_BAR_WIDTH;
        fn show(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_desktop_bar;
        fn phone_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_phone_bar;
        fn low_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_landscape_phone_bar;
        fn menu_ui(button: &Response, actions: &mut Vec<UiAction>) => attach_main_menu_popup;
        fn logo_ui(ui: &mut Ui, shows_app_name: bool, actions: &mut Vec<UiAction>) => show_logo;
        fn controls_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_playback_controls;
        fn icon_of(ui: &mut Ui, key: Key) -> Response => command_icon_button;
        fn clock_ui(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_clock;
        fn verdict_lamp(ui: &mut Ui, state: &State, is_wide: bool, actions: &mut Vec<UiAction>) => show_verdict_badge;
    } };
    (panels::verdict) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_verdict_panel;
        fn summary_ui(ui: &mut Ui, state: &State) => show_verdict_summary;
        fn promise_row(ui: &mut Ui, status: &GuaranteeStatus) -> Response => show_guarantee_status_row;
        fn told(status: &GuaranteeStatus) -> Option<String> => describe_guarantee_status;
        fn operation_ui(ui: &mut Ui, state: &State, id: OperationId, actions: &mut Vec<UiAction>) => show_operation_details;
    } };
    (panels::violation_search) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) => show_violation_search_panel;
    } };
    (panels::welcome) => { sim::renamed! {
        fn show(ui: &mut Ui, state: &State, area: Rect, actions: &mut Vec<UiAction>) => show_welcome_screen;
    } };
    (persistence) => { sim::renamed! {
        struct Keeper => StatePersister;
        struct Begin => StartupState;
        const STOPPED: &str => CRASH_RECOVERY_MESSAGE;
        impl StatePersister {
            fn dare(&mut self) => record_startup_attempt;
            fn rest(&mut self) => clear_startup_attempt;
            fn painted(&mut self) -> bool => record_painted_frame;
            fn goes_on(&mut self) -> bool => record_panic;
            fn set_aside(&mut self, saved: &SavedState) -> String => back_up_state_after_panic;
            fn forget_aside(&mut self) => delete_backup;
            fn keep_changes(&mut self, state: &mut State) => save_if_changed;
            fn keep(&mut self, state: &mut State) => save;
        }
    } };
    (screenshot) => { sim::renamed! {
        const FIRST_MOMENT: Time => WELCOME_SCREENSHOT_SIMULATED_TIME;
        fn window(state: State, shot: ScreenshotOptions) -> ColorImage => render_window;
        use FRAMES => SCREENSHOT_SETTLE_FRAMES;
    } };
    (server_requests) => { sim::renamed! {
        use Arrived => ServerResponse;
        fn taken() -> Vec<ServerResponse> => take_fetch_results;
        use fetch => fetch_hosted_file;
        use hand_in => submit_assignment;
    } };
    (shell) => { sim::renamed! {
        use Room => WidthClass;
        use FRAMES => SCREENSHOT_SETTLE_FRAMES;
        impl WidthClass { Desk => Medium; fn of(width: f32) -> WidthClass => from_width; }
        impl App {
            #[cfg(not(target_arch = "wasm32"))] fn open_written(&mut self, content: UserLessonContent, path: std::path::PathBuf) => open_lesson_and_watch_file;
            fn on(state: State) -> App => from_state;
            fn link(&self) -> String => link_to_current_run;
            fn frame(&mut self, ui: &mut Ui) => run_frame;
        }
    } };
    (shell::screenshot) => { sim::renamed! {
        impl App { fn picture(state: State, shot: ScreenshotOptions) -> ColorImage => render_screenshot; }
    } };
    (text_format) => { sim::renamed! {
        fn capital(text: &str) -> String => capitalize_first;
        fn counted(count: u64, noun: &str) -> String => format_count_with_noun;
        fn rounded(text: &str) -> String => truncate_numbers_to_three_decimals;
        fn shortened(text: &str, max_chars: usize) -> String => truncate_with_ellipsis;
    } };
    (theme) => { sim::renamed! {
        fn apply(context: &Context) => install_theme;
        fn prefer(context: &Context, preference: ThemePreference) => set_theme_preference;
        fn next_preference(preference: ThemePreference, system_is_dark: bool) -> ThemePreference => next_theme_preference;
        const fn preference_name(preference: ThemePreference) -> &'static str => theme_preference_name;
        fn set_touch(context: &Context, touch: bool) => set_touch_mode;
        fn is_touch(ui: &Ui) -> bool => is_touch_mode;
        fn system_is_still() -> bool => system_prefers_reduced_motion;
        fn reduced_motion(ui: &Ui) -> bool => is_motion_reduced;
        fn hairline(ui: &Ui) -> Stroke => divider_stroke;
        fn focus_ring(ui: &Ui) -> Stroke => focus_ring_stroke;
        fn top_line_frame(ui: &Ui) -> Frame => top_bar_frame;
        fn square(ui: &Ui) -> Vec2 => square_control_size;
        use space => spacing;
        use Role => NodeRole;
        use mix => blend_colours;
        use NAME => SUBTITLE_STYLE_NAME;
        use SECONDARY => SECONDARY_STYLE_NAME;
        use SENTENCE => HEADLINE_STYLE_NAME;
        use Size => TextSize;
        use Weight => FontWeight;
        use heading => heading_text;
        use lead_in => accent_text;
        use name => subtitle_text;
        use overline => uppercase_label_text;
        use secondary => secondary_text;
        use sentence => headline_text;
        use soft => muted_text;
        use text => body_text;
        use title => title_text;
        use value => mono_text;
        use values => mono_font;
        use values_medium => mono_medium_font;
        use values_to_fit => mono_font_sized;
        use words => text_font;
        use words_to_fit => text_font_sized;
        fn canvas_frame(ui: &Ui) -> Frame => canvas_background_frame;
    } };
    (theme::palette) => { sim::renamed! {
        impl Verdict { Broken => Violated; Open => Undecided; NotPromised => NotGuaranteed; }
        impl Palette {
            const fn of(is_dark: bool) -> &'static Self => for_theme;
            const fn role(&self, role: NodeRole) -> Color32 => role_colour;
            const fn role_fill(&self, role: NodeRole) -> Color32 => role_fill_colour;
            const fn verdict(&self, verdict: Verdict) -> Color32 => verdict_colour;
            const fn verdict_ground(&self, verdict: Verdict) -> Color32 => verdict_background;
            const fn term(&self, number: u64) -> Color32 => term_fill_colour;
            const fn term_line(&self, number: u64) -> Color32 => term_outline_colour;
            const fn series(&self, index: usize) -> Color32 => series_colour;
            const fn hovered(&self, resting_colour: Color32) -> Color32 => hovered_colour;
            const fn pressed(&self, resting_colour: Color32) -> Color32 => pressed_colour;
            const fn pale(&self, colour: Color32) -> Color32 => faded_colour;
            const fn rail_past(&self) -> Color32 => scrubber_elapsed_colour;
            const fn backdrop(&self) -> Color32 => modal_backdrop;
        }
    } };
    (theme::spacing) => { sim::renamed! {
        const TIGHT: f32 => TIGHT_GAP;
        const GAP: f32 => STANDARD_GAP;
        const WIDE: f32 => WIDE_GAP;
        const PART: f32 => SECTION_GAP;
        const TOP_LINE: f32 => TOP_BAR_HEIGHT;
        const ROW: f32 => ROW_HEIGHT;
        const CONTROL: f32 => CONTROL_HEIGHT;
        const TOUCH: f32 => TOUCH_CONTROL_HEIGHT;
        const CONTROL_LARGE: f32 => LARGE_CONTROL_HEIGHT;
        const CONTROL_RADIUS: u8 => CONTROL_CORNER_RADIUS;
        const CARD_RADIUS: u8 => CARD_CORNER_RADIUS;
        const HAIRLINE: f32 => HAIRLINE_WIDTH;
        const LINE: f32 => LINE_WIDTH;
        const RING: f32 => HIGHLIGHT_RING_STROKE_WIDTH;
        const RING_LARGE: f32 => LARGE_ROLE_RING_STROKE_WIDTH;
        const ICON_SMALL: f32 => SMALL_ICON_SIZE;
        const ICON: f32 => ICON_SIZE;
        const ICON_LARGE: f32 => LARGE_ICON_SIZE;
        const TEXT_WIDTH: f32 => TEXT_COLUMN_WIDTH;
        const CODE_WIDTH: f32 => MIN_EDITOR_WIDTH;
    } };
    (theme::type_scale) => { sim::renamed! { impl TextSize { Text => Body; Name => Subtitle; Sentence => Headline; } } };
    (state $($path:tt)*) => { crate::deprecated::state_names::aliases!(state $($path)*); };
    ($($path:tt)*) => { crate::deprecated::drawing_names::aliases!($($path)*); };
}

pub(crate) use aliases;
