//! The lab's metadata: its description, commands, sites and claimed guarantees.

use super::settings::{Potholes, ReadPolicy, VoterPlacement};
use super::{Invariant, NODE_COUNT, Region, Settings};
use crate::notes::SettingNotes;
use sim::environment::sites::Sites;
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "regions",
    title: "Multi-region replication",
    subtitle: "latency, failover and data residency",
    family: "replication",
    source: "CockroachDB documentation 24.1, “Multi-Region Survival Goals”, “Follower Reads”, “Data Domiciling”; Abadi, “Consistency \
             Tradeoffs in Modern Distributed Database System Design”, IEEE Computer, February 2012",
    summary: "A database replicates its rows across three regions, as CockroachDB does. The placement of the \
         replicas determines how long a write takes and whether it survives the loss of a region. Follower reads \
         are fast but slightly stale, and data residency rules require some rows to stay in Europe.",
    revision: 4,
    lesson: "may-not-leave",
    model: "kv",
    version: "epoch",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "put",
        "put c1 list=milk",
        "The client writes a value. A row whose key begins with eu/ must stay in Europe.",
    ),
    CommandSpec::request(
        "get",
        "get c1 [list] [to n4]",
        "The client reads a key. With “to n4”, it sends the request only to that node.",
    ),
];

/// Returns the faults under which the lab's guarantees must hold, and which random fault injection (chaos) may use: the
/// simulator's standard set, with clock drift up to the `drift_limit` setting.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(settings.drift_limit * 1_000)
}

/// Returns the guarantees that must hold under `settings`. With [`VoterPlacement::Standby`], writes are acknowledged before
/// they are replicated, so a region failure can lose them. Durability, linearizability and bounded staleness are then left out.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let tolerated = fault_model(settings);
    let always = |guarantee| GuaranteeClaim::always(guarantee, &tolerated);
    let mut claims = Vec::new();
    if settings.placement != VoterPlacement::Standby {
        if settings.allows_follower_reads() {
            claims
                .push(GuaranteeClaim { within: Some(settings.max_staleness), ..always("bounded-staleness") });
        } else {
            claims.extend(["linearizable", "no-lost-write"].map(always));
        }
        claims.push(always(Invariant::Durability.name()));
    }
    claims.extend([Invariant::SingleActiveLeader, Invariant::DataResidency].map(|it| always(it.name())));
    if settings.can_guarantee_progress() {
        claims.push(GuaranteeClaim::liveness(settings.max_latency_after_healing(), false, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Returns the network topology: which actors are in each region, and the latency between each pair of regions.
pub(super) fn region_topology(settings: &Settings) -> Sites {
    let mut sites = Sites::default();
    let everybody = [node_ids(1, NODE_COUNT), client_ids(settings.clients)].concat();
    let [east, west, europe] = Region::ALL.map(|region| {
        let name: Arc<str> = region.short_id().into();
        let there: Vec<_> = everybody.iter().copied().filter(|id| Region::of_actor(*id) == region).collect();
        sites.set_members(&name, &there);
        name
    });
    sites.set_latency_between(&[east.clone(), west.clone()], settings.east_west);
    sites.set_latency_between(&[east, europe.clone()], settings.east_europe);
    sites.set_latency_between(&[west, europe], settings.west_europe);
    sites
}

/// Gives every node the label "replica" and a database icon in the cluster diagram. Nodes are not grouped by region here, because
/// the diagram already takes the regions from [`region_topology`].
pub(super) fn actor_roles(_: &Settings) -> Roster {
    Roster::default().with_kind("replica", ActorIcon::Database, &node_ids(1, NODE_COUNT))
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    let Potholes { unbounded_staleness, promote_unfenced, .. } = settings.potholes;
    let any_age = "the nearest replica answers reads, however stale it is";
    if unbounded_staleness {
        notes.note_if_overridden("reads", "unbounded_staleness", any_age);
    }
    if !settings.allows_follower_reads() {
        notes.note_if_overridden("max_staleness", "reads", "the leader answers every read");
        notes.note_if_overridden("closed_timestamp_lag", "reads", "the leader answers every read");
    }
    let reads_nearest = settings.reads == ReadPolicy::Nearest && !unbounded_staleness;
    if reads_nearest && settings.closed_timestamp_lag >= settings.max_staleness {
        notes.add_note(
            "{closed_timestamp_lag} is not shorter than {max_staleness}, so followers are never fresh enough and forward \
             reads to the leader.",
        );
    }
    if settings.election_timeout <= settings.heartbeat_interval {
        notes.add_note(
            "{election_timeout} is not longer than {heartbeat_interval}, so the leader's lease expires between two heartbeats.",
        );
    }
    if promote_unfenced && settings.placement == VoterPlacement::Zones {
        notes.add_note(
            "{placement} is partly overridden by {promote_unfenced}, so the leader acknowledges writes \
             without waiting for another zone.",
        );
    }
    notes.into_notes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn claims_depend_on_placement_and_read_mode() {
        let claimed = |set: &str| -> Vec<&str> {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.split_whitespace().for_each(|set| parameters.assign(set).unwrap());
            claimed_guarantees(&Settings::read(&parameters)).iter().map(|claim| claim.guarantee).collect()
        };
        let always = [Invariant::SingleActiveLeader.name(), Invariant::DataResidency.name(), "progress"];
        assert_eq!(claimed("placement=standby"), always);
        let survives = Invariant::Durability.name();
        assert_eq!(claimed(""), [&["bounded-staleness", survives][..], &always].concat());
        assert_eq!(
            claimed("reads=leader"),
            [&["linearizable", "no-lost-write", survives][..], &always].concat()
        );
    }
}
