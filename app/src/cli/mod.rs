//! The command line, which scripts, classrooms and CI rely on. Results go to standard output, as text or with `--json`, and
//! progress and errors go to standard error. The exit code is 0 if all guarantees held, 1 for a violation, 2 for an invalid
//! request, and 3 if there was no violation but a check was undecided.
//!
//! [`run_with_environment`] runs the command line as a function. Apart from files, it uses the machine only through [`CliEnvironment`].

mod address;
mod desktop;
pub(crate) mod entry;
mod manual;
mod overwrite;
pub(crate) mod programs;
pub(crate) mod runs;
pub(crate) mod teaching;
#[cfg(windows)]
mod win32;
mod wording;

pub use desktop::LaunchTarget;

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use clap::{CommandFactory, Parser};

use args::{Cli, CliCommand};
use console::{CliError, Console};

/// Exit code: every guarantee held.
pub const EXIT_OK: u8 = 0;
/// Exit code: a violation was found.
pub const EXIT_VIOLATION: u8 = 1;
/// The exit code for an error, such as invalid arguments or a file that cannot be read.
pub const EXIT_INVALID_REQUEST: u8 = 2;
/// Exit code: there was no violation, but a check was undecided.
pub const EXIT_INCONCLUSIVE: u8 = 3;

/// The command line's access to the machine, apart from files. Tests supply their own.
pub struct CliEnvironment<'a> {
    /// Standard output.
    pub out: &'a mut dyn Write,
    /// Standard error.
    pub err: &'a mut dyn Write,
    /// Whether standard error is a terminal, in which case progress is shown.
    pub watched: bool,
    /// Opens the window, optionally on a run, a history or a lesson.
    pub window: &'a dyn Fn(Option<LaunchTarget>) -> Result<(), String>,
    /// Starts handling Ctrl-C and returns the flag that Ctrl-C sets. Only commands that can stop early call it.
    pub interrupted: &'a dyn Fn() -> Arc<AtomicBool>,
}

/// Runs the command given by the process's arguments.
pub fn main() -> ExitCode {
    cfg_select! {
        windows => { win32::with_large_stack(run_process) }
        _ => { run_process() }
    }
}

fn run_process() -> ExitCode {
    if std::env::args_os().skip(1).eq([teaching::worker::WORKER_MODE_FLAG]) {
        return teaching::worker::worker_main();
    }
    if let Some(exit_code) = programs::external::real_time::host_module_if_requested() {
        return exit_code;
    }
    teaching::worker::enable_worker_subprocesses();
    let (mut out, mut err) = (io::stdout(), io::stderr());
    let watched = err.is_terminal();
    #[cfg(windows)]
    let watched = win32::enable_escape_codes() && watched;
    let mut environment = CliEnvironment {
        out: &mut out,
        err: &mut err,
        watched,
        window: &desktop::open_native_window,
        interrupted: &interrupt_flag,
    };
    let mut run = || run_with_environment(std::env::args_os(), &mut environment);
    let refuses_former_names =
        std::env::var_os("POTHOLES_FORMER_NAMES").is_some_and(|value| value == "refuse");
    ExitCode::from(if refuses_former_names { sim::names::refusing_former_names(run) } else { run() })
}

/// Runs a `potholes` command line in `environment` and returns its exit code. The first of `args` is the program's name.
///
/// Unlike [`main`], this has no executable to start child processes from. `grade` and `serve` therefore simulate the runs in
/// submitted links in the caller's own process.
pub fn run_with_environment(
    args: impl IntoIterator<Item = OsString>,
    environment: &mut CliEnvironment<'_>,
) -> u8 {
    let mut out =
        Console::new(environment.out, environment.err, environment.watched, environment.interrupted);
    let words = args::restore_double_hyphens(args.into_iter().collect());
    let is_node = words.get(1).is_some_and(|command| command == "node");
    let cli = match Cli::try_parse_from(words) {
        Ok(cli) => cli,
        Err(wrong) if wrong.use_stderr() => {
            out.print_error(wrong.to_string().trim_end());
            if let Some(instead) = args::unsupported_option_hint(&wrong).filter(|_| is_node) {
                out.print_error(&format!("\n{instead}"));
            }
            return EXIT_INVALID_REQUEST;
        }
        // Help, or the version.
        Err(asked) => {
            return out.print_line(asked.to_string().trim_end()).map_or(EXIT_INVALID_REQUEST, |()| EXIT_OK);
        }
    };
    let done = match (cli.command, cli.python_module) {
        (Some(command), _) => dispatch_command(command, &mut out),
        (None, Some(folder)) => programs::init::write_python_module(folder.as_ref(), &mut out),
        (None, None) => desktop::run_window_command(
            cli.file.or(cli.open).as_deref(),
            &cli.program,
            environment.window,
            &mut out,
        ),
    };
    done.unwrap_or_else(|error| {
        out.print_error(&format!("potholes: {error}"));
        EXIT_INVALID_REQUEST
    })
}

