//! The requirement that a test's saved failure carries, and the report of a run that does not meet it.

use std::path::Path;

use ::lessons::assignment::format::scenarios::Requirement;
use ::lessons::assignment::judge::unmet::{
    LINK_KEY, NamedRequest, RequirementCheck, RequirementStatus, Unmet,
};
use ::run::report::RunExecution;
use ::run::{Run, RunReport};
use console::{CliError, Console, Table, escape_control_chars, punctuate_as_sentence};
use serde_json::{Value, json};
use sim::kit::pluralize;
use sim::{Span, Time};

use super::{STEPS_PER_PROGRESS_UPDATE, output};
use crate::cli::runs::story::wrap;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, EXIT_VIOLATION, wording};

/// The report lists this many of the faults before the failure.
const MAX_LISTED_FAULTS: usize = 8;

/// A requirement, and how a run did on it.
pub(super) struct CheckedRequirement {
    text: String,
    status: RequirementStatus,
}

impl CheckedRequirement {
    /// Checks `run` against the requirement in `link`, if it has one.
    pub fn of_link(link: &str, run: &Run, out: &mut Console<'_>) -> Result<Option<Self>, CliError> {
        let requirement = Requirement::from_link(link, run).map_err(|error| {
            CliError::Other(format!(
                "the test's requirement cannot be checked in this run: {}. Run the test again, or remove “&{LINK_KEY}=…” from the link",
                escape_control_chars(error.trim_end_matches('.'))
            ))
        })?;
        let Some(requirement) = requirement else { return Ok(None) };

        let text = requirement.text.trim_end_matches('.').to_owned();
        let mut check = RequirementCheck::new(requirement, run);
        loop {
            out.show_progress("Checking the test's requirement");
            if let Some(status) = check.advance(STEPS_PER_PROGRESS_UPDATE) {
                return Ok(Some(Self { text, status: status.clone() }));
            }
        }
    }

    pub fn unmet(&self) -> Option<&Unmet> {
        if let RequirementStatus::Unmet(unmet) = &self.status { Some(unmet) } else { None }
    }

    /// The exit code of a run whose guarantees alone would give `code`.
    pub fn exit_code(&self, code: u8) -> u8 {
        match self.status {
            RequirementStatus::Unmet(_) => EXIT_VIOLATION,
            RequirementStatus::Undecided(_) if code == EXIT_OK => EXIT_INCONCLUSIVE,
            _ => code,
        }
    }

    /// The result in one sentence.
    pub fn describe(&self) -> String {
        let result = match &self.status {
            RequirementStatus::Met => "is met".to_owned(),
            RequirementStatus::Unmet(unmet) => format!("is not met: {}", unmet.headline),
            RequirementStatus::Undecided(reason) => format!("is undecided: {reason}"),
        };
        escape_control_chars(&punctuate_as_sentence(&format!("the requirement “{}” {result}", self.text)))
    }

    pub fn to_json(&self) -> Value {
        let is_met = match self.status {
            RequirementStatus::Undecided(_) => None,
            _ => Some(self.unmet().is_none()),
        };
        let mut document = json!({ "text": self.text, "met": is_met, "sentence": self.describe() });
        if let Some(unmet) = self.unmet() {
            let request = |request: &NamedRequest| {
                json!({
                    "client": request.client.to_string(),
                    "node": request.node.map(|node| node.to_string()),
                    "at_ns": request.at.0,
                    "sentence": request.clause,
                })
            };
            document["at_ns"] = json!(unmet.moment.at.0);
            document["node"] = json!(unmet.node.map(|node| node.to_string()));
            document["requests"] = unmet.requests.iter().map(request).collect();
            document["request_count"] = json!(unmet.operations.len());
        }
        document
    }

    /// The whole report of a run whose only failure is `unmet`. It has no link, because the reader has the run in `source` already.
    pub fn format_failure(
        &self,
        unmet: &Unmet,
        (run, execution, report): (&Run, &RunExecution, &RunReport),
        source: Option<&str>,
    ) -> String {
        let mut lines = wrap("", &self.describe());
        if !unmet.requests.is_empty() {
            lines.push("\nRequests".to_owned());
        }
        for request in &unmet.requests {
            lines.extend(wrap(&format!("  {:>9}  ", request.at.to_string()), &request.clause));
        }
        lines.extend(unmet.describe_rest(unmet.requests.len()).map(|rest| format!("  {rest}.")));
        append_faults(run, execution, unmet, &mut lines);
        output::append_excerpt(run, execution.trace(), &mut lines);

        let operations = &report.operations;
        lines.push(format!(
            "\n{}, seed {}: {} in {}, trace hash {}",
            report.lab,
            report.seed,
            pluralize(report.events, "event"),
            Span(report.virtual_ns),
            report.trace_hash
        ));
        lines.push(wording::format_outcome_counts(
            "operation",
            [operations.ok, operations.failed, operations.unknown, operations.open],
        ));

        if let Some(source) = source {
            let path = Path::new(source);
            let source = if path.is_file() { wording::shell_quoted(path) } else { "LINK".to_owned() };
            let node = unmet.node.map(|node| format!(" --node {node}")).unwrap_or_default();
            lines.push(format!("\nDebug it:        potholes {source}"));
            lines
                .push(format!("Read the state:  potholes replay {source} --state-at {}{node}", unmet.moment));
        }
        escape_control_chars(&lines.join("\n"))
    }
}

/// Appends the last commands, other than requests, up to the end of the first request or else the moment of the failure.
fn append_faults(run: &Run, execution: &RunExecution, unmet: &Unmet, lines: &mut Vec<String>) {
    let trace = execution.trace();
    let first = unmet
        .requests
        .first()
        .and_then(|request| ::run::format::history::find_operation(trace, request.operation));
    let until = first.map_or(unmet.moment.at, |request| request.completed.unwrap_or(Time::MAX));
    let marks = trace.timeline.marks.iter();
    let faults = Vec::from_iter(
        marks.filter(|mark| mark.at <= until && !mark.nothing_to_do && !mark.is_client_request()),
    );

    let omitted = faults.len().saturating_sub(MAX_LISTED_FAULTS);
    let mut table = Table::new();
    for fault in &faults[omitted..] {
        table.add_row([format!("{:>9}", fault.at.to_string()), fault.describe(run.lab().names())]);
    }
    table.append_to(lines, "Faults and repairs until then");
    if omitted > 0 {
        lines.push(format!("  Not shown: {}.", pluralize(omitted as u64, "earlier command")));
    }
}
