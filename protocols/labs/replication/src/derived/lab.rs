//! The lab's metadata: its description, commands, cast and claimed guarantees.

use super::settings::{Potholes, node_id_of};
use super::{FreshnessPolicy, Invariant, ServiceKind, Settings};
use crate::notes::SettingNotes;
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "derived",
    title: "Caches and derived data",
    subtitle: "cache, search index and AI assistant",
    family: "replication",
    source: "Nishtala et al., “Scaling Memcache at Facebook”, NSDI 2013; “Cache made consistent”, Engineering at \
         Meta, 8 June 2022",
    summary: "A cache (like Memcached), a search index (like Elasticsearch) and an AI assistant with a vector index \
         all derive their data from one primary store. They stay consistent by following the store's change log, \
         which is known as change data capture (CDC). The lab covers dual writes, cache leases, bounded \
         staleness and embedding model upgrades.",
    revision: 3,
    lesson: "index-that-lagged",
    model: "kv",
    version: "",
};

/// The name of the command that makes the AI assistant recompute every document's search vector with the next version
/// of its embedding model, the function that turns text into vectors.
pub(super) const UPGRADE_EMBEDDING_MODEL_COMMAND: &str = "upgrade";

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("put", "put c1 menu=milk", "The client writes one of its tenant's documents."),
    CommandSpec::request("delete", "delete c1 menu", "The client deletes a document."),
    CommandSpec::request("get", "get c1 menu", "The client reads a document through the cache."),
    CommandSpec::request("find", "find c1 menu", "The client looks up a document in the search index."),
    CommandSpec::request(
        "ask",
        "ask c1 menu",
        "The client asks the AI assistant, which answers by quoting a document.",
    ),
    CommandSpec::operator(
        UPGRADE_EMBEDDING_MODEL_COMMAND,
        "upgrade n4",
        "The assistant upgrades to the next embedding model.",
    ),
];

/// Returns the faults under which the lab's guarantees must hold, and from which random fault injection chooses. They are the
/// crash, network, clock and disk faults of `ToleratedFaults::standard`. The `upgrade` command, which changes the assistant's
/// embedding model, is injected like a fault too.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard()
        .with(&[FaultClass::Verb { text: "upgrade {node}", stream: 0x3dcb_708f_9d39_7683 }])
}

/// Returns the guarantees that the lab promises under `settings`. If reads may be arbitrarily stale (`freshness=any`), these
/// include neither bounded staleness nor convergence.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |guarantee| GuaranteeClaim::always(guarantee, faults);
    let mut claims = Vec::new();
    if settings.freshness != FreshnessPolicy::Any {
        let bounded = |name| GuaranteeClaim::time_bounded(name, settings.real_time_staleness_bound(), faults);
        claims.extend(["bounded-staleness", "convergent"].map(bounded));
    }
    if settings.freshness == FreshnessPolicy::Session {
        claims.extend(["read-your-writes", "monotonic-reads"].map(always));
    }
    let invariants = [Invariant::TenantIsolation, Invariant::CorrectRetrieval];
    claims.extend(invariants.map(|invariant| always(invariant.name())));
    if settings.can_guarantee_progress() {
        // A client that has just given up waits for its think time before the next request.
        let bound = settings.max_recovery_time() + settings.think_time * 2;
        claims.push(GuaranteeClaim::liveness(bound, false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Returns the lab's actors and who talks to whom: clients talk to every node, and the derived copies poll only the
/// store.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let nodes = ServiceKind::ALL.map(node_id_of);
    let (store, copies) = nodes.split_at(1);
    let symbols = [ActorIcon::Database, ActorIcon::Cache, ActorIcon::Index, ActorIcon::Accelerator];
    let cast = Roster::default()
        .with_group("derived copies", copies)
        .with_connections(store, copies)
        .with_connections(&client_ids(settings.clients), &nodes);
    let parts = ServiceKind::ALL.into_iter().zip(symbols);
    parts.fold(cast, |cast, (kind, symbol)| cast.with_kind(kind.display_name(), symbol, &[node_id_of(kind)]))
}

/// Lays out three columns in the direction of requests: clients, derived copies, store.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let (store, copies) = (node_id_of(ServiceKind::PrimaryStore), ServiceKind::DERIVED_COPIES);
    ClusterLayout::Columns(vec![client_ids(settings.clients), copies.map(node_id_of).to_vec(), vec![store]])
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    let Potholes { no_lease, silence_is_fresh, .. } = settings.potholes;
    let is_bounded = settings.freshness != FreshnessPolicy::Any;
    if !is_bounded {
        notes.note_if_overridden(
            "max_staleness",
            "freshness",
            "derived copies serve reads however stale they are",
        );
    }
    if no_lease {
        let behaviour = "every client that misses the cache fetches the document";
        notes.note_if_overridden("lease_ttl", "no_lease", behaviour);
    }
    if is_bounded && !silence_is_fresh && settings.poll_interval > settings.max_staleness {
        notes.add_note(
            "{poll_interval} is longer than {max_staleness}, so derived copies become too stale between two polls and \
             clients fall back to the store.",
        );
    }
    notes.into_notes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weaker_freshness_claims_fewer_guarantees() {
        let claimed = |set: &str| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.assign(set).unwrap();
            let claims = claimed_guarantees(&Settings::read(&parameters));
            let depends_on_freshness =
                |name: &&str| !["tenant-isolation", "correct-retrieval"].contains(name);
            claims.iter().map(|claim| claim.guarantee).filter(depends_on_freshness).collect::<Vec<_>>()
        };
        let bounded = ["bounded-staleness", "convergent", "progress"];
        assert_eq!(claimed("freshness=session").len(), 5);
        assert_eq!(claimed("freshness=bounded"), bounded);
        assert_eq!(claimed("freshness=any"), ["progress"]);
    }
}
