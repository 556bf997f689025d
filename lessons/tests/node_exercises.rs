//! Every lab's “be the node” exercises: their cases, the runs that show each mistake's harm, and their line in a lesson.

use lessons::Lesson;
use lessons::exercise::node;
use rayon::prelude::*;
use sim::lab::cases::{Case, NodeExercise};

/// The mean number of events that a click may simulate.
const MAX_MEAN_SEARCH_EVENTS: u64 = 5_000;

fn cases(exercise: &NodeExercise, count: u64) -> Vec<Case> {
    (0..count).into_par_iter().map(|seed| exercise.case(seed).unwrap()).collect()
}

#[test]
fn exactly_one_choice_is_right_and_none_wins_too_often() {
    for exercise in catalog::node_exercises() {
        let cases = cases(exercise, testkit::pick_by_test_depth(12, 200));
        for (seed, case) in cases.iter().enumerate() {
            let id = exercise.id;
            let question = &case.question;
            // The handler gives the answer, and the situation lists the mistakes, so this compares two sources.
            let harmless =
                Vec::from_iter((0..question.choices.len()).filter(|choice| case.harm(*choice).is_none()));
            assert_eq!(harmless, [case.answer], "{id} seed={seed}: {question:#?}");

            let choices = &question.choices;
            assert!(choices.len() >= 2 && (1..choices.len()).all(|at| !choices[..at].contains(&choices[at])));
            assert!(!question.before.is_empty() && !question.after.is_empty(), "{id} seed={seed}");
            assert!(!question.explanation.lines().next().unwrap_or_default().is_empty(), "{id} seed={seed}");
        }

        // A dozen cases are too few to be balanced, but not to have two different answers.
        let limit = testkit::pick_by_test_depth(cases.len() - 1, cases.len() * 2 / 3);
        for case in &cases {
            let text = |case: &Case| case.question.choices[case.answer].clone();
            let by_position = cases.iter().filter(|other| other.answer == case.answer).count();
            let by_text = cases.iter().filter(|other| text(other) == text(case)).count();
            assert!(by_position.max(by_text) <= limit, "{}: “{}” wins too often", exercise.id, text(case));
        }

        let mean = cases.iter().map(|case| case.search_events).sum::<u64>() / cases.len() as u64;
        assert!(mean <= MAX_MEAN_SEARCH_EVENTS, "{}: a case takes {mean} events", exercise.id);
    }
}

#[test]
fn a_seed_always_gives_the_same_case() {
    for exercise in catalog::node_exercises() {
        assert_eq!(exercise.case(7).unwrap().question, exercise.case(7).unwrap().question, "{}", exercise.id);
    }
}

#[test]
fn each_mistake_does_harm_in_a_run_that_is_harmless_without_it() {
    let mut wrong = Vec::new();
    for exercise in catalog::node_exercises() {
        let mistakes = exercise.situations.iter().flat_map(|situation| situation.mistakes);
        let mut harms = Vec::from_iter(mistakes.map(|(_, harm)| *harm));
        harms.sort_by_key(|harm| harm.story);
        harms.dedup_by_key(|harm| harm.story);

        for harm in harms {
            let name = format!("{} {}", exercise.id, harm.mistake);
            match node::play_to_violation(exercise, harm) {
                Ok(shown)
                    if shown.violation_time_and_event(harm.violates).is_some() && shown.has_violation() => {}
                Ok(_) => wrong.push(format!("{name}: the run does not open at its violation")),
                Err(error) => wrong.push(format!("{name}: {error}")),
            }
            let correct = node::play(exercise, harm, false).unwrap();
            if correct.has_violation() || correct.violation_time_and_event(harm.violates).is_some() {
                wrong.push(format!("{name}: the run fails without the mistake too"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_exercise_is_about_a_rule_on_its_lab_s_card() {
    for exercise in catalog::node_exercises() {
        assert!(exercise.lab.card().contains(&format!("### {}:", exercise.rule)), "{}", exercise.id);
    }
}

#[test]
fn a_lesson_names_an_exercise_and_is_told_about_mistakes() {
    let parse = |line: &str| {
        Lesson::parse(
            "t.md",
            &format!("---\ntitle: T\nlab: raft\n---\n## Try {{#try}}\nVote.\nexercise: {line}\n"),
        )
    };
    let spec = parse("raft-vote correct=3 seed=7").unwrap().steps[0].node_exercise().unwrap();
    assert_eq!((spec.exercise.id, spec.seed, spec.required), ("raft-vote", 7, 3));

    for (line, reason) in [
        ("raft-vot", "did you mean “raft-vote”"),
        ("raft-vote correct=0", "from 1 to 10"),
        ("raft-vote seed=x", "seed"),
        ("raft-vote hard", "“hard” is not an option"),
    ] {
        let error = parse(line).unwrap_err();
        assert!(error.line == 7 && error.reason.contains(reason), "{line}: {error}");
    }
}
