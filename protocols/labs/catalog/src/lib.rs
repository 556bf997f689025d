//! The catalog of labs, and the only place that lists them all.
//!
//! This crate depends on every protocol family and knows nothing about how labs are run or displayed. A program can add labs
//! from other crates with [`register_labs`], so code that looks labs up should use [`labs`] or [`lab`] rather than [`LABS`].
//! `potholes::main_with_labs` registers its labs for you.
//!
#![doc = include_str!("example.md")]

mod opening;

use std::fmt;
use std::sync::OnceLock;

pub use opening::{Opening, opening};
use sim::rules::{LabSource, SourceFile};
use sim::{Lab, LabList};
pub use yours::algorithms::{OWN_LAB_ID, own::OwnLabError, undefined_names};
pub use yours::reachable_bytes;

/// The built-in labs, in the order in which menus show them.
pub const LABS: &LabList = &BUILT_IN_LABS;

/// The array behind [`LABS`]. It is a `static`, so that crates that name it do not compile every lab's vtable again.
static BUILT_IN_LABS: [&dyn Lab; 27] = [
    &consensus::raft::LAB,
    &replication::dynamo::LAB,
    &replication::chain::LAB,
    &replication::log::LAB,
    &replication::regions::LAB,
    &replication::documents::LAB,
    &replication::derived::LAB,
    &sharding::store::LAB,
    &sharding::index::LAB,
    &transactions::two_phase::LAB,
    &transactions::saga::LAB,
    &transactions::isolation::LAB,
    &transactions::percolator::LAB,
    &transactions::spanner::LAB,
    &resilience::calls::LAB,
    &resilience::jobs::LAB,
    &resilience::functions::LAB,
    &resilience::scale::LAB,
    &clocks::board::LAB,
    &clocks::snapshot::LAB,
    &clocks::lock::LAB,
    &consensus::pbft::LAB,
    &consensus::paxos::LAB,
    &consensus::blocks::LAB,
    &membership::swim::LAB,
    &training::descent::LAB,
    &yours::LAB,
];

/// The source files of the built-in labs, with one list for each protocol crate, such as `consensus`.
static LAB_SOURCE_FILES_BY_CRATE: [&&[LabSource]; 9] = [
    &clocks::SOURCE_FILES,
    &consensus::SOURCE_FILES,
    &membership::SOURCE_FILES,
    &replication::SOURCE_FILES,
    &resilience::SOURCE_FILES,
    &sharding::SOURCE_FILES,
    &training::SOURCE_FILES,
    &transactions::SOURCE_FILES,
    &yours::SOURCE_FILES,
];

/// The maximum length of a lab's ID, in bytes. IDs must be short because the command line treats a long argument as a link to a
/// run.
const MAX_LAB_ID_LENGTH: usize = 24;

/// The built-in labs followed by the registered ones. Unset until [`register_labs`] succeeds.
static ALL_LABS: OnceLock<Vec<&'static dyn Lab>> = OnceLock::new();

/// Returns the built-in labs, then the textbook algorithms, then any labs that were [registered](register_labs).
pub fn labs() -> &'static LabList {
    static STANDARD_LABS: OnceLock<Vec<&'static dyn Lab>> = OnceLock::new();
    ALL_LABS
        .get()
        .unwrap_or_else(|| STANDARD_LABS.get_or_init(|| LABS.iter().copied().chain(algorithms()).collect()))
}

fn algorithms() -> impl Iterator<Item = &'static dyn Lab> {
    yours::algorithms::built_in().iter().map(|algorithm| *algorithm as &'static dyn Lab)
}

/// Returns the lab with this ID, such as `raft`.
pub fn lab(id: &str) -> Option<&'static dyn Lab> {
    labs().iter().copied().find(|lab| lab.about().id == id)
}

/// Returns every “be the node” exercise. Code that the web app uses must call this through `run::on_demand`.
pub fn node_exercises() -> impl Iterator<Item = &'static sim::lab::cases::NodeExercise> {
    let by_lab = [
        consensus::raft::NODE_EXERCISES,
        consensus::paxos::NODE_EXERCISES,
        transactions::two_phase::NODE_EXERCISES,
        yours::algorithms::node_exercises(),
    ];
    by_lab.into_iter().flatten()
}

/// Returns the lab that an assignment defines with its `lab` and `workload` blocks. No list has such a lab.
///
/// This compiles the workload, so code that the web app uses must call it through `run::on_demand`.
///
/// # Errors
/// Gives the first mistake in either text.
pub fn own_lab(definition: &str, workload: &str) -> Result<&'static dyn Lab, OwnLabError> {
    Ok(yours::algorithms::own::load(definition, workload)?)
}

/// Returns the Rust source files of the built-in lab with this ID, or `None` for any other lab.
///
/// In WebAssembly the list is empty, because the web app downloads source code on demand.
pub fn source_files(id: &str) -> Option<&'static [SourceFile]> {
    LABS.iter().find(|lab| lab.about().id == id)?;
    let source =
        LAB_SOURCE_FILES_BY_CRATE.iter().flat_map(|family| family.iter()).find(|source| source.lab_id == id);
    Some(source.map_or(&[], |source| source.files))
}

/// Adds labs to the catalog for the rest of the process. Call it once at startup, before anything caches the list of labs.
/// A lab replaces the textbook algorithm with the same ID, if there is one.
///
/// # Errors
/// Fails if an ID is invalid or already in use, or if labs have been registered before. No lab is added in that case.
pub fn register_labs(extra: &LabList) -> Result<(), LabRegistrationError> {
    let mut all = LABS.to_vec();
    for lab in extra {
        let id = lab.about().id;
        if !is_valid_lab_id(id) {
            return Err(LabRegistrationError::InvalidId(id));
        }
        if all.iter().any(|other| other.about().id == id) {
            return Err(LabRegistrationError::DuplicateId(id));
        }
        all.push(*lab);
    }
    let kept =
        algorithms().filter(|algorithm| extra.iter().all(|lab| lab.about().id != algorithm.about().id));
    all.splice(LABS.len()..LABS.len(), kept);
    ALL_LABS.set(all).map_err(|_| LabRegistrationError::RegistrationAlreadyDone)
}

/// Whether an ID can be written unquoted in a run file, a link, a file name and a command line.
fn is_valid_lab_id(id: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-' || c == '_';
    (1..=MAX_LAB_ID_LENGTH).contains(&id.len()) && id.chars().all(is_allowed) && !id.starts_with('-')
}

/// Why [`register_labs`] refused a list of labs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabRegistrationError {
    /// The ID is empty, is too long or contains a character that is not allowed.
    InvalidId(&'static str),
    /// A built-in lab, or an earlier lab in the list, has the same ID.
    DuplicateId(&'static str),
    /// [`register_labs`] has already succeeded in this process.
    RegistrationAlreadyDone,
}

impl fmt::Display for LabRegistrationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InvalidId(id) => write!(
                f,
                "“{id}” is not a valid lab ID. Use 1 to {MAX_LAB_ID_LENGTH} lowercase letters, digits, underscores or hyphens, \
                 and do not start with a hyphen"
            ),
            Self::DuplicateId(id) => {
                write!(f, "there is already a lab with the ID “{id}”. Choose another ID")
            }
            Self::RegistrationAlreadyDone => {
                write!(f, "labs can be registered only once. Pass them all in one list")
            }
        }
    }
}

impl std::error::Error for LabRegistrationError {}
