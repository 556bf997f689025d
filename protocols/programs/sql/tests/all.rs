//! The SQL engine, by itself and against PostgreSQL.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

mod anomalies;
mod hermitage;
mod interleavings;
#[cfg(unix)]
mod postgres;
mod schedules;
mod statements;
mod transcript;

use sql::engine::Database;
use sql::observation::{Completion, Reply};
use sql::script::{self, Sender};
use sql::syntax::{Instruction, IsolationLevel, Statement};
use sql::{SqlError, Value};
use transcript::{show_rows, show_step};

/// A result in a few characters. Rows are sorted, so that they compare as sets.
fn show(result: &Result<Reply, SqlError>) -> String {
    let cell = |value: &Value| match value {
        Value::Text(text) => text.to_string(),
        Value::Boolean(value) => value.to_string()[..1].to_owned(),
        other => other.to_string(),
    };
    match result {
        Ok(Reply::Rows(rows)) => show_rows(rows.iter().map(|row| row.iter().map(cell).collect()).collect()),
        Ok(Reply::Count(count)) => count.to_string(),
        Ok(Reply::Committed) => "committed".to_owned(),
        Ok(Reply::RolledBack) => "rolled back".to_owned(),
        Ok(Reply::Done) => "ok".to_owned(),
        Err(error) => error.state.code().to_owned(),
    }
}

fn show_completions(sender: u8, completions: &[Completion]) -> String {
    show_step(sender, completions.iter().map(|done| (done.connection, show(&done.result))).collect())
}

/// The statements of a script, each with its connection.
fn statements_of(text: &str) -> impl Iterator<Item = (u8, Statement)> + use<> {
    script::parse(text).unwrap().into_iter().map(|step| {
        let Instruction::Send { statement, .. } = step.instruction else { panic!("{}", step.text) };
        (if let Sender::Connection(number) = step.sender { number } else { 0 }, statement)
    })
}

/// Runs a script, and returns what each statement led to.
fn play(level: IsolationLevel, text: &str) -> Vec<String> {
    let mut database = Database::new(level);
    statements_of(text)
        .map(|(connection, statement)| {
            show_completions(connection, &database.execute(connection, &statement))
        })
        .collect()
}
