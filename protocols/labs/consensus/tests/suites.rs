//! Randomised scenarios from well-known Raft test suites: leaders that crash right after election, lossy and slow networks, and
//! membership changes under load. No acknowledged write may be lost, and the history must be linearizable.

use consensus::raft::LAB;
use sim::command::chaos::ChaosLevel;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::trace::timeline_data::OperationOutcome;
use sim::{Span, Time};
use testkit::pick_by_test_depth;
use tests::run_helpers::{build_run_setup, run_to_end};

/// Builds a scenario as a list of timed commands.
struct Scenario {
    seed: u64,
    draw: KeyedRng,
    now: Time,
    commands: Vec<String>,
}

impl Scenario {
    fn new(seed: u64) -> Self {
        Self {
            seed,
            draw: KeyedRng::new(
                seed,
                RandomPurpose::RandomFaultInjection,
                sim::trace::digest::hash_of("suites"),
                0,
                0,
            ),
            now: Time::ZERO,
            commands: Vec::new(),
        }
    }

    fn after(&mut self, span: Span) -> &mut Self {
        self.now += span;
        self
    }

    /// Advances by a random time between `from` and `to` milliseconds.
    fn after_random(&mut self, from: u64, to: u64) -> &mut Self {
        let wait = self.draw.random_between(from, to);
        self.after(Span::millis(wait))
    }

    /// Picks a random node number from 1 to 5.
    fn random_node(&mut self) -> u64 {
        1 + self.draw.random_below(5)
    }

    fn command(&mut self, command: &str) {
        self.commands.push(format!("{}us {command}", self.now.0 / 1_000));
    }

    /// Applies the link setting `how` to the links from `node` to the other four nodes.
    fn degrade_links(&mut self, node: u64, how: &str) {
        for other in (1..=5).filter(|other| *other != node) {
            self.command(&format!("link n{node}→n{other} {how}"));
        }
    }

    /// Runs the scenario, then heals all faults and lets the cluster converge. Asserts that no guarantee was violated and that
    /// at least `min_acknowledged` requests succeeded.
    fn run_and_check(mut self, set: &[&str], min_acknowledged: usize) {
        let seed = self.seed;
        self.after(Span::millis(100)).command("heal");
        let end = self.now + Span::secs(10);
        let commands: Vec<&str> = self.commands.iter().map(String::as_str).collect();
        let played = run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, end, set, &commands));
        assert!(played.violations().is_empty(), "seed {seed}: {:?}", played.violations());
        assert_eq!(played.main_guarantee_verdict(), "linearizable", "seed {seed}");
        assert!(played.simulation.scan().is_empty(), "seed {seed}");
        let ok =
            played.trace.timeline.operations.iter().filter(|o| o.outcome == OperationOutcome::Ok).count();
        assert!(ok >= min_acknowledged, "seed {seed}: only {ok} requests were told ok");
    }
}

/// MIT's Figure8: the leader crashes, usually within 13 ms, and crashed nodes restart before a majority is down.
#[test]
fn leaders_crash_right_after_election() {
    for seed in 0..pick_by_test_depth(1, 4) {
        let mut scenario = Scenario::new(seed);
        for _ in 0..250 {
            let max_millis = if scenario.draw.random_below(10) == 0 { 500 } else { 13 };
            scenario.after_random(0, max_millis).command("crash @leader");
            scenario.after(Span::millis(20));
            // The leader is not known here, so restart three of the five nodes. Running nodes ignore the command.
            let first = scenario.random_node();
            for node in first..first + 3 {
                scenario.command(&format!("restart n{}", 1 + node % 5));
            }
        }
        scenario.run_and_check(&["nodes=5", "clients=4"], 20);
    }
}

/// MIT's Figure8Unreliable: the leader is repeatedly partitioned, while links lose 10 % of messages and delay most replies.
#[test]
fn leaders_are_partitioned_on_a_lossy_slow_network() {
    for seed in 0..pick_by_test_depth(1, 4) {
        let mut scenario = Scenario::new(seed);
        scenario.command("link all loss 10%");
        for round in 0..200 {
            if round == 60 {
                scenario.command("link all delay 300ms loss 10% reorder 60%");
            }
            let max_millis = if round % 10 == 0 { 500 } else { 26 };
            let span = scenario.draw.random_between(20, 620);
            scenario.after_random(0, max_millis).command(&format!("partition @leader for {span}ms"));
        }
        scenario.run_and_check(&["nodes=5", "clients=4"], 10);
    }
}

/// MIT's Churn: nodes crash, restart and are partitioned while clients write. Every acknowledged write must survive.
#[test]
fn nodes_come_and_go_while_clients_write() {
    for seed in 0..pick_by_test_depth(1, 4) {
        let mut scenario = Scenario::new(seed);
        for _ in 0..60 {
            let node = scenario.random_node();
            match scenario.draw.random_below(3) {
                0 => scenario.command(&format!("cut n{node} for 700ms")),
                1 => {
                    scenario.command(&format!("crash n{node}"));
                    scenario.after_random(0, 300).command(&format!("restart n{node}"));
                }
                _ => scenario.degrade_links(node, "delay 80ms loss 20% for 500ms"),
            }
            scenario.after_random(100, 300);
        }
        scenario.run_and_check(&["nodes=5", "clients=6"], 60);
    }
}

/// HashiCorp's fuzzy tests: grow from three members to five and shrink again under load, removing the leader and a partitioned
/// node.
#[test]
fn members_come_and_go_under_load() {
    for seed in 0..pick_by_test_depth(1, 4) {
        let mut scenario = Scenario::new(seed);
        scenario.after(Span::secs(1)).command("add n4");
        scenario.after(Span::millis(700)).command("add n5");
        scenario.after(Span::millis(700)).command("transfer n4");
        scenario.after(Span::millis(700)).command("partition n5");
        scenario.after(Span::millis(300)).command("remove n5");
        scenario.after(Span::millis(900)).command("mend");
        scenario.after(Span::millis(300)).command("remove @leader");
        scenario.after(Span::millis(1_500)).command("add n5");
        for target in [2, 3, 5, 2] {
            scenario.after_random(300, 700).command(&format!("transfer n{target}"));
        }
        scenario.run_and_check(&["nodes=3", "spares=2", "clients=6"], 60);
    }
}

/// HashiCorp's fuzzy tests: ten times, the leader is partitioned and another node is slowed, so that late votes decide the
/// election.
#[test]
fn leaders_are_partitioned_ten_times() {
    for seed in 0..pick_by_test_depth(1, 4) {
        let mut scenario = Scenario::new(seed);
        scenario.after(Span::secs(1));
        for round in 0..10 {
            let other = scenario.random_node();
            scenario.command("partition @leader for 1500ms");
            scenario.degrade_links(other, &format!("delay {}ms for 1200ms", 200 + 100 * (round % 5)));
            scenario.after(Span::millis(2_200));
        }
        scenario.run_and_check(&["nodes=5", "clients=6"], 60);
    }
}
