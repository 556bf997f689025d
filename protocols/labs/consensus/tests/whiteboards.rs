//! The pictures mark what went wrong, and Raft's rules explain an election.

use consensus::{blocks, paxos, pbft, raft};
use sim::command::chaos::ChaosLevel;
use sim::lab::Lab;
use sim::trace::TraceRecorder;
use sim::whiteboard::{ItemStyle, TraceSoFar, Violation};
use sim::{RunPosition, Time, Trace};
use tests::run_helpers::build_run_setup;

/// The labels with `style` in the whiteboard at the end of a run. Only violated invariants count as violations.
fn labels(
    lab: &'static dyn Lab,
    (seed, millis): (u64, u64),
    set: &[&str],
    commands: &[&str],
    style: ItemStyle,
) -> String {
    let (end, mut trace) = (Time::millis(millis), Trace::default());
    let mut running = lab.start(build_run_setup(lab, seed, ChaosLevel::None, end, set, commands));
    running.advance(RunPosition::end_of(end), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
    let violation = trace.violations.first().map(|first| Violation {
        id: lab.invariants()[first.invariant].name,
        at: first.at,
        operations: &[],
    });
    let picture =
        running.whiteboard(&TraceSoFar::new(&trace, running.events(), end, violation)).expect("a picture");
    let items = picture.items().into_iter().filter(|item| item.style == style);
    items.map(|item| item.text.replace('\n', " ")).collect::<Vec<_>>().join(" | ")
}

#[track_caller]
fn assert_has(labels: &str, expected: &[&str]) {
    for text in expected {
        assert!(labels.contains(text), "“{text}” is not in: {labels}");
    }
}

#[test]
fn a_double_spend_shows_both_payments_and_the_orphaned_block() {
    let marked = |style| {
        labels(
            &blocks::LAB,
            (1, 8_000),
            &["hash_rate=40", "deliver_too_soon=on"],
            &["1s byzantine n1 double-spend"],
            style,
        )
    };
    assert_has(
        &marked(ItemStyle::Violation),
        &["n1 pays itself", "n1 pays the shop", "gold delivered", "Double spend"],
    );
    assert_has(&marked(ItemStyle::Down), &["block 9 by n6"]);
}

#[test]
fn a_forked_transparency_log_shows_the_conflicting_entry() {
    let set = ["sync_max=60ms", "sync_min=60ms", "sign_before_fsync=on"];
    let wrong = labels(
        &blocks::LAB,
        (1, 4_000),
        &set,
        &["1.25s crash n1 keep 0", "1.35s restart n1"],
        ItemStyle::Violation,
    );
    assert_has(&wrong, &["bread", "two different versions of entry 4", "saw conflict"]);
}

#[test]
fn raft_shows_an_acknowledged_entry_that_no_log_holds() {
    let commands = ["100ms fire n1 election", "1s partition n1 for 2s", "1s put c1 list=tea to n1"];
    let wrong = labels(
        &raft::LAB,
        (1, 5_000),
        &["load=off", "ack_before_majority=on"],
        &commands,
        ItemStyle::Violation,
    );
    assert_has(&wrong, &["lost entry | tea term 1"]);
}

/// Three Raft servers whose elections start only when a command says so.
const MANUAL_RAFT: [&str; 8] = [
    "nodes=3",
    "load=off",
    "prevote=off",
    "leader_stickiness=off",
    "check_quorum=off",
    "election_min=60s",
    "election_max=120s",
    "client_deadline=200ms",
];

#[test]
fn raft_shows_a_vote_on_disk_and_a_second_vote_without_it() {
    let commands = [
        "100ms partition n1 | n3",
        "200ms fire n1 election",
        // n2 must not get n1's first entry, or it would deny n3 because of n3's shorter log.
        "240ms partition n1->n2",
        "500ms crash n2",
        "600ms restart n2",
        "700ms fire n3 election",
    ];
    let marked = |bug: &str, style| {
        let set = [&MANUAL_RAFT[..], &["latency_min=20ms", "latency_max=20ms", bug]].concat();
        labels(&raft::LAB, (1, 1_000), &set, &commands, style)
    };

    let correct = marked("vote_not_persisted=off", ItemStyle::Plain);
    assert_has(&correct, &["votedFor n1 currentTerm 1", "granted in term 1 | restarted | denied in term 1"]);
    assert_eq!(marked("vote_not_persisted=off", ItemStyle::Violation), "");

    assert_has(&marked("vote_not_persisted=on", ItemStyle::Faint), &["no vote currentTerm 0"]);
    assert_has(&marked("vote_not_persisted=on", ItemStyle::Violation), &["second vote in term 1"]);
}

#[test]
fn raft_shows_the_leader_s_guess_and_then_the_entry_that_the_repair_deleted() {
    let commands = [
        "100ms fire n1 election",
        "500ms partition n1",
        "600ms put c1 list=tea to n1",
        "1s fire n2 election",
        "2s reconnect",
    ];
    let marked = |millis, style| labels(&raft::LAB, (1, millis), &MANUAL_RAFT, &commands, style);

    assert_has(&marked(1_900, ItemStyle::Plain), &["matchIndex 0 | nextIndex 2"]);

    // No log holds tea any more, so its ghost and its frame come from the trace.
    assert_has(&marked(3_000, ItemStyle::Faint), &["n1 deleted | tea term 1"]);
    assert_has(&marked(3_000, ItemStyle::Plain), &["n1 leads term 1", "n2 leads term 2"]);
    assert_has(&marked(3_000, ItemStyle::PendingSeriesColour(1)), &["tea term 1"]);
}

#[test]
fn raft_leaves_out_the_frame_of_a_leader_whose_logs_end_before_the_first_column() {
    let commands = [
        "100ms fire n1 election",
        "1s fire n2 election",
        "2s put c1 list=tea to n2",
        "2.3s put c1 list=milk to n2",
        "2.6s put c1 list=rice to n2",
        "2.9s put c1 list=salt to n2",
        "4s fire n3 election",
    ];
    let all = plain_items("leaders", &[], &MANUAL_RAFT, &commands);
    assert_has(&all, &["n2 leads term 2", "n3 leads term 3"]);
    assert!(!all.contains("n1 leads term 1"), "{all}");

    let latest = plain_items("leaders", &[("frames".to_owned(), "1".to_owned())], &MANUAL_RAFT, &commands);
    assert!(latest.contains("n3 leads term 3") && !latest.contains("n2 leads term 2"), "{latest}");
}

#[test]
fn paxos_shows_both_chosen_values_and_the_stale_promise() {
    let set = [
        "nodes=3",
        "latency_min=20ms",
        "latency_max=20ms",
        "sync_min=5ms",
        "sync_max=5ms",
        "load=off",
        "stale_promises=on",
    ];
    let commands = [
        "900ms partition n1 | n3",
        "1s put c1 list=milk to n1",
        "1.01s put c2 list=tea to n3",
        "1.055s delay n2→n1 promise by 10s",
        "1.78s deliver n2→n1 promise",
    ];
    let wrong = labels(&paxos::LAB, (1, 2_000), &set, &commands, ItemStyle::Violation);
    assert_has(
        &wrong,
        &["tea chosen", "milk chosen", "n2's promise for ballot 1 was counted towards ballot 4"],
    );
}

#[test]
fn pbft_shows_the_conflict_and_the_byzantine_primary_after_later_checkpoints() {
    let marked = |style| {
        labels(
            &pbft::LAB,
            (25, 6_000),
            &["weak_quorums=on"],
            &["1.479s byzantine n1 swap to n4 for 953ms"],
            style,
        )
    };
    assert_has(&marked(ItemStyle::Violation), &["read prepared", "flour executed"]);
    assert_has(&marked(ItemStyle::Leader), &["Byzantine n1"]);

    // The colours now stand for the conflicting requests, so the phases have none.
    assert_has(&marked(ItemStyle::Plain), &["pre-prepare | prepare | commit"]);
    assert_has(&marked(ItemStyle::Faint), &["Colours show which request a message supports"]);
}

#[test]
fn pbft_colours_the_phases_of_an_undisputed_request() {
    let style = ItemStyle::series_colour_for(2);
    assert_has(&labels(&pbft::LAB, (1, 500), &["load=off"], &["200ms put c1 list=tea"], style), &["prepare"]);
}

#[test]
fn an_election_is_explained_from_the_timeout_to_the_win() {
    let end = Time::millis(1_000);
    let mut running = raft::LAB.start(build_run_setup(
        &raft::LAB,
        1,
        ChaosLevel::None,
        end,
        &["load=off"],
        &["100ms fire n5 election"],
    ));
    let firings = running.advance_collecting_rules(RunPosition::end_of(end), u64::MAX);
    let lines: Vec<String> =
        firings.iter().map(|it| format!("{}: {} {}", it.rule_id, it.actor, it.explanation)).collect();
    assert!(lines[0].starts_with("election-timeout: n5 reaches its election timeout"), "{}", lines[0]);
    let expected =
        ["vote: n1 grants its vote to n5, because", "win: n5 wins the election for term 1 with 3 of 5 votes"];
    assert_has(&lines.join("\n"), &expected);
}

/// The items of a panel that Raft draws only on request, as `text: style`, after a run of one client's commands.
fn plain_items(id: &str, subjects: &[(String, String)], set: &[&str], commands: &[&str]) -> String {
    let end = Time::millis(6_000);
    let mut trace = Trace::default();
    let set = [&["clients=1", "load=off"][..], set].concat();
    let mut running = raft::LAB.start(build_run_setup(&raft::LAB, 14, ChaosLevel::None, end, &set, commands));
    running.advance(RunPosition::end_of(end), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));

    let request = sim::whiteboard::PanelRequest { panel: Some(id), subjects, start: Time::ZERO };
    let past = TraceSoFar::new(&trace, running.events(), end, None).with_request(request);
    let picture = running.whiteboard(&past).expect("a picture");
    let panel = picture.panels.iter().find(|panel| panel.id == id).expect("the panel is drawn");
    let items =
        panel.items().into_iter().map(|item| format!("{}: {:?}", item.text.replace('\n', " "), item.style));
    items.collect::<Vec<_>>().join(" | ")
}

