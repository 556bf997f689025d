//! The `state`, `violation`, `check` and `draw` lines of external programs, printed by a fake process that follows a script.

use super::doubts::reasons;
use super::drawing::{picture, rows};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use run::Run;
use run::report::{RunExecution, execute_run};
use run::search::failure_search::{FailureSearch, SearchBudget, SearchGoal, Shrinker, run_until_violation};
use run::story::Story;
use serde_json::{Value as Json, json};
use sim::command::chaos::ChaosLevel;
use sim::lab::compare::FieldComparison;
use sim::{ActorId, ProgramSource, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};
use yours::LAB;
use yours::external::{self, Launcher, Process, ProcessInput, ProcessOutput, ProgramDescription};

/// A node, the millisecond at which it prints, and the line. `exit` ends the process, `!TEXT` ends it with TEXT as the cause,
/// and `send BODY` sends a message to n2.
type Line<'a> = (u16, u64, &'a str);
/// The time of a line that is printed after each restart.
const ON_RESTART: u64 = u64::MAX;
const RUN_START_UNIX_MS: u64 = 1_735_689_600_000;

#[derive(Clone)]
struct Script {
    lines: Vec<(u16, u64, String)>,
    id: Json,
}

impl Launcher for Script {
    fn launch(&self, _: u64) -> Result<Box<dyn Process>, String> {
        Ok(Box::new(self.clone()))
    }
}

