//! The serverless platform. It dispatches lookups and orders to instances, starts and stops instances, and retries failures.
//!
//! Its view of each instance comes only from invocations and their results, so it can differ from the instance's real state.

use super::autoscaler::Autoscaler;
use super::database::saturating_u32;
use super::message::{InvocationResult, InvocationTask, Message, Order};
use super::settings::instance_node;
use super::store::{BufferedOrderStore, DurableOrderStore, OrderId, OrderStoreDiskWrite};
use super::{Context, Event, Fact, Timer};
use InstanceSlotState::{Called, Idle, NotRunning, Unresponsive};
use InvocationTask::{Find, Orders, WarmUp};
use sim::prelude::*;
use std::collections::VecDeque;

/// The first delay before redelivering an order that was throttled or whose instance stopped responding. It doubles up
/// to `MAX_ORDER_RETRY_BACKOFF`. AWS uses one second to five minutes.
const INITIAL_ORDER_RETRY_BACKOFF: Span = Span::millis(50);
const MAX_ORDER_RETRY_BACKOFF: Span = Span::secs(5);

/// What the platform believes about one instance slot, which is a node that can run one function instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum InstanceSlotState {
    /// No instance is running in the slot.
    NotRunning,
    /// The instance was sent the invocation with this ID, and its result has not arrived yet.
    Called(u64),
    /// The instance is running and has no invocation.
    Idle,
    /// The instance returned no result in time. The platform leaves the slot unused for a while, then stops it.
    Unresponsive,
}

#[derive(Clone, Debug, Serialize)]
struct DispatchedInvocation {
    slot_index: u16,
    task: InvocationTask,
    /// When the instance was invoked.
    invoked_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct FaasPlatform {
    order_store: BufferedOrderStore,
    instance_slots: Vec<InstanceSlotState>,
    running_invocations: SortedMap<u64, DispatchedInvocation>,
    /// The orders awaiting delivery, keyed by when they are due. Each value counts the order's consecutive
    /// postponements, which set its backoff.
    delivery_schedule: SortedMap<(Time, OrderId), u32>,
    /// When newly accepted orders become due. Orders that arrive before then are delivered together.
    batch_window_closes_at: Time,
    /// After a batch finds no free instance, the platform delivers no orders until this time.
    order_delivery_paused_until: Time,
    /// Tasks waiting for an instance, with their arrival times. Used only with an autoscaler.
    tasks_awaiting_instance: VecDeque<(Time, InvocationTask)>,
    next_invocation_id: u64,
    autoscaler: Autoscaler,
    reported_instance_count: u32,
}

impl FaasPlatform {
    pub fn start(store: &DurableOrderStore, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Serves { database: false });
        let now = context.monotonic_time();
        let waits = store.queue.iter().filter(|(_, queued)| !queued.aside);
        let next_invocation_id = recovery.first_request_number() + 1;
        let mut platform = Self {
            order_store: BufferedOrderStore::new(store),
            instance_slots: vec![NotRunning; context.settings().instances.into()],
            delivery_schedule: waits.map(|(order, _)| ((now, *order), 0)).collect(),
            next_invocation_id,
            autoscaler: Autoscaler::new(context.settings()),
            ..Self::default()
        };
        if recovery.starts > 0 {
            // The restart lost all record of the running instances, so stop them all.
            let stop = Message::Stop { before: next_invocation_id };
            context.broadcast(context.settings().instance_nodes(), &stop);
        }
        context.set_timer(Timer::TakeAutoscalerSample, context.settings().sample);
        platform.scale_to_desired(context);
        platform.dispatch_pending_work(context);
        platform
    }

    pub fn order_store(&self) -> &DurableOrderStore {
        &self.order_store.store
    }

    /// The platform's view of every instance slot.
    pub fn instance_slots(&self) -> &[InstanceSlotState] {
        &self.instance_slots
    }

    /// The task of the invocation that is outstanding in this slot, if any.
    pub fn task_in_slot(&self, slot: InstanceSlotState) -> Option<&InvocationTask> {
        let Called(number) = slot else { return None };
        self.running_invocations.get(&number).map(|running| &running.task)
    }

    /// The instance that is processing `order`, if any.
    pub fn instance_handling(&self, order: OrderId) -> Option<ActorId> {
        let has = |running: &&DispatchedInvocation| running.task.orders().iter().any(|one| one.id == order);
        self.running_invocations.values().find(has).map(|running| instance_node(running.slot_index))
    }

