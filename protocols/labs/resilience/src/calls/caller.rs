//! The caller's side of a call: attempts, timeouts, backoff, the retry budget, circuit breakers, hedging and the overall
//! deadline. Devices, the front end and services all use this code; they differ only in their callees and timeouts.
//!
//! A call is one logical request and may take several attempts. It ends when an attempt succeeds, when no attempt is in flight
//! and no retry is allowed, or at its deadline. Later responses are ignored.
//!
//! A callee that is recovering has a backlog or a cold cache, so it often responds after the attempt's timeout but before the
//! call's deadline. Opening a breaker for that would overload the other callees, whose breakers would open in turn (flapping).
//! During a grace period, a timeout therefore counts against a closed breaker only if the call ends without that response.

use super::overload_protection::{BreakerTransition, CalleeOverloadGuard, RetryBudget};
use super::settings::time_until;
use super::{BreakerState, Context, Fact, ItemKey, Message, ReceivedRequest, ResponseStatus, Timer};
use sim::prelude::*;
use smallvec::SmallVec;

/// How long the grace period lasts after a half-open breaker closes.
const GRACE_PERIOD: Span = Span::secs(5);

/// The reason for a call, which determines where its result goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum CallPurpose {
    /// A client makes the call for one of the many end-user devices that it simulates. The result completes this operation in the
    /// run's history.
    Wish(OperationId),
    /// The call is made on behalf of this incoming request, whose sender gets the result.
    Job(ReceivedRequest),
    /// The call reads a key from the store after a cache miss. Its result goes to all requests that are waiting for that key.
    CacheFill,
}

/// One request sent for a call (the first try, a retry or a hedged request) that is still awaiting its response.
#[derive(Clone, Copy, Debug, Serialize)]
struct CallAttempt {
    /// The attempt number within the call, starting at 1.
    attempt_number: u32,
    target: ActorId,
    /// The generation (count of state changes) of the target's circuit breaker when this attempt was sent. The breaker ignores
    /// the attempt's outcome if it has changed state since.
    breaker_generation: u32,
}

/// A logical request that this actor has started and that has not yet ended. It may take several attempts.
#[derive(Clone, Debug, Serialize)]
pub struct OutboundCall {
    purpose: CallPurpose,
    key: ItemKey,
    started_at: Time,
    deadline: Time,
    attempt_count: u32,
    /// Attempts in flight that have not timed out.
    attempts_in_flight: SmallVec<CallAttempt, 2>,
    /// Attempts that timed out during the grace period, and whose outcome the circuit breaker has not counted yet.
    overdue_attempts: Vec<CallAttempt>,
    /// Whether a retry is scheduled and waiting for its backoff to elapse.
    is_backing_off: bool,
    /// The status of the latest error response to any of this call's attempts, or `DownstreamFailed` if there was none. The call
    /// ends with this status if no further attempt is possible.
    last_error: ResponseStatus,
}

/// The outcome of an outbound call that has succeeded or finally failed, with its purpose, key and duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FinishedCall {
    /// Why the call was made, which says where the result goes.
    pub cause: CallPurpose,
    pub key: ItemKey,
    /// The final status of the call.
    pub answer: ResponseStatus,
    /// The time from the first attempt to the end of the call.
    pub took: Span,
}

/// Manages the calls that one client or node makes: it tracks those in progress, and holds the retry budget and a circuit breaker
/// or throttle for each callee.
#[derive(Clone, Debug, Serialize)]
pub struct OutboundCallManager {
    /// The ID of the next call. IDs from before a restart are all smaller, so a stale response never matches a new call.
    next_call_id: u64,
    /// The ID of the first call since the last restart.
    first_call_id_since_restart: u64,
    open_calls: SortedMap<u64, OutboundCall>,
    retry_budget: RetryBudget,
    callee_overload_guards: SortedMap<ActorId, CalleeOverloadGuard>,
    /// When the grace period ends, on this actor's clock. It covers all callees, because they share the load.
    grace_ends_at: Time,
}

