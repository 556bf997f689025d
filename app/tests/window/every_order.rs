//! Checking every order: in a dialog, beside the board, and as a lesson's figure.

use std::sync::LazyLock;

use egui_kittest::kittest::NodeT;
use lessons::Lesson;
use run::search::order_check::Status;
use sim::ProgramSource;

use super::*;

type Window = Harness<'static, App>;

static PROGRAM: LazyLock<String> = LazyLock::new(|| {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/tests/support/lazy_register.py");
    std::fs::read_to_string(file).unwrap()
});
const SETTINGS: &str = "workload=lin-kv language=python nodes=2 clients=2 load=off services=off";
const BOTH: &str = "write c1 1 7; read c2 1";
const TITLE: &str = "Check every order";

fn workbench(size: Vec2, program: &str) -> Window {
    let settings: String = SETTINGS.split(' ').map(|setting| format!("set {setting}\n")).collect();
    let mut run = Run::parse(&format!("potholes 1\nlab yours\n{settings}"), catalog::labs()).unwrap().run;
    run.parameters.set_code(Some(ProgramSource::new(program)));

    let mut state = lab();
    state.playback = Playback::new(run);
    state.playback.jump_to(RunPosition::end_of(Time::millis(1)));
    let mut window = harness(size, state);
    pass(&mut window, 3);
    window
}

/// Opens the dialog with the palette.
fn dialog(program: &str) -> Window {
    let mut window = workbench(LAPTOP, program);
    window.key_press_modifiers(Modifiers::COMMAND, Key::K);
    pass(&mut window, 3);
    window.event(Event::Text(TITLE.to_owned()));
    pass(&mut window, 3);
    window.key_press(Key::Enter);
    pass(&mut window, 4);
    window
}

fn guided(size: Vec2) -> Window {
    let mut window = workbench(size, &PROGRAM);
    click(&mut window, "Be the network");
    click(&mut window, TITLE);
    type_requests(&mut window, BOTH);
    click(&mut window, "Guide my moves");
    window
}

fn buttons(window: &Window, start: &str) -> Vec<String> {
    let names = window.query_all_by_role(Role::Button).filter_map(|node| node.accesskit_node().label());
    names.filter(|name| name.starts_with(start)).collect()
}

#[track_caller]
fn click(window: &mut Window, name: &str) {
    window.get_by_role_and_label(Role::Button, name).click_accesskit();
    pass(window, 5);
}

#[track_caller]
fn click_first(window: &mut Window, start: &str) {
    let name = buttons(window, start).into_iter().next();
    click(window, &name.unwrap_or_else(|| panic!("no “{start}…” among {:?}", buttons(window, ""))));
}

fn type_requests(window: &mut Window, requests: &str) {
    window.get_by_role_and_label(Role::TextInput, "Requests").focus();
    pass(window, 2);
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.event(Event::Text(requests.to_owned()));
    pass(window, 2);
}

fn playback(window: &Window) -> &Playback {
    &window.state().state().playback
}

fn status(window: &Window) -> Option<Status> {
    playback(window).order_report().map(|report| report.status)
}

fn shows(window: &Window, words: &str) -> bool {
    labels::painted(&window.output().shapes).iter().any(|label| label.text.contains(words))
}

fn announcements(window: &Window) -> String {
    window.query_all_by_role(Role::Status).filter_map(|node| node.accesskit_node().label()).collect()
}

#[test]
fn a_failing_run_opens_on_a_new_branch_and_an_edit_discards_the_answer() {
    let mut window = dialog(&PROGRAM);
    assert!(shows(&window, "256 MiB"));
    type_requests(&mut window, BOTH);
    click(&mut window, "Check");
    assert_eq!(status(&window), Some(Status::Fails));
    assert!(announcements(&window).contains(&playback(&window).order_report().unwrap().headline));

    click(&mut window, "Open the failing run");
    pass(&mut window, 10);
    assert!(playback(&window).has_violation());
    assert_eq!((playback(&window).played_moves().len(), playback(&window).branches().len()), (6, 2));
    assert_eq!(window.state().state().saved.layout.tab, SidePanelTab::Verdict);

    let edited = ProgramSource::new(&format!("{}\nLIMIT = 1\n", *PROGRAM));
    window.state_mut().state_mut().playback.set_program(Some(edited));
    pass(&mut window, 3);
    assert_eq!(status(&window), None);
}

#[test]
fn the_form_sets_the_scope_and_explains_a_mistake() {
    let mut window = dialog(&PROGRAM);
    type_requests(&mut window, "crash n1");
    click(&mut window, "Check");
    assert!(playback(&window).order_check().is_none() && shows(&window, "request"));

    type_requests(&mut window, "read c1 1");
    for name in ["More losses", "More losses", "Fewer losses", "Check"] {
        click(&mut window, name);
    }
    assert_eq!(playback(&window).latest_order_scope().unwrap().losses.to_string(), "1");
    assert_eq!(status(&window), Some(Status::Passes));
    assert!(buttons(&window, "Outcome").iter().any(|name| name.ends_with("(stuck)")));
}

#[test]
fn the_board_checks_the_text_in_the_editor() {
    let mut window = workbench(LAPTOP, &PROGRAM);
    click(&mut window, "Be the network");
    click(&mut window, TITLE);
    type_requests(&mut window, "read c1 1");
    click(&mut window, "Check");
    assert!(status(&window) == Some(Status::Passes) && shows(&window, "No order"));
    window.get_by_label_contains("which is in the editor");

    window.state_mut().state_mut().save_program_draft("class Node:\n    def request(self, r): 1 / 0\n");
    pass(&mut window, 3);
    assert!(shows(&window, "Out of date") && !shows(&window, "No order"));
    assert!(!announcements(&window).contains("No order"));

    click(&mut window, "Check this version");
    assert_eq!(status(&window), Some(Status::Fails));
    assert!(playback(&window).played_moves().is_empty() && !shows(&window, "Out of date"));
}

