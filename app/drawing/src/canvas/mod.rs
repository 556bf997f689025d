//! The cluster diagram: the nodes, clients, messages in flight and faults at the current moment, and the gestures that inject
//! faults.
//!
//! | module | contents |
//! |-|-|
//! | [`overlap`] | the outlines of what was painted, and overlap detection |
//! | [`actor_layout`] | the actors' positions, as a pure function of their IDs and the canvas size |
//! | `name_plate`, `name_plates`, `tiers` | the layout for a lab with a roster: name plates, columns and the frames of groups |
//! | `row`, `cards`, `card_marks` | the layout in one row, the card with each actor's list below it, and a scene's marks on those |
//! | [`network_geometry`] | the geometry of links, partitions, messages and lost messages at one moment |
//! | `crowd` | the idle nodes and links that a large cluster leaves out |
//! | [`link_path`], `drawn_link` | the path of a link, curved around unrelated actors, and the link's faults |
//! | [`sites`] | one region of the canvas per site |
//! | [`partition`] | the dashed line of a partition, and the commands for a line that the user draws |
//! | `partition_boundary` | an active partition's sides, and where its line and crosses go |
//! | [`menu`] | the context menu of faults for a node, link or message |
//! | [`gesture`] | drag gestures: drawing a partition, box selection, choosing a link |
//! | `input` | pointer and keyboard input, tooltips and accessible names |
//! | [`text_layout`] | collision-free placement of all text |
//! | [`camera`] | pan and zoom |
//! | `marks` | a scene's marks on actors and messages |
//! | [`nodes`], [`decorations`], [`messages`], [`primitives`], [`labels`] | painting |
//!
//! [`Canvas::show`] reads a [`CanvasInputs`] and returns the actions that the user requested.
//!
//! - A click selects. Shift-click or Ctrl-click adds to the selection or removes from it.
//! - Dragging on the background draws a line that blocks the links it crosses. With Shift, it box-selects nodes.
//! - Dragging from one node to another opens the fault menu for their link.
//! - A right click, a long press or the menu key opens the fault menu.
//! - Tab cycles through actors, messages and the selected actor's links. Arrow keys move to the nearest actor, and X isolates
//!   the selected actors.
//! - The wheel zooms, two fingers or the middle button pan, and a double click resets the view.

pub(crate) mod actor_layout;
pub(crate) mod camera;
mod card_marks;
mod cards;
mod crowd;
pub(crate) mod decorations;
mod drawn_link;
pub(crate) mod gesture;
mod input;
pub mod labels;
pub(crate) mod link_path;
mod marks;
pub mod menu;
pub(crate) mod messages;
mod name_plate;
mod name_plates;
pub(crate) mod network_geometry;
pub mod nodes;
pub mod overlap;
pub(crate) mod partition;
mod partition_boundary;
pub(crate) mod primitives;
mod row;
#[cfg(test)]
#[path = "../../tests/support/mod.rs"]
pub(crate) mod sample;
pub(crate) mod sites;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod text_layout;
mod tiers;

use actions::causal_filter::{CausalFilter, CausalVisibility};
use actions::{Action, Selection};
use eframe::egui::{
    self, Painter, PointerButton, Pos2, Rect, Response, Role, Sense, Ui, Vec2, WidgetInfo,
    emath::TSTransform, pos2, vec2,
};
use sim::command::{ActorSelector, Command};
use sim::lab::roster::Roster;
use sim::names::DisplayNames;
use sim::view::{ActorStatus, ClusterView};
use sim::{ActorId, MessageId, TimelineData};

use crate::theme::{self, spacing};
use actor_layout::ActorLayout;
use camera::Camera;
use gesture::DragGesture;
use labels::LabelCache;
use menu::{FaultMenuTarget, LabMenuEntries};
use name_plates::NamePlatePlanner;
use network_geometry::{FirstMessageTimeByLink, NetworkGeometry, NetworkGeometryInputs, PartitionBoundary};
use nodes::CanvasPainter;
use overlap::PaintedElement;
use partition::ActorPair;
use row::Row;
pub use row::RowContents;
use text_layout::{PlacedCanvasTexts, TextLayoutInputs};

