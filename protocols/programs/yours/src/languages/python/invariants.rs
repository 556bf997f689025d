//! Runs a Python program's `@invariant` functions on a machine of their own, which holds a copy of each node.

use super::host::{DetachedHost, node_name};
use super::program::error_at;
use super::{MAX_ERROR_CHARS, PYTHON_STEPS_PER_STEP, PythonNode, PythonProgram, python_limits, scan};
use crate::checks::own_invariants::Failure;
use crate::languages::rhai::PerEventLimits;
use python::{Error, ErrorKind, Machine, Outside, Value, View};
use sim::ActorId;
use sim::collections::ordered::SortedMap;
use sim::environment::groups::Groups;
use sim::lab::code::ProgramError;
use std::collections::BTreeSet;
use text::shorten;

const MAX_INVARIANTS: usize = 100;
/// Code with one of these words can read an attribute without naming it.
const REFLECTION_WORDS: [&str; 9] =
    ["asdict", "astuple", "replace", "vars", "dir", "getattr", "hasattr", "__dict__", "attrgetter"];

/// A program's invariants.
pub(super) struct Invariants {
    /// Each function, with its name and its line.
    functions: Vec<(Value, String, u32)>,
    /// Copying a long log after every event would slow a search down.
    readable: ReadableAttributes,
}

/// The attributes that some functions might read, or `None` for all.
pub(super) struct ReadableAttributes(Option<BTreeSet<String>>);

impl ReadableAttributes {
    pub fn of(source: &str, functions: &[&str]) -> Self {
        let words = scan::reachable_words(source, functions);
        let has_reflection = REFLECTION_WORDS.iter().any(|word| words.contains(word));
        Self((!has_reflection).then(|| words.into_iter().map(str::to_owned).collect()))
    }

    pub fn contains(&self, attribute: &str) -> bool {
        // A private attribute's name is mangled.
        attribute.as_bytes().windows(2).any(|pair| pair == b"__")
            || self.0.as_ref().is_none_or(|words| words.contains(attribute))
    }
}

impl Invariants {
    /// Reads `list`, to which the decorator has added the functions.
    pub fn new(machine: &Machine, list: Value, source: &str) -> Result<Self, ProgramError> {
        let marked = if let View::List(items) = machine.view(list) { items } else { &[] };
        let usage =
            "an invariant is a function outside class Node with one parameter, as in “def safe(cluster):”";
        let describe = |function: &Value| match machine.view(*function) {
            View::Function { name, line, parameters: 1.., is_async: false } => {
                Ok((*function, name.to_owned(), line.max(1)))
            }
            View::Function { line, .. } => Err(error_at(line, usage)),
            _ => Err(error_at(scan::first_line_with(source, "@invariant"), usage)),
        };
        let functions =
            marked.iter().take(MAX_INVARIANTS + 1).map(describe).collect::<Result<Vec<_>, _>>()?;
        if let Some((.., line)) = functions.get(MAX_INVARIANTS) {
            return Err(error_at(*line, &format!("a program can have at most {MAX_INVARIANTS} invariants")));
        }
        // A wrapper or a lambda has no `def` to start from.
        let names: Vec<&str> = functions.iter().map(|(_, name, _)| name.as_str()).collect();
        let is_plain = |name: &&str| source.contains(&format!("@invariant\ndef {name}("));
        let readable = match !names.is_empty() && names.iter().all(is_plain) {
            true => ReadableAttributes::of(source, &names),
            false => ReadableAttributes(None),
        };
        Ok(Self { functions, readable })
    }

    pub fn is_empty(&self) -> bool {
        self.functions.is_empty()
    }
}

#[derive(Clone, Debug)]
pub(crate) struct PythonChecker {
    machine: Machine,
    copies: SortedMap<ActorId, Value>,
    host: DetachedHost,
    /// Whether the invariants have passed on the present copies.
    is_checked: bool,
    /// The version of each node that has been found equal to its copy since the invariants last ran.
    compared_versions: Vec<(ActorId, u64)>,
}

