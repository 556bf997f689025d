//! Checks an assignment before it is handed out: can each variant be solved, and what does a copied answer earn?

pub mod lab_errors;
pub mod leaks;

use super::format::header::header_entries;
use super::format::named_tests::NamedTest;
use super::format::scenarios::with_settings;
use super::format::scheme::MESSAGES_FIGURE;
use super::format::variants::{expand, personalize};
use super::judge::design_test::DesignTest;
use super::judge::task::MilestoneTest;
use super::marking::grading::finish;
use super::observations::{LogLine, Observations};
use super::{Assignment, LineError};
use run::Playback;
use run::verdict::ineffective_commands::IneffectiveCommand;
use sim::{ProgramSource, RunPosition};

/// At most one in this many lines of an incident's log may count as evidence.
const MIN_LINES_PER_EVIDENCE: usize = 5;

/// What one student earned by copying another student's correct answer.
#[derive(Clone, Copy, Debug)]
pub struct CopyOutcome {
    /// Whether the copied run or program passed. If the assignment has only exercises, whether all copied answers did.
    pub passes: bool,
    /// The share of the points, from 0 to 1, including partial credit and exercises.
    pub credit: f64,
}

fn variant(text: &str, student: &str) -> Result<Assignment, LineError> {
    Assignment::parse("assignment.md", &personalize(text, student, &[]))
        .map_err(|error| (error.line, error.reason))
}

/// The assignment's `text` with the values of `student` filled in, followed by that student's exercises.
///
/// It has their correct answers if `text` has the teacher's key. In an assignment that never had one, a solution that passes
/// stands in for the key.
pub fn solved_variant(text: &str, student: &str) -> Result<String, LineError> {
    let assignment = variant(text, student)?;
    let scheme = assignment.scheme();
    let is_solved =
        || assignment.has_run_task() && assignment.grade_solution().is_some_and(|it| it.done == Some(true));
    let answers = scheme.correct_answers().filter(|_| assignment.key.is_some() || is_solved());

    // A student may have pasted in the published solution of a ready-made assignment.
    let text = if scheme.is_students_copy() { &assignment.text } else { text };
    let mut solved = expand(&personalize(text, student, &answers.unwrap_or_default()))?;
    for (index, (_, exercise)) in scheme.exercises().iter().enumerate() {
        solved.push_str(&format!("\n<!-- Exercise {}: {} -->\n", index + 1, exercise.question()));
    }
    Ok(solved)
}

/// Checks that the assignment is not solved from the start, and that its solution, if it has one, passes.
pub fn check_solvable(assignment: &Assignment) -> Result<(), LineError> {
    assignment.check_not_already_solved().map_err(|reason| (1, reason))?;
    check_incident(assignment).map_err(|reason| (1, reason))?;
    super::format::board::check_names(assignment)?;
    check_figure(assignment).map_err(|reason| (1, reason))?;
    match assignment.solution.as_ref().zip(assignment.grade_solution()) {
        Some((solution, grade)) if grade.done != Some(true) => {
            Err((solution.line, format!("the solution does not pass: {}", grade.why.join("; "))))
        }
        Some((solution, grade)) => match assignment.scheme().practice.par.filter(|par| *par < grade.commands)
        {
            Some(par) => Err((
                solution.line,
                format!("the solution has {} commands, but par is {par}", grade.commands),
            )),
            None => Ok(()),
        },
        None => Ok(()),
    }
}

/// Checks that the lab draws the panel that `figure:` names. Some panels appear only once something has happened, so this looks
/// at the end of the solution.
fn check_figure(assignment: &Assignment) -> Result<(), String> {
    let scheme = assignment.scheme();
    let solved = assignment.solution.as_ref().map(|solution| &solution.run);
    let run = solved.or(assignment.given.as_ref().map(|given| &given.run));
    let Some((id, run)) = scheme.figure().filter(|id| *id != MESSAGES_FIGURE).zip(run) else { return Ok(()) };

    let mut playback = Playback::new(run.clone());
    playback.jump_to(RunPosition::end_of(run.end));
    match playback.extra_picture(id) {
        Some(_) => Ok(()),
        None => {
            let panels = playback.panels();
            let known = panels.iter().map(|panel| panel.id.as_str()).chain([MESSAGES_FIGURE]);
            Err(format!(
                "“figure:” names “{id}”, but this run has no such panel. `potholes lab {}` lists the panels{}",
                run.lab_id(),
                crate::format::suggestions::suggestion(id, known)
            ))
        }
    }
}

