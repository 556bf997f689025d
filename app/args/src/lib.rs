//! The commands and their options. The doc comments here are the text of `--help`.
//!
//! This is a separate crate because the parser that clap generates is large and runs only once. It needs no optimising.

pub mod adapt;
pub mod class;
pub mod every_order;
pub mod handout;
pub mod hint;
pub mod inspect;
pub mod interleavings;
mod node;
pub mod project;
mod version;

use std::path::PathBuf;

use clap::builder::ArgPredicate;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Args, Parser, Subcommand};

pub use class::GradeArgs;
pub use node::{NodeArgs, restore_double_hyphens};

/// Learn distributed systems by breaking them. Run without a command to open the desktop app.
#[derive(Debug, Parser)]
#[command(name = "potholes", version = version::VERSION_TEXT.as_str(), long_about = None, args_conflicts_with_subcommands = true,
    max_term_width = 100, after_help = EXIT_CODES_HELP)]
pub struct Cli {
    /// The file or link to open in the desktop app. It can be a saved run, a history recorded from any cluster, a
    /// lesson or a folder of lessons. A lesson is reloaded whenever you save it. You can also give the ID of a lab or a
    /// lesson.
    #[arg(value_name = "FILE|LINK")]
    pub file: Option<String>,
    /// Same as the FILE|LINK argument.
    #[arg(long, value_name = "FILE|LINK", conflicts_with = "file")]
    pub open: Option<String>,
    #[command(flatten)]
    pub program: ProgramOptions,
    /// Print potholes.py, the module that runs a Python node under CPython, or write it into FOLDER.
    #[arg(long, value_name = "FOLDER", exclusive = true)]
    pub python_module: Option<Option<PathBuf>>,
    #[command(subcommand)]
    pub command: Option<CliCommand>,
}

const EXIT_CODES_HELP: &str = "\
Exit codes:
  0  No guarantee was violated
  1  A violation was found
  2  The arguments or the input were invalid
  3  No violation was found, but the result is undecided";

/// The help text that summarises the simulator commands, such as `crash n1`, that `--at`, scripts and run files accept.
const FAULT_COMMANDS_HELP: &str = "\
TIME is a simulated time such as 1.5s, 200ms or 3m. If several events happen at
the same instant, 1.5s+2 selects the point after the first two events at 1.5s.

COMMAND takes one of these forms (n1 is a node, and c1 is a client):
  partition n1 n2 | n3 [for 3s]                   partition n1->n3 [for 3s]
  reconnect                 heal [n1 n2]          fire n2 election
  crash n1 [keep 2] [torn]  restart n1            set SETTING=VALUE
  pause n1 [for 1s]         resume n1             slow n1 10x [for 2s]
  clock n1 step +200ms      clock n1 drift 50ppm [for 2s]
  disk n1 fail              disk n1 full          disk n1 slow 10x [for 2s]
  disk n1 wipe              disk n1 corrupt       disk n1 ok
  link n1->n2 loss 10%      link all delay 50ms   link all ok
  hold n1->n2               hold all              release
  drop n1->n3 append #2     drop next 3 n1->n3    delay n1->n3 by 50ms
  deliver n1->n3            duplicate n1->n3      reseed 17
  byzantine n1 off          byzantine n1 BEHAVIOUR [to c2]
  site east n1 n2 c1        site west n3 c2       apart east west 30ms
  moves on [syncs]          moves sync n1         moves off

`reconnect` ends partitions, and `heal` ends all faults. `fire` makes a timer
expire immediately. In a crash, `keep 2` preserves two unsynced writes, and
`torn` leaves the next one partly written. `hold` queues messages until you
`deliver` or `release` them, and #2 selects the second oldest message in flight.
`reseed` changes all later random choices. `site` names a group of nodes and
clients, and `apart` sets the one-way latency between two sites.

After `moves on`, nothing happens by itself until `moves off`. Each command is
then a move and needs no TIME: `deliver` lets one message arrive, and `fire`
waits for one timer (`fire c1 retry #2` for the second of its kind). With
`syncs`, a disk sync also waits, for `moves sync`.

Each lab adds commands of its own, such as `put c1 list=milk`. Run
`potholes lab LAB` to list them.

You can select a node by its role (`crash @leader`, `crash @leader in east`,
`crash @g1.leader`), or all the nodes at a site by the site's name
(`partition east | west`).

