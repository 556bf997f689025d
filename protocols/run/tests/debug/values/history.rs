//! A value's history, checked against the whole value after every step.

use super::{ALIASES, N1, path, play, run_of, run_of_program};
use run::debug::{Cause, History, Location, Position, Query, Root, SourceLine, Stepper, Tree, history, read};
use run::{Playback, Run};
use sim::trace::EventKind;
use sim::{EventId, MessageId, RunPosition, Time, TraceRecorder};
use std::ops::Range;
use testkit::pick_by_test_depth;

const RESTARTS: [&str; 5] =
    ["300ms crash n1", "350ms restart n1", "500ms crash n1", "510ms crash n2", "520ms heal"];

/// The events of each step of a run, with the whole of `root` after it. The first is the empty step before the run.
fn every_version(run: &Run, root: Root) -> Vec<(Range<EventId>, Option<Tree>)> {
    let mut simulation = run.lab().start(run.simulator_setup());
    let (mut versions, mut first) = (Vec::new(), EventId(0));
    while versions.is_empty() || first < simulation.events() {
        versions.push((first..simulation.events(), read(&*simulation, root, &[], None)));
        first = simulation.events();
        simulation.advance(RunPosition::end_of(run.end), 1, &mut TraceRecorder::discarding());
    }
    versions
}

/// Uses small slices, so that the scan is interrupted everywhere.
fn history_of(playback: &Playback, root: Root, at: &str) -> History {
    let mut query = history(Location { root, path: path(at) });
    while !query.advance(playback, 7) {}
    assert_eq!(query.progress(), 1.0);
    query.answer().clone()
}

fn line_of(code: &str) -> SourceLine {
    SourceLine::new(ALIASES.lines().position(|it| it.trim() == code).unwrap() as u32 + 1)
}

fn assert_histories_agree(playback: &Playback, root: Root, paths: &[&str]) {
    let versions = every_version(playback.run(), root);
    for at in paths {
        let (history, path) = (history_of(playback, root, at), path(at));
        assert!(!history.changes.is_empty(), "{root:?} {at} never changes");
        let mut changes = history.changes.iter().peekable();
        for pair in versions.windows(2) {
            let [old, new] = [0, 1].map(|index| pair[index].1.as_ref().and_then(|it| it.get(&path)));
            let listed = Vec::from_iter(std::iter::from_fn(|| {
                changes.next_if(|it| pair[1].0.contains(&it.position.event))
            }));
            assert_eq!(listed.is_empty(), old == new, "{root:?} {at} in {:?}", pair[1].0);
            for change in listed {
                let [old, new] = [old, new].map(|value| value?.get(&change.path));
                assert!(change.value.as_ref() == new && old != new, "{change:?}");
            }
        }
        assert_eq!(changes.next(), None);
    }
}

