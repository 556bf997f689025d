//! Replays a lesson's recorded solution and verifies what the lesson claims. CI and `potholes lesson check` run this.
//!
//! For every step it checks that the run reaches the `play` condition, that `until` is false before the solution and true after
//! it, that the solution fails without any one of its actions, that exactly one choice is correct, and that every value in the
//! prose matches the run. It also checks that every name in a condition exists in the lab, that each mark is in its step's
//! figures, and replays the runs that the lesson's proofs link to. What the author may not have meant is a warning.

mod actions;
pub mod guessability;
pub(crate) mod proof;
mod spelling;
mod task;
mod violations;
pub mod warnings;

pub use spelling::{assignment_misspellings, lesson_misspellings};

use crate::condition::validation::ConditionValidator;
use crate::condition::{Condition, ConditionEventWindow, ConditionValue};
use crate::format::file::{HintKind, Lesson, LessonStep, StepAction};
use crate::format::prose::Paragraph;
use crate::format::suggestions::suggestion;
use crate::library::handle::LessonHandle;
use crate::scene::SceneChecker;
use crate::session::{
    LearnerAnswer, LessonSession, SolutionReplayError, StepPhase, finish_replay, starting_run,
};
use run::Playback;
use std::fmt;
use violations::Violations;

/// The result of checking one lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonCheckReport {
    /// The lesson's ID.
    pub lesson: String,
    /// The problems found. Empty if the lesson passes.
    pub problems: Vec<LessonProblem>,
    /// What the replay showed that the author may not have meant. A lesson passes all the same.
    pub warnings: Vec<LessonProblem>,
    /// How many steps were replayed.
    pub steps: usize,
    /// The number of simulator events in the run when the replay of the lesson ended. If that run is still empty, as after a
    /// programming challenge, it is the number in the longest earlier run.
    pub events: u64,
}

/// A problem in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonProblem {
    /// The line number in the file, from 1.
    pub line: usize,
    /// The error message. If the problem is in a lesson step, the message usually names that step.
    pub reason: String,
}

impl LessonProblem {
    pub(crate) fn in_step(step: &LessonStep, line: usize, reason: &str) -> Self {
        Self { line, reason: format!("step “{}”: {reason}", step.id) }
    }
}

impl fmt::Display for LessonProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}

impl LessonCheckReport {
    /// Whether the lesson passed every check.
    pub fn has_passed(&self) -> bool {
        self.problems.is_empty()
    }
}

/// Replays a lesson's recorded solution and reports every problem found, such as an unknown name, a step that cannot be
/// completed, an unnecessary action or a wrong value in the text.
pub fn check_lesson(lesson: impl Into<LessonHandle>) -> LessonCheckReport {
    let lesson = lesson.into();
    let redundancy = match lesson {
        LessonHandle::Ours(_) => RedundantActionDetection::Enabled,
        LessonHandle::Own(_) => RedundantActionDetection::ExceptWaitsBetweenRequests,
    };
    check_steps(lesson, redundancy)
}

/// Like [`check_lesson`], but skips the slow check that every action of a step's solution is necessary, so the lesson is replayed
/// only once.
pub fn check_lesson_allowing_redundant_actions(lesson: impl Into<LessonHandle>) -> LessonCheckReport {
    check_steps(lesson.into(), RedundantActionDetection::Disabled)
}

/// Whether to look for unnecessary actions in the recorded solution of each lesson step. An action is unnecessary if the step can
/// be completed without it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RedundantActionDetection {
    Enabled,
    /// A wait between one client's requests is optional if the client queues them. Released lesson files have such waits, and
    /// must keep passing.
    ExceptWaitsBetweenRequests,
    Disabled,
}

