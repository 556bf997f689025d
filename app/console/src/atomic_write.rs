//! Atomic file writes. An existing file stays until its replacement is complete, and is never replaced if it is write-protected.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::Path;

use super::CliError;
use super::text::{escape_control_chars, escape_control_chars_in_json};

/// Writes these bytes to a file, atomically. Logs, diagrams and JSON reports quote programs, so their control characters are escaped.
pub fn write_atomically(path: &Path, bytes: impl AsRef<[u8]>) -> Result<(), CliError> {
    let bytes = bytes.as_ref();
    let extension = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    let escaped = match (extension.as_str(), std::str::from_utf8(bytes)) {
        ("log" | "mmd" | "shiviz" | "svg", Ok(text)) => Some(escape_control_chars(text)),
        ("json", Ok(json)) => Some(escape_control_chars_in_json(json)),
        _ => None,
    };
    replace_file(path, |file| file.write_all(escaped.as_ref().map_or(bytes, String::as_bytes)))
        .map_err(|error| CliError::from_file_io(path, error))
}

/// Writes JSON, JSON Lines or EDN atomically, using a callback that streams it. Control characters are escaped.
pub fn write_records_atomically(
    path: &Path,
    write_records: impl FnOnce(&mut RecordWriter<'_>) -> io::Result<()>,
) -> Result<(), CliError> {
    replace_file(path, |file| write_records(&mut RecordWriter(file)))
        .map_err(|error| CliError::from_file_io(path, error))
}

/// Escapes control characters in the form that JSON and EDN share.
pub struct RecordWriter<'a>(&'a mut BufWriter<File>);

impl Write for RecordWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // A history can be very long, and almost all of it needs no escapes.
        let is_plain = bytes.iter().all(|byte| matches!(byte, b' '..=b'~' | b'\n'));
        if is_plain {
            return self.0.write(bytes);
        }

        for chunk in bytes.utf8_chunks() {
            self.0.write_all(escape_control_chars_in_json(chunk.valid()).as_bytes())?;
            self.0.write_all(chunk.invalid())?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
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
    fn records_are_escaped_but_a_program_is_not() {
        let (folder, text) = (tempfile::tempdir().unwrap(), "\"é\u{9b}\u{202e}\"\n");
        let [history, program] = ["history.edn", "main.py"].map(|name| folder.path().join(name));
        write_records_atomically(&history, |file| file.write_all(text.as_bytes())).unwrap();
        write_atomically(&program, text).unwrap();
        assert_eq!(fs::read_to_string(history).unwrap(), "\"é\\u009b\\u202e\"\n");
        assert_eq!(fs::read_to_string(program).unwrap(), text);
    }

    #[test]
    fn what_cannot_be_written_whole_leaves_what_was_there() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("run.txt");
        write_atomically(&path, "good").unwrap();
        let full = |file: &mut BufWriter<File>| {
            file.write_all(b"half")?;
            file.flush()?;
            Err(io::Error::other("the disk is full"))
        };
        assert!(replace_file(&path, full).is_err());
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
    }
}
