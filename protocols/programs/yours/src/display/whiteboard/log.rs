//! Draws a list on each node as a log: a row of cells under their indexes.

use super::drawing::Spec;
use super::items::{DrawnNode, item_cell, item_text, term_of};
use crate::languages::rhai::Value;
use sim::prelude::drawing::*;
use sim::view::{LogCell, LogCellState, LogRow, StatePanel};

const MAX_COLUMNS: u64 = 12;
const MAX_CELLS_IN_STRIP: u64 = 200;

/// One node's list. Its first item has the index `compacted + 1`.
struct Log<'a> {
    node: &'a DrawnNode,
    list: Option<&'a Value>,
    compacted: u64,
    last: u64,
    commit: Option<u64>,
}

impl<'a> Log<'a> {
    fn all(spec: &Spec, nodes: &'a [DrawnNode]) -> Vec<Self> {
        // Go reports an empty log as null, so a commit index is enough for a row.
        let shown = nodes.iter().filter(|node| node.is_in(spec) || node.count(spec.text("commit")).is_some());
        let logs = shown.map(|node| {
            let (list, compacted) =
                (node.field(spec.text("log")), node.count(spec.text("snapshot")).unwrap_or(0));
            let length = if let Some(Value::Array(items)) = list { items.len() as u64 } else { 0 };
            Self { node, list, compacted, last: compacted + length, commit: node.count(spec.text("commit")) }
        });
        logs.collect()
    }

    fn item(&self, index: u64) -> Option<&'a Value> {
        let Value::Array(items) = self.list? else { return None };
        items.get(usize::try_from(index.checked_sub(self.compacted + 1)?).ok()?)
    }

    fn is_committed(&self, index: u64) -> bool {
        self.commit.is_none_or(|commit| index <= commit)
    }

    fn cell(&self, index: u64, spec: &Spec) -> Option<DiagramItem> {
        if index <= self.compacted {
            return Some(
                DiagramItem::new("snapshot", ItemStyle::Faint).tooltip("A snapshot has replaced this entry."),
            );
        }
        let item = self.item(index)?;
        let mut cell = item_cell(item, spec);
        cell.text.extend(term_of(item).map(|term| format!("\nterm {term}")));
        if !self.is_committed(index) {
            cell.style = ItemStyle::Pending;
        }
        Some(cell)
    }
}

/// Returns the diagram and its key. It shows the end of the logs, or the index that the description of a `violation` names.
pub(super) fn draw(spec: &Spec, nodes: &[DrawnNode], violation: Option<&str>) -> (Diagram, String) {
    let logs = Log::all(spec, nodes);
    let last = logs.iter().map(|log| log.last).max().unwrap_or(0).max(1);
    let focus = violation.and_then(named_index).unwrap_or(last).clamp(1, last);
    let end = last.min(focus + MAX_COLUMNS / 3).max(MAX_COLUMNS / 3);
    let first = end.saturating_sub(MAX_COLUMNS) + 1;
    let mut grid = Grid {
        corner_label: "index".to_owned(),
        column_headings: (first..=end).map(|index| index.to_string()).collect(),
        focused_column: Some((focus - first) as usize),
        ..Grid::default()
    };
    for log in &logs {
        grid.push_row(log.node.heading(spec), (first..=end).map(|index| log.cell(index, spec)));
    }
    let commit = logs.iter().filter_map(|log| log.commit).max();
    if let Some(commit) = commit.filter(|commit| (first..=end).contains(commit)) {
        let label = format!("{} {commit}", super::items::in_words(spec.text("commit")));
        grid.column_markers
            .push(((commit + 1 - first) as usize, DiagramItem::new(&label, ItemStyle::Leader)));
    }
    let key = [
        (has_terms(&logs) && spec.text("colour").is_empty()).then_some("Colours show terms."),
        commit.map(|_| "Dashed: the node does not know that the entry is committed."),
        logs.iter()
            .any(|log| !matches!(log.list, None | Some(Value::Array(_))))
            .then_some("Only a list can be drawn as a log."),
    ];
    (Diagram::Grid(grid), join_with(key.into_iter().flatten(), " "))
}

fn has_terms(logs: &[Log<'_>]) -> bool {
    logs.iter().any(|log| log.item(log.last).and_then(term_of).is_some())
}

/// The first number that follows "index" or "entry" in `text`.
fn named_index(text: &str) -> Option<u64> {
    let words = || text.split(|c: char| !c.is_alphanumeric());
    words()
        .zip(words().skip(1))
        .find_map(|(word, next)| next.parse().ok().filter(|_| matches!(word, "index" | "entry")))
}

/// Returns the compact view of a replicated log, which has room for many more entries than the picture.
pub(super) fn strip(spec: &Spec, nodes: &[DrawnNode]) -> StatePanel {
    let rows = Log::all(spec, nodes).into_iter().map(|log| {
        let applied = log.node.count("last_applied").unwrap_or(0);
        let cell = |column: u64| {
            let (version, text, state) = match log.item(column) {
                None => (log.node.count("snapshot_term"), "snapshot".to_owned(), LogCellState::Snapshot),
                Some(item) => {
                    let state = match log.is_committed(column) {
                        true if column <= applied => LogCellState::Applied,
                        true => LogCellState::Committed,
                        false => LogCellState::Durable,
                    };
                    (term_of(item), item_text(item, spec), state)
                }
            };
            LogCell { column, version: version.unwrap_or(0), text: text.into(), state }
        };
        let first = log.compacted.max(log.last.saturating_sub(MAX_CELLS_IN_STRIP) + 1);
        LogRow { actor: log.node.id, cells: (first..=log.last).map(cell).collect(), first: log.compacted + 1 }
    });
    StatePanel::cell_rows(
        "Logs",
        "Number and colour show the term. Filled entries are known to be committed.",
        rows,
    )
}
