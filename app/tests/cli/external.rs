//! `--bin`: real programs in virtual time. The tests that start a program need ptrace and Go, so they run only at full depth.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value as Json;

use crate::support::{Folder, Said, say_if};

fn say(words: &[&str]) -> Said {
    say_if(words, false)
}

fn say_json(words: &[&str]) -> Json {
    let said = say(&[words, &["--json"]].concat());
    serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{words:?}: {}{}", said.out, said.err))
}

fn sample(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/programs").join(path)
}

fn build(command: &mut Command) {
    let output =
        command.env("CGO_ENABLED", "0").output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
}

/// Builds the `lossy` or the `reliable` Go broadcast.
fn go_broadcast(variant: &str, folder: &Folder) -> String {
    let (program, package) = (folder.file(variant), format!("./cmd/{variant}"));
    build(
        Command::new("go")
            .args(["build", "-buildvcs=false", "-o", &program, &package])
            .current_dir(sample("go-broadcast")),
    );
    program
}

/// A run file that names an external program and has no recording.
fn schedule_file(folder: &Folder) -> String {
    let (file, header) = (folder.file("schedule.potholes"), sim::lab::code::EXTERNAL_PROGRAM_HEADER);
    let program = format!("touch {}", folder.file("started"));
    std::fs::write(&file, format!("potholes 1\nlab yours\n| {header}\n| // Program: {program}\nshown 0s\n"))
        .unwrap();
    file
}

#[test]
fn an_opened_file_never_starts_its_program() {
    let folder = Folder::new();
    let said = say(&["replay", &schedule_file(&folder)]);
    assert_eq!(said.code, 3, "{}", said.out);
    assert!(said.out.contains("program is needed to continue"), "{}", said.out);
    assert!(!Path::new(&folder.file("started")).exists());
}

#[test]
fn a_sweep_says_when_no_request_succeeded() {
    let sweep = [
        "sweep",
        "raft",
        "--seeds",
        "0..1",
        "--for",
        "5s",
        "--at",
        "100ms crash n1",
        "--at",
        "100ms crash n2",
        "--at",
    ];
    for (command, is_vacuous) in [("100ms crash n3", true), ("1s restart n1", false)] {
        let said = say(&[&sweep[..], &[command]].concat());
        assert_eq!(said.out.contains("no request succeeded"), is_vacuous, "{}{}", said.out, said.err);
        assert_eq!(said.code, if is_vacuous { 3 } else { 0 });
    }
}

#[test]
fn misused_options_are_explained() {
    let folder = Folder::new();
    let file = schedule_file(&folder);
    for (words, advice) in [
        (&["run", "raft", "--bin", "x"][..], "applies only to the lab “yours”"),
        (&["run", "--bin", "x"], "needs the program's workload"),
        (&["--bin", "x"], "needs a run to open"),
        (&["grade", "--bin", "x"], "needs --assignment"),
        (&["grade", &file], "can be forged"),
        (&["break", &file], "needs the program"),
        (&["sweep", &file, "--seeds", "0..2"], "needs the program"),
        (&["debug", "raft", "--node", "n1"], "no external program"),
        (&["debug", &file, "--node", "n1"], "program is needed"),
        (&["node", "--bin", "x", "--virtual-time", "--node-count", "26"], "up to 25 nodes"),
    ] {
        let said = say(words);
        assert!(
            said.code == 2 && (said.out.contains(advice) || said.err.contains(advice)),
            "{words:?}: {}{}",
            said.out,
            said.err
        );
    }
}

#[testkit::needs(deep, ptrace, "go", "python3", "node")]
#[test]
fn real_programs_repeat_and_replay_without_the_program() {
    let folder = Folder::new();
    let (go, file) = (go_broadcast("reliable", &folder), folder.file("run.potholes"));
    let script = |path| sample(path).to_str().unwrap().to_owned();
    let (python, node) = (script("python-broadcast/with_threads.py"), script("node-broadcast/broadcast.js"));
    for program in [&[go.as_str()][..], &["python3", "--arg", &python], &["node", "--arg", &node]] {
        let words = [
            &["run", "-w", "broadcast", "--for", "6s", "--chaos", "high", "--save", &file, "--bin"],
            program,
        ]
        .concat();
        let digest = say_json(&words)["trace_hash"].clone();
        assert!(digest.is_string());
        assert_eq!(say_json(&words)["trace_hash"], digest, "{program:?}");
        assert_eq!(say_json(&["replay", &file])["trace_hash"], digest, "{program:?}");
    }
}

