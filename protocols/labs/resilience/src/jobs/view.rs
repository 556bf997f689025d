//! The lab-specific inspector fields, and strips that compare the workflow service's records with the real side effects.

use super::client::JobsClientRequest;
use super::fact::*;
use super::job::{Activity, Job, JobId, PendingTask, RecordedActivity, WorkflowOutcome, format_activities};
use super::message::{activity_label, format_job_names, task_label};
use super::service::TaskState;
use super::{Actor, DurableJobStore, JobsLab, WORKFLOW_SERVICE_NODE, Worker};
use sim::kit::inspector::*;
use sim::view::Gauge;
use std::sync::Arc;

/// The maximum number of rows in the table of workflows, which lists the newest first.
const MAX_SHOWN_JOBS: usize = 8;

pub(super) fn describe_actor(_: ActorId, live: Option<&Actor>, disk: &DurableJobStore, view: &mut ActorView) {
    match live {
        Some(Actor::Service(service)) => {
            view.set_heading(WORKFLOW_SERVICE_ROLE, "Workflow service: stores histories and assigns tasks");
            add_histories_to_view(service.store(), view);
        }
        Some(Actor::Worker(worker)) => fill_worker_view(worker, view),
        Some(Actor::Tool(tool)) => {
            let (role, headline, fact) = match tool.is_payment_service() {
                true => (PAYMENT_SERVICE_ROLE, "Payment service: deduplicates by idempotency key", "pays"),
                false => (EMAIL_SERVICE_ROLE, "Email service: cannot detect duplicates", "mails"),
            };
            view.set_heading(role, headline);
            add_ledger_to_view(tool.store(), fact, view);
        }
        Some(Actor::Client(client)) => {
            client.fill_view(view, |request| match (client.outstanding_request(), request) {
                // An order has no name until it has been placed.
                (None, JobsClientRequest::PlaceOrder) => "place an order".to_owned(),
                _ => client.memory.request_label(*request),
            })
        }
        None if disk.ledger_pages().next().is_some() => add_ledger_to_view(disk, "", view),
        None if disk.jobs().next().is_some() => add_histories_to_view(disk, view),
        None => {}
    }
}

fn add_histories_to_view(store: &DurableJobStore, view: &mut ActorView) {
    let open: Vec<JobId> = store.open_jobs().map(|(id, _)| id).collect();
    view.subline = match open[..] {
        [] => "no open workflows".to_owned(),
        _ => format!("open workflows: {}", format_job_names(&open)),
    };
    view.add_field("open", "open workflows", open.len(), "begins");
    view.add_field("version", "code version", store.workflow_code_version(), "deploys");
}

fn fill_worker_view(worker: &Worker, view: &mut ActorView) {
    if !worker.is_process_running() {
        view.set_heading(CRASHED_WORKER_ROLE, "The worker process crashed and is restarting");
        view.badge = "crashed".to_owned();
        return;
    }
    view.set_heading(WORKER_ROLE, "Worker: runs workflow code and activities");
    let text = worker.running_activities().map(|(job, task)| match (task.thinks, task.call) {
        (true, Activity::Mail(_)) => format!("the AI model is writing an email for “{job}”"),
        (true, _) => format!("the AI model is deciding whether to postpone order “{job}”"),
        (false, call) => format!("waiting for the activity “{call}” of “{job}”"),
    });
    view.subline = join_or_fallback(text, "; ", "idle");
    view.add_field("tasks", "running activities", worker.running_activities().len(), "activity-started");
}

/// Adds the payment or email service's latest action and its number of ledger entries to `view`. `fact_name` names the `Fact`
/// that the service reports when it adds an entry, which tells the inspector what changes that number.
fn add_ledger_to_view(store: &DurableJobStore, fact_name: &'static str, view: &mut ActorView) {
    let lines: usize = store.ledger_pages().map(|(_, lines)| lines.len()).sum();
    view.subline = match store.ledger_pages().last().and_then(|(_, lines)| lines.last()) {
        Some(last) => format!("latest action: {} for “{}”", last.call, last.key.job),
        None => "no requests handled yet".to_owned(),
    };
    view.add_field("done", "payments or emails completed", lines, fact_name);
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, JobsLab>) -> Vec<StatePanel> {
    vec![jobs_panel(cluster), payments_panel(cluster)]
}

/// Returns the store that holds the payment service's ledger if `pays`, and otherwise the email service's. It is read from
/// the node's memory, or from its disk while the node is down.
fn external_service_store<'a>(cluster: &Cluster<'a, JobsLab>, pays: bool) -> Option<&'a DurableJobStore> {
    cluster.latest_durable_state(cluster.settings.external_service_node(pays), Actor::store)
}

/// Returns how many times the payment or email service has carried out the activity `call` of workflow `job`, according to that
/// service's own ledger.
pub(super) fn execution_count(cluster: &Cluster<'_, JobsLab>, job: JobId, call: Activity) -> u32 {
    external_service_store(cluster, call == Activity::Pay)
        .map_or(0, |ledger| ledger.activity_execution_count(job, call))
}

