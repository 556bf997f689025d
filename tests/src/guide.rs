//! The guide in `web/manual/rust-lab.md` shows code that is tested, and its lab passes the public conformance tests.
//! `app/tests/own_lab` runs the guide's labs and its lesson in the app.

#[path = "../../protocols/sim/tests/protocol_macro/extended.rs"]
mod extended;
#[path = "../guide/lab.rs"]
mod lab;
#[cfg(unix)]
mod outside;

conformance::tests!(lab::LAB);

/// A macro's arms are compiled only where they are used, so the guide's other form is tested too.
mod with_recorded_hashes {
    conformance::tests!(super::lab::LAB, records = "guide/records");
}

mod with_two_potholes_and_a_card {
    conformance::tests!(super::extended::LAB);
}

#[test]
fn the_guide_shows_the_tested_files() {
    let guide = include_str!("../../web/manual/rust-lab.md");
    for (name, text) in [
        ("backup.rs", include_str!("../../protocols/sim/tests/protocol_macro/backup.rs")),
        ("lab.rs", include_str!("../guide/lab.rs")),
        ("stale-read.md", include_str!("../../app/tests/own_lab/stale-read.md")),
    ] {
        assert!(guide.contains(text), "copy the current {name} into web/manual/rust-lab.md");
    }
}

#[test]
fn the_guides_monitor_reports_a_backup_that_is_ahead() {
    use sim::Monitor as _;
    use sim::prelude::{ActorId, MonitorReport, Time};

    let (mut monitor, mut report) = (lab::BackupMonitor::default(), MonitorReport::default());
    for (node, value, violations) in [(1, 1, 0), (2, 1, 0), (2, 3, 1)] {
        monitor.on_fact(Time::ZERO, ActorId::node(node), &lab::Fact::Stored { value }, None, &mut report);
        assert_eq!(report.all_violations().count(), violations);
    }
}
