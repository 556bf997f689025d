//! What the CRDTs store behind the values that they show: each device's counter entries, and the IDs of its tags.

use super::device_colour_style;
use crate::documents::{ChangeId, DocumentsLab, Edit, Fact, Replica, view};
use ItemStyle::{Faint, Pending, Plain};
use sim::prelude::drawing::*;

const MAX_ADDITIONS: usize = 6;
/// How long an addition stays in the table after a device removed it.
const GHOST_DURATION: Span = Span::secs(20);

/// The panels for the data types that are in use. Under load, only a scene can ask for them.
pub(super) fn panels(cluster: &Cluster<'_, DocumentsLab>, past: &TraceSoFar<'_>) -> Vec<Panel> {
    let replicas = Vec::from_iter(view::device_replicas(cluster));
    let is_quiet = !cluster.settings.load;
    let mut panels = Vec::new();

    let has_counted = replicas.iter().any(|(_, replica)| replica.document.counter_value() > 0);
    if is_quiet && has_counted || past.is_requested("counter") {
        panels.push(counter_panel(&replicas));
    }

    if is_quiet || past.is_requested("tags") {
        let additions = tag_additions(&replicas, past);
        if !additions.is_empty() || past.is_requested("tags") {
            panels.push(tags_panel(&replicas, &additions));
        }
    }
    panels
}

fn row_heading(device: ActorId) -> DiagramItem {
    DiagramItem::new(&format!("on {device}"), Plain).selecting(device)
}

fn counter_panel(replicas: &[(ActorId, &Replica)]) -> Panel {
    let columns = replicas.iter().map(|(owner, _)| format!("{owner}'s entry"));
    let mut grid = Grid::with_columns("", columns.chain(["sum".to_owned()]));
    for (device, replica) in replicas {
        let entry = |(owner, _): &(ActorId, &Replica)| {
            let count = replica.document.counter_entry(*owner);
            let style = if count > 0 { device_colour_style(*owner) } else { Faint };
            DiagramItem::new(&count.to_string(), style).with_words(if owner == device {
                "own"
            } else {
                "other"
            })
        };
        let sum = DiagramItem::new(&replica.document.counter_value().to_string(), Plain);
        grid.push_row(row_heading(*device), replicas.iter().map(entry).chain([sum]));
    }
    Panel::new("The counter's entries on each device", Diagram::Grid(grid)).with_id("counter")
}

/// The ID and the tag of each addition that some device has, or has recently removed.
fn tag_additions(replicas: &[(ActorId, &Replica)], past: &TraceSoFar<'_>) -> Vec<(ChangeId, Arc<str>)> {
    let mut additions = Vec::new();
    for (_, Replica { document, .. }) in replicas {
        for tag in document.tags() {
            additions.extend(document.tag_addition_ids(tag).iter().map(|id| (*id, Arc::clone(tag))));
        }
    }

    let now = past.now();
    for (.., fact) in past.facts::<Fact>((Time(now.0.saturating_sub(GHOST_DURATION.0)), now)) {
        if let Fact::Makes { change, .. } = fact
            && let Edit::Untag { tag, marks } = &change.edit
        {
            additions.extend(marks.iter().map(|id| (*id, Arc::clone(tag))));
        }
    }

    additions.sort_by_key(|(id, _)| (id.number, id.device()));
    additions.dedup();
    additions.split_off(additions.len().saturating_sub(MAX_ADDITIONS))
}

fn tags_panel(replicas: &[(ActorId, &Replica)], additions: &[(ChangeId, Arc<str>)]) -> Panel {
    let columns = additions.iter().map(|(id, _)| format!("ID {id}"));
    let mut grid = Grid::with_columns("", columns.chain(["shows".to_owned()]));
    for (device, replica) in replicas {
        let cell = |(id, tag): &(ChangeId, Arc<str>)| {
            if replica.document.tag_addition_ids(tag).contains(id) {
                DiagramItem::new(tag, device_colour_style(id.device())).with_words("present")
            } else if replica.have.contains(*id) {
                DiagramItem::new(tag, Pending).struck_out().with_words("removed").tooltip("Removed")
            } else {
                DiagramItem::new("not seen", Faint).bare()
            }
        };
        let shown = match join_with(replica.document.tags(), ", ") {
            tags if tags.is_empty() => DiagramItem::new("no tags", Faint),
            tags => DiagramItem::new(&tags, Plain),
        };
        grid.push_row(row_heading(*device), additions.iter().map(cell).chain([shown]));
    }
    Panel::new("The tags' IDs on each device", Diagram::Grid(grid)).with_id("tags")
}
