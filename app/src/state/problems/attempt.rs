//! A learner's attempt at a problem that scenarios judge: a design brief, or an incident with its choice of remedies.

use lessons::Assignment;
use lessons::assignment::design_test::DesignTest;
use lessons::assignment::incident::DiagnosisVerdict;
use lessons::assignment::scheme::Scheme;
use run::Run;
use sim::names::NameKind;
use sim::parameter::ParameterError;

use super::investigation::Investigation;
use crate::action::ProblemAction;

/// The number of events that a test simulates per frame.
const EVENTS_PER_FRAME: u64 = 20_000;

pub(crate) struct Attempt {
    /// The starting run with the learner's settings.
    pub design: Run,
    /// The latest test. The design may have changed since it began.
    pub test: Option<DesignTest>,
    /// For an incident, the investigation, or the reason why the incident cannot be simulated.
    pub investigation: Option<Result<Investigation, String>>,
    /// The number of wrong diagnoses and failed tests.
    pub failures: usize,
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

/// What an attempt keeps when the learner leaves the problem and opens it again.
pub(in crate::state) struct Checkpoint {
    design: Run,
    failures: usize,
    /// The index of an incident's cause, once the diagnosis has been accepted.
    diagnosis: Option<usize>,
}

impl Attempt {
    /// Returns `None` unless the assignment has scenarios.
    pub(in crate::state) fn new(assignment: &Assignment, scheme: &Scheme) -> Option<Self> {
        let design = assignment.design_of(&assignment.given.as_ref()?.run)?;
        let investigation = scheme.incident.is_defined().then(|| Investigation::new(assignment));
        Some(Self {
            design,
            test: None,
            investigation,
            failures: 0,
            is_run_shown: false,
            missed_measure: None,
            previous_test: None,
            input_error: None,
            is_error_new: false,
        })
    }

    pub(super) fn checkpoint(&self) -> Checkpoint {
        let diagnosed = self.investigation.iter().flatten().find(|it| it.is_diagnosed());
        Checkpoint {
            design: self.design.clone(),
            failures: self.failures,
            diagnosis: diagnosed.and_then(|it| it.cause),
        }
    }

    pub(super) fn restore(&mut self, checkpoint: &Checkpoint) {
        (self.design, self.failures) = (checkpoint.design.clone(), checkpoint.failures);
        if let (Some(Ok(investigation)), Some(cause)) = (&mut self.investigation, checkpoint.diagnosis) {
            (investigation.cause, investigation.verdict) = (Some(cause), Some(DiagnosisVerdict::Correct));
        }
    }

    /// Whether the latest test is of the current design.
    pub fn is_design_tested(&self) -> bool {
        self.test.as_ref().is_some_and(|test| *test.design() == self.design)
    }

    /// Takes a brief's design from `run`, which was saved or shared with it. Locked settings keep their values.
    pub(super) fn adopt_design(&mut self, assignment: &Assignment, run: &Run) {
        if self.investigation.is_some() || run.lab_id() != self.design.lab_id() {
            return;
        }
        for setting in assignment.changeable_settings() {
            if let (Ok((index, _)), Some(value)) =
                (run.parameters.find(setting.id), run.parameters.get(setting.id))
            {
                self.design.parameters.set_value(index, value);
            }
        }
    }

    pub(in crate::state) fn apply(
        &mut self,
        action: ProblemAction,
        assignment: &Assignment,
        scheme: &Scheme,
    ) {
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
                // Otherwise the old design could win while the new one is shown.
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
                self.failures += usize::from(verdict.is_some_and(|it| *it != DiagnosisVerdict::Correct));
            }
            (ProblemAction::ChooseCause(index), Some(investigation)) => investigation.choose_cause(index),
            (ProblemAction::ChooseEvidence(line), Some(investigation)) => investigation.choose_evidence(line),
            (ProblemAction::LookAt(time), Some(investigation)) => investigation.look_at(time),
            (ProblemAction::Experiment(text), Some(investigation)) => {
                result = investigation.experiment(assignment, &text)
            }
            (ProblemAction::EndExperiment, Some(investigation)) => investigation.end_experiment(),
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
            .as_ref()?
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

    /// Does one frame's work on the test. Returns the design if its test has just passed.
    pub(in crate::state) fn poll(&mut self) -> Option<Run> {
        self.is_error_new = false;
        let test = self.test.as_mut().filter(|test| !test.is_finished())?;
        test.advance(EVENTS_PER_FRAME);
        self.failures += usize::from(test.is_finished() && !test.is_passed());
        test.is_passed().then(|| test.design().clone())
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
