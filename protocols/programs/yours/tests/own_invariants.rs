//! The invariants that a program defines, in both languages.

use crate::python::{first_violation, play};
use sim::Time;
use sim::lab::code::ProgramSource;
use tests::run_helpers::{high_chaos_run, violated_guarantees};

/// In both programs, a node adds an item to its list every 100 ms.
const PYTHON: &str = "class Node:
    def start(self, disk):
        self.items = []; set_timer('t', 100)
    def timer(self, name):
        self.items.append(1); set_timer('t', 100)
    def request(self, r): pass
    def count(self): return len(self.items)
highest = {}
";
const RHAI: &str = r#"fn start(disk) { this.items = []; set_timer("t", 100); }
fn timer(name) { this.items.push(1); set_timer("t", 100); }
fn request(r) {}
"#;

fn python(body: &str) -> String {
    format!("{PYTHON}@invariant\ndef in_step(cluster):\n    {}", body.replace('\n', "\n    "))
}

fn rhai(body: &str) -> String {
    format!("{RHAI}fn invariant_in_step(cluster) {{\n{body} }}")
}

#[test]
fn a_violation_is_named_at_its_event_and_changes_nothing_else() {
    let in_python = python(
        "counts = sorted(node.count() for node in cluster.values())\nassert counts[-1] - counts[0] < 2, counts[-1]",
    );
    let in_rhai = rhai(
        "let counts = cluster.values().map(|node| node.items.len()); counts.sort();\nif counts[-1] - counts[0] >= 2 { throw counts[-1]; }",
    );
    for (code, plain, line) in [(in_python, PYTHON, 12), (in_rhai, RHAI, 6)] {
        // A crashed node is left out.
        assert_eq!(first_violation(&play(&code, &["150ms crash n2"])), "");
        let faults = ["150ms crash n2", "450ms restart n2"];
        let played = play(&code, &faults);
        assert_eq!(
            first_violation(&played),
            format!("the invariant in_step (line {line}) fails after an event at n2: 4")
        );
        assert_eq!(played.trace.violations[0].at, Time::millis(450));
        assert_eq!(played.simulation.digest(), play(plain, &faults).simulation.digest());

        let mut run = high_chaos_run(&yours::LAB);
        run.parameters.set_code(Some(ProgramSource::new(&code)));
        assert!((0..20).any(|seed| violated_guarantees(&run, seed).contains("own-invariants")));
    }
}

#[test]
fn invariants_run_after_a_crash() {
    let in_python = python("if 'n2' in cluster: highest['n2'] = 1\nassert 'n2' in cluster or not highest");
    let in_rhai =
        rhai(r#"if cluster.values().some(|node| node.items.len() > 0) { "n2" in cluster } else { true }"#);
    for code in [in_python, in_rhai] {
        let played = play(&code, &["150ms crash n2", "160ms restart n2"]);
        assert!(first_violation(&played).contains("fails after an event at n2"), "{code}");
        assert_eq!(played.trace.violations[0].at, Time::millis(150));
    }
}

#[test]
fn an_invariant_may_assume_that_some_node_is_up() {
    let crashes = ["150ms crash n1", "150ms crash n2", "150ms crash n3"];
    for code in [
        python("max(node.count() for node in cluster.values())"),
        rhai("cluster.values()[0].items.len() >= 0"),
    ] {
        assert_eq!(first_violation(&play(&code, &crashes)), "", "{code}");
    }
    for code in [python("assert cluster"), rhai("cluster.len() > 0")] {
        assert!(first_violation(&play(&code, &crashes)).contains("fails"), "{code}");
    }
}

#[test]
fn a_python_invariant_can_remember_the_past() {
    let code = python(
        "for id, node in cluster.items():\n  assert node.count() >= highest.get(id, 0)\n  highest[id] = node.count()",
    );
    assert_eq!(first_violation(&play(&code, &[])), "");
    assert!(
        first_violation(&play(&code, &["150ms crash n2", "160ms restart n2"])).contains("in_step (line 12)")
    );
}

#[test]
fn a_python_invariant_runs_only_when_something_that_it_reads_has_changed() {
    let counting = |read: &str| {
        let code = python(&format!("{read}\nhighest[len(highest)] = 1\nassert len(highest) <= len(nodes())"));
        first_violation(&play(&code, &[]))
    };
    assert_eq!(counting("pass"), "");
    assert!(counting("cluster['n1'].items").contains("fails"));
}

#[test]
fn a_change_deep_inside_an_attribute_is_checked() {
    for change in
        ["self.items[0]['a'].n = 'x' * 9", "self.items[0]['b'].add(7)", "self.items[0]['a'].n = False"]
    {
        let code =
            python("for it in cluster.values(): assert str(it.items) == \"[{'a': Box(n=0), 'b': set()}]\"")
                .replace("self.items = []", "self.items = [{'a': Box(0), 'b': set()}]")
                .replace("self.items.append(1)", change);
        let code = format!("from dataclasses import dataclass\n@dataclass\nclass Box:\n    n: int\n{code}");
        let at = play(&code, &[]).trace.violations[0].at;
        assert!((Time::millis(100)..Time::millis(101)).contains(&at), "{change}: {at}");
    }
}

#[test]
fn false_is_a_violation_and_an_error_is_not() {
    for (code, words) in [
        (python("return len(cluster) < len(nodes())"), "in_step (line 9) fails"),
        (rhai("cluster.len() < nodes().len()"), "in_step (line 4) fails"),
        (python("assert not any(vars(cluster[id]) for id in cluster)"), "in_step (line 11) fails"),
        (python("cluster['n9']"), "has an error at line 11: KeyError"),
        (rhai("missing"), "has an error at line 5"),
        (python("return 'bad'"), "must return True, False or None"),
        (rhai("\"bad\""), "must return true, false or nothing"),
        (python("flush()"), "does not run on a node"),
        (rhai("flush()"), "does not run on a node"),
        (python("while True: pass"), "steps"),
        (rhai("loop {}"), "steps"),
        (
            rhai("let a = []; a.pad(9999, 1); for i in 0..300 { let b = a; }").replace("100)", "5)"),
            "used all the steps",
        ),
        (python("pass") + "\nfor i in range(100): invariant(in_step)", "at most 100 invariants"),
    ] {
        let sentence = first_violation(&play(&code, &[]));
        assert!(sentence.contains(words), "{code}\n{sentence}");
    }
}

#[test]
fn a_rhai_function_that_the_program_calls_is_not_an_invariant() {
    assert_eq!(first_violation(&play(&(rhai("false") + "fn message(m) { invariant_in_step(m); }"), &[])), "");
}
