//! Shrinks the WebAssembly module with binaryen's `wasm-opt`, if a working one is available.
//!
//! It is looked for in `WASM_OPT`, on the search path and in `node_modules`. Failing that, npm installs it into the build folder.
//! Version 108, which some systems still package, writes broken modules and is skipped. Every output is validated before use.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use crate::error::{Error, Result};
use crate::workspace::{Workspace, find_on_path, install_npm_package};

/// The npm package that provides `wasm-opt`.
const WASM_OPT_NPM_PACKAGE: &str = "binaryen@132";
/// The newest `wasm-opt` version known to write broken modules. It and all older versions are rejected.
const LAST_BROKEN_WASM_OPT_VERSION: u32 = 108;
/// The size of a module's header, in bytes.
const WASM_HEADER_BYTES: usize = 8;
/// The command-line arguments for `wasm-opt`.
///
/// The compiler has already optimised for size, so `-O1` and a few extra passes are enough. `-Oz` takes fifteen times as long,
/// and its output is smaller uncompressed but larger after Brotli.
///
/// `--shrink-level=1` lets duplicate elimination also merge functions that become identical once their callees are merged.
/// Functions are then sorted by the names that [`crate::function_order`] gave them.
///
/// The `--enable-*` flags list the WebAssembly features that the compiler may use; `wasm-opt` rejects any others.
const WASM_OPT_ARGUMENTS: &[&str] = &[
    "-O1",
    "--shrink-level=1",
    "--code-folding",
    "--rse",
    "--remove-unused-brs",
    "--optimize-instructions",
    "--vacuum",
    "--duplicate-function-elimination",
    "--remove-unused-module-elements",
    "--debuginfo",
    "--reorder-functions-by-name",
    "--strip-producers",
    "--enable-bulk-memory",
    "--enable-multivalue",
    "--enable-mutable-globals",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
    "--enable-simd",
    "--enable-extended-const",
];

/// A usable `wasm-opt` executable.
pub struct WasmOpt {
    program: PathBuf,
    version: u32,
}

impl WasmOpt {
    /// Finds or installs `wasm-opt`, or returns the reason why none is available.
    pub fn find_or_install(workspace: &Workspace) -> std::result::Result<Self, String> {
        let fetched = workspace.target_dir.join("binaryen");
        let in_npm = |folder: &Path| folder.join("node_modules").join(".bin").join("wasm-opt");
        let mut rejected_candidates = Vec::new();
        let candidates = [
            env::var_os("WASM_OPT").map(PathBuf::from),
            find_on_path(&["wasm-opt"]),
            Some(in_npm(&workspace.root)),
            Some(in_npm(&fetched)),
        ];
        for program in candidates.into_iter().flatten() {
            match query_wasm_opt_version(&program) {
                Some(version) if version > LAST_BROKEN_WASM_OPT_VERSION => {
                    return Ok(Self { program, version });
                }
                Some(version) => {
                    rejected_candidates.push(format!("{} is version {version}", program.display()))
                }
                None => {}
            }
        }
        let npm = find_on_path(&["npm"]).ok_or_else(|| {
            format_missing_optimiser_warning(&rejected_candidates, "npm is not available to download one")
        })?;
        install_npm_package(&npm, WASM_OPT_NPM_PACKAGE, &fetched)
            .map_err(|reason| format_missing_optimiser_warning(&rejected_candidates, &reason))?;
        let program = in_npm(&fetched);
        match query_wasm_opt_version(&program) {
            Some(version) if version > LAST_BROKEN_WASM_OPT_VERSION => Ok(Self { program, version }),
            _ => Err(format_missing_optimiser_warning(
                &rejected_candidates,
                "the copy that npm downloaded does not run (it needs Node.js)",
            )),
        }
    }

    /// Returns the version of `wasm-opt` and the arguments that it runs with, as one string. It is part of the cache key for
    /// optimised modules.
    pub fn cache_key(&self) -> String {
        format!("{} {}", self.version, WASM_OPT_ARGUMENTS.join(" "))
    }

    /// A line for the build log that names the optimiser.
    pub fn version_line_for_build_log(&self) -> String {
        format!("optimiser: wasm-opt {}", self.version)
    }

    /// Optimises the module `input` and writes it to `output`.
    ///
    /// # Errors
    /// Fails if `wasm-opt` fails or writes an invalid module.
    pub fn run(&self, input: &Path, output: &Path) -> Result<()> {
        let program = || self.program.display().to_string();
        let status = Command::new(&self.program)
            .args(WASM_OPT_ARGUMENTS)
            .arg(input)
            .arg("-o")
            .arg(output)
            .status()
            .map_err(|error| Error::SubprocessFailed { program: program(), how: error.to_string() })?;
        if !status.success() {
            return Err(Error::SubprocessFailed { program: program(), how: status.to_string() });
        }
        let bytes = fs::read(output).map_err(Error::for_file_operation("reading", output))?;
        validate_wasm(&bytes).map_err(|reason| Error::SubprocessFailed {
            program: program(),
            how: format!("produced an invalid module: {reason}"),
        })
    }
}

