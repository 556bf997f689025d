//! Programs of several files in the editor: tabs, definitions, and the file and line of errors and steps.

use actions::{Action, RunEdit, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Event, Key, Modifiers, PointerButton, Pos2, Rect, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use sim::lab::code::files::{self, ProgramFile};
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

use super::{DESK, PHONE, harness, lab};

type Window = Harness<'static, App>;

const MAIN: &str = "\
from store import Store
class Node:
    def start(self, disk):
        self.store = Store()
        set_timer('tick', 100)
    def timer(self, name):
        self.store.add(1)
    def request(self, r): pass
";
const STORE: &str = "\
from limits import LIMIT
class Store:
    total = 0
    def add(self, n):
        self.total += n // LIMIT
        print(self.total)
";

fn program(limit: u32) -> String {
    let limits = ProgramFile::supplied("limits.py", &format!("LIMIT = {limit}\n"));
    let main = ProgramFile::new("main.py", &format!("{MAIN}from potholes import *\n"));
    files::join(&[main, ProgramFile::new("store.py", STORE), limits]).unwrap()
}

fn running(size: Vec2, program: &str) -> Window {
    let mut state = lab("yours", 600, &["load=off", "language=python"]);
    state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(150))));
    state.pause_playback();
    state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
    let mut window = harness(size, state);
    settle(&mut window);
    window
}

fn settle(window: &mut Window) {
    window.run_steps(2);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(4);
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label(label).click();
    settle(window);
}

fn press(window: &mut Window, modifiers: Modifiers, key: Key) {
    window.key_press_modifiers(modifiers, key);
    settle(window);
}

fn type_text(window: &mut Window, text: &str) {
    window.event(Event::Text(text.to_owned()));
    settle(window);
}

fn focus_editor(window: &mut Window) {
    window.get_by_role(Role::MultilineTextInput).focus();
    settle(window);
}

fn text(window: &Window) -> String {
    window.get_by_role(Role::MultilineTextInput).accesskit_node().value().unwrap_or_default()
}

#[track_caller]
fn assert_shows(window: &Window, words: &str) {
    assert!(window.query_all_by_label_contains(words).next().is_some(), "{words}");
}

fn draft(window: &Window) -> Vec<ProgramFile> {
    files::split(window.state().state().saved_program_draft().unwrap())
}

#[test]
fn a_reload_keeps_the_open_file_until_the_debugger_moves() {
    let mut window = running(DESK, &program(1));
    press(&mut window, Modifiers::SHIFT, Key::D);
    click(&mut window, "Step back a line");
    click(&mut window, "limits.py, supplied");

    let state = window.state().state();
    let mut reloaded = State::restore(SavedState::from_json(&state.to_saved_state().to_json()).unwrap());
    reloaded.open_link_or_run_text(&format!("#{}", state.url_fragment().unwrap())).unwrap();
    let mut window = harness(DESK, reloaded);
    settle(&mut window);
    assert_shows(&window, "Step over");
    assert_eq!(text(&window), "LIMIT = 1\n");

    click(&mut window, "Step back a line");
    assert_ne!(text(&window), "LIMIT = 1\n");
}

#[test]
fn each_file_has_its_own_text_and_undo_history() {
    let mut window = running(DESK, &program(1));
    let main = text(&window);
    focus_editor(&mut window);
    type_text(&mut window, "# one");
    press(&mut window, Modifiers::ALT, Key::PageDown);
    type_text(&mut window, "# two");
    assert_eq!(text(&window), format!("{STORE}# two"));
    (0..3).for_each(|_| press(&mut window, Modifiers::COMMAND, Key::Z));
    assert_eq!((&*draft(&window)[0].text, &*draft(&window)[1].text), (&*format!("{main}# one"), STORE));

    type_text(&mut window, "# ==> other.py <==");
    assert_shows(&window, "That edit was not made: line 7 of store.py");
    click(&mut window, "limits.py, supplied");
    type_text(&mut window, "x");
    assert_shows(&window, "The assignment supplies limits.py, so you cannot change it");
    press(&mut window, Modifiers::COMMAND, Key::Enter);
    let edited = program(1).replace(&main, &format!("{main}# one"));
    assert_eq!(window.state().state().program_text(), Some(edited.as_str()));
    click(&mut window, "main.py");
    press(&mut window, Modifiers::COMMAND, Key::Z);
    assert_eq!(text(&window), main);
}

