//! The metrics computed from a run.

use super::{Fact, Invariant};
use sim::prelude::*;

sim::measures! {
    |trace, _end|

    /// The number of statements that succeeded.
    statements = count_facts!(trace, Fact::Receives { .. });
    /// The number of statements that had to wait for another transaction.
    waits = count_facts!(trace, Fact::Waits { .. });
    /// The number of kinds of anomaly that the checker found.
    anomalies = trace.violations.iter().filter(|violation| violation.invariant < Invariant::SerialOrder as usize).count() as f64;
    /// The number of statements that got an error.
    errors = count_facts!(trace, Fact::ReceivesError { .. });
}
