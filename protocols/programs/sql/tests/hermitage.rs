//! The ten anomalies of Kleppmann's Hermitage, and which of them it reports PostgreSQL to allow at each level.

use super::*;

pub(super) const SETUP: &str =
    "create table stock (id int primary key, units int); insert into stock values (1, 100), (2, 200);
    begin; -- T1
    begin; -- T2
    begin; -- T3\n";

/// Each has its name, the number of levels that allow it, a script, and the results that would show it. `_` stands for any result.
pub(super) const ANOMALIES: [(&str, usize, &str, &[&str]); 10] = [
    (
        "G0, write cycles",
        0,
        "update stock set units = 1 where id = 1; -- T1
         update stock set units = 2 where id = 1; -- T2, which must wait",
        &["1", "1"],
    ),
    (
        "G1a, aborted reads",
        0,
        "update stock set units = 1 where id = 1; -- T1
         select units from stock where id = 1; -- T2
         abort; -- T1",
        &["1", "[1]", "rolled back"],
    ),
    (
        "G1b, intermediate reads",
        0,
        "update stock set units = 1 where id = 1; -- T1
         select units from stock where id = 1; -- T2
         update stock set units = 2 where id = 1; commit; -- T1",
        &["1", "[1]", "1", "committed"],
    ),
    (
        "G1c, circular information flow",
        0,
        "update stock set units = 1 where id = 1; -- T1
         update stock set units = 2 where id = 2; -- T2
         select units from stock where id = 2; -- T1
         select units from stock where id = 1; -- T2",
        &["1", "1", "[2]", "[1]"],
    ),
    (
        "OTV, observed transaction vanishes",
        0,
        "update stock set units = 1; -- T1
         update stock set units = 2 where id = 1; -- T2
         commit; -- T1
         select units from stock where id = 1; -- T3
         update stock set units = 2 where id = 2; -- T2
         select units from stock where id = 2; -- T3",
        &["2", "_", "_", "[1]", "_", "[200]"],
    ),
    (
        "PMP, predicate-many-preceders",
        1,
        "select id from stock where units > 250; -- T1
         insert into stock values (3, 300); commit; -- T2
         select id from stock where units > 250; commit; -- T1",
        &["[]", "1", "committed", "[3]", "committed"],
    ),
    (
        "P4, lost update",
        1,
        "select units from stock where id = 1; -- T1
         select units from stock where id = 1; -- T2
         update stock set units = 99 where id = 1; -- T1
         update stock set units = 99 where id = 1; -- T2
         commit; -- T1
         commit; -- T2",
        &["[100]", "[100]", "1", "waits", "committed, T2 gets 1", "committed"],
    ),
    (
        "G-single, read skew",
        1,
        "select units from stock where id = 1; -- T1
         update stock set units = 150; commit; -- T2
         select units from stock where id = 2; commit; -- T1",
        &["[100]", "2", "committed", "[150]", "committed"],
    ),
    (
        "G2-item, write skew",
        2,
        "select sum(units) from stock where id in (1, 2); -- T1
         select sum(units) from stock where id in (1, 2); -- T2
         update stock set units = 0 where id = 1; -- T1
         update stock set units = 0 where id = 2; -- T2
         commit; -- T1
         commit; -- T2",
        &["[300]", "[300]", "1", "1", "committed", "committed"],
    ),
    (
        "G2, anti-dependency cycles",
        2,
        "select count(*) from stock where units < 50; -- T1
         select count(*) from stock where units < 50; -- T2
         insert into stock values (3, 10); -- T1
         insert into stock values (4, 20); -- T2
         commit; -- T1
         commit; -- T2
         select id from stock where units < 50; -- Either",
        &["[0]", "[0]", "1", "1", "committed", "committed", "[3 4]"],
    ),
];

#[test]
fn each_level_allows_exactly_the_published_anomalies() {
    for (name, allowing_levels, script, signs) in ANOMALIES {
        for (rank, level) in IsolationLevel::ALL.into_iter().enumerate() {
            let results = play(level, &format!("{SETUP}{script}")).split_off(5);
            assert_eq!(results.len(), signs.len(), "{name}");

            let occurs = results.iter().zip(signs).all(|(result, sign)| *sign == "_" || result == sign);
            assert_eq!(occurs, rank < allowing_levels, "{name} at {level}: {results:?}");
        }
    }
}

/// The example from section 13.2.1 of PostgreSQL's manual.
#[test]
fn read_committed_rechecks_only_the_rows_that_it_waited_for() {
    let script = format!(
        "{SETUP}update stock set units = units + 100; -- T1
         delete from stock where units = 200; -- T2
         commit; -- T1"
    );
    assert_eq!(play(IsolationLevel::ReadCommitted, &script)[5..], ["2", "waits", "committed, T2 gets 0"]);
    assert_eq!(
        play(IsolationLevel::RepeatableRead, &script)[5..],
        ["2", "waits", "committed, T2 gets 40001"]
    );
}

/// Fekete, O'Neil and O'Neil, SIGMOD Record 33(3), 2004.
#[test]
fn a_read_only_transaction_can_close_a_cycle() {
    let script = |report: &str| {
        format!(
            "{SETUP}select sum(units) from stock; -- T1
             insert into stock values (3, 20); commit; -- T2
             {report} commit; -- T3
             update stock set units = units - 1 where id = 1; -- T1"
        )
    };
    let last_result = |report| play(IsolationLevel::Serializable, &script(report)).pop().unwrap();
    assert_eq!([last_result("select * from stock;"), last_result("")], ["40001", "1"]);
}
