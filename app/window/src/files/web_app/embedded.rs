//! The copy of the web app and the manual that is inside a packaged executable.
//!
//! Installers such as uv and `cargo binstall` copy the executable away from the files around it, so it carries its own. They are
//! unpacked into the user's cache folder, because the browser and the server read them from disk.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

/// A file's path in the web app's folder, and its contents.
type EmbeddedFile = (&'static str, &'static [u8]);

/// `cargo web package` generates this list.
#[cfg(feature = "_embedded-web-app")]
static FILES: &[EmbeddedFile] = include!(env!("POTHOLES_WEB_APP_LIST"));
#[cfg(not(feature = "_embedded-web-app"))]
static FILES: &[EmbeddedFile] = &[];

/// Why the web app could not be unpacked.
#[derive(Debug, thiserror::Error)]
pub enum UnpackError {
    #[error("cannot unpack the web app and the manual: you have no home folder. Set the variable HOME")]
    NoCacheFolder,
    #[error(
        "cannot unpack the web app and the manual into {}: {source}. Make sure that you can write to that folder, and \
         that the disk is not full",
        folder.display()
    )]
    Write { folder: PathBuf, source: io::Error },
}

/// Unpacks the embedded files and returns their folder, or `None` if this executable has none.
pub(super) fn unpack() -> Result<Option<PathBuf>, UnpackError> {
    if FILES.is_empty() {
        return Ok(None);
    }
    let cache = dirs::cache_dir().ok_or(UnpackError::NoCacheFolder)?;
    unpack_under(&cache.join("potholes"), FILES).map(Some)
}

/// Writes `files` to a subfolder of `cache` that is named after their contents, so that different builds can run side by side.
/// Every file is checked each time, because a cache cleaner may have deleted some of them.
fn unpack_under(cache: &Path, files: &[EmbeddedFile]) -> Result<PathBuf, UnpackError> {
    let mut hasher = DefaultHasher::new();
    files.hash(&mut hasher);
    let folder = cache.join(format!("page-{}-{:016x}", env!("CARGO_PKG_VERSION"), hasher.finish()));
    match files.iter().try_for_each(|(name, contents)| ensure_file(&folder.join(name), contents)) {
        Ok(()) => Ok(folder),
        Err(source) => Err(UnpackError::Write { folder, source }),
    }
}

/// Writes the file unless it already has these contents. Another process never sees it partly written.
fn ensure_file(path: &Path, contents: &[u8]) -> io::Result<()> {
    let is_intact = || fs::read(path).is_ok_and(|found| found == contents);
    if is_intact() {
        return Ok(());
    }
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let partial = path.with_added_extension(format!("{}.partial", std::process::id()));
    fs::write(&partial, contents).and_then(|()| fs::rename(&partial, path)).or_else(|error| {
        let _ = fs::remove_file(&partial);
        // Windows may refuse to replace a file that another process has just unpacked and opened.
        if is_intact() { Ok(()) } else { Err(error) }
    })
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;

    const APP: &[EmbeddedFile] = &[("index.html.br", b"page"), ("manual/css/book.css", b"style")];

    fn cache_folder() -> TempDir {
        TempDir::with_prefix("potholes café ").unwrap()
    }

    fn assert_unpacked(folder: &Path, files: &[EmbeddedFile]) {
        for (name, contents) in files {
            assert_eq!(fs::read(folder.join(name)).unwrap(), *contents, "{name}");
        }
    }

    #[test]
    fn missing_and_damaged_files_are_restored() {
        let cache = cache_folder();
        let folder = unpack_under(cache.path(), APP).unwrap();
        assert_unpacked(&folder, APP);
        fs::write(folder.join("index.html.br"), "PAGE").unwrap();
        fs::remove_dir_all(folder.join("manual")).unwrap();
        assert_eq!(unpack_under(cache.path(), APP).unwrap(), folder);
        assert_unpacked(&folder, APP);
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 2, "no partial file is left");
    }

    #[test]
    fn an_intact_file_is_not_written_again() {
        let cache = cache_folder();
        let page = unpack_under(cache.path(), APP).unwrap().join("index.html.br");
        let long_ago = std::time::UNIX_EPOCH + std::time::Duration::from_secs(1_000_000_000);
        fs::File::options().write(true).open(&page).unwrap().set_modified(long_ago).unwrap();
        unpack_under(cache.path(), APP).unwrap();
        assert_eq!(fs::metadata(&page).unwrap().modified().unwrap(), long_ago);
    }

    #[test]
    fn two_builds_do_not_overwrite_each_other() {
        let cache = cache_folder();
        let newer: &[EmbeddedFile] = &[("index.html.br", b"newer page"), APP[1]];
        let folders = [APP, newer].map(|files| unpack_under(cache.path(), files).unwrap());
        assert_unpacked(&folders[0], APP);
        assert_unpacked(&folders[1], newer);
    }

    #[test]
    fn a_cache_that_cannot_be_written_is_named_in_the_error() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let message = unpack_under(file.path(), APP).unwrap_err().to_string();
        assert!(message.contains(&file.path().display().to_string()), "{message}");
    }
}
