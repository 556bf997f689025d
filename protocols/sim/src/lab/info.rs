//! The plain data that describes a lab: its identity, guarantees, fault model, commands and measures.

use super::pothole::Pothole;
use crate::figure::{Figure, Plot};
use crate::ids::ActorId;
use crate::lab::parameter::Parameter;
use crate::time::Span;

/// A lab's identity and description.
#[derive(Clone, Copy, Debug)]
pub struct LabDescription {
    /// The lab's ID in commands and links, such as `raft`.
    pub id: &'static str,
    /// The display title, such as `Raft`.
    pub title: &'static str,
    /// A few words on what the lab simulates, such as `key-value store`.
    pub subtitle: &'static str,
    /// The family of related labs, such as `consensus`.
    pub family: &'static str,
    /// The paper or documentation that the lab follows, with the section.
    pub source: &'static str,
    /// A description of about two sentences.
    pub summary: &'static str,
    /// The lab's revision, which must increase whenever the same run would produce a different trace.
    pub revision: u32,
    /// The ID of the introductory lesson, or empty if there is none.
    pub lesson: &'static str,
    /// The data model that the history is checked against, such as `kv` or `register`.
    pub model: &'static str,
    /// What the protocol calls its epoch number, such as `term`, `view` or `epoch`. This is the number that orders successive
    /// leaders or role assignments. Empty if the protocol has none.
    pub version: &'static str,
}

impl LabDescription {
    /// A description with every field empty. Use `..LabDescription::EMPTY` to fill in the fields that a lab leaves out.
    pub const EMPTY: LabDescription = LabDescription {
        id: "",
        title: "",
        subtitle: "",
        family: "",
        source: "",
        summary: "",
        revision: 0,
        lesson: "",
        model: "",
        version: "",
    };
}

/// A lab's metadata that does not depend on its parameters.
#[derive(Clone, Copy, Debug)]
pub struct LabInfo {
    /// The lab's identity and description.
    pub about: LabDescription,
    /// The definitions of the lab's parameters. The switches that enable potholes (planted bugs) come last.
    pub parameters: &'static [Parameter],
    /// The potholes (planted bugs): the assignment that enables each one, and the guarantees that it breaks.
    pub potholes: &'static [Pothole],
    /// The guarantees (`always`) and coverage goals (`sometimes`), in the order in which the monitor indexes them.
    pub invariants: &'static [Invariant],
    /// The IDs of the guarantees that apply only after all faults have healed.
    pub after_healing: &'static [&'static str],
    /// The IDs of the guarantees that the lab offers only with some settings. A run is required to satisfy one only if
    /// [`Protocol::claims`](crate::Protocol::claims) lists it for the run's parameters.
    pub only_claimed: &'static [&'static str],
    /// The lab's own commands, such as `put`, in addition to the simulator's built-in ones, such as `crash`.
    pub verbs: &'static [CommandSpec],
    /// The metrics that the lab computes from a run.
    pub measures: &'static [MeasureSpec],
    /// The lab's time-series charts, in addition to the standard ones for throughput and latency.
    pub plots: &'static [Plot],
    /// The published figures and tables that the lab reproduces.
    pub figures: &'static [Figure],
    /// The technical terms that the lab displays, each with its definition.
    pub glossary: &'static [(&'static str, &'static str)],
    /// The functions that a learner's program can call, as `(syntax, description)` pairs. Empty if the lab's nodes do not run a
    /// program.
    pub code_words: &'static [(&'static str, &'static str)],
    /// The names of the lab's Byzantine behaviours (lies).
    pub lies: &'static [&'static str],
    /// The names of the timers that a user can make expire early with the `fire` command.
    pub timers: &'static [&'static str],
    /// The roles by which a command can refer to an actor, such as `leader` in `crash @leader`.
    pub roles: &'static [&'static str],
    /// The `PARAM=VALUE` assignments that make a run faster to simulate without changing what happens in it. For example,
    /// `signatures=tags` replaces real signatures with a cheap stand-in. The automatic search for runs that violate a guarantee
    /// applies them.
    pub quick: &'static [&'static str],
    /// The `PARAM=VALUE` assignments that stop clients from sending requests automatically, such as `load=off`.
    pub no_load_settings: &'static [&'static str],
}

