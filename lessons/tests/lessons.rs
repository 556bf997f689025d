//! Replays the built-in lessons to check that their statements about the run are true and that each of their actions is necessary.

use lessons::format::file::StepAction;
use lessons::library::editions;
use lessons::session::LearnerAnswer;
use lessons::{Condition, Lesson, LessonSession, StepPhase, check};
use sim::lab::code::Language;
use testkit::{is_deep_test_run, pick_by_test_depth};
use tests::parallel::run_seeds_in_parallel;

/// The lessons that the quick tests replay. They include every family of labs, a proof, a review, a textbook algorithm, a
/// programming challenge and a recording.
const QUICK_SAMPLE: &[&str] = &[
    "all-wait-for-one",
    "bully-election",
    "coordinator-gone",
    "first-program",
    "lock-expired",
    "lost-write",
    "moving-picture",
    "old-phone",
    "one-bad-order",
    "one-liar",
    "real-pysyncobj",
    "review-time",
    "sent-again",
    "slow-or-dead",
    "the-ring",
    "two-proposers",
    "write-skew",
];

/// Leaks a lesson to give it the `'static` lifetime of a built-in one.
fn keep(lesson: Lesson) -> &'static Lesson {
    Box::leak(Box::new(lesson))
}

/// The lesson named by `LESSON=moving-picture`, if any. An author sets it to check one lesson in full.
fn chosen() -> Option<String> {
    std::env::var("LESSON").ok()
}

/// The chosen lesson, or else all lessons, followed by their Rhai editions.
fn asked_for() -> Vec<&'static Lesson> {
    chosen_or(lessons::all().iter().collect())
}

/// Like [`asked_for`], but the quick tests take only the lessons in `sample`.
pub(crate) fn sample_unless_deep(sample: &[&str]) -> Vec<&'static Lesson> {
    if is_deep_test_run() {
        return asked_for();
    }
    chosen_or(testkit::sample_unless_deep(lessons::all(), sample, |lesson, id| lesson.id == id))
}

fn find(id: &str) -> &'static Lesson {
    lessons::find(id).unwrap_or_else(|| panic!("there is no lesson “{id}”"))
}

