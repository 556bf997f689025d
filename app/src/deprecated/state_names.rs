//! The released names of renamed items in `state`.

macro_rules! aliases {
    (state) => { sim::renamed! {
        use Request => AppShellRequest;
        use aside => backup;
        use beside => comparison;
        use find => palette_search;
        use futures => alternative_runs;
        use judged => history_check;
        use left => run_navigation;
        use linked => link_params;
        use lists => shopping_lists;
        use mistakes => pothole_demos;
        use models => consistency_models;
        use own => user_lessons;
        use pace => playback_speed;
        use store => saved_state;
        use strips => view_tabs;
        use tale => run_summary;
        use current_link => crash_recovery_link;
        impl AppShellRequest {
            OpenRunUntil => OpenRunUntilDialog;
            OpenExport => OpenExportDialog;
            PictureOfBoth => SaveComparisonScreenshot;
            DeleteAside => DeleteSavedStateBackup;
        }
        impl State {
            fn is_first(&self) -> bool => is_welcome_screen;
            fn inspector_shown(&self) -> bool => is_inspector_shown;
        }
    } };
    (state::alerts) => { sim::renamed! {
        impl State { fn pause_at_a_break(&mut self, since_event: EventId) => pause_at_violation; }
    } };
    (state::alternative_runs) => { sim::renamed! {
        struct Futures => AlternativeRunsState;
        impl State {
            fn futures(&self) -> Option<&background::BackgroundFailureForecast> => failure_forecast;
            fn futures_are_of_this_run(&self) -> bool => forecast_matches_current_run;
            fn compared(&self) -> Option<(&str, Option<&TraceDivergence>)> => branch_comparison_status;
            fn notches(&self) -> Vec<(Time, String)> => analysis_timeline_markers;
        }
    } };
    (state::apply) => { sim::renamed! {
        impl State {
            fn apply(&mut self, action: UiAction) => apply_action;
            fn whole_link(&self, link: &str) -> String => full_url_for_link;
        }
    } };
    (state::assignment) => { sim::renamed! {
        struct Open => ActiveAssignment;
        fn words(assignment: &Assignment) -> String => assignment_link_params;
        impl ActiveAssignment {
            fn asked(&self) -> &Assignment => definition;
            fn is_done(&self) -> bool => is_passed;
            fn missing(&self) -> &[String] => unmet_requirements;
            fn words(&self) -> String => link_params;
        }
        impl State { fn assignment_link(&self) -> String => submission_link; }
    } };
    (state::backup) => { sim::renamed! {
        impl State { fn offer_aside(&mut self, message: &str, backup_json: String) => offer_backup_recovery; }
    } };
    (state::code) => { sim::renamed! {
        impl State {
            fn code(&self) -> Option<&str> => program_text;
            fn own_code(&self) -> Option<&'static str> => built_in_program_source;
            fn stopped_by_mistake(&self) -> Option<ProgramError> => program_error;
        }
    } };
    (state::comparison) => { sim::renamed! {
        struct Difference => FirstDifferenceBetweenRuns;
        struct Beside => SideBySideComparison;
        fn derived(run: &Run, variation: &ComparisonVariation) -> Result<(Run, usize), String> => derive_compared_run;
        fn name(variation: &ComparisonVariation, variant_lab: &'static dyn Lab) -> String => compared_run_title;
        impl SideBySideComparison {
            fn change(&self) -> &ComparisonVariation => difference_from_original;
            fn other(&self) -> &Playback => compared_run_playback;
            fn left_out(&self) -> usize => unsupported_command_count;
            fn inside(&self) -> Option<&FirstDifferenceBetweenRuns> => first_trace_difference;
            fn seen(&self) -> Option<&FirstDifferenceBetweenRuns> => first_client_difference;
        }
    } };
    (state::condition) => { sim::renamed! {
        const EXAMPLES: &[&str] => EXAMPLE_CONDITIONS;
        struct Condition => RunUntilCondition;
        fn read(text: &str, run: &Run) -> Result<RunUntilCondition, String> => parse_condition;
        impl RunUntilCondition { fn since(self, event: EventId) -> RunUntilCondition => starting_at_event; }
    } };
    (state::consistency_models) => { sim::renamed! {
        struct Models => ConsistencyModelsPage;
        impl State {
            fn model_map(&self) -> Option<&ModelStatusMap> => model_status_map;
            fn models_share(&self) -> f32 => model_check_progress;
            fn models_scope(&self) -> OperationGranularity => displayed_history_kind;
            fn model_chosen(&self) -> Option<&ConsistencyModelWithStatus> => selected_model_entry;
            fn model_proof(&self) -> Vec<OperationId> => selected_model_counterexample;
        }
    } };
    (state::faults) => { sim::renamed! {
        const SLOW: u32 => DEFAULT_SLOWDOWN_FACTOR;
        const CLOCK_STEP: sim::Span => DEFAULT_CLOCK_JUMP;
        const CLOCK_DRIFT: i64 => DEFAULT_CLOCK_DRIFT_PPB;
        const NOBODY: &str => FAULT_NEEDS_SELECTION_MESSAGE;
        fn who(actor: ActorId) -> ActorSelector => actor_selector;
        fn of_key(key: Key, selection: &Selection, view: &ClusterView, lab: &dyn Lab) -> Result<Vec<Command>, String> => commands_for_fault_key;
        fn one(key: Key, actor: &ActorView, lab: &dyn Lab) -> Option<Command> => toggle_fault_command;
        fn label(key: Key, actor: &ActorView) -> &'static str => fault_button_label;
        fn cut_off(actors: &[ActorId], view: &ClusterView) -> Command => toggle_partition_command;
        fn cut_link(from: ActorId, to: ActorId) -> Command => partition_link_command;
        struct Choice => FaultMenuItem;
        fn clock_choices(actor: ActorId) -> Vec<FaultMenuItem> => clock_fault_menu;
        fn disk_choices(actor: ActorId) -> Vec<FaultMenuItem> => disk_fault_menu;
        fn more_choices(actor: ActorId, lab: &dyn Lab) -> Vec<FaultMenuItem> => advanced_actor_fault_menu;
        fn link_choices(from: ActorId, to: ActorId) -> Vec<FaultMenuItem> => link_fault_menu;
        fn selector(flight: &InFlightMessageView) -> sim::command::MessageSelector => message_selector;
        fn message_choices(flight: &InFlightMessageView, lab: &dyn Lab) -> Vec<FaultMenuItem> => message_fault_menu;
    } };
    (state::figures) => { sim::renamed! {
        const RUNS: [u64; 4] => CUSTOM_FIGURE_RUN_COUNT_OPTIONS;
        const SUMMARIES: [Statistic; 2] => PLOTTED_STATISTICS;
        struct Computed => FigureResult;
        struct Figures => FiguresPageState;
        fn offered(figure: &Figure) -> Vec<u64> => run_count_options;
        impl FigureResult {
            fn share(&self) -> f32 => progress_fraction;
            fn is_working(&self) -> bool => is_computing;
            fn runs(&self) -> u64 => run_count;
        }
        impl FiguresPageState {
            fn choice(&self, lab: &dyn Lab) -> FigureChoice => displayed_figure;
            fn form(&self, run: &Run) -> CustomFigureForm => custom_figure_form;
            fn computed(&self, lab: &dyn Lab) -> Option<&FigureResult> => selected_result;
            fn finish(&mut self) => finish_all_computations;
            fn advance(&mut self, is_page_open: bool) -> bool => poll_computations;
        }
    } };
    (state::frame) => { sim::renamed! {
        impl State { fn stand(&mut self) => pause_playback; fn at_end(&self) -> bool => is_playback_at_end; }
    } };
    (state::gallery) => { sim::renamed! {
        struct Failure => GalleryEntry;
        use Outcome => FailureSymptom;
        fn all() -> impl Iterator<Item = GalleryEntry> => all_gallery_failures;
        impl GalleryEntry {
            fn run(&self) -> Result<Run, String> => parse_run;
            fn link(&self) -> Option<String> => autoplay_link;
        }
    } };
    (state::headline) => { sim::renamed! {
        struct Headline => VerdictHeadline;
        use About => HeadlineSubject;
        fn broken_invariants(playback: &Playback) -> Vec<(&'static Invariant, EventId, Time)> => violated_invariants_excluding_guarantees;
        impl HeadlineSubject { History => HistoryCheck; Service => Unavailability; Promises => NoViolation; }
        impl VerdictHeadline {
            fn least(&self) -> &str => status_badge_text;
            fn of(playback: &Playback) -> Self => for_playback;
        }
        impl State {
            fn headline(&self) -> VerdictHeadline => verdict_headline;
            fn headline_shown(&self) -> bool => is_headline_shown;
        }
    } };
    (state::highlight) => { sim::renamed! {
        impl State {
            fn asked_about(&self) -> Option<(EventId, EventId)> => causal_highlight_event_range;
            fn lens(&self) -> Option<CausalFilter<'_>> => causal_filter;
            fn causes(&self) -> Option<&CausalCone> => highlighted_causal_cone;
            fn seen_by(&self) -> Option<ActorId> => point_of_view_actor;
            fn view(&self) -> &ClusterView => displayed_view;
        }
    } };
    (state::history) => { sim::renamed! {
        struct History => ImportedHistorySession;
        impl ImportedHistorySession {
            fn name(&self) -> &str => file_name;
            fn format(&self) -> &'static str => format_name;
            fn story(&self) -> &TimelineData => timeline_data;
            fn is_timed(&self) -> bool => has_timestamps;
            fn moment(&self) -> RunPosition => playhead_position;
            fn judged(&self) -> Option<&IncrementalHistoryCheck> => consistency_check;
            fn why_not_judged(&self) -> Option<&str> => uncheckable_reason;
            fn finish(&mut self) => run_check_to_completion;
            fn scope(&self) -> OperationGranularity => history_kind;
            fn plays(&self) -> bool => is_playing;
            fn operation_at(&self, history_index: u64) -> Option<OperationId> => timeline_operation_id;
            fn is_asked(&self, guarantee: Guarantee) -> bool => is_expected_to_satisfy;
            fn chosen(&self) -> Option<Guarantee> => selected_guarantee;
            fn proof(&self) -> Vec<OperationId> => counterexample_operation_ids;
            fn broken_at(&self) -> Option<Time> => violated_at;
        }
    } };
    (state::history_check) => { sim::renamed! {
        struct Judged => IncrementalHistoryCheck;
        impl IncrementalHistoryCheck {
            fn finish(&mut self) => run_to_completion;
            fn share(&self) -> f32 => progress_fraction;
            fn claims(&self) -> &[GuaranteeResult] => guarantee_results;
            fn map(&self) -> &ModelStatusMap => model_status_map;
            fn imported(&self) -> &ImportedHistory => imported_history;
            fn advance(&mut self) -> bool => advance_one_frame;
        }
    } };
    (state::home) => { sim::renamed! {
        struct Path => LearningPath;
        fn paths() -> Vec<LearningPath> => learning_paths;
        fn after(lesson: &Lesson, saved: &SavedState) -> Option<&'static Lesson> => next_lesson_after;
        fn troubles() -> Vec<(&'static str, Vec<&'static dyn Lab>)> => labs_by_problem_topic;
        use Reached => LessonCompletion;
        impl LessonCompletion { Nothing => NotStarted; }
        impl State {
            fn reached(&self, lesson: &Lesson) -> LessonCompletion => lesson_completion;
            fn next_lesson(&self) -> Option<&'static Lesson> => suggested_lesson;
            fn left_behind(&self) -> (String, String) => current_activity_title_and_progress;
        }
    } };
    (state::lecture) => { sim::renamed! {
        struct Stop => LectureStop;
        struct Asked => LectureLinkParams;
        fn link(lecture: &LessonLecture, stage: WindowLayoutMode) -> String => lecture_link;
        struct Lecture => ActiveLecture;
        impl LectureLinkParams {
            fn is_any(&self) -> bool => is_any_param_set;
            fn show(&mut self, parts: &str) => set_lower_panel_view_names;
            fn stop(&mut self, text: &str) -> Result<(), String> => parse_and_add_stop;
        }
        impl State {
            fn staged_parts(&self) -> [bool; 2] => lower_panel_visibility;
            fn has_stops(&self) -> bool => has_lecture_stops;
            fn captions(&self) -> impl Iterator<Item = &str> => lecture_captions;
            fn caption(&self) -> &str => current_lecture_caption;
            fn next_stop(&self) -> Option<Time> => next_lecture_stop;
        }
    } };
    (state::lesson) => {
    impl ActiveLesson {
        /// The current step's hints that should be visible, given how long the learner has been idle.
        pub fn hints_due_after_idle_time(&self) -> Vec<&HintKind> {
            self.session.due_hints(self.idle_duration()).collect()
        }

        /// The number of seconds until the next hint is due.
        pub fn seconds_until_next_hint(&self) -> Option<f64> {
            if self.session.phase() != StepPhase::AwaitingLearnerAction {
                return None;
            }
            let idle_seconds = self.idle_duration();
            let next =
                self.session.step().hints.iter().map(|hint| hint.after).find(|after| *after > idle_seconds)?;
            Some((next - idle_seconds).seconds())
        }

        fn idle_duration(&self) -> Span {
            Span((self.idle_seconds.max(0.0) * 1e9) as u64)
        }

        /// Adds `seconds` of real time to how long the learner has been idle, which determines when hints appear.
        pub fn add_learner_idle_seconds(&mut self, seconds: f64) {
            self.idle_seconds += seconds;
        }

        /// Restarts the idle timer that determines when hints appear.
        pub fn reset_idle_time(&mut self) {
            self.idle_seconds = 0.0;
        }
    }
    sim::renamed! {
        const FIRST: &str => WELCOME_LESSON_ID;
        struct Course => ActiveLesson;
        fn find(name: &str, user_folder: Option<&LessonFolder>) -> Result<LessonHandle, String> => find_lesson;
        struct Main => LessonPrimaryButton;
        impl ActiveLesson {
            fn at(name: &str, step: usize, with_solution: bool) -> Result<(ActiveLesson, Playback), String> => open_built_in_at_step;
            fn reach(lesson: LessonHandle, step: usize, with_solution: bool) -> Result<(ActiveLesson, Playback), String> => open_at_step;
            fn solve(&mut self, playback: &mut Playback) -> Result<(), String> => perform_solution;
            fn name(&self) -> &str => lesson_id;
            fn step(&self) -> usize => step_index;
            fn text(&self) -> &LessonStep => current_step;
            fn waits(&self) -> bool => is_waiting_on_simulation;
            fn acted_by_hand(&mut self, saved: &mut SavedState) => on_learner_command;
            fn is_held(&self) -> bool => is_prediction_pending;
            fn chosen(&self) -> Option<usize> => selected_answer_index;
            fn reply(&self, playback: &Playback) -> Option<AnswerFeedback> => answer_feedback;
            fn hints(&self) -> Vec<&HintKind> => hints_due_after_idle_time;
            fn next_hint(&self) -> Option<f64> => seconds_until_next_hint;
            fn pass(&mut self, seconds: f64) => add_learner_idle_seconds;
            fn woke(&mut self) => reset_idle_time;
            fn advance(&mut self, playback: &mut Playback, until: Time, saved: &mut SavedState) -> Option<StepPhaseChange> => play_until;
            fn advance_to_what_matters(&mut self, playback: &mut Playback, until: Time, saved: &mut SavedState) -> Option<StepPhaseChange> => play_until_non_routine_message;
            fn observe(&mut self, playback: &Playback, saved: &mut SavedState) -> Option<StepPhaseChange> => check_goal;
            fn apply(&mut self, action: &action::LessonAction, playback: &mut Playback, saved: &mut SavedState) -> Result<bool, String> => apply_action;
        }
    } };
    (state::lesson_control) => { sim::renamed! {
        impl State {
            fn is_held(&self) -> bool => is_prediction_pending;
            fn shows(&self, part: &str) -> bool => lesson_allows_ui_element;
            fn is_plain(&self) -> bool => is_beginner_mode;
            fn name_of(&self, actor: ActorId) -> String => actor_display_name;
            fn reveal_for_the_lesson(&mut self) => reveal_panels_for_lesson_step;
        }
    } };
    (state::link_params) => { sim::renamed! {
        struct Linked => ParsedLinkParams;
        fn change(text: &str) -> Option<ComparisonVariation> => parse_compared_run_difference;
        use encoded => percent_encode;
        impl ParsedLinkParams {
            fn has_words(&self) -> bool => can_apply_to_current_run;
            fn read(link: &str) -> ParsedLinkParams => parse;
        }
        impl State {
            fn of_link(link: &str, max_events: u64) -> Result<State, String> => from_link;
            fn work_out(&mut self) => run_frames_until_idle;
            fn set_stage(&mut self, mode: WindowLayoutMode) => set_window_mode;
            fn address(&self) -> Option<String> => url_fragment;
            fn take_address(&mut self) -> Option<String> => remember_url_fragment;
        }
    } };
    (state::narration) => { sim::renamed! { impl State { fn story_line(&self) -> String => narration_line; } } };
    (state::opening) => { sim::renamed! {
        impl State { fn open_text(&mut self, text: &str) -> Result<(), String> => open_link_or_run_text; }
    } };
    (state::palette_search) => { sim::renamed! {
        use Kind => SearchEntryKind;
        use Chosen => SearchEntryAction;
        struct Entry => SearchEntry;
        fn found(state: &State, query: &str, entries: &[SearchEntry]) -> Vec<SearchEntry> => search_entries;
        fn labs(query: &str) -> Vec<&'static dyn Lab> => matching_labs;
        use entries => all_entries;
        impl SearchEntryKind {
            Command => TypedCommand;
            Failure => FailureGalleryEntry;
            Window => AppCommand;
            Word => GlossaryTerm;
            Select => SelectActor;
            Mistake => Pothole;
            const fn name(self) -> &'static str => display_name;
        }
        impl SearchEntryAction { Explains => NoAction; }
    } };
    (state::playback_speed) => { sim::renamed! {
        use Motion => PlaybackDirection;
        const FACTORS: &[f32] => SPEED_FACTORS;
        struct Pace => PlaybackSpeed;
        fn wanted_rate(view: &ClusterView, next_event_at: Option<Time>) -> f64 => target_playback_rate;
        fn matters(view: &ClusterView) -> bool => is_significant_message_in_flight;
        impl PlaybackDirection { Still => Paused; }
        impl PlaybackSpeed {
            fn moves(&self) -> bool => is_playing;
            fn words(&self) -> String => speed_label;
            fn short_words(&self) -> String => short_speed_label;
            fn step_factor(&mut self, is_faster: bool) => step_speed_factor;
            fn advance(&mut self, frame_seconds: f64, desired_rate: f64) -> u64 => virtual_ns_for_frame;
            fn hurry(&mut self, frame_seconds: f64, desired_rate: f64, view: &ClusterView) -> f64 => fast_forward_rate;
            fn settle(&mut self) => reset_rate_smoothing;
        }
    } };
    (state::pothole_demos) => { sim::renamed! {
        struct Mistake => InjectedBugDemo;
        fn of(lab: &dyn Lab) -> Vec<&'static InjectedBugDemo> => demos_for_lab;
        impl InjectedBugDemo {
            fn is_open(&self, run: &Run) -> bool => is_demo_run;
            fn is_done(&self, run: &Run) -> bool => has_user_added_command;
        }
    } };
    (state::run_navigation) => { sim::renamed! {
        impl State {
            fn place(&self) -> u32 => run_navigation_index;
            fn left_link(&self) -> Option<String> => previous_run_link;
            fn begin_with(&mut self, link: &str, has_restored_run: bool) => open_startup_link;
            fn go_to(&mut self, run_index: u32) -> bool => navigate_to_history_index;
        }
    } };
    (state::run_summary) => { sim::renamed! {
        const LONGEST: usize => MAX_CAPTION_CHARS;
        struct Tale => RunSummary;
        struct Chapter => SummaryStep;
        struct Otherwise => WhatIfAlternative;
        use Went => EditedRunOutcome;
        struct Telling => RunSummaryState;
        impl EditedRunOutcome { OnItsWay => Pending; Wrong => SameFailure; Well => FailureAvoided; }
        impl RunSummaryState {
            fn sentence(&self) -> &str => headline;
            fn because(&self) -> impl Iterator<Item = &str> => cause_sentences;
            fn found(&self) -> &RunSummary => generated_summary;
            fn said(&self) -> &str => link_caption;
            fn is_told(&self) -> bool => should_be_shown;
            fn is_of(&self, run: &Run) -> bool => is_summary_of;
            fn others(&self) -> Vec<WhatIfAlternative> => what_if_alternatives;
            fn went(&self, playback: &Playback) -> EditedRunOutcome => outcome_of_edited_run;
        }
        impl State {
            fn tale(&self) -> Option<&RunSummaryState> => visible_summary;
            fn chapter_marks(&self) -> impl Iterator<Item = (Time, String)> => summary_step_markers;
        }
    } };
    (state::saved_state) => { sim::renamed! {
        const KEY: &str => STATE_STORAGE_KEY;
        const KEY_UNREAD: &str => STATE_BACKUP_STORAGE_KEY;
        const KEY_STOPS: &str => STARTUP_CRASH_COUNT_KEY;
        struct Layout => PanelLayout;
        struct Shelf => LabTabSelection;
        const PLOTS: usize => MAX_CHARTS_SHOWN;
        struct FieldNote => UserCausedViolation;
        struct Written => SavedUserProgram;
        struct Saved => SavedState;
        const FIELD_NOTES: usize => MAX_USER_CAUSED_VIOLATIONS;
        impl Preferences {
            fn is_still(&self, system_prefers_reduced: bool) -> bool => is_motion_reduced;
            fn set_still(&mut self, is_reduced: bool, system_prefers_reduced: bool) => set_reduced_motion;
        }
        impl PanelLayout { fn reveal_all(&mut self) => reveal_all_panels; }
        impl SavedState {
            fn read(text: &str) -> Result<SavedState, String> => from_json;
            fn made_out(text: &str) -> SavedState => salvage_from_damaged_json;
            fn has_finished(&self, lesson: &str) -> bool => has_finished_lesson;
            fn has_run(&self) -> bool => has_open_run;
            fn read_run(&self) -> Option<Result<run::ParsedRun, String>> => parse_run;
            fn learn_from(&mut self, other: &SavedState) => merge_from;
            fn write(&self) -> String => to_json;
        }
    } };
    (state::search) => { sim::renamed! {
        struct Search => ViolationSearch;
        struct SearchState => SearchPanelState;
        fn goals(run: &Run) -> Vec<(SearchGoal, &'static str, &'static str)> => available_search_goals;
        impl ViolationSearch {
            fn is_on(&self) -> bool => is_running;
            fn found(&self) -> Option<(&Run, &FoundViolation, ShrinkStats)> => smallest_failing_run;
            fn told(&self) -> String => describe_progress;
        }
        impl SearchPanelState {
            fn goal(&self, lab: &dyn Lab) -> SearchGoal => selected_goal;
            fn keeps(&self) -> bool => includes_open_run_commands;
            fn latest(&self) -> Option<&ViolationSearch> => latest_search;
            fn is_on(&self) -> bool => is_running;
            fn next_look(&self) -> Option<f64> => seconds_until_next_poll;
        }
    } };
    (state::shopping_lists) => { sim::renamed! {
        struct List => ShoppingList;
        struct Word => ShoppingListItem;
        fn of(view: &ClusterView, operations: &[OperationRecord], reader: ActorId) -> Vec<ShoppingList> => build_shopping_lists;
        impl State { fn lists(&self) -> Vec<ShoppingList> => shopping_lists; }
    } };
    (state::startup) => { sim::renamed! {
        impl State {
            fn first(saved: SavedState) -> State => at_welcome_screen;
            fn to_save(&self) -> SavedState => to_saved_state;
        }
    } };
    (state::toast) => { sim::renamed! {
        struct Toasts => ToastQueue;
        impl ToastQueue {
            fn say(&mut self, text: impl Into<String>) => show_message;
            fn offer(&mut self, text: impl Into<String>, buttons: Vec<(&'static str, UiAction)>) => show_with_buttons;
            fn pass(&mut self, seconds: f64) -> Option<f64> => count_down_toasts;
            fn shown(&self) -> &[Toast] => visible_toasts;
        }
    } };
    (state::ui_commands) => { sim::renamed! { impl State { fn press(&mut self, ui_command: Key) => run_ui_command; } } };
    (state::user_lessons) => { sim::renamed! {
        use Own => UserLessonContent;
        impl UserLessonContent { fn read(name: &str, text: &str) -> Result<Option<UserLessonContent>, String> => parse; }
        impl State {
            fn open_own(&mut self, content: UserLessonContent) => open_user_lesson_content;
            fn reopen_own(&mut self, content: UserLessonContent) => reload_user_content;
            fn fetched(&mut self, name: &str, bytes: Result<Vec<u8>, String>) => on_file_fetched;
        }
    } };
    (state::view_tabs) => { sim::renamed! {
        impl State {
            fn strip_tabs(&self) -> Vec<&'static str> => view_tab_ids;
            fn strip_title(&self) -> &'static str => active_view_id;
            fn strip(&self) -> Option<&StatePanel> => active_lab_view;
            fn figures_shown(&self) -> bool => is_charts_tab_shown;
            fn plots(&self) -> Vec<Plot> => available_charts;
            fn plots_chosen(&self) -> Vec<String> => selected_chart_ids;
        }
    } };
}

pub(crate) use aliases;
