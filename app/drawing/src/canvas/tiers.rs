//! Lays out a lab's tiers as columns from left to right, with room for name plates and the frames of groups.
//!
//! A tier that is too tall becomes several stacks side by side. The layout tries each disc size, stack height and kind of
//! plate, and keeps the most legible result that fits.

use actions::within::Within;
use eframe::egui::{Pos2, Rect, pos2};
use sim::ActorId;
use sim::kit::plural_form;
use sim::lab::roster::Roster;

use super::actor_layout::{ActorLayout, ActorPosition, client_half_width_with_icon};
use super::name_plate::{NamePlateContents, NamePlateSide};
use super::name_plates::{self, ACTOR_GROUP_FRAME_PADDING, ACTOR_GROUP_TITLE_HEIGHT, NamePlatePlanner};

/// The minimum and maximum horizontal gap between adjacent columns of actors, in points.
const STACK_GAP_RANGE: [f32; 2] = [5.0, 170.0];
/// The minimum and maximum vertical gap between adjacent actors in a column, in points.
const ROW_GAP_RANGE: [f32; 2] = [1.0, 44.0];

/// An actor and, if the lab puts it in a group, that group's index in [`Roster::groups`].
type ActorWithGroupIndex = (ActorId, Option<usize>);

/// One combination of settings that [`arrange_in_tiers`] tries in its search for the most legible layout.
#[derive(Clone, Copy)]
struct TierLayoutOptions {
    disc_radius: f32,
    /// The maximum number of actors in one column. A larger tier is split into several columns.
    max_actors_per_stack: usize,
    /// The number of actors from which a tier is labelled by ID only (`n1` rather than `broker n1`). A tier of clients is
    /// labelled that way at any size. `usize::MAX` keeps the full names in every tier, including the clients'.
    id_only_min_tier_size: usize,
    /// Whether actors that are labelled by ID only (see `id_only_min_tier_size`) show the ID inside their disc instead of on a
    /// name plate.
    ids_inside_discs: bool,
    /// Chooses the first fallback when a name and a caption do not both fit below each actor. If true, the name stays below and
    /// the caption is dropped. If false, both move beside the actor.
    prefers_name_plates_below: bool,
}

/// One column of actors in a layout by tiers (clients, brokers and so on). A tier that is too tall is split into several columns.
/// Positions are relative to the column, not the canvas.
struct VerticalActorStack {
    tier_index: usize,
    positions: Vec<ActorPosition>,
    plate_style: Option<(NamePlateSide, NamePlateContents)>,
    bounds: Rect,
}

/// Lays out the actors from left to right in tiers, such as clients, brokers and storage servers, with one tier per entry of
/// `columns`. Actors in no column form a final tier. Returns `None` if they do not fit in `area`.
pub(super) fn arrange_in_tiers(
    planner: &NamePlatePlanner<'_>,
    columns: &[Vec<ActorId>],
    area: Rect,
) -> Option<ActorLayout> {
    let mut tiers: Vec<Vec<ActorWithGroupIndex>> = Vec::new();
    for column in columns.iter().map(Vec::as_slice).chain([planner.sorted_actor_ids]) {
        let mut tier = Vec::new();
        for actor in column.iter().filter(|actor| planner.sorted_actor_ids.contains(actor)) {
            if !tiers.iter().flatten().chain(&tier).any(|(placed, _)| placed == actor) {
                tier.push((
                    *actor,
                    planner
                        .actor_descriptions
                        .groups()
                        .iter()
                        .position(|group| group.members.contains(actor)),
                ));
            }
        }
        tiers.extend((!tier.is_empty()).then_some(tier));
    }
    let tallest = tiers.iter().map(Vec::len).max()?;
    let mut best: Option<(f32, Vec<VerticalActorStack>)> = None;
    for (id_only_min_tier_size, ids_inside_discs) in
        [(usize::MAX, false), (99, false), (5, false), (5, true), (3, true), (2, true), (1, false), (1, true)]
    {
        for disc_radius in planner.radii_to_try(area) {
            for (max_actors_per_stack, prefers_name_plates_below) in
                (1..=tallest).flat_map(|max_actors_per_stack| {
                    [(max_actors_per_stack, false), (max_actors_per_stack, true)]
                })
            {
                let Some(stacks) = split_tiers_into_stacks(
                    planner,
                    &tiers,
                    area,
                    TierLayoutOptions {
                        disc_radius,
                        max_actors_per_stack,
                        id_only_min_tier_size,
                        ids_inside_discs,
                        prefers_name_plates_below,
                    },
                ) else {
                    continue;
                };
                let score = layout_legibility_score(&stacks, disc_radius, area);
                if gap_between_stacks(&stacks, area) >= STACK_GAP_RANGE[0]
                    && best.as_ref().is_none_or(|(best, _)| score > *best)
                {
                    best = Some((score, stacks));
                }
            }
        }
        if best.is_some() {
            break;
        }
    }
    best.map(|(_, stacks)| layout_from_stacks(planner, &stacks, area))
}