impl Process for Script {
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
        let (now, mut output) = (input.wall_ns / 1_000_000 - RUN_START_UNIX_MS, ProcessOutput::default());
        let message: Json = serde_json::from_str(input.stdin_line.as_deref().unwrap_or("{}")).unwrap();
        let body = &message["body"];
        if body["type"] == "init" {
            self.id = body["node_id"].clone();
            self.lines.retain(|(node, at, _)| {
                self.id == format!("n{node}") && *at >= now && (now > 0 || *at != ON_RESTART)
            });
        }
        if let Some(kind @ ("init" | "echo")) = body["type"].as_str() {
            let body =
                json!({"type": format!("{kind}_ok"), "in_reply_to": body["msg_id"], "echo": body["echo"]});
            output
                .stdout_lines
                .push(json!({"src": self.id, "dest": message["src"], "body": body}).to_string());
        }
        for (.., line) in self.lines.extract_if(.., |(_, at, _)| *at <= now || *at == ON_RESTART) {
            match line.strip_prefix("send ") {
                Some(body) => {
                    output.stdout_lines.push(format!(r#"{{"src":{},"dest":"n2","body":{body}}}"#, self.id))
                }
                None if line == "exit" => output.failure = Some("The program exited".to_owned()),
                None if line.starts_with('!') => {
                    output.failure = Some(format!("The program exited after writing “{}”", &line[1..]));
                }
                None => output.stderr.push(line),
            }
        }
        output.alarm_after_ns = self.lines.iter().map(|(_, at, _)| (at - now) * 1_000_000).min();
        output
    }
}

fn scripted(lines: &[Line<'_>], commands: &[&str]) -> Run {
    let lines = lines.iter().map(|(node, at, line)| (*node, *at, (*line).to_owned())).collect();
    let script = Box::new(Script { lines, id: Json::Null });
    let setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(2_000), &["workload=echo"], commands);
    let mut run = Run::new(&LAB);
    (run.end, run.commands, run.parameters) = (setup.end, setup.commands.to_vec(), setup.parameters);
    run.parameters.set_code(Some(external::register_program(
        &ProgramDescription::default(),
        Vec::new(),
        script,
    )));
    run
}

fn play(run: &Run) -> FinishedRun {
    run_to_end(&LAB, run.simulator_setup())
}

fn execute(run: &Run) -> RunExecution {
    let mut execution = RunExecution::new(run);
    while !execution.poll_run_ended(u64::MAX) {}
    execution
}

fn state(played: &FinishedRun) -> Json {
    serde_json::from_str(&played.simulation.program_state(ActorId::node(1)).unwrap()).unwrap()
}

/// A Raft node's state, with the terms of its entries after the snapshot.
fn raft(role: &str, term: u64, snapshot: (u64, u64), terms: &[u64], commit: u64) -> String {
    let log: Vec<Json> = terms.iter().map(|term| json!({"term": term, "command": "x"})).collect();
    let state = json!({
        "role": role, "term": term, "log": log, "commitIndex": commit, "snapshot_index": snapshot.0, "snapshot_term": snapshot.1,
    });
    format!("state {state}")
}

#[test]
fn state_lines_are_patches_and_a_restart_forgets_them() {
    let lines = [
        (1, 0, r#"state {"a": 1, "b": 0.5, "log": [1, 2, 3]}"#),
        (1, 100, "2025/01/01 00:00:00 state {\"a\": null, \"log[2:]\": [7, 8]}\r"),
    ];
    assert_eq!(state(&play(&scripted(&lines, &[]))), json!({"a": null, "b": 0.5, "log": [1, 2, 7, 8]}));
    assert_eq!(state(&play(&scripted(&lines, &["1s crash n1", "1.5s restart n1"]))), json!({}));
}

#[test]
fn the_debugger_shows_reported_state_its_history_and_whole_lines() {
    use run::debug::{Key, Location, Query, Root, history, output_of};
    let long = "x".repeat(3_000);
    let lines = [(1, 0, r#"state {"log": [1]}"#), (1, 100, r#"state {"log[1:]": [7]}"#), (1, 100, &long)];
    let mut playback = run::Playback::new(scripted(&lines, &[]));
    playback.advance_to(Time::millis(200));
    let log = Location { root: Root::State(ActorId::node(1)), path: vec![Key::Field("log".into())] };
    let changes = history(log).finish(&playback).changes.clone();
    assert_eq!(
        Vec::from_iter(changes.iter().flat_map(|it| &it.value).map(ToString::to_string)),
        ["[1]", "[1, 7]"]
    );
    assert_eq!(output_of(&playback, changes[1].position.event)[0].text, long);
}

#[test]
fn an_invalid_state_line_changes_nothing_and_the_inspector_says_why() {
    let many: serde_json::Map<String, Json> = (0..300).map(|key| (format!("k{key}"), json!(0))).collect();
    for (json, reason) in [
        ("{'a': 2}".to_owned(), "not JSON"),
        (r#"{"a": 2, "log[5:]": []}"#.to_owned(), "after the end of a list of 0 items"),
        (r#"{"log[0:]": 3}"#.to_owned(), "needs a list"),
        (format!(r#"{{"a": {}"#, "[".repeat(5_000)), "not JSON"),
        (json!({"a": "é".repeat(40_000)}).to_string(), "longer than 64 KiB"),
        (Json::Object(many).to_string(), "more than 200 fields"),
    ] {
        let played = play(&scripted(&[(1, 0, r#"state {"a": 1}"#), (1, 100, &format!("state {json}"))], &[]));
        assert_eq!((state(&played), played.trace.violations.len()), (json!({"a": 1}), 0));
        assert!(played.simulation.view().actors[0].subline.contains(reason), "{reason}");
    }
}

#[test]
fn a_reported_raft_has_roles_logs_and_comparisons() {
    let (old, new) = (raft("Leader", 1, (0, 0), &[1, 1], 1), raft("leader", 2, (1, 1), &[2], 2));
    let lines = [(1, 100, &*old), (2, 200, &*new)];
    let played = play(&scripted(&lines, &[]));
    let view = played.simulation.view();
    assert_eq!(
        (view.actors[0].stale, view.actors[1].stale, view.state_panels[0].rows()[1].first),
        (true, false, 2)
    );
    assert_eq!(
        rows(&picture(&played).panels[0]),
        ["stale leader n1 term 1 | x term 1 | (x term 1)", "leader n2 term 2 | snapshot | x term 2"]
    );
    let relations = played.simulation.compare_nodes(ActorId::node(1), ActorId::node(2)).unwrap();
    assert!(relations.contains(&(sim::trace::digest::hash_of("term"), FieldComparison::FirstValueBehind)));
    assert_eq!(rows(&picture(&play(&scripted(&lines, &["1s crash @leader"]))).panels[0])[1], "n2 down");
}

#[test]
fn a_draw_line_chooses_the_picture() {
    let played = play(&scripted(&[(1, 0, r#"draw [{"table": ["a"]}]"#), (1, 0, r#"state {"a": 7}"#)], &[]));
    assert_eq!(rows(&picture(&played).panels[0]), ["n1 | 7"]);
}

#[test]
fn a_violation_is_the_only_alarm_even_if_the_program_exits() {
    let alarms = |line| {
        let mut run = scripted(&[(1, 500, line), (1, 500, "exit")], &[]);
        run.end = Time::millis(20_000);
        let found = run::search::sweep::execute_run_for_sweep(&run);
        (execute(&run), found.violations.len() + found.undecided.len())
    };
    let (execution, count) = alarms("violation One vote: n1 voted twice: for n2 and n3");
    assert_eq!((&*execution.harm().unwrap().name, count), ("“One vote” violated", 1));
    assert_eq!(json!(execution.report_document())["titles"]["guarantees"]["own-invariants"], "One vote");
    let (execution, count) = alarms("0 violation reports: good");
    assert!(count > 1 && execution.harm().unwrap().name == "Program error");
}

#[test]
fn a_panic_is_located_in_the_programs_own_code() {
    let go = "panic: boom\ngoroutine 7 [running]:\nlog.Panicf({0x1, 0x2})\n /go/src/log/log.go:439 +0x65\n\
              6.5840/raft1.(*Raft).apply(...)\n C:/my labs/raft.go:12 +0x1d\nmain.main()\n /a/main.go:3\n!panic: boom";
    let rust =
        "thread 'main' panicked at src/log.rs:8:5:\nboom\n!thread 'main' panicked at src/log.rs:8:5: boom";
    let python = "Traceback (most recent call last):\n  File \"/a/node.py\", line 9, in <module>\n    f()\n  \
                  File \"/a/node.py\", line 4, in f\n  File \"/usr/lib/python3.11/os.py\", line 679, in get\nKeyError: 'x'";
    for (stderr, start) in [
        (go, "n1 stopped at line 12 of raft.go: "),
        (rust, "n1 stopped at line 8 of log.rs: "),
        (&format!("{python}\n!KeyError: 'x'"), "n1 stopped at line 4 of node.py: "),
        (&format!("{python}\ngiving up\n!giving up"), "n1 stopped: "),
    ] {
        let run = scripted(&Vec::from_iter(stderr.lines().map(|line| (1, 500, line))), &[]);
        let sentence = execute(&run).harm().unwrap().sentence.clone();
        assert!(sentence.starts_with(start), "{sentence}");
    }
}

#[test]
fn a_story_does_not_blame_a_panic_on_an_unsynced_write() {
    let run = scripted(&[(1, ON_RESTART, "exit")], &["100ms disk n1 wipe", "500ms restart n1"]);
    let story = Story::tell(&run, execute(&run).harm().unwrap());
    let text: String = story.steps.iter().map(|step| &*step.text).collect();
    assert!(text.contains("the program exited") && !text.contains("because of its disk"), "{text}");
}

#[test]
fn the_state_that_broke_a_rule_outlives_the_program() {
    let lines = [(1, 500, r#"state {"votes": 2}"#), (1, 500, "violation One vote: two"), (1, 500, "exit")];
    assert_eq!(state(&play(&scripted(&lines, &[]))), json!({"votes": 2}));
}

#[test]
fn shrinking_keeps_the_name() {
    let lines = [(2, ON_RESTART, "violation Rare: after a restart"), (1, 1_000, "violation Common: always")];
    let run = scripted(&lines, &["100ms pause n3 for 50ms", "500ms crash n2", "999ms restart n2"]);
    let mut shrinker = Shrinker::new(&run, run_until_violation(&run, SearchGoal::AnyViolation).0.unwrap());
    while !shrinker.advance_by_attempts(100) {}
    assert!(shrinker.violation().sentence.starts_with("“Rare”"));
    assert!((1..=2).contains(&shrinker.smallest_run().commands.len()));
}

/// A run in which n1, the leader of term 2, has committed entries of terms 1 and 2, and then n2 reports `second`.
fn two_rafts(second: &str) -> Run {
    let (empty, first) = (raft("follower", 0, (0, 0), &[], 0), raft("leader", 2, (0, 0), &[1, 2], 2));
    let check = "check raft";
    scripted(
        &[(1, 0, check), (2, 0, check), (1, 0, &empty), (2, 0, &empty), (1, 100, &first), (2, 200, second)],
        &[],
    )
}

#[test]
fn rafts_properties_are_checked_across_nodes() {
    for (second, violated) in [
        (raft("leader", 2, (0, 0), &[1, 2], 0), Some("Election Safety")),
        (raft("leader", 3, (0, 0), &[1], 0), Some("Leader Completeness")),
        (raft("follower", 2, (0, 0), &[2, 2], 0), Some("Log Matching")),
        (raft("follower", 2, (0, 0), &[1], 0).replace("\"x\"", "\"y\""), Some("Log Matching")),
        (raft("follower", 2, (0, 0), &[1, 1], 2), Some("State Machine Safety")),
        (raft("follower", 2, (2, 1), &[], 2), Some("State Machine Safety")),
        (raft("leader", 1, (0, 0), &[1, 1], 1), None),
        (raft("leader", 3, (2, 2), &[3], 3), None),
        (r#"state {"role": "leader", "term": 3, "log": null}"#.to_owned(), None),
    ] {
        let name = execute(&two_rafts(&second)).harm().map(|harm| harm.name);
        assert_eq!(name, violated.map(|name| format!("“{name}” violated")), "{second}");
    }
}

#[test]
fn rafts_properties_are_undecided_if_a_state_cannot_be_checked() {
    let check = "check raft";
    let leader = raft("leader", 1, (0, 0), &[1], 1);
    let alone = |state: &str| scripted(&[(1, 0, check), (1, 100, state)], &[]);

    assert_eq!(execute_run(&alone(&leader)).exit_code(), 0);
    for (run, reason) in [
        (two_rafts(&leader.replace('x', &"x".repeat(70_000))), "longer than 64 KiB"),
        (two_rafts("check skipped: The log has no checksum."), "The log has no checksum."),
        (two_rafts("state {'role': 'leader'}"), "not JSON"),
        (scripted(&[(1, 0, check), (1, 100, &leader), (2, 100, &leader)], &[]), "had to skip n2"),
        (alone(&leader.replace("\"role\"", "\"mode\"")), "“role”"),
        (alone(&leader.replace("leader", "boss")), "“role”"),
        (alone(r#"state {"role": "leader", "term": "1", "log": []}"#), "integer “term”"),
        (alone(&leader.replace("\"log\"", "\"entries\"")), "has a “log”"),
        (alone(r#"state {"role": "leader", "term": 1, "log": [[1, "x"]]}"#), "list of objects"),
        (alone(&leader.replace("commitIndex", "committed")), "“commit_index”"),
    ] {
        let report = execute_run(&run);
        assert_eq!(report.exit_code(), 3, "{reason}");
        assert!(reasons(&report).contains(reason), "{}", reasons(&report));

        let mut search = FailureSearch::for_challenge(&run, SearchBudget::Events(1));
        while !search.poll_verdict(u64::MAX) {}
        assert!(!search.has_passed() && search.doubt().unwrap().contains(reason), "{reason}");
    }
}

#[test]
fn a_leader_may_reuse_an_index_only_if_no_other_log_had_it() {
    let (first, check) = (raft("leader", 1, (0, 0), &[1], 0), "check raft");
    let second = first.replace("\"x\"", "\"y\"");
    for copied in [&[][..], &[1]] {
        let follower = raft("follower", 1, (0, 0), copied, 0);
        let lines = [(1, 0, check), (2, 0, check), (1, 100, &first), (2, 200, &follower), (1, 300, &second)];
        assert_eq!(execute(&scripted(&lines, &[])).harm().is_none(), copied.is_empty());
    }
}

#[test]
fn a_story_tells_the_changes_of_state() {
    let run = two_rafts(&raft("leader", 3, (0, 0), &[1], 0));
    let story = Story::tell(&run, execute(&run).harm().unwrap());
    let text: String = story.steps.iter().map(|step| &*step.text).collect();
    for phrase in [
        "`commitIndex` goes from `0` to `2`",
        "`log` gains `[{command: x, term: 1}, {command: x, term: 2}]`",
        "`role` goes from `follower` to `leader`",
    ] {
        assert!(text.contains(phrase), "{phrase}: {text}");
    }
}

#[test]
fn a_label_names_the_fields_that_matter() {
    for (body, label) in [
        (r#"{"type": "gossip", "value": 7}"#, "gossip 7"),
        (
            r#"{"type": "Raft.Vote", "gob": "AAAAAAAAAAAAAAAAAAAAAAAA", "args": {"At": 4, "Term": 3}}"#,
            "Vote Term=3 At=4",
        ),
        (
            r#"{"type": "a", "label": "append term 3, 2 entries, commit index 14"}"#,
            "append term 3, 2 entries",
        ),
    ] {
        let view = play(&scripted(&[(1, 1_998, &format!("send {body}"))], &[])).simulation.view();
        assert_eq!(
            view.in_flight.iter().find(|it| it.from.is_node() && it.to.is_node()).unwrap().label,
            label
        );
    }
}

#[test]
fn a_recording_stores_only_changes_and_an_older_one_has_only_log_lines() {
    let states: Vec<String> = (1..=50).map(|length| raft("leader", 1, (0, 0), &vec![1; length], 0)).collect();
    let lines: Vec<Line<'_>> = (1..).zip(&states).map(|(at, line)| (1, at * 10, &**line)).collect();
    let mut run = scripted(&lines, &[]);
    let record = |run: &Run| {
        let incarnations = external::replay_incarnations(&run.simulator_setup()).unwrap();
        external::with_recording(run.parameters.code().unwrap(), &incarnations).unwrap()
    };
    let (live, recorded) = (play(&run), record(&run));
    run.parameters.set_code(Some(recorded.clone()));
    let replayed = play(&run);
    assert_eq!((replayed.simulation.digest(), state(&replayed)), (live.simulation.digest(), state(&live)));
    let deflated = URL_SAFE_NO_PAD.decode(recorded.recorded_output().unwrap()).unwrap();
    let text = String::from_utf8(miniz_oxide::inflate::decompress_to_vec(&deflated).unwrap()).unwrap();
    assert_eq!(text.matches("command").count(), 50);

    let older = URL_SAFE_NO_PAD
        .encode(miniz_oxide::deflate::compress_to_vec(text.replace("\nR", "\nE").as_bytes(), 1));
    run.parameters.set_code(Some(ProgramSource::for_external_program(
        recorded.text(),
        Vec::new(),
        Some(&older),
    )));
    let older = play(&run);
    assert_eq!(
        (state(&older), older.trace.facts.iter().filter(|fact| fact.name == "logs").count()),
        (json!({}), 50)
    );
    let saved_again = record(&run);
    run.parameters.set_code(Some(saved_again));
    assert_eq!(play(&run).simulation.digest(), older.simulation.digest());
}
