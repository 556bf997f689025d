//! The facts that this lab's actors report to monitors, timeline bands, measures and lesson conditions.

use super::ShardId;
use sim::prelude::*;

/// A shard's ID with its display name, which is its range, such as `k0–k3`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Display, sim::ToValue)]
#[display("{range}")]
#[value(self.range)]
pub struct ShardIdWithRange {
    pub id: ShardId,
    pub range: Arc<str>,
}

pub(super) const fn metadata_service_role(epoch: u64) -> Role {
    Role { rank: RoleCategory::Leader, label: "metadata", version: epoch }
}

pub(super) const fn server_role(epoch: u64) -> Role {
    Role { rank: RoleCategory::Follower, label: "server", version: epoch }
}

/// Describes how many shards will move because a server joins (`is_join`) or leaves. `unnecessary_moves` counts those of the
/// `moves` that do not involve the joining or leaving server.
fn describe_shard_moves(moves: u64, unnecessary_moves: u64, is_join: bool) -> String {
    let shards = pluralize(moves, "shard");
    match (moves, unnecessary_moves) {
        (0, _) => "no shards need to move".to_owned(),
        (_, 0) if is_join => format!("{shards} will move to the new server"),
        (_, 0) => format!("{shards} will move off the departing server"),
        _ if is_join => {
            format!("{shards} will move, including {unnecessary_moves} from one existing server to another")
        }
        _ => {
            format!("{shards} will move, including {unnecessary_moves} from one remaining server to another")
        }
    }
}

