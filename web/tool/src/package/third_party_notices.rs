//! Generates the third-party notices: each library in the app with its licence, and the licence texts.

use std::collections::{BTreeMap, BTreeSet};

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::error::{Error, Result};
use crate::workspace;

/// The file name prefixes of licence files.
const LICENCE_FILE_PREFIXES: [&str; 6] = ["licen", "copying", "copyright", "notice", "unlicense", "authors"];

const ELLE_NOTICE: &str = "\nIts tables of consistency models and anomalies are adapted from Elle (github.com/jepsen-io/elle), copyright \
    Jepsen, LLC, under EPL-2.0. Their source is in protocols/check/src/isolation/lattice of the Potholes repository.\n";

/// Returns the output of `cargo metadata` for this machine's target.
pub fn cargo_metadata(root: &Path) -> Result<Value> {
    let failed = |how: String| Error::SubprocessFailed { program: "cargo metadata".to_owned(), how };

    let output = workspace::cargo_command()
        .current_dir(root)
        .args(["metadata", "--format-version", "1", "--filter-platform", "host-tuple"])
        .output()
        .map_err(|error| failed(error.to_string()))?;
    if !output.status.success() {
        return Err(failed(String::from_utf8_lossy(&output.stderr).trim().to_owned()));
    }
    serde_json::from_slice(&output.stdout).map_err(|error| failed(error.to_string()))
}

/// Returns the text of the third-party notices: the libraries that the app depends on, followed by each distinct licence text.
/// `metadata` is the output of `cargo metadata`.
pub fn format_third_party_notices(metadata: &Value) -> Result<String> {
    let used = runtime_dependency_ids(metadata);
    let packages = metadata["packages"].as_array().map(Vec::as_slice).unwrap_or_default();
    let mut list = String::from("Potholes includes the following libraries, under the licences shown.\n\n");
    let mut texts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut count = 0;
    // Packages without a source belong to this workspace.
    for package in packages.iter().filter(|package| !package["source"].is_null()) {
        let text = |key: &str| package[key].as_str().unwrap_or_default();
        if !used.contains(text("id")) {
            continue;
        }
        let name = format!("{} {}", text("name"), text("version"));
        list.push_str(&format!("{name}: {}\n", text("license")));
        count += 1;
        let folder = Path::new(text("manifest_path")).parent().unwrap_or(Path::new(""));
        for licence in read_licence_texts(folder)? {
            texts.entry(licence).or_default().push(name.clone());
        }
    }
    if count == 0 {
        return Err(Error::InvalidInvocation("cargo metadata lists no dependencies for the app".to_owned()));
    }
    list.push_str(ELLE_NOTICE);
    texts.entry(include_str!("../../../../LICENSE-EPL").to_owned()).or_default().push("Elle".to_owned());
    for (text, names) in texts {
        list.push_str(&format!("\n\n---- {}\n\n{text}\n", names.join(", ")));
    }
    Ok(list)
}

/// The IDs of the transitive dependencies of `potholes`, excluding dev and build dependencies.
fn runtime_dependency_ids(metadata: &Value) -> BTreeSet<&str> {
    let nodes = metadata["resolve"]["nodes"].as_array().map(Vec::as_slice).unwrap_or_default();
    let nodes: BTreeMap<&str, &Value> =
        nodes.iter().filter_map(|node| Some((node["id"].as_str()?, node))).collect();
    let packages = metadata["packages"].as_array().map(Vec::as_slice).unwrap_or_default();
    let program = packages.iter().find(|package| package["name"] == "potholes");
    let mut open: Vec<&str> = program.and_then(|program| program["id"].as_str()).into_iter().collect();
    let mut used = BTreeSet::new();
    while let Some(id) = open.pop() {
        if !used.insert(id) {
            continue;
        }
        let dependencies = nodes.get(id).and_then(|node| node["deps"].as_array()).into_iter().flatten();
        let is_normal =
            |kinds: &Value| kinds.as_array().into_iter().flatten().any(|kind| kind["kind"].is_null());
        open.extend(
            dependencies.filter(|it| is_normal(&it["dep_kinds"])).filter_map(|it| it["pkg"].as_str()),
        );
    }
    used
}

/// Reads the licence files in a library's folder, with whitespace normalised.
fn read_licence_texts(folder: &Path) -> Result<Vec<String>> {
    let entries = fs::read_dir(folder).map_err(Error::for_file_operation("reading", folder))?;
    let mut files: Vec<_> =
        entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
    files.sort();
    let is_licence = |path: &Path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        LICENCE_FILE_PREFIXES.iter().any(|begin| name.starts_with(begin))
    };
    let read = |path: &Path| {
        let text = fs::read(path).map_err(Error::for_file_operation("reading", path))?;
        let text = String::from_utf8_lossy(&text).into_owned();
        Ok(text.trim().lines().map(str::trim_end).collect::<Vec<_>>().join("\n"))
    };
    files.iter().map(std::path::PathBuf::as_path).filter(|path| is_licence(path)).map(read).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn what_only_tests_use_is_not_in_the_program() {
        let dependency = |id: &str, kind: Value| json!({ "pkg": id, "dep_kinds": [{ "kind": kind }] });
        let metadata = json!({
            "packages": [{ "name": "potholes", "id": "p" }],
            "resolve": { "nodes": [
                { "id": "p", "deps": [dependency("a", Value::Null), dependency("t", json!("dev"))] },
                { "id": "a", "deps": [dependency("b", Value::Null), dependency("p", Value::Null)] },
                { "id": "t", "deps": [] },
            ] },
        });
        assert_eq!(runtime_dependency_ids(&metadata), ["a", "b", "p"].into());
        assert!(
            format_third_party_notices(&metadata).is_err(),
            "a program without libraries is a mistake of ours"
        );
    }
}
