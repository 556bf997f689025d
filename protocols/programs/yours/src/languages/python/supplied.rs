//! Recognises the errors in an assignment's supplied files that the learner cannot have caused.

use super::program::{PythonProgram, module_at};
use super::traceback::message;
use crate::algorithms::errors::{missing_attribute, undefined_name};
use python::Error;
use sim::lab::LabError;
use sim::lab::code::files::{self, FileSpan};

impl PythonProgram {
    /// Attributes `error` to the assignment if it is an undefined name, an undefined attribute or an unsupported feature in a
    /// supplied file. Any other exception may come from a caller's arguments.
    #[cold]
    pub(super) fn error_in_supplied_file(&self, error: &Error) -> Option<LabError> {
        let file = self.supplied_file_at(error.line)?;
        let is_never_set = |(class, attribute): (&str, &str)| {
            let is_own_class =
                [':', '('].iter().any(|end| file.text.contains(&format!("class {class}{end}")));
            let is_set = [" =", ":"].iter().any(|end| self.source.contains(&format!(".{attribute}{end}")));
            is_own_class && !is_set
        };
        let is_authors = error.kind == python::ErrorKind::Unsupported
            || matches!(error.type_name.as_str(), "NameError" | "UnboundLocalError")
            || missing_attribute(error).is_some_and(is_never_set);
        is_authors.then(|| lab_error(file, error.line, &message(error)))
    }

    /// The uses of undefined names in the supplied files, which the program must have imported.
    pub fn undefined_names_in_supplied_files(&self) -> Vec<LabError> {
        let uses = self.machine.undefined_names(|line| module_at(&self.source, line)).into_iter();
        uses.filter_map(|(line, name)| {
            Some(lab_error(self.supplied_file_at(line)?, line, &undefined_name(name)))
        })
        .collect()
    }

    fn supplied_file_at(&self, line: u32) -> Option<FileSpan<'_>> {
        files::spans(&self.source)
            .into_iter()
            .rfind(|file| file.lines_before < line)
            .filter(|file| file.is_supplied)
    }
}

/// `line` counts from the start of the whole program.
fn lab_error(file: FileSpan<'_>, line: u32, text: &str) -> LabError {
    let (name, line) = (file.name, line - file.lines_before);
    let description = format!(
        "there is an error in the assignment, at line {line} of {name}: {}. Its author must correct that supplied file",
        text.trim_end_matches('.')
    );
    LabError { file: Some(name.to_owned()), line, description, is_certain: true }
}
