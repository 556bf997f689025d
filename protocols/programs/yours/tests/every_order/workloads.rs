//! What the workloads check without a deadline.

use super::{failure, finish, moves_of, program_run, scope, started};
use run::Run;
use run::search::every_order::{Answer, Check, Goal};
use sim::lab::code::ProgramSource;

/// A counter or a set that applies every copy of a request.
const NAIVE: &str = "class Node:
    def start(self, disk):
        self.added = []
    def request(self, r):
        if r['type'] != 'read':
            self.added.append(r.get('delta', r.get('message')))
            reply(r)
        else:
            reply(r, READ)
";

fn check(code: &str, workload: &str, scope_text: &str) -> Check {
    let playback = started(program_run(code, &[&format!("workload={workload}"), "nodes=1", "clients=1"]));
    finish(&playback, &scope(scope_text), Goal::FirstFailure)
}

fn violated(code: &str, workload: &str, scope_text: &str) -> Option<&'static str> {
    failure(&check(code, workload, scope_text)).map(|failure| failure.guarantee)
}

#[test]
fn a_counter_is_always_the_sum_of_some_additions() {
    let code = NAIVE.replace("READ", "{'value': sum(self.added)}");
    let made_up = Some("no-fabricated-values");
    assert_eq!(violated(&code, "g-counter", "add c1 7; read c1; duplicates=1"), made_up);
    assert_eq!(violated(&code, "pn-counter", "add c1 7; add c1 -9; read c1; losses=1; timeouts=1"), None);

    // The sum is between the least and the greatest that the additions allow.
    let halved = NAIVE.replace("READ", "{'value': sum(self.added) // 2}");
    assert_eq!(violated(&halved, "g-counter", "add c1 8; read c1"), made_up);
    assert_eq!(violated(&NAIVE.replace("READ", "{'value': 0}"), "g-counter", "add c1 8; read c1"), None);
}

#[test]
fn a_refused_addition_must_not_be_read() {
    let reads = [
        ("g-counter", "add", "{'value': sum(self.added)}"),
        ("broadcast", "broadcast", "{'messages': self.added}"),
    ];
    for (workload, verb, read) in reads {
        let refusing = |code| NAIVE.replace("READ", read).replace("reply(r)", &format!("fail(r, {code})"));
        let scope = format!("{verb} c1 7; read c1");
        assert_eq!(violated(&refusing(11), workload, &scope), Some("no-fabricated-values"), "{workload}");
        assert_eq!(violated(&refusing(13), workload, &scope), None, "{workload}");
    }
}

#[test]
fn a_set_must_not_repeat_a_text_and_a_move_names_a_broadcast() {
    let code = NAIVE.replace("READ", "{'messages': self.added}");
    let check = check(&code, "broadcast", "broadcast c1 milk; read c1; duplicates=1");
    let failure = failure(&check).unwrap();
    assert_eq!(failure.guarantee, "valid-responses");
    assert!(moves_of(&check, failure).contains(&"deliver c1→n1 broadcast".to_owned()));
}

#[test]
fn fractions_are_told_apart() {
    let first_write_wins = "class Node:
    value = None
    def request(self, r):
        self.value = self.value or r.get('value')
        reply(r, {'value': self.value} if r['type'] == 'read' else {})
";
    let scope = "write c1 1 1.5; write c1 1 2.5; read c1 1";
    assert_eq!(violated(first_write_wins, "lin-kv", scope), Some("linearizable"));
}

#[test]
fn read_uncommitted_does_not_allow_a_value_that_nobody_wrote() {
    let cases = [("txn-rw-register", "w", "7", "99"), ("txn-list-append", "append", "[7]", "[7, 99]")];
    for (workload, write, written, unwritten) in cases {
        let violated = |value: &str| {
            let steps = format!("[[op, key, {value} if op == 'r' else new] for op, key, new in r['txn']]");
            let code = format!("class Node:\n    def request(self, r): reply(r, {{'txn': {steps}}})");
            let run = program_run(&code, &[&format!("workload={workload}"), "consistency=read-uncommitted"]);
            let check = finish(&started(run), &scope(&format!("txn c1 {write} 1 7 r 1")), Goal::FirstFailure);
            failure(&check).map(|failure| failure.guarantee)
        };
        assert_eq!([written, unwritten].map(violated), [None, Some("no-fabricated-values")], "{workload}");
    }
}

/// Checks a lab whose checker has these methods. Its nodes always respond.
fn check_own_lab(methods: &str) -> Check {
    let header = "set: nodes=1 clients=1
request: ping | {who} pings | Pings.
safety: quick | Quickness | Slow response | Responses are quick.
safety: unwatched | Unwatched | Unnoticed | Nothing checks this.
";
    let workload = format!(
        "from workload import *
class Client:
    def __init__(self, name): pass
    def next(self, last): return 'ping'
class Checker(BaseChecker):
    count = 0
{methods}
"
    );
    let mut run = Run::new(yours::algorithms::own::load(header, &workload).unwrap());
    run.parameters.set_code(Some(ProgramSource::new("class Node:\n    def request(self, r): reply(r)")));
    run.parameters.assign("load=off").unwrap();
    finish(&started(run), &scope("ping c1"), Goal::FirstFailure)
}

#[test]
fn a_safety_check_that_needs_time_to_pass_is_refused() {
    let by_duration =
        "    def completed(self, op):\n        if op.end - op.start > 500: violation('quick', 'too late')";
    let in_tick = "    def completed(self, op): self.count += 1
    def tick(self):
        if self.count: violation('quick', 'too late')";
    for methods in [by_duration, in_tick] {
        let check = check_own_lab(methods);
        let is_refused =
            matches!(check.answer(), Some(Answer::Refused(refusal)) if refusal.reason.contains("too late"));
        assert!(is_refused, "{methods}\n{}", check.summary());
    }
}

#[test]
fn a_guarantee_that_nothing_checks_is_not_covered() {
    let check =
        check_own_lab("    def tick(self):\n        if is_overdue(0): violation('quick', 'too late')");
    assert!(failure(&check).is_none());
    let summary = check.summary();
    let covered = summary.split(". ").find(|sentence| sentence.starts_with("This covers")).unwrap();
    assert!(covered.contains("Quickness") && !covered.contains("Unwatched"), "{summary}");
}
