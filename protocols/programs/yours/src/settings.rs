//! The lab's settings and potholes, and the program that they select.

use super::algorithms::Configured;
use super::checks::invariants::Invariant;
use super::external::connections::Transport;
use super::external::{Build, ExternalProgram};
use super::languages::program::Program;
use super::languages::python::PythonProgram;
use super::programs::{BuiltInLanguage, PYTHON_BUG_EDITS};
use sim::environment::groups::Groups;
use sim::lab::code::{Language, ProgramError, files};
use sim::{ActorId, ParameterValue, Parameters, Span};
use std::sync::{Arc, OnceLock};
use workload::Workload;

/// The workload that clients run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum WorkloadKind {
    PnCounter,
    Echo,
    UniqueIds,
    Broadcast,
    LinKv,
    Lock,
    Election,
    GSet,
    GCounter,
    Kafka,
    TxnListAppend,
    TxnRwRegister,
}

/// The choice of faults that the learner's program must tolerate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum FaultModel {
    All,
    NoDuplicates,
    NoCrashesOrDuplicates,
    FrequentDuplicates,
}

/// The consistency models that transactions can be checked against. Each variant's name in the settings, such as
/// `read-committed`, is also the ID of the guarantee that is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ConsistencyModel {
    StrictSerializable,
    StrongSessionSerializable,
    StrongSessionSnapshotIsolation,
    Serializable,
    SnapshotIsolation,
    RepeatableRead,
    Causal,
    ReadAtomic,
    ReadCommitted,
    ReadUncommitted,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The requests that clients send and the guarantees that are checked. `echo` repeats a string, `unique-ids` generates IDs,
    /// `broadcast` and `g-set` replicate a set, `g-counter` and `pn-counter` replicate a counter (only `pn-counter` can
    /// decrease), `lin-kv` is a linearizable key-value store, `kafka` is a set of logs, and `txn-list-append` and
    /// `txn-rw-register` run transactions. These all come from Maelstrom. Potholes adds `lock`, a distributed lock, and
    /// `election`, a leader election.
    #[choice]
    pub workload: WorkloadKind,
    /// The number of nodes that run the program.
    #[count(3, 1..=25, "nodes")]
    pub nodes: u16,
    /// The number of clients. Each client sends all its requests to the same node.
    #[count(3, 0..=50, "clients")]
    pub clients: u16,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(40ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(300ms)]
    pub think_time: Span,
    /// How long a client waits for a response before giving up. Clients never retry a request.
    #[span(1s, 10ms..=600s)]
    pub timeout: Span,
    /// How long the nodes have to converge once all faults have healed. After this time, every node must reflect every
    /// acknowledged update.
    #[span(2s, 10ms..=600s)]
    pub convergence_time: Span,
    /// The faults that chaos and searches inject, and that the program must tolerate. `no-duplicates` never delivers a message
    /// twice. `no-crashes-or-duplicates` also leaves out crashes and disk faults. `frequent-duplicates` has every fault,
    /// and always duplicates half of the messages to and from clients and services. You can still inject any fault by hand.
    #[choice]
    pub fault_model: FaultModel,
    /// The consistency model that `txn-list-append` and `txn-rw-register` must satisfy.
    #[choice]
    pub consistency: ConsistencyModel,
    /// In the set, counter and `kafka` workloads, gives each node that has no client a read-only client, so that every node's
    /// state is checked.
    #[switch(on)]
    #[once(&[(3, ParameterValue::Switch(false))])]
    pub read_all_nodes: bool,
    /// In the `kafka` workload, makes each client list the committed offsets after it has committed some, so that they are checked.
    #[switch(on)]
    #[once(&[(4, ParameterValue::Switch(false))])]
    pub list_commits: bool,
    /// Lets the program use Maelstrom's services, such as `lin-kv`. Turn this off if the task is to build such a service.
    #[switch(on)]
    pub services: bool,
    /// Requires your program to keep serving requests while a connected majority of the nodes is up. The `election` workload
    /// always requires this.
    #[switch(off)]
    pub majority_progress: bool,
    /// Requires that every write that your program acknowledges can still be read after any one node is lost for good.
    #[switch(off)]
    pub survive_node_loss: bool,
    /// The language of the built-in program. Your own program can be in either language.
    #[choice]
    pub language: BuiltInLanguage,
    /// Tests an external program as Maelstrom does. Clients send for this long, stay quiet for `convergence_time`, and then make
    /// final reads. With 0, they never stop.
    #[span(0s, 0s..=36000s)]
    pub time_limit: Span,
    /// With `time_limit`, the number of keys or logs in use at a time. 0 selects the workload's default.
    #[count(0, 0..=100_000, "keys")]
    pub key_count: u32,
    /// With `time_limit`, the maximum number of operations in a transaction. 0 selects the workload's default.
    #[count(0, 0..=1_000, "operations")]
    pub max_txn_length: u32,
    /// With `time_limit`, roughly how often a key is written before a new key replaces it. 0 selects the workload's default.
    #[count(0, 0..=1_000_000, "writes")]
    pub max_writes_per_key: u32,
    /// With `time_limit`, gives latencies an exponential distribution with the same minimum and mean, so that a few are very long.
    #[switch(off)]
    pub exponential_latency: bool,
    /// Selects one of many variations on the workload, with other keys, other proportions of reads and writes, or other shapes of
    /// request. Searches try them. 0 is the usual workload.
    #[count(0, 0..=999, "")]
    pub request_mix: u32,
    /// Makes a lesson or an assignment test the program on clusters of three to five nodes, as well as with the chosen number.
    #[switch(off)]
    pub vary_nodes: bool,
    /// How an external program's nodes exchange messages. With `tcp`, messages arrive once and in order, and are lost only when a
    /// partition or a restart breaks the connection. The receiver then gets `reconnected` before the sender's next message.
    #[choice]
    pub transport: Transport,
    /// Which build of an external program a recording plays. With --bin and --save, `fixed` adds that program to the recording.
    #[choice]
    pub build: Build,
    /// In the transaction workloads, requires a written key to have a value at every node within `convergence_time`. Weak
    /// isolation levels do not.
    #[switch(off)]
    pub replicate_writes: bool,
    /// Requires that no two nodes ever have the `role` "leader" with the same `term`. Tests then catch a faulty election before it
    /// has harmed a client.
    #[switch(off)]
    pub election_safety: bool,
    #[potholes]
    pub potholes: Potholes,
    #[derived]
    pub program: ParsedProgram,
    /// The services that the program uses.
    #[derived]
    pub used_services: Vec<&'static str>,
}

