//! Tests of chaos plans: determinism, variety across seeds, levels, and what may follow the heal.

use sim::command::chaos::{ChaosLevel, ChaosTargets, LEVEL_NAMES, plan_faults};
use sim::command::{ClockChange, Command, parse_timed_command};
use sim::lab::FaultClass;
use sim::protocol::ActorCounts;
use sim::{Time, TimedCommand};
use std::collections::{BTreeMap, BTreeSet};

const STAGE: ChaosTargets = ChaosTargets {
    population: ActorCounts { nodes: 5, spares: 2, clients: 3 },
    roles: &["leader"],
    lies: &["equivocate", "stale"],
};

const END: Time = Time::millis(20_000);

fn every_class() -> Vec<FaultClass> {
    vec![
        FaultClass::Crash,
        FaultClass::Partition,
        FaultClass::OneWayPartition,
        FaultClass::Loss,
        FaultClass::Duplication,
        FaultClass::Reordering,
        FaultClass::Delay,
        FaultClass::Pause,
        FaultClass::SlowNode,
        FaultClass::ClockDrift { limit_ppb: 200_000 },
        FaultClass::ClockStep,
        FaultClass::SlowDisk,
        FaultClass::FailingDisk,
        FaultClass::FullDisk,
        FaultClass::WipedDisk,
        FaultClass::Lies { limit: 1 },
        FaultClass::Verb { text: "add {node}", stream: 0x253f_f9d6_e52f_420f },
        FaultClass::Verb { text: "remove {node}", stream: 0x2cd2_cd96_c741_7f3c },
    ]
}

fn plan_of(seed: u64, level: ChaosLevel) -> Vec<TimedCommand> {
    plan_faults(seed, level, &every_class(), &STAGE, END)
}

/// Classifies a command finely enough to distinguish the fault classes.
fn kind(command: &Command) -> String {
    let text = command.to_string();
    let words: Vec<&str> = text.split(' ').collect();
    match command {
        Command::PartitionOneWay { .. } => "cut one way".to_owned(),
        Command::Link { .. } | Command::Clock { .. } | Command::Disk { .. } => {
            format!("{} {}", words[0], words[2])
        }
        _ => words[0].to_owned(),
    }
}

#[test]
fn the_same_seed_gives_the_same_plan_and_others_differ() {
    let mut seen = BTreeSet::new();
    for seed in 0..200 {
        let text: Vec<String> = plan_of(seed, ChaosLevel::Medium).iter().map(ToString::to_string).collect();
        assert_eq!(
            text,
            plan_of(seed, ChaosLevel::Medium).iter().map(ToString::to_string).collect::<Vec<_>>()
        );
        seen.insert(text.join("\n"));
    }
    assert_eq!(seen.len(), 200);
}

#[test]
fn a_plan_is_sorted_and_only_byzantine_faults_follow_its_heal() {
    let mut lasting = 0;
    for seed in 0..200 {
        for (level, _) in &LEVEL_NAMES[1..] {
            let plan = plan_of(seed, *level);
            assert!(plan.is_sorted_by_key(|timed| timed.at));
            let heal = Time::millis(16_000);
            let before = plan.partition_point(|timed| timed.at.at < heal);
            assert!(plan.iter().all(|timed| timed.at.at.0 % 1_000_000 == 0));
            assert_eq!((plan[before].at.at, &plan[before].command), (heal, &Command::Heal(Vec::new())));
            for after in &plan[before + 1..] {
                assert!(matches!(&after.command, Command::Byzantine { span: None, .. }), "{after}");
                lasting += 1;
            }
        }
    }
    assert!(lasting > 50, "{lasting}");
}

#[test]
fn levels_grow() {
    assert!(plan_of(1, ChaosLevel::None).is_empty());
    assert!(plan_faults(1, ChaosLevel::High, &[], &STAGE, END).is_empty());
    assert!(plan_faults(1, ChaosLevel::High, &every_class(), &STAGE, Time::ZERO).is_empty());
    let size = |level| (0..200).map(|seed| plan_of(seed, level).len()).sum::<usize>();
    let (low, medium, high) = (size(ChaosLevel::Low), size(ChaosLevel::Medium), size(ChaosLevel::High));
    assert!(low > 200 * 5 && 2 * low < medium && 3 * medium < 2 * high, "{low} {medium} {high}");
}

