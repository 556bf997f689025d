//! The checker names each anomaly, and agrees with a search for a serial order.

use super::schedules::Schedule;
use super::*;
use sql::checker::{AnomalyKind, DependencyKind, History, Verdict};
use sql::engine::Potholes;

fn judge(level: IsolationLevel, potholes: Potholes, script: &str) -> (History, Verdict) {
    let mut database = Database::new(level);
    database.set_potholes(potholes);
    let mut history = History::default();

    let ending = "\ncommit; -- T1\ncommit; -- T2\ncommit; -- T3";
    for (connection, statement) in statements_of(&format!("{}{script}{ending}", hermitage::SETUP)) {
        history.record(connection, &statement, &database.execute(connection, &statement));
    }
    let verdict = history.check();
    (history, verdict)
}

fn kind(level: IsolationLevel, potholes: Potholes, script: &str) -> Option<AnomalyKind> {
    match judge(level, potholes, script).1 {
        Verdict::Anomaly(anomaly) => Some(anomaly.kind),
        Verdict::Serializable => None,
        Verdict::Undecided => panic!("undecided: {script}"),
    }
}

fn hermitage_script(code: &str) -> (usize, &'static str) {
    let (_, levels, script, _) =
        hermitage::ANOMALIES.into_iter().find(|(name, ..)| name.split(',').next() == Some(code)).unwrap();
    (levels, script)
}

#[test]
fn hermitage_s_anomalies_are_named_at_the_levels_that_allow_them() {
    for (code, expected) in [
        ("PMP", AnomalyKind::Phantom),
        ("P4", AnomalyKind::LostUpdate),
        ("G-single", AnomalyKind::ReadSkew),
        ("G2-item", AnomalyKind::WriteSkew),
        ("G2", AnomalyKind::PhantomWriteSkew),
    ] {
        let (allowing_levels, script) = hermitage_script(code);
        for (rank, level) in IsolationLevel::ALL.into_iter().enumerate() {
            assert_eq!(
                kind(level, Potholes::default(), script),
                (rank < allowing_levels).then_some(expected),
                "{code} at {level}"
            );
        }
    }

    let rereading = "select * from stock where id = 1; -- T1\nupdate stock set units = 0; commit; -- T2\nselect * from stock where id = 1; -- T1";
    assert_eq!(
        kind(IsolationLevel::ReadCommitted, Potholes::default(), rereading),
        Some(AnomalyKind::NonRepeatableRead)
    );
}

#[test]
fn a_double_booking_s_cycle_has_both_predicates() {
    let (history, Verdict::Anomaly(anomaly)) =
        judge(IsolationLevel::RepeatableRead, Potholes::default(), hermitage_script("G2").1)
    else {
        panic!("no anomaly");
    };
    let edges = anomaly.evidence.iter().map(|edge| {
        ([edge.from, edge.to].map(|end| history.connection_of(end)), edge.kind, edge.is_predicate)
    });
    assert_eq!(
        Vec::from_iter(edges),
        [([1, 2], DependencyKind::ReadWrite, true), ([2, 1], DependencyKind::ReadWrite, true)]
    );
}

#[test]
fn each_pothole_allows_an_anomaly_that_its_level_prevents() {
    let none = Potholes::default();
    let dirty = Potholes { dirty_reads: true, ..none };
    for (level, potholes, code, expected) in [
        (IsolationLevel::RepeatableRead, dirty, "G1a", AnomalyKind::DirtyRead),
        (IsolationLevel::RepeatableRead, dirty, "G1b", AnomalyKind::IntermediateRead),
        (IsolationLevel::Serializable, dirty, "G1c", AnomalyKind::CircularInformationFlow),
        (
            IsolationLevel::RepeatableRead,
            Potholes { overwrite_concurrent_updates: true, ..none },
            "P4",
            AnomalyKind::LostUpdate,
        ),
        (
            IsolationLevel::Serializable,
            Potholes { untracked_inserts: true, ..none },
            "G2",
            AnomalyKind::PhantomWriteSkew,
        ),
    ] {
        let script = hermitage_script(code).1;
        let weakest = if potholes == dirty { IsolationLevel::ReadCommitted } else { level };
        assert_eq!(
            [kind(weakest, potholes, script), kind(level, none, script)],
            [Some(expected), None],
            "{code}"
        );
    }
}

#[test]
fn too_many_ways_to_miss_rows_leave_the_verdict_undecided() {
    // T1 may have counted before or after each of these rows had a single unit, and the early readings all have a cycle.
    let script = |rows: u32| {
        let inserts =
            String::from_iter((3..3 + rows).map(|id| format!("insert into stock values ({id}, 1);\n")));
        format!(
            "{inserts}update stock set units = 2;\nselect * from stock where units = 1; select * from stock; -- T1"
        )
    };
    let verdict = |rows| judge(IsolationLevel::ReadCommitted, Potholes::default(), &script(rows)).1;
    assert_eq!([verdict(8), verdict(9)], [Verdict::Serializable, Verdict::Undecided]);
}

/// The search compares only values, so it can accept a history in which different versions happen to look alike.
#[test]
fn the_checker_misses_no_history_that_has_no_serial_order() {
    for level in IsolationLevel::ALL {
        let mut anomalies = [0, 0];
        for seed in 0..testkit::pick_by_test_depth(300, 5_000) {
            let schedule = Schedule::random(level, seed);
            let is_anomalous =
                [!schedule.is_serializable(), schedule.history.check() != Verdict::Serializable];
            assert!(is_anomalous[0] <= is_anomalous[1], "{level} {seed}: {:?}", schedule.steps);
            anomalies = [0, 1].map(|index| anomalies[index] + u32::from(is_anomalous[index]));
        }

        println!("{level}: the search finds {} anomalies, and the checker {}", anomalies[0], anomalies[1]);
        assert_eq!(anomalies.map(|count| count > 0), [level != IsolationLevel::Serializable; 2], "{level}");
    }
}
