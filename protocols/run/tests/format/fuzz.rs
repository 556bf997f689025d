//! Fuzz tests for untrusted input: run files, links, JSON requests and seed ranges. Each input must parse or be
//! rejected with a short message. Also checks that the most demanding valid runs stop within bounded memory and leave
//! the run usable.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::random as fuzz;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use run::format::api;
use run::format::text_format::{MAX_LINE_BYTES, MAX_RUN_TEXT_BYTES};
use run::playback::RunEditError;
use run::report::RunExecution;
use run::search::sweep::SeedRange;
use run::{Playback, PlaybackProgress, Run, run_json_request};
use sim::command::parse_command;
use sim::{RunPosition, Time};

const TEXTS: &[&str] = &[
    "potholes 1\nlab raft 1\nset nodes=3\nset ack_before_majority=on\nseed 7\nchaos none\nfor 30s\n\
     at 1.5s partition n1 | n2 n3\noff at 2s+3 crash @leader keep 2 torn\nat 3s put c1 list=milk\ndigest 1a2b3c4d\nshown 2.69s+4\n",
    "potholes 1\nlab raft 1\nset nodes=9\nset clients=12\nset think_time=1ms\nset latency_min=0s\nset processing_time=0s\nchaos high\nfor 10h\n",
    "\u{feff}# a comment\n\npotholes 1\r\nlab raft 99\r\nat 1s add n6\r\nat 1s link all loss 10%\r\n",
];

const REQUESTS: &[&str] = &[
    r#"{"lab":"raft","seed":7,"for":"200ms","set":{"nodes":3,"no_sessions":true,"reads":"lease"},"at":["100ms crash n1"],"chaos":"high"}"#,
    r#"{"lab":"raft"}"#,
];

#[test]
fn fuzz_run_files() {
    let mut accepted = 0;
    fuzz::texts(30_000, TEXTS, |text| match Run::parse(text, catalog::LABS) {
        Ok(opened) => {
            accepted += 1;
            let written = opened.run.to_text(Some(opened.shown), opened.digest);
            let again = Run::parse(&written, catalog::LABS).unwrap();
            assert_eq!((again.run, again.shown), (opened.run, opened.shown));
        }
        Err(wrong) => {
            assert!(wrong.line >= 1 && wrong.line as usize <= text.lines().count().max(1), "{wrong}");
            assert!(wrong.to_string().len() < 1_500, "{wrong}");
        }
    });
    assert!(accepted > fuzz::scaled(300), "{accepted} accepted: the texts are too wild to say anything");
}

#[test]
fn fuzz_links() {
    let mut links: Vec<String> = TEXTS
        .iter()
        .filter_map(|text| Run::parse(text, catalog::LABS).ok())
        .map(|opened| opened.run.to_link(opened.shown, Some(7)))
        .collect();
    links.push(format!("https://example.org/potholes/?a=b#{}", links[0]));
    links.push(format!("1{}", URL_SAFE_NO_PAD.encode(TEXTS[0])));
    let links: Vec<&str> = links.iter().map(String::as_str).collect();
    let mut opened = 0;
    fuzz::texts(40_000, &links, |link| match Run::from_link(link, catalog::LABS) {
        Ok(_) => opened += 1,
        Err(wrong) => assert!(wrong.to_string().len() < 1_500, "{wrong}"),
    });
    assert!(opened > fuzz::scaled(100), "{opened} opened: the links are too wild to say anything");
    // Also corrupt the text before it is compressed.
    fuzz::texts(5_000, TEXTS, |text| {
        let packed = miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 1);
        let link = format!("#2{}", URL_SAFE_NO_PAD.encode(packed));
        let unpacked = Run::from_link(&link, catalog::LABS).map_err(|wrong| wrong.to_string());
        let read = Run::parse(text, catalog::LABS)
            .map_err(|wrong| format!("the run in this link is not valid: {wrong}"));
        assert_eq!(unpacked, read);
    });
}

#[test]
fn fuzz_requests() {
    let mut ran = 0;
    fuzz::texts(20_000, REQUESTS, |text| {
        match api::parse_request(text).and_then(|request| request.build_run(catalog::LABS)) {
            Ok(mut run) => {
                ran += 1;
                if ran % 50 == 0 {
                    run.end = run.end.min(Time::millis(100));
                    let mut execution = RunExecution::new(&run);
                    execution.set_max_events(20_000);
                    while !execution.poll_run_ended(5_000) {}
                    execution.poll_checkers_done(10_000);
                    serde_json::to_string(&execution.report()).unwrap();
                }
            }
            Err(wrong) => {
                assert!(wrong.to_string().len() < 1_500, "{wrong}");
                let told: serde_json::Value =
                    serde_json::from_str(&run_json_request(text, catalog::LABS)).unwrap();
                assert!(told["schema"] == 2 && told["error"].is_string());
            }
        }
    });
    assert!(ran > fuzz::scaled(200), "{ran} were requests: the texts are too wild to say anything");
}

