//! Infers the dependencies among some of a history's transactions.

use super::{Access, Dependency, DependencyKind, History, ObservedQuery, Transaction, TransactionIndex};
use crate::Value;
use crate::observation::RowVersion;
use crate::syntax::{Action, Name, Query, Scope};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Inferred {
    /// The reads of versions that were not committed at the time, whatever became of the reader.
    pub dirty_reads: Vec<Dependency>,
    pub certain: Vec<Dependency>,
    /// For each row that a query may have missed in several ways, the dependencies of each way.
    pub choices: Vec<Vec<Vec<Dependency>>>,
}

/// A row's table and number.
type RowKey<'a> = (&'a Name, u32);

/// What one transaction left in a row.
struct Installed<'a> {
    writer: TransactionIndex,
    committed: u32,
    /// `None` if it deleted the row.
    version: Option<&'a RowVersion>,
    /// The columns that it set, each with whether the new value does not depend on the old one.
    assigned: Vec<(&'a Name, bool)>,
}

struct Inference<'a> {
    history: &'a History,
    /// Each row's versions, in order.
    rows: BTreeMap<RowKey<'a>, Vec<Installed<'a>>>,
    /// The writer of every version, committed or not, by its table and number.
    writers: BTreeMap<(&'a Name, u32), TransactionIndex>,
    inferred: Inferred,
}

/// Only the transactions that pass the test `counts` are taken to have committed.
pub(super) fn infer(history: &History, counts: &dyn Fn(&Transaction) -> bool) -> Inferred {
    let mut inference =
        Inference { history, rows: BTreeMap::new(), writers: BTreeMap::new(), inferred: Inferred::default() };
    inference.collect_writes(counts);

    for (reader, transaction) in history.transactions.iter().enumerate() {
        for (number, observed) in transaction.queries.iter().enumerate() {
            inference.add_dirty_reads(reader, observed);
            if counts(transaction) {
                inference.add_item_reads(reader, observed);
                inference.add_predicate_reads(reader, observed, &transaction.queries[..number]);
            }
        }
    }
    inference.inferred
}

fn dependency(
    [from, to]: [TransactionIndex; 2],
    kind: DependencyKind,
    (table, row): RowKey<'_>,
    access: &Access,
) -> Dependency {
    Dependency { from, to, kind, table: table.clone(), row, access: access.clone() }
}

/// The versions that a query read, each with its row.
fn reads(observed: &ObservedQuery) -> impl Iterator<Item = (RowKey<'_>, &RowVersion)> {
    observed
        .accesses
        .iter()
        .filter_map(|access| Some(((&observed.query.table, access.row), access.read.as_ref()?)))
}

impl<'a> Inference<'a> {
    fn collect_writes(&mut self, counts: &dyn Fn(&Transaction) -> bool) {
        for (writer, transaction) in self.history.transactions.iter().enumerate() {
            for ObservedQuery { query, accesses, .. } in
                transaction.queries.iter().map(|observed| &**observed)
            {
                let assignments = match &query.action {
                    Action::Select { .. } => continue,
                    Action::Update(assignments) => &assignments[..],
                    Action::Insert { .. } | Action::Delete => &[],
                };

                for access in accesses {
                    let version = access.written.as_ref();
                    self.writers.extend(version.map(|version| ((&query.table, version.number), writer)));
                    if !counts(transaction) {
                        continue;
                    }

                    let installed = self.rows.entry((&query.table, access.row)).or_default();
                    let earlier = installed.pop_if(|earlier| earlier.writer == writer);
                    let mut assigned = earlier.map(|earlier| earlier.assigned).unwrap_or_default();
                    assigned.extend(
                        assignments.iter().map(|(column, value)| (column, !value.mentions_column(column))),
                    );
                    installed.push(Installed {
                        writer,
                        committed: transaction.commit_time().unwrap_or(u32::MAX),
                        version,
                        assigned,
                    });
                }
            }
        }

        for (key, installed) in &mut self.rows {
            installed.sort_by_key(|one| one.version.map_or(u32::MAX, |version| version.number));
            for [one, next] in installed.array_windows() {
                let was_set = |column| one.assigned.iter().any(|(other, _)| *other == column);
                let is_blind = next.assigned.iter().any(|(column, is_blind)| *is_blind && was_set(*column));
                let ends = [one.writer, next.writer];
                self.inferred.certain.push(dependency(
                    ends,
                    DependencyKind::WriteWrite,
                    *key,
                    &Access::Overwrite { is_blind },
                ));
            }
        }
    }

    fn add_dirty_reads(&mut self, reader: TransactionIndex, observed: &'a ObservedQuery) {
        for (key, read) in reads(observed) {
            let Some(writer) = self.writers.get(&(key.0, read.number)).filter(|writer| **writer != reader)
            else {
                continue;
            };
            if self.history.transactions[*writer].commit_time().is_none_or(|time| time > observed.completed) {
                self.inferred.dirty_reads.push(dependency(
                    [*writer, reader],
                    DependencyKind::WriteRead,
                    key,
                    &Access::Read,
                ));
            }
        }
    }

