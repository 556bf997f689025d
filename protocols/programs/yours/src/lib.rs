//! A lab whose nodes run a program written by the learner.
//!
//! The lab is [`LAB`], and a run carries its program as a [`sim::ProgramSource`]. A lab that is written in Rust does not need this
//! crate.
//!
//! Every node runs the same program, which has one handler per kind of event. The program sees only what a real node would see,
//! and has no access to the simulator. Its state is a plain value, so time travel, branches, searches and links work as they do
//! for any other protocol.
//!
#![doc = include_str!("example.md")]
//!
//! # Programs ([`languages::program`])
//! A program is a Python `class Node` (see `web/manual/python.md`), or a Rhai script in which `this` holds the node's in-memory state. The
//! examples below are in Rhai.
//!
//! | function | when |
//! |-|-|
//! | `start(disk)` | the node starts, or restarts after a crash; `disk` holds what it persisted |
//! | `request(r)` | a client request arrives, with `r.type`, `r.src` and the workload's own fields |
//! | `message(m)` | a message arrives from another node or a service; `m.src` is the sender |
//! | `timer(name)` | a timer fires |
//!
//! # Built-in functions ([`languages::host_api`])
//! `send(node, #{ type: "hello" })`, `reply(r, #{ value: 7 })`, `fail(r, 22, "why")`, `set_timer(name, milliseconds)`,
//! `cancel_timer(name)`, `write(key, value)`, `flush()` and `log(text)` perform actions. `me()`, `nodes()`, `others()`, `now()`
//! and `random(6)` return values. A message sent after `flush()` is held until all earlier writes are durable.
//!
//! # Workloads ([`settings::WorkloadKind`])
//! The workloads and the message format are Maelstrom's, so a program can be ported to any language and run with `potholes node`.
//!
//! # External programs ([`external`])
//! The nodes can run any executable that speaks Maelstrom's protocol instead, with the same workloads and checks.
//!
//! # Limits
//! A program may come from anybody's link, so everything that it does is metered. A node that exceeds a limit stops, with a
//! sentence that names the limit and the line. `web/manual/limits.md` lists the limits, and `limits.rs` and `budgets.rs` define
//! them. `errors.rs` turns the text of an error into the explanation that users see.

mod actors;
pub mod algorithms;
pub mod checks;
mod compare;
mod display;
mod every_order;
pub mod external;
mod lab;
pub mod languages;
mod programs;
pub mod settings;

use actors::client::WorkloadClient;
pub use actors::fact::Fact;
use actors::message::Message;
use actors::node::Node;
pub use actors::service::ServiceActor;
use languages::program::Program;
pub use languages::python::{PYTHON_MODULE, Traceback};
use settings::Settings;
use sim::environment::network::Network;
use sim::lab::code::{ProgramError, ProgramTimers};
use sim::prelude::*;
use sim::protocol::ActorCounts;

// `#[sim::protocol]` finds these modules by name.
use actors::client;
pub use actors::storage::{Storage, WriteRecord};
use checks::{invariants, monitor, scan};
use display::{measure, names, view, whiteboard};

/// The protocol whose nodes run the learner's program.
#[derive(Clone, Debug)]
pub struct UserProgramProtocol;

/// The contents of a node's disk as JSON values by key, as returned by [`Storage::to_json`].
pub type JsonDisk = SortedMap<Arc<str>, Arc<serde_json::Value>>;

/// A disk write that sets `key` to a JSON value, for code outside this crate. Nodes use [`WriteRecord`], into which it can be
/// converted.
#[derive(Clone, Debug, Serialize)]
pub struct JsonDiskWrite {
    pub key: Arc<str>,
    pub value: Arc<serde_json::Value>,
}

#[derive(Clone, Debug, Serialize, sim::Actor)]
pub enum Actor {
    Node(Box<Node>),
    Client(Box<Client<WorkloadClient>>),
    Service(ServiceActor),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// A timer set by the learner's program, as an index into the node's list of timer names.
    #[shown]
    Timer(u16),
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    without(arrangement, figures),
    verbs = actors::client::USER_COMMANDS,
    code_words = languages::host_api::API_REFERENCE,
    roles = ["leader"],
    parse_verb = WorkloadClient::read
)]
impl Protocol for UserProgramProtocol {
    type Durable = Storage;
    type Write = WriteRecord;

