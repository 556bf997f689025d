//! Lays out a multi-site cluster: each site gets a labelled region of the canvas that contains its actors.

use run::sorting::SharedSort;
use std::sync::Arc;

use eframe::egui::{CornerRadius, Rect, Shape, Stroke, StrokeKind, Vec2, pos2};
use sim::command::ActorSelector;
use sim::view::{ActorView, SiteView};
use sim::{ActorId, ClusterView};

use super::actor_layout::{ActorGroupFrame, ActorLayout, ActorPosition};
use super::nodes::CanvasPainter;
use crate::theme::spacing;

/// A site (a region or data centre), with its title on the canvas and the actors located there.
#[derive(Debug, Clone, PartialEq)]
pub struct SiteGroup {
    name: Arc<str>,
    /// The title shown on the site's frame, such as `west, 30 ms from east`.
    title: Arc<str>,
    /// The actors at the site.
    pub(super) actors: Vec<ActorId>,
}

/// The size that a site needs for its actors' names. Sites that would be narrower are stacked, if they then get this height.
const MIN_SITE_SIZE: Vec2 = Vec2::new(290.0, 140.0);
/// The height reserved for a site's title above its actors, in points.
const SITE_TITLE_HEIGHT: f32 = 20.0;
/// The gap between the regions of adjacent sites on the canvas, in points.
const SITE_GAP: f32 = 10.0;

/// Returns all sites, ordered by their first actor. Empty if no actor has a site.
pub fn site_groups(view: &ClusterView) -> Vec<SiteGroup> {
    let mut sites: Vec<SiteGroup> = Vec::new();
    for actor in &view.actors {
        let Some(site) = &actor.site else { continue };
        match sites.iter_mut().find(|place| place.name == site.name) {
            Some(place) => place.actors.push(actor.id),
            None => {
                let title = site_title(site, &sites);
                sites.push(SiteGroup { name: Arc::clone(&site.name), title, actors: vec![actor.id] });
            }
        }
    }
    sites
}

/// Formats a site's title: its name and its latency to each of `earlier_sites`, such as `west, 30 ms from east`.
fn site_title(site: &SiteView, earlier_sites: &[SiteGroup]) -> Arc<str> {
    let away = site.away.iter().filter(|(name, _)| earlier_sites.iter().any(|place| place.name == *name));
    let far: String = away.map(|(name, by)| format!(", {by} from {name}")).collect();
    format!("{}{far}", site.name).into()
}

/// Resolves actor and site selectors to actor IDs. Role selectors are ignored.
pub fn actors_matching_selectors(view: &ClusterView, selectors: &[ActorSelector]) -> Vec<ActorId> {
    let is = |actor: &ActorView| {
        let at = |name: &Arc<str>| actor.site.as_ref().is_some_and(|site| site.name == *name);
        selectors.iter().any(|selector| match selector {
            ActorSelector::Actor(id) => *id == actor.id,
            ActorSelector::Site(name) => at(name),
            ActorSelector::Role(_) | ActorSelector::RoleAt(..) => false,
        })
    };
    view.actors.iter().filter(|actor| is(actor)).map(|actor| actor.id).collect()
}

