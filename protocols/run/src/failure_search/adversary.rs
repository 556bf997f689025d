//! Injects faults into a running cluster in reaction to what its nodes do.
//!
//! A protocol is most fragile just after a node changes its role or term, starts sending a new kind of message, acknowledges a
//! request or starts a sync. The adversary watches for these [triggers](super::trigger), which need no knowledge of the
//! protocol. Each adversary draws a policy that maps a few kinds of trigger to a fault, and applies it consistently. A policy
//! such as "isolate every new leader" repeats one move, which is what deep bugs such as Raft's Figure 8 need, and what
//! independent random faults almost never do.
//!
//! Every move is within the lab's fault model. In particular, no node's timer is fired early, which would break a correct lease.

use super::trigger::FaultTrigger;
use crate::report::RunExecution;
use sim::command::{
    ActorSelector, Command, LinkQualityOverrides, LinkSelector, MessageSelector, TimedCommand,
};
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::random::{KeyedRng, RandomPurpose};
use sim::time::{RunPosition, Span, Time};

/// A fault that the adversary can inject at a target node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AdversaryMove {
    /// Replaces any partition with one that leaves the target in a minority.
    IsolateInMinority,
    /// Replaces any partition with one between the target and a single peer.
    PartitionFromOnePeer,
    /// Replaces any partition with one that blocks only what the target sends.
    BlockOutgoing,
    /// Like [`AdversaryMove::IsolateInMinority`], but messages across the partition are held instead of dropped. They arrive
    /// late, when the partition heals.
    IsolateHoldingMessages,
    /// Ends any partition.
    HealPartition,
    /// Crashes the target, losing its unsynced writes, and restarts it.
    Crash,
    /// Crashes and restarts every node, as a power failure would.
    CrashAll,
    Pause,
    /// Pauses the clients, so that no new request interferes with what the nodes are doing.
    PauseClients,
    /// Drops the message whose sending triggered this move.
    DropMessage,
    /// Delays the message whose sending triggered this move, so that it is stale when it arrives.
    DelayMessage,
    /// Duplicates the message whose sending triggered this move. If the lab tolerates delays, one copy arrives much later.
    ReplayMessage,
    /// Duplicates everything that the target sends or receives for a while.
    DuplicateTraffic,
    /// Adds latency to the link from the target to one random peer, for a limited time.
    DelayLink,
}

/// Every fault that the adversary can inject, as `(move, fault class, weight)`. A move is used only if the lab tolerates its
/// fault class, and a higher weight makes it more likely.
const ADVERSARY_MOVE_WEIGHTS: [(AdversaryMove, FaultClass, usize); 14] = [
    (AdversaryMove::IsolateInMinority, FaultClass::Partition, 8),
    (AdversaryMove::IsolateHoldingMessages, FaultClass::Delay, 4),
    (AdversaryMove::PartitionFromOnePeer, FaultClass::Partition, 2),
    (AdversaryMove::BlockOutgoing, FaultClass::OneWayPartition, 1),
    (AdversaryMove::HealPartition, FaultClass::Partition, 2),
    (AdversaryMove::Crash, FaultClass::Crash, 4),
    (AdversaryMove::CrashAll, FaultClass::Crash, 1),
    (AdversaryMove::Pause, FaultClass::Pause, 1),
    (AdversaryMove::PauseClients, FaultClass::Pause, 1),
    (AdversaryMove::DropMessage, FaultClass::Loss, 1),
    (AdversaryMove::DelayMessage, FaultClass::Delay, 1),
    (AdversaryMove::ReplayMessage, FaultClass::Duplication, 1),
    (AdversaryMove::DuplicateTraffic, FaultClass::Duplication, 1),
    (AdversaryMove::DelayLink, FaultClass::Delay, 1),
];

/// The names of two timers of the standard client: the first makes it give up on its current request, and the second makes it
/// send the next one.
const CLIENT_TIMERS_FORCING_NEW_REQUEST: [&str; 2] = ["give-up", "think"];

/// Injects faults into a run in reaction to what the nodes do. It follows a randomly chosen policy, such as "isolate every new
/// leader".
pub(super) struct Adversary {
    /// The seed of the adversary's policy, which determines the fault that each kind of trigger (such as a role change) usually
    /// leads to.
    policy_seed: u64,
    rng: KeyedRng,
    /// The faults that this adversary may inject. Each appears as many times as its weight, so a uniform pick from the list is a
    /// weighted pick.
    weighted_moves: Vec<AdversaryMove>,
    may_inject_delay_faults: bool,
    node_count: u16,
    client_count: u16,
    /// The probability, in basis points, that a fault is accompanied by an immediate client request.
    request_with_fault_basis_points: u32,
    /// The command that would end the current partition, if there is one.
    reconnect_command: Option<Command>,
    /// The adversary injects no faults before this time, so that the cluster can make progress after the previous fault.
    fault_cooldown_ends_at: Time,
    /// The time at which the adversary injects a random fault, unless it has injected one in reaction to a node or client by
    /// then.
    next_untriggered_fault_at: Time,
}

