//! The workflow service, which stores each workflow's history and hands out tasks. It runs no workflow code itself.
//!
//! Every event is durable before any other node learns of it. A delivered task is hidden from other workers, and is redelivered
//! when its visibility timeout expires. The service cannot tell whether the worker is dead, slow or partitioned, so a task may
//! run twice, and the first result wins.

use super::job::{Activity, Job, JobId, PendingTask, WorkflowOutcome};
use super::settings::{ReplayMismatchPolicy, RetryPolicy};
use super::{Context, DiskWrite, DurableJobStore, Event, Fact, Message, ReplayOutcome, Timer};
use PendingTask::{NoTask, ReplayWorkflow, Step, WaitForTimer};
use TaskState::{Acknowledged, BackingOff, Queued, Sleeping, With};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// The goal of a `deploy` or `blank` command: this fsync makes the change durable.
struct PendingChange(Change, Option<SyncId>);

enum Change {
    CodeVersion(u32),
    PoisonJob(JobId),
}

/// The maximum number of open poison orders, which crash the workers that run them. Each does so several times, so hundreds would
/// starve all other workflows.
const MAX_OPEN_POISON_JOBS: usize = 16;
/// The maximum number of open workflows. The service ignores new orders at this limit, because retries would otherwise grow
/// without bound during an outage.
const MAX_OPEN_JOBS: usize = 100;

/// The delivery state of a workflow's pending task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum TaskState {
    Queued,
    /// Delivered to this worker, and hidden from others until the visibility timeout expires.
    With(ActorId),
    /// Acknowledged by this worker, so it will never be redelivered.
    Acknowledged(ActorId),
    /// The task is waiting out a backoff delay before it is queued again, because it timed out, a worker returned it, or its
    /// replay did not match the history.
    BackingOff,
    /// The workflow is sleeping on a timer.
    Sleeping,
}

/// The number of additional tasks that a worker can take, and when it last reported that.
#[derive(Clone, Copy, Debug, Serialize)]
struct WorkerCapacity {
    worker: ActorId,
    free_slots: u32,
    reported_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct WorkflowService {
    /// The stored state, including writes that are not durable yet.
    store: DurableJobStore,
    unsynced_writes: UnsyncedWrites,
    /// The task state of each open workflow.
    task_states: SortedMap<JobId, TaskState>,
    task_queue: VecDeque<JobId>,
    /// Each known worker's spare capacity. The worker that last finished a task comes first.
    worker_capacities: Vec<WorkerCapacity>,
}

impl WorkflowService {
    pub fn start(store: &DurableJobStore, context: &mut Context<'_>) -> Self {
        let mut service = Self { store: store.clone(), ..Self::default() };
        context.report_fact(Fact::ServiceStarted { open: store.open_jobs().count() as u64 });
        context.settle_goals(|goal: &PendingChange| {
            Some(match goal.0 {
                Change::CodeVersion(version) if store.workflow_code_version() >= version => {
                    GoalOutcome::Reached
                }
                Change::PoisonJob(job) if store.job(job).is_some() => GoalOutcome::Reached,
                _ => GoalOutcome::Failed("the workflow service lost the change in a crash".to_owned()),
            })
        });
        for (id, job) in store.open_jobs() {
            context.rule("recover", || {
                let (workflow, task) = (id.describe(), job.pending_task());
                format!("resumes {workflow} from its stored history, where the next task is “{task}”")
            });
            service.resume_job(id, job, context);
        }
        service
    }

    pub fn store(&self) -> &DurableJobStore {
        &self.store
    }

    /// The delivery state of a workflow's pending task, or `None` if the workflow is not open.
    pub fn task_state(&self, job: JobId) -> Option<TaskState> {
        self.task_states.get(&job).copied()
    }

