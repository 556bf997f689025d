//! Clock faults for programs. A task may tolerate them although its chaos never injects them.

use super::Draw;
use super::planner::MIN_FAULT_PHASE_MS;
use crate::run::Run;
use sim::command::{ActorSelector, ClockChange, Command, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span, Time};

const MIN_STEP_MS: u64 = 16;
const MAX_STEP_MS: u64 = 130_000;
const MAX_STEPS_PER_RUN: u64 = 31;

/// The clock faults that every guarantee of a task tolerates.
#[derive(Clone, Copy)]
pub(super) struct ClockFaults {
    allows_steps: bool,
    max_drift_ppb: Option<i64>,
    /// Whether some run has read the wall clock. Otherwise a step would change nothing.
    pub is_wall_clock_read: bool,
}

impl ClockFaults {
    pub fn of(run: &Run) -> Self {
        let claims = run.lab().claims(&run.parameters);
        let mut tolerated = claims.first().map_or_else(Vec::new, |claim| claim.tolerates.clone());
        tolerated.retain(|class| claims.iter().all(|claim| claim.tolerates.contains(class)));
        let max_drift_ppb = tolerated.iter().find_map(|class| match class {
            FaultClass::ClockDrift { limit_ppb } => Some(*limit_ppb),
            _ => None,
        });
        Self {
            allows_steps: tolerated.contains(&FaultClass::ClockStep),
            max_drift_ppb,
            is_wall_clock_read: false,
        }
    }

    pub fn step(self, node: ActorId, rng: &mut KeyedRng) -> Option<Command> {
        (self.allows_steps && self.is_wall_clock_read).then(|| {
            let nanos = Span::millis(rng.log_uniform(MIN_STEP_MS, MAX_STEP_MS)).0 as i64;
            command(node, ClockChange::Step(rng.pick(&[nanos, -nanos])))
        })
    }

    pub fn drift(self, node: ActorId, rng: &mut KeyedRng) -> Option<Command> {
        self.max_drift_ppb.map(|ppb| command(node, ClockChange::Drift(rng.pick(&[ppb, -ppb]))))
    }

    /// In half of the runs, steps a wall clock just after the start, and then makes a random number of further steps.
    pub fn skew(self, run: &mut Run, rng: &mut KeyedRng) {
        let node_count = run.lab().population(&run.parameters).nodes;
        let first = self.step(rng.node(node_count), rng).filter(|_| rng.one_in(2));
        let Some(first) = first else { return };
        run.commands.push(TimedCommand::new(RunPosition::at(Time::millis(1)), first));
        for _ in 1..rng.log_uniform(1, MAX_STEPS_PER_RUN) {
            let at = RunPosition::at(Time::millis(rng.random_between(1, MIN_FAULT_PHASE_MS)));
            run.commands.extend(self.step(rng.node(node_count), rng).map(|step| TimedCommand::new(at, step)));
        }
        run.sort_commands();
    }
}

fn command(node: ActorId, change: ClockChange) -> Command {
    Command::Clock { who: ActorSelector::Actor(node), change, span: None }
}
