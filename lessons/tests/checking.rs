//! What `lesson check` must not pass in silence: misspellings, long waits, program errors, violations and empty figures.

use lessons::check::warnings;
use lessons::check::{self, LessonCheckReport, LessonProblem};
use lessons::{Assignment, Lesson, LessonSession, StepPhase};
use sim::Time;

const PAXOS: &str = "paxos seed=1 nodes=3 load=off heartbeat=60s";
const RAFT: &str = "raft seed=1 nodes=3 load=off";
const PYTHON: &str = "yours workload=echo language=python nodes=1 clients=1 load=off";
const PROPOSE: &str = "first: wait 50ms\ndo: put c1 list=bike to n1\nbutton: Go\nuntil: answered(c1)";
const QUESTION: &str = "predict: Why?\n- * Yes\n  Right.\n- No\n  Wrong.";
/// The line after the first step's heading, in a lesson without programs.
const FIRST_LINE: usize = 6;

fn source(lab: &str, programs: &str, step: &str) -> String {
    format!("---\ntitle: T\nlab: {lab}\n---\n{programs}## One {{#one}}\n{step}\n")
}

fn parse(text: &str) -> Lesson {
    Lesson::parse("t.md", text).unwrap()
}

fn report(lab: &str, programs: &str, step: &str) -> LessonCheckReport {
    check::check_lesson_allowing_redundant_actions(parse(&source(lab, programs, step)))
}

fn echo_program(last_line: &str) -> String {
    format!(
        "```program echo\nclass Node:\n    def request(self, r):\n        reply(r, {{\"echo\": r[\"echo\"]}})\n        {last_line}\n```\n"
    )
}

#[track_caller]
fn assert_one(problems: &[LessonProblem], line: usize, words: &str) {
    assert!(
        matches!(problems, [only] if only.line == line && only.reason.contains(words)),
        "{words}: {problems:?}"
    );
}

#[track_caller]
fn assert_clean(report: &LessonCheckReport) {
    assert!(report.problems.is_empty() && report.warnings.is_empty(), "{report:?}");
}

#[test]
fn a_misspelt_scene_option_is_an_error_but_the_lesson_opens() {
    for (figure, words) in [
        ("messages exept=accept", "did you mean “except”"),
        ("messages onyl=prepare", "did you mean “only”"),
        ("messages colr=ballot", "did you mean “color”"),
        ("messages form=start", "did you mean “from”"),
        ("messages exept=bike", "did you mean “except”"),
        ("messages without=accept", "unknown option “without”"),
        ("messages key=lsit", "“lsit”"),
        ("messages to=n9", "n9 is not a node"),
        ("mesages n1", "Did you mean “messages”"),
        ("votes slto=1", "Did you mean “slot”"),
    ] {
        let lesson = parse(&source(PAXOS, "", &format!("scene: {figure}\n{PROPOSE}")));
        assert_eq!(check::check_referenced_names(&lesson), [], "this would keep it from opening");
        assert_one(&check::check_lesson_allowing_redundant_actions(lesson).problems, FIRST_LINE, words);
    }

    assert_clean(&report(PAXOS, "", &format!("scene: messages key=list slot=1\n{PROPOSE}")));
}

#[test]
fn a_line_that_is_read_as_text_by_mistake_is_an_error() {
    let misspellings = |text: &str| check::lesson_misspellings(&parse(text), text);
    for (line, words) in [
        ("scen: messages n1..n3", "“scene:”"),
        ("Scene: cluster", "“scene:”"),
        ("contorls: crash {n1..n3}", "“controls:”"),
        ("missed: down(n1) | n1 is down.", "is read as text"),
        ("hnit 20s: Look at n1.", "“hint:”"),
        ("  untill: down(n1)", "“until:”"),
    ] {
        assert_one(&misspellings(&source(PAXOS, "", &format!("{line}\n{PROPOSE}"))), FIRST_LINE, words);
    }

    for prose in ["Scene: Paris", "Score: high", "Controls: who may write", "Missed: the last bus"] {
        assert_eq!(misspellings(&source(PAXOS, "", &format!("{prose}\n{PROPOSE}\nhint 9s: offer"))), []);
    }

    assert_one(&misspellings(&source(PAXOS, "", &format!("{PROPOSE}\nhint 9s: ofer"))), 10, "“offer”");
    assert_one(
        &misspellings(&source(&format!("{PAXOS}\nneeds: lost-wirte"), "", PROPOSE)),
        4,
        "“lost-write”",
    );
    assert_one(&misspellings(&source(PYTHON, &echo_program("pass").repeat(2), QUESTION)), 11, "Rename");
}

