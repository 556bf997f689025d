//! Facts that nodes and clients report. They feed monitors, timeline bands, measures and lesson conditions.

use super::{Dot, Key, VectorClock};
use sim::prelude::*;
use smallvec::SmallVec;

pub(super) const MEMBER_ROLE: Role = Role::new(RoleCategory::Follower, "member", 0);
pub(super) const NON_MEMBER_ROLE: Role = Role::new(RoleCategory::Learner, "non-member", 0);

/// The version information in a successful response: the ID of the client's write, or the vector clock and values of its read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::ToValue)]
#[value(self.to_clock())]
pub enum ResponseVersionInfo {
    /// The ID of the client's acknowledged write.
    Wrote(Dot),
    /// The vector clock and the values that a read returned.
    Saw(VectorClock, Arc<[Arc<str>]>),
}

impl ResponseVersionInfo {
    /// Returns a vector clock of the writes that the client learned of from this response. For a write, that is the write itself.
    /// For a read, it is the returned versions and the writes that they supersede.
    pub(super) fn to_clock(&self) -> VectorClock {
        match self {
            ResponseVersionInfo::Wrote(dot) => VectorClock::from_iter([*dot]),
            ResponseVersionInfo::Saw(clock, _) => clock.clone(),
        }
    }
}

/// The read guarantees that the settings promise at one moment. Each response that a client gets is recorded with them, because
/// the settings can change during a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct QuorumGuarantees {
    /// True if the settings promise that every read quorum overlaps every write quorum while there are no faults. Reads in a
    /// fault-free run must then reflect every acknowledged write.
    pub overlaps: bool,
    /// True if a read is guaranteed to reflect every write that was acknowledged before it began, even under faults.
    pub fresh: bool,
    /// True if a read is guaranteed to reflect every write that earlier reads returned (monotonic reads).
    pub forward: bool,
}