    /// Resumes a workflow that was open when the service went down.
    fn resume_job(&mut self, id: JobId, job: &Job, context: &mut Context<'_>) {
        match (job.pending_task(), job.to) {
            (WaitForTimer, _) => {
                // Cap the wait at one full sleep, in case the wall clock was set back.
                let left = job.due.since(context.wall_clock()).min(context.settings().postpone_time);
                if left == Span::ZERO {
                    context.report_fact(Fact::Overdue { job: id });
                    return self.fire_workflow_timer(id, context);
                }
                self.set_task_state_with_timeout(id, Sleeping, left, context);
            }
            // An acknowledged task is no longer in any queue, so it cannot be redelivered.
            (_, Some(worker)) if job.acknowledged => _ = self.task_states.insert(id, Acknowledged(worker)),
            (_, Some(worker)) => {
                let timeout = context.settings().effective_visibility_timeout();
                self.set_task_state_with_timeout(id, With(worker), timeout, context);
            }
            (_, None) => self.enqueue_task(id, context),
        }
    }

    fn apply_and_persist(&mut self, write: DiskWrite, context: &mut Context<'_>) {
        self.store.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    /// Sets the state of the workflow's pending task, and sets a timer that ends that state after `timeout`. The timer serves as a
    /// visibility timeout, a backoff or a sleep, depending on `state`.
    fn set_task_state_with_timeout(
        &mut self,
        job: JobId,
        state: TaskState,
        timeout: Span,
        context: &mut Context<'_>,
    ) {
        self.task_states.insert(job, state);
        context.set_timer(Timer::Task(job.0), timeout);
    }

    fn enqueue_task(&mut self, job: JobId, context: &mut Context<'_>) {
        context.cancel_timer(Timer::Task(job.0));
        if self.task_states.insert(job, Queued) != Some(Queued) {
            self.task_queue.push_back(job);
        }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Task(job)) => self.on_job_timer(JobId(job), context),
            Event::Synced(sync) => {
                context.settle_goals(|goal: &PendingChange| {
                    (goal.1 == Some(sync)).then_some(GoalOutcome::Reached)
                });
                return self.unsynced_writes.on_synced(sync);
            }
            Event::LabCommand { verb, .. } if &*verb == "deploy" => {
                self.apply_and_persist(DiskWrite::Deploy, context);
                context.report_fact(Fact::Deploys { version: self.store.workflow_code_version() });
                self.await_fsync(Change::CodeVersion(self.store.workflow_code_version()), context);
            }
            Event::LabCommand { verb, .. } if &*verb == "blank" => {
                if self.task_states.keys().filter(|job| job.is_poison()).count() >= MAX_OPEN_POISON_JOBS {
                    let reason = format!("{MAX_OPEN_POISON_JOBS} blank orders are already open").into();
                    return context.report_fact(Fact::Declined { reason });
                }
                let job = self.store.next_poison_job_id();
                self.start_job(job, None, context);
                self.await_fsync(Change::PoisonJob(job), context);
            }
            _ => {}
        }
        self.deliver_tasks(context);
    }

