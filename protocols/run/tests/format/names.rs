//! Tests of titles and former names in JSON documents, run files and notes.

use run::format::api;
use run::report::RunExecution;
use run::search::randomize::randomized_run;
use run::search::sweep::{self, SweepSummary};
use run::verdict::warnings;
use run::{Playback, Run, execute_run};
use serde_json::Value;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::command::parse_timed_command;
use sim::names::{NameKind, former_names, refusing_former_names};

fn lock(lines: &str) -> Run {
    let text = format!("potholes 1\nlab lock 1\nfor 3s\n{lines}shown 0s\n");
    Run::parse(&text, catalog::LABS).unwrap_or_else(|wrong| panic!("{wrong}")).run
}

#[test]
fn every_lab_gives_its_settings_invariants_measures_and_verbs_a_title() {
    for lab in catalog::LABS {
        let document = api::lab_to_json(*lab);
        for (list, key, kind, count) in [
            ("parameters", "id", NameKind::Setting, lab.parameters().len()),
            ("invariants", "name", NameKind::Guarantee, lab.invariants().len()),
            ("measures", "id", NameKind::Measure, lab.measures().len()),
            ("verbs", "name", NameKind::LabCommand, lab.verbs().len()),
        ] {
            let entries = document[list].as_array().unwrap();
            assert_eq!(entries.len(), count);
            for entry in entries {
                let (id, title) = (entry[key].as_str().unwrap(), entry["title"].as_str().unwrap());
                let place = format!("{}: {kind:?} “{id}”", lab.about().id);
                assert!(lab.names().get(kind, id).is_some(), "{place} has no title");
                assert!(!title.is_empty(), "{place}");
                assert_eq!(title, lab.names().title(kind, id), "{place}");
            }
        }
    }
}

const WITH_CURRENT_NAMES: &str = "set lock_ttl=1s\nset store=fencing\nat 0.5s partition n1 | c1\nat 0.7s reconnect\n\
    at 1s set no_fencing=on\nat 1.2s drop next 2 c1->n2 unlock\nat 1.5s byzantine c1 forge-token\nat 2s reseed 3\n";
const WITH_FORMER_NAMES: &str = "set ttl=1s\nset store=numbers\nat 0.5s cut n1 | c1\nat 0.7s mend\n\
    at 1s set no_numbers=on\nat 1.2s drop next 2 c1->n2 done\nat 1.5s lie c1 intruder\nat 2s redraw 3\n";

#[test]
fn a_run_file_with_former_names_equals_the_one_with_current_names() {
    let (current, former) = (lock(WITH_CURRENT_NAMES), lock(WITH_FORMER_NAMES));
    assert_eq!(current, former);
    assert!(former.to_text(None, None).contains("set no_fencing=on"));
    assert_eq!(execute_run(&current).trace_hash, execute_run(&former).trace_hash);
}

/// Saved work is recognised by digests of this text, which release 25c1b36 wrote.
#[test]
fn a_run_s_identity_is_its_text_in_the_first_format() {
    let run = lock(
        "set store=unchecked\nset lock_ttl=1s\nat 1s partition n1 | c1\nat 2s byzantine c1 forge-token\n",
    );
    let revision = run.lab().about().revision;
    let lines =
        "set store=blind\nset ttl=1s\nseed 1\nchaos none\nfor 3s\nat 1s cut n1 | c1\nat 2s lie c1 intruder\n";
    assert_eq!(run.identity(), format!("potholes 1\nlab lock {revision}\n{lines}"));
}

#[test]
fn only_the_current_format_has_a_digest_to_check() {
    let digest = |format: u32| {
        let text = format!("potholes {format}\nlab raft\ndigest 1a2b3c4d\nshown 0s\n");
        Run::parse(&text, catalog::LABS).unwrap().digest
    };
    assert_eq!([digest(1), digest(2)], [None, Some(0x1a2b_3c4d)]);
}

#[test]
fn nothing_that_a_run_writes_has_a_former_name() {
    for lab in catalog::LABS {
        let mut run = Run::new(*lab);
        (run.end, run.chaos) = (Time::millis(5_000), ChaosLevel::High);
        let mut run = randomized_run(&run, 3);
        run.end = run.end.min(Time::millis(5_000));
        lab.potholes().iter().for_each(|pothole| run.parameters.assign(pothole.set).unwrap());

        // The random faults are written wherever they are shown, and in a run that is edited.
        let mut execution = RunExecution::new(&run);
        execution.poll_run_ended(20_000);
        let faults = execution.trace().timeline.marks.iter().map(|mark| format!("at 0s {}\n", mark.text));
        let text = run.to_text(None, None) + String::from_iter(faults).as_str();

        let read = || Run::parse(&text, catalog::LABS).map(|opened| opened.run);
        assert_eq!(
            refusing_former_names(read).map(|run| run.to_text(None, None)),
            read().map(|run| run.to_text(None, None))
        );
        assert!(read().is_ok(), "{text}");
    }
}