#[test]
fn every_class_appears_and_no_seed_has_all() {
    let mut counts: BTreeMap<String, u32> = BTreeMap::new();
    for seed in 0..200 {
        let kinds: BTreeSet<String> =
            plan_of(seed, ChaosLevel::Medium).iter().map(|t| kind(&t.command)).collect();
        kinds.into_iter().for_each(|kind| *counts.entry(kind).or_default() += 1);
    }
    let expected = [
        "crash",
        "restart",
        "partition",
        "cut one way",
        "link loss",
        "link duplicate",
        "link reorder",
        "link delay",
        "drop",
        "delay",
        "pause",
        "slow",
        "clock drift",
        "clock step",
        "disk slow",
        "disk fail",
        "disk full",
        "disk wipe",
        "byzantine",
        "add",
        "remove",
    ];
    for kind in expected {
        let count = counts.get(kind).copied().unwrap_or(0);
        let most = if kind == "restart" { 200 } else { 170 };
        assert!((20..=most).contains(&count), "{kind}: in {count} of 200 seeds");
    }
}

#[test]
fn alone_each_class_strikes_in_every_seed() {
    for class in every_class() {
        for seed in 0..50 {
            let plan = plan_faults(seed, ChaosLevel::Low, std::slice::from_ref(&class), &STAGE, END);
            assert!(plan.len() > 1, "{class:?} with seed {seed}");
        }
    }
}

#[test]
fn every_command_is_text_and_keeps_to_its_limits() {
    for seed in 0..300 {
        let plan = plan_of(seed, ChaosLevel::High);
        for timed in &plan {
            let text = timed.to_string();
            assert_eq!(parse_timed_command(&text).as_ref(), Ok(timed), "{text}");
            if let Command::Clock { change: ClockChange::Drift(ppb), .. } = &timed.command {
                assert!(ppb.abs() <= 200_000, "{text}");
            }
        }
        // The targets of the commands of one kind.
        let struck = |word: &str| -> Vec<String> {
            let of_kind = plan.iter().filter(|timed| kind(&timed.command) == word);
            of_kind.filter_map(|t| t.command.to_string().split(' ').nth(1).map(str::to_owned)).collect()
        };
        let liars: BTreeSet<String> = struck("byzantine").into_iter().collect();
        assert!(liars.len() <= 1, "more liars than promised: {liars:?}");
        assert!(struck("disk wipe").len() <= 1);
        let crashed: BTreeSet<String> = struck("crash").into_iter().collect();
        let restarted: BTreeSet<String> = struck("restart").into_iter().collect();
        for node in crashed.difference(&restarted) {
            // Its restart would have come after the heal, which restarts all nodes.
            let last =
                plan.iter().rfind(|t| t.command.to_string().starts_with(&format!("crash {node}"))).unwrap();
            assert!(last.at.at >= Time::millis(10_000), "{node} is not restarted");
        }
    }
}

#[test]
fn small_casts_and_long_runs_are_no_trouble() {
    let alone =
        ChaosTargets { population: ActorCounts { nodes: 1, spares: 0, clients: 0 }, roles: &[], lies: &[] };
    let nobody =
        ChaosTargets { population: ActorCounts { nodes: 0, spares: 0, clients: 0 }, roles: &[], lies: &[] };
    for seed in 0..testkit::pick_by_test_depth(2, 100) {
        for stage in [&alone, &nobody] {
            for end in [Time(1), Time::millis(3), Time::millis(100), END] {
                plan_faults(seed, ChaosLevel::High, &every_class(), stage, end);
            }
        }
        let days =
            plan_faults(seed, ChaosLevel::High, &every_class(), &STAGE, Time::millis(1_000 * 3_600_000));
        assert!(days.len() < 40_000, "{}", days.len());
        plan_faults(seed, ChaosLevel::High, &every_class(), &STAGE, Time::MAX);
    }
}

#[test]
fn what_a_class_does_does_not_depend_on_the_others() {
    for seed in 0..50 {
        let all = plan_of(seed, ChaosLevel::Medium);
        let two =
            plan_faults(seed, ChaosLevel::Medium, &[FaultClass::Pause, FaultClass::SlowNode], &STAGE, END);
        let pauses = |plan: &[TimedCommand]| -> Vec<String> {
            plan.iter().filter(|t| kind(&t.command) == "pause").map(ToString::to_string).collect()
        };
        let (among_all, among_two) = (pauses(&all), pauses(&two));
        assert!(among_all == among_two || among_all.is_empty(), "seed {seed}");
    }
}

#[test]
fn levels_have_names() {
    for (level, name) in LEVEL_NAMES {
        assert_eq!((name.parse(), level.to_string()), (Ok(level), name.to_owned()));
    }
    assert!("extreme".parse::<ChaosLevel>().unwrap_err().to_string().contains("medium"));
}
