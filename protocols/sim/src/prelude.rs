//! The names that most of a lab's files need: `use sim::prelude::*;`.

pub use crate::client::{Client, OutstandingRequest, Requests};
pub use crate::collections::ordered::{SortedMap, SortedSet};
pub use crate::environment::random::KeyedRng;
pub use crate::kit::{
    ResponseStats, TickTimer, ToleratedFaults, UnsyncedWrites, join_as_prose_list, join_or_fallback,
    join_with, percent, pluralize, quote_client_result,
};
pub use crate::lab::roster::{ActorIcon, Roster, client_ids, node_ids};
pub use crate::lab::{ClusterLayout, CommandSpec, FaultClass, GuaranteeClaim, LabDescription, Quorum};
pub use crate::protocol::{Cluster, MonitorReport};
pub use crate::trace::timeline_data::{OperationOutcome, OperationRecord, Role, RoleCategory, Value};
pub use crate::view::ActorView;
pub use crate::{
    ActorId, ChunkedVec, OperationId, Parameters, Protocol, RecoveryInfo, Span, SyncId, Time, Trace,
    count_facts, sample_facts,
};
pub use serde::Serialize;
pub use std::collections::VecDeque;
pub use std::sync::Arc;

// These traits are imported only for their methods, so a lab can name its own enum `Message`.
pub use crate::protocol::Message as _;
pub use crate::trace::timeline_data::ToValue as _;
pub use rand::RngExt as _;

/// The prelude, plus the names that a lab's picture needs: `use sim::prelude::drawing::*;`.
pub mod drawing {
    pub use super::*;
    pub use crate::whiteboard::*;
}

/// The prelude, plus the names that a lab's figures need: `use sim::prelude::figures::*;`.
pub mod figures {
    pub use super::*;
    pub use crate::figure::{Axis, CurvePoint, FigureReproductionMethod, PlottedQuantity, ReferenceCurve};
    pub use crate::kit::Experiment;
}
