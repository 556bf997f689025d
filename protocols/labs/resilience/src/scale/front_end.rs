//! The microservices' front end. It accepts orders and calls the services in series under one deadline. A late order is rolled
//! back, unless its record step may have started; from then on the order only rolls forward.
//!
//! Orders in progress are persisted and resumed after a restart, so none is left half done. A client's next order starts only
//! after its previous order has finished.

use super::log::{DiskWrite, DurableState, ServerSet};
use super::message::{ClientResponse, Message};
use super::order::{Order, OrderId, OrderStep};
use super::{Context, Event, Fact, GroupCommitJournal, NodeRole, Settings, Timer, UtilisationMeter};
use sim::prelude::*;

pub use super::order::{OrderRecord, OrderStage};

/// The outstanding service call of an order.
#[derive(Clone, Copy, Debug, Serialize)]
struct PendingServiceCall {
    step: OrderStep,
    item_count: u32,
    /// The price per item, once the pricing service has responded.
    unit_price: u64,
    deadline: Time,
    /// Whether the order may still be rolled back. That is safe only while its final step, recording the order, has certainly not
    /// run. This is therefore false once that step is requested and after a restart, and also once a rollback has begun.
    can_roll_back: bool,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct FrontEnd {
    journal: GroupCommitJournal,
    latest_order_by_client: SortedMap<ActorId, OrderRecord>,
    pending_call_by_client: SortedMap<ActorId, PendingServiceCall>,
    /// The clients whose orders are waiting for another order to finish. Orders wait only under the `single_queue` pothole, an
    /// injected bug that makes the front end process one order at a time.
    queued_clients: VecDeque<ActorId>,
    utilisation_meter: UtilisationMeter,
}

impl FrontEnd {
    /// Recovers from the disk and resumes all unfinished orders.
    pub fn start(disk: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        context.report_fact(Fact::Serves { part: NodeRole::FrontEnd });
        let mut front = Self { utilisation_meter: UtilisationMeter::start(context), ..Self::default() };
        front.latest_order_by_client = disk.cases.clone();
        for (client, _) in disk.cases.iter().filter(|(_, record)| !record.is_finished()) {
            front.start_order(*client, false, context);
        }
        front
    }

    pub fn utilisation_meter(&self) -> &UtilisationMeter {
        &self.utilisation_meter
    }

    /// Returns (the number of orders in progress, the number of orders waiting to start).
    pub fn running_and_queued_counts(&self) -> (usize, usize) {
        (self.pending_call_by_client.len(), self.queued_clients.len())
    }

