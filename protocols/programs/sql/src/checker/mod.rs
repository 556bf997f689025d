//! Judges a history by what its clients saw, and names its anomalies (Adya, Liskov and O'Neil, ICDE 2000). It shares no code with the
//! engine, apart from evaluating a WHERE clause.
//!
//! A history is serializable if no transaction reads uncommitted data, and the dependencies among its committed transactions have no
//! cycle. The rows that a query did not match are dependencies too, but a client cannot tell which of their versions it missed. The
//! checker tries each possibility.

mod dependencies;
mod graph;

pub use graph::{Access, Dependency, DependencyKind};

use crate::SqlState;
use crate::observation::{Completion, ConnectionId, Reply, RowAccess};
use crate::syntax::{Query, Schema, Statement};
use dependencies::Inferred;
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
    /// When it was told of a serialization failure.
    refused: Option<u32>,
    has_failed: bool,
    queries: Vec<Arc<ObservedQuery>>,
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

#[derive(Clone, Debug, PartialEq)]
pub enum Verdict {
    Serializable,
    /// At most one anomaly of each kind, with the most severe first.
    Anomalies(Vec<Anomaly>),
    /// There are too many ways to explain the rows that queries did not match.
    Undecided,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Anomaly {
    pub kind: AnomalyKind,
    /// The cycle or, for a read of uncommitted data, that one dependency.
    pub evidence: Vec<Dependency>,
}

/// From the gravest to the mildest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AnomalyKind {
    /// G0 or G1: a transaction reads or overwrites data that is not committed.
    DirtyRead,
    /// P4C: a transaction misses a write to a row that it has locked.
    BrokenLock,
    /// P4: a transaction replaces a value that was written after it had read the row.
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
    /// A write takes a unique key that was freed after its snapshot, because keys are checked against the newest rows.
    KeyBeyondSnapshot,
}

/// The dependencies that there would be if the open transactions committed, and so did one that has just been refused.
#[derive(Clone, Debug, Default)]
pub struct Prospect {
    /// Those transactions and the committed ones, if they have run a query.
    pub transactions: Vec<(TransactionIndex, Standing)>,
    pub edges: Vec<Dependency>,
    /// The gravest cycle, which is empty if there is none.
    pub cycle: Vec<Dependency>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Open,
    Committed,
    Refused,
}

