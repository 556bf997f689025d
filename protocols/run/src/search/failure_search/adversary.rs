//! Injects faults into a running cluster in reaction to what its nodes do.
//!
//! A protocol is most fragile just after a node changes its role or term, starts sending a new kind of message, acknowledges a
//! request or starts a sync. The adversary watches for these [triggers](super::trigger), which need no knowledge of the
//! protocol. Each adversary draws a policy that maps a few kinds of trigger to a fault, and applies it consistently. A policy
//! such as "isolate every new leader" repeats one move, which is what deep bugs such as Raft's Figure 8 need, and what
//! independent random faults almost never do.

use super::job::ExplorationPlan;
use super::moves::{Aim, Move, next_millisecond};
use super::policy::{Policy, Style};
use super::trigger::FaultTrigger;
use super::{Draw, late_messages, rng_for, roles};
use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, LinkQualityOverrides, LinkSelector, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span, Time};

/// The timers of the standard client that make it give up on its current request, and send the next one.
pub(super) const GIVE_UP_TIMER: &str = "give-up";
pub(super) const THINK_TIMER: &str = "think";
/// How often one run may have its past edited, because each time costs a replay.
const MAX_REVIVALS: u32 = 1;
/// After a forced failover, other faults resume if no leader is elected within this time.
const MAX_WAIT_FOR_ELECTION: Span = Span::secs(2);

/// What the adversary does after an event.
pub(super) enum Reaction {
    Nothing,
    Commands(Vec<TimedCommand>),
    /// The run must be simulated again with these commands.
    CommandsInThePast(Vec<TimedCommand>),
}

pub(super) struct Adversary {
    policy: Policy,
    rng: KeyedRng,
    classes: Vec<FaultClass>,
    node_count: u16,
    client_count: u16,
    can_prompt_clients: bool,
    /// The command that would end the current partition, if there is one.
    reconnect: Option<Command>,
    /// No fault is injected before this time, so that the cluster can make progress after the previous one.
    rests_until: Time,
    /// When a random fault is injected, unless a trigger has caused one by then.
    next_untriggered_fault_at: Time,
    revivals_left: u32,
    begins_with_revival: bool,
    /// The node to strike at once, before the state from which the run continues has passed.
    first_target: Option<ActorId>,
    failover: Failover,
}

/// The state of a policy that forces failovers. Other policies leave it empty.
#[derive(Default)]
struct Failover {
    /// The members of the group whose leaders are deposed, if the cluster has groups.
    group: Option<Vec<ActorId>>,
    /// The event in which the latest leader was elected.
    latest_election: Option<sim::EventId>,
    /// Whether the next fault is a forced failover.
    is_due: bool,
    /// The predecessor of the leader that was deposed last.
    previous_leader: Option<ActorId>,
}

impl Adversary {
    /// Creates an adversary for `execution` from its current state onwards. At the start of a run, it may degrade the whole network.
    pub fn new(execution: &mut RunExecution, plan: ExplorationPlan) -> Self {
        let (run, now, mut rng) = (execution.run(), execution.now(), rng_for(plan.seed, "adversary", 0));
        let (classes, population) =
            (run.lab().faults(&run.parameters), run.lab().population(&run.parameters));
        let can_prompt_clients =
            [GIVE_UP_TIMER, THINK_TIMER].iter().all(|name| run.lab().timers().contains(name));
        let undo = |timed: &TimedCommand| match timed.command {
            Command::Partition { span: None, .. } | Command::PartitionOneWay { span: None, .. } => {
                Some(Some(Command::Reconnect(None)))
            }
            Command::Hold(_) => Some(Some(Command::Release(LinkSelector::All))),
            Command::Reconnect(None) | Command::Release(LinkSelector::All) => Some(None),
            _ => None,
        };
        let reconnect = run.commands.iter().rev().filter(|timed| timed.at.at <= now).find_map(undo).flatten();
        let failover = Failover { group: roles::draw_group(run, &mut rng), ..Failover::default() };
        let is_fresh = execution.event_count().0 == 0;
        let latest_event = execution
            .event_count()
            .0
            .checked_sub(1)
            .and_then(|event| execution.trace().event(sim::EventId(event)));
        let latest_actor = latest_event.and_then(|record| record.actor).filter(|actor| actor.is_node());
        if is_fresh && !plan.is_single_outage {
            let commands = draw_network(&classes, population.nodes, &mut rng).into_iter();
            execution.add_commands(
                commands.map(|command| TimedCommand::new(RunPosition::START, command)).collect(),
            );
        }
        let mut adversary = Self {
            failover,
            begins_with_revival: !is_fresh && classes.contains(&FaultClass::Delay) && rng.one_in(5),
            first_target: latest_actor.filter(|_| rng.random_below(10) < 6),
            policy: Policy::new(plan, &classes),
            classes,
            node_count: population.nodes,
            client_count: population.clients,
            can_prompt_clients,
            reconnect,
            rests_until: now,
            next_untriggered_fault_at: now + Span::millis(rng.random_between(1, 1_500)),
            revivals_left: MAX_REVIVALS,
            rng,
        };
        adversary.schedule_failover(execution);
        adversary
    }

