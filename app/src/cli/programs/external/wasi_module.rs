//! Connects the `yours` lab to the WASI host, which runs WebAssembly modules in a sandbox on any operating system.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use console::CliError;
use wasi::{LoadError, StopReason};
use yours::external::{Launcher, Process, ProcessInput, ProcessOutput};

use super::launcher::{clock_readings, describe_exit, log_lines, to_process_output, to_single_line};

pub(super) const BUILD_COMMANDS: &str = if cfg!(windows) {
    "Build a module with `$env:GOOS='wasip1'; $env:GOARCH='wasm'; go build -o node.wasm` (in PowerShell) or \
     `cargo build --release --target wasm32-wasip1`"
} else {
    "Build a module with `GOOS=wasip1 GOARCH=wasm go build -o node.wasm` or `cargo build --release --target wasm32-wasip1`"
};

/// Whether `program` is to run in the sandbox. The extension alone is enough, so a native executable that has been renamed to
/// `.wasm` is refused instead of being started.
pub(crate) fn is_wasi_module(program: &Path) -> bool {
    let starts_with_magic = || {
        let mut start = [0; 4];
        File::open(program).and_then(|mut file| file.read_exact(&mut start)).is_ok() && start == wasi::MAGIC
    };
    program.to_string_lossy().to_ascii_lowercase().ends_with(".wasm")
        || (program.is_file() && starts_with_magic())
}

/// Loads a module. `has_disk` tells it whether anything answers messages to `disk`.
pub(super) fn load_module(
    path: &Path,
    arguments: &[String],
    has_disk: bool,
) -> Result<wasi::Program, CliError> {
    let env = Vec::from_iter(has_disk.then(|| "POTHOLES_DISK=1".to_owned()));
    wasi::Program::load(path, arguments, env).map_err(|error| {
        CliError::Other(match error {
            LoadError::Unreadable(error) => format!("cannot read {}: {error}", path.display()),
            _ => format!(
                "cannot run {}: {}. {BUILD_COMMANDS}",
                path.display(),
                to_single_line(&error.to_string())
            ),
        })
    })
}

pub(super) struct WasiLauncher(wasi::Program);

impl WasiLauncher {
    pub fn new(path: &Path, arguments: &[String]) -> Result<Self, CliError> {
        load_module(path, arguments, true).map(Self)
    }
}

impl Launcher for WasiLauncher {
    fn launch(&self, seed: u64) -> Result<Box<dyn Process>, String> {
        let process = wasi::Process::spawn(&self.0, seed)
            .map_err(|error| format!("The program cannot start: {error}"))?;
        Ok(Box::new(WasiProcess(process)))
    }
}

struct WasiProcess(wasi::Process);

impl Process for WasiProcess {
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
        let (mut step, stop_reason) = self.0.step(clock_readings(input), input.stdin_line.as_deref());
        let Some(reason) = stop_reason else { return to_process_output(input, step) };
        // The log helps to find the cause, but the messages may be a flood.
        step.stdout_lines.clear();
        ProcessOutput {
            failure: Some(describe_stop(&reason, &step.stderr)),
            ..to_process_output(input, step)
        }
    }
}

/// Says why a module was stopped, given what it wrote to standard error in its last step.
pub(super) fn describe_stop(reason: &StopReason, stderr: &str) -> String {
    match reason {
        StopReason::Aborted if stderr.contains("failed to spawn thread") => {
            "The program tried to start a thread, but WASI has no threads. Use a single thread, or run a native build.".to_owned()
        }
        StopReason::Aborted if !stderr.trim().is_empty() => describe_exit("aborted", &log_lines(stderr)),
        _ => to_single_line(&reason.to_string()),
    }
}