Names from earlier versions still work. `potholes former-names` lists them.";

/// The help text that lists the history formats, data models and guarantees that `potholes check` supports.
const HISTORY_FORMATS_HELP: &str = "\
Formats:
  edn, json          Jepsen histories in EDN or JSON
  lines              JSON Lines, as written by `potholes run --history`
  etcd               Jepsen's plain-text logs (history.txt or jepsen.log), as in its etcd tests
  porcupine          Key-value histories in the format of the Porcupine checker's test data
  operations         Go porcupine.Operation values, encoded as JSON
  awdit, plume       Transaction histories for the AWDIT and Plume checkers
  dbcop, dbcop-text, bincode
                     Transaction histories for the dbcop checker, in JSON, text or binary form

PolySI's text histories use the plume format, and its binary histories use bincode.

Models:
  register, cas-register, kv, mv-register (with siblings), multi-register, counter,
  set (also for Maelstrom's broadcast workload), unique-ids, queue, unordered-queue, log,
  kafka (logs with consumers), mutex, lock (with fencing tokens), bank, list-append, rw-register

Guarantees:
  Single objects     linearizable, sequential, causal, pram, read-your-writes, monotonic-reads,
                     monotonic-writes, writes-follow-reads, convergent, bounded-staleness, regular,
                     no-lost-write
  Transactions       read-uncommitted, read-committed, read-atomic, causal, snapshot-isolation,
                     repeatable-read, serializable, strong-session-snapshot-isolation,
                     strong-session-serializable, strict-serializable
  Bank accounts      conservation, no-negative-balance
  Sets               no-lost-or-stale
  Counters           interval-counter, convergent (checks only the final reads)
  Kafka logs         no-lost-write, no-poll-skip, no-G1a and so on, named after Jepsen's anomalies

Two more guarantees for single objects, weak-causal and causal-convergence, are checked only if you
select them with --guarantee.

To record a history from your own program, use `potholes node --history FILE`. With --virtual-time,
the same seed records the same history.";

/// The help text that summarises the Maelstrom protocol, which programs run by `potholes node` must speak.
const NODE_PROTOCOL_HELP: &str = "\
A node reads JSON messages from standard input and writes them to standard output, one per line:
  {\"src\":\"c0\",\"dest\":\"n0\",\"body\":{\"type\":\"echo\",\"msg_id\":3,\"echo\":\"hello\"}}
  {\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"echo_ok\",\"in_reply_to\":3,\"echo\":\"hello\"}}

The first message is init, which contains node_id and node_ids. The node must reply with init_ok.
Use standard error for logging. Nodes can send read, write and cas requests to the built-in
key-value stores lin-kv, seq-kv and lww-kv, and ts requests to the timestamp oracle lin-tso.

If a program exits, hangs, floods the network or writes invalid output, the report names the node
and quotes the relevant line.

The exit code is 0 if the run passed, 1 if it failed, 2 for an invalid command, and 3 if the run was
undecided. Maelstrom exits with 2 for an undecided run.

Example:
  potholes node -w broadcast --bin ./broadcast.py --node-count 5 --time-limit 20 --nemesis partition";

#[derive(Debug, Subcommand)]
pub enum CliCommand {
    /// List the labs.
    Labs {
        /// Print the result as JSON.
        #[arg(long)]
        json: bool,
    },
    /// Describe a lab's settings, potholes (planted bugs), guarantees, commands and measures.
    Lab {
        /// The lab's ID, as listed by `potholes labs`.
        id: String,
        /// Print the result as JSON.
        #[arg(long)]
        json: bool,
    },
    /// List the names that earlier versions used, each with its replacement.
    FormerNames {
        /// List only the names of the lab with this ID, and those that all labs have.
        lab: Option<String>,
        /// Print the result as JSON.
        #[arg(long)]
        json: bool,
    },
    /// Run a lab and report which guarantees hold.
    #[command(after_help = FAULT_COMMANDS_HELP)]
    Run {
        #[command(flatten)]
        what: RunSelectionArgs,
        #[command(flatten)]
        to: RunOutputOptions,
    },
    /// Run a lab with many seeds and report any violations.
    ///
    /// Ctrl-C stops early and prints the results so far.
    #[command(after_help = FAULT_COMMANDS_HELP)]
    Sweep(SweepArgs),
    /// Search for a run that violates a guarantee, then shrink it to a minimal example.
    ///
    /// Ctrl-C stops the search and prints the smallest failing run so far. If none has been found, the exit code is 3.
    #[command(after_help = FAULT_COMMANDS_HELP)]
    Break(ViolationSearchArgs),
    /// Replay a run from a file or link and report which guarantees hold.
    #[command(
        after_help = "With --watch or --state-at, the values take the place of the text report, or are added to the JSON report.\n\
                      To replay one node of your own program under a debugger, use `potholes debug --exec`."
    )]
    Replay {
        /// The saved run or link to replay. If you pass a lesson or an assignment, its starting scenario is replayed.
        #[arg(value_name = "FILE|LINK")]
        from: String,
        #[command(flatten)]
        to: RunOutputOptions,
        #[command(flatten)]
        questions: inspect::InspectOptions,
    },
    /// Replay one node's inputs from a run of your own program, for a debugger.
    ///
    /// Without --exec, the inputs are printed, one per line.
    Debug(DebugArgs),
    /// Reproduce one of a lab's figures, such as a chart from a paper, and compare it with reference values.
    ///
    /// Ctrl-C stops early, prints the results so far and exits with code 3.
    Figure(FigureArgs),
    /// Check the consistency of histories recorded from any cluster, and show a proof of each violation.
    #[command(after_help = HISTORY_FORMATS_HELP)]
    Check(CheckArgs),
    /// Test your own program by running several copies of it as a cluster. The test runs in real time,
    /// unless you add --virtual-time.
    ///
    /// The program must speak Maelstrom's protocol, and the options match those of `maelstrom test`.
    #[command(after_help = NODE_PROTOCOL_HELP)]
    Node(Box<NodeArgs>),
    /// Create, check and share lessons.
    Lesson {
        #[command(subcommand)]
        order: LessonCommand,
    },
    /// Save a screenshot of the window at the end of a run.
    ///
    /// This needs no display, and the output is reproducible.
    #[command(after_help = FAULT_COMMANDS_HELP)]
    Picture(ScreenshotArgs),
    /// Grade students' submissions for an assignment, and print one line per submission.
    ///
    /// The exit code is 1 if any submission does not pass, 2 if any cannot be read, or 3 if grading one reaches a limit.
    /// With --roster, it is 3 if anything needs your review, and otherwise 0.
    Grade(Box<GradeArgs>),
    /// Serve the web app on the local network and show its URL as a QR code.
    ///
    /// No internet connection is needed.
    Serve(ServeArgs),
    /// Print a shell completion script.
    Completions {
        /// The shell to generate completions for.
        shell: clap_complete::Shell,
    },
    /// Write the manual pages (potholes.1 and one page per command) to a folder.
    Manual {
        /// The output folder, which is created if necessary.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
    },
    /// Write a folder in which to work on a stage of the project, or on another assignment.
    #[command(after_help = project::INIT_EXAMPLE)]
    Init(project::InitArgs),
    /// Run an assignment's tests on the program in a folder that `potholes init` wrote.
    #[command(after_help = project::TEST_EXAMPLE, args_override_self = true)]
    Test(project::TestArgs),
    /// Help to find the faulty line of your own Python or Rhai program, without showing the repair.
    #[command(after_help = hint::EXAMPLE)]
    Hint(hint::HintArgs),
    /// Check every order of messages, timers and faults for a few requests to a Python program.
    #[command(after_help = every_order::NOTES)]
    EveryOrder(every_order::EveryOrderArgs),
    /// Try every interleaving of an SQL script's transactions, at each of PostgreSQL's isolation levels.
    #[command(after_help = interleavings::NOTES)]
    Interleavings(interleavings::InterleavingsArgs),
    /// Build a node from the Raft that you wrote for MIT 6.5840 or 6.824 (2020 to 2026).
    ///
    /// The node shows your Raft's state and checks the paper's rules. Your files are not changed. This needs Go 1.22 or later,
    /// and runs your code once to find its variables.
    #[command(after_help = adapt::NODE_OPTIONS_HELP)]
    Adapt(adapt::AdaptArgs),
    /// Write the core course's twelve weekly assignments, with their solutions, for a lecturer.
    Assignments {
        /// The folder to write them to. Existing files are kept.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
    },
    /// Print one student's variant of an assignment, with its solution.
    Variant {
        /// Your assignment file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The ID that the student enters.
        #[arg(value_name = "ID")]
        student: String,
    },
    /// Write the students' copy of an assignment, without its key, solution, hidden tests and comments.
    #[command(after_help = handout::HANDOUT_EXAMPLE)]
    Handout(handout::HandoutArgs),
    /// Add a teacher's key to an assignment, so that only your file can print or mark its answers.
    #[command(after_help = handout::ADD_KEY_NOTE)]
    AddKey(handout::AddKeyArgs),
}

#[derive(Debug, Subcommand)]
pub enum LessonCommand {
    /// Check lessons and assignments by replaying their recorded solutions.
    Check {
        /// The lessons or assignments to check, given as files, folders or names of built-in lessons [default: all
        /// built-in lessons]
        #[arg(value_name = "NAME|FILE|FOLDER")]
        names: Vec<String>,
        /// Print one JSON document per line.
        #[arg(long)]
        json: bool,
    },
    /// Draft a lesson from a run, with one step for each action that you took.
    New {
        /// The saved run, or a link to the run.
        #[arg(value_name = "FILE|LINK")]
        from: String,
        /// Write the lesson to this file instead of standard output.
        #[arg(short, long, value_name = "FILE.md")]
        output: Option<PathBuf>,
    },
    /// Print a link that contains a whole lesson or assignment.
    Link {
        /// The lesson or assignment file. For a folder, each line has a file's name and its link.
        #[arg(value_name = "FILE.md|FOLDER")]
        file: PathBuf,
        /// The URL of the Potholes web app that should open the link.
        #[arg(long, value_name = "https://…/")]
        page: Option<String>,
        /// Link to a presentation of the lesson, which pauses after each step and shows the step's title.
        #[arg(long)]
        present: bool,
        /// Like --present, but for embedding in an article or a slide.
        #[arg(long, conflicts_with = "present")]
        embed: bool,
    },
}

/// Serving the page.
#[derive(Debug, Args)]
pub struct ServeArgs {
    /// The folder that contains the web app [default: the installed copy, or the output of `cargo web build`]
    #[arg(long, value_name = "FOLDER")]
    pub folder: Option<PathBuf>,
    /// The port to listen on.
    #[arg(long, default_value_t = 8080)]
    pub port: u16,
    /// What visitors see when they open the server's URL: a saved run, a link, a lesson, an assignment or a folder of
    /// lessons.
    #[arg(long, value_name = "FILE|LINK")]
    pub open: Option<String>,
    /// Accept submissions and save them in this folder for `potholes grade`. The limits are 128 kB per submission, 200
    /// submissions per minute and 2000 in total.
    #[arg(long, value_name = "FOLDER")]
    pub collect: Option<PathBuf>,
    /// Listen only on this IPv4 address [default: all addresses]
    #[arg(long, value_name = "ADDRESS")]
    pub host: Option<std::net::Ipv4Addr>,
}

/// A run, in words.
#[derive(Debug, Clone, Default, Args)]
pub struct RunSelectionArgs {
    /// The ID of the lab to run (see `potholes labs`). To start from an existing run instead, pass a link, a saved run,
    /// an assignment or a lesson. With --bin, the default is the `yours` lab.
    #[arg(
        value_name = "LAB|FILE|LINK",
        required = false,
        required_unless_present = "bin",
        default_value_if("bin", ArgPredicate::IsPresent, "yours")
    )]
    pub lab: String,
    #[command(flatten)]
    pub how: SimulationOptions,
}

