//! The options of `potholes replay` that look inside a run.

use clap::{ArgGroup, Args};

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Debugging", group = ArgGroup::new("inspection").args(["watch", "state_at"]).multiple(true))]
pub struct InspectOptions {
    /// List every change of an expression's value, such as self.commit_index. For a Python program it can be any Python
    /// expression, and otherwise it is a path, such as self.log[3].term or disk.term. Can be repeated.
    #[arg(long, value_name = "EXPRESSION")]
    #[allow(rustdoc::broken_intra_doc_links, reason = "this is the text of --help")]
    pub watch: Vec<String>,
    /// Print each node's state and disk at this simulated time, such as 0.5s.
    #[arg(long, value_name = "TIME")]
    pub state_at: Option<String>,
    /// Limit --watch and --state-at to one node or client, such as n2 [default: every node]
    #[arg(long, value_name = "ID", requires = "inspection")]
    pub node: Option<String>,
}

impl InspectOptions {
    pub fn has_question(&self) -> bool {
        !self.watch.is_empty() || self.state_at.is_some()
    }
}
