//! A consistent-hashing ring: the arc that each node owns and the position of each key. A circle as tall as a strip has
//! little space for names, so a legend beside it lists each node's share and each key's replicas.
//!
//! A node owns the arc that ends at its token. Keys are drawn inside the circle. The legend lists a key's owners with the
//! primary first, and with a hollow mark if they lack the key. Any other nodes that store it follow.

use actions::Selection;
use actions::text_format::format_count_with_noun;
use actions::within::Within;
use sim::collections::ordered::SortedMap;
use std::f32::consts::TAU;
use std::fmt;

use eframe::egui::{Align2, Color32, Pos2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::ActorId;
use sim::view::{HashRingKey, HashRingView};

use super::hit_targets::{HoverableElement, LabViewElement};
use crate::canvas::labels::LabelStyle;
use crate::canvas::primitives;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{FontWeight, Palette, TextSize, blend_colours, spacing};

/// The height of one line of the legend, in points.
const LEGEND_LINE_HEIGHT: f32 = 19.0;
/// The margin around the ring that is reserved for node names, in points.
const NODE_NAME_MARGIN: f32 = 25.0;
/// The thickness of the ring's arcs, in points.
const RING_STROKE_WIDTH: f32 = 7.0;
/// The maximum diameter of the ring, in points.
const MAX_RING_DIAMETER: f32 = 300.0;
/// The maximum number of tokens (node positions on the hash ring) for which each token is labelled with its node's name. With
/// more, the labels would overlap, so the names appear only in the legend.
const MAX_TOKENS_BEFORE_HIDING_LABELS: usize = 24;
/// The width of one character of a key's name, in points.
const KEY_NAME_CHAR_WIDTH: f32 = 0.6 * TextSize::Label.points();
/// The width, in points, that each replica takes up in a key's legend line, including its colour swatch and node name.
const REPLICA_LABEL_WIDTH: f32 = 32.0;
/// The width, in points, of the legend entry that describes one node.
const NODE_LEGEND_LINE_WIDTH: f32 = 152.0;
/// The gap, in points, in a key's legend line between the nodes that own the key and the others that store it.
const MISPLACED_REPLICAS_LEGEND_GAP: f32 = 12.0;
/// The gap between two columns of keys in the legend, in points.
const LEGEND_COLUMN_GAP: f32 = 22.0;

/// The hash ring's preferred height in points, not counting the panel's header.
pub fn preferred_height(ring: &HashRingView) -> f32 {
    let lines = ring.keys.len().max(6) as f32;
    (lines * LEGEND_LINE_HEIGHT + 8.0).within(140.0, 170.0)
}

/// A node that owns part of the hash ring, with the figures that the legend shows for it.
#[derive(Debug, Clone, Copy, PartialEq)]
struct NodeRingShare {
    actor: ActorId,
    /// The fraction of the ring that the node owns.
    owned_fraction: f64,
    key_count: usize,
    is_up: bool,
}

/// The layout of the ring and its legend.
#[derive(Debug, Clone)]
pub(crate) struct HashRingLayout<'a> {
    ring: &'a HashRingView,
    centre: Pos2,
    radius: f32,
    owner_legend_entries: Vec<NodeRingShare>,
    legend_area: Rect,
    /// The rectangle of each line in the legend: first one per node, then one per key.
    legend_line_rects: Vec<Rect>,
    max_scroll_offset: Vec2,
}

/// The unit vector from the ring's centre to the point `turn_fraction` of the way round, clockwise from the top: 0.25 points
/// right.
fn direction_at_ring_fraction(turn_fraction: f64) -> Vec2 {
    let angle = TAU * turn_fraction as f32 - TAU / 4.0;
    vec2(angle.cos(), angle.sin())
}

/// Converts a hash value to a fraction of the circle.
fn hash_to_fraction(hash: u32) -> f64 {
    f64::from(hash) / 4_294_967_296.0
}

/// The nodes that store a key without owning it.
fn other_holders(key: &HashRingKey) -> impl Iterator<Item = &ActorId> {
    key.strays.iter().filter(|it| !key.owners.contains(it))
}

