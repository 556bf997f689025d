//! Tests that every rule and pothole can be found in its lab's source code, and that the viewer shows it.

use actions::{Action, RULES_TAB_ID, RunEdit, Selection, SidePanelTab};
use eframe::egui::{Key, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use run::{Playback, Run};
use sim::rules::{RuleCard, RuleFiring, SourceFile};
use sim::{Lab, RunPosition, Time};
use state::State;
use state::downloads::sources;
use state::storage::saved_state::SavedState;

use super::{locate, syntax};
use crate::App;

const DESK: Vec2 = vec2(1280.0, 800.0);
const PHONE: Vec2 = vec2(390.0, 844.0);
const GRANT: &str = "Show the code: Lock service has a free lock and a queue";

fn files(lab: &dyn Lab) -> &'static [SourceFile] {
    sources::source_files(lab.about().id).into_ready().unwrap()
}

/// The first seconds of a lab's default run, and the rules that fire in them.
fn played(lab: &'static dyn Lab) -> (Playback, Vec<RuleFiring>) {
    let mut run = Run::new(lab);
    run.end = Time::millis(1_500);
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run);
    playback.jump_to(end);
    let firings = playback.rules_fired_between(RunPosition::START, end);
    (playback, firings)
}

fn window(size: Vec2, playback: Playback, actions: Vec<Action>) -> Harness<'static, App> {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(playback, saved);
    for action in actions {
        state.apply_action(action);
    }
    let mut window = Harness::builder().with_size(size).build_eframe(move |context| {
        drawing::theme::install_theme(&context.egui_ctx);
        App::from_state(state)
    });
    window.run_steps(3);
    window
}

fn lock_window(action: Action) -> Harness<'static, App> {
    window(DESK, played(catalog::lab("lock").unwrap()).0, vec![action])
}

fn press(window: &mut Harness<'_, App>, label: &str) {
    window.get_all_by_label(label).next().unwrap().click_accesskit();
    window.run_steps(4);
}

