//! The output and errors that all commands share. The crate has no stable API.

// A comment on a self-explanatory item would only repeat its name.

pub mod atomic_write;
mod error;
pub mod program_folder;
mod table;
mod terminal;
mod text;

pub use {error::CliError, table::Table, terminal::Console, text::*};
