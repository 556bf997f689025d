//! Infers the dependencies among a history's committed transactions.

use super::{
    Anomaly, AnomalyKind, Dependency, DependencyKind, Ending, History, ObservedQuery, TransactionIndex,
};
use crate::Value;
use crate::observation::RowVersion;
use crate::syntax::{Action, Name, Query, Scope};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Inferred {
    pub certain: Vec<Dependency>,
    /// For each row that a query may have missed in several ways, the dependencies of each way.
    pub choices: Vec<Vec<Vec<Dependency>>>,
}

/// A row's table and number.
type RowKey<'a> = (&'a Name, u32);

/// What one committed transaction left in a row.
struct Installed<'a> {
    writer: TransactionIndex,
    committed: u32,
    /// `None` if it deleted the row.
    version: Option<&'a RowVersion>,
}

struct Inference<'a> {
    history: &'a History,
    /// Each row's committed versions, in the order of their commits.
    rows: BTreeMap<RowKey<'a>, Vec<Installed<'a>>>,
    /// The writer of every version, committed or not, by its table and number.
    writers: BTreeMap<(&'a Name, u32), TransactionIndex>,
    inferred: Inferred,
}

/// A read of uncommitted data is an anomaly by itself.
pub(super) fn infer(history: &History) -> Result<Inferred, Anomaly> {
    let inferred = Inferred { certain: Vec::new(), choices: Vec::new() };
    let mut inference = Inference { history, rows: BTreeMap::new(), writers: BTreeMap::new(), inferred };
    inference.collect_writes();

    for (reader, transaction) in history.transactions.iter().enumerate() {
        if matches!(transaction.ending, Some(Ending::Committed(_))) {
            for (number, observed) in transaction.queries.iter().enumerate() {
                inference.add_item_reads(reader, observed)?;
                inference.add_predicate_reads(reader, observed, &transaction.queries[..number]);
            }
        }
    }
    Ok(inference.inferred)
}

fn dependency(
    from: TransactionIndex,
    to: TransactionIndex,
    kind: DependencyKind,
    (table, row): RowKey<'_>,
) -> Dependency {
    Dependency { from, to, kind, table: table.clone(), row, is_predicate: false }
}

impl<'a> Inference<'a> {
    fn collect_writes(&mut self) {
        for (writer, transaction) in self.history.transactions.iter().enumerate() {
            let writes = transaction
                .queries
                .iter()
                .filter(|observed| !matches!(observed.query.action, Action::Select { .. }));
            let accesses = writes.flat_map(|observed| {
                observed.accesses.iter().map(move |access| (&observed.query.table, access))
            });
            for (table, access) in accesses {
                let version = access.written.as_ref();
                self.writers.extend(version.map(|version| ((table, version.number), writer)));

                let Some(Ending::Committed(committed)) = transaction.ending else { continue };
                let installed = self.rows.entry((table, access.row)).or_default();
                installed.pop_if(|earlier| earlier.writer == writer);
                installed.push(Installed { writer, committed, version });
            }
        }

        // A commit can unblock a statement that commits by itself at the same moment. That one's version is the later.
        for (key, installed) in &mut self.rows {
            installed
                .sort_by_key(|one| (one.committed, one.version.map_or(u32::MAX, |version| version.number)));
            let overwrites = installed
                .array_windows()
                .map(|[one, next]| dependency(one.writer, next.writer, DependencyKind::WriteWrite, *key));
            self.inferred.certain.extend(overwrites);
        }
    }

    fn add_item_reads(
        &mut self,
        reader: TransactionIndex,
        observed: &'a ObservedQuery,
    ) -> Result<(), Anomaly> {
        let table = &observed.query.table;
        for (row, read) in
            observed.accesses.iter().filter_map(|access| Some((access.row, access.read.as_ref()?)))
        {
            let writer = self.writers.get(&(table, read.number)).copied();
            if writer == Some(reader) {
                continue;
            }

            let installed = self.rows.get(&(table, row)).map_or(&[][..], Vec::as_slice);
            let reads_from =
                writer.map(|writer| dependency(writer, reader, DependencyKind::WriteRead, (table, row)));
            let Some(position) = installed.iter().position(|one| one.version == Some(read)) else {
                let has_committed = installed.iter().any(|one| Some(one.writer) == writer);
                let kind = if has_committed { AnomalyKind::IntermediateRead } else { AnomalyKind::DirtyRead };
                return Err(Anomaly { kind, evidence: Vec::from_iter(reads_from) });
            };

            let overwriter =
                installed.get(position + 1).map(|next| next.writer).filter(|next| *next != reader);
            let misses =
                overwriter.map(|next| dependency(reader, next, DependencyKind::ReadWrite, (table, row)));
            self.inferred.certain.extend(reads_from.into_iter().chain(misses));
        }
        Ok(())
    }

    /// Adds the dependencies on the rows that a query did not match. `earlier` are the reader's queries before it.
    fn add_predicate_reads(
        &mut self,
        reader: TransactionIndex,
        observed: &'a ObservedQuery,
        earlier: &[ObservedQuery],
    ) {
        let Query { table, filter, action } = &*observed.query;
        let Some(schema) = self.history.schemas.iter().find(|schema| schema.name == *table) else { return };
        let writes = earlier.iter().filter(|other| {
            other.query.table == *table && !matches!(other.query.action, Action::Select { .. })
        });
        let known = BTreeSet::from_iter(
            writes.chain([observed]).flat_map(|query| &query.accesses).map(|access| access.row),
        );

        if !matches!(action, Action::Insert { .. }) {
            let scope = |row| Scope { columns: &schema.columns, row, group: &[] };
            self.add_misses(reader, observed, &known, &|row| {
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
                self.add_misses(reader, observed, &known, &has_key);
            }
        }
    }

    /// Adds the dependencies that follow if, apart from the `known` rows, none passed the test `matches`.
    fn add_misses(
        &mut self,
        reader: TransactionIndex,
        observed: &'a ObservedQuery,
        known: &BTreeSet<u32>,
        matches: &dyn Fn(&'a [Value]) -> bool,
    ) {
        let table = &observed.query.table;
        for (key, installed) in
            self.rows.range((table, 0)..=(table, u32::MAX)).filter(|(key, _)| !known.contains(&key.1))
        {
            let is_match = |one: &Installed<'a>| one.version.is_some_and(|version| matches(&version.values));
            match &self.ways_to_miss(reader, observed, *key, installed, is_match)[..] {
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
            let sees = start.map(|start| dependency(start.writer, reader, DependencyKind::WriteRead, key));
            let misses = end
                .filter(|end| end.writer != reader)
                .map(|end| dependency(reader, end.writer, DependencyKind::ReadWrite, key));
            sees.into_iter().chain(misses).map(|edge| Dependency { is_predicate: true, ..edge }).collect()
        }))
    }
}
