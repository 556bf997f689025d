//! A microservice that applies or compensates one step of each order. Both are idempotent, so the front end can retry.

use super::log::{DiskWrite, DurableState, ServerSet};
use super::message::{ClientResponse, Message};
use super::order::{EXTERNALLY_SUPPLIED_ITEM, Order, OrderId, OrderStep};
use super::shop_state::{OrderStepDecision, ShopState};
use super::{Architecture, Context, Event, Fact, GroupCommitJournal, NodeRole, Timer, UtilisationMeter};
use sim::prelude::*;

/// A request from the front end to apply or compensate one step of an order.
#[derive(Clone, Copy, Debug, Serialize)]
struct OrderStepRequest {
    from: ActorId,
    order_id: OrderId,
    order: Order,
    item_count: u32,
    unit_price: u64,
    is_compensation: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct Microservice {
    handled_step: OrderStep,
    journal: GroupCommitJournal,
    shop_state: ShopState,
    /// For each client, the reservation request that is waiting for a response from the external supplier.
    calls_awaiting_external_supplier: SortedMap<ActorId, OrderStepRequest>,
    utilisation_meter: UtilisationMeter,
}

impl Microservice {
    /// Recovers the service's state from its disk.
    pub fn start(
        step: OrderStep,
        disk: &DurableState,
        recovery: RecoveryInfo,
        context: &mut Context<'_>,
    ) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        context.report_fact(Fact::Serves { part: NodeRole::Service(step) });
        let (journal, shop_state) = (GroupCommitJournal::default(), disk.books.clone());
        let utilisation_meter = UtilisationMeter::start(context);
        let calls_awaiting_external_supplier = SortedMap::new();
        Self { handled_step: step, journal, shop_state, calls_awaiting_external_supplier, utilisation_meter }
    }

    pub fn step(&self) -> OrderStep {
        self.handled_step
    }

    pub fn utilisation_meter(&self) -> &UtilisationMeter {
        &self.utilisation_meter
    }

    pub fn shop_state(&self) -> &ShopState {
        &self.shop_state
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::Do { id, order, step, upto, price, undo } } => {
                self.utilisation_meter.spend_cpu_on_peer_messages(2, context);
                if step == self.handled_step {
                    let (order_id, item_count, unit_price, is_compensation) = (id, upto, price, undo);
                    let request =
                        OrderStepRequest { from, order_id, order, item_count, unit_price, is_compensation };
                    self.on_request(request, context);
                }
            }
            // Only the order service stores orders.
            Event::Message { from, message: Message::Lookup { number, whom, .. } }
                if self.handled_step == OrderStep::RecordOrder =>
            {
                self.utilisation_meter.spend_cpu_on_client_work(context.settings().read_time, context);
                self.utilisation_meter.record_read();
                let answer = ClientResponse::Found(self.shop_state.latest_order(whom).copied());
                let reply = Message::Reply { number, answer, at: 0, servers: ServerSet::default() };
                self.journal.send_when_durable(from, reply, context);
            }
            Event::Timer(Timer::Retransmit(client)) => {
                if let Some(call) = self.calls_awaiting_external_supplier.remove(&ActorId::client(client)) {
                    self.apply_step(call, context);
                }
            }
            Event::Timer(Timer::Metrics) => self.utilisation_meter.on_second_elapsed(context),
            Event::Synced(sync) => self.journal.on_synced(sync, context),
            _ => {}
        }
        self.journal.start_sync_if_idle(context);
    }

    /// Handles the front end's request to apply or undo this service's step of an order. Reserving the item that an external
    /// supplier provides first waits for that supplier, which a timer simulates. Other requests are served in the meantime.
    fn on_request(&mut self, request: OrderStepRequest, context: &mut Context<'_>) {
        let OrderStepRequest { order_id: id, order, item_count, unit_price, .. } = request;
        let reserves = self.handled_step == OrderStep::ReserveItems && !request.is_compensation;
        let needs_partner = reserves && order.good == EXTERNALLY_SUPPLIED_ITEM;
        let decision =
            || self.shop_state.evaluate_step(self.handled_step, id, &order, item_count, unit_price, false);
        if !(needs_partner && matches!(decision(), OrderStepDecision::New(_))) {
            return self.apply_step(request, context);
        }
        let before = self.calls_awaiting_external_supplier.insert(id.client, request);
        if before.is_none_or(|before| before.order_id != id || before.item_count != item_count) {
            let partner = context.settings().partner_latency;
            context.rule("step", || {
                format!("waits {partner} for the external partner that supplies {}", order.good)
            });
            context.set_timer(Timer::Retransmit(id.client.number()), partner);
        }
    }

    fn apply_step(&mut self, request: OrderStepRequest, context: &mut Context<'_>) {
        let OrderStepRequest { order_id: id, order, item_count: upto, is_compensation: undo, .. } = request;
        let (OrderId { client, number }, step) = (id, self.handled_step);
        self.utilisation_meter.spend_cpu_on_client_work(context.settings().step_time, context);
        let twice = context.settings().runs_old_code_version(Architecture::Microservices, context.me());
        let price = if step == OrderStep::LookUpPrice { order.unit_price() } else { request.unit_price };
        let found = match step {
            OrderStep::LookUpPrice => OrderStepDecision::Duplicate,
            _ if undo => self.shop_state.evaluate_compensation(step, id, &order),
            _ => self.shop_state.evaluate_step(step, id, &order, upto, price, twice),
        };
        match found {
            OrderStepDecision::Superseded => {
                return context.rule("step", || {
                    format!("ignores a call for order {number} from {client}, which has already finished")
                });
            }
            OrderStepDecision::Duplicate => context.rule("step", || match self.handled_step {
                OrderStep::LookUpPrice => format!("prices {} at {price} coins each", order.good),
                _ => format!("recognises a duplicate call for {client}'s order and only replies"),
            }),
            OrderStepDecision::New(change) => {
                self.shop_state.apply(&change);
                let (action, good) = (step.action_name(undo), order.good);
                context.rule("step", || match change.mark.coins {
                    0 => format!("applies “{action}” to {client}'s order and replies after fsync"),
                    coins => {
                        format!("charges {client} {coins} coins in total for {upto} × {good} at {price} each")
                    }
                });
                context.concerns(&id);
                self.journal.write(DiskWrite::Change(change), 0, context);
                let pieces = change.mark.pieces;
                context.report_fact(Fact::StepApplied { client, number, step, pieces, undone: undo });
                if let Some((coins, owed)) = self.shop_state.charged_vs_owed_if_different(id, &order) {
                    context.report_fact(Fact::Overcharges { client, coins, owed });
                }
            }
        }
        self.utilisation_meter.record_order();
        self.journal.send_when_durable(request.from, Message::Did { id, step, upto, price, undo }, context);
    }
}
