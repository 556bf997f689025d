//! The lab's metadata: its description, commands, cast and claimed guarantees.

use super::settings::{LatencyDistribution, Potholes, Workload};
use super::{Invariant, Settings};
use crate::notes::SettingNotes;
use sim::figure::{Plot, PlotSeries, PlottedQuantity};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "dynamo",
    title: "Dynamo-style quorums",
    subtitle: "leaderless key-value store",
    family: "replication",
    source: "DeCandia et al., “Dynamo: Amazon’s Highly Available Key-value Store”, SOSP 2007",
    summary: "Dynamo, the design behind Cassandra and Riak, stores each key on N nodes of a hash ring and lets any \
         node accept any request. With a sloppy quorum, a write succeeds as long as any W nodes are reachable. \
         Concurrent writes are kept as siblings, and read repair, hinted handoff and anti-entropy bring stale \
         replicas up to date.",
    revision: 3,
    lesson: "quorum-overlap",
    model: "mv-register",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "put",
        "put c1 list=milk [to n1]",
        "The client writes a value, replacing the versions that it has seen. With “to n1”, it sends the request \
         only to that node.",
    ),
    CommandSpec::request(
        "get",
        "get c1 [list] [to n1]",
        "The client reads a key and gets nothing, one value or several siblings.",
    ),
    CommandSpec::request(
        "del",
        "del c1 [list] [to n1]",
        "The client deletes the versions of a key that it has seen.",
    ),
    CommandSpec::request(
        "merge",
        "merge c1 [list] [to n1]",
        "The client reads a key and, if it finds siblings, writes back their union.",
    ),
    CommandSpec::operator("join", "join n6", "The node joins the ring and takes over its share of the keys."),
    CommandSpec::operator("leave", "leave n3", "The node leaves the ring and hands off its keys."),
];

pub(super) const PLOTS: &[Plot] = &[Plot {
    id: "hints",
    title: "Hints",
    unit: "hints",
    doc: "The number of writes that each node holds for other nodes. It rises while a replica is unreachable and \
         falls when that replica returns.",
    lines: &[PlotSeries { name: "hints", quantity: PlottedQuantity::fact_value_per_actor("hints", 0) }],
}];

const NODE_LEAVE_FAULT: FaultClass = FaultClass::Verb { text: "leave {node}", stream: 0xf352_e7eb_edee_b2e0 };
const NODE_JOIN_FAULT: FaultClass = FaultClass::Verb { text: "join {node}", stream: 0x271f_0067_52a3_9c24 };

/// Returns the faults that the lab tolerates, which random fault injection chooses from. Clock faults are excluded if timestamps
/// resolve conflicts. Membership changes are excluded if fresh reads are guaranteed, because quorums from before and after a
/// change need not overlap.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    let clock_faults = [FaultClass::ClockDrift { limit_ppb: 100_000_000 }, FaultClass::ClockStep];
    ToleratedFaults::standard()
        .without_clock_faults()
        .with(if settings.keeps_concurrent_writes() { &clock_faults } else { &[] })
        .with(if settings.guarantees_fresh_reads() { &[] } else { &[NODE_LEAVE_FAULT, NODE_JOIN_FAULT] })
}