#[test]
fn fuzz_seeds() {
    fuzz::texts(20_000, &["0..2000", "7..8", "0..9007199254740992"], |text| {
        if let Ok(seeds) = text.parse::<SeedRange>() {
            assert_eq!(seeds.to_string().parse(), Ok(seeds));
            assert!(seeds.seeds_for_shard(1, 3).take(5).count() <= 5);
        }
    });
}

#[test]
fn oversized_requests_get_short_errors() {
    let long = "x".repeat(200_000);
    let requests = [
        format!(r#"{{"{long}":1}}"#),
        format!(r#"{{"lab":"{long}"}}"#),
        format!(r#"{{"lab":"raft","seed":"{long}"}}"#),
        format!(r#"{{"lab":"raft","set":{{"{long}":[]}}}}"#),
        format!(r#"{{"lab":"raft","set":{{"{long}":"{long}"}}}}"#),
        format!(r#"{{"lab":"raft","at":["{long}"]}}"#),
        format!(r#"{{"lab":"raft","set":{}"#, "{\"a\":".repeat(40_000)),
        "[".repeat(200_000),
        long.repeat(2),
    ];
    for request in requests {
        let told = run_json_request(&request, catalog::LABS);
        assert!(told.len() < 2_500 && told.contains("\"error\""), "{} bytes", told.len());
    }
}

/// The text of a Raft run with the settings that generate the most events, followed by `more`.
fn busy(more: &str) -> String {
    let quick =
        ["latency_min", "latency_max", "sync_min", "sync_max", "work"].map(|id| format!("set {id}=0s\n"));
    let sets =
        format!("set nodes=9\nset clients=12\nset think_time=1ms\nset heartbeat=2ms\n{}", quick.concat());
    format!("potholes 1\nlab raft 1\n{sets}{more}")
}

/// Runs that use as much time and memory as the limits allow.
fn hostile() -> Vec<String> {
    let actors: Vec<String> =
        (1..=9).map(|n| format!("n{n}")).chain((1..=12).map(|n| format!("c{n}"))).collect();
    let side = |n: usize| format!("{} {}", actors[n % 21], actors[(n * 8 + n / 21) % 21]);
    let cut = |line: usize| (0..64).map(|n| side(n + 64 * line)).collect::<Vec<_>>().join("|");
    let cuts: String = (0..300).map(|line| format!("at 10ms partition {}\n", cut(line))).collect();
    let heals: String = (0..500).map(|n| format!("at 11ms heal n{}\n", n % 9 + 1)).collect();
    vec![
        busy("for 10h\nshown 10h\n"),
        busy("for 10h\nchaos high\nshown 10h+4294967295\n"),
        busy("set spares=4\nset membership_churn=1ns\nfor 10h\nshown 1s\n"),
        busy(
            "set client_deadline=10ms\nset timeout=5ms\nfor 10h\nat 0s+4294967295 partition n1|n2|n3|n4|n5|n6|n7|n8|n9\nshown 10h\n",
        ),
        busy(&format!(
            "for 10h\nshown 10h\nat 1s link all delay 1000h\n{}",
            "at 1s drop *→* #1000000\n".repeat(4_990)
        )),
        busy(&format!("for 10h\nshown 10h\nat 1ms hold all\n{}", "at 900ms duplicate *→*\n".repeat(4_990))),
        busy(&format!(
            "for 10h\nshown 10h\nat 1ms hold all\n{}",
            "at 900ms release n1\nat 900ms hold n1\n".repeat(2_490)
        )),
        busy(&format!("for 10h\nshown 1s\n{}", "at 1s+4294967295 fire n1 election\n".repeat(4_990))),
        busy(&format!(
            "for 10h\nshown 1s\n{}",
            "at 1s clock n1 step -1000h\nat 1s clock n1 step +1000h\n".repeat(2_490)
        )),
        busy(&format!("for 10h\nshown 1s\n{cuts}{heals}")),
        busy("chaos high\nfor 1ns\nshown 1ns\n"),
        busy("for 1s\nat 10h crash n1\noff at 9h explode\n").replace("explode", "heal"),
    ]
}

#[test]
fn hostile_runs_stop() {
    let max_events = testkit::pick_by_test_depth(8_000, 60_000);
    for text in hostile() {
        let opened = Run::parse(&text, catalog::LABS)
            .unwrap_or_else(|wrong| panic!("{wrong}: {}", &text[..text.len().min(300)]));
        let link = opened.run.to_link(opened.shown, None);
        // A new link records the current revision, so it opens without a warning.
        let as_linked = run::ParsedRun { warning: None, ..opened.clone() };
        assert_eq!(Run::from_link(&link, catalog::LABS).map_err(|wrong| wrong.to_string()), Ok(as_linked));
        let mut playback = Playback::open(opened);
        playback.set_max_events(max_events);
        while playback.advance_seek_and_checks(8_000) != PlaybackProgress::Done {}
        let _ = (
            playback.view(),
            playback.guarantee_statuses(),
            playback.measure_values(),
            playback.stop_reason(),
        );
        // The user can still step, issue commands and undo.
        let before = playback.shown_event_count();
        playback.step_back();
        let _ = playback.issue_command(parse_command("crash n1").unwrap());
        playback.try_step_one_event();
        playback.undo();
        while playback.advance_seek_and_checks(8_000) != PlaybackProgress::Done {}
        assert!(
            playback.shown_event_count() <= before.max(sim::EventId(max_events + 1)),
            "{} events",
            playback.shown_event_count()
        );
        assert!(Run::from_link(&playback.shareable_link(), catalog::LABS).is_ok());
    }
}

#[test]
fn a_run_stopped_by_too_many_messages_can_be_rewound() {
    let opened = Run::parse(&busy("for 10h\nat 1ms hold all\nshown 10h\n"), catalog::LABS).unwrap();
    let mut playback = Playback::open(opened);
    while playback.advance_seek_and_checks(100_000) != PlaybackProgress::Done {}
    let stopped = playback.stop_reason().unwrap().to_owned();
    assert!(stopped.contains("messages are in flight"), "{stopped}");
    playback.jump_to(RunPosition::at(Time::millis(100)));
    playback.issue_command(parse_command("release").unwrap()).unwrap();
    playback.advance_to(Time::millis(200));
    assert_eq!(playback.stop_reason(), None);
    assert!(playback.view().in_flight.len() < 10_000);
}

#[test]
fn commands_are_rejected_once_the_link_would_be_too_long() {
    let long = format!("put c1 list={}", "é".repeat(59));
    let mut playback = Playback::new(Run::new(catalog::lab("raft").unwrap()));
    // Each command formats the whole run, so leave room for only a few.
    let nearly_full = (MAX_RUN_TEXT_BYTES - 700) / format!("at 1s {long}\n").len();
    let at = Time::millis(1_000);
    playback.set_commands(vec![
        sim::TimedCommand::new(RunPosition::at(at), parse_command(&long).unwrap());
        nearly_full
    ]);
    // An earlier command would start a branch without them.
    playback.jump_to(RunPosition::end_of(at));
    let mut given = 0;
    let refused = loop {
        match playback.issue_command(parse_command(&long).unwrap()) {
            Ok(_) => given += 1,
            Err(wrong) => break wrong,
        }
    };
    assert_eq!(refused, RunEditError::RunTooLong);
    assert!((1..10).contains(&given), "{given} commands fitted");
    assert!(Run::from_link(&playback.shareable_link(), catalog::LABS).is_ok());
}

#[test]
fn a_run_that_would_be_written_too_long_is_refused() {
    let line = format!("at 1s partition {}\n", vec!["n1"; 64].join("|"));
    let text = format!("potholes 1\nlab raft 1\n{}", line.repeat((MAX_RUN_TEXT_BYTES - 100) / line.len()));
    let wrong = Run::parse(&text, catalog::LABS).unwrap_err();
    assert!(wrong.to_string().contains("limited to 512 kB"), "{wrong}");
}

#[test]
fn the_longest_command_round_trips() {
    let names = |from: u32| (from..from + 480).map(|n| format!("n{n}")).collect::<Vec<_>>().join(" ");
    let text = format!("partition {}|{}", names(10_000), names(20_000));
    let command = parse_command(&text).unwrap();
    assert!(command.to_string().len() + 64 < MAX_LINE_BYTES);
    assert!(run::format::text_format::parse_timed_command(&format!("1s+4294967295 {command}")).is_ok());
}
