//! Checks the invariants incrementally during a run. `find_violations` checks a single state, and is used to test the monitor.

use super::Invariant::*;
use super::{Actor, Fact, Invariant, MetadataOutageLab, Settings};
use sim::prelude::*;
use smallvec::SmallVec;

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// The index servers that are in a planned restart.
    servers_in_planned_restart: SmallVec<ActorId, 4>,
    /// The storage servers that are in service.
    in_service_storage_servers: SmallVec<ActorId, 16>,
    /// The lease duration, or `None` if storage servers hold no leases.
    lease_duration: Option<Span>,
    /// The monitor's own record of each storage server's lease, built from the lookups and renewals that the server reports. All
    /// times are on that server's own clock.
    leases: SortedMap<ActorId, TrackedLease>,
}

#[derive(Clone, Copy, Debug, Default)]
struct TrackedLease {
    lookup_id: u64,
    lookup_sent_at: Time,
    expires_at: Time,
}

impl sim::Monitor<MetadataOutageLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self { lease_duration: (!settings.on_path).then_some(settings.lease), ..Self::default() }
    }

    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        self.check_lease(id, fact, report);
        if matches!(fact, Fact::Loads { .. } | Fact::IndexLoaded) {
            self.servers_in_planned_restart.retain(|server| *server != id);
        }
        match fact {
            Fact::Loads { ordered: true } => {
                report.goal_reached(PlannedRestart);
                if let Some(other) = self.servers_in_planned_restart.first() {
                    let sentence = format!(
                        "index server {id} began a planned restart while index server {other} was still restarting"
                    );
                    report.violation(RollingRestart, sentence);
                    report.concerns(&(id, other));
                }
                self.servers_in_planned_restart.push(id);
            }

            Fact::InService => self.in_service_storage_servers.push(id),
            Fact::Leased { back: true, .. } => {
                report.goal_reached(BackInService);
                self.in_service_storage_servers.push(id);
            }
            Fact::OutOfService => {
                report.goal_reached(OutOfService);
                self.in_service_storage_servers.retain(|serving| *serving != id);
                let is_total = self.in_service_storage_servers.is_empty();
                report.goal_reached_if(is_total, TotalOutage);
            }
            _ => {}
        }
    }

    fn on_crash(&mut self, actor: ActorId) {
        self.servers_in_planned_restart.retain(|server| *server != actor);
        self.in_service_storage_servers.retain(|serving| *serving != actor);
        self.leases.remove(&actor);
    }
}

impl Monitor {
    /// Tracks the lease of storage server `id` from `fact`, an event that the server has just reported. Reports a violation if
    /// the event is serving a client after the lease expired. A lease is counted from when the lookup that obtained it was sent.
    fn check_lease(&mut self, id: ActorId, fact: &Fact, report: &mut MonitorReport) {
        let (Some(duration), now) = (self.lease_duration, report.actor_monotonic_time()) else { return };
        let lease = self.leases.entry(id).or_default();
        match fact {
            Fact::InService => lease.expires_at = now + duration,
            Fact::LookupSent { number, .. } => (lease.lookup_id, lease.lookup_sent_at) = (*number, now),
            Fact::Leased { number, .. } if *number == lease.lookup_id => {
                lease.expires_at = lease.lookup_sent_at + duration
            }
            Fact::Served { client } if now >= lease.expires_at => {
                let over = now.since(lease.expires_at).rounded();
                let sentence = format!(
                    "storage server {id} served client {client} although its lease had expired {over} earlier"
                );
                report.violation(ValidLease, sentence);
                report.concerns(&(id, client));
            }
            _ => {}
        }
    }
}

/// Returns the violations that are visible in the nodes' current states.
pub(super) fn find_violations(cluster: &Cluster<'_, MetadataOutageLab>) -> Vec<(Invariant, String)> {
    let servers = cluster.running(Actor::index);
    let restarting: Vec<_> = servers.filter(|(_, server)| server.is_in_planned_restart()).collect();
    if restarting.len() <= 1 {
        return Vec::new();
    }
    let servers = join_as_prose_list(restarting.iter().map(|(id, _)| id));
    let sentence = format!("index servers {servers} are in planned restarts at the same time");
    vec![(RollingRestart, sentence)]
}