impl Transaction {
    fn commit_time(&self) -> Option<u32> {
        if let Some(Ending::Committed(time)) = self.ending { Some(time) } else { None }
    }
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
                refused: None,
                has_failed: false,
                queries: Vec::new(),
            });
            self.transactions.len() - 1
        });

        self.pending.push((connection, statement.clone(), index));
        completions.iter().for_each(|completion| self.receive(completion));
    }

    /// Records that a connection has closed, with the responses that others got as a result.
    pub fn record_disconnect(&mut self, connection: ConnectionId, completions: &[Completion]) {
        self.clock += 1;
        self.pending.retain(|(other, ..)| *other != connection);
        if let Some(latest) =
            self.transactions.iter_mut().rfind(|transaction| transaction.connection == connection)
        {
            latest.ending.get_or_insert(Ending::Aborted);
        }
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

        if !transaction.is_block || statement.ends_transaction() {
            let is_committed = completion.result.as_ref().is_ok_and(|reply| *reply != Reply::RolledBack);
            transaction.ending =
                Some(if is_committed { Ending::Committed(self.clock) } else { Ending::Aborted });
        }
        match statement {
            _ if let Err(error) = &completion.result => {
                transaction.has_failed = true;
                if error.state == SqlState::SerializationFailure {
                    transaction.refused = Some(self.clock);
                }
            }
            Statement::CreateTable(schema) => self.schemas.push(schema),
            Statement::Query(query) => {
                let accesses = completion.accesses.clone();
                transaction.queries.push(Arc::new(ObservedQuery { query, accesses, completed: self.clock }));
            }
            _ => {}
        }
    }

    /// The connection on which a transaction ran.
    pub fn connection_of(&self, transaction: TransactionIndex) -> ConnectionId {
        self.transactions[transaction].connection
    }

    /// The number of statements and disconnections so far, which is how a history tells the time.
    pub fn now(&self) -> u32 {
        self.clock
    }

    /// When the queries that make up a dependency completed.
    pub fn moments_of(&self, edge: &Dependency) -> impl Iterator<Item = u32> {
        let is_involved = |observed: &&Arc<ObservedQuery>| {
            let has_row = observed.query.table == edge.table
                && observed.accesses.iter().any(|access| access.row == edge.row);
            has_row || matches!(&edge.access, Access::Search(query) if Arc::ptr_eq(query, &observed.query))
        };
        let queries = [edge.from, edge.to].into_iter().flat_map(|index| &self.transactions[index].queries);
        queries.filter(is_involved).map(|observed| observed.completed)
    }

    /// How many transactions with a query its connection has run, up to and including this one.
    pub fn ordinal_of(&self, transaction: TransactionIndex) -> usize {
        let connection = self.connection_of(transaction);
        let earlier = self.transactions[..=transaction].iter();
        earlier.filter(|other| other.connection == connection && !other.queries.is_empty()).count()
    }

    /// Judges the transactions that have committed, and the reads of all.
    pub fn check(&self) -> Verdict {
        let inferred = dependencies::infer(self, &|transaction| transaction.commit_time().is_some());
        let dirty_read = inferred
            .dirty_reads
            .first()
            .map(|read| Anomaly { kind: AnomalyKind::DirtyRead, evidence: vec![read.clone()] });

        let reading = self.mildest_reading(&inferred);
        let is_decided = reading.is_some();
        let mut anomalies = Vec::from_iter(dirty_read);
        for anomaly in reading.map(|(_, anomalies)| anomalies).unwrap_or_default() {
            if anomalies.iter().all(|other| other.kind != anomaly.kind) {
                anomalies.push(anomaly);
            }
        }

        match (anomalies.is_empty(), is_decided) {
            (false, _) => Verdict::Anomalies(anomalies),
            (true, true) => Verdict::Serializable,
            (true, false) => Verdict::Undecided,
        }
    }

    /// Like [`Self::check`], but faster, because it seldom needs to find the anomalies. Returns `None` if it is undecided.
    pub fn is_serializable(&self) -> Option<bool> {
        let inferred = dependencies::infer(self, &|transaction| transaction.commit_time().is_some());
        if !inferred.dirty_reads.is_empty() || graph::has_cycle(self.transactions.len(), &inferred.certain) {
            return Some(false);
        }
        if inferred.choices.is_empty() {
            return Some(true);
        }
        self.mildest_reading(&inferred).map(|(_, anomalies)| anomalies.is_empty())
    }

    pub fn prospect(&self) -> Prospect {
        let queries = self.transactions.iter().flat_map(|transaction| &transaction.queries);
        let latest_query = queries.map(|observed| observed.completed).max();
        let standing = |transaction: &Transaction| match transaction.ending {
            _ if transaction.queries.is_empty() => None,
            Some(Ending::Committed(_)) => Some(Standing::Committed),
            _ if transaction.refused >= latest_query => Some(Standing::Refused),
            None if !transaction.has_failed => Some(Standing::Open),
            _ => None,
        };

        let inferred = dependencies::infer(self, &|transaction| standing(transaction).is_some());
        let (edges, anomalies) = self.mildest_reading(&inferred).unwrap_or((inferred.certain, Vec::new()));
        let transactions = self.transactions.iter().enumerate();
        Prospect {
            transactions: transactions
                .filter_map(|(index, transaction)| Some((index, standing(transaction)?)))
                .collect(),
            edges,
            cycle: anomalies.into_iter().next().map(|anomaly| anomaly.evidence).unwrap_or_default(),
        }
    }

    /// Of the ways to explain the rows that queries did not match, finds the one whose gravest anomaly is mildest. Returns its
    /// dependencies and its anomalies, or `None` if there are too many ways.
    fn mildest_reading(
        &self,
        Inferred { certain, choices, .. }: &Inferred,
    ) -> Option<(Vec<Dependency>, Vec<Anomaly>)> {
        let judge = |edges: Vec<Dependency>| {
            let cycles = graph::cycles(self.transactions.len(), &edges).into_iter();
            let mut anomalies =
                Vec::from_iter(cycles.map(|cycle| Anomaly { kind: classify(&cycle), evidence: cycle }));
            anomalies.sort_by_key(|anomaly| anomaly.kind);
            (edges, anomalies)
        };
        let gravest =
            |(_, anomalies): &(Vec<Dependency>, Vec<Anomaly>)| anomalies.first().map(|anomaly| anomaly.kind);

        let readings =
            choices.iter().fold(1, |product: usize, options| product.saturating_mul(options.len()));
        let unavoidable = judge(certain.clone());
        if choices.is_empty() || gravest(&unavoidable).is_some() {
            return Some(unavoidable);
        }

        // A reading is a number with one digit for each choice.
        let mut mildest = None;
        for mut number in 0..readings.min(MAX_READINGS) {
            let mut edges = certain.clone();
            for options in choices {
                edges.extend_from_slice(&options[number % options.len()]);
                number /= options.len();
            }

            let reading = judge(edges);
            if gravest(&reading).is_none() {
                return Some(reading);
            }
            if mildest.as_ref().and_then(gravest) < gravest(&reading) {
                mildest = Some(reading);
            }
        }
        mildest.filter(|_| readings <= MAX_READINGS)
    }
}

/// `cycle` starts with an anti-dependency, if it has any.
fn classify(cycle: &[Dependency]) -> AnomalyKind {
    let anti_dependencies = cycle.iter().filter(|edge| edge.kind == DependencyKind::ReadWrite).count();
    let has_predicate = cycle.iter().any(Dependency::is_predicate);
    let is_about_one_row =
        cycle.iter().all(|edge| (&edge.table, edge.row) == (&cycle[0].table, cycle[0].row));
    let ends_blindly = cycle.last().is_some_and(|edge| edge.access == Access::Overwrite { is_blind: true });

    let takes_freed_key =
        cycle.iter().any(|edge| edge.kind == DependencyKind::WriteRead && edge.access == Access::KeyCheck);

    match anti_dependencies {
        0 => AnomalyKind::DirtyRead,
        _ if takes_freed_key => AnomalyKind::KeyBeyondSnapshot,
        1 if cycle[0].access == Access::LockingRead => AnomalyKind::BrokenLock,
        1 if has_predicate => AnomalyKind::Phantom,
        1 if is_about_one_row && ends_blindly => AnomalyKind::LostUpdate,
        1 if is_about_one_row => AnomalyKind::NonRepeatableRead,
        1 => AnomalyKind::ReadSkew,
        _ if has_predicate => AnomalyKind::PhantomWriteSkew,
        _ => AnomalyKind::WriteSkew,
    }
}
