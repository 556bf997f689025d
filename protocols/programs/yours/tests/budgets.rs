//! The budgets for a whole run stop programs that stay within the limits of each single event, and spare a real protocol.

use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use testkit::pick_by_test_depth;
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};
use yours::LAB;

fn run(code: &str, seconds: u64, settings: &[&str], commands: &[&str]) -> FinishedRun {
    // A run in which every node has stopped would go quiet before its end, so a last command keeps it going.
    let last = format!("{}s reseed 1", seconds + 1);
    let commands = [commands, &[&last]].concat();
    let mut setup =
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(seconds * 1_000), settings, &commands);
    setup.parameters.set_code(Some(ProgramSource::new(code)));
    run_to_end(&LAB, setup)
}

/// A program that runs this every millisecond. `this.text` is a string of 60 kB.
fn every_millisecond(body: &str) -> String {
    format!(
        "fn start() {{ this.text = \"\"; this.text.pad(60000, 'x'); this.all = []; set_timer(\"t\", 1); }}\n\
         fn request(r) {{ reply(r, #{{ echo: r.echo }}); }}\n\
         fn timer(name) {{ set_timer(\"t\", 1); {body} }}"
    )
}

/// Asserts that a ten-minute run is stopped within its first seconds, for the given reason.
fn assert_stopped(code: &str, commands: &[&str], reason: &str) {
    let played = run(code, 600, &["workload=echo"], commands);
    let first = played.trace.violations.first().unwrap_or_else(|| panic!("nothing stopped {code}"));
    assert!(first.sentence.contains(reason), "{code}: {}", first.sentence);
    assert!(first.at < Time::millis(20_000), "{code}: stopped only at {}", first.at);
    assert!(played.trace.events.len() < 300_000, "{code}: {} events", played.trace.events.len());
}

#[test]
fn a_message_storm_is_named() {
    let storm = "fn start() { message(0); } fn request(r) {}\n\
                 fn message(m) { for n in others() { send(n, #{ type: \"gossip\" }); } }";
    assert_stopped(storm, &[], "line 2 of its program: the nodes are causing a message storm");
}

#[test]
fn a_busy_timer_exhausts_the_steps() {
    assert_stopped(&every_millisecond("for i in 0..9000 {}"), &[], "too much computation");
}

#[test]
fn bytes_are_counted_wherever_they_go() {
    for (body, reason) in [
        ("send(\"n1\", #{ type: \"x\", text: this.text });", "too many bytes sent"),
        ("send(\"c1\", #{ type: \"x\", text: this.text });", "replies to clients"),
        ("this.all.push(this.text);", "too large"),
        ("write(`${now()}`, this.text); flush();", "the disk is full"),
        ("write(\"key\", this.text + now());", "not synced"),
        ("for i in 0..20 { log(this.text); }", "too much output"),
    ] {
        assert_stopped(&every_millisecond(body), &[], reason);
    }
}

#[test]
fn held_messages_cannot_fill_the_memory() {
    let code = every_millisecond(
        "if this.all == [] { this.all.pad(20, #{ a: 1 }); } send(\"n1\", #{ type: \"x\", all: this.all });",
    );
    let played = run(&code, 9, &["workload=echo"], &["0s hold all"]);
    assert!(played.trace.violations[0].sentence.contains("waiting to be delivered"));
}

#[test]
fn rewriting_an_unchanged_state_needs_no_flush() {
    let code = every_millisecond("this.all = []; this.all.pad(500, 1); write(\"state\", this);");
    let played = run(&code, 3, &["workload=echo", "nodes=1"], &[]);
    assert!(played.trace.violations.is_empty(), "{}", played.trace.violations[0].sentence);
}

#[test]
fn clients_that_send_nothing_add_nothing_to_the_budget() {
    let settings =
        ["workload=echo", "load=off", "think_time=1ms", "clients=12", "latency_min=0s", "latency_max=0s"];
    let played = run(&every_millisecond("if me() != \"n3\" { for i in 0..9000 {} }"), 2, &settings, &[]);
    assert!(played.trace.violations[0].sentence.contains("too much computation"));
}

#[test]
fn a_huge_wrong_reply_gets_a_short_verdict() {
    let code = "fn request(r) { let s = \"\"; s.pad(60000, 'x'); let a = [[0, s]]; a.pad(2000, [0, 1]);\n\
                if r.type == \"poll\" { let msgs = #{ \"0\": a }; msgs[s] = a; reply(r, #{ msgs: msgs }); } }";
    let mut played = None;
    let allocated = allocation_counter::measure(|| {
        played = Some(run(code, 1, &["workload=kafka", "load=off"], &["0.1s poll c1 0 0"]))
    });
    let violations = played.unwrap().trace.violations;
    assert!(
        violations[0].sentence.contains("no client sent it")
            && violations.iter().all(|it| it.sentence.len() < 400)
    );
    assert!(allocated.bytes_max < 16 << 20, "{allocated:?}");
}

