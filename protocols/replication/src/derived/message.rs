//! What travels: between clients and the store, clients and copies, copies and the store.

use super::document::{Document, Row};
use serde::Serialize;
use sim::Time;
use std::sync::Arc;

/// Requests of clients have numbers: a retry has the same, and answers bring it back.
#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// To the store.
    #[says("{}", if *gone { "delete" } else { text })]
    #[detail("request {number}: {}", written(*document, text, *gone))]
    #[asks]
    Put { number: u64, document: Document, text: Arc<str>, gone: bool },
    /// There is no change where something was to be deleted that is not there.
    #[says("{}", if version.is_some() { "ok" } else { "not there" })]
    #[detail("reply to {number}: {}", match version {
        Some(version) => format!("done, change {version}"),
        None => "there is nothing to delete".to_owned(),
    })]
    Done { number: u64, version: Option<u64>, known: u64 },
    #[says("{}?", document.subject())]
    #[detail("request {number}: {document}, as the store has it?")]
    #[asks]
    Read { number: u64, document: Document },

    /// To a copy.
    #[says("{}?", document.subject())]
    #[detail("request {number}: {document}?")]
    #[asks]
    Look { number: u64, document: Document },
    /// `source` is the document that this was read from.
    #[says("{row}")]
    #[detail("reply to {number}: {source} says {row}, since change {}", row.version)]
    Found { number: u64, source: Document, row: Row },
    /// The copy has not heard from the store for too long.
    #[says("too old")]
    #[detail("reply to {number}: what I have may be too old, ask the store")]
    Behind { number: u64 },

    /// Of the cache: it has not got it, and whoever holds this lease is to bring it.
    #[says("fetch it")]
    #[detail("reply to {number}: not here. Fetch it from the store and bring it, with lease {lease}")]
    Missing { number: u64, lease: u64 },
    #[says("wait")]
    #[detail("reply to {number}: not here yet, somebody is fetching it")]
    Wait { number: u64 },
    #[says("keep {row}")]
    #[detail("keep this, with lease {lease}: {document} says {row}, since change {}", row.version)]
    #[asks]
    Keep { document: Document, row: Row, lease: u64 },

    /// Of a copy to the store. `asked` is when, by the copy's own clock.
    #[says("new?")]
    #[detail("what came after change {place}?")]
    #[asks]
    #[routine]
    Since { place: u64, asked: Time },
    /// All that changed after the one change, up to the other; of each document the newest.
    #[says("{}", if rows.is_empty() { "nothing new".to_owned() } else { told(rows) })]
    #[detail("{} after change {after}, up to {upto}", if rows.is_empty() { "nothing".to_owned() } else { listed(rows) })]
    #[routine(rows.is_empty())]
    Changes { asked: Time, after: u64, upto: u64, rows: Arc<[(Document, Row)]> },
    /// A change that the store sends of its own accord, where it has no log to read.
    #[says("{row}")]
    #[detail("{document} says {row}, since change {}", row.version)]
    Publish { document: Document, row: Row },
}

impl Message {
    /// The number of the request that it answers.
    pub fn answers(&self) -> Option<u64> {
        match self {
            Message::Done { number, .. }
            | Message::Found { number, .. }
            | Message::Behind { number }
            | Message::Missing { number, .. }
            | Message::Wait { number } => Some(*number),
            _ => None,
        }
    }
}

fn written(document: Document, text: &str, gone: bool) -> String {
    if gone { format!("delete {document}") } else { format!("{document} says {text}") }
}

/// `milk`, `milk and 2 more`
fn told(rows: &[(Document, Row)]) -> String {
    match rows {
        [] => String::new(),
        [(_, row)] => row.to_string(),
        [(_, row), others @ ..] => format!("{row} and {} more", others.len()),
    }
}

/// `cafe/menu says milk, club/menu says tea`
fn listed(rows: &[(Document, Row)]) -> String {
    let rows: Vec<String> = rows.iter().map(|(document, row)| format!("{document} says {row}")).collect();
    rows.join(", ")
}
