//! The executable to package: builds it, gets its manual and shell completions, and detects its system requirements.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use super::build_settings::BuildSettings;
use crate::error::{Error, Result};
use crate::workspace::{self, Workspace};

/// A CPU architecture, with the names that Linux and Debian use for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CpuArchitecture {
    /// The name used by Linux and compilers, such as `x86_64`.
    pub name: &'static str,
    /// The name used by Debian, such as `amd64`.
    pub debian_name: &'static str,
}

/// What an executable for Linux needs.
#[derive(Clone, Copy)]
pub struct LinuxRequirements {
    pub architecture: CpuArchitecture,
    /// The minimum glibc minor version: 34 means 2.34.
    pub min_glibc_minor_version: u32,
}

impl LinuxRequirements {
    fn of(program: &[u8]) -> Option<Self> {
        Some(Self {
            architecture: elf_architecture(program)?,
            min_glibc_minor_version: required_glibc_minor_version(program)?,
        })
    }
}

/// The `potholes` desktop executable that is being packaged.
pub struct Executable {
    path: PathBuf,
    pub bytes: Vec<u8>,
    /// `None` on other systems.
    pub linux: Option<LinuxRequirements>,
}

impl Executable {
    /// Builds the `potholes` executable and loads it. `metadata` is the output of `cargo metadata`.
    pub fn build(workspace: &Workspace, metadata: &Value, settings: &BuildSettings) -> Result<Self> {
        let mut cargo = workspace::cargo_command();
        cargo.args(["build", "--bin", "potholes"]);
        settings.apply_to(&mut cargo);
        let failed = |how: String| Error::SubprocessFailed { program: "the compiler".to_owned(), how };
        let status = cargo.status().map_err(|error| failed(error.to_string()))?;
        if !status.success() {
            return Err(failed(status.to_string()));
        }
        let target = metadata["target_directory"].as_str().unwrap_or("target");
        Self::read(&workspace.root.join(target).join("release").join(file_name()))
    }

    /// Reads the executable at `path`, which must be for this system.
    pub fn read(path: &Path) -> Result<Self> {
        let path = path.canonicalize().map_err(Error::for_file_operation("finding", path))?;
        let bytes = fs::read(&path).map_err(Error::for_file_operation("reading", &path))?;
        let linux = LinuxRequirements::of(&bytes);
        if cfg!(target_os = "linux") && linux.is_none() {
            let what =
                "on Linux, only executables for the GNU C library, on x86-64 or 64-bit Arm, can be packaged";
            return Err(Error::InvalidInvocation(format!("{}: {what}", path.display())));
        }
        Ok(Self { path, bytes, linux })
    }

    /// The system that it runs on, as in the archive's name.
    pub fn platform(&self) -> String {
        format!("{OS}-{}", self.linux.map_or(ARCH, |linux| linux.architecture.name))
    }

    /// Returns the completion script for `shell`.
    pub fn completion_script(&self, shell: &str) -> Result<Vec<u8>> {
        self.run_capturing_stdout(&["completions", shell].map(OsString::from))
    }

    /// Returns the `potholes` module, which runs a Python node in CPython.
    pub fn python_module(&self) -> Result<Vec<u8>> {
        self.run_capturing_stdout(&["--python-module".into()])
    }

    /// Returns the name and contents of each manual page, using `scratch_dir` for temporary files.
    pub fn manual_pages(&self, scratch_dir: &Path) -> Result<Vec<(String, Vec<u8>)>> {
        let folder = scratch_dir.join("manual");
        if folder.exists() {
            fs::remove_dir_all(&folder).map_err(Error::for_file_operation("emptying", &folder))?;
        }
        self.run_capturing_stdout(&["manual".into(), folder.clone().into_os_string()])?;
        let entries = fs::read_dir(&folder).map_err(Error::for_file_operation("reading", &folder))?;
        let read = |path: PathBuf| fs::read(&path).map_err(Error::for_file_operation("reading", &path));
        let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        entries.flatten().map(|entry| Ok((name(&entry.path()), read(entry.path())?))).collect()
    }

    fn run_capturing_stdout(&self, args: &[OsString]) -> Result<Vec<u8>> {
        let failed = |how: String| Error::SubprocessFailed { program: self.path.display().to_string(), how };
        let output = Command::new(&self.path).args(args).stderr(Stdio::inherit()).output();
        let output = output.map_err(|error| failed(error.to_string()))?;
        if output.status.success() { Ok(output.stdout) } else { Err(failed(output.status.to_string())) }
    }
}

/// The executable's file name on this system.
pub fn file_name() -> String {
    format!("potholes{EXE_SUFFIX}")
}

/// Reads the architecture from the header of a 64-bit little-endian ELF file.
fn elf_architecture(program: &[u8]) -> Option<CpuArchitecture> {
    if !program.starts_with(b"\x7fELF\x02\x01") {
        return None;
    }
    match program.get(18..20)? {
        [62, 0] => Some(CpuArchitecture { name: "x86_64", debian_name: "amd64" }),
        [183, 0] => Some(CpuArchitecture { name: "aarch64", debian_name: "arm64" }),
        _ => None,
    }
}

/// Returns the highest glibc minor version that the executable's symbols require, such as 34 for `GLIBC_2.34`. Returns `None` if
/// it names no glibc version.
fn required_glibc_minor_version(program: &[u8]) -> Option<u32> {
    const GLIBC_VERSION_PREFIX: &[u8] = b"GLIBC_2.";
    let names = program
        .windows(GLIBC_VERSION_PREFIX.len())
        .enumerate()
        .filter(|(_, bytes)| *bytes == GLIBC_VERSION_PREFIX);
    let versions = names.filter_map(|(at, _)| {
        let digits =
            program[at + GLIBC_VERSION_PREFIX.len()..].iter().take_while(|byte| byte.is_ascii_digit());
        String::from_utf8(digits.copied().collect()).ok()?.parse().ok()
    });
    versions.max()
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// The requirements of a fake executable, for other tests.
    pub fn program() -> LinuxRequirements {
        let mut bytes = b"\x7fELF\x02\x01".to_vec();
        bytes.resize(18, 0);
        bytes.extend(b"\x3e\0..GLIBC_2.2.5\0GLIBC_2.34\0GLIBC_2.4\0");
        LinuxRequirements::of(&bytes).unwrap()
    }

    #[test]
    fn a_program_says_what_it_needs() {
        let program = program();
        assert_eq!((program.architecture.debian_name, program.min_glibc_minor_version), ("amd64", 34));
        assert_eq!(elf_architecture(b"\xcf\xfa\xed\xfe of a Mac"), None);
    }
}
