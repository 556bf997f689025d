//! Draws a grip on each item that has a [`Handle`], and turns drags and arrow keys into the handle's new value.
//!
//! Grips are painted in every frame, on top of the cached picture, so that one follows the pointer while a long run is replayed.

use actions::HandleDrag;
use actions::within::Within;
use eframe::egui::accesskit::Action;
use eframe::egui::emath::Rot2;
use eframe::egui::{
    CursorIcon, EventFilter, Id, Key, Pos2, Rect, Response, Role, Sense, Shape, Stroke, Ui, Vec2, WidgetInfo,
};
use sim::Span;
use sim::whiteboard::{Handle, HandleUnit};

use crate::theme;

/// The radius of a grip on a line, before the picture is enlarged.
pub(super) const GRIP_RADIUS: f32 = 10.0;
/// The radius of the outline round a token, before the picture is enlarged.
const TOKEN_OUTLINE_RADIUS: f32 = 13.5;
/// The radius of the knob on each side of a token, and its distance from the token's centre, before the picture is enlarged.
const KNOB_RADIUS: f32 = 8.0;
const KNOB_DISTANCE: f32 = 20.0;
/// The least and the greatest width of the area that takes a drag. It is smaller only where grips are crowded.
const TARGET_SIZES: [f32; 2] = [24.0, 44.0];
/// The keys that move a focused grip, each with its number of steps.
const KEY_STEPS: [(Key, i64); 6] = [
    (Key::ArrowRight, 1),
    (Key::ArrowUp, 1),
    (Key::PageUp, 10),
    (Key::ArrowLeft, -1),
    (Key::ArrowDown, -1),
    (Key::PageDown, -10),
];

/// The path along which a grip moves.
#[derive(Clone, Copy)]
pub(super) enum Track {
    /// A horizontal line. The scale is negative if the value grows to the left.
    Line { points_per_unit: f64 },
    /// A circle, on which the value is in degrees.
    Circle { centre: Pos2 },
}

/// A handle, and where the picture has drawn its item.
#[derive(Clone)]
pub(super) struct Grip {
    pub handle: Handle,
    pub centre: Pos2,
    pub track: Track,
}

impl Grip {
    /// The same grip in a picture that is enlarged by `zoom` and then moved by `shift`.
    pub fn transformed(mut self, zoom: f32, shift: Vec2) -> Self {
        self.centre = self.centre * zoom + shift;
        match &mut self.track {
            Track::Line { points_per_unit } => *points_per_unit *= f64::from(zoom),
            Track::Circle { centre } => *centre = *centre * zoom + shift,
        }
        self
    }

    /// The value after a drag between these points.
    fn value_after_drag(&self, from: Pos2, to: Pos2) -> i64 {
        let change = match self.track {
            Track::Line { points_per_unit } => f64::from(to.x - from.x) / points_per_unit,
            Track::Circle { centre } => {
                f64::from(((to - centre).angle() - (from - centre).angle()).to_degrees())
            }
        };
        // A mere click must not move a value that lies between two steps.
        if change.abs() < self.handle.step as f64 / 2.0 {
            return self.handle.value;
        }
        self.handle.snap(self.handle.value.saturating_add(change.round() as i64))
    }

    fn centre_at(&self, value: i64) -> Pos2 {
        let change = value.saturating_sub(self.handle.value) as f64;
        match self.track {
            Track::Line { points_per_unit } => self.centre + Vec2::X * (change * points_per_unit) as f32,
            Track::Circle { centre } => {
                centre + Rot2::from_angle(change.to_radians() as f32) * (self.centre - centre)
            }
        }
    }
}

/// The input state of a picture's grips.
#[derive(Default)]
pub(super) struct Grips {
    /// The grip that the pointer holds, as it was when it was pressed, and where that was.
    pressed: Option<(Grip, Pos2)>,
    /// The latest request, for as long as the pointer or a key holds its grip.
    held: Option<HandleDrag>,
    request: Option<HandleDrag>,
}

impl Grips {
    /// Returns what the user asks for in this frame.
    pub fn take_request(&mut self) -> Option<HandleDrag> {
        self.held = self.request.take();
        self.held.clone()
    }

