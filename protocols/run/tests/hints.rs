//! Checks the stories and the hints that a learner gets for a bug of their own.

use crate::stories::harm_of;
use run::Run;
use run::story::hints::{HintStage, Hints};
use run::story::{Harm, Story};
use sim::ProgramSource;
use sim::code::files::{self, ProgramFile};

/// A counter whose nodes overwrite their counts with whatever they hear, in line 19.
const COUNTER: &str = r#"from potholes import *

class Node:
    def start(self, disk):
        self.counts = {}
        set_timer("gossip", 100)

    def request(self, r):
        if r["type"] == "add":
            self.counts[me()] = self.counts.get(me(), 0) + r["delta"]
            reply(r)
        else:
            reply(r, {"value": sum(self.counts.values())})

    def message(self, m):
        for node, count in m["counts"].items():
            known = self.counts.get(node, 0)
            # Keep the newer count.
            self.counts[node] = min(known, count)

    def timer(self, name):
        for peer in others():
            send(peer, {"type": "gossip", "counts": self.counts})
        set_timer("gossip", 100)
"#;

/// A failing run in a fault model without crashes, since [`COUNTER`] writes nothing to its disk.
fn failure(program: &str) -> (Run, Harm) {
    let text = "potholes 1\nlab yours\nset workload=g-counter\nset load=off\nfor 4s\nat 200ms add c1 5\nat 3s read c1\n";
    let mut run = Run::parse(text, catalog::LABS).unwrap().run;
    run.parameters.assign("fault_model=no-crashes-or-duplicates").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    let harm = harm_of(&run).expect("the run fails");
    (run, harm)
}

/// Each case is a search over edits of the program. The quick tests search only [`COUNTER`].
#[testkit::needs(deep)]
#[test]
fn hints_find_the_line_of_a_common_mistake() {
    let cases = [
        ("reply-before-flush", 13),
        ("epoch-not-flushed", 17),
        ("error-without-return", 32),
        ("second-ack-raises", 38),
        ("retry-after-timeout", 34),
        ("tuple-comes-back-as-list", 22),
        ("version-reset", 7),
        ("write-instead-of-cas", 23),
        ("wrong-value-stored", 14),
    ];
    for (name, line) in cases {
        let path = format!("{}/tests/learner_bugs/{name}.txt", env!("CARGO_MANIFEST_DIR"));
        let run = Run::parse(&std::fs::read_to_string(path).unwrap(), catalog::LABS).unwrap().run;
        let hints = Hints::find(&run, &harm_of(&run).unwrap());
        let is_named = hints.lines.iter().any(|it| it.line == line && !it.evidence.is_empty());
        // No edit that is tried repairs this one, so the hints must name no line at all.
        let abstains = name == "write-instead-of-cas" && hints.lines.is_empty();
        assert!(is_named || abstains, "{name}: {hints:#?}");
    }
}

#[test]
fn a_story_follows_a_request_to_where_its_effect_is_undone() {
    let (run, harm) = failure(COUNTER);
    let story = Story::tell(&run, harm);
    let loss = story.steps.iter().find(|step| step.text.contains("goes from `5` to `0`"));
    assert!(loss.is_some_and(|step| step.code.iter().any(|(line, _)| *line == 19)), "{story:#?}");
}

/// [`COUNTER`] as the second file of a program.
fn counter_in(file: fn(&str, &str) -> ProgramFile) -> String {
    files::join(&[ProgramFile::new("main.py", "from counter import Node\n"), file("counter.py", COUNTER)])
        .unwrap()
}

#[test]
fn a_story_and_its_hints_name_the_file() {
    let (run, harm) = failure(&counter_in(ProgramFile::new));
    let hints = serde_json::to_value(Hints::find(&run, &harm)).unwrap();
    let lines = hints["lines"].as_array().unwrap();
    assert!(lines.iter().any(|it| it["line"] == 19 && it["file"] == "counter.py"), "{hints}");
    assert_eq!(hints["function"], serde_json::json!({ "name": "message", "line": 15, "file": "counter.py" }));

    let story = Story::tell(&run, harm);
    let loss = story.steps.iter().find(|step| step.text.contains("goes from `5` to `0`")).unwrap();
    let index = loss.labelled_code().position(|(label, _)| label == "counter.py:19").unwrap();
    let json = serde_json::to_value(loss).unwrap();
    assert!(json["code"][index][0] == 19 && json["code_files"][index] == "counter.py", "{json}");
}

#[test]
fn hints_never_blame_a_supplied_file() {
    let (run, harm) = failure(&counter_in(ProgramFile::supplied));
    assert_eq!(Hints::find(&run, &harm).lines, []);
}

#[test]
fn hints_name_the_faulty_line_in_stages_and_never_its_repair() {
    let (run, harm) = failure(COUNTER);
    let hints = Hints::find(&run, &harm);
    assert!(hints.lines.len() <= 3 && hints.lines.iter().any(|it| it.line == 19), "{hints:#?}");
    assert!(!serde_json::to_string(&hints).unwrap().contains("max("), "{hints:#?}");
    let [question, function, lines] = HintStage::ALL.map(|stage| hints.clone().up_to(stage));
    assert!(question.question.contains("self.counts"), "{hints:#?}");
    assert!(question.question.ends_with('?') && question.function.is_none() && question.lines.is_empty());
    assert!(function.function.is_some_and(|it| it.name == "message") && function.lines.is_empty());
    assert_eq!(lines, hints);
}

#[test]
fn hints_name_only_a_value_if_a_second_bug_would_remain() {
    let (mut run, harm) = failure(COUNTER);
    run.parameters.assign("fault_model=all").unwrap();
    let hints = Hints::find(&run, &harm);
    assert!(hints.lines.is_empty() && hints.question.contains("self.counts"), "{hints:#?}");
}

#[test]
fn hints_say_so_when_no_line_stands_out() {
    let lazy =
        "from potholes import *\nclass Node:\n    def request(self, r):\n        reply(r, {\"value\": 7})\n";
    let (run, harm) = failure(lazy);
    let hints = Hints::find(&run, &harm);
    assert!(hints.lines.is_empty() && hints.describe_function().starts_with("No part"), "{hints:#?}");
}
