//! The layout of the installed files, under `/usr` or wherever an archive is unpacked.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;

use super::executable::{self, Executable};
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// A set of files, sorted by path.
#[derive(Debug, Default)]
pub struct FileTree(BTreeMap<String, InstalledFile>);

/// A file to install.
#[derive(Debug)]
pub struct InstalledFile {
    pub bytes: Vec<u8>,
    pub mode: u32,
}

impl FileTree {
    /// Adds a non-executable file.
    pub fn add(&mut self, path: &str, bytes: Vec<u8>) {
        self.0.insert(path.to_owned(), InstalledFile { bytes, mode: 0o644 });
    }

    fn add_executable(&mut self, path: &str, bytes: Vec<u8>) {
        self.0.insert(path.to_owned(), InstalledFile { bytes, mode: 0o755 });
    }

    pub fn files(&self) -> impl Iterator<Item = (&str, &InstalledFile)> {
        self.0.iter().map(|(path, file)| (path.as_str(), file))
    }

    /// Every folder that contains a file, with parents before their children.
    pub fn folders(&self) -> BTreeSet<&str> {
        let above = |path: &'_ str| path.match_indices('/').map(|(end, _)| end).collect::<Vec<_>>();
        self.0.keys().flat_map(|path| above(path).into_iter().map(move |end| &path[..end])).collect()
    }

    /// Returns the tree with `folder/` prepended to every file's path.
    pub fn with_path_prefix(self, folder: &str) -> FileTree {
        FileTree(self.0.into_iter().map(|(path, file)| (format!("{folder}/{path}"), file)).collect())
    }
}

/// The build outputs and source files from which the packages are assembled.
pub struct PackageInputs<'a> {
    pub workspace: &'a Workspace,
    pub executable: &'a Executable,
    /// The web app's files, unless they are embedded in the executable.
    pub web_files: Option<&'a FileTree>,
    /// The text that lists the third-party libraries and their licences.
    pub third_party_notices: &'a str,
}

/// The files of the Debian package, under `usr`.
pub fn collect_debian_package_files(inputs: &PackageInputs<'_>) -> Result<FileTree> {
    let mut tree = shared_files(inputs, "share/zsh/vendor-completions")?;
    tree.add_executable("bin/potholes", inputs.executable.bytes.clone());
    Ok(tree.with_path_prefix("usr"))
}

/// Returns the files for the portable archive, which runs from whatever folder it is unpacked in.
pub fn collect_portable_archive_files(inputs: &PackageInputs<'_>) -> Result<FileTree> {
    let mut tree = shared_files(inputs, "share/zsh/site-functions")?;
    tree.add_executable(&format!("bin/{}", executable::file_name()), inputs.executable.bytes.clone());
    tree.add("README", include_bytes!("README").to_vec());
    Ok(tree)
}

/// Returns the wheel's data folder. pip installs `data` in the environment's root, and `purelib` among its modules.
pub fn collect_wheel_data(inputs: &PackageInputs<'_>) -> Result<FileTree> {
    let mut tree = shared_files(inputs, "share/zsh/site-functions")?.with_path_prefix("data");
    tree.add("purelib/potholes.py", inputs.executable.python_module()?);
    Ok(tree)
}

/// The files in `share`.
fn shared_files(inputs: &PackageInputs<'_>, zsh_completions_dir: &str) -> Result<FileTree> {
    let PackageInputs { workspace, executable, web_files, third_party_notices } = inputs;
    let source = |path: &str| {
        let path = workspace.root.join(path);
        fs::read(&path).map_err(Error::for_file_operation("reading", &path))
    };
    let mut tree = FileTree::default();
    for (name, file) in web_files.iter().flat_map(|tree| tree.files()) {
        // `potholes serve` looks for the web app here.
        tree.add(&format!("share/potholes/page/{name}"), file.bytes.clone());
    }
    tree.add("share/applications/potholes.desktop", include_bytes!("potholes.desktop").to_vec());
    tree.add("share/mime/packages/potholes.xml", include_bytes!("potholes.xml").to_vec());
    tree.add("share/icons/hicolor/scalable/apps/potholes.svg", source("web/page/icon.svg")?);
    tree.add("share/icons/hicolor/256x256/apps/potholes.png", source("assets/icon.png")?);
    tree.add("share/bash-completion/completions/potholes", executable.completion_script("bash")?);
    tree.add("share/fish/vendor_completions.d/potholes.fish", executable.completion_script("fish")?);
    tree.add(&format!("{zsh_completions_dir}/_potholes"), executable.completion_script("zsh")?);
    for (name, page) in executable.manual_pages(&workspace.target_dir)? {
        tree.add(&format!("share/man/man1/{name}.gz"), gzip(&page)?);
    }
    let mut copyright = include_bytes!("copyright").to_vec();
    copyright.extend(source("LICENSE-MIT")?);
    tree.add("share/doc/potholes/copyright", copyright);
    tree.add("share/doc/potholes/libraries.gz", gzip(third_party_notices.as_bytes())?);
    for (name, path) in [
        ("Apache-2.0.txt", "LICENSE-APACHE"),
        ("Inter-OFL.txt", "assets/fonts/Inter-OFL.txt"),
        ("JetBrainsMono-OFL.txt", "assets/fonts/JetBrainsMono-OFL.txt"),
    ] {
        tree.add(&format!("share/doc/potholes/{name}"), source(path)?);
    }
    Ok(tree)
}

/// Compresses with gzip's best level, without a file name or timestamp in the header.
pub fn gzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    let written = encoder.write_all(bytes).and_then(|()| encoder.finish());
    written.map_err(|error| Error::InvalidInvocation(format!("cannot compress with gzip: {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_come_with_their_files() {
        let mut tree = FileTree::default();
        tree.add("share/doc/a", vec![1]);
        tree.add_executable("bin/b", vec![2]);
        let tree = tree.with_path_prefix("usr");
        let folders: Vec<&str> = tree.folders().into_iter().collect();
        assert_eq!(folders, ["usr", "usr/bin", "usr/share", "usr/share/doc"]);
        let modes: Vec<(&str, u32)> = tree.files().map(|(path, file)| (path, file.mode)).collect();
        assert_eq!(modes, [("usr/bin/b", 0o755), ("usr/share/doc/a", 0o644)]);
    }
}
