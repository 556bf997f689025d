//! Settings that contradict each other, or that a pothole overrides, get a note.

use consensus::{blocks, paxos, pbft, raft};
use sim::Lab;
use tests::run_helpers::parameters_with_overrides;

fn notes(lab: &dyn Lab, set: &str) -> Vec<String> {
    lab.setting_warnings(&parameters_with_overrides(lab, &set.split_whitespace().collect::<Vec<_>>()))
}

#[test]
fn consistent_settings_get_no_note() {
    for lab in [&raft::LAB as &dyn Lab, &paxos::LAB, &pbft::LAB, &blocks::LAB] {
        assert_eq!(notes(lab, ""), [""; 0]);
        assert_eq!(notes(lab, "clients=5 think_time=1s"), [""; 0]);
    }
    assert_eq!(notes(&raft::LAB, "reads=lease"), [""; 0]);
    assert_eq!(notes(&blocks::LAB, "ledger=log no_witnesses=on"), [""; 0]);
}

#[test]
fn each_conflict_gets_one_note_that_says_what_the_run_does() {
    let conflicts: [(&dyn Lab, &str, &str); 18] = [
        (&raft::LAB, "election_min=2s", "election_max=2s"),
        (&raft::LAB, "reads=lease leader_stickiness=off", "leader_stickiness=on"),
        (&raft::LAB, "lease_under_drift=on", "check_quorum=off"),
        (&raft::LAB, "commit_old_terms=on batch=9", "batch=1"),
        (&raft::LAB, "snapshot_every=0 trailing_logs=5", "trailing_logs has no effect"),
        (&raft::LAB, "heartbeat=1s", "longer than election_min"),
        (&raft::LAB, "reads_share=70 cas_share=50", "cas_share=30"),
        (&paxos::LAB, "stale_promises=on patience=1s", "backoff=40ms"),
        (&pbft::LAB, "patience=5s", "view_change_timeout_max=5s"),
        (&pbft::LAB, "checkpoint_every=50", "window=50"),
        (&pbft::LAB, "old_scheme_accepted=on", "signatures=ml-dsa-44"),
        (&pbft::LAB, "weak_reads=on", "reads=direct"),
        (&pbft::LAB, "timers_for_small_messages=on", "bandwidth=0 is not unlimited"),
        (&pbft::LAB, "three_f=on", "n4 takes no part"),
        (&blocks::LAB, "deliver_too_soon=on confirmations=9", "confirmations=1"),
        (&blocks::LAB, "ledger=log forget_reorged_payments=on", "ledger=chain"),
        (&blocks::LAB, "sign_before_fsync=on", "ledger=log"),
        (&blocks::LAB, "ledger=log confirmations=9", "ignores confirmations=9"),
    ];
    for (lab, set, expected) in conflicts {
        let notes = notes(lab, set);
        assert!(matches!(&notes[..], [note] if note.contains(expected)), "{set}: {notes:?}");
    }
}