impl OutboundCallManager {
    pub fn new(recovery: RecoveryInfo) -> Self {
        let next_call_id = recovery.first_request_number();
        let first_call_id_since_restart = next_call_id;
        let (open_calls, retry_budget, callee_overload_guards, grace_ends_at) = Default::default();
        Self {
            next_call_id,
            first_call_id_since_restart,
            open_calls,
            retry_budget,
            callee_overload_guards,
            grace_ends_at,
        }
    }

    /// The number of calls in progress.
    pub fn open_call_count(&self) -> u32 {
        u32::try_from(self.open_calls.len()).unwrap_or(u32::MAX)
    }

    /// The number of calls started since the last restart.
    pub fn started_call_count(&self) -> u64 {
        self.next_call_id - self.first_call_id_since_restart
    }

    /// Returns the item that the oldest call in progress requests, and how many attempts that call has made. Returns `None` if no
    /// call is in progress.
    pub fn oldest_call_key_with_attempts(&self) -> Option<(ItemKey, u32)> {
        self.open_calls.values().next().map(|call| (call.key, call.attempt_count))
    }

    /// Returns the item that each call in progress requests.
    pub fn open_call_keys(&self) -> impl Iterator<Item = ItemKey> {
        self.open_calls.values().map(|call| call.key)
    }

    pub fn retry_budget(&self) -> &RetryBudget {
        &self.retry_budget
    }

    /// The circuit breaker or throttle for each node called so far.
    pub fn callee_overload_guards(&self) -> impl Iterator<Item = (ActorId, &CalleeOverloadGuard)> {
        self.callee_overload_guards.iter().map(|(callee, gate)| (*callee, gate))
    }

    /// Starts a call for `key` with a deadline `time_limit` from now, and returns `None`. If circuit breakers or throttles block
    /// every callee, the call fails at once and its result is returned.
    pub fn start_call(
        &mut self,
        purpose: CallPurpose,
        key: ItemKey,
        time_limit: Span,
        context: &mut Context<'_>,
    ) -> Option<FinishedCall> {
        let (call_id, now) = (self.next_call_id, context.monotonic_time());
        self.next_call_id += 1;
        self.retry_budget.earn_credit_for_call(context.settings());
        let call = OutboundCall {
            purpose,
            key,
            started_at: now,
            deadline: now + time_limit,
            attempt_count: 0,
            attempts_in_flight: SmallVec::new(),
            overdue_attempts: Vec::new(),
            is_backing_off: false,
            last_error: ResponseStatus::DownstreamFailed,
        };
        self.open_calls.insert(call_id, call);
        context.set_timer(Timer::Deadline(call_id), time_limit);
        if !self.try_send_attempt(call_id, context) {
            return self.finish_call(call_id, ResponseStatus::DownstreamFailed, context);
        }
        let (_, callee_count) = context.settings().first_callee_number_with_count(context.me());
        if callee_count > 1 && context.settings().hedge_delay > Span::ZERO {
            context.set_timer(Timer::Hedge(call_id), context.settings().hedge_delay);
        }
        None
    }

