//! Runs other people's links in a child process with time and memory limits.
//!
//! The lab's own limits should stop every program. This is the second line of defence: whatever goes wrong in a child, `grade`
//! still grades the other submissions and `serve` keeps serving.
//!
//! The child is this same program, started with [`WORKER_MODE_FLAG`]. It reads a [`WorkerRequest`] as JSON on standard input and writes its
//! result to standard output. It may first write checkpoints, which say how far it got if it does not finish.

mod limits;

use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::{Command, ExitCode, ExitStatus, Stdio};
use std::sync::{OnceLock, mpsc};
use std::time::Duration;

use gradebook::checkpoint::Checkpoint;
use gradebook::marking;
use serde::{Deserialize, Serialize};

use super::card_content;
use crate::cli::programs::external;
pub(crate) use limits::ResourceLimits;

/// The command-line flag that makes this executable act as a worker subprocess. It is the worker's only argument.
pub(crate) const WORKER_MODE_FLAG: &str = "--internal-worker";
/// The wall-clock timeout of a worker subprocess, as a multiple of its CPU time limit. It stops a worker that is blocked or
/// starved of CPU time.
const TIMEOUT_TO_CPU_LIMIT_RATIO: u32 = if cfg!(unix) { 5 } else { 1 };
/// The maximum number of bytes that are read from a worker subprocess's standard output.
const MAX_JOB_OUTPUT_BYTES: u64 = 16 << 20;

/// Encloses each checkpoint at the start of a worker's output. JSON never contains this byte, and a PNG does not start with it.
const CHECKPOINT_DELIMITER: u8 = 0;

/// The path of this executable, which is started again to run jobs in a worker subprocess. It stays unset when another program
/// calls this module as a library, because that program would not understand [`WORKER_MODE_FLAG`].
static WORKER_EXECUTABLE: OnceLock<io::Result<PathBuf>> = OnceLock::new();

#[derive(Serialize, Deserialize)]
pub(crate) enum WorkerJob {
    /// Grades a submission, against the teacher's assignment file if there is one.
    #[serde(rename = "Mark")]
    GradeSubmission(marking::GradingRequest),
    /// Describes the run that `link` encodes, for the link preview that a chat app shows.
    #[serde(rename = "Describe")]
    DescribeLink { link: String },
    /// Renders a PNG preview of the run that `link` encodes.
    #[serde(rename = "Paint")]
    RenderPreview { link: String },
}

#[derive(Serialize, Deserialize)]
struct WorkerRequest {
    job: WorkerJob,
    limits: ResourceLimits,
}

/// Why a job did not finish.
#[derive(Debug)]
pub(crate) enum WorkerFailure {
    TimeLimitExceeded,
    MemoryLimitExceeded,
    /// The user, a scheduler or the operating system stopped the child.
    #[cfg_attr(not(unix), allow(dead_code))]
    Killed,
    /// The child could not be started, or crashed.
    Other(String),
}

/// A job that did not finish.
#[derive(Debug)]
pub(crate) struct Unfinished {
    pub failure: WorkerFailure,
    /// The checkpoints that the child had written in full, as JSON.
    pub checkpoints: Vec<Vec<u8>>,
}

impl Unfinished {
    fn crashed(cause: String) -> Self {
        Self { failure: WorkerFailure::Other(cause), checkpoints: Vec::new() }
    }
}

/// Makes [`run_job_with_limits`] use child processes from now on.
pub(crate) fn enable_worker_subprocesses() {
    // On Linux this path stays valid even if the program is replaced by an upgrade while it runs.
    let own = PathBuf::from("/proc/self/exe");
    let is_usable = cfg!(target_os = "linux") && own.exists();
    WORKER_EXECUTABLE.get_or_init(|| if is_usable { Ok(own) } else { std::env::current_exe() });
}

