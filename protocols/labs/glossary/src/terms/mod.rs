//! The terms, in one file per topic.

mod basics;
mod caching;
mod consensus;
mod consistency;
mod membership;
mod messaging;
mod potholes;
mod replication;
mod resilience;
mod scaling;
mod systems;
mod time;
mod transactions;
mod trust;

use crate::Term;

/// Glossary entries for real-world systems. Searching for a system's name finds the lab that models its ideas.
pub const REAL_WORLD_SYSTEM_TERMS: &[Term] = systems::TERMS;

pub(crate) const TERMS_BY_TOPIC: &[&[Term]] = &[
    basics::TERMS,
    membership::TERMS,
    consensus::TERMS,
    trust::TERMS,
    replication::TERMS,
    consistency::TERMS,
    messaging::TERMS,
    caching::TERMS,
    transactions::TERMS,
    time::TERMS,
    scaling::TERMS,
    resilience::TERMS,
    systems::TERMS,
    potholes::TERMS,
];
