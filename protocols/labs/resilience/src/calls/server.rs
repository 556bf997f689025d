//! The callee's side of a call: a bounded queue with load shedding, a choice of queue discipline and deadline checks.
//!
//! A node processes one request at a time, in time slices of [`WORK_SLICE_DURATION`]. Between slices it admits or sheds new arrivals.

use super::settings::{DEFAULT_DEADLINE, QueueDiscipline, time_until};
use super::{Context, Fact, ItemKey, Message, ResponseStatus, Timer};
use sim::prelude::*;

/// An incoming request, with what the node needs to reply to it and to check its deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{from}'s request for {key}")]
pub struct ReceivedRequest {
    pub from: ActorId,
    /// The ID that the sender gave to the call that this request is an attempt of. All attempts of a call share it.
    pub call: u64,
    /// The number of this attempt within the call, starting at 1.
    pub attempt: u32,
    pub key: ItemKey,
    /// The request's deadline, on this node's clock.
    pub due: Time,
    /// When the request arrived, on this node's clock.
    pub arrived: Time,
}

impl ReceivedRequest {
    pub fn reply(&self, answer: ResponseStatus, context: &mut Context<'_>) {
        let ReceivedRequest { call, attempt, key, .. } = *self;
        context.send(self.from, Message::Reply { call, attempt, key, answer });
    }

    /// The time remaining until the deadline.
    pub fn time_left(&self, context: &Context<'_>) -> Span {
        time_until(context.monotonic_time(), self.due)
    }
}

/// A node's processing costs and queueing policy.
#[derive(Clone, Copy, Debug)]
pub struct RequestProcessingConfig {
    /// The processing time per request.
    pub work: Span,
    /// The processing time that the node spends on rejecting one request when it is overloaded.
    pub refusal: Span,
    /// The most requests that the node holds before it sheds load. This counts the queued requests, the one being processed and
    /// those that are waiting on downstream calls.
    pub limit: u32,
    /// True if the node drops requests that cannot meet their deadline. It is false for the store, which ignores deadlines.
    pub looks: bool,
    /// Which queued request is served next.
    pub order: QueueDiscipline,
}

/// The longest that a node processes one request without a break. Between these time slices it queues or sheds newly arrived
/// requests.
pub const WORK_SLICE_DURATION: Span = Span::millis(20);

/// A node's request queue and the request that it is processing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RequestProcessor {
    queue: VecDeque<ReceivedRequest>,
    /// The request being processed, and the processing time that it will still need after the current time slice (see
    /// [`WORK_SLICE_DURATION`]).
    current_request_with_work_left: Option<(ReceivedRequest, Span)>,
    /// How long the request that is being served had waited in the queue.
    queueing_delay: Span,
    /// The number of requests that were queued or waiting on a downstream call at the last [`Fact::Queue`]. It is kept so that
    /// only changes are reported.
    last_reported_backlog: u32,
    /// Whether the last [`Fact::Works`] said that the node was busy. It is kept so that only changes are reported.
    was_reported_busy: bool,
}

impl RequestProcessor {
    pub fn queue_len(&self) -> u32 {
        u32::try_from(self.queue.len()).unwrap_or(u32::MAX)
    }

    pub fn is_busy(&self) -> bool {
        self.current_request_with_work_left.is_some()
    }

    /// The sender of the request that is being served, and how long that request had waited in the queue.
    pub fn served_sender_with_queueing_delay(&self) -> Option<(ActorId, Span)> {
        self.current_request_with_work_left.map(|(job, _)| (job.from, self.queueing_delay))
    }

    /// Queues or sheds an arriving request. `awaiting_downstream` is the number of requests that are waiting on downstream calls.
    pub fn enqueue_or_shed(
        &mut self,
        job: ReceivedRequest,
        awaiting_downstream: u32,
        policy: &RequestProcessingConfig,
        context: &mut Context<'_>,
    ) {
        let waiting = self.queue_len() + awaiting_downstream;
        if waiting + u32::from(self.is_busy()) >= policy.limit {
            // A LIFO queue sheds its oldest request, which has the least time left.
            let oldest = if policy.order == QueueDiscipline::Lifo { self.queue.pop_front() } else { None };
            let Some(oldest) = oldest else {
                context.rule("admit", || {
                    format!("sheds the request because its queue is full ({waiting} waiting)")
                });
                return shed_request(&job, policy, context);
            };
            context.rule("admit", || {
                format!("sheds its oldest request because its queue is at the limit of {}", policy.limit)
            });
            shed_request(&oldest, policy, context);
        }
        let ahead = if policy.order == QueueDiscipline::Fifo { self.queue_len() } else { 0 };
        let queueing_delay = policy.work * u64::from(ahead);
        if !should_serve_given_deadline(&job, queueing_delay, policy, context) {
            context.rule("admit", || {
                format!("sheds the request because it would miss its deadline after an expected queueing delay of \
                     {queueing_delay}")
            });
            return shed_request(&job, policy, context);
        }
        context.rule("admit", || {
            let (position, left) = (self.queue_len() + 1, time_until(job.arrived, job.due).rounded());
            format!("queues {job} at position {position}, with {left} left")
        });
        context.concerns(&job.from);
        self.queue.push_back(job);
    }

