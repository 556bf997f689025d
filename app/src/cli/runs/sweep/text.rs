//! The terminal output of `potholes sweep`.

use ::run::search::sweep::{SweepSummary, SweepViolationRecord};
use ::run::verdict::guarantees;
use console::{Table, punctuate_as_sentence};
use sim::kit::pluralize;
use sim::names::NameKind;
use sim::{Lab, Time};

use super::{describe_internal_check_failure, violated_property_id};
use crate::cli::wording::{self, format_metric_value};

/// The violations of one seed, earliest first.
pub(super) fn sorted_by_time(violations: &[SweepViolationRecord]) -> Vec<&SweepViolationRecord> {
    let mut sorted: Vec<&SweepViolationRecord> = violations.iter().collect();
    sorted.sort_by_key(|violation| violation.at_ns);
    sorted
}

/// Formats the violations of one seed, if it has any.
pub(super) fn format_violations(lab: &dyn Lab, violations: &[&SweepViolationRecord]) -> Option<String> {
    let first = violations.first()?;
    let headline = match describe_internal_check_failure(lab, violated_property_id(first)) {
        Some((_, headline)) => headline.to_owned(),
        None => guarantees::violation_headline(lab, violated_property_id(first), &first.sentence),
    };
    let mut table = Table::new();
    let mut causes = Vec::new();
    for violation in violations {
        let id = violated_property_id(violation);
        match describe_internal_check_failure(lab, id) {
            Some((title, _)) => table.add_row([title]),
            None => table.add_row([
                guarantees::describe_violated(lab, id, &violation.sentence).title.into_owned(),
                (*id).to_owned(),
            ]),
        }
        table.add_detail_line(punctuate_as_sentence(&violation.sentence));
        if !causes.contains(&&violation.blame) {
            causes.push(&violation.blame);
            table.add_detail_line(&violation.blame);
        }
    }
    Some(format!(
        "Violation in seed {} at {}: {headline}\n{}\n  Replay:  {}\n",
        first.seed,
        Time(first.at_ns),
        table.format_lines().join("\n"),
        first.replay
    ))
}

/// Formats the summary that ends a sweep: the verdict, which situations of interest the runs reached (coverage goals), and the
/// metrics over all seeds. `is_complete` says whether every seed was run, and `wall_ms` is the elapsed real time in milliseconds.
pub(super) fn format_summary(
    lab: &dyn Lab,
    summary: &SweepSummary,
    is_complete: bool,
    wall_ms: u64,
) -> String {
    let (seeds, violations) = (pluralize(summary.seeds, "seed"), summary.violations);
    let verdict = match (violations, summary.undecided) {
        _ if summary.seeds == 0 => return "Undecided: no seeds were run.".to_owned(),
        (0, _) if summary.has_only_failed_requests() => {
            format!(
                "Undecided: no violations in {seeds}, but no request succeeded. Try a run without faults first."
            )
        }
        (0, 0) if is_complete => format!("No violations in {seeds}."),
        (0, 0) => format!("Undecided: no violations in {seeds}, but the sweep did not finish."),
        (0, undecided) => {
            format!("Undecided: no violations in {seeds}, but {undecided} could not be checked completely.")
        }
        (_, 0) => format!("{} in {seeds}.", pluralize(violations, "violation")),
        (_, undecided) => {
            format!(
                "{} in {seeds}; {} could not be decided.",
                pluralize(violations, "violation"),
                pluralize(undecided, "seed")
            )
        }
    };
    let mut lines = vec![
        verdict,
        format!(
            "Simulated {} in {:.1} s, and ran {} twice to check determinism.",
            pluralize(summary.events, "event"),
            wall_ms as f64 / 1000.0,
            pluralize(summary.twice, "seed")
        ),
    ];
    let mut coverage = Table::new().with_right_aligned_columns(0..1);
    for (id, count) in summary.coverage_goal_counts() {
        let reached = if count == 0 { "not reached".to_owned() } else { pluralize(count, "seed") };
        coverage.add_row([reached, guarantees::describe_guarantee(lab, id).title.into_owned()]);
    }
    coverage.append_to(&mut lines, "Coverage goals");
    metric_summary_table(lab, summary).append_to(&mut lines, "Measures aggregated over all seeds");
    lines.extend(wording::unanswered_operations_footnote(lab, &summary.operations));
    lines.join("\n")
}

fn metric_summary_table(lab: &dyn Lab, summary: &SweepSummary) -> Table {
    let names = lab.names();
    let measures: Vec<_> = summary
        .measure_distributions()
        .into_iter()
        .filter_map(|(measure, spread)| Some((measure, spread?)))
        .collect();
    let mut table = Table::new().with_right_aligned_columns(2..5);
    if !measures.is_empty() {
        // With few seeds, the worst percentile would only repeat the worst value.
        let has_tail = measures.iter().any(|(_, spread)| spread.worst_one_percent_threshold().is_some());
        table.add_row(["", "", "median", if has_tail { "worst 1 %" } else { "" }, "worst"]);
    }
    for (measure, spread) in measures {
        table.add_row([
            &*names.title(NameKind::Measure, measure.id),
            measure.id,
            &format_metric_value(spread.p50),
            &spread.worst_one_percent_threshold().map(format_metric_value).unwrap_or_default(),
            &format_metric_value(spread.worst_value()),
            actions::number_format::spell_out_rate_unit(measure.unit),
        ]);
    }
    table
}
