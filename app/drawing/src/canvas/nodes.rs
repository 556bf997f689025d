//! Paints nodes (discs) and clients (squares). Their text is placed by [`super::text_layout`].
//!
//! A node's ring shows its role: thick with a crown for a leader, a hollow crown for a stale leader, and dashed for a
//! candidate. The arc around the ring is the time left on its timer, and a ring in the accent colour marks the selection.
//! Faults appear as badges along the rim.

use std::fmt::Write as _;

use actions::icon::Icon;
use actions::within::Within;
use eframe::egui::{
    Color32, CornerRadius, Painter, Pos2, Rect, Shape, Stroke, StrokeKind, Vec2, emath::TSTransform, pos2,
    vec2,
};
use sim::kit::{pluralize, with_indefinite_article};
use sim::lab::roster::ActorIcon;
use sim::names::{DisplayNames, NameKind};
use sim::trace::timeline_data::{Role, RoleCategory, TimelineActorState};
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, MessageId, Span, TimelineData};

use super::actor_layout::{
    ActorGroupFrame, ActorPosition, MIN_RADIUS_FOR_RAISED_CROWN, radius_with_status_rings,
};
use super::decorations::{crown_rect, fault_badges, has_leader_crown};
use super::labels::LabelCache;
use super::primitives;
use super::text_layout::{PlacedCanvasTexts, QUEUE_INDICATOR_GEOMETRY, TextEmphasis};
use crate::icons;
use crate::theme::{Palette, blend_colours, spacing};

/// How long an actor pulses after a state change, in virtual time.
pub const STATE_CHANGE_PULSE_DURATION: Span = Span::millis(350);
/// How far the text colour of a dimmed actor is blended into the background, from 0 (unchanged) to 255 (invisible).
const DIMMED_TEXT_FADE_AMOUNT: u16 = 170;

/// An actor's interaction state, which determines its highlight rings.
#[derive(Debug, Clone, Copy, Default)]
pub struct ActorHighlights {
    /// The actor is selected, alone or with others.
    pub selected: bool,
    /// The actor has keyboard focus.
    pub focused: bool,
    /// The pointer is over the actor.
    pub hovered: bool,
    /// The actor is the target of a fault that the user is previewing, for example by hovering over it in a menu.
    pub previewed: bool,
}

/// The painting context for one frame of the canvas. It buffers shapes and icons until [`CanvasPainter::flush_shapes`].
pub struct CanvasPainter<'a> {
    pub painter: &'a Painter,
    pub palette: &'static Palette,
    /// The transform from scene to screen coordinates.
    pub to_screen: TSTransform,
    /// The buffered shapes. Icons are painted on top of them.
    pub shapes: Vec<Shape>,
    /// The buffered icons: (icon, centre, size, colour).
    pub icons: Vec<(Icon, Pos2, f32, Color32)>,
    /// Simplified mode for the welcome screen, which omits timers and state-change pulses.
    pub plain: bool,
    /// Reduced motion: decorative animations are off.
    pub still: bool,
    /// The in-flight messages that the causal filter dims, sorted by ID.
    pub dim: Vec<MessageId>,
}

impl<'a> CanvasPainter<'a> {
    /// Creates a painting context with empty buffers.
    pub fn new(painter: &'a Painter, palette: &'static Palette, to_screen: TSTransform) -> Self {
        Self {
            painter,
            palette,
            to_screen,
            shapes: Vec::with_capacity(256),
            icons: Vec::new(),
            plain: false,
            still: false,
            dim: Vec::new(),
        }
    }

    /// Paints the buffered shapes and then the icons, and clears both buffers.
    pub fn flush_shapes(&mut self) {
        self.painter.extend(std::mem::take(&mut self.shapes));
        for (icon, at, size, colour) in self.icons.drain(..) {
            icons::paint_icon(self.painter, icon, at, size, colour);
        }
    }

