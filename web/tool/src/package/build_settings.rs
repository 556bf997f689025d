//! The settings with which the packaged executable is compiled.
//!
//! Our own call of Cargo and maturin's must agree on all of them, or maturin compiles the app a second time.

use std::env::{self, consts::ARCH};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::commit::{GitCommit, package_timestamp};
use super::tree::FileTree;
use super::write_file;
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// The app's feature that embeds the web app.
const FEATURE: &str = "_embedded-web-app";
/// The environment variable that gives that feature the path of the list of files.
const LIST_VARIABLE: &str = "POTHOLES_WEB_APP_LIST";

/// What a build of the packaged executable needs besides the source code.
pub struct BuildSettings {
    workspace_root: PathBuf,
    web_app_list: PathBuf,
    revision_label: Option<String>,
    unix_time: u64,
}

impl BuildSettings {
    /// Writes the list of `web_files`, which are in `web/dist`, and returns the settings that embed them and record `commit`.
    pub fn prepare(workspace: &Workspace, web_files: &FileTree, commit: Option<&GitCommit>) -> Result<Self> {
        let folder = &workspace.target_dir;
        let web_app_list = folder.join("embedded_web_app.rs");
        let list = format_file_list(&workspace.dist_dir, web_files);
        // Cargo compares modification times, so rewriting an unchanged list would compile the app again.
        if !fs::read_to_string(&web_app_list).is_ok_and(|found| found == list) {
            fs::create_dir_all(folder).map_err(Error::for_file_operation("making", folder))?;
            write_file(&web_app_list, list.as_bytes())?;
        }
        Ok(Self {
            workspace_root: workspace.root.clone(),
            web_app_list,
            revision_label: commit.map(|commit| commit.revision_label.clone()),
            unix_time: package_timestamp(commit),
        })
    }

    /// Adds the settings to `build`, which is `cargo build` or `maturin build`.
    pub fn apply_to(&self, build: &mut Command) {
        build.current_dir(&self.workspace_root);
        build.args(["--manifest-path", "app/Cargo.toml", "--release", "--features", FEATURE]);
        build.env(LIST_VARIABLE, &self.web_app_list).env("SOURCE_DATE_EPOCH", self.unix_time.to_string());
        if let Some(label) = &self.revision_label {
            build.env("POTHOLES_BUILT_FROM", label);
        }
        // These are Rust's defaults. If the variable were unset, maturin would set it for its build alone.
        if cfg!(target_os = "macos") && env::var_os("MACOSX_DEPLOYMENT_TARGET").is_none() {
            build.env("MACOSX_DEPLOYMENT_TARGET", if ARCH == "aarch64" { "11.0" } else { "10.12" });
        }
    }
}

/// Returns a Rust expression for a slice with each file's name and contents. The compiler reads the files from `folder`.
fn format_file_list(folder: &Path, files: &FileTree) -> String {
    let entries = files.files().map(|(name, _)| {
        format!("    ({name:?}, include_bytes!({:?})),\n", folder.join(name).to_string_lossy())
    });
    format!("&[\n{}]\n", entries.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_in_the_list_are_rust_strings() {
        let mut files = FileTree::default();
        files.add("manual/index.html", Vec::new());
        assert_eq!(
            format_file_list(Path::new(r#"C:\new "café"/"#), &files),
            "&[\n    (\"manual/index.html\", include_bytes!(\"C:\\\\new \\\"café\\\"/manual/index.html\")),\n]\n"
        );
    }

    #[test]
    fn the_app_reads_the_feature_and_the_variable_that_are_set() {
        let source = include_str!("../../../../app/window/src/files/web_app/embedded.rs");
        assert!(source.contains(&format!("feature = {FEATURE:?}")));
        assert!(source.contains(&format!("env!({LIST_VARIABLE:?})")));
    }
}