#[test]
fn a_misspelt_label_in_an_assignment_is_an_error() {
    let misspellings =
        |label: &str| check::assignment_misspellings(&format!("---\n---\n```{label}\npass\n```\n"));
    assert_one(&misspellings("soluton main.py"), 3, "“solution”");
    assert_one(&misspellings("progam"), 3, "“program”");
    for label in ["solution", "Program main.py", "python", "prolog", ""] {
        assert_eq!(misspellings(label), []);
    }
}

#[test]
fn a_long_wait_lasts_its_full_time_or_is_an_error() {
    let step = |wait: &str, said: &str| {
        format!("first: wait {wait}\ndo: crash n1\nuntil: down(n1)\nthen: After [{said}](= did(crash, n1)).")
    };
    assert_clean(&report(RAFT, "", &step("45s", "45.0 s")));
    assert_one(&report(RAFT, "", &step("45s", "30.0 s")).problems, 9, "45.0 s");
    assert_one(&report(RAFT, "", &step("20m", "30.0 s")).problems, 5, "the limit is");
}

#[test]
fn an_action_that_cannot_do_what_it_says_is_an_error() {
    let found = |actions: &str| report(RAFT, "", &format!("first: wait 1ms; {actions}\n{QUESTION}"));
    assert_one(&found("drop next 1 n1->n2 apend-entries").problems, 5, "did you mean “append-entries”");
    assert_one(&found("moves on; wait 45s").problems, 5, "time stands still");
    assert_clean(&found("moves on; moves off; drop next 1 n1->n2 AppendEntries; wait 1s"));
}

#[test]
fn the_learner_gets_as_long_a_wait_as_the_check() {
    let actions = "until now > 10s; wait 25s; crash n1";
    let control = actions.replace(';', " &");
    let step =
        format!("first: wait 1s\ndo: {actions}\nuntil: down(n1)\ngoal: Wait.\ncontrols: Go | {control}");
    let lesson = parse(&source(RAFT, "", &step));

    for uses_control in [false, true] {
        let (mut session, mut playback) = LessonSession::begin(lesson.clone()).unwrap();
        match uses_control {
            true => session.press_control(&lesson.steps[0].solution, &mut playback).unwrap(),
            false => session.queue_solution(&mut playback),
        }
        for _ in 0..2 {
            let end = playback.run().end;
            if session.phase() != StepPhase::Done {
                session.play_until_phase_change(&mut playback, end);
            }
        }
        assert_eq!(session.phase(), StepPhase::Done);
        assert!(playback.shown_moment().at > Time::millis(35_000));
    }

    let by_hand = parse(&source(RAFT, "", "do: wait 45s; crash n1\nuntil: down(n1) and now > 44s"));
    assert!(LessonSession::begin(by_hand).unwrap().1.run().end > Time::millis(45_000));
}

#[test]
fn a_program_that_raises_an_error_gets_a_warning() {
    let step = "first: program echo; wait 1s\ndo: echo c1 hello\nbutton: Send\nuntil: asked(c1) and now > 3s";
    let crashing = echo_program("self.missing += 1");

    let found = report(PYTHON, &crashing, &format!("No guarantee is violated.\n{step}"));
    assert_eq!(found.problems, []);
    assert_one(&found.warnings, 11, "AttributeError");

    assert_clean(&report(PYTHON, &crashing, &format!("{step} and broken(no-program-errors)")));
    assert_clean(&report(PYTHON, &echo_program("pass"), step));

    let unstarted = report(PYTHON, &echo_program("if"), &format!("first: program echo\n{QUESTION}"));
    assert_one(&unstarted.warnings, 11, "line 4");
}