fn check_steps(lesson: LessonHandle, redundancy: RedundantActionDetection) -> LessonCheckReport {
    let mut checked = LessonCheckReport {
        lesson: lesson.id.clone(),
        problems: check_referenced_names(&lesson),
        warnings: Vec::new(),
        steps: 0,
        events: 0,
    };
    let begun = if checked.has_passed() { LessonSession::begin(lesson.clone()) } else { return checked };
    let (mut session, mut playback) = match begun {
        Ok(begun) => begun,
        Err(reason) => {
            checked
                .problems
                .push(LessonProblem { line: lesson.steps.first().map_or(1, |step| step.line), reason });
            return checked;
        }
    };

    let mut violations = Violations::default();
    let mut was_taking_moves = false;
    while let Some(step) = lesson.steps.get(session.step_index()) {
        checked.steps += 1;
        let error = |error: SolutionReplayError| LessonProblem {
            line: failed_instruction_line(&lesson, &error),
            reason: error.to_string(),
        };
        let played = check_step(&mut session, &mut playback, step, redundancy, &mut checked);
        if let Some(lab_error) = playback.lab_error() {
            checked.problems.push(LessonProblem { line: step.line, reason: lab_error.description.clone() });
            break;
        }
        if let Err(wrong) = played {
            checked.problems.push(error(wrong));
            break;
        }
        checked.events = checked.events.max(playback.shown_event_count().0);
        checked.problems.extend(check_requested_panel_exists(step, &playback));
        checked.problems.extend(check_guarantees_are_decided(step, &playback));
        checked.problems.extend(check_hints(step, &playback));
        checked.problems.extend(actions::check_actions(&session, was_taking_moves, &playback));
        was_taking_moves = playback.is_taking_moves();
        run::on_demand::call(|| SceneChecker::check(&session, &playback, &mut checked));
        violations.observe(&session, &playback);

        match session.advance_to_next_step(&mut playback) {
            Ok(true) => {}
            Ok(false) => break,
            Err(wrong) => {
                checked.problems.push(error(wrong));
                break;
            }
        }
    }
    checked.warnings.extend(violations.into_warnings());

    if let Some(left) = lesson.steps.get(checked.steps) {
        let reason = format!("only {} of {} steps were reached", checked.steps, lesson.steps.len());
        checked.problems.push(LessonProblem { line: left.line, reason });
    }
    checked.problems.extend(crate::check::proof::check_proofs(&lesson));
    if let events @ 1.. = playback.shown_event_count().0 {
        checked.events = events;
    }
    checked
}

/// Checks that no condition has taken an undecided guarantee for one that holds.
fn check_guarantees_are_decided(step: &LessonStep, playback: &Playback) -> Option<LessonProblem> {
    let is_undecided = |id: &String| {
        let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == id);
        status.is_some_and(|status| status.holds.is_none() && status.counts_toward_run_failure())
    };

    step_expressions(step).into_iter().find_map(|(line, expression, _)| {
        let id = expression.guarantees(playback.lab()).into_iter().find(is_undecided)?;
        let title = run::verdict::guarantees::describe_guarantee(playback.lab(), &id).title;
        let reason = format!(
            "“{expression}” cannot be verified, because “{title}” is undecided in this run. Open the step to see why"
        );
        Some(LessonProblem::in_step(step, line, &reason))
    })
}

/// Checks the expressions in the step's hints. Their values change while the learner acts, so those are not compared.
fn check_hints(step: &LessonStep, playback: &Playback) -> Option<LessonProblem> {
    let names = ConditionValidator::new(Some(playback.run()));
    let reason = step.hints.iter().find_map(|hint| {
        let HintKind::Words(text) = &hint.kind else { return None };
        let validate = |paragraph: Paragraph| {
            paragraph.embedded_expressions().try_for_each(|(_, value)| names.validate_value_expression(value))
        };
        Paragraph::parse(text).and_then(validate).err()
    })?;
    Some(LessonProblem::in_step(step, step.line, &format!("in a hint: {reason}")))
}

/// The views that `show: strip=NAME` can select in any lab, in addition to the lab's own state panels.
const VIEW_NAMES_IN_EVERY_LAB: [&str; 2] = ["overview", "rules"];

/// Checks that the lab has the view that a lesson step asks to show with `show: strip=NAME`. The name must be one of the lab's
/// state panels or be in `VIEW_NAMES_IN_EVERY_LAB`. Returns a problem if it is neither.
fn check_requested_panel_exists(step: &LessonStep, playback: &Playback) -> Option<LessonProblem> {
    let wanted = step.strip.as_ref()?;
    let strips = &playback.view().state_panels;
    let title = |id| playback.lab().names().title(sim::names::NameKind::StatePanel, id).to_lowercase();
    if strips.iter().any(|strip| strip.title.to_lowercase() == *wanted || title(strip.title) == *wanted) {
        return None;
    }
    if VIEW_NAMES_IN_EVERY_LAB.contains(&wanted.as_str()) {
        return None;
    }
    let own = strips.iter().map(|strip| title(strip.title).replace(' ', "-"));
    let there: Vec<String> = own.chain(VIEW_NAMES_IN_EVERY_LAB.map(str::to_owned)).collect();
    let advice = suggestion(wanted, there.iter().map(String::as_str));
    let reason = format!("there is no view called “{wanted}”; this lab has {}{advice}", there.join(", "));
    Some(LessonProblem::in_step(step, step.line, &reason))
}