    pub fn latest_orders(&self) -> impl Iterator<Item = (ActorId, &OrderRecord)> {
        self.latest_order_by_client.iter().map(|(client, record)| (*client, record))
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::Buy { number, order } } => {
                self.on_order(from, number, order, context)
            }
            Event::Message { message, .. } => self.on_step_response(message, context),
            Event::Timer(Timer::Retransmit(client)) => self.on_call_timeout(ActorId::client(client), context),
            Event::Timer(Timer::Metrics) => self.utilisation_meter.on_second_elapsed(context),
            Event::Synced(sync) => self.journal.on_synced(sync, context),
            _ => {}
        }
        self.journal.start_sync_if_idle(context);
    }

    fn on_order(&mut self, client: ActorId, number: u64, order: Order, context: &mut Context<'_>) {
        match self.latest_order_by_client.get(&client) {
            Some(record) if record.number == number && record.is_finished() => {
                return self.reply_to_client(client, context);
            }
            Some(record) if record.number >= number => return,
            Some(record) if !record.is_finished() => {
                return context.rule("begin", || {
                    format!("ignores the order because {client}'s previous order has not finished")
                });
            }
            _ => {}
        }
        self.persist_order(client, OrderRecord { number, order, stage: OrderStage::InProgress }, context);
        let running = self.pending_call_by_client.len();
        if context.settings().potholes.single_queue && running > 0 {
            self.queued_clients.push_back(client);
            context.rule("begin", || {
                let place = self.queued_clients.len();
                format!("queues {client}'s order at position {place} instead of beginning it, because another order is in progress")
            });
            context.concerns(&OrderId { client, number });
        } else {
            context.rule("begin", || {
                format!("begins {client}'s order at once, with {running} already in progress")
            });
            self.start_order(client, true, context);
        }
    }

    fn persist_order(&mut self, client: ActorId, record: OrderRecord, context: &mut Context<'_>) {
        self.latest_order_by_client.insert(client, record);
        self.journal.write(DiskWrite::Case(client, record), 0, context);
    }

    fn start_order(&mut self, client: ActorId, can_roll_back: bool, context: &mut Context<'_>) {
        let Some(record) = self.latest_order_by_client.get(&client).copied() else { return };
        let is_undoing = record.stage == OrderStage::RollingBack;
        let step = if is_undoing { OrderStep::ChargeClient } else { OrderStep::LookUpPrice };
        let deadline = context.monotonic_time() + context.settings().deadline;
        let item_count = context.settings().handled_item_target_for_call(0, record.order.pieces);
        let call = PendingServiceCall { step, item_count, unit_price: 0, deadline, can_roll_back };
        self.pending_call_by_client.insert(client, call);
        self.send_service_call(client, context);
    }

    /// Sends or resends the current call of this client's order.
    fn send_service_call(&mut self, client: ActorId, context: &mut Context<'_>) {
        let Some(record) = self.latest_order_by_client.get(&client) else { return };
        let Some(call) = self.pending_call_by_client.get(&client) else { return };
        let (id, order) = (OrderId { client, number: record.number }, record.order);
        let PendingServiceCall { step, item_count: upto, unit_price: price, .. } = *call;
        let (service, undo) = (Settings::service_node(step), record.stage == OrderStage::RollingBack);
        self.utilisation_meter.spend_cpu_on_peer_messages(1, context);
        context.rule("call", || {
            let items = if undo { String::new() } else { format!(" up to item {upto} of {}", order.pieces) };
            let lapse = if !undo && upto < order.pieces { ", instead of all items in one call" } else { "" };
            format!("asks {service} to {} {client}'s order{items}{lapse}", step.action_name(undo))
        });
        context.concerns(&id);
        self.journal.send_when_durable(service, Message::Do { id, order, step, upto, price, undo }, context);
        context.set_timer(Timer::Retransmit(client.number()), context.settings().retransmit_timeout);
    }

    fn on_call_timeout(&mut self, client: ActorId, context: &mut Context<'_>) {
        if !self.try_roll_back_overdue_order(client, context) {
            self.send_service_call(client, context);
        }
    }

    /// Starts a rollback if the order has missed its deadline and can still be undone. Returns true if it did.
    fn try_roll_back_overdue_order(&mut self, client: ActorId, context: &mut Context<'_>) -> bool {
        let Some(&record) = self.latest_order_by_client.get(&client) else { return false };
        let Some(call) = self.pending_call_by_client.get_mut(&client) else { return false };
        if !call.can_roll_back || context.monotonic_time() < call.deadline {
            return false;
        }
        (call.can_roll_back, call.step) = (false, OrderStep::ChargeClient);
        let deadline = context.settings().deadline;
        context.rule("undo", || {
            format!("rolls back {client}'s order, which is still unrecorded after its deadline of {deadline}")
        });
        context.report_fact(Fact::Cancels { client, number: record.number });
        self.persist_order(client, OrderRecord { stage: OrderStage::RollingBack, ..record }, context);
        self.send_service_call(client, context);
        true
    }

    fn on_step_response(&mut self, response: Message, context: &mut Context<'_>) {
        let Message::Did { id, step, upto: item_count, price, undo } = response else { return };
        self.utilisation_meter.spend_cpu_on_peer_messages(1, context);
        let latest = self.latest_order_by_client.get(&id.client);
        let Some(&record) = latest.filter(|record| record.number == id.number) else { return };
        let Some(call) = self.pending_call_by_client.get_mut(&id.client) else { return };
        let undoing = record.stage == OrderStage::RollingBack;
        if call.step != step || undo != undoing || (!undo && item_count != call.item_count) {
            return context.rule("call", || {
                "ignores a late response to a call that it is no longer waiting for".to_owned()
            });
        }
        if undoing {
            // Compensate in reverse order.
            if step != OrderStep::ChargeClient {
                return self.finish_order(id.client, OrderStage::RolledBack, context);
            }
            call.step = OrderStep::ReserveItems;
            return self.send_service_call(id.client, context);
        }
        call.unit_price = price;
        if self.try_roll_back_overdue_order(id.client, context) {
            return;
        }
        let Some(call) = self.pending_call_by_client.get_mut(&id.client) else { return };
        let pieces = record.order.pieces;
        if item_count < pieces {
            call.item_count = context.settings().handled_item_target_for_call(item_count, pieces);
        } else if let Some(next) = step.next() {
            (call.step, call.item_count) = (next, context.settings().handled_item_target_for_call(0, pieces));
        } else {
            return self.finish_order(id.client, OrderStage::Completed, context);
        }
        call.can_roll_back &= call.step != OrderStep::RecordOrder;
        self.send_service_call(id.client, context);
    }

    fn finish_order(&mut self, client: ActorId, stage: OrderStage, context: &mut Context<'_>) {
        let Some(record) = self.latest_order_by_client.get(&client).copied() else { return };
        self.pending_call_by_client.remove(&client);
        context.cancel_timer(Timer::Retransmit(client.number()));
        self.persist_order(client, OrderRecord { stage, ..record }, context);
        let done = stage == OrderStage::Completed;
        context.report_fact(Fact::Ends { client, number: record.number, pieces: record.order.pieces, done });
        if done {
            self.utilisation_meter.record_order();
        }
        self.reply_to_client(client, context);
        // If the pothole has been turned off, start all the orders that are still queued.
        let one_by_one = context.settings().potholes.single_queue;
        while (!one_by_one || self.pending_call_by_client.is_empty())
            && let Some(next) = self.queued_clients.pop_front()
        {
            self.start_order(next, true, context);
        }
    }

    /// Tells the client whether its latest order completed or was rolled back, without waiting for that outcome to be synced to
    /// disk. This is safe because, if a crash loses the write, the resumed order reaches the same outcome.
    fn reply_to_client(&self, client: ActorId, context: &mut Context<'_>) {
        let Some(record) = self.latest_order_by_client.get(&client) else { return };
        let is_done = record.stage == OrderStage::Completed;
        let answer = if is_done { ClientResponse::OrderCompleted } else { ClientResponse::OrderRolledBack };
        let reply = Message::Reply { number: record.number, answer, at: 0, servers: ServerSet::default() };
        context.send(client, reply);
    }
}
