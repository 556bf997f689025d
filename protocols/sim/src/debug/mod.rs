//! The types in which a lab answers the debugger's questions. None of them is part of a node's state or of the trace hash.

mod debuggee;
mod diff;
mod execution;
mod expression;
mod probe;
mod serialize;
mod tree;
mod values;
mod writer;

pub use debuggee::{Anchor, Debuggee, LineVisit, Operand, Provenance, ReadId};
pub use diff::changed_paths;
pub use execution::{Condition, Execution, Frame, LineStep, LineValue, SkipReason, SourceLine};
pub use expression::{CompiledExpression, EvaluationError, Expression};
pub(crate) use probe::ProbeSlot;
pub use probe::{Probe, SendCall, Watchpoint};
pub use tree::{Key, Path, Tree};
pub(crate) use values::write_inspector_fields;
pub use values::{Printed, Root, read};
pub use writer::{Container, TreeWriter};
