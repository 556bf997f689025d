//! The lab's description, its commands, and the guarantees that it claims.

use super::{Invariant, LedgerKind, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "blocks",
    title: "Blockchain",
    subtitle: "proof of work and signed logs",
    family: "consensus",
    source: "Nakamoto, “Bitcoin: A Peer-to-Peer Electronic Cash System”, 2008; Eyal and Sirer, “Majority is not Enough”, \
             Financial Cryptography 2014; Laurie, Langley and Kasper, “Certificate Transparency”, RFC 6962, 2013",
    summary: "In Nakamoto consensus, as in Bitcoin, miners that do not trust each other extend the chain with the most \
         work. A payment is never final, but each confirmation makes a reversal less likely. For comparison, a \
         signed log in the style of Certificate Transparency is final at once, provided that witnesses check its \
         operator.",
    revision: 3,
    lesson: "six-blocks-deep",
    model: "",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] =
    &[CommandSpec::request("buy", "buy c1 tea", "The client orders an item from the shop and pays for it.")];

/// Returns the kinds of fault that random fault injection may use under these settings. If
/// [`Settings::shop_resists_double_spending`] is true, faults that stop or isolate miners are left out. They could raise an
/// attacker's share of the hash rate above a tenth, the most that the shop can resist.
pub(super) fn fault_model(settings: &Settings) -> Vec<FaultClass> {
    let mut faults = ToleratedFaults::standard().to_vec();
    if settings.shop_resists_double_spending() {
        use FaultClass::{ClockStep, Duplication, Loss, Reordering, SlowDisk, SlowNode};
        let harmless = [Loss, Duplication, Reordering, SlowNode, ClockStep, SlowDisk];
        faults.retain(|fault| harmless.contains(fault));
    }
    if settings.allows_byzantine_nodes() {
        faults.push(FaultClass::Lies { limit: 1 });
    }
    faults
}

/// Returns the guarantees that the lab claims under these settings. If the ledger is a blockchain, a payment counts as final only
/// once it has at least the number of confirmations that the shop requires.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let tolerated = fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), &tolerated);
    let mut claims = Vec::new();
    // A payment that drops out of a chain returns only if the shop resends it and the miners have time to receive it.
    let keeps_up = settings.can_keep_up_with_load();
    if settings.ledger == LedgerKind::Log || (settings.rebroadcast && keeps_up) {
        claims.push(always(Invariant::PaymentFinality));
    }
    match settings.ledger {
        LedgerKind::Chain => {
            claims.extend([Invariant::PaymentsSurvive, Invariant::MostWork].map(always));
            claims.extend(keeps_up.then(|| always(Invariant::Convergent)));
        }
        // Witnesses can expose an operator that lies, but cannot stop it from signing two logs.
        LedgerKind::Log => {
            let name = Invariant::LogConsistency.name();
            claims.push(GuaranteeClaim::always(name, &ToleratedFaults::standard()));
        }
    }
    if settings.timing_assumptions_hold() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, &tolerated));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        settings.progress_relations()
    } else if [Invariant::PaymentFinality.name(), Invariant::Convergent.name()].contains(&guarantee)
        && settings.ledger == LedgerKind::Chain
    {
        settings.load_relations().to_vec()
    } else {
        Vec::new()
    }
}
