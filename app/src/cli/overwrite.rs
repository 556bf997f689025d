//! Refuses a command that would write over one of its own input files, before the command does any work.

use std::path::{Path, PathBuf};

use args::{CliCommand, LessonCommand, RunOutputOptions, SimulationOptions};
use console::{CliError, program_folder};

/// Fails if an output of the command is the same file as one of its inputs, under any name.
pub(super) fn ensure_inputs_not_overwritten(command: &CliCommand) -> Result<(), CliError> {
    let (inputs, outputs) = input_and_output_paths(command);
    ensure_no_output_is_input(inputs, outputs)
}

fn ensure_no_output_is_input(inputs: Vec<&Path>, outputs: Vec<&Path>) -> Result<(), CliError> {
    let mut inputs: Vec<PathBuf> = inputs.into_iter().map(Path::to_owned).collect();
    if outputs.iter().any(|output| output.extension().is_some_and(|extension| extension == "py")) {
        inputs.extend(Vec::from_iter(inputs.iter().filter_map(|input| program_files(input)).flatten()));
    }
    let inputs: Vec<PathBuf> = inputs.iter().filter_map(|input| canonical_file_path(input)).collect();
    let is_input =
        |output: &&Path| canonical_file_path(output).is_some_and(|output| inputs.contains(&output));
    match outputs.into_iter().find(is_input) {
        Some(output) => Err(CliError::Other(format!(
            "{} is an input of this command, so Potholes will not overwrite it. Choose another name for the output",
            output.display()
        ))),
        None => Ok(()),
    }
}

/// The files of the program whose main file or folder is `input`. A pipe is not read, because it can be read only once.
fn program_files(input: &Path) -> Option<Vec<PathBuf>> {
    let main =
        if input.is_dir() { program_folder::main_file(input).ok()? } else { canonical_file_path(input)? };
    let files = program_folder::read_program(&main).ok()?;
    Some(files.iter().map(|file| main.with_file_name(&file.name)).collect())
}

/// Returns the canonical form of `path` if it is a regular file. Anything else gives `None`, because a terminal or a pipe can
/// safely be both an input and an output.
fn canonical_file_path(path: &Path) -> Option<PathBuf> {
    path.canonicalize().ok().filter(|path| path.is_file())
}

/// The paths that a command may read, and those that it writes.
fn input_and_output_paths(command: &CliCommand) -> (Vec<&Path>, Vec<&Path>) {
    match command {
        CliCommand::Run { what, to: output_options } => {
            (files_read_by_run(Some(&what.lab), &what.how), run_output_paths(output_options))
        }
        CliCommand::Sweep(sweep) => {
            (files_read_by_run(Some(&sweep.what.lab), &sweep.what.how), run_output_paths(&sweep.to))
        }
        CliCommand::Break(search) => (
            files_read_by_run(Some(&search.what.lab), &search.what.how),
            Vec::from_iter(search.save.as_deref()),
        ),
        CliCommand::EveryOrder(check) => {
            (files_read_by_run(Some(&check.what.lab), &check.what.how), Vec::from_iter(check.save.as_deref()))
        }
        CliCommand::Replay { from, to: output_options, .. } => {
            (vec![Path::new(from)], run_output_paths(output_options))
        }
        CliCommand::Picture(picture) => {
            let mut inputs = files_read_by_run(picture.lab.as_deref(), &picture.how);
            inputs.extend(picture.open.iter().chain(&picture.lesson).map(Path::new));
            (inputs, vec![&picture.output])
        }
        CliCommand::Lesson { order: LessonCommand::New { from, output } } => {
            (vec![Path::new(from)], Vec::from_iter(output.as_deref()))
        }
        CliCommand::Node(node) => {
            // With an interpreter as the binary, the program is one of the arguments.
            let inputs = node.arguments.iter().map(Path::new).chain([node.bin.as_path()]);
            let outputs = node.save.iter().chain(&node.history).chain(&node.export);
            (inputs.collect(), outputs.map(PathBuf::as_path).collect())
        }
        CliCommand::Labs { .. }
        | CliCommand::Lab { .. }
        | CliCommand::FormerNames { .. }
        | CliCommand::Debug(_)
        | CliCommand::Figure(_)
        | CliCommand::Check(_)
        | CliCommand::Lesson { .. }
        | CliCommand::Grade(_)
        | CliCommand::Serve(_)
        | CliCommand::Init(_)
        | CliCommand::Test(_)
        | CliCommand::Hint(_)
        | CliCommand::Interleavings(_)
        | CliCommand::Adapt(_)
        | CliCommand::Assignments { .. }
        | CliCommand::Variant { .. }
        | CliCommand::Handout(_)
        | CliCommand::AddKey(_)
        | CliCommand::Completions { .. }
        | CliCommand::Manual { .. } => (Vec::new(), Vec::new()),
    }
}

/// Returns the paths that building a run may read: `source`, the program and its arguments, the code file and the script.
/// `source` is left out if it is a lab's ID, which takes precedence over a file of the same name.
fn files_read_by_run<'a>(source: Option<&'a str>, options: &'a SimulationOptions) -> Vec<&'a Path> {
    let file = source.filter(|source| catalog::lab(source).is_none()).map(Path::new);
    let program = options.program.arguments.iter().map(Path::new).chain(options.program.bin.as_deref());
    file.into_iter().chain(program).chain(options.code.as_deref()).chain(options.script.as_deref()).collect()
}

fn run_output_paths(output_options: &RunOutputOptions) -> Vec<&Path> {
    output_options
        .save
        .iter()
        .chain(&output_options.history)
        .chain(&output_options.export)
        .map(PathBuf::as_path)
        .collect()
}
