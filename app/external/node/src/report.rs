//! The report of a run.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use check::check::{CounterexampleOperation, GuaranteeResult};
use serde::Serialize;
use serde_json::{Value, json};
use workload::Workload;

use crate::config::RunConfig;
use crate::event_loop::{RawRunResults, RunProgressEvent};
use crate::faults::InjectedFault;
use crate::findings::MisbehaviourFinding;
use crate::history_recorder::RequestRecord;
use crate::message_log::{MessageLog, NetworkStats};
use crate::network::ParticipantIndex;
use crate::statistics::{self, RequestStats, SetElementStats};
use crate::verdict::{self, HistoryCheckResult, ModelVerdict};

/// How many requests of one kind must be sent before a complete lack of successes is not put down to chance. A correct program
/// may reject several in a row, such as compare-and-sets with stale values. Below this count, the report of the failure adds that
/// chance may be the cause.
const CONCLUSIVE_REJECTION_COUNT: u64 = 20;
/// The last words of the finding that reports a missed `--availability` target. The `results.edn` writer recognises that finding
/// by this suffix.
pub(crate) const AVAILABILITY_TARGET_MISSED_SUFFIX: &str = "% were required";

/// The overall verdict of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OverallVerdict {
    /// All guarantees held.
    GuaranteesHeld,
    /// A guarantee was violated, or a program misbehaved.
    Violated,
    /// No violation was found, but some check is undecided.
    Undecided,
}

/// The number of requests with each outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct OutcomeCounts {
    /// Requests that succeeded.
    pub ok: u64,
    /// Requests that definitely took no effect.
    pub failed: u64,
    /// Requests with an unknown outcome.
    pub unknown: u64,
}

/// The summary of a cluster run: the verdict on each guarantee, any misbehaviour of the programs, and statistics.
#[derive(Clone, Debug, Serialize)]
pub struct ClusterRunReport {
    /// The version of the report's JSON schema.
    pub schema: u32,
    /// The workload that was run.
    pub workload: Workload,
    /// The number of nodes.
    pub nodes: u64,
    /// The duration of the run, in seconds.
    pub seconds: f64,
    /// The outcomes of all operations. A Kafka poll and the commit that follows it are one operation.
    pub operations: OutcomeCounts,
    /// The outcomes and latencies by kind of request.
    pub functions: BTreeMap<&'static str, RequestStats>,
    /// The fraction of requests that succeeded.
    pub availability: f64,
    /// The checked guarantees and their verdicts.
    pub claims: Vec<GuaranteeResult>,
    /// Misbehaviour of programs that fails the run.
    pub findings: Vec<MisbehaviourFinding>,
    /// Warnings about unusual behaviour that does not fail the run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<MisbehaviourFinding>,
    /// The message counts.
    pub messages: NetworkStats,
    /// How many of the added elements became visible or were lost. `None` unless the workload is checked as a set, as broadcast
    /// is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub elements: Option<SetElementStats>,
    /// General reasons why the overall verdict is undecided, such as a run that ended early. Reasons that concern a single
    /// checked guarantee are in `claims` instead.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub open: Vec<String>,
}

impl ClusterRunReport {
    /// Returns the overall verdict.
    pub fn overall_verdict(&self) -> OverallVerdict {
        let any = |holds: Option<bool>| self.claims.iter().any(|claim| claim.holds == holds);
        if !self.findings.is_empty() || any(Some(false)) {
            OverallVerdict::Violated
        } else if !self.open.is_empty() || any(None) {
            OverallVerdict::Undecided
        } else {
            OverallVerdict::GuaranteesHeld
        }
    }
}

/// Everything that a cluster run produced: its report, history, faults, messages and the nodes' standard error.
pub struct FinishedRun {
    /// The verdicts, findings and statistics of the run.
    pub report: ClusterRunReport,
    /// The history, as Jepsen's EDN.
    pub history: String,
    /// Each node's name and its lines on standard error, with times since the start of the run.
    pub said: Vec<(String, Vec<(Duration, String)>)>,
    /// All client requests.
    pub asked: Vec<RequestRecord>,
    /// Each step that injected or healed a fault, as its time in nanoseconds since the start of the run and a description such as
    /// `kill n1`.
    pub marks: Vec<(u64, String)>,
    /// The seed that determined the faults.
    pub seed: u64,
    /// The injected faults, in order.
    pub faults: Vec<InjectedFault>,
    /// The verdicts on the requested consistency models that no `Guarantee` variant represents, such as cursor stability. Empty
    /// until [`FinishedRun::check_models_lacking_equivalent_guarantee`] is called.
    pub model_verdicts: Vec<ModelVerdict>,
    node_by_event_index: BTreeMap<u64, ParticipantIndex>,
    pub(crate) participant_names: Vec<String>,
    pub(crate) message_log: MessageLog,
}

