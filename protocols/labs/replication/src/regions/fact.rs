//! Facts that nodes and clients report. They feed monitors, timeline bands, measures and lesson conditions.

use super::{RangeId, Region};
use crate::chain::fact::format_write_count;
use crate::chain::write_log::WriteId;
use sim::prelude::*;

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
            ReplicaRole::NonVoter => "non-voter",
        }
    }

    /// Returns the role that the UI shows for a replica of `range`, tagged with its `epoch` (leadership term). Returns `None` for
    /// the EU-only range. That range has a leader of its own, but the UI shows the roles of only one range.
    pub fn display_role(self, range: RangeId, epoch: u64) -> Option<Role> {
        let rank = match self {
            ReplicaRole::Leader => RoleCategory::Leader,
            ReplicaRole::Voter => RoleCategory::Follower,
            ReplicaRole::NonVoter => RoleCategory::Learner,
        };
        (range == RangeId::AnyRegion).then_some(Role { rank, label: self.id(), version: epoch })
    }
}

/// An event that a node or client records in the run's trace, for the invariant checks, the measures and the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A replica of the range `rows` took on the role `post` in `epoch`. `last` is the last entry in its log.
    #[says("{me} is {} for the {} rows in epoch {epoch}, with {} in its log", role_name_with_article(*post), rows.display_name(), format_write_count(last.place))]
    #[values(rows.to_string(), post.id(), epoch, last.place, last.config)]
    #[role(post.display_role(*rows, *epoch))]
    #[matters(*post == ReplicaRole::Leader)]
    RoleAssigned { rows: RangeId, post: ReplicaRole, epoch: u64, last: WriteId },
    #[says("{me} stops hearing from the leader of the {} range and starts an election for epoch {epoch}", rows.display_name())]
    #[values(rows.to_string(), epoch)]
    ElectionStarted { rows: RangeId, epoch: u64 },
    #[says("{me} transfers leadership of the {} range to {node}, an up-to-date voter in the range's home region", rows.display_name())]
    #[values(rows.to_string(), node)]
    #[matters]
    HandsOver { rows: RangeId, node: ActorId },
    /// A replica appended the write `key`=`text` to its log. `from` is the leader that sent it, or `None` at that
    /// leader itself.
    #[says("{me} {} {key}={text}{}", if from.is_some() { "replicates" } else { "writes" }, from.map_or_else(String::new, |from| format!(" from {from}")))]
    #[values(key, text, from, id.place, id.config, (RangeId::of_key(key) == RangeId::AnyRegion).then_some(id.place))]
    Appended { id: WriteId, key: Arc<str>, text: Arc<str>, from: Option<ActorId> },
    #[says("{me}, which leads the {} range in epoch {epoch}, acknowledges {client}'s write", rows.display_name())]
    #[values(client, rows.to_string(), epoch)]
    Acknowledged { rows: RangeId, epoch: u64, client: ActorId },
    #[says("{}", describe_snapshot(me, *rows, *from, *has, *dropped))]
    #[values(from, rows.to_string(), has, dropped)]
    #[matters]
    Copied { rows: RangeId, from: ActorId, has: u64, dropped: u64 },
    /// A leader cannot serve a request, because a majority has not renewed its lease.
    #[says("{me} stops serving the {} range, because its leader lease has expired", rows.display_name())]
    #[values(rows.to_string())]
    #[matters]
    NoLease { rows: RangeId },
    /// A replica served `client`'s read from its own data without asking the leader (a follower read). That data was at
    /// most `age_ms` milliseconds stale; `None` means that the replica did not know how stale.
    #[says("{}", describe_follower_read(me, *client, *age_ms))]
    #[values(client, age_ms)]
    LocalRead { client: ActorId, age_ms: Option<u64> },
    #[says("{me} rejects {client}'s read, because its replica is too stale and it cannot reach a leader")]
    #[matters]
    TooStale { client: ActorId },
    #[says("{me} recognises request {number} from {client} as a duplicate")]
    DuplicateDetected { client: ActorId, number: u64 },

    /// A node listed the key of an EU-only row in its copy of the row directory, the global metadata that lists each row's
    /// region. Only the injected bug `keys_in_global_metadata` causes this.
    #[says("{me}, in {}, stores the key “{key}” in its copy of the global metadata", Region::of_actor(me).display_name())]
    KeyListed { key: Arc<str> },
    #[says("{me} cannot reach {missing}, so it creates a replacement replica of the {} rows on {node}", rows.display_name())]
    #[values(rows.to_string(), node, missing)]
    #[matters]
    Repairs { rows: RangeId, node: ActorId, missing: ActorId },

    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    /// A client received the response `answer` from `node` to its request `text`. If it acknowledges a write, the write's ID is
    /// in `eu_only_write` for an EU-only row and in `wrote` for any other row, because the two kinds have separate logs with
    /// overlapping IDs. An unused ID is all zeros.
    #[says("{me} receives {} from {node} in response to “{text}”", quote_client_result(answer))]
    #[values(text, answer, node, wrote.place, wrote.config, eu_only_write.place, eu_only_write.config)]
    #[matters]
    ResponseReceived {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        wrote: WriteId,
        /// The ID of the acknowledged write if it was to an EU-only row, and otherwise all zeros. It is not serialised, so it
        /// does not affect the hash that identifies a run's trace. That hash already covers the reply that carried the ID.
        #[serde(skip)]
        eu_only_write: WriteId,
    },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
}

/// Returns the range and ID of the write that a [`Fact::ResponseReceived`] acknowledges, given its `wrote` and `eu_only_write` fields. At
/// most one of them is nonzero. If both are zero, no write was acknowledged and the returned ID is zero too.
pub(super) fn pick_nonzero_write_id(any_region: WriteId, eu_only: WriteId) -> (RangeId, WriteId) {
    if any_region.place > 0 { (RangeId::AnyRegion, any_region) } else { (RangeId::EuOnly, eu_only) }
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

fn describe_snapshot(me: ActorId, range: RangeId, from: ActorId, copied: u64, discarded: u64) -> String {
    let (kind, writes) = (range.display_name(), format_write_count(copied));
    let copies = format!("{me} copies a snapshot of the {kind} rows ({writes}) from {from}");
    match discarded {
        0 => copies,
        _ => format!("{copies} and discards {} of its own", format_write_count(discarded)),
    }
}
