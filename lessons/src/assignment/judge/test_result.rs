//! How a program did in a test, and the run that shows a failure.

use run::{ParsedRun, Run};
use serde::{Deserialize, Serialize};
use sim::{RunPosition, Time};
use std::fmt;

/// How a program did in one test.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TestResult {
    pub name: String,
    pub sentence: String,
    /// What the test is worth.
    pub points: f64,
    /// The number of events that were simulated.
    pub events: u64,
    pub outcome: TestOutcome,
    /// What the assignment's `partial:` lines give a program that has failed.
    #[serde(default)]
    pub partial_points: f64,
    /// Why the test earns nothing although the program has passed it.
    #[serde(default)]
    pub blocked_by: Option<Prerequisite>,
}

/// A test that another test needs, and that the program has not passed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Prerequisite {
    pub name: String,
    /// False if it is undecided.
    pub has_failed: bool,
}

impl fmt::Display for Prerequisite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "this test passes, but earns no points until the test “{}” passes too", self.name)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TestOutcome {
    Passed,
    Failed(TestFailure),
    /// Nothing failed, but a run or a checker reached a limit. The clause says which.
    Undecided(String),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TestFailure {
    pub reason: FailureReason,
    /// The failing run at the moment of the failure, as the part of a link after `#`. An invalid program has none.
    pub link: Option<String>,
}

/// Why a test failed. It is displayed as a clause.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailureReason {
    /// The program cannot be run, for example because of a syntax error.
    InvalidProgram { message: String },
    /// A guarantee is violated. One of them is that the program raises no error.
    Violation { guarantee: String, title: String, sentence: String },
    /// A `require:` line is not met. `measured` says what the run does instead, and names the first requests that account for it.
    Requirement { text: String, measured: Option<String> },
}

impl fmt::Display for FailureReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InvalidProgram { message } => write!(f, "the program cannot be run: {message}"),
            Self::Violation { title, sentence, .. } => write!(f, "“{title}” is violated: {sentence}"),
            Self::Requirement { text, measured } => {
                write!(f, "the requirement “{}” is not met", text.trim_end_matches('.'))?;
                measured.iter().try_for_each(|measured| write!(f, ": {measured}"))
            }
        }
    }
}

impl TestResult {
    pub fn is_passed(&self) -> bool {
        self.outcome == TestOutcome::Passed
    }

    /// Whether the program has passed this test and every test that it needs.
    pub fn is_credited(&self) -> bool {
        self.is_passed() && self.blocked_by.is_none()
    }

    /// Whether the points are certain, which they are not if they depend on an undecided test.
    pub fn is_decided(&self) -> bool {
        !matches!(self.outcome, TestOutcome::Undecided(_))
            && self.blocked_by.as_ref().is_none_or(|prerequisite| prerequisite.has_failed)
    }

    /// The points that the program earns.
    pub fn earned(&self) -> f64 {
        if self.is_credited() { self.points } else { self.partial_points }
    }

    pub fn failure(&self) -> Option<&TestFailure> {
        if let TestOutcome::Failed(failure) = &self.outcome { Some(failure) } else { None }
    }

    /// Why the test did not earn its points, as a clause.
    pub fn message(&self) -> Option<String> {
        match &self.outcome {
            TestOutcome::Passed => self.blocked_by.as_ref().map(Prerequisite::to_string),
            TestOutcome::Failed(failure) => Some(failure.reason.to_string()),
            TestOutcome::Undecided(reason) => Some(reason.clone()),
        }
    }

    /// Like [`Self::message`], but it names the test, as a grade's reasons do.
    pub fn explain(&self) -> Option<String> {
        let name = &self.name;
        match &self.outcome {
            TestOutcome::Passed => self.blocked_by.as_ref().map(|prerequisite| {
                format!("the test “{name}” earns no points until “{}” passes", prerequisite.name)
            }),
            TestOutcome::Failed(failure) => Some(format!("the test “{name}” fails: {}", failure.reason)),
            TestOutcome::Undecided(reason) => Some(format!("undecided: in the test “{name}”, {reason}")),
        }
    }
}

impl TestOutcome {
    pub(crate) fn invalid_program(message: String) -> Self {
        Self::Failed(TestFailure { reason: FailureReason::InvalidProgram { message }, link: None })
    }
}

impl TestFailure {
    pub(crate) fn new(reason: FailureReason, run: &Run, at: Time) -> Self {
        Self { reason, link: Some(run.to_link(RunPosition::end_of(at.min(run.end)), None)) }
    }

    pub(crate) fn violation(run: &Run, guarantee: &str, sentence: &str, at: Time) -> Self {
        let title =
            run::verdict::guarantees::describe_violated(run.lab(), guarantee, sentence).title.into_owned();
        let reason = FailureReason::Violation {
            guarantee: guarantee.to_owned(),
            title,
            sentence: sentence.to_owned(),
        };
        Self::new(reason, run, at)
    }

    /// The failing run, and the position at which to show it.
    pub fn open(&self) -> Option<ParsedRun> {
        Run::from_link(self.link.as_ref()?, catalog::labs()).ok()
    }
}
