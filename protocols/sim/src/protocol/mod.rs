//! The interface between the kernel and a protocol. A protocol is plain state plus handlers, each of which takes one event and
//! has effects only through a [`Context`]. A [`Monitor`] observes the run and checks the protocol's invariants.

pub(crate) mod context;
pub(crate) mod data;
pub(crate) mod monitor;
pub(crate) mod storage;

pub use crate::lab::info::ActorCounts;
pub use crate::trace::DecisionNote;
pub use data::{Fact, FactValues, Message, Timer};
pub use monitor::Doubt;
pub use monitor::{Monitor, MonitorEvent, MonitorReport, Place};

use crate::environment::clock::{Clock, InherentClockError};
use crate::environment::network::Network;
use crate::environment::random::KeyedRng;
use crate::environment::sites::Sites;
use crate::figure::{CurveProvenance, Figure, Plot, PlottedQuantity};
use crate::ids::{ActorId, SyncId};
use crate::lab::code::{ProgramError, ProgramTimers};
use crate::lab::info::{
    ClusterLayout, CommandSpec, FaultClass, GuaranteeClaim, Invariant, LabDescription, LabInfo, MeasureSpec,
    Quorum,
};
use crate::lab::parameter::{Parameter, Parameters};
use crate::lab::pothole::Pothole;
use crate::lab::roster::Roster;
use crate::lab::{RunSetup, Simulation};
use crate::names::{DisplayNames, Name};
use crate::protocol::context::Context;
use crate::time::{Span, Time};
use crate::trace::Trace;
use crate::trace::timeline_data::OperationRecord;
use crate::view::{ActorView, StatePanel, UnavailablePart};
use crate::whiteboard::{TraceSoFar, Whiteboard};
use serde::Serialize;
use std::fmt::Debug;

/// An input to an actor's handler.
#[derive(Clone, Debug)]
pub enum Event<P: Protocol> {
    /// A message arrived.
    Message {
        /// The sender.
        from: ActorId,
        /// The message.
        message: P::Message,
    },
    /// A timer fired.
    Timer(P::Timer),
    /// Every write that was issued before this sync is now durable.
    Synced(SyncId),
    /// A write or a sync failed. Writes that were not yet durable may be lost.
    DiskFailed {
        /// True if the disk is full, which leaves earlier writes intact, and false if it is broken.
        full: bool,
    },
    /// A command that the lab defines, such as `put`, was addressed to this actor. Built-in commands such as `crash` do not
    /// arrive this way.
    LabCommand {
        /// The command's name.
        verb: std::sync::Arc<str>,
        /// The command's arguments. For a command to a client, they are the words after the client's name. For a command to a
        /// node, as in `add n6`, the node's name is the first argument, even if another actor handles the command.
        words: Vec<std::sync::Arc<str>>,
    },
}

/// What an actor is told when it starts: how often it has started before, and whether its disk is damaged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RecoveryInfo {
    /// The number of times that the actor has started before, so 0 on its first start.
    pub starts: u32,
    /// Whether the crash left a torn write (one with a wrong checksum) after the last intact one. The torn write must be ignored.
    pub torn: bool,
    /// Whether the node has detected a corrupt record in its durable state.
    pub corrupt: bool,
}

impl RecoveryInfo {
    /// The number from which the actor should count its requests after this start. It exceeds the numbers used before any earlier
    /// crash, so a late response cannot match a new request.
    pub fn first_request_number(&self) -> u64 {
        u64::from(self.starts) << 32
    }
}

/// An actor's ID, its volatile state (`None` while it is down or switched off) and its durable state.
pub type ActorSnapshot<'a, P> = (ActorId, Option<&'a <P as Protocol>::Actor>, &'a <P as Protocol>::Durable);

