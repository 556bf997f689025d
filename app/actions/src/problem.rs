//! Actions on assignments and practice problems.

use lessons::Assignment;
use lessons::assignment::format::scheme::Scheme;
use lessons::assignment::judge::design_test::Quantity;
use lessons::assignment::observations::LogLine;
use run::Run;
use serde::{Deserialize, Serialize};
use sim::{RunPosition, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProblemKind {
    Puzzle,
    FindTheBug,
    Incident,
    Brief,
}

impl ProblemKind {
    pub const ALL: [Self; 4] = [Self::Puzzle, Self::FindTheBug, Self::Incident, Self::Brief];

    pub fn of(assignment: &Assignment, scheme: &Scheme) -> Self {
        match (scheme.incident.is_defined(), scheme.scenarios.all().is_empty()) {
            (true, _) => Self::Incident,
            (false, false) => Self::Brief,
            (false, true) if assignment.survives > 0 || !scheme.tests.is_empty() => Self::FindTheBug,
            (false, true) => Self::Puzzle,
        }
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Puzzle => "Break it",
            Self::FindTheBug => "Find the bug",
            Self::Incident => "On call",
            Self::Brief => "Design it",
        }
    }

    pub fn noun(self) -> &'static str {
        match self {
            Self::Puzzle => "puzzle",
            Self::FindTheBug => "debugging",
            Self::Incident => "incident",
            Self::Brief => "design brief",
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Self::Puzzle => {
                "Cause a failure with as few commands as you can. Under “Be the network”, you deliver each message yourself."
            }
            Self::FindTheBug => "Repair a Python program or an SQL script until it passes every test.",
            Self::Incident => {
                "Diagnose an outage from its charts and logs, and keep it from happening again."
            }
            Self::Brief => "Choose settings that meet a customer's requirements, whatever fails.",
        }
    }
}

/// An action on the learner's work: their program, or what they have done in the open assignment or problem.
#[derive(Clone, Debug, PartialEq)]
pub enum WorkAction {
    /// Shows the clue with this index.
    RevealClue(usize),
    /// Returns to the run that solved the problem.
    ShowSolution,
    /// Sets the name on the submission form.
    SetSubmitter(String),
    /// Returns to the starting run and the starter program. Answers to exercises, clues and the count of attempts stay.
    Restart,
    /// Continues from this saved copy, and keeps the open one as a backup.
    Restore(String),
    /// Starts a stage of the project from the learner's files of the stage before it.
    CarryFilesForward,
    /// Returns the editor to the running program, and keeps its text as a backup.
    DiscardEdits,
    /// Leaves the work that came with a link for the learner's own.
    OpenOwn,
    /// Makes the work that came with a link the learner's own.
    AdoptLinked,
}

/// An action on the open assignment's named tests, each of which is given by its index.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum TestAction {
    /// Runs the tests that have no result for the current program, or else all of them.
    RunAll,
    Run(usize),
    Stop,
    /// Opens the test's failure in the debugger.
    Debug(usize),
}

/// An action on the page of a design brief or an incident.
#[derive(Clone, Debug, PartialEq)]
pub enum ProblemAction {
    /// Gives the design's setting with this ID the value that the learner typed or picked.
    Set(&'static str, String),
    ChooseCause(usize),
    ChooseEvidence(LogLine),
    SubmitDiagnosis,
    ChooseRemedy(usize),
    /// Runs the design, or the chosen remedy, through the scenarios.
    Test,
    /// Shows the state of the incident's nodes at this time.
    LookAt(Time),
    /// Reruns the incident with this command added at the time that the learner is looking at.
    Experiment(String),
    EndExperiment,
    Show(ProblemView),
    /// Opens a run in the workbench, without leaving the problem.
    OpenRun {
        run: Box<Run>,
        shown: RunPosition,
        caption: String,
        /// The quantity whose limit it misses.
        missed: Option<Quantity>,
    },
}

/// The part of the problem page that the learner has turned to.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ProblemView {
    /// The title of the tab. If there is no such tab, the first one is shown.
    pub tab: String,
    /// The filter of the clients' history, and that of the logs.
    pub filters: [String; 2],
}
