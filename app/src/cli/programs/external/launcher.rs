//! Connects the `yours` lab to the supervisor, which runs real processes in virtual time.

use std::ffi::OsString;
use std::fmt::Display;
use std::io::Write;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use text::shorten;

use supervisor::{ClockReadings, LaunchConfig, StepOutput};
use yours::external::{Launcher, Process, ProcessInput, ProcessOutput};

/// The variables that a program inherits. Any other would make a run depend on the shell that started it.
const INHERITED_ENV_VARS: &[&str] = &[
    "PATH",
    "HOME",
    "LANG",
    "LC_ALL",
    "LC_CTYPE",
    "TMPDIR",
    "LD_LIBRARY_PATH",
    "JAVA_HOME",
    "CLASSPATH",
    "PYTHONPATH",
    "PYTHONHOME",
    "VIRTUAL_ENV",
    "PYENV_ROOT",
    "PYENV_VERSION",
    "NODE_PATH",
    "GOROOT",
    "GOPATH",
    "CARGO_HOME",
    "RUSTUP_HOME",
    "RUST_LOG",
    "RUST_BACKTRACE",
    "GEM_HOME",
    "GEM_PATH",
    "DOTNET_ROOT",
];
/// A program's wake-up times are rounded up to a multiple of this many nanoseconds, so that a language runtime's many short
/// sleeps take one simulation step instead of many.
const PROGRAM_WAKEUP_GRANULARITY_NS: u64 = 1_000_000;
/// The maximum number of lines of standard error that are kept each time the simulator steps the program.
const MAX_STDERR_LINES_PER_STEP: usize = 200;
/// Text that marks a line which the lab interprets. Such lines are kept even past [`MAX_STDERR_LINES_PER_STEP`].
const REPORT_MARKERS: [&str; 4] = ["state {", "violation ", "check raft", "check skipped:"];
/// The maximum number of characters kept from one line of standard error. It exceeds the lab's limit for a `state` line, so that
/// the lab can tell when one is too long.
const MAX_LOG_LINE_CHARS: usize = 70_000;
const MAX_ERROR_CHARS: usize = 1_000;

pub(super) struct SupervisedLauncher(LaunchConfig);

impl SupervisedLauncher {
    /// Creates a launcher for `program`. Fails if the program cannot start.
    pub fn new(program: PathBuf, arguments: &[String]) -> Result<Self, supervisor::Error> {
        let inherited =
            INHERITED_ENV_VARS.iter().filter_map(|name| Some((name.into(), std::env::var_os(name)?)));
        let launch = LaunchConfig {
            args: arguments.iter().map(OsString::from).collect(),
            env: inherited.chain([("POTHOLES_DISK".into(), "1".into())]).collect(),
            inherits_env: false,
            ..LaunchConfig::new(program, 0)
        };
        // The process stops before its first instruction, so this only checks that it loads.
        supervisor::Process::spawn(&launch)?;
        Ok(Self(launch))
    }
}

impl Launcher for SupervisedLauncher {
    fn launch(&self, seed: u64) -> Result<Box<dyn Process>, String> {
        let process = supervisor::Process::spawn(&LaunchConfig { seed, ..self.0.clone() });
        Ok(Box::new(SupervisedProcess(process.map_err(|error| to_single_line(&error.to_string()))?)))
    }
}

struct SupervisedProcess(supervisor::Process);

impl Process for SupervisedProcess {
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
        match self.0.step(clock_readings(input), input.stdin_line.as_deref()) {
            Ok(step) => to_process_output(input, step),
            Err(error) => ProcessOutput::failed(to_single_line(&error.to_string())),
        }
    }
}

pub(super) fn clock_readings(input: &ProcessInput) -> ClockReadings {
    ClockReadings { monotonic_ns: input.monotonic_ns, wall_ns: input.wall_ns }
}