    fn add_item_reads(&mut self, reader: TransactionIndex, observed: &'a ObservedQuery) {
        let is_plain = matches!(observed.query.action, Action::Select { for_update: false, .. });
        let access = if is_plain { Access::Read } else { Access::LockingRead };

        for (key, read) in reads(observed) {
            let installed = self.rows.get(&key).map_or(&[][..], Vec::as_slice);
            let position = installed.iter().position(|one| one.version == Some(read) && one.writer != reader);
            let Some(position) = position else { continue };

            let overwriter =
                installed.get(position + 1).map(|next| next.writer).filter(|next| *next != reader);
            let sees =
                dependency([installed[position].writer, reader], DependencyKind::WriteRead, key, &access);
            let misses =
                overwriter.map(|next| dependency([reader, next], DependencyKind::ReadWrite, key, &access));
            self.inferred.certain.extend([sees].into_iter().chain(misses));
        }
    }

    /// Adds the dependencies on the rows that a query did not match. `earlier` are the reader's queries before it.
    fn add_predicate_reads(
        &mut self,
        reader: TransactionIndex,
        observed: &'a ObservedQuery,
        earlier: &[Arc<ObservedQuery>],
    ) {
        let Query { table, filter, action } = &*observed.query;
        let Some(schema) = self.history.schemas.iter().find(|schema| schema.name == *table) else { return };
        let writes = earlier.iter().map(|other| &**other).filter(|other| {
            other.query.table == *table && !matches!(other.query.action, Action::Select { .. })
        });
        let known = BTreeSet::from_iter(
            writes.chain([observed]).flat_map(|query| &query.accesses).map(|access| access.row),
        );

        if !matches!(action, Action::Insert { .. }) {
            let scope = |row| Scope { columns: &schema.columns, row, group: &[] };
            self.add_misses(reader, observed, &Access::Search(observed.query.clone()), &known, &|row| {
                !filter.evaluate(scope(row)).is_ok_and(|value| !value.is_true())
            });
        }

        // A write that takes a key has also found that no other row holds it.
        for (access, key) in
            observed.accesses.iter().flat_map(|access| schema.keys.iter().map(move |key| (access, key)))
        {
            let Some(written) = &access.written else { continue };
            let has_key = |row: &[Value]| {
                let mut columns = key.iter().map(|column| usize::from(*column));
                columns.all(|column| row[column] != Value::Null && row[column] == written.values[column])
            };
            if !access.read.as_ref().is_some_and(|read| has_key(&read.values)) {
                self.add_misses(reader, observed, &Access::KeyCheck, &known, &has_key);
            }
        }
    }

    /// Adds the dependencies that follow if, apart from the `known` rows, none passed the test `matches`.
    fn add_misses(
        &mut self,
        reader: TransactionIndex,
        observed: &'a ObservedQuery,
        access: &Access,
        known: &BTreeSet<u32>,
        matches: &dyn Fn(&'a [Value]) -> bool,
    ) {
        let table = &observed.query.table;
        for (key, installed) in
            self.rows.range((table, 0)..=(table, u32::MAX)).filter(|(key, _)| !known.contains(&key.1))
        {
            let is_match = |one: &Installed<'a>| one.version.is_some_and(|version| matches(&version.values));
            match &self.ways_to_miss(reader, observed, access, *key, installed, is_match)[..] {
                [only] => self.inferred.certain.extend_from_slice(only),
                several => self.inferred.choices.push(several.to_vec()),
            }
        }
    }

    /// The query saw the row during some period in which it did not match. Returns the dependencies of each such period: on the write
    /// that began it, and on the write that ended it.
    fn ways_to_miss(
        &self,
        reader: TransactionIndex,
        observed: &ObservedQuery,
        access: &Access,
        key: RowKey<'_>,
        installed: &[Installed<'a>],
        matches: impl Fn(&Installed<'a>) -> bool,
    ) -> Vec<Vec<Dependency>> {
        // Before its first version, a row matches nothing.
        let mut periods = Vec::new();
        let mut current = Some(None);
        for one in installed {
            match (current, matches(one)) {
                (Some(start), true) => {
                    periods.push((start, Some(one)));
                    current = None;
                }
                (None, false) => current = Some(Some(one)),
                _ => {}
            }
        }
        periods.extend(current.map(|start| (start, None)));

        // Real time rules most periods out. If it rules out all, the query saw something that it should not have, and any will do.
        let began = self.history.transactions[reader].began;
        let is_possible = |(start, end): &(Option<&Installed<'_>>, Option<&Installed<'_>>)| {
            start.is_none_or(|start| start.committed <= observed.completed)
                && end.is_none_or(|end| end.committed >= began)
        };
        if periods.iter().any(is_possible) {
            periods.retain(is_possible);
        }

        Vec::from_iter(periods.into_iter().map(|(start, end)| {
            let sees =
                start.map(|start| dependency([start.writer, reader], DependencyKind::WriteRead, key, access));
            let misses = end
                .filter(|end| end.writer != reader)
                .map(|end| dependency([reader, end.writer], DependencyKind::ReadWrite, key, access));
            sees.into_iter().chain(misses).filter(|edge| edge.from != edge.to).collect()
        }))
    }
}