fn dispatch_command(command: CliCommand, out: &mut Console<'_>) -> Result<u8, CliError> {
    overwrite::ensure_inputs_not_overwritten(&command)?;
    runs::run_spec::warn_about_referenced_runs(&command, out);
    match command {
        CliCommand::Labs { json } => runs::labs::list_labs(json, out),
        CliCommand::Lab { id, json } => runs::labs::describe_lab(&id, json, out),
        CliCommand::FormerNames { lab, json } => runs::former_names::list(lab.as_deref(), json, out),
        CliCommand::Run { what, to } => runs::run::run_simulation_command(&what, &to, out),
        CliCommand::Sweep(args) => runs::sweep::run_sweep_command(&args, out),
        CliCommand::Break(args) => runs::violation_search::run_violation_search(&args, out),
        CliCommand::Replay { from, to, questions } => {
            runs::run::run_replay_command(&from, &to, questions.has_question().then_some(&questions), out)
        }
        CliCommand::Debug(args) => programs::debug::run_debug_command(&args, out),
        CliCommand::Figure(args) => runs::figure::run_figure_command(&args, out),
        CliCommand::Check(args) => runs::check::run_check_command(&args, out),
        CliCommand::Node(args) => programs::node::run_node_command(&args, out),
        CliCommand::Lesson { order: command } => teaching::lessons::run_lesson_command(&command, out),
        CliCommand::Grade(args) => teaching::grade::run_grade_command(&args, out),
        CliCommand::Serve(args) => teaching::serve::run_serve_command(&args, out),
        CliCommand::Picture(picture) => runs::screenshot::run_screenshot_command(&picture, out),
        CliCommand::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Cli::command(), "potholes", &mut script);
            out.print_line(String::from_utf8_lossy(&script).trim_end())?;
            Ok(EXIT_OK)
        }
        CliCommand::Manual { folder } => manual::write_man_pages(&folder),
        CliCommand::Init(args) => programs::init::run_init_command(&args, out),
        CliCommand::Test(args) => programs::test::run_test_command(&args, out),
        CliCommand::Hint(args) => programs::hint::run_hint_command(&args, out),
        CliCommand::EveryOrder(args) => programs::every_order::run_every_order_command(&args, out),
        CliCommand::Interleavings(args) => programs::interleavings::run_interleavings_command(&args, out),
        CliCommand::Adapt(args) => programs::adapt::run_adapt_command(&args, out),
        CliCommand::Assignments { folder } => teaching::handout::write_ready_assignments(&folder, out),
        CliCommand::Variant { file, student } => teaching::handout::print_variant(&file, &student, out),
        CliCommand::Handout(args) => teaching::handout::run_handout_command(&args, out),
        CliCommand::AddKey(args) => teaching::handout::run_add_key_command(&args, out),
    }
}

/// A second signal that arrives within this time of the first is ignored as a duplicate. The `timeout` command causes such pairs,
/// because it signals both the program and its process group.
const INTERRUPT_DEBOUNCE_WINDOW: Duration = Duration::from_millis(300);

