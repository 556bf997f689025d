//! Runs a WASI module as an ordinary process with real clocks, for `potholes node` and `potholes debug --exec`. That process is
//! this executable, started again with [`HOST_MODE_FLAG`].

use console::CliError;
use std::error::Error;
use std::ffi::{OsStr, OsString};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant, UNIX_EPOCH};

use supervisor::{ClockReadings, ProcessExit};

use super::wasi_module::{describe_stop, is_wasi_module, load_module};

/// The first argument of a host process. The module and its arguments follow.
const HOST_MODE_FLAG: &str = "--wasi-host";

/// Whether this executable understands [`HOST_MODE_FLAG`]. A program that calls the command line as a library does not.
static CAN_HOST: AtomicBool = AtomicBool::new(false);

/// Returns the executable and the arguments that run `program` in real time. They are unchanged unless it is a WASI module.
pub(crate) fn command_for(
    program: &Path,
    arguments: &[impl AsRef<OsStr>],
) -> Result<(PathBuf, Vec<OsString>), CliError> {
    let arguments = arguments.iter().map(OsString::from);
    if !is_wasi_module(program) {
        return Ok((program.to_owned(), arguments.collect()));
    }
    // Report a bad module once, instead of as a crash of every node.
    load_module(program, &[], false)?;
    if !CAN_HOST.load(Ordering::Relaxed) {
        return Err(CliError::Other(
            "only the potholes executable can run a WASI module in real time".to_owned(),
        ));
    }
    let to_error = |error| CliError::Other(format!("cannot run {}: {error}", program.display()));
    let host_arguments =
        [HOST_MODE_FLAG.into(), std::path::absolute(program).map_err(to_error)?.into_os_string()];
    Ok((std::env::current_exe().map_err(to_error)?, host_arguments.into_iter().chain(arguments).collect()))
}

/// If this process was started as a module's host, runs the module and returns the exit code.
pub(crate) fn host_module_if_requested() -> Option<ExitCode> {
    CAN_HOST.store(true, Ordering::Relaxed);
    let mut args = std::env::args_os().skip(1);
    args.next().filter(|flag| flag == HOST_MODE_FLAG)?;
    let path = PathBuf::from(args.next()?);
    let arguments: Vec<String> = args.map(|argument| argument.to_string_lossy().into_owned()).collect();
    Some(host_module(&path, &arguments).unwrap_or_else(|error| {
        // If standard error is closed, the exit code is all that can be reported.
        let _ = writeln!(io::stderr(), "{error}");
        ExitCode::FAILURE
    }))
}

/// Steps the module for each line of input and each timer, until it ends or standard input is closed.
fn host_module(path: &Path, arguments: &[String]) -> Result<ExitCode, Box<dyn Error>> {
    let program = load_module(path, arguments, std::env::var_os("POTHOLES_DISK").is_some())?;
    let mut process = wasi::Process::spawn(&program, RandomState::new().hash_one(std::process::id()))?;
    let (sender, lines) = mpsc::sync_channel(1);
    std::thread::spawn(move || {
        io::stdin().lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
    });
    let (started_at, mut input) = (Instant::now(), None::<String>);
    loop {
        let clocks = ClockReadings {
            monotonic_ns: started_at.elapsed().as_nanos().try_into()?,
            wall_ns: UNIX_EPOCH.elapsed()?.as_nanos().try_into()?,
        };
        let (step, stop_reason) = process.step(clocks, input.as_deref());
        io::stderr().write_all(step.stderr.as_bytes())?;
        if let Some(reason) = stop_reason {
            return Err(describe_stop(&reason, &step.stderr).into());
        }
        step.stdout_lines.iter().try_for_each(|line| writeln!(io::stdout(), "{line}"))?;
        if let Some(ProcessExit::Code(status)) = step.exit {
            return Ok(u8::try_from(status).map_or(ExitCode::FAILURE, ExitCode::from));
        }
        let wakeup = step.next_wakeup_ns.map_or(Duration::MAX, Duration::from_nanos);
        input = match lines.recv_timeout(wakeup.saturating_sub(started_at.elapsed())) {
            Ok(line) => Some(line),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => return Ok(ExitCode::SUCCESS),
        };
    }
}
