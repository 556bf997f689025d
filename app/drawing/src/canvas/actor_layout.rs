//! Computes the actors' positions as a pure function of their IDs and the canvas size.
//!
//! Nodes are placed clockwise on an ellipse that fills the canvas, starting at the left. Large clusters use several
//! concentric ellipses. Clients form a column to the left. Every actor gets space for its rings and crown, and for its
//! captions if possible (see `LabelSpacePolicy`). If the ellipse is too narrow for discs that can hold a name, the actors are
//! placed in rows instead. A lab whose calls flow in one direction uses columns from left to right, and chooses the clients'
//! column itself.
//!
//! Role changes, crashes and messages never move an actor.

use actions::within::Within;
use eframe::egui::{Pos2, Rect, Vec2, pos2, vec2};
use run::sorting::SharedSort;
use sim::ActorId;
use sim::lab::roster::Roster;
use std::f32::consts::{PI, TAU};
use std::fmt;
use std::sync::Arc;

use super::name_plate::{NamePlate, NamePlateSide};
use super::row::Row;

/// An actor's position and size.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ActorPosition {
    pub actor: ActorId,
    /// The centre, in scene coordinates.
    pub at: Pos2,
    /// The radius of a node's disc, or half the side of a client's square.
    pub radius: f32,
}

/// A titled rectangle on the canvas that encloses the actors of one site or one group.
#[derive(Debug, Clone, PartialEq)]
pub struct ActorGroupFrame {
    /// The title, shown in the top left corner.
    pub name: Arc<str>,
    pub rect: Rect,
}

/// The layout of all actors on the canvas.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ActorLayout {
    /// Every actor's position and size, sorted by actor ID, so nodes come before clients.
    pub spots: Vec<ActorPosition>,
    /// The centre of the nodes' ellipse.
    pub centre: Pos2,
    /// Whether the actors are laid out in columns.
    pub columns: bool,
    /// The titled rectangles around the actors of each site (data centre) or each group that the lab defines.
    pub regions: Vec<ActorGroupFrame>,
    /// The zero-based index of each actor's column, in the same order as the actors' positions in [`ActorLayout::spots`].
    pub(super) column_index_per_actor: Vec<u16>,
    /// The name plates of the actors that have one. Such an actor shows an icon in its disc, and its name on the plate beside it.
    pub(super) name_plates: Vec<NamePlate>,
    /// The font size of the actors' names on their name plates, in points.
    pub(super) name_plate_font_size: f32,
    /// The measurements of the row, if the actors form one.
    pub(super) row: Option<Row>,
    /// The number of actors that a scene leaves out.
    pub(super) hidden_count: usize,
    /// The lab's description of its actors, from which this layout was computed. It gives each actor's kind (such as "broker")
    /// and how the actors are grouped and connected. It is empty if actors are shown by their IDs alone.
    pub(super) actor_descriptions: Roster,
}

/// The most nodes that the default layout puts on a single ellipse. Larger clusters may be spread over several concentric
/// ellipses.
pub(super) const MAX_SINGLE_RING_NODES: usize = 24;
/// The largest disc radius, in points.
const MAX_NODE_RADIUS: f32 = 46.0;
/// The radius of the smallest disc that can hold a name, in points.
pub const MIN_RADIUS_TO_FIT_NAME: f32 = 11.0;
/// The smallest node radius, in points, at which a leader's crown icon is drawn above the node's disc. On a smaller disc the
/// crown overlaps the rim.
pub const MIN_RADIUS_FOR_RAISED_CROWN: f32 = 14.0;
/// Half the side of a client's square, as a fraction of a node's radius.
const CLIENT_TO_NODE_SIZE_RATIO: f32 = 0.57;
/// The minimum half-side of a client's square, in points.
const MIN_CLIENT_HALF_WIDTH: f32 = 9.5;
/// The height of the one-line caption under a node, in points.
const NODE_CAPTION_HEIGHT: f32 = 15.0;
/// The width and height of the two-line caption under a client, in points.
const CLIENT_CAPTION_SIZE: Vec2 = vec2(92.0, 34.0);
/// The margin along the canvas's edges that the layout leaves empty, in points.
const CANVAS_EDGE_MARGIN: f32 = 3.0;
/// The minimum gap between neighbouring actors, in points, measured from the outside of their timer and selection rings.
const GAP_BETWEEN_ACTORS: f32 = 2.0;

/// The outer radius of a disc, including its timer and selection rings.
pub fn radius_with_status_rings(radius: f32) -> f32 {
    radius + (radius * 0.3).within(3.0, 8.75)
}

/// Returns the radius of a node's disc, given its radius including the timer and selection rings. It is the inverse of
/// [`radius_with_status_rings`].
fn radius_without_status_rings(outer_radius: f32) -> f32 {
    // The space for the rings is constant below a radius of 10 and above 29.
    if outer_radius <= 13.0 { outer_radius - 3.0 } else { (outer_radius / 1.3).max(outer_radius - 8.75) }
}

/// Returns the width of the crown icon that marks a leader, for a node of this radius. Both are in points.
pub fn leader_crown_width(radius: f32) -> f32 {
    (radius * 0.85).within(11.0, 30.0)
}