    pub fn is_held(&self) -> bool {
        self.held.is_some()
    }

    /// Shows the grips of a picture that is enlarged by `zoom` and has its top-left corner at `origin`.
    pub fn show(&mut self, ui: &Ui, grips: &[Grip], origin: Pos2, zoom: f32) {
        if !grips.is_empty() {
            run::on_demand::call(|| {
                (0..grips.len()).for_each(|index| self.show_grip(ui, grips, index, origin, zoom))
            });
        }
    }

    fn show_grip(&mut self, ui: &Ui, grips: &[Grip], index: usize, origin: Pos2, zoom: f32) {
        let grip = &grips[index];
        let others = grips.iter().enumerate().filter(|(other, _)| *other != index);
        let room =
            others.map(|(_, other)| (other.centre - grip.centre).abs().max_elem()).fold(f32::MAX, f32::min);
        let width_with_knobs = 2.0 * (KNOB_DISTANCE + KNOB_RADIUS) * zoom;
        let has_knobs = matches!(grip.track, Track::Circle { .. }) && room >= 2.0 * KNOB_DISTANCE * zoom;
        let largest = if has_knobs { width_with_knobs.max(TARGET_SIZES[1]) } else { TARGET_SIZES[1] };
        let size = Vec2::splat(room.within(TARGET_SIZES[0], largest));
        let target = Rect::from_center_size(grip.centre + origin.to_vec2(), size);

        let response = ui.interact(target, Id::unique(("grip", &grip.handle.id)), Sense::drag());
        describe(ui, &response, &grip.handle);

        let value =
            self.pointer_value(ui, &response, grip, origin).or_else(|| self.key_value(ui, &response, grip));
        if let Some(value) = value {
            self.request = Some(HandleDrag { handle: grip.handle.clone(), value });
        }

        let centre = grip.centre_at(value.unwrap_or(grip.handle.value));
        let look = match grip.track {
            Track::Line { .. } => Look::Disc,
            Track::Circle { centre: middle } => {
                Look::Outline { tangent: (centre - middle).normalized().rot90(), has_knobs }
            }
        };
        paint(ui, &response, look, centre + origin.to_vec2(), zoom);
        if response.dragged() {
            ui.ctx().set_cursor_icon(CursorIcon::Grabbing);
        } else if response.hovered() {
            // A tooltip would cover the labels that the drag has just changed.
            ui.ctx().set_cursor_icon(CursorIcon::Grab);
        }
    }

    fn pointer_value(&mut self, ui: &Ui, response: &Response, grip: &Grip, origin: Pos2) -> Option<i64> {
        if !response.dragged() && !response.drag_stopped() {
            return None;
        }

        // The picture changes during a drag, so distances are measured on the picture in which it began.
        let pointer = response.interact_pointer_pos()?;
        if response.drag_started() {
            let pressed_at = ui.input(|input| input.pointer.press_origin()).unwrap_or(pointer);
            self.pressed = Some((grip.clone().transformed(1.0, origin.to_vec2()), pressed_at));
            response.request_focus();
        }
        let (pressed, pressed_at) =
            self.pressed.as_ref().filter(|(pressed, _)| pressed.handle.id == grip.handle.id)?;
        Some(pressed.value_after_drag(*pressed_at, pointer))
    }

    /// The value that the keyboard or a screen reader asks for. A key that is held down continues one gesture.
    fn key_value(&self, ui: &Ui, response: &Response, grip: &Grip) -> Option<i64> {
        let has_focus = response.has_focus();
        if has_focus {
            let filter =
                EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
            ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, filter));
        }

        // The left and right arrows move a grip in their direction, even if its value grows to the left.
        let is_reversed = matches!(grip.track, Track::Line { points_per_unit } if points_per_unit < 0.0);
        let (steps, is_key_down) = ui.input(|input| {
            let requests = |action| input.num_accesskit_action_requests(response.id, action) as i64;
            let mut steps = requests(Action::Increment) - requests(Action::Decrement);
            let mut is_key_down = false;
            for (key, size) in KEY_STEPS.into_iter().filter(|_| has_focus) {
                let sign =
                    if is_reversed && matches!(key, Key::ArrowLeft | Key::ArrowRight) { -1 } else { 1 };
                steps += sign * size * input.num_presses(key) as i64;
                is_key_down |= input.key_down(key);
            }
            (steps, is_key_down)
        });

        let handle = &grip.handle;
        let held = self.held.as_ref().filter(|held| held.handle.id == handle.id).map(|held| held.value);
        match steps {
            0 => held.filter(|_| is_key_down),
            _ => Some(handle.snap(held.unwrap_or(handle.value).saturating_add(steps * handle.step))),
        }
    }
}

