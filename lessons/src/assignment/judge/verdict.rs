//! What the judge has found.

use super::failed_test::FailedTest;
use super::test_result::{FailureReason, TestFailure, TestOutcome};
use run::Run;
use run::search::failure_search::FoundViolation;
use sim::trace::coverage::Coverage;

/// The result of the checks so far.
pub struct Verdict {
    /// The first failure, or else the first doubt.
    pub outcome: TestOutcome,
    /// Every failure and doubt, one clause each.
    pub reasons: Vec<String>,
    /// The number of trials that the program passed before any failure.
    pub passed_trials: u64,
    /// The number of events that were simulated.
    pub events: u64,
    /// What the runs have exercised.
    pub coverage: Coverage,
    /// The points and the description of each milestone that a failing submission has reached.
    pub partial_credit: Vec<(f64, String)>,
    pub(crate) counterexample: Option<FailedTest>,
}

impl Verdict {
    pub(crate) fn new() -> Self {
        Self {
            outcome: TestOutcome::Passed,
            reasons: Vec::new(),
            passed_trials: 0,
            events: 0,
            coverage: Coverage::default(),
            partial_credit: Vec::new(),
            counterexample: None,
        }
    }

    /// Whether the submission passes, or `None` if that is undecided.
    pub fn passes(&self) -> Option<bool> {
        match self.outcome {
            TestOutcome::Passed => Some(true),
            TestOutcome::Failed(_) => Some(false),
            TestOutcome::Undecided(_) => None,
        }
    }

    pub fn partial_points(&self) -> f64 {
        self.partial_credit.iter().fold(0.0, |sum, (points, _)| sum + points)
    }

    /// The run in which the program violates a guarantee, unless it is a run of a test's script.
    pub fn counterexample(&self) -> Option<(&Run, &FoundViolation)> {
        self.counterexample.as_ref().map(|failed| (&failed.run, &failed.violation))
    }

    pub(crate) fn record_failure(&mut self, failure: TestFailure, reasons: Vec<String>) {
        if self.passes() != Some(false) {
            self.outcome = TestOutcome::Failed(failure);
        }
        self.reasons.extend(reasons);
    }

    /// Records what `run` fails to do, as one or more clauses, where no moment of the run shows it.
    pub(crate) fn record_shortfalls(&mut self, run: &Run, clauses: Vec<String>) {
        let reason = FailureReason::Requirement { text: clauses.join("; "), measured: None };
        self.record_failure(TestFailure::new(reason, run, run.end), clauses);
    }

    pub(crate) fn record_counterexample(&mut self, failed: FailedTest) {
        let FoundViolation { goal, sentence, at, .. } = &failed.violation;
        let failure = TestFailure::violation(&failed.run, goal.guarantee_id(failed.run.lab()), sentence, *at);
        self.record_failure(failure, vec![failed.reason()]);
        self.counterexample = Some(failed);
    }

    /// Records a check that could not be decided. A failure still stands.
    pub(crate) fn record_doubt(&mut self, reason: String) {
        self.reasons.push(format!("undecided: {reason}"));
        if self.passes() == Some(true) {
            self.outcome = TestOutcome::Undecided(reason);
        }
    }

    /// Records a milestone that could not be decided, which leaves even a failing submission without a mark.
    pub(crate) fn record_undecided_milestone(&mut self, text: &str) {
        self.reasons.push(format!("undecided: {text}"));
        let reason = format!("the program fails, and the checker could not tell whether it reaches “{text}”");
        self.outcome = TestOutcome::Undecided(reason);
    }
}
