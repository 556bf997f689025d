//! What becomes so at brokers, the controller and clients: feeds monitors, bands, measures, lesson conditions.

use super::message::names;
use serde::Serialize;
use sim::ActorId;
use sim::kit::counted;
use sim::ordered::SortedSet;
use sim::story::{Rank, Role};
use std::sync::Arc;

pub(super) const CONTROLLER: Role = Role { rank: Rank::Learner, label: "controller", version: 0 };
pub(super) const CONSUMER: Role = Role { rank: Rank::Learner, label: "consumer", version: 0 };

/// What an answer says of a record: where it stands, and by which request. `stored`: it was acknowledged, and not read; else it is
/// the next one that counts from `from` on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Learned {
    pub partition: u16,
    pub from: u64,
    pub offset: u64,
    pub by: (ActorId, u64),
    pub stored: bool,
}

/// A record on its way: the number of its request, and of the one that began its transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Sent {
    pub number: u64,
    pub transaction: Option<u64>,
}

/// `role`: what the broker is now, all partitions taken together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} decides who leads")]
    #[role(CONTROLLER)]
    #[minor]
    Decides,
    #[says("{me} is a consumer of the group")]
    #[role(CONSUMER)]
    #[minor]
    Consumes,
    #[says("{me} leads p{partition} in epoch {epoch}: has {}, {watermark} known to be committed", counted(*end, "record"))]
    #[values(partition, epoch, end, watermark)]
    #[role(*role)]
    Leads { partition: u16, epoch: u64, end: u64, watermark: u64, role: Role },
    #[says("{me} follows {leader} on p{partition}, in epoch {epoch}")]
    #[values(partition, epoch, leader)]
    #[role(*role)]
    Follows { partition: u16, epoch: u64, leader: ActorId, role: Role },
    #[says("{me} hears that nobody leads p{partition}")]
    #[values(partition, epoch)]
    #[role(*role)]
    Idle { partition: u16, epoch: u64, role: Role },
    /// As leader.
    #[says("{me} puts {value} at {offset} of p{partition}")]
    Appended { value: Arc<str>, offset: u64, partition: u16 },
    #[says("{me} has a copy of p{partition} up to {end}")]
    Copied { partition: u16, end: u64 },
    #[says("{me} knows that p{partition} is committed up to {offset}")]
    Watermark { partition: u16, offset: u64 },
    #[says("{me} cuts p{partition} to {end}, and throws {} away", counted(*lost, "record"))]
    #[matters]
    Cut { partition: u16, end: u64, lost: u64 },
    /// Sent again, and not put into the log again.
    #[says("{me} has {value} of {client} already, at {offset}")]
    Known { client: ActorId, value: Arc<str>, offset: u64 },
    #[says("{me} takes no record: {in_sync} in sync, and {needed} needed")]
    TooFew { in_sync: u64, needed: u64 },
    #[says("{leader} is to lead p{partition} in epoch {epoch}{}", if *clean { "" } else { ", though it was not in sync" })]
    #[values(partition, leader, epoch)]
    #[matters]
    Elected { partition: u16, leader: ActorId, epoch: u64, clean: bool },
    #[says("nobody can lead p{partition}: of those in sync none is there")]
    #[matters]
    Leaderless { partition: u16 },
    #[says("in sync on p{partition}: {}", names(&**in_sync))]
    #[values(partition, in_sync.len() as u64, names(&**in_sync))]
    #[matters]
    InSync { partition: u16, in_sync: Arc<SortedSet<ActorId>> },
    #[says("{me} takes {node} for dead")]
    #[matters]
    Fenced { node: ActorId },
    #[says("{me} hears {node} again")]
    Registered { node: ActorId },
    #[says("{me} asks {node}: {text}")]
    #[values(text, node)]
    Asked {
        text: Arc<str>,
        node: ActorId,
        /// The record that it sends.
        sends: Option<Sent>,
    },
    #[says("{me} asks {node} again: {text}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} told {me}: {answer}; {text}")]
    Refused { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node)]
    #[matters]
    Answered { text: Arc<str>, answer: Arc<str>, node: ActorId, learned: Option<Learned> },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// Of the group, by its coordinator.
    #[says("generation {generation} of the group: {}", names(&**members))]
    #[values(generation, members.len() as u64, names(&**members))]
    #[matters]
    Generation { generation: u64, members: Arc<SortedSet<ActorId>> },
    #[says("{me} has not heard {node} for too long: the group goes on without it")]
    #[matters]
    Silent { node: ActorId },
    #[says("the group has done p{partition} up to {offset}")]
    Committed { partition: u16, offset: u64, node: ActorId },
    #[says("{me} takes no commit from {node}: generation {generation} is over")]
    Outdated { node: ActorId, partition: u16, generation: u64 },
    #[says("{me} is in generation {generation}: {share}")]
    Joined { generation: u64, share: Arc<str> },
    /// A consumer has worked on a record; `from`: where it stood before.
    #[says("{me} is done with {value}, at {offset} of p{partition}")]
    #[values(value, partition, offset)]
    Done { value: Arc<str>, partition: u16, offset: u64, from: u64 },
    /// A transaction is over, as its producer hears.
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node)]
    #[matters]
    Transacted { text: Arc<str>, answer: Arc<str>, node: ActorId, began: u64, committed: bool },
    /// By its coordinator.
    #[values(producer, if *committed { "committed" } else { "aborted" })]
    #[says("the transaction of {producer} is {}", if *committed { "committed" } else { "aborted" })]
    Decided { producer: ActorId, committed: bool },
    /// A command had no effect.
    #[says("{me} declined: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}
