//! What a client gets back for a statement.

use crate::{Row, SqlError};
use serde::Serialize;

/// A connection's number.
pub type ConnectionId = u8;

/// The end of a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    pub connection: ConnectionId,
    pub result: Result<Reply, SqlError>,
    /// The rows that a successful query matched or inserted. A client of PostgreSQL can learn as much from RETURNING and the
    /// system columns.
    pub accesses: Vec<RowAccess>,
}

/// What a successful statement returns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum Reply {
    Rows(Vec<Row>),
    /// The number of rows that were inserted, updated or deleted.
    Count(u32),
    Committed,
    /// This is also the reply to the COMMIT of a transaction that has failed.
    RolledBack,
    Done,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowAccess {
    /// The number of the row's first version.
    pub row: u32,
    /// `None` for an INSERT.
    pub read: Option<RowVersion>,
    /// `None` for a SELECT or a DELETE.
    pub written: Option<RowVersion>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowVersion {
    /// A table's versions are numbered in the order in which they were written.
    pub number: u32,
    pub values: Row,
}