/// The inputs for one frame of the canvas.
#[derive(Clone, Copy)]
pub struct CanvasInputs<'a> {
    /// The cluster's state at the current moment.
    pub view: &'a ClusterView,
    /// The run's history as the timeline shows it, including its messages and each actor's state changes.
    pub timeline: &'a TimelineData,
    pub selection: &'a Selection,
    /// The lab's Byzantine behaviours and timers, for the fault menu.
    pub extras: LabMenuEntries<'a>,
    /// The lab's name for the number that identifies a period of leadership, such as `term` in Raft.
    pub version_word: &'a str,
    /// A fault command to draw faintly before it is issued, because the user is hovering over a control for it, such as a menu
    /// entry.
    pub preview: Option<&'a Command>,
    /// The client that the learner controls. It is labelled "you".
    pub you: Option<ActorId>,
    /// Simplified mode for the welcome screen, which omits term numbers, timers and tooltips.
    pub plain: bool,
    /// Whether each node's stored items are listed next to it on the canvas. If so, links curve around the lists that are drawn
    /// below nodes.
    pub lists: bool,
    /// Whether single-letter keyboard shortcuts are enabled.
    pub keys: bool,
    /// The height reserved at the top of the canvas for the row of status chips, in points.
    pub reserved: f32,
    /// The height reserved at the bottom of the canvas for the narration line, which summarises the run so far, in points.
    pub below: f32,
    /// The actors in each column, from left to right. If empty, the nodes are placed on an ellipse.
    pub columns: &'a [Vec<ActorId>],
    /// The causal filter, if one is active. It highlights an event's causal past and future, or shows only what one actor can
    /// know.
    pub lens: Option<CausalFilter<'a>>,
}

impl<'a> CanvasInputs<'a> {
    /// Creates the inputs from the cluster's current state, the run's history (`story`) and the user's selection. All other
    /// fields get their defaults.
    pub fn new(view: &'a ClusterView, story: &'a TimelineData, selection: &'a Selection) -> Self {
        Self {
            view,
            timeline: story,
            selection,
            extras: LabMenuEntries::default(),
            version_word: "term",
            preview: None,
            you: None,
            plain: false,
            lists: false,
            keys: true,
            reserved: 0.0,
            below: 0.0,
            columns: &[],
            lens: None,
        }
    }
}

/// The cluster diagram widget. Holds the camera, the drag or menu in progress, and the cached layout.
#[derive(Default)]
pub struct Canvas {
    /// Whether the run is playing. Tab and screen readers then skip the messages and unselected links, which come and go.
    pub are_messages_moving: bool,
    /// The actors that a scene leaves out, along with their links and messages.
    pub hidden_actors: Vec<ActorId>,
    /// Whether the cluster is a figure of a scene, where actors and their names are larger.
    pub is_figure: bool,
    /// What is to go below the actors, if they are to form a row.
    pub row_contents: Option<RowContents>,
    /// Whether to leave out the messages in flight and the lost ones, which would distract from a still figure's marks.
    pub hides_messages: bool,
    /// The `row_contents` for which the layout was computed.
    laid_out_row_contents: Option<RowContents>,
    camera: Camera,
    /// The canvas's size when it was last shown, which the camera's position refers to.
    size: Vec2,
    drag: Option<DragGesture>,
    open_fault_menu: Option<menu::OpenFaultMenu>,
    label_cache: LabelCache,
    actor_layout: ActorLayout,
    layout_cache_key: (Vec<ActorId>, Vec<Vec<ActorId>>, Vec2, f32),
    sites: Vec<sites::SiteGroup>,
    first_message_times: FirstMessageTimeByLink,
    partition_boundaries: Vec<PartitionBoundary>,
    partition_boundaries_cache_key: Vec<(Vec<Vec<ActorId>>, bool)>,
    /// The fault command that releasing the current drag would issue (the first, if there are several). It is stored so that
    /// `Action::Preview` is emitted only when the command changes.
    previewed_command: Option<Command>,
    /// The outlines painted in the last frame.
    painted_elements: Vec<PaintedElement>,
    lab_display_names: DisplayNames,
    actor_descriptions: Roster,
}

impl Canvas {
    /// A new canvas with the same zoom, for a saved picture.
    pub fn for_picture(&self) -> Self {
        Self { camera: self.camera, size: self.size, ..Self::default() }
    }

    /// Sets the lab's table of display titles for roles, messages, timers and Byzantine behaviours.
    pub fn set_display_names(&mut self, names: DisplayNames) {
        self.lab_display_names = names;
    }

