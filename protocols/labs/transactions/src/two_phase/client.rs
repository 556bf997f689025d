//! The client workload: transfers and audits. Each request goes to a single coordinator.

use super::{BankRequest, Fact, Message, Settings, Timer, TwoPhaseCommit};
use crate::bank::{Account, AddressedRequest, Bank, BankResponse, ClientFact, Coins};
use crate::bank::{parse_account, parse_coins};
use sim::client::strip_target_node_argument;
use sim::prelude::*;

const AUDIT_COMMAND_USAGE_ERROR: &str =
    "audit takes only a client and an optional coordinator, as in “audit c1 to n1”";
const TRANSFER_COMMAND_USAGE_ERROR: &str = "transfer needs two accounts and an amount, as in “transfer c1 rent→food 20” or \
    “transfer c1 rent→food 20 to n1”";

impl Bank for TwoPhaseCommit {
    type Ask = BankRequest;

    const FACT: fn(ClientFact) -> Fact = Fact::Client;
    sim::default_pacing!(Timer, Settings);

    fn timeout(settings: &Settings) -> Span {
        settings.timeout
    }

    /// Assigns clients to coordinators round-robin.
    fn server(settings: &Settings, client: ActorId) -> ActorId {
        ActorId::node(1 + (client.number() - 1) % settings.coordinators.max(1))
    }

    /// Parses `rent→food 20` or `rent food 20` for a transfer, or no arguments for an audit, with an optional
    /// `to n1`.
    fn read(verb: &str, words: &[Arc<str>]) -> Result<AddressedRequest<BankRequest>, String> {
        let (words, node) = strip_target_node_argument(words)?;
        let words = words.join(" ").replace('→', " ").replace("->", " ");
        let words: Vec<&str> = words.split_whitespace().collect();
        let ask = match (verb, &words[..]) {
            ("audit", []) => BankRequest::Read,
            ("audit", _) => return Err(AUDIT_COMMAND_USAGE_ERROR.to_owned()),
            (_, [from, to, amount]) => {
                let (from, to) = (parse_account(from)?, parse_account(to)?);
                if from == to {
                    return Err(format!("cannot transfer from account “{from}” to itself"));
                }
                BankRequest::Transfer { from, to, amount: parse_coins(amount)? }
            }
            _ => return Err(TRANSFER_COMMAND_USAGE_ERROR.to_owned()),
        };
        Ok(AddressedRequest { ask, node })
    }

    /// Picks an audit, or a transfer between two random accounts that may or may not share a shard.
    fn choose(settings: &Settings, draw: &mut KeyedRng) -> BankRequest {
        if draw.random_range(0..100) < settings.audits {
            return BankRequest::Read;
        }
        let accounts = u64::from(settings.accounts);
        let from = draw.random_range(0..accounts);
        let to = (from + draw.random_range(1..accounts)) % accounts;
        let account = |index: u64| Account(u8::try_from(index).unwrap_or_default());
        let amount = Coins(i64::try_from(draw.random_range(1..=settings.max_amount)).unwrap_or_default());
        BankRequest::Transfer { from: account(from), to: account(to), amount }
    }

    fn input(order: &BankRequest) -> Vec<Value> {
        let BankRequest::Transfer { from, to, amount } = order else { return Vec::new() };
        vec![from.to_value(), to.to_value(), amount.to_value()]
    }

    fn request(number: u64, life: u32, ask: BankRequest) -> Message {
        Message::Request { number, life, ask }
    }

    fn reply(message: Message) -> Option<(u64, BankResponse)> {
        if let Message::Reply { number, answer } = message { Some((number, answer)) } else { None }
    }
}

/// The user command, such as `audit c1`, that would issue the recorded `operation` again, or `None` if there is no such command.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    match (operation.function, &operation.input[..]) {
        ("transfer", [from, to, amount]) => Some(format!("transfer {client} {from}→{to} {amount}")),
        ("read", _) => Some(format!("audit {client}")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<AddressedRequest<BankRequest>, String> {
        TwoPhaseCommit::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let ask = BankRequest::Transfer { from: Account(0), to: Account(1), amount: Coins(20) };
        for words in ["rent→food 20", "rent->food 20", "rent food 20"] {
            assert_eq!(request("transfer", words), Ok(AddressedRequest { ask, node: None }), "{words}");
        }
        assert_eq!(
            request("transfer", "rent→food 20 to n2"),
            Ok(AddressedRequest { ask, node: Some(ActorId::node(2)) })
        );
        assert_eq!(request("audit", ""), Ok(AddressedRequest { ask: BankRequest::Read, node: None }));
    }

    #[test]
    fn invalid_commands_are_rejected() {
        for (verb, words) in [
            ("transfer", ""),
            ("transfer", "rent 20"),
            ("transfer", "rent→food"),
            ("transfer", "rent→food much"),
            ("transfer", "rent→rent 20"),
            ("transfer", "rent→nowhere 20"),
            ("transfer", "rent→food 20 to c1"),
            ("audit", "rent"),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