#[test]
fn a_restart_does_not_renew_the_budget() {
    let restarts: Vec<String> = (1..=100).map(|ms| format!("{ms}ms restart n1")).collect();
    let restarts: Vec<&str> = restarts.iter().map(String::as_str).collect();
    let played = run("fn start() { loop {} } fn request(r) {}", 1, &["workload=echo"], &restarts);
    let stops = |reason| {
        played.trace.facts.iter().filter(|it| it.name == "fails" && it.sentence.contains(reason)).count()
    };
    assert!((20..=22).contains(&stops("infinite loop")), "{}", stops("infinite loop"));
    assert!(stops("too much computation") > 70);
}

#[test]
fn an_idle_timer_every_millisecond_is_within_the_budget() {
    let played =
        run(&every_millisecond("this.count = now();"), pick_by_test_depth(3, 120), &["workload=echo"], &[]);
    assert!(played.trace.violations.is_empty(), "{}", played.trace.violations[0].sentence);
}

/// This Raft has no snapshots, writes its whole log for each entry, and replays the whole log after a restart.
#[test]
fn a_raft_runs_for_ten_minutes() {
    let seconds = pick_by_test_depth(30, 600);
    let faults: Vec<String> = (1..=3)
        .flat_map(|node| {
            let at = seconds - 20 + 4 * node;
            [format!("{at}s crash n{node}"), format!("{}s restart n{node}", at + 1)]
        })
        .collect();
    let faults: Vec<&str> = faults.iter().map(String::as_str).collect();
    let played = run(include_str!("data/raft.rhai"), seconds, &["workload=lin-kv", "clients=6"], &faults);
    let stop = played.trace.facts.iter().find(|fact| fact.name == "fails");
    assert!(stop.is_none(), "{}", stop.unwrap().sentence);
    let answers = played.trace.facts.iter().filter(|fact| fact.name == "response-received").count() as u64;
    assert!(answers > 5 * seconds, "{answers} answers");
}

/// Counts bytes allocated, because copying a node's log or disk is what would make later events slower.
#[test]
fn an_event_costs_no_more_as_the_log_grows() {
    use sim::trace::TraceRecorder;
    for program in [include_str!("data/raft.rhai"), include_str!("bugs/paxos.rhai")] {
        let period = pick_by_test_depth(6_000, 60_000);
        let mut setup =
            build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(10 * period), &["workload=lin-kv"], &[]);
        setup.parameters.set_code(Some(ProgramSource::new(program)));
        let mut world = sim::Lab::start(&LAB, setup);
        let bytes_per_event = [1, 2, 9, 10].map(|periods| {
            let (before, until) = (world.events().0, sim::RunPosition::at(Time::millis(periods * period)));
            let allocated = allocation_counter::measure(|| {
                world.advance(until, u64::MAX, &mut TraceRecorder::discarding());
            });
            allocated.bytes_total / (world.events().0 - before)
        });
        assert!(bytes_per_event[3] * 100 <= bytes_per_event[1] * 110, "{bytes_per_event:?}");
    }
}

#[test]
fn a_crash_keeps_the_flushed_part_of_an_appended_log() {
    let program = r#"
        fn start(disk) { log(disk.log); }
        fn request(r) {
            for item in 0..40 { disk_append("log", item); }
            disk_truncate("log", 2);
            disk_truncate("log", 9);
            disk_append("log", "last");
            flush();
            disk_append("log", "unflushed");
            reply(r, #{ echo: r.echo });
        }"#;
    let commands = ["0.1s echo c1 hello", "1s crash n1 keep 0", "1.1s restart n1"];
    let played = run(program, 2, &["workload=echo", "nodes=1", "clients=1", "load=off"], &commands);
    let logged = played.trace.facts.iter().rfind(|fact| fact.name == "logs").unwrap();
    assert!(logged.sentence.contains("[0 1 last]"), "{}", logged.sentence);
}

#[test]
fn appending_is_limited_to_arrays_and_by_the_size_of_the_disk() {
    assert_stopped(&every_millisecond(r#"write("log", 7); disk_append("log", 8);"#), &[], "need an array");
    assert_stopped(&every_millisecond(r#"disk_append("log", this.text); flush();"#), &[], "disk is full");
}
