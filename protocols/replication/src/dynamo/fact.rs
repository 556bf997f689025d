//! What becomes so at nodes and clients: feeds monitors, bands, measures, lesson conditions.

use super::clock::{Clock, Dot};
use super::settings::Settings;
use super::store::Key;
use serde::Serialize;
use sim::ActorId;
use sim::kit::counted;
use sim::story::{Rank, Role, ToValue, Value};
use smallvec::SmallVec;
use std::sync::Arc;

pub(super) const MEMBER: Role = Role { rank: Rank::Follower, label: "member", version: 0 };
pub(super) const OUTSIDER: Role = Role { rank: Rank::Learner, label: "not a member", version: 0 };

/// What a client's answer says of versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum Learned {
    /// Its write has this name.
    Wrote(Dot),
    /// Its read covers these, and found these values.
    Saw(Clock, Arc<[Arc<str>]>),
}

impl ToValue for Learned {
    fn to_value(&self) -> Value {
        match self {
            Learned::Wrote(dot) => Clock::from_iter([*dot]).to_value(),
            Learned::Saw(clock, _) => clock.to_value(),
        }
    }
}

/// What the settings promise of quorums at the moment of an answer: they may change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Promised {
    /// R and W have a node in common as long as nothing fails.
    pub overlaps: bool,
    /// Also whatever fails: a read covers all acknowledged before it.
    pub fresh: bool,
    /// And all that was read before it.
    pub forward: bool,
}

impl Promised {
    pub fn of(settings: &Settings) -> Self {
        Self {
            overlaps: settings.overlaps() && settings.promises_siblings(),
            fresh: settings.promises_fresh(),
            forward: settings.promises_monotonic(),
        }
    }

    /// Promises no more than this.
    pub fn narrow(&mut self, other: Promised) {
        self.overlaps &= other.overlaps;
        self.fresh &= other.fresh;
        self.forward &= other.forward;
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} is a member")]
    #[role(MEMBER)]
    #[minor]
    Serves,
    #[says("{me} is not a member")]
    #[role(OUTSIDER)]
    Retired,
    #[says("{me} knows that {node} is a member")]
    #[matters]
    Joined { node: ActorId },
    #[says("{me} knows that {node} has left")]
    #[matters]
    Left { node: ActorId },
    /// An order was not carried out.
    #[says("{me} declined: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
    #[says("{me} hears no answer from {node}, and suspects it")]
    #[matters]
    Suspected { node: ActorId },
    #[says("{me} hears {node} again")]
    Trusted { node: ActorId },
    /// As coordinator: a new version, what its writer had read, and what the version says that its writer had read.
    #[says("{me} makes {text} a new version of {key}, {dot}; its writer knew {read}")]
    #[values(key, text, dot.to_string())]
    Made { key: Key, text: Arc<str>, dot: Dot, read: Clock, past: Clock },
    #[says("{me} keeps {text} under {key}")]
    Stored { key: Key, text: Arc<str> },
    #[says("{me} keeps {text} under {key} for {owner}")]
    #[matters]
    Hinted { owner: ActorId, key: Key, text: Arc<str> },
    /// The owner has what was kept for it; or, where the key has moved, those have it who own it now. It is kept no longer.
    #[says("{}", delivered(me, *owner, key, *moved))]
    #[values(owner, key)]
    #[matters]
    Delivered {
        owner: ActorId,
        key: Key,
        #[serde(skip)]
        moved: bool,
    },
    #[says("{me} keeps {key} no longer: its owners have it")]
    #[matters]
    HandedOver { key: Key },
    /// Nothing is left of a deleted key, nor of what was known of it.
    #[says("{me} remembers nothing of {key}, which was deleted")]
    #[matters]
    Forgot { key: Key, knew: Clock },
    #[says("{me} keeps {count} hints")]
    Hints { count: u64 },
    /// As coordinator: a stale replica is sent what it lacks.
    #[says("{me} brings {node} up to date on {key}")]
    #[matters]
    Repaired { key: Key, node: ActorId },
    #[says("{me} finds that {node} keeps something else on {} of the ring", counted(*parts, "part"))]
    #[matters]
    Differs { node: ActorId, parts: u64 },
    #[says("{me} said ok to {client}: {text} is on {}", names(by))]
    #[values(client, text, by[..])]
    Acknowledged { client: ActorId, key: Key, text: Arc<str>, by: SmallVec<[ActorId; 3]> },
    #[says("{me} answered {client}: {text}, by {}", names(by))]
    #[values(client, text, by[..])]
    Read { client: ActorId, key: Key, text: Arc<str>, by: SmallVec<[ActorId; 3]> },
    #[says("{me} refused {client}: {text}; {had} of {needed} answered")]
    #[values(client, text, had)]
    #[matters]
    Unavailable { client: ActorId, text: Arc<str>, had: u16, needed: u16 },
    #[says("{me} found {} on its disk{}", counted(*keys, "key"), if *torn { ", and a torn record" } else { "" })]
    #[values(keys)]
    Recovered { keys: u64, torn: bool },
    #[says("{me} asks {node}: {text}")]
    #[values(text, node, key, u64::from(*reads))]
    Asked { text: Arc<str>, node: ActorId, key: Key, reads: bool, value: Option<Arc<str>> },
    #[says("{me} tries again and asks {node}: {text}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} answered {me}: {text}, {answer}")]
    #[values(text, answer, node, key, learned)]
    #[matters]
    Answered {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        key: Key,
        learned: Learned,
        promised: Promised,
    },
    #[says("{me} found siblings under {key} and writes back {text}")]
    #[matters]
    Reconciled { key: Key, text: Arc<str> },
    #[says("{node} told {me} that it has no quorum: {text}")]
    Refused { text: Arc<str>, node: ActorId },
    #[says("{me} gave up on {text}, and does not know what became of it")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// A command asked for what was already the case. It changes nothing, so it adds nothing to the trace hash.
    #[named("declined")]
    #[says("{me} declined: {it}")]
    #[values(it)]
    #[serde(untagged)]
    Redundant(#[serde(skip)] Arc<str>),
}

fn names(nodes: &[ActorId]) -> String {
    nodes.iter().map(ActorId::to_string).collect::<Vec<_>>().join(" ")
}

fn delivered(me: ActorId, owner: ActorId, key: &Key, moved: bool) -> String {
    if moved {
        format!("{me} keeps nothing under {key} for {owner} any more: its owners have it")
    } else {
        format!("{owner} has what {me} kept for it under {key}")
    }
}
