//! Tests the three states of a guarantee (holds, violated, not offered) and two reports that no guarantee covers:
//! commands without effect, and clients that get no response.

use crate::support;

use run::verdict::guarantee_status::{GuaranteeOfferStatus, GuaranteeStatus};
use run::verdict::live_checker::{LiveChecker, LiveVerdict};
use run::{Playback, PlaybackProgress, Run, execute_run};
use sim::command::parse_timed_command;
use sim::{RunPosition, Time};

fn raft(end: u64, commands: &[&str]) -> Run {
    let mut run = Run::new(catalog::lab("raft").unwrap());
    run.end = Time::millis(end);
    run.commands = commands.iter().map(|command| parse_timed_command(command).unwrap()).collect();
    run
}

fn at(run: &Run, millis: u64) -> Playback {
    let mut playback = Playback::new(run.clone());
    playback.seek(RunPosition::end_of(Time::millis(millis)));
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
    playback
}

fn promise<'a>(playback: &'a Playback, name: &str) -> &'a GuaranteeStatus {
    playback.guarantee_statuses().iter().find(|promise| promise.guarantee == name).unwrap()
}

#[test]
fn liveness_is_not_guaranteed_for_a_request_that_is_pinned_to_a_follower() {
    let mut run = raft(10_000, &["10ms fire n1 election", "1s put c1 x=1", "2s put c1 x=2 to n2"]);
    for setting in ["nodes=3", "load=off", "client_deadline=10s"] {
        run.parameters.assign(setting).unwrap();
    }
    let reason = "Not guaranteed for a request that is pinned to n2, because c1 cannot try another node.";
    assert_eq!(promise(&at(&run, 10_000), "progress").promised, GuaranteeOfferStatus::No(reason.to_owned()));
    assert_eq!(execute_run(&run).exit_code(), 0);
}

fn quiet_raft(end: u64, settings: &[&str], commands: &[&str]) -> Run {
    let mut run = raft(end, &[&["10ms fire n1 election"], commands].concat());
    for setting in [&["nodes=3", "load=off", "client_deadline=10s"], settings].concat() {
        run.parameters.assign(setting).unwrap();
    }
    run
}

/// What the report blames for the violation of `guarantee`.
fn blame(run: &Run, guarantee: &str) -> String {
    execute_run(run).claims.into_iter().find(|claim| claim.guarantee == guarantee).unwrap().blame.unwrap()
}

#[test]
fn a_pinned_request_excuses_only_itself() {
    let pinned = "2s put c1 x=2 to n2";
    for client in ["c1", "c2"] {
        let request = format!("14s put {client} y=1");
        let commands =
            [pinned, "12s set vote_needs_newer_log=on", "13s crash n1", "13.1s restart n1", &request];
        let run = quiet_raft(21_000, &[], &commands);
        assert_eq!(execute_run(&run).exit_code(), 1);
        assert!(blame(&run, "progress").contains("Vote only for a newer log"));
    }

    let innocent = quiet_raft(12_000, &["vote_twice=on"], &[pinned]);
    assert_eq!(execute_run(&innocent).exit_code(), 0);
    assert!(blame(&innocent, "progress").contains("pinned to n2"));
}

#[test]
fn a_pothole_that_played_no_part_is_not_blamed() {
    let stall = ["1s set vote_needs_newer_log=on", "2s crash n1", "2.1s restart n1", "3s put c2 y=1"];
    assert!(
        blame(&quiet_raft(10_000, &["vote_twice=on"], &stall), "progress")
            .contains("Vote only for a newer log")
    );

    let wipes = ["2s disk n1 wipe", "2s disk n2 wipe", "2s disk n3 wipe", "2.5s heal"];
    let commands = [&["1s put c1 x=1"], &wipes[..], &["4s get c2 x"]].concat();
    let run = quiet_raft(6_000, &["vote_twice=on"], &commands);
    assert!(blame(&run, "linearizable").contains("n1's disk is wiped"));
}

#[test]
fn a_later_command_does_not_excuse_a_violation() {
    for (command, exit_code) in
        [("1ms set assumptions=off", 0), ("8s set assumptions=off", 1), ("8s crash n2", 1)]
    {
        let mut run = Run::new(catalog::lab("reliable-broadcast").unwrap()).with_seed(11);
        run.end = Time::millis(9_000);
        ["no_relay=on", "load=off"].iter().for_each(|setting| run.parameters.assign(setting).unwrap());
        let commands = ["4ms broadcast c4 s2", "65ms crash n4 keep 0", command];
        run.commands.extend(commands.map(|command| parse_timed_command(command).unwrap()));
        run.sort_commands();
        assert_eq!(execute_run(&run).exit_code(), exit_code, "{command}");
    }
}