#[derive(Debug, Clone, Default, PartialEq, Args)]
pub struct SimulationOptions {
    /// Random seed, below 2^53 [default: 1]
    #[arg(long, value_name = "N", allow_hyphen_values = true)]
    pub seed: Option<u64>,
    /// Length of the run in simulated time, such as 200ms or 3m [default: 30s]
    #[arg(long = "for", value_name = "TIME", allow_hyphen_values = true)]
    pub length: Option<String>,
    /// Change a setting or enable a pothole (a planted bug), as in nodes=3 or ack_before_fsync=on. Can be repeated.
    #[arg(long, value_name = "SETTING=VALUE")]
    pub set: Vec<String>,
    /// A Python or Rhai program for the nodes to run: its main file or its folder. This applies to the `yours` lab and to the textbook algorithms.
    /// For the `isolation` lab, give an SQL script.
    #[arg(long, value_name = "FILE", conflicts_with = "bin")]
    pub code: Option<PathBuf>,
    #[command(flatten)]
    pub program: ProgramOptions,
    /// The workload of the `yours` lab, such as broadcast or lin-kv. It is short for --set workload=NAME.
    #[arg(short, long, value_name = "NAME")]
    pub workload: Option<String>,
    /// Schedule a fault or another command, as in "1.5s partition n1 | n2 n3". Can be repeated.
    #[arg(long, value_name = "TIME COMMAND")]
    pub at: Vec<String>,
    /// Read scheduled commands from a file, one TIME COMMAND per line; lines that start with # are ignored. You can
    /// also pass a saved run, in which case the other options override its values.
    #[arg(long, value_name = "FILE")]
    pub script: Option<PathBuf>,
    /// Inject random faults of the kinds that the lab claims to tolerate. Each seed gives different faults [default:
    /// none]
    #[arg(long, value_name = "none|low|medium|high")]
    pub chaos: Option<String>,
}

