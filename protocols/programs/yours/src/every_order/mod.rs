//! Tries every order of moves in a cluster that runs a Python program. `DESIGN.md` says why the answer is sound.
//!
//! | module | job |
//! |-|-|
//! | `actors` | runs each pair of an actor's state and a move once, in the real kernel |
//! | `judge`, `invariants` | do the same for the lab's monitor and the history, and for the program's invariants |
//! | `model` | puts these together into the states of the cluster |
//! | `bursts` | limits what can happen while a node's message to itself waits |
//! | `search`, `outlooks` | search forwards for failures, and backwards from them |
//! | `replay` | turns moves into commands |

mod actors;
mod bursts;
mod invariants;
mod judge;
mod model;
mod outlooks;
mod refusals;
mod replay;
mod search;
mod table;

pub(crate) use table::push_json;

use crate::settings::{Settings, WorkloadKind};
use bursts::Overtaking;
use sim::Simulation as _;
use sim::command::moves::Granularity;
use sim::lab::every_order::{Refusal, Started, Task};

type World = sim::world::World<crate::UserProgramProtocol>;

/// The details that a search tells apart. Each multiplies the states, so it is left out until a program turns out to need it.
#[derive(Clone, Copy)]
struct Precision {
    granularity: Granularity,
    overtaking: Overtaking,
    /// Whether the serial numbers of instances are part of a node's state.
    has_serials: bool,
}

/// Why a search cannot go on as it is.
enum Interruption {
    Refused(Refusal),
    /// A handler awaits a flush, so others can run in between.
    NeedsSyncs,
    /// The program has hashed an instance, so the order of a set may depend on when it was made.
    NeedsSerials,
    /// More can happen while a node's message to itself waits.
    NeedsOvertaking(Overtaking),
}

impl From<Refusal> for Interruption {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl Precision {
    fn raise(&mut self, interruption: Interruption) -> Result<(), Refusal> {
        match interruption {
            Interruption::Refused(refusal) => return Err(refusal),
            Interruption::NeedsSyncs => self.granularity = Granularity::Syncs,
            Interruption::NeedsOvertaking(overtaking) => self.overtaking = overtaking,
            Interruption::NeedsSerials => self.has_serials = true,
        }
        Ok(())
    }
}

/// Starts a search from `world`, which runs a Python program and is between two moves.
pub(crate) fn start(world: &World, task: Task) -> Started {
    refusals::check_lab(world.settings(), &task.scope)?;

    let granularity = world.waiting().map_or(Granularity::Plain, |waiting| waiting.granularity);
    let overtaking =
        if granularity == Granularity::All { Overtaking::AtOneNode } else { Overtaking::Unlimited };
    let precision = Precision { granularity, overtaking, has_serials: false };
    Ok(Box::new(search::BreadthFirst::new(world.clone(), task, precision)?))
}

/// The text of a scope that suits the workload, or `None` unless the nodes run a Python program.
pub(crate) fn default_scope(settings: &Settings) -> Option<String> {
    settings.program.python()?;
    if let Some(configured) = settings.algorithm() {
        return Some(configured.algorithm.default_scope());
    }

    let scope = match settings.workload {
        WorkloadKind::Echo => "echo c1 hello",
        WorkloadKind::UniqueIds => "generate c1; generate c1; generate c2",
        WorkloadKind::Broadcast => "broadcast c1 7; read c2",
        WorkloadKind::PnCounter | WorkloadKind::GCounter | WorkloadKind::GSet => "add c1 7; read c2",
        WorkloadKind::LinKv => "write c1 1 7; read c2 1",
        WorkloadKind::Lock => "acquire c1; release c1; acquire c2",
        WorkloadKind::Election => "leader c1; leader c2; timeouts=2",
        WorkloadKind::Kafka => "send c1 1 7; send c2 1 8",
        WorkloadKind::TxnListAppend => "txn c1 append 1 7 r 2; txn c2 append 2 8 r 1",
        WorkloadKind::TxnRwRegister => "txn c1 w 1 7 r 2; txn c2 w 2 8 r 1",
    };
    Some(scope.to_owned())
}
