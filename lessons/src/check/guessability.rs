//! Keeps multiple-choice questions from being guessable: the order in which choices are shown, and warnings about features
//! that give the answer away.

use crate::check::LessonProblem;
use crate::format::file::{Lesson, LessonStep};
use crate::library::handle::LessonHandle;
use crate::session::{LearnerAnswer, LessonSession};

/// The two thresholds above which a correct choice is so long that it gives the answer away, as `(percent, characters)`. Both
/// must be exceeded. For example, `(150, 15)` means over 1.5 times as long as the longest other choice, and over 15 characters
/// longer.
const GIVEAWAY_CHOICE_PERCENT_AND_CHARS: (usize, usize) = (150, 15);

/// The order in which to show a step's answer choices, as indices into its list of choices. The shuffle is the same for every
/// learner, so that a class can talk about "the second one". A last choice such as "Both" or "None of these" stays last.
pub fn choice_display_order(lesson: &Lesson, step: &LessonStep) -> Vec<usize> {
    let choices = step.predict.as_ref().map_or(&[][..], |prediction| &prediction.choices);
    let refers_back =
        |text: &str| ["Both", "Neither", "All of", "None of"].iter().any(|start| text.starts_with(start));
    let shuffled = choices.len() - usize::from(choices.last().is_some_and(|last| refers_back(&last.text)));
    let mut order: Vec<usize> = (0..choices.len()).collect();
    let mut random = sim::environment::random::finalize_hash(sim::trace::digest::hash_of(&format!(
        "{} {}",
        lesson.id, step.id
    )));
    for last in (1..shuffled).rev() {
        let count = last as u64 + 1;
        order.swap(last, (random % count) as usize);
        random /= count;
    }
    order
}

/// Replays a lesson's solution and returns, for each step, the index of the correct choice, or `None` if the step has no
/// question. If the replay fails, the list ends before the step that failed.
pub fn correct_choices(lesson: impl Into<LessonHandle>) -> Vec<Option<usize>> {
    let mut answers = Vec::new();
    let Ok((mut session, mut playback)) = LessonSession::begin(lesson) else { return answers };
    session.skip_solution_program_tests();
    while session.play_until_learner_must_act(&mut playback).is_ok() {
        session.record_answer(LearnerAnswer::NotSure);
        if session.apply_recorded_step_solution(&mut playback).is_err() {
            break;
        }
        answers.push(session.correct_choice(&playback));
        if session.advance_to_next_step(&mut playback) != Ok(true) {
            break;
        }
    }
    answers
}

/// Whether an answer choice appears to include an explanation, judging by markers such as "because" or a colon.
pub fn choice_contains_justification(choice: &str) -> bool {
    [": ", "because", ", for ", ", since ", ", so "].iter().any(|mark| choice.contains(mark))
}

/// Returns a warning for each clue that gives a question's answer away, such as a correct choice that is much longer than the
/// others. `answers` is the result of [`correct_choices`] for this lesson.
pub fn guessability_warnings(lesson: &Lesson, answers: &[Option<usize>]) -> Vec<LessonProblem> {
    let mut warnings = Vec::new();
    for (step, correct) in lesson.steps.iter().zip(answers) {
        let (Some(prediction), Some(correct)) = (&step.predict, correct) else { continue };
        let choices: Vec<&str> = prediction.choices.iter().map(|choice| choice.text.as_str()).collect();
        let warning = |tell| LessonProblem {
            line: step.lines.predict,
            reason: format!("step “{}”: {tell}", step.id),
        };
        warnings.extend(answer_giveaways(&step.title, &choices, *correct).into_iter().map(warning));
    }
    warnings
}

fn answer_giveaways(heading: &str, choices: &[&str], correct_index: usize) -> Vec<&'static str> {
    let others =
        || choices.iter().enumerate().filter(|(index, _)| *index != correct_index).map(|(_, text)| *text);
    let (length, next) = (
        choices[correct_index].chars().count(),
        others().map(|text| text.chars().count()).max().unwrap_or(0),
    );
    let (percent, characters) = GIVEAWAY_CHOICE_PERCENT_AND_CHARS;
    let is_in_heading =
        |text: &str| format!(" {} ", heading.to_lowercase()).contains(&format!(" {} ", text.to_lowercase()));
    let found = [
        (
            others().any(|text| {
                choice_contains_justification(text) != choice_contains_justification(choices[correct_index])
            }),
            "only some choices give a reason, which hints at the answer. Give a reason in every choice, or in none",
        ),
        (
            length * 100 > next * percent && length > next + characters,
            "the correct choice is much longer than the others. Make the choices similar in length",
        ),
        (
            is_in_heading(choices[correct_index]) && !others().any(is_in_heading),
            "the step's heading contains the correct choice. Name the topic instead",
        ),
    ];
    found.into_iter().filter_map(|(is_found, tell)| is_found.then_some(tell)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_tell_is_noticed() {
        let only = |heading, choices: &[&str]| answer_giveaways(heading, choices, 0).join(" ");
        assert_eq!(only("A partition", &["It waits", "It fails"]), "");
        assert!(only("A partition", &["It waits", "It fails, because it is alone"]).starts_with("only some"));
        assert!(
            only("A partition", &["It waits until a majority is reachable", "It fails"])
                .contains("much longer")
        );
        assert!(only("Why it waits", &["It waits", "It fails"]).contains("heading"));
        assert_eq!(only("Nobody answers", &["No", "Yes"]), "", "part of a word is no tell");
    }

    #[test]
    fn choices_are_shuffled_except_for_one_that_refers_to_the_others() {
        let step = |id: usize| {
            format!("## A {{#s{id}}}\npredict: Q?\n- * a\n  r\n- b\n  r\n- c\n  r\n- None of these\n  r\n")
        };
        let text = format!("---\ntitle: T\nlab: raft\n---\n{}", (0..30).map(step).collect::<String>());
        let lesson = Lesson::parse("t.md", &text).unwrap();
        let mut orders: Vec<Vec<usize>> =
            lesson.steps.iter().map(|step| choice_display_order(&lesson, step)).collect();
        assert!(orders.iter().all(|order| order[3] == 3 && (0..3).all(|index| order.contains(&index))));
        orders.sort();
        orders.dedup();
        assert_eq!(orders.len(), 6);
    }
}