/// Returns the line number in the lesson file at which to report a failed replay. It is the failing step's `play:`, `until:` or
/// solution line, or else the step's first line. Returns 1 if the step is unknown.
fn failed_instruction_line(lesson: &Lesson, error: &SolutionReplayError) -> usize {
    let Some(step) = lesson.steps.iter().find(|step| step.id == error.step) else { return 1 };
    let line = match error.action.split_once(':') {
        Some(("play", _)) => step.lines.play,
        Some(("until", _)) => step.lines.until,
        _ => step.lines.solution,
    };
    if line == 0 { step.line } else { line }
}

/// Returns a problem for each reference in a lesson to something that does not exist. It checks the names used in conditions, the
/// follow-up links in `next`, and the steps that `continue` actions refer to.
pub fn check_referenced_names(lesson: &Lesson) -> Vec<LessonProblem> {
    let mut wrong = Vec::new();
    for target in &lesson.next {
        if let Err(reason) = check_suggested_follow_up_exists(target) {
            wrong.push(LessonProblem {
                line: 1,
                reason: format!("“next: {target}” is not a valid target: {reason}"),
            });
        }
    }
    wrong.extend(find_continuations_of_unknown_steps(lesson));
    wrong.extend(
        crate::session::multi_lab::split_by_lab(lesson).iter().flat_map(find_unknown_names_in_conditions),
    );
    wrong
}

/// Returns a problem for each `continue` action that names a lesson step that does not exist. A `continue` action starts a step
/// from the program of another step. References to another lesson file are not checked, because that file is not available here.
fn find_continuations_of_unknown_steps(lesson: &Lesson) -> impl Iterator<Item = LessonProblem> {
    lesson.steps.iter().filter_map(move |step| {
        let (source, id) = step.step_supplying_starting_program(lesson)?;
        let exists = match crate::find(source) {
            _ if source == lesson.id => lesson.step_index(id).is_some(),
            Some(built_in) => built_in.step_index(id).is_some(),
            None => source.contains('.'),
        };
        let reason = format!(
            "step “{}”: “continue” names the step “{id}” of “{source}”, which does not exist. Name a built-in lesson by \
             its ID, and your own lesson by its file name",
            step.id
        );
        (!exists).then_some(LessonProblem { line: step.line, reason })
    })
}

/// Returns a problem for each expression in `lesson` that is invalid for its lab, for example because it uses an unknown name.
/// The caller must first split a lesson that uses several labs into one part per lab.
fn find_unknown_names_in_conditions(lesson: &Lesson) -> Vec<LessonProblem> {
    let Ok(run) = starting_run(lesson) else { return Vec::new() };
    let names = ConditionValidator::new(Some(&run));
    let mut wrong = Vec::new();
    for step in &lesson.steps {
        for (line, condition, usage) in step_expressions(step) {
            let checked = match usage {
                RequiredExpressionType::Boolean => names.validate_condition(condition),
                RequiredExpressionType::AnyValue => names.validate_value_expression(condition),
            };
            if let Err(reason) = checked {
                wrong.push(LessonProblem::in_step(step, line, &reason));
            }
        }
    }
    wrong
}

/// The type that an expression in a lesson step must have.
#[derive(Clone, Copy)]
pub(crate) enum RequiredExpressionType {
    /// The expression must be a true-or-false condition.
    Boolean,
    /// The expression may have a value of any type.
    AnyValue,
}

