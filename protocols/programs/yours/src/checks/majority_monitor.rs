//! Checks that a connected majority keeps serving its clients, from their requests and the responses that they receive.

use super::requirements::Requirement;
use crate::checks::invariants::Invariant;
use crate::settings::Settings;
use serde_json::Value as Json;
use sim::kit::join_as_prose_list;
use sim::prelude::*;
use workload::WorkloadRequest;

/// How many requests of one type must fail in a row before a client counts as stalled.
const MIN_FAILURES: u32 = 4;

/// A request that has ended, with or without a response.
#[derive(Clone, Copy)]
pub(crate) struct Attempt<'a> {
    pub client: ActorId,
    pub request: &'a WorkloadRequest,
    pub sent_at: Time,
    pub ended_at: Time,
}

#[derive(Clone, Debug)]
pub(crate) struct MajorityMonitor {
    checks_progress: bool,
    checks_node_loss: bool,
    node_count: u16,
    services: Vec<ActorId>,
    settle: Span,
    /// How long a client's requests must keep failing before it counts as stalled.
    min_stall: Span,
    /// The nodes of the connected majority, and the clients and services that reach it. Empty if there is none.
    members: Vec<ActorId>,
    /// When the majority formed, or `None` if a fault has just disturbed it.
    since: Option<Time>,
    /// For each client and request type, when the current run of failures began and how many there were.
    failures: SortedMap<(ActorId, &'static str), (Time, u32)>,
    /// The leader that each node of the majority named most recently.
    leaders: SortedMap<ActorId, Option<ActorId>>,
}

impl MajorityMonitor {
    pub fn new(settings: &Settings) -> Self {
        Self {
            checks_progress: Requirement::MajorityProgress.applies(settings),
            checks_node_loss: Requirement::SurvivesNodeLoss.applies(settings),
            node_count: settings.nodes,
            services: settings.service_actors().map(|(actor, _)| actor).collect(),
            settle: settings.convergence_time,
            min_stall: settings.max_recovery_time() - settings.convergence_time,
            members: Vec::new(),
            since: None,
            failures: SortedMap::new(),
            leaders: SortedMap::new(),
        }
    }

    pub fn is_enabled(&self) -> bool {
        self.checks_progress || self.checks_node_loss
    }

    /// Any fault restarts the time that the majority has to recover, even one that is over at once, such as a dropped message.
    pub fn on_fault(&mut self) {
        self.since = None;
    }

    pub fn on_majority(&mut self, at: Time, members: &[ActorId]) {
        if self.since.is_none() || self.members != members {
            (self.members, self.since) = (members.to_vec(), Some(at));
            self.failures.clear();
            self.leaders.clear();
        }
    }

    fn nodes(&self) -> impl Iterator<Item = ActorId> {
        self.members.iter().copied().filter(|member| member.is_node())
    }

    /// Since when `client`, its node and every service have been part of the connected majority.
    fn served_since(&self, client: ActorId) -> Option<Time> {
        let needed = [client, crate::actors::client::node_of(client, self.node_count)];
        self.since.filter(|_| needed.iter().chain(&self.services).all(|actor| self.members.contains(actor)))
    }

    /// If exactly one node is lost and `client` must still be able to read every write, returns that node and when it was lost.
    pub fn lost_node(&self, client: ActorId) -> Option<(ActorId, Time)> {
        let since = self.served_since(client).filter(|_| self.checks_node_loss)?;
        let mut lost = (1..=self.node_count).map(ActorId::node).filter(|node| !self.members.contains(node));
        lost.next().filter(|_| lost.next().is_none()).map(|node| (node, since))
    }

    /// Handles a successful response from `node`. In an election, it is of use only if the whole majority names that leader.
    pub fn on_success(&mut self, attempt: Attempt<'_>, output: &[Json], report: &mut MonitorReport) {
        if attempt.request.function == "leader" && self.served_since(attempt.client).is_some() {
            let node = crate::actors::client::node_of(attempt.client, self.node_count);
            let leader = output.first().and_then(Json::as_str).and_then(|name| self.node_named(name));
            self.leaders.insert(node, leader);
            let problem = match (leader, self.leaders.iter().find(|(_, other)| **other != leader)) {
                (None, _) => Some((format!("{node} still names no leader"), None)),
                (Some(leader), _) if !self.members.contains(&leader) => {
                    Some((format!("{node} still names {leader} as the leader"), Some(leader)))
                }
                (_, Some((other, _))) => {
                    Some((format!("{node} and {other} still disagree about the leader"), Some(*other)))
                }
                (_, None) => None,
            };
            if let Some((problem, other_node)) = problem {
                return self.count_failure(attempt, &|_| problem.clone(), other_node, report);
            }
        }
        self.failures.remove(&(attempt.client, attempt.request.function));
    }

    /// Parses a node's name. An external program may number its nodes from 0, in which case `n0` is the last one.
    pub fn node_named(&self, name: &str) -> Option<ActorId> {
        if name == "n0" { Some(ActorId::node(self.node_count)) } else { sim::client::parse_node(name).ok() }
    }

    /// Handles a request that was refused or timed out.
    pub fn on_failure(&mut self, attempt: Attempt<'_>, report: &mut MonitorReport) {
        let (client, kind) = (attempt.client, crate::actors::client::request_type(attempt.request));
        let problem = |count| format!("{client}'s last {count} {kind} requests have failed or timed out");
        self.count_failure(attempt, &problem, None, report);
    }

    /// `other_node` is the node, besides the client's own, that `problem` names.
    fn count_failure(
        &mut self,
        attempt: Attempt<'_>,
        problem: &dyn Fn(u32) -> String,
        other_node: Option<ActorId>,
        report: &mut MonitorReport,
    ) {
        let Attempt { client, request, sent_at, ended_at } = attempt;
        let Some(since) = self.served_since(client).filter(|since| *since + self.settle <= sent_at) else {
            return;
        };
        let (first, count) = self.failures.entry((client, request.function)).or_insert((sent_at, 0));
        *count += 1;
        if *count < MIN_FAILURES || ended_at.since(*first) < self.min_stall {
            return;
        }
        let problem = problem(*count);
        let own_node = crate::actors::client::node_of(client, self.node_count);
        report.violation_if(self.checks_progress, Invariant::MajorityProgress, || {
            format!(
                "{} have been a connected majority since {since}, but {problem}",
                join_as_prose_list(self.nodes())
            )
        });
        // A program may name a leader that does not exist.
        report.concerns(&(client, own_node, other_node.filter(|node| node.number() <= self.node_count)));
        if let Some((node, _)) =
            self.lost_node(client).filter(|_| matches!(request.function, "read" | "poll" | "txn"))
        {
            report.violation(
                Invariant::SurvivesNodeLoss,
                format!("the data cannot be read without {node}: {problem}"),
            );
            report.concerns(&[client, own_node, node]);
        }
    }
}
