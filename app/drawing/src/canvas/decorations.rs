//! The geometry of the decorations around an actor's disc: the leader's crown and the fault badges.

use actions::icon::Icon;
use actions::within::Within;
use eframe::egui::{Pos2, Rect, pos2, vec2};
use sim::trace::timeline_data::RoleCategory;
use sim::view::{ActorStatus, ActorView};

use super::actor_layout::{
    ActorPosition, MIN_RADIUS_FOR_RAISED_CROWN, leader_crown_width, radius_with_status_rings,
};

/// Whether an actor is drawn with a crown: it is a running or paused node that is, or believes it is, the leader.
pub fn has_leader_crown(actor: &ActorView) -> bool {
    let runs = matches!(actor.status, ActorStatus::Up | ActorStatus::Paused);
    runs && actor.id.is_node() && actor.role.is_some_and(|role| role.rank == RoleCategory::Leader)
}

/// Returns the rectangle reserved for a leader's crown icon. It lies above the node's selection ring or, on a small node,
/// overlaps the top edge.
pub fn crown_rect(position: &ActorPosition) -> Rect {
    let size = leader_crown_width(position.radius);
    let tall = 0.84 * size;
    let bottom = if position.radius < MIN_RADIUS_FOR_RAISED_CROWN {
        position.at.y - position.radius + tall / 2.0
    } else {
        position.at.y - radius_with_status_rings(position.radius)
    };
    Rect::from_min_max(
        pos2(position.at.x - size / 2.0, bottom - tall),
        pos2(position.at.x + size / 2.0, bottom),
    )
}

/// Returns the radius of an actor's fault badges, and the distance from the actor's centre to a badge's centre.
fn fault_badge_geometry(position: &ActorPosition) -> (f32, f32) {
    let half = (position.radius * 0.32).within(5.0, 11.0);
    // Badges keep clear of the text in a large disc or a square. On a small disc they stay close, because neighbours are near.
    let out = if position.actor.is_node() && position.radius < 21.0 { 0.5 } else { 0.8 };
    // A name barely fits in the smallest discs, and cannot shrink with them.
    let clear_of_name = (position.radius + half).min(14.6);
    (half, (position.radius + half * out).max(clear_of_name))
}

/// Returns the distance from an actor's centre to the outer edge of its fault badges, in points.
pub(super) fn radius_with_badges(position: &ActorPosition) -> f32 {
    let (half, orbit) = fault_badge_geometry(position);
    half + orbit
}

/// Returns an actor's fault badges as (icon, centre, radius), placed along its rim starting at the lower right.
pub fn fault_badges(
    position: &ActorPosition,
    actor: &ActorView,
) -> impl Iterator<Item = (Icon, Pos2, f32)> + use<> {
    let skewed = actor.clock_offset.abs() >= 1_000_000 || actor.clock_drift != 0;
    let faults = [
        (actor.status == ActorStatus::Paused, Icon::Pause),
        (actor.slow > 1, Icon::Snail),
        (!actor.disk.is_empty(), Icon::Disk),
        (skewed, Icon::Clock),
        (!actor.lies.is_empty(), Icon::Question),
    ];
    let (at, radius, (half, orbit)) = (position.at, position.radius, fault_badge_geometry(position));
    let icons = faults.into_iter().filter(|(is_active, _)| *is_active).map(|(_, icon)| icon);
    icons.enumerate().map(move |(index, icon)| {
        let angle = 0.7 + 2.1 * half / radius.max(6.0) * index as f32;
        (icon, at + orbit * vec2(angle.cos(), angle.sin()), half)
    })
}
