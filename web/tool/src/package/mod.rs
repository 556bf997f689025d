//! `cargo web package`: packages the desktop app with the web app, as an archive, a Python wheel and a Debian package.
//!
//! All contain the same files in `bin` and `share`, laid out as in `/usr` and `~/.local` ([`tree`]). The build is reproducible:
//! the same commit, compiler and directory give the same bytes, regardless of when or by whom it is run.
//!
//! | file | purpose |
//! |-|-|
//! | `executable` | builds the executable, and gets its manual and its system requirements |
//! | `build_settings` | tells the compiler to embed the web app and the commit in the executable |
//! | `commit` | identifies the commit |
//! | `third_party_notices` | lists third-party code and its licences |
//! | `tree` | lays out the installed files |
//! | `archive` | writes a tree as `.tar.gz` |
//! | `debian` | writes a tree as `.deb` |
//! | `wheel` | has maturin write a tree as `.whl` |

mod archive;
mod build_settings;
mod commit;
mod debian;
mod executable;
mod third_party_notices;
mod tree;
mod wheel;

use std::fs;
use std::path::{Path, PathBuf};

use sha2::{Digest, Sha256};

use crate::build::{self, BuildProfile};
use crate::error::{Error, Result};
use crate::manual;
use crate::workspace::{Workspace, find_on_path};
use build_settings::BuildSettings;
use commit::GitCommit;
use executable::Executable;
use tree::FileTree;

/// The version of the whole workspace.
const PACKAGE_VERSION: &str = env!("CARGO_PKG_VERSION");

/// What to pack.
#[derive(clap::Args)]
pub struct PackageArguments {
    /// Use the existing build in web/dist without rebuilding
    #[arg(long)]
    no_build: bool,
    /// Package this executable instead of building one. This puts the web app beside it, and leaves out the wheel
    #[arg(long, value_name = "FILE")]
    program: Option<PathBuf>,
    /// The package's maintainer [default: the author of the current commit]
    #[arg(long, value_name = "NAME <MAIL>")]
    maintainer: Option<String>,
    /// The folder to write the packages to [default: target/packages]
    #[arg(short, long, value_name = "FOLDER")]
    output: Option<PathBuf>,
}

/// Writes the packages for this system, and their checksums. It first builds the web app and the desktop
/// executable, unless `arguments` says to use existing builds.
///
/// # Errors
/// Fails if a build or a write fails, or if the executable is not for this system.
pub fn build_packages(workspace: &Workspace, arguments: &PackageArguments) -> Result<()> {
    let commit = GitCommit::head_of_checkout(&workspace.root);
    let maintainer = arguments.maintainer.clone().or_else(|| commit.as_ref().map(|it| it.author.clone()));
    let maintainer = maintainer.ok_or_else(|| {
        Error::InvalidInvocation(
            "cannot get the author from git. Use --maintainer \"NAME <MAIL>\"".to_owned(),
        )
    })?;
    if !arguments.no_build {
        build::build_web_app(workspace, BuildProfile::Release, "", None)?;
    }
    let mut page = collect_brotli_files(&workspace.dist_dir)?;
    add_folder(&mut page, &workspace.dist_dir, manual::FOLDER)?;
    let metadata = third_party_notices::cargo_metadata(&workspace.root)?;
    let (program, settings) = match &arguments.program {
        Some(file) => (Executable::read(file)?, None),
        None => {
            let settings = BuildSettings::prepare(workspace, &page, commit.as_ref())?;
            (Executable::build(workspace, &metadata, &settings)?, Some(settings))
        }
    };
    let credits = third_party_notices::format_third_party_notices(&metadata)?;
    let parts = tree::PackageInputs {
        workspace,
        executable: &program,
        web_files: arguments.program.is_some().then_some(&page),
        third_party_notices: &credits,
    };
    let seconds = commit::package_timestamp(commit.as_ref());
    let name = format!("potholes-{PACKAGE_VERSION}-{}", program.platform());
    let portable = tree::collect_portable_archive_files(&parts)?;
    let mut packages =
        vec![(format!("{name}.tar.gz"), archive::pack_tar_gz(&portable, &format!("{name}/"), seconds)?)];
    if let Some(linux) = &program.linux {
        let mut installed = tree::collect_debian_package_files(&parts)?;
        let revision = commit.as_ref().map(|it| it.revision_label.as_str());
        debian::add_changelog(&mut installed, revision, &maintainer, seconds)?;
        let name = format!("potholes_{PACKAGE_VERSION}_{}.deb", linux.architecture.debian_name);
        packages.push((name, debian::build_deb(&installed, linux, &maintainer, seconds)?));
    }
    match (find_on_path(&["maturin"]), &settings) {
        (Some(maturin), Some(settings)) => {
            let data = tree::collect_wheel_data(&parts)?;
            packages.push(wheel::build_wheel(&maturin, workspace, &data, settings)?);
        }
        (None, Some(_)) => eprintln!(
            "The wheel is left out, because it needs maturin. Install that with `pip install maturin`."
        ),
        (_, None) => {}
    }
    let folder = arguments.output.clone().unwrap_or_else(|| workspace.root.join("target/packages"));
    fs::create_dir_all(&folder).map_err(Error::for_file_operation("making", &folder))?;
    let mut sums = String::new();
    for (name, bytes) in &packages {
        write_file(&folder.join(name), bytes)?;
        sums.push_str(&format!("{}  {name}\n", hex::encode(Sha256::digest(bytes))));
        println!("{:>11} bytes  {}", bytes.len(), folder.join(name).display());
    }
    write_file(&folder.join("SHA256SUMS"), sums.as_bytes())
}

fn write_file(path: &Path, bytes: &[u8]) -> Result<()> {
    fs::write(path, bytes).map_err(Error::for_file_operation("writing", path))
}

/// Collects the web app's Brotli files. The built-in server derives the other encodings from them.
fn collect_brotli_files(dist: &Path) -> Result<FileTree> {
    let mut page = FileTree::default();
    if !dist.join("index.html").is_file() {
        return Err(Error::WebAppNotBuilt(dist.to_owned()));
    }
    for entry in fs::read_dir(dist).map_err(Error::for_file_operation("reading", dist))?.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".br") {
            page.add(
                &name,
                fs::read(entry.path()).map_err(Error::for_file_operation("reading", &entry.path()))?,
            );
        }
    }
    if page.files().all(|(name, _)| name != "index.html.br") {
        let why =
            "the web app in web/dist was built with --quick. Omit --no-build, or run `cargo web build` first";
        return Err(Error::InvalidInvocation(why.to_owned()));
    }
    Ok(page)
}

/// Adds every file under `root/folder`, by its path from `root`.
fn add_folder(tree: &mut FileTree, root: &Path, folder: &str) -> Result<()> {
    let path = root.join(folder);
    for entry in fs::read_dir(&path).map_err(Error::for_file_operation("reading", &path))?.flatten() {
        let (name, path) = (format!("{folder}/{}", entry.file_name().to_string_lossy()), entry.path());
        if path.is_dir() {
            add_folder(tree, root, &name)?;
        } else {
            tree.add(&name, fs::read(&path).map_err(Error::for_file_operation("reading", &path))?);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_without_small_forms_is_refused() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        assert!(matches!(collect_brotli_files(folder), Err(Error::WebAppNotBuilt(_))));
        fs::write(folder.join("index.html"), "page").unwrap();
        assert!(collect_brotli_files(folder).unwrap_err().to_string().contains("--quick"));
        fs::write(folder.join("index.html.br"), "small").unwrap();
        assert_eq!(collect_brotli_files(folder).unwrap().files().count(), 1);
    }
}
