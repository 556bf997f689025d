//! Tests the state behind the values pane: snapshots, histories and watches.

use actions::{Action, DebugAction, RunEdit};
use run::Run;
use run::debug::{Key, Location, Tree, WatchError};
use sim::{ActorId, RunPosition, Time};

use super::*;
use crate::storage::saved_state::SavedState;

const COUNTER: &str = "from potholes import *

class Node:
    def start(self, disk):
        self.ticks = 0
        if me() == 'n1':
            set_timer('tick', 100)

    def timer(self, name):
        self.ticks += 1
        set_timer('tick', 100)

    def request(self, r):
        pass
";

fn seek(state: &mut State, millis: u64) {
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(millis))));
    state.run_frames_until_idle();
}

fn apply(state: &mut State, action: ValuesAction) {
    state.apply_debug_action(DebugAction::Values(action));
    state.run_frames_until_idle();
}

fn counter() -> State {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("load=off").unwrap();
    run.parameters.assign("language=python").unwrap();
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.apply_action(Action::Edit(RunEdit::Code(COUNTER.to_owned())));
    state.open_debugger();
    seek(&mut state, 350);
    state
}

fn ticks() -> Location {
    Location { root: Root::State(ActorId::node(1)), path: vec![Key::Field("ticks".into())] }
}

fn listed_values(state: &State) -> Vec<String> {
    let history = state.debugger.values.history.as_ref().unwrap().answer().unwrap().unwrap();
    history.changes.iter().map(|change| change.value.as_ref().unwrap().to_string()).collect()
}

#[test]
fn a_history_grows_with_the_run_and_is_asked_again_after_an_edit() {
    let mut state = counter();
    apply(&mut state, ValuesAction::AskHistory(ticks()));
    assert_eq!(listed_values(&state), ["0", "1", "2", "3"]);
    seek(&mut state, 450);
    assert_eq!(listed_values(&state).len(), 5);
    state.apply_action(Action::Edit(RunEdit::Code(COUNTER.replace("+= 1", "+= 2"))));
    seek(&mut state, 250);
    assert_eq!(listed_values(&state)[..3], ["0", "2", "4"]);
    apply(&mut state, ValuesAction::CopyValue);
    assert_eq!(state.requests.last(), Some(&AppShellRequest::Copy("4".to_owned())));
}

#[test]
fn a_watch_follows_the_playhead_and_a_bad_one_has_an_error() {
    let mut state = counter();
    for expression in ["self.ticks * 10", " self.ticks * 10 ", "", "self.tiks", "self."] {
        apply(&mut state, ValuesAction::AddWatch(expression.to_owned()));
    }
    seek(&mut state, 250);
    let [good, misspelt, broken] = &state.debugger.values.watches[..] else { panic!("three watches") };
    assert_eq!(good.now.as_ref().unwrap()[0], (ActorId::node(1), Tree::Int(20)));
    assert_eq!(good.before[0].1, Tree::Int(10));
    assert!(matches!(misspelt.now, Err(WatchError::AlwaysFails(_))));
    assert!(matches!(broken.now, Err(WatchError::Syntax(_))));

    apply(&mut state, ValuesAction::AskWatchHistory("self.ticks * 10".into(), Some(ActorId::node(1))));
    assert_eq!(listed_values(&state), ["0", "10", "20", "30"]);
    apply(&mut state, ValuesAction::RemoveWatch("self.ticks * 10".into()));
    assert!(!state.debugger.values.has_history());
    state.apply_action(Action::OpenLab("raft"));
    state.open_debugger();
    state.run_frames_until_idle();
    assert!(state.debugger.values.watches.is_empty());
}

#[test]
fn playback_reads_the_values_only_now_and_then_and_a_pause_reads_them_at_once() {
    let mut state = counter();
    state.pace.motion = crate::workbench::playback_speed::PlaybackDirection::Backwards;
    let mut moments = Vec::new();
    for millis in [250, 150, 50] {
        state.playback.jump_to(RunPosition::end_of(Time::millis(millis)));
        state.poll_values();
        moments.push(state.debugger.values.snapshot.as_ref().unwrap().moment);
    }
    assert_eq!(moments[1], moments[2]);
    state.run_frames_until_idle();
    assert_eq!(state.debugger.values.snapshot.unwrap().moment.events, state.playback.shown_event_count());
}