/// The options that select an external program.
#[derive(Debug, Clone, Default, PartialEq, Args)]
pub struct ProgramOptions {
    /// A WASI module (.wasm) or an executable for the nodes of the `yours` lab to run, in virtual time. It must speak
    /// Maelstrom's protocol. A module runs in a sandbox on any system. An executable needs Linux on x86-64, and is not
    /// sandboxed.
    #[arg(long, value_name = "PROGRAM")]
    pub bin: Option<PathBuf>,
    /// An argument for the --bin program. Can be repeated.
    #[arg(long = "arg", value_name = "ARGUMENT", requires = "bin", allow_hyphen_values = true)]
    pub arguments: Vec<String>,
    /// Give the --bin program node IDs from n0, as Maelstrom's --node-count does. It then knows the last node as n0.
    #[arg(long, requires = "bin")]
    pub zero_based_ids: bool,
    /// The topology suggested to the --bin program in the broadcast workload: line, grid, tree, tree2, tree3, tree4 or
    /// total [default: grid]
    #[arg(long, value_name = "SHAPE", requires = "bin")]
    pub topology: Option<workload::Topology>,
}

#[derive(Debug, Clone, Args)]
pub struct DebugArgs {
    #[command(flatten)]
    pub what: RunSelectionArgs,
    /// The node whose inputs to replay, such as n2.
    #[arg(long, value_name = "NODE")]
    pub node: String,
    /// For a node that restarts, which start to replay from, counting from 1 [default: the last]
    #[arg(long, value_name = "N")]
    pub start: Option<usize>,
    /// Run this command as an ordinary process, and write the inputs to it at their original pace. It takes the rest of
    /// the command line. The exit code is 1 if the command fails.
    #[arg(long, value_name = "COMMAND", num_args = 1.., allow_hyphen_values = true)]
    pub exec: Vec<std::ffi::OsString>,
}

