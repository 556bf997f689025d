//! The servers' logs, as in figures 6 and 7 of the paper, with deleted entries as ghosts and the leader's indexes as pointers.

use super::history::{History, Prefix};
use super::{ServerLog, chosen_details, trim_rows, votes};
use crate::raft::node::{FollowerProgress, ReplicationMode, Role};
use crate::raft::{EntryId, EntryPayload, Fact, LogIndex, RaftNode};
use crate::store::{DEFAULT_KEY, format_value};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED_PER_DIAGRAM, last_log_positions};
use sim::prelude::drawing::*;

/// The maximum number of log entries shown for each server.
const MAX_SHOWN_ENTRIES: u64 = 12;
/// A scene with only logs keeps this many columns, so that it stays still while the first entries arrive.
const MIN_SCENE_COLUMNS: u64 = 3;
/// What a scene can list under the subject `show`, in this order. Without a list, the panel is that of free play.
const DETAILS: [&str; 8] = ["terms", "votes", "disk", "indexes", "commit", "applied", "store", "members"];

/// A committed or acknowledged entry that the newest leader lacks.
struct LostEntry {
    id: EntryId,
    label: String,
}

struct Logs<'a> {
    history: &'a History<'a>,
    leader: Option<&'a RaftNode>,
    /// The only leader whose nextIndex and matchIndex are shown, if the scene names one.
    chosen_leader: Option<ActorId>,
    /// The chosen [`DETAILS`].
    details: Vec<&'static str>,
    /// The log index of each column.
    columns: Vec<LogIndex>,
    lost: Vec<LostEntry>,
}

pub(super) fn panel<'a>(history: &'a History<'a>, leader: Option<&'a RaftNode>, voters: usize) -> Panel {
    let History { past, servers, .. } = *history;
    let details = chosen_details(past, &DETAILS);
    let server_ids = || servers.iter().map(|server| server.id);
    let chosen_leader =
        past.subject("leader").and_then(|name| server_ids().find(|id| id.to_string() == name));

    let last = servers.iter().map(|server| server.log.last_entry_id().index.0).max().unwrap_or(0);
    let mut lost = leader.map_or_else(Vec::new, |leader| lost_entries(past, servers, leader));
    lost.retain(|lost| past.shown_violation().is_some() || lost.id.index.0 + MAX_SHOWN_ENTRIES > last);
    let focus = lost.iter().map(|lost| lost.id.index.0).min().unwrap_or(last);

    // nextIndex may point just past the longest log.
    let end = (last + u64::from(details.contains(&"indexes"))).min(focus + MAX_SHOWN_ENTRIES / 3);
    let range = last_log_positions(end, MAX_SHOWN_ENTRIES);
    let columns = range.clone().map(LogIndex).collect();
    let mut logs = Logs { history, leader, chosen_leader, details, columns, lost };
    let mut grid = match logs.is_free_play() {
        true => whiteboard_helpers::empty_log_grid("log index", &range, focus),
        false => logs.scene_grid(),
    };

    let elections = if logs.shows("votes") { votes::recent_elections(history, voters) } else { Vec::new() };
    grid.column_headings.extend(elections.iter().map(votes::Election::heading));
    grid.column_headings.extend(logs.shows_values().then(|| "value".to_owned()));
    grid.column_headings.extend(logs.shows("members").then(|| "majority needed".to_owned()));
    for server in servers {
        let mut row = logs.row(server);
        row.cells.extend(elections.iter().map(|election| election.cell(server.id)));
        if logs.shows_values() {
            row.cells.push(server.live_node.and_then(|raft| logs.stored_value(raft)));
        }
        if logs.shows("members") {
            row.cells.push(server.live_node.and_then(majority_cell));
        }
        grid.rows.extend(logs.add_ghosts(server, &mut row));
        grid.rows.push(row);
    }
    grid.rows.extend(logs.lost_row());
    grid.column_markers.extend(logs.commit_marker());
    trim_rows(&mut grid);

    let mut panel = Panel::new("Replicated log", Diagram::Grid(grid)).with_id("logs");
    let shown = if logs.is_free_play() { DETAILS.join(",") } else { logs.details.join(",") };
    let copies = past.subject("copies");
    if let Some(word) = copies {
        outline_copies(&mut panel, word, voters);
    }
    votes::outline_majorities(&mut panel, &elections);

    whiteboard_helpers::add_violation_note(&mut panel, past);
    if logs.shows("terms") && (panel.notes.is_empty() || !logs.is_free_play()) {
        let mut key = match logs.shows_knowledge() {
            true => "Colours show terms. Dashed: the server does not know that the entry is committed.",
            false => "Colours show terms. Filled entries are committed.",
        }
        .to_owned();
        if logs.shows("disk") {
            key.push_str(" The icon means “on disk”.");
        }
        panel.add_note(&key, ItemStyle::Faint);
    }
    panel
        .with_subject("show", &shown)
        .with_subject("copies", &copies.unwrap_or("milk"))
        .with_subject("leader", &chosen_leader.unwrap_or(ActorId::node(1)))
}

