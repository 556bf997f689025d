//! Tests that stepping moves through a handler, and stays on its node.

use actions::LineMotion::{self, Back, BackInto, BackOut, Into, Out, Over};
use actions::command::MenuCommand;
use actions::{Action, Answer, CodeAction, DebugAction, RunEdit};
use run::debug::{SkipReason, SourceLine, Subject};
use run::{Playback, Run};
use sim::lab::code::ProgramSource;
use sim::{ActorId, RunPosition, Time};

use crate::State;
use crate::storage::saved_state::SavedState;

const COUNTER: &str = r#"from potholes import *
def double(n):
    twice = 2 * n
    return twice
class Node:
    def start(self, disk):
        self.count = 1
        set_timer("tick", 100)
    def timer(self, name):
        bigger = double(self.count)
        if bigger > 4:
            bigger = 1
        self.count = bigger
        set_timer("tick", 100)
    def request(self, r):
        pass
"#;

const SLEEPER: &str = r#""""One handler sleeps while another runs."""
from potholes import *
class Node:
    def start(self, disk):
        set_timer("slow", 100)
        set_timer("quick", 150)
    async def timer(self, name):
        if name == "slow":
            await sleep(200)
        self.last = name
    def request(self, r):
        pass
"#;

const N2: ActorId = ActorId::node(2);

fn simulated(program: &str, millis: u64) -> State {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.end = Time::millis(450);
    run.parameters.assign("load=off").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(millis)));
    state
}

fn act(state: &mut State, action: CodeAction) {
    state.apply_debug_action(DebugAction::Code(action));
    state.run_frames_until_idle();
}

/// The runs of `line` on n2 that satisfy `condition`, or the error.
fn runs(state: &mut State, line: u32, condition: &str) -> Result<Vec<run::debug::LineRun>, String> {
    act(state, CodeAction::AskLineRuns(SourceLine::new(line)));
    act(state, CodeAction::FilterLineRuns { node: Some(N2), condition: condition.to_owned() });
    let answer = state.debugger.questions.line.as_ref().unwrap().answer();
    answer.as_ref().map(|found| found.runs.clone()).map_err(ToString::to_string)
}

fn go_to_first_run(state: &mut State, line: u32) {
    let position = runs(state, line, "").unwrap()[0].position;
    state.debug_at(position);
    state.run_frames_until_idle();
}

/// The tenth of a second and the line at which n2 has stopped.
fn stop(state: &State) -> (u64, u32) {
    let handler = state.stepped_handler().unwrap();
    let record = state.playback.trace().event(handler.event).unwrap();
    assert_eq!(record.actor, Some(N2));
    (record.at.0 / Time::millis(100).0, handler.current_line().unwrap().line)
}

fn step(state: &mut State, motion: LineMotion) -> (u64, u32) {
    act(state, CodeAction::Step(motion));
    stop(state)
}

#[test]
fn each_motion_moves_by_line_within_an_event() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 10);
    let motions = [Over, Back, Into, Over, BackOut, Into, Out, BackInto, Over, Over];
    assert_eq!(motions.map(|motion| step(&mut state, motion).1), [11, 10, 3, 4, 10, 3, 11, 4, 11, 13]);
}

#[test]
fn stepping_continues_in_the_same_nodes_events_and_stops_at_the_ends_of_the_run() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 14);
    assert_eq!([Over, Back].map(|motion| step(&mut state, motion)), [(2, 10), (1, 14)]);
    assert_eq!([Out; 4].map(|motion| step(&mut state, motion)), [(2, 10), (3, 10), (4, 10), (4, 10)]);
    go_to_first_run(&mut state, 10);
    assert_eq!([Back; 3].map(|motion| step(&mut state, motion)), [(0, 8), (0, 7), (0, 7)]);
}

#[test]
fn steps_that_arrive_during_a_seek_are_not_lost() {
    let mut state = simulated(COUNTER, 250);
    go_to_first_run(&mut state, 14);
    (0..3).for_each(|_| state.apply_action(CodeAction::Step(Over).into()));
    state.run_frames_until_idle();
    assert_eq!(stop(&state), (2, 13));
}

#[test]
fn stepping_over_an_await_follows_the_handler_past_other_events() {
    // The second run has not been simulated as far as the end of the sleep.
    for millis in [400, 120] {
        let mut state = simulated(SLEEPER, millis);
        go_to_first_run(&mut state, 9);
        let stops = [Over, Over, Back, Back].map(|motion| step(&mut state, motion));
        assert_eq!(stops, [(3, 9), (3, 10), (3, 9), (1, 9)]);
    }
}

#[test]
fn only_lines_up_to_the_current_step_have_values() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 3);
    let handler = state.stepped_handler().unwrap();
    assert_eq!(Vec::from_iter(handler.latest_runs().map(|(_, step)| step.at.line)), [3, 10]);
    act(&mut state, CodeAction::SelectFrame(0));
    assert_eq!(stop(&state), (1, 10));
}