/// Returns the height, in points, to leave free above a node's selection ring for a leader's crown icon.
fn height_reserved_for_crown(radius: f32) -> f32 {
    if radius < MIN_RADIUS_FOR_RAISED_CROWN {
        GAP_BETWEEN_ACTORS
    } else {
        0.84 * leader_crown_width(radius) + GAP_BETWEEN_ACTORS
    }
}

/// How much space the layout leaves for text next to the discs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LabelSpacePolicy {
    /// Space for one line of caption under each node and two under each client.
    Captions,
    /// No space for captions. Text that does not fit is available in the actor's tooltip.
    None,
    /// No space for captions, because the caller has already reserved space for name plates.
    NamePlates,
}

impl LabelSpacePolicy {
    /// Returns the smallest node radius to try with this option, in points. If the nodes do not fit at this radius, the layout
    /// falls back to reserving less space or to another arrangement.
    fn min_disc_radius(self) -> f32 {
        if self == LabelSpacePolicy::Captions { 17.0 } else { MIN_RADIUS_TO_FIT_NAME }
    }

    /// Returns the height reserved for the caption under a node of this radius, in points. It is zero if captions get no space,
    /// or if the node is large enough to hold its caption inside.
    fn caption_height(self, radius: f32) -> f32 {
        // A large disc holds its caption inside.
        if self == LabelSpacePolicy::Captions && radius < 21.0 { NODE_CAPTION_HEIGHT } else { 0.0 }
    }

    /// Returns the extra margin at the canvas edge, in points. It keeps the expanding ring that marks an actor's state change
    /// from being clipped.
    fn extra_canvas_margin(self) -> f32 {
        if self == LabelSpacePolicy::Captions { 10.0 } else { 0.0 }
    }

    /// The size reserved for a client's caption.
    fn client_caption_size(self) -> Vec2 {
        if self == LabelSpacePolicy::Captions { CLIENT_CAPTION_SIZE } else { Vec2::ZERO }
    }
}

impl ActorLayout {
    pub(super) fn in_row(row: Row) -> Self {
        let position = |&actor: &ActorId| {
            let at = pos2(row.x_of(actor).unwrap_or_default(), row.centre_y);
            ActorPosition {
                actor,
                at,
                radius: if actor.is_client() { 0.78 * row.radius } else { row.radius },
            }
        };
        let (clients, nodes) = row.actors.split_at(row.actors.partition_point(|actor| actor.is_client()));
        let spots = nodes.iter().chain(clients).map(position).collect();

        let centre = pos2(row.first_x, row.centre_y);
        Self { spots, centre, row: Some(row), ..Self::default() }
    }

    /// Creates the default layout for a canvas of `size`, leaving the top `reserved_top` points free. The nodes go on an ellipse
    /// if they fit, with the clients to their left. `actors` should be sorted by ID, which puts the nodes first.
    pub fn new(actors: &[ActorId], size: Vec2, reserved_top: f32) -> Self {
        let nodes: Vec<ActorId> = actors.iter().copied().filter(|actor| actor.is_node()).collect();
        let clients: Vec<ActorId> = actors.iter().copied().filter(|actor| actor.is_client()).collect();
        let area = usable_area(size, reserved_top);
        let wanted = preferred_disc_radius(nodes.len(), area.size());
        if nodes.len() > MAX_SINGLE_RING_NODES {
            return Self::on_concentric_rings(&nodes, &clients, area);
        }
        for label_space in [LabelSpacePolicy::Captions, LabelSpacePolicy::None] {
            let mut radius = wanted;
            while radius >= label_space.min_disc_radius() {
                if let Some(found) = Self::try_on_ellipse(&nodes, &clients, area, radius, label_space) {
                    return found;
                }
                radius *= 0.94;
            }
        }
        Self::in_rows(&nodes, &clients, area)
    }

    /// Returns `self` if every node's disc can hold its name and no actors overlap. Otherwise returns the default layout
    /// ([`ActorLayout::new`]), which does not group the actors by column or site.
    pub fn or_ungrouped_if_cramped(self, actors: &[ActorId], canvas_size: Vec2, reserved_top: f32) -> Self {
        let holds_names = self
            .spots
            .iter()
            .all(|position| position.actor.is_client() || position.radius >= MIN_RADIUS_TO_FIT_NAME);
        let apart = |one: &ActorPosition, other: &ActorPosition| {
            one.at.distance(other.at) >= one.radius + other.radius
        };
        let no_overlap = self
            .spots
            .iter()
            .enumerate()
            .all(|(at, one)| self.spots[at + 1..].iter().all(|other| apart(one, other)));
        if holds_names && no_overlap { self } else { Self::new(actors, canvas_size, reserved_top) }
    }

    /// Places the nodes on one ellipse, which may be as flat as a wide, short `area` requires. Returns `None` if nodes of this
    /// radius do not fit. `actors` must be sorted, and `area` must already exclude the space for name plates.
    pub(super) fn try_on_wide_ellipse(actors: &[ActorId], area: Rect, radius: f32) -> Option<Self> {
        let (nodes, clients) = actors.split_at(actors.partition_point(|actor| actor.is_node()));
        Self::try_on_ellipse(nodes, clients, area, radius, LabelSpacePolicy::NamePlates)
    }

