//! Checks the stories and the hints that a learner gets for a bug of their own.

use crate::explain::program_stories::{REPLICATED_STORE, learner_bug, writes};
use crate::explain::stories::{harm_of, parse};
use run::Run;
use run::story::hints::{HintBuilder, HintStage, Hints};
use run::story::{Harm, Story};
use sim::ProgramSource;
use sim::lab::code::files::{self, ProgramFile};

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
        ("wrong-value-stored", 14),
    ];
    for (name, line) in cases {
        let hints = hints_for(name);
        let is_named = hints.lines.iter().any(|it| it.line == line && !it.evidence.is_empty());
        assert!(is_named && hints.lines.len() <= 3, "{name}: {hints:#?}");
    }
}

/// The repair needs a compare-and-set and a retry, which is more than a small edit.
#[testkit::needs(deep)]
#[test]
fn hints_name_no_line_if_no_small_edit_repairs_the_program() {
    let hints = hints_for("write-instead-of-cas");
    assert!(hints.lines.is_empty() && hints.function.is_none(), "{hints:#?}");
}

fn hints_for(name: &str) -> Hints {
    let run = parse(&learner_bug(name));
    Hints::find(&run, &harm_of(&run).unwrap())
}

/// The hints for a failure, and the share of their budget that they use.
fn hints_and_cost((run, harm): &(Run, Harm)) -> (Hints, f32) {
    let mut builder = HintBuilder::new(run, harm);
    while !builder.advance(u64::MAX) {}
    (builder.hints().unwrap().clone(), builder.share_done())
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
fn a_story_names_the_file() {
    let (run, harm) = failure(&counter_in(ProgramFile::new));
    let story = Story::tell(&run, harm);
    let loss = story.steps.iter().find(|step| step.text.contains("goes from `5` to `0`")).unwrap();
    let index = loss.labelled_code().position(|(label, _)| label == "counter.py:19").unwrap();
    let json = serde_json::to_value(loss).unwrap();
    assert!(json["code"][index][0] == 19 && json["code_files"][index] == "counter.py", "{json}");
}

#[test]
fn hints_for_several_files_name_a_value_and_try_no_edit() {
    for file in [ProgramFile::new, ProgramFile::supplied] {
        let (hints, cost) = hints_and_cost(&failure(&counter_in(file)));
        assert!(hints.question.contains("self.counts"), "{hints:#?}");
        assert_eq!((hints.function, hints.lines, cost), (None, Vec::new(), 0.0));
    }
}

#[test]
fn the_question_follows_a_result_through_the_code_that_passes_it_on() {
    let program = REPLICATED_STORE.replace("CLIENT", "command['src'][0]");
    let with_alias = program
        .replace("        key, client =", "        table = self.values\n        key, client =")
        .replace("self.values.get(key, 0)", "table[key]");
    for (program, state) in [(program, "self.values"), (with_alias, "table[key]")] {
        let run = writes(&program);
        let mut builder = HintBuilder::new(&run, &harm_of(&run).unwrap());
        while !builder.advance_to(HintStage::Question, u64::MAX) {}
        let question = &builder.hints_up_to(HintStage::Question).unwrap().question;
        assert!(question.contains(state), "{question}");
    }
}

#[test]
fn hints_give_up_early_on_a_failure_that_no_search_finds() {
    let program = "class Node:\n    def start(self, disk):\n        self.total = 0\n    def request(self, r):\n        \
                   if r['type'] == 'read':\n            return reply(r, {'value': self.total})\n        \
                   self.total += r['delta'] if r['delta'] != 987654 else 0\n        reply(r)\n";
    let mut run = parse(
        "potholes 1\nlab yours\nset workload=g-counter\nset nodes=1\nset fault_model=no-crashes-or-duplicates\n\
         set load=off\nfor 4s\nat 200ms add c1 987654\nat 3s read c1\n",
    );
    run.parameters.set_code(Some(ProgramSource::new(program)));
    let harm = harm_of(&run).unwrap();
    let (hints, cost) = hints_and_cost(&(run, harm));
    assert!(hints.lines.is_empty() && cost < 0.1, "{cost}: {hints:#?}");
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
