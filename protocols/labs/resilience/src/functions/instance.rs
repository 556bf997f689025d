//! A function instance. It cold-starts when first invoked, serves one invocation at a time, and is frozen in between.

use super::message::{DatabaseQuery, DatabaseResponse, InvocationResult, InvocationTask, Message, Order};
use super::settings::{DATABASE_NODE, PLATFORM_NODE, QueueRetryPolicy};
use super::{Context, Event, Fact, InstanceState, OrderId, Timer, message::is_payload_well_formed};
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct FunctionInstance {
    state: InstanceState,
    /// The ID of the latest invocation seen. Messages about earlier invocations are ignored.
    last_invocation_id: u64,
    invocation: Option<RunningInvocation>,
}

/// The state of the function call that an instance is executing or booting up for: its task and how far it has got.
#[derive(Clone, Debug, Serialize)]
struct RunningInvocation {
    task: InvocationTask,
    is_cold_start: bool,
    /// The index, from 0, of the order being processed among the orders that this invocation was given. It stays 0 for
    /// a lookup. Database replies repeat it, so that a late reply about an earlier order is ignored.
    current_order_index: u32,
    failed_orders: Vec<OrderId>,
    cpu_used: Span,
}

impl RunningInvocation {
    /// The order that the function is processing, or `None` if the task is not a batch or the batch is finished.
    fn current_order(&self) -> Option<&Order> {
        self.task.orders().get(usize::try_from(self.current_order_index).ok()?)
    }
}