/// A read-only view of all actors at once, used to draw the cluster, resolve selectors such as `@leader` and check invariants.
/// Event handlers never see it.
pub struct Cluster<'a, P: Protocol> {
    /// The simulation's time, unaffected by clock faults.
    pub now: Time,
    /// The current settings.
    pub settings: &'a P::Settings,
    /// The ID, volatile state and durable state of every actor, with nodes before clients.
    pub actors: Vec<ActorSnapshot<'a, P>>,
    /// Each actor's clock, in the same order as `actors`.
    pub clocks: Vec<(ActorId, Clock)>,
    /// The send queues of links with limited bandwidth: sender, receiver and bytes queued.
    pub backlog: Vec<(ActorId, ActorId, u64)>,
}

impl<'a, P: Protocol> Cluster<'a, P> {
    /// Iterates over the actors that are up and for which `select_state` returns a state, as `(ID, state)`. For example,
    /// `cluster.running(Actor::server)` yields the running servers.
    pub fn running<T: 'a>(
        &self,
        select_state: fn(&P::Actor) -> Option<&T>,
    ) -> impl DoubleEndedIterator<Item = (ActorId, &'a T)> + Clone {
        self.actors.iter().filter_map(move |(id, state, _)| Some((*id, select_state((*state)?)?)))
    }

    /// Returns an actor's volatile state, or `None` if the actor is down or does not exist.
    pub fn actor_state(&self, id: ActorId) -> Option<&P::Actor> {
        self.actors.iter().find(|(actor, ..)| *actor == id).and_then(|(_, state, _)| *state)
    }

    /// An actor's clocks. Read them at [`Self::now`].
    pub fn clock(&self, id: ActorId) -> Option<&Clock> {
        self.clocks.iter().find(|(actor, _)| *actor == id).map(|(_, clock)| clock)
    }

    /// The current readings of an actor's monotonic clock and wall clock. Both count from the start of the run, so the wall clock
    /// reads zero if it was set back further; [`Self::clock`] has no such limit.
    pub fn clock_readings(&self, id: ActorId) -> Option<(Time, Time)> {
        let clock = self.clock(id)?;
        Some((clock.monotonic_time(self.now), clock.wall_clock(self.now).to_virtual()))
    }
}

/// A function that draws a lab's diagram from the cluster's state and the run so far.
pub type DrawWhiteboardFn<P> = fn(&Cluster<'_, P>, &TraceSoFar<'_>) -> Whiteboard;

/// Returns the table that maps the internal IDs in protocol `P` to the titles that users see. It covers
/// [`Protocol::NAMES`] and the protocol's potholes (planted bugs).
pub(crate) fn display_names_for<P: Protocol>() -> DisplayNames {
    DisplayNames::new(P::NAMES).of_lab(P::ABOUT.id).with_potholes(P::potholes())
}

/// Like [`display_names_for`], but for the [variant](Protocol::variant) that `parameters` belong to, if any.
pub(crate) fn display_names_under<P: Protocol>(parameters: &Parameters) -> DisplayNames {
    P::variant(parameters).map_or_else(display_names_for::<P>, |lab| lab.names)
}

/// The metadata of a further lab that runs a protocol.
#[derive(Clone, Copy, Debug)]
pub struct Variant {
    /// Replaces [`Protocol::NAMES`].
    pub names: DisplayNames,
    /// Replaces [`Protocol::verbs`].
    pub verbs: &'static [CommandSpec],
    /// Replaces [`Protocol::invariants`].
    pub invariants: &'static [Invariant],
}