/// The deliberate bugs that can be switched on in the built-in example programs, which the nodes run if the learner supplies
/// none.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The built-in counter program does not check whether it has already applied a request, so a duplicated request is counted
    /// twice.
    #[breaks("No request deduplication", Invariant::CounterAccuracy, Invariant::NoFabricatedValues)]
    pub no_deduplication: bool,
    /// The built-in counter program overwrites its sums with those in any gossip message, even if the message's sums are older.
    #[breaks("Stale gossip overwrites newer sums", Invariant::CounterAccuracy)]
    pub last_message_wins: bool,
    /// The built-in counter program acknowledges an addition without flushing it to disk, so a crash can lose the addition.
    #[breaks("Acknowledge without flushing", Invariant::CounterAccuracy, Invariant::NoFabricatedValues)]
    pub no_flush: bool,
}

/// A text replacement that injects one deliberate bug into a built-in program, as `(is_enabled, correct line, buggy line)`.
pub(crate) type BugInjectionEdit = (fn(&Potholes) -> bool, &'static str, &'static str);

const BUG_INJECTION_EDITS: [BugInjectionEdit; 3] = [
    (
        |potholes| potholes.no_deduplication,
        "        if r.msg_id > (this.last[r.src] ?? 0) {\n",
        "        {\n",
    ),
    (
        |potholes| potholes.last_message_wins,
        "        if m.sums[node].changes > this.sums[node].changes {\n",
        "        if m.sums[node].changes != this.sums[node].changes {\n",
    ),
    (|potholes| potholes.no_flush, "            flush();\n", ""),
];

