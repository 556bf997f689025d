//! The window and the command line tell the same story.

use potholes::state::State;
use potholes::state::gallery::all_gallery_failures;
use potholes::state::headline::VerdictHeadline;
use potholes::theme::Verdict;
use serde_json::Value;
use sim::RunPosition;

use crate::support::{Folder, sample_labs, say_if};

const MAX_EVENTS: u64 = 400_000;

#[test]
fn the_window_and_the_command_line_lead_with_the_same_sentence() {
    let labs = sample_labs(catalog::labs(), &["chain", "lock"]);
    let failures = all_gallery_failures().map(|failure| (failure.parse_run().unwrap(), failure));
    let failures =
        Vec::from_iter(failures.filter(|(run, _)| labs.iter().any(|lab| lab.about().id == run.lab_id())));
    assert!(!failures.is_empty());
    for (run, failure) in failures {
        let link = format!("#{}", run.to_link(RunPosition::end_of(run.end), None));
        let state = State::from_link(&link, MAX_EVENTS).unwrap();
        let window = state.visible_summary().unwrap().generated_summary();
        let printed = say_if(&["replay", &link], false).out;
        assert_eq!(printed.lines().next(), Some(window.sentence.as_str()), "{}", failure.title);

        let json: Value = serde_json::from_str(&say_if(&["replay", &link, "--json"], false).out).unwrap();
        let steps =
            json["story"]["steps"].as_array().unwrap().iter().map(|step| step["text"].as_str().unwrap());
        assert!(steps.eq(window.chapters.iter().map(|step| step.told.as_str())), "{}", failure.title);
        let badge = VerdictHeadline::for_playback(&state.playback);
        assert_ne!(badge.verdict, Verdict::Holds, "{}", failure.title);
        if badge.verdict != Verdict::Undecided {
            assert_eq!(json["story"]["anomaly"], badge.short, "{}", failure.title);
        }
    }
}

#[testkit::needs(deep)]
#[test]
fn a_result_of_break_has_a_story_that_replay_exports() {
    let folder = Folder::new();
    let file = folder.file("found.txt");
    let words = ["break", "chain", "--set", "ok_from_head=on", "--for", "2s", "--json", "--save", &file];
    let found: Value = serde_json::from_str(&say_if(&words, false).out).unwrap();
    let story = &found["found"]["story"];
    assert_eq!(story["fix"]["set"], "ok_from_head=off");
    assert_replay_exports(story, &file);
}

/// Asserts that a replay of the run in `file` tells `story`, and can export it with a diagram.
pub fn assert_replay_exports(story: &Value, file: &str) {
    let folder = Folder::new();
    let page = folder.file("story.md");
    let replayed: Value =
        serde_json::from_str(&say_if(&["replay", file, "--json", "--export", &page], false).out).unwrap();
    assert_eq!(replayed["story"], *story);
    assert!(std::fs::read_to_string(page).unwrap().contains("```mermaid\nsequenceDiagram\n"));
}

#[test]
fn a_run_without_a_failure_has_no_story() {
    let json: Value =
        serde_json::from_str(&say_if(&["run", "raft", "--for", "2s", "--json"], false).out).unwrap();
    assert!(json["claims"].is_array() && json.get("story").is_none());
}
