//! Tests the blockchain and the signed log under every fault that they claim to tolerate.

use consensus::blocks::LAB;
use consensus::blocks::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::{ActorId, Lab, Time};
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};

tests::conformance!(LAB);

/// Twelve miners have about equal hash rates, the shop waits for twelve confirmations, and one miner double-spends or mines
/// selfishly.
#[test]
fn twelve_confirmations_defeat_a_double_spender() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["nodes=12", "hash_rate=8", "confirmations=12", "client_deadline=10s"],
    );
}

#[test]
fn the_signed_log_tolerates_a_byzantine_operator() {
    assert_guarantees_hold_under_chaos(&LAB, 150, &["ledger=log"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["deliver_too_soon=on"], &[Invariant::PaymentFinality.name()]);
}

/// The shop delivers on the losing side of a partition. After the reorganisation, the only miner with the payment restarts.
fn payment_is_orphaned(set: &[&str], more: &[&str]) -> FinishedRun {
    let commands = [
        "0s partition n6 n7 | n1 n2 n3 n4 n5",
        "100ms buy c1 tea",
        "20s reconnect",
        "20.05s crash n6",
        "20.1s restart n6",
    ];
    let (set, commands) = ([&["load=off"], set].concat(), [&commands, more].concat());
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(35_000), &set, &commands));
    assert_eq!(sim::kit::count_facts_named(&played.trace, "delivers"), 1.0);
    played
}

/// Whether the payment has left the shop's mempool.
fn is_confirmed_again(played: &FinishedRun) -> bool {
    let view = played.simulation.view();
    let shop = view.actor(ActorId::node(7)).unwrap();
    let waiting = shop.fields.iter().find(|field| field.id == "mempool").unwrap();
    !waiting.value.contains("tea")
}

#[test]
fn the_shop_rebroadcasts_a_payment_that_a_reorganisation_removed() {
    let played = payment_is_orphaned(&[], &[]);
    assert_eq!(played.violations(), []);
    assert!(is_confirmed_again(&played));
    assert!(!is_confirmed_again(&payment_is_orphaned(&["rebroadcast=off"], &[])));
}

#[test]
fn a_payment_that_never_returns_to_the_chain_breaks_delivered_is_paid() {
    let broken = payment_is_orphaned(&["rebroadcast=off"], &[]).violations();
    assert!(
        matches!(&broken[..], [("payment-finality", why)] if why.contains("still missing")),
        "{broken:?}"
    );
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &["rebroadcast=off"]));
    assert!(claims.iter().all(|claim| claim.guarantee != "payment-finality"));
}

#[test]
fn the_wallet_survives_a_restart_of_the_shop() {
    let restarts = [
        "20.01s partition n7->n1",
        "20.01s partition n7->n2",
        "20.01s partition n7->n3",
        "20.01s partition n7->n4",
    ];
    let rest = ["20.01s partition n7->n5", "20.01s partition n7->n6", "24s crash n7", "24.1s heal"];
    let commands = [restarts, rest].concat();
    assert_eq!(payment_is_orphaned(&[], &commands).violations(), []);
    assert_eq!(payment_is_orphaned(&["rebroadcast=off"], &commands).violations().len(), 1);
}

/// With two witnesses, the operator shows the shop's log to one of them.
#[test]
fn a_sale_that_no_majority_of_witnesses_backs_is_unpaid() {
    let set = ["ledger=log", "nodes=3", "load=off", "no_witnesses=on"];
    let commands = ["100ms byzantine n1 split-view to n2 n4", "200ms buy c1 tea"];
    let broken =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(500), &set, &commands))
            .violations();
    assert!(matches!(&broken[..], [("payment-finality", _)]), "{broken:?}");
}

#[test]
fn one_log_is_not_guaranteed_against_an_operator_that_lies() {
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &["ledger=log"]));
    let one_log = claims.iter().find(|claim| claim.guarantee == "log-consistency").unwrap();
    assert!(!one_log.tolerates.contains(&sim::lab::FaultClass::Lies { limit: 1 }));
}
