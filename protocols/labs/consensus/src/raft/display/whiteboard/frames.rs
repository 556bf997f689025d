//! The logs as each of the latest leaders left them, side by side as in figure 8 of the paper.

use super::ServerLog;
use super::history::{History, Prefix, Record};
use super::logs::entry_cell;
use crate::raft::{EntryId, Fact, LogIndex};
use sim::EventId;
use sim::prelude::drawing::*;
use std::ops::RangeInclusive;

pub(super) const ID: &str = "leaders";
const MAX_FRAMES: usize = 4;
const MAX_COLUMNS: u64 = 4;

/// Returns the panel, in which a mark can find the entries of a frame by its leader's term, as in `frame3`. The subject
/// `frames` keeps only that many of the latest frames.
pub(super) fn panel(history: &History<'_>) -> Panel {
    let chosen_count = history.past.subject("frames").and_then(|count| count.parse().ok());
    let count = chosen_count.filter(|count| (1..=MAX_FRAMES).contains(count)).unwrap_or(MAX_FRAMES);
    let wins = &history.wins[history.wins.len().saturating_sub(MAX_FRAMES)..];
    let ends = wins.iter().skip(1).map(|next| next.event).chain([history.past.next_event_id()]);

    let columns = shown_columns(history, wins);

    let mut frames: Vec<Frame> = Vec::new();
    for (win, end) in wins.iter().zip(ends).skip(wins.len().saturating_sub(count)) {
        let Fact::Leader { term, .. } = *win.fact else { continue };
        let word = format!("frame{term}");
        let mut grid = Grid::with_columns("index", columns.clone());
        for server in history.servers {
            let log = history.log_before(server, end);
            let cell = |index| {
                let item = frame_cell(history, log, LogIndex(index), win, end)?;
                Some(item.with_words(&format!("{word} {}", server.id)))
            };
            let style = if server.id == win.server { ItemStyle::Leader } else { ItemStyle::Plain };
            grid.push_row(DiagramItem::new(&server.id.to_string(), style), columns.clone().map(cell));
        }
        super::trim_rows(&mut grid);

        // An earlier leader's logs may all end before the first column.
        if end < history.past.next_event_id() && grid.rows.iter().all(|row| row.cells.is_empty()) {
            continue;
        }

        let caption = DiagramItem::new(&format!("{} leads term {term}", win.server), ItemStyle::Plain);
        frames.push(Frame { caption: caption.with_icon(ItemIcon::Leader), diagram: Diagram::Grid(grid) });
    }

    let mut panel = Panel::new("The logs under each leader", Diagram::Frames(frames)).with_id(ID);
    let has_red = panel.diagram.items().iter().any(|item| item.style == ItemStyle::Violation);
    let key = match (wins.is_empty(), has_red) {
        (true, _) => "No leader has been elected recently.",
        (false, true) => "Filled entries are committed. A red entry has taken the place of a committed one.",
        (false, false) => "Colours show terms. Filled entries are committed.",
    };
    panel.add_note(key, ItemStyle::Faint);
    panel.with_subject("frames", &count)
}

/// The indexes from the second leader's first entry on, because that is where logs begin to differ. The newest leader's first
/// entry is always among them.
fn shown_columns(history: &History<'_>, wins: &[Record<'_>]) -> RangeInclusive<u64> {
    let start =
        |win: &Record<'_>| if let Fact::Leader { last, .. } = win.fact { last.index.0 + 1 } else { 1 };
    let newest = wins.last().map_or(1, start);
    let oldest = wins.iter().skip(1).map(start).min().unwrap_or(newest);

    let first = oldest.max((newest + 1).saturating_sub(MAX_COLUMNS));
    let longest = history.changes.iter().map(|change| change.after.end.0).max().unwrap_or(0);
    first..=longest.max(first).min(first + MAX_COLUMNS - 1)
}

/// The entry at `index` of a `log` with which the frame from `win` to the event `end` ends.
fn frame_cell(
    history: &History<'_>,
    log: Prefix,
    index: LogIndex,
    win: &Record<'_>,
    end: EventId,
) -> Option<DiagramItem> {
    let id = history.entry_at(log, index)?;
    let mut item = entry_cell(&history.label(id), id, history.is_committed(id, end));

    if index == log.end {
        item = item.with_words("last");
    }

    if history.past.violation().is_some() && replaces_committed_entry(history, id, win, end) {
        item.style = ItemStyle::Violation;
        item = item.tooltip("This entry has taken the place of a committed one.").with_words("overwritten");
    }
    Some(item)
}

/// Whether the leader of a frame holds `id` at an index at which another entry had been committed before its `win`.
fn replaces_committed_entry(history: &History<'_>, id: EntryId, win: &Record<'_>, end: EventId) -> bool {
    let entry = |server: &ServerLog<'_>, event| history.entry_at(history.log_before(server, event), id.index);
    let leader = history.servers.iter().find(|server| server.id == win.server);
    let mut earlier = history.servers.iter().filter_map(|server| entry(server, win.event));

    leader.is_some_and(|leader| entry(leader, end) == Some(id))
        && earlier.any(|old| old != id && history.is_committed(old, win.event))
}
