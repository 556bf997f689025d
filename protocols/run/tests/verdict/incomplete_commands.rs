//! A command that is accepted is followed until it completes or fails.

use run::report::RunExecution;
use run::verdict::ineffective_commands::IncompleteStatus;
use run::{Playback, PlaybackProgress, Run};
use sim::command::{parse_command, parse_timed_command};
use sim::{RunPosition, Time};

/// A run without generated requests. `setup` is a lab's ID and its settings, and `script` has commands separated by “; ”.
pub fn scripted(setup: &str, script: &str, millis: u64) -> Run {
    let mut words = setup.split(' ');
    let lab = catalog::lab(words.next().unwrap()).unwrap();
    let mut run = Run::new(lab);
    for setting in lab.quiet().iter().chain(lab.quick()) {
        run.parameters.assign(setting).unwrap();
    }
    words.for_each(|setting| run.parameters.assign(setting).unwrap());
    run.commands = script.split_terminator("; ").map(|text| parse_timed_command(text).unwrap()).collect();
    run.end = Time::millis(millis);
    run
}

#[test]
fn each_operator_command_is_reported_unless_it_completes() {
    let mut wrong = Vec::new();
    for row in include_str!("incomplete_commands.txt").lines().skip(1) {
        let [expected, setup, script] = Vec::from_iter(row.split(" | ").map(str::trim))[..] else {
            panic!("{row}")
        };
        let mut execution = RunExecution::new(&scripted(setup, script, 9_000));
        while !execution.poll_run_ended(u64::MAX) {}
        let document = serde_json::to_value(execution.report_document()).unwrap();
        let listed = ["nothing_to_do", "incomplete_commands"]
            .map(|key| document[key].as_array().unwrap().clone())
            .concat();
        let statuses = listed.iter().map(|command| command["status"].as_str().unwrap_or("refused"));
        if !statuses.eq((expected != "complete").then_some(expected)) {
            wrong.push(format!("{row}: {listed:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_failure_is_undone_by_rewinding_and_by_branching() {
    let mut playback = Playback::new(scripted("raft nodes=1 spares=1", "1s partition n2; 2s add n2", 9_000));
    let status_at = |playback: &mut Playback, millis| {
        playback.seek(RunPosition::end_of(Time::millis(millis)));
        while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
        playback.incomplete_commands().first().map(|command| command.status)
    };
    assert!(matches!(status_at(&mut playback, 9_000), Some(IncompleteStatus::Failed { .. })));
    assert_eq!(status_at(&mut playback, 1_500), None);
    assert_eq!(status_at(&mut playback, 3_000), Some(IncompleteStatus::Unfinished));
    playback.issue_command(parse_command("heal").unwrap()).unwrap();
    assert_eq!(status_at(&mut playback, 9_000), None);
}
