//! Checks code that a Linux build does not compile. A function for another platform must have the same name as its Linux
//! counterpart, and a rename that misses it would otherwise go unnoticed until someone builds on macOS or Windows.

use std::fs;

use crate::layers::{rust_files, workspace_root};

/// The name of the function that this line declares, if it declares one.
fn function_name(line: &str) -> Option<&str> {
    let (qualifiers, rest) = line.split_once("fn ")?;
    if qualifiers.contains("//") { None } else { rest.split(['(', '<']).next() }
}

/// The functions in `source` that are declared under `#[cfg(not(unix))]` or `#[cfg(not(target_os = …))]`, but not under the
/// opposite condition.
fn fallbacks_without_counterpart(source: &str) -> Vec<&str> {
    let lines: Vec<&str> = source.lines().map(str::trim).collect();
    let conditional_functions: Vec<(&str, &str)> = lines
        .windows(2)
        .filter_map(|pair| {
            Some((pair[0].strip_prefix("#[cfg(")?.strip_suffix(")]")?, function_name(pair[1])?))
        })
        .collect();
    conditional_functions
        .iter()
        .filter_map(|&(condition, name)| {
            let opposite = condition.strip_prefix("not(")?.strip_suffix(')')?;
            let is_about_os = opposite == "unix" || opposite.starts_with("target_os");
            (is_about_os && !conditional_functions.contains(&(opposite, name))).then_some(name)
        })
        .collect()
}

#[test]
fn every_fallback_is_named_like_its_counterpart() {
    for path in rust_files(&workspace_root().join("app")) {
        let source = fs::read_to_string(&path).unwrap();
        assert_eq!(fallbacks_without_counterpart(&source), [""; 0], "{}", path.display());
    }
}

#[test]
fn a_fallback_that_missed_a_rename_is_reported() {
    let source = "#[cfg(unix)]\nfn set_limits() {}\n#[cfg(not(unix))]\nfn restrict() {}";
    assert_eq!(fallbacks_without_counterpart(source), ["restrict"]);
    assert!(fallbacks_without_counterpart(&source.replace("restrict", "set_limits")).is_empty());
}
