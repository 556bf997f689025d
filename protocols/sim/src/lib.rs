//! A deterministic simulator for distributed protocols: virtual time, nodes, a network, disks, clocks, faults and a trace.
//!
//! The simulator knows no particular protocol, checker or user interface. It never uses the wall clock, threads, I/O or the
//! iteration order of a hash map, so the same inputs always produce the same run.
//!
//! A *lab* is a protocol with its settings, guarantees and pictures. `web/manual/rust-lab.md` is a step-by-step guide to writing
//! one, and these pages are its reference.
//!
//! # Where to start
//!
//! | to | use |
//! |-|-|
//! | Write a protocol as handlers over plain state | [`Protocol`], and [`#[protocol]`](macro@protocol), which generates the items that you leave out |
//! | Handle a message, a timer or a finished disk sync | [`Event`], and the derives [`Message`](derive@Message) and [`Timer`](derive@Timer) |
//! | Send, set a timer, write to disk or record a client's operation | [`Context`] |
//! | Declare settings and planted bugs | [`Settings`] and [`Potholes`] |
//! | Check the nodes' state | [`Fact`](derive@Fact), [`Invariants`] and [`Monitor`] |
//! | Show the nodes' state | [`ActorView`](view::ActorView) and [`Whiteboard`](whiteboard::Whiteboard) |
//! | Run a cluster and inspect it | [`Lab`], [`Simulation`], [`ClusterView`] and [`Trace`] |
//!
//! The `potholes` crate opens your lab in the window, `conformance` tests it, and `run` checks a single run.
//!
//! # Example
//!
//! In this lab, n1 floods a rumour to the other nodes. A partition keeps it from n3.
//!
//! ```
//! use sim::prelude::*;
//! use sim::{Lab, RunPosition, TraceRecorder};
//!
//! #[derive(Clone, Debug)]
//! struct Flood;
//!
//! #[derive(Clone, Debug, serde::Serialize, sim::Message)]
//! enum Message {
//!     Rumour,
//! }
//!
//! #[sim::protocol(id = "flood", nodes = 3, clients = 0)]
//! impl Protocol for Flood {
//!     /// Whether the node has heard the rumour.
//!     type Actor = bool;
//!
//!     fn start(_: &(), _: RecoveryInfo, context: &mut Context<'_>) -> bool {
//!         if context.me() == ActorId::node(1) {
//!             context.set_timer(TickTimer, Span::millis(100));
//!         }
//!         false
//!     }
//!
//!     fn handle(has_heard: &mut bool, _: Event, context: &mut Context<'_>) {
//!         if !std::mem::replace(has_heard, true) {
//!             (1..=3).for_each(|node| context.send(ActorId::node(node), Message::Rumour));
//!         }
//!     }
//!
//!     fn view(_: ActorId, has_heard: Option<&bool>, _: &(), view: &mut ActorView) {
//!         view.badge = if has_heard == Some(&true) { "heard" } else { "" }.to_owned();
//!     }
//! }
//!
//! let end = Time::millis(1_000);
//! let mut cluster = LAB.start(sim::lab::RunSetup {
//!     parameters: Parameters::defaults(LAB.parameters()),
//!     seed: 1,
//!     chaos: sim::command::chaos::ChaosLevel::None,
//!     end,
//!     commands: [sim::command::parse_timed_command("50ms partition n1 n2 | n3").expect("a valid command")].into(),
//! });
//! cluster.advance(RunPosition::end_of(end), u64::MAX, &mut TraceRecorder::discarding());
//! let badges: Vec<String> = cluster.view().actors.iter().map(|actor| actor.badge.clone()).collect();
//! assert_eq!(badges, ["heard", "heard", ""]);
//! ```
//!
//! # Modules by topic
//!
//! | module | contents |
//! |-|-|
//! | [`prelude`] | the imports that a small lab needs |
//! | [`time`], [`ids`] | [`Time`] and [`Span`]; [`ActorId`] (`n1`, `c1`), [`MessageId`], [`OperationId`] and [`EventId`] |
//! | [`protocol`](mod@protocol) | the traits that a protocol implements, the [`Event`]s that it handles, and a handler's [`Context`] |
//! | [`command`] | the [`Command`]s that users, scripts, lessons and fault injection apply to a run, and their parser |
//! | [`names`] | the titles of a lab's IDs, and their former names |
//! | [`whiteboard`], [`rules`] | the lab's picture; its rule card |
//! | [`kit`] | helpers that labs share, such as common settings, the standard faults and metrics |
//! | [`client`] | a client that sends requests, retries them and eventually gives up |
//! | [`lab`] | the type-erased [`Lab`] and [`Simulation`], and a lab's metadata, settings, roster and program |
//! | [`figure`] | time-series charts of a run, and published figures that a lab reproduces |
//! | [`view`], [`trace`] | the cluster at one moment; the complete record, with its hash and the timeline's data |
//! | [`world`] | the simulation engine |
//! | [`environment`] | the simulated clocks, disks and sites, and seeded randomness |
//! | [`collections`] | ordered maps and sets, and lists that are cheap to copy |

extern crate self as sim;

pub mod client;
pub mod collections;
pub mod command;
pub mod debug;
pub mod environment;
pub mod figure;
pub mod ids;
pub(crate) mod kernel;
pub mod kit;
pub mod lab;
pub mod names;
pub mod prelude;
pub mod protocol;
pub mod rules;
pub mod time;
pub mod trace;
pub mod view;
pub mod whiteboard;
pub mod world;

pub use collections::chunked_vec::ChunkedVec;
pub use command::{Command, TimedCommand};
pub use derive::{
    Actor, Choice, Display, Fact, Invariants, Measures, Message, Potholes, Settings, Timer, ToValue, protocol,
};
pub use ids::{ActorId, EventId, MessageId, OperationId, SyncId};
pub use lab::code::{ProgramError, ProgramSource};
pub use lab::parameter::{Parameter, ParameterValue, Parameters};
pub use lab::{Lab, LabInfo, LabList, ProtocolLab, Simulation};
pub use protocol::context::Context;
pub use protocol::{Event, Fact, Message, Monitor, Protocol, RecoveryInfo};
pub use rand;
pub use time::{RunPosition, Span, Time};
pub use trace::timeline_data::TimelineData;
pub use trace::{Trace, TraceRecorder};
pub use view::ClusterView;
pub use world::World;
