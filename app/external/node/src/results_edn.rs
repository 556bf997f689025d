//! Formats the report like Maelstrom's `results.edn`, so that course material and scripts find the keys they expect.

use std::fmt::Write as _;

use serde_json::Value;

use crate::message_log::MessageCounts;
use crate::report::{AVAILABILITY_TARGET_MISSED_SUFFIX, ClusterRunReport, OverallVerdict};
use crate::statistics::{LatencyQuantiles, RequestStats, merge_kafka_commits_into_polls};

impl ClusterRunReport {
    /// Formats the report like Maelstrom's `results.edn` file.
    pub fn to_results_edn(&self) -> String {
        let mut text = format!("{{:stats {},\n", self.format_stats());
        let is_available = !self
            .findings
            .iter()
            .any(|finding| finding.sentence.ends_with(AVAILABILITY_TARGET_MISSED_SUFFIX));
        // Writing to a String cannot fail.
        let _ =
            writeln!(text, " :availability {{:valid? {is_available}, :ok-fraction {}}},", self.availability);
        let net = &self.messages;
        let _ = writeln!(
            text,
            " :net {{:all {{{}}},\n       :clients {{{}}},\n       :servers {{{}}},\n       :valid? true}},",
            format_message_counts(&net.all),
            format_message_counts(&net.clients),
            format_message_counts(&net.servers)
        );
        let _ =
            writeln!(text, " :workload {{{}}},", self.workload_result_edn_entries().join(",\n            "));
        let errors = self.findings.iter().map(|finding| match &finding.node {
            Some(node) => format!("{node} {}", finding.sentence),
            None => finding.sentence.clone(),
        });
        let undecided = self.claims.iter().filter_map(|claim| claim.undecided.clone());
        let undecided: Vec<String> = self.open.iter().cloned().chain(undecided).collect();
        for (key, sentences) in [("errors", errors.collect()), ("undecided", undecided)] {
            if !sentences.is_empty() {
                let quoted: Vec<String> =
                    sentences.iter().map(|sentence| quote_edn_string(sentence)).collect();
                let _ = writeln!(text, " :{key} [{}],", quoted.join("\n          "));
            }
        }
        let _ = writeln!(text, " :valid? {}}}", format_validity(self.overall_verdict()));
        text
    }

    fn format_stats(&self) -> String {
        let functions = merge_kafka_commits_into_polls(&self.functions);
        let all = functions.values().fold(RequestStats::default(), |mut all, function| {
            all.ok += function.ok;
            all.failed += function.failed;
            all.unknown += function.unknown;
            all
        });
        let format_function = |(name, function): (&&str, &RequestStats)| {
            format!(":{name} {{:valid? {}, {}}}", function.ok > 0, format_request_stats(function))
        };
        format!(
            "{{:valid? {}, {},\n         :by-f {{{}}}}}",
            self.functions.values().all(|function| function.ok > 0),
            format_request_stats(&all),
            functions.iter().map(format_function).collect::<Vec<_>>().join(",\n                ")
        )
    }

    /// Returns the key-value entries of the `:workload` map in `results.edn`: whether the responses were correct, any violations,
    /// and the element statistics of a set workload.
    fn workload_result_edn_entries(&self) -> Vec<String> {
        let mut responses_only = self.clone();
        responses_only.findings.retain(|finding| matches!(finding.kind, "answer" | "model" | "violation"));
        let mut entries = vec![format!(":valid? {}", format_validity(responses_only.overall_verdict()))];
        let anomalies: Vec<String> = self
            .claims
            .iter()
            .filter_map(|claim| {
                Some(format!(":{} {}", claim.guarantee, quote_edn_string(&claim.evidence.as_ref()?.sentence)))
            })
            .collect();
        if !anomalies.is_empty() {
            entries.push(format!(":violations {{{}}}", anomalies.join(",\n                         ")));
        }
        if let Some(elements) = &self.elements {
            let latencies =
                elements.stable_latency_ms.as_ref().map_or_else(|| "nil".to_owned(), format_latencies);
            entries.extend([
                format!(":attempt-count {}", elements.attempted),
                format!(":stable-count {}", elements.stable),
                format!(":stale-count {}", elements.stale),
                format!(":lost-count {}", elements.lost),
                format!(":never-read-count {}", elements.never_read),
                format!(":stable-latencies {latencies}"),
            ]);
        }
        entries
    }
}

fn format_validity(verdict: OverallVerdict) -> &'static str {
    match verdict {
        OverallVerdict::GuaranteesHeld => "true",
        OverallVerdict::Violated => "false",
        OverallVerdict::Undecided => ":unknown",
    }
}

/// Formats text as an EDN string.
fn quote_edn_string(text: &str) -> String {
    Value::from(text).to_string()
}

fn format_request_stats(request_stats: &RequestStats) -> String {
    let RequestStats { ok, failed, unknown, .. } = request_stats;
    let count = ok + failed + unknown;
    format!(":count {count}, :ok-count {ok}, :fail-count {failed}, :info-count {unknown}")
}

fn format_message_counts(message_counts: &MessageCounts) -> String {
    let MessageCounts { sent, received, per_operation } = message_counts;
    format!(":send-count {sent}, :recv-count {received}, :msg-count {sent}, :msgs-per-op {per_operation:.6}")
}

/// Formats latencies as an EDN map from quantile to whole milliseconds.
pub fn format_latencies(quantiles: &LatencyQuantiles) -> String {
    let LatencyQuantiles { min, p50, p95, p99, max } = quantiles;
    format!("{{0 {min:.0}, 0.5 {p50:.0}, 0.95 {p95:.0}, 0.99 {p99:.0}, 1 {max:.0}}}")
}