    /// Sets what kind of component each actor is, such as "broker", for its icon and name plate. With an empty roster, actors are
    /// shown by their IDs alone.
    pub fn set_actor_descriptions(&mut self, roster: &Roster) {
        if self.actor_descriptions != *roster {
            self.actor_descriptions = roster.clone();
            self.layout_cache_key = Default::default();
        }
    }

    /// Resets pan and zoom so that the whole cluster is visible.
    pub fn reset_view(&mut self) {
        self.camera.reset_view();
    }

    /// Returns the screen centre and radius of an actor as last painted, given the canvas's rectangle.
    pub fn actor_centre_and_radius(&self, actor: ActorId, canvas: Rect) -> Option<(Pos2, f32)> {
        let (position, to_screen) =
            (self.actor_layout.position_of(actor)?, self.camera.scene_to_screen(canvas));
        Some((to_screen * position.at, position.radius * to_screen.scaling))
    }

    /// Whether a drag is in progress or a menu is open. If so, the app's global keyboard shortcuts are suspended.
    pub fn is_interacting(&self) -> bool {
        self.drag.is_some() || self.open_fault_menu.is_some()
    }

    /// Returns the titled rectangles around each site (data centre) or lab-defined group of actors, as last painted.
    pub fn actor_group_frames(&self) -> &[actor_layout::ActorGroupFrame] {
        &self.actor_layout.regions
    }

    /// Returns the actors whose name plate showed their component name as well as their ID, as in "broker n1", in the last frame.
    pub fn actors_labelled_with_kind(&self) -> Vec<ActorId> {
        self.actor_layout
            .name_plates
            .iter()
            .filter(|plate| plate.contents.shows_actor_kind)
            .map(|plate| plate.actor)
            .collect()
    }

    /// The outlines painted in the last frame, for overlap checks.
    pub fn painted_elements(&self) -> &[PaintedElement] {
        &self.painted_elements
    }

    /// Opens the fault menu for `target` at a screen position. The inspector's button uses this.
    pub fn open_menu(&mut self, target: FaultMenuTarget, position: Pos2) {
        self.open_fault_menu = Some(menu::OpenFaultMenu { target, at: position });
    }

    /// Paints the canvas, handles input and returns the actions that the user requested.
    pub fn show(&mut self, ui: &mut Ui, inputs: CanvasInputs<'_>) -> Vec<Action> {
        self.show_with_menu_filter(ui, inputs, &|_| true)
    }

