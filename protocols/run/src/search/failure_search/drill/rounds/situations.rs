//! The rounds of a drill that is aimed at a [`Situation`].
//!
//! They know only who sends messages to whom. Each injects only faults that the lab allows, and is an ordinary outage if the lab
//! lacks those that it needs.

use super::super::super::{Draw, Situation, messages, roles, scenario};
use super::super::stash::{self, Replay};
use super::super::traffic::{self, Burst};
use super::{MAX_LIGHT_BURST, Outage, Rounds, Step, crash, link};
use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, LinkSelector, MessageSelector};
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};

/// How many of the latest messages show what the nodes are doing now.
const RECENT_MESSAGES: usize = 24;
/// The most requests that a client sends in [`Rounds::spaced_requests`].
const MAX_SPACED_REQUESTS: u64 = 4;

impl Rounds {
    /// Plans one round that sets up `situation`.
    pub fn aimed(&mut self, situation: Situation, execution: &RunExecution) -> Vec<Step> {
        match situation {
            Situation::CatchUp if self.node_count > 1 && self.allows(FaultClass::Delay) => {
                self.catch_up(execution)
            }
            Situation::OldMessage if !self.outages.is_empty() => self.old_message(execution),
            Situation::Admin if self.allows(FaultClass::Crash) => self.admin(execution),
            _ => return self.outage(execution),
        }
        std::mem::take(&mut self.steps)
    }

    /// Makes a follower lag, lets the leader commit with that follower alone, and then takes the leader away.
    fn catch_up(&mut self, execution: &RunExecution) {
        let group = roles::draw_group(execution.run(), &mut self.rng).filter(|group| group.len() > 1);
        let mut others = group.unwrap_or_else(|| self.nodes().collect());
        let leader = busiest_sender(execution, &others).unwrap_or_else(|| self.rng.pick(&others));
        others.retain(|node| *node != leader);
        let follower = self.rng.take(&mut others);
        // The leader keeps a bare majority, which includes the follower.
        self.rng.shuffle(&mut others);
        others.truncate(others.len().div_ceil(2));

        let clients = self.clients_away_from(follower);
        self.lag(follower, leader, &clients);

        // The other nodes receive none of the next requests, or only the first few.
        self.issue(others.iter().map(|node| Command::Hold(link(leader, *node))));
        self.overlapping_requests(clients);
        self.steps.push(Step::Wait(self.max_latency * 3));
        for _ in 0..self.rng.pick(&[0, 1, 1, 1, 2]) {
            self.issue(others.iter().map(|node| deliver_oldest(leader, *node)));
        }
        self.steps.push(Step::Wait(self.max_latency * 2));
        self.wait(64, 255);

        // The leader learns what the follower has acknowledged, but can no longer repair the follower's state.
        self.issue([Command::Hold(link(leader, follower)), Command::Release(link(follower, leader))]);
        self.steps.push(Step::Wait(self.max_latency * 3));
        self.fail_over(leader, follower, execution);
    }

    /// Makes `follower` fall behind, or makes `leader` believe that it has.
    fn lag(&mut self, follower: ActorId, leader: ActorId, clients: &[ActorId]) {
        if self.rng.one_in(3) {
            let kind = if self.allows(FaultClass::Crash) { Outage::Crash } else { Outage::HeldLink };
            let ending = self.begin_outage(kind, follower);
            let requests = self.rng.random_between(4, 2 * MAX_LIGHT_BURST);
            self.requests(clients.to_vec(), requests);
            self.steps.extend(ending);
            self.wait(32, 511);
            return;
        }

        // These requests vary how long the log is when the acknowledgements stop.
        self.burst(self.clients.clone(), 7, 3);
        self.steps.push(Step::Wait(self.response_time()));
        self.issue([Command::Hold(link(follower, leader))]);
        if self.rng.one_in(2) {
            let requests = self.rng.log_uniform(1, MAX_LIGHT_BURST);
            self.requests(clients.to_vec(), requests);
        }
    }

    /// Reads from the cluster without `leader`, whose links to the other nodes are held, and then ends every fault.
    fn fail_over(&mut self, leader: ActorId, follower: ActorId, execution: &RunExecution) {
        let may_crash = self.allows(FaultClass::Crash);
        if may_crash {
            self.issue([crash(leader)]);
            if self.rng.one_in(2) {
                self.issue([crash(follower)]);
                self.issue([restart(follower)]);
            }
        }
        self.abandon_requests(execution);
        self.wait(1_024, 2_047);
        self.probe();

        self.abandon_requests(execution);
        self.issue([Command::Release(LinkSelector::All)]);
        self.issue(may_crash.then(|| restart(leader)));
        self.wait(128, 511);
        self.probe();
    }

