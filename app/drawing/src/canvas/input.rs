//! Input handling for the canvas. Every actor, message and link is an interactive widget with an accessible name. Drags draw
//! partitions, box-select nodes or choose a link, and the keyboard can do the same without a pointer.

use actions::{Action, Selection};
use eframe::egui::{
    self, Align2, CornerRadius, CursorIcon, EventFilter, Id, Key, Modifiers, PointerButton, Rect, Response,
    Role, Sense, Shape, Stroke, StrokeKind, Ui, Vec2, WidgetInfo, emath::TSTransform, vec2,
};
use sim::ActorId;
use sim::command::{ActorSelector, Command};
use sim::kit::capitalized;
use sim::lab::roster::Roster;
use sim::names::{DisplayNames, NameKind};
use sim::view::ActorStatus;

use super::actor_layout::ActorLayout;
use super::gesture::{self, DragGesture};
use super::labels::LabelStyle;
use super::menu::FaultMenuTarget;
use super::network_geometry::NetworkGeometry;
use super::nodes::{self, ActorHighlights, CanvasPainter};
use super::overlap::{ElementOutline, PaintedElementKind};
use super::{Canvas, CanvasInputs, partition, primitives};
use crate::theme::{self, TextSize, spacing};

/// The minimum width and height of an actor's clickable area, in points. In touch mode it is also the minimum clickable height of
/// a message label.
const MIN_TOUCH_TARGET_SIZE: f32 = spacing::TOUCH_CONTROL_HEIGHT;
/// How close to a link a click must be to hit it, in points: `[mouse, touch]`.
const LINK_HIT_DISTANCE_BY_DEVICE: [f32; 2] = [7.0, 18.0];
/// How close to a message dot a click must be to hit it, in points: `[mouse, touch]`.
const MESSAGE_HIT_RADIUS_BY_DEVICE: [f32; 2] = [9.0, 20.0];
/// At most this many message dots, and this many links, are exposed to screen readers as separate widgets.
const MAX_ACCESSIBLE_WIDGETS_PER_KIND: usize = 60;

