//! The faults that the adversary can inject, and their commands. Every move is within the lab's fault model. In particular, no node's
//! timer is fired early, which would break a correct lease.

use super::{Draw, messages, roles};
use crate::report::RunExecution;
use sim::command::chaos::{ChaosTargets, plan_one_fault};
use sim::command::{ActorSelector, Command, LinkQualityOverrides, LinkSelector, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span, Time};

/// A fault that the adversary can aim at a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Move {
    /// Replaces any partition with one that leaves the target in a minority.
    Isolate,
    /// Like `Isolate`, but messages across the partition are held, and arrive when it ends.
    IsolateHoldingMessages,
    /// Replaces any partition with one between the target and a single peer.
    PartitionFromOnePeer,
    /// Replaces any partition with one that blocks only what the target sends.
    BlockOutgoing,
    EndPartition,
    /// Crashes the target, losing its unsynced writes, and restarts it later.
    Crash,
    /// Like `Crash`, but the node restarts at once. That tests what it remembers, and hardly disturbs the others.
    Bounce,
    /// Like `Crash`, but in the middle of the handler that has just run.
    CrashBetweenSends,
    /// Like `Crash`, but only the last `lost` unsynced writes are lost.
    CrashBetweenWrites {
        lost: u32,
    },
    /// Crashes and restarts every node, as a power failure would.
    CrashAll,
    Pause,
    /// After a short delay, pauses every node but the target, so that the target times out first.
    PauseOthers,
    /// Pauses the clients, so that no new request interferes with what the nodes are doing.
    PauseClients,
    /// These three act on the message whose sending triggered the move.
    DropMessage,
    DelayMessage,
    ReplayMessage,
    /// Duplicates everything that the target sends or receives for a while.
    DuplicateTraffic,
    /// Adds latency to the link from the target to one peer for a while.
    DelayLink,
    /// Any fault that chaos could inject, including the lab's own commands.
    Random,
}

/// The moves that the fault model allows, each with its weight.
pub(super) fn allowed(classes: &[FaultClass]) -> Vec<(Move, u64)> {
    use FaultClass::*;
    let moves = [
        (Move::Isolate, Partition, 8),
        (Move::IsolateHoldingMessages, Delay, 3),
        (Move::PartitionFromOnePeer, Partition, 2),
        (Move::BlockOutgoing, OneWayPartition, 1),
        (Move::EndPartition, Partition, 2),
        (Move::Crash, Crash, 3),
        (Move::Bounce, Crash, 5),
        (Move::CrashBetweenSends, Crash, 2),
        (Move::CrashAll, Crash, 1),
        (Move::Pause, Pause, 1),
        (Move::PauseClients, Pause, 1),
        (Move::DropMessage, Loss, 1),
        (Move::DelayMessage, Delay, 2),
        (Move::ReplayMessage, Duplication, 1),
        (Move::DuplicateTraffic, Duplication, 1),
        (Move::DelayLink, Delay, 1),
    ];
    let own_commands = classes.iter().filter(|class| matches!(class, Verb { .. })).count() as u64;
    let moves = moves
        .into_iter()
        .filter(|(_, class, _)| classes.contains(class))
        .map(|(kind, _, weight)| (kind, weight));
    moves.chain((!classes.is_empty()).then_some((Move::Random, 1 + own_commands))).collect()
}

/// What a move is made with.
pub(super) struct Aim<'a> {
    pub execution: &'a RunExecution,
    pub classes: &'a [FaultClass],
    pub at: RunPosition,
    pub target: ActorId,
    /// The index in the trace of the message that triggered the move.
    pub message: Option<usize>,
    pub rng: &'a mut KeyedRng,
    /// The command that would end the current partition, if there is one.
    pub reconnect: &'a mut Option<Command>,
}