/// Every expression in a step, each with its line number in the file and the type that it must have.
pub(crate) fn step_expressions(step: &LessonStep) -> Vec<(usize, &Condition, RequiredExpressionType)> {
    let mut found = Vec::new();
    found.extend(step.play.iter().map(|play| (step.lines.play, play, RequiredExpressionType::Boolean)));
    found.extend(step.until.iter().map(|until| (step.lines.until, until, RequiredExpressionType::Boolean)));
    for (line, actions) in
        [(step.line, &step.setup), (step.line, &step.demo), (step.lines.solution, &step.solution)]
    {
        for action in actions {
            match action {
                StepAction::Until(condition) => {
                    found.push((line, condition, RequiredExpressionType::Boolean))
                }
                StepAction::Look(moment) => found.push((line, moment, RequiredExpressionType::AnyValue)),
                _ => {}
            }
        }
    }
    for choice in step.predict.iter().flat_map(|prediction| &prediction.choices) {
        found.extend(choice.when.iter().map(|when| (choice.line, when, RequiredExpressionType::Boolean)));
        found.extend(choice.see.iter().map(|see| (choice.reply.line, see, RequiredExpressionType::AnyValue)));
    }
    for paragraph in step.paragraphs() {
        found.extend(
            paragraph
                .embedded_expressions()
                .map(|(_, is)| (paragraph.line, is, RequiredExpressionType::AnyValue)),
        );
    }
    found
}

/// Checks one of the links that a lesson offers when it ends (an entry of `Lesson::next`). It must be a built-in lesson's ID, or
/// a lab with valid settings, such as `raft reads=lease`. A link to the failure gallery, such as `failure redis`, is left to
/// the app, which has the gallery.
fn check_suggested_follow_up_exists(target: &str) -> Result<(), String> {
    if target.starts_with("failure ") || crate::lesson_exists(target) {
        return Ok(());
    }
    let mut words = target.split_whitespace();
    let name = words.next().unwrap_or_default();
    let lab = catalog::lab(name).ok_or_else(|| {
        let lessons = crate::all().iter().map(|lesson| lesson.id.as_str());
        let known = catalog::labs().iter().map(|lab| lab.about().id).chain(lessons).chain(["failure"]);
        format!("there is no lesson or lab called “{name}”{}", suggestion(name, known))
    })?;
    let mut parameters = run::Run::new(lab).parameters;
    words.try_for_each(|setting| parameters.assign(setting)).map_err(|wrong| wrong.to_string())
}

fn check_step(
    session: &mut LessonSession,
    playback: &mut Playback,
    step: &LessonStep,
    redundancy: RedundantActionDetection,
    report: &mut LessonCheckReport,
) -> Result<(), SolutionReplayError> {
    let problem = |line: usize, reason: &str| LessonProblem::in_step(step, line, reason);
    let problems = &mut report.problems;
    if let Some(task) = step.history_task() {
        let mistakes = run::on_demand::call(|| task.problems(step.lines.until, step.lines.solution));
        problems.extend(mistakes.iter().map(|(line, reason)| problem(*line, reason)));
    }

    session.play_until_learner_must_act(playback)?;
    finish_replay(playback);
    if session.phase() == StepPhase::AwaitingPrediction {
        problems.extend(run::on_demand::call(|| SceneChecker::check_candidates(session, playback)));
        session.record_answer(LearnerAnswer::NotSure);
    }

    let mut task_problems = Vec::new();
    if let Some(until) = &step.until {
        if !step.solution.is_empty() && until.holds(playback, session.events_visible_to_step_conditions()) {
            problems.push(problem(
                step.lines.until,
                "the step's “until:” condition already holds before the learner does anything",
            ));
        }
        if step.has_task_lines() {
            task_problems = run::on_demand::call(|| task::check_task(session, playback));
        }
        check_no_redundant_solution_action(session, playback, step, redundancy, problems);
    } else if !step.solution.is_empty() {
        // Without a condition, the step would pass even if the learner skipped the actions.
        problems.push(problem(step.lines.solution, "the step has a “do:” line but no “until:” condition"));
    }
    check_embedded_values_match_run(&step.prose, playback, step, report);

    let actions: Vec<&StepAction> = step.solution.iter().collect();
    session.perform_actions(&actions, playback)?;
    finish_replay(playback);
    // The controls are to blame only if the solution works without them.
    report.problems.extend(task_problems);
    check_embedded_values_match_run(&step.then, playback, step, report);

    if let Some(prediction) = &step.predict {
        let scope = session.events_visible_to_step_conditions();
        let right: Vec<&str> = prediction
            .choices
            .iter()
            .filter(|choice| {
                choice.right || choice.when.as_ref().is_some_and(|when| when.holds(playback, scope))
            })
            .map(|choice| choice.text.as_str())
            .collect();
        if right.len() != 1 {
            let reason = format!("exactly one choice must be correct, but the correct choices are {right:?}");
            report.problems.push(problem(step.lines.predict, &reason));
        }
        for choice in &prediction.choices {
            check_embedded_values_match_run(std::slice::from_ref(&choice.reply), playback, step, report);
            let jumps = choice.see.as_ref().map(|see| session.evaluate_jump_time(see, playback));
            if jumps.is_some_and(|value| !value.is_truthy()) {
                let reason = format!("the choice “{}” jumps to an event that never happens", choice.text);
                report.problems.push(problem(choice.line, &reason));
            }
        }
    }
    Ok(())
}