#[test]
fn every_rule_and_pothole_of_every_lab_has_a_location() {
    let mut missing = Vec::new();
    for lab in catalog::LABS {
        let (id, files) = (lab.about().id, files(*lab));
        let rules = RuleCard::parse(lab.card()).unwrap().rules;
        let rules = rules.iter().filter(|rule| locate::find_rule_lines(files, &rule.id).is_empty());
        missing.extend(rules.map(|rule| format!("{id}: rule {}", rule.id)));
        let potholes = testkit::every_nth_unless_deep(lab.potholes(), 8)
            .filter(|pothole| locate::find_pothole_lines(files, pothole.id).is_empty());
        missing.extend(potholes.map(|pothole| format!("{id}: pothole {}", pothole.id)));
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn every_firing_points_into_its_labs_source_code() {
    let mut missing = Vec::new();
    for lab in catalog::LABS {
        let (_, firings) = played(*lab);
        let lost = firings.iter().find(|firing| locate::find_rule_firing_line(files(*lab), firing).is_none());
        missing.extend(
            lost.map(|firing| {
                format!("{}: {} at {}", lab.about().id, firing.rule_id, firing.source_location)
            }),
        );
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn colouring_keeps_every_character_of_a_labs_code() {
    for file in files(catalog::LABS[0]) {
        for line in syntax::tokenize_lines(file.text) {
            assert_eq!(
                line.tokens.iter().map(|(text, _)| *text).collect::<String>(),
                line.text,
                "{}",
                file.path
            );
        }
    }
}

#[test]
fn a_search_skips_comments_declarations_observers_and_tests() {
    let files = [
        SourceFile::new("a/src/b/notes.rs", "potholes.lazy"),
        SourceFile::new("a/src/b/settings.rs", "pub lazy: bool,\nself.potholes.lazy"),
        SourceFile::new(
            "a/src/b/store.rs",
            "// lazy\n\"lazy\" lazy_too\nif potholes.lazy {}\nmod tests {\nlazy",
        ),
    ];
    let found: Vec<_> =
        locate::find_pothole_lines(&files, "lazy").iter().map(|at| (at.file_index, at.line_index)).collect();
    assert_eq!(found, [(2, 2), (1, 1)]);
}

#[test]
fn an_event_opens_the_line_that_ran_on_a_desk_and_on_a_phone() {
    let lab = catalog::lab("lock").unwrap();
    for size in [DESK, PHONE] {
        let (playback, firings) = played(lab);
        let grant = firings.iter().rfind(|firing| firing.rule_id == "grant").unwrap();
        let actions =
            vec![Action::Select(Selection::Event(grant.event)), Action::ShowTab(SidePanelTab::Inspector)];
        let mut window = window(size, playback, actions);
        press(&mut window, GRANT);
        window.get_by_label("clocks/src/lock/service.rs");
        window.get_by_label(&format!("Line {} ran in this event.", grant.source_location.line()));

        let position = locate::find_rule_firing_line(files(lab), grant).unwrap();
        let lines: Vec<&str> = files(lab)[position.file_index].text.lines().collect();
        let line = window.get_by_label(lines[position.line_index]).rect();
        assert!(line.top() > 0.25 * size.y && line.bottom() < 0.75 * size.y, "{line:?}");
        assert!(window.query_by_label(lines[0]).is_none(), "lines out of view are not laid out");
        assert!(window.get_by_label("Close the code").rect().right() <= size.x);

        window.key_press(Key::Escape);
        window.run_steps(3);
        assert!(window.query_by_label("Close the code").is_none());
        assert_eq!(window.state().state().selection, Selection::Event(grant.event));
    }
}

#[test]
fn a_rule_that_has_not_fired_opens_from_the_card() {
    let mut window = lock_window(Action::ShowView(RULES_TAB_ID.to_owned()));
    press(&mut window, "Show the code: Redlock node receives Lock");
    window.get_by_label("clocks/src/lock/redlock.rs");
    assert!(window.query_all_by_label_contains("rule(\"vote\"").count() > 0);
}

#[test]
fn a_pothole_leads_to_each_of_its_uses_and_to_the_other_files() {
    let mut window = lock_window(Action::ShowTab(SidePanelTab::Settings));
    window
        .state_mut()
        .state_mut()
        .apply_action(Action::Edit(RunEdit::Parameter("release_any=on".to_owned())));
    window.run_steps(5);
    press(&mut window, "Show the code: Any client can unlock");
    window.get_by_label("clocks/src/lock/redlock.rs");
    window.get_by_label_contains("potholes.release_any");
    window.get_by_label_contains("Next match (1 of").click();
    window.run_steps(4);
    window.get_by_label_contains("potholes.release_any");

    press(&mut window, "clocks/src/lock/service.rs");
    window.get_by_label("lock/client.rs").click();
    window.run_steps(4);
    window.get_by_label("clocks/src/lock/client.rs");
    press(&mut window, "Back to the highlighted line");
    window.get_by_label("clocks/src/lock/service.rs");
}

#[test]
fn a_failed_download_can_be_retried() {
    sources::mock_pending_download("lock");
    let mut window = lock_window(Action::ShowView(RULES_TAB_ID.to_owned()));
    press(&mut window, GRANT);
    window.get_by_label("Loading the source code…");
    for wrong in ["", "<!doctype html>", "\u{c}clocks/src/a.rs\ncut short"] {
        assert_eq!(sources::lab_awaiting_source_download(), Some("lock"));
        sources::receive_source_download("lock", wrong.to_owned());
        assert_eq!(sources::lab_awaiting_source_download(), None);
        window.run_steps(2);
        press(&mut window, "Try again");
    }
    sources::receive_source_download(
        "lock",
        "\u{c}clocks/src/a.rs\n\ncontext.rule(\"grant\", why);\n\u{c}end\n".to_owned(),
    );
    window.run_steps(3);
    window.get_by_label("Line 2 marks where this rule is applied.");
}

#[test]
fn a_lab_from_an_outside_crate_has_no_source_code() {
    assert!(sources::has_source_code("raft"));
    assert!(!sources::has_source_code("my-lab"));
}
