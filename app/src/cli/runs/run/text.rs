//! The terminal output of `potholes run` and `potholes replay`.

use ::run::report::{
    FinalClusterState, GuaranteeVerdictReport, InvariantReport, JsonReportDocument, RunExecution,
};
use ::run::search::sweep;
use ::run::story::Story;
use ::run::verdict::guarantee_status::is_relevant;
use ::run::verdict::guarantees;
use ::run::{Run, RunReport};
use console::{Table, punctuate_as_sentence};
use sim::kit::{join_as_prose_list, plural_form, pluralize};
use sim::names::{DisplayNames, NameKind};
use sim::{Lab, Span, Time};

use crate::cli::runs::outcome::FaultReport;
use crate::cli::wording::{self};
use text::shorten;

/// The maximum number of rows in the report's "Last response to each client" table.
const MAX_LISTED_CLIENTS: usize = 6;
const MAX_RESPONSE_CHARS: usize = 2_000;

/// The outcome of one guarantee in a run. It comes from a history checker, from one of the lab's invariants, or from both.
struct GuaranteeOutcome<'a> {
    id: &'static str,
    is_satisfied: Option<bool>,
    /// Whether the lab claims this guarantee under the run's settings. Only then does a violation affect the exit code.
    affects_exit_code: bool,
    /// Whether the guarantee also applies under the faults that occurred in this run.
    applies_under_injected_faults: bool,
    /// The time of the violation and a sentence that describes it, if the guarantee was violated.
    violation: Option<(Time, &'a str)>,
    /// A description of the design flaw ("pothole"), fault or bug that caused the violation.
    violation_cause: Option<String>,
    checker_report: Option<&'a GuaranteeVerdictReport>,
}

impl<'a> GuaranteeOutcome<'a> {
    fn from_checker_report(claim: &'a GuaranteeVerdictReport) -> Self {
        let GuaranteeVerdictReport {
            guarantee: id,
            holds: is_satisfied,
            counts: affects_exit_code,
            promised: applies_under_injected_faults,
            ..
        } = *claim;
        let violation =
            claim.evidence.as_ref().map(|evidence| (Time(evidence.at_ns), evidence.sentence.as_str()));
        // Where the guarantee does not apply, `why_not` already names the cause.
        let violation_cause = claim.blame.clone().filter(|_| applies_under_injected_faults);
        Self {
            id,
            is_satisfied,
            affects_exit_code,
            applies_under_injected_faults,
            violation,
            violation_cause,
            checker_report: Some(claim),
        }
    }

    fn from_invariant(
        lab: &dyn Lab,
        invariant: &'a InvariantReport,
        index: usize,
        execution: &RunExecution,
    ) -> Self {
        let InvariantReport {
            name: id,
            holds: is_satisfied,
            counts: affects_exit_code,
            promised: applies_under_injected_faults,
            ..
        } = *invariant;
        let found = execution.trace().violations.iter().find(|violation| violation.invariant == index);
        let violation = found.map(|found| found.at).zip(invariant.sentence.as_deref());
        let violation_cause = found
            .filter(|_| affects_exit_code)
            .map(|found| execution.attribute_violation(id, found.event).describe_for_lab(lab));
        Self {
            id,
            is_satisfied,
            affects_exit_code,
            applies_under_injected_faults,
            violation,
            violation_cause,
            checker_report: None,
        }
    }

    fn is_failure(&self) -> bool {
        self.affects_exit_code && self.is_satisfied == Some(false)
    }

    fn is_undecided(&self) -> bool {
        self.affects_exit_code && self.is_satisfied.is_none() && self.checker_report.is_some()
    }

    fn status_label(&self) -> &'static str {
        match self.is_satisfied {
            Some(true) => "holds",
            Some(false) => "violated",
            None if self.is_undecided() => "undecided",
            None => "not checked",
        }
    }
}

