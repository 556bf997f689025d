//! Works out which executable starts a node's program, and with what arguments.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use crate::RunConfig;

/// The names of Python on Windows, best first. A virtual environment has only `python`, and python.org's installer may add only `py`.
const WINDOWS_PYTHON_NAMES: [&str; 3] = ["python", "py", "python3"];

/// Returns `config` with the absolute path of the executable to start, or else the name of the program that is missing.
pub(crate) fn resolve(config: &RunConfig) -> Result<RunConfig, PathBuf> {
    let python = cfg!(windows).then_some(|| choose_python(find_windows_pythons()));
    let (program, script) = resolve_program(&config.program, python)?;
    let arguments = script.into_iter().map(OsString::from).chain(config.arguments.clone()).collect();
    Ok(RunConfig { program, arguments, ..config.clone() })
}

/// Returns the executable, and the script to pass to it, if any. `find_python` is given on Windows, which ignores a script's `#!`
/// line and usually has no `python3`.
fn resolve_program(
    program: &Path,
    find_python: Option<impl Fn() -> Option<PathBuf>>,
) -> Result<(PathBuf, Option<PathBuf>), PathBuf> {
    // A file that is not executable counts too, so that the error can say so.
    let find = || {
        let file = Some(program.to_owned()).filter(|path| path.is_file());
        let found = file.or_else(|| which::which(program).ok());
        found.and_then(|path| std::path::absolute(path).ok()).ok_or_else(|| program.to_owned())
    };
    match find_python {
        Some(python) if ["python", "python3"].iter().any(|name| program == Path::new(name)) => {
            Ok((python().ok_or("python")?, None))
        }
        Some(python) if program.extension().is_some_and(|it| it.eq_ignore_ascii_case("py")) => {
            let script = find()?;
            Ok((python().ok_or("python")?, Some(script)))
        }
        _ => Ok((find()?, None)),
    }
}

fn find_windows_pythons() -> impl Iterator<Item = PathBuf> {
    WINDOWS_PYTHON_NAMES.into_iter().flat_map(which::which_all_global).flatten()
}

/// Picks the first candidate outside `WindowsApps`, where Windows keeps a `python.exe` that may only advertise its store.
fn choose_python(candidates: impl Iterator<Item = PathBuf>) -> Option<PathBuf> {
    candidates.min_by_key(|path| path.parent().is_some_and(|folder| folder.ends_with("WindowsApps")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stores_python_is_the_last_resort() {
        let [store, first, second] =
            ["WindowsApps/python.exe", "venv/python.exe", "Windows/py.exe"].map(PathBuf::from);
        assert_eq!(choose_python([store.clone(), first.clone(), second].into_iter()), Some(first));
        assert_eq!(choose_python([store.clone()].into_iter()), Some(store));
    }

    #[test]
    fn windows_passes_a_script_to_python() {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/programs/bad.py");
        let python = PathBuf::from("py.exe");
        let found = Some(|| Some(python.clone()));
        assert_eq!(resolve_program(&script, found), Ok((python.clone(), Some(script.clone()))));
        assert_eq!(resolve_program(Path::new("python3"), found), Ok((python.clone(), None)));
        assert_eq!(resolve_program(Path::new("missing.py"), found), Err("missing.py".into()));
        assert_eq!(resolve_program(&script, Some(|| None)), Err("python".into()));
        assert_eq!(resolve_program(&script, found.filter(|_| false)), Ok((script, None)));
    }
}
