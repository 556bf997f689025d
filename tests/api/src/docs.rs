//! Gets rustdoc's JSON description of each published library in a workspace.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rustdoc_types::{Crate, FORMAT_VERSION};
use serde_json::Value;

use crate::Result;

/// Set while Cargo runs this program in place of rustdoc.
const WRAPPING: &str = "POTHOLES_API_WRAPS_RUSTDOC";
pub const FLAGS: &str = "-Z unstable-options --output-format json --document-private-items --document-hidden-items --cap-lints allow";

pub fn is_wrapping_rustdoc() -> bool {
    std::env::var_os(WRAPPING).is_some()
}

/// Runs rustdoc with its unstable JSON output allowed. Setting `RUSTC_BOOTSTRAP` for all of Cargo would rebuild the dependencies,
/// because their build scripts watch it.
pub fn run_rustdoc(args: &[String]) -> Result<bool> {
    Ok(Command::new("rustdoc").args(args).env("RUSTC_BOOTSTRAP", "1").status()?.success())
}

/// Runs a command that must succeed, and returns its standard output.
pub fn output(command: &mut Command) -> Result<Vec<u8>> {
    let done = command.stderr(Stdio::inherit()).output().map_err(|error| format!("{command:?}: {error}"))?;
    if done.status.success() { Ok(done.stdout) } else { Err(format!("{command:?} failed").into()) }
}

/// Documents the workspace at `root`, and returns the JSON file of each published library by the library's name.
pub fn build(root: &Path) -> Result<BTreeMap<String, PathBuf>> {
    let cargo = |args: &str| {
        let mut command = Command::new("cargo");
        // Two checkouts must not share build artefacts.
        command.args(args.split(' ')).current_dir(root).env("CARGO_TARGET_DIR", "target");
        command
    };
    let mut doc = cargo("doc --quiet --workspace --lib --no-deps");
    output(doc.env("RUSTDOC", std::env::current_exe()?).env(WRAPPING, "1").env("RUSTDOCFLAGS", FLAGS))?;
    let metadata: Value =
        serde_json::from_slice(&output(&mut cargo("metadata --no-deps --format-version 1"))?)?;
    let published = items(&metadata["packages"]).filter(|package| package["publish"].is_null());
    let libraries = published
        .flat_map(|package| items(&package["targets"]))
        .filter(|target| items(&target["kind"]).any(|kind| kind == "lib" || kind == "proc-macro"));
    let names = libraries.filter_map(|target| target["name"].as_str());
    Ok(names.map(|name| (name.to_owned(), root.join(format!("target/doc/{name}.json")))).collect())
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub fn read(file: &Path) -> Result<Crate> {
    let text = std::fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()))?;
    serde_json::from_str(&text).map_err(|error| {
        let rust = env!("CARGO_PKG_RUST_VERSION");
        format!("{} is not in format {FORMAT_VERSION} ({error}). Use Rust {rust}", file.display()).into()
    })
}
