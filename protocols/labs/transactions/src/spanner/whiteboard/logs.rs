//! Each Paxos group's replicated log, which holds the records of two-phase commit.

use crate::spanner::{Actor, DurableState, LogRecord, Spanner};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Pending, Plain};

pub(super) const ID: &str = "logs";
/// How many of a group's newest records are shown.
const SHOWN_RECORD_COUNT: u64 = 3;

pub(super) fn panel(cluster: &Cluster<'_, Spanner>) -> Panel {
    let frames = (0..cluster.settings.group_layout().groups).map(|group| group_frame(cluster, group));
    Panel::new("Each replica's log", Diagram::Frames(frames.collect())).with_id(ID)
}

fn group_frame<'a>(cluster: &Cluster<'a, Spanner>, group: u16) -> Frame {
    let layout = cluster.settings.group_layout();
    let disk_of = |node| -> Option<&'a DurableState> {
        cluster.latest_durable_state(node, |actor| Some(&actor.replica()?.core().disk))
    };
    let disks = Vec::from_iter(layout.members(group).filter_map(disk_of));
    let length = disks.iter().map(|disk| disk.log.len()).max().unwrap_or(0);
    let first = length.saturating_sub(SHOWN_RECORD_COUNT);
    let leader = super::group_leader(cluster, group).map(|(node, _)| node);

    let cell = |disk: &DurableState, index: u64| {
        let record = disk.log.get(index)?;
        let copies = disks.iter().filter(|other| other.log.get(index) == Some(record)).count();
        let (kind, is_undecided) = match record {
            LogRecord::Prepare { txn, .. } => {
                ("prepare", disk.store.prepared.get(txn).is_some() && !disk.has_unapplied_decision(txn))
            }
            LogRecord::Commit { .. } | LogRecord::Settle { at: Some(_), .. } => ("commit", false),
            LogRecord::Settle { at: None, .. } => ("abort", false),
        };
        let (text, style) = if copies < layout.majority_size() {
            (format!("{kind}\nno majority"), Pending)
        } else if is_undecided {
            (format!("{kind}\nin doubt"), InTransition)
        } else {
            (kind.to_owned(), Plain)
        };
        Some(DiagramItem::new(&text, style).with_words(&format!("group{}", group + 1)))
    };

    let end = length.max(1);
    let mut grid = Grid::with_columns("record", first + 1..=end);
    for node in layout.members(group) {
        let heading = if cluster.actor_state(node).and_then(Actor::replica).is_none() {
            DiagramItem::new(&format!("{node} down"), Down).with_words(&format!("crashed{}", group + 1))
        } else if leader == Some(node) {
            DiagramItem::new(&format!("{node} leader"), Plain)
        } else {
            DiagramItem::new(&node.to_string(), Plain)
        };
        let cells = (first..end).map(|index| cell(disk_of(node)?, index));
        grid.push_row(heading.selecting(node), cells);
    }

    let running = layout.members(group).filter(|node| cluster.actor_state(*node).is_some()).count();
    let text = format!("Group {}: {running} of {} running", group + 1, layout.replicas);
    let style = if running < layout.majority_size() { InTransition } else { Faint };
    let caption = DiagramItem::new(&text, style).with_words(&format!("running{}", group + 1));
    Frame { caption, diagram: Diagram::Grid(grid) }
}
