//! Opens program files that were dropped on the window or saved in another editor. The draft that they replace is backed up.

use actions::{RunEdit, SidePanelTab};
use sim::lab::code::files::{self, FilesError, ProgramFile};
use sim::lab::code::{Language, ProgramSource};

use super::outside_file::{decode, is_tool_file};
use super::zip::ZippedProgram;
use crate::State;

fn is_python_file(name: &str) -> bool {
    name.to_lowercase().ends_with(".py")
}

fn is_imported(file: &ProgramFile, importers: &[ProgramFile]) -> bool {
    let imports = |other: &ProgramFile| {
        files::imported_modules(&other.text)
            .into_iter()
            .any(|module| file.name.strip_suffix(".py") == Some(module))
    };
    importers.iter().any(|other| other.name != file.name && imports(other))
}

/// Combines the `opened` Python files with the editor's `program`.
///
/// A file replaces the one with its name, or else is added. If it is a new main file, only the old files that are imported stay.
fn merge(program: Option<&str>, mut opened: Vec<ProgramFile>) -> Result<String, FilesError> {
    let python = program.filter(|it| Language::detect(it) != Some(Language::Rhai));
    let mut old = python.map(files::split).unwrap_or_default();
    let names_node = |text: &str| Language::Python.tokenize(text).any(|(range, _)| &text[range] == "Node");
    let could_be_main = |file: &ProgramFile| {
        let is_module = old.iter().skip(1).any(|it| it.name == file.name) || is_imported(file, &old);
        !is_module
            && !is_imported(file, &opened)
            && (names_node(&file.text) || old.len() <= 1 && opened.len() == 1)
    };
    let usual = opened.iter().position(|it| it.name == files::DEFAULT_MAIN_FILE && could_be_main(it));
    let same = opened.iter().position(|it| old.first().is_some_and(|main| main.name == it.name));
    let main =
        same.or(usual).or_else(|| opened.iter().position(could_be_main)).or(old.is_empty().then_some(0));
    if let Some(main) = main.filter(|_| same.is_none()) {
        opened[..=main].rotate_right(1);
        old.drain(..old.len().min(1));
        while let Some(index) = old.iter().position(|it| is_imported(it, &opened)) {
            let module = old.remove(index);
            if opened.iter().all(|it| it.name != module.name) {
                opened.push(module);
            }
        }
        return files::join(&opened);
    }
    for file in opened {
        match old.iter_mut().find(|it| it.name == file.name) {
            Some(replaced) if replaced.is_supplied => {}
            Some(replaced) => *replaced = file,
            None => old.push(file),
        }
    }
    files::join(&old)
}

impl State {
    /// Opens files that the user has dropped or chosen together. The Python files among them form one program, which opens last,
    /// so that it joins an assignment that came with it.
    pub fn open_files(&mut self, dropped: &[(String, Vec<u8>)]) {
        if let [(name, bytes)] = dropped {
            return self.open_file(name, bytes);
        }
        let mut python = Vec::new();
        for (name, bytes) in dropped {
            if !is_python_file(name) {
                self.open_file(name, bytes);
            } else if !is_tool_file(name) {
                python.push((name.as_str(), bytes.as_slice()));
            }
        }
        if let Err(error) = self.open_program_files(&python) {
            self.toasts.show_message(format!("Cannot open the program: {error}"));
        }
    }

    /// Opens program files, given their names and contents, in the editor and runs the program.
    ///
    /// # Errors
    /// If a file is not text, or the files exceed a limit or cannot form a program. Nothing has changed then.
    pub(crate) fn open_program_files(&mut self, opened: &[(&str, &[u8])]) -> Result<(), String> {
        let opened: Vec<ProgramFile> =
            opened.iter().map(|(name, bytes)| decode(name, bytes)).collect::<Result<_, _>>()?;
        let program = match opened.as_slice() {
            [] => return Ok(()),
            [only] if !is_python_file(&only.name) || files::has_headers(&only.text) => only.text.clone(),
            _ => {
                let shown = self.restorable_program_draft().or(self.program_text());
                run::on_demand::call(|| merge(shown, opened)).map_err(|error| error.to_string())?
            }
        };
        self.show_outside_program(&program)
    }

    /// Opens the program in a zip file, with the assignment that lies beside it.
    pub(crate) fn open_zipped_program(&mut self, bytes: &[u8]) -> Result<(), String> {
        let open = self.assignment.as_ref().map(|open| open.definition());
        let ZippedProgram { text, assignment, left_out } = ZippedProgram::read(bytes, open)?;

        // If the same assignment is already open, that copy may be newer than the one in the archive.
        if let Some(assignment) =
            assignment.filter(|zipped| open.is_none_or(|open| open.title != zipped.title))
        {
            self.open_assignment(assignment);
        }
        self.show_outside_program(&text)?;
        if !left_out.is_empty() {
            self.toasts
                .show_message(format!("Left out {}, which the program does not import", left_out.join(", ")));
        }
        Ok(())
    }

    fn show_outside_program(&mut self, program: &str) -> Result<(), String> {
        self.run_outside_program(program)?;
        (self.page, self.overlay) = (None, None);
        self.show_tab(SidePanelTab::CodeEditor);
        Ok(())
    }

