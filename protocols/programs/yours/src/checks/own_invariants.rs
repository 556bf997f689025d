//! Checks the invariants that the learner's program defines, after every event at a node, including its start and its crash.
//!
//! They run inside the monitor and have a budget of their own, so adding an invariant never changes what the nodes do.

use super::invariants::Invariant;
use crate::actors::budgets::InvariantBudget;
use crate::actors::node::{INTERPRETER_STEPS_PER_COST_UNIT, Node};
use crate::languages::errors::reword_error_with_hint;
use crate::languages::python::PythonChecker;
use crate::languages::rhai::Value;
use crate::settings::{ParsedProgram, Settings};
use sim::lab::code::ProgramError;
use sim::lab::code::files::Location;
use sim::prelude::*;
use std::panic::{RefUnwindSafe, UnwindSafe};

/// Why a check did not pass.
#[derive(Clone)]
pub(crate) enum Failure {
    /// An invariant does not hold. `reason` is the message of its assertion, and may be empty.
    Violated {
        name: String,
        line: u32,
        reason: String,
    },
    /// An invariant has an error of its own.
    Error(ProgramError),
    OverBudget,
    /// A failure in one of a program's several files. Its line counts from the start of that file.
    InFile(String, Box<Failure>),
}

impl Failure {
    /// Names the failure's file, if `program` has several.
    fn located_in(mut self, program: &ParsedProgram) -> Self {
        let (Self::Violated { line, .. } | Self::Error(ProgramError { line, .. })) = &mut self else {
            return self;
        };
        let at = program.locate(*line);
        *line = at.line;
        match at.file {
            Some(file) => Self::InFile(file.to_owned(), Box::new(self)),
            None => self,
        }
    }

    /// Reports a failure that was found after an event at `node`. An invariant that does not hold violates `guarantee`.
    pub fn report(self, guarantee: impl sim::protocol::Place, node: ActorId, report: &mut MonitorReport) {
        self.report_in(None, guarantee, node, report);
    }

    fn report_in(
        self,
        file: Option<&str>,
        guarantee: impl sim::protocol::Place,
        node: ActorId,
        report: &mut MonitorReport,
    ) {
        let at = |line| Location { file, line };
        match self {
            Self::InFile(file, failure) => failure.report_in(Some(&file), guarantee, node, report),
            Self::Violated { name, line, reason } => {
                let separator = if reason.is_empty() { "" } else { ": " };
                let sentence = format!(
                    "the invariant {name} ({}) fails after an event at {node}{separator}{reason}",
                    at(line)
                );
                report.violation(guarantee, sentence);
            }
            Self::Error(ProgramError { line, text, .. }) => {
                let sentence =
                    format!("an invariant has an error at {}: {}", at(line), reword_error_with_hint(&text));
                report.violation(Invariant::NoProgramErrors, sentence);
            }
            Self::OverBudget => {
                let sentence = "the invariants have used all the steps that this run allows. They run after every event, so \
                                check less each time, such as only the end of a log";
                report.violation(Invariant::NoProgramErrors, sentence.to_owned());
            }
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct OwnInvariants {
    program: ParsedProgram,
    node_count: u16,
    budget: InvariantBudget,
    rhai_states: SortedMap<ActorId, Value>,
    python: Option<PythonChecker>,
}

// Rhai's types allow interior mutability, but the program and the states are never changed in place.
impl UnwindSafe for OwnInvariants {}
impl RefUnwindSafe for OwnInvariants {}

impl OwnInvariants {
    /// Returns `None` if the program has no invariants.
    pub fn new(settings: &Settings) -> Option<Self> {
        let program = settings.program.get().ok().filter(|program| program.has_invariants())?;
        Some(Self {
            program: settings.program.clone(),
            node_count: settings.nodes,
            budget: InvariantBudget::new(settings),
            rhai_states: SortedMap::new(),
            python: program.python().map(|program| {
                PythonChecker::new(program, settings.nodes, crate::actors::groups::declared(settings))
            }),
        })
    }

    pub fn python(&self) -> Option<&PythonChecker> {
        self.python.as_ref()
    }

    /// Checks the invariants after an event at the node `id`, whose state is `None` if it has crashed. Returns the CPU cost, as a
    /// number of typical events.
    pub fn check(
        &mut self,
        at: Time,
        id: ActorId,
        node: Option<&Node>,
        reached: &mut Vec<bool>,
    ) -> Result<u64, Failure> {
        let (program, limits) = (self.program.get().map_err(Failure::Error)?, InvariantBudget::limits(at));
        let steps = if let Some((checker, program)) = self.python.as_mut().zip(program.python()) {
            checker.swap_reached(reached);
            let steps = match node.and_then(Node::python) {
                Some(node) => checker.check(program, id, node, limits),
                None => checker.check_without(program, id, limits),
            };
            checker.swap_reached(reached);
            steps.map_err(|failure| failure.located_in(&self.program))?
        } else {
            match node {
                Some(node) => self.rhai_states.insert(id, node.state.0.clone()),
                None => self.rhai_states.remove(&id),
            };
            let cluster = self.rhai_states.iter().map(|(id, state)| (id.to_string().into(), state.clone()));
            program.check_rhai_invariants(cluster.collect(), self.node_count, limits, reached)?
        };

        self.budget
            .spend(steps, at)
            .then_some(steps / INTERPRETER_STEPS_PER_COST_UNIT)
            .ok_or(Failure::OverBudget)
    }
}