    /// If there is a new leader and the policy forces failovers, decides how long it may lead.
    fn schedule_failover(&mut self, execution: &RunExecution) {
        if self.policy.style != Style::Failovers {
            return;
        }
        let leaders = roles::leaders(execution, self.failover.group.as_deref());
        let Some(&(leader, period)) = leaders.first() else { return };
        if self.failover.latest_election.replace(period.event) != Some(period.event) {
            // A leader that has just been reinstated gets time to act on what it remembers.
            let (min_ms, max_ms) = match self.failover.previous_leader == Some(leader) && !self.rng.one_in(4)
            {
                true => (100, 300),
                false => (0, self.rng.pick(&[0, 0, 60, 300])),
            };
            self.rests_until = execution.now() + Span::millis(self.rng.random_between(min_ms, max_ms));
            self.failover.is_due = true;
        }
    }

    /// Deposes the latest leader, with some requests in flight, and waits for the next one.
    fn force_failover(&mut self, execution: &mut RunExecution) -> Reaction {
        let leaders = roles::leaders(execution, self.failover.group.as_deref());
        let Some((&(leader, _), earlier)) = leaders.split_first() else { return Reaction::Nothing };
        self.failover.previous_leader = earlier.first().map(|(node, _)| *node);
        let successor = self
            .failover
            .previous_leader
            .filter(|_| self.classes.contains(&FaultClass::Pause) && self.rng.one_in(2));
        let (kind, requests) = match successor {
            Some(_) if !self.rng.one_in(3) => (Move::EndPartition, self.rng.pick(&[0, 1, 1])),
            Some(_) => (Move::Isolate, self.rng.pick(&[0, 1, 1])),
            None => (Move::Isolate, self.rng.pick(&[0, 1, 4, 8])),
        };
        let at = execution.position_for_new_command();
        let mut aim = self.aim(execution, at, leader, None);
        let mut commands = aim.commands(kind);
        if let Some(target) = successor {
            commands.extend(Aim { target, ..aim }.commands(Move::PauseOthers));
        }
        commands.extend(self.prompt_requests(leader, execution, at, requests));
        self.rests_until = execution.now() + MAX_WAIT_FOR_ELECTION;
        Reaction::Commands(commands)
    }