/// Runs a job, in a child process if [`enable_worker_subprocesses`] has been called, and returns its output.
pub(crate) fn run_job_with_limits(job: WorkerJob, limits: ResourceLimits) -> Result<Vec<u8>, Unfinished> {
    let other =
        |error: &dyn std::fmt::Display| Unfinished::crashed(format!("cannot start a child process: {error}"));
    match WORKER_EXECUTABLE.get() {
        Some(Ok(program)) => {
            let request =
                serde_json::to_vec(&WorkerRequest { job, limits }).map_err(|error| other(&error))?;
            let ratio = if limits.counts_elapsed_time { 1 } else { TIMEOUT_TO_CPU_LIMIT_RATIO };
            let timeout = Duration::from_secs(limits.cpu_seconds.into()) * ratio;
            let mut command = Command::new(program);
            // The allocator's first arena escapes the limit, because the child reserves it earlier. By default it is a gigabyte. The
            // smallest is 32 MiB, and without arenas, the child is slower.
            let arena = if limits.memory_bytes < 256 << 20 { "0" } else { "32MiB" };
            command.arg(WORKER_MODE_FLAG).env("MIMALLOC_ARENA_RESERVE", arena);
            run_child_with_timeout(&mut command, &request, timeout).map_err(|error| other(&error))?
        }
        Some(Err(error)) => Err(other(error)),
        None => std::panic::catch_unwind(|| execute_job_in_process(&job, &|_| {}))
            .map_err(|_| Unfinished::crashed("internal panic".to_owned())),
    }
}

fn run_child_with_timeout(
    command: &mut Command,
    request: &[u8],
    timeout: Duration,
) -> io::Result<Result<Vec<u8>, Unfinished>> {
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    // On Windows only this process enforces the time limit, so the child must not outlive it.
    #[cfg(windows)]
    let _job = ::node::kill_on_close(&child);
    let (Some(mut stdin), Some(stdout), Some(stderr)) =
        (child.stdin.take(), child.stdout.take(), child.stderr.take())
    else {
        return Err(io::Error::other("the child process has no pipes"));
    };
    std::thread::scope(|scope| {
        let (finished, completion) = mpsc::channel();
        let output = scope.spawn(move || {
            // If the child dies early, its exit status says why.
            let _ = stdin.write_all(request);
            drop(stdin);
            let mut bytes = Vec::new();
            let _ = stdout.take(MAX_JOB_OUTPUT_BYTES).read_to_end(&mut bytes);
            let _ = finished.send(());
            bytes
        });
        let stderr_tail = scope.spawn(|| read_stream_tail(stderr));
        let is_late = completion.recv_timeout(timeout).is_err();
        if is_late {
            child.kill()?;
        }
        let (status, output) = (child.wait()?, output.join().unwrap_or_default());
        let (checkpoints, result) = split_checkpoints(&output);
        if status.success() {
            return Ok(Ok(result.to_vec()));
        }

        let failure = match is_late {
            true => WorkerFailure::TimeLimitExceeded,
            false => classify_child_failure(status, &stderr_tail.join().unwrap_or_default()),
        };
        Ok(Err(Unfinished { failure, checkpoints }))
    })
}

/// Splits a worker's output into its complete checkpoints and the rest.
fn split_checkpoints(mut output: &[u8]) -> (Vec<Vec<u8>>, &[u8]) {
    let mut checkpoints = Vec::new();
    while let [CHECKPOINT_DELIMITER, rest @ ..] = output
        && let Some(end) = rest.iter().position(|byte| *byte == CHECKPOINT_DELIMITER)
    {
        checkpoints.push(rest[..end].to_vec());
        output = &rest[end + 1..];
    }
    (checkpoints, output)
}

fn write_checkpoint(checkpoint: Checkpoint) {
    if let Ok(json) = serde_json::to_vec(&checkpoint) {
        // If the pipe is broken, writing the result fails too.
        let _ = write_output(&[&[CHECKPOINT_DELIMITER][..], &json[..], &[CHECKPOINT_DELIMITER][..]].concat());
    }
}

fn write_output(bytes: &[u8]) -> io::Result<()> {
    io::stdout().write_all(bytes)?;
    io::stdout().flush()
}

/// Reads a child process's standard error to the end and returns only the last few hundred bytes, because a learner's program may
/// print megabytes.
fn read_stream_tail(mut stream: impl Read) -> String {
    const STDERR_TAIL_BYTES: usize = 400;
    let (mut tail, mut chunk) = (Vec::new(), [0; 8_192]);
    while let Ok(count @ 1..) = stream.read(&mut chunk) {
        tail.extend_from_slice(&chunk[..count]);
        tail.drain(..tail.len().saturating_sub(STDERR_TAIL_BYTES));
    }
    String::from_utf8_lossy(&tail).into_owned()
}

