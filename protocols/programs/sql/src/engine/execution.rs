//! Runs a query row by row. It can stop at any row to wait for another transaction, and keeps the locks that it already has.

use super::Answer;
use super::storage::{Storage, TransactionId, Version};
use crate::observation::{Reply, RowAccess, RowVersion};
use crate::syntax::{Action, Column, Expression, IsolationLevel, Name, Query, Schema, Scope, assign};
use crate::{Row, SqlError, SqlState, Value};
use std::sync::Arc;

/// Old versions are never discarded, so this limits a table's writes as well as its rows.
const MAX_VERSIONS: usize = 500;

pub(super) enum Progress {
    Done(Answer),
    /// The query must wait until this transaction has ended.
    Blocked(TransactionId),
}

#[derive(Clone, Debug)]
pub(super) struct Execution {
    pub transaction: TransactionId,
    query: Arc<Query>,
    table: u32,
    schema: Arc<Schema>,
    /// What remains to be done, with the next task last.
    tasks: Vec<Task>,
    accesses: Vec<RowAccess>,
}

/// Each task has the index of a version, except for `Insert`.
#[derive(Clone, Copy, Debug)]
enum Task {
    /// Evaluates the WHERE clause on a visible version.
    Examine(u32),
    /// Locks a version that matches the WHERE clause.
    Lock(u32),
    /// Locks the newest version of a row that has changed since the snapshot, and evaluates the WHERE clause again.
    Recheck { newer: u32, seen: u32 },
    /// Inserts the statement's row with this index.
    Insert(u32),
    /// Looks for duplicates of a new version.
    CheckKeys(u32),
}

impl Execution {
    pub fn start(
        storage: &mut Storage,
        transaction: TransactionId,
        query: &Arc<Query>,
    ) -> Result<Self, SqlError> {
        storage.take_snapshot(transaction);
        let table = storage.find_table(&query.table)?;
        let schema = storage.tables[table as usize].schema.clone();
        query.check(&schema.columns)?;

        let mut tasks = match &query.action {
            Action::Insert { rows, .. } => Vec::from_iter((0..rows.len() as u32).map(Task::Insert)),
            _ => {
                storage.check_scan(transaction, table)?;
                let versions = (0..).zip(&storage.tables[table as usize].versions);
                let is_dirty = storage.potholes.dirty_reads
                    && matches!(query.action, Action::Select { for_update: false, .. });
                let visible = versions.filter(|(_, version)| {
                    if is_dirty {
                        storage.is_latest(version)
                    } else {
                        storage.is_visible(transaction, version)
                    }
                });
                visible.map(|(index, _)| Task::Examine(index)).collect()
            }
        };
        tasks.reverse();
        Ok(Self { transaction, query: query.clone(), table, schema, tasks, accesses: Vec::new() })
    }

    pub fn proceed(&mut self, storage: &mut Storage) -> Result<Progress, SqlError> {
        while let Some(task) = self.tasks.pop() {
            let holder = match task {
                Task::Examine(index) => self.examine(storage, index).map(|()| None)?,
                Task::Lock(index) => self.lock(storage, index, index)?,
                Task::Recheck { newer, seen } => self.lock(storage, newer, seen)?,
                Task::Insert(number) => self.insert(storage, number).map(|()| None)?,
                Task::CheckKeys(index) => self.check_keys(storage, index)?,
            };
            if let Some(holder) = holder {
                self.tasks.push(task);
                return Ok(Progress::Blocked(holder));
            }
        }
        Ok(Progress::Done((self.reply()?, std::mem::take(&mut self.accesses))))
    }

    /// The table and the row of the next task.
    pub fn current_row(&self, storage: &Storage) -> Option<(u32, u32)> {
        match *self.tasks.last()? {
            Task::Examine(index)
            | Task::Lock(index)
            | Task::Recheck { newer: index, .. }
            | Task::CheckKeys(index) => Some((self.table, self.version(storage, index).row)),
            Task::Insert(_) => None,
        }
    }

    fn columns(&self) -> &[Column] {
        &self.schema.columns
    }

