//! `potholes replay --watch` and `--state-at`, and the hints of a practice problem.

use super::*;
use serde_json::json;

/// n1 issues an ID twice, and is down from 1.5 s to 1.6 s.
const PROBLEM: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/practice/bug-duplicate-id.md");
const PROGRAM: &str = "class Node:
    def start(self, disk):
        self.seen = {1: 'one', '1': None}
        self.count = 0
        set_timer('tick', 100)
    def timer(self, name):
        self.count += 1
        write('count', self.count)
    def request(self, r):
        pass
";

/// Saves a run in which every node counts to one, and n2 then crashes.
fn saved_run(folder: &Folder) -> String {
    let (code, run) = (folder.file("node.py"), folder.file("count.potholes"));
    std::fs::write(&code, PROGRAM).unwrap();
    let options = ["--set", "load=off", "--for", "300ms", "--at", "200ms crash n2", "--save", &run];
    assert_eq!(say(&[&["run", "yours", "--code", &code][..], &options].concat()).code, EXIT_OK);
    run
}

#[test]
fn a_watch_lists_the_changes_on_the_chosen_node() {
    let folder = Folder::new();
    let run = saved_run(&folder);
    let said = say(&["replay", &run, "--watch", "self.count * 10", "--watch", "me()", "--node", "n2"]);
    let lines = Vec::from_iter(said.out.lines().map(|it| Vec::from_iter(it.split_whitespace()).join(" ")));
    let expected = [
        "self.count * 10: 3 changes",
        "0.000 s n2 0 n2 starts",
        "0.100 s n2 10 one of n2's timers fires",
        "0.200 s n2 (gone) n2 goes down",
        "",
        "me(): 2 changes",
    ];
    assert_eq!((said.code, &lines[..6]), (EXIT_OK, &expected.map(String::from)[..]), "{}", said.err);
}

#[test]
fn json_adds_the_answers_to_the_usual_report() {
    let folder = Folder::new();
    let run = saved_run(&folder);
    let (_, mut report) = json(&["replay", &run, "--json", "--watch", "self.count", "--state-at", "250ms"]);
    let [watches, state] =
        ["watches", "state"].map(|key| report.as_object_mut().unwrap().remove(key).unwrap());
    assert_eq!(report, json(&["replay", &run, "--json"]).1);
    let changes = watches[0]["changes"].as_array().unwrap();
    let on_n2 =
        changes.iter().filter(|it| it["node"] == "n2").map(|it| json!([it["at_ns"], it.get("value")]));
    assert_eq!(Value::from_iter(on_n2), json!([[0, 0], [100_020_000, 1], [200_000_000, null]]));
    let n1 = json!({
        "node": "n1",
        "state": { "@type": "Node", "seen": { "1": "one", "\"1\"": null }, "count": 1 },
        "disk": { "count": 1 },
        "durable": {},
    });
    assert_eq!((&state["nodes"][0], &state["nodes"][1]["state"]), (&n1, &Value::Null));
}

#[test]
fn a_mistake_in_a_question_is_explained() {
    let folder = Folder::new();
    let run = saved_run(&folder);
    for (options, advice) in [
        ("--watch self.cuont", "Did you mean self.count?"),
        ("--watch self.seen.clear()", "only reads"),
        ("--watch self.count --node n9", "no node or client “n9”"),
        ("--state-at soon", "not a valid"),
        ("--state-at 2s", "this run ends at"),
        ("--node n1", "--watch"),
    ] {
        let said = say(&Vec::from_iter(["replay", &run].into_iter().chain(options.split(' '))));
        assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains(advice), "{options}: {}", said.err);
    }
}

#[test]
fn every_lab_shows_its_state_and_watches_a_path() {
    for lab in support::sample_labs(catalog::labs(), &["raft", "dynamo", "bully"]) {
        let mut run = run::Run::new(lab);
        run.end = sim::Time::millis(200);
        let link = format!("#{}", run.to_link(sim::RunPosition::START, None).trim_start_matches('#'));
        let said = say(&["replay", &link, "--watch", "self", "--state-at", "0.1s", "--node", "n1"]);
        let is_answered = said.out.contains("n1 at 0.100 s\n  self") && !said.out.starts_with("self: 0");
        assert!(is_answered, "{}: {}{}", lab.about().id, said.out, said.err);
    }
}

#[test]
fn an_incidents_file_does_not_replay_the_incident() {
    let incident = PROBLEM.replace("bug-duplicate-id", "incident-old-plan");
    let problem = lessons::Assignment::parse("incident.md", &std::fs::read_to_string(&incident).unwrap());
    let start = problem.unwrap().given.unwrap().run;
    let link = format!("#{}", start.to_link(sim::RunPosition::START, None).trim_start_matches('#'));
    let state = |source: &str| say(&["replay", source, "--state-at", &format!("{}ns", start.end.0)]).out;
    assert!(start.commands.is_empty() && state(&link).starts_with("n1 at"));
    assert_eq!(state(&incident), state(&link));
}

#[test]
fn a_practice_problem_gets_its_authors_clues_as_hints() {
    let first = say(&["hint", PROBLEM]);
    assert!(first.out.contains("1. In the debugger") && !first.out.contains("2. "), "{}", first.out);
    assert!(first.out.ends_with("add --stage function.\n"), "{}", first.out);
    let (code, last) = json(&["hint", PROBLEM, "--stage", "lines", "--json"]);
    assert_eq!((code, &last["hints"]["question"]), (EXIT_VIOLATION, &last["clues"][0]));
    assert!(last["clues"][2].as_str().unwrap().contains("line 17"), "{last}");
}
