//! What a session does when the learner leaves the run that a step describes.

use lessons::session::{Departure, LearnerAnswer};
use lessons::{Lesson, LessonSession, StepPhase};
use run::Playback;
use sim::{RunPosition, Span};

const LESSON: &str = "---
title: T
lab: raft 2 seed=7 nodes=3 load=off
---
## Write {#write}
scene: cluster
first: wait 1s
predict: Is n3 up afterwards?
- Yes | if up(n3)
  It is.
- No | if down(n3)
  It is not.
do: crash n1; wait 730ms; put c1 list=tea
button: Write
until: down(n1) and answered(c1, tea)
then: [n1](@ node(n1) | down) missed [the write](@ answered(c1, tea)).
## Your turn {#task}
do: crash n2
until: down(n2 n3)
then: [n2 crashed](@ did(crash, n2)).
## Wait {#wait}
first: restart n1
play: now > 4s
predict: Is n3 up?
- Yes | if up(n3)
  It is.
- No | if down(n3)
  It is not.
";

struct Learner {
    session: LessonSession,
    playback: Playback,
}

impl Learner {
    fn at_step(text: &str, index: usize) -> Self {
        let (session, playback) = LessonSession::begin(Lesson::parse("t.md", text).unwrap()).unwrap();
        let mut learner = Self { session, playback };
        for _ in 0..index {
            learner.skip();
            learner.go_on();
        }
        learner
    }

    fn skip(&mut self) {
        self.session.skip_step(&mut self.playback);
    }

    fn go_on(&mut self) {
        assert_eq!(self.session.advance_to_next_step(&mut self.playback), Ok(true));
    }

    fn command(&mut self, text: &str) {
        self.playback.issue_command(sim::command::parse_command(text).unwrap()).unwrap();
    }

    /// Plays for up to `frames` frames of 100 ms, as the window does.
    fn play(&mut self, frames: usize) {
        for _ in 0..frames {
            let until = self.playback.shown_moment().at + Span::millis(100);
            if self.session.play_until_phase_change(&mut self.playback, until).is_some() {
                return self.session.settle(&mut self.playback);
            }
        }
    }

    fn press_button(&mut self) {
        self.session.record_answer(LearnerAnswer::Choice(0));
        self.session.queue_solution(&mut self.playback);
    }

    fn departure(&self) -> Option<Departure> {
        self.session.departure(&self.playback)
    }

    fn mark_count(&self) -> usize {
        self.session.scene(&self.playback).unwrap().marks.len()
    }

    /// The run, its moment and its events so far.
    fn link(&self) -> String {
        self.playback.shareable_link()
    }
}

fn checked_ending(index: usize) -> String {
    let mut learner = Learner::at_step(LESSON, index);
    learner.skip();
    learner.link()
}

#[test]
fn the_button_ends_in_the_checked_run_whatever_came_before_or_during_it() {
    let detours: [fn(&mut Learner); 5] = [
        |_| {},
        |learner| learner.playback.advance_to(learner.playback.run().end),
        |learner| learner.playback.jump_to(RunPosition::START),
        |learner| learner.playback.set_seed(99),
        |learner| learner.command("crash n3"),
    ];
    for (index, detour) in detours.into_iter().enumerate() {
        for is_during in [false, true] {
            let mut learner = Learner::at_step(LESSON, 0);
            if is_during {
                learner.press_button();
                learner.play(2);
            }
            detour(&mut learner);
            learner.session.update_phase(&learner.playback);
            if !learner.session.is_solution_playback_in_progress() {
                learner.press_button();
            }

            learner.play(100);
            assert_eq!(
                (learner.link(), learner.departure()),
                (checked_ending(0), None),
                "{index}, {is_during}"
            );
            assert!(!learner.playback.is_showing_past() || is_during, "{index}");
        }
    }
}

#[test]
fn the_buttons_commands_by_hand_are_explained_in_the_learners_run() {
    let mut learner = Learner::at_step(LESSON, 0);
    learner.session.record_answer(LearnerAnswer::Choice(0));
    learner.command("crash n1");
    learner.play(20);
    learner.command("put c1 list=tea");
    learner.play(100);

    assert_eq!((learner.session.phase(), learner.departure()), (StepPhase::Done, None));
    assert_ne!(learner.link(), checked_ending(0));
    assert!(!learner.session.is_experiment(&learner.playback));
}

