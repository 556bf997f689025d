//! The arguments of `potholes hint`.

use crate::RunSelectionArgs;
use clap::Args;

pub(crate) const EXAMPLE: &str = "\
If the run does not fail, it first searches for one that does, as `potholes break` would.

Example:
  potholes hint yours -w g-counter --code counter.py --stage lines";

#[derive(Debug, Clone, Args)]
pub struct HintArgs {
    #[command(flatten)]
    pub what: RunSelectionArgs,
    /// How much to reveal: a question about the first thing that goes wrong, also the function, or also up to three lines.
    #[arg(long, default_value = "question", value_parser = ["question", "function", "lines"])]
    pub stage: String,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}
