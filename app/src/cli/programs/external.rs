//! `--bin`: runs an external program as the nodes of the `yours` lab, in virtual time.
//!
//! This is the only place that registers a program, and it takes the program and its arguments from the command line alone. A run
//! file or a link therefore never decides what is executed.

mod launcher;
pub(crate) mod real_time;
mod wasi_module;

use std::path::{Path, PathBuf};

use ::run::Run;
use console::{CliError, Console, atomic_write, escape_control_chars};
use sim::{ProgramSource, RunPosition, Time};
use yours::external::{self, Launcher, ProgramDescription};

use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK};
use args::ProgramOptions;
use launcher::SupervisedLauncher;
pub(crate) use wasi_module::is_wasi_module;
use wasi_module::{BUILD_COMMANDS, WasiLauncher};

/// The virtual duration of the trial run that detects whether an external program uses its simulated disk. Only a program that
/// does is expected to tolerate crashes.
const DISK_ACCESS_TRIAL_DURATION: Time = Time::millis(2_000);

/// Makes the run's nodes execute the external program named by `--bin`, if there is one. If the run already had an external
/// program, its node numbering and topology are kept unless the options override them.
pub(crate) fn attach_external_program(
    program_options: &ProgramOptions,
    run: &mut Run,
) -> Result<(), CliError> {
    let Some(program) = &program_options.bin else { return Ok(()) };
    if run.lab_id() != "yours" {
        return Err(CliError::Other(format!(
            "--bin applies only to the lab “yours”, not to “{}”",
            run.lab_id()
        )));
    }
    let launcher = launcher_for(program, &program_options.arguments)?;
    let program = program.to_string_lossy().into_owned();
    let mut description = run.parameters.code().and_then(ProgramDescription::from_source).unwrap_or_default();
    description.topology = program_options.topology.unwrap_or(description.topology);
    description.name = [std::slice::from_ref(&program), &program_options.arguments].concat().join(" ");
    description.has_zero_based_ids |= program_options.zero_based_ids;
    let mut options = vec!["--bin".to_owned(), program];
    options.extend(program_options.arguments.iter().flat_map(|arg| ["--arg".to_owned(), arg.clone()]));
    options.extend(description.has_zero_based_ids.then(|| "--zero-based-ids".to_owned()));
    if description.topology != workload::Topology::default() {
        options.extend(["--topology".to_owned(), description.topology_name()]);
    }
    let is_fix = lessons::library::recordings::selects_fixed_build(run);
    let source = match run.parameters.code().filter(|it| is_fix && it.recorded_output().is_some()) {
        Some(original) => external::register_fixed_program(original, &description, options, launcher),
        None => external::register_program(&description, options, launcher),
    };
    run.parameters.set_code(Some(source));
    Ok(())
}

fn launcher_for(program: &Path, arguments: &[String]) -> Result<Box<dyn Launcher>, CliError> {
    if is_wasi_module(program) {
        return Ok(Box::new(WasiLauncher::new(program, arguments)?));
    }
    check_native_support()?;
    let launcher = SupervisedLauncher::new(absolute_program_path_if_file(program), arguments)
        .map_err(|error| CliError::Other(error.to_string().trim_end_matches('.').to_owned()))?;
    Ok(Box::new(launcher))
}

/// Checks that this system can run native programs in virtual time. The error says how to build a WASI module instead.
pub(crate) fn check_native_support() -> Result<(), CliError> {
    supervisor::check_platform_support().map_err(|error| {
        CliError::Other(format!(
            "this system cannot run a native program in virtual time, but it can run a WASI module. {BUILD_COMMANDS}, and pass \
             the .wasm file to --bin.\nFor a native program: {}",
            error.to_string().trim_end_matches('.')
        ))
    })
}

/// Returns the absolute path of `program` if it names a file, so that a run does not depend on how the path was spelled.
/// Otherwise returns it unchanged, to be looked up in `PATH`.
fn absolute_program_path_if_file(program: &Path) -> PathBuf {
    std::path::absolute(program).ok().filter(|path| path.is_file()).unwrap_or_else(|| program.to_owned())
}

/// Sets the run's `fault_model` to the faults that its external program can be expected to tolerate. That excludes duplicated
/// messages, which Maelstrom never produces. It also excludes crashes, unless a trial run shows that the program uses its disk.
pub(crate) fn infer_program_fault_model(run: &mut Run) -> Result<(), CliError> {
    let mut probe = Run::new(run.lab());
    (probe.parameters, probe.end) = (run.parameters.clone(), DISK_ACCESS_TRIAL_DURATION);
    probe.parameters.assign("nodes=1").map_err(CliError::from_display)?;
    let incarnations = external::replay_incarnations(&probe.simulator_setup()).map_err(CliError::Other)?;
    let uses_disk = incarnations.iter().any(external::ProcessIncarnation::uses_disk);
    let model = if uses_disk { "no-duplicates" } else { "no-crashes-or-duplicates" };
    run.parameters.set("fault_model", model).map_err(CliError::from_display)
}