/// Computes each node's share of the ring and number of keys, sorted by node.
fn node_ring_shares(ring: &HashRingView) -> Vec<NodeRingShare> {
    let mut owners: SortedMap<ActorId, NodeRingShare> = SortedMap::new();
    for (at, point) in ring.points.iter().enumerate() {
        let before = if at == 0 { ring.points.len() - 1 } else { at - 1 };
        let arc = if ring.points.len() == 1 {
            1.0
        } else {
            hash_to_fraction(point.at.wrapping_sub(ring.points[before].at))
        };
        let owner = owners.entry(point.actor);
        let owner = owner.or_insert(NodeRingShare {
            actor: point.actor,
            owned_fraction: 0.0,
            key_count: 0,
            is_up: point.up,
        });
        owner.owned_fraction += arc;
    }
    for key in &ring.keys {
        // An owner that is also a stray lacks the key.
        let stores = |it: &&ActorId| key.owners.contains(it) != key.strays.contains(it);
        for actor in key.owners.iter().chain(&key.strays).filter(stores) {
            if let Some(owner) = owners.get_mut(actor) {
                owner.key_count += 1;
            }
        }
    }
    owners.into_values().collect()
}

impl<'a> HashRingLayout<'a> {
    pub fn new(rect: Rect, ring: &'a HashRingView, scroll_offset: Vec2) -> Self {
        let part = if rect.width() < 480.0 { 0.4 } else { 0.46 };
        let side =
            rect.height().min(rect.width() * part).within(1.0, MAX_RING_DIAMETER + 2.0 * NODE_NAME_MARGIN);
        let radius = (side / 2.0 - NODE_NAME_MARGIN).max(12.0);
        let centre = pos2(rect.left() + 12.0 + side / 2.0, rect.top() + (rect.height() / 2.0).max(radius));
        let legend_area = Rect::from_min_max(
            pos2((centre.x + radius + NODE_NAME_MARGIN + 18.0).min(rect.right()), rect.top() + 2.0),
            pos2((rect.right() - 12.0).max(centre.x), (rect.bottom() - 4.0).max(rect.top() + 2.0)),
        );
        let owner_legend_entries = node_ring_shares(ring);
        let (legend_line_rects, max_scroll_offset) =
            layout_legend(ring, &owner_legend_entries, legend_area, scroll_offset);
        Self { ring, centre, radius, owner_legend_entries, legend_area, legend_line_rects, max_scroll_offset }
    }

    fn point_for_hash(&self, hash: u32, radius: f32) -> Pos2 {
        self.centre + direction_at_ring_fraction(hash_to_fraction(hash)) * radius
    }

    /// The centre of the token at `index`. A dot that the previous one would hide moves inside the ring.
    fn token_position(&self, index: usize) -> Pos2 {
        let points = &self.ring.points;
        let at = |index: usize, inset: f32| self.point_for_hash(points[index].at, self.radius - inset);
        let is_hidden = points.len() <= MAX_TOKENS_BEFORE_HIDING_LABELS
            && index > 0
            && at(index, 0.0).distance(at(index - 1, 0.0)) < RING_STROKE_WIDTH;
        at(index, if is_hidden { 1.5 * RING_STROKE_WIDTH } else { 0.0 })
    }

    /// The points of a clockwise arc. `start_fraction` and `length_fraction` are fractions of the circle.
    fn arc_points(&self, start_fraction: f64, length_fraction: f64, radius: f32) -> Vec<Pos2> {
        let steps = ((length_fraction * 96.0).ceil() as usize).within(2, 96);
        let point = |step: usize| {
            self.centre
                + direction_at_ring_fraction(start_fraction + length_fraction * step as f64 / steps as f64)
                    * radius
        };
        (0..=steps).map(point).collect()
    }

    /// Whether a legend line is shown. A column that does not fit completely stays hidden until it is scrolled to.
    fn is_legend_line_visible(&self, line: &Rect) -> bool {
        let whole = line.right() - LEGEND_COLUMN_GAP <= self.legend_area.right()
            && line.left() >= self.legend_area.left() - 1.0;
        line.intersects(self.legend_area) && (whole || line.width() > self.legend_area.width())
    }

