use super::*;
use run::debug::{Cause, Key, Location, Root, SkipReason, Stepper, Tree, history};
use sim::EventId;

fn stepper_at(playback: &Playback, position: Position) -> (Stepper, u32) {
    (Stepper::new(playback, position.event).unwrap(), position.step.unwrap())
}

fn line_at(playback: &Playback, position: Position) -> SourceLine {
    let (stepper, step) = stepper_at(playback, position);
    stepper.execution().steps[step as usize].at
}

fn local(stepper: &Stepper, step: u32, name: &str) -> Option<Tree> {
    let frame = stepper.frames(step).pop().unwrap();
    frame.locals.into_iter().find(|(other, _)| **other == *name).map(|(_, value)| value)
}

#[test]
fn a_handler_has_steps_a_call_stack_and_locals() {
    let playback = play(&["10ms write c1 3 7"]);
    let (stepper, step) = stepper_at(&playback, positions_of(&playback, "store")[0]);
    let steps = &stepper.execution().steps;
    let expected = ["is write", "call apply", "store", "through alias", "over limit", "write last"].map(line);
    assert_eq!(Vec::from_iter(steps.iter().map(|step| step.at))[..6], expected);
    assert_eq!(steps[4].outcome, Some(false));

    let stack = Vec::from_iter(stepper.frames(step).iter().map(|it| (it.function.to_string(), it.at)));
    assert_eq!(stack, [("request".into(), line("call apply")), ("apply".into(), line("store"))]);
    assert_eq!(local(&stepper, step, "value"), Some(Tree::Int(7)));
    let store =
        |step| local(&stepper, step, "self").unwrap().get(&[Key::Field("store".into())]).unwrap().to_string();
    assert_eq!([store(step + 1), store(step)], ["{3: 7}", "{}"]);
    assert_eq!(stepper.frames(u32::MAX), []);
}

#[test]
fn only_a_python_handler_can_be_stepped() {
    let playback = play(&["10ms write c1 3 7"]);
    for (event, record) in (0..).map(EventId).zip(playback.trace().events.iter()) {
        let runs_python =
            record.actor.is_some_and(ActorId::is_node) && record.kind != sim::trace::EventKind::DiskSynced;
        assert_eq!(Stepper::new(&playback, event).is_some(), runs_python, "{record:?}");
    }
    assert!(Stepper::new(&playback, EventId(u64::MAX)).is_none());
    let mut raft = Run::new(catalog::lab("raft").unwrap());
    raft.end = Time::millis(10);
    assert!(Stepper::new(&play_run(raft), EventId(0)).is_none());
}

#[test]
fn a_skipped_line_names_the_condition_that_skipped_it() {
    let playback = play(&["10ms write c1 3 7"]);
    let (stepper, _) = stepper_at(&playback, positions_of(&playback, "store")[0]);
    for (skipped, test, outcome) in [("raise limit", "over limit", false), ("reply error", "is write", true)]
    {
        let Some(SkipReason::Condition(condition)) = stepper.why_skipped(line(skipped)) else {
            panic!("{skipped}")
        };
        assert_eq!((condition.at, condition.outcome), (line(test), outcome));
        assert!(!condition.values.is_empty());
    }
    assert_eq!(stepper.why_skipped(line("store")), None);
    assert_eq!(stepper.why_skipped(line("keep copy")), Some(SkipReason::NotCalled("message".into())));
    assert_eq!(stepper.why_skipped(SourceLine::new(1)), Some(SkipReason::NoCode));
}

#[test]
fn stepping_follows_one_of_two_interleaved_handlers_across_its_awaits() {
    let playback = play_program(RELAY, &["clients=4"], &["10ms cas c1 0 0 5", "12ms cas c4 0 0 6"]);
    let cross = |position, forwards| {
        let (stepper, step) = stepper_at(&playback, position);
        answer(&playback, stepper.across_await(step, forwards))
    };
    let calls = positions_of(&playback, "call n2");
    for (call, end) in calls.into_iter().zip(positions_of(&playback, "after await")) {
        assert_eq!(cross(call, false), None);
        // The response, and then two sleeps in an inner coroutine.
        let chain = Vec::from_iter(std::iter::successors(Some(call), |from| cross(*from, true)));
        assert_eq!((chain.len(), chain[3].event), (6, end.event));
        assert_eq!(line_at(&playback, chain[1]), line("call n2"));
        for pair in chain.windows(2) {
            assert_eq!(cross(pair[1], false).unwrap().event, pair[0].event);
        }
        assert_eq!(line_at(&playback, cross(chain[2], false).unwrap()), line("sleep"));
        let number = |position| {
            let (stepper, step) = stepper_at(&playback, position);
            local(&stepper, step, "number").unwrap()
        };
        assert_eq!(number(call), number(end));
    }
}

#[test]
fn a_handler_does_not_continue_after_a_restart() {
    let playback = play(&["10ms cas c1 0 0 5", "25ms crash n1", "26ms restart n1", "100ms cas c1 0 0 5"]);
    let (stepper, step) = stepper_at(&playback, positions_of(&playback, "call n2")[0]);
    assert_eq!(answer(&playback, stepper.across_await(step, true)), None);
}

#[test]
fn a_start_includes_the_topology_request() {
    let program = "class Node:
    def start(self, disk):
        self.rank = 1
    def request(self, r):
        if r['type'] == 'topology':
            self.next_rank = self.rank + 1
";
    let playback = play_program(program, &["workload=broadcast"], &[]);
    let stepper = Stepper::new(&playback, EventId(0)).unwrap();
    assert_eq!(Vec::from_iter(stepper.execution().steps.iter().map(|step| step.at.line)), [3, 5, 6]);
    assert!(stepper.same_handler(1, 2) && !stepper.same_handler(0, 1));
    assert_eq!(&*stepper.frames(2)[0].function, "request");
    let mut trail = origins::Trail::of_state(&playback, N1, "next_rank");
    assert_eq!([trail.line().line, trail.follow("self.rank").line().line], [6, 3]);
}

#[test]
fn a_history_names_the_line_of_each_change() {
    let playback = play(&["10ms write c1 3 7", "100ms write c1 4 8"]);
    for (root, path, comment) in [
        (Root::State(N1), "store", "store"),
        (Root::State(N1), "config", "through alias"),
        (Root::State(N1), "config inner size", "through alias"),
        (Root::State(N1), "pair first", "replace pair"),
        (Root::State(N2), "copy", "keep copy"),
        (Root::Disk(N1), "\"journal\"", "append"),
    ] {
        let changes = answer(&playback, history(Location { root, path: origins::path(path) })).changes;
        let last = changes.last().unwrap();
        assert_eq!(last.cause, Cause::Line(line(comment)), "{path}");
        assert_eq!(line_at(&playback, last.position), line(comment), "{path}");
    }
}
