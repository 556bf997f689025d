//! The lab that an assignment defines: its histories, administrative requests, links, searches and errors.

use run::Run;
use run::search::failure_search::{FailureSearch, SearchBudget};
use sim::command::chaos::ChaosLevel;
use sim::trace::TraceRecorder;
use sim::trace::timeline_data::OperationOutcome;
use sim::{LabList, ProgramSource, RunPosition, Span, Time};
use std::collections::BTreeSet;
use testkit::pick_by_test_depth;
use tests::run_helpers::{FinishedRun, violated_guarantees};
use yours::algorithms::{built_in, own};

const LISTS: &str = "\
# n1 is the clients' gateway, and n2 the server.
safety: linearizable
history: lists
set: nodes=2 clients=2 think_time=100ms
contacts: n1
assume: local-clients
admin: move shard=3 group=g2 | {who} moves shard {1} to {2} | Moves a shard.
safety: echoed | Echo | Wrong echo | The response to a move names the shard.
pothole: forget | No duplicate detection | linearizable | applies a request without checking for a duplicate
";

const WORKLOAD: &str = r#"import random
from workload import *

class Client:
    def __init__(self, name):
        self.value = int(name[1:])

    def next(self, last):
        self.value += 100
        key = random.choice(["x", "2"])
        return random.choice([f"get {key}", f"get {key}", f"append {key} {self.value}", "move 3 g2"])

class Checker(BaseChecker):
    def completed(self, op):
        if op.ok and op.type == "move" and op.response["shard"] != op.request["shard"]:
            violation("echoed", "wrong shard")
        if op.ok and op.type == "get" and op.request["key"] == "secret":
            violation("echoed", f"saw {op.response['values']}")
"#;

const STORE: &str = r#"from textbook import pothole

class Node:
    def start(self, disk):
        self.lists = dict(disk.get("state", [[], []])[0])
        self.seen = list(disk.get("state", [[], []])[1])

    async def request(self, r):
        if r["type"] == "move":
            return reply(r, {"shard": r["shard"]})
        for _ in range(4):
            try:
                answer = await rpc("n2", {"type": "do", "op": dict(r)}, 200)
            except Exception:
                continue
            return reply(r, {"values": answer["values"]} if r["type"] == "get" else {})

    def message(self, m):
        if m["type"] != "do":
            return
        op = m["op"]
        values, name = self.lists.setdefault(str(op["key"]), []), f"{op['src']} {op['msg_id']}"
        if op["type"] == "append" and (name not in self.seen or pothole("forget")):
            values.append(op["value"])
            self.seen.append(name)
            write("state", [self.lists, self.seen])
            flush()
        reply(m, {"values": values})
"#;

fn run_of(header: &str, workload: &str, program: &str, settings: &[&str], commands: &[&str]) -> Run {
    let mut run = Run::new(own::load(header, workload).unwrap());
    run.end = Time::millis(3_000);
    run.parameters.set_code(Some(ProgramSource::new(program)));
    settings.iter().for_each(|it| run.parameters.assign(it).unwrap());
    run.commands.extend(commands.iter().map(|it| sim::command::parse_timed_command(it).unwrap()));
    run
}

fn by_hand(program: &str, commands: &[&str]) -> Run {
    run_of(LISTS, WORKLOAD, program, &["load=off"], commands)
}

fn play(run: &Run) -> FinishedRun {
    let (mut simulation, mut trace) = (run.lab().start(run.simulator_setup()), sim::Trace::default());
    simulation.advance(RunPosition::end_of(run.end), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
    FinishedRun { lab: run.lab(), simulation, trace }
}

fn violated(run: &Run) -> Vec<&'static str> {
    violated_guarantees(run, 1).into_iter().collect()
}

#[test]
fn a_correct_store_is_linearizable_whatever_its_administrators_ask() {
    let mut run = run_of(LISTS, WORKLOAD, STORE, &[], &[]);
    let played = play(&run);
    let successes = played.trace.timeline.operations.iter().filter(|it| it.outcome == OperationOutcome::Ok);
    assert_eq!(BTreeSet::from_iter(successes.map(|it| it.function)), ["append", "get", "move"].into());
    assert_eq!(played.main_guarantee_verdict(), "linearizable");
    let exported = run::format::history::to_json_lines(&played.trace, "kv").unwrap();
    assert!(exported.contains("append") && !exported.contains("move"));
    assert_eq!(run.lab().setting_warnings(&run.parameters), [""; 0]);

    (run.chaos, run.end) = (ChaosLevel::High, Time::millis(20_000));
    for seed in 0..pick_by_test_depth(3, 100) {
        let result = run::search::sweep::execute_with_seed(&run, seed);
        assert!(result.violations.is_empty() && result.open.is_none(), "seed {seed}");
    }
}