    /// Sends the call's next attempt to the first callee whose circuit breaker or throttle allows it, and returns false if
    /// nothing was sent. Callees are tried round-robin, from a different one for each call and attempt. A callee that is already
    /// handling an attempt of this call is skipped.
    fn try_send_attempt(&mut self, call_id: u64, context: &mut Context<'_>) -> bool {
        let Some(call) = self.open_calls.get_mut(&call_id) else { return false };
        let (first, count) = context.settings().first_callee_number_with_count(context.me());
        let now = context.monotonic_time();
        let start = (call_id + u64::from(call.attempt_count)) % u64::from(count.max(1));
        let mut draw = context.new_rng();
        let rotated = (0..u64::from(count)).map(|step| ((start + step) % u64::from(count)) as u16);
        let is_unused = |id: &ActorId| call.attempts_in_flight.iter().all(|other| other.target != *id);
        let mut candidates = rotated.map(|index| ActorId::node(first + index)).filter(is_unused);
        let (guards, settings) = (&mut self.callee_overload_guards, context.settings());
        let mut admit = |id| guards.entry(id).or_default().try_admit(now, settings, &mut draw);
        let target = candidates.find_map(|id| Some((id, admit(id)?)));
        let key = call.key;
        let Some((target, breaker_generation)) = target else {
            context.rule("attempt", || {
                format!(
                    "sends no request for {key} because its circuit breakers or throttles block every target"
                )
            });
            return false;
        };
        call.attempt_count += 1;
        let attempt = call.attempt_count;
        call.attempts_in_flight.push(CallAttempt { attempt_number: attempt, target, breaker_generation });
        let time = time_until(now, call.deadline);
        let propagated = (!context.settings().potholes.no_deadline_propagation).then_some(time);
        let timeout = context.settings().attempt_timeout(context.me()).min(time);
        let is_client_retry = attempt > 1 && context.me().is_client();
        context.rule("attempt", || {
            let deadline = match propagated {
                Some(time) => format!("passing on the remaining {}", time.rounded()),
                None if is_client_retry => {
                    format!("without passing on the deadline, which is only {} away", time.rounded())
                }
                None => "without passing on the deadline".to_owned(),
            };
            format!("sends attempt {attempt} for {key} to {target}, {deadline}")
        });
        context.concerns(&target);
        context.send(target, Message::Request { call: call_id, attempt, key, left: propagated });
        context.set_timer(Timer::Attempt(call_id), timeout);
        true
    }

    /// Handles a response to an attempt. Returns the call's result if the response ends the call.
    pub fn on_reply(
        &mut self,
        from: ActorId,
        call_id: u64,
        attempt: u32,
        answer: ResponseStatus,
        context: &mut Context<'_>,
    ) -> Option<FinishedCall> {
        let Some(call) = self.open_calls.get_mut(&call_id) else {
            context.rule("response", || {
                format!("ignores a late response from {from} to a call that has already ended")
            });
            return None;
        };
        let index = call.attempts_in_flight.iter().position(|other| other.attempt_number == attempt);
        let generation = index.map(|index| call.attempts_in_flight.remove(index).breaker_generation);
        let overdue = call.overdue_attempts.iter().position(|other| other.attempt_number == attempt);
        let generation =
            generation.or(overdue.map(|index| call.overdue_attempts.remove(index).breaker_generation));
        let (key, error) = (call.key, answer.label());
        context.rule("response", || match answer {
            ResponseStatus::Ok => {
                format!("completes the call for {key} with {from}'s response to attempt {attempt}")
            }
            _ => format!("learns that attempt {attempt} for {key} ended at {from} with the error “{error}”"),
        });
        if answer == ResponseStatus::Ok {
            if attempt > 1 {
                context.report_fact(Fact::AttemptSucceeded {
                    attempt,
                    hedged: !call.attempts_in_flight.is_empty(),
                });
            }
            self.record_outcome_in_overload_guard(from, generation, true, context);
            return self.finish_call(call_id, ResponseStatus::Ok, context);
        }
        call.last_error = answer;
        if let CallPurpose::Wish(operation) = call.purpose {
            context.describe_response(operation, format_args!("{from} responded “{error}”"));
        }
        generation.as_ref()?;
        self.record_outcome_in_overload_guard(from, generation, false, context);
        // An overdue attempt had its chance of a retry when it timed out.
        if overdue.is_some() || self.try_schedule_retry(call_id, context) {
            return None;
        }
        self.fail_if_no_attempts_remain(call_id, context)
    }