impl Adversary {
    /// Creates an adversary that injects faults into `execution` from its current state onwards. It uses only faults within the
    /// lab's fault model. `policy_seed` determines which of those it uses and what it reacts to.
    pub fn new(execution: &RunExecution, policy_seed: u64, mut rng: KeyedRng) -> Self {
        let run = execution.run();
        let faults = run.lab().faults(&run.parameters);
        let allowed = || ADVERSARY_MOVE_WEIGHTS.iter().filter(|(_, class, _)| faults.contains(class));
        let weighted =
            |(kind, _, weight): &(AdversaryMove, FaultClass, usize)| std::iter::repeat_n(*kind, *weight);
        // As in swarm testing, each policy omits some moves, so that they cannot mask the others.
        let mut swarm = KeyedRng::new(policy_seed, RandomPurpose::RandomFaultInjection, 0, 0, 0);
        let mut weighted_moves: Vec<AdversaryMove> = allowed()
            .filter(|(.., weight)| swarm.random_below(*weight as u64 + 2) > 1)
            .flat_map(weighted)
            .collect();
        if weighted_moves.is_empty() {
            weighted_moves = allowed().flat_map(weighted).collect();
        }
        let now = execution.now();
        let can_prompt =
            CLIENT_TIMERS_FORCING_NEW_REQUEST.iter().all(|name| run.lab().timers().contains(name));
        let undo = |timed: &TimedCommand| match timed.command {
            Command::Cut { span: None, .. } | Command::CutOneWay { span: None, .. } => {
                Some(Some(Command::Mend(None)))
            }
            Command::Hold(_) => Some(Some(Command::Release(LinkSelector::All))),
            Command::Mend(None) | Command::Release(LinkSelector::All) => Some(None),
            _ => None,
        };
        Self {
            policy_seed,
            weighted_moves,
            may_inject_delay_faults: faults.contains(&FaultClass::Delay),
            node_count: run.lab().population(&run.parameters).nodes,
            client_count: run.lab().population(&run.parameters).clients,
            request_with_fault_basis_points: if can_prompt {
                pick_random(&[0, 5_000, 10_000], &mut swarm)
            } else {
                0
            },
            reconnect_command: run
                .commands
                .iter()
                .rev()
                .filter(|timed| timed.at.at <= now)
                .find_map(undo)
                .flatten(),
            fault_cooldown_ends_at: now,
            next_untriggered_fault_at: now + Span::millis(rng.random_between(1, 1_500)),
            rng,
        }
    }

    /// Decides whether to inject a fault after the latest event, and adds the fault's commands to `execution`. `triggers` lists
    /// what the event did, such as a role change. If the adversary reacts to none of them but has been idle for too long, it
    /// injects a random fault.
    pub fn react_to_triggers(&mut self, triggers: &[FaultTrigger], execution: &mut RunExecution) {
        let now = execution.now();
        if self.weighted_moves.is_empty() || self.node_count == 0 || now < self.fault_cooldown_ends_at {
            return;
        }
        let reaction = triggers.iter().find_map(|trigger| self.choose_move_for_trigger(trigger));
        let (kind, target, trigger) = match reaction {
            Some(reaction) => reaction,
            None if now >= self.next_untriggered_fault_at => {
                let (kind, target) = (pick_random(&self.weighted_moves, &mut self.rng), self.random_node());
                (kind, target, triggers.last().copied())
            }
            None => return,
        };
        let at = execution.position_for_new_command();
        let mut commands = self.commands_for_move(kind, target, trigger, at);
        if commands.is_empty() {
            return;
        }
        let mut pace = KeyedRng::new(self.policy_seed, RandomPurpose::RandomFaultInjection, 1, 0, 0);
        let (rest, idle) =
            (pick_random(&[30, 100, 300, 600], &mut pace), pick_random(&[600, 1_200, 2_400], &mut pace));
        self.fault_cooldown_ends_at = now + Span::millis(self.rng.random_below(rest));
        self.next_untriggered_fault_at =
            self.fault_cooldown_ends_at + Span::millis(self.rng.random_between(idle / 4, idle));
        if self.rng.chance_in_basis_points(self.request_with_fault_basis_points) {
            commands.extend(force_new_request_from_client(target, execution, at));
        }
        execution.add_commands(commands);
    }

