//! The events that nodes and clients record. Monitors, timeline bands, measures and lesson conditions all
//! read them.

use super::SnapshotId;
use sim::prelude::*;

pub(super) const BANK_BRANCH_ROLE: Role = Role::new(RoleCategory::Follower, "branch", 0);
pub(super) const RECORDING_BRANCH_ROLE: Role = Role::new(RoleCategory::Candidate, "recording", 0);

/// An event that a bank branch or a client reports in the snapshot lab. Some variants have a `waits` field, which is true if the
/// branch is still waiting for a marker of at least one snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts with a balance of {}", pluralize(*coins, "coin"))]
    #[role(BANK_BRANCH_ROLE)]
    #[minor]
    Opens { coins: u64 },
    #[says("{me} sends {} to {to}", pluralize(*coins, "coin"))]
    Paid { coins: u64, to: ActorId },
    #[says("{me} receives {} from {from}", pluralize(*coins, "coin"))]
    Received { coins: u64, from: ActorId },
    #[says("{me} declines a transfer of {} because its balance is too low", pluralize(*coins, "coin"))]
    InsufficientFunds { coins: u64 },
    #[says("{me} initiates snapshot {snapshot}")]
    #[values(snapshot.to_string())]
    #[matters]
    Begins { snapshot: SnapshotId },
    #[says("{me} records a balance of {} for snapshot {snapshot}", pluralize(*coins, "coin"))]
    #[values(coins, snapshot.to_string())]
    #[role(if *waits { RECORDING_BRANCH_ROLE } else { BANK_BRANCH_ROLE })]
    Records { snapshot: SnapshotId, coins: u64, waits: bool },
    /// A node finished recording its incoming channel from `from`, on which `coins` were in flight. `waits` is true if the node
    /// is still waiting for a marker of this or another snapshot.
    #[says("{me} records {} in flight from {from} for snapshot {snapshot}", pluralize(*coins, "coin"))]
    #[values(coins, from)]
    #[role(if *waits { RECORDING_BRANCH_ROLE } else { BANK_BRANCH_ROLE })]
    #[minor]
    ChannelRecorded { snapshot: SnapshotId, from: ActorId, coins: u64, waits: bool },
    #[says("snapshot {snapshot} completes with a total of {}{}", pluralize(accounts + channels, "coin"), match channels {
        0 => String::new(),
        _ => format!(", including {channels} in flight"),
    })]
    #[values(accounts + channels, accounts, channels)]
    #[matters]
    Taken { snapshot: SnapshotId, accounts: u64, channels: u64 },
    #[says("{me} discards message {number} from {from} because an earlier message has not arrived")]
    OutOfOrder { from: ActorId, number: u64 },
    #[says("{me} recognises request {number} from {client} as a duplicate")]
    Duplicate { client: ActorId, number: u64 },
    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} retries the request “{text}” at {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{me} receives “{answer}” from {node} in response to “{text}”")]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("{me} gives up on the request “{text}” without knowing its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
}
