//! The manual's “Your first node”, in the window. The browser scenario `first-node` takes the same steps.

use std::sync::LazyLock;

use actions::command::MenuCommand;
use actions::{Action, RunEdit, SidePanelTab, ViolationSearchAction};
use eframe::egui::accesskit::Role;
use eframe::egui::{Event, Key, Modifiers};
use egui_kittest::kittest::Queryable;
use run::Run;
use run::search::failure_search::SearchGoal;
use state::State;
use state::storage::saved_state::SavedState;

use super::{Window, act, finish_search, open, press, shows};

static PAGE: LazyLock<String> = LazyLock::new(|| {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/first-node.md")).unwrap()
});
const RAISES: &str = "class Node:\n    def request(self, r):\n        raise ValueError(\"unfinished\")\n";

/// The program that the page saves as `file`.
pub(super) fn program(file: &str) -> &'static str {
    let (_, rest) = PAGE.split_once(&format!("```python {file}\n")).expect("the page has the program");
    rest.split_once("```").expect("the block ends").0
}

pub(super) fn paste(window: &mut Window, program: &str) {
    // The settings or a failure's diagram may cover the editor.
    act(window, Action::Menu(MenuCommand::EditProgram));
    window.get_by_role(Role::MultilineTextInput).focus();
    window.run_steps(2);
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.event(Event::Paste(program.to_owned()));
    window.run_steps(3);
}

/// Tests `program`, and returns the settings, the seed and the length that the search started from.
fn test(window: &mut Window, program: &str) -> Run {
    paste(window, program);
    press(window, "Test");
    finish_search(window);

    let base = window.state().state().search.latest_search().unwrap().base_run();
    assert_eq!(base.parameters.code().unwrap().text(), program);
    base.to_setup()
}

/// Opens the lab and chooses the workload.
pub(super) fn broadcast_lab() -> Window {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::OpenLab("yours"));
    let mut window = open(state);

    act(&mut window, Action::Menu(MenuCommand::ShowLabSettings));
    window.get_by_role_and_label(Role::RadioButton, "Broadcast").click_accesskit();
    window.run_steps(3);
    window
}

/// The window with the shrunk failure of the first program, and the setup that the learner chose.
fn after_first_failure() -> (Window, Run) {
    let mut window = broadcast_lab();
    let chosen = window.state().state().playback.run().to_setup();
    assert_eq!(test(&mut window, program("first.py")), chosen);

    assert!(!window.state().state().playback.run().parameters.get_switch("load"), "the failure is shrunk");
    (window, chosen)
}

fn restart(window: &Window) -> State {
    State::restore(SavedState::from_json(&window.state().state().to_saved_state().to_json()).unwrap())
}

#[test]
fn every_test_has_the_same_task() {
    let (mut window, chosen) = after_first_failure();
    assert!(shows(&window, "was acknowledged, but it is missing") && shows(&window, "The search changed"));
    window.get_by_role_and_label(Role::Button, "Replay the failure");

    let address = window.state_mut().state_mut().remember_url_fragment().unwrap();
    let mut reloaded = restart(&window);
    reloaded.open_startup_link(&format!("#{address}"), true);
    let mut window = open(reloaded);

    assert_eq!(test(&mut window, RAISES), chosen);
    assert!(shows(&window, "ValueError") && !shows(&window, "No violation found"));

    assert_eq!(test(&mut window, program("gossip.py")), chosen);
    window.get_by_label("No violation found");
    assert!(shows(&window, "which is in the editor") && shows(&window, "workload=broadcast"));

    paste(&mut window, RAISES);
    act(&mut window, Action::ShowTab(SidePanelTab::ViolationSearch));
    assert!(shows(&window, "Out of date") && !shows(&window, "No violation found"));
    press(&mut window, "Test this version");
    finish_search(&mut window);
    assert!(shows(&window, "ValueError") && !shows(&window, "Out of date"));
}

#[test]
fn the_task_survives_a_restart_a_link_and_reopening_the_lab() {
    let (window, chosen) = after_first_failure();
    let failure = window.state().state().playback.run().clone();
    let link = window.state().state().playback.shareable_link();

    let mut state = restart(&window);
    assert_eq!((state.playback.run(), state.playback.chosen_run().to_setup()), (&failure, chosen.clone()));
    state.apply_action(Action::OpenText(link));
    assert_eq!(state.playback.chosen_run().to_setup(), chosen);

    let mut state = restart(&window);
    state.apply_action(Action::Edit(RunEdit::Code(RAISES.to_owned())));
    state.apply_action(Action::OpenLab("yours"));
    assert_eq!(state.playback.run().to_setup().parameters, chosen.parameters);
}

#[test]
fn a_setting_that_is_changed_while_a_failure_is_open_counts() {
    let (mut window, chosen) = after_first_failure();
    let shrunk_nodes = window.state().state().playback.run().parameters.get_integer("nodes");
    let set = |window: &mut Window, setting: &str| {
        act(window, Action::Edit(RunEdit::Parameter(setting.to_owned())))
    };
    let task = |window: &Window| window.state().state().playback.chosen_run().to_setup();

    set(&mut window, "nodes=4");
    act(&mut window, Action::Edit(RunEdit::Seed(77)));
    let mut expected = chosen.with_seed(77);
    expected.parameters.assign("nodes=4").unwrap();
    assert_eq!(task(&window), expected);
    assert_eq!(restart(&window).playback.chosen_run().to_setup(), expected);

    set(&mut window, &format!("nodes={shrunk_nodes}"));
    assert_eq!(
        task(&window).parameters.get_integer("nodes"),
        shrunk_nodes,
        "even if the search chose it too"
    );

    for _ in 0..3 {
        act(&mut window, Action::Menu(MenuCommand::Undo));
    }
    assert_eq!(task(&window), chosen);
}

/// Searches for a violation of “Valid responses” alone, which a program that never responds cannot violate.
fn search_for_invalid_response(window: &mut Window) {
    let goal = SearchGoal::parse(window.state().state().playback.run(), "valid-responses").unwrap();
    act(window, Action::Search(ViolationSearchAction::Choose(goal)));
    act(window, Action::Search(ViolationSearchAction::StartSearch));
    finish_search(window);
}

#[test]
fn a_test_covers_every_guarantee_whichever_was_searched_for() {
    let mut window = broadcast_lab();
    window.state_mut().state_mut().search.limit_events(5_000);
    test(&mut window, RAISES);

    for _ in 0..2 {
        search_for_invalid_response(&mut window);
        assert!(shows(&window, "No violation of that guarantee found"));
        assert!(!shows(&window, "No violation found"));

        test(&mut window, RAISES);
        let search = window.state().state().search.latest_search().unwrap();
        assert!(search.goal() == SearchGoal::AnyViolation && search.smallest_failing_run().is_some());
    }
}
