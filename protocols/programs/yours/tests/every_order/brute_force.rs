//! Makes moves in the real kernel, and judges them with the real monitor and checkers. It never merges states.

use run::search::every_order::{Allowance, Scope};
use run::verdict::live_checker::LiveChecker;
use run::{LiveVerdict, Playback};
use sim::command::ActorSelector;
use sim::command::moves::{Granularity, ModeCommand, Obstacle, WaitingMessage};
use sim::lab::every_order::Request;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::view::ActorStatus;
use sim::{ActorId, Command, EventId, Lab, RunPosition, Simulation, TimedCommand, Trace, TraceRecorder};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum End {
    Answered,
    Stuck,
    Fails,
}

/// How a run ended, and what each client had been told by then.
pub type Observation = (End, Vec<String>);

/// A run in move mode, with what is left of its scope.
pub struct Position {
    lab: &'static dyn Lab,
    simulation: Box<dyn Simulation>,
    trace: Trace,
    left: Scope,
    has_failed: bool,
}

impl Position {
    /// Starts from the moment that `playback` shows, which must be in move mode.
    pub fn new(playback: &Playback, scope: &Scope, granularity: Granularity) -> Self {
        let lab = playback.lab();
        let mut simulation = lab.start(playback.run().simulator_setup());
        let mut trace = Trace::default();
        simulation.advance(playback.shown_moment(), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));

        let position = Self { lab, simulation, trace, left: scope.clone(), has_failed: false };
        position.after(&ModeCommand::On(granularity).into())
    }

    /// Every move that the scope still allows.
    pub fn moves(&self) -> Vec<Command> {
        if self.has_failed {
            return Vec::new();
        }
        let waiting = self.simulation.waiting().unwrap();
        let mut moves = self.requests();

        for message in &waiting.messages {
            let which = || message.selector.clone();
            let is_exposed = message.selector.from != message.selector.to
                && message.obstacle != Some(Obstacle::BehindOlderMessage);
            moves.extend(
                (message.obstacle.is_none() && !self.is_lost_unnoticed(message))
                    .then(|| Command::Deliver(which())),
            );
            moves.extend((is_exposed && allows(self.left.losses)).then(|| Command::Drop(which())));
            moves.extend((is_exposed && allows(self.left.duplicates)).then(|| Command::Duplicate(which())));
        }

        let timers = waiting.timers.iter().filter(|timer| !timer.is_load && allows(self.left.timeouts));
        moves.extend(timers.map(|timer| timer.command()));
        moves.extend(waiting.syncs.iter().map(|node| Command::from(ModeCommand::Sync(*node))));

        let nodes = (1..).map(ActorId::node).map_while(|node| self.simulation.actor_view(node));
        for node in nodes {
            let who = || ActorSelector::Actor(node.id);
            if node.status == ActorStatus::Down {
                moves.push(Command::Restart(who()));
            } else if allows(self.left.crashes) {
                let prefixes = 0..=self.simulation.unsynced_writes(node.id);
                moves.extend(prefixes.map(|keep| Command::Crash {
                    who: who(),
                    keep: Some(keep),
                    torn: false,
                }));
            }
        }

        moves.retain(|command| !self.simulation.refuses(command));
        moves
    }

    /// Whether a crashed node would lose the message, and that would look the same as leaving it to wait.
    fn is_lost_unnoticed(&self, message: &WaitingMessage) -> bool {
        let receiver = message.selector.to.as_ref().and_then(|to| self.simulation.actor_view(to.actor()?));
        receiver.unwrap().status == ActorStatus::Down && message.selector.from != message.selector.to
    }

    /// The next request of each idle client.
    fn requests(&self) -> Vec<Command> {
        let mut busy = Vec::from_iter(self.pending().map(|operation| operation.client));
        let mut requests = Vec::new();
        for request in &self.left.requests {
            let client = Request::of(request).unwrap().client;
            if !busy.contains(&client) {
                busy.push(client);
                requests.push(request.clone());
            }
        }
        requests
    }

    fn pending(&self) -> impl Iterator<Item = &OperationRecord> {
        self.trace.timeline.operations.iter().filter(|operation| operation.completed.is_none())
    }

    pub fn after(&self, command: &Command) -> Self {
        let mut simulation = self.simulation.fork();
        let mut trace = self.trace.clone();
        let at = simulation.position_for_move(command).unwrap();
        simulation.add_commands(&[TimedCommand::new(at, command.clone())]);
        simulation.advance(RunPosition::end_of(at.at), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));

        let mut left = self.left.clone();
        match command {
            Command::Fire { .. } => spend(&mut left.timeouts),
            Command::Drop(_) => spend(&mut left.losses),
            Command::Duplicate(_) => spend(&mut left.duplicates),
            Command::Crash { .. } => spend(&mut left.crashes),
            _ => {
                if let Some(index) = left.requests.iter().position(|request| request == command) {
                    left.requests.remove(index);
                }
            }
        }

        let is_news = trace.history.len() > self.trace.history.len() || !trace.violations.is_empty();
        let has_failed = is_news && first_failure(self.lab, &*simulation, &trace).is_some();
        Self { lab: self.lab, simulation, trace, left, has_failed }
    }

    /// The outcome that the run has at this position, if it has one.
    pub fn observe(&self, moves: &[Command]) -> Option<Observation> {
        let end = if self.has_failed {
            End::Fails
        } else if self.left.requests.is_empty() && self.pending().next().is_none() {
            End::Answered
        } else if moves.iter().all(is_fault) {
            End::Stuck
        } else {
            return None;
        };
        Some((end, responses(&self.trace, EventId(u64::MAX))))
    }

    pub fn operations(&self) -> &[OperationRecord] {
        &self.trace.timeline.operations
    }
}

