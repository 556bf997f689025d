//! Information about the Git commit that is being packaged.

use std::path::Path;
use std::process::Command;

/// The hash, author and time of the Git commit that is being packaged.
pub struct GitCommit {
    /// The short hash and the date, with a note if the working tree has changes.
    pub revision_label: String,
    /// The author, such as `Ada <ada@example.org>`.
    pub author: String,
    /// The commit time, in seconds since 1970.
    unix_time: u64,
}

impl GitCommit {
    /// The commit that is checked out in `root`, or `None` if that is not a Git checkout.
    pub fn head_of_checkout(root: &Path) -> Option<Self> {
        let output = run_git(
            root,
            &["log", "-1", "--abbrev=10", "--date=short-local", "--format=%h%n%cd%n%ct%n%an <%ae>"],
        )?;
        let mut lines = output.lines();
        let (hash, day) = (lines.next()?, lines.next()?);
        let unix_time = lines.next()?.parse().ok()?;
        let author = lines.next()?.to_owned();
        let changed = !run_git(root, &["status", "--porcelain", "--untracked-files=no"])?.is_empty();
        let revision_label = format!("{hash}, {day}{}", if changed { ", with changes" } else { "" });
        Some(Self { revision_label, author, unix_time })
    }
}

fn run_git(root: &Path, args: &[&str]) -> Option<String> {
    let output = Command::new("git").current_dir(root).env("TZ", "UTC").args(args).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Returns the modification time for packaged files, in seconds since 1970. It is the environment variable `SOURCE_DATE_EPOCH` if
/// set, or else the time of `commit`, or else 0.
pub fn package_timestamp(commit: Option<&GitCommit>) -> u64 {
    let from_environment = std::env::var("SOURCE_DATE_EPOCH").ok().and_then(|seconds| seconds.parse().ok());
    from_environment.or_else(|| commit.map(|commit| commit.unix_time)).unwrap_or_default()
}
