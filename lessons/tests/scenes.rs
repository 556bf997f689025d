//! A step's scene and marks: how they are parsed, what they resolve to in a run, and how `lesson check` rejects wrong ones.

use lessons::check::{self, warnings};
use lessons::scene::Passage;
use lessons::session::LearnerAnswer;
use lessons::{Lesson, LessonSession};
use run::Playback;
use run::pictures::scene::{FigureContent, Mark, Target};
use sim::whiteboard::DiagramItem;
use sim::{ActorId, EventId, RunPosition, Span};

const SCENE: &str = "scene: messages n1..n3 only=prepare,accept";
const SCENE_LINE: usize = 7;
const TARGET: &str = "fact(chosen, n1)";
const THEN_LINE: usize = 16;
const LESSON: &str = "---
title: T
lab: paxos seed=1 nodes=3 load=off heartbeat=60s
---
## One {#one}
n1 sends [a **Prepare** message](@ all sent(n1, n2 n3, prepare)).
scene: messages n1..n3 only=prepare,accept
first: wait 50ms
predict: Is it chosen?
- Yes | if fact(chosen, n1)
  It needs only [one acceptor](@ first received(n1, n2, accept)) more.
- No | if not fact(chosen, n1)
  It is.
do: put c1 list=bike to n1
until: answered(c1, bike)
then: [The bike won](@ fact(chosen, n1) | chosen), after [the vector [1 0]](@ all sent(n1, n2 n3, prepare)).
## Two {#two}
do: put c1 list=book to n1
until: answered(c1, book)
## Three {#three}
scene: workbench
do: crash n2
until: down(n2)
";

fn begin(text: &str) -> (LessonSession, Playback) {
    LessonSession::begin(Lesson::parse("t.md", text).unwrap()).unwrap()
}

fn solved(text: &str, answer: LearnerAnswer) -> (LessonSession, Playback) {
    let (mut session, mut playback) = begin(text);
    session.record_answer(answer);
    session.apply_recorded_step_solution(&mut playback).unwrap();
    (session, playback)
}

fn marks(session: &LessonSession, playback: &Playback) -> Vec<Mark> {
    session.scene(playback).unwrap().marks
}

fn letters(session: &LessonSession, playback: &Playback) -> Vec<(char, String)> {
    marks(session, playback).into_iter().map(|mark| (mark.letter(), mark.phrase)).collect()
}

/// Asserts that the lesson, with `from` replaced by `to`, has one problem, which is on `line` and mentions `word`.
#[track_caller]
fn assert_rejected(from: &str, to: &str, line: usize, word: &str) {
    let problems = match Lesson::parse("t.md", &LESSON.replace(from, to)) {
        Ok(lesson) => {
            let wrong = check::check_lesson_allowing_redundant_actions(lesson).problems;
            Vec::from_iter(wrong.into_iter().map(|problem| (problem.line, problem.reason)))
        }
        Err(error) => vec![(error.line, error.reason)],
    };
    let is_expected = |(at, reason): &(usize, String)| *at == line && reason.contains(word);
    assert!(!problems.is_empty() && problems.iter().all(is_expected), "{to}: {problems:?}");
}

#[test]
fn the_sample_and_the_example_of_the_manual_pass() {
    let manual =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/scenes.md")).unwrap();
    let example = manual.split_once("~~~lesson\n").unwrap().1.split_once("~~~\n").unwrap().0;
    for text in [LESSON, example] {
        assert_eq!(check::check_lesson(Lesson::parse("t.md", text).unwrap()).problems, []);
    }
}

#[test]
fn a_phrase_is_ordinary_text() {
    let lesson = Lesson::parse("t.md", LESSON).unwrap();
    let step = &lesson.steps[0];
    assert_eq!(
        (step.prose[0].plain_text().as_str(), step.prose[0].word_count()),
        ("n1 sends a Prepare message.", 5)
    );
    assert_eq!(step.then[0].plain_text(), "The bike won, after the vector [1 0].");
    assert_eq!(lesson.introduced_glossary_terms(), ["Prepare"]);
    assert_eq!(begin(LESSON).0.ui_elements_revealed_so_far(), [""; 0]);
}

#[test]
fn a_lesson_without_scenes_keeps_its_meaning() {
    let prose = "scene: a bank at night\nScore: [1](@ home)";
    let text = format!("---\ntitle: T\nlab: raft\n---\n## One {{#one}}\n{prose}\nuntil: now > 1s\n");
    let (session, playback) = begin(&text);
    assert_eq!(session.step().prose[0].plain_text(), prose.replace('\n', " "));
    assert_eq!(session.scene(&playback), None);
    let lines = Vec::from_iter(
        warnings::lesson_warnings(session.lesson().clone()).iter().map(|warning| warning.line),
    );
    assert_eq!(lines, [6], "the author may have meant a mark");
}

