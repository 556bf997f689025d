//! A workflow's ID, its activities and its event history, which is its entire state.

use sim::client::{excerpt, unique_value};
use sim::prelude::*;
use std::fmt;

/// The number of workflows per page of the payment ledger.
const JOBS_PER_LEDGER_PAGE: u64 = 8;
/// The lowest workflow ID of a poison order, which crashes every worker that runs it. All higher IDs are poison orders too.
const FIRST_POISON_JOB_ID: u64 = 1 << 40;
/// The highest page number of the payment ledger that a user command may ask for.
const MAX_LEDGER_PAGE_NUMBER: u64 = 1_000_000;

/// A workflow's ID. It is displayed as the item ordered, such as “milk”.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::ToValue)]
pub struct JobId(pub u64);

impl JobId {
    /// Returns the workflow ID of the poison order with this zero-based `index`. A poison order crashes the worker that runs it.
    pub fn nth_poison_job(index: u64) -> Self {
        Self(FIRST_POISON_JOB_ID + index)
    }

    /// Whether this workflow is a poison order, which crashes every worker that runs it. The UI blames the crash on a blank
    /// address in the order.
    pub fn is_poison(self) -> bool {
        self.0 >= FIRST_POISON_JOB_ID
    }

    /// The workflow as a noun phrase: "workflow “milk”" or "the second poison workflow".
    pub(super) fn describe(self) -> String {
        match self.0.checked_sub(FIRST_POISON_JOB_ID) {
            None => format!("workflow “{self}”"),
            Some(0) => "the poison workflow".to_owned(),
            Some(before) => format!("the {} poison workflow", sim::kit::ordinal(before + 1)),
        }
    }

    /// The ledger page on which this workflow's payment is recorded.
    pub fn ledger_page(self) -> LedgerPage {
        LedgerPage(self.0 / JOBS_PER_LEDGER_PAGE + 1)
    }
}

impl fmt::Display for JobId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.checked_sub(FIRST_POISON_JOB_ID) {
            None => f.write_str(&unique_value(self.0)),
            Some(0) => f.write_str("blank"),
            Some(before) => write!(f, "blank{}", before + 1),
        }
    }
}

/// A page number in the payment service's record of payments, starting at 1. Each page covers a fixed range of workflow IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("page{it}")]
pub struct LedgerPage(pub u64);

impl LedgerPage {
    /// Parses a page name such as `page1`.
    ///
    /// # Errors
    /// Returns a message that shows the expected form.
    pub fn parse(text: &str) -> Result<Self, String> {
        let number = text.strip_prefix("page").and_then(|digits| digits.parse().ok());
        let known = number.filter(|number| (1..=MAX_LEDGER_PAGE_NUMBER).contains(number)).map(LedgerPage);
        known.ok_or_else(|| {
            format!("“{}” is not a page of the payment ledger. Use a page such as page1", excerpt(text))
        })
    }
}

/// One step of a workflow, whose result is recorded in the history so that a replay does not repeat it. It is either an activity
/// (an action such as a payment) or a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display, sim::ToValue)]
pub enum Activity {
    /// Asks a simulated AI model whether to postpone the order. The answer is non-deterministic, so a replay must take it from
    /// the history.
    #[display("ask the model")]
    AskAiModel,
    /// Sleeps on a durable timer.
    #[display("wait")]
    Sleep,
    #[display("pay")]
    Pay,
    /// Emails the recipient with this index: 0 is the customer, 1 is the store, and higher numbers are further recipients.
    #[display("email {}", match it { 0 => "the customer".into(), 1 => "the store".into(), _ => format!("recipient {it}") })]
    Mail(u8),
}

/// The result of an activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum ActivityResult {
    #[display("done")]
    Succeeded,
    /// The AI model, asked by [`Activity::AskAiModel`], decided not to postpone the order.
    #[display("buy now")]
    BuyNow,
    /// The AI model, asked by [`Activity::AskAiModel`], decided to postpone the order.
    #[display("buy later")]
    BuyLater,
}

/// A completed activity and its result, as fed to the workflow code during replay.
pub type RecordedActivity = (Activity, ActivityResult);

/// How a workflow ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum WorkflowOutcome {
    #[display("completes")]
    Completed,
    /// Dead-lettered because a task timed out too many times.
    #[display("is dead-lettered because no worker finished its task")]
    TaskTimedOut,
    /// Dead-lettered because a replay did not match the history.
    #[display("is dead-lettered because its replay does not match its history")]
    ReplayMismatch,
}

/// An event in a workflow's history, modelled on Temporal's event types.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum HistoryEvent {
    Started,
    /// A workflow task is queued: the code is to be replayed from the start.
    WorkflowTaskScheduled,
    WorkflowTaskStarted,
    WorkflowTaskCompleted,
    /// An activity is scheduled.
    StepQueued(Activity),
    ActivityStarted,
    /// The scheduled activity completed with this result.
    StepDone(ActivityResult),
    TimerSet,
    TimerFired,
    Ended(WorkflowOutcome),
}

