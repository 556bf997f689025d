//! Finds the assignment that an argument of `potholes init` or `potholes test` names.

use std::path::Path;

use ::lessons::Assignment;
use ::lessons::assignment::format::link;
use ::lessons::library::project::{self, STAGES, Stage};
use ::run::Run;
use ::run::format::pasted_link;
use console::program_folder::ASSIGNMENT_FILE;
use console::{CliError, truncate_for_error_message};
use sim::ProgramSource;

use crate::cli::teaching::handout;
use text::spelling::closest_match;

pub(crate) struct AssignmentSource {
    pub assignment: Assignment,
    /// A name for its folder.
    pub name: String,
    /// The student's program, if a submission's link brought one.
    pub program: Option<ProgramSource>,
}

impl AssignmentSource {
    /// Opens a file, a stage of the project or a link.
    pub fn open(argument: &str) -> Result<Self, CliError> {
        let path = Path::new(argument);
        if path.is_file() {
            let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            return Ok(Self { assignment: read_assignment(path)?, name, program: None });
        }
        let link = pasted_link::extract_link(argument).unwrap_or_else(|_| argument.to_owned());
        let mut options = ::run::format::link::url_payload(&link).split('&');
        let stage = options.find_map(|option| option.strip_prefix("stage=")).unwrap_or(argument);
        if let Some(stage) = project::find(stage) {
            return Self::of_stage(stage, stage.text());
        }
        let Some(assignment) = link::read(&link).map_err(CliError::from_display)? else {
            return Err(CliError::Other(explain_unknown(argument)));
        };
        let run = Run::from_link(&link, catalog::labs()).ok();
        let program = run.and_then(|opened| opened.run.parameters.code().cloned());
        Ok(Self { assignment, name: "assignment".to_owned(), program })
    }

    /// Opens a stage of the project, without the answers to the earlier stages.
    pub fn open_without_answers(argument: &str) -> Result<Self, CliError> {
        let stage = project::find(argument).ok_or_else(|| {
            CliError::Other(format!(
                "--no-answers needs a stage's number or ID, not “{}”. Run `potholes init` to list the stages",
                truncate_for_error_message(argument)
            ))
        })?;
        Self::of_stage(stage, stage.text_without_answers())
    }

    fn of_stage(stage: &Stage, text: Option<String>) -> Result<Self, CliError> {
        let name = stage.name();
        let text = text.ok_or_else(|| CliError::Other(format!("this build lacks the stage {name}")))?;
        let assignment = Assignment::parse(&name, &text).map_err(CliError::from_display)?;
        Ok(Self { assignment, name, program: None })
    }
}

pub(crate) fn read_assignment(path: &Path) -> Result<Assignment, CliError> {
    Assignment::parse(&path.to_string_lossy(), &handout::read_lesson_text(path)?)
        .map_err(CliError::from_display)
}

fn explain_unknown(argument: &str) -> String {
    let shown = truncate_for_error_message(argument);
    if argument.contains('#') {
        match link::file_name(argument) {
            Some(file) => format!(
                "this link only names the assignment. Download {file} from the same site, and pass that file"
            ),
            None => "this link does not contain an assignment".to_owned(),
        }
    } else if Path::new(argument).is_dir() {
        format!("“{shown}” is a folder. Give the assignment's file, such as {ASSIGNMENT_FILE}")
    } else if pasted_link::looks_like_file_name(argument) {
        format!("the file “{shown}” does not exist")
    } else if let Some(meant) = closest_match(argument, STAGES.iter().map(|stage| stage.id)) {
        format!("unknown stage “{shown}”. Did you mean “{meant}”?")
    } else {
        format!("unknown stage “{shown}”. Run `potholes init` to list the stages")
    }
}
