//! A learner's attempt at a problem that scenarios judge: a design brief, or an incident with its choice of remedies.

use actions::{ProblemAction, ProblemView};
use lessons::Assignment;
use lessons::assignment::format::incident::DiagnosisVerdict;
use lessons::assignment::format::scheme::Scheme;
use lessons::assignment::judge::design_test::DesignTest;
use run::Run;
use serde::{Deserialize, Serialize};
use sim::lab::parameter::ParameterError;
use sim::names::NameKind;

use super::investigation::{Investigation, InvestigationChoices};
use super::record::digest;

/// The number of events that a test simulates per frame.
const EVENTS_PER_FRAME: u64 = 20_000;

pub struct Attempt {
    /// The starting run with the learner's settings.
    pub design: Run,
    /// The latest test. The design may have changed since it began.
    pub test: Option<DesignTest>,
    /// For an incident, the investigation, or the reason why the incident cannot be simulated.
    pub investigation: Option<Result<Investigation, String>>,
    pub view: ProblemView,
    /// Identifies a wrong diagnosis or a failed test that has yet to be recorded.
    pub(super) new_failure: Option<String>,
    /// The last finished test before `test`.
    previous_test: Option<DesignTest>,
    /// Whether the workbench shows one of the problem's runs in place of the problem page.
    pub is_run_shown: bool,
    /// The index of the lab's measure whose limit that run misses.
    pub missed_measure: Option<usize>,
    /// Why the learner's last input was refused.
    pub input_error: Option<String>,
    /// Whether that input was made in this frame.
    is_error_new: bool,
}

/// The saved form of an [`Attempt`]. A design is a list of settings, such as `nodes=3`.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct AttemptChoices {
    /// `None` stands for the starting design.
    pub design: Option<Vec<String>>,
    tested: Option<Vec<String>>,
    tested_before: Option<Vec<String>>,
    investigation: InvestigationChoices,
    view: ProblemView,
}

impl AttemptChoices {
    pub fn is_begun(&self) -> bool {
        self.design.is_some() || self.investigation.cause.is_some() || self.investigation.evidence.is_some()
    }
}

fn settings_of(design: &Run) -> Vec<String> {
    design.parameters.non_default_assignments()
}

/// Copies the settings that the learner may change from `run` to `design`.
fn copy_changeable_settings(assignment: &Assignment, run: &Run, design: &mut Run) {
    for setting in assignment.changeable_settings() {
        if let (Ok((index, _)), Some(value)) =
            (run.parameters.find(setting.id), run.parameters.get(setting.id))
        {
            design.parameters.set_value(index, value);
        }
    }
}

impl Attempt {
    /// Returns `None` unless the assignment has scenarios.
    pub(crate) fn new(assignment: &Assignment, scheme: &Scheme) -> Option<Self> {
        let design = assignment.design_of(&assignment.given.as_ref()?.run)?;
        let investigation = scheme.incident.is_defined().then(|| Investigation::new(assignment));
        Some(Self {
            design,
            test: None,
            investigation,
            view: ProblemView::default(),
            new_failure: None,
            is_run_shown: false,
            missed_measure: None,
            previous_test: None,
            input_error: None,
            is_error_new: false,
        })
    }

    pub(super) fn choices(&self, start: &Run, scheme: &Scheme) -> AttemptChoices {
        let investigation = self.investigation.iter().flatten().next();
        AttemptChoices {
            design: (self.design != *start).then(|| settings_of(&self.design)),
            tested: self.test.as_ref().map(|test| settings_of(test.design())),
            tested_before: self.previous_test.as_ref().map(|test| settings_of(test.design())),
            investigation: investigation.map(|it| it.choices(&scheme.incident)).unwrap_or_default(),
            view: self.view.clone(),
        }
    }

