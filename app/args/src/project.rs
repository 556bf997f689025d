//! The arguments of `potholes init` and `potholes test`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;

pub(crate) const INIT_EXAMPLE: &str = "\
It never overwrites a file. If that keeps one of your own files from being copied, it exits with 2.

Examples:
  potholes init exactly-once
  potholes init log --from 2-election";

pub(crate) const TEST_EXAMPLE: &str = "\
Each failing run is saved in the folder's .potholes, with a command that opens it in the debugger.
pytest's -s, -r, --capture, --color, --tb, --no-header and --disable-warnings are accepted, and have no effect.

Exit codes:
  0  Every test passed
  1  A test failed
  2  The arguments or the input were invalid, or Ctrl-C stopped the tests
  3  No test failed, but one was undecided
  5  No test was selected

Examples:
  potholes test failover
  potholes test -x -k \"not random\"
  potholes test --assignment homework.md submissions/ada";

#[derive(Debug, Clone, Args)]
pub struct InitArgs {
    /// A stage's ID or number, an assignment file, or a link to an assignment. A link from "Submit" also brings your
    /// program. Omit it to list the stages.
    #[arg(value_name = "STAGE|FILE|LINK")]
    pub assignment: Option<String>,
    /// The folder to write [default: the name of the stage or the file]
    #[arg(value_name = "FOLDER")]
    pub folder: Option<PathBuf>,
    /// Copy your own files from an earlier stage's folder. A starter file that one of them replaces is written to
    /// FOLDER/starter.
    #[arg(long, value_name = "FOLDER", requires = "assignment")]
    pub from: Option<PathBuf>,
    /// Your ID on the class roster, if the assignment differs between students.
    #[arg(long, value_name = "ID", requires = "assignment")]
    pub student: Option<String>,
    /// For lecturers: replace our working raft.py with stage 2's skeleton, so that the stage does not answer the earlier ones.
    #[arg(long, requires = "assignment")]
    pub no_answers: bool,
}

#[derive(Debug, Clone, Args)]
pub struct TestArgs {
    /// The tests to run, and the program's folder or main file [default: all tests, in the current folder]
    #[arg(value_name = "NAME|FOLDER")]
    pub targets: Vec<String>,
    /// Take the tests from this assignment [default: the folder's assignment.md]
    #[arg(long, value_name = "STAGE|FILE|LINK")]
    pub assignment: Option<String>,
    /// Test the assignment's own solution instead of a folder.
    #[arg(long, requires = "assignment")]
    pub solution: bool,
    /// Run only the tests whose names match. Combine parts of names with and, or, not and parentheses.
    #[arg(short = 'k', value_name = "EXPRESSION")]
    pub keywords: Option<String>,
    /// Run only the tests that failed last time, or all of them if none did.
    #[arg(long, visible_alias = "lf")]
    pub last_failed: bool,
    /// Run the tests that failed last time first, and then the others.
    #[arg(long, visible_alias = "ff")]
    pub failed_first: bool,
    /// Stop at the first failure.
    #[arg(short = 'x', long)]
    pub exitfirst: bool,
    /// Stop after this many failures.
    #[arg(long, value_name = "N", conflicts_with = "exitfirst")]
    pub maxfail: Option<NonZeroUsize>,
    /// Print only the failures and the summary.
    #[arg(short, long)]
    pub quiet: bool,
    /// Also print each test's points and the number of events that it simulated.
    #[arg(short, long, conflicts_with = "quiet")]
    pub verbose: bool,
    /// List the tests without running them. With -v, also describe what each one does.
    #[arg(long, visible_alias = "collect-only", alias = "co")]
    pub list: bool,
    /// Also write the results to this file as JUnit XML.
    #[arg(long, alias = "junitxml", value_name = "FILE", conflicts_with = "list")]
    pub junit_xml: Option<PathBuf>,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
    /// Number of tests to run in parallel [default: auto, the number of CPU cores]
    #[arg(short = 'n', long, value_name = "N", value_parser = parse_jobs)]
    pub jobs: Option<NonZeroUsize>,
    #[command(flatten)]
    pub ignored: IgnoredPytestOptions,
}

fn parse_jobs(text: &str) -> Result<NonZeroUsize, &'static str> {
    match text {
        "auto" => Ok(std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN)),
        _ => text.parse().map_err(|_| "give a positive number, or auto"),
    }
}

/// pytest's options for the look of its report. People type them out of habit, and they cannot change a result.
#[derive(Debug, Clone, Args)]
pub struct IgnoredPytestOptions {
    #[arg(short = 's', hide = true)]
    pub no_capture: bool,
    #[arg(long, hide = true)]
    pub no_header: bool,
    #[arg(long, hide = true)]
    pub disable_warnings: bool,
    #[arg(long, hide = true)]
    pub capture: Option<String>,
    #[arg(long, hide = true)]
    pub color: Option<String>,
    #[arg(short = 'r', hide = true)]
    pub report_chars: Option<String>,
    #[arg(long, hide = true)]
    pub tb: Option<String>,
}
