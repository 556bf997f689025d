//! The serverless platform. It dispatches lookups and orders to instances, starts and stops instances, and retries failures.
//!
//! Its view of each instance comes only from invocations and their results, so it can differ from the instance's real state.

use super::autoscaler::Autoscaler;
use super::database::saturating_u32;
use super::message::{InvocationResult, InvocationTask, Message, Order};
use super::settings::instance_node;
use super::store::{DurableOrderStore, InMemoryOrderStore, OrderId, OrderStoreDiskWrite};
use super::{Context, Event, Fact, Timer};
use InstanceSlotState::{Called, Idle, NotRunning, Unresponsive};
use InvocationResult::Done;
use InvocationTask::{Find, Orders, WarmUp};
use sim::prelude::*;
use std::collections::BTreeMap;

/// The first delay before the platform redelivers a postponed order: one that found no free instance, or whose instance stopped
/// responding. It doubles up to `MAX_POSTPONEMENT_DELAY`. AWS uses one second to five minutes.
const INITIAL_POSTPONEMENT_DELAY: Span = Span::millis(50);
/// The longest delay before the platform redelivers an order that keeps finding no free instance.
const MAX_POSTPONEMENT_DELAY: Span = Span::secs(5);
/// How long the platform sends no work to an unresponsive instance before it stops the instance and reuses its node.
const UNRESPONSIVE_INSTANCE_COOLDOWN: Span = Span::secs(5);

/// What the platform believes about one instance slot, which is a node that can run one function instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum InstanceSlotState {
    /// No instance is running in the slot.
    NotRunning,
    /// The instance was sent the invocation with this ID, and its result has not arrived yet.
    Called(u64),
    /// The instance is running and has no invocation.
    Idle,
    /// The instance returned no result in time. The platform sends it no work for a while, and then stops the instance, which
    /// frees the slot.
    Unresponsive,
}

/// How many times in a row an order was rescheduled because no instance was free or its instance stopped responding. Each time
/// doubles the next delay, but does not count as a failed attempt.
type PostponementCount = u32;

/// What the platform did with a new lookup or batch of orders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Admission {
    Invoked,
    Queued,
    Throttled,
}

#[derive(Clone, Debug, Serialize)]
struct DispatchedInvocation {
    slot_index: u16,
    task: InvocationTask,
    /// When the platform invoked the instance. With SQS, a failed order's redelivery is timed from this moment.
    invoked_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct FaasPlatform {
    order_store: InMemoryOrderStore,
    instance_slots: Vec<InstanceSlotState>,
    invocations_by_id: SortedMap<u64, DispatchedInvocation>,
    /// The orders that the platform has yet to send to a function, sorted by when they are due. The value is how many times in a
    /// row the order found no free instance or an unresponsive one, which determines its backoff.
    orders_by_due_time: BTreeMap<(Time, OrderId), PostponementCount>,
    /// When the batch that is being collected is due for delivery. Orders accepted before then join it, so that one
    /// invocation can serve several.
    next_batch_due_at: Time,
    /// After a batch finds no free instance, the platform delivers no orders until this time.
    order_delivery_paused_until: Time,
    /// The lookups and order batches that found no free instance, oldest first, each with the time it began waiting. It
    /// stays empty without an autoscaler, because such work is then rejected.
    tasks_awaiting_instance: VecDeque<(Time, InvocationTask)>,
    next_invocation_id: u64,
    autoscaler: Autoscaler,
    last_traced_instance_count: u32,
}

impl FaasPlatform {
    pub fn start(store: &DurableOrderStore, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Serves { database: false });
        let now = context.monotonic_time();
        let waits = store.queue.iter().filter(|(_, queued)| !queued.aside);
        let next_invocation_id = recovery.first_request_number() + 1;
        let mut platform = Self {
            order_store: InMemoryOrderStore::new(store),
            instance_slots: vec![NotRunning; context.settings().instances.into()],
            orders_by_due_time: waits.map(|(order, _)| ((now, *order), 0)).collect(),
            next_invocation_id,
            autoscaler: Autoscaler::new(context.settings()),
            ..Self::default()
        };
        if recovery.starts > 0 {
            // The restart lost all record of the running instances, so stop them all.
            let stop = Message::Stop { before: next_invocation_id };
            context.broadcast(context.settings().instance_nodes(), &stop);
        }
        context.set_timer(Timer::Sample, context.settings().sample_interval);
        platform.scale_to_desired_count(context);
        platform.dispatch_pending_work(context);
        platform
    }

