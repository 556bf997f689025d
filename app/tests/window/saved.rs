//! Corrupt saved state is either restored or backed up with a message, and the app always starts. Opening an unreadable link or
//! file leaves the current run unchanged.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

use crate::random as fuzz;

use proptest::prelude::*;
use state::State;
use state::storage::saved_state::{
    STATE_BACKUP_STORAGE_KEY, STATE_STORAGE_KEY, SavedState, UserCausedViolation,
};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use window::files::persistence::{Place, StatePersister};

/// A typical visitor's saved state.
fn saved() -> SavedState {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    saved.progress.entry("lost-write".to_owned()).or_default().done.insert("cut".to_owned());
    saved.lesson = Some(("leader-nobody-hears".to_owned(), 2));
    saved.run = Some("potholes 1\nlab raft 1\nset nodes=3\nat 1s crash n1\nshown 2s\n".to_owned());
    let (sentence, lab) = ("A write was lost".to_owned(), "raft".to_owned());
    saved.field_guide.push(UserCausedViolation { sentence, lab, link: "2AAAA".to_owned() });
    saved
}

/// Checks that the app starts with a run, whatever the saved text is.
fn begin(text: &str) -> bool {
    match SavedState::from_json(text) {
        Ok(saved) => {
            assert_eq!(SavedState::from_json(&saved.to_json()).as_ref(), Ok(&saved));
            let mut state = State::restore(saved);
            state.tick(0.016);
            true
        }
        Err(told) => {
            assert!(told.contains("backup") && told.len() < 1_000, "{told}");
            false
        }
    }
}

#[test]
fn fuzz_saved_state() {
    let mut plain = saved();
    plain.lesson = None;
    let texts = [plain.to_json(), SavedState::default().to_json()];
    let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
    let mut begun = 0;
    fuzz::texts(1_500, &texts, |text| begun += u64::from(begin(text)));
    assert!(begun > fuzz::scaled(10), "{begun} were read: the texts are too wild to say anything");
}

#[test]
fn a_removed_or_shortened_lesson_does_not_prevent_startup() {
    for lesson in [("leader-nobody-hears", usize::MAX), ("nobody", 0), ("", 7)] {
        let mut saved = saved();
        saved.lesson = Some((lesson.0.to_owned(), lesson.1));
        assert!(begin(&saved.to_json()));
    }
}

/// Storage in memory, which its clones share.
#[derive(Clone, Default)]
struct Memory(Rc<RefCell<BTreeMap<String, String>>>);

impl Place for Memory {
    fn read(&self, name: &str) -> Option<String> {
        self.0.borrow().get(name).cloned()
    }

    fn before(&self, _name: &str) -> Option<String> {
        None
    }

    fn write(&mut self, name: &str, text: &str) -> Result<(), String> {
        self.0.borrow_mut().insert(name.to_owned(), text.to_owned());
        Ok(())
    }

    fn remove(&mut self, name: &str) {
        self.0.borrow_mut().remove(name);
    }
}

fn assert_restored_or_backed_up(text: &str) {
    let mut storage = Memory::default();
    storage.write(STATE_STORAGE_KEY, text).unwrap();
    let (_, startup) = StatePersister::open(Box::new(storage.clone()), None, false);
    let backup = storage.read(STATE_BACKUP_STORAGE_KEY);
    assert_eq!(startup.notice.is_some(), backup.is_some(), "a backup comes with a message");
    match backup {
        Some(backup) => assert_eq!(backup, text),
        None if text.is_empty() => assert_eq!(startup.saved, SavedState::default()),
        None => assert_eq!(SavedState::from_json(text), Ok(startup.saved)),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_saved_text_is_restored_or_backed_up(text in "\\PC{0,200}", at in any::<prop::sample::Index>(), with in "\\PC{0,8}") {
        assert_restored_or_backed_up(&text);
        let mut kept = saved().to_json();
        let at = kept.floor_char_boundary(at.index(kept.len()));
        kept.insert_str(at, &with);
        assert_restored_or_backed_up(&kept);
    }
}

#[test]
fn what_cannot_be_opened_leaves_the_run_as_it_was() {
    let mut state = State::restore(SavedState { lesson: None, ..saved() });
    while state.playback.advance_seek_and_checks(10_000) != run::PlaybackProgress::Done {}
    state.playback.issue_command(sim::command::parse_command("partition n2").unwrap()).unwrap();
    let (run, shown, digest) =
        (state.playback.run().clone(), state.playback.shown_moment(), state.playback.state_digest());
    let good = state.playback.shareable_link();
    let mut refused = 0;
    let texts = [good.as_str(), "https://example.org/#2AAAA", "potholes 1\nlab raft 1\nseed 7\nfor 30s\n"];
    fuzz::texts(2_000, &texts, |text| {
        let link = run::format::pasted_link::extract_link(text).unwrap_or_else(|_| text.to_owned());
        if run::Run::from_link(&link, catalog::LABS).is_ok() || text.contains("potholes 1") {
            return;
        }
        refused += 1;
        let told = state.open_link_or_run_text(text).unwrap_err();
        assert!(!told.is_empty() && told.len() < 1_500, "{told}");
    });
    assert!(refused > fuzz::scaled(1_000));
    assert_eq!((state.playback.run(), state.playback.shown_moment()), (&run, shown));
    assert_eq!(state.playback.state_digest(), digest);
    assert!(state.open_link_or_run_text(&format!("\u{feff}{}", run.to_text(None, None))).is_ok());
}