#[test]
fn a_check_without_requests_is_not_a_pass() {
    let mut window = dialog(&PROGRAM);
    type_requests(&mut window, " ");
    click(&mut window, "Check");
    assert_eq!(status(&window), Some(Status::Refused));
    assert!(shows(&window, "There is no request to check") && !shows(&window, "No order"));
}

#[test]
fn running_a_new_program_makes_no_move() {
    let mut window = workbench(LAPTOP, &PROGRAM);
    click(&mut window, "Be the network");
    let state = window.state_mut().state_mut();
    state.apply_action(Action::Do(sim::command::parse_command("write c1 1 7").unwrap()));
    let commands = state.playback.run().commands.clone();

    state.apply_action(Action::Edit(actions::RunEdit::Code(format!("{}\nLIMIT = 1\n", *PROGRAM))));
    pass(&mut window, 20);
    assert_eq!(playback(&window).run().commands, commands);
}

#[test]
fn a_refusal_names_the_line() {
    let mut window = dialog(&PROGRAM.replace("self.value = r[\"value\"]", "self.value = now()"));
    type_requests(&mut window, BOTH);
    click(&mut window, "Check");
    assert_eq!(status(&window), Some(Status::Refused));
    assert!(shows(&window, "ine 11"));
}

#[test]
fn a_long_check_shows_its_progress_and_can_be_stopped() {
    let mut window = dialog(&PROGRAM);
    type_requests(&mut window, &["write c1 1 7; write c2 1 8"; 4].join("; "));
    for name in ["More duplicates", "More duplicates", "More losses", "More losses", "Check"] {
        click(&mut window, name);
    }
    assert!(status(&window).is_none() && shows(&window, "states, and every order of up to"));

    click(&mut window, "Stop");
    assert_eq!(status(&window), Some(Status::Unfinished));
}

#[test]
fn guidance_marks_the_moves_and_strikes_out_outcomes() {
    for size in [LAPTOP, PHONE] {
        let mut window = guided(size);
        assert_eq!(buttons(&window, "Outcome").len(), 3);
        let first_row =
            |window: &Window| window.query_all_by_label_contains("(fails)").last().unwrap().rect();
        let place = first_row(&window);

        click_first(&mut window, "Send c1's write");
        make_move(&mut window, "Deliver c1's");
        assert!(buttons(&window, "Deliver n1's copy")[0].ends_with("(safe from here)"));
        assert!(
            buttons(&window, "Deliver n1's").iter().any(|name| name.ends_with("(can fail in four moves)"))
        );

        make_move(&mut window, "Deliver n1's copy");
        assert_eq!([buttons(&window, "Outcome").len(), buttons(&window, "No longer possible").len()], [1, 2]);
        assert!(announcements(&window).contains("1 possible outcome."));
        assert_eq!(first_row(&window), place);

        click(&mut window, "Undo");
        assert_eq!(buttons(&window, "Outcome").len(), 3);
    }
}

/// On a touch screen, the first tap only selects a move.
fn make_move(window: &mut Window, start: &str) {
    let before = playback(window).played_moves().len();
    click_first(window, start);
    if playback(window).played_moves().len() == before {
        click(window, "Deliver");
    }
}

#[test]
fn an_outcome_opens_its_run_and_rewind_brings_the_others_back() {
    let mut window = guided(LAPTOP);
    let failing = buttons(&window, "Outcome").into_iter().find(|name| name.ends_with("(fails)")).unwrap();
    click(&mut window, &failing);
    assert!(playback(&window).has_violation());
    assert_eq!(buttons(&window, "Outcome"), [failing]);

    window.get_by_label("Rewind").click();
    pass(&mut window, 5);
    assert_eq!(buttons(&window, "Outcome").len(), 3);
}

#[test]
fn a_lesson_s_button_and_controls_run_checks() {
    let scope = BOTH.replace(';', ",");
    let program = PROGRAM.as_str();
    let text = format!(
        "---\ntitle: T\nlab: yours {SETTINGS}\n---\n```program lazy\n{program}```\n\
         ## One {{#one}}\nCheck it.\nscene: orders\nfirst: program lazy; wait 1ms\ndo: check orders write c1 1 7\n\
         button: Check the write\nuntil: orders(passes)\nthen: It took [some](= orders(states)) states.\n\
         ## Two {{#two}}\nBreak it.\nscene: orders\nscene: messages\ndo: check orders {scope}; open failure\n\
         until: broken(linearizable)\ngoal: Open a failing run.\ncontrols: Add a read | check orders {scope}\n"
    );
    let lesson = Lesson::parse("t", &text).unwrap();
    let (open, start) = ActiveLesson::open_at_step(lesson.into(), 0, false).unwrap();
    let mut state = lab();
    (state.playback, state.lesson) = (start, Some(open));
    state.reveal_panels_for_lesson_step();
    let mut window = harness(LAPTOP, state);
    pass(&mut window, 4);
    let phase = |window: &Window| window.state().state().lesson.as_ref().unwrap().phase();

    click(&mut window, "Check the write");
    assert_eq!(phase(&window), StepPhase::Done);
    assert!(
        announcements(&window).contains("No order")
            && window.query_all_by_label_contains("It took 6").count() > 0
    );

    click(&mut window, "Continue");
    click(&mut window, "Add a read");
    assert_eq!((status(&window), phase(&window)), (Some(Status::Fails), StepPhase::AwaitingLearnerAction));
    click(&mut window, "Open the failing run");
    assert_eq!(phase(&window), StepPhase::Done);
}
