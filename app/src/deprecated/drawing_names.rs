//! The released names of renamed items in the modules that draw, such as `canvas` and `timeline`.

macro_rules! aliases {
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
        fn selector(flight: &sim::view::InFlightMessageView) -> sim::command::MessageSelector => message_selector;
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
    (canvas::nodes) => {
    impl CanvasPainter<'_> {
        /// Dims an actor by painting a translucent cover over it.
        pub fn dim_actor(&mut self, position: &ActorPosition) {
            self.dim_actor_and_crown(position, true);
        }
    }
    sim::renamed! {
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
