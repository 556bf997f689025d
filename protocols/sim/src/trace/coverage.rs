//! What a simulation has exercised: the kinds of fault that took effect, and the parts of the nodes' program that ran.
//!
//! Nothing in a run reads this record, and no hash includes it.

use crate::command::syntax::{ActorSelector, ClockChange, Command, DiskFaultOrRepair};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// What one simulation has exercised so far, or the union of that over several.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage {
    /// Whether each instruction of the nodes' program has run. It is empty until an interpreted program runs.
    #[serde(serialize_with = "serialize_flags", deserialize_with = "deserialize_flags")]
    pub reached: Vec<bool>,
    /// Whether an interpreted program has read its node's wall clock.
    pub has_read_wall_clock: bool,
    /// The kinds of fault that have taken effect.
    pub faults: FaultKinds,
}

impl Coverage {
    /// Adds what another simulation of the same program has exercised.
    pub fn merge(&mut self, other: &Self) {
        self.reached.resize(self.reached.len().max(other.reached.len()), false);
        self.reached.iter_mut().zip(&other.reached).for_each(|(ours, theirs)| *ours |= theirs);
        self.has_read_wall_clock |= other.has_read_wall_clock;
        self.faults.0 |= other.faults.0;
    }
}

const FLAGS_PER_WORD: usize = u64::BITS as usize;

/// Writes the number of flags and then their bits, because a web worker sends them after every run.
fn serialize_flags<S: Serializer>(flags: &[bool], serializer: S) -> Result<S::Ok, S::Error> {
    let pack = |chunk: &[bool]| chunk.iter().rfold(0, |word: u64, flag| word << 1 | u64::from(*flag));
    let words = std::iter::once(flags.len() as u64).chain(flags.chunks(FLAGS_PER_WORD).map(pack));
    Vec::from_iter(words).serialize(serializer)
}

fn deserialize_flags<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<bool>, D::Error> {
    let mut words = Vec::<u64>::deserialize(deserializer)?.into_iter();
    let count = words.next().unwrap_or(0) as usize;
    Ok(words.flat_map(|word| (0..FLAGS_PER_WORD).map(move |bit| word >> bit & 1 == 1)).take(count).collect())
}

/// A kind of fault that can be observed in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultKind {
    Crash,
    Partition,
    OneWayPartition,
    Loss,
    Duplication,
    Reordering,
    Delay,
    Pause,
    SlowNode,
    EarlyTimer,
    ClockDrift,
    ClockStep,
    SlowDisk,
    FailingDisk,
    FullDisk,
    WipedDisk,
    CorruptDisk,
    Byzantine,
}

impl FaultKind {
    /// The fault that `command` injects if it has an effect. A command such as `link all loss 1%` may never affect a message, so
    /// the kernel records those faults when one does.
    pub(crate) fn injected_by(command: &Command) -> Option<Self> {
        Some(match command {
            _ if !command.is_fault() => return None,
            Command::Crash { .. } => Self::Crash,
            Command::Partition { .. } => Self::Partition,
            Command::PartitionOneWay { .. } => Self::OneWayPartition,
            Command::Delay { .. } => Self::Delay,
            Command::Pause { .. } => Self::Pause,
            Command::Slow { .. } => Self::SlowNode,
            // A search fires a client's timers only to choose when requests are sent.
            Command::Fire { who: ActorSelector::Actor(actor), .. } if !actor.is_node() => return None,
            Command::Fire { .. } => Self::EarlyTimer,
            Command::Clock { change: ClockChange::Drift(ppb), .. } if *ppb != 0 => Self::ClockDrift,
            Command::Clock { change: ClockChange::Step(_), .. } => Self::ClockStep,
            Command::Disk { change, .. } => match change {
                DiskFaultOrRepair::Slow(2..) => Self::SlowDisk,
                DiskFaultOrRepair::FailWritesAndSyncs => Self::FailingDisk,
                DiskFaultOrRepair::Full => Self::FullDisk,
                DiskFaultOrRepair::Wipe => Self::WipedDisk,
                DiskFaultOrRepair::CorruptLatestDurableWrite => Self::CorruptDisk,
                DiskFaultOrRepair::Slow(_) | DiskFaultOrRepair::Healthy => return None,
            },
            Command::Byzantine { .. } | Command::Tamper { .. } => Self::Byzantine,
            _ => return None,
        })
    }
}

/// A set of [`FaultKind`]s.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultKinds(u32);

impl FaultKinds {
    pub fn insert(&mut self, kind: FaultKind) {
        self.0 |= 1 << kind as u32;
    }

    pub fn contains(self, kind: FaultKind) -> bool {
        self.0 & (1 << kind as u32) != 0
    }
}
