//! The types that [`#[sim::protocol]`](macro@crate::protocol) supplies when a lab has no settings, timers, facts or monitor
//! of its own.

use crate::ids::ActorId;
use crate::lab::Pothole;
use crate::parameter::Parameters;
use crate::protocol::{Fact, FactValues, Monitor, MonitorEvent, MonitorReport, Protocol, Timer};
use crate::time::{Span, Time};
use serde::Serialize;

/// The interface through which `#[sim::protocol]` reads a lab's settings. `#[derive(Settings)]` implements it from fields with
/// conventional names, such as `latency_min`, and `()` implements it for a lab that has no settings.
pub trait LabSettings: Sized {
    /// The bugs (potholes) that users can inject into the lab, taken from the settings field that is marked `#[potholes]`.
    const POTHOLES: &'static [Pothole] = &[];
    /// The parameter assignments that stop clients from sending requests automatically: `load=off` if the lab has a `load`
    /// switch.
    const QUIET: &'static [&'static str] = &[];

    /// Builds the settings from the run's parameter values. A lab that computes some fields from others, or must resolve
    /// conflicting values, defines an inherent `of` function, which is used instead.
    fn of(parameters: &Parameters) -> Self;

    /// The range of message latencies: `latency_min` to `latency_max`, or 2 to 8 ms without those fields.
    fn latency(&self) -> (Span, Span) {
        (Span::millis(2), Span::millis(8))
    }

    /// The range of fsync latencies: `sync_min` to `sync_max`, or zero without those fields.
    fn sync_latency(&self) -> (Span, Span) {
        (Span::ZERO, Span::ZERO)
    }
}

impl LabSettings for () {
    fn of(_: &Parameters) -> Self {}
}

/// The timer of a lab that needs at most one: `context.set_timer(Tick, Span::millis(50))`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TickTimer;

impl TickTimer {
    /// The timer's name, as used by the `fire` command.
    pub const NAMES: &'static [&'static str] = &["tick"];
}

impl Timer for TickTimer {
    fn pack(self) -> u64 {
        0
    }

    fn unpack(_: u64) -> Self {
        Self
    }

    fn name(self) -> &'static str {
        Self::NAMES[0]
    }
}

/// The fact type of a lab that reports no facts. It has no values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum NoFacts {}

impl Fact for NoFacts {
    fn name(&self) -> &'static str {
        match *self {}
    }

    fn values(&self) -> FactValues {
        match *self {}
    }

    fn sentence(&self, _: ActorId) -> String {
        match *self {}
    }
}

/// The monitor of a lab that has no invariants. The lab's client history is still checked against its guarantees.
#[derive(Clone, Copy, Debug)]
pub struct NoMonitor;

impl<P: Protocol> Monitor<P> for NoMonitor {
    fn new(_: &P::Settings, _: &Parameters) -> Self {
        Self
    }

    fn observe(
        &mut self,
        _: Time,
        _: ActorId,
        _: &MonitorEvent<'_, P>,
        _: Option<&P::Actor>,
        _: &mut MonitorReport,
    ) {
    }
}
