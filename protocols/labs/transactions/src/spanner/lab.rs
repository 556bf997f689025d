//! The lab's metadata: its description, commands, fault model, guarantees and layout.

use super::Invariant::{Atomic, MonotonicTimestamps, StableSnapshots};
use super::{Invariant, ReadMode, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "spanner",
    title: "Spanner and TrueTime",
    subtitle: "external consistency with commit wait",
    family: "transactions",
    source: "Corbett et al., “Spanner: Google's Globally-Distributed Database”, OSDI 2012",
    summary: "Google's Spanner timestamps each transaction with TrueTime, a clock that reports its own \
         uncertainty. A leader acknowledges a commit only once its timestamp is certainly in the past \
         (commit wait), so a transaction that starts later always gets a later timestamp. Any replica \
         can serve reads up to its safe time without taking locks.",
    revision: 4,
    lesson: "only-the-second",
    model: "list-append",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "withdraw",
        "withdraw c1 ann 60",
        "The client withdraws money from an account if the household's two accounts cover the amount.",
    ),
    CommandSpec::request("deposit", "deposit c1 ann 20", "The client deposits money into an account."),
    CommandSpec::request(
        "transfer",
        "transfer c1 ann→bob 20",
        "The client transfers money between two accounts.",
    ),
    CommandSpec::request(
        "read",
        "read c1 ann [to n2]",
        "The client reads both accounts of a household without taking locks. Add “to n2” to read from \
         that replica and from the matching replica in each other group.",
    ),
];

/// The faults that Spanner tolerates, and that chaos mode injects. A clock error beyond the stated
/// uncertainty is not one of them.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().without_clock_faults()
}

/// The guarantees that the lab claims. Stale reads see a consistent snapshot but miss later commits, so they
/// are not strictly serializable.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let fresh = (settings.read_mode == ReadMode::Strong).then_some("strict-serializable");
    let invariants = [Atomic, StableSnapshots, MonotonicTimestamps].map(Invariant::name);
    let names = fresh.into_iter().chain(["serializable"]).chain(invariants);
    let mut claims: Vec<GuaranteeClaim> = names.map(|name| GuaranteeClaim::always(name, faults)).collect();
    if settings.timeouts_allow_progress() {
        // A client that has just given up waits for its think time before it sends another request.
        let within = settings.recovery_time_bound() + settings.think_time * 2;
        claims.push(GuaranteeClaim::liveness(within, false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Lays out the clients in one column, followed by a column for each group.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let groups = settings.group_layout();

    let nodes = (0..settings.groups).map(|group| groups.members(group).collect());
    ClusterLayout::Columns([client_ids(settings.clients)].into_iter().chain(nodes).collect())
}

/// Describes the cluster's nodes for display. Each is a replica, and they are grouped by Paxos group.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let groups = settings.group_layout();
    (0..groups.groups).fold(Roster::default(), |cast, group| {
        let members: Vec<ActorId> = groups.members(group).collect();
        cast.with_kind("replica", ActorIcon::Database, &members)
            .with_group(&format!("Paxos group {}", group + 1), &members)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn stale_reads_are_serializable_but_not_strict() {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        let first = |parameters: &Parameters| claimed_guarantees(&Settings::read(parameters))[0].guarantee;
        assert_eq!(first(&parameters), "strict-serializable");
        assert!(Settings::read(&parameters).timeouts_allow_progress());
        parameters.assign("read_mode=stale").unwrap();
        assert_eq!(first(&parameters), "serializable");
    }
}
