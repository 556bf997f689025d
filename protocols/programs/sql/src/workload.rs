//! What a script defines: tables, a program for each connection, and what must be true once the programs have ended.

use crate::Value;
use crate::checker::History;
use crate::engine::{Database, Potholes};
use crate::observation::{ConnectionId, Reply};
use crate::program::store_result;
use crate::script::{self, MAX_CONNECTIONS, ScriptError, ScriptStep, Sender};
use crate::syntax::{Action, Instruction, IsolationLevel, Statement};

/// The connection that sets the tables up and checks the invariants.
pub const ADMINISTRATOR: ConnectionId = 0;

#[derive(Clone, Debug, Default)]
pub struct Workload {
    initial: Database,
    /// The statements that set the tables up, with their responses.
    pub setup: History,
    /// The programs of T1, T2 and so on.
    programs: Vec<Vec<ScriptStep>>,
    /// The connection of each statement, in the order of the script's lines.
    pub written_order: Vec<ConnectionId>,
    pub invariants: Vec<ScriptStep>,
}

impl Workload {
    /// Reads a [script], and runs the statements that set the tables up.
    pub fn parse(text: &str) -> Result<Self, ScriptError> {
        let mut workload = Self::default();
        for step in script::parse(text)? {
            workload.add(step)?;
        }

        // This finds a misspelt column before anything has run.
        workload.broken_invariant(&workload.initial)?;
        Ok(workload)
    }

    /// The database before any program has run. A transaction that chooses no level of its own has `level`.
    pub fn database(&self, level: IsolationLevel, potholes: Potholes) -> Database {
        let mut database = self.initial.clone();
        database.default_level = level;
        database.set_potholes(potholes);
        database
    }

    /// The highest connection that has a program.
    pub fn connection_count(&self) -> u8 {
        self.programs.len() as u8
    }

    pub fn program(&self, connection: ConnectionId) -> &[ScriptStep] {
        let index = usize::from(connection).checked_sub(1);
        index.and_then(|index| self.programs.get(index)).map_or(&[], Vec::as_slice)
    }

    /// The levels that its transactions choose for themselves.
    pub fn chosen_levels(&self) -> impl Iterator<Item = IsolationLevel> {
        self.programs.iter().flatten().filter_map(|step| step.instruction.statement()?.level())
    }

    /// The BEGIN of the transaction that a connection's program leaves open, if any.
    pub(crate) fn unfinished_transaction(&self, connection: ConnectionId) -> Option<&ScriptStep> {
        let begins = |step: &&ScriptStep| matches!(step.instruction.statement(), Some(Statement::Begin(_)));
        let ends = |step: &&ScriptStep| step.instruction.statement().is_some_and(Statement::ends_transaction);
        self.program(connection).iter().rev().take_while(|step| !ends(step)).find(begins)
    }

    /// The first invariant that is false in `database`. An invariant holds if every value that it selects is true, and so also if it
    /// selects no row.
    pub fn broken_invariant(&self, database: &Database) -> Result<Option<&ScriptStep>, ScriptError> {
        let mut database = database.clone();
        let mut variables = Vec::new();
        let mut first_broken = None;

        for step in &self.invariants {
            let Instruction::Send { statement, into } = &step.instruction else { continue };
            let mut completions = database.execute(ADMINISTRATOR, &statement.with_variables(&variables));
            let reply = completions.remove(0).result.map_err(|error| step.locate(error))?;
            store_result(&mut variables, step, into, &reply)?;

            let (Reply::Rows(rows), []) = (&reply, &into[..]) else { continue };
            let mut values = rows.iter().flat_map(|row| row.iter());
            if values.clone().any(|value| matches!(value, Value::Integer(_) | Value::Text(_))) {
                return Err(step.mistake(
                    "an invariant must select a condition, as in SELECT count(*) <= 1 FROM bookings",
                ));
            }
            if !values.all(Value::is_true) {
                first_broken.get_or_insert(step);
            }
        }
        Ok(first_broken)
    }

    fn add(&mut self, step: ScriptStep) -> Result<(), ScriptError> {
        let connection = match step.sender {
            Sender::Connection(connection) => connection,
            Sender::Invariant => return self.add_invariant(step),
            Sender::Either | Sender::Unnamed if self.programs.is_empty() => return self.set_up(&step),
            Sender::Unnamed => {
                return Err(step.mistake(
                    "move this statement before the transactions, or name its connection, as in “-- T1”",
                ));
            }
            Sender::Either => (1..=MAX_CONNECTIONS)
                .find(|connection| self.unfinished_transaction(*connection).is_none())
                .ok_or_else(|| {
                    step.mistake("every connection is in a transaction here. Name one, as in “-- T1”")
                })?,
        };

        self.written_order.extend(step.instruction.statement().map(|_| connection));
        self.programs.resize(self.programs.len().max(connection.into()), Vec::new());
        self.programs[usize::from(connection) - 1].push(step);
        Ok(())
    }

    fn add_invariant(&mut self, step: ScriptStep) -> Result<(), ScriptError> {
        match step.instruction.statement() {
            Some(Statement::Query(query))
                if matches!(query.action, Action::Select { for_update: false, .. }) =>
            {
                self.invariants.push(step);
                Ok(())
            }
            _ => Err(step.mistake("an invariant must be a SELECT, without FOR UPDATE")),
        }
    }

    fn set_up(&mut self, step: &ScriptStep) -> Result<(), ScriptError> {
        let Some(statement @ (Statement::CreateTable(_) | Statement::Query(_))) =
            step.instruction.statement()
        else {
            return Err(step
                .mistake("this statement needs a connection. End its line with a comment such as “-- T1”"));
        };

        let mut completions = self.initial.execute(ADMINISTRATOR, statement);
        self.setup.record(ADMINISTRATOR, statement, &completions);
        completions.remove(0).result.map(drop).map_err(|error| step.locate(error))
    }
}
