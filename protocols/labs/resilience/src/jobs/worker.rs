//! A worker, which replays workflow code and runs activities. It has no durable state, so if it crashes, its tasks are
//! redelivered.

use super::job::{Activity, ActivityResult, IdempotencyKey, JobId, RecordedActivity, format_activities};
use super::{Context, Event, Fact, Message, ReplayOutcome, Timer, WORKFLOW_SERVICE_NODE, workflow};
use sim::prelude::*;

/// How many times a worker calls an unresponsive external service before it returns the task, so that another worker can try.
const MAX_EXTERNAL_CALL_ATTEMPTS: u32 = 5;

/// An activity that a worker is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RunningActivity {
    activity_index: u32,
    /// The activity to run.
    pub call: Activity,
    /// Whether the activity is still in its first stage, a simulated wait for an AI model's response. Payments skip that stage.
    pub thinks: bool,
    /// How many times the worker has called the payment or email service for this activity, including retries.
    attempt_count: u32,
}

#[derive(Clone, Debug, Serialize)]
pub struct Worker {
    /// A counter that increases each time the worker process starts. When the node boots, it is reset to the node's own start
    /// count.
    incarnation: u32,
    /// False between a crash of the worker process and its restart.
    is_process_running: bool,
    running_activities: SortedMap<JobId, RunningActivity>,
}

