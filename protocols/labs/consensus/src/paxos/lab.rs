//! The lab's description, its commands, and the guarantees that it claims.

use super::Settings;
use crate::requests::{APPEND_COMMAND, CAS_COMMAND, GET_COMMAND, PUSH_COMMAND, PUT_COMMAND};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "paxos",
    title: "Paxos",
    subtitle: "replicated key-value store",
    family: "consensus",
    source: "Lamport, “Paxos Made Simple”, 2001; van Renesse and Altinbuken, “Paxos Made Moderately Complex”, 2015; \
             Chandra, Griesemer and Redstone, “Paxos Made Live”, PODC 2007",
    summary: "In Paxos, any node can propose a value, which is chosen once a majority of acceptors accepts it in the \
         same ballot. Every later ballot discovers that value and must propose it again. This lab runs Multi-Paxos, \
         as Chubby and Spanner do, and stays available while a majority can communicate.",
    revision: 2,
    lesson: "two-proposers",
    model: "kv",
    version: "ballot",
};

pub(super) const USER_COMMANDS: &[CommandSpec] =
    &[PUT_COMMAND, GET_COMMAND, CAS_COMMAND, APPEND_COMMAND, PUSH_COMMAND];

/// Returns the kinds of fault that Paxos tolerates, which random fault injection picks from. Clock faults are safe, because Paxos
/// uses clocks only for timeouts.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with(&[
        // Force leader changes, sometimes with one other node on the old leader's side.
        FaultClass::Verb { text: "partition @leader for 500ms", stream: 0xfa42_dce6_b90b_ed37 },
        FaultClass::Verb { text: "partition @leader {node} for 700ms", stream: 0x2f9c_6775_bb21_0d60 },
    ])
}

/// The guarantees claimed under these settings. Safety always holds. Progress is claimed if a ballot finishes within the
/// longest backoff, nodes keep up with their load, and clients wait long enough for a response.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let mut claims = vec![GuaranteeClaim::always("linearizable", faults)];
    let answer = settings.max_request_latency();
    if progress_relations(settings).iter().all(Relation::holds) {
        let within = settings.max_backoff()
            + settings.backoff
            + settings.timeout * 2
            + answer * 4
            + settings.think_time;
        claims.push(GuaranteeClaim::liveness(within, true, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { progress_relations(settings).to_vec() } else { Vec::new() }
}

fn progress_relations(settings: &Settings) -> [Relation; 4] {
    let answer = settings.max_request_latency();
    [
        Relation::at_least(
            "backoff",
            settings.backoff,
            "heartbeat + latency_max",
            settings.heartbeat + settings.latency_max,
        ),
        Relation::at_least(
            "the longest backoff",
            settings.max_backoff(),
            "twice the longest response time",
            answer * 2,
        ),
        Relation::at_least(
            "client_deadline",
            settings.client_deadline,
            "twice the longest response time",
            answer * 2,
        ),
        Relation::at_least(
            "heartbeat",
            settings.heartbeat,
            "the time to process a burst of messages",
            settings.processing_time * (8 * u64::from(settings.nodes + settings.clients)),
        ),
    ]
}
