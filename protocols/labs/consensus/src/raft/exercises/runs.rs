//! The runs that supply the cases, and a typed view of a handler's call in them.

use crate::raft::{Actor, Message, RaftNode};
use sim::lab::cases::{Call, Script};
use sim::prelude::*;

/// A longer log would not fit on a phone.
pub(super) const MAX_ENTRIES: u64 = 5;

/// Plain figure 2, in which nothing happens unless the script causes it, so that a run has few events.
const SETTINGS: &str = "clients=2 load=off prevote=off leader_stickiness=off check_quorum=off election_min=60s election_max=120s \
     heartbeat=60s latency_min=5ms latency_max=15ms sync_min=1ms sync_max=2ms timeout=60s client_deadline=50ms";

/// A server's handling of a message.
pub(super) struct Delivery<'a> {
    pub from: ActorId,
    pub message: &'a Message,
    pub before: &'a RaftNode,
    pub after: &'a RaftNode,
}

impl<'a> Delivery<'a> {
    /// Returns `None` for any other call, and if the server's log is too short to be interesting or too long to draw.
    pub fn of(call: &Call<'a>) -> Option<Self> {
        let (from, message) = call.message::<Message>()?;
        let before = call.state_before::<Actor>()?.server()?;
        let after = call.state_after::<Actor>()?.server()?;
        let is_drawable = before.log().len() >= 2 && before.log().len().max(after.log().len()) <= MAX_ENTRIES;
        is_drawable.then_some(Self { from, message, before, after })
    }
}

/// The handler's own sentences for the rules with these IDs.
pub(super) fn explain(call: &Call<'_>, rules: &[&str]) -> String {
    let firings = call.rules().into_iter().filter(|firing| rules.contains(&firing.rule_id));
    let sentences = firings.map(|firing| format!("{} {}.", call.actor, firing.explanation));
    Vec::from_iter(sentences).join(" ")
}

// --- three servers ---

/// Who starts the last election in [`diverged_logs`].
#[derive(Clone, Copy)]
pub(super) enum Candidate {
    /// The leader of term 1, whose log ends in uncommitted entries.
    OldLeader,
    /// The leader of term 2, which may have an entry that nobody else has.
    NewLeader,
    Follower,
    /// Both the leader of term 2 and its follower.
    Rivals,
}

/// A partition leaves the first leader with uncommitted entries while the others move on. Then there is an election.
pub(super) fn diverged_logs(rng: &mut KeyedRng, candidate: Candidate) -> Script {
    let [old, new, follower] = shuffled_servers(rng);
    let mut commands = first_term(rng, old);
    commands +=
        &format!("200ms partition {old}; 210ms put c1 list=milk to {old}; 210ms fire {new} election;");
    commands += &sometimes(rng, format!("220ms put c2 list=eggs to {old};"));
    commands += &sometimes(rng, format!("300ms put c1 list=tea to {new};"));
    commands += &sometimes(rng, format!("380ms partition {new}; 380ms put c2 list=jam to {new};"));

    // A leader has no election timer, so it must restart first.
    let restart = |server| format!("450ms crash {server}; 455ms restart {server};");
    commands += &match candidate {
        Candidate::OldLeader => {
            format!("{} 460ms fire {old} election; 500ms fire {old} election;", restart(old))
        }
        Candidate::NewLeader => format!("{} 500ms fire {new} election;", restart(new)),
        Candidate::Follower => format!("500ms fire {follower} election;"),
        Candidate::Rivals => {
            format!("{} 500ms fire {new} election; 500ms fire {follower} election;", restart(new))
        }
    };
    script(rng, "nodes=3", commands + "490ms reconnect")
}

