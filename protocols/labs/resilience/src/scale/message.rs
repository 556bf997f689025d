//! The messages between clients and the shop, between the monolith's replicas, and between microservices.

use super::log::LogEntry;
use super::{Order, OrderId, OrderStep, ServerSet};
use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ClientResponse {
    /// The order completed.
    OrderCompleted,
    /// The order missed its deadline and was rolled back.
    OrderRolledBack,
    /// The result of a lookup: the customer's latest order, if any.
    Found(Option<Order>),
}

impl ClientResponse {
    pub fn label(&self) -> String {
        match self {
            ClientResponse::OrderCompleted => "ok".to_owned(),
            ClientResponse::OrderRolledBack => "timed out".to_owned(),
            ClientResponse::Found(Some(order)) => order.to_string(),
            ClientResponse::Found(None) => "no orders yet".to_owned(),
        }
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[says("{}", order.label_without_sequence_number())]
    #[detail("request {number}: {order}")]
    #[asks]
    Buy { number: u64, order: Order },
    /// A client asks for the latest order placed by client `whom`. `number` is the request ID. The result may be stale, but must
    /// come from a server that has applied the log at least up to index `seen`.
    #[says("look up {whom}")]
    #[detail(
        "request {number}: look up {whom}'s latest order, from a server that has applied at least {seen} of \
         the shop's orders"
    )]
    #[asks]
    Lookup { number: u64, whom: ActorId, seen: u64 },
    /// A response to the client's request with ID `number`. `at` is the responder's applied log index, and `servers` are the
    /// servers that it knows of.
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.label())]
    Reply { number: u64, answer: ClientResponse, at: u64, servers: ServerSet },
    /// The leader replicates `entries`, which follow log index `after`. `life` is the leader's incarnation number (like a Raft
    /// term), `before` is the incarnation of the entry at `after`, and `committed` is the leader's commit index.
    #[says("{}", match entries.len() {
        0 => "heartbeat".to_owned(),
        1 => "1 order".to_owned(),
        count => format!("{count} orders"),
    })]
    #[detail("appends {} after index {after} (epoch {before}); the commit index is {committed}", pluralize(entries.len() as u64, "log entry"))]
    #[asks]
    #[routine(entries.is_empty())]
    #[bytes(60 + 40 * u32::try_from(entries.len()).unwrap_or_default())]
    Append { life: u32, after: u64, before: u32, entries: Arc<[LogEntry]>, committed: u64 },
    /// A follower's response to an append from the leader with incarnation number `life`. If `fits` is true, the follower's
    /// durable log matches the leader's up to index `upto`. Otherwise the leader must resend the entries after `upto`.
    #[says("{} {upto}", if *fits { "ack" } else { "nack" })]
    #[detail("{}", if *fits {
        format!("the follower's log matches the leader's up to index {upto}")
    } else {
        format!("the follower rejects the append because it has no matching entries after index {upto}")
    })]
    #[routine]
    Ack { life: u32, upto: u64, fits: bool },
    /// The front end asks a service to apply `step` to the first `upto` items of an order, at `price` per item. If `undo` is
    /// true, it asks the service to reverse that step instead.
    #[named(step.action_name(*undo))]
    #[says("{} {}", step.action_name(*undo), if *undo { order.pieces } else { *upto })]
    #[detail("requests the “{}” step for {}'s order {} ({order}){}", step.action_name(*undo), id.client, id.number, match upto {
        all if *all == order.pieces || *undo => String::new(),
        some => format!(", up to item {some}"),
    })]
    #[asks]
    Do { id: OrderId, order: Order, step: OrderStep, upto: u32, price: u64, undo: bool },
    #[named(step.action_name(*undo))]
    #[says("ok")]
    #[detail("the “{}” step succeeded for order {} from {}, up to item {upto}", step.action_name(*undo), id.number, id.client)]
    Did { id: OrderId, step: OrderStep, upto: u32, price: u64, undo: bool },
}
