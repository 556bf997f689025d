//! The runs that supply the cases, and a typed view of a handler's call in them.

use crate::raft::{Actor, Message, RaftNode};
use sim::cases::{Call, Script};
use sim::prelude::*;

/// A longer log would not fit on a phone.
pub(super) const MAX_ENTRIES: u64 = 5;

const ELECTIONS: u64 = 4;
const TERM_MILLIS: u64 = 300;

/// Plain figure 2, in which nothing happens unless the script causes it, so that a run has few events.
const SETTINGS: &str = "clients=2 load=off prevote=off sticky=off check_quorum=off election_min=60s election_max=120s \
     heartbeat=60s latency_min=5ms latency_max=15ms sync_min=1ms sync_max=2ms timeout=60s give_up=50ms";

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

/// Three servers whose logs diverge.
pub(super) fn turbulent_terms(rng: &mut KeyedRng) -> Script {
    terms(rng, 3, "", "")
}

/// Like [`turbulent_terms`], on a network that delivers messages late or twice.
pub(super) fn late_messages(rng: &mut KeyedRng) -> Script {
    terms(rng, 3, "", "1ms link all duplicate 25% reorder 40%;")
}

/// Five servers that replicate one entry at a time, so that an old entry can reach a majority before a new one.
pub(super) fn single_entries(rng: &mut KeyedRng) -> Script {
    terms(rng, 5, "batch=1", "")
}

/// A server misses two terms while it holds uncommitted entries, so the next leader's first guess at its log is wrong.
pub(super) fn missed_terms(rng: &mut KeyedRng) -> Script {
    let [old, second, third] = shuffled_servers(rng);
    let mut commands = format!(
        "10ms fire {old} election; 200ms partition {old}; 210ms put c1 list=milk to {old}; 210ms fire {second} election; \
         400ms fire {third} election; 600ms reconnect; 610ms fire {third} heartbeat;"
    );
    for optional in [
        format!("100ms put c1 list=rice to {old};"),
        format!("220ms put c2 list=eggs to {old};"),
        format!("320ms put c2 list=tea to {second};"),
    ] {
        if rng.random_below(2) == 0 {
            commands.push_str(&optional);
        }
    }
    script(rng, "nodes=3", commands)
}

/// A server misses an election, and then sends a request in its old term: a leader's entry or a candidate's RequestVote.
pub(super) fn missed_election(rng: &mut KeyedRng) -> Script {
    let [old, second, third] = shuffled_servers(rng);
    let early_write =
        if rng.random_below(2) == 0 { format!("100ms put c1 list=rice to {old};") } else { String::new() };
    let ending = match rng.random_below(3) {
        0 => format!(
            "200ms partition {old}; 210ms fire {second} election; 400ms reconnect; 410ms put c1 list=milk to {old}"
        ),
        // The voter's own elections fail, so its log stays as old as the candidate's.
        _ => format!(
            "180ms put c2 list=eggs to {old}; 250ms crash {old}; 250ms partition {second}; 260ms fire {second} election; \
             300ms fire {second} election; 400ms reconnect; 410ms fire {third} election"
        ),
    };
    script(rng, "nodes=3", format!("10ms fire {old} election; {early_write} {ending}"))
}

fn shuffled_servers(rng: &mut KeyedRng) -> [ActorId; 3] {
    let (first, stride) = (rng.random_below(3) as u16, 1 + rng.random_below(2) as u16);
    [0, 1, 2].map(|position| ActorId::node((first + position * stride) % 3 + 1))
}

fn script(rng: &mut KeyedRng, settings: &str, commands: String) -> Script {
    let end = Time::millis(ELECTIONS * TERM_MILLIS);
    Script { settings: format!("{SETTINGS} {settings}"), commands, seed: rng.random_below(1 << 32), end }
}

/// A few elections, between which partitions leave some servers without entries and others with uncommitted ones.
fn terms(rng: &mut KeyedRng, nodes: u64, settings: &str, prelude: &str) -> Script {
    let mut commands = prelude.to_owned();
    for start in (0..ELECTIONS).map(|election| 10 + election * TERM_MILLIS) {
        let mut add =
            |offset: u64, command: &str| commands.push_str(&format!("{}ms {command};", start + offset));
        let candidate = 1 + rng.random_below(nodes);
        let other = |rng: &mut KeyedRng| (candidate + rng.random_below(nodes - 1)) % nodes + 1;

        add(0, "reconnect");
        if rng.random_below(2) == 0 {
            add(0, &format!("partition n{}", other(rng)));
        }
        add(1, &format!("fire n{candidate} election"));
        if rng.random_below(4) == 0 {
            add(2, &format!("fire n{} election", other(rng)));
        }

        // The winner's first writes may be replicated, and its last ones are not.
        if rng.random_below(2) == 0 {
            add(100, &format!("put c1 list=milk to n{candidate}"));
        }
        if rng.random_below(3) > 0 {
            add(170, &format!("partition n{candidate}"));
        }
        for client in 1..=rng.random_below(3) {
            add(180, &format!("put c{client} list=eggs to n{candidate}"));
        }
    }

    script(rng, &format!("nodes={nodes} {settings}"), commands)
}