/// Where what was found goes.
#[derive(Debug, Clone, Default, Args)]
pub struct RunOutputOptions {
    /// Print the result as JSON. `potholes sweep` prints one JSON document per line.
    #[arg(long)]
    pub json: bool,
    /// Also report which of the lab's coverage goals (situations that testing should exercise) were reached.
    /// `potholes sweep` always reports this.
    #[arg(long)]
    pub coverage: bool,
    /// Save the run to this file for `potholes replay`. `potholes sweep` saves the first run that has a violation.
    #[arg(long, value_name = "FILE")]
    pub save: Option<PathBuf>,
    /// Save the history of client operations to this file for `potholes check`. A .edn file is written in Jepsen's
    /// EDN format, a .json file as a single JSON document, and any other file as JSON Lines.
    #[arg(long, value_name = "FILE")]
    pub history: Option<PathBuf>,
    /// Export the run in the format given by the file's extension: .svg or .png (space-time diagram), .shiviz,
    /// .perfetto.json, .mmd (Mermaid sequence diagram), .md (the story of its failure) or .log (what its program
    /// printed). Can be repeated.
    #[arg(long, value_name = "FILE")]
    pub export: Vec<PathBuf>,
    /// Export only this time range, such as 1s..2.5s. Either end can be omitted.
    #[arg(long, value_name = "FROM..TO", requires = "export")]
    pub window: Option<String>,
    /// Colour theme for exported images.
    #[arg(long, value_name = "dark|light", default_value = "light", value_parser = ["dark", "light"])]
    pub theme: String,
}

