//! `cargo api`: compares the library crates' public API with the listings in `tests/api/listings`.
//!
//! - `cargo api` fails if the API and the listings differ, or if a doc comment has a broken link.
//! - `cargo api update` adds new items to the listings. It never removes an entry.
//! - `cargo api doc` runs `cargo doc` on the published libraries, so that their pages link to each other.
//! - `cargo api semver REVISION` runs `cargo-semver-checks` against a release.

mod docs;
mod listing;
mod types;
mod walk;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use listing::Listing;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let passed = match Vec::from_iter(args.iter().map(String::as_str))[..] {
        _ if docs::is_wrapping_rustdoc() => docs::run_rustdoc(&args),
        [] => compare(false),
        ["update"] => compare(true),
        ["doc"] => docs::build_pages(&root()),
        ["semver", revision] => check_semver(revision),
        _ => {
            Err("use “cargo api”, “cargo api update”, “cargo api doc” or “cargo api semver REVISION”".into())
        }
    };
    match passed {
        Ok(passed) => ExitCode::from(u8::from(!passed)),
        Err(error) => {
            eprintln!("cargo api: {error}");
            ExitCode::from(2)
        }
    }
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Prints how each crate differs from its listing, and returns whether none does. With `update`, additions are recorded instead.
fn compare(update: bool) -> Result<bool> {
    let folder = root().join("tests/api/listings");
    let crates = docs::build(&root(), docs::CHECK_LINKS)?;
    let mut problems = Vec::new();
    for (name, json) in &crates {
        let file = folder.join(format!("{name}.txt"));
        let listed =
            Listing::parse(&if file.exists() { std::fs::read_to_string(&file)? } else { String::new() });
        let current = walk::list(name, &docs::read(json)?, &listed);
        let breaks = listed.breaks(&current);
        if !breaks.is_empty() {
            problems.extend(breaks);
        } else if update {
            // An internal crate hides all its items, and needs no listing.
            if current.without(&listed).next().is_some() || file.exists() {
                std::fs::write(file, current.to_string())?;
            }
        } else {
            let advice = "Make it private or, if an outside lab needs it, run “cargo api update”";
            problems.extend(
                current
                    .without(&listed)
                    .map(|(owner, entry)| format!("{owner} has a new “{entry}”. {advice}")),
            );
        }
    }
    for file in std::fs::read_dir(folder)? {
        let name = file?.path().file_stem().unwrap_or_default().to_string_lossy().into_owned();
        if !crates.contains_key(&name) {
            problems.push(format!("the crate {name} has a listing, but is no longer a published library"));
        }
    }
    problems.iter().for_each(|problem| println!("{problem}."));
    println!("{} crates, {} problems", crates.len(), problems.len());
    Ok(problems.is_empty())
}

/// Returns whether every crate of the release is compatible with its current version.
fn check_semver(revision: &str) -> Result<bool> {
    let release = root().join("target/api").join(revision);
    if !release.join("Cargo.toml").exists() {
        std::fs::create_dir_all(&release)?;
        let archive = release.join("source.tar");
        docs::output(
            Command::new("git").arg("archive").arg("-o").arg(&archive).arg(revision).current_dir(root()),
        )?;
        docs::output(Command::new("tar").args(["-xf", "source.tar"]).current_dir(&release))?;
    }
    let current = docs::build(&root(), docs::CHECK_LINKS)?;
    let released = docs::build(&release, docs::NO_LINTS)?;
    if released.is_empty() {
        return Err(format!("{revision} has no published library").into());
    }
    let mut passed = true;
    for (name, old) in released {
        let new = current.get(&name).ok_or_else(|| format!("the crate {name} is gone"))?;
        let mut command = Command::new("cargo");
        command.args(["semver-checks", "--release-type", "minor"]);
        passed &=
            command.arg("--baseline-rustdoc").arg(old).arg("--current-rustdoc").arg(new).status()?.success();
    }
    Ok(passed)
}