    /// Places the nodes on one ellipse. Returns `None` if discs of this radius do not fit.
    fn try_on_ellipse(
        nodes: &[ActorId],
        clients: &[ActorId],
        area: Rect,
        radius: f32,
        label_space: LabelSpacePolicy,
    ) -> Option<Self> {
        let half = if label_space == LabelSpacePolicy::NamePlates {
            client_half_width_with_icon(radius)
        } else {
            client_square_half_width(radius)
        };
        let client_grid = ClientGrid::new(clients.len(), area, half, label_space)?;
        let mut around = area;
        // Leave some length for the clients' links.
        around.min.x += client_grid.width
            + if label_space == LabelSpacePolicy::NamePlates && !clients.is_empty() {
                area.width() * 0.08
            } else {
                0.0
            };
        let inner = Rect::from_min_max(
            around.min
                + vec2(
                    radius_with_status_rings(radius),
                    radius_with_status_rings(radius) + height_reserved_for_crown(radius),
                ),
            around.max
                - vec2(
                    radius_with_status_rings(radius),
                    radius_with_status_rings(radius) + label_space.caption_height(radius),
                ),
        );
        let inner = inner.shrink(label_space.extra_canvas_margin());
        if inner.width() < 0.0 || inner.height() < 0.0 {
            return None;
        }
        let is_flat =
            label_space == LabelSpacePolicy::NamePlates || area.height() < 200.0 && area.width() > 600.0;
        let ring = NodeEllipse::fit_to_area(
            nodes.len(),
            inner,
            if is_flat { 58.0 * nodes.len() as f32 } else { 0.0 },
        );
        let positions = [false, true].into_iter().find_map(|even| ring.try_place_nodes(nodes, radius, even));
        let mut positions = positions?;
        let first = positions.first().map_or(ring.centre, |position| position.at);
        // Keep the clients near the first node, however wide the canvas is.
        let near = first.x - radius_with_status_rings(radius) - 120.0 - client_grid.width;
        client_grid.append_positions(clients, area, near, first.y, &mut positions);
        Some(Self { spots: positions, centre: ring.centre, ..Self::default() })
    }

    /// Places a large cluster on concentric rings.
    fn on_concentric_rings(nodes: &[ActorId], clients: &[ActorId], area: Rect) -> Self {
        let half = client_square_half_width(MIN_RADIUS_TO_FIT_NAME);
        let client_grid = ClientGrid::new(clients.len(), area, half, LabelSpacePolicy::None);
        let width = client_grid.as_ref().map_or(0.0, |client_grid| client_grid.width);
        let inner = area.with_min_x(area.left() + width).shrink(MIN_RADIUS_TO_FIT_NAME + 8.0);
        let ring = NodeEllipse::fit_to_area(nodes.len(), inner, 0.0);
        let mut positions = ring.place_nodes_on_concentric_rings(nodes);
        match client_grid {
            Some(client_grid) => {
                client_grid.append_positions(clients, area, area.left(), ring.centre.y, &mut positions)
            }
            None => positions.extend(clients.iter().map(|&actor| ActorPosition {
                actor,
                at: area.left_center(),
                radius: half,
            })),
        }
        Self { spots: positions, centre: ring.centre, ..Self::default() }
    }

    /// Places all actors in rows, with the clients on the left. On a small canvas this gives the largest discs.
    fn in_rows(nodes: &[ActorId], clients: &[ActorId], area: Rect) -> Self {
        let fits = |side: f32| {
            let (across, down) = ((area.width() / side) as usize, (area.height() / side).max(1.0) as usize);
            across >= nodes.len().div_ceil(down) + clients.len().div_ceil(down)
        };
        let mut side = area.width().min(area.height()).max(1.0);
        while side > 6.0 && !fits(side) {
            side -= 0.5;
        }
        let down = ((area.height() / side) as usize).max(1);
        let place = |actors: &[ActorId], area: Rect, positions: &mut Vec<ActorPosition>| {
            let across = actors.len().div_ceil(down).max(1);
            let down = actors.len().div_ceil(across).max(1);
            let step = vec2(area.width() / across as f32, area.height() / down as f32);
            for (&actor, place) in actors.iter().zip(0usize..) {
                let row = place / across;
                let here = across.min(actors.len() - row * across);
                // Rows alternate direction, so that consecutive IDs stay adjacent.
                let column = if row.is_multiple_of(2) { place % across } else { here - 1 - place % across };
                let gap = (across - here) as f32 / 2.0;
                let at = area.min + step * vec2(column as f32 + gap + 0.5, row as f32 + 0.5);
                let far = side.min(step.x).min(step.y) / 2.0 - GAP_BETWEEN_ACTORS / 2.0;
                let radius = radius_without_status_rings(far).within(3.0, MAX_NODE_RADIUS);
                let radius =
                    if actor.is_client() { client_square_half_width(radius).min(radius) } else { radius };
                positions.push(ActorPosition { actor, at, radius });
            }
        };
        let left = side * clients.len().div_ceil(down) as f32;
        let mut positions = Vec::with_capacity(nodes.len() + clients.len());
        place(nodes, area.with_min_x(area.left() + left), &mut positions);
        place(clients, area.with_max_x(area.left() + left), &mut positions);
        Self { spots: positions, centre: area.center(), ..Self::default() }
    }