#[derive(Debug, Clone, Args)]
pub struct SweepArgs {
    #[command(flatten)]
    pub what: RunSelectionArgs,
    /// The range of seeds to run, from A up to but not including B.
    #[arg(long, value_name = "A..B")]
    pub seeds: String,
    /// Number of runs to execute in parallel [default: the number of CPU cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Split the seeds into N shards and run only shard I (numbered from 0), to spread a sweep over several machines.
    #[arg(long, value_name = "I/N")]
    pub shard: Option<String>,
    /// Vary more than the seed. This randomises any settings that you have not specified, adds faults that affect two
    /// nodes at once or a single client, and makes some runs last a simulated hour.
    #[arg(long)]
    pub vary: bool,
    /// Keep going after a violation is found, instead of stopping at the first failing seed.
    #[arg(long)]
    pub keep_going: bool,
    #[command(flatten)]
    pub to: RunOutputOptions,
}

#[derive(Debug, Clone, Args)]
pub struct ViolationSearchArgs {
    #[command(flatten)]
    pub what: RunSelectionArgs,
    /// The guarantee to violate, as listed by `potholes lab LAB`, or "any".
    #[arg(long, value_name = "GUARANTEE", default_value = "any")]
    pub guarantee: String,
    /// When to give up if nothing has failed: after a number of events such as "5M", which gives the same answer on any
    /// machine, or after a time such as "30s". "auto" is 60M events, 10M for a program in Python or Rhai, and 200k for --bin.
    #[arg(long, value_name = "LIMIT", default_value = "auto", allow_hyphen_values = true)]
    pub budget: String,
    /// Save the minimised run to this file for `potholes replay`.
    #[arg(long, value_name = "FILE")]
    pub save: Option<PathBuf>,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Clone, Args)]
pub struct FigureArgs {
    /// The lab's ID, as listed by `potholes labs`.
    #[arg(value_name = "LAB")]
    pub lab: String,
    /// The figure's ID. Omit it to list the lab's figures.
    #[arg(value_name = "ID")]
    pub id: Option<String>,
    /// Number of runs per curve or point [default: depends on the figure]
    #[arg(long, value_name = "N", requires = "id")]
    pub runs: Option<u64>,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
    /// Save the figure to this SVG or PNG file.
    #[arg(short, long, value_name = "FILE.svg|png", requires = "id")]
    pub output: Option<PathBuf>,
    /// Colour theme for the image.
    #[arg(long, value_name = "dark|light", default_value = "light")]
    pub theme: String,
}

#[derive(Debug, Clone, Args)]
pub struct CheckArgs {
    /// The history files. Use - for standard input.
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    /// The file format [default: detected from the contents]
    #[arg(long, value_name = "FORMAT")]
    pub format: Option<String>,
    /// The data type that the operations act on [default: inferred from the operations]
    #[arg(long, value_name = "MODEL")]
    pub model: Option<String>,
    /// A guarantee to check. Can be repeated [default: all that apply to the model]
    #[arg(long, value_name = "GUARANTEE")]
    pub guarantee: Vec<String>,
    /// The value of each object before the first operation: a number, a string or nil [default: nil]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    pub initial: Option<String>,
    /// Whether each value is a [key value] pair, as in Jepsen's independent tests [default: detected from the values]
    #[arg(long, value_name = "yes|no", num_args = 0..=1, default_missing_value = "yes", require_equals = true,
        value_parser = ["yes", "no"])]
    pub independent: Option<String>,
    /// How to interpret a read that returns nil. "absent" means that the object was empty, and "unknown" means that
    /// the result is unknown, as in the Knossos checker [default: absent]
    #[arg(long, value_name = "absent|unknown", value_parser = ["absent", "unknown"])]
    pub nil: Option<String>,
    /// Time limit per file. Guarantees that take longer to check are reported as "undecided" [default: 10s]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub budget: Option<String>,
    /// Memory limit for the checkers, excluding the history itself. Guarantees that need more are reported as "not
    /// decided" [default: 2GB]
    #[arg(long, value_name = "SIZE", value_parser = parse_byte_size)]
    pub memory: Option<u64>,
    /// Print one JSON document per file, each on its own line.
    #[arg(long)]
    pub json: bool,
}

