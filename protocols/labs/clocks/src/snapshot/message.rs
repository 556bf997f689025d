//! The messages on the channels between nodes, and between clients and nodes.

use sim::prelude::*;

/// A snapshot ID: the initiator and its sequence number, starting at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{by}.{number}")]
pub struct SnapshotId {
    /// The node that initiated the snapshot.
    pub by: ActorId,
    pub number: u32,
}

/// The payload of a message on a channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ChannelPayload {
    #[says("{}", pluralize(*coins, "coin"))]
    Money { coins: u64 },
    /// A Chandy-Lamport marker. It separates the messages sent before the sender recorded its state from those sent afterwards.
    #[says("marker {it}")]
    Marker(SnapshotId),
    /// Asks the receiving branch to report its balance for this snapshot. With the `no_markers` bug, the initiator sends this
    /// instead of markers.
    #[says("get balance")]
    GetBalance(SnapshotId),
    /// A node's report to the initiator: its recorded balance, and the money in flight on each incoming
    /// channel.
    #[says("balance {account}")]
    #[detail(
        "local state for snapshot {snapshot}, with a balance of {account} and {} in flight",
        describe_channel_states(channels)
    )]
    LocalState { snapshot: SnapshotId, account: u64, channels: Arc<[(ActorId, u64)]> },
}

fn describe_channel_states(channels: &[(ActorId, u64)]) -> String {
    join_or_fallback(channels.iter().map(|(from, coins)| format!("{coins} from {from}")), ", ", "nothing")
}

/// A client's request to a bank branch: send money to another branch, or take a global snapshot to count all the money.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientRequest {
    #[says("send {coins} to {to}")]
    Send { coins: u64, to: ActorId },
    #[says("snapshot")]
    Snapshot,
}

/// A node's response to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Response {
    #[says("ok")]
    #[named("sent")]
    MoneySent,
    #[says("insufficient funds")]
    #[named("too-little")]
    InsufficientBalance,
    #[says("no such node")]
    #[named("nobody")]
    UnknownRecipient,
    #[says("total {it}")]
    Total(u64),
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum Message {
    /// A message on the channel between two branches, with its sequence number (starting at 1) and its payload.
    #[named(cargo.kind())]
    #[says("{}", cargo.label())]
    #[detail("message {number}: {}", cargo.detail())]
    #[asks(!matches!(cargo, ChannelPayload::LocalState { .. }))]
    Packet { number: u64, cargo: ChannelPayload },
    /// A cumulative acknowledgement of all messages up to sequence number `number`.
    #[says("ack")]
    #[detail("acknowledges all messages up to number {number}")]
    #[routine]
    Ack { number: u64 },
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}", ask.label())]
    #[asks]
    Request { number: u64, ask: ClientRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.label())]
    Reply { number: u64, answer: Response },
}