    /// Repeats the choices that the problem still allows, and starts their tests again.
    pub(super) fn restore(&mut self, choices: &AttemptChoices, assignment: &Assignment, scheme: &Scheme) {
        let Some(start) = assignment.given.as_ref().map(|given| &given.run) else { return };
        let remedies = &scheme.incident.remedies;
        self.view = choices.view.clone();
        let design_with = |settings: &Vec<String>| -> Option<Run> {
            let (mut saved, mut design) = (Run::new(start.lab()), start.clone());
            for setting in settings {
                saved.parameters.assign(setting).ok()?;
            }
            if scheme.incident.is_defined() {
                let remedy =
                    remedies.iter().find(|it| it.parameters.non_default_assignments() == *settings)?;
                design.parameters = remedy.parameters.clone();
            } else {
                copy_changeable_settings(assignment, &saved, &mut design);
            }
            Some(design)
        };
        match &mut self.investigation {
            Some(Ok(investigation)) => {
                investigation.restore(&choices.investigation, assignment, &scheme.incident);
                let Some(remedy) = investigation.remedy.and_then(|index| remedies.get(index)) else { return };
                self.design.parameters = remedy.parameters.clone();
            }
            Some(Err(_)) => return,
            None => {
                self.design = choices.design.as_ref().and_then(design_with).unwrap_or_else(|| start.clone())
            }
        }
        let test =
            |settings: &Vec<String>| design_with(settings).map(|it| DesignTest::new(&scheme.scenarios, it));
        self.test = choices.tested.as_ref().and_then(test);
        self.previous_test = choices.tested_before.as_ref().and_then(test);
    }

    /// Whether the latest test is of the current design.
    pub fn is_design_tested(&self) -> bool {
        self.test.as_ref().is_some_and(|test| *test.design() == self.design)
    }

    /// Takes a brief's design from `run`, which was saved or shared with it. Locked settings keep their values.
    pub(super) fn adopt_design(&mut self, assignment: &Assignment, run: &Run) {
        if self.investigation.is_none() && run.has_same_lab(&self.design) {
            copy_changeable_settings(assignment, run, &mut self.design);
        }
    }

    pub(crate) fn apply(&mut self, action: ProblemAction, assignment: &Assignment, scheme: &Scheme) {
        let is_tested = self.is_design_tested();
        let investigation = self.investigation.as_mut().and_then(|it| it.as_mut().ok());
        let mut result = Ok(());
        match (action, investigation) {
            (ProblemAction::Set(id, value), None) => {
                let title = self.design.lab().names().title(NameKind::Setting, id);
                let unit = self.design.parameters.find(id).map_or("", |(_, setting)| setting.unit);
                let unit = if unit.is_empty() { String::new() } else { format!(" ({unit})") };
                result = self.design.parameters.set(id, &value).map_err(|error| match error {
                    ParameterError::Value { given, range, .. } => {
                        format!("“{title}” cannot be “{given}”. Allowed: {range}{unit}.")
                    }
                    other => other.to_string(),
                });
                // An unfinished test of the old design is of no more use.
                self.test.take_if(|test| !test.is_finished() && *test.design() != self.design);
            }
            // The same click may have committed the refused value, so the learner has not seen the error yet.
            (ProblemAction::Test, None) if self.is_error_new => return,
            (ProblemAction::Test, None | Some(Investigation { remedy: Some(_), .. })) if !is_tested => {
                let replaced = self.test.replace(DesignTest::new(&scheme.scenarios, self.design.clone()));
                self.previous_test = replaced.filter(DesignTest::is_finished).or(self.previous_test.take());
            }
            (ProblemAction::ChooseRemedy(index), Some(investigation)) if investigation.is_diagnosed() => {
                if let Some(remedy) = scheme.incident.remedies.get(index) {
                    investigation.remedy = Some(index);
                    self.design.parameters = remedy.parameters.clone();
                }
            }
            (ProblemAction::SubmitDiagnosis, Some(investigation)) => {
                let verdict = investigation.submit(&scheme.incident);
                if verdict.is_some_and(|it| *it != DiagnosisVerdict::Correct) {
                    let choices = investigation.choices(&scheme.incident);
                    self.new_failure = Some(digest(&(choices.cause, choices.evidence)));
                }
            }
            (ProblemAction::ChooseCause(index), Some(investigation)) => investigation.choose_cause(index),
            (ProblemAction::ChooseEvidence(line), Some(investigation)) => investigation.choose_evidence(line),
            (ProblemAction::LookAt(time), Some(investigation)) => investigation.look_at(time),
            (ProblemAction::Experiment(text), Some(investigation)) => {
                result = investigation.experiment(assignment, &text)
            }
            (ProblemAction::EndExperiment, Some(investigation)) => investigation.end_experiment(),
            (ProblemAction::Show(view), _) => {
                self.view = view;
                return;
            }
            _ => {}
        }
        // One click can commit a refused value and change another setting.
        if result.is_err() || !self.is_error_new {
            (self.is_error_new, self.input_error) = (result.is_err(), result.err());
        }
    }

