//! A lab with settings, a disk and a view: each node increments a durable counter every 100 ms.

use serde::Serialize;
use sim::prelude::*;

#[derive(Clone, Debug)]
pub struct Counter;

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of nodes.
    #[count(2, 1..=9, "nodes")]
    pub nodes: u16,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[derived]
    pub majority: u16,
}

impl Settings {
    fn of(parameters: &Parameters) -> Self {
        let settings = Self::read(parameters);
        Self { majority: settings.nodes / 2 + 1, ..settings }
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    Hello,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Disk(u64);

impl Disk {
    fn apply(&mut self, count: &u64) {
        self.0 = *count;
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct Node(u64);

impl Node {
    fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        if matches!(event, Event::Timer(TickTimer)) && context.settings().load {
            self.0 += 1;
            context.write(self.0);
            context.sync();
            context.send(ActorId::node(1), Message::Hello);
            context.set_timer(TickTimer, Span::millis(100));
        }
    }
}

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    Node(Box<Node>),
}

#[sim::protocol(id = "counter", settings, view = show, spares = 2, clients = 0, roles = ["first"])]
impl Protocol for Counter {
    type Durable = Disk;
    type Write = u64;

    fn start(disk: &Disk, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        context.set_timer(TickTimer, Span::millis(100));
        Actor::Node(Box::new(Node(disk.0)))
    }

    fn who(_: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        cluster.running(Actor::node).map(|(id, _)| id).next()
    }
}

fn show(_: ActorId, state: Option<&Actor>, disk: &Disk, view: &mut ActorView) {
    view.badge = state.and_then(Actor::node).map_or(disk.0, |node| node.0).to_string();
}