    /// The number of instances that the platform believes are running.
    pub fn running_instance_count(&self) -> u32 {
        saturating_u32(self.instance_slots.iter().filter(|slot| matches!(slot, Called(_) | Idle)).count())
    }

    /// The number of tasks that are waiting for an instance.
    pub fn waiting_task_count(&self) -> u32 {
        saturating_u32(self.tasks_awaiting_instance.len())
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Idle(slot)) => {
                let (state, node) = (self.instance_slots.get(usize::from(slot)), instance_node(slot));
                if context.settings().uses_autoscaler() && state == Some(&Idle) {
                    context.set_timer(Timer::Idle(slot), context.settings().idle);
                } else {
                    context.rule("idle", || match state {
                        Some(Unresponsive) => format!("stops the unresponsive instance {node}"),
                        _ => format!("stops instance {node} because its idle timeout expired"),
                    });
                    self.stop_instance(slot, context);
                }
            }
            Event::Timer(Timer::Silence(number)) => self.on_instance_unresponsive(number, context),
            Event::Timer(Timer::TakeAutoscalerSample) => self.run_autoscaler(context),
            Event::Synced(sync) => return self.order_store.on_synced(sync),
            _ => {}
        }
        self.dispatch_pending_work(context);
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Order { request, order, word } => {
                if !self.order_store().queue.contains_key(&order) {
                    context.report_fact(Fact::Accepts { order, word: word.clone() });
                    self.order_store.write(OrderStoreDiskWrite::Accepts(order, word), context);
                    let now = context.monotonic_time();
                    if self.batch_window_closes_at <= now {
                        self.batch_window_closes_at = now + context.settings().gather;
                    }
                    self.delivery_schedule.insert((self.batch_window_closes_at, order), 0);
                    context.rule("accept", || {
                        let wait = self.batch_window_closes_at.since(now).rounded();
                        format!("queues order {order}, whose batching window closes in {wait}")
                    });
                }
                // Acknowledge duplicates too, because the first acknowledgement may have been lost.
                self.order_store.send_when_durable(from, Message::Accepted { request }, context);
            }
            Message::Find { request, order } => {
                let known = self.order_store().queue.get(&order).map(|queued| queued.word.clone());
                let task = Find { client: from, request, order, known };
                if !self.try_invoke_or_enqueue(task, context) {
                    context.report_fact(Fact::Throttled { orders: 0 });
                    context.send(from, Message::Refused { request, full: true });
                }
            }
            Message::Return { number, outcome, computed } => {
                self.on_result(number, outcome, computed, context)
            }
            _ => {}
        }
    }

    // --- instances ---

    /// Sends `task` to an instance. If none is free, queues the task when there is an autoscaler, and otherwise returns
    /// false, which means that the task is throttled.
    fn try_invoke_or_enqueue(&mut self, task: InvocationTask, context: &mut Context<'_>) -> bool {
        let scaled = context.settings().uses_autoscaler();
        if self.tasks_awaiting_instance.is_empty() && self.try_invoke_instance(&task, context) {
            return true;
        }
        context.rule("invoke", || {
            let verb = if scaled { "queues" } else { "throttles" };
            let running = self.running_instance_count();
            format!("{verb} {}, because no instance is free ({running} running)", task.describe())
        });
        if scaled {
            self.tasks_awaiting_instance.push_back((context.monotonic_time(), task));
        }
        scaled
    }

    /// Invokes an idle instance or, without an autoscaler, starts a new one. Returns false if no instance is available.
    fn try_invoke_instance(&mut self, task: &InvocationTask, context: &mut Context<'_>) -> bool {
        let may_start = !context.settings().uses_autoscaler();
        let unused = || self.find_slot_in_state(NotRunning).filter(|_| may_start);
        let Some(slot) = self.find_slot_in_state(Idle).or_else(unused) else { return false };
        self.invoke_instance_in_slot(slot, task.clone(), context);
        true
    }

    fn find_slot_in_state(&self, state: InstanceSlotState) -> Option<u16> {
        (0..).zip(&self.instance_slots).find(|(_, slot)| **slot == state).map(|(at, _)| at)
    }

    fn set_slot(&mut self, index: u16, state: InstanceSlotState) {
        if let Some(slot) = self.instance_slots.get_mut(usize::from(index)) {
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
        self.set_slot(slot, Called(number));
        context.cancel_timer(Timer::Idle(slot));
        context.set_timer(Timer::Silence(number), context.settings().invocation_result_timeout());
        let invoked_at = context.monotonic_time();
        let invocation = DispatchedInvocation { slot_index: slot, task: task.clone(), invoked_at };
        self.running_invocations.insert(number, invocation);
        self.order_store.send_when_durable(instance_node(slot), Message::Call { number, task }, context);
    }

    /// Stops an instance and frees its slot.
    fn stop_instance(&mut self, slot: u16, context: &mut Context<'_>) {
        self.set_slot(slot, NotRunning);
        context.cancel_timer(Timer::Idle(slot));
        context.send(instance_node(slot), Message::Stop { before: self.next_invocation_id });
    }

    /// Starts instances, or stops idle ones, to match the autoscaler's desired count.
    fn scale_to_desired(&mut self, context: &mut Context<'_>) {
        if !context.settings().uses_autoscaler() {
            return;
        }
        while self.running_instance_count() < self.autoscaler.wanted
            && let Some(slot) = self.find_slot_in_state(NotRunning)
        {
            self.invoke_instance_in_slot(slot, WarmUp, context);
        }
        while self.running_instance_count() > self.autoscaler.wanted
            && let Some(slot) = self.find_slot_in_state(Idle)
        {
            self.stop_instance(slot, context);
        }
    }

    fn starting_instance_count(&self) -> usize {
        self.running_invocations.values().filter(|running| running.task == WarmUp).count()
    }

    fn run_autoscaler(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::TakeAutoscalerSample, context.settings().sample);
        let (starting, now) = (saturating_u32(self.starting_instance_count()), context.monotonic_time());
        let ready = self.running_instance_count() - starting;
        let scales = self.autoscaler.take_sample(ready, starting, now, context.settings());
        if context.settings().uses_autoscaler() {
            let (potholes, target) = (context.settings().potholes, context.settings().target);
            context.rule("autoscale", || {
                let metric = if potholes.scale_on_cpu { "CPU time alone" } else { "concurrent requests" };
                let counts = if potholes.count_starting { "counting" } else { "ignoring" };
                let need = pluralize(self.autoscaler.latest_desired_count().into(), "instance");
                format!("computes a need for {need} from {metric} at {target} % utilisation ({ready} ready, {counts} {starting} starting), and scales to {}, the recent maximum", self.autoscaler.wanted)
            });
            context.report_fact(scales);
            self.scale_to_desired(context);
        }
    }

    fn on_result(&mut self, id: u64, outcome: InvocationResult, cpu_time: Span, context: &mut Context<'_>) {
        let Some(invocation) = self.running_invocations.remove(&id) else {
            return context.rule("result", || {
                format!("ignores a late result from invocation {}", sim::kit::strip_incarnation(id))
            });
        };
        let DispatchedInvocation { slot_index: slot, task, invoked_at } = invocation;
        context.cancel_timer(Timer::Silence(id));
        self.autoscaler.add_cpu_time(cpu_time);
        self.set_slot(slot, Idle);
        context.set_timer(Timer::Idle(slot), context.settings().idle);
        match (task, outcome) {
            (WarmUp, _) => {}
            (Find { client, request, .. }, outcome) => match outcome {
                InvocationResult::Found { word } => context.send(client, Message::Found { request, word }),
                _ => context.send(client, Message::Refused { request, full: false }),
            },
            (Orders(orders), outcome) => {
                for &Order { id, .. } in orders.iter() {
                    match &outcome {
                        InvocationResult::Done { failed } if !failed.contains(&id) => {
                            self.delete_order(id, context)
                        }
                        InvocationResult::TimedOut => {
                            context.rule("result", || {
                                format!("will retry order {id} without counting the timeout as a failure")
                            });
                            let due = context.monotonic_time() + context.settings().again;
                            self.delivery_schedule.insert((due, id), 0);
                        }
                        _ => self.on_failed_order_attempt(id, invoked_at, context),
                    }
                }
            }
        }
        self.scale_to_desired(context);
    }

    /// Handles an invocation that has had no result for longer than a function may run: marks its instance as unresponsive.
    fn on_instance_unresponsive(&mut self, invocation_id: u64, context: &mut Context<'_>) {
        let Some(invocation) = self.running_invocations.remove(&invocation_id) else { return };
        let DispatchedInvocation { slot_index: slot, task, invoked_at } = invocation;
        let silence = context.settings().invocation_result_timeout();
        context.rule("silence", || {
            let (node, silence) = (instance_node(slot), silence.rounded());
            format!("gives up on instance {node}, which has not responded for {silence}")
        });
        context.report_fact(Fact::Silent { instance: instance_node(slot) });
        context.set_timer(Timer::Idle(slot), MAX_ORDER_RETRY_BACKOFF);
        self.set_slot(slot, Unresponsive);
        match task {
            WarmUp => {}
            Find { client, request, .. } => context.send(client, Message::Refused { request, full: false }),
            Orders(orders) if context.settings().uses_sqs() => {
                orders.iter().for_each(|order| self.on_failed_order_attempt(order.id, invoked_at, context));
            }
            Orders(orders) => orders.iter().for_each(|it| self.postpone_order(it.id, 0, context)),
        }
        self.scale_to_desired(context);
    }

    // --- orders ---

    fn delete_order(&mut self, order: OrderId, context: &mut Context<'_>) {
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
        let limit = context.settings().runs;
        if runs >= limit {
            context.rule("retry", || {
                format!("dead-letters order {order} because attempt {runs} of {limit} failed")
            });
            self.order_store.write(OrderStoreDiskWrite::SetsAside(order), context);
            return context.report_fact(Fact::SetAside { order, word });
        }
        context.report_fact(Fact::Returns { order, runs });
        let (settings, now) = (context.settings(), context.monotonic_time());
        let backoff = || settings.again * (1 << (runs - 1).min(20));
        let due = if settings.uses_sqs() { delivered_at + settings.visibility } else { now + backoff() };
        context.rule("retry", || {
            let wait = due.since(now).rounded();
            format!("will retry order {order} in {wait}, because attempt {runs} of {limit} failed")
        });
        self.delivery_schedule.insert((due, order), 0);
    }

    /// Schedules an order's redelivery without using up an attempt. The delay doubles with each of the `earlier`
    /// postponements.
    fn postpone_order(&mut self, order: OrderId, earlier: u32, context: &mut Context<'_>) {
        let wait = (INITIAL_ORDER_RETRY_BACKOFF * (1 << earlier.min(20))).min(MAX_ORDER_RETRY_BACKOFF);
        self.delivery_schedule.insert((context.monotonic_time() + wait, order), earlier + 1);
    }

    /// Sends the queued orders that are due to instances, in batches, until a batch is throttled. Then sets the timer
    /// for the next delivery.
    fn deliver_due_orders(&mut self, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        let is_due = |orders: &SortedMap<(Time, _), _>| orders.keys().next().is_some_and(|due| due.0 <= now);
        while self.order_delivery_paused_until <= now && is_due(&self.delivery_schedule) {
            let mut taken: Vec<(OrderId, u32)> = Vec::new();
            while saturating_u32(taken.len()) < context.settings().batch && is_due(&self.delivery_schedule) {
                let next = self.delivery_schedule.pop_first();
                taken.extend(next.map(|((_, order), before)| (order, before)));
            }
            let queue = &self.order_store().queue;
            let order = |(id, _): &(OrderId, u32)| Some(Order { id: *id, word: queue.get(id)?.word.clone() });
            let orders = taken.iter().filter_map(order).collect();
            if self.try_invoke_or_enqueue(Orders(orders), context) {
                continue;
            }
            self.order_delivery_paused_until = now + INITIAL_ORDER_RETRY_BACKOFF;
            context.report_fact(Fact::Throttled { orders: saturating_u32(taken.len()) });
            for (order, before) in taken {
                if context.settings().potholes.throttled_is_tried || context.settings().uses_sqs() {
                    context.rule("poll", || {
                        format!("counts the throttling of order {order} as a failed attempt")
                    });
                    self.on_failed_order_attempt(order, now, context);
                } else {
                    context.rule("poll", || {
                        format!("postpones the throttled order {order} without counting an attempt")
                    });
                    self.postpone_order(order, before, context);
                }
            }
        }
        if let Some(((at, _), _)) = self.delivery_schedule.first_key_value() {
            context.set_timer(Timer::PollQueue, (*at).max(self.order_delivery_paused_until).since(now));
        }
    }

    /// Gives free instances the waiting tasks and then the due orders, and records the resulting load. A lookup that
    /// has waited longer than the function timeout is refused with a 429 error.
    fn dispatch_pending_work(&mut self, context: &mut Context<'_>) {
        let (now, max_wait) = (context.monotonic_time(), context.settings().limit);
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
        let at_work = self.running_invocations.len() - self.starting_instance_count();
        self.autoscaler.record_concurrency((at_work + self.tasks_awaiting_instance.len()) as u64, now);
        let instances = self.running_instance_count();
        if self.reported_instance_count != instances {
            self.reported_instance_count = instances;
            context.report_fact(Fact::Instances { instances });
        }
    }
}

crate::deprecated::aliases!(functions::platform);
