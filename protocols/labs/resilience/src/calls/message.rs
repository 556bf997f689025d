//! The lab's messages: requests, responses and the front end's restart notice.

use sim::prelude::*;
use std::fmt;

/// Identifies an item that clients can request from the simulated shop. It is displayed as a name, such as `milk` or `item8`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct ItemKey(pub u16);

const ITEM_NAMES: [&str; 8] = ["milk", "tea", "bread", "rice", "salt", "eggs", "jam", "oats"];

impl fmt::Display for ItemKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match ITEM_NAMES.get(usize::from(self.0)) {
            Some(name) => f.write_str(name),
            None => write!(f, "item{}", self.0),
        }
    }
}

/// Parses an item name such as `milk` or `item8`.
///
/// # Errors
/// Returns a message that lists the valid names.
pub fn parse_item_key(text: &str) -> Result<ItemKey, String> {
    let named = ITEM_NAMES.iter().position(|name| *name == text).and_then(|at| u16::try_from(at).ok());
    let numbered = || text.strip_prefix("item")?.parse().ok();
    let known = named.or_else(numbered).map(ItemKey).filter(|key| key.to_string() == text);
    known.ok_or_else(|| {
        format!("“{text}” is not an item in the shop. Use one of {}, item8, …", ITEM_NAMES.join(", "))
    })
}

/// The result that a response reports: success, or the reason why the request failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ResponseStatus {
    Ok,
    /// The node was overloaded and shed the request without processing it.
    Overloaded,
    /// The request could not be completed before its deadline.
    DeadlineExceeded,
    /// A downstream call failed or got no response.
    DownstreamFailed,
}

impl ResponseStatus {
    pub fn label(self) -> &'static str {
        match self {
            ResponseStatus::Ok => "ok",
            ResponseStatus::Overloaded => "busy",
            ResponseStatus::DeadlineExceeded => "too late",
            ResponseStatus::DownstreamFailed => "failed",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Message {
    /// One attempt of a call. All attempts share the `call` ID and are numbered from 1. `left` is the time until the deadline,
    /// sent as a duration because clocks are not synchronised.
    #[named(if *attempt > 1 { "retry" } else { "request" })]
    #[says("{}", if *attempt > 1 { format!("{key} #{attempt}") } else { format!("get {key}") })]
    #[detail("attempt {attempt} to get “{key}” ({})", match left {
        Some(left) => format!("{} ms until the deadline", left.0 / 1_000_000),
        None => "no deadline given".to_owned(),
    })]
    #[asks]
    Request { call: u64, attempt: u32, key: ItemKey, left: Option<Span> },
    #[named(if *answer == ResponseStatus::Ok { "reply" } else { "refusal" })]
    #[says("{}", answer.label())]
    #[detail("response to attempt {attempt} to get “{key}”: {}", answer.label())]
    Reply { call: u64, attempt: u32, key: ItemKey, answer: ResponseStatus },
    /// The front end has restarted and lost its connections, so clients must reconnect.
    #[says("reconnect")]
    #[detail("the front end has restarted, so clients must reconnect")]
    #[routine]
    Hello,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_names_round_trip() {
        for key in [ItemKey(0), ItemKey(7), ItemKey(8), ItemKey(63)] {
            assert_eq!(parse_item_key(&key.to_string()), Ok(key));
        }
        for wrong in ["", "beer", "item", "item3", "item08", "item99999"] {
            assert!(parse_item_key(wrong).is_err(), "{wrong}");
        }
    }
}
