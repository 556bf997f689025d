//! Durable state: the workflow service's histories, and each external service's ledger.

use super::job::HistoryEvent::{self, *};
use super::job::Job;
use super::{Activity, ActivityResult, IdempotencyKey, JobId, LedgerPage, WorkflowOutcome};
use sim::prelude::*;

/// The number of ended workflows that are retained for inspection, in addition to each client's latest.
const MAX_RETAINED_ENDED_JOBS: usize = 8;

/// An atomic update to the durable state.
#[derive(Clone, Debug, Serialize)]
pub enum DiskWrite {
    /// A new version of the workflow code is deployed.
    Deploy,
    /// A workflow starts. `by` is the client that waits for its result, with its request ID.
    Begin { job: JobId, by: Option<(ActorId, u64)> },
    /// The pending task is delivered to a worker.
    Give(JobId, ActorId),
    /// Resets the delivery count of the workflow's pending task, so that its deliveries so far do not count towards
    /// dead-lettering. It is written when a worker returns the task, and when a replay that did not match the history is to be
    /// retried.
    GiveBack(JobId),
    /// This worker acknowledged the workflow's pending task, so the task will not be redelivered.
    Acknowledge(JobId, ActorId),
    /// The workflow code scheduled this activity, which is appended to the workflow's history.
    Ask(JobId, Activity),
    /// The workflow code set a timer for this wall-clock time.
    Wait(JobId, Time),
    /// The pending activity completed with this result.
    Record(JobId, ActivityResult),
    /// The workflow's timer expired.
    Fire(JobId),
    /// The workflow completed or was dead-lettered.
    End(JobId, WorkflowOutcome),
    /// The payment or email service adds an activity that it carried out to its ledger, under the request's idempotency key.
    Book(IdempotencyKey, Activity),
}

/// An entry in an external service's ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LedgerEntry {
    pub key: IdempotencyKey,
    /// The activity that the external service carried out.
    pub call: Activity,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableJobStore {
    /// How many times a new version of the workflow code has been deployed.
    code_deployment_count: u32,
    jobs: SortedMap<JobId, Arc<Job>>,
    /// The latest workflow of each client.
    latest_job_by_client: SortedMap<ActorId, JobId>,
    poison_job_count: u64,
    ledger: SortedMap<LedgerPage, Arc<Vec<LedgerEntry>>>,
}

impl DurableJobStore {
    pub fn workflow_code_version(&self) -> u32 {
        self.code_deployment_count + 1
    }

    pub fn job(&self, job: JobId) -> Option<&Arc<Job>> {
        self.jobs.get(&job)
    }

    pub fn jobs(&self) -> impl DoubleEndedIterator<Item = (JobId, &Job)> {
        self.jobs.iter().map(|(id, job)| (*id, &**job))
    }

    /// The workflows that have not ended.
    pub(super) fn open_jobs(&self) -> impl Iterator<Item = (JobId, &Job)> {
        self.jobs().filter(|(_, job)| job.outcome().is_none())
    }

    /// Returns true if `client` has started a later workflow than `job`.
    pub fn has_client_started_later_job(&self, client: ActorId, job: JobId) -> bool {
        self.latest_job_by_client.get(&client).is_some_and(|newest| *newest > job)
    }

    pub fn next_poison_job_id(&self) -> JobId {
        JobId::nth_poison_job(self.poison_job_count)
    }

    pub fn ledger_page(&self, page: LedgerPage) -> &[LedgerEntry] {
        self.ledger.get(&page).map_or(&[], |lines| lines)
    }

    pub fn ledger_pages(&self) -> impl Iterator<Item = (LedgerPage, &[LedgerEntry])> {
        self.ledger.iter().map(|(page, lines)| (*page, &lines[..]))
    }

    /// Returns how many times this payment or email service has carried out the activity `call` for the workflow `job`, according
    /// to its ledger.
    pub fn activity_execution_count(&self, job: JobId, call: Activity) -> u32 {
        let lines = self.ledger_page(job.ledger_page()).iter();
        lines.filter(|line| line.key.job == job && line.call == call).count() as u32
    }

    fn update_job(&mut self, job: JobId, update: impl FnOnce(&mut Job)) {
        if let Some(job) = self.jobs.get_mut(&job) {
            update(Arc::make_mut(job));
        }
    }

    /// Appends events to a workflow's history and resets the delivery state of its task.
    fn append_history(&mut self, job: JobId, entries: &[HistoryEvent]) {
        self.update_job(job, |job| {
            job.history.extend(entries);
            (job.given, job.to, job.acknowledged) = (0, None, false);
        });
    }

    /// Appends the history events for a finished replay: the start and completion of the workflow task, followed by `decision`,
    /// which is what the workflow code did next (such as scheduling an activity).
    fn append_completed_workflow_task(&mut self, job: JobId, decision: HistoryEvent) {
        self.append_history(job, &[WorkflowTaskStarted, WorkflowTaskCompleted, decision]);
    }

    /// Deletes the oldest obsolete workflow if there are more than [`MAX_RETAINED_ENDED_JOBS`] obsolete ones. A workflow is
    /// obsolete once it has ended and no client will ask about it again.
    fn evict_ended_job(&mut self) {
        let is_over = |(id, job): &(JobId, &Job)| {
            job.outcome().is_some()
                && job.by.is_none_or(|(client, _)| self.has_client_started_later_job(client, *id))
        };
        let over: Vec<JobId> = self.jobs().filter(is_over).map(|(id, _)| id).collect();
        if over.len() > MAX_RETAINED_ENDED_JOBS {
            self.jobs.remove(&over[0]);
        }
    }

    pub fn apply(&mut self, write: &DiskWrite) {
        use DiskWrite::*;
        match *write {
            Deploy => self.code_deployment_count += 1,
            Begin { job, by } => {
                match by {
                    Some((client, _)) => drop(self.latest_job_by_client.insert(client, job)),
                    None => self.poison_job_count += 1,
                }
                let (version, history) = (self.workflow_code_version(), vec![Started, WorkflowTaskScheduled]);
                let begun =
                    Job { by, version, history, given: 0, to: None, acknowledged: false, due: Time::ZERO };
                self.jobs.insert(job, Arc::new(begun));
                self.evict_ended_job();
            }
            Give(id, to) => self.update_job(id, |job| (job.given, job.to) = (job.given + 1, Some(to))),
            GiveBack(id) => self.update_job(id, |job| job.given = 0),
            Acknowledge(id, by) => self.update_job(id, |job| (job.to, job.acknowledged) = (Some(by), true)),
            Ask(id, call) => self.append_completed_workflow_task(id, StepQueued(call)),
            Wait(id, due) => {
                self.append_completed_workflow_task(id, TimerSet);
                self.update_job(id, |job| job.due = due);
            }
            Record(id, answer) => {
                self.append_history(id, &[ActivityStarted, StepDone(answer), WorkflowTaskScheduled])
            }
            Fire(id) => self.append_history(id, &[TimerFired, WorkflowTaskScheduled]),
            End(id, end @ WorkflowOutcome::TaskTimedOut) => self.append_history(id, &[Ended(end)]),
            End(id, end) => self.append_completed_workflow_task(id, Ended(end)),
            Book(key, call) => {
                let page = self.ledger.entry(key.job.ledger_page()).or_default();
                Arc::make_mut(page).push(LedgerEntry { key, call });
            }
        }
    }
}
