//! Failure detection and cluster membership with SWIM (Das, Gupta and Motivala, “SWIM”, DSN 2002, “the paper”).
//!
//! A silent member may be crashed, paused, overloaded or partitioned, and a longer timeout means slower detection. Members
//! therefore probe indirectly before they suspect a member, and give it time to refute the suspicion.
//!
//! # The protocol (`probe`, `gossip`, `suspicion`, [`member_status`])
//! - In each protocol period, a member pings the next member in a shuffled list (section 4.3). Without an ack, it asks others
//!   to ping the target (3.1). If no ack arrives by the end of the period, it suspects the target (4.2).
//! - Updates are piggybacked on pings and acks. Each member passes an update on a limited number of times (4.1).
//! - Each member has an *incarnation number*. An update with a higher incarnation wins. At the same incarnation, `dead`
//!   overrides `suspect`, which overrides `alive`. Only the member itself raises its number, when it refutes a suspicion or
//!   starts.
//! - When a suspicion expires, the member is declared dead. The timeout shrinks as more members confirm the suspicion (Dadgar,
//!   Phillips and Currey, “Lifeguard”, 2018), and counts only periods in which the suspecting member was running.
//!
//! # Beyond the paper
//! As in HashiCorp's memberlist and Serf, a higher incarnation revives a dead member, members try to reconnect to dead members
//! and tell them their status, and a ping tells a suspected member that it is suspected. Gossip with a limited number of
//! retransmissions may miss a member (Demers and others, “Epidemic Algorithms”, PODC 1987, section 1.5), so a member that
//! receives a stale update gossips the newer one again. memberlist exchanges full lists instead. Unlike memberlist, a member
//! stores its incarnation number on disk, and replies only once a new number is durable.
//!
//! Otherwise a ping is answered from memory, as in SWIM and memberlist, so a member whose disk hangs still looks healthy (“Gray
//! Failure”, Huang and others, HotOS 2017). With `check_disk`, every reply and heartbeat waits for a disk write instead.
//!
//! # Heartbeat detectors, for comparison ([`heartbeat_detector`])
//! With `detector=timeout` or `detector=phi`, every member sends heartbeats to all others and decides on its own. It uses a
//! fixed timeout, or one that adapts to the heartbeats' regularity (Hayashibara and others, “The φ Accrual Failure Detector”,
//! SRDS 2004). As in Akka, φ keeps its history after a false alarm and tolerates an `acceptable_pause`. Unlike Akka, it also
//! records the gap that caused the alarm, capped at four periods.
//!
//! # Left out
//! See “Differences” in `card.md`.

mod client;
mod deferred_actions;
mod fact;
mod figures;
mod gossip;
pub(crate) mod heartbeat_detector;
pub(crate) mod invariants;
mod lab;
mod measure;
pub(crate) mod member;
pub(crate) mod member_status;
pub(crate) mod message;
pub(crate) mod monitor;
mod names;
mod notes;
mod probe;
mod scan;
pub(crate) mod settings;
mod suspicion;
mod view;
mod whiteboard;

use client::JobClient;
pub use fact::Fact;
use invariants::Invariant;
use member::Member;
use member_status::{MemberStatus, MembershipUpdate};
use message::Message;
use settings::{FailureDetector, Settings};
use sim::prelude::*;

/// The failure detection and membership lab. Its members detect each other's crashes with SWIM or with heartbeats.
#[derive(Clone, Debug)]
pub struct Swim;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(work)]
pub enum Actor {
    Member(Box<Member>),
    Client(Box<Client<JobClient>>),
}

/// The state that a member persists and recovers after a restart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Durable {
    /// The member's latest incarnation number.
    pub number: u64,
    /// The number of client requests (jobs) that this member has completed.
    pub done: u64,
}

#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Stores a new incarnation number.
    Number(u64),
    /// Records that the member has served one client request, by incrementing [`Durable::done`].
    Work,
    /// A write without content, which only tests that the disk works.
    Mark,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Ends one protocol period and starts the next.
    #[shown]
    Period,
    /// The ping timeout. When it fires, the member probes indirectly.
    PingTimeout,
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(standard_layout, relations = lab::relations, without(arrangement), parse_verb = JobClient::read)]
impl Protocol for Swim {
    type Durable = Durable;
    type Write = DiskRecord;

    fn apply_write(durable: &mut Durable, write: &DiskRecord) {
        match write {
            DiskRecord::Number(number) => durable.number = *number,
            DiskRecord::Work => durable.done += 1,
            DiskRecord::Mark => {}
        }
    }

    fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            Actor::Client(Box::new(Client::start(JobClient::new(context.settings()), context)))
        } else {
            Actor::Member(Box::new(Member::start(durable, recovery, context)))
        }
    }
}