/// The program that the nodes run: either the result of parsing a script, or an external program. The default value holds
/// neither, and is filled in while the settings are built.
#[derive(Clone, Debug, Default)]
pub struct ParsedProgram {
    parse_result: Option<Arc<Result<Program, ProgramError>>>,
    /// The external program that the nodes run in place of a script parsed by this crate, if any. When it is set, `parse_result`
    /// is not.
    pub(crate) external: Option<Arc<ExternalProgram>>,
    /// The learner's program, if it has several files.
    files: Option<sim::ProgramSource>,
    /// Whether the learner supplied the program.
    is_own: bool,
    algorithm: Option<Arc<Configured>>,
    groups: Arc<Groups>,
}

impl ParsedProgram {
    /// Returns the program.
    ///
    /// # Errors
    /// If the program is invalid or missing.
    pub fn get(&self) -> Result<&Program, ProgramError> {
        let none = || ProgramError { line: 1, column: 0, text: "there is no program".to_owned() };
        self.parse_result.as_ref().ok_or_else(none)?.as_ref().as_ref().map_err(Clone::clone)
    }

    /// Translates a line of the program's whole text for display.
    pub(crate) fn locate(&self, line: u32) -> files::Location<'_> {
        files::locate(self.files.as_ref().map_or("", sim::ProgramSource::text), line)
    }

    pub(crate) fn python(&self) -> Option<&PythonProgram> {
        self.get().ok()?.python()
    }

    pub(crate) fn language(&self) -> Language {
        if self.python().is_some() { Language::Python } else { Language::Rhai }
    }
}

impl WorkloadKind {
    /// Whether clients add elements to a replicated set and read it back, as in the broadcast and grow-only set workloads.
    pub fn is_set_workload(self) -> bool {
        matches!(self, WorkloadKind::Broadcast | WorkloadKind::GSet)
    }

    /// Whether clients add to a replicated counter and read it back, as in the G-counter and PN-counter workloads.
    pub fn is_counter_workload(self) -> bool {
        matches!(self, WorkloadKind::PnCounter | WorkloadKind::GCounter)
    }

    pub fn workload(self) -> Workload {
        match self {
            WorkloadKind::Broadcast => Workload::Broadcast,
            WorkloadKind::Echo => Workload::Echo,
            WorkloadKind::UniqueIds => Workload::UniqueIds,
            WorkloadKind::PnCounter => Workload::PnCounter,
            WorkloadKind::LinKv => Workload::LinKv,
            WorkloadKind::Lock => Workload::Lock,
            WorkloadKind::Election => Workload::Election,
            WorkloadKind::GSet => Workload::GSet,
            WorkloadKind::GCounter => Workload::GCounter,
            WorkloadKind::Kafka => Workload::Kafka,
            WorkloadKind::TxnListAppend => Workload::TxnListAppend,
            WorkloadKind::TxnRwRegister => Workload::TxnRwRegister,
        }
    }

    /// Returns this workload's read-only request as command words, such as `["poll", "0", "0"]`. Clients switch to it after
    /// enough writes, so that the nodes' state stops growing. The list is empty if clients can keep writing forever.
    pub fn read_only_command_words(self) -> &'static [&'static str] {
        match self {
            WorkloadKind::Broadcast | WorkloadKind::GSet => &["read"],
            WorkloadKind::Kafka => &["poll", "0", "0"],
            WorkloadKind::TxnListAppend | WorkloadKind::TxnRwRegister => &["txn", "r", "0"],
            _ => &[],
        }
    }

    /// The source of the built-in Rhai program for this workload, which tolerates all the lab's faults.
    pub fn built_in_source(self) -> &'static str {
        match self {
            WorkloadKind::Broadcast => include_str!("programs/broadcast.rhai"),
            WorkloadKind::Echo => include_str!("programs/echo.rhai"),
            WorkloadKind::UniqueIds => include_str!("programs/unique-ids.rhai"),
            WorkloadKind::PnCounter | WorkloadKind::GCounter => include_str!("programs/counter.rhai"),
            WorkloadKind::LinKv => include_str!("programs/register.rhai"),
            WorkloadKind::Lock => include_str!("programs/lock.rhai"),
            WorkloadKind::Election => include_str!("programs/election.rhai"),
            WorkloadKind::GSet => include_str!("programs/set.rhai"),
            WorkloadKind::Kafka => include_str!("programs/log.rhai"),
            Self::TxnListAppend | Self::TxnRwRegister => include_str!("programs/store.rhai"),
        }
    }
}

