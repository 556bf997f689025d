//! A primary-backup register with two potholes and a rule card.

use sim::prelude::*;

const PRIMARY: ActorId = ActorId::node(1);
const BACKUP: ActorId = ActorId::node(2);
/// The time between the client's requests, which is also its timeout.
const INTERVAL: Span = Span::millis(100);

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The primary acknowledges a write without storing it.
    #[breaks("Discard writes", "linearizable")]
    pub discard_writes: bool,
    /// The client reads from the backup, which may not have the latest write.
    #[breaks("Read from the backup", "linearizable")]
    pub read_from_backup: bool,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    Write { op: OperationId, value: i64 },
    Replicate { value: i64 },
    Read { op: OperationId },
    Written { op: OperationId },
    Current { op: OperationId, value: Option<i64> },
}

/// A replica uses only `value`, and the client uses the rest.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Actor {
    value: Option<i64>,
    requests: i64,
    pending: Option<OperationId>,
}

impl Actor {
    fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(TickTimer) => {
                if let Some(timed_out) = self.pending {
                    context.complete_operation(timed_out, OperationOutcome::Unknown, [], None);
                }
                self.requests += 1;
                let is_write = self.requests % 2 == 1;
                self.pending = Some(if is_write { write(self.requests, context) } else { read(context) });
                context.set_timer(TickTimer, INTERVAL);
            }
            Event::Message { from, message } => self.on_message(from, message, context),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let (op, output) = match message {
            Message::Write { op, value } => {
                context.rule("write", || format!("acknowledges {value}"));
                if !context.settings().potholes.discard_writes {
                    self.value = self.value.max(Some(value));
                }
                context.send(BACKUP, Message::Replicate { value });
                return context.send(from, Message::Written { op });
            }
            Message::Replicate { value } => {
                self.value = self.value.max(Some(value));
                return;
            }
            Message::Read { op } => return context.send(from, Message::Current { op, value: self.value }),
            Message::Written { op } => (op, None),
            Message::Current { op, value } => (op, Some(value.map_or(Value::Nil, Value::Int))),
        };
        if self.pending == Some(op) {
            self.pending = None;
            context.complete_operation(op, OperationOutcome::Ok, output, Some(from));
        }
    }
}

fn write(value: i64, context: &mut Context<'_>) -> OperationId {
    let op = context.invoke_operation("write", "", [Value::Int(value)], format!("write {value}"));
    context.send(PRIMARY, Message::Write { op, value });
    op
}

fn read(context: &mut Context<'_>) -> OperationId {
    let (replica, role) = if context.settings().potholes.read_from_backup {
        (BACKUP, "the backup instead of the primary")
    } else {
        (PRIMARY, "the primary")
    };
    context.rule("read", || format!("reads from {role}"));
    let op = context.invoke_operation("read", "", [], "read".into());
    context.send(replica, Message::Read { op });
    op
}

#[derive(Clone, Debug)]
pub struct Extended;

#[sim::protocol(id = "extended", model = "register", nodes = 2, clients = 1, settings, card = "extended.md")]
#[guarantees("linearizable", despite(Delay, Loss, Partition))]
impl Protocol for Extended {
    fn start(_: &(), _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            context.set_timer(TickTimer, INTERVAL);
        }
        Actor::default()
    }
}
