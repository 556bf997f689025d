//! The lab's metadata: its description, commands, fault model and guarantees.

use super::{Invariant, LockAlgorithm, Settings, StoreTokenCheck};
use sim::lab::FaultClass::*;
use sim::lab::relation::Relation;
use sim::prelude::*;

/// The ID of this lab's Byzantine behaviour, in which a client forges a token that it was not granted.
pub(super) const FORGED_TOKEN_ATTACK_ID: &str = "forge-token";

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "lock",
    title: "Distributed lock",
    subtitle: "leases, fencing tokens and Redlock",
    family: "clocks",
    source: "Burrows, “The Chubby lock service”, OSDI 2006, section 2.4; Kleppmann, “How to do distributed locking”, 2016; \
             Redis documentation, “Distributed locks”; Birgisson et al., “Macaroons”, NDSS 2014, section IV",
    summary: "Clients take turns editing a shared shopping list under a lock from a Chubby-style lock service or \
         from Redis's Redlock. The lock is a lease that expires, so a paused client can resume and write after \
         it has lost the lock. Fencing tokens let the store reject such writes.",
    revision: 2,
    lesson: "lock-expired",
    model: "kv",
    version: "token",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "put",
        "put c1 tue=milk",
        "The client acquires the lock and sets one day's entry on the shopping list.",
    ),
    CommandSpec::request(
        "get",
        "get c1 tue",
        "The client acquires the lock and reads one day's entry on the shopping list.",
    ),
];

/// The fault classes that the lab can tolerate. The order matters, because the settings select a prefix of this list. Fencing
/// extends the prefix to timing faults, and signed tokens extend it to forgery.
const TOLERATED_FAULTS: &[FaultClass] = &[
    Crash,
    Partition,
    OneWayPartition,
    Loss,
    Duplication,
    ClockDrift { limit_ppb: 10_000_000 },
    SlowDisk,
    FailingDisk,
    FullDisk,
    // Faults that break timing assumptions.
    Reordering,
    Delay,
    Pause,
    SlowNode,
    ClockStep,
    // Clients that forge tokens. Chaos mode only makes nodes lie, which has no effect here.
    Lies { limit: 12 },
];

/// The length of the prefix of `TOLERATED_FAULTS` that the lab tolerates without fencing. These faults do not break the lock's
/// timing assumptions.
const UNFENCED_TOLERATED_FAULT_COUNT: usize = 9;
/// The length of the prefix of `TOLERATED_FAULTS` that the lab tolerates with unsigned fencing tokens. It excludes only the last
/// entry, forged tokens.
const NON_BYZANTINE_FAULT_CLASS_COUNT: usize = TOLERATED_FAULTS.len() - 1;

pub(super) fn fault_model(settings: &Settings) -> &'static [FaultClass] {
    let is_timed = settings.safety_relies_on_timing();
    let count = if is_timed { UNFENCED_TOLERATED_FAULT_COUNT } else { NON_BYZANTINE_FAULT_CLASS_COUNT };
    &TOLERATED_FAULTS[..count]
}

/// The guarantees that the lab claims. Without fencing, only timing keeps two holders apart, so nothing is
/// guaranteed under pauses, message delays or clock steps.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let is_signed = settings.store == StoreTokenCheck::SignedToken;
    let tolerated = if is_signed { TOLERATED_FAULTS } else { fault_model(settings) };
    let mut claims =
        ["linearizable", "no-lost-write"].map(|id| GuaranteeClaim::always(id, tolerated)).to_vec();
    let always = |invariant: Invariant, tolerated| GuaranteeClaim::always(invariant.name(), tolerated);
    if settings.store != StoreTokenCheck::Unchecked {
        claims.push(always(Invariant::Fencing, tolerated));
    }
    // Redis keys expire by the wall clock, which can be stepped.
    let lasts = if settings.lock == LockAlgorithm::Redlock { tolerated } else { TOLERATED_FAULTS };
    claims.push(always(Invariant::MutualExclusion, lasts));
    claims.push(always(Invariant::NoExpiredGrants, TOLERATED_FAULTS));
    claims.push(always(Invariant::OnlyHolderUnlocks, TOLERATED_FAULTS));
    if is_signed {
        claims.push(always(Invariant::Authorisation, TOLERATED_FAULTS));
    }
    if settings.timeouts_allow_progress() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" && settings.lock == LockAlgorithm::Service {
        settings.progress_relations().to_vec()
    } else {
        Vec::new()
    }
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (lockers, clients): (Vec<_>, _) = (settings.lock_nodes().collect(), client_ids(settings.clients));
    let name = if lockers.len() > 1 { "Redlock node" } else { "lock service" };
    let store = [Settings::STORE_NODE];
    Roster::default()
        .with_kind(name, ActorIcon::Lock, &lockers)
        .with_kind("store", ActorIcon::Database, &store)
        .with_connections(&clients, &lockers)
        .with_connections(&clients, &store)
}
