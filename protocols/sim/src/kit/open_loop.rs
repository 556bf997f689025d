//! An open-loop client: requests arrive at a given rate, however slowly the system responds.
//!
//! A [`Client`](crate::client::Client) waits for each response, so it slows down together with the system and cannot
//! overload it. Use an [`OpenLoopClient`] to study overload. It keeps any number of requests in progress, retries each one with
//! exponential backoff, and gives up on it after a deadline.

use crate::collections::ordered::SortedMap;
use crate::ids::{ActorId, OperationId};
use crate::protocol::Protocol;
use crate::protocol::context::Context;
use crate::time::Span;
use crate::trace::timeline_data::{OperationOutcome, Value};
use rand::RngExt;
use serde::Serialize;

/// The timers that an [`OpenLoopClient`] sets, expressed in the lab's timer type `T`. When one fires, the lab must call the
/// matching method of the client.
#[derive(Clone, Copy, Debug)]
pub struct OpenLoopTimers<T> {
    /// The timer that fires when the next request is due. Handle it by calling [`OpenLoopClient::schedule_arrival`], then
    /// [`OpenLoopClient::submit`].
    pub arrival: T,
    /// Builds the timer that fires when an attempt times out, given the request's number. Handle it by calling
    /// [`OpenLoopClient::send_attempt`].
    pub retry: fn(u64) -> T,
    /// Builds the timer that fires at a request's deadline, given the request's number. Handle it by calling
    /// [`OpenLoopClient::give_up`].
    pub give_up: fn(u64) -> T,
}

/// The arrival rate and timeouts of an open-loop client.
#[derive(Clone, Copy, Debug)]
pub struct OpenLoopPacing {
    /// The mean time between arrivals, or `None` if the client sends only the user's requests.
    pub mean_arrival_interval: Option<Span>,
    /// How long the client waits before its first retry. The wait doubles after each retry.
    pub retry_timeout: Span,
    /// How long after its arrival a request is abandoned.
    pub deadline: Span,
}

/// A request that an [`OpenLoopClient`] can send.
pub trait Request {
    /// The lab's protocol.
    type Protocol: Protocol;

    /// The lab's timers that the [`OpenLoopClient`] uses for arrivals, retries and deadlines.
    const TIMERS: OpenLoopTimers<<Self::Protocol as Protocol>::Timer>;

    /// Returns the client's request rate and timeouts, as given by the lab's settings.
    fn load(settings: &<Self::Protocol as Protocol>::Settings) -> OpenLoopPacing;