/// Parses a size in bytes from the command line: `2GB`, `500 MB`, or a plain number of bytes.
fn parse_byte_size(text: &str) -> Result<u64, String> {
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let factor = match unit.trim().to_ascii_lowercase().as_str() {
        "" | "b" => 1,
        "kb" | "k" => 1_000,
        "mb" | "m" => 1_000_000,
        "gb" | "g" => 1_000_000_000,
        _ => 0,
    };
    let number = text[..text.len() - unit.len()].parse::<u64>().ok();
    let size = number.and_then(|number| number.checked_mul(factor)).filter(|size| *size > 0);
    size.ok_or_else(|| "expected a size such as 2GB or 500MB".to_owned())
}

#[derive(Debug, Clone, Args)]
pub struct ScreenshotArgs {
    /// The lab to show. If you give no lab and use neither --open nor --lesson, the start screen is shown.
    #[arg(value_name = "LAB")]
    pub lab: Option<String>,
    #[command(flatten)]
    pub how: SimulationOptions,
    /// Show this saved run, history file or link instead of a lab. Any display options in the link are applied.
    #[arg(long, value_name = "FILE|LINK", conflicts_with_all = ["lab", "lesson"])]
    pub open: Option<String>,
    /// Show a second run side by side, with the same seed and faults but a different setting or lab.
    #[arg(long, value_name = "SETTING=VALUE|LAB", conflicts_with = "lesson")]
    pub beside: Option<String>,
    /// Show this lesson (a name or a file) instead of a lab.
    #[arg(long, value_name = "NAME|FILE", conflicts_with = "lab")]
    pub lesson: Option<String>,
    /// The step of the lesson to show, counting from 1.
    #[arg(long, value_name = "N", requires = "lesson", default_value_t = 1)]
    pub step: usize,
    /// Show the lesson step in its completed state.
    #[arg(long, requires = "lesson")]
    pub done: bool,
    /// Select this node or client, such as n1.
    #[arg(long, value_name = "NODE")]
    pub select: Option<String>,
    /// The title of the view to open beside the cluster, such as Charts.
    #[arg(long, value_name = "TITLE")]
    pub strip: Option<String>,
    /// Hide the lab's title, the verdict, the planted bugs and the story, for quizzes and slides.
    #[arg(long)]
    pub no_captions: bool,
    /// The window's width and height in points.
    #[arg(long, value_name = "WxH", default_value = "1280x800")]
    pub size: String,
    /// Colour theme.
    #[arg(long, value_name = "dark|light", default_value = "dark")]
    pub theme: String,
    /// Pixels per point, from 1 to 4.
    #[arg(long, value_name = "N", default_value = "1")]
    pub scale: String,
    /// The PNG or SVG file to write.
    #[arg(short, long, value_name = "FILE.png|FILE.svg")]
    pub output: PathBuf,
    /// Save only the scene: the figures of a lesson step, or the message diagram of a failure's story.
    #[arg(long, conflicts_with_all = ["beside", "strip", "no_captions"])]
    pub scene: bool,
}

/// Returns advice if `error` is about an unknown option that Maelstrom's `maelstrom test` accepts. Returns `None` for any other
/// error, or if there is no advice for that option.
pub fn unsupported_option_hint(error: &clap::Error) -> Option<&'static str> {
    let option = error.get(ContextKind::InvalidArg).filter(|_| error.kind() == ErrorKind::UnknownArgument)?;
    let ContextValue::String(option) = option else { return None };
    node::unsupported_maelstrom_option_hint(option.split(['=', ' ']).next()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_that_help_names_is_one() {
        let listed = FAULT_COMMANDS_HELP.lines().filter_map(|line| line.strip_prefix("  "));
        let mut count = 0;
        for words in listed.flat_map(|line| line.split("  ")).map(str::trim).filter(|words| !words.is_empty())
        {
            let whole = words.replace(['[', ']'], "");
            let bare = words.split(" [").next().unwrap();
            for text in [&whole, bare] {
                assert!(
                    sim::command::parse_command(text).is_ok(),
                    "{text}: {:?}",
                    sim::command::parse_command(text)
                );
            }
            count += 1;
        }
        assert!(count > 25, "{count}");
        assert!(FAULT_COMMANDS_HELP.lines().all(|line| line.len() <= 80));
    }
}