fn describe_served_request(me: ActorId, client: ActorId, text: &str, is_retry: bool) -> String {
    let request = add_verb_to_write_label(text);
    let verb = if is_retry { "recognises a retry of" } else { "serves" };
    format!("server {me} {verb} the request “{request}” from client {client}")
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// The metadata service adopted the shard map for `epoch`, which has `shards` shards and may not be durable yet.
    #[says("metadata service {me} adopts a map of {} for epoch {epoch}", pluralize(*shards, "shard"))]
    #[role(metadata_service_role(*epoch))]
    #[minor]
    Epoch { epoch: u64, shards: u64 },
    #[says("server {node} joins the cluster; {}", describe_shard_moves(*moves, *needless, true))]
    #[matters]
    Joined { node: ActorId, moves: u64, needless: u64 },
    #[says("server {node} leaves the cluster; {}", describe_shard_moves(*moves, *needless, false))]
    #[matters]
    Left { node: ActorId, moves: u64, needless: u64 },
    /// The metadata service rejected a user command.
    #[says("metadata service {me} rejects the command because {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
    #[says("metadata service {me} starts moving shard {shard} to server {to} in epoch {epoch}")]
    #[matters]
    Moving { shard: ShardIdWithRange, to: ActorId, epoch: u64 },
    #[says("metadata service {me} records that server {to} owns shard {shard} as of epoch {epoch}")]
    #[matters]
    Moved { shard: ShardIdWithRange, to: ActorId, epoch: u64 },
    /// The metadata service found that `shard` receives `share` percent of all requests, which exceeds the threshold for a split.
    /// `room` is false if it cannot be split because the map already has the maximum number of shards.
    #[says("metadata service {me} detects that shard {shard} is hot, with {share} % of all requests")]
    #[values(shard, share)]
    #[matters]
    Hot {
        shard: ShardIdWithRange,
        share: u64,
        #[serde(skip)]
        room: bool,
    },
    #[says(
        "metadata service {me} records a split into shards {lower} and {upper}, and assigns {upper} to \
         server {to}"
    )]
    #[matters]
    Split { lower: ShardIdWithRange, upper: ShardIdWithRange, to: ActorId },
    /// A server started and is serving `shards` shards, whose highest epoch is `epoch`. `handing` is true if it recovered an
    /// unfinished handoff from its disk.
    #[says(
        "server {me} starts with {shard_count}{and_unfinished_handoff}",
        shard_count = pluralize(*shards, "shard"),
        and_unfinished_handoff = if *handing { " and an unfinished handoff" } else { "" }
    )]
    #[values(shards, epoch)]
    #[role(server_role(*epoch))]
    #[minor]
    ServerStarted { shards: u64, epoch: u64, handing: bool },
    #[says("server {me} takes over shard {shard} ({}) from server {from} in epoch {epoch}", pluralize(*values, "value"))]
    #[role(server_role(*epoch))]
    TookOver { shard: ShardIdWithRange, from: ActorId, epoch: u64, values: u64 },
    #[says("server {me} stops serving shard {shard} and hands it off to server {to} in epoch {epoch}")]
    #[matters]
    HandsOver { shard: ShardIdWithRange, to: ActorId, epoch: u64 },
    /// A server deleted its copy of a shard that now has another owner.
    #[says("server {me} deletes its old copy of shard {shard}")]
    Dropped { shard: ShardIdWithRange },
    #[says("server {me} splits a shard into {lower} and {upper}")]
    #[matters]
    ShardSplit { lower: ShardIdWithRange, upper: ShardIdWithRange },
    /// A server received a late or duplicate transfer of `shard` for `epoch`. `mine` is the epoch that it already has for that
    /// shard, which is at least as high.
    #[says(
        "server {me} receives a redundant handoff of shard {shard} for epoch {epoch} when it already \
         has epoch {mine}"
    )]
    #[values(shard.0, epoch, mine)]
    #[matters]
    Late { shard: ShardId, epoch: u64, mine: u64 },
    #[says("{}", describe_served_request(me, *client, text, *again))]
    #[values(client, text)]
    Serving { client: ActorId, text: Arc<str>, position: u16, again: bool },
    /// A server rejected a request from `client`, because it is not serving the shard at `asked`, the epoch in the request.
    /// `mine` is the server's own epoch for the shard, or 0 if it has never held it. `text` describes the request, such as `get
    /// k1`.
    #[says("server {me} rejects the request “{}” from client {client} because {}", add_verb_to_write_label(text), describe_wrong_server_rejection(*asked, *mine))]
    #[matters]
    WrongServer { client: ActorId, text: Arc<str>, asked: u64, mine: u64 },
    /// A server's load changed: `rate` is the requests per second that it received in its last load reporting interval.
    #[says("server {me} receives {} per second", pluralize(*rate, "request"))]
    Load { rate: u64 },
    #[says("client {me} sends the request “{}” to server {node}", add_verb_to_write_label(text))]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("client {me} retries the request “{}” at server {node}", add_verb_to_write_label(text))]
    #[matters]
    Retried { text: Arc<str>, node: ActorId },
    #[says(
        "client {me} learns that its request “{}” does not match {node}'s shards or their epochs",
        add_verb_to_write_label(text)
    )]
    #[matters]
    Misrouted { text: Arc<str>, node: ActorId },
    #[says("client {me} updates its shard map to epoch {epoch}")]
    Learned { epoch: u64 },
    #[says(
        "client {me} receives {} from server {node} in response to “{}”",
        quote_client_result(answer),
        add_verb_to_write_label(text)
    )]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says(
        "client {me} gives up on the request “{}” without learning its outcome",
        add_verb_to_write_label(text)
    )]
    #[matters]
    GaveUp { text: Arc<str> },
}

pub(super) fn describe_wrong_server_rejection(client_epoch: u64, server_epoch: u64) -> String {
    match server_epoch {
        0 => "it does not have that shard".to_owned(),
        _ if client_epoch == server_epoch => format!("it does not serve that shard in epoch {server_epoch}"),
        _ => format!(
            "the shard is at epoch {server_epoch} on this server but at epoch {client_epoch} in the client's shard map"
        ),
    }
}

/// Formats a request's label for display, by adding `put` if it is a write: `k1=tea` becomes `put k1=tea`, and `get k1` is
/// unchanged.
fn add_verb_to_write_label(text: &str) -> String {
    if text.contains('=') { format!("put {text}") } else { text.to_owned() }
}