impl Worker {
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let (incarnation, running_activities) = (recovery.starts, SortedMap::new());
        let mut worker = Self { incarnation, is_process_running: false, running_activities };
        worker.boot_worker_process(context);
        worker
    }

    pub fn is_process_running(&self) -> bool {
        self.is_process_running
    }

    pub fn running_activities(&self) -> impl ExactSizeIterator<Item = (JobId, RunningActivity)> {
        self.running_activities.iter().map(|(job, task)| (*job, *task))
    }

    /// Starts the worker process with no tasks.
    fn boot_worker_process(&mut self, context: &mut Context<'_>) {
        (self.incarnation, self.is_process_running) = (self.incarnation + 1, true);
        context.report_fact(Fact::WorkerStarted { life: self.incarnation });
        self.send_heartbeat(context);
    }

    /// Crashes the worker process, losing all its tasks. `job` is the workflow whose task caused the crash. A supervisor restarts
    /// the process after a delay.
    fn crash_process(&mut self, job: JobId, context: &mut Context<'_>) {
        context.report_fact(Fact::Dies { job });
        self.is_process_running = false;
        for job in std::mem::take(&mut self.running_activities).into_keys() {
            context.cancel_timer(Timer::Task(job.0));
        }
        context.cancel_timer(Timer::Heartbeat);
        context.set_timer(Timer::Restart, context.settings().restart_time);
    }

    /// Sends a heartbeat with the running activities and the spare capacity, and schedules the next.
    fn send_heartbeat(&mut self, context: &mut Context<'_>) {
        let tasks = self.running_activities.iter().map(|(job, task)| (*job, task.activity_index)).collect();
        let free = self.free_task_slot_count(context);
        context.send(WORKFLOW_SERVICE_NODE, Message::Heartbeat { tasks, free });
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval());
    }

    fn free_task_slot_count(&self, context: &Context<'_>) -> u32 {
        context.settings().worker_slots.saturating_sub(self.running_activities.len() as u32)
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Restart) => self.boot_worker_process(context),
            Event::Message {
                message: Message::WorkflowTask { job, .. } | Message::ActivityTask { job, .. },
                ..
            } if !self.is_process_running => {
                context.rule("receive", || {
                    format!("misses the task of {}, because its process is still restarting", job.describe())
                });
            }
            _ if !self.is_process_running => {}
            Event::Timer(Timer::Heartbeat) => self.send_heartbeat(context),
            Event::Timer(Timer::Task(job)) => self.on_task_timer(JobId(job), context),
            Event::Message { from, message } => self.on_message(from, message, context),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::WorkflowTask { job, at, version, steps } => {
                self.maybe_ack_before_running(from, job, at, context);
                if job.is_poison() {
                    context.rule("replay", || {
                        let crash = format!("crashes on the blank address in {}", job.describe());
                        let lost: Vec<_> =
                            self.running_activities.keys().map(|id| format!("“{id}”")).collect();
                        match lost.is_empty() {
                            true => crash,
                            false => format!("{crash}, and loses its work on {}", lost.join(" and ")),
                        }
                    });
                    context.concerns(&job);
                    return self.crash_process(job, context);
                }
                let next = replay_workflow_code(&steps, version, context);
                context.rule("replay", || {
                    let history = format_activities(&steps);
                    let is_reordered = is_email_out_of_order(&steps, next);
                    let lapse = if is_reordered { ", in hash map order instead of list order" } else { "" };
                    format!("replays “{job}” (history: {history}) and finds that version {version} of the code {next}{lapse}")
                });
                context.concerns(&job);
                if let ReplayOutcome::Stop { recorded, asks } = next {
                    context.report_fact(Fact::ReplayMismatch { job, recorded, asks });
                }
                context.send(
                    from,
                    Message::WorkflowResult { job, at, next, free: self.free_task_slot_count(context) },
                );
            }
            // Ignore a duplicate or a redelivery of a task that this worker is already running.
            Message::ActivityTask { job, at, .. }
                if self.running_activities.get(&job).is_some_and(|task| task.activity_index >= at) => {}
            Message::ActivityTask { job, at, call } => {
                self.maybe_ack_before_running(from, job, at, context);
                context.rule("receive", || format!("takes on activity {} of “{job}”, “{call}”", at + 1));
                context.report_fact(Fact::ActivityStarted { job, call, at });
                let thinks = call != Activity::Pay;
                let task = RunningActivity { activity_index: at, call, thinks, attempt_count: 0 };
                self.running_activities.insert(job, task);
                if thinks {
                    context.set_timer(Timer::Task(job.0), context.settings().model_latency);
                } else {
                    self.call_external_service(job, context);
                }
            }
            Message::Used { key, .. } => {
                let task = self.running_activities.get(&key.job);
                if task.is_some_and(|task| task.activity_index + 1 == key.step && !task.thinks) {
                    self.report_activity_result(key.job, ActivityResult::Succeeded, context);
                }
            }
            _ => {}
        }
    }

    /// Acknowledges a task before running it, but only if the planted bug `ack_first` is enabled. Normally the task's result
    /// serves as the acknowledgement.
    fn maybe_ack_before_running(&self, service: ActorId, job: JobId, index: u32, context: &mut Context<'_>) {
        if context.settings().potholes.ack_first {
            context
                .rule("receive", || format!("acknowledges the task of {} before doing it", job.describe()));
            context.concerns(&job);
            context.send(service, Message::Acknowledge { job, at: index });
        }
    }

    /// Handles a task's timer: either the AI model has responded, or a call to an external service has timed out.
    fn on_task_timer(&mut self, job: JobId, context: &mut Context<'_>) {
        let Some(task) = self.running_activities.get_mut(&job) else { return };
        task.thinks = false;
        if task.call == Activity::AskAiModel {
            let waits = context.new_rng().random_range(0..100) < context.settings().postponed_share;
            let answer = if waits { ActivityResult::BuyLater } else { ActivityResult::BuyNow };
            self.report_activity_result(job, answer, context);
        } else if task.attempt_count < MAX_EXTERNAL_CALL_ATTEMPTS {
            self.call_external_service(job, context);
        } else if let Some(task) = self.running_activities.remove(&job) {
            context.rule("activity", || {
                let call = task.call;
                format!("returns “{call}” for “{job}” to the queue after {MAX_EXTERNAL_CALL_ATTEMPTS} attempts without a response")
            });
            let free = self.free_task_slot_count(context);
            context.send(WORKFLOW_SERVICE_NODE, Message::Nack { job, at: task.activity_index, free });
        }
    }

    fn call_external_service(&mut self, job: JobId, context: &mut Context<'_>) {
        let Some(task) = self.running_activities.get_mut(&job) else { return };
        task.attempt_count += 1;
        let uses_new_key = context.settings().potholes.key_per_attempt;
        let salt = if uses_new_key { context.new_rng().random_range(1..=u16::MAX) } else { 0 };
        let tool = context.settings().external_service_node(task.call == Activity::Pay);
        let key = IdempotencyKey { job, step: task.activity_index + 1, salt };
        context.rule("activity", || {
            let (kind, attempt) = (if salt == 0 { "the" } else { "a new" }, task.attempt_count);
            format!("calls {tool} with {kind} idempotency key {key} (attempt {attempt} of {MAX_EXTERNAL_CALL_ATTEMPTS})")
        });
        context.concerns(&job);
        context.send(tool, Message::Use { key, call: task.call });
        context.set_timer(Timer::Task(job.0), context.settings().call_timeout);
    }

    fn report_activity_result(&mut self, job: JobId, answer: ActivityResult, context: &mut Context<'_>) {
        let Some(task) = self.running_activities.remove(&job) else { return };
        context.cancel_timer(Timer::Task(job.0));
        let free = self.free_task_slot_count(context);
        context.send(
            WORKFLOW_SERVICE_NODE,
            Message::ActivityResult { job, at: task.activity_index, answer, free },
        );
    }
}

/// Replays the workflow code against its history, `recorded`. With the planted bug `map_order`, the email recipients are shuffled
/// first, as iterating over a hash map would do.
fn replay_workflow_code(
    recorded: &[RecordedActivity],
    code_version: u32,
    context: &mut Context<'_>,
) -> ReplayOutcome {
    let mut recipients: Vec<u8> = (0..context.settings().emails).collect();
    if context.settings().potholes.map_order {
        let mut draw = context.new_rng();
        recipients.sort_by_cached_key(|_| draw.random_range(0..u64::MAX));
    }
    workflow::replay_workflow(recorded, code_version, &recipients)
}

/// Whether a replay of `history` ended by emailing a different recipient from the one that list order puts there.
fn is_email_out_of_order(history: &[RecordedActivity], outcome: ReplayOutcome) -> bool {
    let (recipient, mismatch) = match outcome {
        ReplayOutcome::Do(Activity::Mail(recipient)) => (recipient, None),
        ReplayOutcome::Stop { recorded, asks: Activity::Mail(recipient) } => (recipient, Some(recorded)),
        _ => return false,
    };
    let replayed = history.iter().take_while(|(call, _)| Some(*call) != mismatch);
    replayed.filter(|(call, _)| matches!(call, Activity::Mail(_))).count() != usize::from(recipient)
}
