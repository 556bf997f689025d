//! Tries every order in which a workload's connections can send their statements.
//!
//! A connection whose statement is waiting sends nothing. BEGIN, SET TRANSACTION and whatever follows an error or a STOP are sent at
//! once, so they add no orders.

use crate::SqlState;
use crate::checker::History;
use crate::engine::{Database, Potholes};
use crate::observation::{Completion, ConnectionId};
use crate::program::Cursor;
use crate::script::ScriptError;
use crate::syntax::IsolationLevel;
use crate::workload::Workload;

/// The number of interleavings after which a search stops.
pub const MAX_INTERLEAVINGS: u32 = 50_000;
/// A search also stops after this much work. A statement costs one unit, and more as the tables and the history grow.
const MAX_WORK: u64 = 600_000;
const VERSIONS_PER_UNIT_OF_WORK: u64 = 12;

/// One order of the statements, and how it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Interleaving {
    /// The connection that sent each statement.
    pub order: Vec<ConnectionId>,
    /// Whether an invariant is false in the end or, if the workload has none, whether the history is not serializable.
    pub is_broken: bool,
    /// Whether a statement failed for a reason other than a deadlock.
    pub has_abort: bool,
    pub has_deadlock: bool,
    /// Whether a connection took a step while another was part of the way through its program.
    pub has_overlap: bool,
    /// A bit for each connection that had to wait, or got an error.
    disturbed: u8,
}

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// In lexicographic order.
    pub interleavings: Vec<Interleaving>,
    /// Whether every interleaving was tried and judged. If not, the absence of a broken one proves nothing.
    pub is_complete: bool,
}

impl Interleaving {
    pub fn disturbs(&self, connection: ConnectionId) -> bool {
        self.disturbed & 1 << connection != 0
    }
}

impl Tally {
    /// The numbers, from 1, of the interleavings that have `property`.
    pub fn numbers(&self, property: impl Fn(&Interleaving) -> bool) -> impl Iterator<Item = u32> {
        (1..).zip(&self.interleavings).filter(move |(_, one)| property(one)).map(|(number, _)| number)
    }
}

/// The database and the clients, part of the way through an interleaving.
#[derive(Clone)]
struct Position<'a> {
    workload: &'a Workload,
    database: Database,
    /// Those of T1, T2 and so on.
    cursors: Vec<Cursor>,
    /// The history for the checker, which is needed only if the script has no invariant.
    history: Option<History>,
    latest_to_step: Option<ConnectionId>,
    so_far: Interleaving,
}

/// A depth-first search, which copies the database at each choice instead of replaying the statements before it.
///
/// # Errors
/// If a statement fails because it is wrong, and not because of what another connection did.
pub fn search(workload: &Workload, level: IsolationLevel, potholes: Potholes) -> Result<Tally, ScriptError> {
    let mut stack = vec![Position::start(workload, level, potholes)?];
    let mut tally = Tally { interleavings: Vec::new(), is_complete: true };
    let mut work = 0;

    while let Some(mut position) = stack.pop() {
        if tally.interleavings.len() == MAX_INTERLEAVINGS as usize || work > MAX_WORK {
            tally.is_complete = false;
            break;
        }
        work += position.cost();

        // The first choice goes on the stack last, and needs no copy.
        let mut ready =
            Vec::from_iter(position.connections().rev().filter(|connection| position.can_send(*connection)));
        let Some(first) = ready.pop() else {
            let is_broken = position.is_broken()?;
            tally.is_complete &= is_broken.is_some();
            tally.interleavings.push(Interleaving { is_broken: is_broken == Some(true), ..position.so_far });
            continue;
        };
        for connection in ready {
            let mut copy = position.clone();
            copy.take_step(connection)?;
            stack.push(copy);
        }
        position.take_step(first)?;
        stack.push(position);
    }
    Ok(tally)
}

/// The database after these connections have run their programs, one after the other.
pub fn run_serially(workload: &Workload, order: &[ConnectionId]) -> Result<Database, ScriptError> {
    let mut position = Position::start(workload, IsolationLevel::default(), Potholes::default())?;
    for connection in order {
        while position.can_send(*connection) {
            position.take_step(*connection)?;
        }
    }
    Ok(position.database)
}

