//! The header lines that make an assignment an on-call incident: a run whose faults and settings are hidden.
//!
//! The incident is the first run of the first scenario. The learner studies its [`Observations`], names the cause together with a
//! line that shows it, and then picks a remedy, which all the scenarios judge.
//!
//! ```text
//! cause: The leader's disk is slow                      the correct diagnosis
//! rival: The leader crashed | Its process never stops   a wrong one, and the observation that rules it out
//! evidence: fact(stepped-down) and now > 5s             a condition that holds for an event that shows the cause
//! remedy: Turn on pre-vote | prevote=on                 a mitigation to offer, and the settings that it changes
//! hide: lease, acked-early                              facts and fields that an operator could not see
//! ```

use super::scenarios::with_settings;
use crate::assignment::observations::Observations;
use crate::condition::Condition;
use run::Run;
use sim::{EventId, Parameters};

/// What an incident's header says about it. It is empty for any other assignment.
#[derive(Clone, Debug, Default)]
pub struct Incident {
    /// The possible causes in alphabetical order, which says nothing about the correct one.
    pub causes: Vec<Cause>,
    /// The possible mitigations in alphabetical order.
    pub remedies: Vec<Remedy>,
    pub(crate) hidden: Vec<String>,
    evidence: Option<Condition>,
}

#[derive(Clone, Debug)]
pub struct Cause {
    pub text: String,
    /// What rules this cause out, or `None` if it is the correct one.
    pub rebuttal: Option<String>,
}

#[derive(Clone, Debug)]
pub struct Remedy {
    pub text: String,
    /// The starting run's settings after the remedy.
    pub parameters: Parameters,
    pub line: usize,
}

/// The reply to a diagnosis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DiagnosisVerdict {
    Correct,
    /// The evidence is wrong. This says nothing about the cause, so that causes cannot be eliminated by trying each in turn.
    WrongEvidence,
    /// The evidence is right, but this observation rules the cause out.
    WrongCause(String),
}

impl Incident {
    pub fn is_defined(&self) -> bool {
        self.evidence.is_some()
    }

    /// Reads one header line, and ignores it unless it is about an incident.
    pub(crate) fn read(
        &mut self,
        (line, key, value): (usize, &str, &str),
        start: &Run,
    ) -> Result<(), String> {
        let halves = |example: &str| {
            let halves =
                value.split_once('|').map(|(first, second)| (first.trim().to_owned(), second.trim()));
            halves
                .filter(|(first, second)| !first.is_empty() && !second.is_empty())
                .ok_or_else(|| format!("“{key}:” needs two parts, as in “{key}: {example}”"))
        };
        match key {
            "cause" => self.causes.push(Cause { text: value.to_owned(), rebuttal: None }),
            "rival" => {
                let (text, rebuttal) = halves("The leader crashed | Its process never stops")?;
                self.causes.push(Cause { text, rebuttal: Some(rebuttal.to_owned()) });
            }
            "remedy" => {
                let (text, settings) = halves("Turn on pre-vote | prevote=on")?;
                self.remedies.push(Remedy {
                    text,
                    parameters: with_settings(&start.parameters, settings)?,
                    line,
                });
            }
            "evidence" => {
                let condition = Condition::parse(value).map_err(|error| format!("in “{value}”: {error}"))?;
                condition.validate_as_boolean(Some(start))?;
                self.evidence = Some(condition);
            }
            "hide" => self.hidden = value.split(',').map(|name| name.trim().to_owned()).collect(),
            _ => return Ok(()),
        }
        self.causes.sort_by(|a, b| a.text.cmp(&b.text));
        self.remedies.sort_by(|a, b| a.text.cmp(&b.text));
        Ok(())
    }

    /// Checks that an incident has all of its parts.
    pub(crate) fn validate(&self, has_scenarios: bool) -> Result<(), String> {
        if !self.is_defined() && self.causes.is_empty() && self.remedies.is_empty() && self.hidden.is_empty()
        {
            return Ok(());
        }
        let rivals = self.causes.iter().filter(|cause| cause.rebuttal.is_some()).count();
        let parts = [
            (self.causes.len() > rivals, "a “cause:” line"),
            (rivals >= 2, "at least two “rival:” lines"),
            (self.is_defined(), "an “evidence:” line"),
            (self.remedies.len() >= 2, "at least two “remedy:” lines"),
            (has_scenarios, "a “scenario:” line with the faults that cause it"),
        ];
        parts
            .iter()
            .find(|(is_present, _)| !is_present)
            .map_or(Ok(()), |(_, part)| Err(format!("an incident needs {part}")))
    }

