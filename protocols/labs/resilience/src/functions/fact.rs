//! The facts that this lab's actors report to monitors, plots, measures and lesson conditions.

use super::database::saturating_u32;
use super::message::MALFORMED_PAYLOAD_PREFIX;
use super::{Order, OrderId, OrderPayload};
use sim::kit::ordinal;
use sim::prelude::*;

/// Returns the ordered item's name for display, or "malformed" if no function can process the order.
pub(super) fn item_display_name(payload: &str) -> &str {
    if payload.starts_with(MALFORMED_PAYLOAD_PREFIX) { "malformed" } else { payload }
}

/// The lifecycle state of a function instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum InstanceState {
    /// The instance was never started or has been stopped, so its next invocation needs a cold start.
    NotRunning,
    /// The instance is starting up and cannot run the function yet.
    ColdStarting,
    Busy,
    /// Idle, and kept warm for the next invocation.
    IdleAndWarm,
}

impl InstanceState {
    pub fn label(self) -> &'static str {
        match self {
            InstanceState::NotRunning => "not running",
            InstanceState::ColdStarting => "cold start",
            InstanceState::Busy => "busy",
            InstanceState::IdleAndWarm => "frozen",
        }
    }

    pub(super) fn display_role(self) -> Role {
        match self {
            Self::NotRunning => Role::new(RoleCategory::Learner, "inactive", 0),
            Self::ColdStarting => Role::new(RoleCategory::Candidate, "starting", 0),
            // Busy and frozen alternate too often to be separate roles.
            Self::Busy | Self::IdleAndWarm => Role::new(RoleCategory::Follower, "instance", 0),
        }
    }
}