/// Returns a copy of `roster` with extra groups whose titles, such as "storage servers", label whole columns. A column gets one
/// if it has several ungrouped nodes of the same kind, and none of their name plates in `layout` shows that kind.
pub(super) fn roster_with_tier_titles(
    roster: &Roster,
    columns: &[Vec<ActorId>],
    layout: &ActorLayout,
) -> Roster {
    let mut titled = roster.clone();
    for column in columns.iter().filter(|column| column.len() > 1 && column[0].is_node()) {
        let part = roster.kind_of(column[0]);
        let is_unnamed = |actor: &ActorId| {
            roster.kind_of(*actor) == part
                && layout.name_plate_of(*actor).is_none_or(|plate| !plate.contents.shows_actor_kind)
                && !roster.groups().iter().any(|group| group.members.contains(actor))
        };
        if column.iter().all(is_unnamed) {
            titled = titled.with_group(&plural_form(part.name), column);
        }
    }
    titled
}

/// Splits each tier (such as the brokers) into one or more columns of actors. A column holds either whole groups of actors or
/// part of a single group. Returns `None` if a column is too tall for `area`.
fn split_tiers_into_stacks(
    planner: &NamePlatePlanner<'_>,
    tiers: &[Vec<ActorWithGroupIndex>],
    area: Rect,
    options: TierLayoutOptions,
) -> Option<Vec<VerticalActorStack>> {
    let mut stacks = Vec::new();
    for (index, tier) in tiers.iter().enumerate() {
        let mut slices: Vec<Vec<ActorWithGroupIndex>> = Vec::new();
        let mut is_open = false;
        for block in tier.chunk_by(|a, b| a.1 == b.1) {
            match slices.last_mut() {
                Some(last) if is_open && last.len() + block.len() <= options.max_actors_per_stack => {
                    last.extend(block)
                }
                _ => {
                    let count = block.len().div_ceil(options.max_actors_per_stack);
                    slices.extend(
                        block.chunks(block.len().div_ceil(count)).map(<[ActorWithGroupIndex]>::to_vec),
                    );
                    is_open = count == 1;
                }
            }
        }
        let crowded = if tier[0].0.is_client() && options.id_only_min_tier_size != usize::MAX {
            1
        } else {
            options.id_only_min_tier_size
        };
        let shows_actor_kind = tier.len() < crowded;
        let beside =
            (if index == 0 && slices.len() == 1 { NamePlateSide::Left } else { NamePlateSide::Right }, true);
        let (second, third) = if options.prefers_name_plates_below {
            ((NamePlateSide::Below, false), beside)
        } else {
            (beside, (NamePlateSide::Below, false))
        };
        // All stacks of a tier look alike.
        let fitting =
            [(NamePlateSide::Below, true), second, third].into_iter().find_map(|(side, has_caption)| {
                let plate = (shows_actor_kind || !options.ids_inside_discs)
                    .then_some((side, NamePlateContents { shows_actor_kind, has_caption }));
                let stack = |slice: &Vec<ActorWithGroupIndex>| {
                    try_stack_actors_vertically(planner, index, slice, plate, options.disc_radius, area)
                };
                slices.iter().map(stack).collect::<Option<Vec<VerticalActorStack>>>()
            });
        stacks.extend(fitting?);
    }
    Some(stacks)
}

