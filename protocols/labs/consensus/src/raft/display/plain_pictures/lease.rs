//! The oldest leader's lease, as each of its two clocks sees it (Ongaro 2014, §6.4.1).
//!
//! Marks find a row's cells by the word `monotonic` or `wall`.

use crate::raft::node::Role;
use crate::raft::{Actor, RaftStore};
use sim::prelude::drawing::*;

pub(super) const ID: &str = "lease";

pub(super) fn panel(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Panel {
    let shows_both = past.subject("clocks") == Some("both");
    let mut grid = Grid::with_columns("", ["time now", "lease ends at", "so the lease is"]);

    // A leader that has been replaced is the one whose lease matters.
    let leases = cluster.running(Actor::server).filter_map(|(id, raft)| match raft.role() {
        Role::Leader(state) => Some((raft.term(), id, state.lease?)),
        _ => None,
    });
    if let Some((_, id, lease)) = leases.min_by_key(|(term, ..)| *term)
        && let Some((monotonic, wall)) = cluster.clock_readings(id)
    {
        let trusts_wall = cluster.settings.potholes.lease_under_drift;
        let clocks = [
            ("monotonic", monotonic, lease.monotonic, !trusts_wall),
            ("wall", wall, lease.wall.to_virtual(), trusts_wall),
        ];

        for (name, now, end, is_used) in clocks {
            if !is_used && !shows_both {
                continue;
            }

            let title = if shows_both { format!("{id}'s {name} clock") } else { format!("{id}'s clock") };
            let remark = if is_used { "times the lease" } else { "not used" };
            let style = if is_used { ItemStyle::Plain } else { ItemStyle::Faint };
            let seconds = |time: Time| format!("{:.2} s", time.seconds());
            let status = if now < end { "valid" } else { "expired" };
            let cells = [seconds(now), seconds(end), status.to_owned()]
                .map(|text| Some(DiagramItem::new(&text, style).with_words(name)));
            grid.push_row(DiagramItem::new(&format!("{title}\n{remark}"), style).selecting(id), cells);
        }
    }

    let is_empty = grid.rows.is_empty();
    let mut panel = Panel::new("The leader's lease", Diagram::Grid(grid)).with_id(ID);
    if is_empty {
        panel.add_note("No leader holds a lease.", ItemStyle::Faint);
    }
    panel.with_subject("clocks", &if shows_both { "both" } else { "used" })
}
