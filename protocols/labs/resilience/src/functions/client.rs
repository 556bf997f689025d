//! A client that places orders and looks them up. The load is open-loop: it does not wait for earlier responses. The last client
//! is the back office, which counts orders by querying the database directly.

use super::message::{DatabaseQuery, DatabaseResponse, MALFORMED_PAYLOAD_PREFIX, Message, OrderPayload};
use super::{Context, DATABASE_NODE, Event, Fact, OrderId, PLATFORM_NODE, ServerlessLab, Settings, Timer};
use crate::calls;
use sim::client::{excerpt, unique_value};
use sim::kit::open_loop::{self, OpenLoopClient, OpenLoopPacing, OpenLoopTimers};
use sim::prelude::*;

/// The percentage of generated requests that are orders; the rest are lookups.
const PLACE_ORDER_PERCENT: u64 = 40;
/// How far back the background workload looks: each lookup picks at random among this many of the client's latest
/// orders.
const MAX_ORDERS_TO_LOOK_BACK: u32 = 8;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
enum ShopRequest {
    PlaceOrder { order: OrderId, item_name: OrderPayload },
    FindOrder(OrderId),
    CountOrders,
}

impl ShopRequest {
    fn target_node(&self) -> ActorId {
        if *self == Self::CountOrders { DATABASE_NODE } else { PLATFORM_NODE }
    }

    fn label(&self) -> String {
        match self {
            Self::PlaceOrder { item_name, .. } if &**item_name == "bad" => {
                "send a malformed order".to_owned()
            }
            Self::PlaceOrder { item_name, .. } => format!("order {item_name}"),
            Self::FindOrder(order) => format!("look up order {order}"),
            Self::CountOrders => "count orders".to_owned(),
        }
    }
}

impl open_loop::Request for ShopRequest {
    type Protocol = ServerlessLab;

    const TIMERS: OpenLoopTimers<Timer> =
        OpenLoopTimers { arrival: Timer::NextRequest, retry: Timer::Retry, give_up: Timer::GiveUp };

    fn load(&Settings { load, request_interval, timeout, client_deadline, .. }: &Settings) -> OpenLoopPacing {
        let mean_arrival_interval = load.then_some(request_interval);
        OpenLoopPacing { mean_arrival_interval, retry_timeout: timeout, deadline: client_deadline }
    }

    fn invoke(&self, context: &mut Context<'_>) -> OperationId {
        let text = self.label();
        let (function, key, input) = match self {
            Self::PlaceOrder { order, item_name } => ("put", order.to_string(), Some(item_name.to_value())),
            Self::FindOrder(order) => ("get", order.to_string(), None),
            Self::CountOrders => ("get", String::new(), None),
        };
        context.invoke_operation(function, &key, input, text)
    }

    fn send(&self, request: u64, timeout: Span, context: &mut Context<'_>) {
        // The timeout doubles with each attempt.
        let is_retry = timeout > context.settings().timeout;
        context.rule("request", || {
            let verb = if is_retry { "times out, resends" } else { "sends" };
            let label = self.label();
            format!("{verb} the request “{label}” and will retry after {timeout}")
        });
        let message = match self.clone() {
            Self::PlaceOrder { order, item_name } => Message::Order { request, order, word: item_name },
            Self::FindOrder(order) => Message::Find { request, order },
            Self::CountOrders => Message::Query { number: request, part: 0, ask: DatabaseQuery::CountOrders },
        };
        context.send(self.target_node(), message);
    }
}

type RequestCount = u32;
/// The label of a client's oldest unanswered request, and the node to which it was sent.
type OldestRequest = (String, ActorId);

#[derive(Clone, Debug, Serialize)]
pub struct Client {
    open_loop_client: OpenLoopClient<ShopRequest>,
    /// The number of orders that this client has placed, which is also the sequence number of its latest order.
    placed_order_count: u32,
}

