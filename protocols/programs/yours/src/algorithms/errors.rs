//! Decides who can have caused an error in a workload, and words it.

use super::Algorithm;
use crate::settings::Settings;
use serde_json::{Map, Value as Json};
use sim::lab::LabError;
use sim::{ActorId, Parameters};
use text::shorten;

/// The exceptions that correct code raises when it is given data of the wrong shape or size. A limit has no name.
const DATA_ERRORS: [&str; 7] =
    ["KeyError", "IndexError", "TypeError", "ValueError", "AssertionError", "ZeroDivisionError", ""];
/// The types of the values in a response.
const JSON_TYPES: [&str; 7] = ["NoneType", "bool", "int", "float", "str", "list", "dict"];

/// An error in a workload's `Client` or `Checker`.
#[derive(Clone, Debug)]
pub(crate) struct WorkloadError {
    /// The error's line in the workload, or 0 if it has no particular line.
    pub line: u32,
    pub text: String,
    /// Whether malformed data can cause an error of this kind.
    pub can_come_from_data: bool,
}

impl WorkloadError {
    /// An error in what a class has returned or consumed.
    pub fn of_class(text: String) -> Self {
        Self { line: 0, text, can_come_from_data: true }
    }

    pub fn of_exception(error: &python::Error, text: String) -> Self {
        let is_data_error = DATA_ERRORS.contains(&error.type_name.as_str())
            || missing_attribute(error).is_some_and(|(class, _)| JSON_TYPES.contains(&class));
        let can_come_from_data = is_data_error && error.kind != python::ErrorKind::Unsupported;
        Self { line: error.line, text, can_come_from_data }
    }
}

impl From<&sim::lab::code::ProgramError> for WorkloadError {
    fn from(error: &sim::lab::code::ProgramError) -> Self {
        Self { line: error.line, text: error.text.clone(), can_come_from_data: false }
    }
}

/// The class and the attribute that an `AttributeError` names. Like CPython's, the exception has them only in its message.
pub(crate) fn missing_attribute(error: &python::Error) -> Option<(&str, &str)> {
    let quoted = error.message.strip_prefix('\'').filter(|_| error.type_name == "AttributeError")?;
    let (class, rest) = quoted.split_once("' object has no attribute '")?;
    Some((class, rest.split('\'').next()?))
}

/// Finds the uses of undefined names in a lab's workload, and in the supplied files that its program imports, without running them.
pub fn undefined_names(parameters: &Parameters) -> Vec<LabError> {
    let settings = Settings::of(parameters);
    let mut errors = settings
        .program
        .python()
        .map(|program| program.undefined_names_in_supplied_files())
        .unwrap_or_default();
    if let Some(algorithm) = Algorithm::of(parameters)
        && let Ok(script) = algorithm.script()
    {
        errors.extend(script.undefined_names().into_iter().map(|(line, name)| {
            let error = WorkloadError { line, text: undefined_name(name), can_come_from_data: false };
            algorithm.lab_error("workload", &error, None)
        }));
    }
    errors
}

pub(crate) fn undefined_name(name: &str) -> String {
    format!("the name “{name}” is not defined")
}

pub(crate) fn describe_response(client: ActorId, body: &Map<String, Json>) -> String {
    format!("the response to {client}, {}", serde_json::json!(body))
}

impl Algorithm {
    /// The first line of the workload that contains `text`, or 0.
    pub(super) fn workload_line_with(&self, text: &str) -> u32 {
        let mut lines = (1..).zip(self.files.workload.lines());
        lines.find(|(_, line)| line.contains(text)).map_or(0, |(number, _)| number)
    }

    /// Describes an error in the workload's `class`. `latest_output` is the last response or log line that the class was given.
    pub(crate) fn lab_error(
        &self,
        class: &str,
        error: &WorkloadError,
        latest_output: Option<String>,
    ) -> LabError {
        let line = match error.line {
            0 => self.workload_line_with(&format!("class {class}")).max(1),
            line => line,
        };
        let owner = match self.own_text {
            Some(_) => "the assignment".to_owned(),
            None => format!("the lab “{}”", self.about.id),
        };
        let text = error.text.trim_end_matches('.');

        let reads_output = ["response", "logged"].iter().any(|name| self.files.workload.contains(name));
        let suspect = latest_output.filter(|_| error.can_come_from_data && reads_output);
        let description = match &suspect {
            None => format!(
                "there is an error in {owner}, at line {line} of the workload: {text}. Its author must correct it"
            ),
            Some(output) => format!(
                "the {class} failed at line {line} of the workload: {text}. It had last been given {}. If the program's \
                 output is malformed, correct the program. Otherwise this is an error in {owner}",
                shorten::to_fit(output, 160)
            ),
        };
        LabError { file: None, line, description, is_certain: suspect.is_none() }
    }
}
