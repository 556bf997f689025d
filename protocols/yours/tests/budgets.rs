//! The budgets for a whole run stop programs that stay within the limits of each single event, and spare a real protocol.

use sim::Time;
use sim::chaos::Level;
use sim::code::Code;
use testkit::by_depth;
use tests::play::{Played, play, setup};
use yours::LAB;

fn run(code: &str, seconds: u64, settings: &[&str], commands: &[&str]) -> Played {
    let mut setup = setup(&LAB, 1, Level::None, Time::millis(seconds * 1_000), settings, commands);
    setup.parameters.set_code(Some(Code::new(code)));
    play(&LAB, setup)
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
    assert_stopped(storm, &[], "line 2 of its program: message storm");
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
        ("write(\"key\", this.text);", "not synced"),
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
    let played = run(&every_millisecond("this.count = now();"), by_depth(3, 120), &["workload=echo"], &[]);
    assert!(played.trace.violations.is_empty(), "{}", played.trace.violations[0].sentence);
}

/// This Raft has no snapshots, writes its whole log for each entry, and replays the whole log after a restart.
#[test]
fn a_raft_runs_for_ten_minutes() {
    let seconds = by_depth(30, 600);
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
    let answers = played.trace.facts.iter().filter(|fact| fact.name == "answered").count() as u64;
    assert!(answers > 5 * seconds, "{answers} answers");
}
