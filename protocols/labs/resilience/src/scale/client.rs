//! The clients' requests: placing an order, and looking up a customer's latest order. Orders go to the first node. If any server
//! may serve reads, clients are spread across the servers.

use super::order::{CATALOGUE_ITEM_COUNT, EXTERNALLY_SUPPLIED_ITEM, Order, OrderStep};
use super::settings::{Architecture, ReadPolicy, Settings};
use super::{ClientResponse, Context, Fact, Message, ScalingLab, ServerSet, Timer};
use crate::calls::message::ItemKey;
use ShopClientRequest::{Buy, Look};
use sim::client::{excerpt, strip_target_node_argument};
use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ShopClientRequest {
    /// Places an order.
    Buy(Order),
    /// Looks up the latest order placed by client `whom`, or by this client if `whom` is `None`. If `only` is set, the read is
    /// sent to that server and no other.
    Look { whom: Option<ActorId>, only: Option<ActorId> },
}

impl ShopClientRequest {
    pub fn label(&self) -> String {
        match self {
            Buy(order) => {
                format!("buy {} × {}{}", order.pieces, order.good, if order.gift { " as a gift" } else { "" })
            }
            Look { whom: Some(whom), .. } => format!("look up {whom}'s order"),
            Look { whom: None, .. } => "lookup".to_owned(),
        }
    }
}

/// A client's state between requests.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ClientState {
    architecture: Architecture,
    /// The servers that can serve reads, according to the latest response.
    servers_accepting_reads: ServerSet,
    /// The index within `servers_accepting_reads` of the server that this client reads from, modulo the size of that set.
    read_server_index: u32,
    /// The highest applied log index in any response that the client has received.
    highest_seen_log_index: u64,
    placed_order_count: u64,
    /// When the current request started.
    request_started_at: Time,
    /// The latency of the latest order.
    pub last_order_latency: Option<Span>,
    /// The latency of the latest lookup.
    pub last_lookup_latency: Option<Span>,
}

impl ClientState {
    pub fn new(context: &Context<'_>) -> Self {
        Self {
            architecture: context.settings().architecture,
            servers_accepting_reads: ServerSet::first_n_nodes(context.settings().nodes),
            read_server_index: u32::from(context.me().number()) - 1,
            highest_seen_log_index: 0,
            placed_order_count: 0,
            request_started_at: Time::ZERO,
            last_order_latency: None,
            last_lookup_latency: None,
        }
    }

    /// The node that this client sends its reads to.
    fn read_target(&self, context: &Context<'_>) -> ActorId {
        let servers = self.servers_accepting_reads;
        let spread = || servers.iter().nth((self.read_server_index % servers.count().max(1)) as usize);
        match (self.architecture, context.settings().reads) {
            (Architecture::Microservices, _) => Settings::service_node(OrderStep::RecordOrder),
            (Architecture::Monolith, ReadPolicy::Any) if let Some(server) = spread() => server,
            (Architecture::Monolith, _) => Settings::ORDER_ENTRY_NODE,
        }
    }

    /// Returns true if `request` orders the one item that an external company (the partner) supplies, and the shop runs as
    /// microservices. Only then does the shop have to call that company.
    fn needs_external_supplier(&self, request: &ShopClientRequest) -> bool {
        let is_supplied = matches!(request, Buy(order) if order.good == EXTERNALLY_SUPPLIED_ITEM);
        self.architecture == Architecture::Microservices && is_supplied
    }
}