    /// The worst value that the previous test measured for a requirement of a scenario, both given by index.
    pub fn previous_value(&self, scenario: usize, requirement: usize) -> Option<&str> {
        self.previous_test
            .as_ref()
            .filter(|test| test.is_finished())?
            .results()
            .get(scenario)?
            .requirements
            .get(requirement)?
            .worst_value
            .as_deref()
    }

    pub fn is_testing(&self) -> bool {
        self.test.as_ref().is_some_and(|test| !test.is_finished())
    }

    /// Whether the current design has passed its test.
    pub(super) fn is_passed(&self) -> bool {
        self.is_design_tested() && self.test.as_ref().is_some_and(DesignTest::is_passed)
    }

    /// Does one frame's work on the tests. Returns whether there was any.
    pub(crate) fn poll(&mut self) -> bool {
        self.is_error_new = false;
        let mut tests = self.test.iter_mut().chain(&mut self.previous_test);
        let Some(test) = tests.find(|test| !test.is_finished()) else { return false };
        test.advance(EVENTS_PER_FRAME);
        if test.is_finished() && !test.is_passed() {
            self.new_failure = Some(digest(&test.design().original_assignments()));
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_test_keeps_the_previous_values() {
        let text = "---\ntitle: T\nlab: raft\nfor: 1s\nseeds: 1\nchange: nodes\nscenario: S\nrequire: messages <= 0\n---\n";
        let assignment = Assignment::parse("b.md", text).unwrap();
        let scheme = assignment.scheme();
        let (mut attempt, mut previous) = (Attempt::new(&assignment, &scheme).unwrap(), None);
        for nodes in ["3", "5", "7"] {
            attempt.apply(ProblemAction::Set("nodes", nodes.to_owned()), &assignment, &scheme);
            attempt.apply(ProblemAction::Test, &assignment, &scheme);
            while attempt.is_testing() {
                attempt.poll();
            }
            assert_eq!(attempt.previous_value(0, 0), previous.as_deref());
            let value = attempt.test.as_ref().unwrap().results()[0].requirements[0].worst_value.clone();
            assert_ne!(value, previous);
            previous = value;
        }
    }

    #[test]
    fn a_refused_value_is_reported_when_the_same_click_changes_another_setting() {
        let text = "---\ntitle: T\nlab: raft\nfor: 2s\nchange: nodes, heartbeat\n\
            scenario: S\nrequire: linearizable\n---\n";
        let assignment = Assignment::parse("b.md", text).unwrap();
        let scheme = assignment.scheme();
        let mut attempt = Attempt::new(&assignment, &scheme).unwrap();
        attempt.apply(ProblemAction::Set("heartbeat", "70".to_owned()), &assignment, &scheme);
        attempt.apply(ProblemAction::Set("nodes", "3".to_owned()), &assignment, &scheme);
        assert!(attempt.input_error.as_ref().is_some_and(|error| error.ends_with("with the unit.")));
        attempt.poll();
        attempt.apply(ProblemAction::Set("heartbeat", "70ms".to_owned()), &assignment, &scheme);
        assert_eq!(attempt.input_error, None);
    }
}
