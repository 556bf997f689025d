//! The Overview tab: no text in a lab's picture overlaps other text, and a picture can be edited by hand.

use actions::command::MenuCommand;
use actions::{Action, OVERVIEW_TAB_ID, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Vec2, vec2};
use egui_kittest::kittest::Queryable;
use sim::whiteboard::{ClickAction, ItemStyle};
use sim::{RunPosition, Time};
use state::State;
use testkit::every_nth_unless_deep;

use super::{DESK, PHONE, harness, lab};

const SIZES: [Vec2; 3] = [DESK, PHONE, vec2(1920.0, 1080.0)];

/// The overlaps between texts in the picture of a state, at each size.
fn overlaps(name: &str, mut state: State) -> Vec<String> {
    state.apply_action(Action::ShowView(OVERVIEW_TAB_ID.to_owned()));
    state.saved.layout.sheet = SidePanelTab::LabSpecificViews;
    let mut window = harness(DESK, state);
    let mut found = Vec::new();
    for size in SIZES {
        window.set_size(size);
        window.run_steps(3);
        let texts = window.state().last_painted_overview_diagram().text_rects();
        assert!(texts.len() >= 2, "{name} has no picture at {size}");
        for (index, text) in texts.iter().enumerate() {
            let others = texts[..index].iter().filter(|other| other.shrink(1.5).intersects(text.shrink(1.5)));
            found.extend(others.map(|other| format!("{name} at {size}: {text} and {other}")));
        }
    }
    found
}

#[test]
fn no_text_overlaps_in_a_healthy_lab() {
    let mut found = Vec::new();
    for about in every_nth_unless_deep(catalog::LABS, 6).map(|lab| lab.about()) {
        let mut state = lab(about.id, 8, &[]);
        state.playback.jump_to(RunPosition::end_of(Time::millis(8_000)));
        found.extend(overlaps(about.id, state));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn every_extra_picture_is_drawn_under_load() {
    for about in every_nth_unless_deep(catalog::LABS, 6).map(|lab| lab.about()) {
        let mut state = lab(about.id, 8, &[]);
        state.playback.jump_to(RunPosition::end_of(Time::millis(8_000)));
        for (id, title) in state.playback.extra_pictures() {
            let drawn = state.playback.extra_picture(&id).map(|panel| panel.title);
            assert_eq!(drawn, Some(title), "{id} in {}", about.id);
        }
        assert!(state.playback.extra_picture("no-such-panel").is_none());
    }
}

#[test]
fn every_gallery_failure_is_marked_in_its_picture_without_overlaps() {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/state/gallery")).unwrap();
    let mut files: Vec<_> = folder.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    let mut found = Vec::new();
    for file in every_nth_unless_deep(&files, 10) {
        let (name, text) =
            (file.file_name().unwrap().to_string_lossy(), std::fs::read_to_string(file).unwrap());
        let opened = run::Run::parse(&text, catalog::LABS).unwrap();
        let mut state = lab("raft", 1, &[]);
        state.playback = run::Playback::new(opened.run);
        state.playback.jump_to(opened.shown);
        while state.playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        let is_marked = state
            .playback
            .overview_diagrams()
            .unwrap()
            .items()
            .iter()
            .any(|item| item.style == ItemStyle::Violation);
        if !is_marked && text.contains("# breaks:") {
            found.push(format!("{name} marks nothing as wrong"));
        }
        found.extend(overlaps(&name, state));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn a_lab_or_a_puzzle_opens_on_its_own_figure() {
    let mut paxos = lab("raft", 8, &[]);
    paxos.apply_action(Action::OpenLab("paxos"));

    // The lab's own figure is another one, and this one is drawn only on request.
    let mut puzzle = lab("raft", 8, &[]);
    puzzle.open_link_or_run_text("problem=back-from-the-dead").unwrap();
    puzzle.apply_action(Action::Close);
    puzzle.apply_action(Action::Do(sim::command::parse_command("put c1 list=tea to n1").unwrap()));

    for (mut state, figure) in [(paxos, "votes"), (puzzle, "sides")] {
        state.apply_action(Action::Menu(MenuCommand::Pause));
        state.playback.jump_to(RunPosition::end_of(Time::millis(3_000)));
        let title = state.playback.extra_picture(figure).unwrap().title;
        let mut window = harness(DESK, state);
        window.run_steps(3);
        window.get_by_role_and_label(Role::Image, &title);
    }
}

#[test]
fn a_document_can_be_edited_in_the_picture() {
    let mut state = lab("documents", 30, &["load=off"]);
    state.playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
    let items = state.playback.overview_diagrams().unwrap().items();
    let prompt = items
        .iter()
        .find(|item| matches!(item.click_action, ClickAction::PromptForCommand(_)))
        .unwrap()
        .tooltip
        .clone();
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_all_by_label(&prompt).next().unwrap().click();
    window.run_steps(3);
    window.event(eframe::egui::Event::Text("quince".to_owned()));
    window.run_steps(1);
    window.key_press(Key::Enter);
    window.run_steps(3);
    let playback = &mut window.state_mut().state_mut().playback;
    playback.jump_to(RunPosition::end_of(Time::millis(3_000)));
    let items = playback.overview_diagrams().unwrap().items();
    assert!(
        items.iter().filter(|item| item.text.contains("quince")).count() >= 2,
        "every device has the edit"
    );
}