#[test]
fn a_scene_lasts_until_the_next_and_begins_with_each_step() {
    let (mut session, mut playback) = solved(LESSON, LearnerAnswer::NotSure);
    session.advance_to_next_step(&mut playback).unwrap();
    let scene = session.scene(&playback).unwrap();
    let FigureContent::Messages(spec) = &scene.figures[0].content else { panic!("{scene:?}") };
    assert_eq!((spec.since, scene.marks.len()), (playback.shown_event_count(), 0));
    assert_eq!(spec.actors, [1, 2, 3].map(ActorId::node));

    session.apply_recorded_step_solution(&mut playback).unwrap();
    session.advance_to_next_step(&mut playback).unwrap();
    assert_eq!(session.scene(&playback), None);
}

#[test]
fn from_chooses_where_a_figure_begins() {
    let since = |option: &str| {
        let second = format!("{{#two}}\nscene: messages {option}\nfirst: put c2 list=tea to n1; wait 1s\n");
        let (mut session, mut playback) =
            solved(&LESSON.replace("{#two}\n", &second), LearnerAnswer::NotSure);
        session.advance_to_next_step(&mut playback).unwrap();
        let FigureContent::Messages(spec) = session.scene(&playback).unwrap().figures.remove(0).content
        else {
            panic!()
        };
        spec.since
    };
    let starts = ["from=start", "from=#one", "from=first", ""].map(since);
    assert!(starts[0] == EventId(0) && starts.is_sorted_by(|a, b| a < b), "{starts:?}");
}

#[test]
fn marks_point_at_the_events_and_messages_of_the_run() {
    let (session, playback) = solved(LESSON, LearnerAnswer::Choice(0));
    let [prepares, accept, chosen] = &marks(&session, &playback)[..] else { panic!() };
    let arrows = |mark: &Mark| {
        Vec::from_iter(mark.target.messages.iter().map(|id| playback.timeline().arrow(*id).unwrap()))
    };
    assert_eq!(Vec::from_iter(arrows(prepares).iter().map(|arrow| arrow.to)), [2, 3].map(ActorId::node));
    assert_eq!(accept.target.events, [arrows(accept)[0].end_event]);

    let fact = playback.trace().facts.iter().find(|fact| fact.name == "chosen").unwrap();
    assert_eq!((&chosen.target.events[..], chosen.label.as_deref()), (&[fact.event][..], Some("chosen")));
    assert_eq!(
        (chosen.moment, &*chosen.description),
        (playback.position_after_event(fact.event), &*fact.sentence)
    );

    let phrases = session.marked_phrases(&playback);
    let of_prepares = phrases.iter().filter(|phrase| phrase.mark.index == 0).map(|phrase| phrase.passage);
    assert_eq!(
        Vec::from_iter(of_prepares),
        [Passage::Intro(0), Passage::Closing],
        "the same targets share a letter"
    );
}

#[test]
fn marks_follow_the_reply_that_is_shown() {
    let (session, playback) = solved(LESSON, LearnerAnswer::Choice(1));
    assert_eq!(
        letters(&session, &playback),
        [('A', "a Prepare message".into()), ('B', "The bike won".into())]
    );
}

#[test]
fn resolving_in_every_frame_gives_the_same_marks_as_resolving_once() {
    let (mut session, mut playback) = begin(LESSON);
    session.record_answer(LearnerAnswer::NotSure);
    session.queue_solution(&mut playback);
    let mut last_while_playing = Vec::new();
    loop {
        let until = playback.shown_moment().at + Span::millis(1);
        if session.play_until_phase_change(&mut playback, until).is_some() {
            break;
        }
        last_while_playing = marks(&session, &playback);
    }
    let (at_once, other_playback) = solved(LESSON, LearnerAnswer::NotSure);
    assert_eq!(last_while_playing, marks(&at_once, &other_playback)[..1]);
}

#[test]
fn a_finished_step_keeps_its_marks_and_its_answer_at_every_moment() {
    let (session, mut playback) = solved(LESSON, LearnerAnswer::NotSure);
    let before = (marks(&session, &playback), session.answer_feedback(&playback));
    playback.advance_to(playback.shown_moment().at + Span::secs(1));
    assert_eq!((marks(&session, &playback), session.answer_feedback(&playback)), before);
    playback.jump_to(RunPosition::START);
    assert_eq!((marks(&session, &playback), session.answer_feedback(&playback)), before);
}

#[test]
fn a_skipped_question_keeps_its_answer() {
    let question =
        "predict: Is it?\n- Yes | if fact(chosen, n1)\n  Yes.\n- No | if not fact(chosen, n1)\n  No.\n";
    let text = LESSON.replace("do: put c1 list=book to n1\nuntil: answered(c1, book)\n", question);
    let (mut session, mut playback) = solved(&text, LearnerAnswer::NotSure);
    session.advance_to_next_step(&mut playback).unwrap();
    session.skip_step(&mut playback);

    playback.jump_to(RunPosition::START);
    assert_eq!(session.answer_feedback(&playback).unwrap().truth, "Yes");
}

