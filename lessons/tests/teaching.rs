//! The built-in lessons teach fairly: their questions cannot be guessed, the learner has to do something, and every path ends
//! with a review.

use ::lessons::check::guessability;
use ::lessons::{HintKind, Lesson};

/// A strategy may beat chance by at most this many percentage points.
const MARGIN: f64 = 5.0;

/// A question's choices in the order shown, and the position of the correct one.
struct Question {
    choices: Vec<&'static str>,
    correct: usize,
}

/// A way of guessing. It picks at random among the choices with the highest score, given all choices and one's position.
type Strategy = (&'static str, fn(&[&str], usize) -> i64);

fn length(choices: &[&str], at: usize) -> i64 {
    choices[at].chars().count() as i64
}

fn words(choices: &[&str], at: usize) -> i64 {
    choices[at].split(' ').count() as i64
}

fn marks(choice: &str) -> i64 {
    choice.matches([',', ':', ';', '(', '.', '“']).count() as i64
}

fn is_extreme(choices: &[&str], at: usize) -> bool {
    let others = || (0..choices.len()).map(|other| length(choices, other));
    [others().min(), others().max()].contains(&Some(length(choices, at)))
}

const STRATEGIES: &[Strategy] = &[
    ("first", |_, at| i64::from(at == 0)),
    ("second", |_, at| i64::from(at == 1)),
    ("third", |_, at| i64::from(at == 2)),
    ("last", |_, at| at as i64),
    ("longest", length),
    ("shortest", |choices, at| -length(choices, at)),
    ("of middle length", |choices, at| i64::from(!is_extreme(choices, at))),
    ("most words", words),
    ("fewest words", |choices, at| -words(choices, at)),
    ("most punctuation", |choices, at| marks(choices[at])),
    ("least punctuation", |choices, at| -marks(choices[at])),
    ("with a reason", |choices, at| i64::from(guessability::choice_contains_justification(choices[at]))),
    ("without a reason", |choices, at| i64::from(!guessability::choice_contains_justification(choices[at]))),
    ("odd punctuation out", |choices, at| {
        -(choices.iter().filter(|other| marks(other) == marks(choices[at])).count() as i64)
    }),
];

/// The percentage of questions that a strategy is expected to get right.
fn success(questions: &[Question], score: fn(&[&str], usize) -> i64) -> f64 {
    let chance = |Question { choices, correct }: &Question| {
        let scores: Vec<i64> = (0..choices.len()).map(|at| score(choices, at)).collect();
        let best = scores.iter().max().unwrap();
        if scores[*correct] == *best {
            1.0 / scores.iter().filter(|score| *score == best).count() as f64
        } else {
            0.0
        }
    };
    100.0 * questions.iter().map(chance).sum::<f64>() / questions.len() as f64
}

/// The strategies that beat chance by more than the margin.
fn winning_strategies(questions: &[Question]) -> Vec<String> {
    let chance = success(questions, |_, _| 0);
    let results = STRATEGIES.iter().map(|(name, score)| (name, success(questions, *score)));
    let results = results.inspect(|(name, result)| println!("{name}: {result:.1} % against {chance:.1} %"));
    results
        .filter(|(_, result)| *result > chance + MARGIN)
        .map(|(name, result)| format!("{name}: {result:.1} %"))
        .collect()
}

/// The correct choice of each step, as a replay finds it.
fn replayed_answers(lesson: &'static Lesson) -> Vec<Option<usize>> {
    let answers = guessability::correct_choices(lesson);
    assert_eq!(answers.len(), lesson.steps.len(), "{} does not replay", lesson.id);
    answers
}

/// The correct choice of each step whose answer does not depend on the run.
fn marked_answers(lesson: &Lesson) -> Vec<Option<usize>> {
    lesson
        .steps
        .iter()
        .map(|step| step.predict.as_ref()?.choices.iter().position(|choice| choice.right))
        .collect()
}

#[test]
fn no_question_has_a_tell() {
    let replayed = crate::lessons::sample_unless_deep(&["two-proposers", "lock-expired"]);
    let mut warnings = Vec::new();
    for lesson in lessons::all() {
        let is_replayed = replayed.iter().any(|other| other.id == lesson.id);
        let answers = if is_replayed { replayed_answers(lesson) } else { marked_answers(lesson) };
        warnings.extend(
            guessability::guessability_warnings(lesson, &answers)
                .iter()
                .map(|warning| format!("{}: {warning}", lesson.id)),
        );
    }
    assert!(warnings.is_empty(), "{}", warnings.join("\n"));
}

#[testkit::needs(deep)]
#[test]
fn no_strategy_beats_chance() {
    let mut questions = Vec::new();
    for lesson in lessons::all() {
        for (step, correct) in lesson.steps.iter().zip(replayed_answers(lesson)) {
            let Some(prediction) = &step.predict else { continue };
            let order = guessability::choice_display_order(lesson, step);
            let choices = order.iter().map(|index| prediction.choices[*index].text.as_str()).collect();
            questions.push(Question {
                choices,
                correct: order.iter().position(|index| Some(*index) == correct).unwrap(),
            });
        }
    }
    println!("{} questions", questions.len());
    assert_eq!(winning_strategies(&questions), Vec::<String>::new());
}

#[test]
fn a_strategy_that_works_is_noticed() {
    let question =
        Question { choices: vec!["No, because it is late", "Yes", "No, because it is early"], correct: 1 };
    let winning = winning_strategies(&[question]).join("\n");
    for strategy in ["second", "shortest", "least punctuation", "without a reason", "odd punctuation out"] {
        assert!(winning.contains(strategy), "{strategy}: {winning}");
    }
}

fn taught() -> impl Iterator<Item = &'static Lesson> {
    lessons::all().iter().filter(|lesson| !lesson.is_review_lesson())
}

#[test]
fn after_the_first_path_every_lesson_has_a_goal_without_a_button() {
    for lesson in taught().filter(|lesson| lesson.path != "first") {
        let goals = lesson.steps.iter().filter(|step| step.button.is_empty() && !step.solution.is_empty());
        let mut hints = goals.flat_map(|step| &step.hints);
        assert!(
            hints.any(|hint| hint.kind == HintKind::OfferSolution),
            "{} has no goal whose hints lead all the way",
            lesson.id
        );
    }
}

#[test]
fn every_lesson_introduces_terms() {
    assert_eq!(
        taught().find(|lesson| lesson.introduced_glossary_terms().is_empty()).map(|lesson| &lesson.id),
        None
    );
}

#[test]
fn every_path_ends_with_a_review_that_leads_back_to_its_steps() {
    for lesson in taught().filter(|lesson| lesson.number == 1) {
        let path = lessons::lessons_on_learning_path(&lesson.path);
        assert!(path.iter().map(|lesson| lesson.number).eq(1..=path.len() as u32), "{}", lesson.path);
        let review = path.last().unwrap();
        assert!(review.is_review_lesson() && (6..=10).contains(&review.steps.len()), "{}", review.id);
        for step in &review.steps {
            assert!(
                (step.predict.is_some() || step.has_exercise())
                    && step.original_step_being_reviewed().is_some(),
                "{}: {}",
                review.id,
                step.id
            );
        }
    }
}