    /// Converts an actor's position and radius to screen coordinates.
    fn position_on_screen(&self, position: &ActorPosition) -> ActorPosition {
        ActorPosition {
            at: self.to_screen * position.at,
            radius: position.radius * self.to_screen.scaling,
            ..*position
        }
    }

    /// Paints a node with its fault badges, its highlight rings and, if it is a leader, a crown icon.
    pub fn paint_node(&mut self, position: &ActorPosition, actor: &ActorView, highlights: ActorHighlights) {
        let position = self.position_on_screen(position);
        match actor.status {
            ActorStatus::Down => self.paint_crashed_node(position.at, position.radius),
            ActorStatus::NotStarted => self.shapes.push(Shape::circle_stroke(
                position.at,
                position.radius,
                Stroke::new(spacing::HAIRLINE_WIDTH, self.palette.faded_colour(self.palette.down)),
            )),
            ActorStatus::Up | ActorStatus::Paused => self.paint_running_node(&position, actor),
        }
        if has_leader_crown(actor) {
            self.paint_crown(&position, actor.stale, highlights.selected || highlights.focused);
        }
        self.paint_highlight_rings(&position, highlights);
        self.paint_fault_badges(&position, actor);
    }

    /// Dims an actor by painting a translucent cover over it. Without a crown, the space above the actor may hold
    /// a message's label, which must not be covered.
    pub(super) fn dim_actor_and_crown(&mut self, position: &ActorPosition, has_crown: bool) {
        let position = self.position_on_screen(position);
        let veil = self.palette.canvas.gamma_multiply(0.68);
        // The crown and badges are icons, so flush them first to get them under the cover.
        self.flush_shapes();
        self.shapes.push(Shape::circle_filled(position.at, radius_with_status_rings(position.radius), veil));
        if has_crown {
            self.shapes.push(Shape::rect_filled(crown_rect(&position).expand(1.0), 0, veil));
        }
    }

    fn paint_crashed_node(&mut self, centre: Pos2, radius: f32) {
        let colour = self.palette.down;
        self.shapes.push(Shape::circle_filled(centre, radius, self.palette.canvas));
        primitives::push_dashed_ring(
            &mut self.shapes,
            centre,
            radius,
            Stroke::new(spacing::LINE_WIDTH, colour),
        );
        if radius >= 10.0 {
            let arm = radius * std::f32::consts::FRAC_1_SQRT_2;
            primitives::push_cross(
                &mut self.shapes,
                centre,
                arm,
                Stroke::new(spacing::HAIRLINE_WIDTH, self.palette.faded_colour(colour)),
            );
            if self.plain {
                // The name is in the disc, and the cross would run through it.
                self.shapes.push(Shape::circle_filled(centre, 0.66 * radius, self.palette.canvas));
            }
        }
    }

