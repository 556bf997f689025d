//! Reads a learner's program from disk: its main file, and the files beside it that it imports.

use crate::CliError;
use sim::ProgramSource;
use sim::lab::code::files::{self, DEFAULT_MAIN_FILE, FilesError, ProgramFile, may_be_main_file};
pub use sim::lab::code::files::{NoMainFile, choose_main_file};
use sim::lab::code::{Language, MAX_PROGRAM_BYTES};
use std::io::Read;
use std::path::{Path, PathBuf};

/// The student's copy of the assignment, in a folder from `potholes init`.
pub const ASSIGNMENT_FILE: &str = "assignment.md";
/// The `potholes` module, which that folder has for editors and for CPython.
pub const PYTHON_MODULE_FILE: &str = "potholes.py";

/// A file in UTF-16 takes two bytes for most characters, and for its byte order mark.
const MAX_FILE_BYTES: u64 = 2 * MAX_PROGRAM_BYTES as u64 + 2;
/// The search for a folder's main file gives up if there are more Python files than this.
const MAX_CANDIDATES: usize = 4 * files::MAX_FILES;

/// Keeps the errors of [`files::follow_imports`] apart, because only those of reading have a path.
enum Failure {
    Files(FilesError),
    Read(CliError),
}

impl From<FilesError> for Failure {
    fn from(error: FilesError) -> Self {
        Self::Files(error)
    }
}

/// Reads the program that `--code` names. `path` is its main file or its folder.
pub fn load_program(path: &Path) -> Result<ProgramSource, CliError> {
    let main = if path.is_dir() { main_file(path)? } else { path.to_owned() };
    let text = files::join(&read_program(&main)?).map_err(|error| error_in(&main, error))?;
    Ok(ProgramSource::from_file(&text, &path.to_string_lossy()))
}

/// Reads `main` and the files in its folder that it imports, directly or not. The main file comes first.
pub fn read_program(main: &Path) -> Result<Vec<ProgramFile>, CliError> {
    read_program_with(main, &[])
}

/// Like [`read_program`], but the result has all the `supplied` files, in place of any with the same names.
pub fn read_program_with(main: &Path, supplied: &[ProgramFile]) -> Result<Vec<ProgramFile>, CliError> {
    let first = read_file(main)?;
    if Language::of(&first.text) != Language::Python {
        return Ok(vec![first]);
    }
    let find_supplied = |name: &str| supplied.iter().find(|file| file.name == name).cloned();
    let mut program = if files::has_headers(&first.text) {
        // The text is a whole program, as the editor saves it.
        files::split(&first.text).into_iter().map(|file| find_supplied(&file.name).unwrap_or(file)).collect()
    } else {
        // A pipe has no folder.
        let resolved = main.canonicalize().ok().filter(|path| path.is_file());
        let folder = resolved.as_deref().and_then(Path::parent);
        let is_usable = files::check_names([first.name.as_str()]).is_ok();
        let first = if is_usable { first } else { ProgramFile::new(DEFAULT_MAIN_FILE, &first.text) };
        let read = |name: &str| match (find_supplied(name), folder) {
            (None, Some(folder)) => read_sibling(folder, name).map_err(Failure::Read),
            (found, _) => Ok(found),
        };
        files::follow_imports(first, read).map_err(|failure| match failure {
            Failure::Files(error) => error_in(main, error),
            Failure::Read(error) => error,
        })?
    };
    for file in supplied {
        if program.iter().all(|other| other.name != file.name) {
            program.push(file.clone());
        }
    }
    Ok(program)
}

/// The file in `folder` that has the name of an assignment's main starter file, if there is one. Grading prefers it too.
pub fn main_file_like(starters: &[ProgramFile], folder: &Path) -> Option<PathBuf> {
    Some(folder.join(&starters.first()?.name)).filter(|path| path.is_file() && !path.is_symlink())
}

/// Finds the main file of the program in `folder`, by the rule of [`choose_main_file`].
pub fn main_file(folder: &Path) -> Result<PathBuf, CliError> {
    let resolved = folder.canonicalize().map_err(|error| CliError::from_file_io(folder, error))?;
    if find_sibling(&resolved, DEFAULT_MAIN_FILE)?.is_some() {
        return Ok(folder.join(DEFAULT_MAIN_FILE));
    }
    let mut names: Vec<String> =
        file_names(&resolved)?.filter(|name| may_be_main_file(name)).take(MAX_CANDIDATES + 1).collect();
    if names.len() > MAX_CANDIDATES {
        let advice = "Rename the program's main file to main.py";
        return Err(error_in(
            folder,
            format!("the folder has more than {MAX_CANDIDATES} Python files. {advice}"),
        ));
    }
    names.sort();
    // An unreadable file may have nothing to do with the program, so it matters only if no other file will do.
    let (mut candidates, mut unreadable) = (Vec::new(), None);
    for name in names {
        match read_sibling(&resolved, &name) {
            Ok(file) => candidates.extend(file),
            Err(error) => unreadable = unreadable.or(Some(error)),
        }
    }
    match (choose_main_file(&candidates), unreadable) {
        (Ok(main), _) => Ok(folder.join(&main.name)),
        (Err(NoMainFile::Missing), Some(error)) => Err(error),
        (Err(error), _) => Err(error_in(folder, error)),
    }
}