    /// Stashes the messages of a few requests, lets the cluster move on, and delivers them in the middle of an outage.
    fn old_message(&mut self, execution: &RunExecution) {
        let victim = self.rng.node(self.node_count);
        let kind = if self.allows(FaultClass::Crash) && self.rng.one_in(2) {
            Outage::Crash
        } else {
            self.rng.pick(&self.outages)
        };

        // The messages with which a node catches up are among the most harmful to repeat.
        if self.rng.one_in(3) {
            let ending = self.begin_outage(kind, victim);
            let requests = self.rng.random_between(4, 2 * MAX_LIGHT_BURST);
            self.requests(self.clients_away_from(victim), requests);
            self.abandon_requests(execution);
            self.steps.extend(ending);
        }
        self.steps.push(Step::Collect(true));
        self.spaced_requests(self.clients.clone());
        self.steps.push(Step::Collect(false));
        self.burst(self.clients.clone(), MAX_LIGHT_BURST, 3);
        self.steps.push(Step::Wait(self.response_time() * 2));

        // Requests get stuck halfway if they can start, but need a node that is out.
        let contacts = traffic::contact_nodes(execution);
        let inner_nodes = Vec::from_iter(self.nodes().filter(|node| !contacts.contains(node)));
        let victim = if inner_nodes.is_empty() || self.rng.one_in(8) {
            self.rng.node(self.node_count)
        } else {
            self.rng.pick(&inner_nodes)
        };
        let ending = self.begin_outage(kind, victim);
        self.spaced_requests(self.clients.clone());
        if self.rng.one_in(4) {
            self.bounce_another(victim);
        }
        let keeps_copies = !self.rng.one_in(4);
        self.steps.push(Step::Replay(Replay { to: None, after: Span::ZERO, keeps_copies }));
        self.wait(4, 63);

        self.abandon_requests(execution);
        self.steps.extend(ending);
        self.wait(128, 511);
        self.probe();
    }

    /// Interrupts some requests with a crash, and sends admin requests before any other request can make the cluster clean up.
    fn admin(&mut self, execution: &RunExecution) {
        let mut administrators = traffic::administrators(execution);
        if administrators.is_empty() {
            administrators.clone_from(&self.clients);
        }
        let mut clients = self.clients.clone();
        if !self.rng.one_in(3) && administrators.len() < clients.len() {
            clients.retain(|client| !administrators.contains(client));
        }

        self.overlapping_requests(clients);
        let progress = Span(self.rng.random_below(self.response_time().0));
        self.steps.extend([Step::Wait(progress), Step::Interrupt]);
        self.abandon_requests(execution);

        self.spaced_requests(administrators);

        self.abandon_requests(execution);
        self.issue([Command::Heal(Vec::new())]);
        self.burst(self.clients.clone(), MAX_LIGHT_BURST, 0);
        self.probe();
    }

    /// Crashes the nodes that clients are waiting for, or one end of a message that is in flight at `at`. They usually restart
    /// at once.
    pub fn interrupt(&mut self, execution: &RunExecution, at: Time) -> Vec<Step> {
        let is_in_flight = |(_, arrow): &(usize, MessageArrow)| arrow.end == MessageOutcome::InFlight;
        let mut in_flight = Vec::from_iter(recent_messages(execution).filter(is_in_flight));
        let victims = if in_flight.is_empty() || self.rng.one_in(2) {
            traffic::awaited_nodes(execution)
        } else {
            let (index, arrow) = self.rng.take(&mut in_flight);
            let lost = messages::selector(execution.trace(), index, at).filter(|_| self.may_lose_requests());
            self.issue(lost.map(Command::Drop));
            vec![self.rng.pick(&[arrow.from, arrow.to])]
        };

        self.issue(victims.iter().copied().map(crash));
        if !self.rng.one_in(6) {
            self.wait(4, 63);
            self.issue(victims.into_iter().map(restart));
        }
        std::mem::take(&mut self.steps)
    }

