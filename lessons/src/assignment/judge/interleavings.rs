//! Judges a repaired SQL script against the starter script, whose invariants and results the learner cannot change.

use super::test_result::{FailureReason, TestFailure, TestOutcome};
use run::Run;
use sim::kit::{join_with, pluralize};
use sim::lab::code::without_markdown_fence;
use sim::{ProgramSource, Time};
use sql::Value;
use sql::engine::{Database, Potholes, Table};
use sql::interleavings::{self, Interleaving};
use sql::observation::ConnectionId;
use sql::script::{MAX_CONNECTIONS, ScriptError};
use sql::syntax::{Column, IsolationLevel};
use sql::workload::Workload;

/// What a test's `interleavings:` line asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rule {
    Safe,
    SameResults,
    Undisturbed(ConnectionId),
}

#[derive(Clone, Debug)]
pub(crate) struct ScriptCheck {
    rule: Rule,
    starter: ProgramSource,
}

impl ScriptCheck {
    /// `run` has the starter script.
    pub fn parse(text: &str, run: &Run) -> Result<Self, String> {
        let built_in = || run.lab().code(&run.parameters).map(ProgramSource::new);
        let starter = run.parameters.code().cloned().or_else(built_in).filter(|_| run.lab().runs_sql());
        let starter = starter.ok_or_else(|| {
            format!("“interleavings:” needs a lab that runs SQL, and “{}” does not", run.lab_id())
        })?;

        let undisturbed =
            (1..=MAX_CONNECTIONS).find(|connection| text == format!("T{connection} undisturbed"));
        let rule = match text {
            "safe" => Rule::Safe,
            "same results" => Rule::SameResults,
            _ => Rule::Undisturbed(undisturbed.ok_or_else(|| {
                format!("“interleavings: {text:.60}” must say “safe”, “same results” or, for any connection, “T3 undisturbed”")
            })?),
        };
        Ok(Self { rule, starter })
    }

    pub fn describe(&self) -> String {
        match self.rule {
            Rule::Safe => "Every interleaving, with the starter script's invariant".to_owned(),
            Rule::SameResults => {
                "Every serial order of any of the connections, compared with the starter script".to_owned()
            }
            Rule::Undisturbed(connection) => {
                format!("Every interleaving, in none of which T{connection} may wait or get an error")
            }
        }
    }

    pub fn judge(&self, run: &Run) -> TestOutcome {
        let read = |source: &ProgramSource| Workload::parse(&without_markdown_fence(source.text()));
        let outcome = read(&self.starter).and_then(|starter| {
            let mut repaired = read(run.parameters.code().unwrap_or(&self.starter))?;
            repaired.invariants.clone_from(&starter.invariants);

            match self.rule {
                Rule::Safe => search(run, &repaired, "is unsafe", &|one| one.is_broken),
                Rule::SameResults => compare_serial_orders(run, &starter, &repaired),
                Rule::Undisturbed(connection) => {
                    search(run, &repaired, &format!("makes T{connection} wait or fail"), &|one| {
                        one.disturbs(connection)
                    })
                }
            }
        });
        outcome.unwrap_or_else(|error| TestOutcome::invalid_program(error.to_string()))
    }
}

fn failure(run: &Run, at: Time, requirement: &str, measured: String) -> TestOutcome {
    let reason = FailureReason::Requirement { text: requirement.to_owned(), measured: Some(measured) };
    TestOutcome::Failed(TestFailure::new(reason, run, at))
}

/// Looks for an interleaving that `is_wrong`. `predicate` says what that means, to complete “No interleaving …”.
fn search(
    run: &Run,
    workload: &Workload,
    predicate: &str,
    is_wrong: &dyn Fn(&Interleaving) -> bool,
) -> Result<TestOutcome, ScriptError> {
    let level = match run.parameters.get("level") {
        Some(sim::ParameterValue::Choice(index)) => IsolationLevel::ALL[usize::from(index)],
        _ => IsolationLevel::default(),
    };
    let tally = interleavings::search(workload, level, Potholes::default())?;
    let tried = pluralize(tally.interleavings.len() as u64, "interleaving");

    let Some(first) = tally.numbers(is_wrong).next() else {
        return Ok(match tally.is_complete {
            true => TestOutcome::Passed,
            false => TestOutcome::Undecided(format!("the check stopped after {tried}. Use fewer statements")),
        });
    };

    let mut failing = run.clone();
    failing
        .parameters
        .assign(&format!("interleaving={first}"))
        .expect("the lab can play every interleaving that is found");
    let statements = tally.interleavings[first as usize - 1].order.len() as u64;
    let end = Time::ZERO + run.parameters.get_span("statement_interval") * (statements + 1);

    let measured = format!("it fails in {} of {tried} at {level}", tally.numbers(is_wrong).count());
    Ok(failure(&failing, end, &format!("No interleaving {predicate}"), measured))
}

/// A repair must leave each connection its work, so any of them, run one at a time, must have the effect that they had before.
fn compare_serial_orders(
    run: &Run,
    starter: &Workload,
    repaired: &Workload,
) -> Result<TestOutcome, ScriptError> {
    let connections = 1..=starter.connection_count().max(repaired.connection_count());
    let mut orders = vec![Vec::new()];

    let mut index = 0;
    while let Some(order) = orders.get(index).cloned() {
        let before = interleavings::run_serially(starter, &order)?;
        let after = interleavings::run_serially(repaired, &order)?;
        let differs =
            |table: &&Table| rows(&before, table, &table.schema.columns) != find_rows(&after, table);

        if let Some(table) = before.tables().iter().find(differs) {
            let names = join_with(order.iter().map(|connection| format!("T{connection}")), " and then ");
            let when = if order.is_empty() {
                "at the start".to_owned()
            } else {
                format!("after {names}, and nothing else")
            };
            let measured = format!(
                "{when}, the table “{}” has other rows than with the starter script",
                table.schema.name
            );
            return Ok(failure(run, run.end, "The transactions do the same work as before", measured));
        }

        orders.extend(
            connections
                .clone()
                .filter(|next| !order.contains(next))
                .map(|next| [&order[..], &[next]].concat()),
        );
        index += 1;
    }
    Ok(TestOutcome::Passed)
}

/// The rows of the table in `database` that has the same name as `original`. A repair may add columns, which are left out.
fn find_rows(database: &Database, original: &Table) -> Option<Vec<Vec<Value>>> {
    let table = database.tables().iter().find(|table| table.schema.name == original.schema.name)?;
    rows(database, table, &original.schema.columns)
}

/// A table's committed rows, in order. Returns `None` if it lacks one of `columns`.
fn rows(database: &Database, table: &Table, columns: &[Column]) -> Option<Vec<Vec<Value>>> {
    let position = |column: &Column| table.schema.columns.iter().position(|other| other.name == column.name);
    let positions: Vec<usize> = columns.iter().map(position).collect::<Option<_>>()?;

    let current = table.versions.iter().filter(|version| database.is_current(version));
    let mut rows = Vec::from_iter(
        current.map(|version| Vec::from_iter(positions.iter().map(|index| version.values[*index].clone()))),
    );
    rows.sort();
    Some(rows)
}
