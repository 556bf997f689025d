//! A drill puts a cluster through a series of outages, and decides when each request is sent.
//!
//! An exploration lasts a few seconds under steady load. That never outlasts a bounded retry or fills a batch, and later writes
//! cover up the damage. A drill draws its lengths and counts over orders of magnitude (`rounds`), keeps the clients silent between
//! bursts (`traffic`), and delivers messages from many outages ago (`stash`). An aimed drill sets up one [`Situation`] again and
//! again.

mod rounds;
mod stash;
mod traffic;

use super::clocks::ClockFaults;
use super::moves::next_millisecond;
use super::{Draw, SearchGoal, Situation, first_invariant_violation, rng_for};
use crate::report::RunExecution;
use crate::run::Run;
use rounds::{Rounds, Step};
use sim::command::{Command, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::time::{RunPosition, Span, Time};
use stash::Stash;
use std::collections::VecDeque;

/// The range of the number of events after which a drill begins no more outages.
const MIN_EVENTS: u64 = 128;
const MAX_EVENTS: u64 = 8_191;
/// An aimed drill needs several rounds, because each builds on the state that the earlier ones left.
const MIN_AIMED_EVENTS: u64 = 1_024;
const MAX_AIMED_EVENTS: u64 = 4_095;
/// No drill begins an outage after this time, or after this many commands.
const LAST_OUTAGE_AT: Time = Time::millis(150_000);
const MAX_COMMANDS: usize = 800;
/// A drill is cut short at these limits, for example in a message storm.
const ABORT_AFTER_EVENTS: u64 = 20_000;
const ABORT_AT: Time = Time::millis(600_000);

pub(super) struct DrillPlan {
    /// Has no commands. Its seed determines the drill.
    pub run: Run,
    pub clocks: ClockFaults,
    /// Whether missed deadlines are excused, so that the drill may build up a large backlog.
    pub is_heavy: bool,
    /// Whether the workload has a `read` request.
    pub has_reads: bool,
    pub aim: Option<Situation>,
}

pub(super) struct Drill {
    execution: RunExecution,
    goal: SearchGoal,
    rng: KeyedRng,
    rounds: Rounds,
    stash: Stash,
    has_reads: bool,
    aim: Option<Situation>,
    event_allowance: u64,
    steps: VecDeque<Step>,
    is_ending: bool,
    /// The next step is taken after this time or this number of events, whichever comes first.
    wakes_at: Time,
    wakes_at_event: u64,
}

impl Drill {
    pub fn new(plan: &DrillPlan, goal: SearchGoal) -> Self {
        let (mut run, mut rng) = (plan.run.clone(), rng_for(plan.run.seed, "drill", 0));
        (run.end, run.chaos) = (ABORT_AT, sim::command::chaos::ChaosLevel::None);
        let mut rounds = Rounds::new(plan);
        Self {
            execution: RunExecution::new(&run),
            goal,
            steps: rounds.warm_up().into(),
            rounds,
            stash: Stash::new(&run, plan.aim),
            aim: plan.aim,
            has_reads: plan.has_reads,
            event_allowance: match plan.aim {
                Some(_) => rng.log_uniform(MIN_AIMED_EVENTS, MAX_AIMED_EVENTS),
                None => rng.log_uniform(MIN_EVENTS, MAX_EVENTS),
            },
            is_ending: false,
            wakes_at: Time::ZERO,
            wakes_at_event: u64::MAX,
            rng,
        }
    }

    /// Simulates about `max_events` more events. Returns whether the drill is over.
    pub fn advance(&mut self, max_events: u64) -> bool {
        (0..max_events).any(|_| {
            let events = self.execution.event_count().0;
            if events >= self.wakes_at_event {
                self.wakes_at = self.execution.now();
            }
            let is_awake = self.execution.poll_reached(RunPosition::end_of(self.wakes_at), 1);
            self.stash.collect(&mut self.execution);
            events >= ABORT_AFTER_EVENTS || is_awake && !self.take_step()
        })
    }

    /// Returns the execution, which has not been checked.
    pub fn finish(mut self: Box<Self>) -> RunExecution {
        self.execution.set_end(self.execution.now());
        self.execution
    }

    /// Returns false if no step is left.
    fn take_step(&mut self) -> bool {
        let has_failed =
            first_invariant_violation(&self.execution, self.execution.run(), self.goal).is_some();
        if has_failed || self.wakes_at >= ABORT_AT {
            return false;
        }
        if self.steps.is_empty() && !self.is_ending {
            self.plan_round();
        }
        let Some(step) = self.steps.pop_front() else { return false };
        let at = next_millisecond(self.wakes_at);
        (self.wakes_at, self.wakes_at_event) = (at, u64::MAX);
        let mut commands = self.commands_for(step, at);
        self.wakes_at = self.wakes_at.min(ABORT_AT);
        commands.retain(|command| !self.execution.simulation().refuses(command));
        if !commands.is_empty() {
            let timed = commands.into_iter().map(|command| TimedCommand::new(RunPosition::at(at), command));
            self.execution.add_commands(timed.collect());
        }
        true
    }

    fn plan_round(&mut self) {
        self.steps.extend(match self.aim {
            Some(situation) => self.rounds.aimed(situation, &self.execution),
            None => self.rounds.outage(&self.execution),
        });
        self.is_ending = self.execution.event_count().0 >= self.event_allowance
            || self.wakes_at >= LAST_OUTAGE_AT
            || self.execution.run().commands.len() >= MAX_COMMANDS;
        if self.is_ending || self.rounds.is_audit_due() {
            self.steps.push_back(Step::Audit);
        }
    }

    fn commands_for(&mut self, step: Step, at: Time) -> Vec<Command> {
        let (execution, rng) = (&self.execution, &mut self.rng);
        match step {
            Step::Commands(commands) => return commands,
            Step::Wait(span) => self.wakes_at += span,
            Step::Idle { span, max_events } => {
                (self.wakes_at, self.wakes_at_event) = (at + span, execution.event_count().0 + max_events);
            }
            Step::Burst(mut burst) => {
                if let Some(commands) = burst.next(execution, at, rng) {
                    self.wakes_at += burst.interval;
                    self.steps.push_front(Step::Burst(burst));
                    return commands;
                }
            }
            Step::Probe => return traffic::probe(execution, self.has_reads, rng),
            Step::Read => {
                let mut requests = traffic::probe(execution, self.has_reads, rng);
                requests.retain(|request| !request.is_fault());
                return requests;
            }
            Step::Replay(replay) => return self.stash.replay(execution, replay),
            Step::Reverse(from, to) => return stash::reverse(execution, from, to),
            Step::Collect(is_on) => self.stash.is_collecting = is_on,
            Step::Interrupt => {
                for step in self.rounds.interrupt(execution, at + Span::millis(1)).into_iter().rev() {
                    self.steps.push_front(step);
                }
            }
            Step::Audit => {
                self.steps.extend(self.rounds.audit(execution));
                self.steps.extend((self.is_ending && self.aim.is_some()).then_some(Step::ConfirmStall));
            }
            Step::ConfirmStall => self.steps.extend(self.rounds.confirm_stall(execution)),
        }
        Vec::new()
    }
}

fn draw_span(rng: &mut KeyedRng, min_ms: u64, max_ms: u64) -> Span {
    Span::millis(rng.log_uniform(min_ms, max_ms))
}