#[test]
fn a_message_is_titled_and_dropped_by_its_name_in_the_paper() {
    for (lab, paper_name, released_names) in [
        ("raft", "RequestVote", &["request-vote", "vote"][..]),
        ("raft", "AppendEntries", &["append-entries", "append"]),
        ("paxos", "Promise", &["promise"]),
        ("2pc", "PREPARE", &["prepare"]),
        ("log", "Produce", &["produce", "send"]),
        ("log", "Fetch", &["fetch"]),
    ] {
        let lab = catalog::lab(lab).unwrap();
        let dropping = |name: &str| {
            let (id, revision) = (lab.about().id, lab.about().revision);
            let text =
                format!("potholes 1\nlab {id} {revision}\nfor 2s\nat 0s drop next 1 *->* {name}\nshown 0s\n");
            Run::parse(&text, catalog::LABS).unwrap_or_else(|wrong| panic!("{wrong}")).run
        };
        let run = dropping(paper_name);
        for name in released_names {
            assert_eq!(dropping(name), run, "{name}");
        }
        let command = &run.commands[0].command;
        assert!(command.to_string().ends_with(released_names[0]));

        let mut execution = RunExecution::new(&run);
        while !execution.poll_run_ended(10_000) {}
        let trace = execution.trace();
        let lost = trace.timeline.arrows.iter().find(|arrow| arrow.end.is_lost()).expect(paper_name);
        let title = lab.names().title(NameKind::Message, trace.timeline.kinds[usize::from(lost.kind)]);
        assert_eq!(title.split(' ').next(), Some(paper_name));
    }
}

#[test]
fn every_spelling_of_a_message_selects_that_message() {
    let kind = NameKind::Message;
    for lab in catalog::LABS {
        let names = lab.names();
        for name in names.lab_specific_names().iter().filter(|name| name.kind() == kind) {
            let id = name.id();
            let former = former_names(names.lab()).filter(|row| row.kind == Some(kind) && row.current == id);
            for word in former.map(|row| row.former).chain([id]).chain(name.paper_name()) {
                let mut command = parse_timed_command(&format!("1s drop n1->n2 {word}")).expect(word).command;
                names.update_names(&mut command);
                assert_eq!(command.to_string(), format!("drop n1→n2 {id}"), "{}: {word}", lab.about().id);
            }
        }
    }
}

#[test]
fn an_edited_command_list_is_stored_with_current_names() {
    let mut playback = Playback::new(lock(""));
    playback.set_commands(vec![parse_timed_command("1s set no_numbers=on").unwrap()]);
    assert_eq!(*playback.run(), lock("at 1s set no_fencing=on\n"));
}

#[test]
fn the_summary_of_a_sweep_has_the_same_titles_as_a_run() {
    let mut run = lock("");
    run.end = Time::millis(500);
    let mut summary = SweepSummary::new(&run);
    summary.add_result(&sweep::execute_with_seed(&run, 1));
    let titles = &summary.to_json(0)["summary"]["titles"];
    assert_eq!(titles["guarantees"]["mutual-exclusion"], "Mutual exclusion");
    assert_eq!(titles["guarantees"]["linearizable"], "Linearizability");
    assert_eq!(titles["measures"]["lost_updates"], "Lost updates");
    let document: Value = serde_json::to_value(RunExecution::new(&run).report_document()).unwrap();
    assert_eq!(*titles, document["titles"]);
}

#[test]
fn an_inverted_range_gets_one_note() {
    for lab in catalog::LABS {
        for low in lab.parameters() {
            let Some(stem) = low.id.strip_suffix("_min") else { continue };
            let mut run = Run::new(*lab);
            let Ok((_, high)) = run.parameters.find(&format!("{stem}_max")) else { continue };
            let mut swapped = [(low, high), (high, low)].into_iter();
            let is_swapped =
                swapped.all(|(to, from)| run.parameters.set(to.id, &from.format_value(from.default)).is_ok());
            if !is_swapped || low.default == high.default {
                continue;
            }
            let words = [low.id, high.id];
            let notes = warnings::setting_warnings(&run);
            let on_range = notes.iter().filter(|note| words.iter().all(|word| note.contains(word)));
            assert_eq!(on_range.count(), 1, "{}: {notes:?}", lab.about().id);
        }
    }
}