#[test]
fn a_python_history_follows_aliases_nesting_and_restarts() {
    for seed in 1..=pick_by_test_depth(1, 20) {
        let playback = play(run_of_program(ALIASES, 1_000, &RESTARTS).with_seed(seed));
        let paths =
            ["", "count", "log", "log 0 term", "log 1 tags", "log 12", "index", "seen", "recent 0", "phase"];
        assert_histories_agree(&playback, Root::State(N1), &paths);
        assert_histories_agree(&playback, Root::Disk(N1), &["", r#"["count"]"#]);
    }
}

#[test]
fn a_rhai_history_agrees_with_the_state() {
    let playback = play(run_of("yours", 1_500, &["workload=pn-counter", "language=rhai"], &RESTARTS));
    assert_histories_agree(&playback, Root::State(N1), &["", r#"sums ["n2"] ["sum"]"#]);
}

#[test]
fn a_rust_history_agrees_with_the_state_and_names_its_rules() {
    let playback = play(run_of("raft", 1_500, &[], &RESTARTS));
    assert_histories_agree(&playback, Root::State(N1), &["", "commit_index", "role"]);
    assert_histories_agree(&playback, Root::Disk(N1), &[""]);
    assert_histories_agree(&playback, Root::Inspector(N1), &["", "committed"]);
    let changes = history_of(&playback, Root::State(N1), "durable_state").changes;
    assert!(changes.iter().any(|change| matches!(change.cause, Cause::Rule { .. })));
    for change in changes {
        match (change.cause, playback.rules_fired_in(change.position.event).first()) {
            (Cause::Rule { id, explanation }, Some(rule)) => {
                assert!(id == rule.rule_id && explanation.starts_with(&rule.explanation));
            }
            (Cause::Start | Cause::Crash, _) | (Cause::Event, None) => {}
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn crashes_and_restarts_are_changes() {
    let playback = play(run_of_program(ALIASES, 600, &RESTARTS));
    let changes = history_of(&playback, Root::State(N1), "helpers").changes;
    let listed = changes.iter().map(|it| (it.at.0 / 1_000_000, it.cause.clone(), it.value.is_some()));
    let line = line_of(r#"self.helpers = [self, self.change, 2**70, b"ab"]"#);
    let (start, crash) = (|at| (at, Cause::Line(line), true), |at| (at, Cause::Crash, false));
    assert_eq!(Vec::from_iter(listed), [start(0), crash(300), start(350), crash(500), start(520)]);
    assert_eq!(playback.trace().event(changes[4].position.event).unwrap().actor, Some(N1));
}

#[test]
fn a_long_value_is_listed_by_the_parts_that_changed() {
    let playback = play(run_of_program(ALIASES, 600, &[]));
    let changes = history_of(&playback, Root::State(N1), "log").changes;
    assert!(changes[1..].iter().all(|change| !change.path.is_empty()));
    assert!(changes.iter().any(|change| change.path == path("0 term")));
}

#[test]
fn a_python_change_names_its_line_and_step() {
    let playback = play(run_of_program(ALIASES, 1_000, &RESTARTS));
    let is_start = |event| playback.trace().event(event).unwrap().kind == EventKind::ActorStarted;
    let cases = [
        (Root::State(N1), "log 0 term", "self.first.term += 1"),
        (Root::State(N1), "log 1 tags", "self.index[1].append(self.count)"),
        (Root::Disk(N1), r#"["count"]"#, r#"write("count", self.count)"#),
    ];
    for (root, at, code) in cases {
        let line = line_of(code);
        let mut changes = history_of(&playback, root, at).changes;
        changes.retain(|change| change.cause != Cause::Crash && !is_start(change.position.event));
        assert!(changes.iter().all(|change| change.cause == Cause::Line(line)), "{changes:?}");
        let Position { event, step } = changes[0].position;
        assert_eq!(
            Stepper::new(&playback, event).unwrap().execution().steps[step.unwrap() as usize].at,
            line
        );
    }
    let changes = history_of(&playback, Root::State(N1), "").changes;
    let without_line =
        Vec::from_iter(changes.iter().filter(|it| matches!(it.cause, Cause::Event | Cause::Start)));
    assert!(without_line.is_empty(), "{without_line:?}");
}

#[test]
fn the_first_change_of_a_nested_value_names_the_line_that_set_it() {
    let program = "class Log:
    def __init__(self):
        self.commit_index = 0
        self.entries = []
class Node:
    def start(self, disk):
        self.log = Log()
        self.term = 1
    def request(self, r):
        pass
";
    let playback = play(run_of_program(program, 10, &[]));
    for (at, line) in [("log commit_index", 3), ("log entries", 4), ("term", 8)] {
        let first = history_of(&playback, Root::State(N1), at).changes.remove(0);
        assert_eq!(first.cause, Cause::Line(SourceLine::new(line)), "{at}");
    }
}

#[test]
fn a_change_to_an_attribute_of_a_short_object_names_its_line() {
    let playback = play(run_of_program(ALIASES, 600, &[]));
    let changes = history_of(&playback, Root::State(N1), "first").changes;
    let cause = Cause::Line(line_of("self.first.term += 1"));
    assert!(changes.len() > 1 && changes[1..].iter().all(|change| change.cause == cause), "{changes:?}");
}

#[test]
fn lines_are_found_only_for_the_wanted_changes_and_in_any_order() {
    let playback = play(run_of_program(ALIASES, 600, &RESTARTS));
    let all = history_of(&playback, Root::State(N1), "");
    let mut query = history(Location { root: Root::State(N1), path: Vec::new() });
    let count = all.changes.len();
    query.find_lines_of(count - 3..count + 5);
    let changes = &query.finish(&playback).changes;
    assert_eq!(changes[count - 3..], all.changes[count - 3..]);
    assert!(changes[..count / 2].iter().all(|change| change.position.step.is_none()));
    for index in (0..count).rev() {
        query.find_lines_of(index..index + 1);
        assert_eq!(query.finish(&playback).changes[index], all.changes[index]);
    }
}

#[test]
fn a_history_continues_as_the_run_grows() {
    let run = run_of_program(ALIASES, 600, &RESTARTS);
    let (mut playback, mut query) =
        (Playback::new(run), history(Location { root: Root::State(N1), path: path("log") }));
    for millis in [0, 300, 349, 600] {
        query.finish(&playback);
        playback.jump_to(RunPosition::end_of(Time::millis(millis)));
    }
    assert_eq!(*query.finish(&playback), history_of(&playback, Root::State(N1), "log"));
}

#[test]
fn a_message_changes_only_when_it_is_sent() {
    let playback = play(run_of_program(ALIASES, 50, &[]));
    let changes = history_of(&playback, Root::Message(MessageId(0)), r#"["type"]"#).changes;
    let sent_by = playback.trace().timeline.arrow(MessageId(0)).unwrap().sent_by;
    assert_eq!(Vec::from_iter(changes.iter().map(|it| it.position.event)), [sent_by]);
}

#[test]
fn a_history_of_large_changes_has_bounded_memory() {
    let program = "
from potholes import *
class Node:
    def start(self, disk):
        self.texts = ['a' * 60000, 'b' * 60000]
        self.timer('')
    def timer(self, name):
        self.texts.reverse()
        self.text = self.texts[0]
        set_timer('tick', 1)
    def request(self, r):
        pass
";
    let playback = play(run_of_program(program, 700, &[]));
    let history = history_of(&playback, Root::State(N1), "text");
    let events = playback.trace().events.iter().filter(|it| it.actor == Some(N1));
    let ticks = events.filter(|it| matches!(it.kind, EventKind::Timer(_))).count();
    assert!(history.omitted > 0);
    assert_eq!(history.changes.len() + history.omitted as usize, 1 + ticks);
}