/// Returns the flag that Ctrl-C or a termination signal sets. A second signal exits immediately, and kills any node programs.
fn interrupt_flag() -> Arc<AtomicBool> {
    static INTERRUPT_FLAG: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let listen = || {
        let flag = Arc::new(AtomicBool::new(false));
        let heard = Arc::clone(&flag);
        let mut first: Option<Instant> = None;
        let listening = ctrlc::set_handler(move || {
            let since = first.get_or_insert_with(Instant::now).elapsed();
            if heard.swap(true, Ordering::Relaxed) && since > INTERRUPT_DEBOUNCE_WINDOW {
                ::node::kill_all_daemons();
                std::process::exit(130);
            }
        });
        if let Err(error) = listening {
            // If standard error is closed, there is no other way to report this.
            let _ = writeln!(
                io::stderr(),
                "potholes: cannot handle Ctrl-C, so pressing it will discard the results so far: {error}"
            );
        }
        flag
    };
    Arc::clone(INTERRUPT_FLAG.get_or_init(listen))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    #[test]
    fn documented_command_lines_parse() {
        let lines = [
            "",
            "labs --json",
            "lab raft --json",
            "run raft --seed 7 --for 30s --set nodes=3 --set reads=lease --at 1s_heal --at 2s_heal --json",
            "run raft --chaos high --coverage --save x --history y --script z",
            "run raft --export x.svg --export x.perfetto.json --window 1s..2.5s --theme dark",
            "sweep raft --seeds 0..200 --jobs 2 --shard 0/4 --keep-going --json",
            "sweep raft --seeds 0..2000 --chaos high --for 30s --set nodes=3 --at 1s_heal --script z",
            "replay x.potholes --json",
            "break raft --guarantee linearizable --set nodes=3 --budget 60s --save x --json",
            "x.edn",
            "run --bin ./x -w broadcast --arg -v --zero-based-ids --topology line",
            "x.potholes --bin ./x",
            "grade --assignment homework.md --bin ./x",
            "debug x.potholes --node n2 --exec gdbserver :1234 ./x --verbose",
            "node --bin ./x --virtual-time --seed 7",
            "serve --folder page --port 9000",
            "grade #2abc&goal=down(n1)",
            "grade --assignment homework.md a.txt handed-in --json",
            "grade --csv a.txt --points 2.5",
            "grade --assignment a.md --roster r.csv all.zip -o g.csv --column HW1 --zero-missing",
            "assignments homework",
            "adapt labs --wasi -o node -- -field match=none",
            "lesson check quorum.md course --json",
            "lesson new x.potholes -o first.md",
            "lesson link first.md --page https://example.org/potholes/",
            "serve --collect handed-in --open homework.md --host 127.0.0.1",
            "check x.edn",
            "check x.edn - y.json --format edn --model kv --guarantee linearizable --guarantee causal --budget 10s --json",
            "check x.edn --initial -1 --independent --nil absent",
            "check x.edn --independent=no --memory 500MB",
            "lesson check",
            "lesson check lost-write leader-nobody-hears",
            "picture raft --for 12s --size 390x844 --theme light --scale 2 -o x.png",
            "picture --lesson lost-write -o x.png",
            "picture -o x.png",
            "figure raft",
            "figure raft --json",
            "figure raft election-timeout --runs 20 --json -o x.svg --theme light",
            "completions bash",
            "manual man",
            "node -w broadcast --bin ./x --node-count 5 --time-limit 20 --rate 10 --nemesis partition",
            "node test -w unique-ids --bin ./x --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition",
            "node test -w txn-rw-register --bin ./x --node-count 2 --concurrency 2n --time-limit 20 --rate 1000 \
             --consistency-models read-uncommitted --availability total",
            "node --bin ./x --log-net-send --log-net-recv --consistency-models PL-3,_read-atomic --export x.shiviz --window 1s..",
            "node --bin ./x --latency 100 --latency-dist exponential --topology tree4 --json --save a --history b -- -v 3",
        ];
        let words = |line: &str| -> Vec<String> {
            let words = line.split_whitespace().map(|word| word.replace('_', " "));
            std::iter::once("potholes".to_owned()).chain(words).collect()
        };
        for line in lines {
            let parsed = Cli::try_parse_from(words(line));
            assert!(parsed.is_ok(), "{line}: {}", parsed.unwrap_err());
        }
        for line in [
            "run",
            "check",
            "check x --nil maybe",
            "sweep raft",
            "picture raft",
            "x --open y",
            "run raft --seed x",
            "run raft --seed -1",
            "lesson",
        ] {
            let error = Cli::try_parse_from(words(line)).unwrap_err();
            assert_eq!(error.exit_code(), i32::from(EXIT_INVALID_REQUEST), "{line}");
        }
    }
}