    /// Like [`Self::show`], with only the allowed commands in the fault menu.
    pub fn show_with_menu_filter(
        &mut self,
        ui: &mut Ui,
        inputs: CanvasInputs<'_>,
        is_allowed: &dyn Fn(&Command) -> bool,
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        let (rect, background) = ui.allocate_exact_size(ui.available_size(), Sense::CLICK | Sense::DRAG);
        let count = inputs.view.actors.len();
        background.widget_info(|| WidgetInfo::labeled(Role::Canvas, true, "Cluster"));
        ui.ctx().accesskit_node_builder(background.id, |node| {
            node.set_description(format!(
                "{count} nodes and clients. Drag across links to partition the network."
            ));
        });
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        self.camera.resize(std::mem::replace(&mut self.size, rect.size()), rect.size());
        self.handle_pan_and_zoom(ui, rect, &background);
        self.label_cache.begin_frame(ui.ctx());
        let painter = ui.painter_at(rect);
        self.update_layout(&inputs, rect, &painter);
        let to_screen = self.camera.scene_to_screen(rect);
        let under =
            if inputs.lists { self.actor_layout.stored_items_as_link_obstacles() } else { Vec::new() };
        let scene = NetworkGeometryInputs {
            under: &under,
            arrangement: &self.actor_layout,
            view: inputs.view,
            timeline: inputs.timeline,
            selection: inputs.selection,
            frontiers: &self.partition_boundaries,
            talked: &self.first_message_times.since,
        };
        let geometry = NetworkGeometry::new(&scene);
        let preview = self.previewed_partition_boundary(&inputs);

        let selected = if let Selection::Message(id) = inputs.selection { Some(*id) } else { None };
        let page = TextLayoutInputs {
            scene: &scene,
            placed: &geometry,
            to_screen,
            room: Rect::from_min_max(
                rect.min + vec2(spacing::TIGHT_GAP, inputs.reserved),
                pos2(rect.right() - spacing::TIGHT_GAP, rect.bottom() - inputs.below),
            ),
            version_word: inputs.version_word,
            plain: inputs.plain,
            you: inputs.you,
            message: selected,
        };
        let mut texts = PlacedCanvasTexts::new(page, &mut self.label_cache, &painter);
        let mut brush = CanvasPainter::new(&painter, theme::palette(ui), to_screen);
        (brush.plain, brush.still) = (inputs.plain, theme::is_motion_reduced(ui));
        brush.dim = self.messages_dimmed_by_filter(&inputs);
        sites::paint_region_backgrounds(&mut brush, &geometry.regions);
        let crossed = self.links_crossed_by_drag(&geometry, to_screen);
        // The links of a large cluster would hide its actors. They all appear while the user draws a line across them.
        let matters = crowd::link_filter(&inputs, &geometry.links);
        for link in &geometry.links {
            let is_selected = *inputs.selection == Selection::Link(link.pair.0, link.pair.1);
            if is_selected || self.drag.is_some() || matters(link) {
                brush.paint_link(link, is_selected || crossed.contains(&link.pair));
            }
        }
        brush.flush_shapes();
        for frontier in &self.partition_boundaries {
            brush.paint_partition_boundary(frontier, &geometry, brush.palette.text);
        }
        if let Some(frontier) = &preview {
            brush.paint_partition_boundary(
                frontier,
                &geometry,
                brush.palette.faded_colour(brush.palette.accent),
            );
        }
        let shows_messages = !self.hides_messages || selected.is_some();
        let pills = match shows_messages {
            true => brush.paint_messages(&self.label_cache, &geometry, inputs.view, &texts, selected),
            false => Vec::new(),
        };
        // No node can observe that a message was lost.
        if shows_messages && !matches!(inputs.lens, Some(CausalFilter::Knowledge { .. })) {
            brush.paint_lost_messages(&geometry);
        }
        brush.flush_shapes();

        // Widgets registered later win hit tests, so the order is links, messages, actors.
        self.interact_with_links(ui, &inputs, &geometry, to_screen, &mut brush, &mut actions);
        self.interact_with_messages(ui, &inputs, &geometry, to_screen, &pills, &mut actions);
        self.paint_and_handle_actors(ui, &inputs, to_screen, &mut brush, &mut actions);
        let now = inputs.view.moment.at;
        let veiled = |actor| inputs.lens.is_some_and(|lens| lens.is_dimmed_at(actor, now));
        brush.paint_texts_in_regions(&geometry.regions, &self.label_cache, &texts, &veiled);
        brush.flush_shapes();
        for plate in text_layout::visible_name_plates(&self.actor_layout, to_screen) {
            if let (Some(position), Some(actor)) =
                (self.actor_layout.position_of(plate.actor), inputs.view.actor(plate.actor))
            {
                let is_faint =
                    veiled(actor.id) || matches!(actor.status, ActorStatus::Down | ActorStatus::NotStarted);
                brush.paint_actor_kind_icon(
                    position,
                    self.actor_descriptions.kind_of(actor.id).icon,
                    is_faint,
                );
            }
        }
        self.painted_elements = std::mem::take(&mut texts.things);
        self.handle_background_input(ui, &inputs, &geometry, &background, to_screen, &mut actions);
        self.update_drag(ui, &inputs, &geometry, rect, to_screen, &mut brush, &mut actions);
        self.handle_isolate_shortcut(ui, &inputs, &mut actions);
        if let Some(open) = self.open_fault_menu
            && !menu::show_fault_menu(
                ui,
                open,
                inputs.view,
                inputs.extras,
                self.lab_display_names,
                is_allowed,
                &mut actions,
            )
        {
            self.open_fault_menu = None;
        }
        actions
    }

    /// Returns the in-flight messages that the causal filter (`inputs.lens`) dims, oldest first.
    fn messages_dimmed_by_filter(&self, inputs: &CanvasInputs<'_>) -> Vec<MessageId> {
        let Some(lens) = inputs.lens else { return Vec::new() };
        let dim = |id: &MessageId| {
            inputs
                .timeline
                .arrow(*id)
                .is_some_and(|arrow| lens.message_visibility(&arrow) != CausalVisibility::Normal)
        };
        inputs.view.in_flight.iter().map(|flight| flight.id).filter(dim).collect()
    }

