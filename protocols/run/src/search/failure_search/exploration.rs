//! A short run in which an adversary injects faults, followed by some time to recover.

use super::adversary::{Adversary, Reaction};
use super::corpus::NovelStateVisit;
use super::job::{ExplorationPlan, Findings};
use super::novelty::StateSampler;
use super::origin::BranchPoint;
use super::trigger::TriggerWatcher;
use super::{Draw, rng_for, scenario};
use crate::report::RunExecution;
use sim::command::{Command, TimedCommand};
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// The adversary stops after this many events or commands.
const MAX_EVENTS: u64 = 20_000;
const MAX_COMMANDS: usize = 400;
/// The simulated time between samples of the cluster's state. A sample is also taken whenever a node does something that it has not
/// done recently.
const STATE_SAMPLE_INTERVAL: Span = Span::millis(200);
/// Most runs stop recovering after this many events, which is the whole recovery only if the nodes are not always busy.
const USUAL_RECOVERY_EVENTS: u64 = 260;

enum Stage {
    ReplayingToBranchPoint,
    /// The past of the run has been edited, and is being simulated again up to this position.
    CatchingUp(RunPosition),
    InjectingFaults,
    Recovering {
        until: Time,
        until_event: u64,
    },
}

pub(super) struct Exploration {
    origin: Arc<BranchPoint>,
    plan: ExplorationPlan,
    stage: Stage,
    execution: RunExecution,
    /// These two exist from the branch point on.
    actors: Option<(Adversary, TriggerWatcher)>,
    sampler: StateSampler,
    visits: Vec<NovelStateVisit>,
    /// The commands before the final heal.
    commands: Vec<TimedCommand>,
    faults_end_at: Time,
    next_sample_at: Time,
    inherited_events: u64,
    discarded_events: u64,
    keeps_origin: bool,
    is_at_branch_point: bool,
}

pub(super) struct ExplorationOutcome {
    /// Has reached the end of the exploration, but has not been checked.
    pub execution: RunExecution,
    pub findings: Findings,
    /// The events of `execution` before the branch point.
    pub inherited_events: u64,
    /// The events of executions that were abandoned when the past was edited.
    pub discarded_events: u64,
}

impl Exploration {
    pub fn new(origin: &Arc<BranchPoint>, plan: ExplorationPlan) -> Self {
        Self {
            execution: origin.resume_from_nearest_snapshot(),
            faults_end_at: (origin.at.at + plan.fault_phase).min(origin.run.end),
            next_sample_at: origin.at.at,
            origin: Arc::clone(origin),
            plan,
            stage: Stage::ReplayingToBranchPoint,
            actors: None,
            sampler: StateSampler::new(&origin.run, origin.tenures.clone()),
            visits: Vec::new(),
            commands: Vec::new(),
            inherited_events: 0,
            discarded_events: 0,
            keeps_origin: true,
            is_at_branch_point: true,
        }
    }

    /// Simulates about `max_events` more events. Returns whether the exploration is over.
    pub fn advance(&mut self, max_events: u64) -> bool {
        match self.stage {
            Stage::ReplayingToBranchPoint => {
                if self.origin.replay_towards_branch_point(&mut self.execution, max_events) {
                    self.inherited_events = self.execution.event_count().0;
                    let adversary = Adversary::new(&mut self.execution, self.plan);
                    self.actors = Some((adversary, TriggerWatcher::new(&self.execution)));
                    self.stage = Stage::InjectingFaults;
                }
            }
            Stage::CatchingUp(position) => {
                if self.execution.poll_reached(position, max_events) {
                    self.actors.iter_mut().for_each(|actors| actors.1 = TriggerWatcher::new(&self.execution));
                    self.stage = Stage::InjectingFaults;
                }
            }
            Stage::InjectingFaults => {
                for _ in 0..max_events {
                    if !self.step() {
                        break;
                    }
                }
            }
            Stage::Recovering { until, until_event } => {
                // Stepping keeps the result the same however the work is sliced.
                return (0..max_events).any(|_| {
                    self.execution.event_count().0 >= until_event
                        || self.execution.poll_reached(RunPosition::end_of(until), 1)
                });
            }
        }
        false
    }