impl Client {
    pub fn start(context: &mut Context<'_>) -> Self {
        Self { open_loop_client: OpenLoopClient::start(context), placed_order_count: 0 }
    }

    /// Returns the number of unanswered requests, and the label and destination node of the oldest, if any.
    pub fn unanswered_request_summary(&self) -> (RequestCount, Option<OldestRequest>) {
        let mut pending = self.open_loop_client.pending();
        let count = u32::try_from(pending.len()).unwrap_or(u32::MAX);
        (count, pending.next().map(|request| (request.label(), request.target_node())))
    }

    pub fn load_surge_factor(&self) -> u32 {
        self.open_loop_client.surge_factor()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::NextRequest) => {
                self.open_loop_client.schedule_arrival(context);
                let request = self.next_workload_request(context);
                self.open_loop_client.submit(request, context);
            }
            Event::Timer(Timer::SurgeEnd) => self.set_load_surge_factor(1, context),
            Event::Timer(Timer::Retry(number)) => self.open_loop_client.send_attempt(number, context),
            Event::Timer(Timer::GiveUp(number)) => {
                let fact = |request: &ShopRequest| Fact::GaveUp { text: request.label().into() };
                self.open_loop_client.give_up(number, fact, context);
            }
            Event::LabCommand { verb, words: args } => self.on_user_command(&verb, &args, context),
            _ => {}
        }
    }

    fn on_user_command(&mut self, verb: &str, args: &[Arc<str>], context: &mut Context<'_>) {
        let client = context.me();
        match UserCommand::parse(verb, args) {
            Ok(UserCommand::Order(item_name)) => {
                let order = self.allocate_order_id(client);
                self.open_loop_client.submit(ShopRequest::PlaceOrder { order, item_name }, context);
            }
            Ok(UserCommand::Find(number)) => {
                let number = number.unwrap_or(self.placed_order_count.max(1));
                self.open_loop_client.submit(ShopRequest::FindOrder(OrderId { number, client }), context);
            }
            Ok(UserCommand::CountOrders) => self.open_loop_client.submit(ShopRequest::CountOrders, context),
            Ok(UserCommand::Surge(times, span)) => {
                self.set_load_surge_factor(times, context);
                context.set_timer(Timer::SurgeEnd, span);
            }
            Err(_) => {}
        }
    }

    fn set_load_surge_factor(&mut self, factor: u32, context: &mut Context<'_>) {
        context.report_fact(Fact::Surge { times: factor });
        self.open_loop_client.set_surge_factor(factor, context);
    }

    fn allocate_order_id(&mut self, client: ActorId) -> OrderId {
        self.placed_order_count += 1;
        OrderId { number: self.placed_order_count, client }
    }

    /// Picks the client's next background request: a new order or a lookup of a recent one. The last client (the back
    /// office) always asks the database for its order count instead.
    fn next_workload_request(&mut self, context: &mut Context<'_>) -> ShopRequest {
        let client = context.me();
        let &Settings { clients, malformed_share, .. } = context.settings();
        if client == context.settings().direct_database_client() {
            return ShopRequest::CountOrders;
        }
        let mut draw = context.new_rng();
        if self.placed_order_count > 0 && draw.random_below(100) >= PLACE_ORDER_PERCENT {
            let back = draw.random_range(0..self.placed_order_count.min(MAX_ORDERS_TO_LOOK_BACK));
            return ShopRequest::FindOrder(OrderId { number: self.placed_order_count - back, client });
        }
        let order = self.allocate_order_id(client);
        let item_name = match draw.random_below(100) < malformed_share {
            true => MALFORMED_PAYLOAD_PREFIX.into(),
            false => unique_value(u64::from(order.number) * u64::from(clients) + u64::from(client.number())),
        };
        ShopRequest::PlaceOrder { order, item_name }
    }

    fn on_message(&mut self, sender: ActorId, message: Message, context: &mut Context<'_>) {
        let (request, seen) = match message {
            Message::Accepted { request } => (request, None),
            Message::Found { request, word } => (request, Some(word.to_value())),
            // A count says nothing about any single order, so there is no value to check.
            Message::QueryResult { number, answer: DatabaseResponse::Counted(count), .. } => {
                self.open_loop_client.describe_response(number, count, context);
                (number, None)
            }
            Message::QueryResult { number, answer: DatabaseResponse::ConnectionRefused, .. } => {
                let reason = "the database is at its connection limit";
                return self.open_loop_client.describe_response(number, reason, context);
            }
            Message::Refused { request, full } => {
                self.open_loop_client.describe_response(request, message.detail(), context);
                return context.report_fact(Fact::Error { full });
            }
            _ => return,
        };
        self.open_loop_client.complete(request, OperationOutcome::Ok, seen, sender, context);
    }
}

