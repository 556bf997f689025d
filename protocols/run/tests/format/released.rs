//! Tests that run files from earlier revisions of a lab use that revision's defaults, and so replay to their saved
//! digest.

use run::Run;

/// Each file, with the number of events that its run had.
const RAFT_1: &[(&str, u64)] = &[
    (include_str!("released/raft-01.run"), 450),
    (include_str!("released/raft-03.run"), 1_340),
    (include_str!("released/raft-15.run"), 726),
];

#[test]
fn a_run_of_revision_1_replays_as_it_did() {
    for (text, events) in RAFT_1 {
        assert!(text.contains("lab raft 1\n") && !text.contains("check_quorum"));
        let opened = Run::parse(text, catalog::LABS).unwrap();
        assert_eq!(run::execute_run(&opened.run).events, *events, "{text}");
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