/// Returns the external program that the run's nodes execute, or `None` if none was given with `--bin`.
fn external_program_source(run: &Run) -> Option<&ProgramSource> {
    run.parameters.code().filter(|source| !source.command_line_options().is_empty())
}

/// Fails if the run contains only a recording of its external program's output. A recording can replay this run, but trying other
/// runs needs the program itself.
pub(crate) fn ensure_program_available(run: &Run) -> Result<(), CliError> {
    if run.parameters.code().is_some_and(external::is_program_missing) {
        return Err(CliError::Other(
            "this command tries new runs, so it needs the program. Add --bin PROGRAM".to_owned(),
        ));
    }
    Ok(())
}

/// Returns how many simulations to run in parallel. That is `wanted`, but at most `external::MAX_PARALLEL_RUNS` if the nodes
/// execute an external program, so that the runs do not evict each other's pooled processes.
pub(crate) fn allowed_parallel_runs(run: &Run, wanted: usize) -> usize {
    if !run.has_external_program() {
        return wanted;
    }
    // The pool has room for that many runs of nine nodes.
    let nodes = run.lab().population(&run.parameters).nodes;
    wanted.min(external::MAX_PARALLEL_RUNS / usize::from(nodes.div_ceil(9).max(1)))
}

/// Checks that the run's external program is deterministic by feeding its recorded inputs to new processes. Each start of a node
/// is one process, and only the first `max_processes` are checked. Returns a description of the first output that differs, or
/// `None` if no difference is found.
pub(crate) fn describe_nondeterminism(run: &Run, max_processes: usize) -> Option<String> {
    let program = external_program_source(run)?;
    let mut incarnations = external::replay_incarnations(&run.simulator_setup()).ok()?;
    incarnations.truncate(max_processes);
    external::find_nondeterminism(program, &incarnations).map(|sentence| escape_control_chars(&sentence))
}

/// Checks that the run's external program is deterministic, and returns the exit code to use. If it is not, this prints a warning
/// and turns [`EXIT_OK`] into [`EXIT_INCONCLUSIVE`]; other codes are unchanged. A passing run gets a spot check of the first node
/// process, while any other run has all its node processes checked.
pub(crate) fn downgrade_success_if_nondeterministic(run: &Run, exit_code: u8, out: &mut Console<'_>) -> u8 {
    let max_processes = if exit_code == EXIT_OK { 1 } else { usize::MAX };
    let Some(sentence) = describe_nondeterminism(run, max_processes) else { return exit_code };
    out.print_error(&format!("potholes: this run will not repeat. {sentence}"));
    if exit_code == EXIT_OK { EXIT_INCONCLUSIVE } else { exit_code }
}

/// Saves a run to `path`. The file records `opening_position`, where playback starts when it is opened, and `trace_digest`, a
/// hash for checking that a replay matches. It also includes any external program's output, so that it opens without the program;
/// if that output is too large, a warning is printed instead.
pub(crate) fn save_run(
    run: &Run,
    opening_position: RunPosition,
    trace_digest: u64,
    path: &Path,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    let mut saved = run.clone();
    if let Some(program) = external_program_source(run) {
        let incarnations = external::replay_incarnations(&run.simulator_setup()).ok();
        let recorded = incarnations.and_then(|incarnations| external::with_recording(program, &incarnations));
        let is_recorded = recorded.is_some();
        saved.parameters.set_code(recorded);
        if !is_recorded || !saved.has_room_for_command(0) {
            saved = run.clone();
            out.print_error(&format!(
                "potholes: warning: the program's output exceeds {} kB when compressed, so {} opens only with --bin. Shorten the \
                 run with `potholes break`, or log less",
                external::MAX_RECORDING_BYTES / 1024,
                path.display()
            ));
        }
    }
    atomic_write::write_atomically(path, saved.to_text(Some(opening_position), Some(trace_digest)))
}

/// The hint that a report prints instead of a link when the nodes run an external program. A link would be too long if it
/// included the program's output, and useless if it did not.
pub(crate) const OPEN_EXTERNAL_RUN_HINT: &str =
    "Open:    `potholes FILE` opens the file that --save FILE writes. Add --bin there to try other faults.";