impl Logs<'_> {
    fn is_free_play(&self) -> bool {
        self.details.is_empty()
    }

    fn shows(&self, detail: &str) -> bool {
        self.details.contains(&detail) || self.is_free_play() && detail == "terms"
    }

    /// Whether an entry is solid only on the servers that know that it is committed.
    fn shows_knowledge(&self) -> bool {
        self.is_free_play() || self.shows("applied")
    }

    fn shows_values(&self) -> bool {
        self.shows("store") || self.shows("applied")
    }

    fn stored_value(&self, raft: &RaftNode) -> Option<DiagramItem> {
        let value = raft.store().values().find(|(key, _)| &***key == DEFAULT_KEY);
        let value = value.map(|(_, value)| format_value(value));
        let text = match self.shows("applied") {
            true => format!("{}\nlastApplied {}", value.as_deref().unwrap_or("none"), raft.last_applied()),
            false => value?.into_owned(),
        };
        Some(DiagramItem::new(&text, ItemStyle::Plain).bare())
    }

    /// A scene draws the leader's commit index as a line through all the logs, which keeps the copies of an entry together.
    fn commit_marker(&self) -> Option<(usize, DiagramItem)> {
        let index = self.leader.filter(|_| self.details.contains(&"commit"))?.commit_index();
        let column = self.columns.partition_point(|column| *column <= index);
        Some((column, DiagramItem::new(&format!("commit index {index}"), ItemStyle::Leader)))
    }

    /// Leaves out the columns that a scene does not need, and returns a grid with the others.
    fn scene_grid(&mut self) -> Grid {
        let servers = self.history.servers;
        let entries = |index: LogIndex| servers.iter().filter_map(move |server| server.log.get(index));

        // No-ops and indexes mean nothing to a learner who has not met terms.
        if !self.shows("terms") {
            self.columns.retain(|index| entries(*index).any(|entry| entry.payload != EntryPayload::NoOp));
            return Grid::with_columns(
                "",
                (1..=self.columns.len()).map(|number| format!("command {number}")),
            );
        }
        if !self.shows("indexes") {
            let min_columns = if self.shows("votes") || self.shows_values() { 0 } else { MIN_SCENE_COLUMNS };
            let is_used = |index| servers.iter().any(|server| index <= server.log.last_entry_id().index);
            self.columns.retain(|index| index.0 <= min_columns || is_used(*index));
        }
        Grid::with_columns("log index", &self.columns)
    }

    fn row(&self, server: &ServerLog<'_>) -> GridRow {
        let mut row = GridRow::new(server.heading(self.leader, self.shows("terms")));
        row.cells = self.columns.iter().map(|index| self.cell(server, *index)).collect();

        let mut point = |name: &str, index: LogIndex, style| {
            let item = DiagramItem::new(&format!("{name} {index}"), style).with_words(&server.id.to_string());
            match self.columns.iter().position(|column| *column == index) {
                Some(column) => row.column_pointers.push((column, item.bare())),
                None if self.columns.first().is_some_and(|first| index < *first) => {
                    row.column_pointers.push((0, item));
                }
                None => row.column_pointers.push((self.columns.len(), item)),
            }
        };
        if let Some(leader) = self.leader
            && let Role::Leader(state) = leader.role()
        {
            if leader.id == server.id && self.is_free_play() {
                point("commit index", leader.commit_index(), ItemStyle::Leader);
            }

            // Free play has room only for the followers that an established leader still has to repair.
            let is_established = self.is_free_play() && leader.commit_index() >= state.start;
            if let Some(progress) = state.progress.get(&server.id)
                && self.chosen_leader.is_none_or(|chosen| chosen == leader.id)
                && (self.shows("indexes") || is_established && is_guessing(progress))
            {
                point("matchIndex", progress.matched, ItemStyle::Plain);
                point("nextIndex", progress.next, ItemStyle::Plain);
            }
        }
        row
    }

    fn cell(&self, server: &ServerLog<'_>, index: LogIndex) -> Option<DiagramItem> {
        if index <= server.log.last_compacted().index {
            let item = DiagramItem::new("snapshot", ItemStyle::Faint).with_words(&format!("index{index}"));
            return Some(item.tooltip("A snapshot has replaced this entry."));
        }
        let entry = server.log.get(index)?;
        let id = EntryId { term: entry.term, index };
        let label = entry_text(&entry.payload);
        if !self.shows("terms") {
            return (entry.payload != EntryPayload::NoOp).then(|| DiagramItem::new(&label, ItemStyle::Plain));
        }

        let is_committed = index <= server.commit_index
            || !self.shows_knowledge() && self.history.is_committed(id, self.history.past.next_event_id());
        let replaces_lost = self.lost.iter().any(|lost| lost.id.index == index && lost.id.term != entry.term);
        let is_on_disk = server.disk.log.contains(id);

        let mut item = entry_cell(&label, id, is_committed);
        let detail = match server.live_node {
            Some(raft) if replaces_lost && (is_committed || raft.is_leader()) => {
                item.style = ItemStyle::Violation;
                "This entry has taken the place of the lost one."
            }
            None => {
                item.style = if self.is_free_play() { ItemStyle::Down } else { item.style };
                "On the disk of a server that is down."
            }
            _ if is_committed => "Committed.",
            _ if is_on_disk => "On disk, but not known to be committed.",
            _ => "Not yet on disk, and not known to be committed.",
        };
        if self.shows("disk") {
            match is_on_disk {
                true => item.icon = Some(ItemIcon::Disk),
                false => item.text = format!("{label}\nin memory only"),
            }
        }
        Some(item.tooltip(detail).with_words(if id == server.log.last_entry_id() { "last" } else { "" }))
    }

    /// Adds the entries that the server last deleted or lost to its `row`. If others have taken their places, it returns them as
    /// a row of their own.
    fn add_ghosts(&self, server: &ServerLog<'_>, row: &mut GridRow) -> Option<GridRow> {
        let history = self.history;
        let since = history.past.scene_start().unwrap_or(Time::ZERO);
        let recent = history.changes.iter().rev().take_while(|change| change.record.at >= since);
        let mut deletions = recent.filter(|change| change.is_deletion());
        let deletion = deletions.find(|change| change.record.server == server.id)?;

        let (verb, first) = match *deletion.record.fact {
            Fact::Truncated { from, .. } => ("deleted", Some(from)),
            _ => ("lost", None),
        };
        let ghost = |index: &LogIndex| {
            // The facts about a long term may be too old, but a suffix with only one term needs none.
            let Prefix { last, end } = deletion.before;
            let id = match first {
                _ if *index <= deletion.after.end || *index > end => None,
                Some(first) if first.term == last.term => Some(EntryId { index: *index, ..last }),
                _ => history.entry_at(deletion.before, *index),
            };
            let id = id.filter(|id| !server.log.contains(*id))?;

            let mut item =
                entry_cell(&history.label(id), id, false).tooltip(&format!("{} {verb} it.", server.id));
            item.style = ItemStyle::Faint;
            Some(item.struck_out().with_words("ghost"))
        };
        let ghosts = Vec::from_iter(self.columns.iter().map(ghost));

        if ghosts.iter().zip(&row.cells).any(|(ghost, cell)| ghost.is_some() && cell.is_some()) {
            let heading = DiagramItem::new(&format!("{} {verb}", server.id), ItemStyle::Faint);
            return Some(GridRow { cells: ghosts, ..GridRow::new(heading) });
        }
        for (ghost, cell) in ghosts.into_iter().zip(&mut row.cells) {
            *cell = cell.take().or(ghost);
        }
        None
    }

    /// A scene needs no row of lost entries, because its text says what is lost.
    fn lost_row(&self) -> Option<GridRow> {
        let cell = |index: &LogIndex| {
            let lost = self.lost.iter().find(|lost| lost.id.index == *index)?;
            Some(DiagramItem::new(&format!("{}\nterm {}", lost.label, lost.id.term), ItemStyle::Violation))
        };
        (self.is_free_play() && !self.lost.is_empty()).then(|| GridRow {
            cells: self.columns.iter().map(cell).collect(),
            ..GridRow::new(DiagramItem::new("lost entry", ItemStyle::Violation))
        })
    }
}