impl Aim<'_> {
    pub fn commands(&mut self, kind: Move) -> Vec<TimedCommand> {
        let (run, at, who) = (self.execution.run(), self.at, ActorSelector::Actor(self.target));
        let population = run.lab().population(&run.parameters);
        let others = (1..=population.nodes).map(ActorId::node).filter(|node| *node != self.target);
        let mut peers: Vec<ActorSelector> = others.map(ActorSelector::Actor).collect();
        self.rng.shuffle(&mut peers);
        let message = self.message.and_then(|index| messages::selector(self.execution.trace(), index, at.at));
        let late = Span::millis(self.rng.random_between(50, 1_500));
        let commands = match (kind, message) {
            (
                Move::Isolate
                | Move::IsolateHoldingMessages
                | Move::PartitionFromOnePeer
                | Move::BlockOutgoing
                | Move::EndPartition,
                _,
            ) => self.repartition(kind, who, peers),
            (Move::CrashBetweenSends, Some(_)) => return self.crash_between_sends(),
            (Move::Crash | Move::CrashBetweenSends, _) => return self.crash(who),
            (Move::CrashBetweenWrites { lost }, _) => return self.crash_between_writes(lost),
            (Move::Bounce, _) => {
                let mut commands = self.crash(who);
                commands
                    .iter_mut()
                    .skip(1)
                    .for_each(|restart| restart.at = RunPosition::at(next_millisecond(at.at)));
                return commands;
            }
            (Move::CrashAll, _) => {
                return peers.into_iter().chain([who]).flat_map(|who| self.crash(who)).collect();
            }
            (Move::Pause, _) => vec![Command::Pause { who, span: Some(late) }],
            (Move::PauseOthers, _) => {
                let from =
                    RunPosition::at(next_millisecond(at.at) + Span::millis(self.rng.random_below(250)));
                let span = Some(Span::millis(self.rng.random_between(500, 1_500)));
                return peers
                    .into_iter()
                    .map(|who| TimedCommand::new(from, Command::Pause { who, span }))
                    .collect();
            }
            (Move::PauseClients, _) => {
                let pause = |number| Command::Pause {
                    who: ActorSelector::Actor(ActorId::client(number)),
                    span: Some(late),
                };
                (1..=population.clients).map(pause).collect()
            }
            (Move::DropMessage, Some(which)) => vec![Command::Drop(which)],
            (Move::DelayMessage, Some(which)) => vec![Command::Delay { which, by: self.duration() }],
            (Move::ReplayMessage, Some(which)) => {
                let delay = self
                    .classes
                    .contains(&FaultClass::Delay)
                    .then(|| Command::Delay { which: which.clone(), by: self.duration() });
                [Command::Duplicate(which)].into_iter().chain(delay).collect()
            }
            (Move::DropMessage | Move::DelayMessage | Move::ReplayMessage, None) => Vec::new(),
            (Move::DuplicateTraffic, _) => {
                let quality = Some(LinkQualityOverrides { duplicate: Some(10_000), ..Default::default() });
                vec![Command::Link { links: LinkSelector::Of(who), quality, span: Some(late * 2) }]
            }
            (Move::DelayLink, _) => {
                let (quality, span) = (
                    Some(LinkQualityOverrides { delay: Some(late), ..Default::default() }),
                    Some(self.duration()),
                );
                Vec::from_iter(peers.pop().map(|peer| Command::Link {
                    links: LinkSelector::Directed(who, peer),
                    quality,
                    span,
                }))
            }
            (Move::Random, _) => {
                let is_own = |class: &&FaultClass| matches!(class, FaultClass::Verb { .. });
                let classes = Vec::from_iter(
                    self.classes.iter().chain(self.classes.iter().filter(is_own).flat_map(|it| [it; 3])),
                );
                let targets = ChaosTargets { population, roles: run.lab().roles(), lies: &[] };
                let rng = super::rng_for(self.rng.random_u64(), "fault", 0);
                let mut fault =
                    plan_one_fault(self.rng.pick(&classes), &targets, next_millisecond(at.at), rng);
                roles::groups(run).spread_leader_faults(&mut fault, self.rng);
                return fault;
            }
        };
        commands.into_iter().map(|command| TimedCommand::new(at, command)).collect()
    }

    /// A few milliseconds, part of an election timeout, a whole one, or several.
    fn duration(&mut self) -> Span {
        let (low, high) = self.rng.pick(&[
            (1, 20),
            (1, 20),
            (20, 400),
            (20, 400),
            (400, 1_500),
            (400, 1_500),
            (1_500, 5_000),
        ]);
        Span::millis(self.rng.random_between(low, high))
    }

    /// Ends the current partition, if any, and then makes the one that `kind` calls for.
    fn repartition(
        &mut self,
        kind: Move,
        target: ActorSelector,
        mut peers: Vec<ActorSelector>,
    ) -> Vec<Command> {
        let mut commands = Vec::from_iter(self.reconnect.take());
        if kind == Move::EndPartition || peers.is_empty() {
            return commands;
        }
        // In a cluster of five or more, some peers may join the target's minority.
        let room = if matches!(kind, Move::Isolate | Move::IsolateHoldingMessages) {
            peers.len() as u64 / 2
        } else {
            0
        };
        let companions = self.rng.random_below(room).max(self.rng.random_below(room)) as usize;
        let minority: Vec<ActorSelector> = std::iter::once(target).chain(peers.drain(..companions)).collect();
        *self.reconnect = Some(Command::Reconnect(None));
        match kind {
            Move::IsolateHoldingMessages => {
                *self.reconnect = Some(Command::Release(LinkSelector::All));
                let links = minority
                    .iter()
                    .flat_map(|a| peers.iter().map(|b| LinkSelector::Both(a.clone(), b.clone())));
                commands.extend(links.map(Command::Hold));
            }
            Move::BlockOutgoing => {
                commands.push(Command::PartitionOneWay { from: minority, to: peers, span: None })
            }
            Move::PartitionFromOnePeer => {
                commands.push(Command::Partition { groups: vec![minority, peers[..1].to_vec()], span: None })
            }
            _ => commands.push(Command::Partition { groups: vec![minority], span: None }),
        }
        commands
    }

    fn crash(&mut self, who: ActorSelector) -> Vec<TimedCommand> {
        self.with_restart(self.at, vec![Command::Crash { who, keep: Some(0), torn: false }])
    }

    fn crash_between_writes(&mut self, lost: u32) -> Vec<TimedCommand> {
        let world = self.execution.simulation();
        let keep = Some(world.unsynced_writes(self.target).saturating_sub(lost));
        let crash = Command::Crash { who: ActorSelector::Actor(self.target), keep, torn: false };
        self.with_restart(self.at, vec![crash])
    }

    fn crash_between_sends(&mut self) -> Vec<TimedCommand> {
        let (execution, sent) = (self.execution, messages::just_sent(self.execution));
        let Some(node) = execution
            .trace()
            .timeline
            .arrows
            .get(sent.start)
            .map(|arrow| arrow.from)
            .filter(|it| it.is_node())
        else {
            return Vec::new();
        };
        let interruptible = match self.classes.contains(&FaultClass::Loss) {
            true => sent.len(),
            false => sent.len().min(execution.simulation().interruptible_sends(node) as usize),
        };
        let unsent = self.rng.random_below(interruptible as u64 + 1) as usize;
        self.with_restart(
            execution.simulation().moment(),
            messages::crash_between_sends(execution, node, unsent),
        )
    }

    /// Schedules `commands`, which end in a crash, and a later restart. Returns nothing if the lab's assumptions forbid the crash.
    fn with_restart(&mut self, at: RunPosition, commands: Vec<Command>) -> Vec<TimedCommand> {
        let world = self.execution.simulation();
        let Some(Command::Crash { who, .. }) = commands.last().filter(|crash| !world.refuses(crash)) else {
            return Vec::new();
        };
        let restart = TimedCommand::new(
            RunPosition::at(next_millisecond(at.at + self.duration())),
            Command::Restart(who.clone()),
        );
        let restart = Some(restart).filter(|it| !world.refuses(&it.command));
        commands.into_iter().map(|command| TimedCommand::new(at, command)).chain(restart).collect()
    }
}

pub(super) fn next_millisecond(time: Time) -> Time {
    Time::millis(time.0 / 1_000_000 + 1)
}
