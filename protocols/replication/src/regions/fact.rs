//! Facts that nodes and clients report. They feed monitors, timeline bands, measures and lesson conditions.

use super::{Region, RowRange};
use crate::chain::fact::format_write_count;
use crate::chain::write_log::WriteId;
use sim::kit::quote_result;
use sim::prelude::*;
use std::sync::Arc;

/// A replica's part in replicating its range, which is a set of rows with its own leader and log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ReplicaRole {
    Leader,
    Voter,
    /// A replica that receives the log and can serve reads, but neither votes nor counts towards a write's majority.
    NonVoter,
}

impl ReplicaRole {
    /// Returns the role's name in text for users: “leader”, “voter” or “non-voter”.
    pub(super) fn display_name(self) -> &'static str {
        if self == ReplicaRole::NonVoter { "non-voter" } else { self.id() }
    }

    pub fn id(self) -> &'static str {
        match self {
            ReplicaRole::Leader => "leader",
            ReplicaRole::Voter => "voter",
            ReplicaRole::NonVoter => "reader",
        }
    }

    /// Returns the role that the UI shows for a node with this role in `range`. Returns `None` for the rows that must
    /// stay in Europe, which have a second leader, so that the UI marks only one node as the leader.
    pub fn display_role(self, range: RowRange, epoch: u64) -> Option<Role> {
        let rank = match self {
            ReplicaRole::Leader => RoleCategory::Leader,
            ReplicaRole::Voter => RoleCategory::Follower,
            ReplicaRole::NonVoter => RoleCategory::Learner,
        };
        (range == RowRange::Unrestricted).then_some(Role { rank, label: self.id(), version: epoch })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A replica of the range `rows` took on the role `post` in `epoch`. `last` is the last entry in its log.
    #[says("{me} is {} for the {} rows in epoch {epoch}, with {} in its log", role_name_with_article(*post), rows.display_name(), format_write_count(last.place))]
    #[values(rows.to_string(), post.id(), epoch, last.place, last.config)]
    #[role(post.display_role(*rows, *epoch))]
    #[matters(*post == ReplicaRole::Leader)]
    Stands { rows: RowRange, post: ReplicaRole, epoch: u64, last: WriteId },
    #[says("{me} stops hearing from the leader of the {} range and starts an election for epoch {epoch}", rows.display_name())]
    #[values(rows.to_string(), epoch)]
    Bids { rows: RowRange, epoch: u64 },
    #[says("{me} transfers leadership of the {} range to {node}, an up-to-date voter in the range's home region", rows.display_name())]
    #[values(rows.to_string(), node)]
    #[matters]
    HandsOver { rows: RowRange, node: ActorId },
    /// A replica appended the write `key`=`text` to its log. `from` is the leader that sent it, or `None` at that
    /// leader itself.
    #[says("{me} {} {key}={text}{}", if from.is_some() { "replicates" } else { "writes" }, from.map_or_else(String::new, |from| format!(" from {from}")))]
    #[values(key, text, from, id.place, id.config, (RowRange::of_key(key) == RowRange::Unrestricted).then_some(id.place))]
    Takes { id: WriteId, key: Arc<str>, text: Arc<str>, from: Option<ActorId> },
    #[says("{me}, which leads the {} range in epoch {epoch}, acknowledges {client}'s write", rows.display_name())]
    #[values(client, rows.to_string(), epoch)]
    Confirms { rows: RowRange, epoch: u64, client: ActorId },
    #[says("{}", describe_snapshot(me, *rows, *from, *has, *dropped))]
    #[values(from, rows.to_string(), has, dropped)]
    #[matters]
    Copied { rows: RowRange, from: ActorId, has: u64, dropped: u64 },
    /// A leader cannot serve a request, because a majority has not renewed its lease.
    #[says("{me} stops serving the {} range, because its leader lease has expired", rows.display_name())]
    #[values(rows.to_string())]
    #[matters]
    NoLease { rows: RowRange },
    /// A replica served `client`'s read from its own data without asking the leader (a follower read). That data was at
    /// most `age_ms` milliseconds stale; `None` means that the replica did not know how stale.
    #[says("{}", describe_follower_read(me, *client, *age_ms))]
    #[values(client, age_ms)]
    Near { client: ActorId, age_ms: Option<u64> },
    #[says("{me} rejects {client}'s read, because its replica is too stale and it cannot reach a leader")]
    #[matters]
    TooOld { client: ActorId },
    #[says("{me} recognises request {number} from {client} as a duplicate")]
    Recognised { client: ActorId, number: u64 },

    /// A node stored the key of an EU-only row in its copy of the metadata that says where rows are stored. This
    /// happens only with the `keys_in_global_map` pothole.
    #[says("{me}, in {}, stores the key “{key}” in its copy of the global metadata", Region::of_actor(me).display_name())]
    Lists { key: Arc<str> },
    #[says("{me} cannot reach {missing}, so it creates a replacement replica of the {} rows on {node}", rows.display_name())]
    #[values(rows.to_string(), node, missing)]
    #[matters]
    Repairs { rows: RowRange, node: ActorId, missing: ActorId },

    #[says("{me} sends the request “{text}” to {node}")]
    Asked { text: Arc<str>, node: ActorId },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    /// A client received `answer` from `node` for the request `text`. If that acknowledges a write, the write's ID is
    /// in `wrote_bound` for a row that must stay in Europe, and in `wrote` for any other row. An unused ID is all
    /// zeros.
    #[says("{me} receives {} from {node} in response to “{text}”", quote_result(&super::names::current_wording(answer)))]
    #[values(text, answer, node, wrote.place, wrote.config, wrote_bound.place, wrote_bound.config)]
    #[matters]
    Answered {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        wrote: WriteId,
        /// The ID of the acknowledged write if its row must stay in Europe, and otherwise all zeros. It is left out of the trace
        /// hash, which already covers the reply that carried it.
        #[serde(skip)]
        wrote_bound: WriteId,
    },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
}

/// Returns the range and ID of the write that a [`Fact::Answered`] acknowledges, given that fact's IDs for a row that
/// any region may store (`non_eu_write`) and an EU-only row (`eu_write`). The ID's position is 0 if the response
/// acknowledged no write.
pub(super) fn acked_range_and_write_id(non_eu_write: WriteId, eu_write: WriteId) -> (RowRange, WriteId) {
    if non_eu_write.place > 0 { (RowRange::Unrestricted, non_eu_write) } else { (RowRange::EuOnly, eu_write) }
}

fn role_name_with_article(role: ReplicaRole) -> String {
    format!("{} {}", if role == ReplicaRole::Leader { "the" } else { "a" }, role.display_name())
}

fn describe_follower_read(me: ActorId, client: ActorId, age_ms: Option<u64>) -> String {
    let staleness = match age_ms.map(Span::millis) {
        Some(age) => &format!("which is at most {age} out of date"),
        None => "without knowing how stale it is",
    };
    format!("{me} serves {client}'s read from its own replica, {staleness}")
}

fn describe_snapshot(me: ActorId, range: RowRange, from: ActorId, copied: u64, discarded: u64) -> String {
    let (kind, writes) = (range.display_name(), format_write_count(copied));
    let copies = format!("{me} copies a snapshot of the {kind} rows ({writes}) from {from}");
    match discarded {
        0 => copies,
        _ => format!("{copies} and discards {} of its own", format_write_count(discarded)),
    }
}

crate::deprecated::aliases!(regions::fact);