impl FinishedRun {
    pub(crate) fn new(
        config: &RunConfig,
        results: RawRunResults,
        interrupted: &AtomicBool,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) -> Self {
        let RawRunResults {
            history,
            message_log,
            faults,
            mut misbehaviour_findings,
            warnings,
            participant_names,
            stderr_by_node,
            duration_ns,
            early_end_reason,
        } = results;
        on_progress(RunProgressEvent::Phase("checking the history", Duration::from_nanos(duration_ns)));
        let HistoryCheckResult { guarantee_results, undecided_reason, parsed_history } =
            verdict::check_history(config, &history, interrupted);
        let functions = statistics::stats_by_operation_type(&history.requests);
        let mut operations = OutcomeCounts::default();
        for function in statistics::merge_kafka_commits_into_polls(&functions).values() {
            operations.ok += function.ok;
            operations.failed += function.failed;
            operations.unknown += function.unknown;
        }
        let asked = operations.ok + operations.failed + operations.unknown;
        let availability = operations.ok as f64 / asked.max(1) as f64;
        if early_end_reason.is_none() {
            misbehaviour_findings.extend(availability_findings(
                config,
                &functions,
                availability,
                duration_ns,
            ));
        }
        let report = ClusterRunReport {
            schema: 2,
            workload: config.workload,
            nodes: config.nodes.len() as u64,
            seconds: duration_ns as f64 / 1e9,
            operations,
            functions,
            availability,
            claims: guarantee_results,
            findings: misbehaviour_findings,
            notes: warnings,
            messages: message_log.stats_with_per_request_averages(asked),
            elements: parsed_history
                .as_ref()
                .filter(|_| config.workload.checker_model_name() == "set")
                .and_then(statistics::compute_set_element_stats),
            open: early_end_reason
                .map(|why| format!("the run ended early: {why}"))
                .into_iter()
                .chain(undecided_reason)
                .collect(),
        };
        let timed = |(at, line)| (Duration::from_nanos(at), line);
        let stderr_by_node = stderr_by_node.into_iter().map(|lines| lines.into_iter().map(timed).collect());
        let stderr_by_node = participant_names.iter().cloned().zip(stderr_by_node).collect();
        let mut run = Self {
            report,
            history: history.edn_text,
            said: stderr_by_node,
            asked: history.requests,
            marks: history.nemesis_actions,
            seed: config.seed,
            faults,
            model_verdicts: Vec::new(),
            node_by_event_index: history.node_by_event_index,
            participant_names,
            message_log,
        };
        if let Some(imported) = &parsed_history {
            run.check_transaction_reads(imported);
        }
        run
    }

    /// Returns the name of the node that received `operation`, which is part of a counterexample to a guarantee. Returns `None`
    /// if the node is not known.
    pub fn node_that_received(&self, operation: &CounterexampleOperation) -> Option<&str> {
        self.node_of_event(operation.index?)
    }

    /// Returns the name of the node that received the request whose invocation has this `:index`.
    pub(crate) fn node_of_event(&self, index: i64) -> Option<&str> {
        let node = self.node_by_event_index.get(&u64::try_from(index).ok()?)?;
        Some(&self.participant_names[*node as usize])
    }

    /// Returns the first injected fault that overlapped in time with `operation`, which is part of a counterexample to a
    /// guarantee.
    pub fn first_fault_active_during(&self, operation: &CounterexampleOperation) -> Option<&InjectedFault> {
        let invoked = operation.invoked?;
        let (from, to) = (invoked as f64 / 1e9, operation.answered.unwrap_or(invoked) as f64 / 1e9);
        self.faults
            .iter()
            .find(|fault| fault.started_at <= to && fault.healed_at.is_none_or(|end| from <= end))
    }

    /// Returns the report as JSON, with the seed and the injected faults added. Each operation in a counterexample also gets the
    /// node that received it and the fault that was active at the time.
    pub fn to_json(&self) -> Value {
        let mut document = json!(self.report);
        document["seed"] = self.seed.into();
        document["faults"] = json!(self.faults);
        let stderr = self.stderr_excerpts();
        if !stderr.is_empty() {
            document["stderr"] = json!(stderr);
        }
        if !self.model_verdicts.is_empty() {
            document["models"] = json!(self.model_verdicts);
        }
        for (claim_index, claim) in self.report.claims.iter().enumerate() {
            for (index, operation) in claim.evidence.iter().flat_map(|proof| &proof.operations).enumerate() {
                let entry = &mut document["claims"][claim_index]["evidence"]["operations"][index];
                entry["node"] = json!(self.node_that_received(operation));
                entry["fault"] = json!(self.first_fault_active_during(operation));
            }
        }
        document
    }
}

/// Returns a finding for each availability problem: a kind of request that never succeeded, any unsuccessful request in the echo
/// workload, or a success fraction (`availability`) below the configured target.
fn availability_findings(
    config: &RunConfig,
    stats_by_type: &BTreeMap<&str, RequestStats>,
    availability: f64,
    duration_ns: u64,
) -> Vec<MisbehaviourFinding> {
    let mut sentences = Vec::new();
    for (name, function) in stats_by_type {
        let RequestStats { ok, failed, unknown, refused, .. } = function;
        if *ok == 0 {
            let is_chance_plausible = *refused && failed + unknown < CONCLUSIVE_REJECTION_COUNT;
            let advice = if is_chance_plausible {
                ". In so short a run that can happen by chance, so try a higher --rate or --time-limit"
            } else {
                ""
            };
            sentences.push(format!("no {name} request succeeded ({} sent){advice}", failed + unknown));
        } else if config.workload == Workload::Echo && failed + unknown > 0 {
            sentences.push(format!("{} of the {name} requests did not succeed", failed + unknown));
        }
    }
    if let Some(required) = config.availability.filter(|required| availability < required.0) {
        let (is, due) = (availability * 100.0, required.0 * 100.0);
        sentences.push(format!(
            "only {is:.1} % of the requests succeeded, but {due:.1} {AVAILABILITY_TARGET_MISSED_SUFFIX}"
        ));
    }
    let finding = |sentence| MisbehaviourFinding {
        kind: "unavailable",
        node: None,
        at: duration_ns as f64 / 1e9,
        sentence,
        line: None,
        times: 1,
    };
    sentences.into_iter().map(finding).collect()
}