/// A server misses two terms while it holds uncommitted entries, so the next leader's first guess at its log is wrong.
pub(super) fn missed_terms(rng: &mut KeyedRng) -> Script {
    let [old, second, third] = shuffled_servers(rng);
    let mut commands = first_term(rng, old);
    commands += &format!(
        "200ms partition {old}; 210ms put c1 list=milk to {old}; 210ms fire {second} election; \
         400ms fire {third} election; 600ms reconnect; 610ms fire {third} heartbeat;"
    );
    commands += &sometimes(rng, format!("220ms put c2 list=eggs to {old};"));
    commands += &sometimes(rng, format!("320ms put c2 list=tea to {second};"));
    script(rng, "nodes=3", commands)
}

/// A leader misses its successor's election, and then replicates a write.
pub(super) fn deposed_leader(rng: &mut KeyedRng) -> Script {
    let [old, new, _] = shuffled_servers(rng);
    let mut commands = first_term(rng, old);
    commands += &format!(
        "200ms partition {old}; 210ms fire {new} election; 400ms reconnect; 410ms put c1 list=milk to {old};"
    );
    commands += &sometimes(rng, format!("300ms put c2 list=tea to {new};"));
    script(rng, "nodes=3", commands)
}

/// An isolated voter's own elections raise its term above that of the next candidate.
pub(super) fn outdated_candidate(rng: &mut KeyedRng) -> Script {
    let [old, voter, candidate] = shuffled_servers(rng);
    let mut commands = first_term(rng, old);
    commands += &format!(
        "170ms put c2 list=eggs to {old}; 240ms partition {voter}; 260ms fire {voter} election; \
         300ms fire {voter} election; 390ms crash {old}; 400ms reconnect; 410ms fire {candidate} election;"
    );
    commands += &sometimes(rng, format!("250ms put c1 list=tea to {old};"));
    script(rng, "nodes=3", commands)
}

/// Two requests overtake an earlier one: first the leader's next entry, which leaves a gap, and then its retry.
pub(super) fn overtaken_request(rng: &mut KeyedRng) -> Script {
    let [old, leader, follower] = shuffled_servers(rng);
    let link = format!("{leader}->{follower}");
    let mut commands = first_term(rng, old);
    commands += &format!(
        "200ms fire {leader} election; 350ms hold {link}; 360ms put c1 list=milk to {leader}; \
         390ms put c2 list=eggs to {leader}; 430ms deliver {link} #2; 470ms deliver {link} #2; 490ms release"
    );
    script(rng, "nodes=3", commands)
}

fn shuffled_servers(rng: &mut KeyedRng) -> [ActorId; 3] {
    let first = rng.random_below(3) as u16;
    let stride = 1 + rng.random_below(2) as u16;
    [0, 1, 2].map(|position| ActorId::node((first + position * stride) % 3 + 1))
}

// --- five servers ---

/// Two terms in which entries travel one at a time, so that an old entry can reach a majority before a new one.
pub(super) fn single_entries(rng: &mut KeyedRng) -> Script {
    let first = rng.random_below(5);
    let [old, new] =
        [first, first + 1 + rng.random_below(4)].map(|index| ActorId::node((index % 5) as u16 + 1));
    let mut commands = first_term(rng, old);
    commands += &format!("170ms put c2 list=milk to {old}; 250ms fire {new} election;");
    commands += &sometimes(rng, format!("275ms put c1 list=tea to {new};"));
    commands += &sometimes(rng, format!("450ms put c1 list=eggs to {new}; 450ms put c2 list=jam to {new};"));
    script(rng, "nodes=5 batch=1", commands)
}

// --- parts of scripts ---

/// Elects `leader`, which may then commit a write.
fn first_term(rng: &mut KeyedRng, leader: ActorId) -> String {
    format!("10ms fire {leader} election;") + &sometimes(rng, format!("100ms put c1 list=rice to {leader};"))
}

/// Returns `commands` half of the time.
fn sometimes(rng: &mut KeyedRng, commands: String) -> String {
    if rng.random_below(2) == 0 { commands } else { String::new() }
}

fn script(rng: &mut KeyedRng, settings: &str, commands: String) -> Script {
    let seed = rng.random_below(1 << 32);
    Script { settings: format!("{SETTINGS} {settings}"), commands, seed, end: Time::millis(700) }
}
