//! Warnings for the author of a lesson or an assignment: conditions that name a fact, message, field or role that the lab does
//! not seem to have, markup that is shown as written, and tasks that a trivial program passes. A file with warnings still opens.

use crate::assignment::{Assignment, AssignmentStartingRun, Grader};
use crate::check::{LessonProblem, step_expressions};
use crate::condition::Condition;
use crate::condition::vocabulary::KnownLabNames;
use crate::format::file::LessonStep;
use crate::format::prose::ProseSpan;
use crate::library::handle::LessonHandle;
use crate::session::{LearnerAnswer, LessonSession, StepPhase, starting_run};
use run::Run;
use sim::{ProgramSource, RunPosition};

/// Returns a warning for each fact, message, field or role that the lesson's conditions name but that its lab does not seem to
/// have, and for markup that is shown as written. [`crate::check::LessonCheckReport::warnings`] has those about the lesson's run.
pub fn lesson_warnings(lesson: impl Into<LessonHandle>) -> Vec<LessonProblem> {
    let scenes = crate::session::multi_lab::split_by_lab(&lesson.into());
    scenes.into_iter().flat_map(|scene| warnings_for_single_lab_lesson(&scene.into())).collect()
}

/// Like [`lesson_warnings`], but for a lesson, or a part of one, that uses a single lab.
fn warnings_for_single_lab_lesson(lesson: &LessonHandle) -> Vec<LessonProblem> {
    let Ok(run) = starting_run(lesson) else { return Vec::new() };
    let mut vocabulary = KnownLabNames::new(&run);
    lesson.programs.iter().for_each(|(_, text)| vocabulary.append_node_program_text(text));
    add_names_from_solution(lesson, &mut vocabulary);
    let mut warnings = Vec::new();
    for step in &lesson.steps {
        let conditions = step_expressions(step).into_iter().map(|(line, condition, _)| (line, condition));
        for (line, condition) in
            conditions.chain(step.misses.iter().map(|miss| (miss.line, &miss.value.condition)))
        {
            let warning = |reason: String| LessonProblem::in_step(step, line, &reason);
            warnings.extend(vocabulary.unknown_name_warnings(condition).into_iter().map(warning));
        }
        warnings.extend(unread_markup_warnings(step));
    }
    warnings
}

/// Returns a warning for each paragraph whose plain text has a mark, a link or a formula, which learners would see as written.
fn unread_markup_warnings(step: &LessonStep) -> impl Iterator<Item = LessonProblem> {
    step.paragraphs().filter_map(|paragraph| {
        let reason = paragraph.pieces.iter().find_map(|span| match span {
            ProseSpan::Plain(text) => describe_unread_markup(text),
            _ => None,
        })?;
        Some(LessonProblem::in_step(step, paragraph.line, reason))
    })
}

fn describe_unread_markup(text: &str) -> Option<&'static str> {
    // As in Pandoc, a formula has no space inside its dollar signs and no digit after them, so prices are not formulas.
    let parts = Vec::from_iter(text.split('$'));
    let has_formula = parts[1..].windows(2).any(|pair| {
        !pair[0].is_empty()
            && pair[0].trim() == pair[0]
            && !pair[1].starts_with(|next: char| next.is_ascii_digit())
    });

    if text.contains("](@ ") {
        Some("a mark is shown as it is written, because the lesson has no “scene:” line")
    } else if ["](", "] (=", "] (@"].iter().any(|start| text.contains(start)) {
        Some(
            "brackets are shown as they are written. A lesson has no links or images, only [value](= …) and [phrase](@ …)",
        )
    } else {
        has_formula.then_some(
            "a formula is shown as it is written, because a lesson has no LaTeX. Put it in backticks instead",
        )
    }
}

/// Plays the lesson's solution and adds the names that appear in the run to `vocabulary`. Returns `None` as soon as playing
/// cannot continue; a solution that fails is reported by `check`, not here.
fn add_names_from_solution(lesson: &LessonHandle, vocabulary: &mut KnownLabNames) -> Option<()> {
    let (mut session, mut playback) = LessonSession::begin(lesson.clone()).ok()?;
    session.skip_solution_program_tests();
    while let Some(step) = lesson.steps.get(session.step_index()) {
        session.play_until_learner_must_act(&mut playback).ok()?;
        vocabulary.add_names_from_playback(&playback);
        if session.phase() == StepPhase::AwaitingPrediction {
            session.record_answer(LearnerAnswer::NotSure);
        }
        session.perform_actions(&step.solution.iter().collect::<Vec<_>>(), &mut playback).ok()?;
        vocabulary.add_names_from_playback(&playback);
        session.advance_to_next_step(&mut playback).ok()?.then_some(())?;
    }
    Some(())
}

/// Returns a warning for each fact, message, field or role that the assignment's goal names but that its lab does not seem to
/// have.
pub fn assignment_warnings(assignment: &Assignment) -> Vec<String> {
    let (Some(goal), Some(given)) = (&assignment.goal, &assignment.given) else { return Vec::new() };
    let mut vocabulary = KnownLabNames::new(&given.run);
    if let Some(solution) = &assignment.solution {
        solution
            .run
            .parameters
            .code()
            .into_iter()
            .for_each(|code| vocabulary.append_node_program_text(code.text()));
        vocabulary.add_names_from_run(&solution.run);
    }
    vocabulary
        .unknown_name_warnings(goal)
        .into_iter()
        .map(|warning| format!("in the goal: {warning}"))
        .collect()
}

/// Returns a warning for each program that passes a programming assignment while dodging the task, and for each of its settings
/// that has no effect. This grades several programs, so it can take seconds.
pub fn trivial_program_warnings(assignment: &Assignment) -> Vec<String> {
    let may_change_program = |given: &&AssignmentStartingRun| given.change.iter().any(|it| it == "program");
    let Some(given) = assignment.given.as_ref().filter(may_change_program) else { return Vec::new() };
    let (lab, parameters) = (given.run.lab(), &given.run.parameters);
    let passing = lab.trivial_programs(parameters).into_iter().filter(|program| {
        let mut run = given.run.clone();
        // The comment keeps a copy of the built-in program from being refused as such.
        run.parameters.set_code(Some(ProgramSource::new(&format!("{}\n// mine", program.source.text()))));
        Grader::new(assignment, &run, RunPosition::START).passes()
    });
    let passing =
        passing.map(|program| format!("a trivial program that {} passes. {}", program.what, program.advice));
    passing.chain(lab.setting_warnings(parameters)).collect()
}

/// Returns a warning for each fact, message, field or role that `condition` names but that the lab of `run` does not seem to
/// have.
pub fn unknown_name_warnings_for_condition(condition: &Condition, run: &Run) -> Vec<String> {
    KnownLabNames::new(run).unknown_name_warnings(condition)
}
