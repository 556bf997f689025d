//! Selects the lines of standard error that belong in the report of a run that did not pass.

use serde::Serialize;

use crate::report::{FinishedRun, OverallVerdict};
use text::shorten;

const MAX_NODES: usize = 3;
const LINES_BEFORE_FAILURE: usize = 12;
/// Standard error has a pipe of its own, so a line can arrive after a response that was written later.
const LINES_AFTER_FAILURE: usize = 3;
const MAX_LINE_CHARS: usize = 200;

/// A line that a node wrote to standard error.
#[derive(Serialize)]
pub struct StderrLine<'a> {
    /// The node's name.
    pub node: &'a str,
    /// When the line arrived, in seconds since the start of the run.
    pub at: f64,
    /// The line, truncated for display.
    pub line: String,
}

impl FinishedRun {
    /// Returns what the nodes logged around the failure, starting with the nodes that the report names.
    pub fn stderr_excerpts(&self) -> Vec<StderrLine<'_>> {
        let report = &self.report;
        if report.overall_verdict() == OverallVerdict::GuaranteesHeld {
            return Vec::new();
        }
        let mut suspects: Vec<(&str, f64)> =
            report.findings.iter().filter_map(|it| Some((it.node.as_deref()?, it.at))).collect();
        let proofs = report.claims.iter().filter_map(|claim| claim.evidence.as_ref());
        suspects.extend(
            proofs.flat_map(|proof| proof.operations.iter().rev()).filter_map(|it| {
                Some((self.node_that_received(it)?, it.answered.or(it.invoked)? as f64 / 1e9))
            }),
        );
        if suspects.is_empty() {
            let at = report.findings.first().map_or(report.seconds, |it| it.at);
            suspects.extend(self.said.iter().map(|(node, _)| (node.as_str(), at)));
        }
        // These findings quote the node's last lines themselves.
        let is_quoted = |node: &str| {
            report.findings.iter().chain(&report.notes).any(|it| {
                matches!(it.kind, "exit" | "hang") && it.line.is_some() && it.node.as_deref() == Some(node)
            })
        };
        let (mut shown_nodes, mut excerpts) = (Vec::new(), Vec::new());
        for (node, failed_at) in suspects {
            let Some((_, lines)) = self.said.iter().find(|(name, _)| name == node) else { continue };
            if lines.is_empty()
                || shown_nodes.len() == MAX_NODES
                || shown_nodes.contains(&node)
                || is_quoted(node)
            {
                continue;
            }
            shown_nodes.push(node);
            let end = lines.partition_point(|(at, _)| at.as_secs_f64() <= failed_at);
            let around = end.saturating_sub(LINES_BEFORE_FAILURE)..lines.len().min(end + LINES_AFTER_FAILURE);
            excerpts.extend(lines[around].iter().map(|(at, line)| StderrLine {
                node,
                at: at.as_secs_f64(),
                line: shorten::after(line, MAX_LINE_CHARS),
            }));
        }
        excerpts
    }
}