    fn aim<'a>(
        &'a mut self,
        execution: &'a RunExecution,
        at: RunPosition,
        target: ActorId,
        message: Option<usize>,
    ) -> Aim<'a> {
        let (classes, rng, reconnect) = (&self.classes[..], &mut self.rng, &mut self.reconnect);
        Aim { execution, classes, at, target, message, rng, reconnect }
    }

    pub fn has_open_partition(&self) -> bool {
        self.reconnect.is_some()
    }

    /// Decides what to do after the latest event. `triggers` lists what that event did.
    pub fn react_to_triggers(&mut self, triggers: &[FaultTrigger], execution: &mut RunExecution) -> Reaction {
        let now = execution.now();
        if self.policy.moves.is_empty() || self.node_count == 0 {
            return Reaction::Nothing;
        }
        if triggers.iter().any(|trigger| trigger.is_role_change) {
            self.schedule_failover(execution);
        }
        let mut node =
            triggers.iter().find(|trigger| self.is_time_for_revival(trigger, execution)).map(|it| it.actor);
        if std::mem::take(&mut self.begins_with_revival) {
            node = self.choose_node_for_revival(execution);
        }
        let may_duplicate = self.classes.contains(&FaultClass::Duplication);
        let revived = node.map(|node| late_messages::revive(execution, node, may_duplicate, &mut self.rng));
        if let Some(commands) = revived.filter(|commands| !commands.is_empty()) {
            self.revivals_left = self.revivals_left.saturating_sub(1);
            self.rests_until = self.rests_until.max(now + Span::millis(10));
            return Reaction::CommandsInThePast(commands);
        }
        if now < self.rests_until {
            return Reaction::Nothing;
        }
        if std::mem::take(&mut self.failover.is_due) {
            return self.force_failover(execution);
        }
        let (kind, target, message) =
            match triggers.iter().find_map(|trigger| self.choose_move(trigger, execution)) {
                _ if let Some(node) = self.first_target.take() => (
                    self.rng.pick(&self.policy.moves),
                    if self.rng.one_in(2) { node } else { self.random_node() },
                    None,
                ),
                Some(choice) => choice,
                None if now >= self.next_untriggered_fault_at => (
                    self.rng.pick(&self.policy.moves),
                    self.random_node(),
                    triggers.last().and_then(|it| it.sent_message),
                ),
                None => return Reaction::Nothing,
            };
        let at = execution.position_for_new_command();
        let mut commands = self.aim(execution, at, target, message).commands(kind);
        if commands.is_empty() {
            return Reaction::Nothing;
        }
        if self.policy.style == Style::SingleOutage {
            self.policy.moves.clear();
        }
        let Policy { max_rest_ms, max_idle_ms, max_requests, .. } = self.policy;
        self.rests_until = now
            + Span::millis(self.rng.random_below(if kind == Move::Bounce {
                max_rest_ms / 4
            } else {
                max_rest_ms
            }));
        self.next_untriggered_fault_at =
            self.rests_until + Span::millis(self.rng.random_between(max_idle_ms / 4, max_idle_ms));
        let requests = self.rng.random_below(max_requests + 1).max(self.rng.random_below(max_requests + 1));
        commands.extend(self.prompt_requests(target, execution, at, requests));
        Reaction::Commands(commands)
    }

    /// Chooses the node that has returned to the least common role. A common role is usually passed over.
    fn choose_node_for_revival(&mut self, execution: &RunExecution) -> Option<ActorId> {
        let rank = |node| {
            let (commonness, _) = roles::has_returned_to_role(execution, node)?;
            Some((commonness, self.rng.random_u64(), node))
        };
        let (commonness, _, node) = (1..=self.node_count).map(ActorId::node).filter_map(rank).min()?;
        (commonness == 1 || self.rng.one_in(4)).then_some(node)
    }

    fn is_time_for_revival(&mut self, trigger: &FaultTrigger, execution: &RunExecution) -> bool {
        if !self.policy.revives_messages
            || self.revivals_left == 0
            || trigger.is_routine
            || !trigger.actor.is_node()
        {
            return false;
        }
        let mut rule = rng_for(self.policy.seed, "revival", trigger.activity_kind_hash);
        let just_returned = roles::has_returned_to_role(execution, trigger.actor)
            .filter(|(_, event)| event.0 + 1 == execution.event_count().0);
        if let Some(election) = self.failover.latest_election {
            return just_returned.is_some_and(|(_, event)| event == election);
        }
        let odds = match just_returned {
            Some((commonness, _)) => rule.pick(&[5_000, 10_000]) / commonness.pow(4),
            None => rule.pick(&[0, 0, 0, 100]),
        };
        self.rng.chance_in_basis_points(odds)
    }

    /// Decides whether to react to `trigger`. If so, returns the move, its target, and the message that triggered it.
    fn choose_move(
        &mut self,
        trigger: &FaultTrigger,
        execution: &RunExecution,
    ) -> Option<(Move, ActorId, Option<usize>)> {
        if self.policy.interrupts_writes && trigger.new_writes > 1 && self.rng.one_in(3) {
            let lost = 1 + self.rng.random_below(u64::from(trigger.new_writes - 1)) as u32;
            return Some((Move::CrashBetweenWrites { lost }, trigger.actor, None));
        }
        let mut rule = rng_for(self.policy.seed, "rule", trigger.activity_kind_hash);
        if !self.rng.chance_in_basis_points(self.policy.reaction_odds(trigger, &mut rule)) {
            return None;
        }
        let (usual, aim) = (rule.pick(&self.policy.moves), rule.random_below(8));
        let kind = if self.rng.one_in(4) { self.rng.pick(&self.policy.moves) } else { usual };
        let receiver = trigger
            .sent_message
            .and_then(|index| execution.trace().timeline.arrows.get(index))
            .map(|arrow| arrow.to);
        let target = match (aim, receiver) {
            (0..5, _) if trigger.actor.is_node() => trigger.actor,
            (0..7, Some(peer)) if peer.is_node() => peer,
            _ => self.random_node(),
        };
        Some((kind, target, trigger.sent_message))
    }

    /// Makes every client that may have been left waiting send a new request.
    pub fn prompt_all_clients(&self, execution: &RunExecution, at: Time) -> Vec<TimedCommand> {
        let clients = (1..=self.client_count).filter(|_| self.can_prompt_clients).map(ActorId::client);
        let is_stuck = |client: &ActorId| {
            let last = execution
                .trace()
                .timeline
                .operations
                .iter()
                .rev()
                .find(|operation| operation.client == *client);
            last.is_some_and(|operation| {
                operation.completed.is_none() && operation.invoked + Span::millis(300) < at
            })
        };
        clients.filter(is_stuck).flat_map(|client| prompt(client, at, true)).collect()
    }

    fn random_node(&mut self) -> ActorId {
        self.rng.node(self.node_count)
    }

    /// Makes a client of `node` send `count` requests at once, each time giving up on any that is still open. A node that has just
    /// been isolated then gets requests that the other nodes do not see.
    fn prompt_requests(
        &self,
        node: ActorId,
        execution: &RunExecution,
        at: RunPosition,
        count: u64,
    ) -> Vec<TimedCommand> {
        if count == 0 || !self.can_prompt_clients {
            return Vec::new();
        }
        let story = &execution.trace().timeline;
        let recent = story.arrows.iter().rev().take(1_000);
        let mut clients =
            recent.filter(|arrow| arrow.to == node && arrow.from.is_client()).map(|arrow| arrow.from);
        let namesake = (node.number() <= self.client_count).then(|| ActorId::client(node.number()));
        let Some(client) = clients.next().or(namesake) else { return Vec::new() };
        let last = story.operations.iter().rev().find(|operation| operation.client == client);
        let is_waiting = last.is_some_and(|operation| operation.completed.is_none());
        // Giving up throws away what the response would have shown.
        let count = if is_waiting && self.policy.spares_open_requests { 0 } else { count };
        let first = next_millisecond(at.at);
        (0..count)
            .flat_map(|index| prompt(client, first + Span::millis(2 * index), is_waiting || index > 0))
            .collect()
    }
}