/// The lines of an incident's log, each with whether it counts as evidence. Any other assignment has none.
pub fn marked_incident_log(assignment: &Assignment) -> Result<Vec<(LogLine, bool)>, String> {
    let incident = assignment.scheme().incident;
    if !incident.is_defined() {
        return Ok(Vec::new());
    }
    let mut observations = Observations::of_incident(assignment, &[])?;
    if let Some(name) = observations.unknown_hidden_name() {
        return Err(format!("“hide:” lists “{name}”, but the incident has no such fact or field"));
    }
    let log = observations.log().to_vec();
    Ok(log
        .into_iter()
        .map(|line| {
            let is_evidence = incident.is_evidence(&mut observations, line.event);
            (line, is_evidence)
        })
        .collect())
}

/// Checks that an incident's evidence can be found but not guessed, and that its solution is on offer.
fn check_incident(assignment: &Assignment) -> Result<(), String> {
    let incident = assignment.scheme().incident;
    if !incident.is_defined() {
        return Ok(());
    }
    let log = marked_incident_log(assignment)?;
    let accepted = log.iter().filter(|(_, is_evidence)| *is_evidence).count();
    let is_offered = |solution: &super::ReferenceSolution| {
        incident.remedies.iter().any(|it| it.parameters == solution.run.parameters)
    };
    if accepted == 0 {
        Err("no line of the incident's log meets the “evidence:” condition".to_owned())
    } else if accepted * MIN_LINES_PER_EVIDENCE > log.len() {
        Err(format!(
            "{accepted} of the log's {} lines count as evidence, so a learner could guess one. Narrow the condition",
            log.len()
        ))
    } else if !assignment.solution.as_ref().is_none_or(is_offered) {
        Err("the solution is not one of the remedies".to_owned())
    } else {
        Ok(())
    }
}

/// What the teacher's file expects of a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DesignRole {
    /// It must pass.
    Solution,
    /// It is tempting, and must fail.
    Trap,
    /// It is offered in an incident, and may do either.
    Remedy,
}

/// A design from the teacher's file, tested.
pub struct CheckedDesign {
    pub line: usize,
    pub role: DesignRole,
    pub test: DesignTest,
}

impl CheckedDesign {
    /// What is wrong, if the design did not do as the file expects.
    pub fn error(&self) -> Option<String> {
        match (self.role, self.test.is_passed()) {
            (DesignRole::Solution, false) => {
                Some(format!("the solution does not pass: {}", self.test.describe_misses().join("; ")))
            }
            (DesignRole::Trap, true) => {
                Some("the trap passes. Add a scenario or a requirement that it misses".to_owned())
            }
            _ => None,
        }
    }
}

/// Tests every remedy, solution and trap in the teacher's `text`. There are none unless it is a valid assignment with scenarios.
pub fn check_designs(text: &str) -> Vec<CheckedDesign> {
    let Ok(assignment) = Assignment::parse("assignment.md", text) else { return Vec::new() };
    let Some(given) = assignment.given.as_ref().filter(|_| assignment.has_scenarios()) else {
        return Vec::new();
    };
    let (scheme, text) =
        (assignment.scheme(), expand(&crate::format::markdown::without_comments(text)).unwrap_or_default());
    let remedies =
        scheme.incident.remedies.into_iter().map(|it| (it.line, DesignRole::Remedy, it.parameters));
    let designs = header_entries(&text).into_iter().filter_map(|(line, key, value)| {
        let role = match key.as_str() {
            "solution" => DesignRole::Solution,
            "trap" => DesignRole::Trap,
            _ => return None,
        };
        Some((line, role, with_settings(&given.run.parameters, value).ok()?))
    });
    let check = |(line, role, parameters)| {
        let mut design = given.run.clone();
        design.parameters = parameters;
        CheckedDesign { line, role, test: DesignTest::completed(&scheme.scenarios, design) }
    };
    remedies.chain(designs).map(check).collect()
}

/// Like [`check_solvable`], for the variant that `student` gets of the teacher's `text`.
pub fn check_variant(text: &str, student: &str) -> Result<(), LineError> {
    let assignment = variant(text, student)?;
    check_solvable(&assignment).map_err(|(line, reason)| {
        let variants = assignment.scheme().variants;
        let values: Vec<String> =
            variants.values_of(student).iter().map(|(name, value)| format!("{name} = {value}")).collect();
        (line, format!("in the variant for {student} ({}), {reason}", values.join(", ")))
    })
}

