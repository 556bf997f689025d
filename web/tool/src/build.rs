//! `cargo web build`: compile, bind, optimise, split, write the page, measure it.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;
use std::{env, fs};

use crate::dist::{self, DistFile};
use crate::error::{Error, Result};
use crate::optimise::{self, WasmOpt};
use crate::split::{self, Modules};
use crate::toolchain::{self, WASM_TARGET};
use crate::workspace::{self, Workspace};
use crate::{deferred_text, function_order, manual, sources};

/// Selects between an optimised build for publishing and a fast build for development.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BuildProfile {
    /// The build that is published: profile `web`, optimised and checked against the size limit.
    Release,
    /// A fast build for development: profile `dev`, with no size limit.
    Development,
}

/// Builds the web app into the `dist` folder of the workspace. `base_url` is the URL at which the app will be hosted, or empty if
/// it is unknown; see [`dist::assemble_dist_files`]. If `compiled` names a module, the compiler is not run.
///
/// # Errors
/// Fails if a build step fails, or if a release build exceeds [`dist::MAX_FIRST_LOAD_BYTES`].
pub fn build_web_app(
    workspace: &Workspace,
    build_profile: BuildProfile,
    base_url: &str,
    compiled: Option<&Path>,
) -> Result<()> {
    let began = Instant::now();
    let compiled = match compiled {
        Some(path) => path.to_owned(),
        None => {
            toolchain::ensure_wasm_target()?;
            compile_wasm(workspace, build_profile)?
        }
    };
    let linked = fs::read(&compiled).map_err(Error::for_file_operation("reading", &compiled))?;
    let (wasm, script) = generate_module_with_js_bindings(workspace, &linked)?;
    let modules = match build_profile {
        BuildProfile::Release => split::split(&linked, &optimise_wasm(workspace, wasm)?)?,
        BuildProfile::Development => {
            Modules::unsplit(optimise::strip_name_section(&wasm).map_err(Error::WasmBindgenFailed)?)
        }
    };
    let mut later = vec![DistFile {
        name: dist::LAZY_LOADED_TEXTS_FILE.to_owned(),
        bytes: deferred_text::bundle_downloadable_texts(&workspace.root)?,
    }];
    later.push(DistFile { name: dist::DEFERRED_WASM_FILE.to_owned(), bytes: modules.deferred });
    later.extend(sources::collect_lab_sources(&workspace.root)?);
    let files = dist::assemble_dist_files(modules.main, split::add_page_imports(&script)?, later, base_url);
    let small = |file: &DistFile| {
        load_or_compute_bytes(workspace, "br", dist::BROTLI_SETTINGS_CACHE_KEY, &file.bytes, || {
            Ok(dist::compress_brotli(file))
        })
    };
    let sizes = match build_profile {
        BuildProfile::Release => {
            dist::replace_dist_folder_contents(&workspace.dist_dir, &files, Some(&small))?
        }
        BuildProfile::Development => dist::replace_dist_folder_contents(&workspace.dist_dir, &files, None)?,
    };
    manual::build_manual(workspace)?;
    println!("{}", dist::format_size_table(&sizes));
    println!("built web/dist in {:.0} s", began.elapsed().as_secs_f64());
    if build_profile == BuildProfile::Release { dist::check_first_load_size(&sizes) } else { Ok(()) }
}

/// Writes the static pages of the lessons with these IDs, or of all lessons, into `folder`. This runs the desktop app's renderer,
/// compiled with the Cargo profile `profile`.
///
/// # Errors
/// Fails if the renderer cannot be built, or cannot play a lesson.
pub fn write_lesson_pages(
    workspace: &Workspace,
    profile: &str,
    folder: &Path,
    base_url: &str,
    ids: &[&str],
) -> Result<()> {
    let mut cargo = workspace::cargo_command();
    // `--package` would select other features than `cargo test --workspace` does, so Cargo would build the app again.
    cargo.current_dir(&workspace.root).args(["run", "--quiet", "--example", "lesson_pages"]);
    let failed =
        |how: String| Error::SubprocessFailed { program: "the renderer of lesson pages".to_owned(), how };
    let status = cargo.args(["--profile", profile, "--"]).arg(folder).arg(base_url).args(ids).status();
    let status = status.map_err(|error| failed(error.to_string()))?;
    if status.success() { Ok(()) } else { Err(failed(status.to_string())) }
}