    /// Places `actors` in columns from left to right. Actors that are in no column form an extra, last column.
    pub fn in_columns(actors: &[ActorId], columns: &[Vec<ActorId>], size: Vec2, reserved_top: f32) -> Self {
        let area = usable_area(size, reserved_top);
        let mut filled: Vec<Vec<ActorId>> = Vec::with_capacity(columns.len() + 1);
        let mut placed: Vec<ActorId> = Vec::with_capacity(actors.len());
        for column in columns {
            let here =
                column.iter().copied().filter(|actor| actors.contains(actor) && !placed.contains(actor));
            let here: Vec<ActorId> = here.collect();
            placed.extend(&here);
            filled.push(here);
        }
        filled.push(actors.iter().copied().filter(|actor| !placed.contains(actor)).collect());
        filled.retain(|column| !column.is_empty());
        // A column that is too tall is split into several, side by side.
        let rows = ColumnGrid::best_column_capacity(&filled, area);
        let mut pieces: Vec<(u16, &[ActorId])> = Vec::with_capacity(filled.len());
        for (column, number) in filled.iter().zip(0u16..) {
            let size = column.len().div_ceil(column.len().div_ceil(rows));
            pieces.extend(column.chunks(size.max(1)).map(|piece| (number, piece)));
        }
        let grid = ColumnGrid::fit_to_area(&pieces, area);
        let mut positions = Vec::with_capacity(actors.len());
        for ((number, piece), place) in pieces.iter().zip(0u16..) {
            for (&actor, row) in piece.iter().zip(0u16..) {
                positions.push((grid.position_in_cell(actor, place, row, piece.len()), *number));
            }
        }
        positions.order_by(|(position, _)| position.actor);
        let (positions, column_index_per_actor) = positions.into_iter().unzip();
        Self {
            spots: positions,
            centre: area.center(),
            columns: true,
            column_index_per_actor,
            ..Self::default()
        }
    }

    /// The zero-based index of an actor's column, or 0 if the layout has no columns.
    pub fn column_index_of(&self, actor: ActorId) -> u16 {
        let at = self.spots.binary_search_by_key(&actor, |position| position.actor).ok();
        at.and_then(|at| self.column_index_per_actor.get(at)).copied().unwrap_or(0)
    }

    /// Returns an actor's position and size, if it is in the layout.
    pub fn position_of(&self, actor: ActorId) -> Option<&ActorPosition> {
        // `spots` is sorted by actor ID.
        self.spots
            .binary_search_by_key(&actor, |position| position.actor)
            .ok()
            .and_then(|at| self.spots.get(at))
    }

    /// An actor's name plate, if it has one.
    pub(super) fn name_plate_of(&self, actor: ActorId) -> Option<&NamePlate> {
        self.name_plates.iter().find(|plate| plate.actor == actor)
    }

    /// Returns the point just past the right end of an actor's name plate, where links attach so that they do not cross the text.
    /// Returns `None` unless this is a column layout and the plate is to the actor's right.
    pub(super) fn link_attachment_point(&self, actor: ActorId) -> Option<Pos2> {
        let plate =
            self.name_plate_of(actor).filter(|plate| self.columns && plate.side == NamePlateSide::Right)?;
        Some(plate.rect.right_center() + vec2(4.0, 0.0))
    }

    /// Returns circles that cover the lists of stored items drawn below nodes, so that links can curve around them. Only nodes
    /// left of the cluster's centre get a circle, because the others have their lists beside them.
    pub fn stored_items_as_link_obstacles(&self) -> Vec<ActorPosition> {
        let nodes = || self.spots.iter().filter(|position| position.actor.is_node());
        let middle = nodes().map(|position| position.at.x).sum::<f32>() / nodes().count().max(1) as f32;
        let under = |position: &ActorPosition| {
            position.at + vec2(0.0, position.radius + STORED_ITEMS_CLEARANCE_RADIUS)
        };
        let left = nodes().filter(|position| position.at.x < middle);
        left.map(|position| ActorPosition {
            at: under(position),
            radius: STORED_ITEMS_CLEARANCE_RADIUS,
            ..*position
        })
        .collect()
    }
}

/// The radius, in points, of the circle that links avoid around the list of stored items drawn under a node. It covers a padded
/// list of three one-word items.
const STORED_ITEMS_CLEARANCE_RADIUS: f32 = 36.0;

/// Returns the part of the canvas in which actors can be placed: everything except the top `reserved_top` points and the edge
/// margin. It is never empty, even on a tiny canvas.
pub(super) fn usable_area(canvas_size: Vec2, reserved_top: f32) -> Rect {
    let canvas_size = vec2(canvas_size.x.max(80.0), canvas_size.y.max(60.0));
    Rect::from_min_max(pos2(0.0, reserved_top.min(canvas_size.y / 3.0)), canvas_size.to_pos2())
        .shrink(CANVAS_EDGE_MARGIN)
}