/// What a workflow is waiting for: a replay, an activity, a timer or nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display, sim::ToValue)]
pub enum PendingTask {
    #[display("run the workflow code")]
    ReplayWorkflow,
    /// The workflow is waiting for this activity, which has been scheduled but has not completed.
    #[display("{it}")]
    Step(Activity),
    #[display("wait")]
    WaitForTimer,
    #[display("nothing")]
    NoTask,
}

/// A workflow's durable state at the workflow service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Job {
    /// The client that is waiting for the result, and its request ID.
    pub by: Option<(ActorId, u64)>,
    /// The code version that the workflow started with.
    pub version: u32,
    /// The workflow's events, oldest first.
    pub history: Vec<HistoryEvent>,
    /// How many times the pending task has been delivered without a response.
    pub given: u32,
    /// The worker that the pending task was last delivered to.
    pub to: Option<ActorId>,
    /// Whether a worker has acknowledged the pending task, which removes it from the queue.
    pub acknowledged: bool,
    /// When the workflow's timer expires, in wall-clock time because the monotonic clock resets on a restart.
    pub due: Time,
}

impl Job {
    pub fn pending_task(&self) -> PendingTask {
        match self.history.last() {
            Some(HistoryEvent::WorkflowTaskScheduled) => PendingTask::ReplayWorkflow,
            Some(HistoryEvent::StepQueued(call)) => PendingTask::Step(*call),
            Some(HistoryEvent::TimerSet) => PendingTask::WaitForTimer,
            _ => PendingTask::NoTask,
        }
    }

    /// The completed activities and timers with their results, in order.
    pub fn completed_activities(&self) -> impl Iterator<Item = RecordedActivity> {
        let mut asked = Activity::Sleep;
        self.history.iter().filter_map(move |entry| match entry {
            HistoryEvent::StepQueued(call) => {
                asked = *call;
                None
            }
            HistoryEvent::StepDone(answer) => Some((asked, *answer)),
            HistoryEvent::TimerFired => Some((Activity::Sleep, ActivityResult::Succeeded)),
            _ => None,
        })
    }

    /// The number of activities and timers that the workflow has completed. Messages use this number as the index of its pending
    /// task.
    pub fn completed_activity_count(&self) -> u32 {
        self.completed_activities().count() as u32
    }

    pub fn outcome(&self) -> Option<WorkflowOutcome> {
        if let Some(HistoryEvent::Ended(end)) = self.history.last() { Some(*end) } else { None }
    }

    /// Whether the payment is recorded as completed, or `None` if it was never scheduled.
    pub fn is_scheduled_payment_completed(&self) -> Option<bool> {
        let is_asked = self.history.contains(&HistoryEvent::StepQueued(Activity::Pay));
        is_asked.then(|| self.completed_activities().any(|(call, _)| call == Activity::Pay))
    }
}

/// An idempotency key: the workflow and the activity number. A retry uses the same key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct IdempotencyKey {
    pub job: JobId,
    pub step: u32,
    /// Zero normally. Under the `key_per_attempt` pothole (an injected bug), it is a random number that gives each attempt a
    /// different key.
    pub salt: u16,
}

impl fmt::Display for IdempotencyKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.job, self.step)?;
        if self.salt > 0 { write!(f, "-{:04x}", self.salt) } else { Ok(()) }
    }
}

/// Formats completed activities for display, such as `ask the model (buy now), pay`.
pub fn format_activities(steps: &Arc<[RecordedActivity]>) -> String {
    let labels = steps.iter().map(|(call, answer)| match answer {
        ActivityResult::Succeeded => call.to_string(),
        labels => format!("{call} ({labels})"),
    });
    join_or_fallback(labels, ", ", "no activities yet")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_names_round_trip() {
        for page in [LedgerPage(1), LedgerPage(70), LedgerPage(MAX_LEDGER_PAGE_NUMBER)] {
            assert_eq!(LedgerPage::parse(&page.to_string()), Ok(page));
        }
        for wrong in ["", "page", "page0", "1", "page-1", "page99999999999999999999"] {
            assert!(LedgerPage::parse(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn poison_orders_have_distinct_ids() {
        assert_eq!([JobId(0), JobId(24)].map(|job| job.to_string()), ["milk", "milk2"]);
        assert_eq!([0, 1].map(|before| JobId::nth_poison_job(before).to_string()), ["blank", "blank2"]);
        assert!(JobId::nth_poison_job(0).is_poison() && !JobId(7).is_poison());
        assert_eq!([JobId(7).ledger_page(), JobId(8).ledger_page()], [LedgerPage(1), LedgerPage(2)]);
    }
}
