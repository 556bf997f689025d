//! Keeps a large cluster legible: folds its idle nodes into a count, and leaves out the links that are not in use.

use sim::collections::ordered::SortedMap;
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, Span, Time};

use super::CanvasInputs;
use super::network_geometry::DrawnLink;
use super::text_layout::unstarted_node_label;

/// A cluster with at most this many actors is drawn in full.
const MAX_ACTORS_DRAWN_IN_FULL: usize = 8;
/// Fewer idle nodes than this are not worth folding.
const MIN_NODES_TO_FOLD: usize = 3;
/// A link counts as in use for this long after a message, if that is one of the latest [`MAX_RECENT_MESSAGES`].
const LINK_LINGER: Span = Span::millis(200);
const MAX_RECENT_MESSAGES: usize = 24;

/// The actors to draw. If the last nodes have not started, the first of them stands for all, until one is selected or a fault
/// involves it. A scene that hides actors has made its own choice.
pub(super) fn drawn_actors<'a>(
    inputs: &CanvasInputs<'a>,
    hidden: &'a [ActorId],
) -> impl Iterator<Item = ActorId> + Clone + use<'a> {
    let view = inputs.view;
    let is_idle =
        |node: &&ActorView| node.status == ActorStatus::Up && node.badge == unstarted_node_label(Time::ZERO);
    let idle =
        view.actors.iter().rev().filter(|actor| actor.id.is_node()).take_while(is_idle).map(|node| node.id);
    let matters = |id: ActorId| {
        inputs.selection.contains_actor(id)
            || view.broken.iter().any(|fault| fault.sides.first().is_some_and(|side| side.contains(&id)))
    };
    let folds = hidden.is_empty()
        && view.actors.len() > MAX_ACTORS_DRAWN_IN_FULL
        && idle.clone().count() >= MIN_NODES_TO_FOLD
        && !idle.clone().any(matters);
    let last_drawn = idle.min().filter(|_| folds);
    view.actors
        .iter()
        .map(|actor| actor.id)
        .filter(|id| !hidden.contains(id))
        .filter(move |id| id.is_client() || last_drawn.is_none_or(|last| *id <= last))
}

/// Returns the test for whether to draw a link. In a large cluster, it must be in use, have a fault or touch the selection.
/// At least one link is drawn for each client, so that an idle client does not look disconnected.
pub(super) fn link_filter(
    inputs: &CanvasInputs<'_>,
    links: &[DrawnLink],
) -> impl Fn(&DrawnLink) -> bool + use<> {
    let (is_small, now) = (inputs.view.actors.len() <= MAX_ACTORS_DRAWN_IN_FULL, inputs.view.moment.at);
    let mut recent = Vec::new();
    if !is_small {
        let sent = inputs.timeline.arrow_indices_between(Time(now.0.saturating_sub(LINK_LINGER.0)), now);
        let latest = inputs
            .timeline
            .arrows
            .range(sent.start.max(sent.end.saturating_sub(MAX_RECENT_MESSAGES))..sent.end);
        recent.extend(latest.map(|arrow| (arrow.from.min(arrow.to), arrow.from.max(arrow.to))));
    }
    let matters = move |link: &DrawnLink| {
        is_small
            || link.busy
            || link.selected
            || link.trouble.is_some()
            || link.cut.contains(&true)
            || recent.contains(&link.pair)
    };
    let mut one_per_client = SortedMap::new();
    for link in links.iter().filter(|link| link.pair.1.is_client()) {
        if matters(link) || !one_per_client.contains_key(&link.pair.1) {
            one_per_client.insert(link.pair.1, link.pair.0);
        }
    }
    move |link| matters(link) || one_per_client.get(&link.pair.1) == Some(&link.pair.0)
}