fn client_square_half_width(radius: f32) -> f32 {
    (radius * CLIENT_TO_NODE_SIZE_RATIO).within(MIN_CLIENT_HALF_WIDTH, 27.0)
}

/// Returns half the side length of a client's square that is large enough to hold an icon. Clients scale with the nodes, whose
/// radius is `radius`.
pub(super) fn client_half_width_with_icon(radius: f32) -> f32 {
    (radius * 0.75).max(10.5)
}

fn preferred_disc_radius(node_count: usize, area_size: Vec2) -> f32 {
    let side = area_size.x.min(area_size.y * 1.1);
    let part = if node_count <= 3 { 0.185 } else { 0.205 };
    (part * side / (node_count.max(1) as f32).sqrt()).within(MIN_RADIUS_TO_FIT_NAME, MAX_NODE_RADIUS)
}

/// The layout of the clients: stacked vertically, in as many columns as they need.
struct ClientGrid {
    /// The total width of all columns.
    width: f32,
    client_half_width: f32,
    /// The maximum number of clients per column.
    max_rows: usize,
    column_count: usize,
    caption_size: Vec2,
}

impl ClientGrid {
    fn new(
        clients: usize,
        area: Rect,
        client_half_width: f32,
        label_space: LabelSpacePolicy,
    ) -> Option<Self> {
        let mut caption_size = label_space.client_caption_size();
        let side = 2.0 * radius_with_status_rings(client_half_width) + GAP_BETWEEN_ACTORS;
        let max_rows = (area.height() / (side + caption_size.y)) as usize;
        // Name plates go between the columns.
        if label_space == LabelSpacePolicy::NamePlates && clients > max_rows && area.width() > 600.0 {
            caption_size.x = side + 72.0;
        }
        if clients == 0 {
            return Some(Self { width: 0.0, client_half_width, max_rows: 1, column_count: 1, caption_size });
        }
        let column_count = clients.div_ceil(max_rows.max(1));
        // More than two columns of captions would take too much space from the nodes.
        if max_rows == 0 || (label_space == LabelSpacePolicy::Captions && column_count > 2) {
            return None;
        }
        let width = column_count as f32 * side.max(caption_size.x);
        (width < area.width() * 0.45).then_some(Self {
            width,
            client_half_width,
            max_rows,
            column_count,
            caption_size,
        })
    }

    /// Lays out `clients` in a grid and appends their positions to `positions`. The grid goes to the left of the nodes. Its left
    /// edge is at `preferred_left` and its vertical centre at `centre_y`, as far as `area` allows.
    fn append_positions(
        &self,
        clients: &[ActorId],
        area: Rect,
        preferred_left: f32,
        centre_y: f32,
        positions: &mut Vec<ActorPosition>,
    ) {
        let left = preferred_left.within(area.left(), area.right() - self.width);
        let apart = self.width / self.column_count as f32;
        let clients_per_column = clients.len().div_ceil(self.column_count).min(self.max_rows).max(1);
        let min_step =
            2.0 * radius_with_status_rings(self.client_half_width) + GAP_BETWEEN_ACTORS + self.caption_size.y;
        let step = (area.height() / clients_per_column as f32).within(min_step, 118.0);
        // Captions hang below the squares, so more space is needed below than above.
        let above = radius_with_status_rings(self.client_half_width);
        let below = radius_with_status_rings(self.client_half_width) + self.caption_size.y;
        let total_height = step * (clients_per_column as f32 - 1.0);
        let top =
            (centre_y - total_height / 2.0).within(area.top() + above, area.bottom() - below - total_height);
        for (&actor, place) in clients.iter().zip(0usize..) {
            let (column, row) = (place / clients_per_column, place % clients_per_column);
            let at = pos2(left + apart * (column as f32 + 0.5), top + step * row as f32);
            positions.push(ActorPosition { actor, at, radius: self.client_half_width });
        }
    }
}

/// The spacing and disc size of a column layout.
struct ColumnGrid {
    area: Rect,
    first_column_x: f32,
    column_spacing: f32,
    disc_radius: f32,
}

impl ColumnGrid {
    /// The maximum distance between columns (x) and between rows (y).
    const MAX_CELL_SPACING: Vec2 = vec2(230.0, 130.0);
    /// The node radius, in points, at which a name is easy to read. A tall column is split into several only if that helps the
    /// nodes reach this size.
    const MIN_LEGIBLE_RADIUS: f32 = 13.5;

    /// Returns how many actors a column should hold before it is split into several. It picks the number that allows the largest
    /// nodes, counting any radius above `MIN_LEGIBLE_RADIUS` as no better. Ties go to the taller column.
    fn best_column_capacity(columns: &[Vec<ActorId>], area: Rect) -> usize {
        let tallest = columns.iter().map(Vec::len).max().unwrap_or(1).max(1);
        let radius = |rows: usize| {
            let pieces: usize = columns.iter().map(|column| column.len().div_ceil(rows)).sum();
            let cell = vec2(area.width() / pieces.max(1) as f32, area.height() / rows as f32);
            Self::radius_for_cell(cell).min(Self::MIN_LEGIBLE_RADIUS)
        };
        (1..=tallest).max_by(|a, b| radius(*a).total_cmp(&radius(*b))).unwrap_or(1)
    }

