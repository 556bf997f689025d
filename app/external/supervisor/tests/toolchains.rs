//! Builds the programs that the tests run. A missing toolchain fails the test.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// A path in the workspace's `tests/programs`.
pub fn sample(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/programs").join(path)
}

/// A path for a file that a test creates.
pub fn scratch(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("supervisor");
    std::fs::create_dir_all(&folder).unwrap();
    folder.join(name)
}

fn build(command: &mut Command) {
    let output = command.output().unwrap_or_else(|error| panic!("cannot run {command:?}: {error}"));
    assert!(output.status.success(), "{command:?} failed:\n{}", String::from_utf8_lossy(&output.stderr));
}

/// Builds `reliable` or `lossy`.
pub fn go_broadcast(variant: &str) -> PathBuf {
    static FOLDER: OnceLock<PathBuf> = OnceLock::new();
    let folder = FOLDER.get_or_init(|| {
        let folder = scratch("go/");
        let mut go = Command::new("go");
        go.args(["build", "-buildvcs=false", "-o"]).arg(&folder).arg("./...").env("CGO_ENABLED", "0");
        build(go.current_dir(sample("go-broadcast")));
        folder
    });
    folder.join(variant)
}

pub fn rust_broadcast() -> PathBuf {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--locked", "--target-dir"]).arg(scratch("rust"));
    build(cargo.current_dir(sample("rust-broadcast")));
    scratch("rust/debug/rust-broadcast")
}

/// Returns the class path.
pub fn java_broadcast() -> PathBuf {
    build(Command::new("javac").arg("-d").arg(scratch("java")).arg(sample("java-broadcast/Broadcast.java")));
    scratch("java")
}

/// Builds `probe.c`.
pub fn probe() -> &'static Path {
    static PROBE: OnceLock<PathBuf> = OnceLock::new();
    PROBE.get_or_init(|| {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/probe.c");
        // Another test process may be running the old file, so the new one replaces it atomically.
        let output = scratch(&format!("probe-{}", std::process::id()));
        build(Command::new("cc").args(["-pthread", "-o"]).arg(&output).arg(source));
        std::fs::rename(output, scratch("probe")).unwrap();
        scratch("probe")
    })
}