    /// Decides whether the adversary reacts to `trigger`. If so, returns `(fault to inject, target node, Some(trigger))`.
    fn choose_move_for_trigger(
        &mut self,
        trigger: &FaultTrigger,
    ) -> Option<(AdversaryMove, ActorId, Option<FaultTrigger>)> {
        let mut rule = KeyedRng::new(
            self.policy_seed,
            RandomPurpose::RandomFaultInjection,
            2,
            trigger.activity_kind_hash,
            0,
        );
        let odds: &[u32] = match trigger.is_routine {
            true => &[0, 0, 0, 0, 0, 0, 200, 1_000],
            false => &[0, 0, 0, 0, 2_000, 5_000, 8_000, 10_000],
        };
        if !self.rng.chance_in_basis_points(pick_random(odds, &mut rule)) {
            return None;
        }
        let (usual, aim) = (pick_random(&self.weighted_moves, &mut rule), rule.random_below(8));
        let kind = if self.rng.chance_in_basis_points(7_500) {
            usual
        } else {
            pick_random(&self.weighted_moves, &mut self.rng)
        };
        let peer = trigger.sent_message.map(|message| message.to).filter(|peer| peer.is_node());
        let target = match (aim, peer) {
            (0..5, _) if trigger.actor.is_node() => trigger.actor,
            (5..7, Some(peer)) => peer,
            _ => self.random_node(),
        };
        Some((kind, target, Some(*trigger)))
    }

    fn random_node(&mut self) -> ActorId {
        ActorId::node(1 + self.rng.random_below(self.node_count.into()) as u16)
    }

    /// The nodes other than `target`, in random order.
    fn shuffled_peers(&mut self, target: ActorId) -> Vec<ActorSelector> {
        let mut peers: Vec<ActorSelector> = (1..=self.node_count)
            .map(ActorId::node)
            .filter(|node| *node != target)
            .map(ActorSelector::Actor)
            .collect();
        for last in (1..peers.len()).rev() {
            peers.swap(last, self.rng.random_below(last as u64 + 1) as usize);
        }
        peers
    }

    /// Picks a random fault duration: a few milliseconds, part of an election timeout, or a whole election timeout.
    fn random_duration(&mut self) -> Span {
        let (low, high) = pick_random(&[(1, 20), (20, 400), (400, 1_500)], &mut self.rng);
        Span::millis(self.rng.random_between(low, high))
    }

    fn commands_for_move(
        &mut self,
        kind: AdversaryMove,
        target: ActorId,
        trigger: Option<FaultTrigger>,
        at: RunPosition,
    ) -> Vec<TimedCommand> {
        let (who, mut peers) = (ActorSelector::Actor(target), self.shuffled_peers(target));
        let message = trigger.and_then(|trigger| trigger.sent_message).map(|message| MessageSelector {
            from: Some(ActorSelector::Actor(message.from)),
            to: Some(ActorSelector::Actor(message.to)),
            kind: Some(message.kind.into()),
            number: 1,
        });
        let late = Span::millis(self.rng.random_between(50, 1_500));
        let commands = match (kind, message) {
            (
                AdversaryMove::IsolateInMinority
                | AdversaryMove::IsolateHoldingMessages
                | AdversaryMove::PartitionFromOnePeer
                | AdversaryMove::BlockOutgoing
                | AdversaryMove::HealPartition,
                _,
            ) => self.commands_to_repartition(kind, who, peers),
            (AdversaryMove::Crash, _) => return self.crash_and_restart_commands(who, at).into(),
            (AdversaryMove::CrashAll, _) => {
                return peers
                    .into_iter()
                    .chain([who])
                    .flat_map(|who| self.crash_and_restart_commands(who, at))
                    .collect();
            }
            (AdversaryMove::Pause, _) => vec![Command::Pause { who, span: Some(late) }],
            (AdversaryMove::PauseClients, _) => {
                let pause = |number| Command::Pause {
                    who: ActorSelector::Actor(ActorId::client(number)),
                    span: Some(late),
                };
                (1..=self.client_count).map(pause).collect()
            }
            (AdversaryMove::DropMessage, Some(which)) => vec![Command::Drop(which)],
            (AdversaryMove::DelayMessage, Some(which)) => vec![Command::Delay { which, by: late }],
            (AdversaryMove::ReplayMessage, Some(which)) => {
                let delay =
                    self.may_inject_delay_faults.then(|| Command::Delay { which: which.clone(), by: late });
                [Command::Duplicate(which)].into_iter().chain(delay).collect()
            }
            (
                AdversaryMove::DropMessage | AdversaryMove::DelayMessage | AdversaryMove::ReplayMessage,
                None,
            ) => Vec::new(),
            (AdversaryMove::DuplicateTraffic, _) => {
                let quality =
                    Some(LinkQualityOverrides { duplicate: Some(10_000), ..LinkQualityOverrides::default() });
                vec![Command::Link { links: LinkSelector::Of(who), quality, span: Some(late * 2) }]
            }
            (AdversaryMove::DelayLink, _) => {
                let (quality, span) = (
                    Some(LinkQualityOverrides { delay: Some(late), ..LinkQualityOverrides::default() }),
                    Some(self.random_duration()),
                );
                let lag = |peer| Command::Link { links: LinkSelector::Directed(who, peer), quality, span };
                peers.pop().map(lag).into_iter().collect()
            }
        };
        commands.into_iter().map(|command| TimedCommand::new(at, command)).collect()
    }