#[test]
fn a_broken_disk_is_red_only_if_it_had_the_only_copy() {
    let commands = ["2s push c1 list=milk", "3s disk n1 wipe", "3.1s restart n1"];
    let alone = plain_items("lists", &[], &["nodes=1"], &commands);
    assert_has(&alone, &["milk OK: Violation", "broken disk: Down | milk: Violation"]);

    let replicated = plain_items("lists", &[], &["nodes=3"], &commands);
    assert_has(&replicated, &["n2's list: Plain | milk: Plain", "broken disk: Down | milk: Faint"]);
    assert!(!replicated.contains("Violation"), "{replicated}");
}

#[test]
fn progress_shows_congestion_and_an_election_that_is_too_slow() {
    let timeouts = [("timeouts".to_owned(), "on".to_owned())];
    let congested = plain_items("progress", &timeouts, &["nodes=3"], &["1s link all delay 2s for 3s"]);
    assert_has(
        &congested,
        &["congested: 2 s delay", "times out", "fast again", "no leader", "leader: Leader"],
    );

    let slow = ["nodes=3", "prevote=off", "latency_min=700ms", "latency_max=700ms"];
    let stalled = plain_items("progress", &[("votes".to_owned(), "on".to_owned())], &slow, &[]);
    assert_has(&stalled, &["no leader", "attempt", "request", "reply", "1.4 s", "≤ 600 ms"]);
    assert!(!stalled.contains("leader: Leader"), "{stalled}");
}