impl PythonChecker {
    pub fn new(program: &PythonProgram, node_count: u16, groups: Groups) -> Self {
        Self {
            machine: program.machine.clone(),
            copies: SortedMap::new(),
            host: DetachedHost::for_invariants(node_count, groups),
            is_checked: false,
            compared_versions: Vec::new(),
        }
    }

    /// See [`Machine::swap_reached`].
    pub fn swap_reached(&mut self, reached: &mut Vec<bool>) {
        self.machine.swap_reached(reached);
    }

    /// See [`Machine::use_unknown_values`].
    pub fn use_unknown_values(&mut self) {
        self.machine.use_unknown_values();
    }

    /// The first thing that the invariants have observed outside the nodes' states, with its line.
    pub fn observation(&self) -> Option<(Outside, u32)> {
        self.machine.dependence().first
    }

    /// Checks every invariant without the node `id`, which has crashed. Returns the steps that this took.
    pub fn check_without(
        &mut self,
        program: &PythonProgram,
        id: ActorId,
        limits: PerEventLimits,
    ) -> Result<u64, Failure> {
        self.begin_check(limits);
        self.copies.remove(&id);
        let steps = self.run_invariants(program);

        // The monitor collects coverage only at a node's event, so the next one checks again.
        self.is_checked = false;
        steps
    }

    fn begin_check(&mut self, limits: PerEventLimits) {
        let mut limits = python_limits(limits);
        limits.max_live_bytes *= self.copies.len() as u64 + 1;
        self.machine.begin_event(limits);
    }

    /// Updates the copy of one node and checks every invariant, unless nothing that they read has changed. Returns the steps that this took.
    pub fn check(
        &mut self,
        program: &PythonProgram,
        id: ActorId,
        node: &PythonNode,
        limits: PerEventLimits,
    ) -> Result<u64, Failure> {
        if self.is_checked && self.compared_versions.contains(&(id, node.version)) {
            return Ok(0);
        }
        self.begin_check(limits);
        let failed = |error: Error| failure(program, &error);
        let mut attributes = node.attributes();
        self.machine.charge_steps(attributes.len() as u64).map_err(failed)?;
        attributes.retain(|(name, _)| program.invariants.readable.contains(name));
        if self.is_checked && self.is_up_to_date(id, node, &attributes) {
            self.compared_versions.retain(|(other, _)| *other != id);
            self.compared_versions.push((id, node.version));
            return Ok(self.machine.usage().steps / PYTHON_STEPS_PER_STEP);
        }
        self.is_checked = false;
        self.compared_versions.clear();
        let copy = node.copy_into(&mut self.machine, &mut self.host, program, &attributes).map_err(failed)?;
        self.copies.insert(id, copy);
        self.run_invariants(program)
    }

    /// Checks every invariant on copies of these nodes alone. Returns the steps that this took.
    pub fn check_cluster(
        &mut self,
        program: &PythonProgram,
        nodes: &[(ActorId, &PythonNode)],
        limits: PerEventLimits,
    ) -> Result<u64, Failure> {
        self.copies = SortedMap::new();
        self.begin_check(limits);
        for (id, node) in nodes {
            let copy = self.copy_readable(program, node, limits).map_err(|error| failure(program, &error))?;
            self.copies.insert(*id, copy);
        }
        self.run_invariants(program)
    }

    /// Describes what the invariants can see of `node`.
    pub fn write_view(
        &self,
        program: &PythonProgram,
        node: &PythonNode,
        limits: PerEventLimits,
        bytes: &mut Vec<u8>,
    ) {
        let mut checker = self.clone();
        match checker.copy_readable(program, node, limits) {
            Ok(copy) => checker.machine.write_identity(copy, false, bytes),
            // The check will fail in the same way.
            Err(_) => node.write_identity(false, bytes),
        }
    }

    /// Describes what the invariants have stored in global variables.
    pub fn write_memory(&self, bytes: &mut Vec<u8>) {
        self.machine.write_identity(Value::None, false, bytes);
    }