/// Makes `client` send its next request 1 ms after `at`.
fn prompt(client: ActorId, at: Time, must_give_up: bool) -> impl Iterator<Item = TimedCommand> {
    let fire = move |at, timer: &str| {
        TimedCommand::new(
            RunPosition::at(at),
            Command::Fire { who: ActorSelector::Actor(client), timer: timer.into() },
        )
    };
    must_give_up.then(|| fire(at, GIVE_UP_TIMER)).into_iter().chain([fire(at + Span::millis(1), THINK_TIMER)])
}

/// Draws flaws of the network that last until the final heal: noise on every link, and a few links that are dead or slow.
fn draw_network(classes: &[FaultClass], node_count: u16, rng: &mut KeyedRng) -> Vec<Command> {
    let mut draw =
        |class, shares: &[u32]| (rng.one_in(8) && classes.contains(&class)).then(|| rng.pick(shares));
    let noise = LinkQualityOverrides {
        loss: draw(FaultClass::Loss, &[300, 1_000, 3_000]),
        duplicate: draw(FaultClass::Duplication, &[1_000, 5_000]),
        reorder: draw(FaultClass::Reordering, &[1_000, 5_000]),
        ..Default::default()
    };
    let mut flaws =
        Vec::from_iter((noise != LinkQualityOverrides::default()).then_some((LinkSelector::All, noise)));
    if node_count > 1 && rng.one_in(3) {
        let mut nodes =
            Vec::from_iter((1..=node_count).map(|number| ActorSelector::Actor(ActorId::node(number))));
        for _ in 0..=rng.random_below(u64::from(node_count) - 1) {
            rng.shuffle(&mut nodes);
            let (one, other) = (nodes[0].clone(), nodes[1].clone());
            let links = if rng.one_in(3) {
                LinkSelector::Directed(one, other)
            } else {
                LinkSelector::Both(one, other)
            };
            if classes.contains(&FaultClass::Loss) && rng.one_in(2) {
                flaws.push((links, LinkQualityOverrides { loss: Some(10_000), ..Default::default() }));
            } else if classes.contains(&FaultClass::Delay) {
                let delay = Some(Span::millis(rng.pick(&[50, 150, 400, 900])));
                flaws.push((links, LinkQualityOverrides { delay, ..Default::default() }));
            }
        }
    }
    flaws
        .into_iter()
        .map(|(links, quality)| Command::Link { links, quality: Some(quality), span: None })
        .collect()
}