    fn handle_pan_and_zoom(&mut self, ui: &Ui, rect: Rect, background: &Response) {
        if background.dragged_by(PointerButton::Middle) {
            self.camera.pan_by(background.drag_delta(), rect);
        }
        if background.double_clicked() {
            self.camera.reset_view();
        }
        let Some(at) = ui.input(|input| input.pointer.hover_pos()).filter(|at| rect.contains(*at)) else {
            return;
        };
        // A popup over the canvas, such as a menu or the search box, takes the wheel input.
        if ui.ctx().layer_id_at(at).is_some_and(|layer| layer != ui.layer_id()) {
            return;
        }
        let (zoom, scroll, wheel, fingers) = ui.input(|input| {
            let notched = input.events.iter().any(|event| {
                matches!(
                    event,
                    egui::Event::MouseWheel {
                        unit: egui::MouseWheelUnit::Line | egui::MouseWheelUnit::Page,
                        ..
                    }
                )
            });
            let fingers = input.multi_touch().map(|touch| touch.translation_delta);
            (input.zoom_delta(), input.smooth_scroll_delta(), notched, fingers)
        });
        if zoom != 1.0 {
            self.camera.zoom_at(zoom, at, rect);
        } else if wheel || (scroll.y != 0.0 && scroll.x == 0.0 && fingers.is_none()) {
            self.camera.zoom_at((scroll.y / 200.0).exp(), at, rect);
        } else if scroll != Vec2::ZERO {
            self.camera.pan_by(scroll, rect);
        }
        if let Some(by) = fingers {
            self.camera.pan_by(by, rect);
            // A two-finger gesture pans and never draws.
            self.drag = None;
        }
    }

    fn update_layout(&mut self, inputs: &CanvasInputs<'_>, rect: Rect, painter: &Painter) {
        let area = rect.size() - vec2(0.0, inputs.below);
        let mut places = sites::site_groups(inputs.view);
        let hidden = &self.hidden_actors;
        places.retain_mut(|site| {
            site.actors.retain(|actor| !hidden.contains(actor));
            !site.actors.is_empty()
        });
        let (actors, columns, size, reserved) = &self.layout_cache_key;
        let drawn = crowd::drawn_actors(inputs, hidden);
        let same = self.sites == places
            && self.laid_out_row_contents == self.row_contents
            && *size == area
            && *reserved == inputs.reserved
            && columns == inputs.columns
            && drawn.clone().eq(actors.iter().copied());
        if !same {
            let mut actors: Vec<ActorId> = drawn.collect();
            self.layout_cache_key = (actors.clone(), inputs.columns.to_vec(), area, inputs.reserved);
            self.first_message_times = FirstMessageTimeByLink::default();
            actors.sort_unstable();
            actors.dedup();
            self.laid_out_row_contents = self.row_contents;
            self.actor_layout = if let Some(contents) = self.row_contents {
                ActorLayout::in_row(Row::new(&actors, area, contents))
            } else if !places.is_empty() {
                let mut arranged = sites::arrange_by_site(&actors, &places, area, inputs.reserved);
                arranged.columns = !inputs.columns.is_empty();
                arranged.or_ungrouped_if_cramped(&actors, area, inputs.reserved)
            } else if inputs.columns.is_empty() {
                ActorLayout::new(&actors, area, inputs.reserved)
            } else {
                let arranged = ActorLayout::in_columns(&actors, inputs.columns, area, inputs.reserved);
                arranged.or_ungrouped_if_cramped(&actors, area, inputs.reserved)
            };
            self.sites = places;
            if self.actor_descriptions != Roster::default()
                && actors.len() <= actor_layout::MAX_SINGLE_RING_NODES + 8
            {
                self.lay_out_name_plates(
                    &actors,
                    inputs.columns,
                    actor_layout::usable_area(area, inputs.reserved),
                    painter,
                );
            }
        }
        self.actor_layout.hidden_count = self.hidden_actors.len();
        if !inputs.columns.is_empty() {
            self.first_message_times.scan_new_messages(inputs.timeline);
        }
        let cuts = || inputs.view.broken.iter().filter(|broken| network_geometry::is_partition(broken));
        let known = same && self.partition_boundaries_cache_key.len() == cuts().count() && {
            let mut pairs = cuts().zip(&self.partition_boundaries_cache_key);
            pairs.all(|(broken, (sides, one_way))| broken.sides == *sides && broken.one_way == *one_way)
        };
        if !known {
            self.partition_boundaries_cache_key =
                cuts().map(|broken| (broken.sides.clone(), broken.one_way)).collect();
            let frontier = |broken: &sim::view::ActiveFault| {
                PartitionBoundary::new(&self.actor_layout, inputs.view, &broken.sides, broken.one_way)
            };
            self.partition_boundaries = cuts().map(frontier).collect();
        }
    }