/// How the UI labels and styles the serverless platform's node. No leader is elected here, but the node gets the leader's style
/// because it is the one that clients contact.
pub(super) const PLATFORM_ROLE: Role = Role { rank: RoleCategory::Leader, label: "platform", version: 0 };
pub(super) const DATABASE_ROLE: Role = Role { rank: RoleCategory::Follower, label: "database", version: 0 };

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A node started as the database if `database` is true, and otherwise as the platform.
    #[says("{me} starts as {}", if *database { "the database" } else { "the serverless platform" })]
    #[role(if *database { DATABASE_ROLE } else { PLATFORM_ROLE })]
    #[values(u32::from(*database))]
    #[minor]
    Serves { database: bool },
    /// A function instance entered the lifecycle state `life`, for example by beginning a cold start or being stopped. A warm
    /// instance's frequent switches between busy and idle are reported as [`Fact::Works`] instead.
    #[says("instance {me} {}", match life { InstanceState::NotRunning => "is not running", InstanceState::ColdStarting => "begins a cold start", InstanceState::Busy => "is busy", InstanceState::IdleAndWarm => "is frozen" })]
    #[values(life.label())]
    #[role(life.display_role())]
    #[matters(matches!(life, InstanceState::ColdStarting | InstanceState::NotRunning))]
    InstanceState { life: InstanceState },
    /// A warm instance began an invocation if `busy` is true, and otherwise finished one and became idle.
    #[says("instance {me} is {}", if *busy { "busy" } else { "frozen" })]
    #[values(u32::from(*busy))]
    Works { busy: bool },
    /// The platform added an order for the item `word` to its queue.
    #[says("{me} accepts order {order} ({}) into its queue", item_display_name(word))]
    #[values(word, order.to_string())]
    Accepts { order: OrderId, word: OrderPayload },
    /// An instance started running the function on `orders`, which is empty for a lookup. `cold` is true if it needed a
    /// cold start first.
    #[says("{me} runs the function{}{}", match orders.len() {
        0 => String::new(),
        1 => " for 1 order".to_owned(),
        some => format!(" for a batch of {some} orders"),
    }, if *cold { " after a cold start" } else { "" })]
    #[values(saturating_u32(orders.len()), u32::from(*cold))]
    Invoked { orders: Arc<[Order]>, cold: bool },
    #[says("order {order} ({}) is stored in the database", item_display_name(word))]
    #[values(word, order.to_string())]
    #[matters]
    Done { order: OrderId, word: OrderPayload },
    /// A function failed to process `order` but treats it as a success, so it will not be retried. Only the `swallowed_error` bug
    /// causes this.
    #[says("{me} fails to process order {order} but reports success")]
    #[values(order.to_string())]
    #[matters]
    Swallows { order: OrderId },
    /// The platform deleted `order` from its queue as processed. It does that for every order of a finished batch that the
    /// function did not report as failed.
    #[says("order {order} is deleted from the queue")]
    #[values(order.to_string())]
    Handled { order: OrderId },
    /// An order returned to the queue for a retry, after `runs` failed attempts in total.
    #[says("{me} schedules a retry of order {order} after its {} failed attempt", ordinal(u64::from(*runs)))]
    #[values(order.to_string(), runs)]
    RetryScheduled { order: OrderId, runs: u32 },
    /// The platform moved an order for the item `word` to the dead-letter queue.
    #[says("{me} moves order {order} ({}) to the dead-letter queue", item_display_name(word))]
    #[values(word, order.to_string())]
    #[matters]
    DeadLettered { order: OrderId, word: OrderPayload },
    /// The platform could not invoke the function because no instance was free. `orders` is the number of orders in the affected
    /// batch, or 0 if the invocation was for a client's request to look up an order.
    #[says("{me} throttles {} because no instance is free", if *orders == 0 { "a request".to_owned() } else { pluralize(u64::from(*orders), "order") })]
    Throttled { orders: u32 },
    /// The platform timed out waiting for a result from `instance`, and marked it as unresponsive.
    #[says("{me} times out waiting for instance {instance}")]
    #[matters]
    Unresponsive { instance: ActorId },
    /// The platform's count of running instances changed to `instances`. The count is the platform's belief, and can be out of
    /// date.
    #[says("{me} has {} running", pluralize(u64::from(*instances), "instance"))]
    Instances { instances: u32 },
    /// The number of database connections in use changed: function instances now hold `functions` of them, and other clients hold
    /// `others`.
    #[says("the database, {me}, has {} in use{}", pluralize(u64::from(functions + others), "connection"), match functions {
        0 => String::new(),
        _ if *others == 0 => ", all held by function instances".to_owned(),
        _ => format!(", of which function instances hold {functions}"),
    })]
    #[values(functions + others, functions)]
    Connections { functions: u32, others: u32 },
    #[says("the database, {me}, refuses a connection from {whom} because it is at its connection limit")]
    #[matters(whom.is_client())]
    Refuses { whom: ActorId },
    /// The database queued a query from the function instance `whom`, because the shared connection pool is fully in use.
    #[says("{whom} waits for a pooled connection")]
    Waits { whom: ActorId },
    /// The autoscaler measured the load and now wants `wanted` instances. `load` is the mean number of concurrent requests since
    /// the last sample, and `most` is the highest `load` among the recent samples. Both are multiplied by 100, so 250 means 2.5
    /// requests.
    #[says("{me} scales to {} under a load of {:.2} concurrent requests", pluralize(u64::from(*wanted), "instance"), *load as f64 / 100.0)]
    Scales { wanted: u32, load: u64, most: u64 },
    /// A client received an error: 429 (no instance was free) if `full` is true, and otherwise 500.
    #[says("{me} receives the error {}", if *full { "429 (too many requests)" } else { "500 (function error)" })]
    #[values(if *full { 429u32 } else { 500 })]
    Error { full: bool },
    #[says("{me} gives up on the request “{text}”")]
    #[matters]
    GaveUp { text: Arc<str> },
    #[says("{me}'s request rate {}", match times {
        1 => "returns to normal".to_owned(),
        times => format!("surges to {times} times its normal level"),
    })]
    #[matters]
    Surge { times: u32 },
}
