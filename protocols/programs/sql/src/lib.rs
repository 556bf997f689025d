//! Transaction isolation in one database, as PostgreSQL implements it (its manual, chapter 13; Ports and Grittner, VLDB 2012).
//!
//! [`syntax`] parses a small part of SQL, and the [`engine`] runs it one statement at a time on several connections. A [`script`]
//! defines a [`workload`], with a [`program`] for each connection. [`interleavings`] tries every order in which the programs can
//! send their statements, and the [`checker`] names the anomalies in the responses.
//!
//! The `isolation` lab's rule card lists the differences from PostgreSQL.

pub mod checker;
pub mod engine;
mod error;
pub mod interleavings;
pub mod observation;
pub mod program;
pub mod script;
pub mod syntax;
mod value;
pub mod workload;

pub use error::{SqlError, SqlState};
pub use value::{Row, Type, Value};
