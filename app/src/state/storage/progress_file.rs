//! A file that carries a learner's lessons, scores and programs to another device.
//!
//! Loading one adds to what is already there, and never discards work.

use serde::{Deserialize, Serialize};
use sim::ordered::SortedMap;

use super::saved_state::{
    LessonProgress, MAX_SAVED_BYTES, SavedState, SavedUserProgram, UserCausedViolation,
};
use crate::state::State;

/// The name under which the file is saved.
pub(crate) const FILE_NAME: &str = "potholes-progress.json";
const KIND: &str = "progress";
const VERSION: u32 = 1;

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
    programs: SortedMap<String, SavedUserProgram>,
}

impl ProgressFile {
    /// Returns `None` if the file is of another kind.
    fn parse(name: &str, text: &str) -> Option<Result<Self, String>> {
        let damaged =
            |error| format!("this progress file is damaged ({error}). Save it again on the other device");
        match serde_json::from_str::<Header>(text) {
            Ok(header) if header.potholes != KIND => None,
            Ok(header) if header.version > VERSION => Some(Err(
                "this progress file is from a newer version of Potholes. Upgrade to load it".to_owned(),
            )),
            Ok(_) => Some(serde_json::from_str(text).map_err(damaged)),
            // A second download gets a number after its name.
            Err(error) => name.starts_with(FILE_NAME.trim_end_matches(".json")).then(|| Err(damaged(error))),
        }
    }
}

impl SavedState {
    /// Returns the contents of a progress file.
    pub(crate) fn to_progress_file(&self) -> Vec<u8> {
        let file = ProgressFile {
            potholes: KIND.to_owned(),
            version: VERSION,
            progress: self.progress.clone(),
            field_guide: self.field_guide.clone(),
            programs: self.programs_without_backups(),
        };
        // Serialising plain data with string keys cannot fail.
        serde_json::to_vec(&file).unwrap_or_default()
    }
}

impl State {
    /// Loads `text` and reports the result, unless it is not a progress file. Returns whether it is one.
    pub(in crate::state) fn try_load_progress_file(&mut self, name: &str, text: &str) -> bool {
        let Some(file) = ProgressFile::parse(name, text) else { return false };
        let message = file.and_then(|file| self.load_progress(file));
        self.toasts.show_message(message.unwrap_or_else(|error| format!("{name}: {error}")));
        true
    }

    fn load_progress(&mut self, file: ProgressFile) -> Result<String, String> {
        let ProgressFile { progress, field_guide, programs, .. } = file;
        let mut merged = self.saved.clone();
        merged.merge_from(&SavedState { progress, field_guide, ..SavedState::default() });
        let has_replaced_drafts = merged.adopt_programs(&programs);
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
    use crate::state::problems::practice::problems;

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
        let file = device("# é", "lost-write").saved.to_progress_file();
        let sorted: serde_json::Value = serde_json::from_slice(&file).unwrap();
        let text = format!("\u{feff}{sorted:#}\n").replace('\n', "\r\n");
        for bytes in [text.clone().into_bytes(), text.encode_utf16().flat_map(u16::to_le_bytes).collect()] {
            let mut state = device("", "no-now");
            state.open_file(FILE_NAME, &bytes);
            assert_eq!(state.saved_program_draft(), Some("# é"), "{}", last_message(&state));
        }
    }

    #[test]
    fn a_bad_file_changes_nothing() {
        let file = String::from_utf8(device("# library", "lost-write").saved.to_progress_file()).unwrap();
        for (text, cause) in [
            (file[..file.len() / 2].to_owned(), "damaged"),
            (file.replace("\"programs\"", "\"programmes\""), "damaged"),
            (file.replace("\"version\":1", "\"version\":2"), "newer version"),
            (file.replace("# library", &"x".repeat(MAX_SAVED_BYTES)), "exceed 4 MB"),
        ] {
            let mut state = device("# laptop", "no-now");
            let before = state.saved.clone();
            state.open_file("potholes-progress (1).json", text.as_bytes());
            assert!(
                state.saved == before && last_message(&state).contains(cause),
                "{}",
                last_message(&state)
            );
        }
    }
}