/// Returns the guarantees claimed under `settings`, and the faults that each tolerates.
///
/// Deletions: a node that is down for longer than the tombstone grace period resurrects values deleted in the meantime. If
/// tombstones expire, nothing is claimed, and the operator must repair each node in time. Nothing is claimed under Cassandra's
/// rule either ([`Settings::guarantees_no_resurrection`]).
///
/// Reads: R + W > N implies fresh reads only if both quorums come from the same N nodes. For a sloppy quorum, that holds only
/// while no node is suspected. No quorum setting is linearizable, because one reader may see an unacknowledged write that the
/// next reader misses.
///
/// Progress: the bound allows a client to try every node once after all faults have healed. With a sloppy quorum a connected
/// majority suffices, provided that it covers R and W and a coordinator has time to go through the preference list.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let (faults, timely) = (fault_model(settings), settings.timeouts_exceed_rtt());
    let mut tolerated = faults.to_vec();
    tolerated.extend([NODE_JOIN_FAULT, NODE_LEAVE_FAULT].into_iter().filter(|order| !faults.contains(order)));
    // Once its tombstone is purged, a read can miss an acknowledged deletion.
    let keeps_tombstones = settings.gc_grace == Span::ZERO;
    let overlaps = settings.advertises_quorum_overlap() && settings.keeps_concurrent_writes();
    let candidates: [(_, _, &[FaultClass]); _] = [
        (Durability, true, &tolerated),
        (NoResurrection, settings.guarantees_no_resurrection(), &tolerated),
        (NoResurrectedReads, settings.guarantees_no_resurrection(), &tolerated),
        (ReplicaConvergence, settings.guarantees_convergence() && timely, &tolerated),
        (FreshReads, keeps_tombstones && settings.guarantees_fresh_reads(), &faults),
        (MonotonicQuorumReads, keeps_tombstones && settings.guarantees_monotonic_reads(), &faults),
        (FreshReadsWithoutFaults, keeps_tombstones && overlaps && timely, &[]),
    ];
    let claimed = candidates.into_iter().filter(|(_, is_claimed, _)| *is_claimed);
    let mut claims = Vec::from_iter(claimed.map(|(it, _, faults)| GuaranteeClaim::always(it.name(), faults)));
    if timely && progress_relations(settings).iter().all(Relation::holds) {
        let majority = settings.nodes / 2 + 1;
        // Every node outside the majority may be tried in turn and time out.
        let wasted_time = settings.replica_timeout * u64::from(settings.nodes - majority);
        let partial_heal = settings.counts_fallbacks_in_quorum()
            && majority >= settings.r.max(settings.w)
            && settings.quorum_timeout >= wasted_time + settings.max_replica_round_trip();
        let retries = settings.timeout * (u64::from(settings.nodes) + 1);
        let within =
            retries + settings.quorum_timeout * 2 + settings.think_time + settings.max_message_latency() * 10;
        claims.push(GuaranteeClaim::liveness(within, partial_heal, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if [Invariant::FreshReads.name(), Invariant::MonotonicQuorumReads.name()].contains(&guarantee) {
        Vec::from_iter(settings.overlap_relation())
    } else if guarantee == Invariant::FreshReadsWithoutFaults.name() {
        settings.overlap_relation().into_iter().chain(settings.timing_relations()).collect()
    } else if guarantee == Invariant::ReplicaConvergence.name() {
        settings.timing_relations().to_vec()
    } else if guarantee == "progress" {
        [settings.timing_relations(), progress_relations(settings)].concat()
    } else {
        Vec::new()
    }
}

fn progress_relations(settings: &Settings) -> [Relation; 2] {
    [
        Relation::at_least("timeout", settings.timeout, "replica_timeout", settings.replica_timeout),
        Relation::above("client_deadline", settings.client_deadline, "timeout", settings.timeout),
    ]
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let replicas = node_ids(1, settings.nodes + settings.spares);
    Roster::default().with_kind("replica", ActorIcon::Database, &replicas)
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    let effective = Settings::of(parameters);
    let node_count = settings.nodes + settings.spares;
    if settings.n > node_count {
        let note =
            "{n} exceeds {nodes}, so each key is stored on every member and has fewer than n replicas.";
        notes.add_note(note);
    }
    let limit = if settings.n <= node_count { "{n}" } else { "{nodes}" };
    for (quorum, size, request) in [("{r}", effective.r, "read"), ("{w}", effective.w, "write")] {
        if size > settings.n.min(node_count) {
            let note =
                format!("{quorum} exceeds {limit}, so a {request} waits only for the replicas that exist.");
            notes.add_note(&note);
        }
    }
    if settings.quorum_timeout < settings.replica_timeout {
        notes.add_note(
            "{quorum_timeout} is shorter than {replica_timeout}, so the run raises quorum_timeout to the value of \
             replica_timeout.",
        );
    }
    let Potholes { weak_quorum, last_write_wins, no_repair, no_tombstones, .. } = settings.potholes;
    let never_repaired = "replicas are never repaired";
    let measured = "message latencies are drawn from LinkedIn's production measurements";
    let only_probes = "clients read back their own writes only with load=probe";
    let changes_conflicts = last_write_wins && effective.conflicts != settings.conflicts;
    let changes_read_repair = no_repair && effective.read_repair != settings.read_repair;
    let overruled = [
        (weak_quorum && settings.r != 1, "r", "weak_quorum", "the run uses r=1"),
        (weak_quorum && settings.w != 1, "w", "weak_quorum", "the run uses w=1"),
        (changes_conflicts, "conflicts", "last_write_wins", "the run uses conflicts=cassandra"),
        (changes_read_repair, "read_repair", "no_repair", never_repaired),
        (
            no_repair && settings.handoff_interval > Span::ZERO,
            "handoff_interval",
            "no_repair",
            never_repaired,
        ),
        (
            no_repair && settings.anti_entropy_interval > Span::ZERO,
            "anti_entropy_interval",
            "no_repair",
            never_repaired,
        ),
        (effective.keys != settings.keys, "keys", "no_repair", "clients use all 8 keys"),
        (no_tombstones, "gc_grace", "no_tombstones", "deletions leave no tombstones"),
        (settings.latency_model == LatencyDistribution::LnkdSsd, "latency_min", "latency_model", measured),
        (settings.latency_model == LatencyDistribution::LnkdSsd, "latency_max", "latency_model", measured),
        (settings.load != Workload::Probe, "probe_delay", "load", only_probes),
    ];
    for (_, setting_id, overruling_id, behaviour) in overruled.into_iter().filter(|(applies, ..)| *applies) {
        notes.note_if_overridden(setting_id, overruling_id, behaviour);
    }
    notes.into_notes()
}

#[cfg(test)]
mod tests {
    use super::super::version::ConflictResolution;
    use super::*;

    const SURVIVES: &str = Invariant::Durability.name();
    const GONE: &str = Invariant::NoResurrection.name();
    const UNDONE: &str = Invariant::NoResurrectedReads.name();
    const ALIKE: &str = Invariant::ReplicaConvergence.name();
    const FRESH: &str = Invariant::FreshReads.name();
    const FORWARD: &str = Invariant::MonotonicQuorumReads.name();
    const CALM: &str = Invariant::FreshReadsWithoutFaults.name();

    fn claimed(set: &[&str]) -> Vec<&'static str> {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        claimed_guarantees(&Settings::of(&parameters)).iter().map(|claim| claim.guarantee).collect()
    }

    #[test]
    fn claims_follow_from_the_settings() {
        let plain = [SURVIVES, GONE, UNDONE, ALIKE, CALM, "progress"];
        assert_eq!(claimed(&[]), plain);
        assert_eq!(claimed(&["r=1"]), [SURVIVES, GONE, UNDONE, ALIKE, "progress"]);
        assert_eq!(claimed(&["gc_grace=10s", "r=1"]), [SURVIVES, ALIKE, "progress"]);
        assert!(claimed(&["quorum=strict"]).contains(&FRESH));
        assert_eq!(
            claimed(&["gc_grace=10s", "quorum=strict", "read_repair=before"]),
            [SURVIVES, ALIKE, "progress"]
        );
        assert!(!claimed(&["quorum=strict"]).contains(&FORWARD));
        assert!(claimed(&["quorum=strict", "read_repair=before"]).contains(&FORWARD));
        assert!(!claimed(&["anti_entropy_interval=0s"]).contains(&ALIKE));
        assert!(!claimed(&["latency_max=5s"]).contains(&"progress"));
        for set in [&[][..], &["quorum=strict"], &["read_repair=before", "quorum=strict"], &["r=3", "w=3"]] {
            assert!(!claimed(set).contains(&"linearizable"), "{set:?}");
        }
    }

    #[test]
    fn timestamp_resolution_excludes_clock_faults() {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        for (word, conflicts) in
            [("newest", ConflictResolution::Newest), ("cassandra", ConflictResolution::Cassandra)]
        {
            parameters.assign(&format!("conflicts={word}")).unwrap();
            let settings = Settings::of(&parameters);
            assert!(settings.conflicts == conflicts && !settings.keeps_concurrent_writes());
            assert!(!fault_model(&settings).contains(&FaultClass::ClockStep));
        }
        parameters.assign("last_write_wins=on").unwrap();
        assert!(fault_model(&Settings::of(&parameters)).contains(&FaultClass::ClockStep));
    }
}
