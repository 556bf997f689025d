//! `potholes add-key`: gives existing assignments a teacher's key.

use std::fs;
use std::path::Path;

use ::lessons::CourseFileKind;
use ::lessons::format::text_decoding::decode_text_file;
use args::handout::AddKeyArgs;
use console::{CliError, Console, atomic_write};
use window::files::teachers_key;

use super::{CourseFile, EXIT_OK};

const CONSEQUENCES: &str = "
Keep your file private, and back it up: nothing else can mark the exercises.
Every student now gets another variant and other exercises, so hand the assignment out again.
Grade any work on the earlier version with a copy of the file that lacks the “key:” line.";

/// Runs `potholes add-key` and returns the exit code.
pub(crate) fn run_add_key_command(args: &AddKeyArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let mut files = CourseFile::read_all(&args.path)?;
    files.retain(|file| file.kind == CourseFileKind::Assignment);
    if files.is_empty() {
        return Err(CliError::Other(format!("{}: only an assignment can have a key", args.path.display())));
    }
    // An error in any file leaves all of them as they are.
    let assignments = files.iter().map(CourseFile::parse_assignment).collect::<Result<Vec<_>, _>>()?;

    let mut has_new_variants = false;
    for (file, assignment) in files.iter().zip(assignments) {
        let scheme = assignment.scheme();
        let reason_to_keep = if assignment.key.is_some() {
            "it already has a key"
        } else if scheme.is_students_copy() {
            "it is the students' copy of a file that has a key"
        } else if scheme.practice.is_problem() {
            "a practice problem marks itself"
        } else {
            add_key(&file.path)?;
            has_new_variants |= scheme.is_personal();
            out.print_line(&format!("Added a key to {}", file.path.display()))?;
            continue;
        };
        out.print_line(&format!("Kept {}, because {reason_to_keep}", file.path.display()))?;
    }

    if has_new_variants {
        out.print_line(CONSEQUENCES)?;
    }
    Ok(EXIT_OK)
}

/// Reads the file again, so that its `from PATH` blocks stay as they are.
fn add_key(path: &Path) -> Result<(), CliError> {
    let bytes = fs::read(path).map_err(|error| CliError::from_file_io(path, error))?;
    let text = decode_text_file(&bytes).and_then(|text| teachers_key::with_new_key(&text));
    let text = text.map_err(|reason| CliError::Other(format!("{}: {reason}", path.display())))?;

    let has_crlf = bytes.windows(2).any(|pair| pair == b"\r\n");
    atomic_write::write_atomically(path, if has_crlf { text.replace('\n', "\r\n") } else { text })
}
