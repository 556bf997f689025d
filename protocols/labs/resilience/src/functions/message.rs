//! The messages between clients, the platform, instances and the database.

use super::OrderId;
use sim::prelude::*;

/// An order's payload: the name of the item.
pub type OrderPayload = Arc<str>;

/// An order as it is delivered to a function.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Order {
    pub id: OrderId,
    /// The name of the item ordered.
    pub word: OrderPayload,
}

/// An order whose item name starts with this text is malformed: it fails every time that a function processes it.
pub const MALFORMED_PAYLOAD_PREFIX: &str = "bad";

/// Returns true if a function can process an order for this item name, which holds unless the name starts with
/// [`MALFORMED_PAYLOAD_PREFIX`].
pub fn is_payload_well_formed(payload: &str) -> bool {
    !payload.starts_with(MALFORMED_PAYLOAD_PREFIX)
}

/// The work that the platform gives a function instance in one call: only to start up, to look up an order, or to store
/// a batch of orders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum InvocationTask {
    /// Only starts the instance, without running the function. The autoscaler uses it to add capacity.
    #[says("start")]
    #[named("start")]
    WarmUp,
    /// Looks up `order` in the database, to answer the request with ID `request` from `client`. `known` is the fallback answer if
    /// the database has not stored the order. It holds the item's name if the order is still in the platform's queue.
    #[says("find {order}")]
    Find { client: ActorId, request: u64, order: OrderId, known: Option<OrderPayload> },
    #[says("{}", batch_label(it))]
    Orders(Arc<[Order]>),
}

impl InvocationTask {
    /// The batch of orders to process. It is empty for a lookup or a warm-up.
    pub(super) fn orders(&self) -> &[Order] {
        if let InvocationTask::Orders(orders) = self { orders } else { &[] }
    }

    /// Describes the task for use in a sentence, such as "a batch of 3 orders".
    pub(super) fn describe(&self) -> String {
        match self {
            Self::WarmUp => "the autoscaler's warm-up".to_owned(),
            Self::Find { order, .. } => format!("the lookup of order {order}"),
            Self::Orders(orders) => format!("a batch of {}", pluralize(orders.len() as u64, "order")),
        }
    }
}

/// Labels a batch: the item's name for a single order, and otherwise the number of orders.
fn batch_label(orders: &[Order]) -> String {
    if let [one] = orders { one.word.to_string() } else { format!("{} orders", orders.len()) }
}

/// The result that a function instance reports to the platform when it finishes an [`InvocationTask`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum InvocationResult {
    #[says("ready")]
    #[named("ready")]
    WarmedUp,
    #[says("{}", lookup_result_label(word))]
    Found { word: Option<OrderPayload> },
    /// All orders in the batch were processed, except those in `failed`.
    #[says("{}", match failed.len() { 0 => "done".to_owned(), some => format!("{some} failed") })]
    Done { failed: Arc<[OrderId]> },
    /// The function failed. A lookup then gets an error response, and every order in a batch uses up an attempt. A timeout is
    /// also reported this way if `Settings::timeout_counts_as_failure` is true.
    #[says("error")]
    #[named("error")]
    FunctionFailed,
    /// The function exceeded its time limit, and its orders are retried without using up an attempt. If the settings count
    /// timeouts as failures, `FunctionFailed` is reported instead.
    #[says("timed out")]
    TimedOut,
}

fn lookup_result_label(payload: &Option<OrderPayload>) -> &str {
    payload.as_deref().unwrap_or("not found")
}

/// What an instance or a client asks the database to do: store an order, look one up, or count them all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum DatabaseQuery {
    #[says("add {word}")]
    Add { order: OrderId, word: OrderPayload },
    #[says("find {it}")]
    Find(OrderId),
    #[says("count")]
    #[named("count")]
    CountOrders,
}

/// The result of a database query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum DatabaseResponse {
    #[says("ok")]
    #[named("added")]
    OrderStored,
    #[says("{}", lookup_result_label(word))]
    Found { word: Option<OrderPayload> },
    #[says("{}", pluralize(u64::from(*it), "order"))]
    Counted(u32),
    /// The database is at its connection limit.
    #[says("too many clients")]
    #[named("refused")]
    ConnectionRefused,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Message {
    #[says("order {word}")]
    #[detail("order {order}: {word}")]
    #[asks]
    Order { request: u64, order: OrderId, word: OrderPayload },
    /// Acknowledges that the order is durably stored in the queue.
    #[says("accepted")]
    #[detail("the order is safely stored in the queue")]
    Accepted { request: u64 },
    #[says("find {order}")]
    #[detail("looks up order {order}")]
    #[asks]
    Find { request: u64, order: OrderId },
    #[says("{}", lookup_result_label(word))]
    #[detail("lookup result: {}", lookup_result_label(word))]
    Found { request: u64, word: Option<OrderPayload> },
    /// An error response: 429 if `full`, because no instance was free, and otherwise 500, because the function failed.
    #[says("{}", if *full { "429" } else { "500" })]
    #[detail("{}", if *full { "429: too many requests" } else { "500: function error" })]
    Refused { request: u64, full: bool },
    /// The platform invokes an instance to run `task`. `number` is the invocation's ID.
    #[says("{}", sim::Message::label(task))]
    #[detail("invocation {}: {}", sim::kit::strip_incarnation_bits(*number), sim::Message::label(task))]
    #[asks]
    Invoke { number: u64, task: InvocationTask },
    /// Stops the instance. `before` is the next invocation ID that the platform will use. An instance that has already received
    /// that ID or a higher one ignores the message, so that a delayed stop cannot cancel newer work.
    #[says("stop")]
    #[detail("the platform stops the instance")]
    Stop { before: u64 },
    /// An instance reports the result of invocation `number`. `computed` is the CPU time that it used.
    #[says("{}", sim::Message::label(outcome))]
    #[detail("result of invocation {}: {}", sim::kit::strip_incarnation_bits(*number), sim::Message::label(outcome))]
    Result { number: u64, outcome: InvocationResult, computed: Span },
    /// Asks the database to execute `ask`. `number` is the sender's invocation or request ID, and `part` is the order's
    /// index in its batch. The reply repeats both, so that the sender can ignore stale replies.
    #[says("{}", sim::Message::label(ask))]
    #[detail("database query: {}", sim::Message::label(ask))]
    #[asks]
    Query { number: u64, part: u32, ask: DatabaseQuery },
    #[says("{}", sim::Message::label(answer))]
    #[detail("query result: {}", sim::Message::label(answer))]
    QueryResult { number: u64, part: u32, answer: DatabaseResponse },
}
