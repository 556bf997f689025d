//! Reads the files that an assignment's `from PATH` blocks name. They must be inside the assignment's folder.

use std::fs;
use std::path::{Path, PathBuf};

use lessons::CourseFileKind;
use lessons::assignment::format::includes;
use lessons::format::file::MAX_LESSON_FILE_BYTES;

/// Fills in the blocks of `text`, which was read from `file`. Anything but an assignment is returned unchanged.
pub fn expand(file: &Path, text: &str) -> Result<String, String> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if CourseFileKind::detect(&name, text) != Some(CourseFileKind::Assignment) {
        return Ok(text.to_owned());
    }
    includes::expand(&name, text, &mut |path| read(folder_of(file), path)).map_err(|error| error.to_string())
}

/// The files that `text` names, whether or not they exist.
pub(super) fn list(file: &Path, text: &str) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    // Whoever expands the text reports its errors.
    _ = includes::expand("", text, &mut |path| {
        paths.push(folder_of(file).join(path));
        Ok("\n".to_owned())
    });
    paths
}

fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

fn read(folder: &Path, path: &str) -> Result<String, String> {
    let describe = |error: std::io::Error| error.to_string();
    let file = folder.join(path).canonicalize().map_err(describe)?;
    if !file.starts_with(folder.canonicalize().map_err(describe)?) {
        return Err(
            "it is a link to a file outside the assignment's folder. Copy that file instead".to_owned()
        );
    }
    let metadata = fs::metadata(&file).map_err(describe)?;
    if !metadata.is_file() {
        return Err("it is not a regular file".to_owned());
    }
    if metadata.len() > MAX_LESSON_FILE_BYTES as u64 {
        return Err(format!(
            "it is larger than an assignment's limit of {} kB",
            MAX_LESSON_FILE_BYTES / 1000
        ));
    }
    lessons::format::text_decoding::decode_text_file(&fs::read(&file).map_err(describe)?)
}
