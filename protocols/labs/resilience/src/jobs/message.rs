//! The messages between clients, the workflow service, workers and external services.

use super::job::{PendingTask, RecordedActivity, format_activities};
use super::{Activity, ActivityResult, IdempotencyKey, JobId, LedgerPage, ReplayOutcome, WorkflowOutcome};
use sim::prelude::*;

/// A message in the durable execution lab. Several variants share two fields. `at` identifies a workflow's task by the number of
/// activities completed before it, and is echoed in the result; `free` is how many more tasks the sending worker can take.
#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// A client's request `number`, which places an order by starting the workflow `job`. A retry carries the same workflow ID,
    /// so it does not start a second workflow.
    #[says("order {job}")]
    #[detail("request {number}: order {job}")]
    #[asks]
    Order { number: u64, job: JobId },
    /// Answers the client's request `number` with how its workflow ended. `paid` says whether the payment is recorded as
    /// completed, and is `None` if it was never scheduled.
    #[says("{}", if *end == WorkflowOutcome::Completed { "completed" } else { "dead-lettered" })]
    #[detail("response to request {number}: {}", describe_outcome(*end, *paid))]
    Reply { number: u64, end: WorkflowOutcome, paid: Option<bool> },

    #[says("run {job}")]
    #[detail("replay {} with code version {version} (history: {})", job.describe(), format_activities(steps))]
    #[asks]
    WorkflowTask { job: JobId, at: u32, version: u32, steps: Arc<[RecordedActivity]> },
    #[says("{}", activity_label(*call))]
    #[detail("activity {} of workflow “{job}”: {call}", at + 1)]
    #[asks]
    ActivityTask { job: JobId, at: u32, call: Activity },
    /// A worker acknowledges a task, so that it will not be redelivered.
    #[says("ack")]
    #[detail("acknowledges the task of workflow “{job}”, so the service can delete it from the queue")]
    Acknowledge { job: JobId, at: u32 },
    /// A worker has replayed the workflow code over its first `at` completed activities, and reports what the code does `next`.
    /// `free` is how many more tasks the worker can take.
    #[says("{}", match next { ReplayOutcome::Do(call) => activity_label(*call), ReplayOutcome::Completed => "complete", ReplayOutcome::Stop { .. } => "replay error" })]
    #[detail("workflow “{job}” {next}")]
    WorkflowResult { job: JobId, at: u32, next: ReplayOutcome, free: u32 },
    /// A worker reports `answer`, the result of the workflow's activity with index `at`. `free` is how many more tasks the worker
    /// can take.
    #[says("{answer}")]
    #[detail("result of activity {} of workflow “{job}”: {answer}", at + 1)]
    ActivityResult { job: JobId, at: u32, answer: ActivityResult, free: u32 },
    /// A worker returns the activity with index `at` to the workflow service, because the payment or email service is not
    /// responding. `free` is how many more tasks the worker can take.
    #[says("nack")]
    #[detail("returns activity {} of workflow “{job}” to the queue because an external service is not responding", at + 1)]
    Nack { job: JobId, at: u32, free: u32 },
    /// A worker's heartbeat. `tasks` lists the activities that it is running, as (workflow, activity index), and `free` is how
    /// many more tasks it can take.
    #[says("heartbeat")]
    #[detail("the worker is running {} and has room for {}", join_or_fallback(tasks.iter().map(|(job, _)| job), ", ", "no tasks"), pluralize(u64::from(*free), "more task"))]
    #[routine]
    Heartbeat { tasks: Arc<[(JobId, u32)]>, free: u32 },

    #[named(if *call == Activity::Pay { "pay" } else { "mail" })]
    #[says("{} {key}", activity_label(*call))]
    #[detail("activity “{call}” of workflow “{}”, with idempotency key {key}", key.job)]
    #[asks]
    Use { key: IdempotencyKey, call: Activity },
    #[named(if *call == Activity::Pay { "paid" } else { "mailed" })]
    #[says("{}", if *call == Activity::Pay { "paid" } else { "emailed" })]
    #[detail("the request with idempotency key {key} {}", if *known { "was a duplicate" } else { "succeeded" })]
    Used { key: IdempotencyKey, call: Activity, known: bool },
    #[says("read {page}")]
    #[detail("request {number}: read {page} of the payment ledger")]
    #[asks]
    Ledger { number: u64, page: LedgerPage },
    #[says("{} paid", jobs.len())]
    #[detail("response to request {number}: {}", describe_payments(jobs))]
    LedgerPage { number: u64, jobs: Arc<[JobId]> },
}

/// A short name for an activity, for message labels.
pub fn activity_label(call: Activity) -> &'static str {
    match call {
        Activity::AskAiModel => "ask model",
        Activity::Sleep => "wait",
        Activity::Pay => "pay",
        Activity::Mail(_) => "email",
    }
}

/// A short name for a pending task, for table cells.
pub fn task_label(task: PendingTask) -> &'static str {
    match task {
        PendingTask::ReplayWorkflow => "replay",
        PendingTask::Step(call) => activity_label(call),
        PendingTask::WaitForTimer => "wait",
        PendingTask::NoTask => "",
    }
}

/// Describes to the client how its workflow ended. For a dead-lettered workflow it also describes the payment: `paid` is `None`
/// if it was never scheduled, `Some(true)` if it completed, and `Some(false)` if its result is unknown.
pub fn describe_outcome(end: WorkflowOutcome, paid: Option<bool>) -> String {
    match (end, paid) {
        (WorkflowOutcome::Completed, _) => "the workflow completed".to_owned(),
        (end, None) => format!("the workflow {end}, and no payment was made"),
        (end, Some(true)) => format!("the workflow {end}, but the payment was made"),
        (end, Some(false)) => format!("the workflow {end}, and the payment may or may not have been made"),
    }
}

/// Returns the workflows' names separated by commas, such as `milk, tea`. A workflow is named after the item that it orders.
pub fn format_job_names(jobs: &[JobId]) -> String {
    join_with(jobs, ", ")
}

/// Returns a sentence that lists `jobs` as the workflows with a payment on a ledger page, such as "the ledger page has payments
/// for milk, tea".
pub fn describe_payments(jobs: &[JobId]) -> String {
    match jobs {
        [] => "the ledger page has no payments".to_owned(),
        _ => format!("the ledger page has payments for {}", format_job_names(jobs)),
    }
}
