//! `potholes debug`: replays one node's inputs to a plain process, which a debugger can attach to.

use std::io::Write;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use console::{CliError, Console, truncate_for_error_message};
use sim::kit::pluralize;
use sim::{ActorId, Time};
use yours::external::{self, ProcessIncarnation};

use crate::cli::{EXIT_OK, EXIT_VIOLATION};
use args::DebugArgs;

/// How long `potholes debug` waits after sending the last input to the `--exec` process before it closes that process's standard
/// input.
const GRACE_PERIOD_AFTER_LAST_INPUT: Duration = Duration::from_millis(500);

/// Runs `potholes debug` and returns the exit code. It replays one node's inputs from a run to the `--exec` process, which a
/// debugger can attach to, or prints them if there is no `--exec`.
pub(crate) fn run_debug_command(args: &DebugArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let run = crate::cli::runs::run_spec::build_run_from_args(&args.what)?;
    if !run.has_external_program() {
        return Err(CliError::Other(
            "this run has no external program. Pass a run that was saved with --bin".to_owned(),
        ));
    }
    let incarnations = external::replay_incarnations(&run.simulator_setup()).map_err(CliError::Other)?;
    let inputs = select_node_incarnation(&incarnations, args, out)?.input_lines();
    match args.exec.split_first() {
        Some((program, arguments)) => {
            let (program, arguments) = super::external::real_time::command_for(program.as_ref(), arguments)?;
            feed_inputs_to_process(Command::new(program).args(arguments), &inputs)
        }
        None => inputs.iter().try_for_each(|(_, line)| out.print_line(line)).map(|()| EXIT_OK),
    }
}

fn select_node_incarnation<'a>(
    incarnations: &'a [ProcessIncarnation],
    args: &DebugArgs,
    out: &mut Console<'_>,
) -> Result<&'a ProcessIncarnation, CliError> {
    let (name, node) = (truncate_for_error_message(&args.node), args.node.parse::<ActorId>().ok());
    let starts: Vec<_> = incarnations.iter().filter(|incarnation| Some(incarnation.node()) == node).collect();
    if starts.is_empty() {
        return Err(CliError::Other(format!("--node: this run has no node “{name}”. Use an ID such as n1")));
    }
    let count = pluralize(starts.len() as u64, "time");
    if args.start.is_none() && starts.len() > 1 {
        out.print_error(&format!("potholes: {name} starts {count}. These are the inputs after its last start; --start selects another"));
    }
    let index = args.start.unwrap_or(starts.len()).checked_sub(1);
    index.and_then(|index| starts.get(index).copied()).ok_or_else(|| {
        CliError::Other(format!("--start: {name} starts {count}. Use a number from 1 to {}", starts.len()))
    })
}

/// Starts `command` and writes each line of `inputs` to its standard input, spaced out in real time as they were in the
/// simulation. Waits for it to end, and returns [`EXIT_OK`] if it succeeded or [`EXIT_VIOLATION`] if not.
fn feed_inputs_to_process(command: &mut Command, inputs: &[(Time, &str)]) -> Result<u8, CliError> {
    let program = command.get_program().to_string_lossy().into_owned();
    let to_error = |error| CliError::Other(format!("--exec: cannot run {program}: {error}"));
    let mut child = command.env("POTHOLES_DISK", "1").stdin(Stdio::piped()).spawn().map_err(to_error)?;
    if let Some(mut stdin) = child.stdin.take() {
        let (started_at, first) = (Instant::now(), inputs.first().map_or(Time::ZERO, |(at, _)| *at));
        // A write fails if the process has ended, and its exit status then says why.
        let is_reading = inputs.iter().all(|(at, line)| {
            std::thread::sleep(Duration::from_nanos(at.since(first).0).saturating_sub(started_at.elapsed()));
            stdin.write_all(format!("{line}\n").as_bytes()).is_ok()
        });
        if is_reading {
            std::thread::sleep(GRACE_PERIOD_AFTER_LAST_INPUT);
        }
    }
    Ok(if child.wait().map_err(to_error)?.success() { EXIT_OK } else { EXIT_VIOLATION })
}
