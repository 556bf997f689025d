//! The facts that this lab's actors report to monitors, plots, measures and lesson conditions.

use super::OrderStep;
use super::names::DISPLAY_NAMES;
use sim::names::{DisplayNames, NameKind};
use sim::prelude::*;

/// What a node does: it is the leader or a follower of the monolith, or the front end or one of the microservices.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum NodeRole {
    /// The monolith's leader, which appends orders to the log and replicates them to the followers.
    Leader,
    Follower,
    /// The entry point of the microservices, which accepts orders and calls the services one after another.
    FrontEnd,
    /// The microservice that performs this step of every order, such as charging the client.
    Service(OrderStep),
}

impl NodeRole {
    pub fn to_display_role(self) -> Role {
        let (rank, label) = match self {
            NodeRole::Leader => (RoleCategory::Leader, "leader"),
            NodeRole::Follower => (RoleCategory::Follower, "follower"),
            NodeRole::FrontEnd => (RoleCategory::Leader, "front"),
            NodeRole::Service(OrderStep::LookUpPrice) => (RoleCategory::Follower, "prices"),
            NodeRole::Service(OrderStep::ReserveItems) => (RoleCategory::Follower, "stock"),
            NodeRole::Service(OrderStep::ChargeClient) => (RoleCategory::Follower, "payments"),
            NodeRole::Service(OrderStep::RecordOrder) => (RoleCategory::Follower, "records"),
        };
        Role { rank, label, version: 0 }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts as {} {}", if *part == NodeRole::Follower { "a" } else { "the" }, DisplayNames::new(DISPLAY_NAMES).title(NameKind::Role, part.to_display_role().label))]
    #[values(part.to_display_role().label)]
    #[role(part.to_display_role())]
    Serves { part: NodeRole },
    #[says("{me} spent {own} % of the last second on orders and reads, and {others} % on coordination")]
    Busy { own: u64, others: u64, orders: u32, reads: u32 },
    #[says("{me} persists {writes} records with a single fsync (group commit)")]
    GroupCommit { writes: u64 },

    // The monolith
    #[says("{me} recovers {} from its disk", pluralize(*entries, "log entry"))]
    #[matters]
    Recovered { entries: u64 },
    #[says("{me} truncates its log after entry {upto} because the leader has lost the later entries")]
    Truncated { upto: u64 },
    #[says("{who} joins the cluster as a new server")]
    #[matters]
    Joins { who: ActorId },
    #[says("{who} has caught up and now counts towards the quorum")]
    CaughtUp { who: ActorId },
    /// A server stops serving because it needs `needed` threads (one per peer and one for clients), which exceeds its limit of
    /// `most`.
    #[says("{me} stops serving because it needs {needed} threads but is limited to {most}")]
    #[matters]
    ThreadLimit { needed: u32, most: u32 },
    #[says("{me} delays {client}'s read until it has caught up with what {client} has already seen")]
    ReadDelayed { client: ActorId },
    /// The checksum of a server's state after it has applied `upto` log entries.
    #[says("{me}'s state has checksum {sum:08x} after {}", pluralize(*upto, "log entry"))]
    Checksum { upto: u64, sum: u32 },
    #[says("{me} overcharges {client}, taking {coins} coins for an order that costs {owed}")]
    #[matters]
    Overcharges { client: ActorId, coins: u64, owed: u64 },

    // Microservices
    #[says("{me} {}", describe_order_step(*client, *number, *step, *pieces, *undone))]
    #[values(step.action_name(*undone), client, pieces)]
    StepApplied { client: ActorId, number: u64, step: OrderStep, pieces: u32, undone: bool },
    #[says("{me} starts rolling back {client}'s order {number} because it missed its deadline")]
    #[values(client)]
    #[matters]
    Cancels { client: ActorId, number: u64 },
    #[says("{client}'s order {number} is {}", if *done { "complete" } else { "rolled back" })]
    #[values(client, if *done { "done" } else { "undone" })]
    Ends { client: ActorId, number: u64, pieces: u32, done: bool },

    // Clients
    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} retries the request “{text}” at {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{}", match nth { 0 => format!("{me}'s lookup finds no orders for {whom}"), nth => format!("{me}'s lookup returns {whom}'s order {nth}") })]
    Saw { whom: ActorId, nth: u64 },
    /// The client's `nth` order completed, with a latency of `took`. `partner` is true if the order needed a call to the external
    /// company that supplies one of the shop's items.
    #[says("{me}'s order completes after {} ms", took.0 / 1_000_000)]
    #[values(took.0 / 1_000_000)]
    #[matters]
    Bought { nth: u64, took: Span, partner: bool },
    #[says("{me} learns after {} ms that its order missed its deadline", took.0 / 1_000_000)]
    #[values(took.0 / 1_000_000)]
    #[matters]
    Refused { took: Span, partner: bool },
    #[says("{me} gives up on the request “{text}”")]
    #[values(text)]
    #[matters]
    GaveUp { text: Arc<str>, took: Span, buys: bool, partner: bool },
}

/// Describes what a service did to order `number` of `client`, as a verb phrase such as "reserves 3 items for c1's order 2".
/// `undone` is true if the service reversed the step.
fn describe_order_step(client: ActorId, number: u64, step: OrderStep, pieces: u32, undone: bool) -> String {
    let (items, order) = (pluralize(u64::from(pieces), "item"), format!("{client}'s order {number}"));
    match (step, undone) {
        (OrderStep::ReserveItems, true) => format!("releases the stock for {order}"),
        (_, true) => format!("{}s {order}", step.action_name(true)),
        (OrderStep::ReserveItems, _) => format!("reserves {items} for {order}"),
        (OrderStep::ChargeClient, _) => format!("takes payment for {items} in {order}"),
        _ => format!("records {items} in {order}"),
    }
}
