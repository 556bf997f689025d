//! The client workload: transfers between nodes, and snapshots. A retry goes to the same node.

use super::message::{ClientRequest, Response};
use super::{ChandyLamport, Context, Fact, Message, Settings, Timer};
use sim::client::{excerpt, parse_node, random_actor_among};
use sim::prelude::*;

/// The largest amount in a generated transfer.
const MAX_TRANSFER_COINS: u64 = 30;

/// A client operation and the branch to send it to. If `target_branch` is `None`, a random branch is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BranchRequest {
    pub request: ClientRequest,
    pub target_branch: Option<ActorId>,
}

/// The behaviour of a bank client. It has no fields, because the generic `Client` that wraps it tracks the outstanding request.
#[derive(Clone, Debug, Serialize)]
pub struct BankClient;

/// A request that awaits its response.
type RequestAwaitingResponse = OutstandingRequest<BranchRequest>;

impl Requests for BankClient {
    type Protocol = ChandyLamport;
    type Request = BranchRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<BranchRequest, String> {
        parse_user_command(verb, args)
    }

    fn choose(_: &mut Client<Self>, context: &mut Context<'_>) -> Option<BranchRequest> {
        let snapshots = context.settings().snapshots;
        let mut draw = context.new_rng();
        let (kind, coins) = (draw.random_range(0..100), draw.random_range(1..=MAX_TRANSFER_COINS));
        let node = random_node(context, None);
        let to = if kind >= snapshots { random_node(context, Some(node)) } else { node };
        // A single node has no other node to send money to.
        let request = if to == node { ClientRequest::Snapshot } else { ClientRequest::Send { coins, to } };
        Some(BranchRequest { request, target_branch: Some(node) })
    }

    fn begin(&mut self, request: &BranchRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (ask, nodes) = (&request.request, context.settings().nodes);
        let named = request.target_branch.filter(|node| node.number() <= nodes);
        let node = named.unwrap_or_else(|| random_node(context, None));
        let input = match ask {
            ClientRequest::Send { coins, to } => vec![node.into(), Value::Actor(*to), (*coins).into()],
            ClientRequest::Snapshot => Vec::new(),
        };
        (context.invoke_operation(ask.kind(), "", input, ask.label()), node)
    }

    fn send(
        &mut self,
        open: &mut RequestAwaitingResponse,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let ask = open.request.request.clone();
        let (text, node) = (ask.label().into(), open.node);
        context.report_fact(if is_retry {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        });
        context.send(node, Message::Request { number: open.number, ask });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &RequestAwaitingResponse, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: open.request.request.label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        use Response::{InsufficientBalance, MoneySent, Total, UnknownRecipient};
        let Message::Reply { number, answer } = message else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let response = answer.label();
        let (outcome, output) = match answer {
            MoneySent => (OperationOutcome::Ok, None),
            InsufficientBalance | UnknownRecipient => (OperationOutcome::Failed, Some((&*response).into())),
            Total(coins) => (OperationOutcome::Ok, Some(Value::from(coins))),
        };
        let text = open.request.request.label().into();
        context.report_fact(Fact::ResponseReceived { text, answer: response.into(), node: from });
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// Picks a random node other than `except`.
fn random_node(context: &mut Context<'_>, except: Option<ActorId>) -> ActorId {
    let nodes: Vec<ActorId> = context.settings().node_ids().filter(|node| Some(*node) != except).collect();
    random_actor_among(&nodes, context.new_rng())
}

/// Parses `20 from n1 to n2` or `20 n1 n2` for a transfer, or `at n1` for a snapshot.
fn parse_user_command(verb: &str, args: &[Arc<str>]) -> Result<BranchRequest, String> {
    let args: Vec<&str> = args.iter().map(|it| &**it).filter(|it| !matches!(*it, "→" | "at")).collect();
    if verb == "snapshot" {
        if args.len() > 1 {
            return Err("snapshot takes a client and an optional node, as in “snapshot c1 at n1”".to_owned());
        }
        let target_branch = args.first().map(|at| parse_node(at)).transpose()?;
        return Ok(BranchRequest { request: ClientRequest::Snapshot, target_branch });
    }
    let (coins, from, to) = match args[..] {
        [coins, "from", from, "to", to] | [coins, from, to] => (coins, parse_node(from)?, parse_node(to)?),
        _ => return Err("send needs an amount and two nodes, as in “send c1 20 from n1 to n2”".to_owned()),
    };
    match coins.parse::<u64>() {
        _ if from == to => Err(format!("{from} cannot send money to itself")),
        Ok(coins) if (1..=1_000_000).contains(&coins) => {
            Ok(BranchRequest { request: ClientRequest::Send { coins, to }, target_branch: Some(from) })
        }
        _ => Err(format!("“{}” is not a valid amount. Use a whole number from 1 to 1000000", excerpt(coins))),
    }
}

/// Returns the command that a user would type to repeat this operation, such as `send c1 20 from n1 to n2`, or `None` if there is
/// none.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    match (operation.function, &operation.input[..]) {
        ("snapshot", _) => Some(format!("snapshot {client}")),
        (_, [from, to, coins]) => Some(format!("send {client} {coins} from {from} to {to}")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<BranchRequest, String> {
        parse_user_command(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let (n1, n2) = (ActorId::node(1), ActorId::node(2));
        for words in ["20 from n1 to n2", "20 n1 n2"] {
            let ask = ClientRequest::Send { coins: 20, to: n2 };
            assert_eq!(
                request("send", words),
                Ok(BranchRequest { request: ask, target_branch: Some(n1) }),
                "{words}"
            );
        }
        assert_eq!(
            request("snapshot", "at n1"),
            Ok(BranchRequest { request: ClientRequest::Snapshot, target_branch: Some(n1) })
        );
        assert_eq!(
            request("snapshot", ""),
            Ok(BranchRequest { request: ClientRequest::Snapshot, target_branch: None })
        );
    }

    #[test]
    fn invalid_commands_are_rejected() {
        for (verb, words) in [
            ("send", ""),
            ("send", "20 from n1"),
            ("send", "20 from n1 to n1"),
            ("send", "0 from n1 to n2"),
            ("send", "x from n1 to n2"),
            ("send", "20 from c1 to n2"),
            ("snapshot", "at c1"),
            ("snapshot", "n1 n2"),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
