//! The type-erased interface that everything above the kernel uses, and the types of a lab's metadata. [`ProtocolLab`] turns any
//! [`Protocol`] into a [`Lab`], and [`Lab::start`] returns a [`Simulation`] cluster.

pub mod cases;
pub mod code;
pub mod compare;
mod error;
pub mod every_order;
pub(crate) mod info;
pub mod parameter;
pub(crate) mod pothole;
pub mod relation;
pub mod roster;
pub mod search_support;

pub use error::LabError;
pub use info::{
    ClusterLayout, CommandSpec, FaultClass, GuaranteeClaim, Invariant, InvariantMode, LabDescription,
    LabInfo, MeasureSpec, Quorum,
};
pub use pothole::Pothole;

use crate::command::chaos::ChaosLevel;
use crate::command::{Command, CommandError, TimedCommand};
use crate::environment::sites::Sites;
use crate::figure::{CurveDataSource, Figure, Plot, PlottedQuantity};
use crate::ids::{ActorId, EventId, MessageId};
use crate::lab::code::ProgramError;
use crate::lab::compare::FieldComparison;
use crate::lab::parameter::{Parameter, Parameters};
use crate::lab::roster::Roster;
use crate::names::DisplayNames;
use crate::protocol::{ActorCounts, Protocol};
use crate::rules::RuleFiring;
use crate::time::{RunPosition, Time};
use crate::trace::coverage::Coverage;
use crate::trace::timeline_data::OperationRecord;
use crate::trace::{Trace, TraceRecorder};
use crate::view::ClusterView;
use crate::whiteboard::{TraceSoFar, Whiteboard};
use std::marker::PhantomData;
use std::sync::Arc;

/// The inputs that determine a run.
#[derive(Clone, Debug)]
pub struct RunSetup {
    /// The lab's parameters.
    pub parameters: Parameters,
    /// The random seed. It must be below 2^53, so that a JSON number can hold it exactly.
    pub seed: u64,
    /// How often to inject random faults.
    pub chaos: ChaosLevel,
    /// The virtual time at which the run ends. Randomly injected faults are repaired 80 % of the way through the run.
    /// The time spent between `moves on` and `moves off` does not count.
    pub end: Time,
    /// The commands to apply, sorted by their position in the run.
    pub commands: Arc<[TimedCommand]>,
}

/// The reason why [`Simulation::advance`] returned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StopReason {
    /// The run reached the position that the caller asked for.
    ReachedTargetTime,
    /// The limit on the number of events was reached.
    EventLimitReached,
    /// No events remain.
    NoMoreEvents,
    /// The run cannot continue, because of a million events at one instant or too many messages in flight. The text
    /// explains which.
    Stuck(Arc<str>),
}

/// What has happened to one invariant so far in a run: when a guarantee was first violated, or when a coverage goal was first
/// reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InvariantStatus {
    /// The first violation of a guarantee: its event, time and description.
    pub broken: Option<(EventId, Time, Arc<str>)>,
    /// The event and time at which a coverage goal was first reached.
    pub reached: Option<(EventId, Time)>,
}

impl InvariantStatus {
    /// Whether the invariant holds so far. For a guarantee, returns `Some(false)` once it has been violated and `Some(true)`
    /// until then. For a coverage goal, returns `Some(true)` once it has been reached and `None` until then.
    pub fn holds(&self, mode: InvariantMode) -> Option<bool> {
        match mode {
            InvariantMode::Always => Some(self.broken.is_none()),
            InvariantMode::Sometimes => self.reached.map(|_| true),
        }
    }
}

/// The time and actor of a run's next event, for single-stepping.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextEvent {
    /// The event's time.
    pub at: Time,
    /// The actor that will handle it, if any.
    pub actor: Option<ActorId>,
}

