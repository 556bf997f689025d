//! What a learner's program printed during a run.

use std::path::Path;

use ::run::Run;
use console::Table;
use sim::kit::pluralize;
use sim::trace::Trace;
use sim::{ActorId, Time};

/// The report shows this many lines from the end of the output.
const MAX_EXCERPT_LINES: usize = 20;

fn printed_lines(trace: &Trace) -> impl Iterator<Item = (Time, ActorId, &str)> {
    trace.facts.iter().filter_map(|record| match record.downcast()? {
        yours::Fact::Logs { text, .. } => Some((record.at, record.actor, &**text)),
        _ => None,
    })
}

/// Appends the last lines that the learner's own program printed. An external program's output goes to its log files.
pub(crate) fn append_excerpt(run: &Run, trace: &Trace, lines: &mut Vec<String>) {
    if run.parameters.code().is_none() || run.has_external_program() {
        return;
    }
    let omitted = printed_lines(trace).count().saturating_sub(MAX_EXCERPT_LINES);
    let mut table = Table::new().with_right_aligned_columns(0..1);
    for (at, node, text) in printed_lines(trace).skip(omitted) {
        table.add_row([at.to_string(), node.to_string(), text.to_owned()]);
    }
    table.append_to(lines, "Program output");
    if omitted > 0 {
        let omitted = pluralize(omitted as u64, "earlier line");
        lines.push(format!("  Not shown: {omitted}. To save them all, add --export output.log."));
    }
}

pub(super) fn is_log_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("log"))
}

/// Every printed line, after its time and its node.
pub(super) fn format_log(trace: &Trace) -> String {
    printed_lines(trace).map(|(at, node, text)| format!("{at}\t{node}\t{text}\n")).collect()
}
