//! The options of `potholes interleavings`.

use clap::Args;
use std::path::PathBuf;

pub const NOTES: &str = "\
The script is safe at a level if its invariant is true after every interleaving. Without an invariant, every interleaving must be
serializable. The exit code is about one level: 0 if the script is safe there, 1 if it is not, and 3 if the check reached its limit.

Examples:
  potholes interleavings booking.sql
  potholes interleavings booking.sql --level serializable";

#[derive(Debug, Clone, Args)]
pub struct InterleavingsArgs {
    /// An SQL script, whose lines end with comments such as "-- T1".
    #[arg(value_name = "FILE")]
    pub script: PathBuf,
    /// The isolation level that decides the exit code.
    #[arg(long, default_value = LEVELS[0], value_parser = LEVELS)]
    pub level: String,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

/// From the weakest to the strongest.
pub const LEVELS: [&str; 3] = ["read-committed", "repeatable-read", "serializable"];