impl LabInfo {
    /// Creates metadata in which everything but the description is empty. Use it as a base: `LabInfo { verbs: VERBS,
    /// ..LabInfo::from_description(ABOUT) }`.
    pub const fn from_description(about: LabDescription) -> Self {
        Self {
            about,
            parameters: &[],
            potholes: &[],
            invariants: &[],
            after_healing: &[],
            only_claimed: &[],
            verbs: &[],
            measures: &[],
            plots: &[],
            figures: &[],
            glossary: &[],
            code_words: &[],
            lies: &[],
            timers: &[],
            roles: &[],
            quick: &[],
            no_load_settings: &[],
        }
    }
}

/// The layout of nodes and clients in the cluster diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ClusterLayout {
    /// Nodes on an ellipse, clients around it.
    #[default]
    Circle,
    /// Columns from left to right, in the order in which requests flow. Actors that are not listed come last.
    Columns(Vec<Vec<ActorId>>),
}

/// Whether an invariant is a guarantee or a coverage goal. A guarantee must hold at every event. A coverage goal must be reached
/// at least once when the lab is run with many seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvariantMode {
    /// A guarantee: a property that must hold at every event.
    Always,
    /// A coverage goal: a situation that must occur at least once when the lab is run with many seeds.
    Sometimes,
}

/// A property that a lab checks during a run: either a guarantee that must always hold, or a coverage goal that some run should
/// reach.
#[derive(Clone, Copy, Debug)]
pub struct Invariant {
    /// The invariant's ID, such as `election-safety`.
    pub name: &'static str,
    /// Whether the invariant must always hold (a guarantee) or be reached by some run (a coverage goal).
    pub mode: InvariantMode,
    /// The invariant's definition, and the source that states it.
    pub doc: &'static str,
}

/// The declaration of a lab-specific command such as `put`, as opposed to a built-in one such as `crash`.
#[derive(Clone, Copy, Debug)]
pub struct CommandSpec {
    /// The command's name, such as `put`.
    pub name: &'static str,
    /// An example of its syntax, such as `put c1 list=milk`.
    pub usage: &'static str,
    /// The description that users see.
    pub doc: &'static str,
    /// True for a request that a client sends, and false for an operator's command to a node.
    pub client: bool,
}

impl CommandSpec {
    /// Declares a request that a client sends.
    pub const fn request(name: &'static str, usage: &'static str, doc: &'static str) -> Self {
        Self { name, usage, doc, client: true }
    }

    /// Declares an administrative command that is addressed to a node, as opposed to a client request.
    pub const fn operator(name: &'static str, usage: &'static str, doc: &'static str) -> Self {
        Self { name, usage, doc, client: false }
    }
}

/// A metric that a lab computes from a run.
#[derive(Clone, Copy, Debug)]
pub struct MeasureSpec {
    /// The metric's ID, such as `leaderless`.
    pub id: &'static str,
    /// The metric's unit, such as `s`.
    pub unit: &'static str,
    /// The description that users see.
    pub doc: &'static str,
}