#[test]
fn a_lines_runs_are_filtered_and_a_skipped_line_names_its_condition() {
    let mut state = simulated(COUNTER, 450);
    assert_eq!(runs(&mut state, 13, "").unwrap().len(), 4);
    assert_eq!(runs(&mut state, 13, "bigger == 2").unwrap().len(), 2);
    assert!(runs(&mut state, 13, "bigger ==").is_err());
    go_to_first_run(&mut state, 10);
    act(&mut state, CodeAction::AskLineRuns(SourceLine::new(12)));
    let event = state.stepped_handler().unwrap().event;
    let reason = state.debugger.questions.line.as_ref().unwrap().why_skipped_in(event);
    assert!(matches!(reason, Some(SkipReason::Condition(test)) if test.at.line == 11 && !test.outcome));
}

#[test]
fn a_trail_moves_the_debugger_and_is_dropped_with_its_program() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 13);
    let position = state.debug_position().unwrap();
    let local = |name: &str, path| Subject::local(position, 0, name, path);
    act(
        &mut state,
        CodeAction::AskOrigin { name: "bigger".to_owned(), subject: local("bigger", Vec::new()) },
    );
    assert_eq!((stop(&state), state.debugger.answer), ((1, 10), Answer::Origin));
    let subject = local("self", vec![run::debug::Key::Field("count".into())]);
    act(&mut state, CodeAction::Follow { name: "self.count".to_owned(), subject });
    assert_eq!(stop(&state), (0, 7));
    act(&mut state, CodeAction::ReturnTo(0));
    assert_eq!((stop(&state), state.debugger.questions.trail.stops().len()), ((1, 10), 1));

    state.apply_action(Action::Edit(RunEdit::Code(format!("# A new line\n{COUNTER}"))));
    state.pause_playback();
    state.run_frames_until_idle();
    assert!(!state.debugger.questions.has_origin() && !state.debugger.questions.has_line_runs());
}

#[test]
fn answers_about_the_old_program_are_gone_while_the_new_one_is_searched_for_a_failure() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 13);
    state.apply_action(Action::Edit(RunEdit::Code(format!("# A new line\n{COUNTER}"))));
    state.look_for_failure(Time::millis(450));
    state.poll_debugger();
    assert!(state.is_looking_for_failure() && state.stepped_handler().is_none());
    assert_eq!((state.debugger.questions.has_line_runs(), state.debugger.answer), (false, Answer::Failure));
}

#[test]
fn a_search_for_a_failure_returns_to_the_step_even_if_it_is_started_again() {
    let mut state = simulated(COUNTER, 150);
    go_to_first_run(&mut state, 11);
    let (moment, view) = (state.playback.shown_moment(), state.debugger_view());
    // A reloaded page starts the search before it reads the position from its link.
    state.look_for_failure(Time::millis(450));
    state.show_debugger_view(view.as_ref());
    state.look_for_failure(Time::millis(450));
    state.run_frames_until_idle();
    assert_eq!((state.playback.shown_moment(), stop(&state)), (moment, (1, 11)));

    state.look_for_failure(Time::millis(450));
    state.apply_action(Action::Edit(RunEdit::Code(format!("{COUNTER}# The end\n"))));
    state.run_frames_until_idle();
    assert_eq!(state.playback.shown_moment(), moment);
    assert_eq!(state.searched_for_failure_until(), Some(Time::millis(450)));
}

/// The debugger on n2, just before a step to its next event, which comes after thousands of other nodes' events if at all.
fn before_long_wait(n2_timer_millis: u64) -> State {
    let program = format!(
        "from potholes import *
class Node:
    def start(self, disk):
        set_timer('tick', {n2_timer_millis} if me() == 'n2' else 1)
    def timer(self, name):
        for timer in 'abcd' if name == 'tick' else [name]:
            set_timer(timer, 1)
    def request(self, r):
        pass
"
    );
    let mut state = simulated(&program, 1);
    state.select_node(2, false);
    state.open_debugger();
    state.run_frames_until_idle();
    state
}

#[test]
fn a_step_to_a_distant_event_takes_several_frames() {
    let mut state = before_long_wait(400);
    let before = state.playback.trace().events.len();
    state.apply_action(Action::Menu(MenuCommand::StepForward));
    assert_eq!(state.playback.trace().events.len() - before, super::EVENTS_PER_FRAME as usize);

    state.run_frames_until_idle();
    assert_eq!(stop(&state).0, 4);
}

#[test]
fn a_step_that_finds_no_event_returns_and_a_seek_cancels_it() {
    let mut state = before_long_wait(900);
    let origin = state.playback.shown_moment();
    let elsewhere = RunPosition::end_of(Time::millis(20));
    state.apply_action(Action::Menu(MenuCommand::StepForward));
    state.apply_action(Action::Seek(elsewhere));
    state.run_frames_until_idle();
    assert_eq!(state.playback.shown_moment(), elsewhere);

    for action in [Action::Seek(origin), Action::Menu(MenuCommand::StepForward)] {
        state.apply_action(action);
        state.run_frames_until_idle();
    }
    assert_eq!(state.playback.shown_moment(), origin);
    assert!(
        state.toasts.visible_toasts().iter().any(|toast| toast.text.starts_with("n2 has no further event"))
    );
}