    /// Returns the largest node radius that fits in a grid cell of size `cell`. It leaves space for a leader's crown icon and a
    /// caption, unless that would make the node too small.
    fn radius_for_cell(cell: Vec2) -> f32 {
        let across = radius_without_status_rings(cell.x / 2.0 - GAP_BETWEEN_ACTORS / 2.0);
        // Twice the outer radius, plus a crown of 0.7 times the radius.
        let roomy = ((cell.y - NODE_CAPTION_HEIGHT - 2.0 * GAP_BETWEEN_ACTORS) / 3.35).min(cell.x * 0.2);
        let close = radius_without_status_rings((cell.y - GAP_BETWEEN_ACTORS) / 2.0)
            .min(MIN_RADIUS_FOR_RAISED_CROWN - 0.1);
        across
            .min(if roomy >= MIN_RADIUS_FOR_RAISED_CROWN { roomy } else { close })
            .within(3.0, MAX_NODE_RADIUS * 0.8)
    }

    fn fit_to_area(columns: &[(u16, &[ActorId])], area: Rect) -> Self {
        let count = columns.len().max(1) as f32;
        let tallest = columns.iter().map(|(_, actors)| actors.len()).max().unwrap_or(1).max(1) as f32;
        let column_spacing = (area.width() / count).min(Self::MAX_CELL_SPACING.x);
        let row = (area.height() / tallest).min(Self::MAX_CELL_SPACING.y);
        let first_column_x = area.center().x - column_spacing * (count - 1.0) / 2.0;
        Self {
            area,
            first_column_x,
            column_spacing,
            disc_radius: Self::radius_for_cell(vec2(column_spacing, row)),
        }
    }

    fn position_in_cell(&self, actor: ActorId, column: u16, row: u16, row_count: usize) -> ActorPosition {
        let row_count = row_count.max(1) as f32;
        let step = (self.area.height() / row_count).min(Self::MAX_CELL_SPACING.y);
        // The crown above and the caption below need about the same height.
        let middle = self.area.center().y;
        let y = middle + step * (f32::from(row) - (row_count - 1.0) / 2.0);
        let radius = if actor.is_client() {
            client_square_half_width(self.disc_radius).min(self.disc_radius)
        } else {
            self.disc_radius
        };
        ActorPosition {
            actor,
            at: pos2(self.first_column_x + self.column_spacing * f32::from(column), y),
            radius,
        }
    }
}

/// The unit vector to position `index` of `count` on a ring, counted clockwise from the left.
fn unit_direction_on_ring(index: f32, count: usize) -> Vec2 {
    let angle = PI + TAU * index / count.max(1) as f32;
    vec2(angle.cos(), angle.sin())
}

/// The ellipse on which the nodes are placed.
struct NodeEllipse {
    centre: Pos2,
    semi_axes: Vec2,
    /// Whether the first node is at the top, instead of on the left.
    starts_at_top: bool,
}

impl NodeEllipse {
    /// Returns the largest ellipse that keeps the centres of `node_count` nodes within `inner`. Its aspect ratio is limited,
    /// because on a very flat ellipse neighbours would hide each other's links. A half-width of up to `max_flat_half_width` is
    /// exempt from that limit.
    fn fit_to_area(node_count: usize, inner: Rect, max_flat_half_width: f32) -> Self {
        // The bounding box of this many nodes on the unit circle.
        let mut taken = Rect::NOTHING;
        for index in 0..node_count.within(1, 64) {
            taken.extend_with(unit_direction_on_ring(index as f32, node_count.within(1, 64)).to_pos2());
        }
        let fit = |inner: f32, taken: f32| if taken > 0.01 { inner / taken } else { inner };
        let mut semi_axes = vec2(fit(inner.width(), taken.width()), fit(inner.height(), taken.height()));
        if node_count <= 2 {
            semi_axes = vec2(inner.width() / 2.0, inner.height() / 2.0).min(vec2(150.0, 150.0));
        }
        // Side by side in a tall, narrow area, two nodes would leave no room for a message between them.
        if node_count == 2 && semi_axes.y > 2.0 * semi_axes.x {
            return Self { centre: inner.center(), semi_axes, starts_at_top: true };
        }
        // On a flatter ellipse, neighbours would hide each other's links.
        let flattest = if node_count <= 3 { 1.5 } else { 2.2 };
        semi_axes.x = semi_axes.x.min((semi_axes.y.max(1.0) * flattest).max(max_flat_half_width));
        semi_axes.y = semi_axes.y.min(semi_axes.x.max(1.0) * 1.25);
        let middle = inner.center() - taken.center().to_vec2() * semi_axes;
        Self { centre: middle, semi_axes, starts_at_top: false }
    }

    fn point_in_direction(&self, direction: Vec2, scale: f32) -> Pos2 {
        let direction = if self.starts_at_top { direction.yx() } else { direction };
        self.centre + direction * self.semi_axes * scale
    }

