//! The isolation lab: stepping through a script, typing SQL, and “Is my code safe?”.

use actions::RunEdit;

use super::*;

const UNSAFE_SCRIPT: &str = "create table seats (taken boolean);
insert into seats values (false);
begin; select taken into :taken from seats; stop if :taken; update seats set taken = true; commit; -- T1
begin; select taken into :taken from seats; stop if :taken; update seats set taken = true; commit; -- T2
";

fn open(size: Vec2) -> Harness<'static, App> {
    let mut state = lab();
    state.apply_action(Action::OpenLab("isolation"));
    let mut window = harness(size, state);
    pass(&mut window, 3);
    window
}

fn act(window: &mut Harness<'_, App>, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    pass(window, 3);
}

fn shows(window: &Harness<'_, App>, text: &str) -> bool {
    let items = window.state().state().playback.overview_diagrams().unwrap().items();
    items.iter().any(|item| item.text.contains(text))
}

fn type_sql(window: &mut Harness<'_, App>, connection: &str, text: &str) {
    press(window, &format!("Type a statement for {connection}"));
    window.event(Event::Text(text.to_owned()));
    pass(window, 1);
    window.key_press(Key::Enter);
    pass(window, 3);
}

#[test]
fn a_paused_run_answers_each_statement_at_once() {
    let mut window = open(LAPTOP);
    press(&mut window, "Step through it");
    window.state_mut().state_mut().pause_playback();

    press(&mut window, "Send T1's next statement: begin");
    type_sql(&mut window, "T1", "UPDATE accounts SET balance = 5;");
    type_sql(&mut window, "T3", "delete from accounts");
    assert!(shows(&window, "locked by T1, T3 waits") && shows(&window, "balance = 5\nT1, uncommitted"));

    type_sql(&mut window, "T1", "select * from accounts order by balance");
    assert!(window.query_all_by_label_contains("ORDER is not supported").next().is_some());
}

#[test]
fn a_new_script_gets_its_answer_and_an_unsafe_interleaving_opens() {
    for size in [LAPTOP, PHONE] {
        let mut window = open(size);
        act(&mut window, Action::Edit(RunEdit::Code(UNSAFE_SCRIPT.to_owned())));
        act(&mut window, Action::ShowTab(SidePanelTab::CodeEditor));

        press(&mut window, "Is my code safe?");
        press(&mut window, "12 unsafe at read committed. Open the first");
        act(&mut window, Action::Seek(RunPosition::end_of(Time::millis(5_000))));
        assert!(shows(&window, "Lost update: ") && shows(&window, "Interleaving 2 of 14"));

        press(&mut window, "Next unsafe one");
        assert!(shows(&window, "Interleaving 3 of 14"));
    }
}

#[test]
fn the_answer_replaces_the_panel_of_guarantees() {
    let mut window = open(LAPTOP);
    act(&mut window, Action::Edit(RunEdit::Code(UNSAFE_SCRIPT.to_owned())));
    act(&mut window, Action::ShowTab(SidePanelTab::CodeEditor));
    act(&mut window, Action::ShowTab(SidePanelTab::Verdict));
    assert!(window.query_by_label("Break it for me").is_some());

    press(&mut window, "Is my code safe?");
    assert!(window.query_by_label("Break it for me").is_none());
    press(&mut window, "12 unsafe at read committed. Open the first");
}

#[test]
fn a_dropped_script_opens_its_lab_and_a_program_leaves_it() {
    let mut state = lab();
    state.open_files(&[("seats.sql".to_owned(), UNSAFE_SCRIPT.into())]);
    assert_eq!((state.lab().about().id, state.program_text()), ("isolation", Some(UNSAFE_SCRIPT)));

    state.open_files(&[("node.py".to_owned(), "class Node:\n    def request(self, r): pass\n".into())]);
    assert_eq!(state.lab().about().id, "yours");
    state.apply_action(Action::OpenLab("isolation"));
    assert_eq!(state.program_text(), Some(UNSAFE_SCRIPT));
}