    const NODE_COMPARATOR: Option<sim::lab::compare::NodeComparator<Actor>> =
        Some(compare::compare_node_states);

    fn setting_warnings(parameters: &Parameters) -> Vec<String> {
        lab::setting_warnings(&Settings::of(parameters))
    }

    fn model(parameters: &Parameters) -> &'static str {
        Settings::read(parameters).workload.workload().checker_model_name()
    }

    fn variant(parameters: &Parameters) -> Option<sim::protocol::Variant> {
        let lab: &dyn sim::Lab = algorithms::Algorithm::of(parameters)?;
        Some(sim::protocol::Variant { names: lab.names(), verbs: lab.verbs(), invariants: lab.invariants() })
    }

    fn check_verb_under(settings: &Settings, verb: &str, words: &[Arc<str>]) -> Result<(), String> {
        WorkloadClient::read_under(settings, verb, words).map(|_| ())
    }

    fn code(parameters: &Parameters) -> Option<&'static str> {
        if let Some(algorithm) = algorithms::Algorithm::of(parameters) {
            return Some(algorithm.files().program);
        }
        let settings = Settings::read(parameters);
        Some(settings.language.source(settings.workload))
    }

    fn read_code(text: &str) -> Result<(), ProgramError> {
        if text.starts_with(sim::lab::code::EXTERNAL_PROGRAM_HEADER) {
            Ok(())
        } else {
            Program::validate(text)
        }
    }

    fn population(settings: &Settings) -> ActorCounts {
        let services = settings.used_services.len() as u16;
        ActorCounts { nodes: settings.nodes, spares: 0, clients: settings.total_clients() + services }
    }

    fn sites(settings: &Settings) -> sim::environment::sites::Sites {
        sim::environment::sites::Sites::default().with_groups(settings.groups().clone())
    }

    fn write_quorums(settings: &Settings) -> Vec<Quorum> {
        actors::groups::write_quorums(settings)
    }

    fn arrangement(settings: &Settings) -> ClusterLayout {
        actors::groups::layout(settings).unwrap_or_default()
    }

    fn program_timers(parameters: &Parameters) -> Option<ProgramTimers> {
        let built_in = Self::code(parameters)?;
        Some(ProgramTimers::from_source(parameters.code().map_or(built_in, |code| code.text()), "set_timer"))
    }

    fn find_program_timer(actor: &Actor, name: &str) -> Option<Timer> {
        let Actor::Node(node) = actor else { return None };
        node.timer_named(name)
    }

    fn program_timer_name(actor: &Actor, timer: Timer) -> Option<std::sync::Arc<str>> {
        let (Actor::Node(node), Timer::Timer(index)) = (actor, timer) else { return None };
        node.timer_name(index).cloned().or_else(|| actors::node::alarms::timer_name(index))
    }

    fn begin_moves(actor: &mut Actor, context: &mut Context<'_>) {
        if let Actor::Node(node) = actor {
            node.arrange_alarms(context);
        }
    }

    fn default_scope(parameters: &Parameters) -> Option<String> {
        every_order::default_scope(&Settings::of(parameters))
    }

    fn every_order(
        world: &sim::world::World<Self>,
        task: sim::lab::every_order::Task,
    ) -> Option<sim::lab::every_order::Started> {
        world.settings().program.python().map(|_| every_order::start(world, task))
    }

    fn network(settings: &Settings) -> Network {
        let mut network = checks::maelstrom::network(settings)
            .unwrap_or_else(|| Network::with_uniform_latency((settings.latency_min, settings.latency_max)));
        if settings.fault_model == settings::FaultModel::FrequentDuplicates {
            network.clients.duplicate = 5_000; // in basis points
        }
        if settings.algorithm().is_some_and(|it| it.assumptions().has_fifo_links) {
            (network.nodes.stream, network.clients.stream) = (true, true);
        }
        if settings.algorithm().is_some_and(|it| it.assumptions().has_local_clients) {
            network.clients.latency = sim::environment::network::LatencyModel::Fixed(Span::millis(1));
            network.clients.stream = true;
        }
        network.nodes.stream |= settings.has_connections();
        network
    }

    fn heap_bytes(actor: Option<&Actor>, disk: &Storage) -> u64 {
        let state = match actor {
            Some(Actor::Node(node)) => node.heap_bytes(),
            Some(Actor::Service(service)) => service.0.stored_bytes(),
            _ => 0,
        };
        state + disk.used_bytes()
    }

    fn start(disk: &Storage, recovery: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if let Some(service) = ServiceActor::start_if_assigned(context) {
            Actor::Service(service)
        } else if context.me().is_client() {
            Actor::Client(Box::new(Client::start(WorkloadClient::start(context), context)))
        } else {
            Actor::Node(Box::new(Node::start(disk, recovery.starts + 1, context)))
        }
    }

    /// Resolves `@leader` to the node with the highest term among those that claim to be the leader.
    fn who(role: &str, cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        let is_leader = |node: &Node| role == "leader" && node.role().rank == RoleCategory::Leader;
        let leaders = cluster.running(Actor::node).filter(|(_, node)| is_leader(node));
        leaders.max_by_key(|(id, node)| (node.role().version, *id)).map(|(id, _)| id)
    }

    fn unsupported_request(settings: &Settings, verb: &str, words: &[Arc<str>]) -> Option<String> {
        let words: Vec<&str> = words.iter().map(|word| &**word).collect();
        workload::WorkloadRequest::parse(settings.workload.workload(), verb, &words)
            .err()
            .filter(|_| settings.algorithm().is_none())
    }

    fn history_guarantees(settings: &Settings) -> Vec<&'static str> {
        lab::history_guarantees(settings)
    }

    fn fault_scripts(settings: &Settings) -> Vec<Vec<sim::TimedCommand>> {
        checks::requirements::node_loss_scripts(settings)
    }

    fn trivial_programs(settings: &Settings) -> Vec<sim::lab::code::TrivialProgram> {
        checks::trivial::programs(settings)
    }

    fn load_limits(_: &Settings) -> sim::lab::search_support::LoadLimits {
        let requirements =
            checks::requirements::Requirement::BOTH.map(|requirement| requirement.invariant().name());
        let served = checks::invariants::Invariant::Availability.name();
        sim::lab::search_support::LoadLimits {
            max_clients: None,
            timely_guarantees: [&requirements[..], &[served]].concat(),
        }
    }

    fn sketch(actor: &Actor) -> Option<sim::lab::search_support::StateSketch> {
        compare::sketch_node(actor)
    }

    fn lines_never_reached(settings: &Settings, reached: &[bool]) -> Option<Vec<u32>> {
        Some(settings.program.get().ok()?.lines_never_reached(reached))
    }

    fn interruptible_sends(actor: &Actor) -> u32 {
        actor.node().map_or(0, |node| node.interruptible_sends)
    }

    fn compile_expression(settings: &Settings, source: &str) -> Option<sim::debug::CompiledExpression> {
        languages::python::PythonWatch::compile(source, settings)
    }

    fn debuggee(
        settings: &Settings,
        actor: Option<&Actor>,
        durable: &Storage,
    ) -> Option<Box<dyn sim::debug::Debuggee>> {
        Some(Box::new(languages::python::debugging::PythonDebuggee::between_events(
            settings, actor, durable,
        )?))
    }

    fn program_state(actor: &Actor) -> Option<String> {
        let node = actor.node()?;
        let state = node.python().map_or_else(|| node.fields(), |python| python.data());
        Some(languages::value_conversion::to_json(&state).ok()?.to_string())
    }

    fn write_state(actor: &Actor, writer: &mut sim::debug::TreeWriter<'_>) {
        display::tree::write_actor(actor, writer);
    }

    fn write_disk(disk: &Storage, writer: &mut sim::debug::TreeWriter<'_>) {
        display::tree::write_entries(&mut disk.entries(), writer);
    }

    fn state_version(actor: &Actor) -> Option<u64> {
        Some(actor.node()?.python()?.version())
    }

    fn reason_client_cannot_request(settings: &Settings, client: ActorId) -> Option<String> {
        let name = settings.service_name_of(client)?;
        Some(format!("{client} is the {name} service, which sends no requests. Use a client instead"))
    }
}

/// The size of all the data that a node's Python program can reach, or `None` if `actor` is not the state of such a node.
pub fn reachable_bytes(actor: &dyn std::any::Any) -> Option<u64> {
    Some(actor.downcast_ref::<Actor>()?.node()?.python()?.reachable_bytes())
}

/// The source code of this crate's labs, for the app's code viewer.
pub static SOURCE_FILES: &[sim::rules::LabSource] = sim::rules::lab_sources!();
