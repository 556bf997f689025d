//! A primary-backup register that is linearizable, unless a planted bug sends reads to the backup.

use sim::prelude::drawing::*;

const PRIMARY: ActorId = ActorId::node(1);
const BACKUP: ActorId = ActorId::node(2);

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The time between the client's requests, which is also its timeout.
    #[span(100ms, 10ms..=10s)]
    pub interval: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} stores {value}")]
    Stored { value: i64 },
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Replica {
    value: Option<i64>,
}

impl Replica {
    fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let Event::Message { from, message } = event else { return };
        match message {
            Message::Write { op, value } => {
                self.store(value, context);
                context.send(BACKUP, Message::Replicate { value });
                context.send(from, Message::Written { op });
            }
            Message::Replicate { value } => self.store(value, context),
            Message::Read { op } => context.send(from, Message::Current { op, value: self.value }),
            Message::Written { .. } | Message::Current { .. } => {}
        }
    }

    /// The client writes increasing values, so a smaller one is a delayed or duplicated message.
    fn store(&mut self, value: i64, context: &mut Context<'_>) {
        if Some(value) > self.value {
            self.value = Some(value);
            context.report_fact(Fact::Stored { value });
        }
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Client {
    requests: i64,
    pending: Option<OperationId>,
}

impl Client {
    fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(TickTimer) => {
                if let Some(timed_out) = self.pending {
                    context.complete_operation(timed_out, OperationOutcome::Unknown, [], None);
                }
                self.pending = Some(self.send_request(context));
                context.set_timer(TickTimer, context.settings().interval);
            }
            Event::Message { from, message: Message::Written { op } } if self.pending == Some(op) => {
                self.pending = None;
                context.complete_operation(op, OperationOutcome::Ok, [], Some(from));
            }
            Event::Message { from, message: Message::Current { op, value } } if self.pending == Some(op) => {
                self.pending = None;
                context.complete_operation(
                    op,
                    OperationOutcome::Ok,
                    [value.map_or(Value::Nil, Value::Int)],
                    Some(from),
                );
            }
            _ => {}
        }
    }

    /// Alternates between writes and reads.
    fn send_request(&mut self, context: &mut Context<'_>) -> OperationId {
        self.requests += 1;
        if self.requests % 2 == 1 {
            let value = self.requests;
            let op = context.invoke_operation("write", "", [Value::Int(value)], format!("write {value}"));
            context.send(PRIMARY, Message::Write { op, value });
            op
        } else {
            let replica = if context.settings().potholes.read_from_backup { BACKUP } else { PRIMARY };
            let op = context.invoke_operation("read", "", [], "read".into());
            context.send(replica, Message::Read { op });
            op
        }
    }
}

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Replica(Replica),
    Client(Client),
}

#[derive(Clone, Debug)]
pub struct PrimaryBackup;

#[sim::protocol(
    id = "primary", title = "Primary-backup register", revision = 1, model = "register", nodes = 2, clients = 1,
    settings, fact, view = show, invariants = Invariant, monitor = BackupMonitor, cast = roster, whiteboard = draw
)]
#[guarantees("linearizable", "backup-never-ahead", despite(Delay, Duplication, Loss, Partition, Reordering))]
impl Protocol for PrimaryBackup {
    fn start(_: &(), _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_node() {
            return Actor::Replica(Replica::default());
        }
        context.set_timer(TickTimer, context.settings().interval);
        Actor::Client(Client::default())
    }
}

fn show(_: ActorId, state: Option<&Actor>, _: &(), view: &mut ActorView) {
    if let Some(value) = state.and_then(Actor::replica).and_then(|replica| replica.value) {
        view.badge = value.to_string();
        view.add_field("value", "Value", value, "stored");
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The backup never has a newer value than the primary.
    #[always("backup-never-ahead")]
    BackupNeverAhead,
}

#[derive(Clone, Debug, Default)]
pub struct BackupMonitor {
    primary_value: Option<i64>,
}

impl sim::Monitor<PrimaryBackup> for BackupMonitor {
    fn new(_: &Settings, _: &Parameters) -> Self {
        Self::default()
    }

    fn on_fact(
        &mut self,
        _: Time,
        node: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        let Fact::Stored { value } = *fact;
        if node == PRIMARY {
            self.primary_value = Some(value);
        } else if Some(value) > self.primary_value {
            report
                .violation(Invariant::BackupNeverAhead, format!("{node} stored {value} before the primary"));
        }
    }
}

/// Says what each node is, and who talks to whom. Without a roster, the window links every pair of nodes.
fn roster(_: &Settings) -> Roster {
    Roster::default()
        .with_kind("primary", ActorIcon::Database, &[PRIMARY])
        .with_kind("backup", ActorIcon::Database, &[BACKUP])
        .with_connections(&[PRIMARY], &[BACKUP])
        .with_connections(&client_ids(1), &[PRIMARY, BACKUP])
}

/// Draws a table of the replicas' values, with a note if a guarantee has been violated.
fn draw(cluster: &Cluster<'_, PrimaryBackup>, past: &TraceSoFar<'_>) -> Whiteboard {
    let mut grid = Grid::with_columns("Replica", ["Value"]);
    for node in [PRIMARY, BACKUP] {
        let value = cluster.actor_state(node).and_then(Actor::replica).and_then(|replica| replica.value);
        let cell = value.map(|value| DiagramItem::new(&value.to_string(), ItemStyle::Plain));
        grid.push_row(DiagramItem::new(&node.to_string(), ItemStyle::Plain), [cell]);
    }
    let mut panel = Panel::new("Stored values", Diagram::Grid(grid));
    if past.shown_violation().is_some() {
        panel.add_note("A guarantee was violated", ItemStyle::Violation);
    }
    Whiteboard { panels: vec![panel] }
}