fn classify_child_failure(status: ExitStatus, stderr_tail: &str) -> WorkerFailure {
    #[cfg(unix)]
    {
        use nix::sys::signal::Signal;
        match std::os::unix::process::ExitStatusExt::signal(&status).map(Signal::try_from) {
            Some(Ok(Signal::SIGXCPU)) => return WorkerFailure::TimeLimitExceeded,
            Some(Ok(Signal::SIGKILL | Signal::SIGTERM | Signal::SIGINT | Signal::SIGHUP)) => {
                return WorkerFailure::Killed;
            }
            _ => {}
        }
    }
    if status.code() == Some(limits::EXIT_OUT_OF_MEMORY) || stderr_tail.contains("memory allocation of") {
        WorkerFailure::MemoryLimitExceeded
    } else {
        WorkerFailure::Other(status.to_string())
    }
}

fn execute_job_in_process(job: &WorkerJob, checkpoint: &dyn Fn(Checkpoint)) -> Vec<u8> {
    let json = match job {
        WorkerJob::GradeSubmission(request) => serde_json::to_vec(&marking::grade_submission(
            request,
            external::attach_external_program,
            checkpoint,
        )),
        WorkerJob::DescribeLink { link } => serde_json::to_vec(&card_content::build_link_preview(link)),
        WorkerJob::RenderPreview { link } => {
            return card_content::render_preview_png(link).unwrap_or_default();
        }
    };
    json.unwrap_or_default()
}

/// The entry point of a worker subprocess. Reads a job from standard input, runs it under its resource limits and writes the
/// result to standard output.
pub(crate) fn worker_main() -> ExitCode {
    // Nobody would read the result once the parent is killed. If this fails, the time limit still stops the child.
    #[cfg(target_os = "linux")]
    let _ = nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGKILL);
    let Ok(WorkerRequest { job, limits }) = serde_json::from_reader(io::stdin().lock()) else {
        return ExitCode::FAILURE;
    };
    limits.apply_to_this_process();
    match write_output(&execute_job_in_process(&job, &write_checkpoint)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn run_child(script: &str, timeout: Duration) -> Result<Vec<u8>, Unfinished> {
        run_child_with_timeout(Command::new("sh").args(["-c", script]), b"request", timeout)
            .expect("sh starts")
    }

    fn run_shell_script(script: &str, timeout: Duration) -> Result<Vec<u8>, WorkerFailure> {
        run_child(script, timeout).map_err(|unfinished| unfinished.failure)
    }

    #[test]
    fn the_complete_checkpoints_of_a_child_that_exceeds_its_limit_are_kept() {
        let run = |script| run_child(script, Duration::from_secs(600));
        assert_eq!(run(r"printf '\0one\0\0two\0final'").unwrap(), b"final");
        let unfinished = run(r"printf '\0one\0\0two\0\0thr'; ulimit -c 0; kill -XCPU $$").unwrap_err();
        assert_eq!(unfinished.checkpoints, [b"one", b"two"]);
        assert_eq!(run(r"printf 'P\0N\0G'").unwrap(), b"P\0N\0G");
    }

    #[test]
    fn child_exit_causes_are_distinguished() {
        let long = Duration::from_secs(600);
        assert_eq!(run_shell_script("cat; head -c 300000 /dev/zero >&2", long).unwrap(), b"request");
        assert!(matches!(
            run_shell_script("exec sleep 600", Duration::from_millis(20)),
            Err(WorkerFailure::TimeLimitExceeded)
        ));
        assert!(matches!(
            run_shell_script("ulimit -c 0; kill -XCPU $$", long),
            Err(WorkerFailure::TimeLimitExceeded)
        ));
        assert!(matches!(
            run_shell_script("echo memory allocation of 9 bytes failed >&2; exit 1", long),
            Err(WorkerFailure::MemoryLimitExceeded)
        ));
        assert!(matches!(run_shell_script("exit 12", long), Err(WorkerFailure::MemoryLimitExceeded)));
        assert!(matches!(run_shell_script("kill -KILL $$", long), Err(WorkerFailure::Killed)));
        assert!(
            matches!(run_shell_script("exit 101", long), Err(WorkerFailure::Other(status)) if status.contains("101"))
        );
    }
}