/// Divides the canvas among the sites: side by side if it is wide, otherwise stacked. Actors without a site go into a last,
/// unlabelled region.
pub fn arrange_by_site(
    actors: &[ActorId],
    sites: &[SiteGroup],
    canvas_size: Vec2,
    reserved_top: f32,
) -> ActorLayout {
    let is_placed = |actor: &ActorId| sites.iter().any(|place| place.actors.contains(actor));
    let rest: Vec<ActorId> = actors.iter().copied().filter(|actor| !is_placed(actor)).collect();
    let named = sites.iter().map(|place| (Some(&place.title), &place.actors));
    let parts: Vec<(Option<&Arc<str>>, &Vec<ActorId>)> =
        named.chain((!rest.is_empty()).then_some((None, &rest))).collect();
    // A site with twice as many actors needs less than twice the width.
    let weight = |members: &Vec<ActorId>| (members.len() as f32).sqrt();
    let all: f32 = parts.iter().map(|(_, members)| weight(members)).sum();
    let top = reserved_top.min(canvas_size.y / 3.0);
    let area = Rect::from_min_max(pos2(0.0, top), pos2(canvas_size.x.max(80.0), canvas_size.y.max(60.0)));
    let area = area.shrink(SITE_GAP / 2.0);
    let each = area.size() / parts.len().max(1) as f32;
    let side_by_side =
        area.width() >= area.height() && (each.x >= MIN_SITE_SIZE.x || each.y < MIN_SITE_SIZE.y);
    let mut whole = ActorLayout::new(&[], canvas_size, reserved_top);
    let mut from = 0.0;
    for (place, (label, members)) in parts.iter().enumerate() {
        let to = from + weight(members) / all;
        let at = |part: f32| area.min + area.size() * part;
        let rect = match side_by_side {
            true => area.with_min_x(at(from).x).with_max_x(at(to).x),
            false => area.with_min_y(at(from).y).with_max_y(at(to).y),
        };
        let rect = rect.shrink(SITE_GAP / 2.0);
        // Clients are left of the nodes. The last region is mirrored so that no client is between its nodes and the others.
        let mirrored = side_by_side && place > 0 && place + 1 == parts.len();
        for position in ActorLayout::new(members, rect.size(), SITE_TITLE_HEIGHT).spots {
            let x = if mirrored { rect.width() - position.at.x } else { position.at.x };
            whole.spots.push(ActorPosition { at: rect.min + Vec2::new(x, position.at.y), ..position });
        }
        whole.regions.extend(label.map(|label| ActorGroupFrame { name: Arc::clone(label), rect }));
        from = to;
    }
    whole.spots.order_by(|position| position.actor);
    // Use the same sizes everywhere, so that actors at small sites do not look more important.
    for client in [false, true] {
        let alike = |position: &&mut ActorPosition| position.actor.is_client() == client;
        let min_radius =
            whole.spots.iter_mut().filter(alike).map(|position| position.radius).fold(f32::MAX, f32::min);
        whole.spots.iter_mut().filter(alike).for_each(|position| position.radius = min_radius);
    }
    whole
}

/// Paints the fill and outline of the frames around sites and groups of actors, under everything else. Their titles are painted
/// with the other text.
pub fn paint_region_backgrounds(painter: &mut CanvasPainter<'_>, regions: &[ActorGroupFrame]) {
    for region in regions {
        let (from, to) = (painter.to_screen * region.rect.min, painter.to_screen * region.rect.max);
        let (rect, round) = (Rect::from_min_max(from, to), CornerRadius::same(10));
        painter.shapes.push(Shape::rect_filled(rect, round, painter.palette.panel));
        let line = Stroke::new(spacing::HAIRLINE_WIDTH, painter.palette.hairline);
        painter.shapes.push(Shape::rect_stroke(rect, round, line, StrokeKind::Inside));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::vec2;

    #[test]
    fn every_actor_is_inside_the_region_of_its_site() {
        let (n, c) = (ActorId::node, ActorId::client);
        let actors = [n(1), n(2), n(3), n(4), n(5), c(1), c(2), c(3)];
        let place = |name: &str, who: &[ActorId]| SiteGroup {
            name: name.into(),
            title: name.into(),
            actors: who.to_vec(),
        };
        let places = [place("east", &[n(1), n(2), c(1)]), place("west", &[n(3), n(4), n(5), c(2)])];
        for size in [vec2(703.0, 348.0), vec2(390.0, 420.0), vec2(1280.0, 420.0)] {
            let whole = arrange_by_site(&actors, &places, size, 40.0);
            assert_eq!(whole.spots.iter().map(|spot| spot.actor).collect::<Vec<_>>(), actors);
            assert!(!whole.regions[0].rect.intersects(whole.regions[1].rect));
            for spot in &whole.spots {
                let disc = Rect::from_center_size(spot.at, Vec2::splat(2.0 * spot.radius));
                for (region, place) in whole.regions.iter().zip(&places) {
                    let inside = region.rect.contains_rect(disc);
                    assert_eq!(inside, place.actors.contains(&spot.actor), "{size} {spot:?} {region:?}");
                }
            }
            for (at, one) in whole.spots.iter().enumerate() {
                let near = |other: &ActorPosition| one.at.distance(other.at) <= one.radius + other.radius;
                assert!(!whole.spots[at + 1..].iter().any(near), "{size}\n{whole}");
            }
        }
    }

    #[test]
    fn a_site_label_shows_the_latency_to_earlier_sites() {
        let mut run = run::Run::new(catalog::lab("raft").unwrap());
        for command in ["site east n1 n2", "site west n3", "apart east west 30ms"] {
            run.commands.push(sim::command::parse_timed_command(&format!("0s {command}")).unwrap());
        }
        let mut playback = run::Playback::new(run);
        playback.advance_to(sim::Time::millis(1));

        let places = site_groups(playback.view());
        let labels: Vec<&str> = places.iter().map(|place| &*place.title).collect();
        assert_eq!(labels, ["east", "west, 30 ms from east"]);
        let west = ActorSelector::Site("west".into());
        assert_eq!(actors_matching_selectors(playback.view(), &[west]), [ActorId::node(3)]);
    }
}
