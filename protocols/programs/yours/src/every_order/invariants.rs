//! Runs the program's `@invariant` functions once for each combination of what they can see.

use super::table::{Table, push_number};
use super::{World, refusals};
use crate::actors::budgets::InvariantBudget;
use crate::checks::own_invariants::{Failure, OwnInvariants};
use crate::languages::python::{PythonChecker, PythonNode};
use crate::settings::ParsedProgram;
use python::Outside;
use sim::lab::every_order::{Refusal, Task};
use sim::prelude::*;

/// The nominal size of a copy of an interpreter.
const MACHINE_BYTES: u64 = 8_000;
/// The work of one check besides its steps, as a number of typical events.
const COST_PER_CHECK: u64 = 50;

pub(super) struct Invariants {
    program: ParsedProgram,
    /// A node for each distinct value of the attributes that the invariants can read.
    views: Vec<PythonNode>,
    view_keys: Table,
    /// An invariant can keep a record in a global variable. The first memory is the one at the start of the search.
    memories: Vec<PythonChecker>,
    memory_keys: Table,
    /// The next memory or the failure, for each combination of a memory and the nodes' views.
    results: Vec<Result<u32, Failure>>,
    result_keys: Table,
    key: Vec<u8>,
    pub cost: u64,
}

impl Invariants {
    /// Returns `None` if the program has no invariants.
    pub fn new(world: &World, task: &Task) -> Option<Self> {
        // The nodes are about to start again, so the invariants must not remember what they drew the first time.
        let unused = OwnInvariants::new(world.settings()).filter(|_| task.boot.is_some());
        let present = world.monitor().python_invariants()?;
        let mut checker = unused.as_ref().and_then(OwnInvariants::python).unwrap_or(present).clone();
        checker.use_unknown_values();

        let mut invariants = Self {
            program: world.settings().program.clone(),
            views: Vec::new(),
            view_keys: Table::default(),
            memories: Vec::new(),
            memory_keys: Table::default(),
            results: Vec::new(),
            result_keys: Table::default(),
            key: Vec::new(),
            cost: 0,
        };
        invariants.add_memory(checker);
        Some(invariants)
    }

    pub fn size_bytes(&self) -> u64 {
        let machines = (self.views.len() + self.memories.len()) as u64 * MACHINE_BYTES;
        let keys =
            self.view_keys.size_bytes() + self.memory_keys.size_bytes() + self.result_keys.size_bytes();
        machines + keys + 48 * self.results.len() as u64
    }

    pub fn add_view(&mut self, node: &PythonNode) -> u32 {
        let mut key = Vec::new();
        if let Some(program) = self.program.python() {
            self.memories[0].write_view(program, node, InvariantBudget::limits(Time::ZERO), &mut key);
        }

        let (number, is_new) = self.view_keys.insert(&key);
        if is_new {
            self.views.push(node.clone());
        }
        number
    }

    fn add_memory(&mut self, checker: PythonChecker) -> u32 {
        let mut key = Vec::new();
        checker.write_memory(&mut key);

        let (number, is_new) = self.memory_keys.insert(&key);
        if is_new {
            self.memories.push(checker);
        }
        number
    }

    /// Checks the cluster in which n1, n2 and so on have these views, or are down. Returns the next memory or the failure.
    #[inline]
    pub fn check(
        &mut self,
        world: &World,
        memory: u32,
        views: impl Iterator<Item = Option<u32>> + Clone,
    ) -> Result<&Result<u32, Failure>, Refusal> {
        self.key.clear();
        push_number(&mut self.key, memory);
        for view in views.clone() {
            push_number(&mut self.key, view.map_or(0, |view| view + 1));
        }

        let (number, is_new) = self.result_keys.insert(&self.key);
        if is_new {
            let result = self.run(world, memory, &Vec::from_iter(views))?;
            self.results.push(result);
        }
        Ok(&self.results[number as usize])
    }

    #[cold]
    fn run(
        &mut self,
        world: &World,
        memory: u32,
        views: &[Option<u32>],
    ) -> Result<Result<u32, Failure>, Refusal> {
        let Some(program) = self.program.python() else { return Ok(Ok(memory)) };
        let numbered = views.iter().zip(1..);
        let nodes = numbered
            .filter_map(|(view, number)| Some((ActorId::node(number), &self.views[(*view)? as usize])));

        let mut checker = self.memories[memory as usize].clone();
        let steps =
            checker.check_cluster(program, &Vec::from_iter(nodes), InvariantBudget::limits(Time::ZERO));
        match checker.observation() {
            // The message of a failed assertion may well show a node's address.
            Some((Outside::Address, _)) if steps.is_err() => {}
            Some((outside, line)) => return Err(refusals::observation(outside, line, world.settings())),
            None => {}
        }

        Ok(steps.map(|steps| {
            self.cost += COST_PER_CHECK + steps / crate::actors::node::INTERPRETER_STEPS_PER_COST_UNIT;
            self.add_memory(checker)
        }))
    }
}
