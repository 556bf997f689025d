//! The rounds that well-known suites play with Raft at random: leaders killed as they begin, networks that lose and keep
//! back, members that come and go under load. Everything acknowledged is there, and the history is linearizable.

use consensus::raft::LAB;
use sim::chaos::Level;
use sim::random::{Draw, Purpose};
use sim::story::Outcome;
use sim::{Span, Time};
use testkit::by_depth;
use tests::play::{play, setup};

/// One suite's round after round, as commands.
struct Rounds {
    seed: u64,
    draw: Draw,
    now: Time,
    commands: Vec<String>,
}

impl Rounds {
    fn new(seed: u64) -> Self {
        Self {
            seed,
            draw: Draw::new(seed, Purpose::Chaos, sim::digest::of("suites"), 0, 0),
            now: Time::ZERO,
            commands: Vec::new(),
        }
    }

    fn after(&mut self, span: Span) -> &mut Self {
        self.now += span;
        self
    }

    /// Some time between these two, in milliseconds.
    fn a_while(&mut self, from: u64, to: u64) -> &mut Self {
        let wait = self.draw.between(from, to);
        self.after(Span::millis(wait))
    }

    /// One of five nodes.
    fn any(&mut self) -> u64 {
        1 + self.draw.below(5)
    }

    fn say(&mut self, command: &str) {
        self.commands.push(format!("{}us {command}", self.now.0 / 1_000));
    }

    /// The links from one of five nodes to the others.
    fn slow(&mut self, node: u64, how: &str) {
        for other in (1..=5).filter(|other| *other != node) {
            self.say(&format!("link n{node}→n{other} {how}"));
        }
    }

    /// Plays them, and some time for all to come together; nothing broke, and so many requests were told ok.
    fn hold(mut self, set: &[&str], least: usize) {
        let seed = self.seed;
        self.after(Span::millis(100)).say("heal");
        let end = self.now + Span::secs(10);
        let commands: Vec<&str> = self.commands.iter().map(String::as_str).collect();
        let played = play(&LAB, setup(&LAB, seed, Level::None, end, set, &commands));
        assert!(played.broken().is_empty(), "seed {seed}: {:?}", played.broken());
        assert_eq!(played.verdict(), "linearizable", "seed {seed}");
        assert!(played.running.scan().is_empty(), "seed {seed}");
        let ok = played.trace.story.operations.iter().filter(|o| o.outcome == Outcome::Ok).count();
        assert!(ok >= least, "seed {seed}: only {ok} requests were told ok");
    }
}

/// MIT, Figure8: whoever leads is killed, mostly within 13 ms, and those that are down come back before a majority is.
#[test]
fn leaders_killed_as_they_begin() {
    for seed in 0..by_depth(1, 4) {
        let mut rounds = Rounds::new(seed);
        for _ in 0..250 {
            let most = if rounds.draw.below(10) == 0 { 500 } else { 13 };
            rounds.a_while(0, most).say("crash @leader");
            rounds.after(Span::millis(20));
            // Who led is not known here: of five, three are asked to start again, and who is up takes no notice.
            let first = rounds.any();
            for node in first..first + 3 {
                rounds.say(&format!("restart n{}", 1 + node % 5));
            }
        }
        rounds.hold(&["nodes=5", "clients=4"], 20);
    }
}

/// MIT, Figure8Unreliable: whoever leads is cut off, over links of which one message in ten is lost and most answers come
/// late.
#[test]
fn leaders_killed_over_links_that_lose_and_keep_back() {
    for seed in 0..by_depth(1, 4) {
        let mut rounds = Rounds::new(seed);
        rounds.say("link all loss 10%");
        for round in 0..200 {
            if round == 60 {
                rounds.say("link all delay 300ms loss 10% reorder 60%");
            }
            let most = if round % 10 == 0 { 500 } else { 26 };
            let span = rounds.draw.between(20, 620);
            rounds.a_while(0, most).say(&format!("cut @leader for {span}ms"));
        }
        rounds.hold(&["nodes=5", "clients=4"], 10);
    }
}

/// MIT, Churn: nodes stop, start and are cut off all the time while clients write; whatever a client was told is kept.
#[test]
fn nodes_come_and_go_while_clients_write() {
    for seed in 0..by_depth(1, 4) {
        let mut rounds = Rounds::new(seed);
        for _ in 0..60 {
            let node = rounds.any();
            match rounds.draw.below(3) {
                0 => rounds.say(&format!("cut n{node} for 700ms")),
                1 => {
                    rounds.say(&format!("crash n{node}"));
                    rounds.a_while(0, 300).say(&format!("restart n{node}"));
                }
                _ => rounds.slow(node, "delay 80ms loss 20% for 500ms"),
            }
            rounds.a_while(100, 300);
        }
        rounds.hold(&["nodes=5", "clients=6"], 60);
    }
}

/// hashicorp, fuzzy: from three members to five and back under load, with the leader removed and one that is cut off.
#[test]
fn members_come_and_go_under_load() {
    for seed in 0..by_depth(1, 4) {
        let mut rounds = Rounds::new(seed);
        rounds.after(Span::secs(1)).say("add n4");
        rounds.after(Span::millis(700)).say("add n5");
        rounds.after(Span::millis(700)).say("transfer n4");
        rounds.after(Span::millis(700)).say("cut n5");
        rounds.after(Span::millis(300)).say("remove n5");
        rounds.after(Span::millis(900)).say("mend");
        rounds.after(Span::millis(300)).say("remove @leader");
        rounds.after(Span::millis(1_500)).say("add n5");
        for target in [2, 3, 5, 2] {
            rounds.a_while(300, 700).say(&format!("transfer n{target}"));
        }
        rounds.hold(&["nodes=3", "spares=2", "clients=6"], 60);
    }
}

/// hashicorp, fuzzy: the leader and one more are cut off ten times, and slow votes decide.
#[test]
fn leaders_cut_off_ten_times() {
    for seed in 0..by_depth(1, 4) {
        let mut rounds = Rounds::new(seed);
        rounds.after(Span::secs(1));
        for round in 0..10 {
            let other = rounds.any();
            rounds.say("cut @leader for 1500ms");
            rounds.slow(other, &format!("delay {}ms for 1200ms", 200 + 100 * (round % 5)));
            rounds.after(Span::millis(2_200));
        }
        rounds.hold(&["nodes=5", "clients=6"], 60);
    }
}