/// A simulation in progress, with the type of its protocol erased. [`Simulation::fork`] copies it cheaply.
pub trait Simulation: Send {
    /// Makes an independent copy.
    fn fork(&self) -> Box<dyn Simulation>;
    /// The inputs that the run started with.
    fn setup(&self) -> &RunSetup;
    /// The run's current position: the virtual time, and how many events at that instant have already happened.
    fn moment(&self) -> RunPosition;
    /// The number of events so far, which is also the ID that the next event will get.
    fn events(&self) -> EventId;
    /// The number of messages sent so far, which is also the ID that the next message will get.
    fn messages(&self) -> MessageId;
    /// The next event, or `None` if no events remain.
    fn next(&mut self) -> Option<NextEvent>;
    /// Simulates all events at or before `until`, but at most `max_events` of them.
    fn advance(
        &mut self,
        until: RunPosition,
        max_events: u64,
        recorder: &mut TraceRecorder<'_>,
    ) -> StopReason;
    /// Replaces the run's scheduled commands. Those at or before the current position have already run, so they must be the same
    /// in the new list.
    fn set_commands(&mut self, commands: Arc<[TimedCommand]>);
    /// Adds commands to the run. They must not be scheduled in the past, and they may not appear in [`Simulation::setup`].
    fn add_commands(&mut self, added: &[TimedCommand]) {
        let mut commands = [&self.setup().commands, added].concat();
        TimedCommand::sort(&mut commands);
        self.set_commands(commands.into());
    }
    /// A running hash of the events simulated so far (the trace hash).
    fn digest(&self) -> u64;
    /// A hash of all actor states, disks and messages in flight. A replay must reproduce it.
    fn state_digest(&self) -> u64;
    /// The cluster's current state, for display.
    fn view(&self) -> ClusterView;
    /// The lab's diagram of the current state, or `None` if the lab draws none.
    fn whiteboard(&self, _past: &TraceSoFar<'_>) -> Option<Whiteboard> {
        None
    }
    /// Advances like [`Simulation::advance`] without recording a trace. Returns a record of each time that an actor applied one of
    /// the protocol's rules, as listed on the lab's [rule card](crate::rules).
    fn advance_collecting_rules(&mut self, until: RunPosition, max_events: u64) -> Vec<RuleFiring> {
        self.advance(until, max_events, &mut TraceRecorder::discarding());
        Vec::new()
    }
    /// How many of a node's writes are not yet durable.
    fn unsynced_writes(&self, _node: ActorId) -> u32 {
        0
    }
    /// Compares two nodes' states field by field. For each field, returns a number that the lab chose to identify it, and the
    /// result. The list is empty if either node is down, and `None` is returned if the lab does not define
    /// [`Protocol::NODE_COMPARATOR`].
    fn compare_nodes(&self, _first: ActorId, _second: ActorId) -> Option<Vec<(u64, FieldComparison)>> {
        None
    }
    /// The state of the program on a running node; see [`Protocol::program_state`].
    fn program_state(&self, _node: ActorId) -> Option<String> {
        None
    }
    /// A running actor's state, whose type only its lab knows.
    fn actor_state(&self, _actor: ActorId) -> Option<&dyn std::any::Any> {
        None
    }
    /// What is durable on an actor's disk, whose type only its lab knows.
    fn durable_state(&self, _actor: ActorId) -> Option<&dyn std::any::Any> {
        None
    }
    /// A message that has not been handled or lost yet, whose type only its lab knows.
    fn message_in_flight(&self, _message: MessageId) -> Option<&dyn std::any::Any> {
        None
    }
    /// See [`Protocol::compile_expression`].
    fn compile_expression(&self, _source: &str) -> Option<crate::debug::CompiledExpression> {
        None
    }
    /// See [`Protocol::debuggee`].
    fn debuggee(&self, _node: ActorId) -> Option<Box<dyn crate::debug::Debuggee>> {
        None
    }
    /// Installs a probe for the events to come, or removes it. Returns the previous one. A fork has none.
    fn replace_probe(&mut self, probe: Option<Box<crate::debug::Probe>>) -> Option<Box<crate::debug::Probe>> {
        probe
    }
    /// The call by which a learner's program sent a message that is still in flight.
    fn send_call(&self, _message: MessageId) -> Option<crate::debug::SendCall> {
        None
    }
    /// Writes a value as it is now, or nothing if it does not exist.
    fn write_value(&self, _root: crate::debug::Root, _writer: &mut crate::debug::TreeWriter<'_>) {}
    /// A number that changes whenever a handler may have changed the value, or `None` if there is no such count. It says nothing
    /// about crashes, restarts and commands.
    fn value_version(&self, _root: crate::debug::Root) -> Option<u64> {
        None
    }
    /// What the latest advance cost on top of its number of events, in units of a typical event.
    fn extra_cost(&self) -> u64 {
        0
    }
    /// Advances like [`Simulation::advance`] without recording a trace, and returns what the nodes' programs print.
    fn advance_collecting_output(
        &mut self,
        until: RunPosition,
        max_events: u64,
    ) -> Vec<crate::debug::Printed> {
        self.advance(until, max_events, &mut TraceRecorder::discarding());
        Vec::new()
    }
    /// See [`Protocol::sketch`].
    fn sketch(&self, _node: ActorId) -> Option<crate::lab::search_support::StateSketch> {
        None
    }
    /// What the run has exercised so far.
    fn coverage(&self) -> &Coverage {
        static NOTHING: std::sync::LazyLock<Coverage> = std::sync::LazyLock::new(Coverage::default);
        &NOTHING
    }
    /// See [`Protocol::lines_never_reached`].
    fn lines_never_reached(&self, _reached: &[bool]) -> Option<Vec<u32>> {
        None
    }
    /// One actor's part of the cluster's view, which is much cheaper to make than the whole. It is never marked as stale.
    fn actor_view(&self, _actor: ActorId) -> Option<crate::view::ActorView> {
        None
    }
    /// The contents of the messages in flight whose IDs are `first` or higher.
    fn messages_since(&self, _first: MessageId) -> Vec<crate::trace::subject::MessageContents> {
        Vec::new()
    }
    /// A copy in which a setting has just changed, without an event for that. `None` if the setting cannot change now.
    fn fork_with_setting(&self, _id: &str, _value: &str) -> Option<Box<dyn Simulation>> {
        None
    }
    /// A hash of everything that an event at `actor` can affect: the trace hash, its state, disk and timers, and the messages in
    /// flight.
    fn effect_digest(&self, _actor: ActorId) -> u64 {
        self.state_digest()
    }
    /// See [`Protocol::interruptible_sends`].
    fn interruptible_sends(&self, _node: ActorId) -> u32 {
        0
    }
    /// Whether the lab's assumptions would make `command` have no effect now.
    fn refuses(&self, _command: &Command) -> bool {
        false
    }
    /// Whether the run is in [move mode](crate::command::moves).
    fn is_taking_moves(&self) -> bool {
        false
    }
    /// What the next move can choose from, or `None` outside move mode.
    fn waiting(&self) -> Option<crate::command::moves::Waiting> {
        None
    }
    /// When `command` would happen as the next move, or `None` outside move mode.
    fn position_for_move(&self, _command: &Command) -> Option<RunPosition> {
        None
    }
    /// See [`Protocol::every_order`].
    fn every_order(&self, _task: crate::lab::every_order::Task) -> Option<crate::lab::every_order::Started> {
        None
    }

    /// The size of all the messages that `actor` has sent to nodes so far, whether or not they arrived.
    fn bytes_sent(&self, _actor: ActorId) -> u64 {
        0
    }
    /// The status of each invariant so far, in the order of [`Lab::invariants`].
    fn standings(&self) -> &[InvariantStatus];
    /// See [`crate::Monitor::doubts`].
    fn doubts(&self) -> Vec<crate::protocol::Doubt> {
        Vec::new()
    }
    /// Returns the actor that currently has this role, if any, in order to resolve a selector such as `@leader`.
    fn who(&self, role: &str) -> Option<ActorId>;
    /// Checks all invariants from scratch, which is slow. Returns the ID and description of each current violation.
    fn scan(&self) -> Vec<(&'static str, String)>;
    /// The current parameters.
    fn parameters(&self) -> &Parameters;
    /// The commands that inject this run's random faults, as opposed to the commands given in its setup.
    fn chaos(&self) -> &[TimedCommand];
    /// Describes what a command would do, without applying it. For a partition, the text might be `n1 will reach 1 of 5 nodes`.
    fn preview(&self, command: &Command) -> String;
    /// Returns the point in the run's timeline at which to schedule a command that the user issues now. A command scheduled there
    /// runs before the next event.
    fn hand_moment(&mut self) -> RunPosition;
    /// The approximate memory cost of one copy made by [`Simulation::fork`], in bytes. Data shared between copies is not counted.
    fn weight(&self) -> u64;
}

/// The type-erased interface to a lab, which is a simulated protocol. It gives the lab's metadata and starts runs.
/// [`ProtocolLab`] implements it for any [`Protocol`].
pub trait Lab: Sync + Send {
    /// The lab's identity and description.
    fn about(&self) -> &'static LabDescription;
    /// The table that maps the IDs of the lab's settings, messages, timers and so on to the titles that users read. It also knows their
    /// former names.
    fn names(&self) -> DisplayNames {
        DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.with_potholes(self.potholes())
    }
    /// The lab's [rule card](crate::rules), a Markdown summary of the protocol's rules. It is empty if the lab has none, and in
    /// the web app, which fetches cards on demand.
    fn card(&self) -> &'static str {
        ""
    }
    /// Whether [`Simulation::whiteboard`] returns a diagram.
    fn has_whiteboard(&self) -> bool {
        false
    }
    /// The lab's architecture with these parameters, for display: each actor's kind (such as broker or consumer), the groups of
    /// actors, and which actors talk to each other.
    fn cast(&self, _parameters: &Parameters) -> Roster {
        Roster::default()
    }
    /// The value that a chart shows for `quantity` at time zero, and the actor that it belongs to. This is needed for a quantity
    /// that is reported only when it changes, such as the number of in-sync replicas. `None` if the lab gives no initial value.
    fn initial_value(&self, _quantity: PlottedQuantity, _parameters: &Parameters) -> Option<(ActorId, f64)> {
        None
    }
    /// Other facts that also set a plotted fact's value, such as a restart that empties a log. Each comes with the index of that value.
    fn other_plot_sources(&self, _quantity: PlottedQuantity) -> &'static [(&'static str, u8)] {
        &[]
    }
    /// The definitions of the lab's parameters. The switches that enable potholes (planted bugs) come last.
    fn parameters(&self) -> &'static [Parameter];
    /// The lab's planted bugs.
    fn potholes(&self) -> &'static [Pothole];
    /// The lab's guarantees and coverage goals.
    fn invariants(&self) -> &'static [Invariant];
    /// The IDs of the guarantees that apply only after all faults have healed.
    fn after_healing(&self) -> &'static [&'static str] {
        &[]
    }
    /// The IDs of the guarantees that the lab offers only with some settings. A run is required to satisfy one only if
    /// [`Lab::claims`] lists it for the run's parameters.
    fn only_claimed(&self) -> &'static [&'static str] {
        &[]
    }
    /// The lab's own commands, such as `put`, in addition to the simulator's built-in ones, such as `crash`.
    fn verbs(&self) -> &'static [CommandSpec];
    /// The metrics that the lab computes from a run.
    fn measures(&self) -> &'static [MeasureSpec];
    /// The guarantees that the lab offers with these parameters.
    fn claims(&self, parameters: &Parameters) -> Vec<GuaranteeClaim>;
    /// The inequalities between settings that must hold for the lab to claim `guarantee`. They explain a missing claim.
    fn relations(&self, _parameters: &Parameters, _guarantee: &str) -> Vec<crate::lab::relation::Relation> {
        Vec::new()
    }
    /// The faults that can be injected at random.
    fn faults(&self, parameters: &Parameters) -> Vec<FaultClass>;
    /// Returns a warning for each conflict in which settings contradict or override one another; see
    /// [`Protocol::setting_warnings`].
    fn setting_warnings(&self, _parameters: &Parameters) -> Vec<String> {
        Vec::new()
    }
    /// The groups of replicas that commit writes by quorum, or an empty list if the lab has none. The UI uses them to report that
    /// writes are blocked; see [`Protocol::write_quorums`].
    fn write_quorums(&self, _parameters: &Parameters) -> Vec<Quorum> {
        Vec::new()
    }
    /// The origin of the data in the reference curve named `curve_name`, in the figure whose ID is `figure_id`. `None` if the lab does
    /// not declare it.
    fn provenance(&self, _figure_id: &str, _curve_name: &str) -> Option<CurveDataSource> {
        None
    }
    /// The name of the data model, such as `kv` or `register`, that the clients' history is checked against with these
    /// parameters.
    fn model(&self, _parameters: &Parameters) -> &'static str {
        self.about().model
    }
    /// The source of the program that nodes run unless the learner supplies one in [`Parameters::code`]. `None` if the lab's
    /// nodes do not run a program.
    fn code(&self, _parameters: &Parameters) -> Option<&'static str> {
        None
    }
    /// Whether the lab's [code](Lab::code) is an SQL script for its clients.
    fn runs_sql(&self) -> bool {
        false
    }
    /// Whether the lab's [code](Lab::code) is a program for its nodes.
    fn has_node_program(&self, parameters: &Parameters) -> bool {
        self.code(parameters).is_some() && !self.runs_sql()
    }
    /// The functions available to a program that the user writes for the lab's nodes, as `(syntax, description)` pairs. Empty if
    /// the lab's nodes do not run a program.
    fn code_words(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// Checks that `text` is a valid program for the lab's nodes by parsing it.
    ///
    /// # Errors
    /// Returns the first error and its line.
    fn read_code(&self, _text: &str) -> Result<(), ProgramError> {
        Ok(())
    }
    /// The technical terms that the lab displays, each with its definition.
    fn glossary(&self) -> &'static [(&'static str, &'static str)];
    /// The names of the lab's Byzantine behaviours (lies).
    fn lies(&self) -> &'static [&'static str];
    /// The Byzantine behaviours that are outside the lab's fault model with these parameters. Even a single node that uses one
    /// may violate any guarantee.
    fn lies_beyond(&self, parameters: &Parameters) -> &'static [&'static str];
    /// The names of the timers that a user can make expire early with the `fire` command.
    fn timers(&self) -> &'static [&'static str];
    /// The roles by which a command can refer to an actor, such as `leader` in `crash @leader`.
    fn roles(&self) -> &'static [&'static str];
    /// The number of nodes, spare nodes and clients.
    fn population(&self, parameters: &Parameters) -> ActorCounts;
    /// Creates a run at time zero, before its first event.
    fn start(&self, setup: RunSetup) -> Box<dyn Simulation>;
    /// Computes the metrics in [`Lab::measures`], in that order.
    fn measure(&self, trace: &Trace, end: Time) -> Vec<f64>;
    /// The `PARAM=VALUE` assignments that make a run faster to simulate without changing what happens in it. For example,
    /// `signatures=tags` replaces real signatures with a cheap stand-in. The automatic search for runs that violate a guarantee
    /// applies them.
    fn quick(&self) -> &'static [&'static str];
    /// The `PARAM=VALUE` assignments that stop clients from sending requests automatically, such as `load=off`.
    fn quiet(&self) -> &'static [&'static str];
    /// Returns the reason why the request `verb` with the arguments `args` is unsupported with these parameters, or `None` if it
    /// is supported; see [`Protocol::unsupported_request`].
    fn unsupported_request(
        &self,
        _parameters: &Parameters,
        _verb: &str,
        _args: &[Arc<str>],
    ) -> Option<String> {
        None
    }
    /// Further guarantees that the history must satisfy; see [`Protocol::history_guarantees`].
    fn history_guarantees(&self, _parameters: &Parameters) -> Vec<&'static str> {
        Vec::new()
    }
    /// The scripts that a search tries first; see [`Protocol::fault_scripts`].
    fn fault_scripts(&self, _parameters: &Parameters) -> Vec<Vec<TimedCommand>> {
        Vec::new()
    }
    /// Programs that dodge the task; see [`Protocol::trivial_programs`].
    fn trivial_programs(&self, _parameters: &Parameters) -> Vec<crate::lab::code::TrivialProgram> {
        Vec::new()
    }
    /// See [`Protocol::default_scope`].
    fn default_scope(&self, _parameters: &Parameters) -> Option<String> {
        None
    }

    /// The text that defines this lab, if an assignment brought it. It travels with every run of the lab.
    fn definition(&self) -> Option<&'static str> {
        None
    }
    /// The lab that `text` defines, or what is wrong with the text. `None` if this lab takes no definition.
    fn with_definition(&self, _text: &str) -> Option<Result<&'static dyn Lab, String>> {
        None
    }
    /// See [`Protocol::load_limits`].
    fn load_limits(&self, _parameters: &Parameters) -> crate::lab::search_support::LoadLimits {
        crate::lab::search_support::LoadLimits::default()
    }
    /// The command that a user would type to send the same request as this operation, such as `put c1 list=milk`. Returns `None`
    /// if the lab has no such command for it.
    fn by_hand(&self, operation: &OperationRecord) -> Option<String>;
    /// The layout of nodes and clients in the cluster diagram.
    fn arrangement(&self, parameters: &Parameters) -> ClusterLayout;
    /// The sites (regions or data centres) at the start of a run, with their members and the latencies between them.
    fn sites(&self, parameters: &Parameters) -> Sites;
    /// The lab's time-series charts, in addition to the standard ones for throughput and latency.
    fn plots(&self) -> &'static [Plot];
    /// The published figures and tables that the lab reproduces.
    fn figures(&self) -> &'static [Figure];
    /// Validates a command: the nodes that it names must exist, a parameter that it sets must be changeable during a run, and a
    /// lab-specific command must be one that the lab declares.
    ///
    /// # Errors
    /// Describes the problem and the valid alternatives.
    fn check(&self, command: &Command, parameters: &Parameters) -> Result<(), CommandError>;
    /// Like [`Lab::check`], but also validates the sites (regions or data centres) that `command` names. Each must be defined by
    /// one of `run_commands`.
    ///
    /// # Errors
    /// As for [`Lab::check`], or if a site is not defined.
    fn check_in(
        &self,
        command: &Command,
        parameters: &Parameters,
        run_commands: &[TimedCommand],
    ) -> Result<(), CommandError>;
}

