//! Tests chain and primary-backup replication under every fault that they claim to tolerate.

use crate::support::{broken, facts, last_output, measure, outcomes, panel_at_end, scripted, shown_as_wrong};
use replication::chain::LAB;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::whiteboard::{Diagram, ItemStyle};
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

tests::conformance!(LAB);

#[test]
fn guarantees_hold_if_a_primary_waits_for_all() {
    let reached = assert_guarantees_hold_under_chaos(&LAB, 150, &["copies=primary"]);
    assert!(reached.contains("server-rejoins"));
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["copies=primary", "promote=next", "nodes=5", "clients=5", "think_time=60ms"],
    );
    // With a short failure timeout, a new primary is chosen before the others have learned of the previous one.
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &[
            "copies=primary",
            "promote=next",
            "nodes=5",
            "beat=20ms",
            "failure_timeout=150ms",
            "think_time=10ms",
        ],
    );
}

#[test]
fn guarantees_hold_on_busy_chains_of_any_length() {
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=7", "clients=6", "think_time=50ms"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=1"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=2", "reads=one", "think_time=50ms"]);
}

#[test]
fn a_scan_finds_violations() {
    assert_full_scan_detects_violations(&LAB, &["no_deduplication=on"], &["update-propagation"]);
    assert_full_scan_detects_violations(&LAB, &["ack_before_replication=on"], &["durability"]);
}

const SURVIVES: &str = "durability";

#[test]
fn without_a_standby_wait_one_blocks_and_semi_sync_falls_back() {
    let outcome = |wait: &str, more: &[&str]| {
        let commands = [&["1s crash n2", "1s crash n3", "3s put c1 list=tea"], more].concat();
        outcomes(&scripted(&LAB, 5, &format!("copies=primary sync_standbys={wait}"), &commands))[0]
    };
    assert_ne!(outcome("one", &[]), OperationOutcome::Ok);
    assert_eq!(outcome("one", &["4s restart n2"]), OperationOutcome::Ok);
    assert_eq!(outcome("semi-sync", &[]), OperationOutcome::Ok);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["copies=primary", "sync_standbys=one"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["copies=primary", "sync_standbys=semi-sync"]);
}

#[test]
fn a_write_that_a_deposed_primary_acknowledges_is_lost() {
    let commands = [
        "1s put c1 list=milk",
        "1.5s partition n1 | n2 n3 n4",
        "2.5s put c1 list=tea",
        "5s get c2 list to n2",
    ];
    for set in ["ack_before_replication=on", "sync_standbys=none"] {
        let played = scripted(&LAB, 6, &format!("copies=primary reads=one {set}"), &commands);
        assert_eq!(last_output(&played).as_deref(), Some("milk"), "{set}");
        assert_eq!((broken(&played), measure(&played, "lost")), (vec![SURVIVES], 1.0), "{set}");
    }
}

#[test]
fn promoting_a_stale_standby_loses_only_asynchronous_writes() {
    let commands = [
        "1s put c1 list=milk",
        "1.5s partition n1 | n3 for 1s",
        "1.6s put c1 list=tea",
        "2s promote n3",
        "4.5s get c2 list to n1",
    ];
    for (wait, read, lost) in [("none", "milk", 1.0), ("all", "tea", 0.0)] {
        let played = scripted(&LAB, 5, &format!("copies=primary sync_standbys={wait}"), &commands);
        assert!(facts(&played, "role-assigned").iter().any(|fact| fact.starts_with("n3 is the primary")));
        assert_eq!((last_output(&played).as_deref(), measure(&played, "lost")), (Some(read), lost), "{wait}");
    }
}

#[test]
fn manual_failovers_are_safe_under_chaos_if_the_primary_waits_for_all() {
    let commands: Vec<String> =
        (1..40).map(|step| format!("{}ms promote n{}", step * 370, step % 3 + 1)).collect();
    let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
    for seed in 0..pick_by_test_depth(1, 100) {
        let set = ["copies=primary", "think_time=60ms"];
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, seed, ChaosLevel::High, Time::millis(15_000), &set, &commands),
        );
        assert_eq!(
            (broken(&played), &*played.main_guarantee_verdict()),
            (vec![], "linearizable"),
            "seed {seed}"
        );
    }
}

