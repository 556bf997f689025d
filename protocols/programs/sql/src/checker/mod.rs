//! Judges a history by what its clients saw, and names its anomaly (Adya, Liskov and O'Neil, ICDE 2000). It shares no code with the
//! engine, apart from evaluating a WHERE clause.
//!
//! A history is serializable if no transaction reads uncommitted data, and the dependencies among its committed transactions have no
//! cycle. The rows that a query did not match are dependencies too, but a client cannot tell which of their versions it missed. The
//! checker tries each possibility.

mod dependencies;
mod graph;

pub use graph::{Dependency, DependencyKind};

use crate::observation::{Completion, ConnectionId, Reply, RowAccess};
use crate::syntax::{Query, Schema, Statement};
use std::sync::Arc;

/// The number of combinations of missed versions that are tried.
const MAX_READINGS: usize = 256;

/// A transaction's position in a [`History`], in the order in which they began.
pub type TransactionIndex = usize;

/// The statements that clients have sent, and what came back.
#[derive(Clone, Debug, Default)]
pub struct History {
    schemas: Vec<Arc<Schema>>,
    transactions: Vec<Transaction>,
    /// The statements that have no response yet, each with its transaction.
    pending: Vec<(ConnectionId, Statement, TransactionIndex)>,
    /// Counts the statements that have been sent.
    clock: u32,
}

#[derive(Clone, Debug)]
struct Transaction {
    connection: ConnectionId,
    /// Whether it began with BEGIN, and so does not end with its first statement.
    is_block: bool,
    began: u32,
    ending: Option<Ending>,
    queries: Vec<ObservedQuery>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ending {
    Committed(u32),
    Aborted,
}

#[derive(Clone, Debug)]
struct ObservedQuery {
    query: Arc<Query>,
    accesses: Vec<RowAccess>,
    completed: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    Serializable,
    Anomaly(Anomaly),
    /// There are too many ways to explain the rows that queries did not match.
    Undecided,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    pub kind: AnomalyKind,
    /// The cycle or, for a read of uncommitted data, that one dependency.
    pub evidence: Vec<Dependency>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyKind {
    /// G1a, or a read from a transaction that has yet to commit.
    DirtyRead,
    /// G1b: a read of a value that its writer overwrote before committing.
    IntermediateRead,
    /// G0 or G1c: a cycle without an anti-dependency.
    CircularInformationFlow,
    /// P4: a transaction overwrites a write to a row that it had read earlier.
    LostUpdate,
    /// G-single, on one row.
    NonRepeatableRead,
    /// G-single, on several rows.
    ReadSkew,
    /// G-single through a predicate, which includes PMP.
    Phantom,
    /// G2-item.
    WriteSkew,
    /// G2 through a predicate, as in a double booking.
    PhantomWriteSkew,
}

impl History {
    /// Records a statement, with the responses that arrived as a result: its own unless it waits, and those of earlier statements.
    pub fn record(&mut self, connection: ConnectionId, statement: &Statement, completions: &[Completion]) {
        self.clock += 1;
        let latest = self.transactions.iter().rposition(|transaction| transaction.connection == connection);
        let index = latest.filter(|index| self.transactions[*index].ending.is_none()).unwrap_or_else(|| {
            let is_block = matches!(statement, Statement::Begin(_));
            self.transactions.push(Transaction {
                connection,
                is_block,
                began: self.clock,
                ending: None,
                queries: Vec::new(),
            });
            self.transactions.len() - 1
        });

        self.pending.push((connection, statement.clone(), index));
        completions.iter().for_each(|completion| self.receive(completion));
    }

    fn receive(&mut self, completion: &Completion) {
        let Some(position) =
            self.pending.iter().position(|(connection, ..)| *connection == completion.connection)
        else {
            return;
        };
        let (_, statement, index) = self.pending.remove(position);
        let transaction = &mut self.transactions[index];

        if !transaction.is_block || matches!(statement, Statement::Commit | Statement::Rollback) {
            let is_committed = completion.result.as_ref().is_ok_and(|reply| *reply != Reply::RolledBack);
            transaction.ending =
                Some(if is_committed { Ending::Committed(self.clock) } else { Ending::Aborted });
        }
        match statement {
            _ if completion.result.is_err() => {}
            Statement::CreateTable(schema) => self.schemas.push(schema),
            Statement::Query(query) => {
                transaction.queries.push(ObservedQuery {
                    query,
                    accesses: completion.accesses.clone(),
                    completed: self.clock,
                });
            }
            _ => {}
        }
    }

    /// The connection on which a transaction ran.
    pub fn connection_of(&self, transaction: TransactionIndex) -> ConnectionId {
        self.transactions[transaction].connection
    }

    /// Judges the transactions that have committed.
    pub fn check(&self) -> Verdict {
        let dependencies::Inferred { certain, choices } = match dependencies::infer(self) {
            Ok(inferred) => inferred,
            Err(anomaly) => return Verdict::Anomaly(anomaly),
        };
        let find_cycle = |edges: &[Dependency]| graph::simplest_cycle(self.transactions.len(), edges);
        let anomaly =
            |cycle: Vec<Dependency>| Verdict::Anomaly(Anomaly { kind: classify(&cycle), evidence: cycle });
        if let Some(cycle) = find_cycle(&certain) {
            return anomaly(cycle);
        }

        // A reading is a number with one digit for each choice.
        let readings =
            choices.iter().fold(1, |product: usize, options| product.saturating_mul(options.len()));
        let mut first_cycle = None;
        for mut reading in 0..readings.min(MAX_READINGS) {
            let mut edges = certain.clone();
            for options in &choices {
                edges.extend_from_slice(&options[reading % options.len()]);
                reading /= options.len();
            }

            let Some(cycle) = find_cycle(&edges) else { return Verdict::Serializable };
            first_cycle.get_or_insert(cycle);
        }
        first_cycle.filter(|_| readings <= MAX_READINGS).map_or(Verdict::Undecided, anomaly)
    }
}

fn classify(cycle: &[Dependency]) -> AnomalyKind {
    let anti_dependencies = cycle.iter().filter(|edge| edge.kind == DependencyKind::ReadWrite).count();
    let has_predicate = cycle.iter().any(|edge| edge.is_predicate);
    let is_about_one_row =
        cycle.iter().all(|edge| (&edge.table, edge.row) == (&cycle[0].table, cycle[0].row));
    let has_overwrite = cycle.iter().any(|edge| edge.kind == DependencyKind::WriteWrite);

    match anti_dependencies {
        0 => AnomalyKind::CircularInformationFlow,
        1 if has_predicate => AnomalyKind::Phantom,
        1 if is_about_one_row && has_overwrite => AnomalyKind::LostUpdate,
        1 if is_about_one_row => AnomalyKind::NonRepeatableRead,
        1 => AnomalyKind::ReadSkew,
        _ if has_predicate => AnomalyKind::PhantomWriteSkew,
        _ => AnomalyKind::WriteSkew,
    }
}
