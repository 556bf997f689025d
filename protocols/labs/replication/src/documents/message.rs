//! Messages between a user and their device, and between devices.

use super::document::format_list;
use super::replica::DocumentSnapshot;
use super::{Change, Edit, VersionVector};
use sim::prelude::*;

/// The position at which to add a list item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum InsertPosition {
    Start,
    End,
    /// After the item with this text, or at the end if there is no such item.
    After(Arc<str>),
}

/// A user's request to their device.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum UserRequest {
    #[says("read")]
    Read,
    #[says("add {text}")]
    Add { text: Arc<str>, at: InsertPosition },
    #[says("delete {text}")]
    Delete { text: Arc<str> },
    #[says("set {key}={value}")]
    Put { key: Arc<str>, value: Arc<str> },
    #[says("tag {tag}")]
    Tag { tag: Arc<str> },
    #[says("untag {tag}")]
    Untag { tag: Arc<str> },
    #[says("count +{by}")]
    Count { by: u64 },
}

/// A device's response to its user. It always includes the visible items of the shared document's list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum DeviceResponse {
    #[says("ok")]
    #[detail("ok; the list now contains {}", format_list(list))]
    Done { list: Arc<[Arc<str>]> },
    #[says("{}", format_list(list))]
    Shows { list: Arc<[Arc<str>]> },
    /// The item was not added, because the list is full.
    #[says("full")]
    #[detail("the list is full, counting the tombstones of deleted items that other devices may still need")]
    Full { list: Arc<[Arc<str>]> },
}

impl DeviceResponse {
    pub fn list_items(&self) -> &Arc<[Arc<str>]> {
        let (Self::Done { list } | Self::Shows { list } | Self::Full { list }) = self;
        list
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}", ask.label())]
    #[asks]
    Request { number: u64, ask: UserRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: DeviceResponse },

    /// Changes that the receiver is not known to have.
    #[says("{}", summarize_changes(changes))]
    #[asks]
    Changes { changes: Arc<[Arc<Change>]> },
    /// Announces the sender's version vector (`have`) and the changes that it knows every device to have (`closed`). If `wants`
    /// is true, the receiver replies with any changes that the sender lacks.
    #[says("has {}", pluralize(have.change_count(), "change"))]
    #[detail("the sender's version vector covers {changes}{and_requests_the_rest}", changes = pluralize(have.change_count(), "change"), and_requests_the_rest = if *wants { "; the sender requests the missing changes" } else { "" })]
    #[routine]
    VersionVector { have: VersionVector, closed: VersionVector, wants: bool },
    /// The full document. `wants` asks the receiver to send its own in return.
    #[says("full document")]
    #[detail("the full document ({})", file.document.format_contents())]
    #[asks]
    #[bytes(2_000)]
    File { file: Arc<DocumentSnapshot>, wants: bool },
}

fn summarize_changes(changes: &[Arc<Change>]) -> String {
    match changes {
        [] => "no changes".to_owned(),
        [one] => match &one.edit {
            Edit::Tag { tag } => format!("add tag {tag} ({})", one.id),
            Edit::Untag { tag, marks } => format!("remove tag {tag} ({})", join_with(marks.iter(), ", ")),
            edit => edit.label(),
        },
        [first, second] => format!("{}, {}", first.edit.label(), second.edit.label()),
        [first, ..] => format!("{} and {} more", first.edit.label(), changes.len() - 1),
    }
}
