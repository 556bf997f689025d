//! Tests multi-region replication under every fault that it claims to tolerate.

use crate::support::{broken, measure, scripted, shown_as_wrong};
use replication::regions::{Fact, LAB};
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{Lab, Parameters, Span, Time};
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, guarantee_held_with_seed, high_chaos_run, run_to_end,
};

tests::conformance!(LAB);

#[test]
fn guarantees_hold_for_every_placement_and_read_mode() {
    for copies in ["copies=regions", "copies=zones", "copies=standby"] {
        assert_guarantees_hold_under_chaos(&LAB, 60, &[copies, "reads=leader", "think_time=60ms"]);
        assert_guarantees_hold_under_chaos(
            &LAB,
            40,
            &[copies, "think_time=60ms", "max_staleness=1s", "closed_timestamp_lag=0s"],
        );
    }
}

#[test]
fn guarantees_hold_under_frequent_leader_changes() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["reads=leader", "beat=20ms", "patience=400ms", "think_time=20ms", "clients=6"],
    );
}

#[test]
fn a_scan_finds_violations() {
    for pothole in ["non_voters_everywhere=on", "keys_in_global_metadata=on", "repair_abroad=on"] {
        assert_full_scan_detects_violations(&LAB, &[pothole], &["data-residency"]);
    }
}

/// The regions exist from the start, so commands can name them and messages between them take longer.
#[test]
fn the_lab_begins_with_its_regions() {
    let parameters = Parameters::defaults(LAB.parameters());
    let check = |text: &str| LAB.check_in(&sim::command::parse_command(text).unwrap(), &parameters, &[]);
    assert!(check("partition east | west").is_ok());
    assert!(check("partition east | north").unwrap_err().to_string().contains("west"));
    let set = ["load=off", "copies=standby", "reads=leader"];
    let took = |commands: &[&str]| {
        let run =
            run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(9_000), &set, commands));
        let first = run.trace.timeline.operations.first().cloned().unwrap();
        first.completed.map(|at| at.since(first.invoked).0 / 1_000_000)
    };
    let far = took(&["1s put c2 list=milk"]).unwrap();
    assert!((66..80).contains(&far), "{far} ms");
    assert!(took(&["0.5s apart east west 0s", "1s put c2 list=milk"]).unwrap() < 20);
    assert_eq!(took(&["0.9s partition west", "1s put c2 list=milk"]), Some(5_000), "c2 gives up");
}

/// If clients in Europe can reach only one of two clouds, as in Russia in April 2018, that cloud forwards their requests.
#[test]
fn a_client_who_cannot_reach_one_cloud_asks_the_other() {
    let commands = ["0.5s partition c3 | n1 n2 n3 n5 n6 n7", "1s put c3 list=milk", "4s get c1 list"];
    let run = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(6_000), &["load=off"], &commands),
    );
    let told = run.trace.timeline.operations.iter().map(|it| it.output.first().map(ToString::to_string));
    assert_eq!(told.collect::<Vec<_>>(), [None, Some("milk".to_owned())]);
    assert!(
        run.trace
            .facts
            .iter()
            .any(|fact| fact.sentence.to_string() == "c3 resends the request “write milk” to n4")
    );
}

/// n4, n5 and n6 are three of the five voters, and can reach each other.
#[test]
fn a_connected_majority_keeps_accepting_writes() {
    let heard_but_deaf = ["5s cut west->east", "5s cut europe->east"];
    let home_reaches_too_few =
        ["2s crash n2", "2s partition n1 | n4 n5 n6", "8s reconnect", "8s partition n1 | n4 n6"];
    for commands in [&heard_but_deaf[..], &home_reaches_too_few] {
        for seed in 1..=pick_by_test_depth(1, 5) {
            let set = ["clients=2", "reads_share=0"];
            let run = run_to_end(
                &LAB,
                build_run_setup(&LAB, seed, ChaosLevel::None, Time::millis(40_000), &set, commands),
            );
            let of_west = run.trace.timeline.operations.iter().filter(|it| it.client.number() == 2);
            let late: Vec<_> = of_west.filter(|it| it.invoked > Time::millis(16_000)).collect();
            let is_quick =
                |it: &&OperationRecord| it.completed.is_none_or(|at| at.since(it.invoked) < Span::secs(2));
            assert!(late.len() > 20 && late.iter().all(is_quick), "{commands:?}, seed {seed}");
        }
    }
}