impl FunctionInstance {
    pub fn start(context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::InstanceState { life: InstanceState::NotRunning });
        Self { state: InstanceState::NotRunning, last_invocation_id: 0, invocation: None }
    }

    pub fn state(&self) -> InstanceState {
        self.state
    }

    /// Returns the label of the instance's lifecycle state, for display. It is "not started" until the platform first contacts
    /// the instance.
    pub(super) fn status_label(&self) -> &'static str {
        if self.last_invocation_id == 0 { "not started" } else { self.state.label() }
    }

    /// The work that the instance is doing or is booting up for, or `None` if it has no invocation.
    pub fn current_task(&self) -> Option<&InvocationTask> {
        self.invocation.as_ref().map(|work| &work.task)
    }

    fn set_state(&mut self, state: InstanceState, context: &mut Context<'_>) {
        let busy = state == InstanceState::Busy;
        let is_running = |state| matches!(state, InstanceState::Busy | InstanceState::IdleAndWarm);
        match std::mem::replace(&mut self.state, state) {
            before if before == state => {}
            before if is_running(before) && is_running(state) => context.report_fact(Fact::Works { busy }),
            _ => context.report_fact(Fact::InstanceState { life: state }),
        }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let last = self.last_invocation_id;
        let position = self.invocation.as_ref().map(|work| work.current_order_index);
        match event {
            Event::Message { message: Message::Invoke { number, task }, .. } if number > last => {
                self.last_invocation_id = number;
                self.begin_invocation(task, context);
            }
            Event::Message { message: Message::Stop { before }, .. } if before > last => {
                self.last_invocation_id = before - 1;
                self.invocation = None;
                context.cancel_timer(Timer::Start);
                context.cancel_timer(Timer::FunctionTimeout);
                self.set_state(InstanceState::NotRunning, context);
            }
            Event::Message { message: Message::QueryResult { number, part, answer }, .. }
                if number == last && position == Some(part) =>
            {
                self.on_query_result(answer, context);
            }
            Event::Timer(Timer::Start) => self.start_function(context),
            Event::Timer(Timer::FunctionTimeout) => self.on_function_timeout(context),
            _ => {}
        }
    }

    fn begin_invocation(&mut self, task: InvocationTask, context: &mut Context<'_>) {
        let is_cold_start = matches!(self.state, InstanceState::NotRunning | InstanceState::ColdStarting);
        let (current_order_index, failed_orders, cpu_used) = (0, Vec::new(), Span::ZERO);
        let work = RunningInvocation { task, is_cold_start, current_order_index, failed_orders, cpu_used };
        self.invocation = Some(work);
        if !is_cold_start {
            self.start_function(context);
        } else if self.state == InstanceState::NotRunning {
            let mean = context.settings().cold_start_time.0;
            let takes = Span(mean / 2 + context.new_rng().random_range(0..=mean));
            context.rule("run", || format!("needs a cold start of {} before it can run", takes.rounded()));
            self.set_state(InstanceState::ColdStarting, context);
            context.set_timer(Timer::Start, takes);
        }
    }

    /// Starts the invocation's work and its timeout, once the instance has booted. An invocation that only serves to boot the
    /// instance ([`InvocationTask::WarmUp`]) ends at once.
    fn start_function(&mut self, context: &mut Context<'_>) {
        let Some(work) = &self.invocation else { return };
        if work.task == InvocationTask::WarmUp {
            return self.finish_invocation(InvocationResult::WarmedUp, context);
        }
        let (orders, cold) = (work.task.orders().into(), work.is_cold_start);
        let limit = context.settings().function_timeout;
        let reason = || format!("runs the function for {}, with a timeout of {limit}", work.task.describe());
        context.rule("run", reason);
        self.set_state(InstanceState::Busy, context);
        context.report_fact(Fact::Invoked { orders, cold });
        context.set_timer(Timer::FunctionTimeout, limit);
        self.process_lookup_or_next_order(context);
    }

    /// Runs the function on the invocation's lookup or on the next order of its batch. The computation is simulated as a delay,
    /// and is followed by a database query unless the order is malformed or time has run out. If the batch has no order left,
    /// sends the result to the platform instead.
    fn process_lookup_or_next_order(&mut self, context: &mut Context<'_>) {
        let Some(work) = &mut self.invocation else { return };
        let ask = match (&work.task, work.current_order()) {
            (InvocationTask::Find { order, .. }, _) => Some(DatabaseQuery::Find(*order)),
            (_, Some(order)) if is_payload_well_formed(&order.word) => {
                Some(DatabaseQuery::Add { order: order.id, word: order.word.clone() })
            }
            (_, Some(_)) => None,
            (_, None) => {
                let failed = std::mem::take(&mut work.failed_orders).into();
                return self.finish_invocation(InvocationResult::Done { failed }, context);
            }
        };
        let (compute, limit) = (context.settings().compute_time, context.settings().function_timeout);
        let left = Span(limit.0.saturating_sub(work.cpu_used.0));
        work.cpu_used = work.cpu_used + compute.min(left);
        let (number, part) = (self.last_invocation_id, work.current_order_index);
        context.simulate_processing_time(compute.min(left));
        match ask {
            // The function timeout expires during the computation.
            _ if compute > left => self.on_function_timeout(context),
            Some(ask) => context.send(DATABASE_NODE, Message::Query { number, part, ask }),
            None => {
                context.rule("fail", || "cannot process the order because it is malformed".to_owned());
                self.fail_lookup_or_current_order(context);
            }
        }
    }

    fn on_query_result(&mut self, answer: DatabaseResponse, context: &mut Context<'_>) {
        let Some(work) = &mut self.invocation else { return };
        match (&work.task, answer) {
            (_, DatabaseResponse::ConnectionRefused) => self.fail_lookup_or_current_order(context),
            (InvocationTask::Find { known, .. }, DatabaseResponse::Found { word }) => {
                let word = word.or_else(|| known.clone());
                self.finish_invocation(InvocationResult::Found { word }, context);
            }
            _ => {
                work.current_order_index += 1;
                self.process_lookup_or_next_order(context);
            }
        }
    }

    /// Handles a refused database connection or a malformed order. A lookup fails. An order fails its whole batch, is
    /// reported as failed on its own, or is wrongly reported as processed, depending on the retry policy and the
    /// injected bugs.
    fn fail_lookup_or_current_order(&mut self, context: &mut Context<'_>) {
        let potholes = context.settings().potholes;
        let Some(work) = &mut self.invocation else { return };
        let Some(order) = work.current_order().map(|order| order.id) else {
            context
                .rule("fail", || "fails the lookup because the database refused its connection".to_owned());
            return self.finish_invocation(InvocationResult::FunctionFailed, context);
        };
        // Without partial batch responses, the only way to report a failure is to fail the whole call.
        let lacks_partial_responses = context.settings().queue == QueueRetryPolicy::Sqs;
        if potholes.whole_batch || (lacks_partial_responses && !potholes.swallowed_error) {
            context.rule("fail", || format!("fails the whole batch because order {order} failed"));
            context.concerns(&order);
            return self.finish_invocation(InvocationResult::FunctionFailed, context);
        }
        if potholes.swallowed_error {
            context.rule("fail", || {
                format!("swallows the error, so order {order} will be reported as processed")
            });
            context.concerns(&order);
            context.report_fact(Fact::Swallows { order });
        } else {
            context
                .rule("fail", || format!("marks only order {order} as failed and continues with the batch"));
            work.failed_orders.push(order);
        }
        work.current_order_index += 1;
        self.process_lookup_or_next_order(context);
    }

    /// Aborts the invocation at its time limit. The function cannot report which orders it finished, so the timeout
    /// applies to its whole batch.
    fn on_function_timeout(&mut self, context: &mut Context<'_>) {
        if self.invocation.is_some() {
            let limit = context.settings().function_timeout;
            let reason = || format!("stops the function because it exceeded its timeout of {limit}");
            context.rule("timeout", reason);
            let counts = context.settings().timeout_counts_as_failure();
            let result = if counts { InvocationResult::FunctionFailed } else { InvocationResult::TimedOut };
            self.finish_invocation(result, context);
        }
    }

    fn finish_invocation(&mut self, outcome: InvocationResult, context: &mut Context<'_>) {
        let computed = self.invocation.take().map_or(Span::ZERO, |work| work.cpu_used);
        context.cancel_timer(Timer::FunctionTimeout);
        self.set_state(InstanceState::IdleAndWarm, context);
        context.send(PLATFORM_NODE, Message::Result { number: self.last_invocation_id, outcome, computed });
    }
}
