//! A guarantee whose check never ran is undecided, and does not hold.

use run::Run;
use run::report::{RunReport, execute_run};
use sim::{ProgramSource, Time};
use yours::LAB;

/// Acknowledges every write, and keeps none.
const FORGETFUL: &str = r#"
class Node:
    def start(self, disk):
        self.sent = 0

    def request(self, r):
        self.sent += 1
        reply(r, {
            "read": {"value": EMPTY},
            "send": {"offset": self.sent},
            "poll": {"msgs": {}},
            "list_committed_offsets": {"offsets": {}},
            "txn": {"txn": r.get("txn")},
        }.get(r["type"], {}))
"#;

fn run_for(millis: u64, program: &str, settings: &str) -> Run {
    let mut run = Run::new(&LAB);
    settings.split(' ').for_each(|setting| run.parameters.assign(setting).unwrap());
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.end = Time::millis(millis);
    run
}

pub(super) fn reasons(report: &RunReport) -> String {
    report.claims.iter().filter_map(|claim| claim.undecided.as_deref()).collect()
}

#[test]
fn a_missed_write_is_undecided_until_the_nodes_have_had_time_to_converge() {
    for (settings, empty) in [
        ("workload=g-set", "[]"),
        ("workload=g-counter", "0"),
        ("workload=kafka nodes=1", "0"),
        ("workload=txn-rw-register consistency=read-uncommitted replicate_writes=on", "0"),
    ] {
        let program = FORGETFUL.replace("EMPTY", empty);
        let short = run_for(2_000, &program, settings);
        let report = execute_run(&short);

        assert_eq!(report.exit_code(), 3, "{settings}");
        assert!(reasons(&report).contains("convergence_time"), "{settings}");
        assert!(!run::search::sweep::execute_run_for_sweep(&short).undecided.is_empty(), "{settings}");
        assert_eq!(execute_run(&run_for(8_000, &program, settings)).exit_code(), 1, "{settings}");
    }
}

#[test]
fn a_short_run_passes_if_no_read_missed_a_write() {
    let program = r#"
class Node:
    def start(self, disk):
        self.seen = []

    def request(self, r):
        if r["type"] == "add":
            self.seen.append(r["element"])
        reply(r, {"value": self.seen} if r["type"] == "read" else {})
"#;
    assert_eq!(execute_run(&run_for(2_000, program, "workload=g-set nodes=1")).exit_code(), 0);
}

#[test]
fn a_program_that_never_replies_is_not_available() {
    let program = "class Node:\n    def request(self, r):\n        pass\n";
    let report = execute_run(&run_for(2_000, program, "workload=lin-kv"));

    assert_eq!(report.exit_code(), 3);
    assert!(reasons(&report).starts_with("No request has succeeded"));
}

#[test]
fn invariants_do_not_hold_once_one_has_had_an_error() {
    let program = "class Node:\n    def request(self, r):\n        pass\n\n\
                   @invariant\ndef typo(cluster):\n    return clustr\n";
    let report = execute_run(&run_for(500, program, "workload=echo"));

    let invariants = report.claims.iter().find(|claim| claim.guarantee == "own-invariants").unwrap();
    assert_eq!((invariants.holds, report.exit_code()), (None, 1));
    assert!(reasons(&report).starts_with("The invariants have not run since"));
}
