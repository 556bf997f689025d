//! Checks the invariants from the histories and ledgers alone, independently of the monitor and its facts.

use super::{Activity, Actor, DurableJobStore, Invariant, JobsLab, WORKFLOW_SERVICE_NODE, WorkflowOutcome};
use sim::protocol::Cluster;

/// Checks the current state of the running nodes, and returns each invariant violation that it finds with a sentence that
/// describes it.
pub(super) fn find_violations(cluster: &Cluster<'_, JobsLab>) -> Vec<(Invariant, String)> {
    let tool = |pays| cluster.actor_state(cluster.settings.external_service_node(pays))?.store();
    let mut violations = Vec::new();
    for (_, lines) in tool(true).into_iter().flat_map(DurableJobStore::ledger_pages) {
        let jobs = lines.iter().map(|line| line.key.job);
        let is_repeat = |(at, job): &(usize, _)| jobs.clone().take(*at).any(|other| other == *job);
        if let Some((_, job)) = jobs.clone().enumerate().find(is_repeat) {
            let sentence = format!("order “{job}” was paid for more than once");
            violations.push((Invariant::AtMostOncePayment, sentence));
        }
    }
    let service = cluster.actor_state(WORKFLOW_SERVICE_NODE).and_then(Actor::store);
    for (id, job) in service.into_iter().flat_map(DurableJobStore::jobs) {
        if job.outcome() == Some(WorkflowOutcome::ReplayMismatch) {
            let sentence = format!("the replay of workflow “{id}” did not match its history");
            violations.push((Invariant::DeterministicReplay, sentence));
        }
        let owes_mails =
            |end| end == WorkflowOutcome::Completed || job.is_scheduled_payment_completed() == Some(true);
        let Some(mails) = tool(false).filter(|_| job.outcome().is_some_and(owes_mails)) else { continue };
        let mut calls = (0..cluster.settings.emails).map(Activity::Mail);
        if let Some(missing) = calls.find(|call| mails.activity_execution_count(id, *call) == 0) {
            let sentence = format!("workflow “{id}” ended without running the activity “{missing}”");
            violations.push((Invariant::AtLeastOnceEmail, sentence));
        }
    }
    violations
}
