//! The words for results, and for the reasons behind them.

use sim::prelude::*;
use sql::checker::{Access, Anomaly, AnomalyKind, Dependency, DependencyKind, History, TransactionIndex};
use sql::engine::{Database, Reason, Sighting, Table};
use sql::observation::Reply;
use sql::script::ScriptStep;
use sql::syntax::{Action, Expression, Name, Query};
use sql::{Row, SqlError};

const MAX_DESCRIBED_ROWS: usize = 6;

/// `into` are the variables that get the result.
pub fn describe_result(result: &Result<Reply, SqlError>, into: &[Name]) -> String {
    match result {
        Ok(Reply::Rows(rows)) if rows.is_empty() => "no rows".to_owned(),
        Ok(Reply::Rows(rows)) if into.len() == rows[0].len() => {
            join_with(into.iter().zip(rows[0].iter()).map(|(name, value)| format!(":{name} = {value}")), ", ")
        }
        Ok(Reply::Rows(rows)) => describe_rows(rows),
        Ok(Reply::Count(count)) => pluralize(u64::from(*count), "row"),
        Ok(Reply::Committed) => "committed".to_owned(),
        Ok(Reply::RolledBack) => "rolled back".to_owned(),
        Ok(Reply::Done) => "ok".to_owned(),
        Err(error) => describe_error(error.state.code(), &error.message),
    }
}

pub fn describe_error(code: &str, message: &str) -> String {
    format!("error {code}: {message}")
}

fn describe_rows(rows: &[Row]) -> String {
    let describe = |row: &Row| match &row[..] {
        [only] => only.to_string(),
        values => format!("({})", join_with(values, ", ")),
    };

    let listed = join_with(rows.iter().take(MAX_DESCRIBED_ROWS).map(describe), ", ");
    match rows.len().saturating_sub(MAX_DESCRIBED_ROWS) {
        0 => listed,
        rest => format!("{listed} and {rest} more"),
    }
}

/// A phrase to follow the result of `query`, unless there is nothing to explain.
pub fn describe_sighting(Sighting { reason, writer, .. }: Sighting, query: &Query) -> Option<String> {
    let is_select = matches!(query.action, Action::Select { .. });
    let is_blind = matches!(&query.action, Action::Update(assignments) if assignments.iter().all(|(column, value)| !value.mentions_column(column)));

    Some(match reason {
        Reason::SawUncommitted => format!("with T{writer}'s uncommitted write"),
        Reason::SkippedRecheck => format!("ignoring T{writer}'s new version"),
        Reason::Rechecked if is_blind => format!("replacing T{writer}'s new value"),
        Reason::Rechecked => format!("using T{writer}'s new version"),
        Reason::NoLongerMatches => format!("as a row no longer matches after T{writer}'s write"),
        Reason::MissedCommittedLater => {
            format!("without T{writer}'s write, which is newer than the snapshot")
        }
        Reason::MissedUncommitted => format!("without T{writer}'s uncommitted write"),
        Reason::SawCommitted if is_select => format!("with T{writer}'s committed write"),
        Reason::SawOwnWrite if is_select => "with its own write".to_owned(),
        Reason::SawCommitted | Reason::SawOwnWrite => return None,
    })
}

/// `anomaly` is the gravest in the history, if there is any.
pub fn describe_broken_invariant(invariant: &ScriptStep, anomaly: Option<AnomalyKind>) -> String {
    let cause =
        anomaly.map(|kind| format!(" (anomaly: {})", anomaly_title(kind).to_lowercase())).unwrap_or_default();
    format!("“{}” is not true at the end of the script{cause}", invariant.text)
}

/// The values of a row's first key, or `None` if its table has no key.
pub fn describe_key(table: &Table, values: &Row) -> Option<String> {
    let key = table.schema.keys.first()?;
    Some(join_with(key.iter().map(|column| &values[usize::from(*column)]), ", "))
}