fn describe(ui: &Ui, response: &Response, handle: &Handle) {
    response.widget_info(|| WidgetInfo::labeled(Role::Slider, true, &handle.name));
    ui.ctx().accesskit_node_builder(response.id, |node| {
        node.set_value(format_value(handle));
        node.set_numeric_value(handle.value as f64);
        node.set_min_numeric_value(*handle.range.start() as f64);
        node.set_max_numeric_value(*handle.range.end() as f64);
        node.set_numeric_value_step(handle.step as f64);
        node.add_action(Action::Increment);
        node.add_action(Action::Decrement);
    });
}

fn format_value(handle: &Handle) -> String {
    let value = handle.value;
    match handle.unit {
        HandleUnit::Count => value.to_string(),
        HandleUnit::Degrees => format!("{value} degrees"),
        HandleUnit::Nanoseconds => {
            format!("{}{}", if value < 0 { "−" } else { "" }, Span(value.unsigned_abs()))
        }
    }
}

/// How a grip is painted.
#[derive(Clone, Copy)]
enum Look {
    /// A disc with two arrowheads.
    Disc,
    /// An outline that leaves a token's name visible. Its arrowheads are on knobs, unless another token is too close.
    Outline { tangent: Vec2, has_knobs: bool },
}

fn paint(ui: &Ui, response: &Response, look: Look, at: Pos2, zoom: f32) {
    let palette = theme::palette(ui);
    let painter = ui.painter();
    let radius = zoom * if matches!(look, Look::Disc) { GRIP_RADIUS } else { TOKEN_OUTLINE_RADIUS };

    if response.hovered() || response.dragged() {
        painter.circle_stroke(at, radius + 3.0, (6.0, palette.accent.gamma_multiply(0.25)));
    } else if response.has_focus() {
        painter.circle_stroke(at, radius + 3.5, theme::focus_ring_stroke(ui));
    }

    let (direction, base, ink) = match look {
        Look::Disc => {
            painter.circle(at, radius, palette.accent, (1.5, palette.canvas));
            (Vec2::X, 1.6 * zoom, palette.on_accent)
        }
        Look::Outline { tangent, has_knobs: true } => {
            painter.circle_stroke(at, radius - 1.5 * zoom, (2.5 * zoom, palette.accent));
            for outwards in [tangent, -tangent] {
                let knob = at + outwards * KNOB_DISTANCE * zoom;
                painter.circle_filled(knob, KNOB_RADIUS * zoom, palette.accent);

                // At a slant, a triangle could point in any of three directions.
                let chevron = [(-1.5, -3.8), (2.5, 0.0), (-1.5, 3.8)]
                    .map(|(ahead, aside)| knob + (outwards * ahead + outwards.rot90() * aside) * zoom);
                painter.line(chevron.to_vec(), Stroke::new(1.8 * zoom, palette.on_accent));
            }
            return;
        }
        Look::Outline { tangent, has_knobs: false } => {
            painter.circle_stroke(at, radius, (2.0, palette.accent));
            (tangent, radius + 2.5, palette.accent)
        }
    };
    for outwards in [direction, -direction] {
        let foot = at + outwards * base;
        let side = outwards.rot90() * 4.0 * zoom;
        let corners = vec![foot + outwards * 5.2 * zoom, foot - side, foot + side];
        painter.add(Shape::convex_polygon(corners, ink, Stroke::NONE));
    }
}