/// How many votes or copies the server's latest configuration requires, or `None` if it has no configuration.
fn majority_cell(raft: &RaftNode) -> Option<DiagramItem> {
    let configuration = raft.configuration();
    let voters = configuration.voters().len();
    let text = format!("{} of {voters}\n{configuration}", configuration.majority_size());
    (voters > 0).then(|| DiagramItem::new(&text, ItemStyle::Plain).bare().with_words("quorum"))
}

/// An entry in its term's colour. A mark can find it by its label, or by words such as `index2`, `term1` and `uncommitted`.
pub(super) fn entry_cell(label: &str, id: EntryId, is_committed: bool) -> DiagramItem {
    let EntryId { term, index } = id;
    let (style, status) = match is_committed {
        true => (ItemStyle::series_colour_for(term.0), "committed"),
        false => (ItemStyle::PendingSeriesColour((term.0 % 6) as u8), "uncommitted"),
    };
    DiagramItem::new(&format!("{label}\nterm {term}"), style)
        .with_words(&format!("{label} index{index} term{term} {status}"))
}

pub(super) fn entry_text(payload: &EntryPayload) -> String {
    let prefix = if matches!(payload, EntryPayload::Members(_)) { "config " } else { "" };
    format!("{prefix}{}", payload.short_label())
}

