//! The client workload: seat purchases and audits. Every request goes to the orchestrator.

use super::{Fact, Message, Saga, Settings, TheatreShow, TicketShopRequest, Timer};
use crate::bank::{Account, AddressedRequest, Bank, BankResponse, ClientFact, parse_account};
use sim::client::strip_target_node_argument;
use sim::prelude::*;

impl Bank for Saga {
    type Ask = TicketShopRequest;

    const FACT: fn(ClientFact) -> Fact = Fact::Client;
    sim::default_pacing!(Timer, Settings);

    fn timeout(settings: &Settings) -> Span {
        settings.timeout
    }

    fn server(_: &Settings, _: ActorId) -> ActorId {
        Settings::ORCHESTRATOR
    }

    /// Parses `jazz from rent` or `jazz rent` for a purchase, or no arguments for an audit.
    fn read(verb: &str, words: &[Arc<str>]) -> Result<AddressedRequest<TicketShopRequest>, String> {
        let alone = || format!("only the orchestrator, {}, accepts requests", Settings::ORCHESTRATOR);
        let (words, node) = strip_target_node_argument(words).map_err(|_| alone())?;
        if node.is_some_and(|node| node != Settings::ORCHESTRATOR) {
            return Err(alone());
        }
        let words: Vec<&str> = words.iter().map(|word| &**word).collect();
        let ask = match (verb, &words[..]) {
            ("audit", []) => TicketShopRequest::Read,
            ("audit", _) => return Err("audit takes only a client, as in “audit c1”".to_owned()),
            (_, [show, "from", account] | [show, account]) => {
                TicketShopRequest::Buy { show: TheatreShow::parse(show)?, account: parse_account(account)? }
            }
            _ => return Err("buy needs a show and an account, as in “buy c1 jazz from rent”".to_owned()),
        };
        Ok(AddressedRequest { ask, node })
    }

    fn choose(settings: &Settings, draw: &mut KeyedRng) -> TicketShopRequest {
        if draw.random_range(0..100) < settings.audits {
            return TicketShopRequest::Read;
        }
        let mut pick = |of: u8| u8::try_from(draw.random_range(0..u64::from(of))).unwrap_or_default();
        let show = TheatreShow(pick(settings.shows));
        TicketShopRequest::Buy { show, account: Account(pick(settings.accounts)) }
    }

    fn input(wanted: &TicketShopRequest) -> Vec<Value> {
        let TicketShopRequest::Buy { show, account } = wanted else { return Vec::new() };
        vec![show.name().into(), account.to_value()]
    }

    fn request(number: u64, life: u32, ask: TicketShopRequest) -> Message {
        Message::Request { number, life, ask }
    }

    fn reply(message: Message) -> Option<(u64, BankResponse)> {
        if let Message::Reply { number, answer } = message { Some((number, answer)) } else { None }
    }
}

/// The user command that would repeat a recorded operation, such as `buy c1 jazz from rent`, or `None` if it is neither a
/// purchase nor an audit.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    match (operation.function, &operation.input[..]) {
        ("buy", [show, account]) => Some(format!("buy {client} {show} from {account}")),
        ("read", _) => Some(format!("audit {client}")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<AddressedRequest<TicketShopRequest>, String> {
        Saga::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let ask = TicketShopRequest::Buy { show: TheatreShow(0), account: Account(0) };
        for words in ["jazz from rent", "jazz rent"] {
            assert_eq!(request("buy", words), Ok(AddressedRequest { ask, node: None }), "{words}");
        }
        assert_eq!(request("audit", ""), Ok(AddressedRequest { ask: TicketShopRequest::Read, node: None }));
    }

    #[test]
    fn invalid_commands_are_rejected() {
        for (verb, words) in [
            ("buy", ""),
            ("buy", "jazz"),
            ("buy", "jazz from nowhere"),
            ("buy", "chess from rent"),
            ("buy", "jazz from rent to n2"),
            ("buy", "jazz from till"),
            ("audit", "rent"),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
