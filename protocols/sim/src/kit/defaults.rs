//! The types that [`#[sim::protocol]`](macro@crate::protocol) supplies when a lab has no settings, timers, facts or monitor
//! of its own.

use crate::ids::ActorId;
use crate::lab::Pothole;
use crate::lab::parameter::Parameters;
use crate::protocol::{Fact, FactValues, Monitor, MonitorEvent, MonitorReport, Protocol, Timer};
use crate::time::{Span, Time};
use serde::Serialize;

/// The interface through which `#[sim::protocol]` reads a lab's settings. `#[derive(Settings)]` implements it from fields with
/// conventional names, such as `latency_min`, and `()` implements it for a lab that has no settings.
pub trait LabSettings: Sized {
    /// The bugs (potholes) that users can inject into the lab, taken from the settings field that is marked `#[potholes]`.
    const POTHOLES: &'static [Pothole] = &[];
    /// The `PARAM=VALUE` assignments that stop clients from sending requests automatically. This is `load=off` if the lab has a
    /// `load` switch, and empty by default.
    const NO_LOAD_SETTINGS: &'static [&'static str] = &[];

    /// Builds the settings from the run's parameter values. If the settings type has an inherent function named `of`, that one is
    /// used instead. A lab defines one to compute some fields from others, or to resolve conflicting values.
    fn of(parameters: &Parameters) -> Self;

    /// The minimum and maximum message latency. These are the fields `latency_min` and `latency_max` if the settings struct has
    /// them, and otherwise 2 and 8 ms.
    fn latency(&self) -> (Span, Span) {
        (Span::millis(2), Span::millis(8))
    }

    /// The minimum and maximum fsync latency. These are the fields `sync_min` and `sync_max` if the settings struct has them, and
    /// otherwise zero.
    fn sync_latency(&self) -> (Span, Span) {
        (Span::ZERO, Span::ZERO)
    }
}

impl LabSettings for () {
    fn of(_: &Parameters) -> Self {}
}

/// A ready-made timer type for a lab that needs at most one timer: `context.set_timer(TickTimer, Span::millis(50))`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TickTimer;

impl TickTimer {
    /// The timer names that the `fire` command accepts. The only one is `tick`.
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

/// The [`Fact`] type for a lab whose actors report no events of their own. It is an empty enum.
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

/// A monitor that checks nothing, for a lab that declares no invariants. Consistency guarantees such as linearizability are still
/// checked, because they need only the clients' history.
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
