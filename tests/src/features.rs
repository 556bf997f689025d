//! Every way of selecting packages builds each dependency with the same features, so that no selection rebuilds it.
//!
//! The manifest of `tests/kit` makes this true. It is checked on Linux, because other systems have other dependencies.

use std::collections::BTreeSet;
use std::process::Command;

use crate::layers::Workspace;

/// Each package that this selection builds, with its features: `rand v0.10.4 [alloc,std]`. Cargo resolves features separately
/// for procedural macros, so the packages that are linked into programs are listed a second time, marked `linked`.
fn resolved_packages_with_features(selection: &[&str]) -> BTreeSet<String> {
    let linked = cargo_tree(&[selection, &["--edges", "no-proc-macro,no-build"]].concat());
    linked.into_iter().map(|line| format!("linked {line}")).chain(cargo_tree(selection)).collect()
}

fn cargo_tree(args: &[&str]) -> Vec<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]"])
        .args(args)
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    tree.lines()
        .filter(|line| !line.is_empty())
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

/// Describes each package that the selection builds with other features than the whole workspace does.
fn feature_differences(workspace: &BTreeSet<String>, selection: &[&str]) -> Vec<String> {
    let describe = |line: &String| {
        let package = line.split('[').next().unwrap();
        let wanted: Vec<_> = workspace.iter().filter(|other| other.starts_with(package)).collect();
        format!("{} builds {line}, but the workspace builds {wanted:?}", selection.join(" "))
    };
    resolved_packages_with_features(selection).difference(workspace).map(describe).collect()
}

#[test]
fn every_selection_uses_the_same_features() {
    let workspace = resolved_packages_with_features(&["--workspace"]);
    // What `cargo run` builds: all members, without their development dependencies.
    let mut wrong = feature_differences(&workspace, &["--edges", "no-dev"]);
    for package in testkit::every_nth_unless_deep(Workspace::read().packages_that_use("testkit"), 10) {
        wrong.extend(feature_differences(&workspace, &["--package", &package]));
    }
    assert!(wrong.is_empty(), "add the missing features to tests/kit/Cargo.toml:\n{}", wrong.join("\n"));

    // The comparison can fail: without its development dependencies, a crate does not get the kit's features.
    let wrong = feature_differences(&workspace, &["--package", "potholes-sim", "--edges", "no-dev"]);
    assert!(wrong.iter().any(|line| line.contains("builds rand ")), "{wrong:?}");
}