/// Formats a run's report for the terminal. `page_url` is the web app's address, if the run was opened from a full URL.
pub(super) fn format_report(
    run: &Run,
    execution: &RunExecution,
    (document, story): (&JsonReportDocument, Option<&Story>),
    page_url: Option<&str>,
    show_coverage: bool,
) -> String {
    let (lab, names, report) = (run.lab(), run.lab().names(), &document.report);
    let outcomes = guarantee_outcomes(lab, execution, report);
    let operations = &report.operations;
    let lab_error = execution.lab_error().filter(|_| !report.has_violation());
    let story = story.filter(|_| lab_error.is_none());
    let mut verdict = match lab_error {
        Some(error) => format!("Undecided: {}.", error.description),
        None => format_verdict(lab, report, &outcomes, story),
    };
    let faults = FaultReport::new(run, execution);
    if story.is_none() && faults.as_ref().is_some_and(FaultReport::has_disruption) {
        verdict += " However, the faults held up some requests, or made them fail.";
    }
    let mut lines = match story {
        Some(story) => {
            let offer = Vec::from_iter(crate::cli::runs::story::offer_of_hints(run, Some(story)));
            [crate::cli::runs::story::format_story(story, &verdict), offer, vec![String::new()]].concat()
        }
        None => vec![verdict],
    };
    if let Some(faults) = faults {
        lines.extend(story.is_none().then(String::new));
        lines.extend(faults.format(story.is_some_and(|story| story.guarantee.is_some())));
        lines.push(String::new());
    }
    lines.extend([
        format!(
            "{}, seed {}: {} in {}, trace hash {}",
            report.lab,
            report.seed,
            pluralize(report.events, "event"),
            Span(report.virtual_ns),
            report.trace_hash
        ),
        wording::format_outcome_counts(
            "operation",
            [operations.ok, operations.failed, operations.unknown, operations.open],
        ),
    ]);
    lines.extend(
        report.stopped.iter().filter(|_| lab_error.is_none()).map(|why| format!("Incomplete run: {why}")),
    );
    lines.extend(describe_leaders(names, &report.at_end));

    let mut notes = Table::new();
    document.notes.iter().for_each(|note| notes.add_row([note]));
    notes.append_to(&mut lines, "Notes");
    let mut ignored = Table::new();
    for idle in &report.nothing_to_do {
        ignored.add_row([idle.at.clone(), idle.command.to_string(), punctuate_as_sentence(&idle.why)]);
    }
    ignored.append_to(&mut lines, "Commands that had no effect");
    let mut incomplete = Table::new();
    for command in &document.incomplete_commands {
        incomplete.add_row([
            command.issued.at.clone(),
            command.issued.command.to_string(),
            format!("It {}.", command.describe()),
        ]);
    }
    incomplete.append_to(&mut lines, "Commands that did not complete");

    let (required, mut others): (Vec<_>, Vec<_>) =
        outcomes.iter().partition(|outcome| outcome.applies_under_injected_faults);
    others.retain(|outcome| {
        outcome.is_satisfied.is_some() || outcome.is_undecided() || is_relevant(run, outcome.id)
    });
    let has_reasons = execution.lab_error().is_none();
    guarantee_table(lab, &required, has_reasons).append_to(&mut lines, "Guarantees");
    guarantee_table(lab, &others, has_reasons).append_to(&mut lines, "Not guaranteed in this run");
    if others.iter().any(|outcome| outcome.is_failure() || outcome.is_undecided()) {
        lines.push(
            "  A guarantee that these settings offer affects the exit code even outside the fault model."
                .to_owned(),
        );
    }
    if show_coverage {
        coverage_table(lab, report).append_to(&mut lines, "Coverage goals");
    }
    metric_values_table(lab, report).append_to(&mut lines, "Measures");
    lines.extend(wording::unanswered_operations_footnote(lab, operations));
    append_last_response_per_client(&report.at_end, &mut lines);
    super::output::append_excerpt(run, execution.trace(), &mut lines);

    lines.push(format!("\nReplay:  {}", sweep::replay_command_line(run)));
    if run.has_external_program() {
        lines.push(crate::cli::programs::external::OPEN_EXTERNAL_RUN_HINT.to_owned());
        return lines.join("\n");
    }
    lines.push(format!("Link:    {}#{}", page_url.unwrap_or_default(), report.link));
    if page_url.is_none() {
        lines.push("         Open the link with potholes '#…', or append it to the URL that `potholes serve` prints.".to_owned());
    }
    lines.join("\n")
}