    /// Returns the key listed on legend line `line_index`, or `None` if that line lists a node or does not exist.
    fn key_on_legend_line(&self, line_index: usize) -> Option<&'a HashRingKey> {
        self.ring.keys.get(line_index.checked_sub(self.owner_legend_entries.len())?)
    }
}

/// Lays out the legend with one line per node, followed by one per key. If two columns fit, the lines flow into columns that
/// scroll horizontally; otherwise they form one column that scrolls vertically. Returns each line's rectangle and the maximum
/// scroll offset.
fn layout_legend(
    ring: &HashRingView,
    owners: &[NodeRingShare],
    legend_area: Rect,
    scroll_offset: Vec2,
) -> (Vec<Rect>, Vec2) {
    let name = ring.keys.iter().map(|key| key.name.chars().count()).max().unwrap_or(0).min(14) as f32;
    let replicas =
        ring.keys.iter().map(|key| key.owners.len() + other_holders(key).count()).max().unwrap_or(0) as f32;
    let apart = if ring.keys.iter().any(|key| other_holders(key).next().is_some()) {
        MISPLACED_REPLICAS_LEGEND_GAP
    } else {
        0.0
    };
    let key = name * KEY_NAME_CHAR_WIDTH + 12.0 + replicas * REPLICA_LABEL_WIDTH + apart + LEGEND_COLUMN_GAP;
    let tall = ((legend_area.height() / LEGEND_LINE_HEIGHT).floor() as usize).max(1);
    let single = legend_area.width() < NODE_LEGEND_LINE_WIDTH + key;
    let (all, kinds) =
        (owners.len() + ring.keys.len(), [(owners.len(), NODE_LEGEND_LINE_WIDTH), (ring.keys.len(), key)]);
    if single {
        let max_scroll = vec2(0.0, (all as f32 * LEGEND_LINE_HEIGHT - legend_area.height()).max(0.0));
        let top = legend_area.top() - scroll_offset.y.within(0.0, max_scroll.y);
        let line = |at: usize| {
            Rect::from_min_size(
                pos2(legend_area.left(), top + LEGEND_LINE_HEIGHT * at as f32),
                vec2(legend_area.width() + LEGEND_COLUMN_GAP, LEGEND_LINE_HEIGHT),
            )
        };
        return ((0..all).map(line).collect(), max_scroll);
    }
    let mut lines = Vec::with_capacity(all);
    let mut left = 0.0;
    for (count, width) in kinds {
        let columns = count.div_ceil(tall);
        for at in 0..count {
            let corner = pos2(
                legend_area.left() + left + width * (at / tall) as f32,
                legend_area.top() + LEGEND_LINE_HEIGHT * (at % tall) as f32,
            );
            lines.push(Rect::from_min_size(corner, vec2(width, LEGEND_LINE_HEIGHT)));
        }
        left += width * columns as f32;
    }
    let max_scroll = vec2((left - legend_area.width()).max(0.0), 0.0);
    let scroll_offset = vec2(scroll_offset.x.within(0.0, max_scroll.x), 0.0);
    (lines.into_iter().map(|line| line.translate(-scroll_offset)).collect(), max_scroll)
}

/// A node's colour on the ring and in the legend.
fn node_colour(palette: &Palette, actor: ActorId) -> Color32 {
    palette.series_colour(usize::from(actor.number().saturating_sub(1)))
}