impl<'a> Position<'a> {
    fn start(workload: &'a Workload, level: IsolationLevel, potholes: Potholes) -> Result<Self, ScriptError> {
        let connections = 1..=workload.connection_count();
        if connections.is_empty() {
            let message = "the script has no transactions. End a line with a comment such as “-- T1”";
            return Err(ScriptError { line: 1, error: SqlState::SyntaxError.error(message) });
        }
        if let Some(begin) =
            connections.clone().find_map(|connection| workload.unfinished_transaction(connection))
        {
            return Err(begin.mistake("this transaction never ends. Add a COMMIT"));
        }

        let mut position = Self {
            workload,
            database: workload.database(level, potholes),
            cursors: connections
                .map(|connection| Cursor::start(workload.program(connection)))
                .collect::<Result<_, _>>()?,
            history: workload.invariants.is_empty().then(|| workload.setup.clone()),
            latest_to_step: None,
            so_far: Interleaving::default(),
        };
        position.send_formalities().map(|()| position)
    }

    fn connections(&self) -> std::ops::RangeInclusive<ConnectionId> {
        1..=self.workload.connection_count()
    }

    fn cursor(&self, connection: ConnectionId) -> &Cursor {
        &self.cursors[usize::from(connection) - 1]
    }

    fn cost(&self) -> u64 {
        let versions: u64 = self.database.tables().iter().map(|table| table.versions.len() as u64).sum();
        let size = 1 + (versions + self.so_far.order.len() as u64) / VERSIONS_PER_UNIT_OF_WORK;
        if self.history.is_some() { 2 * size } else { size }
    }

    fn can_send(&self, connection: ConnectionId) -> bool {
        self.connections().contains(&connection)
            && !self.cursor(connection).is_at_end(self.workload.program(connection))
            && self.database.blocker(connection).is_none()
    }

    fn take_step(&mut self, connection: ConnectionId) -> Result<(), ScriptError> {
        if let Some(other) = self.latest_to_step.replace(connection).filter(|latest| *latest != connection) {
            self.so_far.has_overlap |= !self.cursor(other).is_at_end(self.workload.program(other));
        }

        self.send(connection)?;
        self.send_formalities()
    }

    fn send_formalities(&mut self) -> Result<(), ScriptError> {
        while let Some(connection) = self
            .connections()
            .find(|connection| self.cursor(*connection).is_at_formality(self.workload.program(*connection)))
        {
            self.send(connection)?;
        }
        Ok(())
    }

    fn send(&mut self, connection: ConnectionId) -> Result<(), ScriptError> {
        let outgoing =
            self.cursor(connection).peek(self.workload.program(connection)).expect("it has not ended");
        let completions = self.database.execute(connection, &outgoing.statement);

        self.so_far.order.push(connection);
        self.so_far.disturbed |= u8::from(self.database.blocker(connection).is_some()) << connection;
        if let Some(history) = &mut self.history {
            history.record(connection, &outgoing.statement, &completions);
        }
        completions.into_iter().try_for_each(|completion| self.deliver(completion))
    }

    fn deliver(&mut self, Completion { connection, result, .. }: Completion) -> Result<(), ScriptError> {
        let program = self.workload.program(connection);
        let cursor = &mut self.cursors[usize::from(connection) - 1];

        if let (Err(error), Some(step)) = (&result, cursor.step(program)) {
            match error.state {
                state if state.is_mistake() => return Err(step.locate(error.clone())),
                SqlState::InFailedTransaction => {}
                SqlState::DeadlockDetected => self.so_far.has_deadlock = true,
                _ => self.so_far.has_abort = true,
            }
            self.so_far.disturbed |= 1 << connection;
        }
        cursor.receive(program, &result)
    }

    /// Returns `None` if the checker cannot decide.
    fn is_broken(&self) -> Result<Option<bool>, ScriptError> {
        Ok(match &self.history {
            Some(history) => history.is_serializable().map(|is_serializable| !is_serializable),
            None => Some(self.workload.broken_invariant(&self.database)?.is_some()),
        })
    }
}
