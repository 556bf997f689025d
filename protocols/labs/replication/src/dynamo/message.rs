//! Messages between clients and nodes, between coordinators and replicas, and for gossip and anti-entropy.

use super::fact::describe_causal_context;
use super::merkle_tree::MerkleNode;
use super::store::DEFAULT_KEY;
use super::{Dot, Key, MembershipView, RingRange, VectorClock, VersionSet};
use sim::prelude::*;

/// A client operation (§4.1): `get(key)` or `put(key, context, object)`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum KeyOperation {
    /// Reads all versions of a key.
    Get,
    /// Writes a new version.
    Put {
        /// The new value. `None` deletes the key.
        value: Option<Arc<str>>,
        /// The write's ID, which the client assigns from its counter for this key. Retries reuse it.
        name: Dot,
        /// The causal context: the versions that the client has seen and that this write replaces.
        past: VectorClock,
    },
}

/// Returns a request's label, such as `write milk`, `read` or `read x`. A write without a value is a deletion.
pub fn request_label(key: &str, is_read: bool, value: Option<&Arc<str>>) -> String {
    let of = if key == DEFAULT_KEY { String::new() } else { format!(" {key}") };
    match value {
        _ if is_read => format!("read{of}"),
        None => format!("delete{of}"),
        Some(value) if key == DEFAULT_KEY => format!("write {value}"),
        Some(value) => format!("write {key}={value}"),
    }
}

/// A client's request to perform the operation `ask` on `key`. `number` is the request ID, which retries reuse.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyRequest {
    pub number: u64,
    pub key: Key,
    pub ask: KeyOperation,
}

impl KeyRequest {
    fn kind_name(&self) -> &'static str {
        match self.ask {
            KeyOperation::Get => "get",
            KeyOperation::Put { value: Some(_), .. } => "put",
            KeyOperation::Put { value: None, .. } => "del",
        }
    }

    pub fn label(&self) -> String {
        match &self.ask {
            KeyOperation::Get => request_label(&self.key, true, None),
            KeyOperation::Put { value, .. } => request_label(&self.key, false, value.as_ref()),
        }
    }

    fn describe_operation(&self) -> String {
        let key = &self.key;
        let KeyOperation::Put { value, past, .. } = &self.ask else { return format!("read key “{key}”") };
        match value {
            Some(value) => format!("write {key}={value} with {}", describe_causal_context(past)),
            None => format!("delete key “{key}” with {}", describe_causal_context(past)),
        }
    }
}

/// A coordinator's response to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientResponse {
    /// A write quorum has the write. `dot` is the new version's ID, which the client adds to its context.
    #[says("ok")]
    #[detail("write acknowledged as version {dot}")]
    Stored { dot: Dot },
    /// The result of a read quorum: no values if the key is absent, several if there are siblings. `clock` is the context for the
    /// client's next put.
    #[says("{}", format_read_values(values))]
    #[detail("the read returns “{}” with {}", format_read_values(values), describe_causal_context(clock))]
    Found { values: Arc<[Arc<str>]>, clock: VectorClock },
    /// The request failed because only `had` of the `needed` nodes responded in time. A write may still have reached some nodes.
    #[detail("no quorum: got {had} of {needed} responses")]
    Unavailable { had: u16, needed: u16 },
}

/// The reason for sending an entry to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum StoreReason {
    /// A client's write.
    ClientWrite,
    /// Read repair of a stale replica.
    ReadRepair,
    /// Hinted handoff (§4.6), or the transfer of a key that the sender no longer owns (§4.9).
    Handoff,
}

/// A message between a client and a node, or between two nodes. A node that sends a request to another node chooses an `id`,
/// which the response echoes.
#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(96)]
pub enum Message {
    #[named(it.kind_name())]
    #[says("{}", it.label())]
    #[detail("{}", it.describe_operation())]
    #[asks]
    Request(KeyRequest),
    /// The contacted node forwards a request to one of the key's owners (§4.5).
    #[says("{}", request.label())]
    #[detail("{}, forwarded on behalf of {client}", request.describe_operation())]
    #[asks]
    Forward { client: ActorId, request: KeyRequest },
    #[says("{}", answer.label())]
    #[detail("{}", answer.detail())]
    Reply { number: u64, answer: ClientResponse },
    /// Asks a node to merge `entry` into its own versions of `key`. If `hint` names another replica, the node instead holds the
    /// versions as a hint for that replica.
    #[named(match why {
        _ if hint.is_some() => "hint",
        StoreReason::ClientWrite => "store",
        StoreReason::ReadRepair => "repair",
        StoreReason::Handoff => "handoff",
    })]
    #[says("{}", match (hint, why) {
        (Some(owner), _) if entry.is_deleted() => format!("tombstone for {owner}"),
(Some(owner), _) => format!("{entry} for {owner}"),
        (None, StoreReason::ClientWrite) if entry.is_deleted() => "delete".to_owned(),
        (None, StoreReason::ClientWrite) => format!("store {entry}"),
        (None, StoreReason::ReadRepair) if entry.is_deleted() => "tombstone (repair)".to_owned(),
