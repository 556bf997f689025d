//! Chooses the toolchain that compiles the web app. In order of preference: the current one if it has the target, the current one
//! after rustup downloads the target, or Debian's packaged compiler, which builds the standard library from source.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use crate::error::{Error, Result};
use crate::workspace::{self, find_on_path};

/// The Rust target triple that the web app is compiled for.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The Rust toolchain that compiles the web app to WebAssembly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Toolchain {
    /// The current toolchain, which already has the WebAssembly target installed.
    WasmTargetAlreadyInstalled,
    /// The current toolchain, after rustup has downloaded the WebAssembly target for it.
    WasmTargetFetchedByRustup,
    /// Debian's packaged compiler, `rustc-web`, which builds the WebAssembly standard library from source.
    Debian {
        /// The path of `wasm-ld`.
        linker: PathBuf,
    },
}

/// The queries that toolchain selection makes of the system. Tests use a fake.
pub trait Machine {
    /// Whether the current compiler has the standard library for [`WASM_TARGET`] installed.
    fn has_target(&self) -> bool;
    /// Asks rustup to download [`WASM_TARGET`]. Returns whether it is now installed.
    fn fetch_target(&self) -> bool;
    /// Checks that Debian's packaged Rust toolchain is installed. Returns the path of its WebAssembly linker, or the names of the
    /// missing packages.
    fn debian_linker_or_missing_packages(&self) -> std::result::Result<PathBuf, Vec<&'static str>>;
}

/// Chooses a toolchain that can compile to WebAssembly. It prefers the current one, asking rustup for the WebAssembly target if
/// that is missing, and falls back to Debian's packaged compiler.
///
/// # Errors
/// Fails if there is none. The message says what to install.
pub fn choose_wasm_toolchain(machine: &impl Machine) -> Result<Toolchain> {
    if machine.has_target() {
        return Ok(Toolchain::WasmTargetAlreadyInstalled);
    }
    if machine.fetch_target() {
        return Ok(Toolchain::WasmTargetFetchedByRustup);
    }
    match machine.debian_linker_or_missing_packages() {
        Ok(linker) => Ok(Toolchain::Debian { linker }),
        Err(missing) => Err(Error::NoToolchain {
            why: format!(
                "the compiler lacks the {WASM_TARGET} target, rustup could not download it, and among the Debian \
                 packages {} missing",
                if let [one] = missing[..] {
                    format!("{one} is")
                } else {
                    format!("{} are", missing.join(", "))
                }
            ),
        }),
    }
}

impl Toolchain {
    /// A line for the build log that names the compiler.
    pub fn build_log_line(&self) -> String {
        match self {
            Self::WasmTargetAlreadyInstalled => {
                format!("compiler: the current toolchain, which has the {WASM_TARGET} target")
            }
            Self::WasmTargetFetchedByRustup => {
                format!("compiler: the current toolchain, after rustup downloaded the {WASM_TARGET} target")
            }
            Self::Debian { linker } => format!(
                "compiler: Debian's rustc-web with its own standard library, linked by {}",
                linker.file_name().unwrap_or_default().to_string_lossy()
            ),
        }
    }

    /// A `cargo build` command for the browser. The caller adds the package and the profile.
    pub fn cargo_build_command(&self) -> Command {
        let mut command = match self {
            Self::WasmTargetAlreadyInstalled | Self::WasmTargetFetchedByRustup => workspace::cargo_command(),
            Self::Debian { .. } => Command::new(DEBIAN_CARGO_PATH),
        };
        command.args(["build", "--target", WASM_TARGET]);
        if let Self::Debian { linker } = self {
            let path = env::var_os("PATH").unwrap_or_default();
            let folders = std::iter::once(PathBuf::from("/usr/bin")).chain(env::split_paths(&path));
            if let Ok(path) = env::join_paths(folders) {
                command.env("PATH", path);
            }
            command
                .env("RUSTC", DEBIAN_RUSTC_PATH)
                .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", linker)
                // `-Zbuild-std` is unstable, and the packaged compiler is a stable release.
                .env("RUSTC_BOOTSTRAP", "1")
                // The settings and libraries of the toolchain that runs this tool must not leak into another compiler.
                .env_remove("LD_LIBRARY_PATH")
                .env_remove("RUSTUP_TOOLCHAIN")
                .env_remove("RUSTDOC")
                .arg("-Zbuild-std=std,panic_abort")
                // Without this, the sorting routines alone are 5 % of the module.
                .arg("-Zbuild-std-features=optimize_for_size");
        }
        command
    }
}