impl super::LabViewLayout for HashRingLayout<'_> {
    fn max_scroll(&self) -> Vec2 {
        self.max_scroll_offset
    }

    fn hover_area(&self) -> Rect {
        let circle = Rect::from_center_size(self.centre, Vec2::splat(2.0 * (self.radius + NODE_NAME_MARGIN)));
        circle.union(self.legend_area)
    }

    fn paint(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        self.paint_ring(paint, selection);
        self.paint_token_and_key_names(paint, selection);
        let outer = paint.painter.clone();
        paint.clip_to(self.legend_area);
        for (at, line) in
            self.legend_line_rects.iter().enumerate().filter(|(_, line)| self.is_legend_line_visible(line))
        {
            match (self.owner_legend_entries.get(at), self.key_on_legend_line(at)) {
                (Some(owner), _) => {
                    paint_owner_legend_line(paint, *line, owner, selection.contains_actor(owner.actor))
                }
                (None, Some(key)) => paint_key_legend_line(paint, *line, key),
                (None, None) => {}
            }
        }
        paint.flush_shapes();
        paint.painter = outer;
        if self.legend_area.left() - self.legend_line_rects.first().map_or(0.0, |line| line.left())
            < self.max_scroll_offset.x - 0.5
        {
            let tip = pos2(self.legend_area.right() + 7.0, self.legend_area.center().y);
            let line = vec![tip + vec2(-4.0, -4.0), tip, tip + vec2(-4.0, 4.0)];
            paint.shapes.push(Shape::line(line, Stroke::new(spacing::LINE_WIDTH, paint.palette.link)));
            paint.flush_shapes();
        }
    }

    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>> {
        let owner = |(owner, line): (&NodeRingShare, &Rect)| {
            let NodeRingShare { actor, owned_fraction, key_count, is_up } = *owner;
            HoverableElement {
                rect: *line,
                actor: Some(actor),
                element: LabViewElement::RingNode { actor, owned_fraction, key_count, is_up },
            }
        };
        let owners = self
            .owner_legend_entries
            .iter()
            .zip(&self.legend_line_rects)
            .filter(|(_, line)| self.is_legend_line_visible(line));
        let mut hits: Vec<HoverableElement<'_>> = owners.map(owner).collect();
        let key_count = self.ring.keys.iter().zip(&self.legend_line_rects[self.owner_legend_entries.len()..]);
        for (key, line) in key_count.filter(|(_, line)| self.is_legend_line_visible(line)) {
            hits.push(HoverableElement { rect: *line, actor: None, element: LabViewElement::RingKey(key) });
        }
        for hit in &mut hits {
            hit.rect = hit.rect.intersect(self.legend_area);
        }
        for (index, point) in self.ring.points.iter().enumerate() {
            let Some(owner) = self.owner_legend_entries.iter().find(|owner| owner.actor == point.actor)
            else {
                continue;
            };
            let at = self.token_position(index);
            let element = LabViewElement::RingToken(point, owner.owned_fraction);
            hits.push(HoverableElement {
                rect: primitives::centred_rect(at, 14.0, 14.0),
                actor: Some(point.actor),
                element,
            });
        }
        hits
    }
}