impl QuorumGuarantees {
    /// Keeps only the guarantees that `other` also gives.
    pub fn intersect_with(&mut self, other: QuorumGuarantees) {
        self.overlaps &= other.overlaps;
        self.fresh &= other.fresh;
        self.forward &= other.forward;
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} is a member of the ring")]
    #[role(MEMBER_ROLE)]
    #[minor]
    InRing,
    #[says("{me} is not a member of the ring")]
    #[role(NON_MEMBER_ROLE)]
    NotInRing,
    #[says("{me} learns that {} has joined the ring", node_name_or_pronoun(me, *node))]
    #[matters]
    Joined { node: ActorId },
    #[says("{me} learns that {} has left the ring", node_name_or_pronoun(me, *node))]
    #[matters]
    Left { node: ActorId },
    /// A node rejected a command.
    #[says("{me} rejects the command: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
    #[says("{me} gets no response from {node} and suspects that it has failed")]
    #[matters]
    Suspected { node: ActorId },
    #[says("{me} hears from {node} again and stops suspecting it")]
    Trusted { node: ActorId },
    /// A coordinator created the version `dot` of `key`, with the value `text`. `read` is the causal context that the client
    /// sent, and `past` is the one stored in the version. They differ only under the injected bug `no_dots`.
    #[says("{me} creates version {dot} of key “{key}” ({value}) with {causal_context}", value = version_text_to_phrase(text), causal_context = describe_causal_context(read))]
    #[values(key, text, dot.to_string())]
    VersionCreated {
        key: Key,
        text: Arc<str>,
        dot: Dot,
        read: VectorClock,
        past: VectorClock,
        /// The version's timestamp, if the last write wins. It is not hashed.
        #[serde(skip)]
        timestamp: Option<Time>,
    },
    #[says("{me} stores {} for key “{key}”", version_text_to_phrase(text))]
    Stored { key: Key, text: Arc<str> },
    #[says("{me} stores {} for key “{key}” as a hint for {owner}", version_text_to_phrase(text))]
    #[matters]
    Hinted { owner: ActorId, key: Key, text: Arc<str> },
    /// A node delivered the hint that it held for the replica `owner`, and dropped it. `moved` is true if `owner` is no longer a
    /// replica of the key, so the hint went to the current replicas instead.
    #[says("{}", describe_hint_delivery(me, *owner, key, *moved))]
    #[values(owner, key)]
    #[matters]
    Delivered {
        owner: ActorId,
        key: Key,
        #[serde(skip)]
        moved: bool,
    },
    #[says("{me} drops key “{key}” after handing it off to the key's replicas")]
    #[matters]
    HandedOver { key: Key },
    /// A node removed all trace of a deleted key. `knew` is the vector clock of the entry that it removed.
    #[says("{me} purges the tombstone for key “{key}”")]
    #[matters]
    Purged { key: Key, knew: VectorClock },
    #[says("{me} holds {}", pluralize(*count, "hint"))]
    Hints { count: u64 },
    /// A coordinator sent a read repair to a stale replica.
    #[says("{me} performs a read repair of key “{key}” on {}", if me == *node { "its own stale replica".to_owned() } else { format!("the stale replica {node}") })]
    #[matters]
    Repaired { key: Key, node: ActorId },
    #[says("{me} compares Merkle trees with {node} and finds differences in {}", pluralize(*parts, "key range"))]
    #[matters]
    Differs { node: ActorId, parts: u64 },
    #[says("{me} acknowledges {client}'s request “{text}” after processing the write {on_replicas}", on_replicas = describe_replicas(me, "on", by))]
    #[values(client, text, by[..])]
    Acknowledged { client: ActorId, key: Key, text: Arc<str>, by: SmallVec<ActorId, 3> },
    #[says("{me} returns {result} to {client} after reading {from_replicas}", result = quote_client_result(text), from_replicas = describe_replicas(me, "from", by))]
    #[values(client, text, by[..])]
    Read { client: ActorId, key: Key, text: Arc<str>, by: SmallVec<ActorId, 3> },
    #[says("{me} returns an error for {client}'s request “{text}”, because it got {} but needs {needed} for a quorum", pluralize(u64::from(*had), "response"))]
    #[values(client, text, had)]
    #[matters]
    Unavailable { client: ActorId, text: Arc<str>, had: u16, needed: u16 },
    #[says("{me} recovers {} from disk{}", pluralize(*keys, "key"), if *torn { " and discards a torn record" } else { "" })]
    #[values(keys)]
    Recovered { keys: u64, torn: bool },
    #[says("{me} sends the request “{text}” to {node}")]
    #[values(text, node, key, u64::from(*reads))]
    RequestSent { text: Arc<str>, node: ActorId, key: Key, reads: bool, value: Option<Arc<str>> },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{me} receives {} from {node} in response to “{text}”", quote_client_result(answer))]
    #[values(text, answer, node, key, learned)]
    #[matters]
    ResponseReceived {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        key: Key,
        learned: ResponseVersionInfo,
        promised: QuorumGuarantees,
    },
    #[says("{me} merges the siblings of key “{key}” and writes back {text}")]
    #[matters]
    Reconciled { key: Key, text: Arc<str> },
    #[says("{me} learns that {node} could not reach a quorum for the request “{text}”")]
    Refused { text: Arc<str>, node: ActorId },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// A node ignored a command that would change nothing, such as a `join` for an existing member. The text is the reason. It is
    /// not serialised, so the command does not affect the hash of the run's trace.
    #[says("{me} ignores the command, because {reason}", reason = it)]
    #[values(it)]
    #[serde(untagged)]
    #[named("declined")]
    RedundantCommandIgnored(#[serde(skip)] Arc<str>),
}

pub(super) fn describe_causal_context(clock: &VectorClock) -> String {
    if clock.is_empty() { "an empty causal context".to_owned() } else { format!("causal context {clock}") }
}

/// Turns a `VersionSet`'s display text into a phrase for a sentence. For example, `milk | deleted` becomes `sibling versions
/// (milk and a tombstone)`.
fn version_text_to_phrase(text: &str) -> String {
    match text {
        super::version::TOMBSTONE_TEXT => "a tombstone".to_owned(),
        _ if text.contains(" | ") => {
            format!(
                "sibling versions ({})",
                join_as_prose_list(text.split(" | ").map(version_text_to_phrase))
            )
        }
        _ => text.to_owned(),
    }
}

fn describe_hint_delivery(me: ActorId, owner: ActorId, key: &Key, has_key_moved: bool) -> String {
    let moved = || format!("key “{key}” has moved and its new replicas have the write");
    match has_key_moved {
        true => format!("{me} drops its hint for {owner}, because {}", moved()),
        false => format!("{me} has handed off its hint for key “{key}” to {owner}"),
    }
}

fn node_name_or_pronoun(me: ActorId, node: ActorId) -> String {
    if me == node { "it".to_owned() } else { node.to_string() }
}

/// Describes `replicas` from the viewpoint of the coordinator `me`. With the preposition `on`, it returns text such
/// as `locally`, `on n2 and n3` or `locally and on n2`.
fn describe_replicas(me: ActorId, preposition: &str, replicas: &[ActorId]) -> String {
    let others: Vec<_> = replicas.iter().filter(|node| **node != me).collect();
    match (replicas.contains(&me), others.is_empty()) {
        (true, true) => "locally".to_owned(),
        (true, false) => format!("locally and {preposition} {}", join_as_prose_list(others)),
        (false, _) => format!("{preposition} {}", join_as_prose_list(others)),
    }
}
