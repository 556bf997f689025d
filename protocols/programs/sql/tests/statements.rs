//! Single statements and scripts: their results, and their refusals.

use super::*;

pub(super) const SETUP: &str =
    "create table item (id int primary key, name text unique, sold boolean not null, price bigint);
    insert into item values (1, 'tea', false, 3), (2, 'it''s', true, null), (3, null, true, -7);";

/// Statements with their results on the table of `SETUP`. The test against PostgreSQL confirms each.
pub(super) const RESULTS: [(&str, &str); 33] = [
    ("SELECT Name FROM \"item\" WHERE id = 2", "[it's]"),
    ("select 1 + 2 * 3 - -4, (1 + 2) * 3, price / 2, price % 2 from item where id = 3", "[11,9,-3,-1]"),
    ("select id from item where not sold or price < 0 and sold", "[1 3]"),
    ("select id from item where price <> 3", "[3]"),
    ("select id from item where price is null or name is null", "[2 3]"),
    ("select id from item where not price is not null", "[2]"),
    ("select id from item where price not in (3, null)", "[]"),
    ("select id + 1 in (2, 3) = sold from item", "[f f t]"),
    ("select null and sold, null or sold from item where id = 1", "[f,NULL]"),
    ("select count(*), count(name), sum(price) as total from item", "[3,2,-4]"),
    ("select count(*) = 0, sum(price) from item where id > 5", "[t,NULL]"),
    ("update item set id = id + 10, price = id where sold", "2"),
    ("insert into item (sold, id) values (true, 4), (false, 5)", "2"),
    ("insert into item values (4, null, true)", "1"),
    ("delete from item /* all of them */", "3"),
    ("update item set id = id + 1", "23505"),
    ("insert into item values (4, 'tea', true, 1)", "23505"),
    ("insert into item (id) values (4)", "23502"),
    ("insert into item (sold) values (true)", "23502"),
    ("update item set id = 3000000000", "22003"),
    ("select 1 / (id - 2) from item", "22012"),
    ("select * from nothing", "42P01"),
    ("select colour from item where false", "42703"),
    ("select * from item where id", "42804"),
    ("update item set sold = 1", "42804"),
    ("select * from item where sold = 1", "42883"),
    ("select sum(name) from item", "42883"),
    ("select id, count(*) from item", "42803"),
    ("select id from item where count(*) > 1", "42803"),
    ("select count(*) from item for update", "0A000"),
    ("insert into item (id, sold) values (4)", "42601"),
    ("insert into item (id, id) values (4, 4)", "42701"),
    ("create table item (id int)", "42P07"),
];

fn refusal(text: &str) -> String {
    text.parse::<Statement>().unwrap_err().to_string()
}

#[test]
fn statements_have_postgresql_s_results() {
    for (statement, expected) in RESULTS {
        assert_eq!(
            play(IsolationLevel::ReadCommitted, &format!("{SETUP}{statement}"))[2],
            expected,
            "{statement}"
        );
    }
}

#[test]
fn what_is_not_supported_is_refused_by_name() {
    for (text, words) in [
        ("select * from a join b on x = y", "JOIN is not supported"),
        ("select * from a, b", "joins are not supported"),
        ("select * from a order by x", "ORDER is not supported"),
        ("select * from a where x in (select y from b)", "subqueries are not supported"),
        ("select * from a where not exists (select y from b)", "subqueries are not supported"),
        ("select max(x) from a", "the function “max” is not supported"),
        ("select * from a for share", "SHARE is not supported"),
        ("insert into a values (1) on conflict do nothing", "ON is not supported"),
        ("insert into a values (1.5)", "fractions"),
        ("insert into a values (‘tea’)", "curly quote"),
        ("insert into a values ('tea)", "a quote is not closed"),
        ("create table a (x float)", "Use int, bigint, boolean or text"),
        ("create table a (x int primary key, primary key (x))", "more than one primary key"),
        ("begin read only", "READ ONLY"),
        ("selct * from a", "syntax error at “selct”"),
        ("update a set", "ends too early"),
        ("select x into :x from a", "only in a script"),
    ] {
        assert!(refusal(text).contains(words), "{text}: {}", refusal(text));
    }
}

#[test]
fn sql_beyond_a_limit_is_refused() {
    for part in ["(", "not ", "- ", "1 + ", "x in (", "                "] {
        assert!(refusal(&format!("select {}1 from a", part.repeat(2_000))).contains("54000"), "{part}");
    }
}

#[test]
fn damaged_statements_never_cause_a_panic() {
    let mut database = Database::default();
    SETUP.split_terminator(';').for_each(|text| drop(database.execute(0, &text.parse().unwrap())));

    let words = Vec::from_iter(RESULTS.iter().flat_map(|(text, _)| text.split(' ')));
    let mut accepted = 0;
    for (text, _) in testkit::every_nth_unless_deep(RESULTS, 3) {
        let own = Vec::from_iter(text.split(' '));
        for (place, word) in (0..own.len()).flat_map(|place| words.iter().map(move |word| (place, word))) {
            let damaged = [&own[..place], &[word], &own[place + 1..]].concat().join(" ");
            accepted += damaged
                .parse::<Statement>()
                .map_or(0, |statement| database.clone().execute(0, &statement).len());
        }
    }
    assert!(accepted > 1_000, "only {accepted} reached the engine");
}

#[test]
fn a_script_reads_alike_however_it_was_saved() {
    let clean = "create table a (x text);\ninsert into a\n  values ('; -- T2'); commit; -- T1, then\nselect * from a -- either.\n";
    let steps = script::parse(clean).unwrap();
    let senders = Vec::from_iter(steps.iter().map(|step| (step.sender, step.line)));
    assert_eq!(
        senders,
        [(Sender::Unnamed, 1), (Sender::Connection(1), 3), (Sender::Connection(1), 3), (Sender::Either, 4)]
    );

    let saved = script::parse(&format!("\u{feff}{}", clean.replace('\n', "\r\n"))).unwrap();
    assert!(
        steps
            .iter()
            .zip(&saved)
            .all(|(one, other)| (&one.instruction, one.line) == (&other.instruction, other.line))
    );
    assert_eq!(script::parse("commit;\ncommit; -- T9").unwrap_err().line, 2);
}

#[test]
fn a_closed_connection_releases_its_locks() {
    let mut database = Database::default();
    let mut send = |connection, text: &str| {
        show_completions(connection, &database.execute(connection, &text.parse().unwrap()))
    };
    SETUP.split_terminator(';').for_each(|text| drop(send(0, text)));
    assert_eq!([send(1, "begin"), send(1, "delete from item where id = 2")], ["ok", "1"]);
    assert_eq!([send(2, "delete from item"), send(3, "delete from item where id = 1")], ["waits", "waits"]);

    assert_eq!(show_completions(3, &database.disconnect(2)), "1");
    assert_eq!(database.disconnect(1), []);
}
