//! Atomic file writes. An existing file stays until its replacement is complete, and is never replaced if it is write-protected.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::Path;

use super::CliError;

/// Writes these bytes to a file, atomically.
pub fn write_atomically(path: &Path, bytes: impl AsRef<[u8]>) -> Result<(), CliError> {
    write_atomically_with(path, |file| file.write_all(bytes.as_ref()))
}

/// Writes a file atomically, using a callback that streams its contents.
pub fn write_atomically_with(
    path: &Path,
    write_contents: impl FnOnce(&mut BufWriter<File>) -> io::Result<()>,
) -> Result<(), CliError> {
    replace_file(path, write_contents).map_err(|error| CliError::from_file_io(path, error))
}

/// The error message for a read-only file.
const WRITE_PROTECTED_MESSAGE: &str =
    "the file is write-protected. Choose another name, or make the file writable";

fn replace_file(
    path: &Path,
    write_contents: impl FnOnce(&mut BufWriter<File>) -> io::Result<()>,
) -> io::Result<()> {
    let existing = fs::metadata(path).ok();
    if existing.as_ref().is_some_and(|existing| !existing.is_file()) {
        // Pipes and terminals are written directly.
        let mut file = BufWriter::new(File::create(path)?);
        return write_contents(&mut file).and_then(|()| file.flush());
    }
    // Follow a symbolic link, so that its target is replaced and the link stays.
    let path = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    if let Some(existing) = &existing {
        // A rename would succeed without write permission on the old file, so check that permission here.
        if existing.permissions().readonly() {
            return Err(io::Error::new(ErrorKind::PermissionDenied, WRITE_PROTECTED_MESSAGE));
        }
        File::options().append(true).open(&path)?;
    }
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let temp_path = path.with_file_name(format!(".{name}.{}.part", std::process::id()));
    let written = File::create(&temp_path).and_then(|file| {
        if let Some(existing) = &existing {
            file.set_permissions(existing.permissions())?;
        }
        let mut file = BufWriter::new(file);
        write_contents(&mut file)?;
        file.into_inner()?.sync_all()?;
        fs::rename(&temp_path, &path)
    });
    if written.is_err() {
        // The temporary file may not have been created.
        let _ = fs::remove_file(&temp_path);
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_cannot_be_written_whole_leaves_what_was_there() {
        let folder = std::env::temp_dir().join(format!("potholes-file-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let path = folder.join("run.txt");
        write_atomically(&path, "good").unwrap();
        let full = |file: &mut BufWriter<File>| {
            file.write_all(b"half")?;
            file.flush()?;
            Err(io::Error::other("the disk is full"))
        };
        assert!(write_atomically_with(&path, full).is_err());
        assert_eq!(fs::read_to_string(&path).unwrap(), "good");
        write_atomically(&path, "better").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "better");
        let writable = fs::metadata(&path).unwrap().permissions();
        let mut protected = writable.clone();
        protected.set_readonly(true);
        fs::set_permissions(&path, protected).unwrap();
        let refused = write_atomically(&path, "worse").unwrap_err().to_string();
        assert!(refused.contains("run.txt") && refused.contains("write-protected"), "{refused}");
        assert_eq!(fs::read_to_string(&path).unwrap(), "better");
        fs::set_permissions(&path, writable).unwrap();
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "nothing lies beside it");
        fs::remove_dir_all(&folder).unwrap();
    }
}
