//! A drill's requests. The workload still chooses them, so they follow its rules.

use super::super::Draw;
use super::super::adversary::{GIVE_UP_TIMER, THINK_TIMER};
use crate::report::RunExecution;
use crate::run::Run;
use sim::command::{ActorSelector, Command};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::time::{Span, Time};

/// A full-length run under heavy load has more requests than this, so a drill is no harder on a program's resource limits.
const MAX_REQUESTS: usize = 400;

/// A number of requests, each of which is sent as soon as one of the clients is free.
pub(super) struct Burst {
    pub clients: Vec<ActorId>,
    pub requests: u64,
    pub interval: Span,
    /// How long a client waits for a response before it counts as stuck.
    pub patience: Span,
    /// How many times a stuck client may give up and send another request.
    pub retries: u64,
}

impl Burst {
    /// Returns the commands to issue at `at`, or `None` if the burst is over.
    pub fn next(&mut self, execution: &RunExecution, at: Time, rng: &mut KeyedRng) -> Option<Vec<Command>> {
        if self.requests == 0 || execution.trace().timeline.operations.len() >= MAX_REQUESTS {
            return None;
        }
        rng.shuffle(&mut self.clients);
        let mut is_worth_waiting = false;
        for &client in &self.clients {
            match waiting_since(execution, client) {
                None => {
                    self.requests -= 1;
                    return Some(vec![fire(client, THINK_TIMER)]);
                }
                Some(since) if at < since + self.patience => is_worth_waiting = true,
                Some(_) if self.retries > 0 => {
                    (self.retries, self.requests) = (self.retries - 1, self.requests + 1);
                    return Some(vec![fire(client, GIVE_UP_TIMER)]);
                }
                Some(_) => {}
            }
        }
        is_worth_waiting.then(Vec::new)
    }
}

/// The workload's clients, without the services and readers that also have client IDs.
pub(super) fn clients(run: &Run) -> Vec<ActorId> {
    (1..=u16::try_from(run.parameters.get_integer("clients")).unwrap_or(0)).map(ActorId::client).collect()
}

/// The clients that have sent an admin request.
pub(super) fn administrators(execution: &RunExecution) -> Vec<ActorId> {
    let operations = &execution.trace().timeline.operations;
    let is_administrator = |client: &ActorId| {
        operations.iter().any(|operation| {
            operation.client == *client && crate::format::history::is_administrative(operation)
        })
    };
    clients(execution.run()).into_iter().filter(is_administrator).collect()
}

/// Makes every client read a recently used key, or send its next request if the workload has no plain read.
pub(super) fn probe(execution: &RunExecution, has_reads: bool, rng: &mut KeyedRng) -> Vec<Command> {
    let (run, operations) = (execution.run(), &execution.trace().timeline.operations);
    let request = |client| {
        let age = rng.log_uniform(1, operations.len().max(1) as u64) as usize;
        let recent = operations.iter().nth_back(age - 1)?;
        let key = &recent.key;
        let is_list = !key.is_empty() && matches!(recent.function, "get" | "append");
        let words = Vec::from_iter((!key.is_empty()).then(|| key.clone()));
        let verb = if is_list { "get" } else { "read" };
        let read = Command::LabCommand { verb: verb.into(), who: ActorSelector::Actor(client), words };
        let can_read = (has_reads || is_list)
            && !crate::format::history::is_administrative(recent)
            && run.lab().check(&read, &run.parameters).is_ok();
        Some(if can_read { read } else { fire(client, THINK_TIMER) })
    };
    let idle = clients(run).into_iter().filter(|client| waiting_since(execution, *client).is_none());
    idle.filter_map(request).collect()
}

/// Makes the clients that are still waiting give up.
pub(super) fn give_up(run: &Run) -> Vec<Command> {
    clients(run).into_iter().map(|client| fire(client, GIVE_UP_TIMER)).collect()
}

/// The nodes to which the waiting clients have sent their requests.
pub(super) fn awaited_nodes(execution: &RunExecution) -> Vec<ActorId> {
    let mut waiting = clients(execution.run());
    waiting.retain(|client| waiting_since(execution, *client).is_some());
    contacts_of(execution, waiting)
}

fn contacts_of(execution: &RunExecution, clients: Vec<ActorId>) -> Vec<ActorId> {
    let arrows = &execution.trace().timeline.arrows;
    let requests =
        clients.into_iter().filter_map(|client| arrows.iter().rev().find(|arrow| arrow.from == client));
    let mut nodes = Vec::new();
    for request in requests {
        if request.to.is_node() && !nodes.contains(&request.to) {
            nodes.push(request.to);
        }
    }
    nodes
}

/// The nodes to which the clients have sent their latest requests.
pub(super) fn contact_nodes(execution: &RunExecution) -> Vec<ActorId> {
    contacts_of(execution, clients(execution.run()))
}

pub(super) fn is_any_client_waiting(execution: &RunExecution) -> bool {
    clients(execution.run()).into_iter().any(|client| waiting_since(execution, client).is_some())
}

fn waiting_since(execution: &RunExecution, client: ActorId) -> Option<Time> {
    let latest = execution.trace().timeline.operations.iter().rfind(|it| it.client == client)?;
    latest.completed.is_none().then_some(latest.invoked)
}

fn fire(client: ActorId, timer: &str) -> Command {
    Command::Fire { who: ActorSelector::Actor(client), timer: timer.into() }
}