    /// Handles an attempt's timeout, and returns the call's result if that ends the call.
    ///
    /// A late response is normally still accepted until the deadline. A cache fill that will not be retried ends at once,
    /// however, to free its slot in the bulkhead.
    pub fn on_attempt_timeout(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> {
        let call = self.open_calls.get_mut(&call_id)?;
        let for_cache = call.purpose == CallPurpose::CacheFill;
        let key = call.key;
        for late in std::mem::take(&mut call.attempts_in_flight) {
            if context.monotonic_time() < self.grace_ends_at
                && self.breaker_state(late.target) == BreakerState::Closed
            {
                context.rule("retry", || {
                    format!(
                        "times out waiting for {}, but does not count a failure yet (grace period)",
                        late.target
                    )
                });
                self.open_calls.get_mut(&call_id)?.overdue_attempts.push(late);
                continue;
            }
            context.rule("retry", || {
                format!("times out waiting for {}, and counts the attempt for {key} as failed", late.target)
            });
            self.record_outcome_in_overload_guard(late.target, Some(late.breaker_generation), false, context);
        }
        let keeps_waiting = self.try_schedule_retry(call_id, context) || !for_cache;
        if keeps_waiting {
            return None;
        }
        self.finish_call(call_id, ResponseStatus::DeadlineExceeded, context)
    }

    /// Sends a call's retry now that its backoff has elapsed. If circuit breakers or throttles block every callee and no earlier
    /// attempt is in flight, the call fails and its result is returned. Otherwise returns `None`.
    pub fn on_backoff_elapsed(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> {
        self.open_calls.get_mut(&call_id)?.is_backing_off = false;
        if self.try_send_attempt(call_id, context) {
            return None;
        }
        self.retry_budget.refund_retry();
        self.fail_if_no_attempts_remain(call_id, context)
    }

    /// Sends a hedged request to another callee if the first attempt is still in flight and the retry budget allows it.
    pub fn on_hedge_timer(&mut self, call_id: u64, context: &mut Context<'_>) {
        let Some(call) = self.open_calls.get(&call_id) else { return };
        if call.attempts_in_flight.len() != 1 || call.attempt_count > 1 || call.is_backing_off {
            return;
        }
        let is_over_budget = self.retry_budget.retries_left() == 0;
        if !self.retry_budget.try_spend_retry(context.settings()) {
            context.rule("hedge", || "does not hedge because its retry budget is exhausted".to_owned());
            context.report_fact(Fact::BudgetExhausted);
        } else if self.try_send_attempt(call_id, context) {
            let delay = context.settings().hedge_delay;
            context.rule("hedge", || {
                let budget = self.retry_budget.explain_spending(is_over_budget);
                format!("hedges because its first attempt has had no response for {delay}, {budget}")
            });
            context.report_fact(Fact::Hedges);
        } else {
            self.retry_budget.refund_retry();
        }
    }

    /// Fails the call at its deadline, and returns its result unless it had already ended.
    pub fn on_deadline(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> {
        for unanswered in &self.open_calls.get(&call_id)?.attempts_in_flight {
            let guard = self.callee_overload_guards.entry(unanswered.target).or_default();
            guard.count_finished_request(context.settings());
        }
        let done = self.finish_call(call_id, ResponseStatus::DeadlineExceeded, context)?;
        context.rule("deadline", || {
            format!("abandons the call for {} at its deadline, after {}", done.key, done.took.rounded())
        });
        Some(done)
    }

    /// Schedules a retry after a backoff if the attempt limit, deadline and budget allow it. Returns true if a retry is pending.
    fn try_schedule_retry(&mut self, call_id: u64, context: &mut Context<'_>) -> bool {
        let now = context.monotonic_time();
        let Some(call) = self.open_calls.get_mut(&call_id) else { return false };
        if call.is_backing_off {
            return true;
        }
        if call.attempt_count >= context.settings().max_attempts_for(context.me()) {
            context.rule("retry", || {
                let attempts = pluralize(u64::from(call.attempt_count), "attempt");
                format!("does not retry because the limit is reached after {attempts}")
            });
            return false;
        }
        let mut draw = context.new_rng();
        let wait = context.settings().jittered_backoff(call.attempt_count, &mut draw);
        if now + wait >= call.deadline {
            context.rule("retry", || {
                let backoff = wait.rounded();
                format!("does not retry because the deadline would pass during the {backoff} backoff")
            });
            return false;
        }
        let is_over_budget = self.retry_budget.retries_left() == 0;
        if !self.retry_budget.try_spend_retry(context.settings()) {
            context.rule("retry", || "does not retry because its retry budget is exhausted".to_owned());
            context.report_fact(Fact::BudgetExhausted);
            return false;
        }
        call.is_backing_off = true;
        let attempt = call.attempt_count + 1;
        context.rule("retry", || {
            let budget = self.retry_budget.explain_spending(is_over_budget);
            format!("schedules attempt {attempt} after a backoff of {}, {budget}", wait.rounded())
        });
        context.report_fact(Fact::Retries { attempt });
        context.set_timer(Timer::Retry(call_id), wait);
        true
    }

    /// Ends the call with its last error and returns the result, if it has no attempt in flight and no retry scheduled. Otherwise
    /// returns `None`.
    fn fail_if_no_attempts_remain(&mut self, id: u64, context: &mut Context<'_>) -> Option<FinishedCall> {
        let call = self.open_calls.get(&id)?;
        let is_exhausted = call.attempts_in_flight.is_empty() && !call.is_backing_off;
        if is_exhausted { self.finish_call(id, call.last_error, context) } else { None }
    }

    fn finish_call(
        &mut self,
        id: u64,
        answer: ResponseStatus,
        context: &mut Context<'_>,
    ) -> Option<FinishedCall> {
        let call = self.open_calls.remove(&id)?;
        for timer in [Timer::Attempt(id), Timer::Retry(id), Timer::Hedge(id), Timer::Deadline(id)] {
            context.cancel_timer(timer);
        }
        for late in &call.overdue_attempts {
            self.record_outcome_in_overload_guard(late.target, Some(late.breaker_generation), false, context);
        }
        let took = context.monotonic_time().since(call.started_at);
        Some(FinishedCall { cause: call.purpose, key: call.key, answer, took })
    }

    /// Records an attempt's success or failure in the circuit breaker or throttle for the callee `to`. If the breaker opens or
    /// closes, it adds a [`Fact::Breaker`] to the trace. `generation` is the breaker's count of state changes when the attempt
    /// was sent, or `None` if the attempt had already timed out.
    fn record_outcome_in_overload_guard(
        &mut self,
        to: ActorId,
        generation: Option<u32>,
        is_ok: bool,
        context: &mut Context<'_>,
    ) {
        let now = context.monotonic_time();
        let gate = self.callee_overload_guards.entry(to).or_default();
        let before = *gate;
        let transition = gate.record_outcome(generation, is_ok, now, context.settings());
        if transition == BreakerTransition::Closed
            && matches!(before.breaker_state(), BreakerState::Probing(_))
        {
            self.grace_ends_at = now + GRACE_PERIOD;
        }
        let has_changed = transition != BreakerTransition::Unchanged;
        if has_changed || (!is_ok && gate.breaker_state() != before.breaker_state()) {
            context.rule("breaker", || before.explain_breaker_change(to, generation, is_ok));
            context.concerns(&to);
        }
        if has_changed {
            context.report_fact(Fact::Breaker { target: to, open: transition == BreakerTransition::Opened });
        }
    }

    /// The state of the circuit breaker for `callee`.
    pub fn breaker_state(&self, callee: ActorId) -> BreakerState {
        let guard = self.callee_overload_guards.get(&callee);
        guard.map_or(BreakerState::Closed, CalleeOverloadGuard::breaker_state)
    }
}
