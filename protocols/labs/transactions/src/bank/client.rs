//! The bank's clients, built on [`sim::client`]. A request is always retried at the server that it was first
//! sent to, because only that server knows whether it has already been executed.

use super::phrases::{operation_label, request_phrase};
use super::refusals::RequestNumbers;
use super::{Account, BankResponse, Coins};
use sim::client::{ClientTimers, RequestPacing};
use sim::prelude::*;
use sim::{Context, Message};
use std::marker::PhantomData;

/// The events that clients record in the trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum ClientFact {
    #[says("client {me} asks {node} to {}", request_phrase(text))]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("client {me} retries, asking {node} to {}", request_phrase(text))]
    Retried { text: Arc<str>, node: ActorId },
    #[says("client {me} receives “{}” from {node} in response to its request to {}", answer.replace('“', "‘").replace('”', "’"), request_phrase(text))]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("client {me} gives up on its request to {}, without learning the outcome", request_phrase(text))]
    #[matters]
    GaveUp { text: Arc<str> },
}

/// A protocol that runs the bank workload. Defines its client requests and how they map to its messages.
pub trait Bank: Protocol {
    /// A client operation. Its `kind` names it in the history, and its `label` is the display text.
    type Ask: Message;

    const TIMERS: ClientTimers<Self::Timer>;
    const FACT: fn(ClientFact) -> Self::Fact;

    fn pace(settings: &Self::Settings) -> RequestPacing;
    /// How long a client waits for a response before it retries.
    fn timeout(settings: &Self::Settings) -> Span;
    /// The default server for `client`, used when a request does not name one.
    fn server(settings: &Self::Settings, client: ActorId) -> ActorId;

    /// Parses a user command, given as its `verb` and arguments, into a request. Returns an error message for the user if it is
    /// invalid.
    fn read(verb: &str, args: &[Arc<str>]) -> Result<AddressedRequest<Self::Ask>, String>;
    /// Picks a random operation for the generated workload.
    fn choose(settings: &Self::Settings, draw: &mut KeyedRng) -> Self::Ask;
    /// The operation's arguments, as recorded in the history.
    fn input(ask: &Self::Ask) -> Vec<Value>;

    /// Builds the message that carries request `number` for the operation `ask`. `incarnation` is how many times the client
    /// believes the server has started. A server that lost its responses in a crash uses it to recognise requests from before the
    /// restart.
    fn request(number: u64, incarnation: u32, ask: Self::Ask) -> Self::Message;
    /// Extracts the request number and the response, or returns `None` if the message is not a response.
    fn reply(message: Self::Message) -> Option<(u64, BankResponse)>;
}

/// An operation and the server to send it to. If `node` is `None`, it goes to the client's default server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AddressedRequest<A> {
    /// The operation to perform.
    pub ask: A,
    pub node: Option<ActorId>,
}

pub type Client<B> = sim::client::Client<BankCustomer<B>>;

#[derive(Clone, Debug, Serialize)]
pub struct BankCustomer<B> {
    /// The latest known incarnation of each server. A server without an entry is assumed to be in its first.
    incarnation_by_server: SortedMap<ActorId, u32>,
    /// The number under which the request in progress was first sent.
    #[serde(skip)]
    first_number: Option<u64>,
    /// The request that the latest response refused, or `None` if that request succeeded. Only the monitors read this.
    #[serde(skip)]
    pub(crate) last_refused: Option<RequestNumbers>,
    bank: PhantomData<B>,
}

impl<B: Bank> BankCustomer<B> {
    pub fn start(context: &mut Context<'_, B>) -> Client<B> {
        let (incarnation_by_server, first_number, last_refused) = Default::default();
        Client::start(Self { incarnation_by_server, first_number, last_refused, bank: PhantomData }, context)
    }
}

impl<B: Bank> Requests for BankCustomer<B> {
    type Protocol = B;
    type Request = AddressedRequest<B::Ask>;

    const TIMERS: ClientTimers<B::Timer> = B::TIMERS;

    fn pace(settings: &B::Settings) -> RequestPacing {
        B::pace(settings)
    }

    fn read(verb: &str, args: &[Arc<str>]) -> Result<Self::Request, String> {
        B::read(verb, args)
    }

    fn choose(_: &mut Client<B>, context: &mut Context<'_, B>) -> Option<Self::Request> {
        let mut draw = context.new_rng();
        Some(AddressedRequest { ask: B::choose(context.settings(), &mut draw), node: None })
    }

    fn begin(&mut self, request: &Self::Request, context: &mut Context<'_, B>) -> (OperationId, ActorId) {
        self.first_number = None;
        let ask = &request.ask;
        let node = request.node.unwrap_or_else(|| B::server(context.settings(), context.me()));
        let label = operation_label(&ask.label());
        let id = context.invoke_operation(ask.kind(), "", B::input(ask), label);
        context.report_fact(B::FACT(ClientFact::RequestSent { text: ask.label().into(), node }));
        (id, node)
    }

    fn send(
        &mut self,
        open: &mut OutstandingRequest<Self::Request>,
        is_retry: bool,
        context: &mut Context<'_, B>,
    ) -> Option<Span> {
        let (node, ask) = (open.node, open.request.ask.clone());
        self.first_number.get_or_insert(open.number);
        if is_retry {
            context.report_fact(B::FACT(ClientFact::Retried { text: ask.label().into(), node }));
        }
        let life = self.incarnation_by_server.get(&node).copied().unwrap_or(1);
        context.rule("request", || match is_retry {
            true => format!("resends request {} to {node}, because no response has arrived", open.number),
            false => format!("sends request {} to {node}", open.number),
        });
        context.send(node, B::request(open.number, life, ask));
        Some(B::timeout(context.settings()))
    }

    fn gave_up(&mut self, open: &OutstandingRequest<Self::Request>, context: &mut Context<'_, B>) {
        context.report_fact(B::FACT(ClientFact::GaveUp { text: open.request.ask.label().into() }));
    }

    fn on_message(client: &mut Client<B>, from: ActorId, message: B::Message, context: &mut Context<'_, B>) {
        let Some((number, answer)) = B::reply(message) else { return };
        let Some(open) = client.outstanding_request_for_response(number, context) else { return };
        let asked = open.node;
        let (outcome, output) = match &answer {
            BankResponse::Succeeded => (OperationOutcome::Ok, None),
            BankResponse::Balances(balances) => (OperationOutcome::Ok, Some(balances_to_value(balances))),
            BankResponse::Refused(reason) => (OperationOutcome::Failed, Some(reason.detail().to_value())),
            BankResponse::Again { life } => {
                let known = client.memory.incarnation_by_server.entry(from).or_insert(1);
                if *life > *known && asked == from {
                    *known = *life;
                    // The new incarnation may commit the request, so a late refusal from the old one must not count.
                    client.renumber_outstanding_request();
                    client.send_outstanding_request(false, context);
                }
                return;
            }
        };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let numbers = client.memory.first_number.unwrap_or(number)..=number;
        client.memory.last_refused = (outcome == OperationOutcome::Failed).then_some(numbers);
        let (text, answer) = (open.request.ask.label().into(), answer.detail().into());
        context.report_fact(B::FACT(ClientFact::ResponseReceived { text, answer, node: from }));
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// Encodes balances for the history as account and amount pairs: `[[rent 80] [food 120]]`.
fn balances_to_value(balances: &[(Account, Coins)]) -> Value {
    let pair =
        |(account, coins): &(Account, Coins)| Value::List([account.to_value(), coins.to_value()].into());
    Value::List(balances.iter().map(pair).collect())
}