    /// Places discs on the ellipse at equal angles or, if `by_arc_length`, at equal arc lengths. Returns `None` if any two would
    /// touch.
    fn try_place_nodes(
        &self,
        nodes: &[ActorId],
        radius: f32,
        by_arc_length: bool,
    ) -> Option<Vec<ActorPosition>> {
        let count = nodes.len();
        if count == 1 {
            return Some(
                nodes.iter().map(|&actor| ActorPosition { actor, at: self.centre, radius }).collect(),
            );
        }
        let steps = if by_arc_length { self.arc_length_table() } else { Vec::new() };
        let around = steps.last().map_or(0.0, |step| step.0);
        let place = |index: f32| {
            let arc_length = around * index / count.max(1) as f32;
            let step = steps.get(steps.partition_point(|step| step.0 < arc_length));
            step.map_or_else(|| unit_direction_on_ring(index, count), |step| step.1)
        };
        let positions: Vec<ActorPosition> = (nodes.iter().zip(0u16..))
            .map(|(&actor, index)| ActorPosition {
                actor,
                at: self.point_in_direction(place(f32::from(index)), 1.0),
                radius,
            })
            .collect();
        let far = 2.0 * radius_with_status_rings(radius) + GAP_BETWEEN_ACTORS;
        let crown = vec2(
            leader_crown_width(radius) / 2.0,
            radius_with_status_rings(radius) + height_reserved_for_crown(radius),
        );
        let apart = |a: &ActorPosition, b: &ActorPosition| {
            let (upper, lower) = if a.at.y < b.at.y { (a.at, b.at) } else { (b.at, a.at) };
            let crown = Rect::from_min_max(lower - crown, pos2(lower.x + crown.x, lower.y));
            upper.distance(lower) >= far && crown.distance_to_pos(upper) >= radius_with_status_rings(radius)
        };
        let free = (0..count).all(|at| positions[at + 1..].iter().all(|other| apart(&positions[at], other)));
        free.then_some(positions)
    }

    /// Places the nodes on concentric rings, choosing the number of rings that gives the largest discs.
    fn place_nodes_on_concentric_rings(&self, nodes: &[ActorId]) -> Vec<ActorPosition> {
        let steps = self.arc_length_table();
        let around: f32 = steps.last().map_or(0.0, |step| step.0);
        let parts = |rings: usize| (0..rings).map(move |ring| 1.0 - 0.82 * ring as f32 / rings as f32);
        let radius_of = |rings: usize| {
            let apart = around * parts(rings).sum::<f32>() / nodes.len() as f32;
            let between = self.semi_axes.y.min(self.semi_axes.x) * 0.82 / rings as f32;
            (apart * 0.36).min(if rings > 1 { between * 0.4 } else { f32::MAX })
        };
        let rings = (1..=8usize).max_by(|a, b| radius_of(*a).total_cmp(&radius_of(*b))).unwrap_or(1);
        let radius = radius_of(rings).within(3.0, 25.0);
        let whole: f32 = parts(rings).sum();
        let mut positions = Vec::with_capacity(nodes.len());
        let mut rest = nodes;
        let mut sum = 0.0;
        for (ring, part) in parts(rings).enumerate() {
            sum += part;
            let until = (nodes.len() as f32 * sum / whole).round() as usize;
            let here = until.saturating_sub(positions.len()).min(rest.len());
            let here = if ring + 1 == rings { rest.len() } else { here };
            let (these, later) = rest.split_at(here);
            for (&actor, index) in these.iter().zip(0u16..) {
                // Alternate rings are rotated by half a step so that their links stay visible.
                let index = f32::from(index) + if ring % 2 == 1 { 0.5 } else { 0.0 };
                let arc_length = around * index / here.max(1) as f32;
                let at = steps.partition_point(|step| step.0 < arc_length).min(steps.len() - 1);
                positions.push(ActorPosition {
                    actor,
                    at: self.point_in_direction(steps[at].1, part),
                    radius,
                });
            }
            rest = later;
        }
        positions
    }

    /// Returns a lookup table for spacing nodes evenly along the ellipse, sampled clockwise from its leftmost point. Each entry
    /// is `(arc length from the start, direction)`. Pass the direction to `point_in_direction` to get the point.
    fn arc_length_table(&self) -> Vec<(f32, Vec2)> {
        const ARC_SAMPLE_COUNT: usize = 720;
        let mut arc_length = 0.0;
        let mut before = unit_direction_on_ring(0.0, ARC_SAMPLE_COUNT);
        let step = |index: usize| {
            let here = unit_direction_on_ring(index as f32, ARC_SAMPLE_COUNT);
            arc_length += ((here - before) * self.semi_axes).length();
            before = here;
            (arc_length, here)
        };
        (0..=ARC_SAMPLE_COUNT).map(step).collect()
    }
}

impl fmt::Display for ActorLayout {
    /// Writes one line per actor with its ID, position and radius, rounded to whole points.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for ActorPosition { actor, at, radius } in &self.spots {
            writeln!(f, "{actor:?} at {:.0} {:.0} radius {radius:.0}", at.x, at.y)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn actors(nodes: u16, clients: u16) -> Vec<ActorId> {
        (1..=nodes).map(ActorId::node).chain((1..=clients).map(ActorId::client)).collect()
    }

    fn min_gap(arrangement: &ActorLayout) -> f32 {
        let mut least = f32::MAX;
        for (index, a) in arrangement.spots.iter().enumerate() {
            for b in &arrangement.spots[index + 1..] {
                least = least.min(a.at.distance(b.at) - a.radius - b.radius);
            }
        }
        least
    }

