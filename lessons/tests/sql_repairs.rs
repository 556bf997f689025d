//! The SQL problems accept other correct repairs, and reject those that dodge the task.

use ::lessons::Assignment;
use ::lessons::assignment::format::practice::built_in_text;
use sim::ProgramSource;

/// The tests that a problem's starter script fails after these replacements.
fn failed_tests(id: &str, replacements: &[(&str, &str)]) -> Vec<String> {
    let assignment = Assignment::parse(id, built_in_text(id).unwrap()).unwrap();
    let mut script = assignment.given.as_ref().unwrap().run.parameters.code().unwrap().text().to_owned();
    for (old, new) in replacements {
        assert!(script.contains(old), "{id} has no “{old}”");
        script = script.replace(old, new);
    }

    let results = assignment.tests().into_iter().map(|test| test.run(&ProgramSource::new(&script)));
    results.filter(|result| !result.is_passed()).map(|result| result.name).collect()
}

#[test]
fn other_repairs_pass() {
    let retrying = ("begin;", "retry on abort; begin isolation level repeatable read;");
    let optimistic = (
        "where code = 'A';\ninsert",
        "where code = 'A' and balance = :balance; retry if :row_count = 0;\ninsert",
    );
    let serializable = ("begin;", "begin isolation level serializable;");

    for (id, repair) in
        [("sql-gift-card", retrying), ("sql-gift-card", optimistic), ("sql-meeting-room", serializable)]
    {
        assert_eq!(failed_tests(id, &[repair]), [""; 0], "{id}: {repair:?}");
    }
}

#[test]
fn a_half_repair_or_a_weaker_invariant_is_unsafe() {
    for (id, change) in [
        ("sql-gift-card", ("set balance = :balance", "set balance = balance")),
        ("sql-gift-card", ("balance = 100 - :paid and balance >= 0", "true")),
        ("sql-meeting-room", ("ends int)", "ends int, unique (room, starts))")),
        (
            "sql-invoice-numbers",
            (
                "select count(*) into :issued from invoices;\nbegin;",
                "begin; select count(*) into :issued from invoices;",
            ),
        ),
    ] {
        assert_eq!(failed_tests(id, &[change]), ["safe"], "{id}: {change:?}");
    }
}

#[test]
fn a_repair_may_neither_drop_work_nor_make_everyone_wait() {
    assert_eq!(failed_tests("sql-monthly-report", &[(":checking + :savings", "200")]), ["same-work"]);
    assert_eq!(failed_tests("sql-gift-card", &[("-- T2", "-- T1")]), ["same-work"]);
    assert_eq!(
        failed_tests("sql-gift-card", &[("begin;", "begin; select * from cards for update;")]),
        ["concurrent"]
    );
    assert_eq!(
        failed_tests("sql-monthly-report", &[("from checking;", "from checking for update;")]),
        ["concurrent"]
    );
}
