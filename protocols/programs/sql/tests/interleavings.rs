//! The search through every interleaving.

use super::*;
use sql::engine::Potholes;
use sql::interleavings::{Interleaving, search};
use sql::workload::Workload;

/// A script in which two clients run `program`, with `ME` replaced by their numbers.
fn twice(setup: &str, program: &str, invariant: &str) -> String {
    let clients = ["1", "2"].map(|number| format!("{} -- T{number}\n", program.replace("ME", number)));
    format!("{setup}\n{}{invariant} -- invariant\n", clients.concat())
}

fn booking(lock: &str) -> String {
    let check = "select count(*) into :taken from bookings where room = 7; stop if :taken > 0;";
    twice(
        "create table bookings (room int, guest int); create table rooms (id int); insert into rooms values (7);",
        &format!("begin; {lock} {check} insert into bookings values (7, ME); commit;"),
        "select count(*) <= 1 from bookings;",
    )
}

fn explore(script: &str, level: IsolationLevel) -> Result<Vec<Interleaving>, String> {
    let workload = Workload::parse(script).map_err(|error| error.to_string())?;
    let tally = search(&workload, level, Potholes::default()).map_err(|error| error.to_string())?;
    assert!(tally.is_complete);
    Ok(tally.interleavings)
}

/// At each level, how many interleavings have `property`.
fn count(script: &str, property: fn(&Interleaving) -> bool) -> [usize; 3] {
    IsolationLevel::ALL.map(|level| explore(script, level).unwrap().into_iter().filter(property).count())
}

#[test]
fn checking_and_then_inserting_double_books_unless_it_is_serializable() {
    assert_eq!(count(&booking(""), |_| true), [20, 20, 20]);
    assert_eq!(count(&booking(""), |one| one.is_broken), [18, 18, 0]);
    assert_eq!(count(&booking(""), |one| one.has_abort), [0, 0, 18]);
}

#[test]
fn locking_the_room_helps_only_if_the_next_statement_gets_a_new_snapshot() {
    let [read_committed, repeatable_read, _] =
        count(&booking("select * from rooms for update;"), |one| one.is_broken);
    assert!(read_committed == 0 && repeatable_read > 0);
    assert_eq!(count(&booking("update rooms set id = id;"), |one| one.is_broken), [0, 0, 0]);
}

#[test]
fn a_value_that_was_read_can_lose_an_update() {
    let increment = |begin: &str| {
        twice(
            "create table counter (value int); insert into counter values (0);",
            &format!(
                "{begin} select value into :old from counter; update counter set value = :old + 1; commit;"
            ),
            "select value = 2 from counter;",
        )
    };
    let is_silent_loss = |one: &Interleaving| one.is_broken && !one.has_abort;
    assert_eq!(count(&increment("begin;"), is_silent_loss).map(|count| count > 0), [true, false, false]);
    assert_eq!(count(&increment("begin isolation level repeatable read;"), is_silent_loss), [0, 0, 0]);
    assert_eq!(
        count(&increment(""), is_silent_loss).map(|count| count > 0),
        [true; 3],
        "each statement commits by itself"
    );
}

#[test]
fn locking_in_opposite_orders_can_deadlock() {
    let transfer = twice(
        "create table accounts (id int, balance int); insert into accounts values (1, 50), (2, 50);",
        "begin; update accounts set balance = balance - 5 where id = ME; update accounts set balance = balance + 5 where id <> ME; commit;",
        "select sum(balance) = 100 from accounts;",
    );
    assert_eq!(count(&transfer, |one| one.has_deadlock), [4, 4, 4]);
    assert_eq!(count(&transfer, |one| one.is_broken), [0, 0, 0]);
}

#[test]
fn a_search_that_reaches_its_limit_is_not_complete() {
    let rows = Vec::from_iter((0..400).map(|id| format!("({id})"))).join(", ");
    let setup =
        format!("create table large (id int); insert into large values {rows}; create table small (id int);");
    let script = twice(&setup, &"select * from small;".repeat(20), "select count(*) = 0 from small;");

    let tally =
        search(&Workload::parse(&script).unwrap(), IsolationLevel::ReadCommitted, Potholes::default())
            .unwrap();
    assert!(!tally.is_complete && tally.numbers(|one| one.is_broken).count() == 0);
}

#[test]
fn without_an_invariant_a_history_must_be_serializable() {
    let script = booking("").replace("select count(*) <= 1 from bookings; -- invariant", "");
    assert_eq!(count(&script, |one| one.is_broken), [18, 18, 0]);
}

#[test]
fn a_retry_repeats_the_whole_transaction() {
    let increment = |program: &str| {
        twice(
            "create table counter (value int); insert into counter values (0);",
            program,
            "select value = 2 from counter;",
        )
    };
    let plain = "begin; select value into :old from counter; update counter set value = :old + 1; commit;";
    let broken = |program: &str| count(&increment(program), |one| one.is_broken).map(|count| count > 0);

    assert_eq!(broken(plain), [true; 3]);
    assert_eq!(broken(&format!("retry on abort; {plain}")), [true, false, false]);
    assert_eq!(
        broken(&plain.replace("+ 1;", "+ 1 where value = :old; retry if :row_count = 0;")),
        [false, true, true]
    );
}

#[test]
fn tags_can_be_headings_and_either_takes_a_free_connection() {
    let script = "-- T1 and T2 both write.
        create table t (a int);
        -- T1
        begin;
        insert into t
          values (1);
        select * from t; -- either
        commit;
        select * from t; -- either. Shows 1
        -- invariant:
        select count(*) into :rows from t;
        select sum(a) = :rows from t;";
    let workload = Workload::parse(script).unwrap();
    assert_eq!(workload.written_order, [1, 1, 2, 1, 1]);
    assert_eq!(&*workload.program(1)[1].text, "insert into t values (1)");
    assert_eq!(count(script, |one| one.is_broken), [0; 3]);
    assert_eq!(count(&script.replace("(1)", "(2)"), |one| !one.is_broken), [0; 3]);
}

#[test]
fn a_mistake_in_a_script_is_an_error_and_never_a_pass() {
    for (right, wrong, words) in [
        ("(7, 2); commit;", "(7, 2);", "line 3: this transaction never ends"),
        ("values (7, 1)", "values (7, :guest)", "line 2: “:guest” has no value"),
        (
            "into bookings values (7, 2)",
            "into bokings values (7, 2)",
            "line 3: table “bokings” does not exist",
        ),
        ("count(*) <= 1", "count(*)", "line 4: an invariant must select a condition"),
        ("commit; -- T1", "commit -- T1", "line 2: a statement does not end here"),
        ("stop if", "commit; retry if", "RETRY IF must come between"),
        ("-- T2", "", "line 3: move this statement"),
        ("into :taken", "into :taken, :more", "INTO needs one variable for each value"),
    ] {
        let error = explore(&booking("").replace(right, wrong), IsolationLevel::ReadCommitted).unwrap_err();
        assert!(error.contains(words), "{error}");
    }
}