    fn paint_running_node(&mut self, position: &ActorPosition, actor: &ActorView) {
        let (at, radius) = (position.at, position.radius);
        let rank = actor.role.map_or(RoleCategory::Follower, |role| role.rank);
        let colour = self.palette.role_colour(primitives::theme_role_for_category(rank));
        let fill = self.palette.role_fill_colour(primitives::theme_role_for_category(rank));
        let thick = if radius >= 30.0 {
            spacing::LARGE_ROLE_RING_STROKE_WIDTH
        } else {
            spacing::HIGHLIGHT_RING_STROKE_WIDTH.max(radius * 0.12).min(spacing::LARGE_ROLE_RING_STROKE_WIDTH)
        };
        let thick = if radius < 14.0 { 2.0 } else { thick };
        match rank {
            RoleCategory::Leader => {
                self.shapes.push(Shape::circle_filled(at, radius, fill));
                self.shapes.push(Shape::circle_stroke(at, radius - thick / 2.0, Stroke::new(thick, colour)));
            }
            RoleCategory::Candidate => {
                self.shapes.push(Shape::circle_filled(at, radius, fill));
                primitives::push_dashed_ring(
                    &mut self.shapes,
                    at,
                    radius - thick / 2.0,
                    Stroke::new(thick, colour),
                );
            }
            RoleCategory::Learner => {
                self.shapes.push(Shape::circle_filled(at, radius, self.palette.canvas));
                self.shapes.push(Shape::circle_stroke(
                    at,
                    radius,
                    Stroke::new(spacing::HAIRLINE_WIDTH, colour),
                ));
            }
            RoleCategory::Follower | RoleCategory::Client if radius < 14.0 => {
                primitives::push_outlined_dot(&mut self.shapes, at, radius, colour, fill);
            }
            RoleCategory::Follower | RoleCategory::Client => {
                self.shapes.push(Shape::circle_filled(at, radius, fill));
                self.shapes.push(Shape::circle_stroke(at, radius, Stroke::new(spacing::LINE_WIDTH, colour)));
            }
        }
        if let Some((whole, left)) = actor.timer.filter(|(whole, _)| whole.0 > 0 && !self.plain) {
            let part = (left.0 as f64 / whole.0 as f64) as f32;
            if radius >= 10.0 && part > 0.01 {
                let points = primitives::arc_points(
                    at,
                    (radius + 4.0).min(radius_with_status_rings(radius) - 1.0),
                    part,
                );
                self.shapes
                    .push(Shape::line(points, Stroke::new(if radius >= 20.0 { 2.0 } else { 1.2 }, colour)));
            }
        }
    }

    fn paint_crown(&mut self, position: &ActorPosition, is_stale: bool, has_selection_ring: bool) {
        let rect = crown_rect(position);
        // Move the crown down to the disc unless a selection ring is in between.
        let down = if has_selection_ring || position.radius < MIN_RADIUS_FOR_RAISED_CROWN {
            0.0
        } else {
            radius_with_status_rings(position.radius) - position.radius - 1.0
        };
        let icon = if is_stale { Icon::StaleLeaderCrown } else { Icon::LeaderCrown };
        let size = rect.width();
        let middle = pos2(position.at.x, rect.top() + 0.42 * size + down);
        self.icons.push((icon, middle, size, self.palette.leader));
    }

    /// Paints an actor's fault badges: paused, slow, disk, clock and Byzantine.
    fn paint_fault_badges(&mut self, position: &ActorPosition, actor: &ActorView) {
        for (icon, at, half) in fault_badges(position, actor) {
            self.shapes.push(Shape::circle_filled(at, half, self.palette.raised));
            self.shapes.push(Shape::circle_stroke(
                at,
                half,
                Stroke::new(spacing::HAIRLINE_WIDTH, self.palette.soft),
            ));
            self.icons.push((icon, at, half * 1.45, self.palette.text));
        }
    }

    /// Paints the actors' text. `regions` are the frames around sites or groups. Text that is
    /// painted on a backdrop uses the frame's fill colour when it lies inside a frame.
    pub(super) fn paint_texts_in_regions(
        &mut self,
        regions: &[ActorGroupFrame],
        labels: &LabelCache,
        texts: &PlacedCanvasTexts,
        is_dimmed: &dyn Fn(ActorId) -> bool,
    ) {
        let palette = self.palette;
        for text in &texts.texts {
            let colour = match text.ink {
                TextEmphasis::Normal => palette.text,
                TextEmphasis::Secondary => palette.soft,
                TextEmphasis::Faint => palette.faint,
            };
            let dim = text.of.is_some_and(is_dimmed);
            let colour =
                if dim { blend_colours(colour, palette.canvas, DIMMED_TEXT_FADE_AMOUNT) } else { colour };
            if text.ground {
                let ground = text.rect.expand2(vec2(2.0, -1.0));
                let is_framed =
                    regions.iter().any(|region| (self.to_screen * region.rect).contains(ground.center()));
                let fill = if is_framed { palette.panel } else { palette.canvas };
                self.shapes.push(Shape::rect_filled(ground, CornerRadius::same(3), fill));
            }
            self.shapes.push(labels.galley_shape(text.rect.min, text.galley.clone(), colour));
        }
        for stack in &texts.stacks {
            let (bar, apart, max_bars) = QUEUE_INDICATOR_GEOMETRY;
            for place in 0..stack.count.min(max_bars) {
                let corner = stack.corner - vec2(0.0, apart * place as f32);
                let rect = Rect::from_min_max(corner - bar, corner);
                self.shapes.push(Shape::rect_filled(rect, CornerRadius::same(1), palette.soft));
            }
        }
    }

