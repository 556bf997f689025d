//! Checks the history as `potholes check` does, from the same text that is saved to a file.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use check::check::{GuaranteeResult, HistoryCheck, HistoryCheckOptions};
use check::isolation::lattice::Model;
use check::names::Guarantee;
use check::read::{Format, HistoryReadOptions, ImportedHistory, read_history_from_bytes};

use crate::config::RunConfig;
use crate::history_recorder::{HistoryRecorder, required_guarantees};

/// How long the consistency checker may run on a history. Guarantees that it has not settled by then are left undecided.
const CHECK_TIME_LIMIT: Duration = Duration::from_secs(30);
/// The number of steps that the consistency checker runs before the time limit and the interrupt flag are tested again.
const CHECKER_STEPS_PER_INTERRUPT_POLL: u64 = 5_000;

/// The result of checking a history.
#[derive(Default)]
pub(crate) struct HistoryCheckResult {
    pub guarantee_results: Vec<GuaranteeResult>,
    /// Why the history could not be checked in full, if it could not.
    pub undecided_reason: Option<String>,
    pub parsed_history: Option<ImportedHistory>,
}

pub(crate) fn check_history(
    config: &RunConfig,
    recorder: &HistoryRecorder,
    interrupted: &AtomicBool,
) -> HistoryCheckResult {
    let workload = config.workload;
    let open =
        |why: String| HistoryCheckResult { undecided_reason: Some(why), ..HistoryCheckResult::default() };
    if workload == workload::Workload::Election && !recorder.has_named_leader {
        return open("no response named a leader, so there was no election to check".to_owned());
    }
    let Ok(model) = workload.checker_model_name().parse() else { return HistoryCheckResult::default() };
    let (text, lines) = recorder.history_text_for_checker();
    let options =
        HistoryReadOptions { format: Some(Format::Edn), model: Some(model), ..HistoryReadOptions::default() };
    if recorder.requests.is_empty() {
        return open("no requests were sent".to_owned());
    }
    let imported = match read_history_from_bytes("the history", text.as_bytes(), &options) {
        Ok(imported) => imported,
        Err(error) => return open(error.to_string()),
    };
    let guarantees = if model.is_transactional() {
        config.levels.clone()
    } else {
        let mut guarantees = required_guarantees(workload);
        if workload.checks_only_final_reads() {
            guarantees.insert(0, Guarantee::CounterWithinBounds);
        }
        guarantees
    };
    let mut checker = match HistoryCheck::new(
        imported.clone(),
        &HistoryCheckOptions { guarantees, ..HistoryCheckOptions::default() },
    ) {
        Ok(checker) => checker,
        Err(error) => return open(error.to_string()),
    };
    run_checker_until_time_limit(&mut checker, interrupted);
    let mut guarantee_results = checker.guarantee_results();
    let interval =
        guarantee_results.iter_mut().find(|claim| claim.guarantee == Guarantee::CounterWithinBounds);
    if let Some(witness) = interval.and_then(|claim| claim.witness.as_mut()) {
        witness.sentence = "Only the final reads were checked; earlier reads may be stale.".to_owned();
    }
    let to_full_history_line = |line: &mut Option<u64>| {
        *line = line.and_then(|line| lines.get(usize::try_from(line).ok()?.checked_sub(1)?)).copied();
    };
    for shown in guarantee_results
        .iter_mut()
        .filter_map(|claim| claim.evidence.as_mut())
        .flat_map(|found| &mut found.operations)
    {
        to_full_history_line(&mut shown.line);
        to_full_history_line(&mut shown.completed_line);
    }

    let silent_node = recorder.has_answered_final_read.iter().find(|(_, has_answered)| !**has_answered);
    let undecided_reason = silent_node.and_then(|(node, _)| config.nodes.get(*node as usize)).map(|node| {
        format!("the final read of {node} did not succeed, so its state was not checked. Every node must answer that read")
    });
    HistoryCheckResult { guarantee_results, undecided_reason, parsed_history: Some(imported) }
}

/// Runs a checker until it finishes, reaches the time limit or is interrupted.
pub(crate) fn run_checker_until_time_limit(checker: &mut HistoryCheck, interrupted: &AtomicBool) {
    let (started, was_interrupted) = (Instant::now(), interrupted.load(Ordering::Relaxed));
    while !checker.advance(CHECKER_STEPS_PER_INTERRUPT_POLL) {
        // An interrupt during the run still gets a verdict. Only an interrupt during checking cancels it.
        let ends = !was_interrupted && interrupted.load(Ordering::Relaxed);
        if ends || started.elapsed() > CHECK_TIME_LIMIT {
            break;
        }
    }
}

/// The verdict on one consistency model.
#[derive(Clone, Debug, PartialEq, serde::Serialize)]
pub struct ModelVerdict {
    /// The model that was checked.
    pub model: Model,
    /// Whether the model holds, or `None` if that is undecided.
    #[serde(rename = "holds")]
    pub is_satisfied: Option<bool>,
    /// A sentence that explains the verdict.
    pub reason: String,
}
