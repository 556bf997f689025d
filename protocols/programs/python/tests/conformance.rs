//! Compares the interpreter with CPython 3.11. With `UPDATE=1`, the tests that run `python3` rewrite the recorded files.

use std::collections::BTreeMap;
use std::path::Path;

use crate::support::{AMPLE_LIMITS, assert_same_lines, programs, run, run_cpython};

const FOLDERS: [&str; 3] = ["tests/probes", "tests/language", "tests/corpus"];

pub fn check_recording(path: &Path, current: &str) {
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(path, current).unwrap();
    }
    assert_same_lines(current, &std::fs::read_to_string(path).unwrap(), &path.to_string_lossy());
}

pub fn assert_reference_version() {
    assert_eq!(
        run_cpython("import sys; print(*sys.version_info[:2])"),
        "3 11\n",
        "python3 must be CPython 3.11"
    );
}

#[test]
fn every_program_prints_its_recorded_output() {
    for (path, source) in FOLDERS.into_iter().flat_map(programs) {
        let name = path.to_string_lossy();
        let output = run(&source, AMPLE_LIMITS).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_same_lines(&output, &std::fs::read_to_string(path.with_extension("out")).unwrap(), &name);
    }
}

#[testkit::needs(deep, "python3")]
#[test]
fn the_recorded_output_is_what_cpython_prints() {
    assert_reference_version();
    for (path, source) in FOLDERS.into_iter().flat_map(programs) {
        check_recording(&path.with_extension("out"), &run_cpython(&source));
    }
}

#[testkit::needs(deep, "python3")]
#[test]
fn random_operations_agree_with_cpython() {
    assert_reference_version();
    for seed in 0..4 {
        let source = format!("SEED = {seed}\n{}", include_str!("data/differential.py"));
        assert_same_lines(
            &run(&source, AMPLE_LIMITS).unwrap(),
            &run_cpython(&source),
            &format!("seed {seed}"),
        );
    }
}

#[testkit::needs(deep, "python3")]
#[test]
fn every_attribute_that_only_cpython_has_is_listed_for_refusal() {
    fn by_owner(listing: &str) -> BTreeMap<&str, Vec<&str>> {
        listing
            .lines()
            .filter_map(|line| line.split_once(':'))
            .map(|(owner, names)| (owner, names.split_whitespace().collect()))
            .collect()
    }
    assert_reference_version();
    let files = programs("src/library");
    let modules: Vec<_> = files.iter().map(|(path, _)| path.file_stem().unwrap().to_str().unwrap()).collect();
    let script = format!(
        "import {}\nMODULES = {modules:?}\n{}",
        modules.join(", "),
        include_str!("data/attributes.py")
    );
    let ours = run(&format!("OWN_ONLY = False\n{script}"), AMPLE_LIMITS).unwrap();
    let theirs = run_cpython(&format!("OWN_ONLY = True\n{script}"));
    let (ours, mut lacking) = (by_owner(&ours), String::new());
    for (owner, mut names) in by_owner(&theirs) {
        names.retain(|name| ours.get(owner).is_some_and(|present| !present.contains(name)));
        if !names.is_empty() {
            lacking += &format!("{owner}: {}\n", names.join(" "));
        }
    }
    check_recording(Path::new("src/library/lacking.txt"), &lacking);
}
