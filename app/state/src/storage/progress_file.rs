//! A file that carries a learner's lessons, scores and programs to another device.
//!
//! Loading one adds to what is already there, and never discards work.

use serde::{Deserialize, Serialize};
use sim::collections::ordered::SortedMap;

use super::keys::{CopyKind, Key};
use super::saved_state::{
    LessonProgress, MAX_SAVED_BYTES, SavedState, SavedUserProgram, UserCausedViolation,
};
use crate::State;

/// The name under which the file is saved.
pub const FILE_NAME: &str = "potholes-progress.json";
const KIND: &str = "progress";
const VERSION: u32 = 1;
/// How far into an unreadable file to look for the header. A word processor puts its styles first.
const MAX_PREAMBLE_BYTES: usize = 64 << 10;

/// The fields that every version of the file has.
#[derive(Deserialize)]
struct Header {
    potholes: String,
    version: u32,
}

/// The fields after the header are those of [`SavedState`].
#[derive(Serialize, Deserialize)]
struct ProgressFile {
    potholes: String,
    version: u32,
    progress: SortedMap<String, LessonProgress>,
    field_guide: Vec<UserCausedViolation>,
    programs: SortedMap<String, Program>,
}

/// A [`SavedUserProgram`] without defaults, so that a missing text is not read as an empty one.
#[derive(Serialize, Deserialize)]
struct Program {
    run: String,
    edition: u32,
}

impl ProgressFile {
    /// Returns `None` if the file is of another kind.
    fn parse(name: &str, bytes: &[u8]) -> Option<Result<Self, String>> {
        let advise = |cause: String| {
            format!("{cause}. Use “Save progress to a file” again, and copy that file without editing it")
        };
        let refuse = |cause: String| resembles_progress_file(name, bytes).then(|| Err(advise(cause)));
        let text = match lessons::format::text_decoding::decode_text_file(bytes) {
            Ok(text) => text,
            Err(cause) => return refuse(cause),
        };
        // Some transfers pad a file, or end it with Ctrl+Z.
        let text = text.trim_end_matches(|c: char| c.is_whitespace() || c.is_control());
        match serde_json::from_str::<Header>(text) {
            Ok(header) if header.potholes != KIND => refuse("this is not a progress file".to_owned()),
            Ok(header) if header.version > VERSION => Some(Err(
                "this progress file is from a newer version of Potholes. Upgrade to load it".to_owned(),
            )),
            Ok(_) => Some(serde_json::from_str(text).map_err(|error| advise(describe_damage(text, &error)))),
            Err(error) => refuse(describe_damage(text, &error)),
        }
    }
}

/// Whether a file that cannot be loaded has a progress file's name or first fields, in any encoding or wrapper.
fn resembles_progress_file(name: &str, bytes: &[u8]) -> bool {
    let name = name.to_lowercase();
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(MAX_PREAMBLE_BYTES)]).replace("&quot;", "");
    let outline: String = start.chars().filter(|c| c.is_ascii_alphabetic() || "{:".contains(*c)).collect();
    // A formatter may have sorted the keys.
    let has_header = ["{potholes:progress", "{fieldguide:"].iter().any(|header| outline.contains(header));
    let may_quote_header = [".md", ".py", ".rhai", ".sql"].iter().any(|ending| name.ends_with(ending));
    // A copy or a second download has a longer name.
    name.contains(FILE_NAME.trim_end_matches(".json")) || has_header && !may_quote_header
}

fn describe_damage(text: &str, error: &serde_json::Error) -> String {
    let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
    let unexpected = line.get(error.column().saturating_sub(1)..).unwrap_or_default();
    let cause = if text.is_empty() {
        "is empty".to_owned()
    } else if text.trim_start().starts_with('<') {
        "was saved as a web page".to_owned()
    } else if !text.trim_start().starts_with('{') {
        "starts with other text instead of “{”".to_owned()
    } else if error.is_eof() {
        "is damaged: its end is missing".to_owned()
    } else if unexpected.starts_with(['“', '”', '„']) {
        format!("is damaged: line {} has curly quotes in place of straight ones", error.line())
    } else {
        format!("is damaged ({error})")
    };
    format!("this progress file {cause}")
}

/// Escapes everything but ASCII, so that an editor that assumes another encoding cannot garble the JSON.
fn to_ascii(json: &str) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(json.len());
    for unit in json.encode_utf16() {
        match u8::try_from(unit) {
            Ok(byte) if byte.is_ascii() => bytes.push(byte),
            _ => bytes.extend_from_slice(format!("\\u{unit:04x}").as_bytes()),
        }
    }
    bytes
}

impl SavedState {
    /// Returns the contents of a progress file.
    pub fn to_progress_file(&self) -> Vec<u8> {
        let mut programs = self.programs.clone();
        programs.retain(|key, _| !matches!(Key::parse(key), Key::Copy { kind: CopyKind::Backup, .. }));
        let file = ProgressFile {
            potholes: KIND.to_owned(),
            version: VERSION,
            progress: self.progress.clone(),
            field_guide: self.field_guide.clone(),
            programs: programs
                .into_iter()
                .map(|(key, SavedUserProgram { run, edition })| (key, Program { run, edition }))
                .collect(),
        };
        // Serialising plain data with string keys cannot fail.
        to_ascii(&serde_json::to_string(&file).unwrap_or_default())
    }
}

impl State {
    /// Loads a file and reports the result, unless it is not a progress file. Returns whether it is one.
    pub(crate) fn try_load_progress_file(&mut self, name: &str, bytes: &[u8]) -> bool {
        let Some(file) = ProgressFile::parse(name, bytes) else { return false };
        let message = file.and_then(|file| self.load_progress(file));
        self.toasts.show_message(message.unwrap_or_else(|error| format!("{name}: {error}")));
        true
    }