/// Work that was saved before a setting was renamed must still belong to its assignment.
#[test]
fn a_lab_is_the_same_whichever_names_its_definition_uses() {
    let lab_with = |assignment: &str, setting: &str| {
        let header = format!("{LISTS}\nset: clients=2 {assignment}\n");
        run_of(
            &header,
            &format!("{WORKLOAD}\ndef wait():\n    return setting(\"{setting}\")\n"),
            STORE,
            &[],
            &[],
        )
    };
    let current = lab_with("think_time=9ms", "convergence_time");
    assert!(lab_with("think=9ms", "settle").has_same_lab(&current));
    assert!(!lab_with("think=8ms", "settle").has_same_lab(&current));
    assert!(!lab_with("think=9ms", "timeout").has_same_lab(&current));
}

#[test]
fn a_duplicated_or_lost_append_is_not_linearizable() {
    let retried = ["1ms drop next 1 n2->n1", "10ms append c1 x 7", "1s get c2 x"];
    assert_eq!(violated(&by_hand(STORE, &retried)), [""; 0]);
    assert_eq!(
        violated(&run_of(LISTS, WORKLOAD, STORE, &["load=off", "forget=on"], &retried)),
        ["linearizable"]
    );

    let crashed = ["10ms append c1 x 7", "500ms crash n2", "600ms restart n2", "1s get c2 x"];
    assert_eq!(violated(&by_hand(STORE, &crashed)), [""; 0]);
    assert_eq!(violated(&by_hand(&STORE.replace("write(", "log("), &crashed)), ["linearizable"]);
}

#[test]
fn many_appends_of_unknown_outcome_leave_the_history_decidable() {
    let settings = ["clients=6", "think_time=10ms", "timeout=150ms"];
    // The server first applies appends without being heard, and then misses others.
    let outage = ["1s link n2->n1 loss 100% for 2s", "3s crash n2", "5s restart n2"];
    for (program, verdict) in
        [(STORE.to_owned(), "linearizable"), (STORE.replace("write(", "print("), "not linearizable")]
    {
        let mut run = run_of(LISTS, WORKLOAD, &program, &settings, &outage);
        run.end = Time::millis(7_000);
        let played = play(&run);
        let unknown =
            played.trace.timeline.operations.iter().filter(|it| it.outcome == OperationOutcome::Unknown);
        assert!(unknown.filter(|it| it.function == "append").count() > 30);
        assert_eq!(played.main_guarantee_verdict(), verdict);
    }
}

#[test]
fn a_list_must_be_a_list_of_integers() {
    for (body, is_valid) in
        [("{'values': []}", true), ("{'values': None}", false), ("{'values': ['7']}", false), ("{}", false)]
    {
        let program = format!("class Node:\n    def request(self, r):\n        reply(r, {body})\n");
        let expected = Vec::from_iter((!is_valid).then_some("valid-responses"));
        assert_eq!(violated(&by_hand(&program, &["10ms get c1 x"])), expected, "{body}");
    }
    let run = by_hand(STORE, &[]);
    for wrong in ["append c1 x milk", "append c1 x", "get c1", "move c1 3"] {
        assert!(run.lab().check(&sim::command::parse_command(wrong).unwrap(), &run.parameters).is_err());
    }
}

#[test]
fn the_checker_sees_requests_of_both_kinds_with_their_responses() {
    let wrong_shard = STORE.replace("r[\"shard\"]}", "4}");
    assert_eq!(violated(&by_hand(&wrong_shard, &["10ms move c1 3 g2"])), ["echoed"]);
    let violations = play(&by_hand(STORE, &["10ms append c1 secret 7", "1s get c2 secret"])).violations();
    assert!(matches!(&violations[..], [("echoed", text)] if text.ends_with("saw [7]")), "{violations:?}");
}