(None, StoreReason::ReadRepair) => format!("repair {entry}"),
(None, StoreReason::Handoff) if entry.is_deleted() => "hand off tombstone".to_owned(),
        (None, StoreReason::Handoff) => format!("hand off {entry}"),
    })]
    #[detail(
        "{} key “{key}”{}: {}",
        match why {
            StoreReason::ClientWrite => "store",
            StoreReason::ReadRepair => "repair",
            StoreReason::Handoff => "hand off",
        },
        hint.map_or_else(String::new, |owner| format!(" as a hint for {owner}")),
        format_versions(entry)
    )]
    #[asks]
    #[bytes(64 + estimated_wire_bytes(entry))]
    Store { id: u64, key: Key, entry: Arc<VersionSet>, hint: Option<ActorId>, why: StoreReason },
    #[says("ack")]
    #[detail("the replica has stored the write")]
    Ack { id: u64 },
    /// Asks a replica for its versions of a key.
    #[says("read {key}")]
    #[detail("request for the replica's versions of key “{key}”")]
    #[asks]
    Fetch { id: u64, key: Key },
    #[says("{entry}")]
    #[detail("the replica's versions of key “{key}”: {}", format_versions(entry))]
    #[bytes(64 + estimated_wire_bytes(entry))]
    FetchResponse { id: u64, key: Key, entry: Arc<VersionSet> },
    /// The sender's view of the membership (§4.8.1). `answers` marks the response.
    #[named(if *answers { "gossip-response" } else { "gossip" })]
    #[says("gossip")]
    #[detail("ring members: {members}")]
    #[asks(!answers)]
    #[bytes(48 + 8 * members.all_known_nodes().count() as u32)]
    #[routine]
    Gossip { members: Arc<MembershipView>, answers: bool },
    /// Merkle tree hashes (§4.7): first the roots, then the children of the nodes that differed.
    #[says("{}", match merkle_tree_level(branches) {
        0 => "Merkle roots".to_owned(),
        level => format!("Merkle level {level}"),
    })]
    #[detail("{} from level {} of the Merkle trees", pluralize(branches.len() as u64, "hash"), merkle_tree_level(branches))]
    #[asks]
    #[bytes(48 + 17 * branches.len() as u32)]
    #[routine(merkle_tree_level(branches) == 0)]
    Compare { branches: Arc<[MerkleNode]> },
    /// Exchanges the data on which two nodes differ during anti-entropy. `parts` are the ring ranges whose Merkle hashes differ,
    /// and `entries` are the sender's keys and versions in them. `answers` marks the reply, which has only the entries that the
    /// other node lacks.
    #[named(if *answers { "exchange-response" } else { "exchange" })]
    #[says("{}", match &entries[..] {
        [] => "sync".to_owned(),
        many => format!("sync {}", pluralize(many.len() as u64, "key")),
    })]
    #[detail("contents of {} with differences: {}", pluralize(parts.len() as u64, "key range"), format_entries(entries))]
    #[asks(!answers)]
    #[bytes(48 + entries.iter().map(|(_, entry)| 32 + estimated_wire_bytes(entry)).sum::<u32>())]
    Exchange { parts: Arc<[RingRange]>, entries: Arc<[(Key, Arc<VersionSet>)]>, answers: bool },
}

/// Formats a read's values as `milk | tea`, or as `nothing` if there are none.
pub fn format_read_values(values: &[Arc<str>]) -> String {
    if values.is_empty() { "nothing".to_owned() } else { values.join(" | ") }
}

/// Formats an entry's versions with their clocks: `milk (n1:2) | tea (n1:1 n2:1)`.
pub fn format_versions(entry: &VersionSet) -> String {
    let versions = entry.versions().iter().map(|version| format!("{version} ({})", version.vector_clock()));
    join_or_fallback(versions, " | ", "nothing")
}

fn format_entries(entries: &[(Key, Arc<VersionSet>)]) -> String {
    let described = entries.iter().map(|(key, entry)| format!("{key} = {}", format_versions(entry)));
    join_or_fallback(described, "; ", "no keys")
}

fn merkle_tree_level(branches: &[MerkleNode]) -> u8 {
    branches.first().map_or(0, |branch| branch.level)
}

fn estimated_wire_bytes(entry: &VersionSet) -> u32 {
    entry.versions().len() as u32 * 96
}

#[cfg(test)]
mod tests {
    use super::super::version::Version;
    use super::*;

    #[test]
    fn messages_are_labelled_in_the_notation_of_the_paper() {
        let dot = Dot { who: ActorId::node(1), count: 2 };
        let past: VectorClock = [Dot { who: ActorId::node(1), count: 1 }].into_iter().collect();
        let request = KeyRequest {
            number: 1,
            key: "list".into(),
            ask: KeyOperation::Put { value: Some("tea".into()), name: dot, past: past.clone() },
        };
        let put = Message::Request(request);
        assert_eq!((put.kind(), put.label(), put.asks()), ("put", "write tea".to_owned(), true));
        assert_eq!(put.detail(), "write list=tea with causal context n1:1");
        let version =
            Version { dot, past, value: Some("tea".into()), stamp: Time::ZERO, by: (ActorId::client(1), 1) };
        let store = Message::Store {
            id: 1,
            key: "list".into(),
            entry: Arc::new(version.into()),
            hint: Some(ActorId::node(3)),
            why: StoreReason::ClientWrite,
        };
        assert_eq!((store.kind(), store.label()), ("hint", "tea for n3".to_owned()));
        assert_eq!(store.detail(), "store key “list” as a hint for n3: tea (n1:2)");
        assert_eq!(format_read_values(&["milk".into(), "tea".into()]), "milk | tea");
    }
}