    /// Runs a program that was written elsewhere, with the open assignment's supplied files. If the open lab takes no such program,
    /// it first opens one that does.
    pub fn run_outside_program(&mut self, program: &str) -> Result<(), String> {
        let mut program = ProgramSource::new(program);
        let is_sql = Language::detect(program.text()) == Some(Language::Sql);
        if self.program_text().is_none()
            || self.lab().runs_sql() != is_sql && Language::detect(program.text()).is_some()
        {
            let takes_programs = |lab: &&&dyn sim::Lab| {
                lab.code(&sim::Parameters::defaults(lab.parameters())).is_some() && lab.runs_sql() == is_sql
            };
            self.open_lab(
                *catalog::labs().iter().find(takes_programs).ok_or("none of the labs can run a program")?,
            );
        } else if let Some(open) = &self.assignment {
            program = open.definition().with_supplied_files(&program).map_err(|error| error.to_string())?;
        }
        if self.program_text() == Some(program.text()) {
            self.replace_draft(program.text());
        } else {
            self.apply_run_edit(RunEdit::Code(program.text().to_owned()));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim::lab::code::MAX_PROGRAM_BYTES;

    use super::*;
    use crate::storage::saved_state::SavedState;

    const NODE: &str = "import log\nclass Node:\n    def request(self, r): pass\n";

    fn drop_files(state: &mut State, files: &[(&str, &str)]) -> Vec<String> {
        state.open_files(&Vec::from_iter(
            files.iter().map(|(name, text)| ((*name).to_owned(), text.as_bytes().to_vec())),
        ));
        files::split(state.program_text().unwrap()).into_iter().map(|it| it.name).collect()
    }

    #[test]
    fn a_program_file_opens_in_the_editor_however_it_was_saved() {
        let program = "fn request(r) {\n    reply(r);\n}\n";
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_file("Mine.RHAI", format!("\u{feff}{}", program.replace('\n', "\r\n")).as_bytes());
        assert_eq!((state.program_text(), state.saved.layout.tab), (Some(program), SidePanelTab::CodeEditor));
        let program = "class Node:\n\tdef request(self, r):\n\t\treply(r)\n";
        state.open_file("Node.PY", format!("\u{feff}{}", program.replace('\n', "\r\n")).as_bytes());
        assert_eq!((state.program_text(), state.lab().read_code(program)), (Some(program), Ok(())));
        for refused in [b"\x89PNG".to_vec(), vec![b' '; MAX_PROGRAM_BYTES + 1]] {
            assert!(state.open_program_files(&[("a.py", &refused)]).is_err());
            assert_eq!(state.program_text(), Some(program));
        }
    }

    #[test]
    fn files_that_are_dropped_together_or_one_by_one_form_a_program() {
        let mut state = State::at_welcome_screen(SavedState::default());
        let all =
            [("log.py", "x = 1"), ("potholes.py", "Node"), ("kv.py", NODE), ("test_log.py", "import log")];
        assert_eq!(drop_files(&mut state, &all), ["kv.py", "log.py"]);

        let edited = state.program_text().unwrap().replace("pass", "return");
        state.save_program_draft(&edited);
        drop_files(&mut state, &[("log.py", "x = 2")]);
        assert_eq!(
            state.program_text().unwrap(),
            edited.replace("x = 1", "x = 2"),
            "other files keep their edits"
        );
        assert_eq!(drop_files(&mut state, &[("extra.py", "y = 1")]), ["kv.py", "log.py", "extra.py"]);

        let before = state.program_text().unwrap().to_owned();
        assert_eq!(drop_files(&mut state, &[("other.py", NODE)]), ["other.py", "log.py"]);
        assert_eq!(state.earlier_drafts()[0], before);
        assert_eq!(drop_files(&mut state, &[("a.py", ""), ("not-a-module.py", "")]), ["other.py", "log.py"]);
        assert!(state.toasts.visible_toasts().last().unwrap().text.contains("not-a-module.py"));
        drop_files(&mut state, &[("program.py", &before)]);
        assert_eq!(state.program_text().unwrap(), before, "a saved program comes back whole");

        drop_files(&mut state, &[("alone.py", "class Node: pass")]);
        drop_files(&mut state, &[("kv.py", NODE)]);
        assert_eq!(drop_files(&mut state, &[("log.py", "x = 1")]), ["main.py", "log.py"]);
    }

    #[test]
    fn a_dropped_file_cannot_replace_or_remove_a_supplied_one() {
        let text = format!(
            "---\ntitle: T\nlab: yours language=python\nsurvives: 1\n---\n```program main.py\n{NODE}```\n```supplied log.py\nx = 1\n```\n"
        );
        let mut state = State::at_welcome_screen(SavedState::default());
        for dropped in [&[("log.py", "x = 2"), ("a.md", &*text)][..], &[("mine.py", "class Node: pass")]] {
            drop_files(&mut state, dropped);
            let log = files::split(state.program_text().unwrap()).remove(1);
            assert_eq!((log.text.trim(), log.is_supplied), ("x = 1", true));
        }
    }
}
