//! Runs a textbook algorithm's workload, on a machine that the nodes' program cannot reach.

use super::host::{new_group_dict, new_node_list, read_setting};
use super::program::{MODULE_NAME, TEXTBOOK_MODULE};
use super::{PYTHON_STEPS_PER_STEP, data, host::DetachedHost, program_error, python_limits};
use crate::actors::budgets::InvariantBudget;
use crate::algorithms::Configured;
use crate::algorithms::errors::WorkloadError;
use python::{Error, Host, Location, Machine, Module, Value};
use serde_json::Value as Json;
use sim::lab::code::ProgramError;
use sim::prelude::*;
use std::panic::{RefUnwindSafe, UnwindSafe};

/// A function of `workload.py`, and the workload's class that it drives.
type EntryPoint = (&'static str, &'static str);

/// The memory of one client's generator, or of the checker.
#[derive(Clone, Debug)]
pub(crate) struct WorkloadScript(Box<Machine>);

// Clones share only what is never changed in place.
impl UnwindSafe for WorkloadScript {}
impl RefUnwindSafe for WorkloadScript {}

impl WorkloadScript {
    pub const NEXT: EntryPoint = ("_next", "Client");
    pub const OBSERVE: EntryPoint = ("_observe", "Checker");

    /// Compiles a workload and runs its top level. An error that concerns the whole file has the line 0.
    pub fn load(source: &str) -> Result<Self, ProgramError> {
        let modules = [TEXTBOOK_MODULE, Module { name: "workload", source: include_str!("workload.py") }];
        let compiled =
            python::Program::compile(source, &modules).map_err(|error| program_error(&error, 1))?;
        let mut machine = Machine::new(&compiled, python_limits(InvariantBudget::limits(Time::ZERO)));
        machine
            .run_top_level(&mut DetachedHost::at_top_level(), MODULE_NAME)
            .map_err(|error| program_error(&error, 1))?;
        let script = Self(Box::new(machine));
        script.find(Self::NEXT).and(script.find(Self::OBSERVE)).map_err(|text| ProgramError {
            line: 0,
            column: 0,
            text,
        })?;
        Ok(script)
    }

    /// Each line that reads a name which nothing defines, with that name.
    pub fn undefined_names(&self) -> Vec<(u32, &str)> {
        self.0.undefined_names(|_| MODULE_NAME)
    }

    pub fn write_identity(&self, bytes: &mut Vec<u8>) {
        self.0.write_identity(Value::None, true, bytes);
    }

    fn find(&self, (function, class): EntryPoint) -> Result<(Value, Value), String> {
        let found = self.0.global("workload", function).zip(self.0.global(MODULE_NAME, class));
        found.ok_or_else(|| format!("the workload needs “from workload import *” and a “class {class}”"))
    }

    /// Returns the entry point's result, and the steps that it took.
    pub fn call(
        &mut self,
        entry_point: EntryPoint,
        arguments: &Json,
        configured: &Configured,
        now: Time,
        random: Option<KeyedRng>,
    ) -> Result<(Json, u64), WorkloadError> {
        let (function, class) = self.find(entry_point).map_err(WorkloadError::of_class)?;
        let limits = InvariantBudget::limits(now);
        let (machine, mut host) = (&mut *self.0, WorkloadHost { configured, now, random });
        machine.begin_event(python_limits(limits));
        let mut run = || -> Result<(Json, u64), Error> {
            let arguments = data::decode(machine, arguments)?;
            let result = machine.call(&mut host, function, &[class, arguments])?;
            let (result, _) = data::encode(machine, result, limits.max_value_bytes)?;
            machine.end_event(&[])?;
            Ok((result, machine.usage().steps / PYTHON_STEPS_PER_STEP))
        };
        run().map_err(|error| WorkloadError::of_exception(&error, program_error(&error, 1).text))
    }
}

struct WorkloadHost<'a> {
    configured: &'a Configured,
    now: Time,
    /// The checker has no random numbers.
    random: Option<KeyedRng>,
}

impl Host for WorkloadHost<'_> {
    fn print(&mut self, _: &str, _: Location<'_>) -> Result<(), Error> {
        Ok(())
    }

    fn random(&mut self) -> u64 {
        self.random.as_mut().map_or(0, |random| random.random())
    }

    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        args: &[Value],
        _: Location<'_>,
    ) -> Result<Value, Error> {
        match (name, args) {
            ("now", _) => Ok(Value::Int(i64::try_from(self.now.0 / 1_000_000).unwrap_or(i64::MAX))),
            ("nodes", _) => new_node_list(machine, &[], self.configured.node_count(), None),
            ("groups" | "replicated_groups", _) => {
                let groups = self.configured.group_plan().resolve(self.configured.node_count());
                new_group_dict(machine, &groups, name == "replicated_groups")
            }
            ("setting", &[id]) => read_setting(machine, Some(self.configured), id),
            _ => Err(Error::exception("RuntimeError", format!("a workload cannot call {name}()"))),
        }
    }
}
