//! A learner's investigation of an incident: what they are looking at, their experiments and their diagnosis.
//!
//! The incident's run is never the window's open run until the cause is known, so no other panel, link or search can reveal it.

use lessons::Assignment;
use lessons::assignment::format::incident::{DiagnosisVerdict, Incident};
use lessons::assignment::observations::{LogLine, NodeReport, Observations};
use serde::{Deserialize, Serialize};
use sim::{RunPosition, Time, TimedCommand};

/// The saved form of an [`Investigation`]. It names options by their text, which stays right if they are reordered.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct InvestigationChoices {
    moment: Time,
    experiment: Vec<(Time, String)>,
    pub cause: Option<String>,
    pub evidence: Option<(Time, String)>,
    is_submitted: bool,
    remedy: Option<String>,
}

pub struct Investigation {
    original: Observations,
    /// The learner's own commands, and what could be seen of the incident with them.
    experiment: Option<(Vec<TimedCommand>, Observations)>,
    /// The time that `nodes` describes.
    pub moment: Time,
    pub nodes: Vec<NodeReport>,
    /// The index of the chosen cause.
    pub cause: Option<usize>,
    pub evidence: Option<LogLine>,
    /// The reply to the chosen cause and evidence, once they have been submitted.
    pub verdict: Option<DiagnosisVerdict>,
    /// The index of the chosen remedy.
    pub remedy: Option<usize>,
}

impl Investigation {
    pub(crate) fn new(assignment: &Assignment) -> Result<Self, String> {
        let mut original = Observations::of_incident(assignment, &[])?;
        Ok(Self {
            nodes: original.nodes_at(Time::ZERO),
            original,
            experiment: None,
            moment: Time::ZERO,
            cause: None,
            evidence: None,
            verdict: None,
            remedy: None,
        })
    }

    pub(super) fn choices(&self, incident: &Incident) -> InvestigationChoices {
        InvestigationChoices {
            moment: self.moment,
            experiment: self
                .experiment_commands()
                .iter()
                .map(|it| (it.at.at, it.command.to_string()))
                .collect(),
            cause: self.cause.and_then(|index| incident.causes.get(index)).map(|it| it.text.clone()),
            evidence: self.evidence.as_ref().map(|line| (line.at, line.text.clone())),
            is_submitted: self.verdict.is_some(),
            remedy: self.remedy.and_then(|index| incident.remedies.get(index)).map(|it| it.text.clone()),
        }
    }

    /// Repeats the choices that the incident still offers, and judges the diagnosis again.
    pub(super) fn restore(
        &mut self,
        choices: &InvestigationChoices,
        assignment: &Assignment,
        incident: &Incident,
    ) {
        self.cause = incident.causes.iter().position(|it| Some(&it.text) == choices.cause.as_ref());
        self.evidence = choices.evidence.as_ref().and_then(|(at, text)| {
            self.original.log().iter().find(|line| line.at == *at && line.text == *text).cloned()
        });
        if choices.is_submitted && self.submit(incident) == Some(&DiagnosisVerdict::Correct) {
            self.remedy = incident.remedies.iter().position(|it| Some(&it.text) == choices.remedy.as_ref());
        }
        let commands = Vec::from_iter(choices.experiment.iter().filter_map(|(at, text)| {
            Some(TimedCommand::new(RunPosition::at(*at), sim::command::parse_command(text).ok()?))
        }));
        if !commands.is_empty() {
            self.experiment = Observations::of_incident(assignment, &commands).ok().map(|it| (commands, it));
        }
        self.look_at(choices.moment);
    }

    /// The experiment's observations if there is one, and otherwise the incident's.
    pub fn observations(&self) -> &Observations {
        self.experiment.as_ref().map_or(&self.original, |(_, observations)| observations)
    }

    pub fn experiment_commands(&self) -> &[TimedCommand] {
        self.experiment.as_ref().map_or(&[], |(commands, _)| commands)
    }

    pub fn is_diagnosed(&self) -> bool {
        self.verdict == Some(DiagnosisVerdict::Correct)
    }

    pub(super) fn look_at(&mut self, time: Time) {
        let observations =
            self.experiment.as_mut().map_or(&mut self.original, |(_, observations)| observations);
        self.moment = time.min(observations.end());
        self.nodes = observations.nodes_at(self.moment);
    }

    pub(super) fn choose_cause(&mut self, index: usize) {
        if !self.is_diagnosed() && self.cause != Some(index) {
            (self.cause, self.verdict) = (Some(index), None);
        }
    }

    /// Looks at the moment of `line`, and takes it as the evidence unless it comes from an experiment.
    pub(super) fn choose_evidence(&mut self, line: LogLine) {
        self.look_at(line.at);
        if !self.is_diagnosed() && self.experiment.is_none() && self.evidence.as_ref() != Some(&line) {
            (self.evidence, self.verdict) = (Some(line), None);
        }
    }

    /// Judges the diagnosis. Returns `None` if it is incomplete, or has been judged already.
    pub(super) fn submit(&mut self, incident: &Incident) -> Option<&DiagnosisVerdict> {
        let cause = incident.causes.get(self.cause.filter(|_| self.verdict.is_none())?)?;
        let verdict = incident.judge(cause, &mut self.original, self.evidence.as_ref()?.event);
        Some(self.verdict.insert(verdict))
    }

    /// Adds the command `text` to the experiment, at the moment that the learner is looking at.
    pub(super) fn experiment(&mut self, assignment: &Assignment, text: &str) -> Result<(), String> {
        let command = sim::command::parse_command(text).map_err(|error| error.to_string())?;
        let timed = TimedCommand { at: RunPosition::at(self.moment), command, disabled: false };
        let commands = [self.experiment_commands(), &[timed]].concat();
        let observations = Observations::of_incident(assignment, &commands)?;
        self.experiment = Some((commands, observations));
        self.look_at(self.moment);
        Ok(())
    }

    pub(super) fn end_experiment(&mut self) {
        self.experiment = None;
        self.look_at(self.moment);
    }
}