    fn await_fsync(&self, change: Change, context: &mut Context<'_>) {
        let goal = PendingChange(change, self.unsynced_writes.pending_sync());
        context.await_goal(goal, "the change has not been synced to disk".to_owned());
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Order { number, job } => match self.store.job(job) {
                Some(known) if known.outcome().is_some() => self.reply_to_client(job, context),
                // The reply is sent when the workflow ends.
                Some(_) => {}
                None if self.store.has_client_started_later_job(from, job) => {}
                None if self.task_states.len() >= MAX_OPEN_JOBS => context.rule("start", || {
                    format!("rejects order “{job}” because {MAX_OPEN_JOBS} workflows are already open")
                }),
                None => self.start_job(job, Some((from, number)), context),
            },
            Message::Heartbeat { tasks, free } => {
                self.record_worker_capacity(from, free, context);
                if !context.settings().potholes.short_visibility {
                    // The worker may still be running an earlier activity that another worker completed. That must not extend
                    // this task.
                    let timeout = context.settings().effective_visibility_timeout();
                    for (job, _) in
                        tasks.iter().filter(|(job, at)| self.is_activity_assigned_to(from, *job, *at))
                    {
                        context.rule("heartbeat", || {
                            format!("hides {from}'s task for “{job}” for another {timeout}")
                        });
                        context.set_timer(Timer::Task(job.0), timeout);
                    }
                }
            }
            Message::Acknowledge { job, at }
                if self.pending_task_at_index(job, at).is_some_and(|task| task != WaitForTimer) =>
            {
                context.rule("timeout", || {
                    let workflow = job.describe();
                    format!("will never redeliver the pending task of {workflow}, because {from} sent an acknowledgement")
                });
                context.concerns(&job);
                context.cancel_timer(Timer::Task(job.0));
                self.apply_and_persist(DiskWrite::Acknowledge(job, from), context);
                self.task_states.insert(job, Acknowledged(from));
            }
            Message::Nack { job, at, free } => {
                self.record_worker_capacity(from, free, context);
                if self.is_activity_assigned_to(from, job, at) {
                    context.report_fact(Fact::Requeued { job, from });
                    self.apply_and_persist(DiskWrite::GiveBack(job), context);
                    let backoff = context.settings().redelivery_backoff(1);
                    self.set_task_state_with_timeout(job, BackingOff, backoff, context);
                }
            }
            Message::WorkflowResult { job, at, next, free } => {
                self.prefer_newly_freed_worker(from, free, context);
                if self.pending_task_at_index(job, at) != Some(ReplayWorkflow) {
                    context.rule("decide", || {
                        format!("ignores {from}'s replay of “{job}” because that task is no longer pending")
                    });
                    return context.report_fact(Fact::Late { job, from });
                }
                self.on_replay_result(job, next, context);
            }
            Message::ActivityResult { job, at, answer, free } => {
                self.prefer_newly_freed_worker(from, free, context);
                let Some(Step(call)) = self.pending_task_at_index(job, at) else {
                    context.rule("record", || {
                        let step = at + 1;
                        format!(
                            "ignores {from}'s result because activity {step} of “{job}” is no longer pending"
                        )
                    });
                    return context.report_fact(Fact::Late { job, from });
                };
                context.rule("record", || format!("records {from}'s result for activity {} of “{job}” ({call}: {answer}) and queues a replay", at + 1));
                context.report_fact(Fact::Records { job, call, answer });
                self.apply_and_persist(DiskWrite::Record(job, answer), context);
                self.remove_task(job);
                self.enqueue_task(job, context);
            }
            _ => {}
        }
    }

    /// Returns the workflow's pending task if the workflow is still open and has completed exactly `completed_count` activities,
    /// and otherwise `None`. This filters out workers' messages about earlier tasks.
    fn pending_task_at_index(&self, job: JobId, completed_count: u32) -> Option<PendingTask> {
        let job = self.store.job(job).filter(|job| job.outcome().is_none())?;
        (job.completed_activity_count() == completed_count).then(|| job.pending_task())
    }

    /// Returns true if `worker` currently holds the workflow's pending task, and that task is the activity with zero-based index
    /// `activity_index`.
    fn is_activity_assigned_to(&self, worker: ActorId, job: JobId, activity_index: u32) -> bool {
        self.task_state(job) == Some(With(worker))
            && matches!(self.pending_task_at_index(job, activity_index), Some(Step(_)))
    }

    fn record_worker_capacity(&mut self, worker: ActorId, free_slots: u32, context: &Context<'_>) {
        let reported_at = context.monotonic_time();
        match self.worker_capacities.iter_mut().find(|free| free.worker == worker) {
            Some(free) => (free.free_slots, free.reported_at) = (free_slots, reported_at),
            None => {
                self.worker_capacities.push(WorkerCapacity { worker, free_slots, reported_at });
                self.worker_capacities.sort_by_key(|free| free.worker);
            }
        }
    }

    /// Records how many more tasks a worker can take after it has finished one. Also moves the worker to the front of
    /// `worker_capacities`, so that it wins ties when the next task is assigned.
    fn prefer_newly_freed_worker(&mut self, worker: ActorId, free_slots: u32, context: &Context<'_>) {
        self.record_worker_capacity(worker, free_slots, context);
        self.worker_capacities.sort_by_key(|free| free.worker != worker);
    }

    // --- jobs ---

    fn start_job(&mut self, job: JobId, requester: Option<(ActorId, u64)>, context: &mut Context<'_>) {
        let version = self.store.workflow_code_version();
        context.rule("start", || format!("starts {} with version {version} of the code", job.describe()));
        context.report_fact(Fact::Begins { job });
        self.apply_and_persist(DiskWrite::Begin { job, by: requester }, context);
        self.enqueue_task(job, context);
    }

    /// Carries out the next step of a workflow, which a worker has found by replaying its code. That means scheduling an activity
    /// or a timer, or completing the workflow. If the replay did not match the history, the service dead-letters the workflow or
    /// retries later, depending on the settings.
    fn on_replay_result(&mut self, job: JobId, next: ReplayOutcome, context: &mut Context<'_>) {
        self.remove_task(job);
        context.rule("decide", || format!("learns that workflow “{job}” {next}"));
        match next {
            ReplayOutcome::Do(Activity::Sleep) => {
                let pause = context.settings().postpone_time;
                self.apply_and_persist(DiskWrite::Wait(job, context.wall_clock() + pause), context);
                self.set_task_state_with_timeout(job, Sleeping, pause, context);
            }
            ReplayOutcome::Do(call) => {
                self.apply_and_persist(DiskWrite::Ask(job, call), context);
                self.enqueue_task(job, context);
            }
            ReplayOutcome::Completed => self.end_job(job, WorkflowOutcome::Completed, context),
            ReplayOutcome::Stop { .. } if context.settings().on_mismatch == ReplayMismatchPolicy::Fail => {
                self.end_job(job, WorkflowOutcome::ReplayMismatch, context);
            }
            ReplayOutcome::Stop { .. } => {
                context.rule("decide", || {
                    format!("keeps workflow “{job}” open because a later replay may match its history")
                });
                self.apply_and_persist(DiskWrite::GiveBack(job), context);
                let backoff = context.settings().backoff_max.max(context.settings().visibility_timeout);
                self.set_task_state_with_timeout(job, BackingOff, backoff, context);
            }
        }
    }

    /// Forgets the delivery state of a workflow's finished task and takes it off the queue. This applies even if the task has
    /// meanwhile been requeued or delivered to another worker.
    fn remove_task(&mut self, job: JobId) {
        if self.task_states.remove(&job) == Some(Queued) {
            self.task_queue.retain(|queued| *queued != job);
        }
    }

    fn fire_workflow_timer(&mut self, job: JobId, context: &mut Context<'_>) {
        context.rule("timer", || format!("records that the timer of “{job}” fired, and queues a replay"));
        self.apply_and_persist(DiskWrite::Fire(job), context);
        self.enqueue_task(job, context);
    }

    fn end_job(&mut self, job: JobId, end: WorkflowOutcome, context: &mut Context<'_>) {
        self.apply_and_persist(DiskWrite::End(job, end), context);
        self.remove_task(job);
        context.cancel_timer(Timer::Task(job.0));
        let events = self.store.job(job).map_or(0, |job| job.history.len() as u64);
        context.report_fact(Fact::Ends { job, end, events });
        self.reply_to_client(job, context);
    }

    /// Sends a finished workflow's result to its client, once that result is durable.
    fn reply_to_client(&self, job: JobId, context: &mut Context<'_>) {
        let Some(job) = self.store.job(job) else { return };
        if let (Some((client, number)), Some(end)) = (job.by, job.outcome()) {
            let reply = Message::Reply { number, end, paid: job.is_scheduled_payment_completed() };
            self.unsynced_writes.send_after_sync(client, reply, context);
        }
    }

    // --- tasks ---

    fn on_job_timer(&mut self, job: JobId, context: &mut Context<'_>) {
        match self.task_state(job) {
            Some(With(worker)) => self.on_visibility_timeout(job, worker, context),
            Some(BackingOff) => self.enqueue_task(job, context),
            Some(Sleeping) => self.fire_workflow_timer(job, context),
            Some(Queued | Acknowledged(_)) | None => {}
        }
    }

    /// Handles a task whose visibility timeout expired at worker `from`, normally by redelivering it after an exponential
    /// backoff. At the delivery limit, the workflow is dead-lettered instead, because the task may be crashing its workers. With
    /// [`RetryPolicy::Unlimited`], that limit applies only to a workflow's first task, which comes before any payment.
    fn on_visibility_timeout(&mut self, job: JobId, from: ActorId, context: &mut Context<'_>) {
        let given = self.store.job(job).map_or(0, |job| job.given);
        let is_first_task = self.pending_task_at_index(job, 0) == Some(ReplayWorkflow);
        let is_limited = is_first_task || context.settings().retries == RetryPolicy::Limited;
        let limit = context.settings().max_deliveries;
        context.report_fact(Fact::TimedOut { job, from });
        if context.settings().potholes.no_dead_letter_queue {
            context.rule("timeout", || {
                let lapse = match is_limited && given >= limit {
                    true => format!("ignoring the limit of {limit}"),
                    false => "with no backoff".to_owned(),
                };
                format!(
                    "puts {} back at the front of the queue after delivery {given}, {lapse}",
                    job.describe()
                )
            });
            context.concerns(&job);
            self.task_states.insert(job, Queued);
            self.task_queue.push_front(job);
        } else if is_limited && given >= limit {
            context.rule("timeout", || {
                format!(
                    "dead-letters {} because delivery {given} timed out and the limit is {limit}",
                    job.describe()
                )
            });
            self.end_job(job, WorkflowOutcome::TaskTimedOut, context);
        } else {
            let backoff = context.settings().redelivery_backoff(given);
            context.rule("timeout", || {
                let workflow = job.describe();
                format!("will redeliver the task of {workflow} in {backoff}, because delivery {given}, to {from}, timed out")
            });
            context.concerns(&job);
            self.set_task_state_with_timeout(job, BackingOff, backoff, context);
        }
    }

    /// Delivers queued tasks while any worker has capacity.
    fn deliver_tasks(&mut self, context: &mut Context<'_>) {
        while let Some(id) = self.task_queue.front().copied() {
            let previous = self.store.job(id).and_then(|job| job.to);
            let Some(worker) = self.pick_worker(previous, context) else { return };
            self.task_queue.pop_front();
            let Some(job) = self.store.job(id).cloned() else { continue };
            let (at, task) = (job.completed_activity_count(), job.pending_task());
            let message = match task {
                ReplayWorkflow => {
                    let newest = context.settings().potholes.no_versioning;
                    let version = if newest { self.store.workflow_code_version() } else { job.version };
                    Message::WorkflowTask {
                        job: id,
                        at,
                        version,
                        steps: job.completed_activities().collect(),
                    }
                }
                Step(call) => Message::ActivityTask { job: id, at, call },
                WaitForTimer | NoTask => continue,
            };
            let (timeout, times) = (context.settings().effective_visibility_timeout(), job.given + 1);
            context.rule("deliver", || {
                let workflow = id.describe();
                let delivery = format!("delivers “{task}” of {workflow} to {worker} (delivery {times})");
                match &message {
                    Message::WorkflowTask { version, .. } if *version != job.version => {
                        format!("{delivery} with version {version} instead of version {}", job.version)
                    }
                    _ => format!("{delivery} and hides the task for {timeout}"),
                }
            });
            context.concerns(&(id, worker));
            context.report_fact(Fact::Delivered { job: id, to: worker, task, times });
            // No guarantee depends on the delivery count, so it gets no fsync of its own and becomes durable with the next write.
            let write = DiskWrite::Give(id, worker);
            self.store.apply(&write);
            context.write(write);
            self.unsynced_writes.send_after_sync(worker, message, context);
            self.set_task_state_with_timeout(id, With(worker), timeout, context);
        }
    }

    /// Chooses a worker for a task and reserves one of its slots, or returns `None` if none is available. It takes the worker
    /// with the most free slots among those that reported within the visibility timeout. `previous`, the worker that last had the
    /// task, is chosen only as a last resort.
    fn pick_worker(&mut self, previous: Option<ActorId>, context: &Context<'_>) -> Option<ActorId> {
        let (now, timeout) = (context.monotonic_time(), context.settings().visibility_timeout);
        let is_free = |it: &&mut WorkerCapacity| it.free_slots > 0 && now.since(it.reported_at) <= timeout;
        let order = |it: &&mut WorkerCapacity| (Some(it.worker) != previous, it.free_slots);
        let candidates = self.worker_capacities.iter_mut().filter(is_free);
        let free = candidates.reduce(|one, other| if order(&other) > order(&one) { other } else { one })?;
        free.free_slots -= 1;
        Some(free.worker)
    }
}
