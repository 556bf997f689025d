//! Tests the isolation lab. The `sql` crate tests its engine and its checker.

use sim::command::chaos::ChaosLevel;
use sim::command::parse_command;
use sim::whiteboard::{Diagram, PanelRequest, TraceSoFar};
use sim::{Lab, ProgramSource, Time};
use tests::run_helpers::{FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};
use transactions::isolation::{Fact, LAB};

tests::conformance!(LAB, scan_fires_with = (&["script=lost-update"], &[]));

const END: Time = Time::millis(15_000);
const LEVELS: [&str; 3] = ["level=read-committed", "level=repeatable-read", "level=serializable"];

fn play(settings: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, END, settings, commands))
}

fn play_script(script: &str, settings: &[&str]) -> FinishedRun {
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::None, END, settings, &[]);
    setup.parameters.set_code(Some(ProgramSource::new(script)));
    run_to_end(&LAB, setup)
}

fn violated(run: &FinishedRun) -> Vec<&'static str> {
    run.violations().into_iter().map(|(name, _)| name).collect()
}

/// The labels of a panel at the end of the run, each on one line, followed by its notes.
fn labels(run: &FinishedRun, id: &str) -> Vec<String> {
    let past =
        TraceSoFar::new(&run.trace, run.simulation.events(), END, None).with_request(PanelRequest::default());
    let whiteboard = run.simulation.whiteboard(&past).unwrap();
    let panel = whiteboard.panels.iter().find(|panel| panel.id == id).unwrap();

    let items = match &panel.diagram {
        Diagram::Transcript(transcript) => transcript.entries.iter().map(|(_, item)| item).collect(),
        other => other.items(),
    };
    items.into_iter().chain(&panel.notes).map(|item| item.text.replace('\n', " → ")).collect()
}

#[test]
fn each_example_has_its_anomaly_only_at_the_levels_that_allow_it() {
    for (script, anomaly, allowing_levels) in [
        ("script=lost-update", "no-lost-updates", 1),
        ("script=read-skew", "no-read-skew", 1),
        ("script=double-booking", "no-write-skew", 2),
        ("script=write-skew", "no-write-skew", 2),
        ("script=deadlock", "", 0),
        ("script=locks", "", 0),
    ] {
        for (rank, level) in LEVELS.into_iter().enumerate() {
            let expected = if rank < allowing_levels {
                vec![anomaly, "serial-order", "script-invariant"]
            } else {
                Vec::new()
            };
            assert_eq!(violated(&play(&[script, level], &[])), expected, "{script} {level}");
        }
        assert_guarantees_hold_under_chaos(
            &LAB,
            100,
            &[script, "level=serializable", "statement_interval=2s"],
        );
    }
}

#[test]
fn a_script_in_hermitage_s_style_runs_as_it_is() {
    let script = "create table test (id int primary key, value int);
        insert into test (id, value) values (1, 10), (2, 20);
        begin; set transaction isolation level repeatable read; -- T1
        begin; set transaction isolation level repeatable read; -- T2
        update test set value = 11 where id = 1; -- T1
        update test set value = 12 where id = 1; -- T2, BLOCKS
        commit; -- T1. T2 now gets an error
        select * from test; -- T2
        abort; -- T2
        select * from test where value % 2 = 1; -- either. Shows 1 => 11";
    assert_eq!(
        labels(&play_script(script, &[]), "connections")[5..],
        [
            "update test set value = 12 where id = 1 → waits for T1 (snapshot taken here)",
            "commit → committed",
            "update test set value = 12 where id = 1 → after the wait: error 40001: could not serialize access due to concurrent update",
            "select * from test → error 25P02: current transaction is aborted, commands ignored until end of transaction block",
            "abort → rolled back",
            "select * from test where value % 2 = 1 → (1, 11), with T1's committed write",
        ]
    );
}

#[test]
fn typed_statements_can_show_a_phantom_and_a_non_repeatable_read() {
    for (change, anomaly) in [
        ("2s sql c2 insert into accounts values ('two  spaces', 1)", "no-phantoms"),
        ("2s sql c2 update accounts set balance = 0 where owner = 'ann';", "repeatable-reads"),
    ] {
        let read = |time| format!("{time} sql c1 select * from accounts");
        let commands = ["1s sql c1 begin", &read("1s"), change, &read("3s"), "3s sql c1 commit"];
        let run = play(&["script=blank"], &commands);
        assert_eq!(violated(&run), [anomaly, "serial-order"]);
        assert_eq!(labels(&run, "connections")[3].contains("('two  spaces', 1)"), anomaly == "no-phantoms");

        let run = play(&["script=blank", "level=repeatable-read"], &commands);
        assert!(
            violated(&run).is_empty()
                && labels(&run, "connections")[3].ends_with("which is newer than the snapshot")
        );
    }
}

#[test]
fn a_statement_that_the_engine_lacks_is_refused_before_it_joins_the_run() {
    let parameters = sim::Parameters::defaults(LAB.parameters());
    for (text, words) in [
        ("sql c1 select * from a join b on x = y", "JOIN is not supported"),
        ("sql c1 begin; commit", "one statement at a time"),
        ("sql c1 stop if true", "only in a script"),
        ("sql c1", "add a statement"),
        (&format!("sql c1 select {} from a", "1 + ".repeat(300)), "at most 1000 characters"),
    ] {
        let error = parse_command(text).and_then(|command| LAB.check(&command, &parameters)).unwrap_err();
        assert!(error.to_string().contains(words), "{error}");
    }
}