impl Canvas {
    pub(super) fn interact_with_links(
        &mut self,
        ui: &mut Ui,
        inputs: &CanvasInputs<'_>,
        geometry: &NetworkGeometry,
        to_screen: TSTransform,
        painter: &mut CanvasPainter<'_>,
        actions: &mut Vec<Action>,
    ) {
        // Idle links can come and go while the run plays, as messages do.
        let is_moving = self.are_messages_moving;
        let links =
            geometry.links.iter().filter(|link| !link.pair.1.is_client() && (link.selected || !is_moving));
        for link in links.take(MAX_ACCESSIBLE_WIDGETS_PER_KIND) {
            let (a, b) = link.pair;
            let middle = to_screen * link.route.point_at(0.5);
            // Only the selection's links take keyboard focus. The pointer can hit any link by its line.
            let sense = if link.selected { Sense::focusable_noninteractive() } else { Sense::hover() };
            let id = ui.scope_id().with(("link", a, b));
            let response = ui.interact(Rect::from_center_size(middle, Vec2::splat(24.0)), id, sense);
            let selected = *inputs.selection == Selection::Link(a, b);
            let cut = if link.cut == [true, true] { ", partitioned" } else { "" };
            response.widget_info(|| {
                WidgetInfo::selected(Role::Button, true, selected, format!("Link {a}-{b}{cut}"))
            });
            ui.ctx()
                .accesskit_node_builder(response.id, |node| node.add_action(egui::accesskit::Action::Click));
            let pressed = response.has_focus() && is_activation_key_pressed(ui);
            if pressed || is_clicked_via_accesskit(ui, response.id) {
                actions.push(Action::Select(Selection::Link(a, b)));
            }
            if response.has_focus() {
                let stroke = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, painter.palette.accent);
                painter.shapes.push(Shape::circle_stroke(middle, 9.0, stroke));
                if is_menu_key_pressed(ui) {
                    self.open_menu(FaultMenuTarget::Link(a, b), middle);
                }
            }
        }
    }

    pub(super) fn interact_with_messages(
        &mut self,
        ui: &mut Ui,
        inputs: &CanvasInputs<'_>,
        geometry: &NetworkGeometry,
        to_screen: TSTransform,
        pills: &[(Rect, usize)],
        actions: &mut Vec<Action>,
    ) {
        let dots = geometry.messages.iter().filter(|_| geometry.dots).take(MAX_ACCESSIBLE_WIDGETS_PER_KIND);
        let dots = dots.map(|courier| {
            (Rect::from_center_size(to_screen * courier.at, Vec2::splat(16.0)), courier.flight, false)
        });
        let pills = pills.iter().map(|(rect, flight)| (*rect, *flight, true));
        let pilled: Vec<usize> = pills.clone().map(|(_, flight, _)| flight).collect();
        let all: Vec<(Rect, usize, bool)> =
            dots.filter(|(_, flight, _)| !pilled.contains(flight)).chain(pills).collect();
        for (rect, index, pill) in all {
            let Some(flight) = inputs.view.in_flight.get(index) else { continue };
            let sense = if pill && !self.are_messages_moving { Sense::click() } else { Sense::CLICK };
            // On a touch screen, a pill's hit area is taller than the pill.
            let rect = if theme::is_touch_mode(ui) {
                rect.expand2(vec2(4.0, (MIN_TOUCH_TARGET_SIZE - rect.height()).max(0.0) / 2.0))
            } else {
                rect
            };
            let response = ui.interact(rect, ui.scope_id().with(("message", flight.id)), sense);
            // Buttons that come and go would keep throwing a screen reader back to the cluster.
            if !self.are_messages_moving {
                response.widget_info(|| {
                    let kind = self.lab_display_names.title(NameKind::Message, flight.kind);
                    let name = format!("Message {kind} {}→{} #{}", flight.from, flight.to, flight.number);
                    let is_selected = *inputs.selection == Selection::Message(flight.id);
                    WidgetInfo::selected(Role::Button, true, is_selected, name)
                });
            }
            if response.has_focus() {
                let stroke = theme::focus_ring_stroke(ui);
                ui.painter().rect_stroke(
                    rect.expand(5.0),
                    CornerRadius::same(14),
                    stroke,
                    StrokeKind::Middle,
                );
            }
            if response.clicked() {
                actions.push(Action::Select(Selection::Message(flight.id)));
            }
            if response.secondary_clicked() || (response.has_focus() && is_menu_key_pressed(ui)) {
                self.open_menu(
                    FaultMenuTarget::Message(flight.id),
                    ui.input(|i| i.pointer.interact_pos()).unwrap_or(rect.center()),
                );
                actions.push(Action::Select(Selection::Message(flight.id)));
            }
            if !inputs.plain {
                response.on_hover_ui(|ui| show_message_tooltip(ui, flight, self.lab_display_names));
            }
        }
    }

    pub(super) fn paint_and_handle_actors(
        &mut self,
        ui: &mut Ui,
        inputs: &CanvasInputs<'_>,
        to_screen: TSTransform,
        painter: &mut CanvasPainter<'_>,
        actions: &mut Vec<Action>,
    ) {
        let layout = std::mem::take(&mut self.actor_layout);
        for position in &layout.spots {
            let Some(actor) = inputs.view.actor(position.actor) else { continue };
            let at = to_screen * position.at;
            let wide = (2.0 * position.radius * to_screen.scaling).max(if layout.spots.len() > 30 {
                0.0
            } else {
                MIN_TOUCH_TARGET_SIZE
            });
            let id = actor_widget_id(ui, position.actor);
            let response =
                ui.interact(Rect::from_center_size(at, Vec2::splat(wide)), id, Sense::click_and_drag());
            let selected = inputs.selection.contains_actor(position.actor);
            response.widget_info(|| {
                WidgetInfo::selected(
                    Role::Button,
                    true,
                    selected,
                    nodes::accessible_name(
                        actor,
                        inputs.version_word,
                        self.lab_display_names,
                        super::text_layout::unstarted_node_label(inputs.view.moment.at),
                    ),
                )
            });
            let part = self.actor_descriptions.kind_of(position.actor).name;
            ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(part));
            self.handle_actor_input(ui, &response, position.actor, inputs, &layout, actions);
            let joined = matches!(&self.drag, Some(DragGesture::Join { from, over, .. }) if *over == Some(position.actor) || *from == position.actor);
            let marks = ActorHighlights {
                selected,
                focused: response.has_focus(),
                hovered: (response.hovered() && self.drag.is_none()) || joined,
                previewed: inputs
                    .preview
                    .is_some_and(|command| command_targets_actor(command, position.actor)),
            };
            let now = inputs.view.moment.at;
            let veiled = inputs.lens.is_some_and(|lens| lens.is_dimmed_at(position.actor, now));
            if !veiled {
                painter.paint_state_change_pulse(position, inputs.timeline, now);
            }
            if position.actor.is_node() {
                painter.paint_node(position, actor, marks);
            } else {
                painter.paint_client(position, actor, marks);
            }
            if veiled {
                painter.dim_actor_and_crown(position, super::decorations::has_leader_crown(actor));
            }
            if self.drag.is_none() && self.open_fault_menu.is_none() {
                let response = response.on_hover_cursor(CursorIcon::PointingHand);
                // The tooltip uses terms that newcomers have not learned yet.
                if !inputs.plain {
                    response.on_hover_ui(|ui| {
                        show_actor_tooltip(ui, actor, self.lab_display_names, &self.actor_descriptions)
                    });
                }
            }
        }
        self.actor_layout = layout;
    }

    fn handle_actor_input(
        &mut self,
        ui: &mut Ui,
        response: &Response,
        actor: ActorId,
        inputs: &CanvasInputs<'_>,
        layout: &ActorLayout,
        actions: &mut Vec<Action>,
    ) {
        if response.clicked() {
            let marking = ui.input(|input| input.modifiers.shift || input.modifiers.command);
            actions.push(if marking {
                Action::Toggle(actor)
            } else {
                Action::Select(Selection::Actor(actor))
            });
        }
        if response.secondary_clicked() {
            let at = response.interact_pointer_pos().or(ui.input(|input| input.pointer.interact_pos()));
            self.open_menu(FaultMenuTarget::Actor(actor), at.unwrap_or(response.rect.center()));
            if !inputs.selection.contains_actor(actor) {
                actions.push(Action::Select(Selection::Actor(actor)));
            }
        }
        if response.drag_started_by(PointerButton::Primary)
            && let Some(to) = response.interact_pointer_pos()
        {
            self.drag = Some(DragGesture::Join { from: actor, to, over: None });
        }
        if !response.has_focus() {
            return;
        }
        let arrows = EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
        ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
        if is_menu_key_pressed(ui) {
            self.open_menu(FaultMenuTarget::Actor(actor), response.rect.center_bottom());
        }
        let direction = ui.input(|input| {
            let keys = [
                (Key::ArrowLeft, vec2(-1.0, 0.0)),
                (Key::ArrowRight, vec2(1.0, 0.0)),
                (Key::ArrowUp, vec2(0.0, -1.0)),
                (Key::ArrowDown, vec2(0.0, 1.0)),
            ];
            keys.into_iter().find(|(key, _)| input.key_pressed(*key)).map(|(_, direction)| direction)
        });
        if let Some(next) =
            direction.and_then(|direction| gesture::nearest_actor_in_direction(layout, actor, direction))
        {
            let id = actor_widget_id(ui, next);
            ui.memory_mut(|memory| memory.request_focus(id));
        }
    }

    /// Handles clicks that hit no actor or message pill, and starts drags on the background.
    pub(super) fn handle_background_input(
        &mut self,
        ui: &mut Ui,
        inputs: &CanvasInputs<'_>,
        geometry: &NetworkGeometry,
        background: &Response,
        to_screen: TSTransform,
        actions: &mut Vec<Action>,
    ) {
        let finger = usize::from(theme::is_touch_mode(ui));
        let pointer = background.interact_pointer_pos().or(ui.input(|input| input.pointer.interact_pos()));
        let Some(at) = pointer else { return };
        if background.drag_started_by(PointerButton::Primary) {
            let from = ui.input(|input| input.pointer.press_origin()).unwrap_or(at);
            let band = ui.input(|input| input.modifiers.shift);
            self.drag = Some(if band {
                DragGesture::Band { from, to: at }
            } else {
                DragGesture::Cut { line: vec![from, at] }
            });
        }
        if !background.clicked() && !background.secondary_clicked() {
            return;
        }
        let dot = geometry
            .messages
            .iter()
            .map(|courier| (at.distance(to_screen * courier.at), courier.flight))
            .filter(|(far, _)| geometry.dots && *far < MESSAGE_HIT_RADIUS_BY_DEVICE[finger])
            .min_by(|a, b| a.0.total_cmp(&b.0));
        let link = geometry
            .links
            .iter()
            .map(|link| (link.route.in_screen_space(to_screen).distance_to(at), link.pair))
            .filter(|(far, _)| *far < LINK_HIT_DISTANCE_BY_DEVICE[finger])
            .min_by(|a, b| a.0.total_cmp(&b.0));
        let named = self.painted_elements.iter().find_map(|thing| match (thing.what, thing.outline) {
            (PaintedElementKind::Name(actor), ElementOutline::Box(rect)) if rect.contains(at) => Some(actor),
            _ => None,
        });
        let (selection, target) =
            match (dot.and_then(|(_, index)| inputs.view.in_flight.get(index)), named, link) {
                (Some(flight), ..) => {
                    (Selection::Message(flight.id), Some(FaultMenuTarget::Message(flight.id)))
                }
                (None, Some(actor), _) => (Selection::Actor(actor), Some(FaultMenuTarget::Actor(actor))),
                (None, None, Some((_, (a, b)))) => (Selection::Link(a, b), Some(FaultMenuTarget::Link(a, b))),
                (None, None, None) => (Selection::None, None),
            };
        if selection != *inputs.selection {
            actions.push(Action::Select(selection));
        }
        if let (true, Some(target)) = (background.secondary_clicked(), target) {
            self.open_menu(target, at);
        }
    }

    /// Updates the drag in progress: follows the pointer, previews the effect, and applies it on release.
    #[expect(
        clippy::too_many_arguments,
        reason = "a drag reads the whole picture and writes to the paint and the list"
    )]
    pub(super) fn update_drag(
        &mut self,
        ui: &mut Ui,
        inputs: &CanvasInputs<'_>,
        geometry: &NetworkGeometry,
        rect: Rect,
        to_screen: TSTransform,
        painter: &mut CanvasPainter<'_>,
        actions: &mut Vec<Action>,
    ) {
        let Some(mut drag) = self.drag.take() else {
            if self.previewed_command.take().is_some() {
                actions.push(Action::Preview(None));
            }
            return;
        };
        let (pointer, down, escape) = ui.input(|input| {
            (input.pointer.interact_pos(), input.pointer.primary_down(), input.key_pressed(Key::Escape))
        });
        if escape {
            return;
        }
        if let Some(at) = pointer {
            drag.extend_to(at, &self.actor_layout, to_screen);
        }
        let commands = match &drag {
            DragGesture::Cut { line } => gesture::partition_commands_for_drawn_line(
                line,
                inputs.view,
                geometry,
                &self.actor_layout,
                to_screen,
            ),
            DragGesture::Join { .. } | DragGesture::Band { .. } => Vec::new(),
        };
        if down {
            self.paint_drag_preview(&drag, &commands, rect, to_screen, painter);
            let first = commands.first().cloned();
            if first != self.previewed_command {
                actions.push(Action::Preview(first.clone()));
                self.previewed_command = first;
            }
            self.drag = Some(drag);
            return;
        }
        match drag {
            DragGesture::Cut { .. } => actions.extend(commands.into_iter().map(Action::Do)),
            DragGesture::Band { from, to } => {
                let marked =
                    gesture::nodes_in_box(Rect::from_two_pos(from, to), &self.actor_layout, to_screen);
                actions.push(Action::Select(match marked.as_slice() {
                    [] => Selection::None,
                    [one] => Selection::Actor(*one),
                    _ => Selection::Actors(marked),
                }));
            }
            DragGesture::Join { from, over: Some(over), to } if over != from => {
                self.open_menu(FaultMenuTarget::Link(from, over), to);
                actions.push(Action::Select(Selection::Link(from.min(over), from.max(over))));
            }
            DragGesture::Join { .. } => {}
        }
    }

    fn paint_drag_preview(
        &mut self,
        drag: &DragGesture,
        commands: &[Command],
        rect: Rect,
        to_screen: TSTransform,
        painter: &mut CanvasPainter<'_>,
    ) {
        let act = painter.palette.accent;
        match drag {
            DragGesture::Cut { line } => {
                primitives::push_dashed_line(
                    &mut painter.shapes,
                    line,
                    Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, act),
                );
                let words = commands.iter().map(partition::format_partition).collect::<Vec<_>>().join(", ");
                if let (Some(end), false) = (line.last(), words.is_empty()) {
                    let style = LabelStyle::monospace(TextSize::Secondary);
                    let place = (*end + vec2(14.0, -10.0), Align2::LEFT_BOTTOM);
                    let text = if words.len() > 60 { format!("{} links", commands.len()) } else { words };
                    let (_, size) = self.label_cache.anchored_text_shape(
                        painter.painter,
                        place,
                        style,
                        &text,
                        painter.palette.text,
                    );
                    let inside = (rect.right() - 8.0 - size.right()).min(0.0);
                    let place = (place.0 + vec2(inside, 0.0), place.1);
                    let (shape, size) = self.label_cache.anchored_text_shape(
                        painter.painter,
                        place,
                        style,
                        &text,
                        painter.palette.text,
                    );
                    let ground = size.expand2(vec2(7.0, 4.0));
                    painter.shapes.push(Shape::rect_filled(
                        ground,
                        CornerRadius::same(spacing::CONTROL_CORNER_RADIUS),
                        painter.palette.raised,
                    ));
                    painter.shapes.push(shape);
                }
            }
            DragGesture::Band { from, to } => {
                let band = Rect::from_two_pos(*from, *to);
                painter.shapes.push(Shape::rect_filled(
                    band,
                    CornerRadius::same(4),
                    act.gamma_multiply(0.12),
                ));
                let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, act);
                painter.shapes.push(Shape::rect_stroke(
                    band,
                    CornerRadius::same(4),
                    stroke,
                    StrokeKind::Inside,
                ));
            }
            DragGesture::Join { from, to, over } => {
                let Some(start) = self.actor_layout.position_of(*from) else { return };
                let end = over
                    .and_then(|over| self.actor_layout.position_of(over))
                    .map_or(*to, |position| to_screen * position.at);
                let start = to_screen * start.at;
                let heading = (end - start).normalized();
                let stroke = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, act);
                painter.shapes.push(Shape::line_segment([start, end], stroke));
                let side = vec2(-heading.y, heading.x);
                let tip = end - heading * if over.is_some() { 34.0 } else { 0.0 };
                for turn in [0.5, -0.5] {
                    painter.shapes.push(Shape::line_segment(
                        [tip - heading * 10.0 + side * (10.0 * turn), tip],
                        stroke,
                    ));
                }
            }
        }
        painter.flush_shapes();
    }

    pub(super) fn handle_isolate_shortcut(
        &mut self,
        ui: &Ui,
        inputs: &CanvasInputs<'_>,
        actions: &mut Vec<Action>,
    ) {
        if !inputs.keys || self.open_fault_menu.is_some() || ui.ctx().text_edit_focused() {
            return;
        }
        let all_actors: Vec<ActorId> = inputs.view.actors.iter().map(|actor| actor.id).collect();
        let Some(command) = partition::isolate_command(inputs.selection.actors(), &all_actors) else {
            return;
        };
        if ui.input_mut(|input| input.consume_key(Modifiers::NONE, Key::X)) {
            actions.push(Action::Do(command));
        }
    }
}