/// A protocol's types, event handlers and metadata. The type is never instantiated.
///
/// Put [`#[sim::protocol]`](macro@crate::protocol) on the `impl` block to generate every item that you do not write.
pub trait Protocol: Clone + Send + Sync + Debug + 'static {
    /// The lab's parameters in typed form.
    type Settings: Clone + Debug + Send + Sync + 'static;
    /// The messages that actors exchange.
    type Message: Message;
    /// The volatile state of a node or client, usually an enum with one variant per role.
    type Actor: Clone + Debug + Serialize + Send + Sync + 'static;
    /// A node's durable state, built by applying its writes in order.
    type Durable: Clone + Debug + Default + Serialize + Send + Sync + 'static;
    /// One write to a disk.
    type Write: Clone + Debug + Serialize + Send + Sync + 'static;
    /// The timers that actors can set.
    type Timer: Timer;
    /// The events that actors report.
    type Fact: Fact;
    /// The monitor that checks the invariants.
    type Monitor: Monitor<Self>;

    /// The lab's metadata that does not depend on parameters. Most of the default methods below read from it.
    const INFO: LabInfo = LabInfo::from_description(LabDescription::EMPTY);

    /// The lab's ID, title and description.
    const ABOUT: LabDescription = Self::INFO.about;

    /// The user-facing names of the lab's parameters, guarantees, timers, commands and so on. Each entry maps one ID to its
    /// title; see [`crate::names`].
    const NAMES: &'static [Name] = &[];

    /// Where the numbers of each reference curve come from: a publication, a published formula or this project's own
    /// measurements. Reference curves are the ones in [`Protocol::figures`] that the lab's results are compared with.
    const CURVE_SOURCES: &'static [CurveProvenance] = &[];

    /// The lab's rule card: a Markdown summary of the protocol's rules, in the style of figure 2 of the Raft paper. Set it with
    /// [`card!`](crate::card).
    const CARD: &'static str = "";

    /// The function that draws the lab's diagram of the current state, if the lab has one.
    const WHITEBOARD: Option<DrawWhiteboardFn<Self>> = None;

    /// A function that compares the states of two running nodes field by field. The automated search for failing runs uses it to
    /// tell whether a run has reached a cluster state not seen before. If it is `None`, the search compares the fields of the
    /// nodes' [views](Protocol::view).
    const NODE_COMPARATOR: Option<crate::lab::compare::NodeComparator<Self::Actor>> = None;

    /// Whether the lab's [code](Protocol::code) is an SQL script for its clients, and not a program for its nodes.
    const RUNS_SQL: bool = false;

    /// The definitions of the lab's parameters. The switches that enable potholes (planted bugs) come last.
    fn parameters() -> &'static [Parameter] {
        Self::INFO.parameters
    }
    /// The lab's potholes (planted bugs). Each gives the `PARAM=VALUE` assignment that enables it and the guarantees that it
    /// breaks.
    fn potholes() -> &'static [Pothole] {
        Self::INFO.potholes
    }
    /// The properties that the lab checks. Each is a guarantee, which must always hold, or a coverage goal, a situation that some
    /// run should reach. The [`Monitor`] refers to each by its index in this list.
    fn invariants() -> &'static [Invariant] {
        Self::INFO.invariants
    }
    /// The IDs of the guarantees that are promised only once every injected fault has ended.
    fn after_healing() -> &'static [&'static str] {
        Self::INFO.after_healing
    }
    /// The IDs of the guarantees that hold only with some settings. Violating one of them counts as a failure only if
    /// [`Protocol::claims`] lists it for the run's parameters.
    fn only_claimed() -> &'static [&'static str] {
        Self::INFO.only_claimed
    }
    /// The lab's own commands, such as `put`, in addition to the simulator's built-in ones, such as `crash`.
    fn verbs() -> &'static [CommandSpec] {
        Self::INFO.verbs
    }
    /// The metrics that the lab computes from a run.
    fn measures() -> &'static [MeasureSpec] {
        Self::INFO.measures
    }
    /// The guarantees that the lab offers with these parameters, and the faults that each tolerates.
    fn claims(parameters: &Parameters) -> Vec<GuaranteeClaim>;
    /// The inequalities between settings that must hold for the lab to claim `guarantee`. They explain a missing claim.
    fn relations(_parameters: &Parameters, _guarantee: &str) -> Vec<crate::lab::relation::Relation> {
        Vec::new()
    }
    /// The kinds of fault that random fault injection may use. The guarantees in [`Protocol::claims`] must hold under all of
    /// them, unless a pothole (a planted bug) is enabled.
    fn faults(parameters: &Parameters) -> Vec<FaultClass>;
    /// Returns a warning for each group of settings that contradict or override one another. Each warning is one sentence that
    /// names the settings' IDs and says what the run does instead. Such settings are never rejected, because URLs of runs shared
    /// from earlier releases may contain them.
    fn setting_warnings(_parameters: &Parameters) -> Vec<String> {
        Vec::new()
    }
    /// The name of the data model, such as `kv` or `register`, that the clients' history is checked against with these
    /// parameters.
    fn model(_parameters: &Parameters) -> &'static str {
        Self::ABOUT.model
    }
    /// The source code of the default program for the lab's nodes, or `None` if they do not run a program. A user's own program
    /// in [`Parameters::code`] replaces it.
    fn code(_parameters: &Parameters) -> Option<&'static str> {
        None
    }
    /// Checks that `text` is a valid program for the lab's nodes by parsing it.
    ///
    /// # Errors
    /// Returns the first error and its line.
    fn read_code(_text: &str) -> Result<(), ProgramError> {
        Ok(())
    }
    /// The technical terms that the lab displays, each with its definition.
    fn glossary() -> &'static [(&'static str, &'static str)] {
        Self::INFO.glossary
    }
    /// The names of the lab's Byzantine behaviours (lies).
    fn lies() -> &'static [&'static str] {
        Self::INFO.lies
    }
    /// The Byzantine behaviours that can be injected at random with these parameters.
    fn lies_drawn(_parameters: &Parameters) -> &'static [&'static str] {
        Self::lies()
    }
    /// The names of the Byzantine behaviours (from [`Protocol::lies`]) that the protocol does not tolerate with these parameters.
    /// No guarantee is promised once even a single node behaves in one of these ways.
    fn lies_beyond(_parameters: &Parameters) -> &'static [&'static str] {
        &[]
    }
    /// The names of the timers that a user can make expire early with the `fire` command.
    fn timers() -> &'static [&'static str] {
        Self::INFO.timers
    }
    /// The names of the timers that the nodes' program sets, or `None` if the lab's nodes do not run a user-editable program. The
    /// `fire` command accepts these names in addition to [`Protocol::timers`].
    fn program_timers(_parameters: &Parameters) -> Option<ProgramTimers> {
        None
    }
    /// Looks up a timer by the `name` that it has in the user-written program running on `actor`. The `fire` command uses this to
    /// find the timer. Returns `None` if there is no such timer.
    fn find_program_timer(_actor: &Self::Actor, _name: &str) -> Option<Self::Timer> {
        None
    }
    /// The inverse of [`Protocol::find_program_timer`].
    fn program_timer_name(_actor: &Self::Actor, _timer: Self::Timer) -> Option<std::sync::Arc<str>> {
        None
    }
    /// The roles by which a command can refer to an actor, such as `leader` in `crash @leader`.
    fn roles() -> &'static [&'static str] {
        Self::INFO.roles
    }

    /// The metadata of the lab that `parameters` belong to, if that is not the protocol's own lab.
    fn variant(_parameters: &Parameters) -> Option<Variant> {
        None
    }

    /// Implements [`Lab::start`](crate::Lab::start). `#[sim::protocol]` overrides it with a copy that is not generic, so the kernel
    /// is compiled in the lab's crate, and not again in every crate that turns `LAB` into a `dyn Lab`.
    #[doc(hidden)]
    fn new_world(setup: RunSetup) -> Box<dyn Simulation> {
        Box::new(crate::World::<Self>::new(setup))
    }

    /// Converts the parameters to their typed form.
    fn settings(parameters: &Parameters) -> Self::Settings;
    /// The number of nodes, spare nodes and clients.
    fn population(settings: &Self::Settings) -> ActorCounts;
    /// The replica groups that commit writes by quorum, or an empty list if the lab has none. The UI uses them to report that
    /// writes are blocked even when no client is trying to write.
    fn write_quorums(_settings: &Self::Settings) -> Vec<Quorum> {
        Vec::new()
    }
    /// The network's initial configuration.
    fn network(settings: &Self::Settings) -> Network;
    /// The initial sites (regions), their members and the latencies between them. There are none by default.
    fn sites(_settings: &Self::Settings) -> Sites {
        Sites::default()
    }
    /// The range from which the duration of each fsync is drawn.
    fn sync_latency(_settings: &Self::Settings) -> (Span, Span) {
        (Span::ZERO, Span::ZERO)
    }
    /// The error that an actor's clocks have even without faults, which is none by default. `draw` is a random number generator
    /// that depends only on the run's seed and the actor.
    fn crystal(_settings: &Self::Settings, _actor: ActorId, _draw: &mut KeyedRng) -> InherentClockError {
        InherentClockError::default()
    }
    /// The number of events that can queue at a busy actor before further messages are dropped.
    fn queue_limit(_settings: &Self::Settings) -> u32 {
        10_000
    }

    /// The heap memory that the simulator uses for an actor's volatile and durable state, in bytes. The larger it is, the fewer
    /// snapshots of the simulation (keyframes) are kept for seeking within a run.
    fn heap_bytes(_actor: Option<&Self::Actor>, _durable: &Self::Durable) -> u64 {
        0
    }

    /// Applies one write to the durable state. The default does nothing, so every lab that writes to disk must implement this.
    fn apply_write(_durable: &mut Self::Durable, _write: &Self::Write) {}

    /// Creates an actor's state, at time zero or from its disk alone after a crash. Clients start only once.
    fn start(durable: &Self::Durable, recovery: RecoveryInfo, context: &mut Context<'_, Self>)
    -> Self::Actor;

    /// Handles one event at an actor.
    fn handle(actor: &mut Self::Actor, event: Event<Self>, context: &mut Context<'_, Self>);

    /// Returns the actor that currently has this role, if any, in order to resolve a selector such as `@leader`. If several
    /// actors believe that they have it, the lab picks the most current, such as Raft's leader with the highest term.
    fn who(_role: &str, _cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        None
    }

    /// The actor that handles the command `verb` when it is addressed to `target`, or `None` if no actor can. By default it is
    /// `target`, but Raft sends `add n6` to the leader.
    fn addressee(_verb: &str, target: ActorId, _cluster: &Cluster<'_, Self>) -> Option<ActorId> {
        Some(target)
    }

    /// Whether the command `verb` starts the spare node that it is addressed to, as `add n6` does.
    fn switches_on(_verb: &str) -> bool {
        false
    }

    /// The `PARAM=VALUE` assignments that make a run faster to simulate without changing what happens in it. For example,
    /// `signatures=tags` replaces real signatures with a cheap stand-in. The automated search for failing runs applies them.
    fn quick() -> &'static [&'static str] {
        Self::INFO.quick
    }

    /// The `PARAM=VALUE` assignments that stop clients from sending requests automatically, such as `load=off`.
    fn quiet() -> &'static [&'static str] {
        Self::INFO.no_load_settings
    }

    /// The command that a user would type to send the same request as this operation, such as `put c1 list=milk`. `None` if the
    /// lab offers no such command.
    fn by_hand(_operation: &OperationRecord) -> Option<String> {
        None
    }

    /// Validates a command's arguments before the command is added to a run.
    ///
    /// # Errors
    /// Describes the arguments that are expected.
    fn check_verb(_verb: &str, _words: &[std::sync::Arc<str>]) -> Result<(), String> {
        Ok(())
    }

    /// Like [`Protocol::check_verb`], for validation that depends on the settings, such as which nodes accept requests.
    ///
    /// # Errors
    /// Describes the arguments that are expected.
    fn check_verb_under(
        _settings: &Self::Settings,
        verb: &str,
        words: &[std::sync::Arc<str>],
    ) -> Result<(), String> {
        Self::check_verb(verb, words)
    }

    /// Returns why these settings do not support the request `verb` with the arguments `args`, or `None` if they do. This is for
    /// requests that [`Protocol::check_verb`] accepts. If the nodes run the lab's built-in [program](Protocol::code), such a
    /// request is refused. Otherwise a violation that follows it is reported as outside the lab's guarantees.
    fn unsupported_request(
        _settings: &Self::Settings,
        _verb: &str,
        _args: &[std::sync::Arc<str>],
    ) -> Option<String> {
        None
    }

    /// Names what would differ between the `old` and `new` settings but cannot change while the cluster runs, such as "the kind of
    /// ledger". A `set` command then has no effect. Implement this if a pothole overrides a setting that is not live.
    fn fixed_by_start(_old: &Self::Settings, _new: &Self::Settings) -> Option<&'static str> {
        None
    }

    /// Adjusts the `new` settings that a `set` command is about to put into force. `cluster` still has the old ones.
    fn adapt_settings(_new: &mut Self::Settings, _cluster: &Cluster<'_, Self>) {}

    /// The IDs of further guarantees of `potholes check` that the clients' history must satisfy under these settings. List those
    /// that the lab's own invariants imply; its [claims](Protocol::claims) are expected anyway.
    fn history_guarantees(_settings: &Self::Settings) -> Vec<&'static str> {
        Vec::new()
    }

    /// The scripts that a search, a challenge or an assignment tries first, because the guarantees depend on faults that random
    /// ones rarely produce. A run is extended to the last command of its script.
    fn fault_scripts(_settings: &Self::Settings) -> Vec<Vec<crate::command::TimedCommand>> {
        Vec::new()
    }

    /// Programs that dodge the task, if the nodes run a [program](Protocol::code). The first should do nothing at all: it is the
    /// starter program of an assignment that gives none.
    fn trivial_programs(_settings: &Self::Settings) -> Vec<crate::lab::code::TrivialProgram> {
        Vec::new()
    }

    /// How far a search may vary the load.
    fn load_limits(_settings: &Self::Settings) -> crate::lab::search_support::LoadLimits {
        crate::lab::search_support::LoadLimits::default()
    }

    /// A summary of a node's state for the search, which uses it in place of [`Protocol::NODE_COMPARATOR`].
    fn sketch(_actor: &Self::Actor) -> Option<crate::lab::search_support::StateSketch> {
        None
    }

    /// The lines of the nodes' program that have code but have not run, in order, given the instructions that have. `None` if the
    /// nodes run no interpreted program.
    fn lines_never_reached(_settings: &Self::Settings, _reached: &[bool]) -> Option<Vec<u32>> {
        None
    }

    /// How many of the last messages that a node sent in its latest event a crash could have prevented, because nothing that
    /// outlives the node came after them.
    fn interruptible_sends(_actor: &Self::Actor) -> u32 {
        0
    }

    /// Compiles an expression in the language of the learner's program, or returns `None` if that language cannot be evaluated.
    fn compile_expression(
        _settings: &Self::Settings,
        _source: &str,
    ) -> Option<crate::debug::CompiledExpression> {
        None
    }

    /// A copy of a node between events, for the debugger, or `None` unless the nodes run a Python program. `actor` is `None` while
    /// the node is down.
    fn debuggee(
        _settings: &Self::Settings,
        _actor: Option<&Self::Actor>,
        _durable: &Self::Durable,
    ) -> Option<Box<dyn crate::debug::Debuggee>> {
        None
    }

    /// Lets an actor that keeps several deadlines behind one timer set a timer for each, when the run enters move mode.
    fn begin_moves(_actor: &mut Self::Actor, _context: &mut crate::Context<'_, Self>) {}

    /// The text of a small [`Scope`](crate::lab::every_order::Scope), or `None` if the lab cannot check every order with these settings.
    fn default_scope(_parameters: &Parameters) -> Option<String> {
        None
    }

    /// Starts to check every order of moves from `world`, or returns `None` if the lab cannot.
    fn every_order(
        _world: &crate::world::World<Self>,
        _task: crate::lab::every_order::Task,
    ) -> Option<crate::lab::every_order::Started> {
        None
    }

    /// The state of the learner's program on an actor, as a JSON object, or `None` if the actor runs none.
    fn program_state(_actor: &Self::Actor) -> Option<String> {
        None
    }

    /// Describes an actor's state to the debugger.
    fn write_state(actor: &Self::Actor, writer: &mut crate::debug::TreeWriter<'_>) {
        writer.serialize(actor);
    }

    /// Describes a disk's contents to the debugger.
    fn write_disk(durable: &Self::Durable, writer: &mut crate::debug::TreeWriter<'_>) {
        writer.serialize(durable);
    }

    /// A number that changes whenever a handler may have changed what [`Protocol::write_state`] writes, if the actor keeps one.
    fn state_version(_actor: &Self::Actor) -> Option<u64> {
        None
    }

    /// Returns the reason why the user cannot make `client` send requests, for example because it simulates a service. Returns
    /// `None` if the user can.
    fn reason_client_cannot_request(_settings: &Self::Settings, _client: ActorId) -> Option<String> {
        None
    }

    /// Returns the falsified copy of `message` that a Byzantine node sends to `to`, or `None` if its behaviour does not apply to
    /// this message. `how` names the behaviour, one of [`Protocol::lies`]. `draw` is a random number for any choice that the
    /// behaviour makes.
    fn bend(_message: &Self::Message, _how: &str, _to: ActorId, _draw: u64) -> Option<Self::Message> {
        None
    }

    /// Whether a node with the Byzantine behaviour `how` drops this message instead of sending it to `to`. `draw` is a random
    /// number for any choice that the behaviour makes.
    fn withholds(_message: &Self::Message, _how: &str, _to: ActorId, _draw: u64) -> bool {
        false
    }

    /// Returns the client that an incoming message originates from, if a node with the Byzantine behaviour `how` may censor the
    /// message. The node then ignores the message only if it targets that client. Its targets are the clients named in the
    /// command that made it Byzantine, or by default the first client.
    fn overlooked(_message: &Self::Message, _how: &str) -> Option<ActorId> {
        None
    }

    /// Fills in the protocol-specific parts of an actor's display, such as its role, its term and the named state variables that
    /// the inspector panel lists. `state` is `None` while the actor is down.
    fn view(actor: ActorId, state: Option<&Self::Actor>, durable: &Self::Durable, view: &mut ActorView);

    /// Builds the state panels shown below the cluster diagram, such as the one with Raft's logs. The first is shown by default.
    fn strips(_cluster: &Cluster<'_, Self>) -> Vec<StatePanel> {
        Vec::new()
    }

    /// The part of the data that only the `stopped` nodes could serve, for the verdict. They are down or paused.
    fn unavailable_part(_cluster: &Cluster<'_, Self>, _stopped: &[ActorId]) -> Option<UnavailablePart> {
        None
    }

    /// The lab's architecture, for display: each actor's kind (such as broker or consumer), the groups of actors, and which
    /// actors talk to each other.
    fn cast(_settings: &Self::Settings) -> Roster {
        Roster::default()
    }

    /// The value that a chart shows for `quantity` at time zero, and the actor that it belongs to. This is needed for a quantity
    /// that is reported only when it changes, such as the number of in-sync replicas. `None` if the lab gives no initial value.
    fn initial_value(_quantity: PlottedQuantity, _settings: &Self::Settings) -> Option<(ActorId, f64)> {
        None
    }

    /// Other facts that also set a plotted fact's value, such as a restart that empties a log. Each comes with the index of that value.
    fn other_plot_sources(_quantity: PlottedQuantity) -> &'static [(&'static str, u8)] {
        &[]
    }

    /// The layout of nodes and clients in the cluster diagram.
    fn arrangement(_settings: &Self::Settings) -> ClusterLayout {
        ClusterLayout::Circle
    }

    /// The lab's time-series charts, in addition to the standard ones for throughput and latency.
    fn plots() -> &'static [Plot] {
        Self::INFO.plots
    }

    /// The published figures and tables that the lab reproduces.
    fn figures() -> &'static [Figure] {
        Self::INFO.figures
    }

    /// Computes the metrics in [`Protocol::measures`], in that order. A metric that is undefined for the run is NaN.
    fn measure(trace: &Trace, end: Time) -> Vec<f64>;

    /// Checks all invariants against the cluster's current state, and returns each violation as the invariant's index and a
    /// description. This is slow, but independent of the incremental monitor, so tests use it to cross-check the monitor.
    fn scan(_cluster: &Cluster<'_, Self>) -> Vec<(usize, String)> {
        Vec::new()
    }
}
