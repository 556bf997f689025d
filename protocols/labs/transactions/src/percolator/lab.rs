//! The lab's metadata: its description, commands, fault model, guarantees and layout.

use super::{Invariant, Isolation, ReadMode, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "percolator",
    title: "Percolator",
    subtitle: "snapshot isolation plus conflict checks",
    family: "transactions",
    source: "Peng and Dabek, “Large-scale Incremental Processing Using Distributed Transactions and Notifications”, OSDI 2010; \
             Cahill, Röhm and Fekete, “Serializable Isolation for Snapshot Databases”, SIGMOD 2008",
    summary: "Each transaction reads from a snapshot, prewrites its changes and commits atomically at its \
         primary lock, as in Google's Percolator and TiDB. Percolator provides only snapshot isolation, \
         which allows write skew; set isolation=snapshot to see it. By default this lab is serializable, \
         because it adds a conflict check like PostgreSQL's serializable snapshot isolation (SSI).",
    revision: 3,
    lesson: "write-skew",
    model: "list-append",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "withdraw",
        "withdraw c1 ann 60 [to n2]",
        "The client withdraws money from an account if the household's two accounts cover the amount. \
         Add “to n2” to choose the worker.",
    ),
    CommandSpec::request(
        "deposit",
        "deposit c1 ann 20 [to n2]",
        "The client deposits money into an account.",
    ),
    CommandSpec::request(
        "transfer",
        "transfer c1 ann→bob 20 [to n2]",
        "The client transfers money between two accounts.",
    ),
    CommandSpec::request("read", "read c1 ann [to n2]", "The client reads both accounts of a household."),
];

/// The faults that the protocol tolerates, which are also those that random fault injection uses.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard()
}

/// The guarantees that Percolator should provide with these settings.
///
/// A fresh snapshot includes every earlier commit, so serializability is strict unless stale reads are
/// enabled. Progress means only that each client gets a response. That response may be a conflict error, and under
/// contention a client may get nothing else for a long time.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |guarantee| GuaranteeClaim::always(guarantee, faults);
    let mut claims = Vec::new();
    if settings.isolation == Isolation::Serializable {
        if settings.read_mode == ReadMode::Fresh {
            claims.push(always("strict-serializable"));
        }
        claims.extend(["serializable", Invariant::NoOverdraft.name()].map(always));
    }
    claims.extend(["snapshot-isolation", Invariant::Atomic.name()].map(always));
    if settings.timeouts_allow_progress() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Lays out clients, workers and shards in columns, in the order that requests flow. The oracle is in the
/// shards' column.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let nodes = settings.node_layout();
    let stores = [nodes.oracle()].into_iter().chain(nodes.shards()).collect();
    ClusterLayout::Columns(vec![client_ids(settings.clients), nodes.workers().collect(), stores])
}

/// Describes the cluster's nodes for display: the oracle, the workers and the shards. Workers connect to the clients, the oracle
/// and the shards.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let nodes = settings.node_layout();
    let (workers, shards): (Vec<_>, Vec<_>) = (nodes.workers().collect(), nodes.shards().collect());
    Roster::default()
        .with_kind("timestamp oracle", ActorIcon::Clock, &[nodes.oracle()])
        .with_kind("worker", ActorIcon::Worker, &workers)
        .with_kind("shard", ActorIcon::Database, &shards)
        .with_connections(&workers, &[client_ids(settings.clients), vec![nodes.oracle()], shards].concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn weaker_settings_claim_weaker_guarantees() {
        let claimed = |set: &[&str]| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.iter().for_each(|set| parameters.assign(set).unwrap());
            claimed_guarantees(&Settings::read(&parameters))[0].guarantee
        };
        assert_eq!(claimed(&[]), "strict-serializable");
        assert_eq!(claimed(&["read_mode=stale"]), "serializable");
        assert_eq!(claimed(&["isolation=snapshot"]), "snapshot-isolation");
    }
}
