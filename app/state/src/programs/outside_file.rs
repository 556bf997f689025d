//! The rules for one file of a learner's folder, whether it was dropped or is in a zip file.

use sim::lab::code::MAX_PROGRAM_BYTES;
use sim::lab::code::files::ProgramFile;

/// Whether a file in a learner's folder belongs to their tests or tools, and never to the program.
pub(super) fn is_tool_file(name: &str) -> bool {
    name.starts_with("test_")
        || name.starts_with('.')
        || ["potholes.py", "textbook.py", "conftest.py"].contains(&name)
}

pub(super) fn decode(name: &str, bytes: &[u8]) -> Result<ProgramFile, String> {
    if bytes.len() > MAX_PROGRAM_BYTES {
        return Err(format!(
            "{name}: the program is larger than the limit of {} kB",
            MAX_PROGRAM_BYTES / 1024
        ));
    }
    let text = lessons::format::text_decoding::decode_text_file(bytes)
        .map_err(|error| format!("{name}: {error}"))?;
    Ok(ProgramFile::new(name, &text))
}
