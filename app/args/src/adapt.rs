//! The options of `potholes adapt`.

use std::path::PathBuf;

use clap::Args;

pub(crate) const NODE_OPTIONS_HELP: &str = "\
Node options:
  -field VARIABLE=FIELD   Correct a match, as in -field commit=log.committed or -field match=none
  -ignore RULE            Do not check a rule, such as match-index
  -snapshot-every N       Call Snapshot every N entries, or never if N is 0 [default: 10]
  -unreliable=false       Do not lose and delay RPCs as the course's network does

Example:
  potholes adapt ./6.5840 -- -snapshot-every 0";

#[derive(Debug, Args)]
pub struct AdaptArgs {
    /// The folder that holds your labs, or your Raft's own folder.
    #[arg(value_name = "CHECKOUT", default_value = ".")]
    pub checkout: PathBuf,
    /// The program to write. A name that ends in .wasm selects WASI [default: raft-node]
    #[arg(short, long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// Build a WASI module, whose name ends in .wasm. That is the default where native programs cannot run in virtual time.
    #[arg(long)]
    pub wasi: bool,
    /// Options to build into the node.
    #[arg(last = true, value_name = "NODE OPTION")]
    pub node_options: Vec<String>,
}
