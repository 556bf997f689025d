//! What the check of [every order](crate::every_order) needs from a Python node.

use super::host::DetachedHost;
use super::{PythonNode, PythonProgram, python_limits};
use crate::actors::limits::EVENT_LIMITS_AT_RUN_START;
use python::Dependence;

impl PythonNode {
    /// Makes the node's future independent of the time and of the random numbers that it draws, unless it observes them.
    pub fn forget_time(&mut self, program: &PythonProgram) {
        let machine = &mut self.machine;
        machine.begin_event(python_limits(EVENT_LIMITS_AT_RUN_START));
        let outcome = machine.call(&mut DetachedHost::at_top_level(), program.entry_points.forget_time, &[]);
        debug_assert!(outcome.is_ok(), "{outcome:?}");
        machine.use_unknown_values();
    }

    /// What the node's handlers have depended on since it forgot the time.
    pub fn dependence(&self) -> Dependence {
        self.machine.dependence()
    }

    /// Grows whenever a handler awaits a later `flush`.
    pub fn last_awaited_sync(&self) -> i64 {
        self.syncs.last_awaited
    }

    pub fn write_identity(&self, with_serials: bool, bytes: &mut Vec<u8>) {
        self.machine.write_identity(self.instance, with_serials, bytes);

        // Once every sync has finished, their numbers make no difference.
        if self.syncs.finished < self.syncs.started {
            bytes.extend(self.syncs.started.to_le_bytes());
            bytes.extend(self.syncs.last_awaited.max(self.syncs.finished).to_le_bytes());
        }
    }

    /// The nominal size of the memory that the node does not share with `parent`, or else with the top level.
    pub fn bytes_apart_from(&self, parent: Option<&Self>, program: &PythonProgram) -> u64 {
        self.machine.bytes_apart_from(parent.map_or(&program.machine, |parent| &parent.machine))
    }
}
