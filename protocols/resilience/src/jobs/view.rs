//! The lab-specific inspector fields, and strips that compare the workflow service's records with the real side effects.

use super::client::JobsClientRequest;
use super::fact::{
    CRASHED_WORKER_ROLE, EMAIL_SERVICE_ROLE, PAYMENT_SERVICE_ROLE, WORKER_ROLE, WORKFLOW_SERVICE_ROLE,
};
use super::job::{Job, format_activities};
use super::message::{activity_label, format_job_names, task_label};
use super::names::reword_trace_text;
use super::service::TaskState;
use super::{
    Activity, Actor, DurableJobStore, JobId, JobsLab, PendingTask, RecordedActivity, Worker, WorkflowOutcome,
    WorkflowService, settings,
};
use sim::kit::inspector::*;
use sim::view::Gauge;
use std::sync::Arc;

/// The maximum number of workflows shown, newest first.
const MAX_SHOWN_JOBS: usize = 8;

pub(super) fn describe_actor(
    _: ActorId,
    state: Option<&Actor>,
    durable: &DurableJobStore,
    view: &mut ActorView,
) {
    match state {
        Some(Actor::Service(service)) => {
            view.introduce(WORKFLOW_SERVICE_ROLE, "Workflow service: stores histories and assigns tasks");
            add_histories_to_view(service.store(), view);
        }
        Some(Actor::Worker(worker)) => fill_worker_view(worker, view),
        Some(Actor::Tool(tool)) => {
            let (role, headline, fact) = match tool.is_payment_service() {
                true => (PAYMENT_SERVICE_ROLE, "Payment service: deduplicates by idempotency key", "pays"),
                false => (EMAIL_SERVICE_ROLE, "Email service: cannot detect duplicates", "mails"),
            };
            view.introduce(role, headline);
            add_ledger_to_view(tool.store(), fact, view);
        }
        Some(Actor::Client(client)) => {
            client.fill_view(view, |request| match (client.open_request(), request) {
                // An order has no name until it has been placed.
                (None, JobsClientRequest::PlaceOrder) => "place an order".to_owned(),
                _ => reword_trace_text(&client.memory.request_label(*request)).into_owned(),
            })
        }
        None if durable.ledger_pages().next().is_some() => add_ledger_to_view(durable, "", view),
        None if durable.jobs().next().is_some() => add_histories_to_view(durable, view),
        None => {}
    }
}

fn add_histories_to_view(store: &DurableJobStore, view: &mut ActorView) {
    let open: Vec<JobId> = store.open_jobs().map(|(id, _)| id).collect();
    view.subline = if open.is_empty() {
        "no open workflows".to_owned()
    } else {
        format!("open workflows: {}", format_job_names(&open))
    };
    view.add_field("open", "open workflows", open.len(), "begins");
    view.add_field("version", "code version", store.workflow_code_version(), "deploys");
}

fn fill_worker_view(worker: &Worker, view: &mut ActorView) {
    if !worker.is_process_running() {
        view.introduce(CRASHED_WORKER_ROLE, "The worker process crashed and is restarting");
        view.badge = "crashed".to_owned();
        return;
    }
    view.introduce(WORKER_ROLE, "Worker: runs workflow code and activities");
    let text = worker.running_activities().map(|(job, task)| match (task.thinks, task.call) {
        (true, Activity::Mail(_)) => format!("the AI model is writing an email for “{job}”"),
        (true, _) => format!("the AI model is deciding whether to postpone order “{job}”"),
        (false, call) => format!("waiting for the activity “{call}” of “{job}”"),
    });
    view.subline = join_or(text, "; ", "idle");
    view.add_field("tasks", "running activities", worker.running_activities().len(), "takes");
}

/// Summarises an external service's ledger. `fact` names the fact that adds an entry.
fn add_ledger_to_view(store: &DurableJobStore, fact: &'static str, view: &mut ActorView) {
    let lines: usize = store.ledger_pages().map(|(_, lines)| lines.len()).sum();
    view.subline = match store.ledger_pages().last().and_then(|(_, lines)| lines.last()) {
        Some(last) => format!("latest action: {} for “{}”", last.call, last.key.job),
        None => "no requests handled yet".to_owned(),
    };
    view.add_field("done", "payments or emails completed", lines, fact);
}

// --- strips ---

pub(super) fn state_strips(cluster: &Cluster<'_, JobsLab>) -> Vec<StatePanel> {
    vec![jobs_strip(cluster), payments_strip(cluster)]
}

/// An external service's ledger: from its memory, or from its disk while it is down.
fn external_service_ledger<'a>(
    cluster: &Cluster<'a, JobsLab>,
    is_payment: bool,
) -> Option<&'a DurableJobStore> {
    cluster.memory_or_disk(cluster.settings.external_service_node(is_payment), Actor::store)
}

/// How often an activity has really taken effect, according to the external service's ledger.
pub(super) fn execution_count(cluster: &Cluster<'_, JobsLab>, job: JobId, call: Activity) -> u32 {
    external_service_ledger(cluster, call == Activity::Pay)
        .map_or(0, |ledger| ledger.activity_execution_count(job, call))
}