impl HashRingLayout<'_> {
    /// Paints the hash ring: each arc in the colour of the node that owns it, a token at the end of each arc, and the keys inside
    /// the circle.
    fn paint_ring(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        let palette = paint.palette;
        let points = &self.ring.points;
        if points.is_empty() {
            paint.shapes.push(Shape::circle_stroke(
                self.centre,
                self.radius,
                Stroke::new(spacing::LINE_WIDTH, palette.hairline),
            ));
        }
        for (at, point) in points.iter().enumerate() {
            let before = points[if at == 0 { points.len() - 1 } else { at - 1 }].at;
            let length =
                if points.len() == 1 { 1.0 } else { hash_to_fraction(point.at.wrapping_sub(before)) };
            let arc = self.arc_points(hash_to_fraction(before), length, self.radius);
            let tint = node_colour(palette, point.actor);
            if point.up {
                paint.shapes.push(Shape::line(
                    arc,
                    Stroke::new(RING_STROKE_WIDTH, blend_colours(tint, palette.canvas, 40)),
                ));
            } else {
                // A node that is down still owns its arc, which is drawn hollow.
                for radius in
                    [self.radius - RING_STROKE_WIDTH / 2.0 + 0.5, self.radius + RING_STROKE_WIDTH / 2.0 - 0.5]
                {
                    paint.shapes.push(Shape::line(
                        self.arc_points(hash_to_fraction(before), length, radius),
                        Stroke::new(spacing::HAIRLINE_WIDTH, palette.down),
                    ));
                }
            }
        }
        let ticks = points.len() > MAX_TOKENS_BEFORE_HIDING_LABELS;
        // Of two close tokens, the first gets the label, so it goes on top.
        for (index, point) in points.iter().enumerate().rev() {
            let at = self.token_position(index);
            let tint = if point.up { node_colour(palette, point.actor) } else { palette.down };
            let chosen = selection.contains_actor(point.actor);
            if ticks && !chosen {
                let out = direction_at_ring_fraction(hash_to_fraction(point.at));
                let line =
                    [at - out * (RING_STROKE_WIDTH / 2.0 + 1.0), at + out * (RING_STROKE_WIDTH / 2.0 + 1.0)];
                paint
                    .shapes
                    .push(Shape::line_segment(line, Stroke::new(spacing::LINE_WIDTH, palette.canvas)));
                continue;
            }
            let half = if points.len() > 12 { 4.0 } else { 5.5 };
            paint.shapes.push(Shape::circle_filled(at, half + 1.5, palette.canvas));
            let inside = if point.up { tint } else { palette.canvas };
            paint.shapes.push(Shape::circle_filled(at, half, tint));
            paint.shapes.push(Shape::circle_filled(at, half - 1.5, inside));
            if chosen {
                let ring = Stroke::new(spacing::LINE_WIDTH + 0.3, palette.accent);
                paint.shapes.push(Shape::circle_stroke(at, half + 3.0, ring));
            }
        }
        for key in &self.ring.keys {
            let at = self.point_for_hash(key.at, self.radius - RING_STROKE_WIDTH - 5.0);
            let half = 3.6;
            let diamond = vec![
                at + vec2(0.0, -half),
                at + vec2(half, 0.0),
                at + vec2(0.0, half),
                at + vec2(-half, 0.0),
            ];
            let kept = key.owners.first().map(|actor| node_colour(palette, *actor));
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.text);
            paint.shapes.push(Shape::convex_polygon(diamond, kept.unwrap_or(palette.canvas), stroke));
        }
    }

    /// Paints token names outside the circle and key names inside it, skipping any that would overlap.
    fn paint_token_and_key_names(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        let palette = paint.palette;
        let mut taken: Vec<Rect> = Vec::new();
        let style = LabelStyle::proportional(TextSize::Small, FontWeight::Semibold);
        if self.ring.points.len() <= MAX_TOKENS_BEFORE_HIDING_LABELS {
            for point in &self.ring.points {
                let at = self.point_for_hash(point.at, self.radius + RING_STROKE_WIDTH / 2.0 + 14.0);
                let name = point.actor.to_string();
                let rect = primitives::centred_rect(at, paint.text_width(style, &name), 12.0);
                if taken.iter().any(|other| other.intersects(rect)) {
                    continue;
                }
                taken.push(rect);
                let tint = match (selection.contains_actor(point.actor), point.up) {
                    (true, _) => palette.accent,
                    (false, true) => palette.text,
                    (false, false) => palette.faint,
                };
                paint.draw_text(at, Align2::CENTER_CENTER, style, &name, tint);
            }
        }
        let style = LabelStyle::monospace(TextSize::Small);
        for key in &self.ring.keys {
            let way = direction_at_ring_fraction(hash_to_fraction(key.at));
            let at = self.centre + way * (self.radius - RING_STROKE_WIDTH - 13.0);
            let width = paint.text_width(style, &key.name);
            // The name is horizontal and extends towards the centre.
            let anchor = if way.x > 0.2 {
                Align2::RIGHT_CENTER
            } else if way.x < -0.2 {
                Align2::LEFT_CENTER
            } else if way.y < 0.0 {
                Align2::CENTER_TOP
            } else {
                Align2::CENTER_BOTTOM
            };
            let rect = anchor.anchor_size(at, vec2(width, 12.0));
            let inside = [rect.left_top(), rect.right_top(), rect.left_bottom(), rect.right_bottom()]
                .iter()
                .all(|corner| corner.distance(self.centre) < self.radius - RING_STROKE_WIDTH - 4.0);
            if !inside || taken.iter().any(|other| other.expand(1.0).intersects(rect)) {
                continue;
            }
            taken.push(rect);
            paint.draw_text(at, anchor, style, &key.name, palette.soft);
        }
        paint.flush_shapes();
    }
}