    fn load_progress(&mut self, file: ProgressFile) -> Result<String, String> {
        let ProgressFile { progress, field_guide, programs, .. } = file;
        let programs = programs
            .into_iter()
            .map(|(key, Program { run, edition })| (key, SavedUserProgram { run, edition }))
            .collect();
        let mut merged = self.saved.clone();
        let theirs = SavedState { progress, field_guide, programs, ..SavedState::default() };
        let has_replaced_drafts = merged.combine(&theirs, |_, theirs| !theirs.run.is_empty());
        let before = std::mem::replace(&mut self.saved, merged);
        if self.to_saved_state().to_json().len() > MAX_SAVED_BYTES {
            self.saved = before;
            let limit = MAX_SAVED_BYTES >> 20;
            return Err(format!(
                "with this file, your saved work would exceed {limit} MB, so nothing was loaded"
            ));
        }
        let note =
            if has_replaced_drafts { ". The drafts that it replaced are in the editor's menu" } else { "" };
        Ok(format!("Loaded your lessons, scores and programs{note}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::problems::practice::problems;

    fn device(draft: &str, finished_lesson: &str) -> State {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_lab(catalog::lab("yours").unwrap());
        state.save_program_draft(draft);
        state.saved.progress.entry(finished_lesson.to_owned()).or_default().finished = true;
        state
    }

    fn last_message(state: &State) -> String {
        state.toasts.visible_toasts().last().unwrap().text.clone()
    }

    #[test]
    fn loading_combines_progress_and_keeps_the_draft_that_it_replaces() {
        let (mut library, mut laptop) = (device("# library", "lost-write"), device("# laptop", "no-now"));
        let problem = &problems()[0].assignment;
        library.saved.record_win(problem, 2);
        laptop.saved.record_win(problem, 5);
        // How often a draft was saved on one device says nothing about the other.
        (0..3).for_each(|_| laptop.save_program_draft("# laptop"));
        let other_tab = laptop.saved.clone();

        laptop.open_file("renamed.txt", &library.saved.to_progress_file());
        laptop.saved.merge_from(&other_tab);
        assert!(["lost-write", "no-now"].iter().all(|id| laptop.saved.has_finished_lesson(id)));
        assert_eq!(laptop.saved.best_score(problem), Some(2));
        assert_eq!(
            (laptop.saved_program_draft(), laptop.draft_backups()),
            (Some("# library"), vec!["# laptop"])
        );

        let once = laptop.saved.clone();
        laptop.open_file(FILE_NAME, &library.saved.to_progress_file());
        assert_eq!(laptop.saved, once);
    }

    #[test]
    fn a_file_loads_however_it_was_saved() {
        let file = device("# é🙂", "lost-write").saved.to_progress_file();
        let sorted: serde_json::Value = serde_json::from_slice(&file).unwrap();
        let text = format!("\u{feff}{sorted:#}\n").replace('\n', "\r\n");
        assert!(file.is_ascii());
        let padded = [&file[..], b"\r\n\x1a\0\0"].concat();
        for bytes in [
            file,
            padded,
            text.clone().into_bytes(),
            text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        ] {
            let mut state = device("", "no-now");
            state.open_file(FILE_NAME, &bytes);
            assert_eq!(state.saved_program_draft(), Some("# é🙂"), "{}", last_message(&state));
        }
    }

    #[test]
    fn a_file_carries_conflicting_copies() {
        let (mut library, mut laptop) = (device("# a", "no-now"), device("# c", "no-now"));
        library.saved.merge_from(&device("# b", "no-now").saved);
        laptop.saved.merge_from(&device("# d", "no-now").saved);
        laptop.open_file(FILE_NAME, &library.saved.to_progress_file());
        assert_eq!(
            (laptop.saved_program_draft(), laptop.draft_backups()),
            (Some("# a"), vec!["# c", "# b", "# d"])
        );
    }

    #[test]
    fn a_bad_file_changes_nothing() {
        let file = String::from_utf8(device("# library", "lost-write").saved.to_progress_file()).unwrap();
        let mut state = device("# laptop", "no-now");
        let before = state.to_saved_state();
        let mut assert_refused = |name: &str, bytes: &[u8], cause: &str| {
            state.open_file(name, bytes);
            assert!(
                state.to_saved_state() == before && last_message(&state).contains(cause),
                "{}",
                last_message(&state)
            );
        };
        for (text, cause) in [
            (file[..file.len() / 2].to_owned(), "its end is missing"),
            (file.replace("\"programs\"", "\"programmes\""), "damaged"),
            (file.replace("\"version\":1", "\"version\":2"), "newer version"),
            (file.replace("# library", &"x".repeat(MAX_SAVED_BYTES)), "exceed 4 MB"),
            (file.replace('"', "”"), "curly quotes"),
            (file.replace("\"run\"", "\"text\""), "missing field"),
            (format!("```json\n{file}\n```"), "starts with other text"),
            (format!("<html><pre>{}</pre></html>", file.replace('"', "&quot;")), "web page"),
            (format!("{{\\rtf1\\ansi {}}}", file.replace('{', "\\{")), "RTF"),
        ] {
            assert_refused("renamed.txt", text.as_bytes(), cause);
        }
        assert_refused("Copy of potholes-progress (1).json", b"", "is empty");
        assert_refused(FILE_NAME, br#"{"potholes":"other","version":1}"#, "not a progress file");
    }
}