/// A table of each workflow's recorded history and status, beside the payments and emails that really happened.
fn jobs_strip(cluster: &Cluster<'_, JobsLab>) -> StatePanel {
    let service = cluster.actor_state(settings::WORKFLOW_SERVICE_NODE).and_then(Actor::service);
    let row = |(id, job): (JobId, &Job)| {
        let steps: Arc<[RecordedActivity]> = job.completed_activities().collect();
        // Two mails to different people must not look like one that was sent twice.
        let names = steps.iter().map(|(call, _)| match call {
            Activity::Mail(_) if cluster.settings.mails > 1 => call.to_string(),
            _ => activity_label(*call).to_owned(),
        });
        let events = pluralize(job.history.len() as u64, "event");
        let detail = format!("{}; the history has {events} in total", format_activities(&steps));
        let history = TableEntry::new(join_with(names, ", ")).with_tooltip(detail);
        let status = job_status_entry(cluster, id, job, service);
        let payments = match (execution_count(cluster, id, Activity::Pay), job.is_payment_recorded()) {
            (0, _) => TableEntry::default(),
            (1, Some(true)) => TableEntry::new("1"),
            (1, _) => TableEntry::new("1")
                .emphasised(Emphasis::InTransition)
                .with_tooltip("the payment was made, but the workflow service has not recorded it"),
            (more, _) => TableEntry::new(more.to_string())
                .emphasised(Emphasis::Divergent)
                .with_tooltip("the order was paid for more than once"),
        };
        let sent = (0..cluster.settings.mails).map(|mail| execution_count(cluster, id, Activity::Mail(mail)));
        let tone = if sent.clone().any(|count| count > 1) { Emphasis::Divergent } else { Emphasis::Plain };
        let mails = match sent.sum::<u32>() {
            0 => TableEntry::default(),
            sum => TableEntry::new(sum.to_string()).emphasised(tone),
        };
        TableRow::with_label(None, id, [history, status, payments, mails])
    };
    let jobs = cluster
        .memory_or_disk(settings::WORKFLOW_SERVICE_NODE, Actor::store)
        .into_iter()
        .flat_map(DurableJobStore::jobs);
    let rows = jobs.rev().take(MAX_SHOWN_JOBS).map(row);
    let legend = "Each workflow's recorded history and status, beside the payments and emails that really \
                  happened. Duplicates are outlined.";
    StatePanel::table("Jobs", legend, ["history", "status", "payments", "emails"], rows)
}

/// A workflow's status as the service sees it, highlighted if its task is assigned to a worker that is down.
fn job_status_entry(
    cluster: &Cluster<'_, JobsLab>,
    id: JobId,
    job: &Job,
    service: Option<&WorkflowService>,
) -> TableEntry {
    match job.outcome() {
        Some(WorkflowOutcome::Completed) => {
            return TableEntry::new("completed").emphasised(Emphasis::Faint);
        }
        Some(end) => {
            return TableEntry::new("dead-lettered")
                .emphasised(Emphasis::Divergent)
                .with_tooltip(format!("the workflow {end}"));
        }
        None => {}
    }
    let task = task_label(job.pending_task());
    let running = |worker| {
        cluster.actor_state(worker).and_then(Actor::worker).filter(|state| state.is_process_running())
    };
    let is_down = |worker| running(worker).is_none();
    let with = |worker: ActorId, text: String| match is_down(worker) {
        true => TableEntry::new(text)
            .emphasised(Emphasis::InTransition)
            .with_tooltip(format!("{worker} is down, but the workflow service cannot tell yet")),
        false => TableEntry::new(text),
    };
    match service.and_then(|service| service.task_state(id)) {
        Some(TaskState::With(worker)) => with(worker, format!("{task}: {worker}")),
        Some(TaskState::Acknowledged(worker)) => {
            let has_it =
                running(worker).is_some_and(|state| state.running_activities().any(|(job, _)| job == id));
            let text = format!("{worker} has already acknowledged the task, so it will never be redelivered");
            match has_it || job.pending_task() == PendingTask::ReplayWorkflow && !is_down(worker) {
                true => TableEntry::new(format!("{task}: {worker}")).with_tooltip(text),
                false => TableEntry::new(format!("{task}: lost"))
                    .emphasised(Emphasis::Divergent)
                    .with_tooltip(text),
            }
        }
        Some(TaskState::Sleeping) => {
            TableEntry::new("sleeping").with_tooltip("the AI model decided to postpone this order")
        }
        Some(TaskState::BackingOff) => TableEntry::new(format!("{task}: backoff"))
            .with_tooltip("the task did not finish and will be redelivered after a backoff"),
        Some(TaskState::Queued) => TableEntry::new(format!("{task}: queued")),
        None if job.pending_task() == PendingTask::NoTask => TableEntry::default(),
        None => TableEntry::new("service down").emphasised(Emphasis::Faint),
    }
}

fn payments_strip(cluster: &Cluster<'_, JobsLab>) -> StatePanel {
    let entries = external_service_ledger(cluster, true)
        .into_iter()
        .flat_map(DurableJobStore::ledger_pages)
        .flat_map(|(_, entries)| entries);
    let jobs: Vec<JobId> = entries.map(|entry| entry.key.job).collect();
    let paid = jobs.iter().collect::<SortedSet<_>>().len();
    let gauge =
        Gauge::new("payments", jobs.len() as f64, "", &format!("for {}", pluralize(paid as u64, "order")));
    let legend = "The number of payments taken, compared with the number of orders that were paid for.";
    StatePanel::gauges("Payments", legend, [gauge.with_expected(paid as f64)])
}
