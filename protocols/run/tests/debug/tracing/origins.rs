use super::*;
use run::debug::{Hop, Input, Key, Location, Origin, Path, Root, Source, Subject, Tree, origin, responses};
use sim::{EventId, OperationId};

/// Parses a path such as `journal 0 value`. Its first word is an attribute, unless it is in quotes.
pub fn path(text: &str) -> Path {
    let key = |(index, word): (usize, &str)| match word.parse() {
        Ok(position) => Key::Index(position),
        _ if index == 0 && !word.starts_with('"') => Key::Field(word.into()),
        _ => Key::text(word.trim_matches('"')),
    };
    text.split_whitespace().enumerate().map(key).collect()
}

/// Follows origins, as a user does by clicking.
pub struct Trail<'a> {
    playback: &'a Playback,
    origin: Origin,
}

impl<'a> Trail<'a> {
    fn new(playback: &'a Playback, subject: Subject) -> Self {
        Self { playback, origin: answer(playback, origin(subject)).unwrap() }
    }

    fn at_end(playback: &'a Playback, root: Root, path: Path) -> Self {
        let events = EventId(playback.trace().events.len() as u64);
        Self::new(playback, Subject::at(Location { root, path }, events))
    }

    pub fn of_state(playback: &'a Playback, node: ActorId, text: &str) -> Self {
        Self::at_end(playback, Root::State(node), path(text))
    }

    fn of_response(playback: &'a Playback, operation: u64) -> Self {
        Self::new(playback, responses(playback, OperationId(operation)).remove(0).subject)
    }

    pub fn line(&self) -> SourceLine {
        let Source::Line { line, .. } = self.origin.source else { panic!("{:?}", self.origin) };
        line
    }

    /// The line's inputs, and then those of its conditions.
    fn inputs(&self) -> Vec<&Input> {
        let Source::Line { inputs, conditions, .. } = &self.origin.source else { return Vec::new() };
        inputs.iter().chain(conditions.iter().flat_map(|(_, inputs)| inputs)).collect()
    }

    pub fn follow(&mut self, expression: &str) -> &mut Self {
        let inputs = self.inputs();
        let Some(input) = inputs.iter().find(|input| *input.expression == *expression) else {
            let known = Vec::from_iter(inputs.iter().map(|input| &input.expression));
            panic!("{expression} is not among {known:?} at {:?}", self.line());
        };
        let next = Self::new(self.playback, input.subject.clone());
        assert_eq!(next.origin.value.as_ref(), Some(&input.value));
        *self = next;
        self
    }

    #[track_caller]
    fn expect(&mut self, comment: &str) -> &mut Self {
        assert_eq!(self.line(), line(comment), "{comment}");
        self
    }

    fn time(&self) -> Time {
        let Source::Line { at, .. } = self.origin.source else { panic!("{:?}", self.origin) };
        at
    }
}

#[test]
fn a_trail_crosses_a_held_and_duplicated_message_and_ends_at_the_client() {
    for fault in [None, Some("1ms link n1->n2 duplicate 100%")] {
        let commands = Vec::from_iter(fault.into_iter().chain(["10ms write c1 3 7", "200ms write c3 3 0"]));
        let playback = play(&commands);
        let mut trail = Trail::of_state(&playback, N2, "copy");
        assert_eq!(trail.origin.value, Some(Tree::Int(7)));
        trail.expect("keep copy").follow("m[\"value\"]").expect("send copy");
        assert!(matches!(trail.origin.hops[..], [Hop::Message { from: N1, to: N2, .. }]));
        assert_eq!(trail.time(), Time::millis(20));
        trail
            .follow("body[\"value\"]")
            .expect("build body")
            .follow("value")
            .expect("call apply")
            .follow("r[\"value\"]");
        assert!(
            matches!(trail.origin.source, Source::Outside { sender, .. } if sender == ActorId::client(1))
        );
    }
}

#[test]
fn a_trail_crosses_a_restart_to_the_write_that_survived() {
    let playback = play(&[
        "10ms write c1 3 7",
        "100ms write c1 3 8",
        "190ms disk n1 slow 100x",
        // This write has the same value, and is lost.
        "200ms write c1 3 8",
        "211ms crash n1 keep 0",
        "300ms restart n1",
        "400ms crash n1",
        "500ms restart n1",
    ]);
    let mut trail = Trail::of_state(&playback, N1, "last");
    trail.expect("recover last").follow("disk.get(\"last\")").expect("write last");
    assert!(matches!(trail.origin.hops[..], [Hop::Restart { node: N1, .. }]));
    assert_eq!(trail.time(), Time::millis(110));
    for (index, millis) in [(0, 20), (1, 110)] {
        let in_memory = Trail::of_state(&playback, N1, &format!("journal {index} value"));
        let on_disk = Trail::at_end(&playback, Root::Disk(N1), path(&format!("\"journal\" {index} value")));
        for mut trail in [in_memory, on_disk] {
            assert_eq!(trail.expect("append").time(), Time::millis(millis));
            trail.follow("value").expect("call apply");
        }
    }
}

