//! Compiles the manual's Rust examples in crates outside the workspace, with exactly the files that a reader would write.

use std::fs;
use std::process::Command;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

use crate::layers::workspace_root;

/// The contents of a page's code blocks in this language.
fn code_blocks(page: &str, language: &str) -> Vec<String> {
    let events = Vec::from_iter(Parser::new(page));
    let blocks = events.array_windows().filter_map(|pair| match pair {
        [Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(found))), Event::Text(code)]
            if **found == *language =>
        {
            Some(code.to_string())
        }
        _ => None,
    });
    blocks.collect()
}

fn read(path: &str) -> String {
    fs::read_to_string(workspace_root().join(path)).unwrap()
}

/// Writes a crate beside a folder called `potholes`, and compiles it and its tests.
fn assert_compiles(files: &[(&str, &str)]) {
    let parent = tempfile::tempdir().unwrap();
    std::os::unix::fs::symlink(workspace_root(), parent.path().join("potholes")).unwrap();
    let folder = parent.path().join("my-lab");
    fs::create_dir_all(folder.join("src")).unwrap();
    fs::write(folder.join("Cargo.lock"), read("Cargo.lock")).unwrap();
    for (name, text) in files {
        fs::write(folder.join(name), text).unwrap();
    }

    let output = Command::new(env!("CARGO"))
        .args(["check", "--offline", "--all-targets", "--quiet"])
        .current_dir(&folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[testkit::needs(deep)]
#[test]
fn both_labs_of_the_guide_compile() {
    let guide = read("web/manual/rust-lab.md");
    let [manifest] = &code_blocks(&guide, "toml")[..] else { panic!("the guide has one manifest") };
    let [lesson] = &code_blocks(&guide, "markdown")[..] else { panic!("the guide has one lesson") };
    let [backup, first_main, primary, second_main] = &code_blocks(&guide, "rust")[..] else {
        panic!("the guide has two labs, each with its main function")
    };

    // The first version becomes a second program, so that the dependencies are compiled once.
    assert_compiles(&[
        ("Cargo.toml", &format!("{manifest}\n[[bin]]\nname = \"first\"\npath = \"src/first.rs\"\n")),
        ("src/first.rs", first_main),
        ("src/backup.rs", backup),
        ("src/main.rs", second_main),
        ("src/primary.rs", primary),
        ("src/stale-read.md", lesson),
    ]);
}

#[testkit::needs(deep)]
#[test]
fn the_checkers_example_needs_only_the_dependency_that_the_manual_gives() {
    let manual = read("web/manual/histories.md");
    let dependency = manual.split('`').find(|code| code.starts_with("check = ")).unwrap();
    let source = read("protocols/check/src/lib.rs");
    let documentation =
        Vec::from_iter(source.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim_start));
    let example = code_blocks(&documentation.join("\n"), "").remove(0).replace("\n# ", "\n");

    assert_compiles(&[
        (
            "Cargo.toml",
            &format!("[package]\nname = \"my-lab\"\nedition = \"2024\"\n\n[dependencies]\n{dependency}\n"),
        ),
        ("src/main.rs", &format!("fn main() -> Result<(), check::RejectedEventError> {{\n{example}}}\n")),
    ]);
}
