//! A multi-version database with several connections. A statement either completes at once, or waits for another transaction and
//! completes as a result of a later statement.

mod execution;
mod serializable;
mod sighting;
mod storage;

pub use sighting::{Reason, Sighting};
pub use storage::{Table, Transaction, TransactionId, TransactionStatus, Version};

use super::syntax::{IsolationLevel, Query, Schema, Statement};
use super::{SqlError, SqlState};
use crate::observation::{Completion, ConnectionId, Reply, RowAccess};
use execution::{Execution, Progress};
use serde::Serialize;
use std::sync::Arc;
use storage::Storage;

/// Classic mistakes that can be planted in the engine. PostgreSQL has none of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Potholes {
    /// A plain SELECT sees the writes of transactions that have not committed.
    pub dirty_reads: bool,
    /// At read committed, a statement that has waited for a row goes on with the values in its snapshot.
    pub skip_recheck: bool,
    /// SELECT … FOR UPDATE takes no lock.
    pub ignore_for_update: bool,
}

const MAX_TABLES: usize = 8;

/// A statement's reply, with the rows that it accessed.
type Answer = (Reply, Vec<RowAccess>);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
enum Session {
    #[default]
    Idle,
    /// After BEGIN.
    InTransaction(TransactionId),
    /// The transaction has been aborted, and the client has yet to end it.
    Failed,
}

/// A statement that waits for another transaction to end.
#[derive(Clone, Debug, Serialize)]
struct Waiter {
    connection: ConnectionId,
    #[serde(skip)]
    execution: Execution,
    holder: TransactionId,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Database {
    /// The level of a transaction that chooses none.
    pub default_level: IsolationLevel,
    storage: Storage,
    sessions: Vec<Session>,
    /// In the order in which they began to wait.
    waiters: Vec<Waiter>,
}

impl Database {
    pub fn new(default_level: IsolationLevel) -> Self {
        Self { default_level, ..Self::default() }
    }

    pub fn set_potholes(&mut self, potholes: Potholes) {
        self.storage.potholes = potholes;
    }

    /// The tables, with every version of their rows.
    pub fn tables(&self) -> &[Table] {
        &self.storage.tables
    }

    pub fn transaction(&self, id: TransactionId) -> &Transaction {
        self.storage.transaction(id)
    }

    pub fn open_transaction(&self, connection: ConnectionId) -> Option<TransactionId> {
        self.latest_transaction(connection).filter(|id| self.storage.is_active(*id))
    }

    /// The latest transaction of `connection`, which may have ended.
    pub fn latest_transaction(&self, connection: ConnectionId) -> Option<TransactionId> {
        self.storage
            .transactions()
            .rfind(|(_, transaction)| transaction.connection == connection)
            .map(|(id, _)| id)
    }

    pub fn has_open_transaction(&self) -> bool {
        self.storage.transactions().any(|(id, _)| self.storage.is_active(id))
    }

    /// Whether `version` is in the latest snapshot of `reader`.
    pub fn is_visible(&self, reader: TransactionId, version: &Version) -> bool {
        self.storage.is_visible(reader, version)
    }

    /// Whether `version` is the newest committed one of a row that has not been deleted.
    pub fn is_current(&self, version: &Version) -> bool {
        let has_committed = |id| self.storage.commit_time(id).is_some();
        has_committed(version.creator) && !version.deleter.is_some_and(has_committed)
    }

    /// The index of the table and the number of the row at which `connection` is waiting.
    pub fn awaited_row(&self, connection: ConnectionId) -> Option<(u32, u32)> {
        let waiter = self.waiters.iter().find(|waiter| waiter.connection == connection)?;
        waiter.execution.current_row(&self.storage)
    }

    /// The transaction that is blocking `connection`, if any.
    pub fn blocker(&self, connection: ConnectionId) -> Option<TransactionId> {
        self.waiters.iter().find(|waiter| waiter.connection == connection).map(|waiter| waiter.holder)
    }

    pub fn blocking_connection(&self, connection: ConnectionId) -> Option<ConnectionId> {
        self.blocker(connection).map(|holder| self.transaction(holder).connection)
    }

    /// Runs a statement. Returns its completion unless it has to wait, followed by those of the statements that it has unblocked.
    ///
    /// # Panics
    /// If the previous statement of `connection` is still waiting.
    pub fn execute(&mut self, connection: ConnectionId, statement: &Statement) -> Vec<Completion> {
        assert!(self.blocker(connection).is_none(), "connection {connection} is still waiting");
        self.sessions.resize(self.sessions.len().max(usize::from(connection) + 1), Session::Idle);

        let result = self.start(connection, statement).transpose();
        let mut completions = Vec::from_iter(result.map(|result| self.complete(connection, result)));
        self.resume_waiters(&mut completions);
        completions
    }

    /// Closes `connection`, which aborts its transaction. Returns the completions of the statements that this unblocks.
    pub fn disconnect(&mut self, connection: ConnectionId) -> Vec<Completion> {
        if let Some(index) = self.waiters.iter().position(|waiter| waiter.connection == connection) {
            self.storage.abort(self.waiters.remove(index).execution.transaction);
        }
        let mut completions = self.execute(connection, &Statement::Rollback);
        completions.split_off(1)
    }

    fn session(&mut self, connection: ConnectionId) -> &mut Session {
        &mut self.sessions[usize::from(connection)]
    }

