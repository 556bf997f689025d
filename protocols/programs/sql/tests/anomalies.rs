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
        Verdict::Anomalies(anomalies) => Some(anomalies[0].kind),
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
    let (history, Verdict::Anomalies(anomalies)) =
        judge(IsolationLevel::RepeatableRead, Potholes::default(), hermitage_script("G2").1)
    else {
        panic!("no anomaly");
    };
    let edges = anomalies[0].evidence.iter().map(|edge| {
        ([edge.from, edge.to].map(|end| history.connection_of(end)), edge.kind, edge.is_predicate())
    });
    assert_eq!(
        Vec::from_iter(edges),
        [([1, 2], DependencyKind::ReadWrite, true), ([2, 1], DependencyKind::ReadWrite, true)]
    );
}

#[test]
fn each_pothole_allows_an_anomaly_that_read_committed_prevents() {
    let none = Potholes::default();
    let dirty = Potholes { dirty_reads: true, ..none };
    let sales = "update stock set units = units - 1; -- T1\nupdate stock set units = units - 1; -- T2";
    let locked = "select * from stock for update; -- T1\nupdate stock set units = 0; commit; -- T2\nupdate stock set units = 5; -- T1";

    for (potholes, script, expected) in [
        (dirty, hermitage_script("G1a").1, AnomalyKind::DirtyRead),
        (dirty, hermitage_script("G1b").1, AnomalyKind::DirtyRead),
        (dirty, hermitage_script("G1c").1, AnomalyKind::DirtyRead),
        (Potholes { skip_recheck: true, ..none }, sales, AnomalyKind::BrokenLock),
        (Potholes { ignore_for_update: true, ..none }, locked, AnomalyKind::BrokenLock),
    ] {
        assert_eq!(kind(IsolationLevel::ReadCommitted, potholes, script), Some(expected), "{script}");
        let without = kind(IsolationLevel::ReadCommitted, none, &script.replace("0; commit;", "0;"));
        assert!(without.is_none_or(|kind| kind > AnomalyKind::BrokenLock), "{script}");
    }
}

#[test]
fn an_update_is_lost_only_if_its_value_is_replaced_blindly() {
    let after = |assignment: &str| {
        let script = format!(
            "select * from stock where id = 1; -- T1
             update stock set units = 5 where id = 1; commit; -- T2
             update stock set {assignment} where id = 1; -- T1"
        );
        kind(IsolationLevel::ReadCommitted, Potholes::default(), &script)
    };
    assert_eq!(after("units = 99"), Some(AnomalyKind::LostUpdate));
    assert_eq!(["units = units - 1", "id = 1"].map(after), [Some(AnomalyKind::NonRepeatableRead); 2]);
}

#[test]
fn one_anomaly_does_not_hide_another() {
    let script = format!(
        "{}\ncommit; begin; -- T1\ncommit; begin; -- T2\n{}",
        hermitage_script("G2-item").1,
        hermitage_script("P4").1
    );
    let Verdict::Anomalies(anomalies) = judge(IsolationLevel::ReadCommitted, Potholes::default(), &script).1
    else {
        panic!("no anomaly");
    };
    assert_eq!(
        Vec::from_iter(anomalies.iter().map(|anomaly| anomaly.kind)),
        [AnomalyKind::LostUpdate, AnomalyKind::WriteSkew]
    );
}

/// The `isolation` lab claims as much.
#[test]
fn no_level_allows_a_graver_anomaly_than_it_should() {
    for (level, gravest) in [
        (IsolationLevel::ReadCommitted, AnomalyKind::LostUpdate),
        (IsolationLevel::RepeatableRead, AnomalyKind::WriteSkew),
    ] {
        for seed in 0..testkit::pick_by_test_depth(300, 20_000) {
            let schedule = Schedule::random(level, seed);
            if let Verdict::Anomalies(anomalies) = schedule.history.check() {
                assert!(
                    anomalies[0].kind >= gravest,
                    "{level} {seed}: {:?}\n{:?}",
                    anomalies[0],
                    schedule.steps
                );
            }
        }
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
            assert_eq!(schedule.history.is_serializable(), Some(!is_anomalous[1]), "{level} {seed}");
            assert!(is_anomalous[0] <= is_anomalous[1], "{level} {seed}: {:?}", schedule.steps);
            anomalies = [0, 1].map(|index| anomalies[index] + u32::from(is_anomalous[index]));
        }

        println!("{level}: the search finds {} anomalies, and the checker {}", anomalies[0], anomalies[1]);
        assert_eq!(anomalies.map(|count| count > 0), [level != IsolationLevel::Serializable; 2], "{level}");
    }
}
