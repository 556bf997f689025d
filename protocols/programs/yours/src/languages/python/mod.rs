//! Runs a learner's `class Node` on the `python` crate's interpreter.
//!
//! The top level of the program runs once, and each node starts as a clone of the resulting machine. `potholes.py` has the functions
//! that the learner calls and the scheduler for `async` handlers, and CPython runs that same code.

mod data;
pub(crate) mod debugging;
mod host;
mod identity;
mod invariants;
mod key_lists;
mod outbox;
mod picture;
mod program;
mod role;
mod scan;
mod snapshot;
mod supplied;
mod traceback;
pub(crate) mod tree;
mod watch;
mod workload_script;

use crate::actors::node::Input;
use crate::actors::storage::Storage;
use crate::languages::host::Clocks;
use crate::languages::host_api::HandlerContext;
use crate::languages::program::HandlerResult;
use crate::languages::rhai as lang;
use crate::languages::rhai::PerEventLimits;
use crate::languages::value_conversion::SerializableValue;
use host::{PythonHost, Syncs, node_name};
pub(crate) use invariants::PythonChecker;
use key_lists::KeyLists;
use outbox::Outbox;
pub(crate) use program::PythonProgram;
use python::{Error, Limits, Machine, Value, View};
use role::RoleReader;
pub(crate) use role::{Path, PropertyHost};
use sim::prelude::{Role, SortedSet};
pub use traceback::Traceback;
use traceback::program_error;
pub(crate) use watch::PythonWatch;
pub(crate) use workload_script::WorkloadScript;

/// The source of the `potholes` module, which runs a Python node under CPython.
pub const PYTHON_MODULE: &str = include_str!("potholes.py");
/// The timer that ends the earliest `sleep` or RPC timeout.
pub(crate) const ALARM_TIMER: &str = "(await)";
/// The lab's budgets count Rhai's steps, each of which does the work of about this many of Python's.
const PYTHON_STEPS_PER_STEP: u64 = 4;
/// `rpc` numbers its requests from here upwards.
pub(crate) const MIN_RPC_ID: u64 = 100_000_000_000;
/// `potholes.py` never takes a response with this ID or a lower one for the response to an `rpc`.
const RPC_IDS_PER_START: u64 = 1_000_000_000;
const MAX_ERROR_CHARS: usize = 400;

/// What a node's program can see and use during one event.
pub(crate) struct Environment<'a> {
    pub context: &'a mut HandlerContext,
    pub clocks: Clocks,
    pub limits: PerEventLimits,
    pub disk: &'a Storage,
    pub algorithm: Option<&'a crate::algorithms::Configured>,
    pub program: &'a crate::languages::program::Program,
}

/// The memory of one node that runs a Python program.
#[derive(Clone, Debug)]
pub(crate) struct PythonNode {
    machine: Machine,
    /// The learner's `Node`, or `None` until it has been created.
    instance: Value,
    syncs: Syncs,
    outbox: Outbox,
    disk_keys: KeyLists,
    /// The name of the last handler, and its method if it is a plain one. Any change of state clears it.
    last_handler: Option<(&'static str, Option<Value>)>,
    /// The number of events that may have changed the state.
    version: u64,
    role_reader: RoleReader,
    has_invariants: bool,
}

impl PythonNode {
    pub fn new(program: &PythonProgram) -> Self {
        Self {
            machine: program.machine.clone(),
            instance: Value::None,
            syncs: Syncs::default(),
            outbox: Outbox::default(),
            disk_keys: KeyLists::default(),
            last_handler: None,
            version: 0,
            role_reader: RoleReader::default(),
            has_invariants: program.has_invariants(),
        }
    }

    /// Handles one event, and flags the instructions that run in `reached`. If `coverage` is given, it receives the source lines
    /// that ran.
    pub fn handle(
        &mut self,
        program: &PythonProgram,
        input: &Input,
        environment: Environment<'_>,
        reached: &mut Vec<bool>,
        coverage: Option<&mut SortedSet<u32>>,
    ) -> HandlerResult {
        let method = self.method_for(program, input);
        let machine = &mut self.machine;
        machine.begin_event(python_limits(environment.limits));
        if coverage.is_some() {
            machine.record_coverage();
        }
        let HandlerContext { me, nodes: node_count, .. } = *environment.context;
        let property_host = PropertyHost { me, node_count, monotonic_ns: environment.clocks.monotonic_ns };
        let mut host = PythonHost::new(environment, &mut self.syncs, &mut self.outbox, &mut self.disk_keys);
        machine.swap_reached(reached);
        let outcome = dispatch(machine, &mut host, program, self.instance, method, input);
        machine.swap_reached(reached);
        let PythonHost { effects, has_read_wall_clock, .. } = host;
        if let Some(lines) = coverage {
            lines.extend(machine.take_coverage());
        }
        if matches!(input, Input::Start { .. }) {
            self.instance = machine.global("potholes", "_node").unwrap_or(Value::None);
        }
        if let Some((outside, line)) = self.role_reader.update(machine, self.instance, property_host) {
            machine.note_dependence(outside, line);
        }
        if machine.is_dirty() {
            self.last_handler = None;
            self.version += 1;
        }
        let outcome = outcome.and_then(|_| self.machine.end_event(&[self.instance]));
        HandlerResult {
            effects,
            has_read_wall_clock,
            steps_used: self.machine.usage().steps / PYTHON_STEPS_PER_STEP,
            lab_error: outcome
                .as_ref()
                .err()
                .and_then(|error| program.error_in_supplied_file(error))
                .map(Box::new),
            traceback: outcome.as_ref().err().and_then(Traceback::of).map(Box::new),
            outcome: outcome.map_err(|error| program.error(&error, program.line_of_handler(input.handler()))),
        }
    }