/// Runs the compiler and returns the path of the WebAssembly module.
fn compile_wasm(workspace: &Workspace, build_profile: BuildProfile) -> Result<PathBuf> {
    let (profile, folder) = match build_profile {
        BuildProfile::Release => ("web", "web"),
        BuildProfile::Development => ("dev", "debug"),
    };
    let mut cargo = workspace::cargo_command();
    cargo
        .current_dir(&workspace.root)
        .args(["build", "--target", WASM_TARGET])
        .args(["--package", "potholes-web", "--lib", "--profile", profile, "--target-dir"])
        .arg(&workspace.target_dir)
        // Developers often set this, and it would change the output.
        .env_remove("CARGO_INCREMENTAL");
    set_rustflags(&mut cargo, workspace);
    let failed = |how: String| Error::SubprocessFailed { program: "the compiler".to_owned(), how };
    let status = cargo.status().map_err(|error| failed(error.to_string()))?;
    if !status.success() {
        return Err(failed(status.to_string()));
    }
    Ok(workspace.target_dir.join(WASM_TARGET).join(folder).join("potholes_web.wasm"))
}

/// Sets the compiler flags, unless the user has set their own. SIMD is enabled because every current browser supports it, and the
/// scalar fallback of egui's glyph rasteriser would be a quarter of the bundle. Source paths in panic messages are remapped, so
/// that the build is reproducible in any directory.
fn set_rustflags(cargo: &mut Command, workspace: &Workspace) {
    let set = ["RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS", "CARGO_BUILD_RUSTFLAGS"];
    if set.iter().any(|name| env::var_os(name).is_some()) {
        return;
    }
    let home = env::var_os("CARGO_HOME")
        .map(PathBuf::from)
        .or_else(|| env::home_dir().map(|home| home.join(".cargo")));
    // Cargo passes our own sources as relative paths. Naming the checkout here would make every clone rebuild the dependencies.
    let build_dir =
        env::var_os("CARGO_BUILD_BUILD_DIR").map_or_else(|| workspace.target_dir.clone(), PathBuf::from);
    let mut flags = vec![format!("--remap-path-prefix={}=target", build_dir.display())];
    let registry = home.map(|home| home.join("registry").join("src"));
    for index in registry.iter().filter_map(|folder| fs::read_dir(folder).ok()).flatten().flatten() {
        flags.push(format!("--remap-path-prefix={}=crates", index.path().display()));
    }
    flags.sort();
    flags.push("-Ctarget-feature=+simd128".to_owned());
    // These names include type arguments, so the errors of `split` can say which lab a generic function belongs to.
    flags.push("-Csymbol-mangling-version=v0".to_owned());
    cargo.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\u{1f}"));
}

/// Runs `wasm-bindgen` on the module `linked`. Returns the contents of its two output files: `(WebAssembly module, JavaScript
/// bindings)`.
fn generate_module_with_js_bindings(workspace: &Workspace, linked: &[u8]) -> Result<(Vec<u8>, Vec<u8>)> {
    let folder = workspace.target_dir.join("bound");
    let input = optimise::strip_relocations(linked).map_err(Error::WasmBindgenFailed)?;
    let mut bindgen = wasm_bindgen_cli_support::Bindgen::new();
    bindgen
        .input_bytes("potholes", input)
        .out_name("potholes")
        .web(true)
        .map_err(bindgen_error)?
        .typescript(false)
        // The optimiser sorts functions by name; see `optimise`.
        .remove_name_section(false)
        .remove_producers_section(true)
        // The page fetches the module itself, so that it can show progress.
        .omit_default_module_path(true)
        .generate(&folder)
        .map_err(bindgen_error)?;
    let read = |name: &str| {
        let path = folder.join(name);
        fs::read(&path).map_err(Error::for_file_operation("reading", &path))
    };
    Ok((read(dist::WASM_FILE)?, read(dist::JS_BINDINGS_FILE_NAME)?))
}