impl Settings {
    pub fn of(parameters: &Parameters) -> Self {
        if let Some(algorithm) = Configured::of(parameters) {
            let mut settings = Self::of(&algorithm.base_parameters());
            settings.program.algorithm = Some(Arc::new(algorithm));
            settings.program.groups = Arc::new(super::actors::groups::in_force(&settings));
            return settings;
        }
        let mut settings = Self::read(parameters);
        settings.program.is_own = parameters.code().is_some();
        if let Some(external) = parameters.code().and_then(ExternalProgram::from_source) {
            settings.program.external = Some(external.built_as(settings.build));
            // An executable does not show which services it uses.
            settings
                .used_services
                .extend(workload::MaelstromService::NAMES.iter().filter(|_| settings.services));
            return settings;
        }
        settings.program.files = parameters.code().filter(|code| files::has_headers(code.text())).cloned();
        let parsed = parameters.code().map(|code| code.parse_cached(Program::parse));
        settings.program.parse_result = Some(parsed.unwrap_or_else(|| settings.built_in_program()));
        let code = parameters.code().filter(|_| settings.services);
        settings.used_services =
            code.map(|code| services_named_in(code.text(), settings.program.get().ok())).unwrap_or_default();
        settings.program.groups = Arc::new(super::actors::groups::in_force(&settings));
        settings
    }

    /// The groups into which the lab or the program divides the nodes.
    pub(crate) fn groups(&self) -> &Groups {
        &self.program.groups
    }

    /// The textbook algorithm whose lab this run belongs to, if any.
    pub(crate) fn algorithm(&self) -> Option<&Configured> {
        self.program.algorithm.as_deref()
    }

    /// Whether the nodes run an external program over connections like TCP.
    pub(crate) fn has_connections(&self) -> bool {
        self.program.external.is_some() && self.transport == Transport::Tcp
    }

    /// Whether the nodes run the learner's program instead of the built-in one.
    pub(crate) fn has_own_program(&self) -> bool {
        self.program.is_own
    }

    /// The total number of clients. It includes the read-only clients that `read_all_nodes` adds for nodes that would otherwise
    /// have none, which are numbered after the others.
    pub fn total_clients(&self) -> u16 {
        let has_readers =
            self.read_all_nodes && self.clients > 0 && self.workload.workload().has_final_reads();
        if has_readers { self.clients.max(self.nodes) } else { self.clients }
    }

    /// The actor ID and name of each Maelstrom service, such as `lin-kv`, that the program uses.
    pub(crate) fn service_actors(&self) -> impl Iterator<Item = (ActorId, &'static str)> {
        let actors = (self.total_clients() + 1..).map(ActorId::client);
        self.used_services.iter().zip(actors).map(|(name, actor)| (actor, *name))
    }

    /// Whether `actor` is a client that sends the workload's requests. Services such as `lin-kv` also have client IDs, but do not
    /// count.
    pub(crate) fn is_workload_client(&self, actor: ActorId) -> bool {
        actor.is_client() && self.service_name_of(actor).is_none()
    }

