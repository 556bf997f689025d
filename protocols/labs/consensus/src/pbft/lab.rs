//! The lab's description, its commands, and the guarantees that it claims.

use super::Settings;
use super::settings::MAX_CLOCK_DRIFT_PPB;
use crate::requests::{APPEND_COMMAND, CAS_COMMAND, GET_COMMAND};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "pbft",
    title: "PBFT",
    subtitle: "Byzantine-tolerant key-value store",
    family: "consensus",
    source: "Castro and Liskov, “Practical Byzantine Fault Tolerance”, OSDI 1999; “Practical Byzantine Fault Tolerance and \
             Proactive Recovery”, ACM TOCS 2002",
    summary: "Practical Byzantine Fault Tolerance (PBFT) lets 3f+1 replicas agree on the order of requests even if f of \
         them lie. Each decision needs a quorum of 2f+1, so any two quorums share at least one honest replica. \
         Tendermint and other blockchain protocols descend from PBFT.",
    revision: 3,
    lesson: "one-liar",
    model: "kv",
    version: "view",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "put",
        "put c1 list=milk [to n1]",
        "The client writes a value. With “to n1”, it sends the request to that replica only.",
    ),
    GET_COMMAND,
    CAS_COMMAND,
    APPEND_COMMAND,
    CommandSpec::operator(
        "suspect",
        "suspect n2",
        "The replica suspects the primary and starts a view change.",
    ),
];

/// The faults that PBFT is expected to tolerate. Random fault injection (chaos) chooses among them. A replica remembers its votes
/// across a crash, so a crash is not a Byzantine fault, and any number of replicas may crash in addition to the f Byzantine ones.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(MAX_CLOCK_DRIFT_PPB).with(&[
        FaultClass::Lies { limit: settings.f },
        // End views early, sometimes so that only one backup receives the primary's last messages.
        FaultClass::Verb { text: "partition @primary for 900ms", stream: 0x5213_be35_165c_e681 },
        FaultClass::Verb { text: "partition @primary {node} for 900ms", stream: 0xbf1a_063e_ee8f_159f },
        FaultClass::Verb { text: "partition {node} for 3s", stream: 0xcfb4_72b3_d0bd_ea73 },
    ])
}

/// Returns the guarantees that the lab claims under these settings: always linearizability, and progress if the timeouts are long
/// enough.
///
/// Progress needs partial synchrony (section 3). The maximum view-change timeout must cover a view change (three sequential
/// steps of fsync and message delay) and the request after it (five steps). Clients must also wait long enough to resend to all
/// replicas and get a response, in case the primary that they know is Byzantine.
///
/// Up to f consecutive primaries may be Byzantine. A client that one of them ignores waits for the next primary, by which time
/// its request is the oldest (Castro and Liskov 2002, on fairness).
///
/// Progress needs 2f+1 connected replicas, whatever happens to the other f. With f = 1, any majority of the nodes is enough.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let (step, queue) = step_and_queue_times(settings);
    let view_changes = settings.view_change_timeout_max * u64::from(settings.f + 1);
    let within = view_changes
        + settings.timeout
        + settings.status_interval * 6
        + step * 10
        + queue
        + settings.think_time;
    let tolerated = fault_model(settings);
    let mut claims = vec![GuaranteeClaim::always("linearizable", &tolerated)];
    if progress_relations(settings).iter().all(Relation::holds) {
        let partial_heal = settings.f == 1 && !settings.uses_unordered_reads();
        claims.push(GuaranteeClaim::liveness(within, partial_heal, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { progress_relations(settings).to_vec() } else { Vec::new() }
}

fn progress_relations(settings: &Settings) -> [Relation; 2] {
    let (step, queue) = step_and_queue_times(settings);
    [
        Relation::at_least(
            "client_deadline",
            settings.client_deadline,
            "timeout plus the longest response time",
            settings.timeout + step * 6 + queue,
        ),
        Relation::at_least(
            "view_change_timeout_max",
            settings.view_change_timeout_max,
            "the time for a view change",
            step * 10 + settings.status_interval * 2,
        ),
    ]
}

/// The longest time that one message takes to be delivered and handled, and the longest that a request is queued.
fn step_and_queue_times(settings: &Settings) -> (Span, Span) {
    // A request puts up to five signed statements on a link: itself, a pre-prepare, a prepare, a commit and a checkpoint.
    let link = settings.transmission_time(5 * u64::from(settings.clients));
    let step = settings.latency_max + settings.sync_max + settings.processing_time * 20 + link;
    // While the window is full, requests wait for a checkpoint, which takes four sequential messages.
    let queue = step * 4 * (u64::from(settings.clients) / settings.checkpoint_every);
    (step, queue)
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn progress_is_claimed_where_views_have_the_time_they_need() {
        let claimed = |set: &str| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.assign(set).unwrap();
            claimed_guarantees(&Settings::of(&parameters)).iter().any(|claim| claim.guarantee == "progress")
        };
        assert!(claimed("f=2") && claimed("latency_max=100ms") && claimed("view_change_timeout=20ms"));
        assert!(
            !claimed("latency_max=200ms")
                && !claimed("view_change_timeout_max=300ms")
                && !claimed("sync_max=1s")
        );
        assert!(
            claimed("client_deadline=750ms") && !claimed("client_deadline=700ms"),
            "500 ms, then six steps of 38.4 ms"
        );
    }
}