/// A list of labs, in menu order. Code that parses a saved run or a link looks up its lab in such a list.
pub type LabList = [&'static dyn Lab];

/// An adapter that implements the type-erased [`Lab`] trait for the protocol `P`.
pub struct ProtocolLab<P>(PhantomData<fn() -> P>);

impl<P: Protocol> ProtocolLab<P> {
    /// Creates the lab of `P`.
    pub const fn new() -> Self {
        Self(PhantomData)
    }
}

impl<P: Protocol> Default for ProtocolLab<P> {
    fn default() -> Self {
        Self::new()
    }
}

impl<P: Protocol> Lab for ProtocolLab<P> {
    fn about(&self) -> &'static LabDescription {
        const { &P::ABOUT }
    }
    fn names(&self) -> DisplayNames {
        crate::protocol::display_names_for::<P>()
    }
    fn card(&self) -> &'static str {
        P::CARD
    }
    fn has_whiteboard(&self) -> bool {
        P::WHITEBOARD.is_some()
    }
    fn cast(&self, parameters: &Parameters) -> Roster {
        P::cast(&P::settings(parameters))
    }
    fn other_plot_sources(&self, quantity: PlottedQuantity) -> &'static [(&'static str, u8)] {
        P::other_plot_sources(quantity)
    }
    fn initial_value(&self, quantity: PlottedQuantity, parameters: &Parameters) -> Option<(ActorId, f64)> {
        P::initial_value(quantity, &P::settings(parameters))
    }
    fn parameters(&self) -> &'static [Parameter] {
        P::parameters()
    }
    fn potholes(&self) -> &'static [Pothole] {
        P::potholes()
    }
    fn invariants(&self) -> &'static [Invariant] {
        P::invariants()
    }
    fn after_healing(&self) -> &'static [&'static str] {
        P::after_healing()
    }
    fn only_claimed(&self) -> &'static [&'static str] {
        P::only_claimed()
    }
    fn verbs(&self) -> &'static [CommandSpec] {
        P::verbs()
    }
    fn measures(&self) -> &'static [MeasureSpec] {
        P::measures()
    }
    fn claims(&self, parameters: &Parameters) -> Vec<GuaranteeClaim> {
        P::claims(parameters)
    }

    fn relations(&self, parameters: &Parameters, guarantee: &str) -> Vec<crate::lab::relation::Relation> {
        P::relations(parameters, guarantee)
    }
    fn faults(&self, parameters: &Parameters) -> Vec<FaultClass> {
        P::faults(parameters)
    }
    fn setting_warnings(&self, parameters: &Parameters) -> Vec<String> {
        P::setting_warnings(parameters)
    }
    fn unsupported_request(&self, parameters: &Parameters, verb: &str, words: &[Arc<str>]) -> Option<String> {
        P::unsupported_request(&P::settings(parameters), verb, words)
    }
    fn history_guarantees(&self, parameters: &Parameters) -> Vec<&'static str> {
        P::history_guarantees(&P::settings(parameters))
    }
    fn fault_scripts(&self, parameters: &Parameters) -> Vec<Vec<TimedCommand>> {
        P::fault_scripts(&P::settings(parameters))
    }
    fn trivial_programs(&self, parameters: &Parameters) -> Vec<crate::lab::code::TrivialProgram> {
        P::trivial_programs(&P::settings(parameters))
    }
    fn load_limits(&self, parameters: &Parameters) -> crate::lab::search_support::LoadLimits {
        P::load_limits(&P::settings(parameters))
    }
    fn default_scope(&self, parameters: &Parameters) -> Option<String> {
        P::default_scope(parameters)
    }

    fn write_quorums(&self, parameters: &Parameters) -> Vec<Quorum> {
        P::write_quorums(&P::settings(parameters))
    }
    fn provenance(&self, figure: &str, curve: &str) -> Option<CurveDataSource> {
        let find = |name| {
            P::CURVE_SOURCES.iter().find(|source| source.figure_id == figure && source.curve_name == name)
        };
        find(curve).or_else(|| find("")).map(|source| source.provenance)
    }
    fn model(&self, parameters: &Parameters) -> &'static str {
        P::model(parameters)
    }
    fn code(&self, parameters: &Parameters) -> Option<&'static str> {
        P::code(parameters)
    }
    fn runs_sql(&self) -> bool {
        P::RUNS_SQL
    }
    fn code_words(&self) -> &'static [(&'static str, &'static str)] {
        P::INFO.code_words
    }
    fn read_code(&self, text: &str) -> Result<(), ProgramError> {
        P::read_code(text)
    }
    fn glossary(&self) -> &'static [(&'static str, &'static str)] {
        P::glossary()
    }
    fn lies(&self) -> &'static [&'static str] {
        P::lies()
    }
    fn lies_beyond(&self, parameters: &Parameters) -> &'static [&'static str] {
        P::lies_beyond(parameters)
    }
    fn timers(&self) -> &'static [&'static str] {
        P::timers()
    }
    fn roles(&self) -> &'static [&'static str] {
        P::roles()
    }
    fn population(&self, parameters: &Parameters) -> ActorCounts {
        P::population(&P::settings(parameters))
    }
    fn start(&self, setup: RunSetup) -> Box<dyn Simulation> {
        P::new_world(setup)
    }
    fn measure(&self, trace: &Trace, end: Time) -> Vec<f64> {
        P::measure(trace, end)
    }
    fn quick(&self) -> &'static [&'static str] {
        P::quick()
    }
    fn quiet(&self) -> &'static [&'static str] {
        P::quiet()
    }
    fn by_hand(&self, operation: &OperationRecord) -> Option<String> {
        P::by_hand(operation)
    }
    fn arrangement(&self, parameters: &Parameters) -> ClusterLayout {
        P::arrangement(&P::settings(parameters))
    }
    fn sites(&self, parameters: &Parameters) -> Sites {
        P::sites(&P::settings(parameters))
    }
    fn plots(&self) -> &'static [Plot] {
        P::plots()
    }
    fn figures(&self) -> &'static [Figure] {
        P::figures()
    }
    fn check(&self, command: &Command, parameters: &Parameters) -> Result<(), CommandError> {
        crate::command::validate_command::<P>(command, parameters)
    }
    fn check_in(
        &self,
        command: &Command,
        parameters: &Parameters,
        run_commands: &[TimedCommand],
    ) -> Result<(), CommandError> {
        crate::command::validate_command_in_run::<P>(command, parameters, run_commands)
    }
}