fn file_names(folder: &Path) -> Result<impl Iterator<Item = String>, CliError> {
    let entries = std::fs::read_dir(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    Ok(entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok()))
}

/// The path of the file called `name` in `folder`, which must be canonical. A symbolic link may not lead out of the folder.
fn find_sibling(folder: &Path, name: &str) -> Result<Option<PathBuf>, CliError> {
    let path = folder.join(name);
    // Windows and macOS ignore case in file names, but `import` does not.
    if !path.is_file() || !file_names(folder)?.any(|found| found == name) {
        return Ok(None);
    }
    let target = path.canonicalize().map_err(|error| CliError::from_file_io(&path, error))?;
    if target.parent() != Some(folder) {
        return Err(error_in(
            &path,
            "this is a link to a file in another folder. Copy that file here instead",
        ));
    }
    Ok(Some(path))
}

fn read_sibling(folder: &Path, name: &str) -> Result<Option<ProgramFile>, CliError> {
    find_sibling(folder, name)?.as_deref().map(read_file).transpose()
}

/// Reads one file of a program, without its imports.
pub fn read_file(path: &Path) -> Result<ProgramFile, CliError> {
    let to_error = |error| CliError::from_file_io(path, error);
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .map_err(to_error)?
        .take(MAX_FILE_BYTES + 1)
        .read_to_end(&mut bytes)
        .map_err(to_error)?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        return Err(error_in(path, run::format::text_format::ParseRunErrorKind::ProgramTooLong));
    }
    let text =
        lessons::format::text_decoding::decode_text_file(&bytes).map_err(|error| error_in(path, error))?;
    Ok(ProgramFile::new(&path.file_name().unwrap_or_default().to_string_lossy(), &text))
}

fn error_in(path: &Path, error: impl std::fmt::Display) -> CliError {
    CliError::Other(format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: &str = "class Node:\n    pass\n";

    fn folder_with(files: &[(&str, &str)]) -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        folder
    }

    fn names(files: &[ProgramFile]) -> Vec<&str> {
        files.iter().map(|file| file.name.as_str()).collect()
    }

    #[test]
    fn only_imported_siblings_are_read() {
        let files = [
            ("kv.py", "\u{feff}import json, a, potholes, sub.c, b2\r\nclass Node: pass\r\n"),
            ("B2.py", ""),
            ("unused.py", "!"),
            ("potholes.py", NODE),
            ("test_kv.py", NODE),
            ("._kv.py", NODE),
            ("sub/c.py", ""),
            ("b.py", "import kv"),
        ];
        let folder = folder_with(&files);
        let utf16: Vec<u8> = "\u{feff}import b".encode_utf16().flat_map(u16::to_le_bytes).collect();
        std::fs::write(folder.path().join("a.py"), utf16).unwrap();
        let program = load_program(folder.path()).unwrap();
        assert_eq!(names(&files::split(program.text())), ["kv.py", "a.py", "b.py"]);
        assert_eq!(program, load_program(&folder.path().join("kv.py")).unwrap());

        std::fs::write(folder.path().join("saved.py"), program.text()).unwrap();
        assert_eq!(program, load_program(&folder.path().join("saved.py")).unwrap());

        let supplied = [ProgramFile::supplied("z.py", ""), ProgramFile::supplied("a.py", "")];
        let read = read_program_with(&folder.path().join("kv.py"), &supplied).unwrap();
        assert_eq!((names(&read), &read[1]), (vec!["kv.py", "a.py", "z.py"], &supplied[1]));
    }

    #[test]
    fn a_single_file_is_read_as_it_is() {
        let folder = folder_with(&[("node.txt", NODE)]);
        assert_eq!(load_program(&folder.path().join("node.txt")).unwrap().text(), NODE);
    }

    #[cfg(unix)]
    #[test]
    fn a_link_cannot_lead_out_of_the_folder() {
        let folder = folder_with(&[("outside.py", NODE), ("work/kv.py", "import a")]);
        let work = folder.path().join("work");
        for name in ["a.py", "main.py"] {
            std::os::unix::fs::symlink(folder.path().join("outside.py"), work.join(name)).unwrap();
        }
        for error in [read_program(&work.join("kv.py")).unwrap_err(), main_file(&work).unwrap_err()] {
            assert!(error.to_string().contains("another folder"), "{error}");
        }
    }

    #[test]
    fn an_oversized_program_is_refused() {
        for bytes in [MAX_PROGRAM_BYTES, 3 * MAX_PROGRAM_BYTES] {
            let folder = folder_with(&[("main.py", "import a"), ("a.py", &" ".repeat(bytes))]);
            assert!(load_program(folder.path()).unwrap_err().to_string().contains("256 kB"));
        }
    }
}
