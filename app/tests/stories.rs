//! The window and the command line tell the same story.

use actions::verdict::Verdict;
use run::Playback;
use run::pictures::diagram::MessageDiagram;
use run::pictures::scene::{FigureContent, Target};
use run::story::Story;
use serde_json::Value;
use sim::RunPosition;
use state::State;
use state::failures::headline::VerdictHeadline;
use state::pages::gallery::all_gallery_failures;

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
        assert!(steps.eq(window.chapters.iter().map(|step| step.description.as_str())), "{}", failure.title);
        let badge = VerdictHeadline::for_playback(&state.playback);
        assert_ne!(badge.verdict, Verdict::Holds, "{}", failure.title);
        if badge.verdict != Verdict::Undecided {
            assert_eq!(json["story"]["anomaly"], badge.short, "{}", failure.title);
        }
    }
}

/// Plays a run to its end, and tells its failure.
fn tell(run: run::Run) -> Option<(Playback, Story)> {
    let mut playback = Playback::new(run);
    playback.seek(RunPosition::end_of(playback.run().end));
    while playback.advance_seek_and_checks(MAX_EVENTS) != run::PlaybackProgress::Done {}
    let story = Story::tell(playback.run(), playback.harm()?.clone());
    Some((playback, story))
}

/// Asserts that the story's diagram shows the event of each mark, and returns whether there is a diagram.
fn assert_marks_are_shown(playback: &Playback, story: &Story) -> bool {
    let Some(scene) = story.scene() else { return false };
    let FigureContent::Messages(spec) = &scene.figures[0].content else { panic!("a story has a diagram") };
    let diagram = MessageDiagram::of(playback, spec, &scene.marks);
    assert!(story.smaller_run.is_none() && scene.marks.len() + 1 >= story.steps.len());
    for mark in &scene.marks {
        let step = &story.steps[mark.index];
        assert_eq!((mark.moment, &mark.target.events[..]), (Some(step.moment), &[step.event][..]));
        assert_eq!(playback.trace().event(step.event).map(|event| event.at), Some(step.at), "{}", step.text);
        // A lane is always shown, so it proves nothing.
        let target = Target { actors: Vec::new(), ..mark.target.clone() };
        assert!(diagram.shows(&target), "{}: {}", story.headline, step.text);
    }
    let mut drawn = Vec::from_iter(diagram.arrows.iter().flat_map(|arrow| arrow.messages()));
    drawn.sort();
    assert_eq!(drawn, spec.messages, "{}", story.headline);
    true
}

#[test]
fn a_storys_diagram_shows_every_mark_and_only_the_storys_messages() {
    let labs = sample_labs(catalog::labs(), &["chain", "lock", "2pc"]);
    let runs = all_gallery_failures().map(|failure| failure.parse_run().unwrap());
    let runs = runs.filter(|run| labs.iter().any(|lab| lab.about().id == run.lab_id()));
    let shown = runs.filter_map(tell).filter(|(playback, story)| assert_marks_are_shown(playback, story));
    assert!(shown.count() >= 3);
}

#[test]
fn the_diagram_of_a_programs_failure_shows_every_mark() {
    let folder = Folder::new();
    let problems =
        ["bug-low-count", "bug-two-leaders", "bug-double-append", "bug-register-read", "bug-two-holders"];
    for problem in testkit::every_nth_unless_deep(problems, 5) {
        let source = format!("{}/../lessons/practice/{problem}.md", env!("CARGO_MANIFEST_DIR"));
        let file = folder.file(&format!("{problem}.txt"));
        say_if(&["break", &source, "--save", &file], false);
        let run = run::Run::parse(&std::fs::read_to_string(file).unwrap(), catalog::labs()).unwrap().run;
        let (playback, story) = tell(run).unwrap();
        assert!(assert_marks_are_shown(&playback, &story), "{problem}");
    }
}

/// A story is investigated with the random faults turned into commands, but its marks must fit the original.
#[test]
fn the_marks_of_a_run_with_random_faults_are_events_of_that_run() {
    let runs = (11..=testkit::pick_by_test_depth(12, 30)).map(|seed| {
        let mut run = run::Run::new(catalog::lab("chain").unwrap());
        run.parameters.assign("ack_before_replication=on").unwrap();
        run.seed = seed;
        run.chaos = sim::command::chaos::ChaosLevel::Medium;
        run.end = sim::Time::millis(3_000);
        run
    });
    let shown = runs.filter_map(tell).filter(|(playback, story)| assert_marks_are_shown(playback, story));
    assert!(shown.count() > 0);
}

#[test]
fn a_storys_conclusions_use_the_letters_of_its_marks_only_beside_its_scene() {
    let run = run::Run::parse(include_str!("../state/gallery/paid-twice.txt"), catalog::LABS).unwrap().run;
    let (_, story) = tell(run).unwrap();
    let number = story.mechanism.as_ref().unwrap().step.unwrap();
    let letter = story.scene().unwrap().marks[number - 1].letter();
    assert!(story.cause.contains(&format!("in step {number},")), "{}", story.cause);
    assert!(story.conclusions_beside_scene()[0].contains(&format!("in step {letter},")));
}

#[test]
fn a_story_that_is_not_about_messages_has_no_scene() {
    let run =
        run::Run::parse(include_str!("../state/gallery/everything-moves.txt"), catalog::LABS).unwrap().run;
    let (_, story) = tell(run).unwrap();
    assert!(!story.steps.is_empty() && story.scene().is_none());
}

#[testkit::needs(deep)]
#[test]
fn a_result_of_break_has_a_story_that_replay_exports() {
    let folder = Folder::new();
    let file = folder.file("found.txt");
    let words =
        ["break", "chain", "--set", "ack_before_replication=on", "--for", "2s", "--json", "--save", &file];
    let found: Value = serde_json::from_str(&say_if(&words, false).out).unwrap();
    let story = &found["found"]["story"];
    assert_eq!(story["fix"]["set"], "ack_before_replication=off");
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
