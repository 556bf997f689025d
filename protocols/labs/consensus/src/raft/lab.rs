//! The lab's description, its commands, and the guarantees that it claims.

use super::Settings;
use crate::requests::{APPEND_COMMAND, CAS_COMMAND, GET_COMMAND, PUSH_COMMAND, PUT_COMMAND};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "raft",
    title: "Raft",
    subtitle: "replicated key-value store",
    family: "consensus",
    source: "Ongaro and Ousterhout, “In Search of an Understandable Consensus Algorithm”, extended version of USENIX ATC \
             2014; Ongaro, “Consensus: Bridging Theory and Practice”, 2014",
    summary: "In Raft, the nodes elect a leader, which replicates its log to the followers and commits an entry from its \
         own term once a majority has stored it. Committed entries survive crashes and partitions, and the cluster stays available \
         while a majority can communicate. etcd, Consul and CockroachDB use Raft.",
    revision: 4,
    lesson: "lost-write",
    model: "kv",
    version: "term",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    PUT_COMMAND,
    GET_COMMAND,
    CAS_COMMAND,
    APPEND_COMMAND,
    PUSH_COMMAND,
    CommandSpec::operator(
        "add",
        "add n6",
        "The leader brings the node's log up to date and then adds the node to the cluster.",
    ),
    CommandSpec::operator("remove", "remove n3", "The leader removes the node from the cluster."),
    CommandSpec::operator("transfer", "transfer n2", "The leader transfers its leadership to the node."),
];

/// The faults that Raft is expected to tolerate. Random fault injection (chaos) chooses among them.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(settings.max_drift_ppb()).with(&[
        FaultClass::Verb { text: "add {node}", stream: 0x253f_f9d6_e52f_420f },
        FaultClass::Verb { text: "remove {node}", stream: 0x2cd2_cd96_c741_7f3c },
        FaultClass::Verb { text: "transfer {node}", stream: 0xb12b_f91e_0796_42ee },
        // Force leader changes, sometimes with one other node on the old leader's side. Figure 8 needs several in a row.
        FaultClass::Verb { text: "partition @leader for 500ms", stream: 0xfa42_dce6_b90b_ed37 },
        FaultClass::Verb { text: "partition @leader {node} for 700ms", stream: 0x2f9c_6775_bb21_0d60 },
        FaultClass::Verb { text: "partition @leader {node} for 1s", stream: 0xe0bb_8635_98f3_9a29 },
    ])
}

/// The guarantees claimed under these settings.
///
/// Progress needs the timing requirement of §5.6. An election (two fsyncs and two message delays) and the heartbeat interval
/// must each fit within the minimum election timeout. The range of timeouts must be at least as long as an election, or votes
/// split again and again. A node must keep up with its load between heartbeats, and clients must wait long enough for a
/// response. Finally, pre-vote or leader stickiness must stop servers that never learned of their removal from deposing one
/// leader after another (Ongaro 2014, §4.2.3).
///
/// Progress after healing only a majority also needs the quorum check, pre-vote and leader stickiness, so that nodes outside
/// that majority cannot block or disrupt it. Clients must wait long enough to try every node that is still down.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let Settings { election_max, latency_max, timeout, client_deadline, .. } = *settings;
    let within = election_max * 6 + timeout * 2 + settings.think_time + latency_max * 10;
    let tolerated = fault_model(settings);
    let mut claims = vec![GuaranteeClaim::always("linearizable", &tolerated)];
    let answer = max_response_time(settings);
    let time_to_skip_crashed_nodes = timeout * u64::from(settings.nodes / 2) + answer;
    if progress_relations(settings).iter().all(Relation::holds)
        && (settings.prevote || settings.leader_stickiness)
    {
        let resists_disruption = settings.check_quorum && settings.prevote && settings.leader_stickiness;
        let partial_heal = resists_disruption && client_deadline >= time_to_skip_crashed_nodes;
        claims.push(GuaranteeClaim::liveness(within, partial_heal, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { progress_relations(settings).to_vec() } else { Vec::new() }
}

fn progress_relations(settings: &Settings) -> [Relation; 5] {
    let election = (settings.latency_max + settings.sync_max) * 2;
    let silence = settings.heartbeat + settings.latency_max + max_fsync_stall(settings);
    [
        Relation::at_least("election_min", settings.election_min, "one round of voting", election),
        Relation::at_least(
            "election_min",
            settings.election_min,
            "the longest gap between heartbeats",
            silence,
        ),
        Relation::at_least(
            "election_max",
            settings.election_max,
            "election_min plus one round of voting",
            settings.election_min + election,
        ),
        Relation::at_least(
            "heartbeat",
            settings.heartbeat,
            "the time to process a burst of messages",
            settings.processing_time * (4 * u64::from(settings.nodes + settings.clients)),
        ),
        Relation::at_least(
            "client_deadline",
            settings.client_deadline,
            "the longest response time",
            max_response_time(settings),
        ),
    ]
}

/// An upper bound on a request's latency when there are no faults. It covers a redirect from a follower, replication and fsync on
/// a majority, and the response. If `settings.eager` is off, new entries wait for the next heartbeat, which adds one heartbeat
/// interval.
fn max_response_time(settings: &Settings) -> Span {
    let waits = if settings.eager_replication { Span::ZERO } else { settings.heartbeat };
    settings.latency_max * 6
        + settings.sync_max * 2
        + settings.processing_time * 10
        + waits
        + max_fsync_stall(settings)
}

/// The longest time for which an fsync on a healthy disk can delay a leader's message. It is zero unless `blocking_fsync` is on.
fn max_fsync_stall(settings: &Settings) -> Span {
    if settings.blocking_fsync { settings.sync_max } else { Span::ZERO }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn progress_is_claimed_where_elections_have_the_time_they_need() {
        let claimed = |set: &str| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.split(' ').for_each(|set| parameters.assign(set).unwrap());
            claimed_guarantees(&Settings::of(&parameters)).iter().any(|claim| claim.guarantee == "progress")
        };
        assert!(claimed("nodes=5") && claimed("latency_max=100ms"));
        assert!(!claimed("latency_max=200ms") && !claimed("sync_max=400ms") && !claimed("heartbeat=300ms"));
        assert!(!claimed("election_max=160ms"), "all ask at once");
        assert!(
            claimed("client_deadline=200ms") && !claimed("client_deadline=190ms"),
            "an answer may take 196.2 ms"
        );
        assert!(
            claimed("prevote=off")
                && claimed("leader_stickiness=off")
                && !claimed("prevote=off leader_stickiness=off")
        );
    }
}
