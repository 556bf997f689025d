//! The modules that an assignment supplies. They are a part of the starter program. A supplied module replaces whatever is handed
//! in under its name, whereas a default module is used only if nothing is.

use crate::assignment::Assignment;
use sim::ProgramSource;
use sim::lab::code::Language;
use sim::lab::code::files::{self, FilesError, ProgramFile};

/// Returns `program` with the files that `starter` supplies. No other file counts as supplied in the result.
pub(crate) fn restore(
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

/// Returns `program` with those of the starter's files that are among the `defaults` and that it lacks.
pub(crate) fn add_defaults(
    starter: Option<&ProgramSource>,
    defaults: &[&str],
    program: &ProgramSource,
) -> Result<ProgramSource, FilesError> {
    if defaults.is_empty() || program.is_external() || Language::of(program.text()) != Language::Python {
        return Ok(program.clone());
    }

    let mut given = starter.map(|starter| files::split(starter.text())).unwrap_or_default();
    let mut own = files::split(program.text());
    if let Some(main) = given.first().filter(|_| !files::has_headers(program.text())) {
        own[0].name.clone_from(&main.name);
    }

    let is_missing = |name: &str| !own.iter().any(|file| file.name.eq_ignore_ascii_case(name));
    given.retain(|file| defaults.contains(&file.name.as_str()) && is_missing(&file.name));
    if given.is_empty() {
        return Ok(program.clone());
    }
    Ok(ProgramSource::new(&files::join(&[own, given].concat())?))
}

impl Assignment {
    fn starter(&self) -> Option<&ProgramSource> {
        self.given.as_ref()?.run.parameters.code()
    }

    /// The files that students start from, including the supplied ones. The first is the main file.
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

    /// Returns `program` with this assignment's supplied files and the default modules that it lacks, as it is graded.
    ///
    /// # Errors
    /// The files do not form a program, because of their names or sizes.
    pub fn with_supplied_files(&self, program: &ProgramSource) -> Result<ProgramSource, FilesError> {
        let defaults = super::programs::default_module_names(&self.text);
        restore(self.starter(), &add_defaults(self.starter(), &defaults, program)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1\nsurvives: 5\n---\n\
        ```program main.py\nimport log\nclass Node:\n    def request(self, r): pass\n```\n\
        ```default log.py\nOURS = 1\n```\n```default\nan example\n```\n";

    #[test]
    fn a_default_module_is_used_only_if_the_program_lacks_it() {
        let assignment = Assignment::parse("echo.md", TEXT).unwrap();
        let starter = assignment.starter_files();
        assert_eq!(starter[1], ProgramFile::new("log.py", "OURS = 1\n"));
        assert_eq!(assignment.handout(), "```default\nan example\n```\n");

        let graded = |own: &[ProgramFile]| {
            let program = ProgramSource::new(&files::join(own).unwrap());
            files::split(assignment.with_supplied_files(&program).unwrap().text())
        };
        let replaced = [starter[0].clone(), ProgramFile::new("log.py", "MINE = 1\n")];
        assert_eq!(graded(&starter[..1]), starter);
        assert_eq!(graded(&replaced), replaced);
    }
}