    /// Paints the icon that shows what kind of component an actor is, such as a database, on top of the actor. Call
    /// [`CanvasPainter::flush_shapes`] first, or the actor's buffered shape would cover the icon.
    pub(super) fn paint_actor_kind_icon(&self, position: &ActorPosition, symbol: ActorIcon, is_faint: bool) {
        let ActorPosition { at, radius, actor } = self.position_on_screen(position);
        let colour = if is_faint { self.palette.faint } else { self.palette.text };
        let size = radius * if actor.is_client() { 1.35 } else { 1.15 };
        icons::paint_actor_symbol(self.painter, symbol, at, size.round(), colour);
    }

    fn paint_highlight_rings(&mut self, position: &ActorPosition, highlights: ActorHighlights) {
        let at = position.at;
        let out = radius_with_status_rings(position.radius) - spacing::HIGHLIGHT_RING_STROKE_WIDTH / 2.0;
        if highlights.hovered && !highlights.selected {
            let colour = self.palette.faded_colour(self.palette.accent);
            self.shapes.push(Shape::circle_stroke(at, out, Stroke::new(spacing::LINE_WIDTH, colour)));
        }
        if highlights.selected || highlights.focused {
            self.shapes.push(Shape::circle_stroke(
                at,
                out,
                Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, self.palette.accent),
            ));
        }
        if highlights.focused && highlights.selected {
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, self.palette.accent);
            self.shapes.push(Shape::circle_stroke(at, out + 4.0, stroke));
        }
        if highlights.previewed {
            let colour = self.palette.faded_colour(self.palette.accent);
            primitives::push_dashed_ring(
                &mut self.shapes,
                at,
                out + 3.0,
                Stroke::new(spacing::LINE_WIDTH, colour),
            );
        }
    }

    /// Paints an expanding, fading ring around an actor whose state has just changed.
    pub fn paint_state_change_pulse(
        &mut self,
        position: &ActorPosition,
        timeline: &TimelineData,
        now: sim::Time,
    ) {
        if self.still || self.plain {
            return;
        }
        let Some(band) = timeline.state_period_at(position.actor, now) else { return };
        let age = now.since(band.from);
        if band.from == sim::Time::ZERO || age >= STATE_CHANGE_PULSE_DURATION {
            return;
        }
        let part = age.0 as f32 / STATE_CHANGE_PULSE_DURATION.0 as f32;
        let colour = match band.state {
            TimelineActorState::Role(role) => primitives::role_colour(self.palette, role.rank),
            TimelineActorState::Up | TimelineActorState::Down | TimelineActorState::Paused => {
                self.palette.down
            }
        };
        let radius = position.radius * self.to_screen.scaling + 5.0 + 16.0 * part;
        let stroke = Stroke::new(3.0 * (1.0 - part) + 0.5, colour.gamma_multiply(0.8 * (1.0 - part)));
        self.shapes.push(Shape::circle_stroke(self.to_screen * position.at, radius, stroke));
    }

    /// Paints a client's square with its fault badges and highlight rings.
    pub fn paint_client(&mut self, position: &ActorPosition, actor: &ActorView, highlights: ActorHighlights) {
        let position = self.position_on_screen(position);
        let half = position.radius;
        let rect = Rect::from_center_size(position.at, Vec2::splat(2.0 * half));
        let corner = CornerRadius::same((half * 0.4).within(4.0, 12.0) as u8);
        let up = actor.status == ActorStatus::Up;
        let line = if up { self.palette.soft } else { self.palette.down };
        let fill = if up { self.palette.panel } else { self.palette.canvas };
        self.shapes.push(Shape::rect_filled(rect, corner, fill));
        self.shapes.push(Shape::rect_stroke(
            rect,
            corner,
            Stroke::new(spacing::LINE_WIDTH, line),
            StrokeKind::Middle,
        ));
        let ring = rect.expand((half * 0.3).within(2.0, 5.0));
        let round = CornerRadius::same(corner.nw.saturating_add(4));
        if highlights.hovered && !highlights.selected {
            let stroke = Stroke::new(spacing::LINE_WIDTH, self.palette.faded_colour(self.palette.accent));
            self.shapes.push(Shape::rect_stroke(ring, round, stroke, StrokeKind::Middle));
        }
        if highlights.selected || highlights.focused {
            let stroke = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, self.palette.accent);
            self.shapes.push(Shape::rect_stroke(ring, round, stroke, StrokeKind::Middle));
        }
        self.paint_fault_badges(&position, actor);
    }
}