fn pending_entry(text: impl Into<Arc<str>>, tooltip: impl Into<Arc<str>>) -> TableEntry {
    TableEntry::new(text).emphasised(Emphasis::InTransition).with_tooltip(tooltip)
}

fn error_highlighted_entry(text: impl Into<Arc<str>>, tooltip: impl Into<Arc<str>>) -> TableEntry {
    TableEntry::new(text).emphasised(Emphasis::Divergent).with_tooltip(tooltip)
}

/// A table of each workflow's recorded history and status, beside the payments and emails that really happened.
fn jobs_panel(cluster: &Cluster<'_, JobsLab>) -> StatePanel {
    let row = |(id, job): (JobId, &Job)| {
        let steps: Arc<[RecordedActivity]> = job.completed_activities().collect();
        // Two mails to different people must not look like one that was sent twice.
        let names = steps.iter().map(|(call, _)| match call {
            Activity::Mail(_) if cluster.settings.emails > 1 => call.to_string(),
            _ => activity_label(*call).to_owned(),
        });
        let events = pluralize(job.history.len() as u64, "event");
        let detail = format!("{}; the history has {events} in total", format_activities(&steps));
        let history = TableEntry::new(join_with(names, ", ")).with_tooltip(detail);
        let status = job_status_entry(cluster, id, job);
        let payment_count = execution_count(cluster, id, Activity::Pay);
        let payments = match (payment_count, job.is_scheduled_payment_completed()) {
            (0, _) => TableEntry::default(),
            (1, Some(true)) => TableEntry::new("1"),
            (1, _) => {
                pending_entry("1", "the payment was made, but the workflow service has not recorded it")
            }
            (more, _) => error_highlighted_entry(more.to_string(), "the order was paid for more than once"),
        };
        let sent =
            (0..cluster.settings.emails).map(|mail| execution_count(cluster, id, Activity::Mail(mail)));
        let tone = if sent.clone().any(|count| count > 1) { Emphasis::Divergent } else { Emphasis::Plain };
        let total: u32 = sent.sum();
        let mails = (total > 0).then(|| TableEntry::new(total.to_string()).emphasised(tone));
        TableRow::with_label(None, id, [history, status, payments, mails.unwrap_or_default()])
    };
    let store = cluster.latest_durable_state(WORKFLOW_SERVICE_NODE, Actor::store);
    let rows = store.into_iter().flat_map(DurableJobStore::jobs).rev().take(MAX_SHOWN_JOBS).map(row);
    let legend = "Each workflow's recorded history and status, beside the payments and emails that really \
                  happened. Duplicates are outlined.";
    StatePanel::table("Jobs", legend, ["history", "status", "payments", "emails"], rows)
}

/// Returns the table cell with a workflow's status, as the workflow service sees it. The cell is highlighted if the workflow was
/// dead-lettered, or if its task is lost or assigned to a worker that is down.
fn job_status_entry(cluster: &Cluster<'_, JobsLab>, id: JobId, job: &Job) -> TableEntry {
    match job.outcome() {
        Some(WorkflowOutcome::Completed) => {
            return TableEntry::new("completed").emphasised(Emphasis::Faint);
        }
        Some(end) => return error_highlighted_entry("dead-lettered", format!("the workflow {end}")),
        None => {}
    }
    let task = task_label(job.pending_task());
    let running = |node| cluster.actor_state(node)?.worker().filter(|state| state.is_process_running());
    let service = cluster.actor_state(WORKFLOW_SERVICE_NODE).and_then(Actor::service);
    match service.and_then(|service| service.task_state(id)) {
        Some(TaskState::With(worker)) if running(worker).is_none() => {
            let tooltip = format!("{worker} is down, but the workflow service cannot tell yet");
            pending_entry(format!("{task}: {worker}"), tooltip)
        }
        Some(TaskState::With(worker)) => TableEntry::new(format!("{task}: {worker}")),
        Some(TaskState::Acknowledged(worker)) => {
            let is_replay = job.pending_task() == PendingTask::ReplayWorkflow;
            let has_it = |state: &Worker| is_replay || state.running_activities().any(|(job, _)| job == id);
            let text = format!("{worker} has already acknowledged the task, so it will never be redelivered");
            match running(worker).is_some_and(has_it) {
                true => TableEntry::new(format!("{task}: {worker}")).with_tooltip(text),
                false => error_highlighted_entry(format!("{task}: lost"), text),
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

fn payments_panel(cluster: &Cluster<'_, JobsLab>) -> StatePanel {
    let pages = external_service_store(cluster, true).into_iter().flat_map(DurableJobStore::ledger_pages);
    let jobs: Vec<JobId> = pages.flat_map(|(_, entries)| entries).map(|entry| entry.key.job).collect();
    let paid = jobs.iter().collect::<SortedSet<_>>().len();
    let detail = format!("for {}", pluralize(paid as u64, "order"));
    let gauge = Gauge::new("payments", jobs.len() as f64, "", &detail);
    let legend = "The number of payments taken, compared with the number of orders that were paid for.";
    StatePanel::gauges("Payments", legend, [gauge.with_expected(paid as f64)])
}
