//! Compares the engine with a real PostgreSQL, statement by statement. `UPDATE=1` records its first results in `postgres.txt`.

mod server;

use super::schedules::{CREATE, FILL, RECORDED_SEEDS, Schedule, transcript};
use super::*;
use server::{Clients, Server};

const SCHEDULES: u64 = 5_000;
/// PostgreSQL wakes a waiter just before it releases the ended transaction's predicate locks. At serializable, a waiter that runs in
/// between can be aborted needlessly, so a schedule that differs is repeated this many times.
const SERIALIZABLE_RETRIES: usize = 20;

impl Clients {
    /// Returns the results up to the first that differs from ours, and leaves the connections idle.
    fn replay(&mut self, schedule: &Schedule) -> Vec<String> {
        self.send(0, &format!("truncate t, u; {FILL}"));
        let mut results = Vec::new();
        for (sender, sql, ours) in &schedule.steps {
            results.push(self.send(*sender, sql));
            if results.last() != Some(ours) {
                self.roll_back();
                break;
            }
        }
        results
    }

    /// Each round frees at least one more connection.
    fn roll_back(&mut self) {
        for client in (1..4).cycle().take(9) {
            if !self.is_waiting(client) {
                self.send(client, "rollback");
            }
        }
    }
}

/// Returns PostgreSQL's first transcripts, and a description of each schedule in which it differs from us.
fn compare(level: IsolationLevel) -> (Vec<String>, Vec<String>) {
    let server = Server::start();
    let mut clients = Clients::new(&server, level);
    clients.send(0, CREATE);

    let mut transcripts = Vec::new();
    let mut differences = Vec::new();
    let mut races = 0;
    let mut unsteady = 0;
    let mut all_results = String::new();
    for seed in 0..SCHEDULES {
        let schedule = Schedule::random(level, seed);
        if schedule.has_race {
            races += 1;
            continue;
        }

        let agrees = |theirs: &[String]| theirs.iter().eq(schedule.steps.iter().map(|(.., ours)| ours));
        let mut theirs = clients.replay(&schedule);
        if level == IsolationLevel::Serializable && !agrees(&theirs) {
            unsteady += 1;
            let mut retries = (0..SERIALIZABLE_RETRIES).map(|_| clients.replay(&schedule));
            theirs = retries.find(|retry| agrees(retry)).unwrap_or(theirs);
        }

        transcripts.extend(
            (seed < RECORDED_SEEDS).then(|| transcript(level, seed, theirs.iter().map(String::as_str))),
        );
        all_results.extend(theirs.iter().map(String::as_str));
        if !agrees(&theirs) {
            let steps = &schedule.steps[..theirs.len()];
            differences
                .push(format!("{level} {seed}: {steps:?}, but PostgreSQL ends with {:?}", theirs.last()));
        }
    }

    let counts =
        ["waits", "40001", "40P01", "23505"].map(|result| (result, all_results.matches(result).count()));
    println!(
        "{level}: {races} of {SCHEDULES} schedules have a race. Of the others, {unsteady} were repeated and {} differ. They have {counts:?}",
        differences.len()
    );
    (transcripts, differences)
}

#[testkit::needs(deep, "pg_config")]
#[test]
fn random_schedules_have_the_same_rows_waits_and_errors() {
    let (transcripts, differences): (Vec<_>, Vec<_>) = std::thread::scope(|scope| {
        IsolationLevel::ALL
            .map(|level| scope.spawn(move || compare(level)))
            .map(|thread| thread.join().unwrap())
            .into_iter()
            .unzip()
    });

    if std::env::var_os("UPDATE").is_some() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/postgres.txt");
        std::fs::write(file, transcripts.concat().join("\n") + "\n").unwrap();
    }
    let differences = differences.concat();
    assert!(differences.is_empty(), "{}", differences[..differences.len().min(10)].join("\n\n"));
}

#[testkit::needs(deep, "pg_config")]
#[test]
fn single_statements_have_the_same_results() {
    let server = Server::start();
    let mut connection = server.connect();
    for (statement, expected) in statements::RESULTS {
        connection.send(&format!("drop table if exists item; {}", statements::SETUP));
        assert_eq!(connection.send(statement).unwrap(), expected, "{statement}");
    }
}