    /// Rearranges the actors to make space for their name plates and the frames around groups. The actors stay where they are if
    /// no such layout fits, or if they are already arranged by site (data centre). An actor then gets a plate only if there is
    /// room for it.
    fn lay_out_name_plates(
        &mut self,
        actors: &[ActorId],
        columns: &[Vec<ActorId>],
        area: Rect,
        painter: &Painter,
    ) {
        let font = match area.size() {
            size if self.is_figure && size.x >= 480.0 && size.y >= 200.0 => name_plates::LARGE_FONT_SIZE,
            size if size.x < 720.0 || size.y < 300.0 => 12.0,
            _ => 13.5,
        };
        let mut measure = |style, text: &str| self.label_cache.cached_galley(painter, style, text).size();
        let mut roster = NamePlatePlanner::new(&self.actor_descriptions, actors, font, &mut measure);
        let area = area.shrink2(vec2(2.0, 0.0));
        let mut with_plates = match (self.actor_layout.regions.is_empty(), columns.is_empty()) {
            (true, true) => roster.place_nodes_on_ellipse(area),
            (true, false) => tiers::arrange_in_tiers(&roster, columns, area),
            (false, _) => None,
        };
        let titled = with_plates
            .as_ref()
            .map(|layout| tiers::roster_with_tier_titles(&self.actor_descriptions, columns, layout));
        if let Some(titled) = titled.as_ref().filter(|titled| **titled != self.actor_descriptions) {
            let with_titles = NamePlatePlanner::new(titled, actors, font, &mut measure);
            if let Some(layout) = tiers::arrange_in_tiers(&with_titles, columns, area) {
                (roster, with_plates) = (with_titles, Some(layout));
            }
        }
        match with_plates {
            Some(layout) => self.actor_layout = layout,
            None => _ = roster.add_and_score_plates(&mut self.actor_layout, area),
        }
        roster.add_actor_group_frames(&mut self.actor_layout, area);
        (self.actor_layout.name_plate_font_size, self.actor_layout.actor_descriptions) =
            (font, self.actor_descriptions.clone());
    }

    /// Returns the boundary of the partition that `inputs.preview` would create, so that it can be shown before the command is
    /// issued. Returns `None` if no partition is being previewed, or during a drag.
    fn previewed_partition_boundary(&self, inputs: &CanvasInputs<'_>) -> Option<PartitionBoundary> {
        let names = |selectors: &Vec<ActorSelector>| sites::actors_matching_selectors(inputs.view, selectors);
        // While the user is drawing a line, that line is the preview.
        if self.drag.is_some() {
            return None;
        }
        match inputs.preview? {
            Command::Partition { groups, .. } => {
                let sides: Vec<Vec<ActorId>> = groups.iter().map(names).collect();
                Some(PartitionBoundary::new(&self.actor_layout, inputs.view, &sides, false))
            }
            Command::PartitionOneWay { from, to, .. } => {
                Some(PartitionBoundary::new(&self.actor_layout, inputs.view, &[names(from), names(to)], true))
            }
            _ => None,
        }
    }

    /// The links crossed by the line that the user is drawing.
    fn links_crossed_by_drag(&self, geometry: &NetworkGeometry, to_screen: TSTransform) -> Vec<ActorPair> {
        let Some(DragGesture::Cut { line }) = &self.drag else { return Vec::new() };
        let crosses = |link: &&network_geometry::DrawnLink| {
            link.route.in_screen_space(to_screen).first_crossing_fraction(line).is_some()
        };
        geometry.links.iter().filter(crosses).map(|link| link.pair).collect()
    }
}
