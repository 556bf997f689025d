//! Explains a failed import by what is on disk, which the interpreter cannot see.

use std::path::Path;

use console::CliError;
use console::program_folder::load_program;
use sim::ProgramSource;
use sim::lab::code::files;

/// Reads the program that `--code` names, and refuses it if [`explain`] knows why it cannot run.
pub(crate) fn load_checking_imports(path: &Path) -> Result<ProgramSource, CliError> {
    let program = load_program(path)?;
    explain(program.text(), path).map_or(Ok(program), |explanation| Err(CliError::Other(explanation)))
}

/// If `program` fails at the import of a subfolder, or of a file whose name has other capitals, says so. `path` is its main file or
/// its folder.
pub(crate) fn explain(program: &str, path: &Path) -> Option<String> {
    let path = path.canonicalize().ok()?;
    let folder = if path.is_dir() { &path } else { path.parent()? };
    let program_files = files::spans(program);
    let is_loaded = |module: &str| program_files.iter().any(|file| file.module() == module);
    let find_advice = |code: &str| {
        let missing = files::imported_modules(code).into_iter().filter(|module| !is_loaded(module));
        missing.filter_map(|module| advice_for(module, folder)).next_back()
    };

    // Few programs have such an import, and only those are compiled here. It may still be harmless, as `import time` is beside `Time.py`.
    find_advice(program)?;
    let line = yours::languages::program::Program::validate(program).err()?.line;
    let advice = find_advice(program.lines().nth(line.checked_sub(1)? as usize)?)?;
    Some(format!("{}: {advice}", files::locate(program, line)))
}

fn names_in(folder: &Path) -> impl Iterator<Item = String> {
    folder.read_dir().into_iter().flatten().filter_map(|entry| entry.ok()?.file_name().into_string().ok())
}

fn advice_for(module: &str, folder: &Path) -> Option<String> {
    if names_in(&folder.join(module)).any(|name| name.ends_with(".py")) {
        return Some(format!(
            "“{module}” is a subfolder, but a program's files must all be in one folder. Move them beside the main file, and import each by its own name"
        ));
    }

    let wanted = format!("{module}.py");
    let found =
        names_in(folder).find(|name| *name != wanted && name.to_lowercase() == wanted.to_lowercase())?;
    Some(format!(
        "there is no module “{module}”, because imports are case-sensitive and the file is called {found}. Rename it to {wanted}"
    ))
}