/// Stacks the actors vertically and spreads them over the available height. Returns `None` if they do not fit.
fn try_stack_actors_vertically(
    planner: &NamePlatePlanner<'_>,
    tier_index: usize,
    members: &[ActorWithGroupIndex],
    plate_style: Option<(NamePlateSide, NamePlateContents)>,
    radius: f32,
    area: Rect,
) -> Option<VerticalActorStack> {
    let (mut positions, mut bounds) = (Vec::new(), Rect::ZERO);
    for (row, (actor, group)) in members.iter().enumerate() {
        let radius = if actor.is_client() { client_half_width_with_icon(radius) } else { radius };
        let mut position = ActorPosition { actor: *actor, at: Pos2::ZERO, radius };
        let name = plate_style
            .map_or(Rect::NOTHING, |(side, form)| planner.name_plate_beside(&position, side, form).rect);
        let mut cell = name_plates::bounds_with_leader_crown(&position).union(name);
        if let Some(index) = *group {
            let is_outside = |row: usize| members.get(row).is_none_or(|other| other.1 != *group);
            cell.min.y -= if is_outside(row.wrapping_sub(1)) { ACTOR_GROUP_TITLE_HEIGHT } else { 0.0 };
            cell.max.y += if is_outside(row + 1) { ACTOR_GROUP_FRAME_PADDING.y } else { 0.0 };
            // The title of a group that spans several stacks needs no room of its own.
            let is_whole = planner.actor_descriptions.groups()[index].members.len() <= members.len();
            let title = planner.group_title_widths[index].min(area.width() / 3.3);
            let margin = if is_whole {
                ACTOR_GROUP_FRAME_PADDING.x.max((title - cell.width()) / 2.0)
            } else {
                ACTOR_GROUP_FRAME_PADDING.x / 3.0
            };
            (cell.min.x, cell.max.x) = (cell.min.x - margin, cell.max.x + margin);
        }
        position.at.y = bounds.bottom() - cell.top();
        bounds = bounds.union(cell.translate(position.at.to_vec2()));
        positions.push(position);
    }
    let count = members.len() as f32;
    let spare = area.height() - bounds.height();
    if spare < ROW_GAP_RANGE[0] * (count - 1.0) {
        return None;
    }
    let gap = (spare / (count - 0.5)).min(ROW_GAP_RANGE[1]);
    positions.iter_mut().zip(0u8..).for_each(|(position, row)| position.at.y += gap * f32::from(row));
    bounds.max.y += gap * (count - 1.0);
    name_plates::has_room_for_fault_badges(&positions).then_some(VerticalActorStack {
        tier_index,
        positions,
        plate_style,
        bounds,
    })
}

/// Returns the horizontal gap, in points, that spreads the columns in `stacks` across the width of `area`. It is at most
/// `STACK_GAP_RANGE[1]`, and negative if they do not fit.
fn gap_between_stacks(stacks: &[VerticalActorStack], area: Rect) -> f32 {
    let width: f32 = stacks.iter().map(|stack| stack.bounds.width()).sum();
    ((area.width() - width) / (stacks.len() as f32 - 0.6)).min(STACK_GAP_RANGE[1])
}

/// Scores how legible a candidate layout is; higher is better. The score favours large nodes, wide gaps between columns and few
/// columns. It penalises name plates that have no caption, or that are right of their actor and so in the way of its links.
fn layout_legibility_score(stacks: &[VerticalActorStack], radius: f32, area: Rect) -> f32 {
    let cost = |stack: &VerticalActorStack| match stack.plate_style {
        Some((_, NamePlateContents { has_caption: false, .. })) => 14.0,
        Some((NamePlateSide::Right, _)) => 10.5,
        _ => 9.0,
    };
    let size = 2.5 * radius.min(14.0) + 0.4 * radius;
    size + 0.25 * gap_between_stacks(stacks, area).min(70.0) - stacks.iter().map(cost).sum::<f32>()
}

fn layout_from_stacks(
    planner: &NamePlatePlanner<'_>,
    stacks: &[VerticalActorStack],
    area: Rect,
) -> ActorLayout {
    let gap = gap_between_stacks(stacks, area);
    let width = stacks.iter().map(|stack| stack.bounds.width() + gap).sum::<f32>() - gap;
    let mut left = area.center().x - width / 2.0;
    let mut layout = ActorLayout::default();
    (layout.centre, layout.columns) = (area.center(), true);
    for stack in stacks {
        // Discs are centred rather than whole stacks, so that links between single actors are level.
        let middle =
            stack.positions.iter().map(|position| position.at.y).sum::<f32>() / stack.positions.len() as f32;
        let top = (area.center().y - middle).within(area.top(), area.bottom() - stack.bounds.height());
        for position in &stack.positions {
            let position =
                ActorPosition { at: pos2(left - stack.bounds.left(), top + position.at.y), ..*position };
            let index = layout.spots.partition_point(|other| other.actor < position.actor);
            layout.spots.insert(index, position);
            layout.column_index_per_actor.insert(index, stack.tier_index as u16);
            layout.name_plates.extend(
                stack.plate_style.map(|(side, form)| planner.name_plate_beside(&position, side, form)),
            );
        }
        left += stack.bounds.width() + gap;
    }
    layout
}
