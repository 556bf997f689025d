//! An anomaly has the same name, and a short proof, however the starting values were written.

use check::check::{Counterexample, HistoryCheck, HistoryCheckOptions};
use check::read::{HistoryReadOptions, read_history_from_bytes};

/// Returns the proof that a history violates `guarantee`. Rounds are separated by `;`, and the concurrent transactions of a round
/// by `|`. The step `wx1` writes 1 to x.
fn proof(rounds: &str, guarantee: &str) -> Option<Counterexample> {
    let mut lines = Vec::new();
    for round in rounds.split(';') {
        let first_process = lines.len();
        for kind in ["invoke", "ok"] {
            for (process, txn) in (first_process..).zip(round.split('|')) {
                let step = |step: &str| {
                    let value = if kind == "invoke" && step.starts_with('r') { "nil" } else { &step[2..] };
                    format!("[:{} :{} {value}]", &step[..1], &step[1..2])
                };
                let steps = Vec::from_iter(txn.split_whitespace().map(step)).join(" ");
                lines.push(format!("{{:process {process} :type :{kind} :f :txn :value [{steps}]}}"));
            }
        }
    }
    let imported =
        read_history_from_bytes("", lines.join("\n").as_bytes(), &HistoryReadOptions::default()).unwrap();
    let options = HistoryCheckOptions {
        guarantees: vec![guarantee.parse().unwrap()],
        ..HistoryCheckOptions::default()
    };
    let mut check = HistoryCheck::new(imported, &options).unwrap();
    while !check.advance(1_000) {}
    check.guarantee_results().remove(0).evidence
}

#[test]
fn set_up_transactions_do_not_hide_an_anomaly() {
    for (name, anomaly) in [
        ("Write skew", "ry1 wx0 | rx1 wy0; rx0 ry0"),
        ("Lost update", "rx1 wx2 | rx1 wx3"),
        ("Read skew", "rx1 ry2 | wx2 wy2"),
        ("Long fork", "wx2 | wy2 | rx2 ry1 | rx1 ry2"),
        ("Anti-dependency cycle", "rx1 wy2 | ry1 wz2 | rz1 wx2"),
        ("Read-only anomaly", "rx1 ry1 wx2 | wy2 | rx1 ry2"),
    ] {
        for (before, after, guarantee) in [
            ("wx1 wy1 wz1", "", "serializable"),
            ("wx1; wy1; wz1", "", "strict-serializable"),
            ("wx1 wy1 wz1; wx1 wy1 wz1", "", "strict-serializable"),
            ("wx1 wy1 wz1", "; wx1 wy1 wz1", "strict-serializable"),
        ] {
            let history = format!("{before}; {anomaly}{after}");
            let proof = proof(&history, guarantee).expect(&history);
            assert!(proof.sentence.starts_with(name) && proof.because.len() <= 8, "{history}: {proof:#?}");
        }
    }
}

#[test]
fn a_read_that_a_concurrent_write_explains_is_not_blamed() {
    let explained = "wx1 wy1; ry1 wx0 | rx1 wy0 | wx1";
    assert_eq!(proof(explained, "strict-serializable"), None);
    let proof = proof(&format!("{explained}; wz1; wz1; wz2; rz1"), "strict-serializable").unwrap();
    assert!(proof.sentence.starts_with("Stale read"), "{proof:#?}");
}