fn actor_widget_id(ui: &Ui, actor: ActorId) -> Id {
    ui.scope_id().with(("actor", actor))
}

fn is_activation_key_pressed(ui: &Ui) -> bool {
    ui.input(|input| input.key_pressed(Key::Enter) || input.key_pressed(Key::Space))
}

fn is_menu_key_pressed(ui: &Ui) -> bool {
    ui.input(|input| input.key_pressed(Key::Menu) || (input.modifiers.shift && input.key_pressed(Key::F10)))
}

fn is_clicked_via_accesskit(ui: &Ui, id: Id) -> bool {
    ui.input(|input| input.has_accesskit_action_request(id, egui::accesskit::Action::Click))
}

/// Whether `command` is a single-actor command, such as a crash or a restart, that names `actor` by ID. Selecting the actor by
/// role or site does not count.
fn command_targets_actor(command: &Command, actor: ActorId) -> bool {
    let selector = match command {
        Command::Crash { who: selector, .. }
        | Command::Restart(selector)
        | Command::Pause { who: selector, .. }
        | Command::Resume(selector)
        | Command::Slow { who: selector, .. }
        | Command::Clock { who: selector, .. }
        | Command::Disk { who: selector, .. }
        | Command::Byzantine { who: selector, .. }
        | Command::Fire { who: selector, .. } => selector,
        _ => return false,
    };
    *selector == ActorSelector::Actor(actor)
}

