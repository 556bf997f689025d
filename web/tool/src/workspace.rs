//! The paths of the workspace, its build folder and the built web app.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::error::{Error, Result};

/// The folders the tool works in.
pub struct Workspace {
    /// The root of the workspace.
    pub root: PathBuf,
    /// The build folder for the web app. It is separate from the desktop's, so that neither build waits for the other's lock.
    pub target_dir: PathBuf,
    /// The folder of the finished web app.
    pub dist_dir: PathBuf,
}

impl Workspace {
    /// The workspace in which this tool was compiled. Respects `CARGO_TARGET_DIR`.
    pub fn current() -> Self {
        let manifest = Path::new(env!("CARGO_MANIFEST_DIR"));
        let root = manifest.ancestors().nth(2).unwrap_or(manifest).to_owned();
        let target_dir = match env::var_os("CARGO_TARGET_DIR") {
            Some(dir) if !dir.is_empty() => root.join(dir),
            _ => root.join("target").join("web"),
        };
        let dist_dir = root.join("web").join("dist");
        Self { root, target_dir, dist_dir }
    }
}

/// A command for the cargo that runs this tool, or else for the one on the search path.
pub fn cargo_command() -> Command {
    Command::new(env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo")))
}

/// Finds the first executable with one of these names on the search path.
pub fn find_on_path(names: &[&str]) -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    let folders: Vec<PathBuf> = env::split_paths(&path).collect();
    let exe = env::consts::EXE_SUFFIX;
    names
        .iter()
        .flat_map(|name| folders.iter().map(move |folder| folder.join(format!("{name}{exe}"))))
        .find(|file| file.is_file())
}

/// Installs `package` from the npm registry into `folder`.
///
/// # Errors
/// Says why it could not be installed.
pub fn install_npm_package(npm: &Path, package: &str, folder: &Path) -> std::result::Result<(), String> {
    std::fs::create_dir_all(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let output = std::process::Command::new(npm)
        .args(["install", "--no-audit", "--no-fund", "--loglevel=error", "--prefix"])
        .arg(folder)
        .arg(package)
        .output()
        .map_err(|error| format!("cannot start npm: {error}"))?;
    if output.status.success() { Ok(()) } else { Err(format!("npm could not download {package}")) }
}

/// Creates a folder that is deleted when it is dropped. Its name starts with `potholes-` and `purpose`.
pub fn temporary_folder(purpose: &str) -> Result<tempfile::TempDir> {
    tempfile::TempDir::with_prefix(format!("potholes-{purpose}-"))
        .map_err(Error::for_file_operation("making a folder in", &std::env::temp_dir()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_root_is_the_workspace() {
        let workspace = Workspace::current();
        assert!(workspace.root.join("Cargo.lock").is_file());
        assert!(workspace.root.join("web").join("tool").is_dir());
    }
}
