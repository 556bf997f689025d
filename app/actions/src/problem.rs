//! What a learner can do on the page of a design brief or an incident.

use lessons::assignment::judge::design_test::Quantity;
use lessons::assignment::observations::LogLine;
use run::Run;
use serde::{Deserialize, Serialize};
use sim::{RunPosition, Time};

/// An action on the problem page. It is not a [`super::Action`], because that released type cannot grow.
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
