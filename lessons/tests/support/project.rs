//! Loads the project's stages, and the programs that their tests must accept or reject.

use crate::repairs::apply;
use lessons::Assignment;
use lessons::assignment::format::includes;
use lessons::library::project::{self, STAGES, Stage};
use sim::ProgramSource;
use sim::lab::code::files::{self, ProgramFile};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// Converts a path that is relative to the repository's root.
fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

/// Returns a stage as its teacher has it, with its solution.
pub fn load(stage: &Stage) -> &'static Assignment {
    static PARSED: [OnceLock<Assignment>; STAGES.len()] = [const { OnceLock::new() }; STAGES.len()];
    PARSED[stage.number as usize - 1].get_or_init(|| read_stage(stage))
}

fn read_stage(stage: &Stage) -> Assignment {
    let folder = in_repository("lessons/project");
    let mut read = |path: &str| fs::read_to_string(folder.join(path)).map_err(|error| error.to_string());
    let name = format!("{}.md", stage.name());
    let text = read(&name).unwrap();
    Assignment::parse(&name, &includes::expand(&name, &text, &mut read).unwrap()).unwrap()
}

/// Returns one of a stage's programs: `starter`, `solution`, `released`, `second` or a folder such as `lazy/one-group`.
/// It includes the stage's supplied and default modules.
pub fn program(stage: &Stage, name: &str) -> ProgramSource {
    let folder = match name {
        "starter" => return load(stage).given.as_ref().unwrap().run.parameters.code().unwrap().clone(),
        "solution" => return load(stage).solution.as_ref().unwrap().run.parameters.code().unwrap().clone(),
        "released" => format!("tests/released/c4d5c14/solutions/{}", stage.number),
        "second" => format!("tests/programs/project/second/{}", stage.number),
        _ => format!("tests/programs/project/{name}"),
    };
    load(stage).with_supplied_files(&read_program(&in_repository(&folder))).unwrap()
}

fn read_program(folder: &Path) -> ProgramSource {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut modules = Vec::new();
    for path in entries.map(|entry| entry.unwrap().path()) {
        let name = path.file_name().unwrap().to_str().unwrap();
        if name.ends_with(".py") {
            modules.push(ProgramFile::new(name, &fs::read_to_string(&path).unwrap()));
        }
    }

    modules.sort_by_key(|module| (module.name != "main.py", module.name.clone()));
    ProgramSource::new(&files::join(&modules).unwrap())
}

/// An entry of `bugs.txt` or `lazy.txt`: one of a stage's programs, with changes.
pub struct WrongProgram {
    pub stage: &'static Stage,
    pub name: String,
    /// The test that a bug must fail. A lazy solution names none.
    pub test: Option<String>,
    /// The name of the [`program`] that `diff` changes.
    base: String,
    diff: String,
}

impl WrongProgram {
    /// Reads a header, `STAGE NAME [TEST] [from BASE]: SENTENCE`, and the diff below it.
    fn parse(entry: &str) -> Self {
        let (header, diff) = entry.split_once('\n').unwrap_or((entry, ""));
        let (header, _sentence) = header.split_once(':').unwrap();
        let (header, base) = header.split_once(" from ").unwrap_or((header, "solution"));
        let mut words = header.split(' ');
        Self {
            stage: project::find(words.next().unwrap()).unwrap(),
            name: words.next().unwrap().to_owned(),
            test: words.next().map(str::to_owned),
            base: base.to_owned(),
            diff: diff.to_owned(),
        }
    }

    /// The stage's number and the entry's name, as in `7 installs-twice`.
    pub fn label(&self) -> String {
        format!("{} {}", self.stage.number, self.name)
    }

    /// Applies the diff. Panics if it no longer matches.
    pub fn source(&self) -> ProgramSource {
        let base = program(self.stage, &self.base);
        if self.diff.is_empty() { base } else { ProgramSource::new(&apply(&self.diff, base.text())) }
    }
}

fn read_list(path: &str) -> Vec<WrongProgram> {
    let list = fs::read_to_string(in_repository(path)).unwrap();
    list.split("\n== ").skip(1).map(WrongProgram::parse).collect()
}

pub fn bugs() -> Vec<WrongProgram> {
    read_list("lessons/project/bugs.txt")
}

pub fn lazy_solutions() -> Vec<WrongProgram> {
    read_list("tests/programs/project/lazy.txt")
}