pub fn anomaly_title(kind: AnomalyKind) -> &'static str {
    match kind {
        AnomalyKind::DirtyRead => "Dirty read",
        AnomalyKind::BrokenLock => "Update lost despite a row lock",
        AnomalyKind::LostUpdate => "Lost update",
        AnomalyKind::NonRepeatableRead => "Non-repeatable read",
        AnomalyKind::ReadSkew => "Read skew",
        AnomalyKind::Phantom => "Phantom",
        AnomalyKind::WriteSkew => "Write skew",
        AnomalyKind::PhantomWriteSkew => "Write skew through phantoms",
        AnomalyKind::KeyBeyondSnapshot => "Not serializable",
    }
}

/// Puts the checker's findings into words. It uses the database only to name rows.
pub struct Narrator<'a> {
    pub history: &'a History,
    pub database: &'a Database,
}

impl Narrator<'_> {
    /// A connection's first transaction is `T1`, and its second is `T1.2`.
    pub fn name(&self, transaction: TransactionIndex) -> String {
        let connection = self.history.connection_of(transaction);
        match self.history.ordinal_of(transaction) {
            ..=1 => format!("T{connection}"),
            ordinal => format!("T{connection}.{ordinal}"),
        }
    }

    pub fn describe_anomaly(&self, anomaly: &Anomaly) -> String {
        match &anomaly.evidence[..] {
            [read] => format!("{} before {} had committed", self.describe(read), self.name(read.from)),
            [missed, overwrite]
                if overwrite.kind == DependencyKind::WriteWrite
                    && overwrite.row == missed.row
                    && matches!(anomaly.kind, AnomalyKind::LostUpdate | AnomalyKind::BrokenLock) =>
            {
                format!("{} without having seen it", self.describe(overwrite))
            }
            cycle => join_with(cycle.iter().map(|edge| self.describe(edge)), ", and "),
        }
    }

    pub fn describe(&self, edge: &Dependency) -> String {
        match edge.access {
            Access::KeyCheck => format!("{} in {}", self.label(edge), edge.table),
            _ if let Some(key) = self.key_of(edge) => {
                format!("{} to row {key} of {}", self.label(edge), edge.table)
            }
            _ => format!("{} to {}", self.label(edge), edge.table),
        }
    }

    /// Like [`Self::describe`], but it names the row only by its key, and only if the dependency is not on a predicate.
    pub fn describe_briefly(&self, edge: &Dependency) -> String {
        match self.key_of(edge).filter(|_| !edge.is_predicate()) {
            Some(key) => format!("{} to row {key}", self.label(edge)),
            None => self.label(edge),
        }
    }

    fn label(&self, edge: &Dependency) -> String {
        let [first, second] = [edge.from, edge.to].map(|transaction| self.name(transaction));
        let search = |reader: &str, query: &Query| match &query.filter {
            filter if *filter == Expression::TRUE => format!("{reader}'s scan"),
            filter => format!("{reader}'s “{filter}”"),
        };

        match (edge.kind, &edge.access) {
            (DependencyKind::WriteWrite, _) => format!("{second} overwrote {first}'s write"),
            (DependencyKind::WriteRead, Access::Search(query)) => {
                format!("{} saw {first}'s write", search(&second, query))
            }
            (DependencyKind::WriteRead, Access::KeyCheck) => {
                format!("{second} took a key that {first} had freed")
            }
            (DependencyKind::WriteRead, _) => format!("{second} saw {first}'s write"),
            (DependencyKind::ReadWrite, Access::Search(query)) => {
                format!("{} missed {second}'s write", search(&first, query))
            }
            (DependencyKind::ReadWrite, Access::KeyCheck) => {
                format!("{first} took a key before {second} did")
            }
            (DependencyKind::ReadWrite, _) => format!("{first} missed {second}'s write"),
        }
    }

    fn key_of(&self, edge: &Dependency) -> Option<String> {
        let table = self.database.tables().iter().find(|table| table.schema.name == edge.table)?;
        describe_key(table, &table.versions.get(edge.row as usize)?.values)
    }
}