    /// Returns `None` if the statement has to wait.
    fn start(&mut self, connection: ConnectionId, statement: &Statement) -> Result<Option<Answer>, SqlError> {
        let reply = match (*self.session(connection), statement) {
            (session, Statement::Commit | Statement::Rollback) => {
                *self.session(connection) = Session::Idle;
                self.end(session, *statement == Statement::Commit)?
            }
            (Session::Failed, _) => {
                let message =
                    "current transaction is aborted, commands ignored until end of transaction block";
                return Err(SqlState::InFailedTransaction.error(message));
            }
            (Session::Idle, Statement::Begin(level)) => {
                *self.session(connection) = Session::InTransaction(
                    self.storage.begin(connection, level.unwrap_or(self.default_level)),
                );
                Reply::Done
            }
            (
                Session::InTransaction(transaction),
                Statement::Begin(Some(level)) | Statement::SetTransaction(level),
            ) => self.storage.set_level(transaction, *level).map(|()| Reply::Done)?,
            // PostgreSQL only warns about these.
            (_, Statement::Begin(_) | Statement::SetTransaction(_)) => Reply::Done,
            (session, Statement::CreateTable(schema)) => self.create_table(session, schema)?,
            (session, Statement::Query(query)) => return self.start_query(connection, session, query),
        };
        Ok(Some((reply, Vec::new())))
    }

    fn end(&mut self, session: Session, commits: bool) -> Result<Reply, SqlError> {
        match session {
            Session::InTransaction(transaction) if commits => {
                self.storage.commit(transaction).map(|()| Reply::Committed)
            }
            Session::InTransaction(transaction) => {
                self.storage.abort(transaction);
                Ok(Reply::RolledBack)
            }
            Session::Idle if commits => Ok(Reply::Committed),
            Session::Idle | Session::Failed => Ok(Reply::RolledBack),
        }
    }

    fn create_table(&mut self, session: Session, schema: &Arc<Schema>) -> Result<Reply, SqlError> {
        if session != Session::Idle {
            return Err(SqlState::FeatureNotSupported
                .error("CREATE TABLE is not supported inside a transaction. Run it before BEGIN"));
        }
        if self.storage.find_table(&schema.name).is_ok() {
            return Err(SqlState::DuplicateTable.error(format!("table “{}” already exists", schema.name)));
        }
        if self.storage.tables.len() == MAX_TABLES {
            return Err(
                SqlState::ProgramLimitExceeded.error(format!("there can be at most {MAX_TABLES} tables"))
            );
        }
        self.storage.tables.push(Table { schema: schema.clone(), versions: Vec::new() });
        Ok(Reply::Done)
    }

    fn start_query(
        &mut self,
        connection: ConnectionId,
        session: Session,
        query: &Arc<Query>,
    ) -> Result<Option<Answer>, SqlError> {
        let transaction = match session {
            Session::InTransaction(transaction) => transaction,
            _ => self.storage.begin(connection, self.default_level),
        };
        let execution = Execution::start(&mut self.storage, transaction, query);
        let execution = execution.inspect_err(|_| self.storage.abort(transaction))?;
        self.proceed(connection, execution)
    }

    /// Runs a query until it ends or has to wait. Outside a transaction block, it then commits by itself.
    fn proceed(
        &mut self,
        connection: ConnectionId,
        mut execution: Execution,
    ) -> Result<Option<Answer>, SqlError> {
        let transaction = execution.transaction;
        let result = match execution.proceed(&mut self.storage) {
            Ok(Progress::Blocked(holder)) if self.waits_for(holder, transaction) => {
                Err(SqlState::DeadlockDetected.error("deadlock detected"))
            }
            Ok(Progress::Blocked(holder)) => {
                self.waiters.push(Waiter { connection, execution, holder });
                Ok(None)
            }
            Ok(Progress::Done(answer)) if *self.session(connection) == Session::Idle => {
                self.storage.commit(transaction).map(|()| Some(answer))
            }
            Ok(Progress::Done(answer)) => Ok(Some(answer)),
            Err(error) => Err(error),
        };
        result.inspect_err(|_| self.storage.abort(transaction))
    }

    /// Whether `waiting` waits for `target`, directly or through others. No cycle is ever allowed to form, so the search ends.
    fn waits_for(&self, waiting: TransactionId, target: TransactionId) -> bool {
        let next = |transaction: &TransactionId| {
            self.waiters
                .iter()
                .find(|waiter| waiter.execution.transaction == *transaction)
                .map(|waiter| waiter.holder)
        };
        std::iter::successors(Some(waiting), next).any(|transaction| transaction == target)
    }

    /// An error aborts the whole transaction, which releases its locks before the client rolls back.
    fn complete(&mut self, connection: ConnectionId, result: Result<Answer, SqlError>) -> Completion {
        if let (Err(_), Session::InTransaction(transaction)) = (&result, *self.session(connection)) {
            self.storage.abort(transaction);
            *self.session(connection) = Session::Failed;
        }
        match result {
            Ok((reply, accesses)) => Completion { connection, result: Ok(reply), accesses },
            Err(error) => Completion { connection, result: Err(error), accesses: Vec::new() },
        }
    }

    fn resume_waiters(&mut self, completions: &mut Vec<Completion>) {
        while let Some(index) = self.waiters.iter().position(|waiter| !self.storage.is_active(waiter.holder))
        {
            let Waiter { connection, execution, .. } = self.waiters.remove(index);
            if let Some(result) = self.proceed(connection, execution).transpose() {
                completions.push(self.complete(connection, result));
            }
        }
    }
}