    fn version<'a>(&self, storage: &'a Storage, index: u32) -> &'a Version {
        &storage.tables[self.table as usize].versions[index as usize]
    }

    fn version_mut<'a>(&self, storage: &'a mut Storage, index: u32) -> &'a mut Version {
        &mut storage.tables[self.table as usize].versions[index as usize]
    }

    fn matches(&self, row: &[Value]) -> Result<bool, SqlError> {
        Ok(self.query.filter.evaluate(Scope { columns: self.columns(), row, group: &[] })?.is_true())
    }

    /// What an UPDATE makes of `row`.
    fn updated(&self, row: &[Value]) -> Result<Option<Row>, SqlError> {
        let Action::Update(assignments) = &self.query.action else { return Ok(None) };
        assign(self.columns(), row, assignments.iter().map(|(name, value)| (name, value))).map(Some)
    }

    fn examine(&mut self, storage: &Storage, index: u32) -> Result<(), SqlError> {
        let row = &self.version(storage, index).values;
        if !self.matches(row)? {
            return Ok(());
        }

        if matches!(self.query.action, Action::Select { for_update, .. } if !for_update || storage.potholes.ignore_for_update)
        {
            self.record(storage, Some(index), None);
        } else {
            // PostgreSQL computes the new row before it waits for the lock, so an error in that comes first.
            self.updated(row)?;
            self.tasks.push(Task::Lock(index));
        }
        Ok(())
    }

    /// `seen` is the version of the same row in the snapshot. Returns the transaction to wait for, if another holds the row.
    fn lock(
        &mut self,
        storage: &mut Storage,
        index: u32,
        seen: u32,
    ) -> Result<Option<TransactionId>, SqlError> {
        let Version { deleter, locker, successor, .. } = *self.version(storage, index);
        if let Some(holder) =
            locker.filter(|locker| *locker != self.transaction && storage.is_active(*locker))
        {
            return Ok(Some(holder));
        }

        // The row has changed since the snapshot. Read committed follows it to its newest version, and the other levels give up.
        if deleter.is_some_and(|deleter| storage.commit_time(deleter).is_some()) {
            let level = storage.transaction(self.transaction).level;
            if level != IsolationLevel::ReadCommitted {
                let change = if successor.is_some() { "update" } else { "delete" };
                return Err(SqlState::SerializationFailure
                    .error(format!("could not serialize access due to concurrent {change}")));
            }
            self.tasks.extend(successor.map(|newer| Task::Recheck { newer, seen }));
            return Ok(None);
        }

        // The lock stays even if the row no longer matches.
        self.version_mut(storage, index).locker = Some(self.transaction);

        let read = if storage.potholes.skip_recheck { seen } else { index };
        let row = self.version(storage, read).values.clone();
        if read == seen || self.matches(&row)? {
            let successor = self.change(storage, index, &row)?;
            self.record(storage, Some(read), successor);
        }
        Ok(None)
    }

    /// Updates or deletes a version that has been locked. Returns the version that replaces it.
    fn change(&mut self, storage: &mut Storage, index: u32, row: &[Value]) -> Result<Option<u32>, SqlError> {
        if matches!(self.query.action, Action::Select { .. }) {
            return Ok(None);
        }
        let new_row = self.updated(row)?;
        storage.check_write(self.transaction, self.table)?;

        let first_version = self.version(storage, index).row;
        let successor =
            new_row.map(|values| self.append(storage, Some(first_version), values)).transpose()?;
        let version = self.version_mut(storage, index);
        version.deleter = Some(self.transaction);
        version.successor = successor;
        Ok(successor)
    }

    fn insert(&mut self, storage: &mut Storage, number: u32) -> Result<(), SqlError> {
        let Action::Insert { columns: names, rows } = &self.query.action else { return Ok(()) };
        let all = self.columns().iter().map(|column| &column.name);
        let names: Vec<&Name> = if names.is_empty() { all.collect() } else { names.iter().collect() };
        let nulls = vec![Value::Null; self.columns().len()];
        let row = assign(self.columns(), &nulls, names.into_iter().zip(&rows[number as usize]))?;

        storage.check_write(self.transaction, self.table)?;
        let index = self.append(storage, None, row)?;
        self.record(storage, None, Some(index));
        Ok(())
    }

    fn record(&mut self, storage: &Storage, read: Option<u32>, written: Option<u32>) {
        let describe = |number| RowVersion { number, values: self.version(storage, number).values.clone() };
        let row = read.or(written).map_or(0, |index| self.version(storage, index).row);
        let access = RowAccess { row, read: read.map(describe), written: written.map(describe) };
        self.accesses.push(access);
    }

    /// `row` is `None` for a new row.
    fn append(&mut self, storage: &mut Storage, row: Option<u32>, values: Row) -> Result<u32, SqlError> {
        let versions = &mut storage.tables[self.table as usize].versions;
        if versions.len() == MAX_VERSIONS {
            let message = format!(
                "a table can hold at most {MAX_VERSIONS} row versions, old ones included. Use fewer rows"
            );
            return Err(SqlState::ProgramLimitExceeded.error(message));
        }

        let index = versions.len() as u32;
        versions.push(Version {
            row: row.unwrap_or(index),
            values,
            creator: self.transaction,
            deleter: None,
            locker: None,
            successor: None,
            checked_keys: 0,
        });
        self.tasks.push(Task::CheckKeys(index));
        Ok(index)
    }

    /// A key is unique across all snapshots, so this looks at every version. Returns the transaction to wait for, if the answer depends
    /// on whether that one commits.
    fn check_keys(&self, storage: &mut Storage, index: u32) -> Result<Option<TransactionId>, SqlError> {
        let Version { ref values, checked_keys, .. } = *self.version(storage, index);
        let row = values.clone();
        let is_undecided =
            |id: &TransactionId, storage: &Storage| *id != self.transaction && storage.is_active(*id);

        for (number, key) in (0..).zip(&self.schema.keys).skip(checked_keys.into()) {
            let has_same_key = |other: &&Version| {
                let mut columns = key.iter().map(|column| usize::from(*column));
                other.checked_keys > number
                    && columns.all(|column| row[column] != Value::Null && row[column] == other.values[column])
            };
            for other in storage.tables[self.table as usize].versions.iter().filter(has_same_key) {
                if let Some(holder) = [Some(other.creator), other.deleter]
                    .into_iter()
                    .flatten()
                    .find(|id| is_undecided(id, storage))
                {
                    return Ok(Some(holder));
                }
                if storage.is_latest(other) {
                    storage.fail_if_doomed(self.transaction)?;
                    return Err(self.duplicate(key, &row));
                }
            }

            // A transaction that was doomed while it waited learns that here, whatever has become of the key.
            storage.fail_if_doomed(self.transaction)?;
            self.version_mut(storage, index).checked_keys = number + 1;
        }
        Ok(None)
    }

    fn duplicate(&self, key: &[u8], row: &[Value]) -> SqlError {
        let cells = key.iter().map(|column| {
            format!("{} = {}", self.columns()[usize::from(*column)].name, row[usize::from(*column)])
        });
        let cells = Vec::from_iter(cells).join(" and ");
        SqlState::UniqueViolation.error(format!(
            "duplicate key value violates unique constraint: a row with {cells} already exists"
        ))
    }

    fn reply(&self) -> Result<Reply, SqlError> {
        let Action::Select { outputs, .. } = &self.query.action else {
            return Ok(Reply::Count(self.accesses.len() as u32));
        };
        let rows = Vec::from_iter(
            self.accesses.iter().filter_map(|access| Some(access.read.as_ref()?.values.clone())),
        );
        let project = |row: &[Value]| {
            let scope = Scope { columns: self.columns(), row, group: &rows };
            outputs.iter().map(|output| output.evaluate(scope)).collect::<Result<Row, _>>()
        };

        Ok(Reply::Rows(if outputs.is_empty() {
            rows
        } else if outputs.iter().any(Expression::has_aggregate) {
            vec![project(&[])?]
        } else {
            rows.iter().map(|row| project(row)).collect::<Result<_, _>>()?
        }))
    }
}
