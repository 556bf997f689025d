//! The folder in which `potholes node` saves a run. By default it is `store/WORKLOAD/TIME`, as in Maelstrom.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use std::{fs, io};

use ::node::FinishedRun;
use console::{CliError, atomic_write};
use server::UtcDateTime;

use super::json_report;

/// The folder in which `potholes node` saves the results of its runs by default, relative to the working directory.
const DEFAULT_STORE_FOLDER: &str = "store";
/// The name of the link to the latest run.
const LATEST_SYMLINK_NAME: &str = "latest";

/// Writes all results of a run to a folder.
pub(super) fn write_results_folder(folder: &Path, finished_run: &FinishedRun) -> Result<(), CliError> {
    let logs = folder.join("node-logs");
    std::fs::create_dir_all(&logs).map_err(|error| CliError::from_file_io(&logs, error))?;
    atomic_write::write_records_atomically(&folder.join("history.edn"), |file| {
        finished_run.write_history("history.edn", file)
    })?;
    atomic_write::write_records_atomically(&folder.join("run.jsonl"), |file| {
        finished_run.write_run_as_json_lines(file)
    })?;
    atomic_write::write_atomically(
        &folder.join("results.json"),
        serde_json::to_vec_pretty(&json_report(finished_run))?,
    )?;
    atomic_write::write_atomically(&folder.join("results.edn"), finished_run.report.to_results_edn())?;
    for (name, said) in &finished_run.said {
        let line = |(at, line): &(Duration, String)| format!("{:.6} {line}\n", at.as_secs_f64());
        atomic_write::write_atomically(
            &logs.join(format!("{name}.log")),
            said.iter().map(line).collect::<String>(),
        )?;
    }
    Ok(())
}

/// Saves a run's results in a new folder under `store/WORKLOAD`, points the `latest` symbolic links at that folder, and returns
/// its path.
pub(super) fn write_default_results_folder(finished_run: &FinishedRun) -> Result<PathBuf, CliError> {
    let (store, workload) = (Path::new(DEFAULT_STORE_FOLDER), finished_run.report.workload.name());
    let runs = store.join(workload);
    let name = create_run_folder(&runs).map_err(|error| CliError::from_file_io(&runs, error))?;
    write_results_folder(&runs.join(&name), finished_run)?;
    for (parent, target) in [(store, Path::new(workload).join(&name)), (&runs, PathBuf::from(&name))] {
        let link = parent.join(LATEST_SYMLINK_NAME);
        replace_symlink(&link, &target).map_err(|error| CliError::from_file_io(&link, error))?;
    }
    Ok(runs.join(name))
}

/// Creates a folder that is named after the current time, such as `20260301T140509Z`, and returns its name.
fn create_run_folder(parent: &Path) -> io::Result<String> {
    fs::create_dir_all(parent)?;
    let time = UtcDateTime::from_system_time(SystemTime::now()).to_file_name();
    let (mut name, mut attempt) = (time.clone(), 1);
    loop {
        match fs::create_dir(parent.join(&name)) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => attempt += 1,
            created => return created.map(|()| name),
        }
        name = format!("{time}-{attempt}");
    }
}

/// Points a symbolic link at a folder. Anything else of that name is left alone, and is an error.
#[cfg(unix)]
fn replace_symlink(link: &Path, target: &Path) -> io::Result<()> {
    if link.is_symlink() {
        fs::remove_file(link)?;
    }
    std::os::unix::fs::symlink(target, link)
}

/// Writes the path `target` to a text file named like `link`, with the extension `.txt`. This stands in for a symbolic link,
/// which needs privileges on Windows.
#[cfg(not(unix))]
fn replace_symlink(link: &Path, target: &Path) -> io::Result<()> {
    fs::write(link.with_extension("txt"), target.to_string_lossy().as_bytes())
}
