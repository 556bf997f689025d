//! Checks which isolation levels a history of transactions satisfies. Start with [`IsolationCheck`].
//!
//! - [`lattice`]: the models, their implications, the anomalies that rule them out, and their layout for drawing.
//! - [`history`]: [`TransactionHistory`], the compact representation of a history, and its [`TransactionHistoryBuilder`].

mod cycles;
mod dependency_graph;
pub(crate) mod evidence;
mod explain;
mod forced_orders;
mod full_check;
mod graph;
mod headline;
pub(crate) mod history;
pub mod lattice;
mod narrator;
mod read_write_index;
mod search;
mod weak;

pub use evidence::{
    AnomalyFinding, AnomalyProof, Dependency, DependencyReason, ExpectedInternalRead,
    VersionOrderCaseAnalysis,
};
pub use full_check::{
    IsolationCheck, IsolationReport, ModelVerdict, RequestedModels, UndecidedReason, WitnessOrder,
};
pub use history::{
    EventPositionAndTimestamp, HistoryFormatAssumptions, InitialValue, KeyDataType,
    LevelsRequiringSessionOrder, MicroOp, MicroOpInput, ObservedListHandle, ReadResult, Transaction,
    TransactionHistory, TransactionHistoryBuilder, TransactionHistoryError, TransactionInput,
};
pub use lattice::{Anomaly, CycleShape, ExtraOrderingEdges, Model, ModelSet, ModelStatus, ModelStatuses};
pub use narrator::explain_finding;
pub(crate) use search::DynamicTopologicalOrder;
