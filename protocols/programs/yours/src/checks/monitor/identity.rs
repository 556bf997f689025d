//! What the check of [every order](crate::every_order) needs from the monitor.

use super::Monitor;
use crate::languages::python::PythonChecker;

impl Monitor {
    /// A copy that never finds the cluster calm, so that nothing becomes overdue, and that leaves the program's invariants out.
    pub(crate) fn without_deadlines(&self) -> Self {
        let mut copy = Self { own_invariants: None, ..self.clone() };
        sim::Monitor::on_fault(&mut copy);
        copy
    }

    pub(crate) fn python_invariants(&self) -> Option<&PythonChecker> {
        self.own_invariants.as_ref()?.python()
    }

    /// Describes what the monitor's safety checks remember, other than what follows from the clients' history.
    pub(crate) fn write_identity(&self, bytes: &mut Vec<u8>) {
        if let Some(elections) = &self.elections {
            elections.write_identity(bytes);
        }
        match &self.algorithm {
            Some(algorithm) => algorithm.write_identity(bytes),
            // Only after a fault may a log repeat a message, or a log or a set have a value that was refused.
            None => {
                let is_lenient_after_fault =
                    self.workload == super::WorkloadKind::Kafka || self.workload.is_set_workload();
                bytes.push(u8::from(is_lenient_after_fault && self.health.is_faulty()));
            }
        }
    }
}
