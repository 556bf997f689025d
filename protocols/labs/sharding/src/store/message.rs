//! The lab's messages: requests and responses, the shard map, and shard commands and transfers.

use super::{ShardId, ShardMap, StoredShard};
use sim::prelude::*;
use std::fmt;

/// A key-value operation: a write if `value_to_put` has a value, and otherwise a read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyOperation {
    pub key: u16,
    pub value_to_put: Option<Arc<str>>,
}

impl fmt::Display for KeyOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value_to_put {
            None => write!(f, "get k{}", self.key),
            Some(value) => write!(f, "k{}={value}", self.key),
        }
    }
}

/// A server's response to a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ServerResponse {
    #[says("ok")]
    #[named("stored")]
    WriteStored,
    #[says("{}", it.as_deref().unwrap_or("nothing"))]
    Found(Option<Arc<str>>),
    /// The server rejects the request, because it is not serving the shard at the epoch that the client's shard map gave. `epoch`
    /// is the server's own epoch for the shard, or 0 if the server has never held the shard.
    #[says("wrong server")]
    #[detail(
        "wrong server ({})",
        if *epoch == 0 { "unknown shard".to_owned() } else { format!("the shard is at epoch {epoch}") }
    )]
    #[named("not-here")]
    WrongServer { epoch: u64 },
}

/// A command from the metadata service to a shard's owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ShardCommand {
    /// Stop serving the shard and send it to `new_owner`.
    HandOver { new_owner: ActorId },
    /// Split the shard in two. Its keys from `split_position` onwards go to a new shard with the ID `upper_shard`.
    Split { split_position: u16, upper_shard: ShardId },
}

impl ShardCommand {
    fn kind_name(&self) -> &'static str {
        match self {
            ShardCommand::HandOver { .. } => "handoff",
            ShardCommand::Split { .. } => "split",
        }
    }

    fn label(&self, shard: ShardId) -> String {
        match self {
            ShardCommand::HandOver { new_owner } => format!("move {shard} to {new_owner}"),
            ShardCommand::Split { .. } => format!("split {shard}"),
        }
    }

    fn describe_in_detail(&self, shard: ShardId) -> String {
        match self {
            ShardCommand::HandOver { new_owner } => format!("hand off shard {shard} to server {new_owner}"),
            ShardCommand::Split { split_position, upper_shard } => {
                format!("split shard {shard} at key k{split_position} to create shard {upper_shard}")
            }
        }
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// A client asks a server to perform the operation `ask`. `number` is the request ID; `shard` and `epoch` come from the
    /// client's cached shard map.
    #[says("{ask}")]
    #[detail("{ask} (shard {shard}, epoch {epoch})")]
    #[asks]
    Request { number: u64, shard: ShardId, epoch: u64, ask: KeyOperation },
    #[says("{}", if *answer == ServerResponse::Found(None) { "key not found".to_owned() } else { answer.label() })]
    #[detail("{}", answer.detail())]
    Reply { number: u64, answer: ServerResponse },
    /// A client asks for the current shard map.
    #[says("get shard map")]
    #[asks]
    Fetch,
    #[says("map, epoch {}", it.epoch)]
    #[detail("shard map for epoch {}, with {}", it.epoch, pluralize(it.shards.len() as u64, "shard"))]
    #[bytes(60 + 16 * it.shards.len() as u32)]
    Map(Arc<ShardMap>),
    /// The metadata service tells the owner of `shard` to hand it off or split it, as `order` specifies. `epoch` becomes the
    /// shard's epoch once that is done.
    #[named(order.kind_name())]
    #[says("{}", order.label(*shard))]
    #[detail("{command} in epoch {epoch}", command = order.describe_in_detail(*shard))]
    #[asks]
    Order { shard: ShardId, epoch: u64, order: ShardCommand },
    /// Transfers a whole shard from its old owner to its new owner, under its new epoch.
    #[says("shard {shard} data")]
    #[detail("the data of shard {shard} for epoch {} ({})", held.epoch, pluralize(held.values_by_key.len() as u64, "value"))]
    #[asks]
    #[bytes(100 + 40 * (held.values_by_key.len() + held.last_request_by_client.len()) as u32)]
    Install { shard: ShardId, held: Arc<StoredShard> },
    /// Confirms to the metadata service that a move or split has completed.
    #[says("ack for shard {shard}")]
    #[detail("confirms the move or split of shard {shard} in epoch {epoch}")]
    Done { shard: ShardId, epoch: u64 },
    /// A server's load report to the metadata service, for the reporting interval that just ended. `counts` holds (key position,
    /// request count) pairs, where a key position is a key or a hash bucket.
    #[says("load report")]
    #[detail("{} in the last load window", pluralize(counts.iter().map(|(_, count)| u64::from(*count)).sum(), "request"))]
    #[bytes(60 + 6 * counts.len() as u32)]
    #[routine]
    Report { counts: Arc<[(u16, u32)]> },
}
