//! The latest snapshot read's timestamp, against the safe time of the replica that it was sent to.

use crate::spanner::{Actor, Fact, Spanner};
use crate::whiteboard_helpers::padded_time_axis;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Leader, Plain, SeriesColour};

pub(super) const ID: &str = "safe-time";
const LOOKBACK: Span = Span::secs(10);

pub(super) fn panel(cluster: &Cluster<'_, Spanner>, past: &TraceSoFar<'_>) -> Panel {
    let mut nodes = (1..=cluster.settings.group_layout().node_count()).map(ActorId::node);
    let named = nodes.find(|node| past.subject("replica") == Some(node.to_string().as_str()));
    let replica = named.unwrap_or(ActorId::node(1));

    let now = past.now();
    let since = past.scene_start().unwrap_or(Time::ZERO).max(Time(now.0.saturating_sub(LOOKBACK.0)));
    let reads = past.facts::<Fact>((since, now)).filter(|(_, actor, _)| *actor == replica);
    let (mut timestamp, mut safe_on_arrival) = (None, None);
    for (.., fact) in reads {
        match *fact {
            Fact::ReadDelayed { at, safe, .. } => (timestamp, safe_on_arrival) = (Some(at), Some(safe)),
            Fact::ReadServed { at, .. } if timestamp != Some(at) => {
                (timestamp, safe_on_arrival) = (Some(at), None)
            }
            _ => {}
        }
    }

    // A safe time that has not moved since the read arrived needs only one lane.
    let safe_now = cluster.actor_state(replica).and_then(Actor::replica).map(|state| state.core().safe);
    let safe_on_arrival = safe_on_arrival.filter(|safe| Some(*safe) != safe_now);
    let times = [timestamp, safe_on_arrival, safe_now].into_iter().flatten().map(|time| time.to_virtual());
    let earliest = times.clone().fold(now, Time::min);
    let latest = times.fold(now, Time::max);
    let margin = (latest.since(earliest).0 / 2).max(Span::millis(60).0);
    let mut lanes = Swimlanes::new(padded_time_axis(Time(earliest.0.saturating_sub(margin)), latest));

    let mut read = Lane::new(DiagramItem::new("the read", Plain));
    if let Some(at) = timestamp.map(Time::to_virtual) {
        read.add_bar(lanes.start_time, at, DiagramItem::new("needs every write", InTransition));
        read.points.push((at, DiagramItem::new("read timestamp", InTransition).with_words("asked")));
    }
    lanes.lanes.push(read);

    for (moment, word, safe) in
        [("when the read arrived", "arrival", safe_on_arrival), ("now", "current", safe_now)]
    {
        let Some(safe) = safe else { continue };
        let heading = DiagramItem::new(&format!("replica {replica}\n{moment}"), Plain);
        let mut lane = Lane::new(heading.selecting(replica));
        let complete = DiagramItem::new("has every write", SeriesColour(3));
        lane.add_bar(lanes.start_time, safe.to_virtual(), complete.with_words(word));
        lane.add_bar(safe.to_virtual(), lanes.end_time, DiagramItem::new("unknown", Faint).with_words(word));
        lane.points.push((safe.to_virtual(), DiagramItem::new("safe time", Leader).with_words(word)));
        lanes.lanes.push(lane);
    }

    Panel::new(&format!("Safe time at {replica}"), Diagram::Lanes(lanes))
        .with_id(ID)
        .with_subject("replica", &replica)
}