    /// Starts processing the next request if the node is idle, dropping requests that can no longer meet their deadline.
    pub fn serve_next_if_idle(&mut self, policy: &RequestProcessingConfig, context: &mut Context<'_>) {
        while self.current_request_with_work_left.is_none() {
            let is_fifo = policy.order == QueueDiscipline::Fifo;
            let next = if is_fifo { self.queue.pop_front() } else { self.queue.pop_back() };
            let Some(job) = next else { return };
            if !should_serve_given_deadline(&job, Span::ZERO, policy, context) {
                context.report_fact(Fact::Expired);
                context.rule("serve", || format!("drops {job} because it can no longer meet its deadline"));
                job.reply(ResponseStatus::DeadlineExceeded, context);
                continue;
            }
            if policy.looks && job.time_left(context) == Span::ZERO {
                context.report_fact(Fact::ServedLate { whom: job.from });
            }
            let now = context.monotonic_time();
            self.queueing_delay = now.since(job.arrived);
            let is_assumed = context.settings().potholes.no_deadline_propagation;
            let (limit, timeout) =
                (context.settings().deadline, context.settings().attempt_timeout(job.from));
            context.rule("serve", || {
                let deadline = match time_until(now, job.due) {
                    Span::ZERO => {
                        let left = time_until(job.arrived, job.due).rounded();
                        format!("although its deadline has passed (it arrived with {left} left)")
                    }
                    _ if is_assumed && policy.looks && self.queueing_delay > limit => {
                        format!(
                            "although devices give up after {limit}, because {} sent no deadline",
                            job.from
                        )
                    }
                    _ if is_assumed && policy.looks && self.queueing_delay > timeout => {
                        format!("which exceeds the attempt timeout of {timeout}, with no deadline to check")
                    }
                    left if is_assumed => format!(
                        "assuming that {} is left, because it cannot tell whether the device has given up",
                        left.rounded()
                    ),
                    left => format!("with {} left", left.rounded()),
                };
                let delay = self.queueing_delay.rounded();
                format!("serves {job} (attempt {}) after {delay} in the queue, {deadline}", job.attempt)
            });
            context.concerns(&job.from);
            self.process_for_one_time_slice(job, policy.work, context);
        }
    }

    /// Spends up to [`WORK_SLICE_DURATION`] of processing time on `job`, which still needs `left` in total, and sets the
    /// timer that ends this time slice.
    fn process_for_one_time_slice(&mut self, job: ReceivedRequest, left: Span, context: &mut Context<'_>) {
        let slice = left.min(WORK_SLICE_DURATION);
        self.current_request_with_work_left = Some((job, left - slice));
        context.simulate_processing_time(slice);
        context.set_timer(Timer::Next, Span::ZERO);
    }

    /// Handles the end of a time slice, which is up to [`WORK_SLICE_DURATION`] of processing on the current request. Returns the
    /// request if it is finished. Otherwise starts its next slice and returns `None`.
    pub fn on_work_slice_done(&mut self, context: &mut Context<'_>) -> Option<ReceivedRequest> {
        let (job, left) = self.current_request_with_work_left.take()?;
        if left > Span::ZERO {
            self.process_for_one_time_slice(job, left, context);
        }
        (left == Span::ZERO).then_some(job)
    }

    /// Reports a [`Fact::Queue`] if the node's backlog has changed. The backlog is the queued requests plus
    /// `awaiting_downstream`, the number that are waiting on downstream calls.
    pub fn report_backlog_if_changed(&mut self, awaiting_downstream: u32, context: &mut Context<'_>) {
        let backlog = self.queue_len() + awaiting_downstream;
        if backlog != self.last_reported_backlog {
            self.last_reported_backlog = backlog;
            context.report_fact(Fact::Queue { waiting: self.queue_len(), held: awaiting_downstream });
        }
    }

    /// Reports a [`Fact::Works`] if the node has gone from idle to busy, or from busy to idle, since the last report.
    pub fn report_busy_state(&mut self, context: &mut Context<'_>) {
        if self.is_busy() != self.was_reported_busy {
            self.was_reported_busy = self.is_busy();
            context.report_fact(Fact::Works { busy: self.was_reported_busy });
        }
    }
}

/// Returns true if `request` can wait for `expected_wait` and still be processed before its deadline. Always returns true if the node ignores
/// deadlines, by design or because of the `serve_expired` bug.
fn should_serve_given_deadline(
    request: &ReceivedRequest,
    expected_wait: Span,
    policy: &RequestProcessingConfig,
    context: &Context<'_>,
) -> bool {
    let left = request.time_left(context);
    let is_in_time = left > Span::ZERO && left >= expected_wait + policy.work;
    !policy.looks || context.settings().potholes.serve_expired || is_in_time
}

fn shed_request(job: &ReceivedRequest, policy: &RequestProcessingConfig, context: &mut Context<'_>) {
    context.simulate_processing_time(policy.refusal);
    context.report_fact(Fact::Shed { whom: job.from });
    job.reply(ResponseStatus::Overloaded, context);
}

/// Builds a [`ReceivedRequest`] from the fields of a request that has just arrived. `time_left` is the time that the caller has left,
/// and becomes a deadline on this node's clock. If it is `None`, [`DEFAULT_DEADLINE`] is used.
pub fn build_received_request(
    from: ActorId,
    call_id: u64,
    attempt: u32,
    key: ItemKey,
    time_left: Option<Span>,
    context: &Context<'_>,
) -> ReceivedRequest {
    let arrived = context.monotonic_time();
    let due = arrived + time_left.unwrap_or(DEFAULT_DEADLINE);
    ReceivedRequest { from, call: call_id, attempt, key, due, arrived }
}

#[cfg(test)]
impl RequestProcessor {
    /// An idle server with `count` requests in its queue.
    pub(super) fn with_queued_requests(count: usize) -> Self {
        let (from, key) = (ActorId::client(1), ItemKey(0));
        let job = ReceivedRequest { from, call: 0, attempt: 1, key, due: Time::MAX, arrived: Time::ZERO };
        Self { queue: vec![job; count].into(), ..Self::default() }
    }
}