fn is_fault(command: &Command) -> bool {
    matches!(command, Command::Drop(_) | Command::Duplicate(_) | Command::Crash { .. })
}

fn allows(allowance: Allowance) -> bool {
    allowance != Allowance::UpTo(0)
}

fn spend(allowance: &mut Allowance) {
    if let Allowance::UpTo(count) = allowance {
        *count = count.checked_sub(1).expect("the move is outside the scope");
    }
}

/// The first event that violates a safety guarantee.
pub fn first_failure(lab: &'static dyn Lab, simulation: &dyn Simulation, trace: &Trace) -> Option<EventId> {
    let is_safety = |invariant: usize| !lab.after_healing().contains(&lab.invariants()[invariant].name);
    let violation = trace.violations.iter().find(|violation| is_safety(violation.invariant));

    let mut checker = LiveChecker::new(lab, simulation.parameters());
    checker.feed_new_history_steps(trace);
    checker.run_checkers_within_budget(1_000_000);
    let anomaly = match checker.main_guarantee_verdict(trace, simulation.events()) {
        LiveVerdict::Broken { event, .. } if checker.is_main_guarantee_claimed() => Some(event),
        _ => None,
    };

    violation.map(|violation| violation.event).into_iter().chain(anomaly).min()
}

/// Each client's requests and responses up to the event `last`, without their times.
pub fn responses(trace: &Trace, last: EventId) -> Vec<String> {
    let mut operations =
        Vec::from_iter(trace.timeline.operations.iter().filter(|operation| operation.invoked_by <= last));
    operations.sort_by_key(|operation| operation.client);

    let describe = |operation: &OperationRecord| {
        let response = match operation.outcome {
            _ if operation.completed_by.is_none_or(|event| event > last) => "waiting".to_owned(),
            OperationOutcome::Ok => operation.result_text().unwrap_or_else(|| "ok".to_owned()),
            other => format!("{other:?}"),
        };
        format!("{} {}: {response}", operation.client, operation.label)
    };
    operations.into_iter().map(describe).collect()
}

/// What trying every sequence of moves has found.
#[derive(Default)]
pub struct Findings {
    /// The fewest moves that lead to each outcome.
    pub outcomes: BTreeMap<Observation, usize>,
    /// For each first move, the length of the shortest failing run that begins with it.
    pub first_moves: Vec<(Command, Option<usize>)>,
    pub positions: u64,
}

impl Findings {
    /// Returns `None` if there are more than `max_positions` sequences.
    pub fn of_every_sequence(start: &Position, max_positions: u64) -> Option<Self> {
        let mut findings = Self::default();
        findings.visit(start, 0, max_positions);
        (findings.positions <= max_positions).then_some(findings)
    }

    /// Returns the length of the shortest failing run through `position`.
    fn visit(&mut self, position: &Position, length: usize, max_positions: u64) -> Option<usize> {
        self.positions += 1;
        let moves = position.moves();
        if let Some(observation) = position.observe(&moves) {
            let shortest = self.outcomes.entry(observation).or_insert(length);
            *shortest = length.min(*shortest);
        }

        let mut shortest_failure = position.has_failed.then_some(length);
        for command in moves {
            if self.positions > max_positions {
                break;
            }
            let failure = self.visit(&position.after(&command), length + 1, max_positions);
            shortest_failure = shortest_failure.into_iter().chain(failure).min();
            if length == 0 {
                self.first_moves.push((command, failure));
            }
        }
        shortest_failure
    }
}