    #[test]
    fn three_nodes_and_a_client() {
        let text = ActorLayout::new(&actors(3, 1), vec2(1280.0, 420.0), 0.0).to_string();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), 4);
        let placed = ActorLayout::new(&actors(3, 1), vec2(1280.0, 420.0), 0.0);
        let at = |actor| placed.position_of(actor).unwrap().at;
        let (n1, n2, n3) = (at(ActorId::node(1)), at(ActorId::node(2)), at(ActorId::node(3)));
        assert!(n1.x < n2.x && (n2.x - n3.x).abs() < 1.0 && n2.y < n1.y && n1.y < n3.y, "{text}");
        let c1 = at(ActorId::client(1));
        assert!(c1.x < n1.x && (c1.y - n1.y).abs() < 1.0, "{text}");
    }

    #[test]
    fn all_actors_fit_at_every_size() {
        for (nodes, clients) in [(1, 1), (2, 1), (3, 1), (5, 2), (7, 2), (9, 4), (12, 6), (16, 3), (100, 2)] {
            for size in [vec2(703.0, 348.0), vec2(390.0, 294.0), vec2(1280.0, 420.0), vec2(1400.0, 900.0)] {
                let placed = ActorLayout::new(&actors(nodes, clients), size, 40.0);
                assert_eq!(placed.spots.len(), usize::from(nodes + clients));
                let inside = Rect::from_min_size(Pos2::ZERO, size);
                for spot in &placed.spots {
                    assert!(inside.contains(spot.at), "{nodes} {clients} {size} {spot:?}");
                }
                if clients <= 2 {
                    assert!(min_gap(&placed) > 0.0, "{nodes} {clients} {size}\n{placed}");
                }
            }
        }
    }

    #[test]
    fn the_layout_is_deterministic() {
        let size = vec2(703.0, 348.0);
        assert_eq!(ActorLayout::new(&actors(5, 2), size, 40.0), ActorLayout::new(&actors(5, 2), size, 40.0));
        // Changing the number of nodes does move them.
        let (two, three) =
            (ActorLayout::new(&actors(5, 1), size, 0.0), ActorLayout::new(&actors(9, 1), size, 0.0));
        assert_ne!(two.spots[4], three.spots[4]);
    }

    #[test]
    fn calls_go_from_left_to_right_in_columns() {
        let (n, c) = (ActorId::node, ActorId::client);
        let columns = vec![vec![c(1), c(2)], vec![n(1)], vec![n(2), n(3), n(4), n(9)], vec![n(2)]];
        let placed = ActorLayout::in_columns(&actors(5, 2), &columns, vec2(703.0, 348.0), 40.0);
        let at = |actor| placed.position_of(actor).unwrap().at;
        assert_eq!(
            [c(1), n(1), n(2), n(5)].map(|actor| placed.column_index_of(actor)),
            [0, 1, 2, 3],
            "n5 was not named"
        );
        assert!(at(c(1)).x < at(n(1)).x && at(n(1)).x < at(n(2)).x && at(n(4)).x < at(n(5)).x, "{placed}");
        assert!(at(n(2)).y < at(n(3)).y && (at(n(3)).y - at(n(1)).y).abs() < 1.0, "{placed}");
        assert_eq!(placed.spots.len(), 7, "nobody stands twice");
    }

    #[test]
    fn columns_fit_at_every_size() {
        for counts in [[1, 1, 1, 1], [12, 1, 3, 1], [2, 3, 30, 2], [0, 0, 0, 1]] {
            let mut next = 0;
            let column = |count: u16| {
                next += count;
                (next - count + 1..=next).map(ActorId::node).collect::<Vec<_>>()
            };
            let columns: Vec<Vec<ActorId>> = counts.into_iter().map(column).collect();
            for size in [vec2(703.0, 348.0), vec2(390.0, 294.0), vec2(1400.0, 900.0)] {
                let placed = ActorLayout::in_columns(&actors(counts.iter().sum(), 0), &columns, size, 40.0);
                let inside = Rect::from_min_size(Pos2::ZERO, size);
                assert!(placed.spots.iter().all(|spot| inside.contains(spot.at)), "{counts:?} {size}");
                assert!(min_gap(&placed) > 0.0, "{counts:?} {size}\n{placed}");
            }
        }
        assert!(ActorLayout::in_columns(&[], &[vec![]], Vec2::ZERO, 0.0).spots.is_empty());
    }

    #[test]
    fn no_actors_or_no_space() {
        assert!(ActorLayout::new(&[], Vec2::ZERO, 0.0).spots.is_empty());
        let lone = ActorLayout::new(&actors(0, 2), vec2(10.0, 10.0), 100.0);
        assert!(lone.spots.iter().all(|spot| spot.at.is_finite()));
    }

    #[test]
    fn two_nodes_in_a_narrow_pane_have_room_for_a_message() {
        let placed = ActorLayout::new(&actors(2, 2), vec2(330.0, 560.0), 0.0);
        assert!(placed.spots[1].at.y - placed.spots[0].at.y >= 200.0, "{placed}");
    }
}
