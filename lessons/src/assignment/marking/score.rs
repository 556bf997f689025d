//! Turns a submission's grade and answers into points.

use super::grade::Grade;
use super::grading::Grader;
pub use super::grading::finish;
use crate::assignment::Assignment;
use crate::assignment::format::scheme::{ExerciseMarks, Scheme};
use crate::assignment::judge::test_result::TestResult;
use run::Run;
use run::search::failure_search::CoverageReport;
use serde::{Deserialize, Serialize};
use sim::RunPosition;

/// The result of grading a run and the answers that came with it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Score {
    pub run: Grade,
    /// The share of the assignment's points that the run earns, from 0 to 1.
    pub run_credit: f64,
    pub exercises: ExerciseMarks,
    /// What the tests covered, if a program has passed them.
    pub coverage: Option<CoverageReport>,
    /// The result of each named test.
    #[serde(default)]
    pub tests: Vec<TestResult>,
}

impl Score {
    /// The grade of the whole submission.
    pub fn grade(&self) -> Grade {
        let ExerciseMarks { mistakes, needs_review, .. } = &self.exercises;
        Grade {
            done: self.run.done.filter(|_| !needs_review).map(|passed| passed && mistakes.is_empty()),
            why: [&self.run.why[..], mistakes].concat(),
            ..self.run.clone()
        }
    }

    /// The share of the points that the submission earns, from 0 to 1.
    pub fn credit(&self) -> f64 {
        self.run_credit + self.exercises.credit
    }
}

impl Assignment {
    /// Grades a run together with the answers in this copy of the assignment. `finish` advances a grader; if it stops early, the
    /// grade is undecided.
    pub fn score(&self, run: &Run, shown: RunPosition, finish: &dyn Fn(&mut Grader)) -> Score {
        let scheme = self.scheme();
        let mut score = self.score_run(&scheme, run, shown, finish);
        score.exercises = scheme.mark_exercises(&scheme.answers);

        // The grade is undecided, so nothing else would tell a student how the run did.
        let is_unmarked = scheme.is_students_copy() && score.exercises.needs_review;
        if is_unmarked && self.has_run_task() && score.run.done == Some(true) {
            score.run.remarks.insert(0, "the run meets every requirement".to_owned());
        }
        score
    }

    pub(crate) fn score_run(
        &self,
        scheme: &Scheme,
        run: &Run,
        shown: RunPosition,
        finish: &dyn Fn(&mut Grader),
    ) -> Score {
        let score = |run, points: f64| Score { run, run_credit: points / scheme.total(), ..Score::default() };
        if !self.has_run_task() {
            return score(Grade { done: Some(true), ..Grade::default() }, 0.0);
        }

        let mut grader = Grader::new(self, run, shown);
        finish(&mut grader);
        let grade = grader.grade().clone();
        if !scheme.tests.is_empty() {
            let tests = grader.all_test_results();
            let earned = tests.iter().map(TestResult::earned).sum();
            return Score { tests, ..score(grade, earned) };
        }
        let earned = if grade.done == Some(true) { scheme.run_points() } else { grader.partial_points() };
        Score { coverage: grader.coverage_report(), ..score(grade, earned) }
    }
}