#[test]
fn a_reelected_raft_leader_confirms_no_read_with_a_heartbeat_from_its_earlier_term() {
    let mut run = raft(
        20_000,
        &[
            "10ms fire n1 election",
            "1s put c1 list=milk",
            "10s fire n1 heartbeat",
            "10.005s delay n1->n2 by 3s",
            "10.5s transfer n3",
            "11.5s transfer n1",
            "14s partition n1 c1 | n2 n3 c2",
            "15.5s put c2 list=tea",
            "18s get c1 list",
        ],
    );
    for setting in ["nodes=3", "load=off", "check_quorum=off"] {
        run.parameters.assign(setting).unwrap();
    }
    assert!(execute_run(&run).nothing_to_do.is_empty());
    assert_eq!(promise(&at(&run, 20_000), "linearizable").holds, Some(true));
}

#[test]
fn a_wiped_disk_is_outside_the_fault_model() {
    let mut run = Run::new(&support::LAB);
    run.end = Time::millis(3_000);
    run.commands = vec![parse_timed_command("1.5s disk n1 wipe").unwrap()];
    assert_eq!(promise(&at(&run, 1_400), "no-lost-write").promised, GuaranteeOfferStatus::Offered);
    let after = at(&run, 1_600);
    let told = "Outside the fault model: n1's disk is wiped.".to_owned();
    assert_eq!(promise(&after, "no-lost-write").promised, GuaranteeOfferStatus::Outside(told.clone()));
    let report = execute_run(&run);
    assert!(report.claims.iter().all(|claim| !claim.promised && claim.why_not.as_ref() == Some(&told)));
}

#[test]
fn commands_that_did_nothing_are_named_with_the_reason() {
    let report =
        execute_run(&raft(2_000, &["1ms crash @leader", "1s crash n1", "1.5s restart @leader", "9s heal"]));
    let told: Vec<(&str, &str)> =
        report.nothing_to_do.iter().map(|idle| (idle.command.as_str(), idle.why.as_str())).collect();
    assert!(told.contains(&("crash @leader", "there was no leader at that time")), "{told:?}");
    assert!(told.contains(&("heal", "the run ends at 2.000 s")), "{told:?}");
    assert!(!told.iter().any(|(command, _)| *command == "crash n1"), "{told:?}");
}

#[test]
fn losing_a_majority_stalls_clients_without_a_violation() {
    let run = raft(8_000, &["3s crash n1", "3s crash n2", "3s crash n3"]);
    assert_eq!(at(&run, 2_900).current_outage(), None);
    let down = at(&run, 6_000);
    let unserved = down.current_outage().unwrap();
    assert!(unserved.since >= Time::millis(2_900) && !unserved.clients.is_empty(), "{unserved:?}");
    assert_eq!(down.first_violated_guarantee(), None);
}

/// Latency percentiles ignore requests that never got a response, so the report states their number alongside.
#[test]
fn latency_is_reported_with_the_number_of_unanswered_requests() {
    let operations = execute_run(&raft(20_000, &["3s crash n1", "3s crash n2", "3s crash n3"])).operations;
    let ended = operations.ok + operations.failed + operations.unknown;
    assert!(operations.unanswered >= 4, "{operations:?}");
    assert_eq!(
        operations.unanswered_requests_caveat("latency_p99"),
        Some(format!("{} of {ended} requests got no response", operations.unanswered))
    );
    assert_eq!(operations.unanswered_requests_caveat("answered"), None);
    assert_eq!(execute_run(&raft(5_000, &[])).operations.unanswered_requests_caveat("latency_p99"), None);
}

/// The client's last request is lost just before the partition heals, and the client gives up before its next retry.
#[test]
fn a_client_that_gave_up_does_not_violate_liveness() {
    let mut run = raft(12_000, &["1s partition c1 | n1 n2 n3 n4 n5", "2s get c1 list", "4.8s heal"]);
    run.parameters.assign("load=off").unwrap();
    assert_eq!(promise(&at(&run, 11_900), "progress").holds, Some(true));
}

