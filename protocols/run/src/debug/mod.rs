//! The debugger's queries. Each replays a part of the run on demand, so a run records nothing for them and they cannot change it.
//!
//! A function that returns its answer replays at most the stretch from one checkpoint. The others return a [`Query`], which the
//! caller advances in slices.

mod history;
mod line_runs;
mod origin;
mod probing;
mod query;
mod replay;
mod scan;
mod stepping;
mod values;
mod watch;

pub use history::{Cause, Change, History, HistoryQuery, history};
pub use line_runs::{LineRun, LineRuns, line_runs};
pub use origin::{Hop, Input, Origin, Source, Subject, origin, responses};
pub use query::{Query, Recording};
pub(crate) use replay::Replay;
pub use sim::debug::*;
pub use stepping::{Position, Stepper};
pub use values::{
    ActorValues, Location, MessageValue, message, messages_of, output_of, value_after, values_after,
};
pub use watch::{NodeValue, WatchError, Watched, describe_event, evaluate, watch};