/// Converts the result of a step, of a native program or a WASI module, to the form that the lab takes.
pub(super) fn to_process_output(input: &ProcessInput, step: StepOutput) -> ProcessOutput {
    let log = log_lines(&step.stderr);
    log.iter().filter_map(|line| line.strip_prefix("notice: ")).for_each(show_notice_once);
    let (head, excess) = log.split_at(log.len().min(MAX_STDERR_LINES_PER_STEP));
    let reports = excess.iter().filter(|line| REPORT_MARKERS.iter().any(|marker| line.contains(marker)));
    let mut kept_log: Vec<String> =
        head.iter().chain(reports).map(|line| printable_prefix(line, MAX_LOG_LINE_CHARS)).collect();
    if log.len() > kept_log.len() {
        kept_log.push(format!("… and {} more lines", log.len() - kept_log.len()));
    }
    let alarm_ns =
        step.next_wakeup_ns.and_then(|at| at.checked_next_multiple_of(PROGRAM_WAKEUP_GRANULARITY_NS));
    ProcessOutput {
        stdout_lines: step.stdout_lines,
        stderr: kept_log,
        alarm_after_ns: alarm_ns.map(|at| at.saturating_sub(input.monotonic_ns)),
        failure: step.exit.map(|exit| describe_exit(exit, &log)),
    }
}

/// Passes on a program's `notice:` line, however many nodes and runs repeat it.
fn show_notice_once(text: &str) {
    const MAX_NOTICES: usize = 10;
    static SHOWN: Mutex<Vec<String>> = Mutex::new(Vec::new());
    let (mut shown, text) = (SHOWN.lock().unwrap_or_else(PoisonError::into_inner), to_single_line(text));
    if shown.len() < MAX_NOTICES && !shown.contains(&text) {
        // The line is also in the node's log, so it is not lost if standard error is closed.
        let _ = writeln!(std::io::stderr(), "potholes: the program notes: {text}");
        shown.push(text);
    }
}

pub(super) fn log_lines(stderr: &str) -> Vec<&str> {
    stderr.lines().filter(|line| !line.trim().is_empty()).collect()
}

/// Makes an error message fit on one line of a report.
pub(super) fn to_single_line(text: &str) -> String {
    printable_prefix(text, MAX_ERROR_CHARS)
}

/// Truncates text, and replaces newlines and other control characters with spaces.
fn printable_prefix(text: &str, max_chars: usize) -> String {
    shorten::prefix(text, max_chars).replace(char::is_control, " ")
}

/// Says how a program ended, and quotes the part of its last output that most likely gives the cause.
pub(super) fn describe_exit(exit: impl Display, log: &[&str]) -> String {
    // Go, Rust, Java and Node print the cause before the stack trace. Python prints it last.
    let is_cause = |line: &&str| {
        let is_error =
            line.split_once(':').is_some_and(|(name, _)| name.ends_with("Error") && !name.contains(' '));
        is_error
            || ["panic:", "fatal error:", "Exception in thread"].iter().any(|start| line.starts_with(start))
    };
    let rust_panic = log
        .iter()
        .position(|line| line.contains("panicked at"))
        .map(|at| log[at..log.len().min(at + 2)].join(" "));
    match rust_panic.as_deref().or_else(|| log.iter().copied().find(is_cause)).or(log.last().copied()) {
        Some(cause) => format!("The program {exit} after writing “{}”", to_single_line(cause)),
        None => format!("The program {exit}. A node must keep reading its standard input"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exit_quotes_the_cause_and_not_the_stack_trace() {
        for (log, cause) in [
            (&["starting", "panic: nil map", "goroutine 1 [running]:"][..], "panic: nil map"),
            (&["Traceback (most recent call last):", "  File \"a.py\"", "KeyError: 'x'"], "KeyError: 'x'"),
            (
                &["thread 'main' panicked at a.rs:1:1:", "boom", "note: run with"],
                "thread 'main' panicked at a.rs:1:1: boom",
            ),
            (&["starting", "giving up"], "giving up"),
        ] {
            assert_eq!(
                describe_exit(supervisor::ProcessExit::Code(2), log),
                format!("The program exited with status 2 after writing “{cause}”")
            );
        }
    }
}