/// Added latency between sites is outside the fault model of liveness guarantees only.
#[test]
fn site_latency_voids_only_liveness() {
    let sites = ["0s site east n1 n2", "0s site west n3 n4 n5", "0s apart east west 30ms"];
    let far = at(&raft(4_000, &sites), 3_900);
    let told = "Outside the fault model: the one-way latency between sites east and west is set to 30 ms."
        .to_owned();
    assert_eq!(promise(&far, "progress").promised, GuaranteeOfferStatus::Outside(told));
    assert_eq!(promise(&far, "linearizable").promised, GuaranteeOfferStatus::Offered);
}

#[test]
fn a_guarantee_that_is_not_offered_names_the_relation_that_fails() {
    for (lab, settings, reason) in [
        ("dynamo", "nodes=5 n=5 r=2 w=3", "unless R + W > N (here 5 is not greater than 5)"),
        ("log", "brokers=2 min_insync=3", "unless brokers is at least min_insync (here 2 is less than 3)"),
        ("raft", "election_min=1s election_max=1s", "unless election_max is at least election_min plus"),
        ("log", "acks=1", "with acks=1"),
    ] {
        let mut run = Run::new(catalog::lab(lab).unwrap());
        settings.split(' ').for_each(|it| run.parameters.assign(it).unwrap());
        let playback = at(&run, 1);
        let reasons = Vec::from_iter(
            playback.guarantee_statuses().iter().filter_map(|it| it.promised.not_offered_reason()),
        );
        assert!(reasons.iter().any(|it| it.contains(reason)), "{settings}: {reasons:?}");
    }
}

fn reason_not_offered(setup: &str, guarantee: &str) -> String {
    let report = execute_run(&crate::verdict::incomplete_commands::scripted(setup, "", 1));
    report.claims.into_iter().find(|claim| claim.guarantee == guarantee).unwrap().why_not.unwrap()
}

#[test]
fn only_the_settings_that_matter_are_blamed() {
    let fresh = "fresh-reads";
    let wide = "dynamo n=5 r=3 w=3 conflicts=cassandra";
    let strict = format!("{wide} quorum=strict");
    assert_eq!(reason_not_offered(&strict, fresh), "Not guaranteed with conflicts=cassandra.");
    assert_eq!(reason_not_offered("dynamo", fresh), "Not guaranteed with quorum=sloppy (use quorum=strict).");
    let delayed = reason_not_offered("training", "delayed-gradient-equivalence");
    assert!(delayed.ends_with("staleness=1)."), "{delayed}");
    let both = reason_not_offered(wide, fresh);
    assert!(
        both.contains("quorum=sloppy") && both.contains("conflicts=cassandra") && !both.contains("=5"),
        "{both}"
    );
}

/// In every lab, a second setting that changes no guarantee must change no explanation either.
#[test]
fn a_harmless_setting_is_never_blamed() {
    use sim::lab::parameter::{ParameterKind, ParameterValue};
    let reasons = |run: &Run| {
        let statuses = run::report::RunExecution::new(run).guarantee_statuses();
        Vec::from_iter(statuses.into_iter().map(|status| (status.guarantee, status.promised)))
    };
    let mut compared = 0;
    for lab in catalog::LABS {
        let mut idle = Run::new(*lab);
        if idle.parameters.assign("load=off").is_err() || reasons(&idle) != reasons(&Run::new(*lab)) {
            continue;
        }
        for (index, spec) in lab.parameters().iter().enumerate().filter(|(_, spec)| spec.id != "load") {
            let ParameterKind::Choice(words) = spec.kind else { continue };
            let [with_load, without] = [Run::new(*lab), idle.clone()].map(|mut run| {
                run.parameters.set_value(index, ParameterValue::Choice(words.len() as u8 - 1));
                reasons(&run)
            });
            assert_eq!(with_load, without, "{} {}", lab.about().id, spec.id);
            compared += 1;
        }
    }
    assert!(compared > 20, "{compared}");
}

#[test]
fn a_fault_that_the_lab_tolerates_is_outside_only_a_narrower_guarantees_model() {
    let after = |script| at(&crate::verdict::incomplete_commands::scripted("dynamo", script, 2_000), 2_000);
    let crashed = after("1s crash n1");
    let mut reasons = crashed.guarantee_statuses().iter().filter_map(|it| it.promised.not_offered_reason());
    assert!(reasons.any(|reason| reason == "Outside this guarantee's fault model: n1 crashes."));
    assert!(!run::verdict::guarantee_status::is_outside_fault_model(&crashed));
    assert!(run::verdict::guarantee_status::is_outside_fault_model(&after("1s crash n1; 1.5s disk n2 wipe")));
}

