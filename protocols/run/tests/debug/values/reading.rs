//! Reading states, disks, messages and output.

use super::{ALIASES, N1, path, play, run_of, run_of_program};
use run::Playback;
use run::debug::{Location, Root, Tree, message, messages_of, output_of, value_after, values_after};
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageOutcome;
use sim::{EventId, MessageId};

fn state_text(playback: &Playback, at: &str, events: u64) -> String {
    let location = Location { root: Root::State(N1), path: path(at) };
    value_after(playback, &location, EventId(events)).unwrap().to_string()
}

#[test]
fn every_lab_shows_its_states_disks_and_messages() {
    for lab in catalog::LABS {
        let id = lab.about().id;
        let mut playback = Playback::new(run_of(id, 30_000, lab.quick(), &[]));
        playback.set_max_events(150);
        playback.jump_to(sim::RunPosition::end_of(playback.run().end));
        let (trace, digests) = (playback.trace(), (playback.trace_digest(), playback.state_digest()));
        let actors = values_after(&playback, EventId(u64::MAX));
        assert_eq!(actors.len(), playback.view().actors.len(), "{id}");
        for (values, view) in actors.iter().zip(&playback.view().actors) {
            assert_eq!(values.state.is_some(), view.status == sim::view::ActorStatus::Up, "{id}");
            assert!(view.unsynced > 0 || values.disk == values.durable, "{id}");
            // The enum of roles is not a level of its own.
            assert!(
                values.state.iter().all(|it| it.get(&[run::debug::Key::Field("0".into())]).is_none()),
                "{id}"
            );
        }
        for index in (0..trace.timeline.arrows.len() as u64).step_by(17) {
            let arrow = trace.timeline.arrow(MessageId(index)).unwrap();
            let sent = message(&playback, MessageId(index)).unwrap_or_else(|| panic!("{id}: {arrow:?}"));
            assert!(messages_of(&playback, arrow.sent_by).1.contains(&sent), "{id}: {sent:?}");
            if arrow.end != MessageOutcome::InFlight {
                assert_eq!(messages_of(&playback, arrow.end_event).0, Some(sent), "{id}");
            }
        }
        assert_eq!((playback.trace_digest(), playback.state_digest()), digests, "{id}");
    }
}

#[test]
fn a_python_state_keeps_its_classes_key_types_and_cycles() {
    let playback = play(run_of_program(ALIASES, 5, &[]));
    let state = state_text(&playback, "", 1);
    assert!(state.starts_with("Node(count=0, log=[Entry(term=0, tags=[]), "), "{state}");
    let end = r#"index={1: [], "1": None, [1, 2]: Point(x=3, y=4.5)}, seen={1, 2, 3}, recent=[], phase=Phase.IDLE, "#;
    let helpers = r#"helpers=[<cycle>, <method>, 1180591620717411303424, b"ab"])"#;
    assert!(state.ends_with(&format!("{end}{helpers}")), "{state}");
    assert_eq!(state_text(&playback, "log 11 term", 1), "11");
    assert_eq!(values_after(&playback, EventId(0))[0].state, None);
}

#[test]
fn a_state_that_unfolds_without_end_is_cut_short() {
    let program = "
from potholes import *
class Node:
    def start(self, disk):
        self.wide, self.deep, key = [], [], (1,)
        for _ in range(60):
            self.wide, self.deep = [self.wide, self.wide], [self.deep]
        for _ in range(12):
            key = (key, key)
        self.keyed = {key: 1}
        self.last = 7
        self.long_keys = {('x' * 100_000,) * 90: 1}
    def request(self, r):
        pass
";
    let playback = play(run_of_program(program, 1, &[]));
    let state =
        value_after(&playback, &Location { root: Root::State(N1), path: Vec::new() }, EventId(1)).unwrap();
    assert_eq!(state.get(&path("last")), Some(&Tree::Int(7)));
    assert!(state.get(&path("long_keys")).unwrap().to_string().len() < 5_000_000);
    for field in ["deep", "keyed"] {
        let text = state.get(&path(field)).unwrap().to_string();
        assert!(text.contains('…') && text.len() < 1_000, "{text}");
    }
}

#[test]
fn a_rhai_node_shows_its_state_unsynced_writes_and_whole_output() {
    let program = r#"
        fn start(disk) {
            this.votes = #{ n1: [true, ()] };
            this.long = [];
            for i in 0..100 { this.long.push(i); }
            write("term", 3);
            log(this.long);
        }
        fn request(r) {}"#;
    let playback = play(run_of_program(program, 1, &[]));
    assert_eq!(state_text(&playback, "votes", 1), r#"{"n1": [True, None]}"#);
    let values = &values_after(&playback, EventId(1))[0];
    assert_eq!([&values.disk, &values.durable].map(Tree::to_string), [r#"{"term": 3}"#, "{}"]);
    assert_eq!(output_of(&playback, EventId(0))[0].text, state_text(&playback, "long", 1));
}

#[test]
fn long_output_and_lost_messages_are_whole() {
    let playback = play(run_of_program(ALIASES, 200, &["50ms partition n1 | n2 n3"]));
    let trace = playback.trace();
    let logged = trace.facts.iter().find(|fact| fact.name == "logs").unwrap();
    let output = output_of(&playback, logged.event);
    assert_eq!(Vec::from_iter(output.iter().map(|it| &it.text)), [&format!("{}\nend", "x".repeat(400))]);
    assert!(ALIASES.lines().nth(output[0].line as usize - 1).unwrap().contains("print("));
    let lost =
        trace.events.iter().find_map(|it| if let EventKind::Lost(id) = it.kind { Some(id) } else { None });
    let body = message(&playback, lost.unwrap()).unwrap().body;
    assert_eq!(body.get(&path(r#"["type"]"#)), Some(&Tree::Text("poke".into())));
}

#[test]
fn an_event_that_a_command_triggers_has_its_own_messages() {
    let playback = play(run_of("raft", 60, &["load=off"], &["50ms fire n1 election"]));
    let fired = EventId(playback.trace().timeline.marks[0].event.0 + 1);
    let (received, sent) = messages_of(&playback, fired);
    assert_eq!(received, None);
    assert_eq!(messages_of(&playback, EventId(fired.0 - 1)), (None, Vec::new()));
    let expected = playback.trace().timeline.arrows.iter().filter(|arrow| arrow.sent_by == fired).count();
    assert_eq!(sent.len(), expected);
    assert!(state_text(&playback, "role", fired.0 + 1) != state_text(&playback, "role", fired.0 - 1));
}

#[test]
fn a_replay_from_an_older_checkpoint_includes_a_new_command() {
    let mut playback = play(run_of("raft", 1_000, &[], &[]));
    playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(500)));
    playback.issue_command(sim::command::parse_timed_command("0s crash n1").unwrap().command).unwrap();
    playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(900)));
    let crash = playback.trace().timeline.marks[0].event;
    assert!(values_after(&playback, crash)[0].state.is_some());
    assert!(values_after(&playback, EventId(crash.0 + 1))[0].state.is_none());
}

#[test]
fn slow_handlers_bring_checkpoints_closer_together() {
    let slow = ALIASES.replace("self.change(m[", "[n for n in range(4000)]; self.change(m[");
    let [plain, slow] = [ALIASES, &slow].map(|program| {
        let mut playback = Playback::new(run_of_program(program, 500, &[]));
        playback.advance_to(playback.run().end);
        playback.memory_usage().frames
    });
    assert!(plain == 1 && slow > 1, "{plain} and {slow}");
}
