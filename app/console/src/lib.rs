//! The output and errors that all commands share. The crate has no stable API.

// A comment on a self-explanatory item would only repeat its name.
#![allow(missing_docs, clippy::missing_errors_doc)]

#[doc(hidden)]
pub mod atomic_write;
mod error;
#[doc(hidden)]
pub mod program_folder;
mod table;
mod terminal;
mod text;

#[doc(hidden)]
pub use {error::CliError, table::Table, terminal::Console, text::*};