#[test]
fn random_faults_are_never_outside_a_labs_fault_model() {
    for lab in catalog::LABS {
        for seed in 0..testkit::pick_by_test_depth(1, 10) {
            let mut run =
                crate::verdict::incomplete_commands::scripted(lab.about().id, "", 4_000).with_seed(seed);
            run.chaos = sim::command::chaos::ChaosLevel::High;
            assert!(
                !run::verdict::guarantee_status::is_outside_fault_model(&at(&run, 4_000)),
                "{}",
                lab.about().id
            );
        }
    }
}

#[test]
fn no_lab_claims_a_guarantee_whose_relation_fails() {
    use sim::lab::parameter::{ParameterKind, ParameterValue};
    for lab in catalog::LABS {
        for (index, spec) in lab.parameters().iter().enumerate() {
            let extremes = match spec.kind {
                ParameterKind::Count { min, max } => [min, max].map(ParameterValue::Count),
                ParameterKind::Span { min, max } => [min, max].map(ParameterValue::Span),
                _ => continue,
            };
            for value in extremes {
                let mut parameters = sim::Parameters::defaults(lab.parameters());
                parameters.set_value(index, value);
                for claim in lab.claims(&parameters) {
                    let relations = lab.relations(&parameters, claim.guarantee);
                    assert!(relations.iter().all(|it| it.holds()), "{}: {relations:?}", lab.about().id);
                }
            }
        }
    }
}

/// Dynamo does not offer linearizability. For some of these runs, an unlimited search for its proof takes minutes.
#[test]
fn a_guarantee_that_is_not_offered_gets_a_bounded_search() {
    let mut run = Run::new(catalog::lab("dynamo").unwrap());
    (run.chaos, run.end) = (sim::command::chaos::ChaosLevel::High, Time::millis(45_000));
    let mut violations = 0;
    for seed in 0..testkit::pick_by_test_depth(3, 100) {
        let mut trace = sim::Trace::default();
        let mut world = run.lab().start(run.with_seed(seed).simulator_setup());
        world.advance(
            RunPosition::end_of(run.end),
            u64::MAX,
            &mut sim::trace::TraceRecorder::for_trace(&mut trace),
        );
        let mut checker = LiveChecker::new(run.lab(), &run.parameters);
        checker.feed_new_history_steps(&trace);
        (0..30).for_each(|_| _ = checker.poll_for_new_result(10_000));
        assert!(checker.is_finished(), "seed {seed}");
        let verdict = checker.main_guarantee_verdict(&trace, sim::ids::EventId(u64::MAX));
        violations += u32::from(matches!(verdict, LiveVerdict::Broken { .. }));
    }
    assert!(violations > 0);
}

#[test]
fn a_read_without_an_output_found_nothing() {
    let run = quiet_raft(3_000, &[], &["1s put c1 x=1", "2s get c1 x"]);
    let mut trace = at(&run, 3_000).trace().clone();
    trace.timeline.operations[1].output.clear();

    let mut checker = LiveChecker::new(run.lab(), &run.parameters);
    checker.feed_new_history_steps(&trace);
    checker.run_checkers_within_budget(u64::MAX);
    assert!(matches!(
        checker.main_guarantee_verdict(&trace, sim::EventId(u64::MAX)),
        LiveVerdict::Broken { .. }
    ));
}

#[test]
fn a_longer_time_limit_does_not_excuse_an_earlier_stall() {
    let mut run = Run::new(catalog::lab("index").unwrap()).with_seed(18);
    run.end = Time::millis(31_000);
    ["requests=off", "no_backoff=on"].iter().for_each(|setting| run.parameters.assign(setting).unwrap());
    let commands = [
        "16.8s link all delay 300ms for 484ms",
        "23.9s get c2",
        "24.6s get c2",
        "26.9s get c2",
        "30s set backoff=100s",
    ];
    run.commands.extend(commands.map(|command| parse_timed_command(command).unwrap()));

    let playback = at(&run, 31_000);
    assert!(promise(&playback, "progress").is_violated());
}
