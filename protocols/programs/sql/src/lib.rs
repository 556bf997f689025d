//! Transaction isolation in one database, as PostgreSQL implements it (its manual, chapter 13; Ports and Grittner, VLDB 2012).
//!
//! [`syntax`] parses a small part of SQL, and the [`engine`] runs it one statement at a time on several connections. A [`script`]
//! says which connection sends each statement, and [`interleavings`] tries every order in which they can do so. The
//! [`checker`] names the anomaly in what the clients saw.
//!
//! # How it differs from PostgreSQL
//!
//! - Every query scans its whole table. At serializable, a read therefore conflicts with any concurrent write to that table.
//!   With an index, PostgreSQL locks less, and aborts fewer transactions.
//! - A deadlock is detected at once, and aborts the statement that closes the cycle. PostgreSQL waits for `deadlock_timeout` first.
//! - Statements that wait for the same transaction resume in the order in which they began to wait. In PostgreSQL, they race.
//! - `CREATE TABLE` cannot be part of a transaction.
//! - Arithmetic has 64 bits, and an `int` is checked against its range only when it is stored. Texts are compared by their bytes,
//!   and are never converted to numbers.

pub mod checker;
pub mod engine;
mod error;
pub mod interleavings;
pub mod observation;
pub mod script;
pub mod syntax;
mod value;

pub use error::{SqlError, SqlState};
pub use value::{Row, Type, Value};
