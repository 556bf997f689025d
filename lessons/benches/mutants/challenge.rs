//! The programming tasks that the benchmarks measure.

use lessons::{Assignment, Lesson, LessonSession};
use run::Run;
use std::error::Error;
use std::path::Path;

/// A lesson's programming step or an assignment, with its reference solution if it has one.
#[derive(Clone)]
pub struct Challenge {
    pub name: String,
    pub run: Run,
    pub tests: u64,
}

/// The lessons' challenges, and then the find-the-bug problems.
pub fn built_in() -> Result<Vec<Challenge>, Box<dyn Error>> {
    let mut problems = Vec::new();
    for entry in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/practice"))? {
        problems.extend(from_file(&entry?.path())?);
    }
    problems.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(lessons::all().iter().filter_map(from_lesson).chain(problems).collect())
}

/// Returns `None` if the assignment does not test a program.
pub fn from_file(path: &Path) -> Result<Option<Challenge>, Box<dyn Error>> {
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let problem = Assignment::parse(&name, &std::fs::read_to_string(path)?)?;
    let start = problem.solution.as_ref().map(|it| &it.run).or(problem.given.as_ref().map(|it| &it.run));
    let run = start.and_then(|run| problem.base_run_for_grading_program(run));
    Ok(run.map(|run| Challenge { name, run, tests: problem.survives }))
}

fn from_lesson(lesson: &'static Lesson) -> Option<Challenge> {
    let (mut session, mut playback) = LessonSession::begin(lesson).ok()?;
    session.skip_solution_program_tests();
    loop {
        session.skip_step(&mut playback);
        if let Some((run, tests)) =
            session.base_run_for_testing_program(playback.run()).zip(session.required_test_count())
        {
            return Some(Challenge { name: lesson.id.clone(), run, tests });
        }
        session.advance_to_next_step(&mut playback).ok().filter(|has_next| *has_next)?;
    }
}