/// A kind of fault that a guarantee can tolerate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultClass {
    /// Any number of nodes crash and restart. Unsynced writes may be lost.
    Crash,
    /// Network partitions that block both directions.
    Partition,
    /// Asymmetric partitions, which block one direction.
    OneWayPartition,
    /// Messages are lost.
    Loss,
    /// Messages arrive twice.
    Duplication,
    /// Messages overtake each other.
    Reordering,
    /// Messages are delayed.
    Delay,
    /// Nodes pause.
    Pause,
    /// Nodes are slow.
    SlowNode,
    /// Clocks drift, by at most this many parts in 10⁹.
    ClockDrift {
        /// The largest drift in either direction, in parts per billion.
        limit_ppb: i64,
    },
    /// Wall clocks jump, either way.
    ClockStep,
    /// Disks are slow.
    SlowDisk,
    /// Writes and syncs fail.
    FailingDisk,
    /// Disks are full.
    FullDisk,
    /// Disks are wiped, which loses all durable state.
    WipedDisk,
    /// Up to `limit` nodes are Byzantine.
    Lies {
        /// The largest number of Byzantine nodes.
        limit: u16,
    },
    /// A command to inject as a fault, such as a membership change.
    Verb {
        /// The command, in which `{node}` stands for a random node.
        text: &'static str,
        /// The number of the fault's random stream. Any number above 100 will do that the lab's other faults do not have. Changing
        /// it changes every run with random faults.
        stream: u64,
    },
}

/// A guarantee that a lab offers, and the faults that it tolerates.
#[derive(Clone, Debug)]
pub struct GuaranteeClaim {
    /// The ID of a consistency check, such as `linearizable` or `progress` (liveness), or of one of the lab's invariants, such as
    /// `conservation`.
    pub guarantee: &'static str,
    /// The faults that the guarantee tolerates. Any other fault may violate it.
    pub tolerates: Vec<FaultClass>,
    /// The guarantee's time bound, if it has one. For liveness (`progress`), it is the time allowed for recovery once the faults
    /// have ended. For `bounded-staleness`, it is how long a value can still be read after it was overwritten. For `convergent`,
    /// it is the time from the last write until all replicas agree.
    pub within: Option<Span>,
    /// Whether clients must get responses once a majority of the nodes is free of faults. If false, they need to only once all
    /// nodes are. It applies only to the liveness guarantee.
    pub partial_heal: bool,
}

impl GuaranteeClaim {
    /// A guarantee that holds at all times, despite these faults.
    pub fn always(guarantee: &'static str, tolerated_faults: &[FaultClass]) -> Self {
        Self { guarantee, tolerates: tolerated_faults.to_vec(), within: None, partial_heal: false }
    }

    /// Creates a guarantee with a time bound. See [`within`](field@GuaranteeClaim::within) for what the bound means for each guarantee.
    pub fn time_bounded(guarantee: &'static str, time_bound: Span, tolerated_faults: &[FaultClass]) -> Self {
        Self { within: Some(time_bound), ..Self::always(guarantee, tolerated_faults) }
    }

    /// Creates the guarantee that clients get responses within `recovery_time` after all faults heal. With `holds_with_majority_healed`,
    /// healing a majority of the nodes is enough.
    pub fn liveness(
        recovery_time: Span,
        holds_with_majority_healed: bool,
        tolerated_faults: &[FaultClass],
    ) -> Self {
        Self {
            guarantee: "progress",
            tolerates: tolerated_faults.to_vec(),
            within: Some(recovery_time),
            partial_heal: holds_with_majority_healed,
        }
    }
}

/// A group of replicas that can commit a write only while enough of them can talk to each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quorum {
    /// The replicas that vote.
    pub voters: Vec<ActorId>,
    /// The number of voters that a write needs. `None` means a majority of the voters that have been started.
    pub required_size: Option<u16>,
}

impl Quorum {
    /// Creates a quorum that needs a majority of these replicas.
    pub fn majority_of(voters: impl IntoIterator<Item = ActorId>) -> Self {
        Self { voters: voters.into_iter().collect(), required_size: None }
    }
}

/// The number of actors of each kind in a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActorCounts {
    /// The number of nodes that start at time zero, numbered from `n1`.
    pub nodes: u16,
    /// The number of spare nodes, which start switched off and are numbered after the others.
    pub spares: u16,
    /// The number of clients.
    pub clients: u16,
}
