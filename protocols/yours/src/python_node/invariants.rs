//! Runs a Python program's `@invariant` functions on a machine of their own, which holds a copy of each node.

use super::host::DetachedHost;
use super::program::error_at;
use super::{
    MAX_ERROR_CHARS, PYTHON_STEPS_PER_STEP, PythonNode, PythonProgram, program_error, python_limits, scan,
};
use crate::lang::PerEventLimits;
use crate::own_invariants::Failure;
use crate::value_conversion::truncate_chars;
use python::{Error, Machine, Value, View};
use sim::ActorId;
use sim::code::ProgramError;
use sim::ordered::SortedMap;
use std::collections::BTreeSet;

const MAX_INVARIANTS: usize = 100;
/// Code with one of these words can read an attribute without naming it.
const REFLECTION_WORDS: [&str; 6] = ["vars", "dir", "getattr", "hasattr", "__dict__", "attrgetter"];

/// A program's invariants.
pub(super) struct Invariants {
    /// Each function, with its name and its line.
    functions: Vec<(Value, String, u32)>,
    /// The attributes that they might read, or `None` for all. Copying a long log after every event would slow a search down.
    readable: Option<BTreeSet<String>>,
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
        // A wrapper or a lambda has no `def` to start from, and a dataclass reads all of its fields in `==` and `repr`.
        let names: Vec<&str> = functions.iter().map(|(_, name, _)| name.as_str()).collect();
        let is_plain = |name: &&str| source.contains(&format!("@invariant\ndef {name}("));
        let fields = machine
            .global(super::program::MODULE_NAME, "Node")
            .and_then(|it| machine.attribute(it, "__dataclass_fields__"));
        let readable = (!names.is_empty() && names.iter().all(is_plain) && fields.is_none())
            .then(|| scan::reachable_words(source, &names))
            .filter(|words| !REFLECTION_WORDS.iter().any(|word| words.contains(word)))
            .map(|words| words.into_iter().map(str::to_owned).collect());
        Ok(Self { functions, readable })
    }

    pub fn is_empty(&self) -> bool {
        self.functions.is_empty()
    }

    fn may_read(&self, attribute: &str) -> bool {
        // A private attribute's name is mangled.
        attribute.contains("__") || self.readable.as_ref().is_none_or(|words| words.contains(attribute))
    }
}

#[derive(Clone, Debug)]
pub(crate) struct PythonChecker {
    machine: Machine,
    copies: SortedMap<ActorId, Value>,
    host: DetachedHost,
}

impl PythonChecker {
    pub fn new(program: &PythonProgram, node_count: u16) -> Self {
        Self {
            machine: program.machine.clone(),
            copies: SortedMap::new(),
            host: DetachedHost::for_invariants(node_count),
        }
    }

    pub fn forget(&mut self, id: ActorId) {
        self.copies.remove(&id);
    }

    /// Updates the copy of one node and checks every invariant. Returns the steps that this took.
    pub fn check(
        &mut self,
        program: &PythonProgram,
        id: ActorId,
        node: &PythonNode,
        limits: PerEventLimits,
    ) -> Result<u64, Failure> {
        let mut limits = python_limits(limits);
        limits.max_live_bytes *= self.copies.len() as u64 + 1;
        self.machine.begin_event(limits);
        let first_line = program.invariants.functions.first().map_or(1, |(.., line)| *line);
        let failed = |error: Error| Failure::Error(program_error(&error, first_line));
        let copy = self.copy(program, node).map_err(failed)?;
        self.copies.insert(id, copy);
        for (function, name, line) in &program.invariants.functions {
            let cluster = self.cluster().map_err(failed)?;
            let violated = |line, reason: &str| Failure::Violated {
                name: name.clone(),
                line,
                reason: truncate_chars(reason, MAX_ERROR_CHARS),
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
                Err(error) => return Err(Failure::Error(program_error(&error, *line))),
            }
        }
        let roots: Vec<Value> = self.copies.iter().map(|(_, copy)| *copy).collect();
        self.machine.end_event(&roots).map_err(failed)?;
        Ok(self.machine.usage().steps / PYTHON_STEPS_PER_STEP)
    }

    fn copy(&mut self, program: &PythonProgram, node: &PythonNode) -> Result<Value, Error> {
        let (attributes, mut entries) = (node.attributes(), Vec::new());
        self.machine.charge_steps(4 * attributes.len() as u64)?;
        for (name, value) in attributes.into_iter().filter(|(name, _)| program.invariants.may_read(name)) {
            let parcel = node.machine.export(value);
            self.machine.charge_steps(parcel.bytes() / 32)?;
            entries.push((self.machine.new_str(name)?, self.machine.import(&parcel)?));
        }
        let attributes = self.machine.new_dict(&entries)?;
        self.machine.call(&mut self.host, program.entry_points.copy_node, &[program.class, attributes])
    }

    fn cluster(&mut self) -> Result<Value, Error> {
        let entries =
            self.copies.iter().map(|(id, copy)| Ok((self.machine.new_str(&id.to_string())?, *copy)));
        let entries = entries.collect::<Result<Vec<_>, Error>>()?;
        self.machine.new_dict(&entries)
    }
}