/// Removes a module's name section, which the page does not need.
///
/// # Errors
/// Fails if the bytes are not a module.
pub fn strip_name_section(module: &[u8]) -> std::result::Result<Vec<u8>, String> {
    strip_custom_sections(module, |name| name == "name")
}

/// Removes the linker's symbol table and relocations, which any change to the module would invalidate.
///
/// # Errors
/// Fails if the bytes are not a module.
pub fn strip_relocations(module: &[u8]) -> std::result::Result<Vec<u8>, String> {
    strip_custom_sections(module, |name| name == "linking" || name.starts_with("reloc."))
}

fn strip_custom_sections(
    module: &[u8],
    is_unwanted: fn(&str) -> bool,
) -> std::result::Result<Vec<u8>, String> {
    let mut rest = Vec::with_capacity(module.len());
    // The end of the previous section, which is where the next one begins.
    let mut seen = 0;
    for part in wasmparser::Parser::new(0).parse_all(module) {
        let part = part.map_err(|error| error.to_string())?;
        let Some((_, section)) = part.as_section() else { continue };
        let end = section.end as usize;
        if !matches!(&part, wasmparser::Payload::CustomSection(section) if is_unwanted(section.name())) {
            rest.extend_from_slice(&module[seen..end]);
        } else if seen == 0 {
            rest.extend_from_slice(&module[..WASM_HEADER_BYTES]);
        }
        seen = end;
    }
    rest.extend_from_slice(&module[seen..]);
    Ok(rest)
}

fn format_missing_optimiser_warning(rejected_candidates: &[String], reason: &str) -> String {
    let seen = if rejected_candidates.is_empty() {
        String::new()
    } else {
        format!(" ({}, which produces broken modules)", rejected_candidates.join("; "))
    };
    format!(
        "optimiser: none, so the bundle is larger than necessary. No wasm-opt newer than {LAST_BROKEN_WASM_OPT_VERSION} was \
         found{seen}, and {reason}. Install npm, or install binaryen and set WASM_OPT"
    )
}

fn query_wasm_opt_version(program: &Path) -> Option<u32> {
    let output = Command::new(program).arg("--version").stderr(Stdio::null()).output().ok()?;
    parse_version(&String::from_utf8_lossy(&output.stdout))
}

/// Parses the version number from a line such as `wasm-opt version 132 (version_132)`.
fn parse_version(line: &str) -> Option<u32> {
    line.split_whitespace().find_map(|word| word.parse().ok())
}

/// Checks that the bytes are a valid WebAssembly module.
pub fn validate_wasm(module: &[u8]) -> std::result::Result<(), String> {
    wasmparser::Validator::new().validate_all(module).map(|_| ()).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_left_out_and_nothing_else() {
        let header = b"\0asm\x01\0\0\0".as_slice();
        let types = [1, 4, 1, 0x60, 0, 0].as_slice();
        let names = [0, 9, 4, b'n', b'a', b'm', b'e', 0, 2, 1, b'm'].as_slice();
        let other = [0, 3, 1, b'x', 7].as_slice();
        let of = |parts: &[&[u8]]| parts.concat();
        for (module, rest) in [
            (of(&[header, types, names, other]), of(&[header, types, other])),
            (of(&[header, names, types]), of(&[header, types])),
            (of(&[header, other, names]), of(&[header, other])),
            (of(&[header, types]), of(&[header, types])),
        ] {
            validate_wasm(&module).unwrap();
            assert_eq!(strip_name_section(&module).unwrap(), rest);
        }
        assert!(strip_name_section(b"no module").is_err());
    }

    #[test]
    fn versions_are_read() {
        assert_eq!(parse_version("wasm-opt version 132 (version_132)\n"), Some(132));
        assert_eq!(parse_version("wasm-opt version 108"), Some(108));
        assert_eq!(parse_version("command not found"), None);
    }

    #[test]
    fn a_broken_module_is_noticed() {
        let empty = b"\0asm\x01\0\0\0";
        assert_eq!(validate_wasm(empty), Ok(()));
        // A type section with one function type whose parameter type is invalid.
        let broken = b"\0asm\x01\0\0\0\x01\x05\x01\x60\x01\x01\0";
        assert!(validate_wasm(broken).is_err());
        assert!(validate_wasm(b"not a module").is_err());
    }

    #[test]
    fn without_one_the_line_says_what_was_passed_over() {
        let line = format_missing_optimiser_warning(
            &["/usr/bin/wasm-opt is version 108".to_owned()],
            "there is no npm to fetch one",
        );
        assert!(line.contains("/usr/bin/wasm-opt is version 108, which produces broken modules"), "{line}");
        assert!(line.contains("Install npm"), "{line}");
    }
}
