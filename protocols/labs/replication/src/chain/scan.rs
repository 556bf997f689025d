//! Checks the invariants against the servers' current state, independently of the monitor.

use super::{Actor, ChainLab, Invariant, Server, Topology, WriteId};
use sim::prelude::*;

type RunningServers<'a> = [(ActorId, &'a Server)];
type Violations = Vec<(Invariant, String)>;

/// Returns the invariants that the current state violates.
pub(super) fn find_violations(cluster: &Cluster<'_, ChainLab>) -> Violations {
    let servers: Vec<(ActorId, &Server)> = cluster.running(Actor::server).collect();
    let mut violations = Vec::new();
    for (id, server) in &servers {
        let places: Vec<u64> = server.log().entries().map(|update| update.id.place).collect();
        if let Some(pair) = places.windows(2).find(|pair| pair[1] != pair[0] + 1) {
            let sentence = format!("{id} has write {} directly after write {}", pair[1], pair[0]);
            violations.push((Invariant::UpdatePropagation, sentence));
        }
    }
    if cluster.settings.topology == Topology::Chain {
        check_log_prefixes(&servers, &mut violations);
    }
    violations.extend(find_lost_writes(cluster, &servers));
    violations
}

/// Adds a violation for each server in a chain whose successor's log is not a prefix of its own (van Renesse and Schneider 2004,
/// section 3.1).
fn check_log_prefixes(servers: &RunningServers<'_>, violations: &mut Violations) {
    for (a, one) in servers.iter().filter(|(a, one)| one.is_caught_up() && one.config().has_member(*a)) {
        let Some(b) = one.config().downstream_of(*a, Topology::Chain).first() else { continue };
        let Some((_, next)) = servers.iter().find(|(id, _)| id == b) else { continue };
        let is_comparable = next.config().fresh != Some(*b) && next.config().number == one.config().number;
        let last = next.log().last_write_id();
        if is_comparable && one.log().write_id_at(last.place) != Some(last) {
            let sentence = format!("{b} has write {}, but its predecessor {a} does not", last.place);
            violations.push((Invariant::UpdatePropagation, sentence));
        }
    }
}

/// Returns a violation for each client whose latest acknowledged write lies beyond the end of the leader's log. The leader is the
/// head or primary of the newest configuration that any of `servers` has adopted.
fn find_lost_writes(cluster: &Cluster<'_, ChainLab>, servers: &RunningServers<'_>) -> Violations {
    let configs = servers.iter().map(|(_, server)| server.config());
    let Some(newest) = configs.max_by_key(|it| it.number) else { return Vec::new() };
    let Some(first) = newest.head_or_primary() else { return Vec::new() };
    let leader = servers.iter().find(|(id, server)| *id == first && server.config() == newest);
    let Some((_, server)) = leader else { return Vec::new() };
    let clients = cluster.running(Actor::client).map(|(id, client)| (id, client.memory.wrote));
    let lacks = clients.filter(|(_, wrote)| wrote.place > server.log().last_write_id().place);
    let describe = |(client, WriteId { place, .. })| {
        format!(
            "{client} got an acknowledgement for write {place}, but the current head or primary, {first}, does not have it"
        )
    };
    lacks.map(|lost| (Invariant::Durability, describe(lost))).collect()
}
