//! The arguments of `potholes every-order`.

use std::path::PathBuf;

use clap::Args;

use crate::{RunSelectionArgs, parse_byte_size};

pub(crate) const NOTES: &str = "\
The check starts after the run's last command, or at the very start if there is none. It covers
safety guarantees only. Ctrl-C stops it and prints what it has found.

The exit code is 0 if no order fails, 1 if one does, 2 if the run cannot be checked, and 3 if the
check is unfinished.

Examples:
  potholes every-order ricart-agrawala --set no_tie_break=on
  potholes every-order abd --scope \"write c1 1 7; read c2 1\" --outcomes
  potholes every-order yours -w lin-kv --code store.py --crashes 1";

#[derive(Debug, Clone, Args)]
pub struct EveryOrderArgs {
    #[command(flatten)]
    pub what: RunSelectionArgs,
    /// The requests and the limits on faults, as in "write c1 1 7; read c2 1; crashes=1". The next five options each
    /// replace one part of it [default: depends on the lab]
    #[arg(long, value_name = "TEXT")]
    pub scope: Option<String>,
    /// A request, such as "read c2 1". Each client sends its requests in order. Can be repeated.
    #[arg(long = "request", value_name = "COMMAND")]
    pub requests: Vec<String>,
    /// How many timers may fire in one run.
    #[arg(long, value_name = "N|any", allow_hyphen_values = true)]
    pub timeouts: Option<String>,
    /// How many messages may be lost in one run.
    #[arg(long, value_name = "N|any", allow_hyphen_values = true)]
    pub losses: Option<String>,
    /// How many messages may be duplicated in one run.
    #[arg(long, value_name = "N|any", allow_hyphen_values = true)]
    pub duplicates: Option<String>,
    /// How many crashes one run may have.
    #[arg(long, value_name = "N|any", allow_hyphen_values = true)]
    pub crashes: Option<String>,
    /// Go on past failures, list every outcome, and say which first moves can lead to a failure.
    #[arg(long)]
    pub outcomes: bool,
    /// Memory limit for the states. A check that needs more is unfinished [default: 268MB]
    #[arg(long, value_name = "SIZE", value_parser = parse_byte_size)]
    pub memory: Option<u64>,
    /// Save the shortest failing run to this file for `potholes replay`.
    #[arg(long, value_name = "FILE")]
    pub save: Option<PathBuf>,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}
