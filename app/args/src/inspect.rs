//! The options of `potholes replay` that look inside a run. [`CliCommand`](crate::CliCommand) is exhaustive, so they are read
//! from clap's matches instead.

use clap::{Arg, ArgGroup, ArgMatches, Args, Command, FromArgMatches};

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Debugging")]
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
    pub(crate) fn arguments() -> Vec<Arg> {
        Self::augment_args(Command::new("replay")).get_arguments().cloned().collect()
    }

    /// The options that ask a question.
    pub(crate) fn group() -> ArgGroup {
        ArgGroup::new("inspection").args(["watch", "state_at"]).multiple(true)
    }

    /// Reads the options from a whole command line. Returns `None` unless it is a `replay` that asks a question.
    pub fn read(matches: &ArgMatches) -> Option<Self> {
        let options = Self::from_arg_matches(matches.subcommand_matches("replay")?).ok()?;
        (!options.watch.is_empty() || options.state_at.is_some()).then_some(options)
    }
}
