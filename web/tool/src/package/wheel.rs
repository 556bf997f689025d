//! Builds the Python wheel with maturin, which `app/pyproject.toml` configures.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::build_settings::BuildSettings;
use super::tree::FileTree;
use super::write_file;
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// Where `app/pyproject.toml` expects everything that the wheel holds besides the executable.
const DATA_FOLDER: &str = "target/wheel/data";
const OUTPUT_FOLDER: &str = "target/wheel/output";

/// Returns the name and bytes of a wheel with the executable and the files in `data`.
pub fn build_wheel(
    maturin: &Path,
    workspace: &Workspace,
    data: &FileTree,
    settings: &BuildSettings,
) -> Result<(String, Vec<u8>)> {
    let [data_folder, output] = [DATA_FOLDER, OUTPUT_FOLDER].map(|folder| workspace.root.join(folder));
    for folder in [&data_folder, &output].into_iter().filter(|folder| folder.exists()) {
        fs::remove_dir_all(folder).map_err(Error::for_file_operation("emptying", folder))?;
    }
    for (name, file) in data.files() {
        let path = data_folder.join(name);
        let folder = path.parent().unwrap_or(&data_folder);
        fs::create_dir_all(folder).map_err(Error::for_file_operation("making", folder))?;
        write_file(&path, &file.bytes)?;
    }
    let mut command = Command::new(maturin);
    command.args(["build", "--out"]).arg(&output);
    settings.apply_to(&mut command);
    let failed = |how: String| Error::SubprocessFailed { program: "maturin".to_owned(), how };
    let status = command.status().map_err(|error| failed(error.to_string()))?;
    if !status.success() {
        return Err(failed(status.to_string()));
    }
    let mut written = fs::read_dir(&output).map_err(Error::for_file_operation("reading", &output))?.flatten();
    let wheel: PathBuf = written.next().ok_or_else(|| failed("it wrote no wheel".to_owned()))?.path();
    let bytes = fs::read(&wheel).map_err(Error::for_file_operation("reading", &wheel))?;
    Ok((wheel.file_name().unwrap_or_default().to_string_lossy().into_owned(), bytes))
}

#[cfg(test)]
mod tests {
    #[test]
    fn maturin_reads_the_folder_that_is_written() {
        let settings = include_str!("../../../../app/pyproject.toml");
        assert!(settings.contains(&format!("data = \"../{}\"", super::DATA_FOLDER)));
    }
}
