//! Checks the invariants incrementally during a run. [`find_violations`] checks a single state, and is used to test the monitor.

use super::{Actor, Fact, Invariant, MetadataOutageLab, Settings};
use sim::prelude::*;
use smallvec::SmallVec;

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// The index servers that are in a planned restart.
    restarting_index_servers: SmallVec<[ActorId; 4]>,
    /// The storage servers that are in service.
    storage_servers_in_service: SmallVec<[ActorId; 16]>,
    /// The lease duration, or `None` if storage servers hold no leases.
    lease_duration: Option<Span>,
    /// Each storage server's latest lookup, its send time and the lease's expiry, on that server's own clock.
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

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        self.check_lease(actor, fact, report);
        match fact {
            Fact::Loads { ordered } => {
                self.restarting_index_servers.retain(|restarting| *restarting != actor);
                if *ordered {
                    report.goal_reached(Invariant::PlannedRestartObserved);
                    if let Some(other) = self.restarting_index_servers.first() {
                        let sentence = format!(
                            "index server {actor} began a planned restart while index server {other} \
                             was still restarting"
                        );
                        report.violation(Invariant::OneRestartAtATime, sentence);
                    }
                    self.restarting_index_servers.push(actor);
                }
            }
            Fact::IndexLoaded => self.restarting_index_servers.retain(|restarting| *restarting != actor),
            Fact::InService => self.storage_servers_in_service.push(actor),
            Fact::Leased { back: true, .. } => {
                report.goal_reached(Invariant::StorageRecoveryObserved);
                self.storage_servers_in_service.push(actor);
            }
            Fact::OutOfService => {
                report.goal_reached(Invariant::StorageOutageObserved);
                self.storage_servers_in_service.retain(|serving| *serving != actor);
                report.goal_reached_if(
                    self.storage_servers_in_service.is_empty(),
                    Invariant::TotalStorageOutageObserved,
                );
            }
            _ => {}
        }
    }

    fn on_crash(&mut self, actor: ActorId) {
        self.restarting_index_servers.retain(|restarting| *restarting != actor);
        self.storage_servers_in_service.retain(|serving| *serving != actor);
        self.leases.remove(&actor);
    }
}

impl Monitor {
    /// Tracks leases and checks that a storage server serves only under a valid one. A lease runs from when its lookup was sent.
    fn check_lease(&mut self, actor: ActorId, fact: &Fact, report: &mut MonitorReport) {
        let (Some(duration), now) = (self.lease_duration, report.actor_monotonic_time()) else { return };
        let lease = self.leases.entry(actor).or_default();
        match fact {
            Fact::InService => lease.expires_at = now + duration,
            Fact::Asks { number, .. } => (lease.lookup_id, lease.lookup_sent_at) = (*number, now),
            Fact::Leased { number, .. } if *number == lease.lookup_id => {
                lease.expires_at = lease.lookup_sent_at + duration
            }
            Fact::Served { client } if now >= lease.expires_at => {
                let over = now.since(lease.expires_at).rounded();
                let sentence = format!(
                    "storage server {actor} served client {client} although its lease had expired \
                         {over} earlier"
                );
                report.violation(Invariant::ServesOnlyWithValidLease, sentence);
            }
            _ => {}
        }
    }
}

/// Returns the violations that are visible in the nodes' current states.
pub(super) fn find_violations(cluster: &Cluster<'_, MetadataOutageLab>) -> Vec<(Invariant, String)> {
    let servers = cluster.running(Actor::index);
    let restarting = servers.filter(|(_, server)| server.is_in_planned_restart()).map(|(id, _)| id);
    let restarting: Vec<ActorId> = restarting.collect();
    if restarting.len() <= 1 {
        return Vec::new();
    }
    let servers = sim::kit::join_and(&restarting);
    vec![(
        Invariant::OneRestartAtATime,
        format!("index servers {servers} are in planned restarts at the same time"),
    )]
}
