//! `potholes handout`: writes the files that students may have.

use std::fs;
use std::path::Path;

use ::lessons::CourseFileKind;
use ::lessons::format::text_decoding::decode_text_file;
use args::handout::HandoutArgs;
use console::{CliError, Console, atomic_write};
use window::files::local_lessons;

use super::{CourseFile, EXIT_OK, MISSING_KEY};

/// Runs `potholes handout` and returns the exit code. It writes nothing unless every file is fit for students.
pub(crate) fn run_handout_command(args: &HandoutArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let files = CourseFile::read_all(&args.source)?;
    let names_folder = args.output.extension().is_none() && !args.output.exists();
    let is_folder = args.source.is_dir() || args.output.is_dir() || names_folder;
    let target_of =
        |file: &CourseFile| if is_folder { args.output.join(&file.name) } else { args.output.clone() };

    // These checks are quick, whereas making a copy verifies every variant.
    for file in &files {
        ensure_replaceable(&target_of(file), file)?;
        if !args.without_key {
            ensure_answers_are_locked(file)?;
        }
    }
    let copies = files.iter().map(|file| file.students_text(out)).collect::<Result<Vec<_>, _>>()?;

    for (target, text) in files.iter().map(target_of).zip(copies) {
        if let Some(folder) = target.parent() {
            fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
        }
        atomic_write::write_atomically(&target, text)?;
        out.print_line(&format!("Wrote {}", target.display()))?;
    }

    // An assignment whose header is damaged would otherwise go missing without a word.
    for path in local_lessons::list_source_files(&args.source).map_err(CliError::Other)? {
        if files.iter().all(|file| file.path != path) {
            out.print_line(&format!("Left out {}, which is not a lesson or an assignment", path.display()))?;
        }
    }
    Ok(EXIT_OK)
}

fn ensure_answers_are_locked(file: &CourseFile) -> Result<(), CliError> {
    if file.kind == CourseFileKind::Assignment && file.parse_assignment()?.scheme().needs_key() {
        return Err(CliError::Other(format!(
            "{}: {MISSING_KEY}. If they have already started, pass --without-key instead",
            file.path.display(),
        )));
    }
    Ok(())
}

/// Fails if writing the students' copy of `source` to `target` would destroy something that only the teacher has.
fn ensure_replaceable(target: &Path, source: &CourseFile) -> Result<(), CliError> {
    if !target.is_file() {
        return Ok(());
    }

    let bytes = fs::read(target).map_err(|error| CliError::from_file_io(target, error))?;
    let is_students_copy = decode_text_file(&bytes).is_ok_and(|text| {
        let kind = CourseFileKind::detect(&source.name, &text);
        let copy = kind.and_then(|kind| kind.students_text(&source.name, &text).ok());
        text.is_empty() || copy.is_some_and(|copy| copy == text)
    });
    if is_students_copy && target.canonicalize().ok() != source.path.canonicalize().ok() {
        return Ok(());
    }
    Err(CliError::Other(format!(
        "{} is not a students' copy, so Potholes will not overwrite it. Move it, or choose another output",
        target.display()
    )))
}
