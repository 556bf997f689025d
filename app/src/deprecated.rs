//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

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
    (canvas) => { sim::renamed! {
        use Shown => CanvasInputs;
        use apart => overlap;
        use arrange => actor_layout;
        use cut => partition;
        use ink => primitives;
        use placed => network_geometry;
        use rim => decorations;
        use route => link_path;
        use texts => text_layout;
        impl Canvas {
            fn fit(&mut self) => reset_view;
            fn place_of(&self, actor: ActorId, canvas: Rect) -> Option<(Pos2, f32)> => actor_centre_and_radius;
            fn is_busy(&self) -> bool => is_interacting;
            fn things(&self) -> &[PaintedElement] => painted_elements;
        }
    } };
    (canvas::actor_layout) => { sim::renamed! {
        struct Spot => ActorPosition;
        struct Region => ActorGroupFrame;
        struct Arrangement => ActorLayout;
        const RADIUS_NAME: f32 => MIN_RADIUS_TO_FIT_NAME;
        const RADIUS_CROWN: f32 => MIN_RADIUS_FOR_RAISED_CROWN;
        fn reach(radius: f32) -> f32 => radius_with_status_rings;
        fn crown_size(radius: f32) -> f32 => leader_crown_width;
        impl ActorLayout {
            fn or_together(self, actors: &[ActorId], canvas_size: Vec2, reserved_top: f32) -> Self => or_ungrouped_if_cramped;
            fn columns(actors: &[ActorId], columns: &[Vec<ActorId>], size: Vec2, reserved_top: f32) -> Self => in_columns;
            fn column(&self, actor: ActorId) -> u16 => column_index_of;
            fn spot(&self, actor: ActorId) -> Option<&ActorPosition> => position_of;
            fn lists(&self) -> Vec<ActorPosition> => stored_items_as_link_obstacles;
        }
    } };
    (canvas::camera) => { sim::renamed! {
        impl Camera {
            fn fits(&self) -> bool => is_default_view;
            fn fit(&mut self) => reset_view;
            fn to_screen(&self, canvas: Rect) -> TSTransform => scene_to_screen;
        }
    } };
    (canvas::decorations) => { sim::renamed! {
        fn is_crowned(actor: &ActorView) -> bool => has_leader_crown;
        fn badges(position: &ActorPosition, actor: &ActorView) -> impl Iterator<Item = (Icon, Pos2, f32)> + use<> => fault_badges;
    } };
    (canvas::gesture) => { sim::renamed! {
        use Drag => DragGesture;
        fn under(pointer: Pos2, layout: &ActorLayout, to_screen: TSTransform) -> Option<ActorId> => actor_at;
        fn inside(selection_box: Rect, layout: &ActorLayout, to_screen: TSTransform) -> Vec<ActorId> => nodes_in_box;
        fn cut_commands(line: &[Pos2], view: &ClusterView, geometry: &NetworkGeometry, layout: &ActorLayout, to_screen: TSTransform) -> Vec<Command> => partition_commands_for_drawn_line;
        fn neighbour(layout: &ActorLayout, from: ActorId, direction: Vec2) -> Option<ActorId> => nearest_actor_in_direction;
        impl DragGesture { fn follow(&mut self, pointer: Pos2, layout: &ActorLayout, to_screen: TSTransform) => extend_to; }
    } };
    (canvas::labels) => { sim::renamed! {
        struct Style => LabelStyle;
        struct Labels => LabelCache;
        impl LabelStyle {
            fn words(size: TextSize, weight: FontWeight) -> Self => proportional;
            fn words_to_fit(points: f32, weight: FontWeight) -> Self => proportional_sized;
            fn values(size: TextSize) -> Self => monospace;
            fn values_to_fit(points: f32) -> Self => monospace_sized;
        }
        impl LabelCache {
            fn begin(&mut self, context: &Context) => begin_frame;
            fn galley(&mut self, painter: &Painter, style: LabelStyle, text: &str) -> Arc<Galley> => cached_galley;
            fn place(&mut self, painter: &Painter, argument1: (Pos2, Align2), style: LabelStyle, text: &str, colour: Color32) -> (Shape, Rect) => anchored_text_shape;
            fn set(&self, top_left: Pos2, galley: Arc<Galley>, colour: Color32) -> Shape => galley_shape;
            fn laid_out(&self) -> u64 => cache_miss_count;
        }
    } };
    (canvas::link_path) => { sim::renamed! {
        struct Route => LinkPath;
        impl LinkPath {
            fn around<'a>(ends: [Pos2; 2], clearance: f32, obstacles: impl Iterator<Item = &'a ActorPosition>) -> Self => around_obstacles;
            fn on_screen(&self, to_screen: TSTransform) -> Self => in_screen_space;
            fn at(&self, fraction: f32) -> Pos2 => point_at;
            fn heading(&self, fraction: f32) -> Vec2 => direction_at;
            fn points(&self) -> Vec<Pos2> => polyline_points;
            fn meets(&self, polyline: &[Pos2]) -> Option<f32> => first_crossing_fraction;
            fn distance(&self, point: Pos2) -> f32 => distance_to;
        }
    } };
    (canvas::menu) => { sim::renamed! {
        use Target => FaultMenuTarget;
        struct Choice => MenuButton;
        struct Row => MenuRow;
        use Extras => LabMenuEntries;
        fn rows(target: FaultMenuTarget, view: &ClusterView, lab_entries: LabMenuEntries<'_>) -> Vec<MenuRow> => menu_rows;
        fn title(target: FaultMenuTarget, view: &ClusterView) -> String => menu_title;
        fn selector(flight: &InFlightMessageView) -> MessageSelector => message_selector;
        struct Open => OpenFaultMenu;
        fn show(ui: &mut Ui, menu: OpenFaultMenu, view: &ClusterView, lab_entries: LabMenuEntries<'_>, actions: &mut Vec<UiAction>) -> bool => show_fault_menu;
    } };
    (canvas::messages) => { sim::renamed! {
        impl CanvasPainter<'_> {
            fn link(&mut self, link: &DrawnLink, is_crossed: bool) => paint_link;
            fn frontier(&mut self, boundary: &PartitionBoundary, geometry: &NetworkGeometry, colour: Color32) => paint_partition_boundary;
            fn messages(&mut self, labels: &LabelCache, geometry: &NetworkGeometry, view: &ClusterView, texts: &PlacedCanvasTexts, selected: Option<MessageId>) -> Vec<(Rect, usize)> => paint_messages;
            fn losses(&mut self, geometry: &NetworkGeometry) => paint_lost_messages;
        }
    } };
    (canvas::network_geometry) => { sim::renamed! {
        const PILLS_MOST: usize => MAX_LABELLED_MESSAGES;
        const LOSS_FADE: Span => LOSS_MARKER_FADE_DURATION;
        struct Frontier => PartitionBoundary;
        fn is_cut(fault: &ActiveFault) -> bool => is_partition;
        use Trouble => LinkFault;
        struct Link => DrawnLink;
        use Place => DeliveryState;
        struct Courier => DrawnMessage;
        struct Fan => BroadcastMessageGroup;
        struct Loss => LostMessageMarker;
        struct Placed => NetworkGeometry;
        use Scene => NetworkGeometryInputs;
        struct Talked => FirstMessageTimeByLink;
        use Told => NetworkGeometryDump;
        impl PartitionBoundary { fn stops(&self, from: ActorId, to: ActorId) -> bool => blocks_messages; }
        impl LinkFault { Poor => Degraded; Held => HoldsMessages; }
        impl DeliveryState { Moving => InFlight; }
        impl FirstMessageTimeByLink { fn keep_up(&mut self, story: &TimelineData) => scan_new_messages; }
    } };
    (canvas::nodes) => { sim::renamed! {
        const PULSE: Span => STATE_CHANGE_PULSE_DURATION;
        struct Marks => ActorHighlights;
        use Brush => CanvasPainter;
        fn spoken(actor: &ActorView, version_word: &str) -> String => accessible_name;
        fn details(actor: &ActorView) -> String => actor_tooltip_body;
        impl<'a> CanvasPainter<'a> {
            fn flush(&mut self) => flush_shapes;
            fn node(&mut self, position: &ActorPosition, actor: &ActorView, highlights: ActorHighlights) => paint_node;
            fn veil(&mut self, position: &ActorPosition) => dim_actor;
            fn written(&mut self, labels: &LabelCache, texts: &PlacedCanvasTexts, is_dimmed: impl Fn(ActorId) -> bool) => paint_actor_texts;
            fn pulse(&mut self, position: &ActorPosition, story: &TimelineData, now: sim::Time) => paint_state_change_pulse;
            fn client(&mut self, position: &ActorPosition, actor: &ActorView, highlights: ActorHighlights) => paint_client;
        }
    } };
    (canvas::overlap) => { sim::renamed! {
        use What => PaintedElementKind;
        use Outline => ElementOutline;
        struct Thing => PaintedElement;
        fn overlaps(elements: &[PaintedElement]) -> Vec<(PaintedElement, PaintedElement)> => overlapping_pairs;
        impl PaintedElementKind {
            Fan => BroadcastLabel;
            Region => RegionTitle;
            Title => SectionTitle;
            Marker => TimeMarker;
            Tick => AxisLabel;
            Flag => CommandFlag;
            Operation => OperationLabel;
            Notch => EventLabel;
        }
        impl PaintedElement {
            fn disc(kind: PaintedElementKind, centre: Pos2, radius: f32) -> Self => from_disc;
            fn rect(kind: PaintedElementKind, rect: Rect) -> Self => from_rect;
        }
        impl ElementOutline {
            fn depth(&self, other: &ElementOutline) -> f32 => overlap_depth;
            fn depth_in(&self, rect: Rect) -> f32 => overlap_depth_with_rect;
            fn heights(&self, x_range: Rangef) -> (f32, f32) => top_and_bottom_within;
            fn holds(&self, rect: Rect) -> bool => contains_rect;
        }
    } };
    (canvas::partition) => { sim::renamed! {
        use Pair => ActorPair;
        fn crossing(a: [Pos2; 2], b: [Pos2; 2]) -> Option<(f32, f32)> => segment_intersection_fractions;
        fn meets(segment: [Pos2; 2], polyline: &[Pos2]) -> Option<f32> => first_crossing_fraction;
        fn distance(point: Pos2, argument1: [Pos2; 2]) -> f32 => distance_to_segment;
        fn commands(links: &[ActorPair], crossed_links: &[ActorPair]) -> Vec<Command> => partition_commands;
        fn cut_off(actors: &[ActorId], all_actors: &[ActorId]) -> Option<Command> => isolate_command;
        fn cut(groups: Vec<Vec<ActorId>>) -> Command => partition_command;
        fn words(command: &Command) -> String => format_partition;
        fn frontiers(first_side: &[(Pos2, f32)], second_side: &[(Pos2, f32)], crossing_links: &[[Pos2; 2]]) -> Vec<Vec<Pos2>> => partition_boundary_curves;
    } };
    (canvas::primitives) => { sim::renamed! {
        fn role(rank: RoleCategory) -> theme::NodeRole => theme_role_for_category;
        fn rank_colour(palette: &Palette, rank: RoleCategory) -> Color32 => role_colour;
        fn on_rank(palette: &Palette, rank: RoleCategory) -> Color32 => text_colour_on_role_background;
        fn arc(centre: Pos2, radius: f32, fraction: f32) -> Vec<Pos2> => arc_points;
        fn dashed_ring(shapes: &mut Vec<Shape>, centre: Pos2, radius: f32, stroke: Stroke) => push_dashed_ring;
        fn dashed(shapes: &mut Vec<Shape>, line: &[Pos2], stroke: Stroke) => push_dashed_line;
        fn cross(shapes: &mut Vec<Shape>, centre: Pos2, half_size: f32, stroke: Stroke) => push_cross;
        fn ring_dot(shapes: &mut Vec<Shape>, centre: Pos2, radius: f32, rim_colour: Color32, fill: Color32) => push_outlined_dot;
        struct Lines => LineBatch;
        fn around(centre: Pos2, width: f32, height: f32) -> Rect => centred_rect;
        fn crisp(rect: Rect, pixels_per_point: f32) -> Rect => round_to_pixels;
        impl LineBatch {
            fn with_room(segment_count: usize) -> Self => with_capacity;
            fn segment(&mut self, argument1: [Pos2; 2], width: f32, colour: Color32) => add_segment;
            fn head(&mut self, tip: Pos2, heading: Vec2, size: f32, width: f32, colour: Color32) => add_arrowhead;
            fn cross(&mut self, centre: Pos2, half_size: f32, width: f32, colour: Color32) => add_cross;
            fn rect(&mut self, rect: Rect, colour: Color32) => add_filled_rect;
            fn triangles(&self) -> usize => triangle_count;
            fn done(self) -> Shape => into_shape;
        }
    } };
    (canvas::sites) => { sim::renamed! {
        struct Place => SiteGroup;
        fn places(view: &ClusterView) -> Vec<SiteGroup> => site_groups;
        fn named(view: &ClusterView, selectors: &[ActorSelector]) -> Vec<ActorId> => actors_matching_selectors;
        fn arrange(actors: &[ActorId], sites: &[SiteGroup], canvas_size: Vec2, reserved_top: f32) -> ActorLayout => arrange_by_site;
        fn paint(painter: &mut CanvasPainter<'_>, regions: &[ActorGroupFrame]) => paint_region_backgrounds;
    } };
    (canvas::text_layout) => { sim::renamed! {
        const STACK: (Vec2, f32, u32) => QUEUE_INDICATOR_GEOMETRY;
        use Ink => TextEmphasis;
        struct Text => PlacedText;
        struct Pill => MessageLabelPill;
        struct Stack => QueueLengthIndicator;
        struct Texts => PlacedCanvasTexts;
        use Page => TextLayoutInputs;
        impl TextEmphasis { Text => Normal; Soft => Secondary; }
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
    (chart_painter) => { sim::renamed! {
        use Paint => ChartPainter;
        fn mark(shape_index: usize, centre: Pos2, half_size: f32) -> Vec<Pos2> => series_marker_vertices;
        impl<'a> ChartPainter<'a> {
            fn flush(&mut self) => flush_shapes;
            fn clip(&mut self, area: Rect) => clip_to;
            fn text(&mut self, at: Pos2, anchor: Align2, style: LabelStyle, text: &str, colour: Color32) -> Rect => draw_text;
            fn fitted(&mut self, at: Pos2, anchor: Align2, style: LabelStyle, text: &str, colour: Color32, max_width: f32) -> Rect => draw_truncated_text;
            fn width(&mut self, style: LabelStyle, text: &str) -> f32 => text_width;
            fn crisp(&self, rect: Rect) -> Rect => round_to_pixels;
            fn fill(&mut self, rect: Rect, corner_radius: u8, colour: Color32) => fill_rect;
            fn outline(&mut self, rect: Rect, corner_radius: u8, stroke: Stroke) => stroke_rect;
            fn dashed(&mut self, rect: Rect, stroke: Stroke) => stroke_dashed_rect;
            fn ink(&self, tone: Emphasis) -> Color32 => text_colour_for_emphasis;
            fn amount(&mut self, rect: Rect, tone: Emphasis) => draw_bar_segment;
            fn hatch(&mut self, rect: Rect, colour: Color32) => hatch_rect;
            fn dashes(&mut self, line: [Pos2; 2], stroke: Stroke) => draw_dashed_line;
            fn row_name(&mut self, at: Pos2, name: &str, selected: bool, max_width: f32) -> Rect => draw_row_label;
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
    (plot) => { sim::renamed! {
        use curves => time_series;
        use ink => line_style;
    } };
    (plot::chart) => { sim::renamed! {
        use Axis => ChartAxis;
        use Kind => SeriesInterpolation;
        const LEFT: f32 => Y_AXIS_LABEL_WIDTH;
        struct Placed => ChartLayout;
        impl SeriesInterpolation { Shares => EmpiricalCdf; Line => Linear; }
        impl Chart<'_> {
            fn place(&self, rect: Rect) -> ChartLayout => lay_out;
            fn bars(&self, layout: &ChartLayout) -> Vec<(&Series<'_>, Vec<Rect>)> => bar_rects;
            fn is_numbered(&self) -> bool => curves_need_number_badges;
            fn ticks(&self, layout: &ChartLayout) -> (Vec<f64>, Vec<f64>) => tick_values;
            fn names(&self, layout: &ChartLayout) -> impl Iterator<Item = (Pos2, f32, &str)> => lay_out_category_labels;
            fn height_tick(&self, value: f64) -> String => y_tick_label;
            fn axis_words(&self) -> (String, String) => axis_titles;
            fn summary(&self) -> String => accessible_summary;
        }
    } };
    (plot::line_style) => { sim::renamed! {
        use Dash => DashPattern;
        struct Look => LineStyle;
        fn curve(shapes: &mut Vec<Shape>, points: &[Pos2], style: LineStyle) => push_curve;
        fn stepped(points: &[Pos2]) -> Vec<Pos2> => to_step_line;
        fn sample(shapes: &mut Vec<Shape>, left: Pos2, style: LineStyle) => push_legend_sample;
        const SAMPLE: f32 => LEGEND_SAMPLE_LENGTH;
        impl DashPattern {
            Whole => Solid;
            Long => LongDashes;
            Short => ShortDashes;
            const fn of(index: usize) -> Self => for_curve_index;
        }
    } };
    (plot::scale) => { sim::renamed! {
        struct Scale => AxisScale;
        impl AxisScale {
            fn around(low: f64, high: f64, is_logarithmic: bool, screen_range: Rangef, tick_spacing: f32) -> Self => from_value_range;
            fn between(low: f64, high: f64, screen_range: Rangef, tick_spacing: f32) -> Self => linear_from_value_range;
            fn x(&self, value: f64) -> f32 => value_to_x;
            fn y(&self, value: f64) -> f32 => value_to_y;
            fn value(&self, x: f32) -> f64 => x_to_value;
            fn ticks(&self, tick_spacing: f32) -> Vec<f64> => tick_values;
            fn words(value: f64) -> String => format_tick;
        }
    } };
    (plot::svg) => { sim::renamed! { fn svg(chart: &Chart<'_>, size: Vec2, palette: &Palette) -> String => chart_to_svg; } };
    (plot::time_series) => { sim::renamed! {
        use Shown => TimeSeriesInputs;
        struct Curves => TimeSeriesPanel;
        fn height(plot_count: usize) -> f32 => preferred_height;
    } };
    (raster) => { sim::renamed! {
        struct Renderer => SoftwareRenderer;
        fn png(image: &ColorImage) -> Vec<u8> => encode_png;
        use Shot => ScreenshotOptions;
        use picture => take_screenshot;
        impl SoftwareRenderer {
            fn update(&mut self, textures: &mut TexturesDelta) => update_textures;
            fn free(&mut self, textures: &mut TexturesDelta) => free_textures;
            fn paint(&mut self, textures: &mut TexturesDelta, primitives: &[ClippedPrimitive], size: [usize; 2], pixels_per_point: f32, background: Color32) -> ColorImage => update_textures_and_draw;
            fn draw(&self, primitives: &[ClippedPrimitive], size: [usize; 2], pixels_per_point: f32, background: Color32) -> ColorImage => draw_frame;
        }
    } };
    (raster::kittest) => { sim::renamed! { fn snapshot(name: &str, image: &ColorImage) => assert_matches_snapshot; } };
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
        const CLOCK_STEP: Span => DEFAULT_CLOCK_JUMP;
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
        fn selector(flight: &InFlightMessageView) -> MessageSelector => message_selector;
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
    (state::lesson) => { sim::renamed! {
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
    (strip) => { sim::renamed! {
        use Shown => LabViewPanelInputs;
        struct StripPanel => LabViewPanel;
        const HEAD: f32 => HEADER_HEIGHT;
        fn height(strip: &StatePanel) -> f32 => preferred_panel_height;
        fn head_height(ui: &Ui, tab_count: usize) -> f32 => header_height;
        fn head_ui(ui: &mut Ui, labels: &mut LabelCache, header_rect: Rect, title: &str, legend: &str, tabs: &[&str], actions: &mut Vec<UiAction>) => show_header;
        use scale => clock_offsets;
        impl<'a> LabViewPanelInputs<'a> {
            fn alone(strip: &'a StatePanel, selection: &'a Selection, version_word: &'a str) -> Self => without_tabs;
        }
        impl LabViewPanel { fn newest(&mut self) => scroll_to_newest; }
    } };
    (strip::bars) => { sim::renamed! { const HEIGHT: f32 => PREFERRED_HEIGHT; } };
    (strip::cells) => { sim::renamed! { fn height(rows: &[LogRow]) -> f32 => preferred_height; } };
    (strip::clock_offsets) => { sim::renamed! { fn height(scale: &ClockOffsetChart) -> f32 => preferred_height; } };
    (strip::gauges) => { sim::renamed! { const HEIGHT: f32 => PREFERRED_HEIGHT; } };
    (strip::ring) => { sim::renamed! { fn height(ring: &HashRingView) -> f32 => preferred_height; } };
    (strip::table) => { sim::renamed! { fn height(table: &Table) -> f32 => preferred_height; } };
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
    (timeline) => { sim::renamed! {
        use Shown => TimelineInputs;
        fn height(story: &TimelineData) -> f32 => preferred_height;
        fn least_height(story: &TimelineData) -> f32 => min_height;
        use crowd => message_rate;
        use rows => lane_layout;
        use sight => viewport;
        impl Timeline {
            fn follow(&mut self) => follow_playhead;
            fn show_whole(&mut self, inputs: &TimelineInputs<'_>) => zoom_to_whole_run;
            fn show_between(&mut self, inputs: &TimelineInputs<'_>, from: Time, to: Time) => zoom_to_range;
            fn seen(&self) -> Option<(Time, Time)> => visible_time_range;
            fn things(&self) -> &[PaintedElement] => painted_elements;
            fn set_spacing(&mut self, spacing: AxisSpacing) => set_axis_spacing;
            fn spacing(&self) -> AxisSpacing => axis_spacing;
            fn share<'a>(&mut self, ui: &Ui, inputs: &TimelineInputs<'a>, rect: Rect, response: &Response, wheel_zooms: bool) -> TimeAxis<'a> => time_axis_for_chart;
        }
    } };
    (timeline::arrows) => { sim::renamed! {
        const DIM: u16 => CAUSAL_FILTER_FADE_OF_255;
        use Detail => ArrowDetailLevel;
        struct Drawn => ArrowFilter;
        fn causes(story: &TimelineData, message: MessageId, max_length: usize) -> Vec<MessageId> => causal_chain;
        impl ArrowDetailLevel {
            All => AllMessages;
            Some => NonBackgroundOrHighlighted;
            Asked => HighlightedOnly;
        }
        impl ArrowFilter { fn has(&self, viewport: &TimelineViewport<'_>, arrow: &MessageArrow) -> bool => includes; }
        impl TimelineViewport<'_> {
            fn lines(&self, story: &TimelineData, filter: &ArrowFilter, area: Rect) -> Shape => arrows_mesh;
            fn nearest(&self, story: &TimelineData, filter: &ArrowFilter, pointer: Pos2, max_distance: f32) -> Option<MessageId> => nearest_message;
            fn chain(&self, story: &TimelineData, chain: &[MessageId]) -> Shape => causal_chain_mesh;
        }
    } };
    (timeline::axis) => { sim::renamed! {
        use Spacing => AxisSpacing;
        struct Window => VisibleRange;
        use Axis => TimeAxis;
        impl AxisSpacing { Time => ByTime; Events => ByMessageCount; }
        impl TimeAxis<'_> {
            fn position(&self, time: Time) -> f64 => time_to_axis_position;
            fn time_at(&self, position: f64) -> Time => axis_position_to_time;
            fn x(&self, time: Time) -> f32 => time_to_x;
            fn x_of(&self, position: f64) -> f32 => axis_position_to_x;
            fn time(&self, x: f32) -> Time => x_to_time;
            fn shown(&self) -> (Time, Time) => visible_time_range;
            fn ticks(&self, spacing_points: f32) -> Vec<(f32, String)> => tick_marks;
        }
        impl VisibleRange {
            fn usual(axis: TimeAxis<'_>, playhead: Time, end: Time) -> Self => auto_fit;
            fn is_near_end(&self, position: f64) -> bool => is_near_right_edge;
            fn following(self, previous_playhead: f64, playhead: f64, run_end: f64) -> Self => scrolled_to_follow_playhead;
        }
    } };
    (timeline::lane_layout) => { sim::renamed! {
        struct Rows => LaneLayout;
        fn wanted(story: &TimelineData) -> f32 => preferred_height_of_lanes;
        fn least(story: &TimelineData) -> f32 => min_height_of_lanes;
        impl LaneLayout {
            fn in_sight(&self, scroll: f32, available_height: f32) -> (f32, f32) => snap_viewport_to_lanes;
            fn y(&self, actor: ActorId) -> Option<f32> => lane_y;
            fn nodes_end(&self) -> f32 => node_lanes_bottom;
        }
    } };
    (timeline::message_rate) => { sim::renamed! {
        struct Crowd => MessageRateChart;
        impl MessageRateChart {
            fn count(viewport: &TimelineViewport<'_>, story: &TimelineData, x_range: Rangef) -> Self => from_timeline_data;
            fn shape(&self, area: Rect, playhead_x: f32, colour: Color32) -> Shape => to_area_chart_shape;
        }
    } };
    (timeline::operations) => { sim::renamed! {
        impl TimelinePainter<'_> {
            fn operations(&mut self, story: &TimelineData, proof: &[OperationId], selected: Option<OperationId>) -> Vec<(Rect, OperationId)> => paint_operations;
        }
    } };
    (timeline::paint) => { sim::renamed! {
        use Brush => TimelinePainter;
        use Scrubber => RunScrubber;
        impl<'a> TimelinePainter<'a> {
            fn flush(&mut self) => flush_shapes_and_icons;
            fn clipped(&mut self, clip: Rect, paint: impl FnOnce(&mut TimelinePainter<'_>)) => with_clip;
            fn is_free(&self, rect: Rect) -> bool => is_clear_of_labels;
            fn text_if_free(&mut self, kind: PaintedElementKind, argument1: (Pos2, Align2), style: LabelStyle, text: &str, colour: Color32) -> bool => paint_text_unless_overlapping;
            fn ticks(&mut self, y: f32, bottom: f32) => paint_time_ticks;
            fn names(&mut self, story: &TimelineData, right_x: f32, is_simplified: bool, is_selected: impl Fn(sim::ActorId) -> bool) => paint_lane_names;
            fn lane(&mut self, lane: &TimelineLane, end: Time) => paint_lane;
            fn veils(&mut self, story: &TimelineData) => dim_causally_filtered_lanes;
            fn flags<'m>(&mut self, marks: &'m [ExecutedCommand], y: f32, bottom: f32) -> Vec<(Rect, &'m ExecutedCommand)> => paint_command_markers;
            fn keep_markers(&mut self, top: f32, playhead: Option<Time>, violated_at: Option<Time>) -> Option<Pos2> => reserve_header_marker_space;
            fn playhead(&mut self, at: Time, top: f32, bottom: f32) => paint_playhead;
            fn notches(&mut self, labelled_times: &[(Time, String)], top: f32, bottom: f32) => paint_time_marker_lines;
            fn notch_words(&mut self, labelled_times: &[(Time, String)], bottom: f32) => paint_time_marker_captions;
            fn broken(&mut self, violated_at: Time, icon_centre: Pos2, bottom: f32) => paint_violation_marker;
        }
        impl RunScrubber<'_> {
            fn x(&self, at: Time) -> f32 => time_to_x;
            fn time(&self, x: f32) -> Time => x_to_time;
        }
    } };
    (timeline::viewport) => { sim::renamed! {
        use Sight => TimelineViewport;
        impl TimelineViewport<'_> {
            fn ends(&self, index: usize, arrow: &MessageArrow) -> Option<[Pos2; 2]> => arrow_endpoints;
        }
    } };
    (widgets) => { sim::renamed! {
        fn tip(response: Response, text: &str, shortcut: &str) -> Response => with_tooltip;
        fn fade_right(ui: &Ui, row: Rect, background: Color32) => fade_right_edge;
        use key_button => shortcut_button;
        use picker => dropdown_button;
        use picker_width => dropdown_width;
        use ChipResponse => FaultChipResponse;
        use chip => fault_chip;
        use lamp_width => verdict_badge_width;
        use verdict_lamp => verdict_badge;
        use verdict_lamp_within => width_limited_verdict_badge;
        use word_pill => glossary_term_pill;
        use choice_row => radio_row;
        use segmented => segmented_control;
        use step_dots => step_progress_dots;
        use tabs => tab_bar;
        use toggle_row => checkbox_row;
        use code_field => fixed_height_code_editor;
        use Found => SearchResultRow;
        use found_row => search_result_row;
        use chapter_row => numbered_step_row;
        use hairline_across => full_width_separator;
        use key_value => key_value_row;
        use keycap => shortcut_keycap;
        use moment_row => timed_event_row;
        use promise_row => guarantee_status_row;
        use verdict_line => verdict_heading;
        use waiting_row => lesson_waiting_hint_row;
    } };
    (widgets::button) => { sim::renamed! {
        impl<'a> Button<'a> {
            fn key(self, shortcut: &'a str) -> Self => shortcut;
            fn tip(self, tooltip: &'a str) -> Self => tooltip;
            fn wide(self) -> Self => full_width;
        }
    } };
    (widgets::qr) => { sim::renamed! {
        const QUIET: i32 => QUIET_ZONE_MODULES;
        fn code(text: &str) -> Option<QrCode> => encode_qr;
        fn qr(ui: &mut Ui, code: &QrCode, max_side: f32, accessible_name: &str) => show_qr_code;
    } };
}

pub(crate) use aliases;