fn paint_owner_legend_line(paint: &mut ChartPainter<'_>, line: Rect, owner: &NodeRingShare, selected: bool) {
    let palette = paint.palette;
    let middle = line.center().y;
    paint_colour_swatch(paint, pos2(line.left() + 6.0, middle), owner.actor, owner.is_up);
    let name = if selected { palette.accent } else { palette.text };
    let style = LabelStyle::proportional(TextSize::Label, FontWeight::Semibold);
    paint.draw_text(
        pos2(line.left() + 18.0, middle),
        Align2::LEFT_CENTER,
        style,
        &owner.actor.to_string(),
        name,
    );
    let share = format!("{:.0} %", owner.owned_fraction * 100.0);
    let values = LabelStyle::monospace(TextSize::Label);
    paint.draw_text(pos2(line.left() + 80.0, middle), Align2::RIGHT_CENTER, values, &share, palette.text);
    let keys = match (owner.is_up, owner.key_count) {
        (false, _) => "down".to_owned(),
        (true, keys) => format_count_with_noun(keys as u64, "key"),
    };
    let words = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
    paint.draw_text(pos2(line.left() + 92.0, middle), Align2::LEFT_CENTER, words, &keys, palette.soft);
}

/// Paints the small marker in `actor`'s colour that precedes its name in the legend. It is hollow unless `filled` is true.
fn paint_colour_swatch(paint: &mut ChartPainter<'_>, centre: Pos2, actor: ActorId, filled: bool) {
    let tint = node_colour(paint.palette, actor);
    if filled {
        paint.shapes.push(Shape::circle_filled(centre, 4.5, tint));
    } else {
        paint.shapes.push(Shape::circle_stroke(centre, 4.0, Stroke::new(spacing::LINE_WIDTH, tint)));
    }
}

fn paint_key_legend_line(paint: &mut ChartPainter<'_>, line: Rect, key: &HashRingKey) {
    let palette = paint.palette;
    let middle = line.center().y;
    let values = LabelStyle::monospace(TextSize::Label);
    let replicas = (key.owners.len() + other_holders(key).count()) as f32 * REPLICA_LABEL_WIDTH;
    let apart = if other_holders(key).next().is_none() { 0.0 } else { MISPLACED_REPLICAS_LEGEND_GAP };
    let mut left = (line.right() - LEGEND_COLUMN_GAP - replicas - apart).max(line.left() + 24.0);
    let width = left - line.left() - 4.0;
    paint.draw_truncated_text(
        pos2(line.left(), middle),
        Align2::LEFT_CENTER,
        values,
        &key.name,
        palette.text,
        width,
    );
    let style = LabelStyle::proportional(TextSize::Label, FontWeight::Medium);
    for (at, actor) in key.owners.iter().enumerate() {
        paint_colour_swatch(paint, pos2(left + 5.0, middle), *actor, !key.strays.contains(actor));
        let colour = if at == 0 { palette.text } else { palette.soft };
        paint.draw_text(pos2(left + 13.0, middle), Align2::LEFT_CENTER, style, &actor.to_string(), colour);
        left += REPLICA_LABEL_WIDTH;
    }
    if other_holders(key).next().is_some() {
        let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
        paint.draw_dashed_line([pos2(left + 4.0, middle - 6.0), pos2(left + 4.0, middle + 6.0)], stroke);
        left += apart;
    }
    for actor in other_holders(key) {
        paint_colour_swatch(paint, pos2(left + 5.0, middle), *actor, true);
        paint.draw_text(
            pos2(left + 13.0, middle),
            Align2::LEFT_CENTER,
            style,
            &actor.to_string(),
            palette.soft,
        );
        left += REPLICA_LABEL_WIDTH;
    }
}

