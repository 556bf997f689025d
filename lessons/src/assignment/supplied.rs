//! The modules that an assignment supplies. They are a part of the starter program, and replace whatever is handed in under their
//! names.

use super::Assignment;
use sim::ProgramSource;
use sim::code::files::{self, FilesError, ProgramFile};

/// Returns `program` with the files that `starter` supplies. No other file counts as supplied in the result.
pub(super) fn restore(
    starter: Option<&ProgramSource>,
    program: &ProgramSource,
) -> Result<ProgramSource, FilesError> {
    let mut given = starter.map(|starter| files::split(starter.text())).unwrap_or_default();
    if program.is_external() || !given.iter().any(|file| file.is_supplied) {
        return Ok(program.clone());
    }
    let mut own = files::split(program.text());
    if !files::has_headers(program.text()) {
        own[0].name.clone_from(&given[0].name);
    }
    own.iter_mut().for_each(|file| file.is_supplied = false);
    given.retain(|file| file.is_supplied);
    for supplied in given {
        match own.iter_mut().skip(1).find(|file| file.name.eq_ignore_ascii_case(&supplied.name)) {
            Some(file) => *file = supplied,
            None => own.push(supplied),
        }
    }
    let text = files::join(&own)?;
    // An unchanged program keeps its compiled form.
    Ok(if text == program.text() { program.clone() } else { ProgramSource::new(&text) })
}

impl Assignment {
    fn starter(&self) -> Option<&ProgramSource> {
        self.given.as_ref()?.run.parameters.code()
    }

    /// The files that students start from, including the supplied ones. The first is the main file.
    #[doc(hidden)]
    pub fn starter_files(&self) -> Vec<ProgramFile> {
        let mut all = self.starter().map(|starter| files::split(starter.text())).unwrap_or_default();
        // The text of a single-file program does not have the file's name.
        if let [only] = &mut all[..]
            && let Some(name) = super::programs::main_file_name(&self.text)
        {
            only.name = name;
        }
        all
    }

    /// Returns `program` with this assignment's supplied files, as it is graded.
    ///
    /// # Errors
    /// The files do not form a program, because of their names or sizes.
    #[doc(hidden)]
    pub fn with_supplied_files(&self, program: &ProgramSource) -> Result<ProgramSource, FilesError> {
        restore(self.starter(), program)
    }
}
