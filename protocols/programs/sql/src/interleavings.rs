//! Tries every order in which a few clients can send their statements, and checks an invariant after each.
//!
//! BEGIN, SET TRANSACTION and STOP IF are not steps of their own, because no other client can tell when they happen. A client whose
//! statement is waiting sends nothing, and one that gets an error rolls back and does not retry.

use super::engine::Database;
use super::observation::{Completion, ConnectionId, Reply};
use super::script::{self, ScriptError, ScriptStep, Sender};
use super::syntax::{Action, Instruction, IsolationLevel, Name, Statement};
use super::{SqlError, SqlState, Value};

/// The connection that sets the tables up and checks the invariants.
const OBSERVER: ConnectionId = 0;

/// Tables, one program for each client, and what must be true once they have all ended.
#[derive(Clone, Debug)]
pub struct Workload {
    initial: Database,
    programs: Vec<(ConnectionId, Vec<ScriptStep>)>,
    invariants: Vec<ScriptStep>,
}

/// One order of the statements, and how it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Interleaving {
    /// The connection that sent each statement.
    pub order: Vec<ConnectionId>,
    pub breaks_invariant: bool,
    /// Whether a transaction was aborted by a serialization failure or a constraint.
    pub has_abort: bool,
    pub has_deadlock: bool,
}

/// A depth-first search, which copies the database at each choice instead of replaying the statements before it.
pub struct Search<'a> {
    workload: &'a Workload,
    limit: usize,
    /// The positions that remain to be explored, with the next one last.
    stack: Vec<Position>,
    /// The interleavings so far, in lexicographic order.
    pub found: Vec<Interleaving>,
}

#[derive(Clone)]
struct Position {
    database: Database,
    clients: Vec<Client>,
    so_far: Interleaving,
}

#[derive(Clone, Default)]
struct Client {
    /// The index of its next instruction, which is past the last once it has ended.
    next: usize,
    variables: Vec<(Name, Value)>,
}

fn located(step: &ScriptStep) -> impl Fn(SqlError) -> ScriptError {
    move |error| ScriptError { line: step.line, error }
}

fn invalid(step: &ScriptStep, message: &str) -> ScriptError {
    located(step)(SqlState::SyntaxError.error(message))
}

/// Runs a statement while no transaction is open, so that it cannot have to wait.
fn run_alone(database: &mut Database, step: &ScriptStep) -> Result<Reply, ScriptError> {
    let Instruction::Send {
        statement: statement @ (Statement::CreateTable(_) | Statement::Query(_)), ..
    } = &step.instruction
    else {
        return Err(invalid(
            step,
            "this statement needs a connection. End its line with a comment such as “-- T1”",
        ));
    };
    let completion = database.execute(OBSERVER, statement).pop().expect("no transaction is open");
    completion.result.map_err(located(step))
}

fn statement_of(step: &ScriptStep) -> Option<&Statement> {
    match &step.instruction {
        Instruction::Send { statement, .. } => Some(statement),
        Instruction::StopIf(_) => None,
    }
}

impl Workload {
    /// Reads a [script](script). Its statements without a connection come first, and set the tables up.
    pub fn parse(text: &str) -> Result<Self, ScriptError> {
        let steps = script::parse(text)?;
        let mut workload =
            Self { initial: Database::default(), programs: Vec::new(), invariants: Vec::new() };
        for step in &steps {
            workload.add(step)?;
        }
        workload.programs.sort_by_key(|(connection, _)| *connection);

        for (_, program) in &workload.programs {
            let is_boundary = |step: &&ScriptStep| {
                matches!(
                    statement_of(step),
                    Some(Statement::Begin(_) | Statement::Commit | Statement::Rollback)
                )
            };
            if let Some(step) = program
                .iter()
                .rfind(is_boundary)
                .filter(|step| matches!(statement_of(step), Some(Statement::Begin(_))))
            {
                return Err(invalid(step, "this transaction never ends. Add a COMMIT"));
            }
        }

        let missing = match () {
            () if workload.programs.is_empty() => {
                "the script has no transactions. End a line with a comment such as “-- T1”"
            }
            () if workload.invariants.is_empty() => {
                "the script has no invariant. Add a SELECT of a condition, followed by “-- invariant”"
            }
            () => return Ok(workload),
        };
        Err(ScriptError {
            line: steps.last().map_or(1, |step| step.line),
            error: SqlState::SyntaxError.error(missing),
        })
    }

    fn add(&mut self, step: &ScriptStep) -> Result<(), ScriptError> {
        match (step.sender, statement_of(step)) {
            (Sender::Either, _) if self.programs.is_empty() => drop(run_alone(&mut self.initial, step)?),
            (Sender::Either, _) => {
                return Err(invalid(
                    step,
                    "move this statement before the transactions, or name its connection, as in “-- T1”",
                ));
            }
            (Sender::Invariant, Some(Statement::Query(query)))
                if matches!(query.action, Action::Select { .. }) =>
            {
                self.invariants.push(step.clone());
            }
            (Sender::Invariant, _) => return Err(invalid(step, "an invariant must be a SELECT")),
            (Sender::Connection(connection), _) => {
                match self.programs.iter_mut().find(|(other, _)| *other == connection) {
                    Some((_, program)) => program.push(step.clone()),
                    None => self.programs.push((connection, vec![step.clone()])),
                }
            }
        }
        Ok(())
    }

    /// An invariant holds if every value that it selects is true, so it also holds if it selects no row.
    fn invariants_hold(&self, database: &mut Database) -> Result<bool, ScriptError> {
        let mut all_hold = true;
        for step in &self.invariants {
            let Reply::Rows(rows) = run_alone(database, step)? else { continue };
            let mut values = rows.iter().flat_map(|row| row.iter());
            if values.clone().any(|value| matches!(value, Value::Integer(_) | Value::Text(_))) {
                return Err(invalid(
                    step,
                    "an invariant must select a condition, as in SELECT count(*) <= 1 FROM bookings",
                ));
            }
            all_hold &= values.all(Value::is_true);
        }
        Ok(all_hold)
    }
}

