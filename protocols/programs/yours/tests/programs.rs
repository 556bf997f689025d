//! Runs the built-in program of every workload under all the faults that it claims to tolerate.

use sim::Lab as _;
use sim::lab::code::ProgramSource;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, high_chaos_run, violated_guarantees};
use yours::LAB;

tests::conformance!(LAB);

#[test]
fn every_workload_has_a_program_that_holds() {
    for workload in yours::settings::WorkloadKind::WORDS {
        for language in ["language=rhai", "language=python"] {
            assert_guarantees_hold_under_chaos(
                &LAB,
                20,
                &[&format!("workload={workload}"), "think_time=100ms", language],
            );
        }
    }
}

#[test]
fn every_pothole_breaks_the_python_counter() {
    for pothole in LAB.potholes() {
        let mut run = high_chaos_run(&LAB);
        for setting in ["language=python", "think_time=100ms", pothole.set] {
            run.parameters.assign(setting).unwrap();
        }
        assert!(
            (0..300).any(|seed| violated_guarantees(&run, seed).contains("counter-accuracy")),
            "{}",
            pothole.id
        );
    }
}

/// Typical learner bugs: the workload, a piece of the built-in program, its buggy replacement, and the violated guarantee.
const MISTAKES: [(&str, &str, &str, &str); 19] = [
    // The counter restarts after a crash.
    ("unique-ids", "${me()}-${this.life}-${this.count}", "${me()}-${this.count}", "unique-ids"),
    // A write is acknowledged before it is durable.
    ("broadcast", "    flush();\n", "", "no-lost-values"),
    // Gossip is sent once and never retried.
    ("broadcast", "    set_timer(\"gossip\", 100);\n}\n\nfn message", "}\n\nfn message", "no-lost-values"),
    ("g-set", "        flush();\n", "", "no-lost-values"),
    // A node that never serves a request violates no safety property, so the liveness check must catch it.
    ("pn-counter", "reply(r, #{ value: total });", "fail(r, 11, \"not now\");", "availability"),
    ("kafka", "\"poll\" => answer.msgs = this.after(r.offsets),", "\"poll\" => return,", "availability"),
    // A duplicated request is counted twice.
    ("g-counter", "if r.msg_id > (this.last[r.src] ?? 0) {", "{", "counter-accuracy"),
    // Every node answers from its local replica.
    ("lin-kv", "me() == \"n1\"", "true", "linearizable"),
    ("lock", "this.holder = disk.state?.holder;", "", "mutual-exclusion"),
    // A vote is lost in a crash; a candidate wins with only its own vote.
    ("election", "this.vote = disk.vote;", "", "election-safety"),
    ("election", "this.votes.len() * 2 > nodes().len()", "this.votes.len() > 0", "election-safety"),
    // Every node assigns offsets; a poll starts one offset too late; appended messages are not persisted.
    ("kafka", "me() == \"n1\"", "true", "consistent-offsets"),
    ("kafka", "let place = offsets[key];", "let place = offsets[key] + 1;", "no-skipped-messages"),
    ("kafka", "        flush();\n", "", "consistent-offsets"),
    // A poll starts at the beginning or returns another message; a listed offset was never committed.
    ("kafka", "let place = offsets[key];", "let place = 0;", "valid-responses"),
    ("kafka", "found[key] = messages;", "found[key] = messages + [[1000, -5]];", "no-fabricated-values"),
    (
        "kafka",
        "answer.offsets = this.kept.done",
        "answer.offsets = #{ \"0\": 1000000 }",
        "no-fabricated-values",
    ),
    ("txn-list-append", "    flush();\n", "", "strict-serializable"),
    ("txn-rw-register", "me() == \"n1\"", "true", "strict-serializable"),
];

#[test]
fn what_learners_get_wrong_is_found() {
    for (workload, right, wrong, promise) in testkit::every_nth_unless_deep(MISTAKES, 7) {
        let mut run = high_chaos_run(&LAB);
        run.parameters.assign(&format!("workload={workload}")).unwrap();
        run.parameters.assign("think_time=100ms").unwrap();
        let own = LAB.code(&run.parameters).unwrap();
        assert!(own.contains(right), "{workload}: {right}");
        run.parameters.set_code(Some(ProgramSource::new(&own.replace(right, wrong))));
        assert!(
            (0..300).any(|seed| violated_guarantees(&run, seed).contains(promise)),
            "{workload}, {wrong:?}: nobody found that {promise} breaks"
        );
    }
}

/// Error 13 means that the node may have crashed after adding, so the addition may count. Error 11 means that it did not.
#[test]
fn an_indefinite_error_leaves_an_addition_open() {
    let verdict = |code: u32| {
        let mut run = high_chaos_run(&LAB);
        run.chaos = sim::command::chaos::ChaosLevel::None;
        run.parameters.assign("nodes=1").unwrap();
        run.parameters.set_code(Some(ProgramSource::new(&format!(
            "fn request(r) {{ this.sum = this.sum ?? 0;
                 if r.type == \"add\" {{ this.sum += r.delta; fail(r, {code}, \"sorry\"); }} else {{ reply(r, #{{ value: this.sum }}); }} }}"
        ))));
        violated_guarantees(&run, 1).contains("counter-accuracy")
    };
    assert_eq!([verdict(13), verdict(11)], [false, true]);
}

/// Nodes send each element a bounded number of times, so their traffic does not grow with the set.
#[test]
fn the_sets_traffic_does_not_grow_with_the_run() {
    let allocations = |seconds: u64| {
        let adds: Vec<String> =
            (0..seconds * 5).map(|number| format!("{}ms add c1 {number}", 1 + number * 200)).collect();
        let adds: Vec<&str> = adds.iter().map(String::as_str).collect();
        let end = sim::Time::millis(seconds * 1_000);
        let setup = tests::run_helpers::build_run_setup(
            &LAB,
            1,
            sim::command::chaos::ChaosLevel::None,
            end,
            &["workload=g-set", "load=off"],
            &adds,
        );
        allocation_counter::measure(|| drop(tests::run_helpers::run_to_end(&LAB, setup))).count_total
    };
    // The first run also parses the program.
    allocations(1);
    let (short, long) = (allocations(10), allocations(100));
    assert!(long < 12 * short, "{short} allocations in 10 s, {long} in 100 s");
}

#[test]
fn a_broadcast_is_never_called_an_addition() {
    let text = "potholes 1\nlab yours\nset workload=broadcast\nset load=off\nfor 3s\nat 1s crash n1\nat 1s broadcast c1 7";
    let mut execution = run::report::RunExecution::new(&run::Run::parse(text, &[&LAB]).unwrap().run);
    execution.poll_run_ended(u64::MAX);
    let trace = execution.trace();
    assert!(trace.facts.iter().any(|it| it.sentence.contains("“broadcast 7” times out")));
    assert_eq!(sim::Lab::by_hand(&LAB, &trace.timeline.operations[0]).as_deref(), Some("broadcast c1 7"));
}
