//! Gets rustdoc's JSON description, or its HTML pages, of each published library in a workspace.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rustdoc_types::{Crate, FORMAT_VERSION};
use serde_json::Value;

use crate::Result;

/// Set while Cargo runs this program in place of rustdoc.
const WRAPPING: &str = "POTHOLES_API_WRAPS_RUSTDOC";
/// The folders of the crates whose pages are being written. Rustdoc links to another crate only if that crate's folder exists,
/// but with `--no-deps`, Cargo documents crates in any order, and deletes each folder first.
const PAGE_FOLDERS: &str = "POTHOLES_API_PAGE_FOLDERS";
pub const FLAGS: &str =
    "-Z unstable-options --output-format json --document-private-items --document-hidden-items";
/// Fails the build if a doc comment has a broken link, or if a public item links to a private one.
pub const CHECK_LINKS: &str = "-D rustdoc::broken_intra_doc_links -D rustdoc::private_intra_doc_links";
/// For a release, whose comments can no longer be corrected.
pub const NO_LINTS: &str = "--cap-lints allow";

pub fn is_wrapping_rustdoc() -> bool {
    std::env::var_os(WRAPPING).is_some()
}

/// Runs rustdoc with its unstable JSON output allowed. Setting `RUSTC_BOOTSTRAP` for all of Cargo would rebuild the dependencies,
/// because their build scripts watch it.
pub fn run_rustdoc(args: &[String]) -> Result<bool> {
    if let Some(folders) = std::env::var_os(PAGE_FOLDERS) {
        std::env::split_paths(&folders).try_for_each(std::fs::create_dir_all)?;
    }
    Ok(Command::new("rustdoc").args(args).env("RUSTC_BOOTSTRAP", "1").status()?.success())
}

/// Runs a command that must succeed, and returns its standard output.
pub fn output(command: &mut Command) -> Result<Vec<u8>> {
    let done = command.stderr(Stdio::inherit()).output().map_err(|error| format!("{command:?}: {error}"))?;
    if done.status.success() { Ok(done.stdout) } else { Err(format!("{command:?} failed").into()) }
}

fn cargo(root: &Path, args: &str) -> Command {
    let mut command = Command::new("cargo");
    command.args(args.split(' ')).current_dir(root);
    // A release's checkout must not share build artefacts with ours.
    if root != crate::root() {
        command.env("CARGO_TARGET_DIR", "target").env("CARGO_BUILD_BUILD_DIR", "target");
    }
    command
}

fn metadata(root: &Path) -> Result<Value> {
    Ok(serde_json::from_slice(&output(&mut cargo(root, "metadata --no-deps --format-version 1"))?)?)
}

fn doc_folder(metadata: &Value) -> Result<PathBuf> {
    let target = metadata["target_directory"].as_str().ok_or("Cargo did not report its target directory")?;
    Ok(Path::new(target).join("doc"))
}

/// `cargo doc` for libraries only, with this program in place of rustdoc.
fn cargo_doc(root: &Path) -> Result<Command> {
    let mut command = cargo(root, "doc --lib --no-deps --keep-going");
    command.env("RUSTDOC", std::env::current_exe()?).env(WRAPPING, "1");
    Ok(command)
}

/// The package of each published library, by the library's name.
fn published_libraries(metadata: &Value) -> BTreeMap<String, String> {
    let published = items(&metadata["packages"]).filter(|package| package["publish"].is_null());
    let libraries = published.filter_map(|package| {
        let library = items(&package["targets"])
            .find(|target| items(&target["kind"]).any(|kind| kind == "lib" || kind == "proc-macro"))?;
        Some((library["name"].as_str()?.to_owned(), package["name"].as_str()?.to_owned()))
    });
    libraries.collect()
}

/// Documents the workspace at `root`, and returns the JSON file of each published library by the library's name.
pub fn build(root: &Path, lints: &str) -> Result<BTreeMap<String, PathBuf>> {
    output(
        cargo_doc(root)?.args(["--quiet", "--workspace"]).env("RUSTDOCFLAGS", format!("{FLAGS} {lints}")),
    )?;
    let metadata = metadata(root)?;
    let folder = doc_folder(&metadata)?;
    let names = published_libraries(&metadata).into_keys();
    Ok(names.map(|name| (name.clone(), folder.join(format!("{name}.json")))).collect())
}

/// Writes the HTML pages of the published libraries, with links between them, and returns whether that succeeded.
pub fn build_pages(root: &Path) -> Result<bool> {
    let metadata = metadata(root)?;
    let (libraries, folder) = (published_libraries(&metadata), doc_folder(&metadata)?);
    let folders = libraries.keys().map(|name| folder.join(name));
    let mut doc = cargo_doc(root)?;
    doc.args(libraries.values().map(|package| format!("--package={package}")));
    Ok(doc.env(PAGE_FOLDERS, std::env::join_paths(folders)?).status()?.success())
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