    /// Records the start of the operation in the history, with [`Context::invoke_operation`].
    fn invoke(&self, context: &mut Context<'_, Self::Protocol>) -> OperationId;

    /// Sends one attempt of this request. The client retries if no response arrives within `timeout`. `number` identifies the
    /// request, and the response must carry it.
    fn send(&self, number: u64, timeout: Span, context: &mut Context<'_, Self::Protocol>);
}

#[derive(Clone, Debug, Serialize)]
struct PendingRequest<R> {
    request: R,
    operation: OperationId,
    /// How long to wait for a response to the next attempt. It doubles after each attempt.
    next_attempt_timeout: Span,
}

/// A client that issues requests at a given rate, without waiting for earlier ones to finish. It tracks the requests in progress,
/// retries them and abandons them at their deadline.
#[derive(Clone, Debug, Serialize)]
pub struct OpenLoopClient<R> {
    last_request_id: u64,
    pending: SortedMap<u64, PendingRequest<R>>,
    surge_factor: u32,
}

impl<R: Request> OpenLoopClient<R> {
    /// Creates a client and sets the timer for its first generated request.
    pub fn start(context: &mut Context<'_, R::Protocol>) -> Self {
        let client = Self { last_request_id: 0, pending: SortedMap::new(), surge_factor: 1 };
        client.schedule_arrival(context);
        client
    }

    /// The requests in progress, oldest first.
    pub fn pending(&self) -> impl ExactSizeIterator<Item = &R> {
        self.pending.values().map(|pending| &pending.request)
    }

    /// The factor by which the configured request rate is currently multiplied to simulate a burst of load. It is normally 1; see
    /// [`Self::set_surge_factor`].
    pub fn surge_factor(&self) -> u32 {
        self.surge_factor
    }

    /// Multiplies the configured arrival rate by `factor`, starting now.
    pub fn set_surge_factor(&mut self, factor: u32, context: &mut Context<'_, R::Protocol>) {
        self.surge_factor = factor.max(1);
        self.schedule_arrival(context);
    }

    /// Sets the timer for the next generated request. The wait is a random 0.5 to 1.5 times the mean interval, divided by
    /// [`Self::surge_factor`]. Does nothing if the client generates no load.
    pub fn schedule_arrival(&self, context: &mut Context<'_, R::Protocol>) {
        if let Some(Span(period)) = R::load(context.settings()).mean_arrival_interval {
            let period = period / u64::from(self.surge_factor);
            let wait = Span(period / 2 + context.new_rng().random_range(0..=period));
            context.set_timer(R::TIMERS.arrival, wait);
        }
    }

    /// Starts a request: records its invocation, sets its deadline and sends its first attempt. It does not wait for earlier
    /// requests to finish.
    pub fn submit(&mut self, request: R, context: &mut Context<'_, R::Protocol>) {
        self.last_request_id += 1;
        let (number, load) = (self.last_request_id, R::load(context.settings()));
        let operation = request.invoke(context);
        self.pending
            .insert(number, PendingRequest { request, operation, next_attempt_timeout: load.retry_timeout });
        context.set_timer((R::TIMERS.give_up)(number), load.deadline);
        self.send_attempt(number, context);
    }

    /// Sends the next attempt of request `number`, if it is still in progress.
    pub fn send_attempt(&mut self, number: u64, context: &mut Context<'_, R::Protocol>) {
        let Some(pending) = self.pending.get_mut(&number) else { return };
        context.set_timer((R::TIMERS.retry)(number), pending.next_attempt_timeout);
        pending.request.send(number, pending.next_attempt_timeout, context);
        pending.next_attempt_timeout = pending.next_attempt_timeout * 2;
    }

    /// Calls [`Context::describe_response`] for request `number`, if it is still in progress.
    pub fn describe_response(
        &self,
        number: u64,
        text: impl std::fmt::Display,
        context: &mut Context<'_, R::Protocol>,
    ) {
        if let Some(pending) = self.pending.get(&number) {
            context.describe_response(pending.operation, text);
        }
    }

    /// Records the response of node `responder` to request `number`. A late or duplicate response is ignored.
    pub fn complete(
        &mut self,
        number: u64,
        outcome: OperationOutcome,
        output: Option<Value>,
        responder: ActorId,
        context: &mut Context<'_, R::Protocol>,
    ) {
        if let Some(pending) = self.remove_request(number, context) {
            context.complete_operation(pending.operation, outcome, output, Some(responder));
        }
    }

    /// Abandons request `number` and records its outcome as unknown. `fact` turns the request into the event that is reported to
    /// the trace. Does nothing if the request has already finished.
    pub fn give_up(
        &mut self,
        number: u64,
        fact: impl FnOnce(&R) -> <R::Protocol as Protocol>::Fact,
        context: &mut Context<'_, R::Protocol>,
    ) {
        if let Some(pending) = self.remove_request(number, context) {
            context.report_fact(fact(&pending.request));
            context.complete_operation(pending.operation, OperationOutcome::Unknown, None, None);
        }
    }

    fn remove_request(
        &mut self,
        number: u64,
        context: &mut Context<'_, R::Protocol>,
    ) -> Option<PendingRequest<R>> {
        context.cancel_timer((R::TIMERS.retry)(number));
        context.cancel_timer((R::TIMERS.give_up)(number));
        self.pending.remove(&number)
    }
}
