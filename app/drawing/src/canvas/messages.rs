//! Paints links, partition boundaries, messages in flight and lost messages.

use actions::icon::Icon;
use eframe::egui::{Color32, CornerRadius, Pos2, Rect, Shape, Stroke, StrokeKind, vec2};
use sim::MessageId;
use sim::view::{ClusterView, InFlightMessageView};

use super::labels::LabelCache;
use super::network_geometry::{DeliveryState, DrawnLink, DrawnMessage, LinkFault, NetworkGeometry};
use super::nodes::CanvasPainter;
use super::partition_boundary::{PartitionBoundary, PartitionStyle, cut_mark_fraction};
use super::primitives;
use super::text_layout::{MessageLabelPill, PlacedCanvasTexts};
use crate::theme::spacing;

/// The radius of the dot that shows an in-flight message without a label, in points.
const MESSAGE_DOT_RADIUS: f32 = 3.6;
/// The length of the line that trails behind a moving message's label, in points.
const MESSAGE_TAIL_LENGTH: f32 = 26.0;
/// How far a dimmed message's colour is blended into the background, from 0 (unchanged) to 255 (invisible).
const DIMMED_MESSAGE_FADE_AMOUNT: u16 = 170;
/// With more messages in flight than this, each message's dot is drawn smaller and without the short line that trails behind it.
const MAX_MESSAGES_BEFORE_COMPACT_DOTS: usize = 400;