/// A parsed user command for a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UserCommand {
    /// Places an order for the named item, as in `order c1 milk`.
    Order(OrderPayload),
    /// `find c1 3` looks up the client's third order, or its latest if no number is given.
    Find(Option<u32>),
    /// Asks the database directly how many orders it has stored, as in `count c4`.
    CountOrders,
    /// Multiplies the client's request rate by this factor for this long, as in `surge c1 3x 2s`.
    Surge(u32, Span),
}

impl UserCommand {
    /// Parses a command from its verb and the arguments that follow the client's name.
    ///
    /// # Errors
    /// Returns a message that describes the expected arguments.
    pub fn parse(verb: &str, args: &[Arc<str>]) -> Result<Self, String> {
        let error = |usage: &str| Err(usage.to_owned());
        match (verb, args) {
            ("order", [word]) if (1..=20).contains(&word.chars().count()) => Ok(Self::Order(word.clone())),
            ("order", [_]) => error("an item's name must be 1 to 20 characters long"),
            ("order", _) => error("order needs one item, as in “order c1 milk”"),
            ("find", []) => Ok(Self::Find(None)),
            ("find", [word]) if let Ok(number @ 1..) = word.parse::<u32>() => Ok(Self::Find(Some(number))),
            ("find", [word]) => Err(format!(
                "“{}” is not an order number. Use a positive number, as in “find c1 3”",
                excerpt(word)
            )),
            ("find", _) => error("find takes a client and an optional order number, as in “find c1 3”"),
            ("count", []) => Ok(Self::CountOrders),
            ("count", _) => error("count takes only a client, as in “count c4”"),
            _ => match calls::client::parse_command(verb, args)? {
                calls::client::UserCommand::Surge(times, span) => Ok(Self::Surge(times, span)),
                _ => error("surge needs a factor and a duration, as in “surge c1 4x 2s”"),
            },
        }
    }
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    match (operation.function, operation.input.first()) {
        ("put", Some(Value::Text(word))) => Some(format!("order {client} {word}")),
        _ if operation.key.is_empty() => Some(format!("count {client}")),
        _ => Some(format!("find {client} {}", operation.key.rsplit('.').next()?)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(verb: &str, words: &str) -> Result<UserCommand, String> {
        UserCommand::parse(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        assert_eq!(read("order", "milk"), Ok(UserCommand::Order("milk".into())));
        assert_eq!(
            (read("find", ""), read("find", "3")),
            (Ok(UserCommand::Find(None)), Ok(UserCommand::Find(Some(3))))
        );
        assert_eq!(read("count", ""), Ok(UserCommand::CountOrders));
        assert_eq!(read("surge", "3x 2s"), Ok(UserCommand::Surge(3, Span::secs(2))));
        for (verb, words) in [
            ("order", ""),
            ("order", "milk and honey"),
            ("order", "abcdefghijklmnopqrstuvwxyz"),
            ("find", "0"),
            ("find", "milk"),
            ("count", "3"),
            ("surge", "soon"),
            ("get", "milk"),
            ("flush", ""),
        ] {
            assert!(read(verb, words).is_err(), "{verb} {words}");
        }
    }
}