/// Warns about named tests whose points take no work, and about scripted commands that do nothing to the teacher's solution.
pub fn test_warnings(assignment: &Assignment) -> Vec<LineError> {
    let solution = assignment.solution.as_ref().and_then(|solution| solution.run.parameters.code());
    let tests = assignment.scheme().tests;
    let mut warnings = Vec::new();
    let mut starter_results = Vec::new();
    for test in &tests {
        let NamedTest { name, line, .. } = test;
        let matters = test.points > 0.0 || tests.iter().any(|other| other.needs.contains(name));
        let starter = test.task.run.parameters.code().filter(|_| matters);
        let result = starter.map(|starter| test.apply_needs(test.run(starter), &starter_results));
        let is_free = result.as_ref().is_some_and(|result| result.earned() > 0.0);
        starter_results.extend(result);
        if is_free {
            warnings
                .push((*line, format!("the starter program already earns the points of the test “{name}”")));
        }
        for IneffectiveCommand { at, command, why } in solution.iter().flat_map(|it| idle_commands(test, it))
        {
            warnings.push((
                *line,
                format!("in the test “{name}”, “{at} {command}” has no effect on the solution: {why}"),
            ));
        }
    }
    warnings
}

/// The commands of a test's script that have no effect in any of its runs of `program`.
fn idle_commands(test: &NamedTest, program: &ProgramSource) -> Vec<IneffectiveCommand> {
    let Ok(task) = test.task_for(program) else { return Vec::new() };
    let Some(last) = task.run.commands.last().filter(|_| task.seeds > 0) else { return Vec::new() };
    let idle_in = |index| {
        let mut playback = Playback::new(task.scripted_run(index));
        playback.advance_to(last.at.at);
        playback.ineffective_commands()
    };
    let mut idle = idle_in(0);
    for index in 1..task.seeds {
        if !idle.is_empty() {
            let others = idle_in(index);
            idle.retain(|it| others.iter().any(|other| other.at == it.at && other.command == it.command));
        }
    }
    idle
}

/// Warns about partial credit that takes no work, or that the teacher's own solution would not earn.
pub fn milestone_warnings(assignment: &Assignment) -> Vec<String> {
    let mut warnings = Vec::new();
    for milestone in assignment.scheme().milestones {
        let MilestoneTest::Holds(condition) = &milestone.test else { continue };
        let part = Assignment {
            goal: Some(condition.clone()),
            breaks: Vec::new(),
            keeps: Vec::new(),
            survives: 0,
            smallest: false,
            // Without its text, it has no milestones of its own.
            text: String::new(),
            ..assignment.clone()
        };
        if part.check_not_already_solved().is_err() {
            warnings
                .push(format!("the starting run already earns the partial credit for “{}”", milestone.text));
        } else if part.grade_solution().is_some_and(|grade| grade.done != Some(true)) {
            warnings.push(format!("the solution never reaches “{}”. Check that condition", milestone.text));
        }
    }
    warnings
}

/// Replays the commands, program and answers that solve the variant of `author` in the variant of `copier`, under the copier's own
/// ID and seed, and submits at the best moment. Returns `None` if the teacher's `text` has no solution to copy, or has named
/// tests, which a correct program passes for anyone.
pub fn try_copy(text: &str, author: &str, copier: &str) -> Option<CopyOutcome> {
    let original = variant(text, author).ok().filter(|original| !original.has_named_tests())?;
    let target = variant(text, copier).ok()?;
    let scheme = target.scheme();
    let exercises = scheme.mark_exercises(&original.scheme().correct_answers()?);
    let outcome = |passes, for_run: f64| {
        Some(CopyOutcome { passes, credit: for_run / scheme.total() + exercises.credit })
    };
    if !target.has_run_task() {
        return outcome(exercises.mistakes.is_empty(), 0.0);
    }
    let solution = original.check_submission_rules(&original.solution.as_ref()?.run);
    if scheme.variants.values_of(author) == scheme.variants.values_of(copier) {
        return outcome(true, scheme.run_points());
    }
    let given = target.given.as_ref()?;
    let mut run = target.design_of(&solution.normalized_run).unwrap_or_else(|| given.run.clone());
    if given.change.iter().any(|allowed| allowed == "seed") {
        run.seed = solution.normalized_run.seed;
    }
    run.parameters.set_code(solution.normalized_run.parameters.code().cloned());
    for index in solution.student_command_indices {
        let timed = &solution.normalized_run.commands[index];
        if run.lab().check_in(&timed.command, &run.parameters, &run.commands).is_ok() {
            run.commands.push(timed.clone());
        }
    }
    run.sort_commands();
    let shown = target.goal_reached_at(&run).unwrap_or(RunPosition::end_of(run.end));
    let score = target.score_run(&scheme, &run, shown, &finish);
    outcome(score.run.done == Some(true), score.run_credit * scheme.total())
}