/// Whether the action at `index` is an `until` between two requests of one client.
fn separates_requests(solution: &[StepAction], index: usize, playback: &Playback) -> bool {
    let client = |action: &StepAction| match action.command_in(playback)? {
        sim::Command::LabCommand { who, .. } => who.actor().filter(|actor| actor.is_client()),
        _ => None,
    };
    match index.checked_sub(1).and_then(|first| solution.get(first..=index + 1)) {
        Some([before, StepAction::Until(_), after]) => {
            client(before).is_some_and(|id| client(after) == Some(id))
        }
        _ => false,
    }
}

/// Replays a step's solution once for each of its actions, leaving that action out, and adds a problem if the step can still be
/// completed.
fn check_no_redundant_solution_action(
    session: &LessonSession,
    playback: &Playback,
    step: &LessonStep,
    redundancy: RedundantActionDetection,
    problems: &mut Vec<LessonProblem>,
) {
    let must_be_necessary = |index: &usize| match redundancy {
        RedundantActionDetection::Enabled => true,
        RedundantActionDetection::ExceptWaitsBetweenRequests => {
            !separates_requests(&step.solution, *index, playback)
        }
        RedundantActionDetection::Disabled => false,
    };
    for left_out in (0..step.solution.len()).filter(must_be_necessary) {
        let others: Vec<&StepAction> = step
            .solution
            .iter()
            .enumerate()
            .filter(|(at, _)| *at != left_out)
            .map(|(_, action)| action)
            .collect();
        let (mut session, mut playback) = (session.clone(), Playback::fork(playback));
        if session.perform_actions(&others, &mut playback).is_ok() {
            let reason = format!(
                "step “{}” can be completed without the action “{}”",
                step.id, step.solution[left_out]
            );
            problems.push(LessonProblem { line: step.lines.solution, reason });
        }
    }
}

/// Adds a problem for each computed value in `paragraphs`, such as `[1.4 s](= …)`, whose written text differs from what its
/// expression evaluates to in the run. The size of a search of every order depends on the release, so that is only a warning.
fn check_embedded_values_match_run(
    paragraphs: &[Paragraph],
    playback: &Playback,
    step: &LessonStep,
    report: &mut LessonCheckReport,
) {
    for paragraph in paragraphs {
        for (written, is) in paragraph.embedded_expressions() {
            let value = is.evaluate(playback, ConditionEventWindow::default());
            let problem = |reason: String| LessonProblem::in_step(step, paragraph.line, &reason);
            let is_search_size =
                is.first_arguments("orders").iter().any(|word| word == "states" || word == "depth");

            match (&value, written.replace(',', "").parse::<i64>()) {
                (ConditionValue::Number(count), Ok(number)) if is_search_size => {
                    let reason = format!(
                        "the text says “{written}”, but {is} is now {count}. Learners see {count}, so update the text"
                    );
                    report.warnings.extend((*count != number).then(|| problem(reason)));
                }
                _ if value.to_string() == written => {}
                _ => report.problems.push(problem(format!(
                    "the text says “{written}”, but the expression {is} evaluates to {value}"
                ))),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A replay makes the same check, but the quick tests replay only a sample of the lessons.
    #[test]
    fn every_name_in_every_lesson_exists() {
        let wrong: Vec<String> = crate::all()
            .iter()
            .flat_map(|lesson| {
                let wrong = check_referenced_names(lesson);
                wrong.into_iter().map(|wrong| format!("{}.md:{}: {wrong}", lesson.id, wrong.line))
            })
            .collect();
        assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    }
}