#[test]
fn transactions_are_checked_for_strict_serializability() {
    let header = "history: txn-list-append\nsafety: strict-serializable\nadmin: move shard=3 | {who} moves {1} | Moves.";
    let program = r#"class Node:
    def start(self, disk):
        self.lists = {}

    def request(self, r):
        if r["type"] == "move":
            return reply(r, {"shard": r["shard"]})
        for step in r["txn"]:
            values = self.lists.setdefault(step[1], [])
            if step[0] == "append":
                values.append(step[2])
            else:
                step[2] = list(values)
        reply(r, {"txn": r["txn"]})
"#;
    for (read, holds) in [("1s txn c2 r x r y to n1", true), ("1s txn c2 r x r y to n2", false)] {
        let commands = ["10ms txn c1 append x 1 append y 2", "500ms move c1 3", read, "2s txn c1 r x"];
        let report = run::execute_run(&run_of(header, WORKLOAD, program, &["load=off"], &commands));
        let claim = report.claims.iter().find(|it| it.guarantee == "strict-serializable").unwrap();
        assert_eq!(claim.holds, Some(holds), "{read}");
    }
}

#[test]
fn a_local_client_s_request_arrives_exactly_once() {
    let program = "class Node:\n    def request(self, r):\n        log('got')\n";
    let deliveries = |header: &str, fault: &str| {
        let commands = ["10ms get c1 x", fault];
        let mut run = run_of(header, WORKLOAD, program, &["load=off"], &commands);
        run.sort_commands();
        play(&run).trace.facts.iter().filter(|fact| fact.actor.is_node()).count()
    };
    let remote = LISTS.replace("assume: local-clients\n", "");
    let once = deliveries(LISTS, "1ms link all ok");
    for fault in [
        "1ms link all duplicate 100%",
        "1ms link all loss 100%",
        "10500us duplicate c1->n1",
        "10500us drop c1->n1",
    ] {
        assert_eq!(deliveries(LISTS, fault), once, "{fault}");
        assert_ne!(deliveries(&remote, fault), once, "{fault}");
    }
}

#[test]
fn election_safety_is_claimed_on_request() {
    for (setting, is_claimed) in [("election_safety=on", true), ("election_safety=off", false)] {
        let run = run_of(LISTS, WORKLOAD, STORE, &[setting], &[]);
        let claims = run.lab().claims(&run.parameters);
        assert_eq!(claims.iter().any(|it| it.guarantee == "election-safety"), is_claimed);
        assert_eq!(run::verdict::guarantee_status::is_relevant(&run, "election-safety"), is_claimed);
    }
}