    fn copy_readable(
        &mut self,
        program: &PythonProgram,
        node: &PythonNode,
        limits: PerEventLimits,
    ) -> Result<Value, Error> {
        self.machine.begin_event(python_limits(limits));
        let mut attributes = node.attributes();
        attributes.retain(|(name, _)| program.invariants.readable.contains(name));
        node.copy_into(&mut self.machine, &mut self.host, program, &attributes)
    }

    fn run_invariants(&mut self, program: &PythonProgram) -> Result<u64, Failure> {
        let failed = |error: Error| failure(program, &error);
        for (function, name, line) in &program.invariants.functions {
            let cluster = self.cluster(program).map_err(failed)?;
            let violated = |line, reason: &str| Failure::Violated {
                name: name.clone(),
                line,
                reason: shorten::to_fit(reason, MAX_ERROR_CHARS),
            };
            match self.machine.call(&mut self.host, *function, &[cluster]) {
                Ok(Value::None | Value::Bool(true)) => {}
                Ok(Value::Bool(false)) => return Err(violated(*line, "")),
                Ok(other) => {
                    let text = format!(
                        "{name} must return True, False or None, not {}",
                        self.machine.type_name(other)
                    );
                    return Err(Failure::Error(error_at(*line, &text)));
                }
                Err(error) if error.type_name == "AssertionError" => {
                    return Err(violated(error.line, &error.message));
                }
                // An invariant may assume that some node is up, as `max` over the nodes does.
                Err(error) if self.copies.is_empty() && error.kind == ErrorKind::Exception => {}
                Err(error) => return Err(Failure::Error(program.error(&error, *line))),
            }
        }
        let roots: Vec<Value> = self.copies.iter().map(|(_, copy)| *copy).collect();
        self.machine.end_event(&roots).map_err(failed)?;
        self.is_checked = true;
        Ok(self.machine.usage().steps / PYTHON_STEPS_PER_STEP)
    }

    fn is_up_to_date(&mut self, id: ActorId, node: &PythonNode, attributes: &[(&str, Value)]) -> bool {
        let Some(View::Instance { fields, .. }) = self.copies.get(&id).map(|it| self.machine.view(*it))
        else {
            return false;
        };
        let has_same_names = fields.iter().map(|it| it.0).eq(attributes.iter().map(|it| it.0));
        let copies: Vec<Value> = fields.into_iter().map(|(_, copy)| copy).collect();
        let mut pairs = copies.into_iter().zip(attributes);
        has_same_names && pairs.all(|(copy, (_, value))| self.machine.is_copy_of(copy, &node.machine, *value))
    }

    fn cluster(&mut self, program: &PythonProgram) -> Result<Value, Error> {
        let entries = self
            .copies
            .iter()
            .map(|(id, copy)| Ok((node_name(&mut self.machine, &program.node_names, *id)?, *copy)));
        let entries = entries.collect::<Result<Vec<_>, Error>>()?;
        self.machine.new_json_object(&entries)
    }
}

/// An error that no single invariant is to blame for.
fn failure(program: &PythonProgram, error: &Error) -> Failure {
    let first_line = program.invariants.functions.first().map_or(1, |(.., line)| *line);
    Failure::Error(program.error(error, first_line))
}

impl PythonNode {
    /// Creates an object in `machine` that has the node's class and copies of these attributes.
    pub(super) fn copy_into(
        &self,
        machine: &mut Machine,
        host: &mut DetachedHost,
        program: &PythonProgram,
        attributes: &[(&str, Value)],
    ) -> Result<Value, Error> {
        let mut entries = Vec::new();
        for &(name, value) in attributes {
            let parcel = self.machine.export(value);
            machine.charge_steps(parcel.bytes() / 32)?;
            entries.push((machine.new_str(name)?, machine.import(&parcel)?));
        }
        let attributes = machine.new_dict(&entries)?;
        machine.call(host, program.entry_points.copy_node, &[program.class, attributes])
    }
}