    /// If a request is still open after the last audit, tests whether the cluster is stuck.
    ///
    /// Prompting a client counts as a fault, so only a read that follows an undisturbed recovery can miss a deadline.
    pub fn confirm_stall(&mut self, execution: &RunExecution) -> Vec<Step> {
        if self.may_lose_requests() && traffic::is_any_client_waiting(execution) {
            let run = execution.run();
            if self.allows(FaultClass::Delay) {
                self.issue(stash::deliver_all(execution));
            }
            self.abandon_requests(execution);
            self.steps.extend([
                Step::Wait(scenario::recovery_time(run)),
                Step::Read,
                Step::Wait(run.parameters.get_span("timeout") + self.response_time()),
            ]);
        }
        std::mem::take(&mut self.steps)
    }

    /// Sends exactly `requests` requests unless the clients get stuck, and waits for the last response.
    fn requests(&mut self, clients: Vec<ActorId>, requests: u64) {
        let interval = Span::millis(self.rng.log_uniform(4, 31));
        let retries = if self.may_lose_requests() { 8 } else { 0 };
        self.steps.push(Step::Burst(Burst {
            clients,
            requests,
            interval,
            patience: self.response_time() * 2,
            retries,
        }));
        self.steps.push(Step::Wait(self.response_time()));
    }

    /// Makes each of `clients` that is free send a request, without waiting for responses.
    fn overlapping_requests(&mut self, clients: Vec<ActorId>) {
        let requests = clients.len() as u64;
        let interval = Span::millis(self.rng.log_uniform(1, 15));
        self.steps.push(Step::Burst(Burst { clients, requests, interval, patience: Span::ZERO, retries: 0 }));
    }

    /// Makes each of `clients` send a few requests, with time for even an admin request to finish in between.
    fn spaced_requests(&mut self, clients: Vec<ActorId>) {
        for _ in 0..self.rng.random_between(1, MAX_SPACED_REQUESTS + 1) {
            self.overlapping_requests(clients.clone());
            self.steps.push(Step::Wait(self.response_time() * 2));
        }
    }

    /// Frees the clients that are stuck. Call this only during a fault, when no response is due.
    fn abandon_requests(&mut self, execution: &RunExecution) {
        if self.may_lose_requests() {
            self.issue(traffic::give_up(execution.run()));
        }
    }

    fn probe(&mut self) {
        self.steps.extend([Step::Probe, Step::Wait(self.response_time())]);
    }

    /// Restarts a node other than `victim`, so that it forgets whatever it has not persisted.
    fn bounce_another(&mut self, victim: ActorId) {
        let node = self.peer_of(victim);
        if node != victim && self.allows(FaultClass::Crash) {
            self.issue([crash(node)]);
            self.issue([restart(node)]);
        }
    }

    fn clients_away_from(&self, node: ActorId) -> Vec<ActorId> {
        self.clients.iter().copied().filter(|client| !self.is_near(*client, node)).collect()
    }

    fn allows(&self, class: FaultClass) -> bool {
        self.classes.contains(&class)
    }
}

/// The latest messages between two nodes, with their indices in the trace.
fn recent_messages(execution: &RunExecution) -> impl Iterator<Item = (usize, MessageArrow)> {
    let arrows = &execution.trace().timeline.arrows;
    let first = arrows.len().saturating_sub(RECENT_MESSAGES);
    let is_between_nodes =
        |arrow: &MessageArrow| arrow.from.is_node() && arrow.to.is_node() && arrow.from != arrow.to;
    (first..).zip(arrows.range(first..)).filter(move |(_, arrow)| is_between_nodes(arrow))
}

/// The member of `group` that has lately sent the most messages to the others. That is its leader, if it has one.
fn busiest_sender(execution: &RunExecution, group: &[ActorId]) -> Option<ActorId> {
    let sent_by = |node: ActorId| {
        recent_messages(execution)
            .filter(|(_, arrow)| arrow.from == node && group.contains(&arrow.to))
            .count()
    };
    group.iter().copied().max_by_key(|node| sent_by(*node)).filter(|node| sent_by(*node) > 0)
}

fn deliver_oldest(from: ActorId, to: ActorId) -> Command {
    Command::Deliver(MessageSelector {
        from: Some(ActorSelector::Actor(from)),
        to: Some(ActorSelector::Actor(to)),
        kind: None,
        number: 1,
    })
}

fn restart(node: ActorId) -> Command {
    Command::Restart(ActorSelector::Actor(node))
}
