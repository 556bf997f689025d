//! Every version of each row, with its writer, its lock and the snapshots that see it.

use super::colour_of;
use crate::isolation::Store;
use crate::isolation::wording::describe_key;
use sim::prelude::drawing::*;
use sql::engine::{Database, Table, TransactionId, TransactionStatus, Version};
use sql::observation::ConnectionId;
use sql::syntax::IsolationLevel;
use sql::workload::ADMINISTRATOR;

const MAX_ROWS: usize = 10;
const MAX_VERSIONS_PER_ROW: usize = 4;

/// The versions of one row, oldest first.
struct Row<'a> {
    table: &'a Table,
    /// The index of its table, and its number.
    id: (u32, u32),
    versions: Vec<&'a Version>,
}

pub(super) fn draw(store: &Store) -> Panel {
    let database = &store.database;
    let connections = Vec::from_iter(store.sessions.keys().copied());
    let mut rows = rows_of(database);

    // The rows that only the setup has touched are the first to be left out.
    let hidden = rows.len().saturating_sub(MAX_ROWS);
    while rows.len() > MAX_ROWS {
        let is_untouched = |row: &Row<'_>| {
            row.versions.iter().all(|version| {
                version.locker.is_none() && database.transaction(version.creator).connection == ADMINISTRATOR
            })
        };
        rows.remove(rows.iter().rposition(is_untouched).unwrap_or(0));
    }

    let mut grid =
        Grid { rows: rows.iter().map(|row| row.draw(database, &connections)).collect(), ..Grid::default() };
    for table in database.tables().iter().filter(|table| table.versions.is_empty()) {
        grid.push_row(
            DiagramItem::new(&table.schema.name, ItemStyle::Plain),
            [DiagramItem::new("no rows", ItemStyle::Faint).bare()],
        );
    }
    let columns = grid.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    let heading = |index| {
        if columns == 1 {
            "version"
        } else if index == 0 {
            "oldest version"
        } else {
            "newer"
        }
    };
    grid.column_headings = (0..columns).map(|index| heading(index).to_owned()).collect();

    let mut panel = Panel::new("Row versions", Diagram::Grid(grid)).with_id("versions");
    if hidden > 0 {
        panel.add_note(&format!("Not shown: {}.", pluralize(hidden as u64, "more row")), ItemStyle::Faint);
    }
    panel
}

fn rows_of(database: &Database) -> Vec<Row<'_>> {
    let mut rows: Vec<Row<'_>> = Vec::new();
    for (index, table) in (0..).zip(database.tables()) {
        for version in &table.versions {
            match rows.iter_mut().rfind(|row| row.id == (index, version.row)) {
                Some(row) => row.versions.push(version),
                None => rows.push(Row { table, id: (index, version.row), versions: vec![version] }),
            }
        }
    }
    rows
}

impl Row<'_> {
    fn draw(&self, database: &Database, connections: &[ConnectionId]) -> GridRow {
        let versions = &self.versions[self.versions.len().saturating_sub(MAX_VERSIONS_PER_ROW)..];
        let cell = |version: &&Version| {
            written_by(&self.describe_values(version), version.creator, database)
                .with_words(if database.is_current(version) { "current" } else { "" })
        };
        let mut cells = Vec::from_iter(versions.iter().map(cell));

        let deleter =
            versions.iter().filter(|version| version.successor.is_none()).find_map(|version| version.deleter);
        cells.extend(deleter.map(|deleter| written_by("deleted", deleter, database)));

        // Each version has one pointer, for all the open transactions that see it.
        let pointer = |(column, version): (usize, &&Version)| {
            let readers =
                Vec::from_iter(connections.iter().filter(|connection| sees(database, **connection, version)));
            let names = join_with(readers.iter().map(|connection| format!("T{connection}")), ", ");
            let verb = match readers[..] {
                [] => return None,
                [_] => "sees",
                _ => "see",
            };
            Some((
                column,
                DiagramItem::new(&format!("{names} {verb} this"), ItemStyle::Plain)
                    .bare()
                    .with_words("snapshot"),
            ))
        };
        GridRow {
            heading: self.heading(database, connections),
            cells: cells.into_iter().map(Some).collect(),
            column_pointers: versions.iter().enumerate().filter_map(pointer).collect(),
        }
    }

    fn heading(&self, database: &Database, connections: &[ConnectionId]) -> DiagramItem {
        let name = match describe_key(self.table, &self.versions[0].values) {
            Some(key) => format!("{} {key}", self.table.schema.name),
            None => self.table.schema.name.to_string(),
        };

        let lockers = self.versions.iter().filter_map(|version| Some(database.transaction(version.locker?)));
        let holder = lockers
            .filter(|locker| locker.status == TransactionStatus::Active)
            .map(|locker| format!("locked by T{}", locker.connection))
            .take(1);
        let waiters =
            connections.iter().filter(|connection| database.awaited_row(**connection) == Some(self.id));
        let remarks = join_with(holder.chain(waiters.map(|connection| format!("T{connection} waits"))), ", ");

        if remarks.is_empty() {
            return DiagramItem::new(&name, ItemStyle::Plain);
        }
        DiagramItem::new(&format!("{name}\n{remarks}"), ItemStyle::Plain)
    }

    /// The heading has the key, so a cell repeats it only if it has changed or is all there is.
    fn describe_values(&self, version: &Version) -> String {
        let schema = &self.table.schema;
        let key = schema.keys.first().map_or(&[][..], Vec::as_slice);
        let is_in_heading = |index: usize| {
            key.len() < schema.columns.len()
                && key.contains(&(index as u8))
                && version.values[index] == self.versions[0].values[index]
        };

        let cells = schema
            .columns
            .iter()
            .zip(version.values.iter())
            .enumerate()
            .filter(|(index, _)| !is_in_heading(*index));
        match &Vec::from_iter(cells.map(|(_, cell)| cell))[..] {
            [(column, value)] => format!("{} = {value}", column.name),
            several => format!("({})", join_with(several.iter().map(|(_, value)| value), ", ")),
        }
    }
}

/// Whether `version` is in a snapshot that a connection holds. At read committed, it holds none between its statements.
fn sees(database: &Database, connection: ConnectionId, version: &Version) -> bool {
    let Some(id) = database.open_transaction(connection) else { return false };
    let transaction = database.transaction(id);
    let keeps_snapshot =
        transaction.level > IsolationLevel::ReadCommitted || database.blocker(connection).is_some();
    keeps_snapshot && transaction.snapshot.is_some() && database.is_visible(id, version)
}

fn written_by(text: &str, writer: TransactionId, database: &Database) -> DiagramItem {
    let writer = database.transaction(writer);
    let colour = colour_of(writer.connection);
    let item =
        |status: &str, style| DiagramItem::new(&format!("{text}\nT{}, {status}", writer.connection), style);

    match writer.status {
        _ if writer.connection == ADMINISTRATOR => {
            DiagramItem::new(&format!("{text}\ninitial"), ItemStyle::Plain)
        }
        TransactionStatus::Active => item("uncommitted", ItemStyle::PendingSeriesColour(colour)),
        TransactionStatus::Committed(_) => item("committed", ItemStyle::SeriesColour(colour)),
        TransactionStatus::Aborted => item("aborted", ItemStyle::Faint).struck_out(),
    }
}