impl CanvasPainter<'_> {
    fn scene_to_screen(&self, pos_in_scene: Pos2) -> Pos2 {
        self.to_screen * pos_in_scene
    }

    /// Paints a link. It is highlighted while it is selected, or crossed by a partition line that the user is drawing.
    pub fn paint_link(&mut self, link: &DrawnLink, is_highlighted: bool) {
        let route = link.route.in_screen_space(self.to_screen);
        let line = route.polyline_points();
        let palette = self.palette;
        let (width, colour) = match (is_highlighted, link.selected) {
            (true, _) => (spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent),
            _ if link.cut == [true, true] => (spacing::HAIRLINE_WIDTH, palette.faded_colour(palette.link)),
            (_, true) => {
                (spacing::HAIRLINE_WIDTH, crate::theme::blend_colours(palette.link, palette.accent, 100))
            }
            _ if link.pair.1.is_client() || !link.busy => {
                (spacing::HAIRLINE_WIDTH, crate::theme::blend_colours(palette.link, palette.canvas, 60))
            }
            _ => (spacing::HAIRLINE_WIDTH, palette.link),
        };
        if link.trouble == Some(LinkFault::Degraded) {
            primitives::push_dashed_line(
                &mut self.shapes,
                &line,
                Stroke::new(width.max(spacing::LINE_WIDTH), colour),
            );
        } else if route.is_straight() {
            self.shapes.push(Shape::line_segment(route.ends, Stroke::new(width, colour)));
        } else {
            self.shapes.push(Shape::line(line, Stroke::new(width, colour)));
        }
        if link.trouble == Some(LinkFault::HoldsMessages) {
            self.icons.push((Icon::Hand, route.point_at(0.5), spacing::SMALL_ICON_SIZE, palette.text));
        }
    }

    /// Paints a partition's boundary as a dashed line or as crosses. For a one-way partition, each affected link also gets an arrow that ends
    /// at a bar, to show the blocked direction.
    pub fn paint_partition_boundary(
        &mut self,
        boundary: &PartitionBoundary,
        geometry: &NetworkGeometry,
        colour: Color32,
    ) {
        let style = boundary.style(&geometry.links);
        for line in boundary.lines.iter().filter(|_| style != PartitionStyle::Crosses) {
            let line = boundary.trim_at_healthy_links(line, &geometry.links);
            let line: Vec<Pos2> = line.iter().map(|at| self.scene_to_screen(*at)).collect();
            primitives::push_dashed_line(
                &mut self.shapes,
                &line,
                Stroke::new(spacing::LINE_WIDTH + 0.3, colour),
            );
        }
        if style != PartitionStyle::Line {
            self.mark_cut_links(boundary, geometry, colour);
        }
        for link in &geometry.links {
            let (a, b) = link.pair;
            let route = link.route.in_screen_space(self.to_screen);
            let back = match (boundary.blocks_messages(a, b), boundary.blocks_messages(b, a)) {
                (true, false) => false,
                (false, true) => true,
                _ => continue,
            };
            let part = boundary.crossing(link).unwrap_or(0.5);
            let (at, heading) = (
                route.point_at(part),
                if back { -route.direction_at(part) } else { route.direction_at(part) },
            );
            let side = vec2(-heading.y, heading.x);
            let tip = at - heading * 4.0;
            let stroke = Stroke::new(spacing::LINE_WIDTH, colour);
            self.shapes.push(Shape::line_segment([at - side * 6.0, at + side * 6.0], stroke));
            self.shapes.push(Shape::convex_polygon(
                vec![tip, tip - heading * 8.0 + side * 4.0, tip - heading * 8.0 - side * 4.0],
                colour,
                Stroke::NONE,
            ));
        }
    }

    /// Puts a cross on each link that a partition cuts.
    fn mark_cut_links(&mut self, boundary: &PartitionBoundary, geometry: &NetworkGeometry, colour: Color32) {
        for link in geometry.links.iter().filter(|link| boundary.blocks_messages(link.pair.0, link.pair.1)) {
            let fraction =
                cut_mark_fraction(link.route, boundary.crossing(link).unwrap_or(0.5), &geometry.links);
            let at = self.scene_to_screen(link.route.point_at(fraction));
            self.shapes.push(Shape::circle_filled(at, 7.0, self.palette.canvas));
            primitives::push_cross(&mut self.shapes, at, 4.0, Stroke::new(spacing::LINE_WIDTH, colour));
        }
    }

    /// Paints the in-flight messages and returns their click targets, each as `(screen rectangle, index in view.flights)`.
    /// Messages queued at their receiver have no target. Neither do messages drawn as dots while `geometry.dots` is set.
    pub fn paint_messages(
        &mut self,
        labels: &LabelCache,
        geometry: &NetworkGeometry,
        view: &ClusterView,
        texts: &PlacedCanvasTexts,
        selected: Option<MessageId>,
    ) -> Vec<(Rect, usize)> {
        let mut found = Vec::new();
        let mut written = Vec::new();
        self.paint_broadcast_lines(geometry);
        let mut pills = texts.pills.iter().peekable();
        for (message, place) in geometry.messages.iter().zip(0usize..) {
            let Some(flight) = view.in_flight.get(message.flight) else { continue };
            if matches!(message.place, DeliveryState::Waiting(_)) {
                continue;
            }
            if let Some(pill) = pills.next_if(|pill| pill.courier == place) {
                written.push((message, flight, pill));
                found.push((pill.rect, message.flight));
                continue;
            }
            // Heartbeats are too frequent to label, and other labels may not fit. Such messages are dots with a tooltip.
            self.paint_message_dot(
                message,
                flight,
                geometry.messages.len() > MAX_MESSAGES_BEFORE_COMPACT_DOTS,
            );
            if !geometry.dots {
                found.push((
                    primitives::centred_rect(self.scene_to_screen(message.at), 18.0, 18.0),
                    message.flight,
                ));
            }
        }
        // Pills are painted over dots, and over each other's tails.
        for (message, flight, pill) in written.iter().filter(|it| it.0.place != DeliveryState::Held) {
            self.paint_pill_tail(message, flight, pill.rect);
        }
        for (message, flight, pill) in written {
            self.paint_message_pill(labels, message, flight, pill, selected == Some(flight.id));
        }
        // Icons are painted last, so they would cover the labels.
        self.icons.retain(|(icon, at, size, _)| {
            *icon != Icon::Hand
                || texts.pills.iter().all(|pill| !pill.rect.expand(size / 2.0 - 1.0).contains(*at))
        });
        found
    }

    fn paint_message_tail(
        &mut self,
        message: &DrawnMessage,
        from: Pos2,
        length: f32,
        width: f32,
        colour: Color32,
    ) {
        let room = message.flown * self.to_screen.scaling;
        let length = length.min(room);
        if length > 2.0 {
            self.shapes.push(Shape::line_segment(
                [from, from - message.heading * length],
                Stroke::new(width, colour),
            ));
        }
    }

    fn pill_colour(&self, message: &DrawnMessage, flight: &InFlightMessageView) -> Color32 {
        let colour = primitives::role_colour(self.palette, message.rank);
        let colour = if flight.routine { self.palette.faded_colour(colour) } else { colour };
        if self.dim.binary_search(&flight.id).is_ok() {
            crate::theme::blend_colours(colour, self.palette.canvas, DIMMED_MESSAGE_FADE_AMOUNT)
        } else {
            colour
        }
    }

    /// Paints the line that trails behind a moving message's label.
    fn paint_pill_tail(&mut self, message: &DrawnMessage, flight: &InFlightMessageView, pill: Rect) {
        let rect = primitives::round_to_pixels(pill, self.painter.pixels_per_point());
        let (size, heading) = (rect.size(), message.heading);
        let reach = (size.x / 2.0 / heading.x.abs().max(0.01)).min(size.y / 2.0 / heading.y.abs().max(0.01));
        let start = rect.center() - heading * (message.flown.min(reach) * 0.6);
        let colour = crate::theme::blend_colours(self.pill_colour(message, flight), self.palette.canvas, 100);
        self.paint_message_tail(message, start, MESSAGE_TAIL_LENGTH, 3.0, colour);
    }

    fn paint_message_pill(
        &mut self,
        labels: &LabelCache,
        message: &DrawnMessage,
        flight: &InFlightMessageView,
        pill: &MessageLabelPill,
        is_selected: bool,
    ) {
        let rect = primitives::round_to_pixels(pill.rect, self.painter.pixels_per_point());
        let (size, palette) = (rect.size(), self.palette);
        let (colour, dim) = (self.pill_colour(message, flight), self.dim.binary_search(&flight.id).is_ok());
        let corner = CornerRadius::same((size.y / 2.0) as u8);
        let ink_colour = if flight.is_request {
            self.shapes.push(Shape::rect_filled(rect, corner, colour));
            if flight.routine || dim {
                palette.text
            } else {
                primitives::text_colour_on_role_background(palette, message.rank)
            }
        } else {
            self.shapes.push(Shape::rect_filled(rect, corner, palette.canvas));
            self.shapes.push(Shape::rect_stroke(
                rect,
                corner,
                Stroke::new(spacing::LINE_WIDTH, colour),
                StrokeKind::Inside,
            ));
            if flight.routine { palette.soft } else { colour }
        };
        let corner = rect.center() - pill.galley.size() / 2.0;
        self.shapes.push(labels.galley_shape(corner, pill.galley.clone(), ink_colour));
        if message.place == DeliveryState::Held {
            self.icons.push((
                Icon::Hand,
                rect.center_top() - vec2(0.0, 9.0),
                spacing::SMALL_ICON_SIZE,
                palette.text,
            ));
        }
        if is_selected {
            let ring = CornerRadius::same((size.y / 2.0 + 3.0) as u8);
            let stroke = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent);
            self.shapes.push(Shape::rect_stroke(rect.expand(3.5), ring, stroke, StrokeKind::Middle));
        }
    }

    fn paint_message_dot(&mut self, message: &DrawnMessage, flight: &InFlightMessageView, is_compact: bool) {
        let at = self.scene_to_screen(message.at);
        let colour = primitives::role_colour(self.palette, message.rank);
        let colour = if flight.routine { self.palette.faded_colour(colour) } else { colour };
        let dim = self.dim.binary_search(&flight.id).is_ok();
        let colour = if dim {
            crate::theme::blend_colours(colour, self.palette.canvas, DIMMED_MESSAGE_FADE_AMOUNT)
        } else {
            colour
        };
        if !self.painter.clip_rect().expand(MESSAGE_TAIL_LENGTH).contains(at) {
            return;
        }
        if !is_compact {
            self.paint_message_tail(
                message,
                at,
                10.0,
                1.4,
                crate::theme::blend_colours(colour, self.palette.canvas, 120),
            );
        }
        let inside = if flight.is_request { colour } else { self.palette.canvas };
        let radius = if is_compact { MESSAGE_DOT_RADIUS * 0.7 } else { MESSAGE_DOT_RADIUS };
        primitives::push_outlined_dot(&mut self.shapes, at, radius, colour, inside);
        if message.place == DeliveryState::Held {
            self.icons.push((Icon::Hand, at - vec2(0.0, 10.0), 12.0, self.palette.text));
        }
    }

    fn paint_broadcast_lines(&mut self, geometry: &NetworkGeometry) {
        for fan in &geometry.fans {
            let Some(messages) = geometry.messages.get(fan.messages.clone()) else { continue };
            let colour = messages
                .first()
                .map_or(self.palette.link, |message| primitives::role_colour(self.palette, message.rank));
            let pale = crate::theme::blend_colours(colour, self.palette.canvas, 190);
            let from = self.scene_to_screen(fan.from);
            for message in messages {
                let line = [from, self.scene_to_screen(message.at)];
                self.shapes.push(Shape::line_segment(line, Stroke::new(spacing::HAIRLINE_WIDTH, pale)));
            }
        }
    }

    /// Paints a fading cross where each recently lost message ended.
    pub fn paint_lost_messages(&mut self, geometry: &NetworkGeometry) {
        for loss in &geometry.losses {
            let fade = if self.still { 1.0 } else { 1.0 - loss.age * 0.85 };
            let colour = self.palette.text.gamma_multiply(fade);
            primitives::push_cross(
                &mut self.shapes,
                self.to_screen * loss.at,
                4.5,
                Stroke::new(spacing::LINE_WIDTH + 0.3, colour),
            );
        }
    }
}
