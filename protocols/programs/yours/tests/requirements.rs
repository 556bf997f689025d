//! Progress on a majority, survival of a lost node and the ban on services: each catches the programs that it is meant for, and
//! spares correct ones.

use std::collections::BTreeSet;

use run::Run;
use run::search::failure_search::{CandidateRunGenerator, SearchGoal};
use sim::{Lab as _, ProgramSource};
use testkit::pick_by_test_depth;
use tests::run_helpers::{high_chaos_run, violated_guarantees};
use yours::LAB;

const RAFT: &str = include_str!("bugs/raft.rhai");
const PROXY: &str = include_str!("../src/programs/proxy.rhai");

/// A run without faults of `program`, or of a copy of the built-in program.
fn run_of(program: Option<&str>, settings: &str) -> Run {
    let mut run = Run::new(&LAB);
    settings.split(' ').for_each(|setting| run.parameters.assign(setting).unwrap());
    let program = program.or(LAB.code(&run.parameters)).unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run
}

/// The guarantees that are violated first in the run itself and in the runs that lose one node each.
fn violated_by_losing_a_node(run: &Run) -> BTreeSet<&'static str> {
    let candidates = CandidateRunGenerator::new(run, SearchGoal::AnyViolation);
    let found = (0..=3).filter_map(|number| candidates.run_candidate(number).found);
    found.map(|(_, violation)| violation.goal.guarantee_id(&LAB)).collect()
}

#[track_caller]
fn assert_violates(program: Option<&str>, settings: &str, expected: &[&str]) {
    let violated = violated_by_losing_a_node(&run_of(program, settings));
    assert_eq!(Vec::from_iter(violated), expected, "{settings}");
}

#[test]
fn a_single_copy_is_safe_but_meets_neither_requirement() {
    for workload in ["lin-kv", "kafka", "txn-list-append"] {
        assert_violates(None, &format!("workload={workload}"), &[]);
        assert_violates(None, &format!("workload={workload} majority_progress=on"), &["majority-progress"]);
        assert_violates(None, &format!("workload={workload} survive_node_loss=on"), &["survives-node-loss"]);
    }
}

/// Gossip acknowledges a write before another node has it.
#[test]
fn gossip_makes_progress_but_loses_writes_with_their_node() {
    for workload in ["broadcast", "g-set", "g-counter"] {
        assert_violates(None, &format!("workload={workload} majority_progress=on"), &[]);
        assert_violates(None, &format!("workload={workload} survive_node_loss=on"), &["survives-node-loss"]);
    }
}

#[test]
fn an_election_must_replace_a_lost_leader() {
    for answer in [
        r#"leader: "n1", term: 1"#,
        "leader: (), term: 0",
        // Each node leads a term of its own, so no term has two leaders.
        "leader: me(), term: nodes().index_of(me()) + 1",
    ] {
        let program = format!("fn request(r) {{ reply(r, #{{ {answer} }}); }}");
        assert_violates(Some(&program), "workload=election", &["majority-progress"]);
    }
    assert_violates(None, "workload=election", &[]);
}

#[test]
fn a_lock_that_is_never_granted_makes_no_progress() {
    let program = r#"fn request(r) { fail(r, 22, "taken"); }"#;
    assert_violates(Some(program), "workload=lock", &["availability"]);
}

#[test]
fn a_proxy_passes_only_while_services_are_allowed() {
    let requirements = "workload=lin-kv majority_progress=on survive_node_loss=on";
    assert_violates(Some(PROXY), requirements, &[]);
    assert!(
        !violated_by_losing_a_node(&run_of(Some(PROXY), &format!("{requirements} services=off"))).is_empty()
    );
}

#[test]
fn correct_programs_meet_the_requirements_under_random_faults() {
    let cases = [
        (Some(RAFT), "workload=lin-kv services=off majority_progress=on survive_node_loss=on"),
        (Some(RAFT), "workload=lin-kv nodes=5 majority_progress=on survive_node_loss=on"),
        (None, "workload=election nodes=5"),
        (None, "workload=pn-counter majority_progress=on"),
    ];
    for (program, settings) in testkit::every_nth_unless_deep(cases, 3) {
        let mut run = run_of(program, settings);
        assert_eq!(violated_by_losing_a_node(&run), BTreeSet::new(), "{settings}");
        run.chaos = high_chaos_run(&LAB).chaos;
        for seed in 0..pick_by_test_depth(1, 100) {
            assert_eq!(violated_guarantees(&run, seed), BTreeSet::new(), "{settings}, seed {seed}");
        }
    }
}

#[test]
fn a_requirement_that_cannot_be_checked_gets_a_warning() {
    let warnings = |settings| LAB.setting_warnings(&run_of(None, settings).parameters).join(" ");
    assert!(warnings("workload=lin-kv nodes=2 majority_progress=on").contains("fewer than 3 nodes"));
    assert!(warnings("workload=echo survive_node_loss=on").contains("stores no data"));
    assert_eq!(warnings("workload=lin-kv majority_progress=on survive_node_loss=on"), "");
}

#[test]
fn a_log_that_forgets_its_commits_is_caught() {
    let correct = run_of(None, "workload=kafka");
    let forgetful = LAB
        .code(&correct.parameters)
        .unwrap()
        .replace("answer.offsets = this.kept.done", "answer.offsets = #{}");
    assert_eq!(violated_guarantees(&correct, 1), BTreeSet::new());
    assert_eq!(violated_guarantees(&run_of(Some(&forgetful), "workload=kafka"), 1).len(), 1);
}

#[test]
fn a_made_up_answer_is_no_substitute_for_a_stored_one() {
    let reads = |value: &str| {
        format!("reply(r, {{'txn': [[f, k, {value} if f == 'r' else v] for f, k, v in r['txn']]}})")
    };
    let registers = "workload=txn-rw-register consistency=read-uncommitted replicate_writes=on";
    let lists = "workload=txn-list-append consistency=read-uncommitted replicate_writes=on";
    let is_absent = "fail(r, 20, 'no') if r['type'] == 'read' else reply(r, {})";
    let polls_another_log = "reply(r, {'send': {'offset': r.get('msg')}, 'poll': {'msgs': {'other': []}}, \
                             'list_committed_offsets': {'offsets': {}}}.get(r['type'], {}))";
    for (settings, answer, guarantee) in [
        (registers, reads("0"), "no-lost-values"),
        (registers, reads("1"), "no-lost-values"),
        (lists, reads("[0]"), "no-lost-values"),
        (lists, reads("[1]"), "no-lost-values"),
        ("workload=g-set", is_absent.to_owned(), "no-lost-values"),
        ("workload=kafka list_commits=off", polls_another_log.to_owned(), "no-lost-values"),
        ("workload=election nodes=2", "reply(r, {'leader': 'n7', 'term': 1})".to_owned(), "valid-responses"),
    ] {
        let program = format!("class Node:\n    def request(self, r):\n        {answer}\n");
        let violated = violated_guarantees(&run_of(Some(&program), settings), 1);
        assert!(violated.contains(guarantee), "{answer}: {violated:?}");
    }
    for settings in [registers, lists] {
        assert_eq!(violated_guarantees(&run_of(None, settings), 1), BTreeSet::new(), "{settings}");
    }
}