/// A broadcast that passes each new value to only the first two other nodes, and reports no state.
const TWO_PEERS: &str = r#"import json, sys

seen = set()
for line in sys.stdin:
    m = json.loads(line)
    body, me = m["body"], m["dest"]
    if body["type"] == "init":
        peers = [n for n in sorted(body["node_ids"]) if n != me][:2]
    if "message" in body and body["message"] not in seen:
        seen.add(body["message"])
        for peer in peers:
            print(json.dumps({"src": me, "dest": peer, "body": {"type": "rumour", "message": body["message"]}}), flush=True)
    if "msg_id" in body:
        answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "read":
            answer["messages"] = sorted(seen)
        print(json.dumps({"src": me, "dest": m["src"], "body": answer}), flush=True)
"#;

#[testkit::needs(deep, ptrace, "python3")]
#[test]
fn a_story_follows_a_lost_value_through_the_messages_of_a_real_program() {
    let folder = Folder::new();
    let file = folder.file("two_peers.py");
    std::fs::write(&file, TWO_PEERS).unwrap();
    let words =
        ["run", "-w", "broadcast", "--set", "nodes=4", "--for", "4s", "--bin", "python3", "--arg", &file];
    let steps = say_json(&words)["story"]["steps"].to_string();
    assert!(steps.contains("it sends `rumour{message: ") && steps.contains("; no message to n"), "{steps}");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn the_guide_leads_from_a_flaky_test_to_a_fix() {
    let folder = Folder::new();
    let (lossy, fixed, file) =
        (go_broadcast("lossy", &folder), go_broadcast("reliable", &folder), folder.file("lost.potholes"));
    let page =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/programs.md")).unwrap();
    let commands = page.lines().filter_map(|line| line.strip_prefix("potholes "));
    let results: Vec<Said> = commands
        .map(|command| {
            let words = command.split('#').next().unwrap().split_whitespace().map(|word| match word {
                "./broadcast" => &lossy,
                "./fixed" => &fixed,
                "lost.potholes" => &file,
                word => word,
            });
            say(&words.collect::<Vec<_>>())
        })
        .collect();
    assert_eq!(results.iter().map(|said| said.code).collect::<Vec<_>>(), [1, 1, 2, 0, 0]);
    assert!(results[1].out.contains("Lost value"), "{}", results[1].out);
    assert!(results[2].err.contains("there is no display"), "{}", results[2].err);
    let found = say_json(&["replay", &file]);
    assert_eq!(found["trace_hash"], say_json(&["run", &file, "--bin", &lossy])["trace_hash"]);
    assert!(
        std::fs::read_to_string(&file).unwrap().lines().filter(|line| line.starts_with("at ")).count() <= 10
    );
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn a_course_command_and_an_assignment_tell_the_broadcasts_apart() {
    let folder = Folder::new();
    let assignment = folder.file("homework.md");
    let header = "title: Broadcast\nlab: yours 3 workload=broadcast fault_model=no-crashes-or-duplicates\nfor: 15s\nchange: program";
    let starter = "```program\nfn request(r) { }\n```";
    std::fs::write(
        &assignment,
        format!("---\n{header}\nsurvives: 8\n---\n{starter}\nBroadcast every value.\n"),
    )
    .unwrap();
    for (variant, code) in [("lossy", 1), ("reliable", 0)] {
        let program = go_broadcast(variant, &folder);
        let course = "node -w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition --virtual-time --no-store --bin";
        for words in [
            course.split(' ').collect(),
            vec!["grade", "--time-limit", "600", "--assignment", &assignment, "--bin"],
        ] {
            let said = say(&[&words[..], &[&program]].concat());
            assert_eq!(said.code, code, "{words:?} {variant}: {}{}", said.out, said.err);
        }
    }
}