impl fmt::Display for HashRingLayout<'_> {
    /// Writes the positions of the circle, the owners and the keys.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "circle at {:.0} {:.0} radius {:.0}", self.centre.x, self.centre.y, self.radius)?;
        for (owner, line) in self.owner_legend_entries.iter().zip(&self.legend_line_rects) {
            let NodeRingShare { actor, owned_fraction, key_count, is_up } = owner;
            let down = if *is_up { "" } else { " down" };
            let (x, y) = (line.left(), line.top());
            writeln!(f, "{actor} {:.0} % {key_count} keys{down} at {x:.0} {y:.0}", owned_fraction * 100.0)?;
        }
        for (key, line) in
            self.ring.keys.iter().zip(&self.legend_line_rects[self.owner_legend_entries.len()..])
        {
            writeln!(f, "{} at {:.0} {:.0}", key.name, line.left(), line.top())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::strips;
    use sim::view::{HashRingToken, StatePanel, StatePanelBody};

    fn ring(strip: &StatePanel) -> &HashRingView {
        let StatePanelBody::Ring(ring) = &strip.body else { panic!("a ring") };
        ring
    }

    fn rect(width: f32, height: f32) -> Rect {
        Rect::from_min_size(pos2(0.0, 30.0), vec2(width, height))
    }

    #[test]
    fn shares_are_the_arcs_that_end_at_a_node_s_points() {
        let point = |at: u32, number| HashRingToken { at, actor: ActorId::node(number), up: true };
        let quarter = 1 << 30;
        let ring = HashRingView {
            points: vec![point(0, 1), point(quarter, 2), point(2 * quarter, 1)],
            keys: vec![],
        };
        let shares: Vec<f64> = node_ring_shares(&ring).iter().map(|owner| owner.owned_fraction).collect();
        assert_eq!(shares, [0.75, 0.25], "the arc over the top is the first point's");
        let alone = HashRingView { points: vec![point(77, 1)], keys: vec![] };
        assert_eq!(node_ring_shares(&alone)[0].owned_fraction, 1.0);
        let many = strips::ring(6, 8, 12);
        let sum: f64 =
            node_ring_shares(super::tests::ring(&many)).iter().map(|owner| owner.owned_fraction).sum();
        assert!((sum - 1.0).abs() < 1e-9);
    }

    #[test]
    fn positions_run_clockwise_from_the_top() {
        for (at, x, y) in [(0.0, 0.0, -1.0), (0.25, 1.0, 0.0), (0.5, 0.0, 1.0), (0.75, -1.0, 0.0)] {
            assert!((direction_at_ring_fraction(at) - vec2(x, y)).length() < 1e-5, "{at}");
        }
    }

    #[test]
    fn the_legend_uses_columns_or_scrolls() {
        let strip = strips::ring(5, 1, 8);
        let told = HashRingLayout::new(rect(703.0, 150.0), ring(&strip), Vec2::ZERO).to_string();
        assert!(told.starts_with("circle at 87 105 radius 50\nn1 "), "{told}");
        assert!(told.contains("list at ") && told.lines().count() == 1 + 5 + 8, "{told}");
        let narrow = HashRingLayout::new(rect(358.0, 150.0), ring(&strip), vec2(0.0, 1e9));
        assert_eq!(narrow.max_scroll_offset.y, 13.0 * LEGEND_LINE_HEIGHT - narrow.legend_area.height());
        assert!(
            narrow.legend_line_rects[12].bottom() <= narrow.legend_area.bottom() + 0.5,
            "the last key is in sight"
        );
        let tall = HashRingLayout::new(rect(703.0, 420.0), ring(&strip), Vec2::ZERO);
        assert!(tall.radius > 120.0, "{tall}");
    }

    #[test]
    fn nothing_to_show_is_an_empty_circle() {
        let empty = HashRingView::default();
        let dial = HashRingLayout::new(rect(1.0, 1.0), &empty, vec2(9.0, 9.0));
        assert!(dial.legend_line_rects.is_empty() && dial.radius > 0.0);
    }

    #[test]
    fn a_token_that_another_would_hide_moves_inside_the_ring() {
        let points = [0, 1, 1 << 30].map(|at| HashRingToken { at, actor: ActorId::node(1), up: true });
        let ring = HashRingView { points: points.into(), keys: vec![] };
        let layout = HashRingLayout::new(rect(703.0, 150.0), &ring, Vec2::ZERO);
        let inset = |index| layout.radius - layout.token_position(index).distance(layout.centre);
        assert!(inset(0).abs() < 0.01 && inset(2).abs() < 0.01);
        assert!(inset(1) > RING_STROKE_WIDTH);
    }
}