    /// Returns the commands that heal the current partition, if any, and then create the partition that `adversary_move` calls for
    /// between `target` and `peers`.
    fn commands_to_repartition(
        &mut self,
        adversary_move: AdversaryMove,
        target: ActorSelector,
        mut peers: Vec<ActorSelector>,
    ) -> Vec<Command> {
        let mut commands: Vec<Command> = self.reconnect_command.take().into_iter().collect();
        if adversary_move == AdversaryMove::HealPartition || peers.is_empty() {
            return commands;
        }
        // In a cluster of five or more, some peers may join the target's minority.
        let companions = if matches!(
            adversary_move,
            AdversaryMove::IsolateInMinority | AdversaryMove::IsolateHoldingMessages
        ) {
            peers.len() as u64 / 2
        } else {
            0
        };
        let companions = self.rng.random_below(companions).max(self.rng.random_below(companions)) as usize;
        let minority: Vec<ActorSelector> = std::iter::once(target).chain(peers.drain(..companions)).collect();
        self.reconnect_command = Some(Command::Mend(None));
        match adversary_move {
            AdversaryMove::IsolateHoldingMessages => {
                self.reconnect_command = Some(Command::Release(LinkSelector::All));
                let links = minority
                    .iter()
                    .flat_map(|a| peers.iter().map(|b| LinkSelector::Both(a.clone(), b.clone())));
                commands.extend(links.map(Command::Hold));
            }
            AdversaryMove::BlockOutgoing => {
                commands.push(Command::CutOneWay { from: minority, to: peers, span: None })
            }
            AdversaryMove::PartitionFromOnePeer => {
                commands.push(Command::Cut { groups: vec![minority, peers[..1].to_vec()], span: None })
            }
            _ => commands.push(Command::Cut { groups: vec![minority], span: None }),
        }
        commands
    }

    fn crash_and_restart_commands(&mut self, target: ActorSelector, at: RunPosition) -> [TimedCommand; 2] {
        let restart = Time::millis((at.at + self.random_duration()).0.div_ceil(1_000_000));
        [
            TimedCommand::new(at, Command::Crash { who: target.clone(), keep: Some(0), torn: false }),
            TimedCommand::new(RunPosition::at(restart), Command::Restart(target)),
        ]
    }
}

/// Makes the client that last talked to `node` send a new request now, giving up on any that is still open. A node that has
/// just been isolated then gets a request that the other nodes do not see.
pub(super) fn force_new_request_from_client(
    node: ActorId,
    execution: &RunExecution,
    at: RunPosition,
) -> Vec<TimedCommand> {
    let ([give_up, think], story) = (CLIENT_TIMERS_FORCING_NEW_REQUEST, &execution.trace().story);
    let mut recent = story.arrows.range(story.arrows.len().saturating_sub(1_000)..).rev();
    let Some(client) =
        recent.find(|arrow| arrow.to == node && arrow.from.is_client()).map(|arrow| arrow.from)
    else {
        return Vec::new();
    };
    let last = story.operations.iter().rev().find(|operation| operation.client == client);
    let is_waiting = last.is_some_and(|operation| operation.completed.is_none());
    let fire = |at, timer: &str| {
        TimedCommand::new(at, Command::Fire { who: ActorSelector::Actor(client), timer: timer.into() })
    };
    let soon = RunPosition::at(Time::millis(at.at.0 / 1_000_000 + 1));
    is_waiting.then(|| fire(at, give_up)).into_iter().chain([fire(soon, think)]).collect()
}

/// Picks one item uniformly at random. `items` must not be empty.
pub(super) fn pick_random<T: Copy>(items: &[T], draw: &mut KeyedRng) -> T {
    items[draw.random_below(items.len() as u64) as usize]
}