#[test]
fn a_write_through_an_alias_is_found() {
    // The second write stores the same size again, which is no change.
    let playback = play(&["10ms write c1 3 7", "100ms write c1 3 8"]);
    for path in ["config inner size", "alias size", "config inner"] {
        assert_eq!(Trail::of_state(&playback, N1, path).expect("through alias").time(), Time::millis(20));
    }
    Trail::of_state(&playback, N2, "alias size").expect("create config");
    assert_eq!(Trail::of_state(&playback, N1, "store").expect("store").time(), Time::millis(110));
}

#[test]
fn a_trail_crosses_awaits_calls_and_services() {
    let playback = play(&["10ms cas c1 0 0 5"]);
    Trail::of_state(&playback, N1, "answer").expect("after await").follow("number").expect("before await");
    let mut trail = Trail::of_state(&playback, N1, "answer");
    trail.follow("response[\"doubled\"]").expect("double").follow("m[\"number\"]").expect("call n2");
    trail.follow("number").expect("before await");

    let mut trail = Trail::of_state(&playback, N1, "stored");
    let input = trail.expect("ask service").inputs()[0].subject.clone();
    let source = Trail::new(&playback, input).origin.source;
    assert!(matches!(source, Source::Outside { sender, .. } if sender != ActorId::client(1)), "{source:?}");
}

#[test]
fn a_trail_starts_from_a_response() {
    let playback = play(&[
        "10ms write c1 3 7",
        "100ms read c1 3",
        "200ms read c1 4",
        "300ms crash n1",
        "310ms read c1 3",
    ]);
    Trail::of_response(&playback, 0).expect("acknowledge");
    Trail::of_response(&playback, 1).expect("reply value").follow("self.store[r[\"key\"]]").expect("store");
    let mut error = Trail::of_response(&playback, 2);
    let Source::Line { conditions, .. } = &error.expect("reply error").origin.source else { panic!() };
    assert_eq!((conditions[0].0.at, conditions[0].0.outcome), (line("has key"), false));
    error.follow("self.store").expect("store");
    assert_eq!(responses(&playback, OperationId(3)), []);
    assert_eq!(responses(&playback, OperationId(4)), []);
}

#[test]
fn a_trail_starts_from_a_local_or_a_step() {
    let playback = play(&["10ms write c1 3 7"]);
    let position = positions_of(&playback, "send copy")[0];
    Trail::new(&playback, Subject::local(position, 1, "body", vec![Key::text("value")])).expect("build body");
    Trail::new(&playback, Subject::local(position, 1, "self", path("store"))).expect("store");
    let test = positions_of(&playback, "over limit")[0];
    let mut trail = Trail::new(&playback, Subject::step(test));
    trail.expect("over limit").follow("self.limit").expect("copy limit").follow("LIMIT");
    assert_eq!(trail.origin.source, Source::TopLevel(Some(line("limit"))));
}

#[test]
fn a_timer_leads_to_the_line_that_set_it() {
    Trail::of_state(&play(&[]), N1, "fired").expect("note timer").follow("name").expect("set tick");
}

#[test]
fn what_does_not_exist_has_no_origin() {
    let playback = play(&["10ms write c1 3 7", "500ms crash n2"]);
    let position = positions_of(&playback, "store")[0];
    for trail in [
        Trail::of_state(&playback, N1, "missing"),
        Trail::of_state(&playback, N2, "copy"),
        Trail::of_state(&playback, ActorId::node(9), "copy"),
        Trail::new(&playback, Subject::local(position, 7, "value", Path::new())),
        Trail::new(&playback, Subject::local(position, 1, "body", Path::new())),
        Trail::new(&playback, Subject::step(Position { step: None, ..position })),
    ] {
        assert_eq!((trail.origin.value, trail.origin.source), (None, Source::Unknown));
    }
}

/// In the practice problem "Raft: replicas that disagree", a former leader commits an entry that the new leader lacks.
#[test]
fn a_wrong_response_of_raft_leads_to_the_line_that_commits_too_much() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/practice/bug-raft-read.md");
    let text = std::fs::read_to_string(file).unwrap();
    let program = text.split("```program\n").nth(1).unwrap().split("```").next().unwrap();
    let settings = ["services=off", "latency_min=20ms", "latency_max=20ms"];
    let faults =
        ["10ms fire n1 timer", "150ms partition n1 | n2 n3", "200ms fire n2 timer", "500ms reconnect"];
    let lost_write = (["150ms write c1 0 7", "300ms write c2 1 8"], 0);
    let stale_read = (["300ms write c2 0 7", "450ms read c1 0"], 1);
    for (requests, wrong) in [lost_write, stale_read] {
        let playback = play_program(program, &settings, &[&faults[..], &requests].concat());
        let mut trail = Trail::of_response(&playback, wrong);
        let line = trail.follow("self.commit_index").follow("committed").line().line;
        assert!(program.lines().nth(line as usize - 1).unwrap().contains("committed = min("));
        trail.follow("m[\"leader_commit\"]");
        assert!(matches!(trail.origin.hops[..], [Hop::Message { from: N2, to: N1, .. }]));
        assert_eq!(&*trail.inputs()[0].expression, "self.commit_index");
    }
}