    pub fn order_store(&self) -> &DurableOrderStore {
        &self.order_store.store
    }

    /// What the platform believes about each node that can run a function instance, in node order. The belief can be
    /// out of date, as after an instance crashes.
    pub fn instance_slots(&self) -> &[InstanceSlotState] {
        &self.instance_slots
    }

    /// Returns the task that an instance has been sent and has not yet answered, if any. `slot_state` is that instance's entry in
    /// [`Self::instance_slots`].
    pub fn in_flight_task(&self, slot_state: InstanceSlotState) -> Option<&InvocationTask> {
        let Called(number) = slot_state else { return None };
        self.invocations_by_id.get(&number).map(|running| &running.task)
    }

    /// The instance that is processing `order`, if any.
    pub fn instance_assigned_to_order(&self, order: OrderId) -> Option<ActorId> {
        let has = |running: &&DispatchedInvocation| running.task.orders().iter().any(|one| one.id == order);
        self.invocations_by_id.values().find(has).map(|running| instance_node(running.slot_index))
    }

    /// The number of instances that the platform believes are running.
    pub fn running_instance_count(&self) -> u32 {
        saturating_u32(self.instance_slots.iter().filter(|slot| matches!(slot, Called(_) | Idle)).count())
    }

    /// The number of lookups and order batches that are waiting for a free instance. It is 0 without an autoscaler,
    /// because the platform then rejects such work instead of queuing it.
    pub fn waiting_task_count(&self) -> u32 {
        saturating_u32(self.tasks_awaiting_instance.len())
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Idle(slot)) => {
                let (state, node) = (self.instance_slots.get(usize::from(slot)), instance_node(slot));
                if context.settings().uses_autoscaler() && state == Some(&Idle) {
                    context.set_timer(Timer::Idle(slot), context.settings().idle_timeout);
                } else {
                    context.rule("idle", || match state {
                        Some(Unresponsive) => format!("stops the unresponsive instance {node}"),
                        _ => format!("stops instance {node} because its idle timeout expired"),
                    });
                    self.stop_instance(slot, context);
                }
            }
            Event::Timer(Timer::Invocation(number)) => self.on_instance_unresponsive(number, context),
            Event::Timer(Timer::Sample) => self.sample_load_and_rescale(context),
            Event::Synced(sync) => return self.order_store.on_synced(sync),
            _ => {}
        }
        self.dispatch_pending_work(context);
    }

    fn on_message(&mut self, sender: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Order { request, order, word } => {
                if !self.order_store().queue.contains_key(&order) {
                    context.report_fact(Fact::Accepts { order, word: word.clone() });
                    self.order_store.write(OrderStoreDiskWrite::Accepts(order, word), context);
                    let now = context.monotonic_time();
                    if self.next_batch_due_at <= now {
                        self.next_batch_due_at = now + context.settings().batch_window;
                    }
                    self.orders_by_due_time.insert((self.next_batch_due_at, order), 0);
                    context.rule("accept", || {
                        let wait = self.next_batch_due_at.since(now).rounded();
                        format!("queues order {order}, whose batching window closes in {wait}")
                    });
                }
                // Acknowledge duplicates too, because the first acknowledgement may have been lost.
                self.order_store.send_when_durable(sender, Message::Accepted { request }, context);
            }
            Message::Find { request, order } => {
                let known = self.order_store().queue.get(&order).map(|queued| queued.word.clone());
                let task = Find { client: sender, request, order, known };
                if self.admit_task(task, context) == Admission::Throttled {
                    context.report_fact(Fact::Throttled { orders: 0 });
                    context.send(sender, Message::Refused { request, full: true });
                }
            }
            Message::Result { number, outcome, computed } => {
                self.on_result(number, outcome, computed, context)
            }
            _ => {}
        }
    }

    // --- instances ---

    /// Sends `task` to an instance. If none is free, the task is queued when there is an autoscaler, and is otherwise throttled.
    fn admit_task(&mut self, task: InvocationTask, context: &mut Context<'_>) -> Admission {
        let scaled = context.settings().uses_autoscaler();
        if self.tasks_awaiting_instance.is_empty() && self.try_invoke_instance(&task, context) {
            return Admission::Invoked;
        }
        context.rule("invoke", || {
            let verb = if scaled { "queues" } else { "throttles" };
            let running = self.running_instance_count();
            let silent = self.instance_slots.iter().filter(|slot| matches!(slot, Unresponsive)).count();
            let task = task.describe();
            format!("{verb} {task}, because no instance is free ({running} running, {silent} unresponsive)")
        });
        if !scaled {
            return Admission::Throttled;
        }
        self.tasks_awaiting_instance.push_back((context.monotonic_time(), task));
        Admission::Queued
    }

    /// Sends `task` to an idle instance or, if there is none and no autoscaler, starts an instance for it. Returns
    /// false if it can do neither.
    fn try_invoke_instance(&mut self, task: &InvocationTask, context: &mut Context<'_>) -> bool {
        let may_start = !context.settings().uses_autoscaler();
        let unused = || self.first_instance_slot_in_state(NotRunning).filter(|_| may_start);
        let Some(slot) = self.first_instance_slot_in_state(Idle).or_else(unused) else { return false };
        self.invoke_instance_in_slot(slot, task.clone(), context);
        true
    }

    /// Returns the index of the first instance slot (a node that can run one instance) that the platform believes is in `state`.
    fn first_instance_slot_in_state(&self, state: InstanceSlotState) -> Option<u16> {
        (0..).zip(&self.instance_slots).find(|(_, slot)| **slot == state).map(|(at, _)| at)
    }

    fn set_slot_state(&mut self, slot_index: u16, state: InstanceSlotState) {
        if let Some(slot) = self.instance_slots.get_mut(usize::from(slot_index)) {
            *slot = state;
        }
    }

    fn invoke_instance_in_slot(&mut self, slot: u16, task: InvocationTask, context: &mut Context<'_>) {
        context.rule("invoke", || {
            let (node, task, running) = (instance_node(slot), task.describe(), self.running_instance_count());
            match self.instance_slots.get(usize::from(slot)) {
                Some(Idle) => format!("reuses the idle instance {node} for {task}"),
                _ => format!("starts a new instance, {node}, for {task} ({running} already running)"),
            }
        });
        let number = self.next_invocation_id;
        self.next_invocation_id += 1;
        self.set_slot_state(slot, Called(number));
        context.cancel_timer(Timer::Idle(slot));
        context.set_timer(Timer::Invocation(number), context.settings().invocation_result_timeout());
        let invoked_at = context.monotonic_time();
        let invocation = DispatchedInvocation { slot_index: slot, task: task.clone(), invoked_at };
        self.invocations_by_id.insert(number, invocation);
        self.order_store.send_when_durable(instance_node(slot), Message::Invoke { number, task }, context);
    }

    /// Tells the instance in the slot with this index to stop, and marks the slot as free for a new instance.
    fn stop_instance(&mut self, slot_index: u16, context: &mut Context<'_>) {
        self.set_slot_state(slot_index, NotRunning);
        context.cancel_timer(Timer::Idle(slot_index));
        context.send(instance_node(slot_index), Message::Stop { before: self.next_invocation_id });
    }

    /// Starts instances, or stops idle ones, to match the autoscaler's desired count. Does nothing without an
    /// autoscaler.
    fn scale_to_desired_count(&mut self, context: &mut Context<'_>) {
        if !context.settings().uses_autoscaler() {
            return;
        }
        while self.running_instance_count() < self.autoscaler.wanted
            && let Some(slot) = self.first_instance_slot_in_state(NotRunning)
        {
            self.invoke_instance_in_slot(slot, WarmUp, context);
        }
        while self.running_instance_count() > self.autoscaler.wanted
            && let Some(slot) = self.first_instance_slot_in_state(Idle)
        {
            self.stop_instance(slot, context);
        }
    }

    fn warming_up_instance_count(&self) -> usize {
        self.invocations_by_id.values().filter(|running| running.task == WarmUp).count()
    }

    fn sample_load_and_rescale(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::Sample, context.settings().sample_interval);
        let (starting, now) = (saturating_u32(self.warming_up_instance_count()), context.monotonic_time());
        let ready = self.running_instance_count() - starting;
        let scales = self.autoscaler.recompute_desired_instances(ready, starting, now, context.settings());
        if context.settings().uses_autoscaler() {
            let (potholes, target) = (context.settings().potholes, context.settings().target_utilisation);
            let corrected = self.autoscaler.corrected_count(ready, context.settings());
            context.rule("autoscale", || {
                let remark = match corrected {
                    Some(count) => format!("although the load calls for {count}"),
                    None => "the recent maximum".to_owned(),
                };
                let metric = if potholes.scale_on_cpu { "CPU time alone" } else { "concurrent requests" };
                let counts = if potholes.count_starting { "counting" } else { "ignoring" };
                let need = pluralize(self.autoscaler.latest_desired_instances().into(), "instance");
                format!("computes a need for {need} from {metric} at {target} % utilisation ({ready} ready, {counts} {starting} starting), and scales to {}, {remark}", self.autoscaler.wanted)
            });
            context.report_fact(scales);
            self.scale_to_desired_count(context);
        }
    }

    fn on_result(&mut self, id: u64, outcome: InvocationResult, cpu_time: Span, context: &mut Context<'_>) {
        let Some(invocation) = self.invocations_by_id.remove(&id) else {
            return context.rule("result", || {
                format!("ignores a late result from invocation {}", sim::kit::strip_incarnation_bits(id))
            });
        };
        let DispatchedInvocation { slot_index: slot, task, invoked_at } = invocation;
        context.cancel_timer(Timer::Invocation(id));
        self.autoscaler.add_cpu_time(cpu_time);
        self.set_slot_state(slot, Idle);
        context.set_timer(Timer::Idle(slot), context.settings().idle_timeout);
        match (task, outcome) {
            (WarmUp, _) => {}
            (Find { client, request, .. }, outcome) => match outcome {
                InvocationResult::Found { word } => context.send(client, Message::Found { request, word }),
                _ => context.send(client, Message::Refused { request, full: false }),
            },
            (Orders(orders), outcome) => {
                for &Order { id, .. } in orders.iter() {
                    match &outcome {
                        Done { failed } if !failed.contains(&id) => self.dequeue_order(id, context),
                        InvocationResult::TimedOut => {
                            context.rule("result", || {
                                format!("will retry order {id} without counting the timeout as a failure")
                            });
                            let due = context.monotonic_time() + context.settings().backoff;
                            self.orders_by_due_time.insert((due, id), 0);
                        }
                        _ => self.on_failed_order_attempt(id, invoked_at, context),
                    }
                }
            }
        }
        self.scale_to_desired_count(context);
    }

    /// Handles an invocation that has had no result for longer than a function may run: marks its instance as unresponsive.
    fn on_instance_unresponsive(&mut self, invocation_id: u64, context: &mut Context<'_>) {
        let Some(invocation) = self.invocations_by_id.remove(&invocation_id) else { return };
        let DispatchedInvocation { slot_index: slot, task, invoked_at } = invocation;
        let silence = context.settings().invocation_result_timeout();
        context.rule("silence", || {
            let (node, silence) = (instance_node(slot), silence.rounded());
            format!("gives up on instance {node}, which has not responded for {silence}")
        });
        context.report_fact(Fact::Unresponsive { instance: instance_node(slot) });
        context.set_timer(Timer::Idle(slot), UNRESPONSIVE_INSTANCE_COOLDOWN);
        self.set_slot_state(slot, Unresponsive);
        match task {
            WarmUp => {}
            Find { client, request, .. } => context.send(client, Message::Refused { request, full: false }),
            Orders(orders) if context.settings().uses_sqs() => {
                orders.iter().for_each(|order| self.on_failed_order_attempt(order.id, invoked_at, context));
            }
            Orders(orders) => orders.iter().for_each(|it| self.postpone_order(it.id, 0, context)),
        }
        self.scale_to_desired_count(context);
    }

    // --- orders ---

    fn dequeue_order(&mut self, order: OrderId, context: &mut Context<'_>) {
        context.rule("result", || {
            format!("deletes order {order} because the function did not report it as failed")
        });
        self.order_store.write(OrderStoreDiskWrite::Handled(order), context);
        context.report_fact(Fact::Handled { order });
    }

    /// Counts the delivery made at `delivered_at` as a failed attempt, then schedules a retry or dead-letters the order.
    fn on_failed_order_attempt(&mut self, order: OrderId, delivered_at: Time, context: &mut Context<'_>) {
        self.order_store.write(OrderStoreDiskWrite::Failed(order), context);
        let Some(queued) = self.order_store().queue.get(&order) else { return };
        let (runs, word) = (queued.runs, queued.word.clone());
        let limit = context.settings().max_attempts;
        if runs >= limit {
            context.rule("retry", || {
                format!("dead-letters order {order} because attempt {runs} of {limit} failed")
            });
            self.order_store.write(OrderStoreDiskWrite::SetsAside(order), context);
            return context.report_fact(Fact::DeadLettered { order, word });
        }
        context.report_fact(Fact::RetryScheduled { order, runs });
        let (settings, now) = (context.settings(), context.monotonic_time());
        let backoff = || settings.backoff * (1 << (runs - 1).min(20));
        let due =
            if settings.uses_sqs() { delivered_at + settings.visibility_timeout } else { now + backoff() };
        context.rule("retry", || {
            let wait = due.since(now).rounded();
            format!("will retry order {order} in {wait}, because attempt {runs} of {limit} failed")
        });
        self.orders_by_due_time.insert((due, order), 0);
    }

    /// Schedules an order's redelivery without counting a failed attempt. `postponements` is how many times in a row it
    /// was already put off; each doubles the delay, up to `MAX_POSTPONEMENT_DELAY`.
    fn postpone_order(&mut self, order: OrderId, postponements: u32, context: &mut Context<'_>) {
        let wait = (INITIAL_POSTPONEMENT_DELAY * (1 << postponements.min(20))).min(MAX_POSTPONEMENT_DELAY);
        self.orders_by_due_time.insert((context.monotonic_time() + wait, order), postponements + 1);
    }

    /// Invokes instances on batches of the queued orders that are due, until a batch is rejected because no instance is free.
    /// Then sets the timer for the next delivery.
    fn deliver_due_orders(&mut self, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        let is_due = |orders: &BTreeMap<(Time, _), _>| orders.keys().next().is_some_and(|due| due.0 <= now);
        while self.order_delivery_paused_until <= now && is_due(&self.orders_by_due_time) {
            let mut taken: Vec<(OrderId, u32)> = Vec::new();
            while saturating_u32(taken.len()) < context.settings().batch_size
                && is_due(&self.orders_by_due_time)
            {
                let next = self.orders_by_due_time.pop_first();
                taken.extend(next.map(|((_, order), before)| (order, before)));
            }
            let queue = &self.order_store().queue;
            let order = |(id, _): &(OrderId, u32)| Some(Order { id: *id, word: queue.get(id)?.word.clone() });
            let orders = taken.iter().filter_map(order).collect();
            if self.admit_task(Orders(orders), context) != Admission::Throttled {
                continue;
            }
            self.order_delivery_paused_until = now + INITIAL_POSTPONEMENT_DELAY;
            context.report_fact(Fact::Throttled { orders: saturating_u32(taken.len()) });
            for (order, before) in taken {
                if context.settings().potholes.count_throttles || context.settings().uses_sqs() {
                    context.rule("poll", || {
                        format!("counts the throttling of order {order} as a failed attempt")
                    });
                    context.concerns(&order);
                    self.on_failed_order_attempt(order, now, context);
                } else {
                    context.rule("poll", || {
                        format!("postpones the throttled order {order} without counting an attempt")
                    });
                    self.postpone_order(order, before, context);
                }
            }
        }
        if let Some(((at, _), _)) = self.orders_by_due_time.first_key_value() {
            context.set_timer(Timer::Poll, (*at).max(self.order_delivery_paused_until).since(now));
        }
    }

    /// Sends waiting work to free instances, and then tells the autoscaler the resulting load. Lookups (clients' reads of an
    /// order) and batches that already await an instance go first, followed by new batches of the orders that are due. A lookup
    /// that has waited longer than the function timeout is refused with HTTP 429 (too many requests).
    fn dispatch_pending_work(&mut self, context: &mut Context<'_>) {
        let (now, max_wait) = (context.monotonic_time(), context.settings().function_timeout);
        while let Some((since, task)) = self.tasks_awaiting_instance.front().cloned() {
            match task {
                Find { client, request, .. } if now.since(since) > max_wait => {
                    context.send(client, Message::Refused { request, full: true });
                }
                task if !self.try_invoke_instance(&task, context) => break,
                _ => {}
            }
            self.tasks_awaiting_instance.pop_front();
        }
        self.deliver_due_orders(context);
        let at_work = self.invocations_by_id.len() - self.warming_up_instance_count();
        self.autoscaler.record_concurrency((at_work + self.tasks_awaiting_instance.len()) as u64, now);
        let instances = self.running_instance_count();
        if self.last_traced_instance_count != instances {
            self.last_traced_instance_count = instances;
            context.report_fact(Fact::Instances { instances });
        }
    }
}