const DEBIAN_CARGO_PATH: &str = "/usr/bin/cargo";
const DEBIAN_RUSTC_PATH: &str = "/usr/bin/rustc";
const DEBIAN_STD_MANIFEST_PATH: &str = "/usr/lib/rustlib/src/rust/library/std/Cargo.toml";

/// The [`Machine`] implementation that inspects the computer on which this tool is running.
pub struct HostMachine;

impl Machine for HostMachine {
    fn has_target(&self) -> bool {
        let rustc = env::var_os("RUSTC").unwrap_or_else(|| OsString::from("rustc"));
        let output = Command::new(rustc).args(["--print", "target-libdir", "--target", WASM_TARGET]).output();
        let Ok(output) = output else { return false };
        let folder = String::from_utf8_lossy(&output.stdout);
        let Ok(files) = fs::read_dir(folder.trim()) else { return false };
        files.flatten().any(|file| file.file_name().to_string_lossy().starts_with("libstd-"))
    }

    fn fetch_target(&self) -> bool {
        let Some(rustup) = find_on_path(&["rustup"]) else { return false };
        // Hide rustup's errors, which would be alarming if the fallback works. If nothing works, our own message says what to do.
        let status = Command::new(rustup)
            .args(["target", "add", WASM_TARGET])
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status();
        status.is_ok_and(|status| status.success()) && self.has_target()
    }

    fn debian_linker_or_missing_packages(&self) -> std::result::Result<PathBuf, Vec<&'static str>> {
        let mut missing = Vec::new();
        for (file, package) in [
            (DEBIAN_RUSTC_PATH, "rustc-web"),
            (DEBIAN_CARGO_PATH, "cargo-web"),
            (DEBIAN_STD_MANIFEST_PATH, "rust-web-src"),
        ] {
            if !Path::new(file).is_file() {
                missing.push(package);
            }
        }
        let linkers: Vec<String> = (15..=30)
            .rev()
            .map(|version| format!("wasm-ld-{version}"))
            .chain(["wasm-ld".to_owned()])
            .collect();
        let linkers: Vec<&str> = linkers.iter().map(String::as_str).collect();
        let linker = find_on_path(&linkers);
        if linker.is_none() {
            missing.push("lld-19");
        }
        match linker {
            Some(linker) if missing.is_empty() => Ok(linker),
            _ => Err(missing),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Fake {
        has: bool,
        fetches: bool,
        missing: Vec<&'static str>,
    }

    impl Machine for Fake {
        fn has_target(&self) -> bool {
            self.has
        }
        fn fetch_target(&self) -> bool {
            self.fetches
        }
        fn debian_linker_or_missing_packages(&self) -> std::result::Result<PathBuf, Vec<&'static str>> {
            if self.missing.is_empty() {
                Ok(PathBuf::from("/usr/bin/wasm-ld-19"))
            } else {
                Err(self.missing.clone())
            }
        }
    }

    fn chosen(has: bool, fetches: bool, missing: &[&'static str]) -> Result<Toolchain> {
        choose_wasm_toolchain(&Fake { has, fetches, missing: missing.to_vec() })
    }

    #[test]
    fn the_first_way_that_is_there_is_taken() {
        assert_eq!(chosen(true, true, &[]).unwrap(), Toolchain::WasmTargetAlreadyInstalled);
        assert_eq!(chosen(false, true, &[]).unwrap(), Toolchain::WasmTargetFetchedByRustup);
        let debian = chosen(false, false, &[]).unwrap();
        assert_eq!(
            debian.build_log_line(),
            "compiler: Debian's rustc-web with its own standard library, linked by wasm-ld-19"
        );
    }

    #[test]
    fn with_none_the_message_says_what_to_install() {
        let error = chosen(false, false, &["rust-web-src", "lld-19"]).unwrap_err();
        assert_eq!(error.exit_code(), 2);
        let message = error.to_string();
        assert!(message.contains("rust-web-src, lld-19 are missing"), "{message}");
        assert!(message.contains("rustup target add wasm32-unknown-unknown"), "{message}");
        assert!(message.contains("apt-get install"), "{message}");
    }
}
