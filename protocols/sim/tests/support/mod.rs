//! Shared helpers for the kernel's tests: boilerplate for small protocols, and a wrapper for starting, advancing and
//! inspecting a run.

#![allow(dead_code, reason = "each test program uses a part of this")]
#![allow(unused_imports, unused_macros, reason = "as above")]

pub mod chatter;
pub mod puppet;

use sim::command::chaos::ChaosLevel;
use sim::command::parse_timed_command;
use sim::lab::{RunSetup, StopReason};
use sim::protocol::{MonitorEvent, MonitorReport};
use sim::trace::EventKind;
use sim::{
    ActorId, Event, Fact, Monitor, Parameters, Protocol, RunPosition, Simulation, Time, TimedCommand, Trace,
    TraceRecorder, World,
};
use std::sync::Arc;

/// A monitor that checks nothing.
#[derive(Clone)]
pub struct Silent;

impl<P: Protocol> Monitor<P> for Silent {
    fn new(_: &P::Settings, _: &Parameters) -> Self {
        Silent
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

/// The fact type of a protocol that reports no facts.
#[derive(Clone, Debug, serde::Serialize)]
pub enum NoFact {}

impl Fact for NoFact {
    fn name(&self) -> &'static str {
        match *self {}
    }
    fn values(&self) -> smallvec::SmallVec<sim::trace::timeline_data::Value, 3> {
        match *self {}
    }
    fn sentence(&self, _: ActorId) -> String {
        match *self {}
    }
}

/// Expands to the first argument if it is given, and otherwise to the second.
#[macro_export]
macro_rules! first {
    (, $other:expr) => {
        $other
    };
    ($one:expr, $other:expr) => {
        $one
    };
}

/// Generates the lab metadata for a minimal protocol, with optional parameters and verbs.
#[macro_export]
macro_rules! minimal {
    ($id:literal $(, parameters: $parameters:expr)? $(, verbs: $verbs:expr)?) => {
        const ABOUT: sim::lab::LabDescription = sim::lab::LabDescription {
            id: $id,
            title: $id,
            subtitle: "a sketch",
            family: "sketches",
            source: "",
            summary: "",
            revision: 1,
            lesson: "",
            model: "",
            version: "",
        };
        fn parameters() -> &'static [sim::Parameter] {
            $crate::first!($($parameters)? , &[])
        }
        fn potholes() -> &'static [sim::lab::Pothole] {
            &[]
        }
        fn verbs() -> &'static [sim::lab::CommandSpec] {
            $crate::first!($($verbs)? , &[])
        }
        fn measures() -> &'static [sim::lab::MeasureSpec] {
            &[]
        }
        fn claims(_: &sim::Parameters) -> Vec<sim::lab::GuaranteeClaim> {
            Vec::new()
        }
        fn measure(_: &sim::Trace, _: sim::Time) -> Vec<f64> {
            Vec::new()
        }
        fn view(_: sim::ActorId, _: Option<&Self::Actor>, _: &Self::Durable, _: &mut sim::view::ActorView) {}
    };
}

/// Defines an enum of timers without payloads: `timers!(Timer: Beat = "beat", Retry = "retry")`.
#[macro_export]
macro_rules! timers {
    ($name:ident: $($timer:ident = $word:literal),+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[doc = "The timers."]
        pub enum $name {
            $(#[doc = $word] $timer),+
        }
        impl sim::protocol::Timer for $name {
            fn pack(self) -> u64 {
                self as u64
            }
            fn unpack(packed: u64) -> Self {
                [$($name::$timer),+][packed as usize]
            }
            fn name(self) -> &'static str {
                match self {
                    $($name::$timer => $word),+
                }
            }
        }
    };
}

/// Defines an undocumented verb for a client or a node.
pub const fn verb(name: &'static str, client: bool) -> sim::lab::CommandSpec {
    sim::lab::CommandSpec { name, usage: "", doc: "", client }
}

/// A cluster and its trace.
#[derive(Clone)]
pub struct Run<P: Protocol> {
    pub world: World<P>,
    pub trace: Trace,
}

/// Builds a run's setup from `PARAM=VALUE` assignments and `TIME COMMAND` lines.
pub fn setup<P: Protocol>(seed: u64, set: &[&str], commands: &[&str]) -> RunSetup {
    let mut parameters = Parameters::defaults(P::parameters());
    for assignment in set {
        parameters.assign(assignment).unwrap_or_else(|why| panic!("{assignment}: {why}"));
    }
    RunSetup {
        parameters,
        seed,
        chaos: ChaosLevel::None,
        end: Time::millis(60_000),
        commands: list(commands),
    }
}

/// Parses commands. Those at `0s` are scheduled after all actors have started, so that they have targets.
pub fn list(commands: &[&str]) -> Arc<[TimedCommand]> {
    let parsed =
        commands.iter().map(|text| parse_timed_command(text).unwrap_or_else(|why| panic!("{text}: {why}")));
    let mut commands: Vec<TimedCommand> = parsed.collect();
    for timed in &mut commands {
        if timed.at == RunPosition::START {
            timed.at = RunPosition::end_of(Time::ZERO);
        }
    }
    commands.sort_by_key(|timed| timed.at);
    commands.into()
}

impl<P: Protocol> Run<P> {
    pub fn new(set: &[&str], commands: &[&str]) -> Self {
        Self::of(setup::<P>(1, set, commands))
    }

    pub fn of(setup: RunSetup) -> Self {
        Self { world: World::new(setup), trace: Trace::default() }
    }

    /// Advances the run to `millis`, including all events at that time.
    pub fn to(&mut self, millis: u64) -> StopReason {
        self.world.advance(
            RunPosition::end_of(Time::millis(millis)),
            10_000_000,
            &mut TraceRecorder::for_trace(&mut self.trace),
        )
    }

    pub fn after(mut self, millis: u64) -> Self {
        self.to(millis);
        self
    }

    /// Describes the outcome of each message, in the order sent.
    pub fn ends(&self) -> Vec<&'static str> {
        self.trace.timeline.arrows.iter().map(|arrow| arrow.end.description()).collect()
    }

    /// The commands that had no effect.
    pub fn idle_commands(&self) -> Vec<String> {
        self.trace.timeline.marks.iter().filter(|m| m.nothing_to_do).map(|m| m.text.to_string()).collect()
    }

    /// When messages were handled, in milliseconds.
    pub fn deliveries(&self) -> Vec<u64> {
        let delivered = self.trace.events.iter().filter(|e| matches!(e.kind, EventKind::Deliver(_)));
        delivered.map(|e| e.at.0 / 1_000_000).collect()
    }
}
