//! Copies one call of a handler with everything that it can see, so that it can be run again without the simulator.

use super::line_values;
use crate::actors::node::{INTERPRETER_STEPS_PER_COST_UNIT, Input};
use crate::actors::storage::Storage;
use crate::languages::host::{Clocks, HostEffect};
use crate::languages::host_api::HandlerContext;
use crate::languages::python::host::PythonHost;
use crate::languages::python::{
    Environment, PYTHON_STEPS_PER_STEP, PythonNode, PythonProgram, dispatch, python_limits,
};
use crate::languages::rhai::PerEventLimits;
use crate::settings::Settings;
use python::Machine;
use python::trace::{self, Pause, Trace};
use sim::debug::{Condition, SkipReason, SourceLine};
use sim::{ActorId, EventId};
use std::cell::{Cell, OnceCell};

/// How many times as long a handler takes when it is run again, on average over the kinds of tracing.
const TRACING_SLOWDOWN: u64 = 10;

/// What a node's handler is about to be called with.
pub(crate) struct Arguments<'a> {
    pub event: EventId,
    pub settings: &'a Settings,
    pub program: &'a PythonProgram,
    pub input: &'a Input,
    pub environment: Environment<'a>,
    /// The number of messages that the node has sent since it started.
    pub send_count: u32,
}

pub(super) struct Handler {
    /// The node before the call.
    pub node: PythonNode,
    pub input: Input,
    pub disk: Storage,
    /// The number of the first message that it sends.
    pub first_send: u32,
    settings: Settings,
    context: HandlerContext,
    clocks: Clocks,
    limits: PerEventLimits,
    trace: OnceCell<Option<Trace>>,
    cost: Cell<u64>,
}

impl Handler {
    pub fn new(
        node: &PythonNode,
        Arguments { settings, input, environment, send_count, .. }: &Arguments<'_>,
    ) -> Self {
        Self {
            node: node.clone(),
            input: Input::clone(input),
            disk: environment.disk.clone(),
            first_send: *send_count,
            settings: Settings::clone(settings),
            context: environment.context.clone(),
            clocks: environment.clocks,
            limits: environment.limits,
            trace: OnceCell::new(),
            cost: Cell::new(0),
        }
    }

    pub fn node_id(&self) -> ActorId {
        self.context.me
    }

    pub fn cost(&self) -> u64 {
        self.cost.get()
    }

    pub fn trace(&self) -> Option<&Trace> {
        self.trace.get_or_init(|| Trace::record(&|probe| self.replay(probe))).as_ref()
    }

    /// The handler's [`trace::Replay`].
    pub fn replay(&self, probe: trace::Probe) -> trace::Probe {
        let mut node = self.begin();
        node.machine.attach(probe);
        self.call(&mut node);
        node.machine.detach()
    }

    /// Runs the handler without a probe. Returns the machine before any garbage is collected, and the effects.
    pub fn run(&self) -> (Machine, Vec<(u32, HostEffect)>) {
        let mut node = self.begin();
        let effects = self.call(&mut node);
        (node.machine, effects)
    }

    fn begin(&self) -> PythonNode {
        let mut node = self.node.clone();
        node.machine.begin_event(python_limits(self.limits));
        node
    }

    fn call(&self, node: &mut PythonNode) -> Vec<(u32, HostEffect)> {
        let Some((program, python)) = self.settings.program.get().ok().zip(self.settings.program.python())
        else {
            return Vec::new();
        };
        let method = node.method_for(python, &self.input);
        let Self { clocks, limits, ref disk, .. } = *self;
        let (context, algorithm) = (&mut self.context.clone(), self.settings.algorithm());
        let environment = Environment { context, clocks, limits, disk, algorithm, program };
        let mut host = PythonHost::new(environment, &mut node.syncs, &mut node.outbox, &mut node.disk_keys);
        // The run itself reports an error. The trace ends where it was raised.
        let _ = dispatch(&mut node.machine, &mut host, python, node.instance, method, &self.input);
        let events = node.machine.usage().steps / (PYTHON_STEPS_PER_STEP * INTERPRETER_STEPS_PER_COST_UNIT);
        self.cost.update(|cost| cost + (1 + events) * TRACING_SLOWDOWN);
        host.effects
    }
}

/// A handler with its trace.
#[derive(Clone, Copy)]
pub(super) struct Traced<'a> {
    pub handler: &'a Handler,
    pub trace: &'a Trace,
    /// The number of the event's earlier handlers, and of their steps and calls.
    pub index: usize,
    pub first_step: u32,
    pub first_call: u32,
}

impl Traced<'_> {
    pub fn pauses(self, steps: &[u32]) -> Vec<Pause> {
        self.trace.pauses(steps, &|probe| self.handler.replay(probe))
    }

    pub fn origin(self, subject: &trace::Subject) -> trace::Origin {
        self.trace.origin(subject, &|probe| self.handler.replay(probe))
    }

    pub fn explain_step(self, step: u32) -> trace::Origin {
        self.trace.explain_step(step, &|probe| self.handler.replay(probe))
    }

    pub fn condition(self, step: u32, outcome: bool) -> Condition {
        let test = &self.trace.steps[step as usize];
        let at = SourceLine::new(test.line);
        Condition { step: self.first_step + step, at, outcome, values: line_values(test) }
    }

    pub fn why_skipped(self, line: u32) -> Option<SkipReason> {
        let first = self.first_step;
        Some(match self.trace.why_skipped(line)? {
            trace::SkipReason::Condition { step, outcome } => {
                SkipReason::Condition(self.condition(step, outcome))
            }
            trace::SkipReason::Raised { step } => SkipReason::Raised { step: first + step },
            trace::SkipReason::Suspended { step } => SkipReason::Suspended { step: first + step },
            trace::SkipReason::NoException { step } => SkipReason::NoException { step: first + step },
            trace::SkipReason::ResumedPast { step } => SkipReason::ResumedPast { step: first + step },
            trace::SkipReason::NotCalled(function) => SkipReason::NotCalled(function.into()),
            trace::SkipReason::NoCode => SkipReason::NoCode,
            trace::SkipReason::Truncated => SkipReason::Truncated,
        })
    }
}
