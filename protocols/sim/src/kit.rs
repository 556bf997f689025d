//! The kit: the parts that most labs need, so that a lab has only its protocol to write. It provides common settings,
//! standard measures, helpers for disks, monitors and clients, and support code for the derive macros.
//!
//! `protocols/sim/tests/kit.rs` has an example of each derive.

pub mod inspector;
pub mod monitor;
pub mod open_loop;
pub(crate) mod routing;

use crate::ids::{ActorId, SyncId};
use crate::lab::parameter::Parameters;
use crate::protocol::Protocol;
use crate::protocol::context::Context;
use crate::time::{Span, Time};
use crate::trace::Trace;
use crate::trace::timeline_data::{OperationOutcome, OperationRecord};
use serde::Serialize;

mod charts;
mod defaults;
mod experiment;
mod faults;
mod lists;
mod lookup;
mod measures;
mod notes;
mod pictures;
mod sending;
mod showing;
mod slots;

pub use charts::points_with_index_as_x;
pub use defaults::{LabSettings, NoFacts, NoMonitor, TickTimer};
pub use experiment::Experiment;
pub use faults::ToleratedFaults;
pub use lists::{join_or_fallback, join_with};
pub use measures::{IntervalTracker, Samples, percent};
pub use text::english::{
    capitalized, join_as_prose_list, ordinal, plural_form, pluralize, quote_client_result,
    with_indefinite_article,
};

/// Settings that many labs share. To use one, name a field after it and give its default, as in `#[common(10ms)]`.
pub mod common {
    use crate::lab::parameter::Parameter;
    use crate::time::Span;

    const MAX_CONFIGURABLE_LATENCY: Span = Span::secs(10);

    /// The minimum one-way network latency.
    pub const LATENCY_MIN: Parameter = Parameter::span(
        "latency_min",
        Span::millis(2),
        Span::ZERO,
        MAX_CONFIGURABLE_LATENCY,
        "The shortest time that a message takes to arrive.",
    );
    /// The maximum one-way network latency.
    pub const LATENCY_MAX: Parameter = Parameter::span(
        "latency_max",
        Span::millis(8),
        Span::ZERO,
        MAX_CONFIGURABLE_LATENCY,
        "The longest time that a message takes to arrive.",
    );
    /// The minimum duration of a disk sync.
    pub const SYNC_MIN: Parameter = Parameter::span(
        "sync_min",
        Span::millis(1),
        Span::ZERO,
        MAX_CONFIGURABLE_LATENCY,
        "The shortest time that a disk takes to sync.",
    );
    /// The maximum duration of a disk sync.
    pub const SYNC_MAX: Parameter = Parameter::span(
        "sync_max",
        Span::millis(4),
        Span::ZERO,
        MAX_CONFIGURABLE_LATENCY,
        "The longest time that a disk takes to sync.",
    );
    /// The setting for how long a node takes to handle one event, such as a message or a timer.
    pub const PROCESSING_TIME: Parameter = Parameter::span(
        "processing_time",
        Span::micros(20),
        Span::ZERO,
        Span::secs(1),
        "How long a node takes to handle one event.",
    );
    /// Whether clients generate requests automatically.
    pub const LOAD: Parameter = Parameter::switch(
        "load",
        true,
        "Clients send requests automatically, in addition to the ones that you send.",
    );
    /// A client's mean think time between a response and its next request.
    pub const THINK_TIME: Parameter = Parameter::span(
        "think_time",
        Span::millis(300),
        Span::millis(1),
        Span::secs(600),
        "The average pause between a response and the client's next request.",
    );
    /// The percentage of generated requests that are reads.
    pub const READS_SHARE: Parameter = Parameter::integer(
        "reads_share",
        40,
        0,
        100,
        "%",
        "The percentage of automatic client requests that are reads.",
    );
    /// A client's retry timeout.
    pub const TIMEOUT: Parameter = Parameter::span(
        "timeout",
        Span::millis(500),
        Span::millis(5),
        Span::secs(60),
        "How long a client waits for a response before it retries.",
    );
    /// The deadline after which a client abandons a request.
    pub const CLIENT_DEADLINE: Parameter = Parameter::span(
        "client_deadline",
        Span::secs(3),
        Span::millis(10),
        Span::secs(600),
        "How long a client keeps retrying. After that it gives up, and the request's outcome is unknown.",
    );
}

/// A type that can be read from a parameter value, and so can be a field of a struct with `#[derive(Settings)]`.
pub trait Setting {
    /// Reads the current value of the setting `id`.
    fn read(parameters: &Parameters, id: &str) -> Self;
}

impl Setting for bool {
    fn read(parameters: &Parameters, id: &str) -> Self {
        parameters.get_switch(id)
    }
}

impl Setting for Span {
    fn read(parameters: &Parameters, id: &str) -> Self {
        parameters.get_span(id)
    }
}

macro_rules! counts {
    ($($kind:ty),*) => {$(
        impl Setting for $kind {
            fn read(parameters: &Parameters, id: &str) -> Self {
                parameters.get_integer(id).try_into().unwrap_or_default()
            }
        }
    )*};
}

counts!(u8, u16, u32, u64, i64);

