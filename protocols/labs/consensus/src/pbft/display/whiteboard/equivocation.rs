//! Colours the diagram of phases by request, when a primary has given one sequence number to different requests.

use super::{RecentFacts, RequestColours, is_byzantine_at};
use crate::pbft::{Fact, Pbft, SequenceNumber};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Plain, SeriesColour};

/// Recolours `lanes` if the replicas have pre-prepared different requests at `number` in its latest view. Returns whether they have.
pub(super) fn colour_by_request(
    lanes: &mut Swimlanes,
    cluster: &Cluster<'_, Pbft>,
    past: &TraceSoFar<'_>,
    facts: &RecentFacts<'_>,
    number: SequenceNumber,
) -> bool {
    let told = pre_prepared_requests(facts, number);
    if SortedSet::from_iter(told.values()).len() < 2 {
        return false;
    }

    let colours = RequestColours::new(cluster, facts, number);
    let style_of = |replica: ActorId| colours.style_of_label(cluster, told.get(&replica)?);
    let actors = Vec::from_iter(lanes.lanes.iter().map(|lane| lane.heading.actor()));

    // Messages that are lost or in flight keep the style that says so.
    for arrow in lanes.arrows.iter_mut().filter(|arrow| matches!(arrow.item.style, SeriesColour(_))) {
        // Only the receiver's state shows what a pre-prepare said, and a Byzantine sender's own state proves nothing.
        let witness = match &*arrow.item.tooltip {
            "pre-prepare" => actors[arrow.to.0],
            _ => actors[arrow.from.0].filter(|sender| !is_byzantine_at(past, *sender, arrow.from.1)),
        };
        arrow.item.style = witness.and_then(style_of).unwrap_or(Faint);
    }

    for (_, marker) in &mut lanes.time_markers {
        marker.style = Plain;
    }
    for (lane, actor) in lanes.lanes.iter_mut().zip(actors) {
        let Some(replica) = actor else { continue };
        if is_byzantine_at(past, replica, lanes.end_time.min(past.time_in_view())) {
            lane.heading.text = format!("Byzantine {replica}");
        } else if let Some(request) = told.get(&replica) {
            lane.heading.text = format!("replica {replica}\ntold {request}");
            lane.heading.style = style_of(replica).unwrap_or(Plain);
        }
    }
    true
}

/// The label of the request that each replica has pre-prepared at `number`, in the latest view in which any has.
fn pre_prepared_requests<'a>(facts: &RecentFacts<'a>, number: SequenceNumber) -> SortedMap<ActorId, &'a str> {
    let mut latest_view = None;
    let mut requests = SortedMap::new();
    for &(_, replica, fact) in facts {
        if let Fact::PrePrepared { view, number: other, text } = fact
            && *other == number
            && *latest_view.get_or_insert(*view) == *view
        {
            requests.entry(replica).or_insert(&**text);
        }
    }
    requests
}