/// Whether the leader has yet to find where a follower's log matches its own.
fn is_guessing(progress: &FollowerProgress) -> bool {
    progress.flow != ReplicationMode::Pipelining && progress.matched.next() < progress.next
}

/// Outlines the entries that have `word`, and says how many servers have stored one.
fn outline_copies(panel: &mut Panel, word: &str, voters: usize) {
    let items = panel.diagram.items();
    let count = items.iter().filter(|item| item.words.iter().any(|other| other == word)).count();
    if count > 0 {
        panel.add_outline(
            word,
            DiagramItem::new(&format!("{count} of {voters} stored {word}"), ItemStyle::Plain),
        );
    }
}

/// Returns the entries of earlier terms that `leader` lacks although they were committed or acknowledged to a client. It searches
/// only if the run has violated an invariant, and otherwise returns an empty list.
fn lost_entries(past: &TraceSoFar<'_>, servers: &[ServerLog<'_>], leader: &RaftNode) -> Vec<LostEntry> {
    let Some(violation) = past.violation() else { return Vec::new() };
    let log = &leader.durable_state().log;
    let is_lost =
        |id: EntryId| id.term < leader.term() && id.index > log.last_compacted().index && !log.contains(id);
    let mut lost = Vec::new();
    for (.., fact) in past.facts((Time::ZERO, violation.at)).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM) {
        if let Fact::Acknowledged { entry, text, .. } = fact
            && is_lost(*entry)
        {
            lost.push(LostEntry { id: *entry, label: text.to_string() });
        }
    }
    for server in servers {
        let recent = server.log.iter().rev().take(4 * MAX_SHOWN_ENTRIES as usize);
        let missing = recent.filter(|(id, _)| id.index <= server.commit_index && is_lost(*id));
        lost.extend(missing.map(|(id, entry)| LostEntry { id, label: entry_text(&entry.payload) }));
    }
    lost
}