#[test]
fn a_promotion_that_changes_nothing_says_why() {
    for (set, commands, reason) in [
        ("copies=chain", &["1s promote n2"][..], "set topology=primary"),
        ("copies=primary", &["1s promote n4"], "n4 is the manager"),
        ("copies=primary", &["1s promote n1"], "n1 is already the primary"),
        ("copies=primary", &["0.1s crash n2", "1s promote n2"], "n2 was removed"),
        (
            "copies=primary",
            &["0.1s crash n2", "1s partition n1 | n2", "1s restart n2", "1.8s promote n2"],
            "n2 has just rejoined",
        ),
    ] {
        let played = scripted(&LAB, 2, set, commands);
        assert!(facts(&played, "declined").concat().contains(reason), "{commands:?}");
        assert_eq!(facts(&played, "promotes"), [""; 0]);
    }
}

#[test]
fn a_long_backlog_is_not_resent_at_every_heartbeat() {
    // The manager, n3, is down, so it never removes the dead tail. The client gives up on each write.
    let run = |more: &[&str]| {
        let puts: Vec<String> =
            (0..250).map(|write| format!("{}ms put c1 list=v{write}", 500 + write * 10)).collect();
        let faults = ["0.4s crash n3", "0.4s crash n2", "4s hold n1->n2"];
        let commands: Vec<&str> =
            puts.iter().map(String::as_str).chain(faults).chain(more.iter().copied()).collect();
        scripted(&LAB, 5, "nodes=2 client_deadline=10ms", &commands)
    };
    let flights = run(&[]).simulation.view().in_flight;
    let resent: Vec<&str> = flights.iter().filter(|it| it.kind == "updates").map(|it| &*it.label).collect();
    assert!(!resent.is_empty() && resent.iter().all(|label| *label == "v249"), "{resent:?}");
    let taken = facts(&run(&["4.2s restart n2", "4.3s release"]), "appended");
    let [head, tail] = ["n1", "n2"].map(|node| taken.iter().filter(|fact| fact.starts_with(node)).count());
    assert!(head > 200 && tail == head, "n2 has {tail} of {head} writes");
}

#[test]
fn the_whiteboard_marks_a_lost_write() {
    let commands = ["1s partition n1 | n2 n3 n4", "1.1s put c1 list=tea to n1"];
    let wrong = |set| shown_as_wrong(&scripted(&LAB, 3, set, &commands));
    assert_eq!(wrong("copies=primary sync_standbys=none")[..2], ["tea is missing", "write tea: ok (lost)"]);
    assert_eq!(wrong("copies=primary"), [""; 0]);
}

#[test]
fn the_whiteboard_shows_a_dirty_version_and_its_query() {
    let commands =
        ["0.1s put c1 list=tea", "0.4s partition n2→n3", "0.5s put c1 list=jam", "0.7s get c2 list to n1"];
    let played = scripted(&LAB, 1, "failure_timeout=60s timeout=60s", &commands);
    let replicas = panel_at_end(&played, "replicas");
    let Diagram::Graph(graph) = &replicas.diagram else { panic!("{replicas:?}") };

    let lines = |card: usize| Vec::from_iter(graph.cards[card].lines.iter().map(|line| &*line.text));
    assert_eq!(lines(0), ["tea: clean", "jam: dirty"]);
    assert_eq!(lines(2), ["tea: clean", ""]);

    let style_of = |from: usize, to: usize, text: &str| {
        let mut edges = graph.edges.iter().filter(|edge| (edge.from_card, edge.to_card) == (from, to));
        edges.find(|edge| edge.label.text == text).map(|edge| edge.label.style)
    };
    assert_eq!(style_of(0, 1, "jam"), Some(ItemStyle::Plain));
    assert_eq!(style_of(1, 2, "jam (lost)"), Some(ItemStyle::Down));
    assert!(style_of(0, 2, "version query").is_some() && style_of(2, 0, "tea is committed").is_some());
}

#[test]
fn the_whiteboard_keeps_a_discarded_write_visible() {
    let commands = ["1s partition n1 | n2 n3 n4", "1.1s put c1 list=tea to n1", "2.5s heal"];
    let replicas =
        panel_at_end(&scripted(&LAB, 5, "copies=primary sync_standbys=none", &commands), "replicas");
    let ghosts = replicas.items().into_iter().filter(|item| item.is_struck_out);
    assert_eq!(Vec::from_iter(ghosts.map(|ghost| &*ghost.text)), ["tea"]);
}