    /// The handler for a message or a timer, unless the program has wrapped or replaced it.
    #[inline]
    fn method_for(&mut self, program: &PythonProgram, input: &Input) -> Option<Value> {
        let name = matches!(input, Input::Message { .. } | Input::Timer(_)).then(|| input.handler())?;
        self.last_handler.take_if(|(last, _)| !std::ptr::eq(*last, name));
        let find =
            || (name, self.machine.attribute(self.instance, name).filter(|it| program.methods.contains(it)));
        self.last_handler.get_or_insert_with(find).1
    }

    /// Records that all but `pending` of the node's syncs have finished. Returns whether a handler may be waiting for that.
    pub fn finish_syncs(&mut self, pending: usize) -> bool {
        let is_awaited = self.syncs.last_awaited > self.syncs.finished;
        self.syncs.finished = self.syncs.started - pending as i64;
        is_awaited
    }

    /// When each pending `sleep` and `rpc` ends on the node's monotonic clock, oldest first.
    pub fn deadlines(&self) -> Vec<sim::Time> {
        let alarms =
            self.machine.global("potholes", "_alarms").and_then(|alarms| self.machine.entries(alarms));
        let time =
            |(_, deadline)| if let Value::Int(nanos @ 0..) = deadline { nanos.unsigned_abs() } else { 0 };
        alarms.into_iter().flatten().map(time).map(sim::Time).collect()
    }

    /// The node's attributes, as the map that a Rhai node would have. Very large or deep values are cut short.
    pub fn state(&self) -> lang::Value {
        snapshot::attributes(self, snapshot::Placeholder::TypeName)
    }

    /// Like [`Self::state`], without tasks and functions.
    pub fn data(&self) -> lang::Value {
        snapshot::attributes(self, snapshot::Placeholder::Nothing)
    }

    pub fn write_state(&self, writer: &mut sim::debug::TreeWriter<'_>) {
        tree::write(&self.machine, self.instance, writer);
    }

    pub fn reachable_bytes(&self) -> u64 {
        self.machine.reachable_bytes(self.instance)
    }

    pub fn version(&self) -> u64 {
        self.version
    }

    pub fn shaped(&self) -> impl crate::compare::Shaped {
        snapshot::Object { machine: &self.machine, value: self.instance }
    }

    /// The role and the term that the program declares, under the lab's names or those of the Raft paper.
    pub fn role(&self) -> Option<Role> {
        self.role_reader.role
    }

    /// The memory that a copy of the node holds on to. The monitor cannot report its own, so this includes the node's share of the
    /// [`PythonChecker`], which has a copy of its state.
    pub fn heap_bytes(&self) -> u64 {
        self.machine.footprint_bytes() * if self.has_invariants { 2 } else { 1 }
    }

    fn attributes(&self) -> Vec<(&str, Value)> {
        match self.machine.view(self.instance) {
            View::Instance { fields, .. } => fields,
            _ => Vec::new(),
        }
    }
}

impl serde::Serialize for PythonNode {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        SerializableValue(self.state()).serialize(serializer)
    }
}

/// Passes `input` to its handler, and runs every task that can then continue.
fn dispatch(
    machine: &mut Machine,
    host: &mut PythonHost<'_>,
    program: &PythonProgram,
    instance: Value,
    method: Option<Value>,
    input: &Input,
) -> Result<Value, Error> {
    let entries = &program.entry_points;
    let (entry, argument, may_answer_rpc) = match input {
        Input::Start { disk, incarnation } => {
            let disk = data::decode_stored(machine, disk)?;
            return machine.call(
                host,
                entries.start,
                &[program.class, disk, Value::Int((*incarnation).into())],
            );
        }
        Input::Message { message, sender } => {
            let entry = if sender.is_client() { entries.request } else { entries.message };
            let sender = match sender.id.is_node() {
                true => node_name(machine, &program.node_names, sender.id)?,
                false => machine.new_str(sender.name().as_str().unwrap_or_default())?,
            };
            let source = (program.source_key, sender);
            let body = match message.packet() {
                Some(packet) => machine.unpack(packet, source)?,
                None => data::decode_object(machine, &message.body, Some(source))?,
            };
            (entry, body, message.in_reply_to() > Some(RPC_IDS_PER_START))
        }
        Input::Timer(name) => {
            let name = machine.new_str(name.as_str().unwrap_or_default())?;
            (entries.timer, name, false)
        }
        Input::Alarm => return machine.call(host, entries.alarm, &[]),
        Input::ChosenAlarm(position) => {
            return machine.call(host, entries.wake, &[Value::Int((*position).into())]);
        }
        Input::Synced => {
            let finished = Value::Int(host.syncs.finished);
            return machine.call(host, entries.sync, &[finished]);
        }
    };
    // Most events need nothing from the scheduler, and it is quicker to call their handler directly.
    let Some(method) = method.filter(|_| !may_answer_rpc) else {
        return machine.call(host, entry, &[argument]);
    };
    match machine.call(host, method, &[instance, argument])? {
        Value::None if matches!(machine.view(entries.ready), View::List([])) => Ok(Value::None),
        result if machine.type_name(result) == "coroutine" => machine.call(host, entries.run_task, &[result]),
        _ => machine.call(host, entries.run_ready, &[]),
    }
}

fn python_limits(limits: PerEventLimits) -> Limits {
    Limits {
        max_steps: limits.max_steps * PYTHON_STEPS_PER_STEP,
        max_allocated_bytes: limits.max_allocated_bytes,
        max_live_bytes: 2 * limits.max_value_bytes,
    }
}
