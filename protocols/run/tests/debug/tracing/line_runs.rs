use super::*;
use run::debug::{LineRuns, WatchError, line_runs};

const WRITES: [&str; 3] = ["10ms write c1 1 7", "100ms write c3 2 8", "200ms write c1 3 9"];

fn runs(
    playback: &Playback,
    node: Option<ActorId>,
    condition: Option<&str>,
) -> Result<Vec<(u16, Time)>, WatchError> {
    let LineRuns { runs, .. } = answer(playback, line_runs(line("store"), node, condition))?;
    Ok(runs.iter().map(|run| (run.actor.number(), run.at)).collect())
}

#[test]
fn runs_are_filtered_by_node_and_by_condition() {
    let playback = play(&WRITES);
    let all = [(1, 20), (3, 110), (1, 210)].map(|(node, millis)| (node, Time::millis(millis)));
    assert_eq!(runs(&playback, None, None).unwrap(), all);
    assert_eq!(runs(&playback, Some(N1), None).unwrap(), [all[0], all[2]]);
    assert_eq!(runs(&playback, None, Some("value > 7")).unwrap(), all[1..]);
    // The condition sees the state before the line, and is false where it raises an exception.
    assert_eq!(runs(&playback, None, Some("self.store[1] == 7")).unwrap(), all[2..]);
    assert_eq!(positions_of(&playback, "raise limit"), []);
}

#[test]
fn a_bad_condition_is_an_error() {
    let playback = play(&WRITES);
    let error = |condition| runs(&playback, None, Some(condition)).unwrap_err();
    assert!(matches!(error("value >"), WatchError::Syntax(_)));
    assert!(matches!(error("valeu"), WatchError::AlwaysFails(_)));
    assert_eq!(error("self.journal.append(1)"), WatchError::Mutates);
    assert_eq!(error("all(True for _ in iter(int, 1))"), WatchError::Endless);
}

#[test]
fn resuming_after_an_await_is_not_another_run() {
    let playback = play(&["10ms cas c1 0 0 5"]);
    assert_eq!(["call n2", "sleep"].map(|comment| positions_of(&playback, comment).len()), [1, 2]);
}

#[test]
fn the_list_continues_as_the_run_grows() {
    let mut playback = Playback::new(play(&WRITES).run().clone());
    let mut query = line_runs(line("store"), None, None);
    for (millis, count) in [(50, 1), (150, 2), (900, 3)] {
        playback.jump_to(RunPosition::end_of(Time::millis(millis)));
        assert_eq!(query.finish(&playback).as_ref().unwrap().runs.len(), count);
    }
}

#[test]
fn the_list_is_bounded() {
    let program = "class Node:
    def request(self, r):
        for i in range(1100):
            self.i = i
";
    let playback = play_program(program, &[], &WRITES[..1]);
    let found = answer(&playback, line_runs(SourceLine::new(4), None, None)).unwrap();
    assert_eq!((found.runs.len(), found.omitted), (1_000, 100));
    let late = answer(&playback, line_runs(SourceLine::new(4), None, Some("i == 1050"))).unwrap();
    assert_eq!(late.runs.len(), 1);
}

#[test]
fn a_true_condition_keeps_every_run_of_every_line_with_the_values_of_its_step() {
    let playback = play(&[WRITES[0], "20ms cas c1 0 0 5", "300ms read c1 4"]);
    for line in (1..=RELAY.lines().count() as u32).map(SourceLine::new) {
        let find = |condition| line_runs(line, Some(N1), condition).finish(&playback).clone().unwrap().runs;
        let runs = find(None);
        assert_eq!(runs, find(Some("self is not None")), "{line:?}");
        for run in runs {
            let stepper = run::debug::Stepper::new(&playback, run.position.event).unwrap();
            let step = &stepper.execution().steps[run.position.step.unwrap() as usize];
            assert_eq!((step.at, &step.values), (line, &run.values));
        }
    }
}

#[test]
fn a_condition_is_tried_in_each_iteration_of_a_loop_on_one_line() {
    let program = "class Node:
    def request(self, r):
        i = 0
        while i < 3: i += 1
";
    let playback = play_program(program, &[], &WRITES[..1]);
    let found = answer(&playback, line_runs(SourceLine::new(4), None, Some("i == 2"))).unwrap();
    assert_eq!(found.runs.len(), 1);
}

#[test]
fn the_runs_are_those_that_stepping_through_every_event_shows() {
    // Each start has two handlers, and the timer reaches line 4 both often and after long gaps.
    let program = "from potholes import *
class Node:
    def note(self, count):
        self.noted = count
    def start(self, disk):
        self.count = 0
        self.note(0)
        set_timer('tick', 3)
    def request(self, r):
        if r['type'] == 'topology':
            self.note(-1)
    def timer(self, name):
        self.count += 1
        if self.count in (1, 2, 4, 110, 111):
            self.note(self.count)
        set_timer('tick', 3)
";
    let playback = play_program(program, &["workload=broadcast"], &["400ms crash n1", "900ms restart n1"]);
    let (line, mut expected) = (SourceLine::new(4), Vec::new());
    for event in (0..playback.shown_event_count().0).map(sim::EventId) {
        let Some(stepper) = run::debug::Stepper::new(&playback, event) else { continue };
        let runs = (0..).zip(&stepper.execution().steps).filter(|(_, step)| step.at == line);
        expected
            .extend(runs.map(|(index, step)| (Position { event, step: Some(index) }, step.values.clone())));
    }
    assert_eq!(expected.len(), 26);
    for condition in [None, Some("count < 200")] {
        let whole = line_runs(line, None, condition).finish(&playback).clone();
        assert_eq!(whole, answer(&playback, line_runs(line, None, condition)));
        assert_eq!(
            Vec::from_iter(whole.unwrap().runs.into_iter().map(|it| (it.position, it.values))),
            expected
        );
    }
}
