//! The client workload. A client reads and writes through a node in its own region, and tries other regions after a timeout.
//! Clients in Europe also access an EU-only row.

use super::message::{ClientResponse, Message, RequestOrigin};
use super::{Context, Fact, MultiRegionLab, RangeId, Region, Settings, Timer};
use crate::chain::client::{ClientRequest, parse_request};
use crate::chain::message::ClientOperation;
use crate::chain::settings::DEFAULT_KEY;
use crate::chain::write_log::WriteId;
use sim::client::UniqueValueGenerator;
use sim::prelude::*;

/// The key of the one row in the generated workload that must stay in Europe, as its `eu/` prefix says.
pub const EU_ONLY_KEY: &str = "eu/anna";
/// The percentage of a European client's requests that go to the EU-only row.
const EU_ONLY_ROW_REQUEST_PERCENT: u64 = 30;
/// How many new requests it takes for a client to return to its nearest gateway (the node that it sends requests to). A timeout
/// moves the client to another gateway and restarts the count. The request that completes the count already goes to the nearest
/// one.
const REQUESTS_UNTIL_GATEWAY_RESET: u8 = 8;
/// The modulus of a client's gateway index, which selects the node that it sends requests to. A client chooses among 7 nodes, or
/// the 3 in Europe for an EU-only row. 21 is a multiple of both, so wrapping around never skips a node.
const GATEWAY_ROTATION_PERIOD: u8 = 21;

type SentRequest = OutstandingRequest<ClientRequest>;

/// A client's own state: which gateway (the node it sends requests to) it uses, and its source of unique values.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    /// Which node the client sends requests to, as an index into its preference order, modulo that list's length. 0 is
    /// the nearest node, and a retry moves to the next.
    current_gateway_index: u8,
    /// The number of new requests left until the client switches back to its nearest gateway (the node that it sends requests
    /// to). A timeout makes the client try another gateway and restarts this countdown.
    requests_until_gateway_reset: u8,
    write_value_generator: UniqueValueGenerator,
}

impl ClientState {
    /// Returns the node to send `operation` to. A client in Europe sends requests for EU-only rows only to nodes in Europe.
    fn gateway_for_operation(&self, client: ActorId, operation: &ClientOperation) -> ActorId {
        let (region, rows) = (Region::of_actor(client), RangeId::of_key(operation.key()));
        let is_compliant = |node: &ActorId| region != rows.home_region() || rows.may_be_stored_on(*node);
        let gateways: Vec<_> = region.gateway_preference_order().into_iter().filter(is_compliant).collect();
        gateways[usize::from(self.current_gateway_index) % gateways.len()]
    }
}

impl Requests for ClientState {
    type Protocol = MultiRegionLab;
    type Request = ClientRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
        parse_request(verb, arguments)
    }

    /// Picks a random request. Every write has a unique value, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ClientRequest> {
        let (mut draw, settings, me) = (context.new_rng(), context.settings(), context.me());
        let (kind, of) = (draw.random_range(0..100), draw.random_range(0..100));
        let is_eu_only = Region::of_actor(me) == Region::Europe && of < EU_ONLY_ROW_REQUEST_PERCENT;
        let key = if is_eu_only { EU_ONLY_KEY } else { DEFAULT_KEY }.into();
        let ask = if kind < settings.reads_share {
            ClientOperation::Get { key }
        } else {
            let value = client.memory.write_value_generator.next_value(me, settings.clients);
            ClientOperation::Put { key, value }
        };
        Some(ClientRequest { ask, only: None })
    }

    fn begin(&mut self, request: &ClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (function, input) = match &request.ask {
            ClientOperation::Get { .. } => ("read", None),
            ClientOperation::Put { value, .. } => ("write", Some(value.to_value())),
        };
        self.requests_until_gateway_reset = self.requests_until_gateway_reset.saturating_sub(1);
        if self.requests_until_gateway_reset == 0 {
            self.current_gateway_index = 0;
        }
        let id = context.invoke_operation(function, request.ask.key(), input, request.ask.label());
        (id, request.only.unwrap_or_else(|| self.gateway_for_operation(context.me(), &request.ask)))
    }

    /// Sends the pending request. A retry goes to the next gateway, unless the request is pinned to one node.
    fn send(&mut self, pending: &mut SentRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let text = pending.request.ask.label().into();
        if is_retry {
            if pending.request.only.is_none() {
                self.current_gateway_index = (self.current_gateway_index + 1) % GATEWAY_ROTATION_PERIOD;
                self.requests_until_gateway_reset = REQUESTS_UNTIL_GATEWAY_RESET;
                pending.node = self.gateway_for_operation(context.me(), &pending.request.ask);
            }
            context.report_fact(Fact::Retried { text, node: pending.node });
            context.rule("request", || {
                let (node, region) = (pending.node, Region::of_actor(pending.node).display_name());
                format!("tries {node} in {region}, because it got no response before its timeout")
            });
        } else {
            context.report_fact(Fact::RequestSent { text, node: pending.node });
        }
        let asker = RequestOrigin { client: context.me(), number: pending.number, through: None };
        context.send(pending.node, Message::Request { asker, ask: pending.request.ask.clone(), hops: 0 });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, pending: &SentRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.ask.label().into() });
    }

    fn on_message(client: &mut Client<Self>, _: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { asker, answer, node } = message else { return };
        let Some(pending) = client.take_request_for_response(asker.number, context) else { return };
        let (text, answer_label) = (pending.request.ask.label().into(), answer.label().into());
        let is_open = RangeId::of_key(pending.request.ask.key()) == RangeId::AnyRegion;
        let no_write = WriteId::default();
        let (outcome, output, id) = match answer {
            ClientResponse::Done { id } => (OperationOutcome::Ok, None, id),
            ClientResponse::Found(value) => (OperationOutcome::Ok, Some(value.to_value()), no_write),
            ClientResponse::ReplicaTooStale => {
                context.describe_response(
                    pending.id,
                    format_args!("{node} is too stale, and knows of no leader"),
                );
                (OperationOutcome::Failed, None, no_write)
            }
        };
        let (wrote, eu_only_write) = if is_open { (id, no_write) } else { (no_write, id) };
        context.report_fact(Fact::ResponseReceived {
            text,
            answer: answer_label,
            node,
            wrote,
            eu_only_write,
        });
        client.complete_request(pending.id, outcome, output, node, context);
    }
}
