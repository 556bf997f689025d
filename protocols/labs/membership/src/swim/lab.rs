//! The lab's description, its commands, and the guarantees that it claims.

use super::{FailureDetector, Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "swim",
    title: "Failure detection (SWIM)",
    subtitle: "cluster membership by gossip",
    family: "membership",
    source: "Das, Gupta and Motivala, “SWIM”, DSN 2002; Dadgar, Phillips and Currey, “Lifeguard”, DSN-W 2018; Hayashibara and \
             others, “The φ Accrual Failure Detector”, SRDS 2004; Huang and others, “Gray Failure”, HotOS 2017",
    summary: "In SWIM, which Consul and Serf use through memberlist, members ping each other, probe indirectly before \
         they suspect a member, and spread the results by gossip. Heartbeats with a fixed timeout or a φ accrual \
         detector, as in Cassandra and Akka, are included for comparison. A silent member may only be slow, so \
         faster detection means more false positives.",
    revision: 3,
    lesson: "whom-will-it-bury",
    model: "",
    version: "incarnation",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[CommandSpec::request(
    "work",
    "work c1 at n3",
    "The client sends a job to a member. With “at n3”, it tries that member first.",
)];

/// Lists the cluster's nodes by role. SWIM has only one role, "member", and any member may talk to any other.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    Roster::default().with_kind("member", ActorIcon::Server, &node_ids(1, settings.nodes))
}

/// Returns the faults under which all of this lab's guarantees hold. Random fault injection chooses from these. Disk faults are
/// excluded for plain SWIM, because it answers pings from memory and so cannot notice a broken disk.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    let skips_disks = settings.detector == FailureDetector::Swim && !promises_disk_checked_acks(settings);
    if skips_disks { ToleratedFaults::standard().without_disk_faults() } else { ToleratedFaults::standard() }
}

/// Whether the lab guarantees that a member acknowledges a ping only if its disk works. This is true with `check_disk`. It is
/// also true with the injected bug `ping_as_health_check`, so that the bug has a guarantee to violate.
fn promises_disk_checked_acks(settings: &Settings) -> bool {
    settings.check_disk || settings.potholes.ping_as_health_check
}

/// Returns the guarantees that the lab promises under these settings. No detector promises that only crashed members are declared
/// dead. The heartbeat detectors also promise neither a bound on detection time nor that a member which seems alive is serving
/// requests, because a delayed heartbeat can make a crashed member look alive.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let standard = &ToleratedFaults::standard();
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), standard);
    let mut claims = vec![always(PauseAwareness), always(MonotonicIncarnations)];
    if settings.detector == FailureDetector::Swim {
        claims.push(always(Completeness));
        if promises_disk_checked_acks(settings) || settings.has_timeouts_above_round_trip() {
            claims.push(GuaranteeClaim::always(NoGrayFailure.name(), &fault_model(settings)));
        }
    }
    if settings.has_timeouts_above_round_trip() {
        claims.push(always(EventualAccuracy));
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, standard));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if ["progress", Invariant::EventualAccuracy.name()].contains(&guarantee) {
        settings.progress_relations()
    } else {
        Vec::new()
    }
}