    pub(crate) fn service_name_of(&self, actor: ActorId) -> Option<&'static str> {
        self.service_actors().find_map(|(id, name)| (id == actor).then_some(name))
    }

    pub(crate) fn service_actor(&self, service: &str) -> Option<ActorId> {
        self.service_actors().find_map(|(id, name)| (name == service).then_some(id))
    }

    /// Returns the built-in example program for the workload, with the enabled deliberate bugs injected. Each combination of
    /// workload, language and bugs is parsed once and cached.
    fn built_in_program(&self) -> Arc<Result<Program, ProgramError>> {
        const POTHOLE_COMBINATIONS: usize = 1 << BUG_INJECTION_EDITS.len();
        const SLOTS: usize = WorkloadKind::WORDS.len() * BuiltInLanguage::WORDS.len() * POTHOLE_COMBINATIONS;
        type Slot = OnceLock<Arc<Result<Program, ProgramError>>>;
        static PARSED_PROGRAMS: [Slot; SLOTS] = [const { OnceLock::new() }; SLOTS];
        let enabled = BUG_INJECTION_EDITS.map(|(is_enabled, ..)| usize::from(is_enabled(&self.potholes)));
        let pothole_bits: usize = enabled.iter().enumerate().map(|(index, bit)| bit << index).sum();
        let language = self.language;
        let (source, index) = (
            language.source(self.workload),
            self.workload as usize * BuiltInLanguage::WORDS.len() + language as usize,
        );
        let read = || Arc::new(Program::parse(&inject_enabled_bugs(source, &self.potholes)));
        match PARSED_PROGRAMS.get(index * POTHOLE_COMBINATIONS + pothole_bits) {
            Some(slot) => Arc::clone(slot.get_or_init(read)),
            None => read(),
        }
    }

    /// Whether these settings give a correct program time to respond: the client timeout covers a request that is forwarded
    /// through another node, and processing is fast enough that the nodes are not overloaded.
    pub fn is_client_timeout_sufficient(&self) -> bool {
        let way = self.latency_max * 4 + self.sync_max * 2 + self.processing_time * 60;
        self.timeout > way * 2
            && self.processing_time * (12 * u64::from(self.nodes + self.total_clients())) <= Span::millis(100)
    }

    /// Whether `convergence_time`, the time that nodes get to converge after all faults have healed, is long enough. It must let an update
    /// reach every node even if a message is late, given that nodes gossip every 100 ms.
    pub fn is_convergence_time_sufficient(&self) -> bool {
        self.convergence_time
            >= self.latency_max * 8 + self.sync_max * 8 + self.processing_time * 200 + Span::millis(500)
    }

    /// Whether the built-in program may exceed the limit on bytes in flight. Each node sends every other a message with an entry
    /// per node, and the limit has room for nine nodes at the highest latency.
    pub(crate) fn may_overload_built_in_program(&self) -> bool {
        !self.program.is_own
            && self.nodes > 9
            && self.latency_max * u64::from(self.nodes).pow(3) > Span::secs(10 * 9 * 9 * 9)
    }

    /// The time within which clients must be served again after all faults have healed.
    pub fn max_recovery_time(&self) -> Span {
        self.timeout * 2 + self.think_time * 2 + self.convergence_time
    }
}

/// Returns the Maelstrom services, such as `lin-kv`, whose names appear as string literals in the program text `source`.
fn services_named_in(source: &str, program: Option<&Program>) -> Vec<&'static str> {
    let is_named = |name: &&str| match program {
        Some(program) => program.find_interned_source_word(name).is_some(),
        None => sim::lab::code::identifier_like_words(source).any(|word| word == *name),
    };
    workload::MaelstromService::NAMES.into_iter().filter(is_named).collect()
}

/// Returns `source`, the text of a built-in program, with each deliberate bug that `potholes` enables edited in.
pub fn inject_enabled_bugs(source: &str, potholes: &Potholes) -> String {
    let in_force =
        BUG_INJECTION_EDITS.iter().chain(&PYTHON_BUG_EDITS).filter(|(is_enabled, ..)| is_enabled(potholes));
    in_force.fold(source.to_owned(), |text, (_, right, wrong)| text.replace(right, wrong))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pothole_changes_a_program() {
        for (_, right, wrong) in BUG_INJECTION_EDITS {
            assert!(WorkloadKind::PnCounter.built_in_source().contains(right), "{right}");
            assert_ne!(right, wrong);
        }
    }

    #[test]
    fn the_programs_of_all_tasks_can_be_read() {
        for word in WorkloadKind::WORDS {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.set("workload", word).unwrap();
            let settings = Settings::of(&parameters);
            assert!(settings.program.get().is_ok(), "{word}: {:?}", settings.program);
        }
    }
}