impl<'a> Search<'a> {
    /// Prepares to try at most `limit` interleavings. A transaction that chooses no level of its own has `level`.
    pub fn new(workload: &'a Workload, level: IsolationLevel, limit: usize) -> Result<Self, ScriptError> {
        let mut database = workload.initial.clone();
        database.default_level = level;
        let clients = vec![Client::default(); workload.programs.len()];

        let mut start = Position { database, clients, so_far: Interleaving::default() };
        (0..start.clients.len()).try_for_each(|index| start.skip_to_next_step(workload, index))?;
        Ok(Self { workload, limit, stack: vec![start], found: Vec::new() })
    }

    /// Sends about `statements` statements. Returns whether the search is over, because it is complete or has reached its limit.
    ///
    /// # Errors
    /// If a statement fails because it is wrong, and not because of what another client did.
    pub fn advance(&mut self, statements: u64) -> Result<bool, ScriptError> {
        let workload = self.workload;
        let mut sent = 0;
        while sent < statements && self.found.len() < self.limit {
            let Some(mut position) = self.stack.pop() else { break };
            let ready = Vec::from_iter(
                (0..position.clients.len()).filter(|index| position.can_send(workload, *index)),
            );
            sent += ready.len() as u64;

            let Some((first, others)) = ready.split_first() else {
                position.so_far.breaks_invariant = !workload.invariants_hold(&mut position.database)?;
                self.found.push(position.so_far);
                continue;
            };
            for index in others.iter().rev() {
                let mut copy = position.clone();
                copy.send(workload, *index)?;
                self.stack.push(copy);
            }
            position.send(workload, *first)?;
            self.stack.push(position);
        }
        Ok(self.is_complete() || self.found.len() == self.limit)
    }

    /// Whether every interleaving has been tried. Until then, the absence of a broken invariant proves nothing.
    pub fn is_complete(&self) -> bool {
        self.stack.is_empty()
    }
}

impl Position {
    fn can_send(&self, workload: &Workload, index: usize) -> bool {
        let (connection, program) = &workload.programs[index];
        self.clients[index].next < program.len() && self.database.blocker(*connection).is_none()
    }

    fn send(&mut self, workload: &Workload, index: usize) -> Result<(), ScriptError> {
        let (connection, program) = &workload.programs[index];
        let client = &self.clients[index];
        let statement = statement_of(&program[client.next]).expect("STOP IF is never a step");

        self.so_far.order.push(*connection);
        let completions = self.database.execute(*connection, &statement.with_variables(&client.variables));
        self.deliver(workload, completions)
    }

    fn deliver(&mut self, workload: &Workload, completions: Vec<Completion>) -> Result<(), ScriptError> {
        for Completion { connection, result, .. } in completions {
            let index = workload
                .programs
                .iter()
                .position(|(other, _)| *other == connection)
                .expect("only clients wait");
            let step = &workload.programs[index].1[self.clients[index].next];
            match result {
                Ok(reply) => {
                    self.clients[index].receive(step, &reply)?;
                    self.skip_to_next_step(workload, index)?;
                }
                Err(error) => {
                    match error.state {
                        SqlState::DeadlockDetected => self.so_far.has_deadlock = true,
                        SqlState::SerializationFailure
                        | SqlState::UniqueViolation
                        | SqlState::NotNullViolation => self.so_far.has_abort = true,
                        _ => return Err(located(step)(error)),
                    }
                    self.stop(workload, index)?;
                }
            }
        }
        Ok(())
    }

    /// Carries out the instructions that are not steps.
    fn skip_to_next_step(&mut self, workload: &Workload, index: usize) -> Result<(), ScriptError> {
        let (connection, program) = &workload.programs[index];
        while let Some(step) = program.get(self.clients[index].next) {
            match &step.instruction {
                Instruction::StopIf(condition) => {
                    let mut condition = condition.clone();
                    condition.substitute(&self.clients[index].variables);
                    if condition.holds().map_err(located(step))? {
                        return self.stop(workload, index);
                    }
                }
                Instruction::Send {
                    statement: statement @ (Statement::Begin(_) | Statement::SetTransaction(_)),
                    ..
                } => {
                    let mut completions = self.database.execute(*connection, statement).into_iter();
                    completions
                        .try_for_each(|completion| completion.result.map(drop))
                        .map_err(located(step))?;
                }
                Instruction::Send { .. } => break,
            }
            self.clients[index].next += 1;
        }
        Ok(())
    }

    fn stop(&mut self, workload: &Workload, index: usize) -> Result<(), ScriptError> {
        let (connection, program) = &workload.programs[index];
        self.clients[index].next = program.len();
        let completions = self.database.disconnect(*connection);
        self.deliver(workload, completions)
    }
}

impl Client {
    /// If a SELECT finds no row, its variables become NULL.
    fn receive(&mut self, step: &ScriptStep, reply: &Reply) -> Result<(), ScriptError> {
        self.next += 1;
        let (Instruction::Send { into, .. }, Reply::Rows(rows)) = (&step.instruction, reply) else {
            return Ok(());
        };
        if !into.is_empty() && rows.first().is_some_and(|row| row.len() != into.len()) {
            return Err(invalid(step, "INTO needs one variable for each value that is selected"));
        }

        let value = |index: usize| rows.first().map_or(Value::Null, |row| row[index].clone());
        self.variables.extend(into.iter().enumerate().map(|(index, name)| (name.clone(), value(index))));
        Ok(())
    }
}
