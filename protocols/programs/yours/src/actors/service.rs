//! Maelstrom's services (`lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`) as actors.
//!
//! A run has the services that its program names. They are numbered after the clients, so they never crash, and a partition
//! between nodes leaves them reachable. Their messages can still be lost, delayed or duplicated.

use super::budgets::RunBudgets;
use super::limits::SERVICE_CAPACITY_BYTES;
use super::message::Message;
use crate::checks::maelstrom;
use crate::{Context, Event, Timer};
use serde_json::{Value as Json, json};
use sim::prelude::*;
use workload::MaelstromService;

/// The number of response bytes that count as one unit of the CPU cost that a service reports to the simulator. Copying this many
/// bytes takes about as long as one typical simulator event.
const COPIED_BYTES_PER_COST_UNIT: u64 = 800;

/// The state of a running Maelstrom service, such as `lin-kv`. It is copied on write, so snapshots of the run can share it.
#[derive(Clone, Debug, Serialize)]
#[serde(transparent)]
pub struct ServiceActor(
    pub(crate) Arc<MaelstromService>,
    /// The requests that are held back to simulate latency, in the order in which they are due.
    #[serde(skip)]
    pub(crate) VecDeque<(Time, ActorId, Message)>,
);

impl ServiceActor {
    /// Starts the Maelstrom service, such as `lin-kv`, that is assigned to the current actor. Returns `None` if the actor is not
    /// a service.
    pub(crate) fn start_if_assigned(context: &Context<'_>) -> Option<Self> {
        let name = context.settings().service_name_of(context.me())?;
        let service = MaelstromService::all_services().into_iter().find(|service| service.name() == name)?;
        Some(Self(Arc::new(service.with_capacity(SERVICE_CAPACITY_BYTES)), VecDeque::new()))
    }

    pub(crate) fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        if let Event::Message { from, message } = event {
            let due = now + maelstrom::service_delay(context);
            self.1.insert(self.1.partition_point(|(other, ..)| *other <= due), (due, from, message));
        }
        while let Some((_, from, message)) = self.1.pop_front_if(|(due, ..)| *due <= now) {
            self.respond(from, message, context);
        }
        if let Some((due, ..)) = self.1.front() {
            context.set_timer(Timer::Think, due.since(now));
        }
    }

    fn respond(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let budgets = RunBudgets::new(context.settings());
        let id = message.body.get("msg_id").cloned();
        // A small read can return a large value, so the service must not copy anything once the budget is spent.
        let response = if budgets.can_send(context) {
            // A course's command stores far more than a lesson does, so only the JSON text counts, as in real time.
            let size = if maelstrom::is_selected(context.settings()) {
                message.bytes()
            } else {
                message.heap_bytes()
            };
            let (body, bytes) = (Json::Object(Arc::unwrap_or_clone(message.body)), size.into());
            let service = Arc::make_mut(&mut self.0);
            service.handle_request_with_value_size(&from.to_string(), &body, bytes, &mut context.new_rng())
        } else {
            json!({"type": "error", "code": 11, "text": format!("{} is overloaded", self.0.name())})
        };
        let Json::Object(mut body) = response else { return };
        body.extend(id.map(|id| ("in_reply_to".to_owned(), id)));
        let ready = &context.settings().program;
        let response = match ready.get() {
            Ok(program) => Message::from_body(body, program),
            Err(_) if ready.external.is_some() => Message::new(None, body),
            Err(_) => return,
        };
        let bytes = u64::from(response.heap_bytes());
        context.report_real_cpu_cost(bytes / COPIED_BYTES_PER_COST_UNIT);
        // A service never stops. If it overdraws the budget, the next node that sends a message does.
        let _ = budgets.charge_message(bytes, context);
        context.note_decision(|| format!("responds to {from} with “{}”", response.label()));
        context.send(from, response);
    }
}
