//! What a fault did: the clients' requests, the verdict's second half, the outcome's view, and one fault in many systems.

use actions::OUTCOME_TAB_ID;
use run::pictures::lineup::SharedFault;
use run::story::outcome::RequestStatus;

use super::*;

/// Injects `faults` into the Raft lab at two seconds, and moves on to `until_ms`.
fn after(size: Vec2, faults: &[&str], until_ms: u64) -> Harness<'static, App> {
    let mut state = lab();
    for fault in faults {
        state.apply_action(Action::Do(sim::command::parse_command(fault).unwrap()));
    }
    state.playback.jump_to(RunPosition::end_of(Time::millis(until_ms)));

    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

fn pass_until(window: &mut Harness<'_, App>, is_ready: impl Fn(&State) -> bool) {
    for _ in 0..500 {
        if is_ready(window.state().state()) {
            return pass(window, 2);
        }
        pass(window, 1);
    }
    panic!("the window never got there");
}

fn has_label(window: &Harness<'_, App>, part: &str) -> bool {
    window.query_all_by_label_contains(part).next().is_some()
}

#[test]
fn requests_are_on_screen_before_any_fault() {
    for size in [LAPTOP, PHONE] {
        let window = after(size, &[], 2_000);
        assert!(has_label(&window, "What clients saw: ") && window.state().state().outcome().is_none());
    }
}

#[test]
fn a_partitioned_leader_has_an_outcome_and_a_near_miss() {
    let mut window = after(LAPTOP, &["partition @leader for 2s"], 4_500);
    assert!(has_label(&window, "Both clients waited") && has_label(&window, "Back to normal after"));
    assert!(has_label(&window, "Request by c1, ") && has_label(&window, "Linearizable so far"));

    pass_until(&mut window, |state| state.near_miss().is_some());
    assert!(has_label(&window, "What saved it: ") && has_label(&window, "Lesson: "));
    window.get_by_label("See both side by side").click_accesskit();
    pass_until(&mut window, |state| {
        state.beside.as_ref().is_some_and(|beside| beside.compared_run_playback().harm().is_some())
    });
    assert!(window.state().state().playback.harm().is_none_or(|harm| harm.guarantee().is_none()));
}

#[test]
fn an_outage_is_named_on_a_desk_and_on_a_phone() {
    for size in [LAPTOP, PHONE] {
        let window = after(size, &["partition c1 | n1 n2 n3 n4 n5"], 3_500);
        assert!(has_label(&window, "c1 gets no answer") && has_label(&window, "1 still waiting"));
    }
}

#[test]
fn clicking_a_slow_request_says_what_happened_to_it() {
    let mut window = after(LAPTOP, &["crash @leader"], 4_000);
    let mut bars = window.state().timeline().request_strip().statuses();
    let (bar, _) = bars.find(|(_, status)| *status == RequestStatus::Slow).unwrap();
    drop(bars);

    window.hover_at(bar.center());
    window.drag_at(bar.center());
    window.drop_at(bar.center());
    pass(&mut window, 4);
    assert!(has_label(&window, "Without faults, such a request takes at most"));
}

#[test]
fn an_outcome_leaves_a_chosen_picture_alone_and_goes_with_its_fault() {
    let mut window = after(LAPTOP, &["crash n1"], 2_000);
    assert_eq!(window.state().state().active_view_id(), OUTCOME_TAB_ID);

    let state = window.state_mut().state_mut();
    state.apply_action(Action::ShowView("Rules".to_owned()));
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
    assert_eq!(state.active_view_id(), "Rules");

    for _ in 0..2 {
        window.key_press_modifiers(Modifiers::COMMAND, Key::Z);
        pass(&mut window, 3);
    }
    assert!(window.state().state().outcome().is_none());
}

#[test]
fn one_fault_in_many_systems_has_an_address_and_opens_each_run() {
    let state = State::from_link("#one-fault&fault=crash&rows=raft:nodes=3,nothing", u64::MAX).unwrap();
    let mut window = harness(LAPTOP, state);
    pass(&mut window, 6);
    assert!(has_label(&window, "no lab called “nothing”"));

    press(&mut window, "Pause");
    assert_eq!(window.state().state().lineups.spec.fault, SharedFault::Pause);
    window.get_by_label_contains("Raft (nodes=3)").click_accesskit();
    pass_until(&mut window, |state| state.page.is_none() && state.is_outcome_shown());
    assert!(window.state().state().playback.run().commands[0].to_string().contains("pause"));
}

#[test]
fn a_lab_s_opening_figure_gives_way_to_the_first_outcome() {
    for lab_id in ["raft", "paxos"] {
        let mut state = lab();
        state.apply_action(Action::OpenLab(lab_id));
        state.playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
        assert_eq!(state.active_view_id(), OUTCOME_TAB_ID, "{lab_id}");
    }

    let mut window = harness(DESK, State::restore(SavedState::default()));
    pass(&mut window, 2);
    window.get_by_label("Break something").click();
    pass(&mut window, 3);
    let state = window.state_mut().state_mut();
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
    assert_eq!(state.active_view_id(), OUTCOME_TAB_ID);
}
