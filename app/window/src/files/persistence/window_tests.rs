//! Windows that share their storage lose no work.

use actions::{Action, RunEdit};
use lessons::LessonFolder;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use state::storage::keys::Key;
use state::storage::saved_state::{MAX_SAVED_BYTES, ThemeChoice};

use super::tests::Shelf;
use super::*;

struct Window {
    persister: StatePersister,
    state: State,
}

impl Window {
    fn open(storage: &(impl Place + Clone + 'static)) -> Window {
        let (persister, startup) = StatePersister::open(Box::new(storage.clone()), None, false);
        assert_eq!(startup.notice, None);
        let mut window = Window { persister, state: State::restore(startup.saved) };
        if window.state.program_text().is_none() {
            window.act(Action::OpenLab("yours"));
        }
        window.end_frame();
        window
    }

    fn end_frame(&mut self) {
        self.persister.save_if_changed(&mut self.state);
    }

    /// What happens every few seconds, and on closing.
    fn save(&mut self) {
        self.persister.save(&mut self.state);
    }

    fn act(&mut self, action: Action) {
        self.state.apply_action(action);
        self.end_frame();
    }

    fn type_text(&mut self, text: &str) {
        self.state.save_program_draft(text);
        self.end_frame();
    }

    fn editor_text(&self) -> &str {
        self.state.restorable_program_draft().or(self.state.program_text()).unwrap()
    }

    /// The editor's text, and then the drafts in its menu.
    fn texts(&self) -> Vec<&str> {
        [vec![self.editor_text()], self.state.earlier_drafts()].concat()
    }

    fn was_told(&self, words: &str) -> bool {
        self.state.toasts.visible_toasts().iter().any(|toast| toast.text.contains(words))
    }
}

fn two_windows() -> (Shelf, Window, Window) {
    let shelf = Shelf::default();
    (shelf.clone(), Window::open(&shelf), Window::open(&shelf))
}

fn stored(storage: &impl Place) -> SavedState {
    SavedState::from_json(&storage.read(STATE_STORAGE_KEY).unwrap()).unwrap()
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Type,
    TypeWhileStorageIsBusy,
    Run,
    Save,
    Restart,
}

fn steps() -> impl Strategy<Value = Vec<(usize, Step)>> {
    let kinds =
        vec![Step::Type, Step::Type, Step::TypeWhileStorageIsBusy, Step::Run, Step::Save, Step::Restart];
    prop::collection::vec((0..2_usize, prop::sample::select(kinds)), 1..40)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: testkit::pick_by_test_depth(8, 500),
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// Every edit appends a line, so a text also survives in any text that continues it.
    #[test]
    fn the_newest_text_of_each_window_can_always_be_recovered(steps in steps()) {
        let (shelf, first, second) = two_windows();
        let mut windows = [first, second];
        let (mut typed, mut saved) = (<[String; 2]>::default(), <[String; 2]>::default());
        for (line, (index, step)) in steps.into_iter().enumerate() {
            let window = &mut windows[index];
            let shown = window.editor_text().to_owned();
            match step {
                Step::Type | Step::TypeWhileStorageIsBusy => {
                    typed[index] = format!("{shown}# {line}\n");
                    window.state.save_program_draft(&typed[index]);
                    if matches!(step, Step::TypeWhileStorageIsBusy) {
                        continue;
                    }
                    window.end_frame();
                    prop_assert_eq!(window.editor_text(), &typed[index]);
                }
                Step::Run => window.act(Action::Edit(RunEdit::Code(shown))),
                Step::Save => {
                    window.save();
                    prop_assert_eq!(window.editor_text(), shown);
                }
                Step::Restart => {
                    window.save();
                    *window = Window::open(&shelf);
                }
            }
            saved[index].clone_from(&typed[index]);
            let (persister, startup) = StatePersister::open(Box::new(shelf.clone()), None, false);
            let next_visit = Window { persister, state: State::restore(startup.saved) };
            for text in &saved {
                prop_assert!(next_visit.texts().iter().any(|it| it.starts_with(text)), "lost {}", text);
            }
        }
    }
}

#[test]
fn a_conflict_is_reported_and_either_text_can_be_restored() {
    let (shelf, mut a, mut b) = two_windows();
    b.type_text("# first");
    b.type_text("# b");
    a.save();
    assert!(!a.was_told("Both versions") && !b.was_told("Both versions"));
    a.type_text("# a");
    assert!(a.was_told("Both versions") && a.state.is_conflicting_draft("# b"));
    b.save();
    let mut reloaded = Window::open(&shelf);
    assert_eq!(reloaded.texts(), ["# a", "# b"]);
    reloaded.act(Action::Edit(RunEdit::Code("# b".to_owned())));
    assert_eq!(Window::open(&shelf).texts(), ["# b", "# a"]);
}

#[test]
fn neither_taking_turns_nor_backups_evict_a_conflicting_copy() {
    let (shelf, mut a, mut b) = two_windows();
    Window::open(&shelf).type_text("# c");
    for turn in 0..10 {
        b.type_text(&format!("# b{turn}"));
        a.type_text(&format!("# a{turn}"));
    }
    assert_eq!(a.texts(), ["# a9", "# b9", "# c"]);
    (0..10).for_each(|digit| a.type_text(&digit.to_string().repeat(200)));
    assert!(Window::open(&shelf).texts().ends_with(&["# b9", "# c"]));
}

#[test]
fn backups_in_the_same_slot_are_both_kept() {
    let (shelf, mut a, mut b) = two_windows();
    let texts = ["1", "2", "3", "4"].map(|digit| digit.repeat(200));
    texts[..2].iter().for_each(|text| a.state.save_program_draft(text));
    texts[2..].iter().for_each(|text| b.state.save_program_draft(text));
    let mut merged = a.state.to_saved_state();
    merged.merge_from(&b.state.saved);
    assert_eq!(State::restore(merged).draft_backups(), [&texts[3], &texts[2], &texts[0]]);
    a.save();
    b.save();
    assert_eq!(Window::open(&shelf).texts(), [&texts[3], &texts[2], &texts[1], &texts[0]]);
}

#[test]
fn conflicting_work_on_a_problem_is_kept() {
    let (shelf, mut a, mut b) = two_windows();
    for (window, text) in [(&mut a, "[1]"), (&mut b, "[2]")] {
        window.state.saved.programs.entry("work on x".to_owned()).or_default().run = text.to_owned();
        window.end_frame();
    }
    assert!(b.was_told("this problem"));
    assert_eq!(stored(&shelf).backups_of(&Key::Work("x".to_owned())), ["[1]"]);
}

#[test]
fn a_program_in_the_other_language_survives_another_windows_program() {
    let (shelf, mut a, mut b) = two_windows();
    let programs = ["fn request(r) { reply(r); } // a", "fn request(r) { reply(r); } // b"];
    a.act(Action::Edit(RunEdit::Code(programs[0].to_owned())));
    b.act(Action::Edit(RunEdit::Code(programs[1].to_owned())));
    assert_eq!(Window::open(&shelf).texts(), [programs[1], programs[0]]);
}

#[test]
fn a_stale_window_reverts_no_choice() {
    let predict = |window: &mut Window, guess: &str| {
        let lesson = window.state.saved.progress.entry("lost-write".to_owned()).or_default();
        lesson.predicted.insert("cut".to_owned(), guess.to_owned());
        window.end_frame();
    };
    let (shelf, mut stale, mut used) = two_windows();
    predict(&mut stale, "milk");
    predict(&mut used, "tea");
    used.state.saved.preferences.theme = ThemeChoice::Dark;
    used.state.saved.folder = Some(LessonFolder::from_single_lesson("a.md", "text"));
    used.act(Action::OpenLab("raft"));
    let before = stored(&shelf);
    stale.state.playback.seek(sim::RunPosition::end_of(sim::Time::millis(100)));
    stale.save();
    assert_eq!(stored(&shelf), before);

    stale.state.saved.preferences.touch = true;
    stale.end_frame();
    let after = stored(&shelf);
    assert_eq!((after.preferences.theme, after.preferences.touch), (ThemeChoice::Dark, true));
    assert_eq!(after.progress["lost-write"].predicted["cut"], "tea");
    assert_eq!(after.folder, used.state.saved.folder);
}

#[test]
fn a_save_that_was_overwritten_unseen_is_repeated() {
    let (mut shelf, mut a, _) = two_windows();
    a.type_text("# old");
    let old = stored(&shelf).to_json();
    a.type_text("# new");
    shelf.write(STATE_STORAGE_KEY, &old).unwrap();
    a.save();
    assert_eq!(Window::open(&shelf).editor_text(), "# new");
}

#[test]
fn another_windows_unreadable_state_is_backed_up_and_salvaged() {
    let (mut shelf, mut a, mut b) = two_windows();
    b.type_text("# b");
    let newer = stored(&shelf).to_json().replace("\"tab\":\"", "\"tab\":\"New");
    shelf.write(STATE_STORAGE_KEY, &newer).unwrap();
    a.type_text("# a");
    assert!(a.was_told("Could not read"));
    assert_eq!(shelf.read(STATE_BACKUP_STORAGE_KEY), Some(newer));
    assert_eq!(Window::open(&shelf).texts(), ["# a", "# b"]);
}

#[test]
fn what_does_not_fit_is_reported_and_the_rest_stays_loadable() {
    let (shelf, mut a, _) = two_windows();
    a.state.saved.folder = Some(LessonFolder::from_single_lesson("a.md", &"x".repeat(200_000)));
    a.type_text("# a");
    assert!(a.was_told("not the open run or lesson files"));
    a.type_text(&"x".repeat(MAX_SAVED_BYTES));
    assert!(a.was_told("exceed 4 MB"));
    assert_eq!(Window::open(&shelf).editor_text(), "# a");
}

/// Storage that loses its first write of a draft in the background, and reports that later.
#[derive(Clone, Default)]
struct FailsOnce {
    shelf: Shelf,
    has_failed: bool,
    error: Option<String>,
}

impl Place for FailsOnce {
    fn read(&self, name: &str) -> Option<String> {
        self.shelf.read(name)
    }
    fn before(&self, _: &str) -> Option<String> {
        None
    }
    fn write(&mut self, name: &str, text: &str) -> Result<(), String> {
        if self.has_failed || !text.contains("draft of") {
            return self.shelf.write(name, text);
        }
        (self.has_failed, self.error) = (true, Some("the disk is full".to_owned()));
        Ok(())
    }
    fn wrong(&mut self) -> Option<String> {
        self.error.take()
    }
    fn remove(&mut self, name: &str) {
        self.shelf.remove(name);
    }
}

#[test]
fn a_write_that_fails_in_the_background_is_repeated() {
    let storage = FailsOnce::default();
    let mut a = Window::open(&storage);
    a.type_text("# a");
    Window::open(&storage.shelf).type_text("# b");
    a.save();
    assert!(a.was_told("the disk is full"));
    assert_eq!(Window::open(&storage.shelf).texts(), ["# a", "# b"]);
}