/// A role's title with its article: "the leader", "a follower".
pub fn role_with_article(names: DisplayNames, role: Role) -> String {
    let title = names.title(NameKind::Role, role.label);
    if role.rank == RoleCategory::Leader { format!("the {title}") } else { with_indefinite_article(&title) }
}

/// Returns an actor's name for screen readers, such as `Node n1, leader, term 1`. `version_word` is the protocol's word for a
/// period of leadership, such as "term" or "view". If it is empty, the number is left out. `unstarted_label` is the status of a node that
/// has never been started.
pub(super) fn accessible_name(
    actor: &ActorView,
    version_word: &str,
    names: DisplayNames,
    unstarted_label: &str,
) -> String {
    if actor.id.is_client() {
        let mut name = format!("Client {}", actor.id);
        if let Some((what, whom)) = &actor.waiting {
            let _ = write!(name, ", {what}{}{whom}", if whom.is_empty() { "" } else { ", " });
        }
        return name;
    }
    let mut name = format!("Node {}", actor.id);
    match (actor.status, actor.role) {
        (ActorStatus::Down, _) => name.push_str(", down"),
        (ActorStatus::NotStarted, _) => name.extend([", ", unstarted_label]),
        (status, role) => {
            if let Some(role) = role {
                let stale = if actor.stale { "stale " } else { "" };
                let _ = write!(name, ", {stale}{}", names.title(NameKind::Role, role.label));
                if !version_word.is_empty() {
                    let _ = write!(name, ", {version_word} {}", role.version);
                }
            }
            if !actor.badge.is_empty() {
                let _ = write!(name, ", {}", actor.badge);
            }
            if status == ActorStatus::Paused {
                name.push_str(", paused");
            }
        }
    }
    name
}

/// Returns the body of an actor's tooltip. The lab's `names` supply the title of its Byzantine behaviour.
pub(super) fn actor_tooltip(actor: &ActorView, names: DisplayNames) -> String {
    let mut text = String::new();
    let mut add = |line: &str| {
        if !text.is_empty() {
            text.push('\n');
        }
        text.push_str(line);
    };
    if !actor.subline.is_empty() {
        add(&actor.subline);
    }
    if actor.slow > 1 {
        add(&format!("Running {} times slower than normal", actor.slow));
    }
    if !actor.disk.is_empty() {
        add(&format!("Disk: {}", actor.disk));
    }
    if actor.queue > 0 {
        add(&format!("{} queued, counting timers", pluralize(u64::from(actor.queue), "event")));
    }
    if actor.clock_offset != 0 {
        let off = Span(actor.clock_offset.unsigned_abs());
        add(&format!("Clock is {off} {}", if actor.clock_offset > 0 { "ahead" } else { "behind" }));
    }
    if !actor.lies.is_empty() {
        add(&format!("Byzantine behaviour: {}", names.title(NameKind::ByzantineBehaviour, &actor.lies)));
    }
    if let Some(aborted) = &actor.aborted {
        add(&format!("Shut itself down: {}", aborted.reason));
    }
    text
}