impl Requests for ClientState {
    type Protocol = ScalingLab;
    type Request = ShopClientRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<ShopClientRequest, String> {
        if verb == "buy" {
            return Order::parse(args).map(Buy);
        }
        let (args, only) = strip_target_node_argument(args)?;
        let client = |word: &Arc<str>| match word.parse::<ActorId>() {
            Ok(whom) if whom.is_client() => Ok(whom),
            _ => Err(format!("“{}” is not a client. Use a client ID, as in “lookup c1 c2”", excerpt(word))),
        };
        let usage = "lookup takes an optional customer and server, as in “lookup c1” or “lookup c1 c2 to n3”";
        match args {
            [] => Ok(Look { whom: None, only }),
            [whom] => Ok(Look { whom: Some(client(whom)?), only }),
            _ => Err(usage.to_owned()),
        }
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ShopClientRequest> {
        let (mut draw, me) = (context.new_rng(), context.me());
        let settings = context.settings();
        if draw.random_range(0..100) < settings.reads_share {
            let other = ActorId::client(1 + draw.random_range(0..u64::from(settings.clients)) as u16);
            let whom = if client.last_request_number().is_multiple_of(2) { me } else { other };
            return Some(Look { whom: Some(whom), only: None });
        }
        let good = ItemKey(draw.random_range(0..u64::from(CATALOGUE_ITEM_COUNT)) as u16);
        let pieces = u32::try_from(draw.random_range(1..=u64::from(settings.max_items))).unwrap_or(1);
        let gift = draw.random_range(0..4u64) == 0;
        Some(Buy(Order { good, pieces, gift, nth: 0 }))
    }

    fn begin(&mut self, request: &ShopClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        self.request_started_at = context.monotonic_time();
        let (me, label) = (context.me(), request.label());
        match request {
            Buy(order) => {
                self.placed_order_count += 1;
                let value = Order { nth: self.placed_order_count, ..*order }.to_string();
                let id = context.invoke_operation("write", &me.to_string(), [value.to_value()], label);
                (id, Settings::ORDER_ENTRY_NODE)
            }
            Look { whom, only } => {
                let id = context.invoke_operation("read", &whom.unwrap_or(me).to_string(), [], label);
                (id, only.unwrap_or_else(|| self.read_target(context)))
            }
        }
    }

    /// After a timeout, a read moves on to the next server. An order always goes to the first node.
    fn send(
        &mut self,
        open: &mut OutstandingRequest<ShopClientRequest>,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let text = open.request.label().into();
        if is_retry && matches!(open.request, Look { only: None, .. }) {
            self.read_server_index =
                (self.read_server_index + 1) % self.servers_accepting_reads.count().max(1);
            open.node = self.read_target(context);
        }
        let (node, number, seen) = (open.node, open.number, self.highest_seen_log_index);
        context.report_fact(if is_retry {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        });
        context.rule("request", || {
            let verb = if is_retry { "times out and resends" } else { "sends" };
            format!("{verb} request {number}, “{}”, to {node}", open.request.label())
        });
        let message = match open.request {
            Buy(order) => Message::Buy { number, order: Order { nth: self.placed_order_count, ..order } },
            Look { whom, .. } => Message::Lookup { number, whom: whom.unwrap_or(context.me()), seen },
        };
        context.send(node, message);
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingRequest<ShopClientRequest>, context: &mut Context<'_>) {
        let took = context.monotonic_time().since(self.request_started_at);
        let (buys, partner) = (matches!(open.request, Buy(_)), self.needs_external_supplier(&open.request));
        context.report_fact(Fact::GaveUp { text: open.request.label().into(), took, buys, partner });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer, at, servers } = message else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let memory = &mut client.memory;
        memory.highest_seen_log_index = memory.highest_seen_log_index.max(at);
        if servers.count() > 0 {
            memory.servers_accepting_reads = servers;
        }
        let took = context.monotonic_time().since(memory.request_started_at);
        let partner = memory.needs_external_supplier(&open.request);
        let (outcome, output) = match answer {
            ClientResponse::Found(order) => {
                memory.last_lookup_latency = Some(took);
                if let Look { whom, .. } = open.request {
                    let nth = order.map_or(0, |order| order.nth);
                    context.report_fact(Fact::Saw { whom: whom.unwrap_or(context.me()), nth });
                }
                (OperationOutcome::Ok, Some(order.map_or(Value::Nil, |order| order.to_string().to_value())))
            }
            ClientResponse::OrderCompleted => {
                memory.last_order_latency = Some(took);
                context.report_fact(Fact::Bought { nth: memory.placed_order_count, took, partner });
                (OperationOutcome::Ok, None)
            }
            ClientResponse::OrderRolledBack => {
                context.report_fact(Fact::Refused { took, partner });
                context.describe_response(open.id, "the order missed its deadline and was rolled back");
                (OperationOutcome::Failed, None)
            }
        };
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, key, .. } = operation;
    match operation.input.first() {
        Some(Value::Text(order)) => Some(format!("buy {client} {}", order.split(" #").next()?)),
        _ => Some(format!("lookup {client} {key}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<ShopClientRequest, String> {
        ClientState::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let order = Order { good: ItemKey(1), pieces: 2, gift: false, nth: 0 };
        assert_eq!(request("buy", "2 tea"), Ok(ShopClientRequest::Buy(order)));
        let (c2, n3) = (ActorId::client(2), ActorId::node(3));
        assert_eq!(request("lookup", ""), Ok(ShopClientRequest::Look { whom: None, only: None }));
        assert_eq!(
            request("lookup", "c2 to n3"),
            Ok(ShopClientRequest::Look { whom: Some(c2), only: Some(n3) })
        );
        for (verb, words) in [("buy", "tea"), ("lookup", "n2"), ("lookup", "c1 c2"), ("lookup", "c2 to c3")] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