#[test]
fn a_client_in_europe_sends_eu_only_rows_only_to_europe() {
    let commands = ["1s crash n5", "4s put c3 eu/anna=milk"];
    let run = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(8_000), &["load=off"], &commands),
    );
    let asked = run.trace.facts.iter().filter(|fact| matches!(fact.name, "request-sent" | "retried"));
    assert_eq!(asked.map(|fact| fact.values[1].to_string()).collect::<Vec<_>>(), ["n5", "n6"]);
    assert_eq!(run.trace.timeline.operations[0].outcome, OperationOutcome::Ok);
}

/// Follower reads may be stale, so the clients' history alone cannot reveal a lost write.
#[test]
fn a_lost_write_is_reported_even_with_follower_reads() {
    let commands = ["1s partition n1 | n2 n4 n5 n6", "1.1s put c1 list=milk", "1.2s crash n1"];
    let broken = |pothole| {
        let run = build_run_setup(
            &LAB,
            1,
            ChaosLevel::None,
            Time::millis(6_000),
            &["load=off", pothole],
            &commands,
        );
        run_to_end(&LAB, run).violations().into_iter().map(|(name, _)| name).collect::<Vec<_>>()
    };
    assert_eq!(broken("promote_unfenced=on"), ["durability"]);
    assert_eq!(broken("promote_unfenced=off"), [""; 0]);
}

#[test]
fn an_idle_client_whose_reads_were_rejected_does_not_violate_progress() {
    let mut run = high_chaos_run(&LAB);
    run.chaos = ChaosLevel::None;
    run.parameters.assign("load=off").unwrap();
    let commands =
        ["456ms link all delay 3s", "1649ms get c1 list", "1721ms get c1 eu/a", "3001ms link all ok"];
    run.commands = commands.map(|command| sim::command::parse_timed_command(command).unwrap()).into();
    assert_eq!(guarantee_held_with_seed(&run, 1, "progress"), Some(true));
}

#[test]
fn a_lost_write_to_an_eu_only_row_is_reported() {
    // The acknowledgement comes before the failover, and then after it.
    for put in ["1.1s put c3 eu/anna=milk", "4.5s put c3 eu/anna=milk to n5"] {
        let commands = ["1s partition n5 | n6 n7", put, "5s reconnect"];
        let unfenced = scripted(&LAB, 7, "promote_unfenced=on", &commands);
        assert_eq!(broken(&unfenced), ["durability"], "{put}");
        assert_eq!(measure(&unfenced, "lost"), 1.0, "{put}");
        assert_eq!(broken(&scripted(&LAB, 7, "", &commands)), [""; 0], "{put}");
    }
}

#[test]
fn the_whiteboard_marks_data_outside_europe() {
    let wrong = |set| shown_as_wrong(&scripted(&LAB, 2, set, &["1s put c3 eu/anna=milk"]));
    assert_eq!(wrong("non_voters_everywhere=on")[..2], ["n4: eu/anna=milk", "n1: eu/anna=milk"]);
    assert_eq!(wrong("keys_in_global_metadata=on")[0], "n4 metadata: eu/anna");
    assert_eq!(wrong(""), [""; 0]);
}

/// With these seeds, n5 and n6 become candidates together, and each needs the other's vote.
#[test]
fn simultaneous_candidates_need_no_second_election() {
    for seed in [8, 9, 14] {
        let set = ["load=off", "copies=regions", "patience=500ms"];
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, seed, ChaosLevel::None, Time::millis(4_000), &set, &["1s crash east"]),
        );
        let facts = played.trace.facts_of_type::<Fact>();
        assert_eq!(
            facts.filter(|(_, _, fact)| matches!(fact, Fact::ElectionStarted { .. })).count(),
            2,
            "seed {seed}"
        );
    }
}
