//! Tests that run files from earlier revisions of a lab use that revision's defaults, and so replay to their saved
//! digest.

use run::run::short_digest;
use run::{Playback, Run};

const RAFT_1: &[&str] = &[
    include_str!("released/raft-01.run"),
    include_str!("released/raft-03.run"),
    include_str!("released/raft-15.run"),
];

/// Returns the digest of a replay at the file's saved moment, and the digest saved in the file.
fn digest(text: &str) -> (u64, Option<u64>) {
    let opened = Run::parse(text, catalog::LABS).unwrap();
    let (shown, digest) = (opened.shown, opened.digest);
    let mut playback = Playback::open(opened);
    while playback.shown_moment() != shown {
        playback.advance_seek_and_checks(1_000_000);
    }
    (short_digest(playback.trace_digest()), digest)
}

#[test]
fn a_run_of_revision_1_replays_as_it_did() {
    for text in RAFT_1 {
        assert!(text.contains("lab raft 1\n") && !text.contains("check_quorum"));
        let (now, then) = digest(text);
        assert_eq!(Some(now), then, "{text}");
        let opened = Run::parse(text, catalog::LABS).unwrap();
        assert!(opened.warning.is_some(), "that it is of another revision is told");
        // Saving the run again makes the old defaults explicit.
        let written = opened.run.to_text(Some(opened.shown), opened.digest);
        assert!(written.contains("lab raft 4\n") && written.contains("set check_quorum=off\n"), "{written}");
        assert_eq!(Run::parse(&written, catalog::LABS).unwrap().run, opened.run);
        let link = opened.run.to_link(opened.shown, None);
        assert_eq!(Run::from_link(&link, catalog::LABS).unwrap().run, opened.run);
    }
}

#[test]
fn defaults_depend_on_the_revision_and_explicit_settings_win() {
    let quorum =
        |text: &str| Run::parse(text, catalog::LABS).unwrap().run.parameters.get_switch("check_quorum");
    assert!(!quorum("potholes 1\nlab raft 1\n"));
    assert!(quorum("potholes 1\nlab raft 1\nset check_quorum=on\n"));
    assert!(quorum("potholes 1\nlab raft 2\n") && quorum("potholes 1\nlab raft\n"));
    assert!(quorum("potholes 1\nlab raft 99\n"), "a later version's run has at least this one's defaults");
}
