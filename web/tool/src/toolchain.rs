//! Makes sure that the current Rust toolchain can compile the web app.

use std::ffi::OsString;
use std::process::Command;
use std::{env, fs};

use crate::error::{Error, Result};
use crate::workspace::find_on_path;

/// The Rust target triple that the web app is compiled for.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// Asks rustup for [`WASM_TARGET`], unless the compiler already has it.
///
/// # Errors
/// Fails if the target is still missing. The message says how to install it.
pub fn ensure_wasm_target() -> Result<()> {
    if has_wasm_target() {
        return Ok(());
    }

    // rustup prints its own errors, so only the outcome matters here.
    if let Some(rustup) = find_on_path(&["rustup"]) {
        let _ = Command::new(rustup).args(["target", "add", WASM_TARGET]).status();
    }
    if has_wasm_target() { Ok(()) } else { Err(Error::NoWasmTarget) }
}

fn has_wasm_target() -> bool {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| OsString::from("rustc"));
    let output = Command::new(rustc).args(["--print", "target-libdir", "--target", WASM_TARGET]).output();
    let Ok(output) = output else { return false };

    let folder = String::from_utf8_lossy(&output.stdout);
    let Ok(files) = fs::read_dir(folder.trim()) else { return false };
    files.flatten().any(|file| file.file_name().to_string_lossy().starts_with("libstd-"))
}