    /// Simulates one event, and lets the adversary react. Returns false if that ends the stage.
    fn step(&mut self) -> bool {
        let execution = &mut self.execution;
        let Some((adversary, watcher)) = &mut self.actors else { return false };
        // The first step makes no event, so that the adversary can strike at the branch point itself.
        let is_first = std::mem::take(&mut self.is_at_branch_point);
        let is_spent = execution.event_count().0 - self.inherited_events > MAX_EVENTS
            || execution.run().commands.len() > MAX_COMMANDS;
        if is_spent || !is_first && execution.poll_reached(RunPosition::end_of(self.faults_end_at), 1) {
            self.start_recovery();
            return false;
        }
        let (run_position, triggers) = (execution.simulation().moment(), watcher.poll_triggers(execution));
        self.sampler.note_event(execution);
        if run_position.at >= self.next_sample_at
            || triggers.iter().any(|trigger| !trigger.is_routine && trigger.actor.is_node())
        {
            self.next_sample_at = run_position.at + STATE_SAMPLE_INTERVAL;
            let comparisons = self.sampler.sample(execution);
            if !comparisons.is_empty() {
                self.visits.push(NovelStateVisit { run_position, comparisons });
            }
        }
        match adversary.react_to_triggers(&triggers, execution) {
            Reaction::Nothing => {}
            Reaction::Commands(commands) => execution.add_commands(commands),
            Reaction::CommandsInThePast(commands) => {
                let mut run = execution.run().clone();
                run.commands.extend(commands);
                run.sort_commands();
                self.discarded_events +=
                    execution.event_count().0 - std::mem::take(&mut self.inherited_events);
                (*execution, self.keeps_origin) = (RunExecution::new(&run), false);
                self.sampler.invalidate();
                self.stage = Stage::CatchingUp(run_position);
                return false;
            }
        }
        true
    }

    fn start_recovery(&mut self) {
        let (execution, mut rng) = (&mut self.execution, rng_for(self.plan.seed, "recovery", 0));
        self.commands = execution.run().commands.clone();
        let at = execution.position_for_new_command();
        // Some guarantees must hold while nodes are still down.
        let only_crashes = self.actors.as_ref().is_some_and(|actors| !actors.0.has_open_partition());
        if only_crashes && rng.one_in(4) {
            let mut commands = self.commands.clone();
            commands.retain(|timed| timed.at <= at || !matches!(timed.command, Command::Restart(_)));
            execution.set_commands(commands);
        } else {
            execution.add_commands(vec![TimedCommand::new(at, Command::Heal(Vec::new()))]);
        }
        let is_full = self.plan.recovers_fully;
        if let Some((adversary, _)) = self.actors.as_ref().filter(|_| !is_full) {
            let prompts = adversary.prompt_all_clients(
                execution,
                super::moves::next_millisecond(at.at) + Span::millis(rng.pick(&[100, 500])),
            );
            execution.add_commands(prompts);
        }
        let events = if is_full { MAX_EVENTS } else { USUAL_RECOVERY_EVENTS };
        let time = scenario::recovery_time(execution.run()) + Span::millis(rng.pick(&[0, 0, 2_000]));
        self.stage = Stage::Recovering {
            until: (execution.now() + time).min(execution.run().end),
            until_event: execution.event_count().0 + events,
        };
    }

    pub fn finish(mut self: Box<Self>) -> ExplorationOutcome {
        self.execution.stop_at(self.execution.now());
        ExplorationOutcome {
            execution: self.execution,
            findings: Findings::States {
                commands: self.commands,
                visits: self.visits,
                tenures: self.sampler.tenures,
                keeps_origin: self.keeps_origin,
            },
            inherited_events: self.inherited_events,
            discarded_events: self.discarded_events,
        }
    }
}
