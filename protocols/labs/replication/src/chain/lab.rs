//! The lab's metadata: its description, commands, cast and claimed guarantees.

use super::{Invariant, Settings, StandbyAckPolicy, Topology};
use crate::notes::SettingNotes;
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "chain",
    title: "Chain and primary-backup",
    subtitle: "replicating one ordered log of writes",
    family: "replication",
    source: "van Renesse and Schneider, “Chain Replication for Supporting High Throughput and Availability”, OSDI 2004; \
             Terrace and Freedman, “Object Storage on CRAQ”, USENIX ATC 2009",
    summary: "One replica orders the writes and passes them down a chain (chain replication, CRAQ) or sends them to \
         all its standbys (primary-backup, as in PostgreSQL and Redis). If a write is acknowledged only once \
         every replica has it, any replica can serve reads and no failover loses data. A separate manager \
         detects failures and decides which replicas are members.",
    revision: 3,
    lesson: "ask-the-tail",
    model: "kv",
    version: "configuration",
};

/// The command for a manual failover.
pub(super) const PROMOTE_COMMAND: &str = "promote";

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("put", "put c1 list=milk", "The client writes a value."),
    CommandSpec::request(
        "get",
        "get c1 [list] [to n2]",
        "The client reads a key. With “to n2”, it sends the request only to that replica.",
    ),
    CommandSpec::operator(
        PROMOTE_COMMAND,
        "promote n3",
        "Manual failover (topology=primary). The manager makes this standby the primary, however far it lags. \
         The old primary becomes a standby and discards the writes that the new primary lacks.",
    ),
];

/// Returns the faults under which the lab's guarantees must hold, and from which random fault injection chooses. They are the
/// crash, network, clock and disk faults of `ToleratedFaults::standard`, with clock drift up to `drift_limit`. The chain
/// replication and CRAQ papers tolerate only fail-stop failures that are detected.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(settings.drift_limit * 1_000)
}

/// Returns the guarantees claimed under `settings`. A primary that does not wait for all its standbys guarantees neither
/// durability nor linearizable reads.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let tolerated = fault_model(settings);
    let always = |guarantee| GuaranteeClaim::always(guarantee, &tolerated);
    let mut claims = Vec::new();
    if settings.waits_for_all_replicas() {
        claims.extend(["linearizable", Invariant::Durability.name()].map(always));
    }
    claims.push(always(Invariant::UpdatePropagation.name()));
    if settings.can_guarantee_progress() && !settings.lacks_required_standby() {
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Lays out columns in the direction of writes: the clients, then the replicas, then the manager.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let servers: Vec<ActorId> = settings.server_ids().collect();
    let mut columns = vec![client_ids(settings.clients)];
    match settings.topology {
        Topology::Chain => columns.extend(servers.iter().map(|server| vec![*server])),
        Topology::Primary => columns.extend([vec![servers[0]], servers[1..].to_vec()]),
    }
    columns.push(vec![settings.manager_id()]);
    columns.retain(|column| !column.is_empty());
    ClusterLayout::Columns(columns)
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (replicas, manager) = (node_ids(1, settings.nodes), [settings.manager_id()]);
    Roster::default()
        .with_kind("replica", ActorIcon::Database, &replicas)
        .with_kind("manager", ActorIcon::Controller, &manager)
        .with_connections(&replicas, &[&replicas[..], &manager, &client_ids(settings.clients)].concat())
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    let is_chain = settings.topology == Topology::Chain;
    if is_chain {
        let wait = "a chain always waits for every replica";
        let promote = "the next server in the chain always replaces a failed head";
        notes.note_if_overridden("sync_standbys", "topology", wait);
        notes.note_if_overridden("promote", "topology", promote);
    }
    if settings.lacks_required_standby() {
        notes.add_note(
            "{sync_standbys} needs a standby, but {nodes} leaves none, so no write is ever acknowledged.",
        );
    }
    if settings.failure_timeout <= settings.heartbeat_interval {
        notes.add_note(
            "{failure_timeout} is not longer than {heartbeat_interval}, so read leases expire between two heartbeats and the \
             manager may remove healthy servers.",
        );
    }
    if settings.potholes.ack_before_replication
        && !is_chain
        && settings.sync_standbys != StandbyAckPolicy::NoStandby
    {
        let behaviour = "the primary acknowledges each write without waiting for a standby";
        notes.note_if_overridden("sync_standbys", "ack_before_replication", behaviour);
    }
    notes.into_notes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durability_is_claimed_only_if_writes_wait_for_all_replicas() {
        let claimed = |set: &str| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.split(' ').for_each(|set| parameters.assign(set).unwrap());
            let claims = claimed_guarantees(&Settings::read(&parameters));
            claims.iter().any(|claim| claim.guarantee == Invariant::Durability.name())
        };
        assert!(claimed("topology=chain sync_standbys=none") && claimed("topology=primary"));
        assert!(
            !claimed("topology=primary sync_standbys=none") && !claimed("topology=primary sync_standbys=one")
        );
    }
}