fn bindgen_error(error: impl Display) -> Error {
    Error::WasmBindgenFailed(format!("{error:#}"))
}

fn optimise_wasm(workspace: &Workspace, wasm: Vec<u8>) -> Result<Vec<u8>> {
    let optimiser = match WasmOpt::find_or_install(workspace) {
        Ok(optimiser) => optimiser,
        Err(why) => {
            eprintln!("{why}");
            return Ok(wasm);
        }
    };
    println!("{}", optimiser.version_line_for_build_log());
    let result = load_or_compute_bytes(
        workspace,
        "wasm",
        &format!("{}, {}", optimiser.cache_key(), function_order::FUNCTION_ORDERING_VERSION),
        &wasm,
        || {
            let wasm = function_order::name_functions_in_similarity_order(&wasm)
                .map_err(Error::WasmBindgenFailed)?;
            let input = workspace.target_dir.join("bound").join("named.wasm");
            fs::write(&input, &wasm).map_err(Error::for_file_operation("writing", &input))?;
            let output = workspace.target_dir.join("bound").join("optimised.wasm");
            optimiser.run(&input, &output)?;
            fs::read(&output).map_err(Error::for_file_operation("reading", &output))
        },
    );
    match result {
        Ok(small) => Ok(small),
        Err(error) => {
            eprintln!("optimiser: skipped ({error})");
            optimise::validate_wasm(&wasm).map_err(Error::WasmBindgenFailed)?;
            Ok(wasm)
        }
    }
}

/// Returns the result of `compute`, cached on disk so that an unchanged build takes seconds. `input` is the data that `compute`
/// processes, and `settings_key` identifies the options that it uses. The cache file is named after a hash of both and ends in
/// `extension`.
fn load_or_compute_bytes(
    workspace: &Workspace,
    extension: &str,
    settings_key: &str,
    input: &[u8],
    compute: impl FnOnce() -> Result<Vec<u8>>,
) -> Result<Vec<u8>> {
    let key = [DistFile { name: settings_key.to_owned(), bytes: input.to_vec() }];
    let folder = workspace.target_dir.join("kept");
    let path = folder.join(format!("{:016x}.{extension}", dist::content_hash(&key)));
    if let Ok(known) = fs::read(&path) {
        return Ok(known);
    }
    let result = compute()?;
    fs::create_dir_all(&folder).map_err(Error::for_file_operation("making", &folder))?;
    fs::write(&path, &result).map_err(Error::for_file_operation("writing", &path))?;
    Ok(result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_binder_is_of_the_version_of_the_bindings() {
        let lock = fs::read_to_string(Workspace::current().root.join("Cargo.lock")).unwrap();
        let version = |name: &str| {
            let entry = lock.split_once(&format!("name = \"{name}\"\nversion = \"")).unwrap().1;
            entry.split_once('"').unwrap().0.to_owned()
        };
        assert_eq!(version("wasm-bindgen"), version("wasm-bindgen-cli-support"));
    }

    #[test]
    fn slow_work_is_done_once() {
        let scratch = tempfile::tempdir().unwrap();
        let target = scratch.path();
        let workspace =
            Workspace { root: target.to_owned(), target_dir: target.to_owned(), dist_dir: target.to_owned() };
        let first = load_or_compute_bytes(&workspace, "br", "twice", b"ab", || Ok(b"abab".to_vec())).unwrap();
        let again =
            load_or_compute_bytes(&workspace, "br", "twice", b"ab", || panic!("worked again")).unwrap();
        assert_eq!(first, again);
        let other =
            load_or_compute_bytes(&workspace, "br", "thrice", b"ab", || Ok(b"ababab".to_vec())).unwrap();
        assert_ne!(first, other);
    }
}
