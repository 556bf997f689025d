//! The facts that this lab's actors report to monitors, timeline bands, measures and lesson conditions.

use super::job::{Activity, ActivityResult, JobId, PendingTask, WorkflowOutcome};
use sim::kit::ordinal;
use sim::prelude::*;

pub(super) const WORKFLOW_SERVICE_ROLE: Role = Role::new(RoleCategory::Leader, "service", 0);
pub(super) const WORKER_ROLE: Role = Role::new(RoleCategory::Follower, "worker", 0);
pub(super) const CRASHED_WORKER_ROLE: Role = Role::new(RoleCategory::Candidate, "restarting", 0);
pub(super) const PAYMENT_SERVICE_ROLE: Role = Role::new(RoleCategory::Learner, "pay", 0);
pub(super) const EMAIL_SERVICE_ROLE: Role = Role::new(RoleCategory::Learner, "mail", 0);

/// An event in the durable execution lab. A workflow is named after the item ordered, such as “milk”.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts as the workflow service{}", if *open > 0 { format!(" and recovers {}", pluralize(*open, "open workflow")) } else { String::new() })]
    #[role(WORKFLOW_SERVICE_ROLE)]
    ServiceStarted { open: u64 },
    #[says("{me} {}", if *life > 1 { "restarts as a worker, with no memory of its earlier tasks" } else { "starts as a worker" })]
    #[role(WORKER_ROLE)]
    WorkerStarted { life: u32 },
    #[says("{me} starts as the {} service", if *pays { "payment" } else { "email" })]
    #[values(if *pays { "pay" } else { "mail" })]
    #[role(if *pays { PAYMENT_SERVICE_ROLE } else { EMAIL_SERVICE_ROLE })]
    Serves { pays: bool },

    #[says("{me} starts {}", job.describe())]
    #[matters(job.is_poison())]
    Begins { job: JobId },
    #[says("{me} {}{}", describe_task_assignment(*job, task, *to), format_repeat_count_suffix(*times))]
    #[values(job, to, task, times)]
    Delivered { job: JobId, to: ActorId, task: PendingTask, times: u32 },
    /// A task's visibility timeout expired. The service cannot tell whether the worker is dead or slow.
    #[says("{me} times out waiting for worker {from} to finish a task of {}", job.describe())]
    #[matters]
    TimedOut { job: JobId, from: ActorId },
    /// The worker `from` returned its task because it could not reach the payment or email service. The task is requeued, since
    /// another worker may be able to reach that service.
    #[says("{me} requeues a task of {} because {from} cannot reach an external service", job.describe())]
    #[matters]
    Requeued { job: JobId, from: ActorId },
    /// The workflow service ignored a task's result from the worker `from`, because another worker finished first or the workflow
    /// was dead-lettered.
    #[says("{me} ignores {from}'s late result for {}", job.describe())]
    Late { job: JobId, from: ActorId },
    #[says("{me} records the activity “{call}” in the history of workflow “{job}”{}", if *answer == ActivityResult::Succeeded { String::new() } else { format!(", with the result “{answer}”") })]
    #[values(job, call)]
    Records { job: JobId, call: Activity, answer: ActivityResult },
    /// A workflow's timer expired while the service was down.
    #[says("{me} resumes workflow “{job}”, whose timer expired while {me} was down")]
    #[matters]
    Overdue { job: JobId },
    #[says("{} {end}", job.describe())]
    #[values(job, if *end == WorkflowOutcome::Completed { "done" } else { "aside" }, events)]
    #[matters]
    Ends { job: JobId, end: WorkflowOutcome, events: u64 },
    #[says("{me} deploys version {version} of the workflow code")]
    #[matters]
    Deploys { version: u32 },

    #[says("{me} starts the activity “{call}” of workflow “{job}”")]
    ActivityStarted { job: JobId, call: Activity, at: u32 },
    #[says(
        "{me} fails to replay workflow “{job}” because the code calls “{asks}” where the history has \
         “{recorded}”"
    )]
    #[matters]
    ReplayMismatch { job: JobId, recorded: Activity, asks: Activity },
    #[says("{me} crashes while running {}", job.describe())]
    #[role(CRASHED_WORKER_ROLE)]
    Dies { job: JobId },

    #[says("{me} takes the payment for “{job}”{}", format_repeat_count_suffix(*times))]
    #[matters]
    Pays { job: JobId, times: u32 },
    #[says("{me} recognises the idempotency key for “{job}” and does not charge again")]
    #[matters]
    Deduplicated { job: JobId },
    #[says("{me} emails {} about “{job}”{}", whom.to_string().trim_start_matches("email "), format_repeat_count_suffix(*times))]
    #[values(job, whom, times)]
    #[matters(*times > 1)]
    Mails { job: JobId, whom: Activity, times: u32 },

    #[says("{me} retries the request “{what}”")]
    Retried { what: Arc<str> },
    #[says("{me} gives up on the request “{what}”")]
    #[matters]
    GivesUp { what: Arc<str> },

    /// A user command was ignored.
    #[says("{me} ignores the command because {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}

fn describe_task_assignment(job: JobId, task: &PendingTask, to: ActorId) -> String {
    let workflow = job.describe();
    match task {
        PendingTask::ReplayWorkflow => format!("asks worker {to} to run {workflow} up to its next activity"),
        task => format!("assigns the activity “{task}” of {workflow} to worker {to}"),
    }
}

fn format_repeat_count_suffix(occurrence: u32) -> String {
    if occurrence > 1 { format!(" for the {} time", ordinal(occurrence.into())) } else { String::new() }
}