    /// Whether `event`, of the incident's own run, shows the cause.
    pub fn is_evidence(&self, observations: &mut Observations, event: EventId) -> bool {
        self.evidence.as_ref().is_some_and(|condition| observations.holds_for_event(condition, event))
    }

    /// Judges a diagnosis: `cause`, and an event that is meant to show it.
    pub fn judge(&self, cause: &Cause, observations: &mut Observations, event: EventId) -> DiagnosisVerdict {
        match (self.is_evidence(observations, event), &cause.rebuttal) {
            (false, _) => DiagnosisVerdict::WrongEvidence,
            (true, Some(rebuttal)) => DiagnosisVerdict::WrongCause(rebuttal.clone()),
            (true, None) => DiagnosisVerdict::Correct,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Assignment;
    use crate::assignment::audit::{check_designs, check_solvable};

    const INCIDENT: &str = "---\ntitle: T\nlab: raft nodes=3 election_min=4s election_max=5s\nfor: 20s\nseeds: 2\n\
        scenario: Again | 8s disk @leader slow 2x; 8s slow @leader 2x; 10s crash @leader\nrequire: leaderless <= 3\n\
        cause: Slow election\nrival: A partition | Messages arrive\nrival: Two leaders | There is one\n\
        evidence: fact(leader) and now > 10s\nhide: committed\n\
        remedy: Shorten it | election_min=300ms election_max=600ms\nremedy: Add nodes | nodes=5\n\
        solution: election_min=300ms election_max=600ms\n---\nWrites stopped.\n";

    fn open(text: &str) -> (Incident, Observations) {
        let assignment = Assignment::parse("i.md", text).unwrap();
        (assignment.scheme().incident, Observations::of_incident(&assignment, &[]).unwrap())
    }

    #[test]
    fn a_cause_is_judged_only_together_with_the_right_evidence() {
        let (incident, mut seen) = open(INCIDENT);
        let events = Vec::from_iter(seen.log().iter().map(|line| line.event));
        let right = events.iter().copied().find(|event| incident.is_evidence(&mut seen, *event)).unwrap();
        let mut verdicts = |event| {
            Vec::from_iter(incident.causes.iter().map(|cause| incident.judge(cause, &mut seen, event)))
        };
        assert_eq!(verdicts(events[0]), vec![DiagnosisVerdict::WrongEvidence; 3]);
        let ruled_out = |reason: &str| DiagnosisVerdict::WrongCause(reason.to_owned());
        assert_eq!(
            verdicts(right),
            [ruled_out("Messages arrive"), DiagnosisVerdict::Correct, ruled_out("There is one")]
        );
    }

    #[test]
    fn observations_leave_out_faults_and_hidden_names() {
        let (_, mut seen) = open(INCIDENT);
        let (_, mut all) = open(&INCIDENT.replace("hide: committed\n", ""));
        assert!(seen.log().len() < all.log().len());
        let at = sim::Time::millis(9_000);
        assert!(seen.nodes_at(at)[0].fields.len() < all.nodes_at(at)[0].fields.len());
        assert!(!format!("{:?}", seen.nodes_at(at)).contains("slow"));
    }

    #[test]
    fn a_check_rejects_evidence_that_is_missing_or_everywhere() {
        let check = |text: &str| {
            check_solvable(&Assignment::parse("i.md", text).unwrap()).map_err(|(_, reason)| reason)
        };
        assert_eq!(check(INCIDENT), Ok(()));
        assert!(check(&INCIDENT.replace("now > 10s", "now > 30s")).unwrap_err().contains("no line"));
        assert!(
            check(&INCIDENT.replace("fact(leader) and now > 10s", "now > 1s")).unwrap_err().contains("guess")
        );
        assert!(
            check(&INCIDENT.replace("hide: committed", "hide: comitted")).unwrap_err().contains("comitted")
        );
        let passes = Vec::from_iter(check_designs(INCIDENT).iter().map(|design| design.test.is_passed()));
        assert_eq!(passes, [false, true, true], "the two remedies and the solution");
    }

    #[test]
    fn a_missing_part_is_named() {
        let error = Assignment::parse("i.md", &INCIDENT.replace("cause: Slow election\n", "")).unwrap_err();
        assert!(error.reason.contains("“cause:”"), "{error}");
    }
}