#[test]
fn another_solution_completes_the_step_but_is_not_explained_or_continued() {
    let mut learner = Learner::at_step(LESSON, 1);
    learner.command("crash n3");
    learner.play(1);
    assert_eq!(learner.session.phase(), StepPhase::Done);
    assert_eq!((learner.departure(), learner.mark_count()), (Some(Departure::OtherSolution), 0));
    assert!(learner.session.is_experiment(&learner.playback));

    learner.go_on();
    assert_eq!(learner.link(), Learner::at_step(LESSON, 2).link());
}

#[test]
fn the_goal_does_not_count_in_a_run_with_another_past() {
    let mut learner = Learner::at_step(LESSON, 1);
    learner.playback.undo();
    learner.command("crash n2");
    learner.play(1);
    assert_eq!(learner.session.phase(), StepPhase::AwaitingLearnerAction);
    assert_eq!(learner.departure(), Some(Departure::ChangedRun));

    learner.session.show_lessons_run(&mut learner.playback);
    assert_eq!((learner.link(), learner.departure()), (checked_ending(0), None));
}

#[test]
fn marks_need_their_run_and_a_nodes_mark_also_its_moment() {
    let mut learner = Learner::at_step(LESSON, 0);
    learner.skip();
    let ending = learner.playback.shown_moment();
    assert_eq!(learner.mark_count(), 2);

    learner.play(10);
    assert_eq!((learner.mark_count(), learner.session.moment_left(&learner.playback)), (1, Some(ending)));
    assert_eq!(learner.session.marked_phrases(&learner.playback)[0].mark.moment, Some(ending));

    learner.command("restart n1");
    assert_eq!((learner.mark_count(), learner.departure()), (0, Some(Departure::ChangedRun)));

    learner.session.show_lessons_run(&mut learner.playback);
    assert_eq!((learner.mark_count(), learner.link()), (2, checked_ending(0)));
}

#[test]
fn a_question_is_asked_and_marked_in_the_checked_run() {
    let mut learner = Learner::at_step(LESSON, 2);
    learner.playback.advance_to(learner.playback.run().end);
    learner.play(1);
    assert_eq!((learner.session.phase(), learner.link()), (StepPhase::AwaitingPrediction, checked_ending(2)));

    learner.command("crash n3");
    learner.session.record_answer(LearnerAnswer::Choice(0));
    learner.session.keep_outcome(&learner.playback);
    assert_eq!(learner.departure(), Some(Departure::ChangedRun));
    assert_eq!(learner.session.answer_feedback(&learner.playback).unwrap().right, Some(true));
}

#[test]
fn a_step_whose_solution_or_setup_fails_explains_nothing() {
    let text = LESSON.replace("do: crash n1;", "do:").replace("first: restart n1", "first: until down(n3)");
    let mut learner = Learner::at_step(&text, 0);
    learner.skip();
    assert_eq!((learner.departure(), learner.mark_count()), (Some(Departure::BrokenStep), 0));
    assert_eq!(learner.session.answer_feedback(&learner.playback), None);
    assert!(learner.session.render_closing_text(&learner.playback).is_empty());

    learner.go_on();
    assert_eq!(learner.departure(), None);
    assert!(learner.session.advance_to_next_step(&mut learner.playback).is_err());
    learner.session.restart_step(&mut learner.playback);
    assert!(learner.session.is_finished() && learner.departure() == Some(Departure::BrokenStep));
}

#[test]
fn a_saved_run_is_an_experiment_unless_it_is_part_of_the_solution() {
    let fresh = Learner::at_step(LESSON, 0);
    let mut learner = Learner::at_step(LESSON, 0);
    for (command, is_experiment) in [("crash n1", false), ("put c1 list=tea", false), ("crash n3", true)] {
        learner.command(command);
        assert_eq!(fresh.session.is_saved_experiment(learner.playback.run()), is_experiment, "{command}");
    }
}
