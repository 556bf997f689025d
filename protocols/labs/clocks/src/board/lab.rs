//! The lab's metadata: its description, commands, fault model, guarantees and layout.

use super::{Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "clocks",
    title: "Physical and logical clocks",
    subtitle: "five ways to timestamp and order events",
    family: "clocks",
    source: "Lamport, CACM 21(7), 1978; Fidge 1988; Mattern 1989; Kulkarni et al., OPODIS 2014; Corbett et al. (Spanner), OSDI 2012",
    summary: "Servers timestamp every post on a message board with five clocks at once: an NTP-style wall clock, a \
         Lamport clock, a vector clock, a hybrid logical clock (as in CockroachDB) and TrueTime (as in \
         Spanner). Compare what each clock can and cannot tell you about the order of events.",
    revision: 4,
    lesson: "before-and-after",
    model: "board",
    version: "lease",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "post",
        "post c1 milk to n2",
        "The client adds a post to the message board. “to n2” chooses the server; by default it is random.",
    ),
    CommandSpec::request("read", "read c1 from n3", "The client reads the latest post on the message board."),
    CommandSpec::request(
        "pin",
        "pin c1 milk to n2",
        "The client pins a post to the top of the message board. Only the leaseholder can serve this request.",
    ),
];

/// The faults that the message board tolerates, which are also those that random fault injection uses. They are those of
/// [`ToleratedFaults::standard`], with clock drift limited to `settings.drift_limit`.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(settings.drift_limit)
}

/// The guarantees that the message board should provide despite the faults in [`fault_model`]. None needs accurate wall clocks,
/// and only external consistency and lease exclusivity need bounded clock drift. Liveness is included only if the clients'
/// timeout is long enough for a post to complete.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let tolerated = fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), &tolerated);
    let mut claims = [CausalOrder, ExternalConsistency, LeaseExclusivity].map(always).to_vec();
    claims.extend([BoundedOffset, MonotonicTimestamps].map(always));
    if settings.timeouts_allow_progress() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Lays out the clients, the servers and the time server in three columns.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let clients = client_ids(settings.clients);
    ClusterLayout::Columns(vec![clients, settings.server_ids().collect(), vec![Settings::TIME_SERVER]])
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (servers, master) = (node_ids(2, settings.servers), [Settings::TIME_SERVER]);
    Roster::default()
        .with_kind("server", ActorIcon::Server, &servers)
        .with_kind("time server", ActorIcon::Clock, &master)
        .with_connections(&servers, &servers)
        .with_connections(&servers, &master)
        .with_connections(&servers, &client_ids(settings.clients))
}