/// Returns one outcome for each guarantee that was checked in a run, merging the results of the history checkers and the
/// invariants. Violated guarantees come first, in order of the time of violation.
fn guarantee_outcomes<'a>(
    lab: &dyn Lab,
    execution: &RunExecution,
    report: &'a RunReport,
) -> Vec<GuaranteeOutcome<'a>> {
    let mut outcomes: Vec<_> = report.claims.iter().map(GuaranteeOutcome::from_checker_report).collect();
    for (index, invariant) in
        report.invariants.iter().enumerate().filter(|(_, outcome)| outcome.mode == "always")
    {
        let guarantee = GuaranteeOutcome::from_invariant(lab, invariant, index, execution);
        match outcomes.iter_mut().find(|known| known.id == guarantee.id) {
            Some(known) if guarantee.is_failure() && !known.is_failure() => *known = guarantee,
            Some(_) => {}
            None => outcomes.push(guarantee),
        }
    }
    outcomes
        .sort_by_key(|outcome| (outcome.is_satisfied != Some(false), outcome.violation.map(|(at, _)| at)));
    outcomes
}

fn format_verdict(
    lab: &dyn Lab,
    report: &RunReport,
    outcomes: &[GuaranteeOutcome<'_>],
    story: Option<&Story>,
) -> String {
    let anomaly =
        story.filter(|story| story.guarantee.is_some()).map(|it| format!(" at {}: {}", it.at, it.anomaly));
    if report.has_violation() {
        let is_inside = outcomes.iter().any(|it| it.is_failure() && it.applies_under_injected_faults);
        let own = story.map(|story| story.qualifier).filter(|qualifier| !qualifier.is_empty());
        let qualifier = if is_inside { "" } else { own.unwrap_or(" (outside the fault model)") };
        return format!("Violation{}{qualifier}", anomaly.unwrap_or_default());
    }
    if report.stopped.is_some() {
        return "Undecided: the run stopped early.".to_owned();
    }
    let undecided = outcomes.iter().filter(|outcome| outcome.is_undecided());
    let undecided: Vec<String> =
        undecided.map(|outcome| guarantees::describe_guarantee(lab, outcome.id).title.into_owned()).collect();
    if !undecided.is_empty() {
        return wording::format_inconclusive_verdict(&undecided);
    }
    match anomaly {
        Some(allowed) => format!("No guarantee is violated, but these settings allowed an anomaly{allowed}"),
        None => wording::NO_VIOLATION_MESSAGE.to_owned(),
    }
}

/// Builds a table of guarantees, each with its status and the details of any violation. A cause that several violations share is
/// shown only once. `has_reasons` is whether to say why each undecided guarantee is undecided.
fn guarantee_table(lab: &dyn Lab, guarantees: &[&GuaranteeOutcome<'_>], has_reasons: bool) -> Table {
    let mut table = Table::new();
    let mut causes = Vec::new();
    for outcome in guarantees {
        table.add_row([
            outcome.status_label(),
            &guarantees::describe_violated(lab, outcome.id, outcome.violation.map_or("", |(_, how)| how))
                .title,
            outcome.id,
        ]);
        outcome.violation.iter().for_each(|(_, how)| table.add_detail_line(punctuate_as_sentence(how)));
        outcome
            .checker_report
            .filter(|_| has_reasons || !outcome.is_undecided())
            .into_iter()
            .flat_map(verdict_detail_lines)
            .for_each(|line| table.add_detail_line(line));
        if let Some(cause) = outcome.violation_cause.as_ref().filter(|cause| !causes.contains(cause)) {
            table.add_detail_line(cause);
            causes.push(cause);
        }
    }
    table
}

/// Returns the detail lines to print under a guarantee: the counterexample if there is one, then the reason why the check was
/// undecided or the guarantee does not apply.
fn verdict_detail_lines(claim: &GuaranteeVerdictReport) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(evidence) = &claim.evidence {
        let mut operations = Table::new();
        for proof in &evidence.operations {
            let end = proof.answered.map_or_else(|| ", no response".to_owned(), |at| format!(" to {at}"));
            operations.add_row([&proof.client, &proof.label, &format!("from {}{end}", proof.invoked)]);
        }
        lines.extend(operations.format_lines());
        lines.extend(evidence.because.iter().cloned());
    }
    lines.extend(claim.undecided.iter().chain(&claim.why_not).cloned());
    lines
}

fn coverage_table(lab: &dyn Lab, report: &RunReport) -> Table {
    let mut table = Table::new();
    for goal in report.invariants.iter().filter(|invariant| invariant.mode == "sometimes") {
        let status = if goal.holds == Some(true) { "reached" } else { "not reached" };
        table.add_row([status, &guarantees::describe_guarantee(lab, goal.name).title]);
    }
    table
}

fn metric_values_table(lab: &dyn Lab, report: &RunReport) -> Table {
    let names = lab.names();
    let mut table = Table::new().with_right_aligned_columns(2..3);
    for (measure, (id, value)) in
        lab.measures().iter().zip(&report.measures.0).filter(|(_, (_, value))| value.is_finite())
    {
        let title = names.title(NameKind::Measure, id);
        table.add_row([
            &*title,
            id,
            &wording::format_metric_value(*value),
            actions::number_format::spell_out_rate_unit(measure.unit),
        ]);
    }
    table
}

/// Returns sentences that say which nodes are leaders at the end of the run, including stale leaders that have been replaced.
/// There is one sentence for each kind of leader that the protocol has, such as leader or coordinator.
fn describe_leaders(names: DisplayNames, end: &FinalClusterState) -> Vec<String> {
    let mut roles: Vec<&str> = end.leaders.iter().map(|leader| leader.role).collect();
    roles.sort_unstable();
    roles.dedup();
    let describe = |role: &str| {
        let nodes = |stale: bool| -> Vec<&str> {
            let matching =
                end.leaders.iter().filter(|leader| leader.role == role && leader.replaced == stale);
            matching.map(|leader| leader.node.as_str()).collect()
        };
        describe_role_holders(&names.title(NameKind::Role, role), &nodes(false), &nodes(true))
    };
    roles.into_iter().map(describe).collect()
}

fn describe_role_holders(role: &str, current: &[&str], stale: &[&str]) -> String {
    let holders = match current {
        [] => None,
        [node] => Some(format!("{node} is the {role}")),
        nodes => Some(format!("{} are {}", join_as_prose_list(nodes), plural_form(role))),
    };
    let believers = match stale {
        [] => None,
        [node] => Some(format!("{node} is a stale {role} (it still believes it is the {role})")),
        nodes => Some(format!("{} are stale {}", join_as_prose_list(nodes), plural_form(role))),
    };
    format!("At the end, {}.", holders.into_iter().chain(believers).collect::<Vec<_>>().join("; "))
}

fn append_last_response_per_client(end: &FinalClusterState, lines: &mut Vec<String>) {
    let mut table = Table::new().with_right_aligned_columns(1..2);
    for told in end.last_responses.iter().take(MAX_LISTED_CLIENTS) {
        table.add_row([
            &told.client,
            &Time(told.at_ns).to_string(),
            &shorten::to_fit(&told.answer, MAX_RESPONSE_CHARS),
        ]);
    }
    table.append_to(lines, "Last response to each client");
    if end.last_responses.len() > MAX_LISTED_CLIENTS {
        lines.push(format!(
            "  … and {}",
            pluralize((end.last_responses.len() - MAX_LISTED_CLIENTS) as u64, "more client")
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leadership_is_a_sentence_for_any_number_of_nodes() {
        for (current, stale, expected) in [
            (
                &["n3"][..],
                &["n1"][..],
                "n3 is the leader; n1 is a stale leader (it still believes it is the leader)",
            ),
            (&[], &["n1"], "n1 is a stale leader (it still believes it is the leader)"),
            (&["n1", "n2"], &["n4", "n5"], "n1 and n2 are leaders; n4 and n5 are stale leaders"),
        ] {
            assert_eq!(describe_role_holders("leader", current, stale), format!("At the end, {expected}."));
        }
    }
}
