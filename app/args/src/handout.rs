//! The arguments of `potholes handout` and `potholes add-key`.

use std::path::PathBuf;

use clap::Args;

pub(crate) const HANDOUT_EXAMPLE: &str = "\
Examples:
  potholes handout homework.md -o site/homework.md
  potholes handout homework -o site";

pub(crate) const ADD_KEY_NOTE: &str = "\
A new key gives every student another variant and other exercises, so add it before you hand the
assignment out. A file that has a key is left as it is.";

#[derive(Debug, Clone, Args)]
pub struct HandoutArgs {
    /// Your assignment, or a folder of assignments and lessons.
    #[arg(value_name = "FILE|FOLDER")]
    pub source: PathBuf,
    /// The file or folder to write. It replaces an earlier students' copy, but never a teacher's file.
    #[arg(short, long, value_name = "FILE.md|FOLDER")]
    pub output: PathBuf,
    /// Allow exercises without a teacher's key, for an assignment that students have already started.
    #[arg(long)]
    pub without_key: bool,
}

#[derive(Debug, Clone, Args)]
pub struct AddKeyArgs {
    /// Your assignment, or a folder of assignments.
    #[arg(value_name = "FILE|FOLDER")]
    pub path: PathBuf,
}
