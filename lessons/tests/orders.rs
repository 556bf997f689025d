//! Checking every order in a lesson: the actions, `orders(…)`, and the mistakes that `lesson check` rejects.

use lessons::condition::{Condition, ConditionEventWindow};
use lessons::{Lesson, LessonSession, check};
use run::Playback;
use run::search::order_check::OrderSearch;

const PROGRAM: &str = include_str!("support/lazy_register.py");
const BOTH: &str = "write c1 1 7, read c2 1";

fn lesson(program: &str, step: &str) -> String {
    format!(
        "---\ntitle: T\nlab: yours workload=lin-kv language=python nodes=2 clients=2 load=off services=off\n---\n\
         ```program lazy\n{program}```\n## Check {{#check}}\nCheck it.\n{step}\n"
    )
}

fn after(program: &str, actions: &str) -> Playback {
    let text =
        lesson(program, &format!("first: program lazy; wait 1ms; {actions}\ndo: crash n1\nuntil: down(n1)"));
    LessonSession::begin(Lesson::parse("t.md", &text).unwrap()).unwrap().1
}

fn holds(playback: &Playback, condition: &str) -> bool {
    Condition::parse(condition).unwrap().holds(playback, ConditionEventWindow::default())
}

#[track_caller]
fn assert_holds(playback: &Playback, conditions: &[&str]) {
    let headline = playback.order_report().map(|report| &report.headline);
    for condition in conditions {
        assert!(holds(playback, condition), "{condition}: {headline:?}");
    }
}

fn problems(step: &str) -> String {
    match Lesson::parse("t.md", &lesson(PROGRAM, step)) {
        Ok(lesson) => {
            check::check_lesson(lesson).problems.into_iter().map(|problem| problem.reason).collect()
        }
        Err(error) => error.reason,
    }
}

#[test]
fn each_answer_has_its_condition() {
    let passes = after(PROGRAM, "check orders write c1 1 7");
    assert_holds(&passes, &["orders(done)", "orders(passes)", "not orders(fails)", "orders(requests) = 1"]);
    assert_holds(&passes, &["orders(states) > 3", "orders(depth) >= 3", "not orders(length)"]);

    let fails = after(PROGRAM, &format!("check orders {BOTH}"));
    assert_holds(
        &fails,
        &["orders(fails)", "not orders(passes)", "orders(length) = 6", "holds(linearizable)"],
    );

    let with_clock = PROGRAM.replace("self.value = r[\"value\"]", "self.value = now()");
    assert_holds(
        &after(&with_clock, &format!("check orders {BOTH}")),
        &["orders(refused)", "not orders(passes)"],
    );

    let mut stopped = after(PROGRAM, "wait 1ms");
    let start = run::search::order_check::Position::shown_by(&stopped);
    stopped.request_order_check(BOTH.replace(',', ";").parse().unwrap(), start);
    assert_holds(&stopped, &["not orders(done)"]);
    OrderSearch::begin(&stopped).unwrap().conclude(&mut stopped);
    assert_holds(&stopped, &["orders(unfinished)", "not orders(passes)"]);
}

#[test]
fn the_failing_run_opens_and_a_new_program_discards_the_answer() {
    let opened = after(PROGRAM, &format!("check orders {BOTH}; open failure"));
    assert_holds(&opened, &["broken(linearizable)", "orders(fails)"]);

    assert_holds(&after(PROGRAM, &format!("check orders {BOTH}; program own")), &["not orders(done)"]);
}

#[test]
fn a_guided_check_follows_the_moves() {
    let guide = format!("moves on; guide orders {BOTH}");
    assert_holds(
        &after(PROGRAM, &guide),
        &["orders(outcomes) = 3", "orders(outcomes, 7) = 1", "orders(stuck) = 0"],
    );

    let copied = after(PROGRAM, &format!("{guide}; write c1 1 7; deliver c1->n1; deliver n1->n2"));
    assert_holds(&copied, &["orders(passes)", "orders(outcomes) = 1", "orders(outcomes, 7) = 1"]);
    assert_eq!(copied.order_check().unwrap().outcomes.len(), 3);

    assert_holds(&after(PROGRAM, "moves on; guide orders read c1 1, losses=1"), &["orders(stuck) = 1"]);
}

#[test]
fn lesson_check_verifies_the_numbers_and_names_mistakes() {
    let step = format!(
        "scene: orders\nfirst: program lazy; wait 1ms\ndo: check orders {BOTH}\nuntil: orders(length) = 6\n\
         goal: Find a failure.\ncontrols: Write | check orders write c1 1 7; Both | check orders {BOTH}"
    );
    assert_eq!(problems(&step), "");

    for (from, to, words) in [
        ("= 6", "= 5", "was not met"),
        ("(length)", "(lenght)", "did you mean “length”"),
        ("(length)", "(length, 7)", "too many arguments"),
        ("scene: orders", "scene: orders edit=yes", "edit=on"),
        ("scene: orders", "scene: orders n1", "Put the scope"),
        ("do: check", "do: open failure; check", "no check has found a failing run"),
        ("Write | check orders write c1 1 7", "Write | check orders timeouts=x", "is not a count"),
    ] {
        let found = problems(&step.replace(from, to));
        assert!(found.contains(words), "{to}: {found}");
    }
}

#[test]
fn a_count_of_states_that_has_changed_is_only_a_warning() {
    let check = |value: &str| {
        let step = format!(
            "first: program lazy; wait 1ms\ndo: check orders {BOTH}\nuntil: orders(fails)\nthen: {value}"
        );
        let report = check::check_lesson_allowing_redundant_actions(
            Lesson::parse("t.md", &lesson(PROGRAM, &step)).unwrap(),
        );
        (report.problems.len(), report.warnings.len())
    };
    let states = after(PROGRAM, &format!("check orders {BOTH}"))
        .order_report()
        .unwrap()
        .counts
        .as_ref()
        .unwrap()
        .states;

    assert_eq!(check(&format!("[{states}](= orders(states))")), (0, 0));
    assert_eq!(check(&format!("[{}](= orders(states))", states + 1)), (0, 1));
    assert_eq!(check("[1](= orders(length))"), (1, 0));
}