fn chosen_or(default: Vec<&'static Lesson>) -> Vec<&'static Lesson> {
    let lessons = chosen().map_or(default, |id| vec![find(&id)]);
    let translated = lessons.iter().filter(|lesson| editions::has_editions(&lesson.id));
    let in_rhai = translated.map(|lesson| editions::find(&lesson.id, Language::Rhai).unwrap());
    lessons.iter().copied().chain(in_rhai).collect()
}

/// Checks the lessons on all cores, and fails with every problem found.
fn assert_no_problems(lessons: &[&'static Lesson], problems: impl Fn(&'static Lesson) -> Vec<String> + Sync) {
    let mut wrong = Vec::new();
    // Our own lessons must not depend on the table of former names.
    let check_one =
        |index| sim::names::refusing_former_names(|| problems(lessons[usize::try_from(index).unwrap()]));
    run_seeds_in_parallel(lessons.len() as u64, check_one, |found| {
        wrong.extend(found);
        false
    });
    wrong.sort();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Quick depth replays each lesson of the sample once. Full depth takes all lessons, and also leaves out each action in turn.
#[test]
fn every_lesson_holds() {
    assert_no_problems(&sample_unless_deep(QUICK_SAMPLE), |lesson| {
        let in_full = is_deep_test_run() || chosen().is_some();
        let checked = if in_full {
            check::check_lesson(lesson)
        } else {
            check::check_lesson_allowing_redundant_actions(lesson)
        };
        assert!(checked.events > 0 || !checked.has_passed(), "{}: nothing was replayed", lesson.id);
        let is_rhai = editions::has_editions(&lesson.id) && editions::language_of(lesson) == Language::Rhai;
        let edition = if is_rhai { " in Rhai" } else { "" };
        checked
            .problems
            .iter()
            .chain(&checked.warnings)
            .map(|reason| format!("{}{edition}: {reason}", lesson.id))
            .collect()
    });
}

/// Follows the recorded solution to the end, or to where it fails.
fn follow(lesson: &'static Lesson) -> Result<(), String> {
    let (mut session, mut playback) = LessonSession::begin(lesson)?;
    loop {
        session.play_until_learner_must_act(&mut playback).map_err(|stuck| stuck.to_string())?;
        if session.phase() == StepPhase::AwaitingPrediction {
            session.record_answer(LearnerAnswer::NotSure);
        }
        session.apply_recorded_step_solution(&mut playback).map_err(|stuck| stuck.to_string())?;
        if !session.advance_to_next_step(&mut playback).map_err(|stuck| stuck.to_string())? {
            return Ok(());
        }
    }
}

/// Cross-checks the leave-one-out logic of `check` on a sample of lessons, by editing each lesson and following it as a
/// learner would.
#[test]
fn a_lesson_without_any_one_of_its_actions_fails() {
    let sample: Vec<_> = sample_unless_deep(&["two-proposers"]).into_iter().step_by(8).collect();
    assert_no_problems(&sample, |lesson| {
        let mut wrong = Vec::new();
        for (step, at) in
            lesson.steps.iter().enumerate().flat_map(|(n, s)| (0..s.solution.len()).map(move |at| (n, at)))
        {
            let mut without = lesson.clone();
            let action = without.steps[step].solution.remove(at);
            // Later steps need no replay: getting past this one is already wrong.
            without.steps.truncate(step + 1);
            if follow(keep(without)).is_ok() {
                wrong.push(format!("{} #{}: holds without {action:?}", lesson.id, lesson.steps[step].id));
            }
        }
        assert_eq!(follow(lesson), Ok(()), "{}", lesson.id);
        wrong
    });
}

/// Tests the checker itself, by planting errors in a lesson that it must find.
#[test]
fn the_check_finds_unneeded_actions_and_false_statements() {
    let lesson = lessons::find("exactly-once").expect("the lesson is there");
    let told = |change: &dyn Fn(&mut Lesson)| {
        let mut changed = lesson.clone();
        change(&mut changed);
        changed.steps.truncate(2);
        let checked = check::check_lesson(keep(changed));
        checked.problems.iter().map(|wrong| format!("{wrong}\n")).collect::<String>()
    };
    assert_eq!(told(&|_| {}), "");
    let idle = told(&|lesson| lesson.steps[0].solution.push(StepAction::Wait(sim::Span::secs(1))));
    assert!(idle.contains("can be completed without"), "{idle}");
    let crash = told(&|lesson| {
        lesson.steps[0].solution.push(StepAction::Command {
            command: sim::command::parse_command("crash c1").unwrap(),
            text: "crash c1".into(),
        })
    });
    assert!(crash.contains("#buy") || crash.contains("“buy”"), "{crash}");
    let strip = told(&|lesson| lesson.steps[0].strip = Some("nowhere".to_owned()));
    assert!(strip.contains("there is no view called “nowhere”"), "{strip}");
    let open = told(&|lesson| lesson.steps[0].until = None);
    assert!(open.contains("no “until:” condition"), "{open}");
    let early = told(&|lesson| {
        lesson.steps[1].until = Some(Condition::parse("up(n3)").expect("a condition"));
    });
    assert!(early.contains("holds before the learner does anything"), "{early}");
    let both = told(&|lesson| {
        let Some(predict) = &mut lesson.steps[1].predict else { panic!("no question") };
        predict.choices.iter_mut().for_each(|choice| choice.right = true);
    });
    assert!(both.contains("exactly one choice must be correct"), "{both}");
}

#[test]
fn only_a_lesson_file_may_have_an_optional_wait_between_one_clients_requests() {
    let lesson = |second: &str| {
        let text = format!(
            "---\ntitle: T\nlab: cops 1 load=off\n---\n## Two puts {{#two}}\nPut both.\nfirst: wait 100ms\n\
             do: put c1 photo sunset; until answered(c1); put {second} album holiday\nbutton: Put\n\
             until: answered(c1, photo) and answered({second}, album)\nwaiting: both responses\n"
        );
        Lesson::parse("puts", &text).unwrap()
    };
    let rejects_wait = |report: check::LessonCheckReport| {
        report
            .problems
            .iter()
            .any(|problem| problem.reason.contains("without the action “until answered(c1)”"))
    };

    assert!(check::check_lesson(lesson("c1")).has_passed());
    assert!(rejects_wait(check::check_lesson(lesson("c2"))));
    assert!(rejects_wait(check::check_lesson(keep(lesson("c1")))));
}

/// Every lesson has a question about its run, a fault that the learner injects, and a transfer question about another system.
#[test]
fn every_lesson_has_a_prediction_a_fault_and_a_transfer_question() {
    for lesson in asked_for() {
        let asks = lesson.steps.iter().filter_map(|step| step.predict.as_ref());
        let about_the_run = asks.filter(|ask| ask.choices.iter().all(|choice| choice.when.is_some())).count();
        assert!(about_the_run >= 1, "{}: asks nothing about its run", lesson.id);
        let commands = lesson.steps.iter().flat_map(|step| &step.solution);
        assert!(commands.count() >= 2, "{}: nothing is done by hand", lesson.id);
        let last = lesson.steps.last().and_then(|step| step.predict.as_ref());
        let carries = last.is_some_and(|ask| ask.choices.iter().filter(|choice| choice.right).count() == 1);
        // A review mixes the ideas of its path and ends with a goal.
        assert!(
            carries || lesson.is_review_lesson(),
            "{}: does not end with a question about another system",
            lesson.id
        );
    }
}

/// The manual's examples work: the lesson replays, and the assignment can be solved.
#[test]
fn the_examples_of_the_manual_hold() {
    let manual = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/lessons.md"))
        .unwrap()
        + std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/assignments.md"))
            .unwrap()
            .as_str();
    let example = |name: &str| {
        let text = manual.split_once(&format!("~~~{name}\n")).expect("an example").1;
        text.split_once("~~~\n").expect("its end").0
    };
    let checked = check::check_lesson(Lesson::parse("example.md", example("lesson")).expect("it reads"));
    assert!(checked.has_passed() && checked.steps == 2, "{:?}", checked.problems);
    for name in ["assignment", "varied", "exercise"] {
        let mut asked = lessons::Assignment::parse("example.md", example(name)).expect("it reads");
        asked.survives = pick_by_test_depth(asked.survives.min(1), asked.survives);
        assert_eq!(asked.check_not_already_solved(), Ok(()), "{name}");
        let mark = asked.grade_solution().expect("it has one");
        assert_eq!((mark.done, mark.why), (Some(true), Vec::<String>::new()), "{name}");
    }
}

/// A condition written for a release still finds a log record that has been reworded since.
#[test]
fn a_log_record_is_found_by_its_released_wording() {
    let holds = |record: &str| {
        let text = include_str!("../text/undoing.md")
            .replace("if in_log(n3, \"reject book 2\")", &format!("if in_log(n3, \"{record}\")"));
        check::check_lesson_allowing_redundant_actions(keep(
            Lesson::parse("undoing.md", &text).expect("it parses"),
        ))
        .has_passed()
    };
    assert!(holds("no book 2"));
    assert!(!holds("no book 9"));
}
