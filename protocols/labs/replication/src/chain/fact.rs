//! Facts that servers, the manager and clients report. They feed monitors, timeline bands, measures and lesson conditions.

use super::{ChainConfig, ReplicaRole, WriteId};
use sim::prelude::*;

pub(super) fn manager_role(config_number: u64) -> Role {
    Role { rank: RoleCategory::Learner, label: "manager", version: config_number }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A server started, or adopted a new configuration. It now has the role `post` in configuration number `config`, and `last`
    /// is the last write in its log.
    #[says("{me} is {role} in configuration {config}, with {writes} in its log", role = describe_role(*post), writes = format_write_count(last.place))]
    #[values(post.id(), config, last.place, last.config)]
    #[role(post.display_role(*config))]
    RoleAssigned { post: ReplicaRole, config: u64, last: WriteId },
    /// A server appended a write to its log. `from` is the sender, or `None` at the server that ordered the write.
    #[says("{me} {}", describe_append(*id, text, *from))]
    #[values(id.place, text, from, id.config)]
    Appended { id: WriteId, text: Arc<str>, from: Option<ActorId> },
    /// A server's commit position advanced. Every replica, or as many as the primary waits for, has the writes up to `place`.
    #[says("{me} {}", describe_commit(*place))]
    Committed { place: u64 },
    #[says("{}", describe_snapshot(me, *from, *has, *dropped))]
    #[values(from, has, dropped)]
    #[matters]
    Copied { from: ActorId, has: u64, dropped: u64 },
    #[says("{me} asks {judge} which version is committed before serving {client}'s read")]
    #[values(client, judge)]
    VersionQuery { client: ActorId, judge: ActorId },
    /// A server refused a read because its lease has expired, so it may have been removed.
    #[says("{me} stops serving reads, because its lease from the manager has expired")]
    #[matters]
    NoLease,
    #[says("{me} recognises request {number} from {client} as a duplicate")]
    DuplicateDetected { client: ActorId, number: u64 },

    /// The manager announced a configuration.
    #[says("{me} starts configuration {number} with {members}", number = config.number, members = join_as_prose_list(config.members.iter()))]
    #[values(config.number, config.to_string())]
    #[role(manager_role(config.number))]
    Configures { config: ChainConfig },
    #[says("{me} removes {node} ({}) because its heartbeats have stopped", describe_role(*post))]
    #[values(node, post.id())]
    #[matters]
    Removes { node: ActorId, post: ReplicaRole },
    #[says("{me} adds {node} back as the last replica")]
    #[matters]
    Adds { node: ActorId },
    /// The manager made `node` the head or primary in place of `before`. `lacks` is the number of writes by which `node` lags
    /// behind `before`, according to their latest heartbeats.
    #[says("{}", describe_promotion(me, *node, *before, *lacks))]
    #[values(node, before, lacks)]
    #[matters]
    Promotes { node: ActorId, before: ActorId, lacks: u64 },

    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    /// A client received a response from `node`. `text` describes the request, and `answer` is the result. `wrote` is the ID of
    /// the acknowledged write, or has log position 0 (no write) if the request was a read.
    #[says("{me} receives {} from {node} in response to “{text}”", quote_client_result(answer))]
    #[values(text, answer, node, wrote.place, wrote.config)]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId, wrote: WriteId },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// The manager rejected a `promote` command, for the given `reason`.
    #[says("{me} rejects the command: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}

fn describe_role(role: ReplicaRole) -> String {
    match role {
        ReplicaRole::Removed => "not a member".to_owned(),
        ReplicaRole::Standby => "a standby".to_owned(),
        ReplicaRole::Middle => "a middle replica".to_owned(),
        _ => format!("the {}", role.display_name()),
    }
}

pub(crate) fn format_write_count(count: u64) -> String {
    sim::kit::pluralize(count, "write")
}

fn describe_snapshot(me: ActorId, from: ActorId, copied_writes: u64, discarded_writes: u64) -> String {
    let (copies, dropped) = (format_write_count(copied_writes), format_write_count(discarded_writes));
    let copies = format!("{me} copies {copies} from {from}");
    if discarded_writes == 0 { copies } else { format!("{copies} and discards {dropped} of its own") }
}

fn describe_promotion(me: ActorId, node: ActorId, predecessor: ActorId, lag: u64) -> String {
    let promotes = format!("{me} promotes {node} to replace {predecessor}");
    let writes = format_write_count(lag);
    if lag == 0 {
        promotes
    } else {
        format!("{promotes}, although {node} was {writes} behind at their last heartbeats")
    }
}

fn describe_append(id: WriteId, text: &str, from: Option<ActorId>) -> String {
    match from {
        Some(from) => format!("replicates write {} ({text}) from {from}", id.place),
        None => format!("appends {text} to its log as write {}", id.place),
    }
}

fn describe_commit(position: u64) -> String {
    match position {
        1 => "learns that write 1 is committed".to_owned(),
        _ => format!("learns that all writes up to write {position} are committed"),
    }
}
