//! `potholes adapt`: builds a student's MIT 6.5840 Raft behind the adapter in `app/adapters/mit-6.5840`.
//!
//! This unpacks the adapter into a temporary folder and runs its `setup` program, which is in Go so that it can parse Go.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cli::{EXIT_INVALID_REQUEST, EXIT_OK};
use args::adapt::AdaptArgs;
use console::{CliError, Console};
use tempfile::TempDir;

macro_rules! embedded {
    ($($name:literal,)*) => { &[$(($name, include_str!(concat!("../../../adapters/mit-6.5840/", $name))),)*] };
}

/// The name and text of each of the adapter's source files.
const ADAPTER_FILES: &[(&str, &str)] = embedded![
    "go.mod",
    "internal/audit/audit.go",
    "internal/disk/disk.go",
    "internal/fatal/fatal.go",
    "internal/inspect/field.go",
    "internal/inspect/layout.go",
    "internal/inspect/outcome.go",
    "internal/inspect/rpc.go",
    "internal/kv/command.go",
    "internal/kv/service.go",
    "internal/kv/store.go",
    "internal/maelstrom/message.go",
    "internal/maelstrom/node.go",
    "internal/maelstrom/stdin_other.go",
    "internal/maelstrom/stdin_unix.go",
    "internal/maelstrom/stdout.go",
    "internal/payload/payload.go",
    "internal/payload/unexported.go",
    "internal/watch/display.go",
    "internal/watch/log.go",
    "internal/watch/persistence.go",
    "internal/watch/rpc.go",
    "internal/watch/rules.go",
    "internal/watch/violation.go",
    "internal/watch/watcher.go",
    "labgob/labgob.go",
    "labrpc/client.go",
    "labrpc/network.go",
    "labrpc/server.go",
    "main.go",
    "mathrand/rand.go",
    "options.go",
    "raftapi/raftapi.go",
    "setup/constants.go",
    "setup/find.go",
    "setup/main.go",
    "setup/port.go",
    "solution.go",
    "tester1/annotation.go",
    "tester1/persister.go",
];

/// Writes the adapter to a temporary folder, which is deleted when it is dropped.
fn unpack_adapter() -> std::io::Result<TempDir> {
    let folder = TempDir::with_prefix("potholes-adapter-")?;
    for (name, text) in ADAPTER_FILES {
        let file = folder.path().join(name);
        std::fs::create_dir_all(file.parent().unwrap_or(folder.path()))?;
        std::fs::write(file, text)?;
    }
    Ok(folder)
}

/// Runs `potholes adapt`, and returns the exit code.
pub(crate) fn run_adapt_command(args: &AdaptArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let absolute =
        |path: &Path| std::path::absolute(path).map_err(|error| CliError::from_file_io(path, error));
    std::fs::metadata(&args.checkout).map_err(|error| CliError::from_file_io(&args.checkout, error))?;
    let program = output_path(args);
    if program.is_dir() {
        return Err(CliError::Other(format!("{} is a folder. Give --output a file name", program.display())));
    }
    let adapter = unpack_adapter().map_err(|error| CliError::from_file_io(&std::env::temp_dir(), error))?;
    out.show_progress("Building with Go…");
    let setup = Command::new("go")
        .args(["run", "-trimpath", "./setup"])
        .args([absolute(&args.checkout)?, absolute(&program)?])
        .args(&args.node_options)
        .current_dir(adapter.path())
        // The labs of 2020 need GO111MODULE=off, which students often set permanently.
        .envs([("GO111MODULE", "on"), ("GOWORK", "off"), ("CGO_ENABLED", "0"), ("GOOS", ""), ("GOARCH", "")])
        .output()
        .map_err(|error| {
            CliError::Other(format!(
                "cannot run “go”: {error}. Install Go 1.22 or later, and put it in your PATH"
            ))
        })?;
    String::from_utf8_lossy(&setup.stdout).lines().try_for_each(|line| out.print_line(line))?;
    if !setup.status.success() {
        let problem = String::from_utf8_lossy(&setup.stderr);
        let problem =
            format!("potholes: {}", problem.trim_end().trim_end_matches("exit status 1").trim_end());
        problem.lines().for_each(|line| out.print_error(line));
        return Ok(EXIT_INVALID_REQUEST);
    }
    let mut program = program.display().to_string();
    if program.contains(' ') {
        program = format!("\"{program}\"");
    }
    out.print_line(&format!(
        "To correct a match, repeat this command with: -- -field VARIABLE=FIELD\n\n\
         Built {program}. Search for a bug, then open the failing run:\n  \
         potholes break --bin {program} -w lin-kv --set services=off --set convergence_time=6s --save bug.potholes\n  \
         potholes bug.potholes --bin {program}"
    ))?;
    Ok(EXIT_OK)
}

fn output_path(args: &AdaptArgs) -> PathBuf {
    let path = args.output.clone().unwrap_or_else(|| "./raft-node".into());
    let is_wasi = args.wasi || args.output.is_none() && supervisor::check_platform_support().is_err();
    if is_wasi { path.with_extension("wasm") } else { path }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_source_file_of_the_adapter_is_embedded() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("adapters/mit-6.5840");
        let adapter = unpack_adapter().unwrap();
        let mut pending = vec![root.clone()];
        while let Some(path) = pending.pop() {
            let name = path.strip_prefix(&root).unwrap().to_str().unwrap();
            if path.is_dir() && name != "raft1" {
                pending.extend(path.read_dir().unwrap().map(|entry| entry.unwrap().path()));
            } else if name.ends_with(".go") && !name.ends_with("_test.go") {
                assert!(adapter.path().join(name).is_file(), "add {name} to ADAPTER_FILES");
            }
        }
    }
}