fn show_actor_tooltip(ui: &mut Ui, actor: &sim::view::ActorView, names: DisplayNames, roster: &Roster) {
    let name = capitalized(&roster.kind_prefixed_id(actor.id));
    let headline = match actor.status {
        ActorStatus::Down => format!("{name} is down"),
        ActorStatus::NotStarted => format!("{name} has not been started"),
        _ if actor.headline.is_empty() => match actor.role {
            Some(role) => format!("{name} ({})", names.title(NameKind::Role, role.label)),
            None => name,
        },
        _ if name.starts_with(&capitalized(&actor.headline)) => name,
        _ => format!("{name}: {}", actor.headline),
    };
    ui.label(theme::heading_text(headline));
    let details = nodes::actor_tooltip(actor, names);
    if !details.is_empty() {
        ui.label(theme::secondary_text(ui, details));
    }
}

fn show_message_tooltip(ui: &mut Ui, flight: &sim::view::InFlightMessageView, names: DisplayNames) {
    ui.label(theme::heading_text(super::menu::message_title(names, flight.kind, flight.from, flight.to)));
    if !flight.detail.is_empty() {
        ui.label(theme::mono_text(flight.detail.as_str()));
    }
    let when = match (flight.held, flight.waiting, flight.will_be_lost) {
        (true, ..) => format!("Sent at {}; held until you deliver or release it", flight.sent),
        (_, true, _) => format!("Arrived at {}; queued because {} is busy", flight.arrives, flight.to),
        (.., true) => format!("Sent at {}; will be lost because of a partition", flight.sent),
        _ => format!("Sent at {}, due to arrive at {}", flight.sent, flight.arrives),
    };
    ui.label(theme::secondary_text(ui, when));
}