#[test]
fn a_file_is_added_renamed_deleted_and_restored() {
    const ALONE: &str = "class Node:\n    def request(self, r): pass\n";
    let names = |window: &Window| Vec::from_iter(draft(window).into_iter().map(|it| it.name));
    for size in [DESK, PHONE] {
        let mut window = running(size, ALONE);
        assert!(window.query_by_label("main.py").is_none() && window.query_by_label("New file").is_none());
        click(&mut window, "More program actions");
        click(&mut window, "New file");
        type_text(&mut window, "log-");
        press(&mut window, Modifiers::NONE, Key::Enter);
        assert_shows(&window, "“log-.py” cannot be the name of a module");
        press(&mut window, Modifiers::NONE, Key::Backspace);
        press(&mut window, Modifiers::NONE, Key::Enter);
        type_text(&mut window, "x = 1");
        assert_eq!(draft(&window), [ProgramFile::new("main.py", ALONE), ProgramFile::new("log.py", "x = 1")]);

        click(&mut window, "File actions");
        click(&mut window, "Rename log.py");
        press(&mut window, Modifiers::COMMAND, Key::A);
        type_text(&mut window, "wal.py");
        click(&mut window, "Rename");
        assert_eq!((names(&window), &*text(&window)), (vec!["main.py".into(), "wal.py".into()], "x = 1"));

        click(&mut window, "File actions");
        click(&mut window, "Delete wal.py");
        assert!(text(&window) == ALONE && window.query_by_label("main.py").is_none());
        click(&mut window, "More program actions");
        click(&mut window, "Restore wal.py");
        assert_eq!((names(&window).len(), &*text(&window)), (2, "x = 1"));
        click(&mut window, "main.py");
        click(&mut window, "File actions");
        assert!(window.get_by_label("Delete main.py").accesskit_node().is_disabled());
    }
}

#[test]
fn a_definition_is_reached_by_click_or_key_and_left_again() {
    let mut window = running(DESK, &program(1));
    let main = text(&window);
    // This is in `Store`, on the first line.
    let pos = window.get_by_role(Role::MultilineTextInput).rect().min + vec2(160.0, 14.0);
    let modifiers = Modifiers::COMMAND;
    window.hover_at(pos);
    for pressed in [true, false] {
        window.event_modifiers(
            Event::PointerButton { pos, button: PointerButton::Primary, pressed, modifiers },
            modifiers,
        );
    }
    settle(&mut window);
    assert_eq!(text(&window), STORE);
    type_text(&mut window, "_");
    assert_eq!(text(&window), STORE.replace("class Store", "class _Store"));

    press(&mut window, Modifiers::NONE, Key::ArrowUp);
    press(&mut window, Modifiers::NONE, Key::End);
    press(&mut window, Modifiers::NONE, Key::F12);
    assert_eq!(text(&window), "LIMIT = 1\n");
    press(&mut window, Modifiers::SHIFT, Key::F12);
    type_text(&mut window, " # here");
    assert_eq!(text(&window).lines().next(), Some("from limits import LIMIT # here"));
    press(&mut window, Modifiers::NONE, Key::F12);
    assert_shows(&window, "“here” is not defined in this program's files");
    click(&mut window, "Back from the definition");
    assert!(text(&window) == main && window.query_by_label("Back from the definition").is_none());
}

#[test]
fn an_error_opens_its_file_and_leads_to_its_callers() {
    for size in [DESK, PHONE] {
        let mut window = running(size, &program(0));
        assert_shows(&window, "Line 5 of store.py");
        window.get_by_role_and_label(Role::Tab, "store.py, has an error");
        assert_eq!(text(&window), STORE);
        click(&mut window, "Called from timer at line 7 of main.py");
        assert!(text(&window).starts_with(MAIN));

        focus_editor(&mut window);
        type_text(&mut window, "x = = 1");
        press(&mut window, Modifiers::ALT, Key::PageUp);
        assert_shows(&window, "Line 10 of main.py");
        assert_eq!(text(&window), "LIMIT = 0\n");
        click(&mut window, "Go to the line");
        assert!(text(&window).starts_with(MAIN));
    }
}

#[test]
fn the_debugger_follows_a_call_into_another_file() {
    let mut window = running(vec2(1366.0, 768.0), &program(1));
    press(&mut window, Modifiers::SHIFT, Key::D);
    click(&mut window, "store.py");
    click(&mut window, "Runs of line 5");
    assert_shows(&window, "Line 5 of store.py");
    window
        .get_all_by_label_contains(", n1: ")
        .find(|it| it.accesskit_node().label().unwrap().contains("LIMIT"))
        .unwrap()
        .click();
    settle(&mut window);
    assert_shows(&window, ", line 5 of store.py");
    click(&mut window, "Step back a line");
    assert_shows(&window, ", line 7 of main.py");
    assert!(text(&window).starts_with(MAIN));
    click(&mut window, "Step into");
    assert_eq!(text(&window), STORE);
    click(&mut window, "Output");
    assert_shows(&window, "n1: 1 (store.py:6)");
}

#[test]
fn every_one_of_many_files_can_be_reached_on_a_phone() {
    let mut all = files::split(&program(1));
    all.extend((0..8).map(|n| ProgramFile::new(&format!("module_{n}.py"), &format!("n = {n}"))));
    let mut window = running(PHONE, &files::join(&all).unwrap());
    click(&mut window, "File actions");
    window.get_by_role_and_label(Role::Button, "module_4.py").click();
    settle(&mut window);
    assert_eq!(text(&window), "n = 4");
    for label in ["module_4.py", "New file", "File actions"] {
        let rect = window.get_by_label(label).rect();
        assert!(
            Rect::from_min_size(Pos2::ZERO, PHONE).contains_rect(rect) && rect.height() >= 40.0,
            "{label}"
        );
    }
}