#[test]
fn a_violation_gets_a_warning_unless_a_step_of_its_run_mentions_it() {
    let lab = format!("{RAFT} prevote=off check_quorum=off unconfirmed_reads=on");
    let step = format!(
        "first: wait 1ms; fire n1 election; wait 300ms; partition n1 c1 | n2 n3 c2; fire n2 election; wait 300ms; \
         put c2 list=tea to n2; until answered(c2); get c1 list to n1; until answered(c1)\n{QUESTION}"
    );
    assert_one(&report(&lab, "", &step).warnings, 5, "“Stale read”");

    assert_clean(&report(&lab, "", &format!("{step}\nthen: The read is stale.")));
    assert_clean(&report(&lab, "", &step.replace("answered(c1)", "broken(linearizable)")));
    assert_clean(&report(
        &lab,
        "",
        &format!("scene: cluster\n{step}\nthen: [n1](@ node(n1)) has missed the tea."),
    ));

    let next = |first: &str| format!("{step}\n## Two {{#two}}\nThat is not linearizable.\n{first}{QUESTION}");
    assert_clean(&report(&lab, "", &next("")));
    assert_one(&report(&lab, "", &next("first: lab raft\n")).warnings, 5, "“Stale read”");
}

#[test]
fn a_figure_that_stays_empty_gets_a_warning() {
    for figure in ["messages n1..n3", "history"] {
        let step = |option: &str| {
            format!("scene: {figure} {option}\nfirst: wait 50ms; put c1 list=bike to n1; wait 1s\n{QUESTION}")
        };
        assert_one(&report(PAXOS, "", &step("")).warnings, FIRST_LINE, "empty");
        assert_clean(&report(PAXOS, "", &step("from=first")));
    }
}

#[test]
fn conditions_accept_the_constants_of_python() {
    let program = echo_program("self.served, self.busy, self.owner = True, False, None");
    let step = "scene: moves n1 c1\nfirst: program echo; wait 1s; moves on\ndo: echo c1 hello; deliver c1->n1\n\
        until: field(n1, served) = True and field(n1, busy) = False and field(n1, owner) = None\n\
        goal: Serve a request.\ncontrols: echo c1 hello";
    assert_clean(&report(PYTHON, &program, step));

    // The controls are not blamed for a wrong condition.
    assert_one(&report(PYTHON, &program, &step.replace("True", "Tru")).problems, 15, "was not met");
}

#[test]
fn a_reply_shows_the_value_that_was_checked() {
    let step = "first: wait 1s\npredict: Why?\n- * Yes\n  After [1](= count(leader)) election.\n- No\n  Wrong.\n\
        do: crash n3\nuntil: down(n3)";
    assert_clean(&report(RAFT, "", step));

    let (mut session, mut playback) = LessonSession::begin(parse(&source(RAFT, "", step))).unwrap();
    session.skip_step(&mut playback);
    let words = session.answer_feedback(&playback).unwrap().words;
    assert!(words.contains(&lessons::format::prose::RenderedProseSpan::Value("1".into())), "{words:?}");
}

#[test]
fn a_search_that_tests_nothing_and_a_wrong_name_in_a_hint_are_errors() {
    let step = "first: wait 1s\ndo: program echo; search 1; echo c1 hello\nuntil: answered(c1)";
    assert_one(&report(PYTHON, &echo_program("pass"), step).problems, 13, "undecided");

    let hint = format!("{PROPOSE}\nhint 0s: So far, [3](= sucesses(*)).");
    assert_one(&report(PAXOS, "", &hint).problems, 5, "“successes”");
}

#[test]
fn markup_that_is_shown_as_written_gets_a_warning() {
    let found =
        |text: &str| warnings::lesson_warnings(parse(&source(PAXOS, "", &format!("{text}\n{QUESTION}"))));
    assert_one(&found("Each node keeps $RN_i[j]$."), FIRST_LINE, "LaTeX");
    assert_one(&found("It took [1 s] (= now)."), FIRST_LINE, "brackets");
    assert_one(&found("See [the paper](raft.pdf)."), FIRST_LINE, "links");
    assert_eq!(found("Tea costs $2, or $3-$4 with milk, and `$x$` is code."), []);
}

#[test]
fn a_forbidden_fault_is_named_by_its_type() {
    let text = "---\ntitle: T\nlab: raft nodes=3 load=off\nfor: 3s\nfaults: 1 delay\ngoal: did(link)\n\
        solution: 1s link n1->n2 delay 3s\n---\n";
    let why = Assignment::parse("t.md", text).unwrap().grade_solution().unwrap().why.join("; ");
    assert!(why.contains("its type is “link”"), "{why}");
}
