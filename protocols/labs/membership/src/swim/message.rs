//! The messages between members, and between clients and members.

use super::{MemberStatus, MembershipUpdate};
use sim::prelude::*;

/// The membership updates that a message carries.
pub(super) type Gossip = Arc<[MembershipUpdate]>;

/// Identifies a probe by the member that started it and a serial number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ProbeId {
    /// The member that started the probe.
    pub by: ActorId,
    pub number: u64,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(40)]
pub enum Message {
    #[says("{}", label_with_most_severe_update("ping", news))]
    #[detail("ping for {}'s probe{}", probe.by, describe_gossip(news))]
    #[asks]
    Ping { probe: ProbeId, news: Arc<[MembershipUpdate]> },
    #[says("{}", label_with_most_severe_update("ack", news))]
    #[detail("ack for {}'s probe{}", probe.by, describe_gossip(news))]
    Ack { probe: ProbeId, news: Arc<[MembershipUpdate]> },
    /// SWIM's ping-req: asks the receiver to ping `about` on the sender's behalf.
    #[says("ping-req {about}")]
    #[detail("request to ping {about} on the sender's behalf{}", describe_gossip(news))]
    #[asks]
    PingReq { probe: ProbeId, about: ActorId, news: Arc<[MembershipUpdate]> },
    /// Forwards the ack of an indirect probe to the member that requested it.
    #[says("ack from {about}")]
    #[detail("forwards {about}'s ack to an indirect probe")]
    IndirectAck { probe: ProbeId, about: ActorId },
    /// A reconnection attempt to a member that is considered dead, with the sender's full membership list.
    #[says("reconnect")]
    #[detail("attempt to reconnect to a member that is considered dead{}", describe_gossip(news))]
    #[asks]
    ReconnectRequest { news: Arc<[MembershipUpdate]> },
    /// The response to a reconnection attempt, with the responder's full membership list.
    #[says("alive")]
    #[detail("response to a reconnection attempt{}", describe_gossip(news))]
    Alive { news: Arc<[MembershipUpdate]> },
    /// A heartbeat, with the sender's incarnation number.
    #[says("heartbeat")]
    #[detail("heartbeat with incarnation {number}")]
    #[routine]
    Heartbeat { number: u64 },
    /// A client's request that the member run a job, which stands for application work and takes one disk write. `number` is the
    /// request's ID.
    #[says("job")]
    #[detail("request {number} asks the member to run a job")]
    #[asks]
    Work { number: u64 },
    /// The response to the client request with the ID `number`. `alive` lists the members that the sender considers alive, and
    /// the client sends its next request to one of them.
    #[says("done")]
    #[detail("request {number} is done; the sender considers {} alive", sim::kit::join_as_prose_list(alive.iter()))]
    Done { number: u64, alive: Arc<[ActorId]> },
}

/// A message's short label: its kind, followed by the most severe piggybacked update if any is not “alive”.
fn label_with_most_severe_update(message_kind: &str, updates: &[MembershipUpdate]) -> String {
    let worst = updates.iter().filter(|it| it.word > MemberStatus::Alive).max_by_key(|it| it.word);
    let Some(update) = worst else { return message_kind.to_owned() };
    format!("{message_kind}: {} {}", update.about, update.word)
}

fn describe_gossip(news: &[MembershipUpdate]) -> String {
    if news.is_empty() { String::new() } else { format!("; gossip: {}", join_with(news, ", ")) }
}