/// Joins two lists whose lengths add up to `N`, for the derive macros.
#[doc(hidden)]
pub const fn concat<T: Copy, const N: usize>(first: &[T], second: &[T]) -> [T; N] {
    let mut all = [if first.is_empty() { second[0] } else { first[0] }; N];
    let mut at = 0;
    while at < N {
        all[at] = if at < first.len() { first[at] } else { second[at - first.len()] };
        at += 1;
    }
    all
}

// --- disks ---

/// Tracks a node's disk writes that are not yet durable. It can delay a message until they are, so that the node never
/// acknowledges something that a crash could undo.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct UnsyncedWrites(Option<SyncId>);

impl UnsyncedWrites {
    /// Writes to the disk and starts a sync.
    pub fn write_and_sync<P: Protocol>(&mut self, write: P::Write, context: &mut Context<'_, P>) {
        context.write(write);
        self.0 = Some(context.sync());
    }

    /// Marks all writes as durable if `sync` is the latest sync that was started. Call this on
    /// [`Event::Synced`](crate::Event::Synced).
    pub fn on_synced(&mut self, sync: SyncId) {
        self.0.take_if(|last| *last == sync);
    }

    /// The sync that will make all writes so far durable, or `None` if they already are.
    pub fn pending_sync(self) -> Option<SyncId> {
        self.0
    }

    /// Sends a message as soon as all writes so far are durable.
    pub fn send_after_sync<P: Protocol>(
        self,
        to: ActorId,
        message: P::Message,
        context: &mut Context<'_, P>,
    ) {
        match self.0 {
            Some(sync) => context.send_after_sync(sync, to, message),
            None => context.send(to, message),
        }
    }
}

/// Aborts a node whose disk has failed or is full. `is_disk_full` only selects the reason that is reported. Real systems abort
/// too, because the node cannot tell which of its unsynced writes have been lost.
pub fn abort_on_disk_failure<P: Protocol>(is_disk_full: bool, context: &mut Context<'_, P>) {
    let reason = if is_disk_full { "its disk is full" } else { "its disk failed" };
    context.assert_or_abort(false, || reason.to_owned());
}

/// Returns the low 32 bits of a request or lease number, which is the part shown to users. The high 32 bits count the node's
/// restarts; see [`RecoveryInfo::first_request_number`](crate::RecoveryInfo::first_request_number).
pub fn strip_incarnation_bits(number: u64) -> u64 {
    number & u64::from(u32::MAX)
}

// --- measures ---

/// Counts the facts (events that actors reported) in `trace` whose name is `name`.
pub fn count_facts_named(trace: &Trace, name: &str) -> f64 {
    trace.facts.iter().filter(|fact| fact.name == name).count() as f64
}

/// Throughput and latency statistics for a run's client operations.
#[derive(Clone, Debug)]
pub struct ResponseStats {
    /// The latencies of the successful operations in nanoseconds, sorted.
    sorted_latencies_nanos: Vec<u64>,
    finished_operation_count: f64,
    run_seconds: f64,
    messages_sent: f64,
}

impl ResponseStats {
    /// Collects the statistics of a run that lasted until `end`. `is_success` says whether an operation counts as successful.
    pub fn from_trace(trace: &Trace, end: Time, is_success: impl Fn(&OperationRecord) -> bool) -> Self {
        let operations = &trace.timeline.operations;
        let answered = operations.iter().filter(|operation| is_success(operation));
        let mut sorted_latencies_nanos: Vec<u64> =
            answered.filter_map(|operation| Some(operation.completed?.since(operation.invoked).0)).collect();
        sorted_latencies_nanos.sort_unstable();
        Self {
            sorted_latencies_nanos,
            finished_operation_count: operations
                .iter()
                .filter(|operation| operation.outcome != OperationOutcome::Pending)
                .count() as f64,
            run_seconds: end.seconds(),
            messages_sent: trace.timeline.arrows.len() as f64,
        }
    }

    /// The number of successful operations.
    pub fn success_count(&self) -> f64 {
        self.sorted_latencies_nanos.len() as f64
    }

    /// Successful operations per second.
    pub fn successes_per_second(&self) -> f64 {
        self.success_count() / self.run_seconds
    }

    /// The percentage of finished operations that were successful.
    pub fn success_percent(&self) -> f64 {
        100.0 * self.success_count() / self.finished_operation_count
    }

    /// The given latency percentile of the successful operations, in milliseconds.
    pub fn latency_percentile_ms(&self, percent: usize) -> f64 {
        percentile_ms(&self.sorted_latencies_nanos, percent * 10)
    }

    /// The number of messages sent per successful operation.
    pub fn messages_per_success(&self) -> f64 {
        self.messages_sent / self.success_count()
    }
}

/// Returns a percentile of the durations in `sorted_nanos`, in milliseconds, or NaN if there are none. `per_mille` is the rank in
/// thousandths: 500 gives the median, and 990 the 99th percentile.
pub fn percentile_ms(sorted_nanos: &[u64], per_mille: usize) -> f64 {
    let place = (sorted_nanos.len() * per_mille).div_ceil(1_000).saturating_sub(1);
    sorted_nanos.get(place).map_or(f64::NAN, |nanos| *nanos as f64 / 1e6)
}