#[test]
fn a_crash_releases_locks_and_keeps_commits() {
    let versions = |commands: &[&str]| labels(&play(&[], commands), "versions")[2..].join("; ");
    assert_eq!(
        versions(&["1.4s disconnect c1"]),
        "balance = 70 → T1, aborted; balance = 110 → T2, committed"
    );
    assert_eq!(versions(&["1.4s crash n1", "2s restart n1"]), "balance = 70 → T1, aborted");
    assert_eq!(
        versions(&["2s crash n1", "3s restart n1"]),
        "balance = 70 → T1, committed; balance = 80 → T2, committed"
    );

    // The database gives up on a silent connection, but not on one that is idle or waiting.
    assert_eq!(
        versions(&["1.4s partition c1 | n1 c2 c3"]),
        "balance = 70 → T1, aborted; balance = 110 → T2, committed"
    );
    assert_eq!(versions(&["1.4s set load=off"]), "balance = 70 → T1, uncommitted; T2 sees this");
}

#[test]
fn a_client_cannot_tell_a_lost_commit_from_a_lost_response() {
    let commit = |fault: &str| {
        let lines = labels(&play(&[], &[fault]), "connections");
        lines.into_iter().find(|line| line.starts_with("commit")).unwrap()
    };
    assert_eq!(commit("1.7s drop next 1 c1→n1 statement"), "commit → no response");
    assert_eq!(
        commit("1.7s drop next 1 n1→c1 response"),
        "commit → no response, although the database sent “committed”"
    );
}

#[test]
fn every_interleaving_plays_as_the_search_has_judged_it() {
    let table = labels(&play(&["script=double-booking"], &[]), "interleavings");
    assert_eq!(
        table[..15].join(" "),
        "read committed → not safe 20 18 0 0 repeatable read → not safe 20 18 0 0 serializable → safe 20 0 18 0"
    );

    for (level, broken, aborts) in [(LEVELS[0], 18, 0), (LEVELS[2], 0, 18)] {
        let runs =
            Vec::from_iter((1..=20).map(|number| {
                play(&["script=double-booking", level, &format!("interleaving={number}")], &[])
            }));
        let has_error = |run: &&FinishedRun| {
            run.trace.facts_of_type().any(|(.., fact)| matches!(fact, Fact::ReceivesError { .. }))
        };
        assert_eq!(runs.iter().filter(|run| violated(run).contains(&"script-invariant")).count(), broken);
        assert_eq!(runs.iter().filter(has_error).count(), aborts);
    }
}

#[test]
fn a_cycle_is_shown_before_it_closes() {
    let arrows = ["T1's “room = 7” missed T2's write", "T2's “room = 7” missed T1's write"];
    for (commands, note) in [
        (&["1.9s set load=off"][..], "These arrows would form a cycle"),
        (&[], "Write skew through phantoms: "),
    ] {
        let lines = labels(&play(&["script=double-booking"], commands), "dependencies");
        assert!(arrows.iter().all(|arrow| lines.contains(&(*arrow).to_owned())), "{lines:?}");
        assert!(lines.iter().any(|line| line.starts_with(note)), "{lines:?}");
    }
}

#[test]
fn an_abort_without_a_cycle_shows_what_the_database_suspected() {
    let script = "create table t (a int);
        begin; select * from t where a = 1; -- T1
        begin; select * from t where a = 2; -- T2
        insert into t values (1); -- T1
        insert into t values (2); -- T2
        commit; -- T1
        commit; -- T2";
    let lines = labels(&play_script(script, &["level=serializable"]), "dependencies");
    assert_eq!(
        lines[..6],
        [
            "T1",
            "committed",
            "T2",
            "aborted",
            "T2 scanned a table that T1 wrote",
            "T1 scanned a table that T2 wrote"
        ]
    );
}

#[test]
fn a_script_that_needs_no_concurrency_to_fail_is_told_so() {
    let fails_in_turn = |check: &str| {
        let script = format!(
            "create table t (a int);
            begin; select count(*) into :n from t; {check} insert into t values (1); commit; -- T1
            begin; select count(*) into :n from t; stop if :n > 0; insert into t values (2); commit; -- T2
            select count(*) = 1 from t; -- invariant"
        );
        labels(&play_script(&script, &[]), "interleavings")
            .iter()
            .any(|line| line.contains("no level can help"))
    };
    assert!(fails_in_turn("") && !fails_in_turn("stop if :n > 0;"));
}

#[test]
fn an_invariant_that_was_not_checked_is_in_doubt() {
    let is_in_doubt = |run: FinishedRun| {
        run.simulation
            .doubts()
            .iter()
            .any(|doubt| LAB.invariants()[doubt.invariant].name == "script-invariant")
    };
    assert!(is_in_doubt(play(&["script=deadlock"], &["1s set load=off"])));
    assert!(!is_in_doubt(play(&["script=deadlock"], &[])));

    let fails_later =
        "create table t (a int);\ninsert into t values (0); -- T1\nselect 1 / a = 1 from t; -- invariant";
    assert!(is_in_doubt(play_script(fails_later, &[])));
}
