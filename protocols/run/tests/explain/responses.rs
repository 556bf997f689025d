//! A report's last responses give each result, and the reason for each failure or refusal.

use crate::verdict::incomplete_commands::scripted;
use run::debug::{Location, Root, value_after};
use run::{Playback, Run, execute_run};
use sim::{ActorId, ProgramSource, RunPosition};

/// Answers a transaction from its own memory, and any other request with the body in `BODY`.
const PROGRAM: &str = r#"
class Node:
    def start(self, disk):
        self.cells = {}

    def request(self, r):
        if r["type"] != "txn":
            return reply(r, BODY)
        done = []
        for op, key, value in r["txn"]:
            if op == "w":
                self.cells[key] = value
            done.append([op, key, self.cells.get(key)])
        reply(r, {"txn": done})
"#;

fn program_run(workload: &str, body: &str, script: &str, millis: u64) -> Run {
    let mut run = scripted(&format!("yours nodes=1 workload={workload}"), script, millis);
    run.parameters.set_code(Some(ProgramSource::new(&PROGRAM.replace("BODY", body))));
    run
}

fn last_response_to_c1(run: &Run) -> String {
    let told = execute_run(run).at_end.last_responses;
    told.into_iter().find(|it| it.client == "c1").map(|it| it.answer).unwrap_or_default()
}

#[test]
fn the_labs_report_what_a_client_was_last_told() {
    let mut wrong = Vec::new();
    for row in include_str!("responses.txt").lines().skip(1) {
        let [setup, script, expected] = Vec::from_iter(row.split(" | "))[..] else { panic!("{row}") };
        let actual = last_response_to_c1(&scripted(setup, script, 9_000));
        if !actual.contains(expected) {
            wrong.push(format!("{row}: {actual}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_programs_responses_are_reported_as_it_gave_them() {
    let error = |code| format!(r#"{{"type": "error", "code": {code}, "text": "why"}}"#);
    for (workload, body, script, expected) in [
        ("txn-rw-register", "{}", "1s txn c1 w 1 77; 2s txn c1 w 2 5 r 1", "ok, read 1 = 77"),
        ("txn-rw-register", "{}", "1s txn c1 w 1 77", "ok"),
        ("kafka", r#"{"msgs": {}}"#, "1s poll c1 0 0", "no messages"),
        ("kafka", r#"{"offset": 3}"#, "1s send c1 0 7", "offset 3"),
        ("unique-ids", r#"{"id": 1.5}"#, "1s generate c1", "1.5"),
        ("lin-kv", &error(22), "1s cas c1 1 2 3", "failed (why)"),
        ("lin-kv", &error(13), "1s write c1 1 2", "unknown outcome (why)"),
    ] {
        let answer = last_response_to_c1(&program_run(workload, body, script, 3_000));
        assert!(answer.ends_with(&format!(": {expected}")), "{script}: {answer}");
    }
}

#[test]
fn the_debugger_shows_a_clients_requests_as_people_write_them() {
    let client_at = |millis| {
        let run = program_run("lin-kv", r#"{"value": 7}"#, "1s write c1 1 7; 1s read c1 1", millis);
        let end = RunPosition::end_of(run.end);
        let mut playback = Playback::new(run);
        playback.jump_to(end);
        value_after(
            &playback,
            &Location { root: Root::State(ActorId::client(1)), path: Vec::new() },
            playback.view().events,
        )
        .unwrap()
        .to_string()
    };
    let waiting = client_at(1_000);
    assert!(waiting.starts_with("Client(request=write 1 7, to=n1, body={"), "{waiting}");
    assert!(waiting.ends_with("response=waiting, queued=[read 1])"), "{waiting}");
    let answered = client_at(2_000);
    assert!(answered.contains("request=read 1,") && answered.contains(r#""value": 7"#), "{answered}");
}