#[test]
fn the_definition_travels_with_a_run() {
    let labs: &LabList = &[&yours::LAB, built_in()[0]];
    let run = run_of(LISTS, WORKLOAD, STORE, &["forget=on", "sync_max=20ms"], &["1s move c1 3 g2"]);
    assert_eq!(Run::from_link(&run.to_link(RunPosition::START, None), labs).unwrap().run, run);
    let text = run.to_text(None, None);
    assert_eq!(Run::parse(&text.replace('\n', "\r\n"), labs).unwrap().run, run);
    assert!(run::search::sweep::replay_command_line(&run).starts_with("potholes replay "));

    let from_windows = format!("\u{feff}{}", LISTS.replace('\n', " \r\n"));
    assert!(std::ptr::eq(own::load(&from_windows, WORKLOAD).unwrap(), own::load(LISTS, WORKLOAD).unwrap()));

    let lenient = Run::parse(&text.replace("violation(", "print("), labs).unwrap().run;
    assert!(lenient.lab_id() == run.lab_id() && !lenient.has_same_lab(&run) && lenient != run);

    for (from, to, expected) in [
        ("> contacts", "> contracts", "line 5 of the lab's definition: “contracts” is not a key"),
        ("\n>", "\n#", "“own” needs its definition"),
        ("lab own 1", "lab yours", "“yours” takes no definition"),
    ] {
        let error = Run::parse(&text.replace(from, to), labs).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_lab_s_own_setting_keeps_a_name_that_a_built_in_one_got_later() {
    let header = |first: &str, second: &str| {
        format!(
            "{LISTS}setting: {first} | Pause | 7 in 1..9 | Unused.\nsetting: {second} | Delay | on | Unused.\nset: think=20ms\n"
        )
    };
    let usual = run_of(&header("pause", "delay"), WORKLOAD, STORE, &["settle=1s"], &[]);
    let clashing = header("think_time", "convergence_time");
    let clashing = run_of(&clashing, WORKLOAD, STORE, &["settle=1s"], &[]);

    assert_eq!(clashing.parameters.get_integer("think_time"), 7);
    assert_eq!(clashing.parameters.get_span("think"), Span::millis(20));
    assert_eq!(play(&clashing).trace.timeline.operations, play(&usual).trace.timeline.operations);

    let labs: &LabList = &[&yours::LAB, built_in()[0]];
    assert!(Run::parse(&clashing.to_text(None, None), labs).unwrap().run == clashing);
}

#[test]
fn a_search_finds_and_shrinks_a_learner_s_bug() {
    let unflushed = STORE.replace("flush()", "pass");
    let forgetful = STORE.replace("pothole(\"forget\")", "True");
    for program in [unflushed, forgetful] {
        let run = run_of(LISTS, WORKLOAD, &program, &[], &[]);
        let mut search = FailureSearch::for_challenge(&run, SearchBudget::Events(50_000));
        while !search.advance_and_check_done(10_000) && !search.has_passed() {}
        let (failure, ..) = search.smallest_failure().expect("the bug is found");
        assert!(failure.has_same_lab(&run));
        assert!(failure.commands.len() <= 8, "{:?}", failure.commands);
        assert!(violated_guarantees(&failure, failure.seed).contains("linearizable"));
    }
    let correct = run_of(LISTS, WORKLOAD, STORE, &[], &[]);
    let mut search =
        FailureSearch::for_challenge(&correct, SearchBudget::Events(pick_by_test_depth(20_000, 500_000)));
    while !search.poll_verdict(10_000) {}
    assert!(search.has_passed() && search.doubt().is_none());
}

#[test]
fn a_workload_s_client_is_metered() {
    for (body, expected) in [
        ("while True: pass", "steps"),
        ("for _ in range(100_000): pass", "has used all the steps"),
        ("return 'get ' + 'x' * 5000", "longer than 4000 bytes"),
        ("return ('get', 'x')", "must return a string"),
        ("return 'put x 1'", "“put” is not a client request"),
    ] {
        let workload = WORKLOAD.replace("self.value += 100", &format!("{body}\n        return None"));
        let run = run_of(LISTS, &workload, STORE, &["think_time=10ms", "clients=1"], &[]);
        let mut simulation = run.lab().start(run.simulator_setup());
        let end = RunPosition::end_of(Time::millis(20_000));
        let stop = simulation.advance(end, u64::MAX, &mut TraceRecorder::discarding());
        assert!(
            matches!(&stop, sim::lab::StopReason::Stuck(why) if why.contains(expected)),
            "{body}: {stop:?}"
        );
    }
}

#[test]
fn a_mistake_is_named_with_its_line() {
    for (line, expected) in [
        ("---", "no “---” lines"),
        ("workload: lists", "no “workload:” line"),
        ("history: list", "should be lists, or a Maelstrom workload"),
        ("safety: serializable", "cannot decide “serializable”"),
        ("safety: linearizable", "already a guarantee"),
        ("request: put key=x | {who} puts | Puts.", "Use “admin:”"),
        ("admin: move to=3 | {who} moves | Moves.", "already a request"),
        ("admin: join type=3 | {who} joins | Joins.", "Choose another name"),
        ("setting: log size | Size | on | Two words.", "should be one word"),
        ("nodes: 1..999", "1 to 25 nodes"),
        ("columns: n1 | | n2", "every column"),
    ] {
        let error = own::load(&format!("{LISTS}{line}"), WORKLOAD).unwrap_err();
        assert!(error.message.contains(expected), "{error}");
        assert_eq!((error.is_in_workload, error.line), (false, Some(10)), "{error}");
    }
    assert!(own::load("history: lists", WORKLOAD).unwrap_err().message.contains("“safety: linearizable”"));
    for (workload, line, expected) in [
        (WORKLOAD.replace("class Client:", "class Client"), Some(4), ""),
        (WORKLOAD.replace("import random", "while True: pass"), Some(1), "steps"),
        (WORKLOAD.replace("class Checker", "class Judge"), None, "“class Checker”"),
        ("# padding\n".repeat(7_000), None, "limited to 64 kB"),
    ] {
        let error = own::load(LISTS, &workload).unwrap_err();
        assert!(error.is_in_workload && error.line == line && error.message.contains(expected), "{error}");
    }
}