#[test]
fn the_latest_loss_need_not_be_of_the_latest_message() {
    // The first Prepare is lost on arrival at n2, and the second as soon as it is sent.
    let text = LESSON
        .replace("nodes=3", "nodes=5")
        .replace("do: put c1", "do: crash n2; drop next 1 n1→n3 prepare; put c1")
        .replace("@ fact(chosen, n1)", "@ lost(n1, *, prepare)");
    let (session, playback) = solved(&text, LearnerAnswer::NotSure);
    let mark = marks(&session, &playback).pop().unwrap();
    assert_eq!(playback.timeline().arrow(mark.target.messages[0]).unwrap().to, ActorId::node(2));
}

#[test]
fn a_target_selects_its_actors_heading_beside_its_other_parts() {
    let n1 = ActorId::node(1);
    let heading = DiagramItem::default().selecting(n1);
    let event = Target { events: vec![EventId(1)], ..Target::default() };
    assert!(!event.selects(&heading));
    assert!(Target { actors: vec![n1], ..event }.selects(&heading));
}

#[test]
fn no_mark_comes_before_its_event_even_if_the_run_has_been_there() {
    let (mut session, mut playback) = solved(LESSON, LearnerAnswer::NotSure);
    assert_eq!(marks(&session, &playback).len(), 3);
    session.restart_step(&mut playback);
    assert!(session.is_awaiting_prediction());
    assert_eq!(marks(&session, &playback), []);
}

#[test]
fn a_mark_that_matches_nothing_is_plain_text_and_the_others_keep_their_letters() {
    let text = LESSON.replace("first received(n1, n2, accept)", "lost(n1, n2)");
    let (session, playback) = solved(&text, LearnerAnswer::NotSure);
    assert_eq!(
        letters(&session, &playback),
        [('A', "a Prepare message".into()), ('C', "The bike won".into())]
    );
}

#[test]
fn every_kind_of_target_finds_its_event() {
    let text = LESSON.replace("do: put c1 list=bike", "do: drop next 1 n1→n3 prepare; put c1 list=bike");
    for target in
        ["lost(n1, n3, prepare)", "did(drop)", "asked(c1, bike)", "answered(c1)", "second sent(n1, *)"]
    {
        let (session, playback) =
            solved(&text.replace("@ fact(chosen, n1)", &format!("@ {target}")), LearnerAnswer::NotSure);
        let mark = marks(&session, &playback).remove(2);
        assert!(mark.target.events.len() == 1 && mark.moment.is_some(), "{target}: {mark:?}");
    }
}

#[test]
fn the_check_rejects_a_mark_that_the_figures_do_not_show() {
    let mark = format!("@ {TARGET}");
    for (target, word) in [
        ("fact(preempted, n1)", "period"),
        ("fact(chosen, n1); lost(n1, n2)", "period"),
        ("fact(chosn, n1)", "“chosen”"),
        ("sent(n1, n2, acept)", "“accept”"),
        ("asked(c1, bike)", "figures"),
        ("node(n9)", "n9"),
        ("item(bike)", "panels"),
        ("item(→)", "needs a word"),
        ("node(,)", "needs an argument"),
        ("fifth fact(chosen, n1)", "fifth fact(chosen, n1) matches nothing"),
        ("leads(n1)", "unknown target"),
        ("most fact(chosen)", "“most”"),
        ("fact(chosen", "parenthesis"),
    ] {
        assert_rejected(&mark, &format!("@ {target}"), THEN_LINE, word);
    }
    assert_rejected("first received(n1, n2, accept)", "lost(n1, n2)", 11, "one acceptor");
    assert_rejected(
        "[The bike won](@ fact(chosen, n1) | chosen)",
        "**[won](@ node(n1))**",
        THEN_LINE,
        "bold",
    );
}

#[test]
fn a_cluster_shows_a_message_only_if_it_has_both_ends() {
    let lesson = Lesson::parse("t.md", &LESSON.replace(SCENE, "scene: cluster n1 n2")).unwrap();
    assert_eq!(check::check_lesson_allowing_redundant_actions(lesson).problems, []);
    assert_rejected(SCENE, "scene: cluster n1 n3", 11, "figures");
}

#[test]
fn the_check_rejects_unknown_names_in_a_scene() {
    for (figure, word) in [
        ("vots", "vots"),
        ("votes sloot=1", "sloot"),
        ("messages sloot=1", "sloot"),
        ("messages n1 n9", "n9"),
        ("cluster c9", "c9"),
        ("messages only=prepar", "“prepare”"),
        ("messages value=promisd", "promisd"),
        ("messages facts=chosn", "“chosen”"),
        ("code prepar", "“prepare”"),
        ("messages shade=F", "shade=F"),
        ("messages from=#two", "“two”"),
        ("messages n3..n1", "range"),
        ("cluster slot=1", "slot="),
        ("messages only=,", "needs a name and a value"),
    ] {
        assert_rejected(SCENE, &format!("scene: {figure}"), SCENE_LINE, word);
    }
    assert_rejected(SCENE, &[SCENE; 3].join("\n"), SCENE_LINE + 2, "at most two");
    assert_rejected(SCENE, "scen: cluster", SCENE_LINE, "“scene:”");
}
