//! The client workload. Clients send writes to the head or primary and reads to any replica, and follow redirects.

use super::message::ClientOperation::{self, Get, Put};
use super::settings::{DEFAULT_KEY, ReadPolicy};
use super::{ChainLab, ClientResponse, Context, Fact, Message, Settings, Timer, WriteId};
use crate::arguments::{parse_key_value, require_non_empty, split_off_target_node};
use sim::client::{LeaderSearch, UniqueValueGenerator, next_node, random_node};
use sim::prelude::*;

pub(crate) use sim::client::key_value_operation_to_command as to_user_command;

type Pending = OutstandingRequest<ClientRequest>;

/// A client's read or write. If `only` names a node, the request is sent to that node and no other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientRequest {
    /// The read or write to perform.
    pub ask: ClientOperation,
    pub only: Option<ActorId>,
}

/// The client's routing state: which servers answered its last requests.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    /// The server that accepted the client's latest write.
    last_write_server: Option<ActorId>,
    /// The server that served the client's latest read. It is reused when only the tail or primary serves reads.
    last_read_server: Option<ActorId>,
    leader_search: LeaderSearch,
    value_generator: UniqueValueGenerator,
    /// The client's latest acknowledged write.
    pub wrote: WriteId,
}

impl Requests for ClientState {
    type Protocol = ChainLab;
    type Request = ClientRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
        parse_request(verb, arguments)
    }

    /// Picks a random request. Every write has a unique value, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ClientRequest> {
        let (mut draw, settings) = (context.new_rng(), context.settings());
        let (kind, key) = (draw.random_range(0..100), draw.random_range(0..u64::from(settings.keys)));
        let key: Arc<str> = settings.workload_key(key).into();
        let mut value = || client.memory.value_generator.next_value(context.me(), settings.clients);
        let ask = if kind < settings.reads_share { Get { key } } else { Put { key, value: value() } };
        Some(ClientRequest { ask, only: None })
    }

    fn begin(&mut self, request: &ClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let write_server = self.last_write_server.or(Some(ActorId::node(1)));
        let (function, input, known) = match &request.ask {
            Get { .. } if context.settings().reads == ReadPolicy::Any => ("read", None, None),
            Get { .. } => ("read", None, self.last_read_server),
            Put { value, .. } => ("write", Some(value.to_value()), write_server),
        };
        let id = context.invoke_operation(function, request.ask.key(), input, request.ask.label());
        let nodes = context.settings().nodes;
        let node = request.only.or(known).unwrap_or_else(|| random_node(nodes, context.new_rng()));
        (id, self.leader_search.restart_from_node(node))
    }

    /// Sends the pending request. A retry goes to the next server, unless the request is pinned to one node.
    fn send(&mut self, pending: &mut Pending, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let text = pending.request.ask.label().into();
        if is_retry {
            if pending.request.only.is_none() {
                pending.node =
                    self.leader_search.restart_from_node(next_node(pending.node, context.settings().nodes));
            }
            context.report_fact(Fact::Retried { text, node: pending.node });
            context.rule("request", || {
                format!("tries {}, because it got no result before its timeout", pending.node)
            });
        } else if !self.leader_search.was_redirected() {
            context.report_fact(Fact::RequestSent { text, node: pending.node });
        }
        let ask = pending.request.ask.clone();
        context.send(pending.node, Message::Request { number: pending.number, ask });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, pending: &Pending, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.ask.label().into() });
        (self.last_write_server, self.last_read_server) = (None, None);
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        if let ClientResponse::Elsewhere(target) = answer {
            // If the redirect names no node, or after too many redirects, the client waits for its retry timeout.
            let Some(pending) = client.outstanding_request_for_response(number, context) else { return };
            context.describe_response(pending.id, format_args!("{from} cannot serve this request"));
            let (previous_node, target) = (pending.node, target.filter(|_| pending.request.only.is_none()));
            let Some(node) = client.memory.leader_search.follow_redirect(target) else { return };
            context.rule("request", || format!("is redirected from {previous_node} to {node}"));
            return client.redirect_request(node, context);
        }
        let Some(pending) = client.take_request_for_response(number, context) else { return };
        let (text, answer_label) = (pending.request.ask.label().into(), answer.label().into());
        let (output, wrote) = match answer {
            ClientResponse::Done { id } => {
                (client.memory.last_write_server, client.memory.wrote) = (Some(pending.node), id);
                (None, id)
            }
            ClientResponse::Found(value) => {
                client.memory.last_read_server = Some(from);
                (Some(value.to_value()), WriteId::default())
            }
            ClientResponse::Elsewhere(_) => return,
        };
        context.report_fact(Fact::ResponseReceived { text, answer: answer_label, node: from, wrote });
        client.complete_request(pending.id, OperationOutcome::Ok, output, from, context);
    }
}

/// Parses the arguments of a `put` command (`list=milk`) or a `get` command (an optional key). A trailing `to n1` directs the
/// request to that node.
pub(crate) fn parse_request(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
    let (arguments, only) = split_off_target_node(arguments)?;
    let ask = match (verb, arguments) {
        ("get", []) => Ok(Get { key: DEFAULT_KEY.into() }),
        ("get", [key]) => require_non_empty(key).map(|key| Get { key }),
        ("put", [word]) => parse_key_value(word).map(|(key, value)| Put { key, value }),
        ("get", _) => Err("expected at most one key, as in “get c1 list” or “get c1 list to n2”".to_owned()),
        _ => Err("expected one KEY=VALUE, as in “put c1 list=milk”".to_owned()),
    };
    Ok(ClientRequest { ask: ask?, only })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<ClientRequest, String> {
        parse_request(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn manual_requests_are_parsed() {
        let put = ClientOperation::Put { key: "x".into(), value: "1".into() };
        assert_eq!(request("put", "x=1"), Ok(ClientRequest { ask: put, only: None }));
        let get = ClientOperation::Get { key: DEFAULT_KEY.into() };
        assert_eq!(request("get", "to n2"), Ok(ClientRequest { ask: get, only: Some(ActorId::node(2)) }));
    }

    #[test]
    fn invalid_requests_are_rejected() {
        let long = format!("x={}", "y".repeat(crate::arguments::MAX_ARGUMENT_BYTES));
        for (verb, words) in [
            ("put", "x"),
            ("put", ""),
            ("put", "=1"),
            ("put", "x="),
            ("get", "x y"),
            ("get", "x to c1"),
            ("put", &long),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
