//! Prints what a run's faults did, and what its settings allow.

use ::run::Run;
use ::run::report::RunExecution;
use ::run::search::sweep::replay_command_line;
use ::run::story::allowed::Allowed;
use ::run::story::outcome::{Consistency, NearMissResult, NearMissSearch, Outcomes};
use serde::Serialize;
use serde_json::json;
use sim::RunPosition;
use sim::rules::RuleCard;

use super::story::{format_steps, wrap};

/// The key `outcome` of `potholes run --json`.
#[derive(Serialize)]
pub(crate) struct FaultReport {
    #[serde(flatten)]
    outcomes: Outcomes,
    /// The search for the rule that saved the run in its last episode, unless something went wrong.
    near_miss: Option<NearMissResult>,
    /// The ID of the lesson on that rule.
    lesson: Option<&'static str>,
}

impl FaultReport {
    /// Returns `None` if the run has no faults, or no twin.
    pub fn new(run: &Run, execution: &RunExecution) -> Option<Self> {
        let outcomes = Outcomes::of_finished(execution).filter(|_| execution.stop_reason().is_none())?;
        let kept = outcomes.episodes.last().filter(|outcome| outcome.consistency == Consistency::Kept);
        let near_miss = kept.and_then(|outcome| {
            let card = RuleCard::parse(run.lab().card()).unwrap_or_default();
            NearMissSearch::new(run, outcome, card).advance(u64::MAX).cloned()
        });

        let found = near_miss.as_ref().and_then(|result| result.found.as_ref());
        let lesson = found.and_then(|near_miss| lessons::find_by_setting(run.lab_id(), &near_miss.set));
        Some(Self { outcomes, near_miss, lesson: lesson.map(|lesson| lesson.id.as_str()) })
    }

    /// Whether the faults held up or failed any request.
    pub fn has_disruption(&self) -> bool {
        self.outcomes.episodes.iter().any(|outcome| outcome.impact.disruption.is_some())
    }

    /// The lines to print. After a failure's story, they say only how the faults held up requests.
    pub fn format(&self, has_story: bool) -> Vec<String> {
        let mut lines = Vec::new();
        for outcome in
            self.outcomes.episodes.iter().filter(|outcome| !has_story || outcome.impact.disruption.is_some())
        {
            let what = if outcome.faults == 1 { "fault at" } else { "faults from" };
            lines.push(format!("What the {what} {} did", outcome.impact.from));
            lines.extend(wrap("  ", &outcome.headline));
            lines.extend(
                (!outcome.details.is_empty())
                    .then(|| wrap("  ", &outcome.details.join(" ")))
                    .into_iter()
                    .flatten(),
            );
            lines.extend(format_steps(if has_story { &[] } else { &outcome.steps }));
            lines.push(String::new());
        }

        if let Some(found) = self.near_miss.as_ref().and_then(|result| result.found.as_ref()) {
            lines.extend(wrap("", &format!("What saved it: {}", found.safeguard)));
            lines.extend(wrap("  ", &found.sentence));
            let option = match found.from {
                Some(time) => {
                    format!("--at \"{} set {}\"", time.since(sim::Time::ZERO).to_command_syntax(), found.set)
                }
                None => format!("--set {}", found.set),
            };
            lines.push(format!("  To see that, add {option}"));
            lines.extend(self.lesson.map(|id| format!("  Lesson: potholes '#lesson={id}'")));
            lines.push(String::new());
        }
        lines.push(format!("At the end: {}.", self.outcomes.service.summary));
        lines
    }
}

/// The anomalies that `potholes break` has found, as lines to print.
pub(crate) fn format_anomalies(allowed: &Allowed) -> Vec<String> {
    let mut lines = Vec::new();
    for anomaly in &allowed.anomalies {
        lines.push(format!("{}{}", anomaly.harm.name, anomaly.harm.qualifier()));
        lines.extend(wrap("  ", &format!("{} {}", anomaly.harm.sentence, anomaly.describe_fix())));
        lines.push(format!("  Replay: {}\n", replay_command_line(&anomaly.run)));
    }
    lines
}

/// The key `allowed` of `potholes break --json`.
pub(crate) fn anomalies_to_json(allowed: &Allowed) -> serde_json::Value {
    let anomalies = allowed.anomalies.iter().map(|anomaly| {
        json!({
            "guarantee": anomaly.guarantee,
            "anomaly": anomaly.harm.name,
            "sentence": anomaly.harm.sentence,
            "at_ns": anomaly.harm.at,
            "fix": anomaly.fix,
            "is_fix_complete": anomaly.is_fix_complete,
            "replay": replay_command_line(&anomaly.run),
            "link": anomaly.run.to_link(RunPosition::end_of(anomaly.harm.at), None),
        })
    });
    json!({
        "anomalies": Vec::from_iter(anomalies),
        "not_found": allowed.not_found,
        "untried_faults": allowed.untried_faults,
    })
}
