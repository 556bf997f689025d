//! A client's way through its part of a script: its variables, its conditions and its retries.
//!
//! After an error, a client sends the rest of its statements, as `psql` does, unless it has been told to retry.

use crate::observation::Reply;
use crate::script::{ScriptError, ScriptStep};
use crate::syntax::{Expression, Instruction, Name, Statement};
use crate::{SqlError, Value};
use serde::Serialize;
use std::sync::Arc;

/// How often a client retries one transaction before it gives up.
pub const MAX_RETRIES: u8 = 3;
/// The variable that has the number of rows which the latest INSERT, UPDATE or DELETE changed.
const ROW_COUNT: &str = "row_count";

/// A position in a program. It always rests on a statement to send, or at the end.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Cursor {
    next: u32,
    variables: Vec<(Name, Value)>,
    block: Block,
    /// The index of the latest BEGIN.
    transaction_start: u32,
    retries_on_abort: bool,
    /// How often the current transaction has been retried.
    retries: u8,
    /// If the client has to roll back first, the index at which it then continues.
    after_rollback: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
enum Block {
    #[default]
    Outside,
    Open,
    Failed,
}

/// The statement that a client sends next.
pub struct Outgoing {
    /// With the values of its variables.
    pub statement: Statement,
    pub text: Arc<str>,
    /// The variables that will get its result.
    pub into: Vec<Name>,
}

impl Cursor {
    pub fn start(program: &[ScriptStep]) -> Result<Self, ScriptError> {
        let mut cursor = Self::default();
        cursor.settle(program).map(|()| cursor)
    }

    pub fn is_at_end(&self, program: &[ScriptStep]) -> bool {
        self.step(program).is_none()
    }

    pub fn variables(&self) -> &[(Name, Value)] {
        &self.variables
    }

    pub fn peek(&self, program: &[ScriptStep]) -> Option<Outgoing> {
        let step = self.step(program)?;
        if self.after_rollback.is_some() {
            let why = if step.instruction.statement().is_some() { "to retry" } else { &step.text };
            return Some(Outgoing {
                statement: Statement::Rollback,
                text: format!("rollback -- {why}").into(),
                into: Vec::new(),
            });
        }

        let Instruction::Send { statement, into } = &step.instruction else { return None };
        Some(Outgoing {
            statement: statement.with_variables(&self.variables),
            text: step.text.clone(),
            into: into.clone(),
        })
    }

    /// The steps that follow the next statement, unless that is a rollback.
    pub fn later_steps<'a>(&self, program: &'a [ScriptStep]) -> &'a [ScriptStep] {
        program.get(self.next as usize + 1..).filter(|_| self.after_rollback.is_none()).unwrap_or_default()
    }

    /// Whether the next statement may as well be sent at once, because it only opens a transaction or gives up on one.
    pub(crate) fn is_at_formality(&self, program: &[ScriptStep]) -> bool {
        let statement = self.step(program).and_then(|step| step.instruction.statement());
        self.after_rollback.is_some()
            || statement.is_some() && self.block == Block::Failed
            || matches!(statement, Some(Statement::Begin(_) | Statement::SetTransaction(_)))
    }

    pub(crate) fn step<'a>(&self, program: &'a [ScriptStep]) -> Option<&'a ScriptStep> {
        program.get(self.next as usize)
    }

    /// Moves on, given the response to the statement that [`Self::peek`] returned.
    pub fn receive(
        &mut self,
        program: &[ScriptStep],
        result: &Result<Reply, SqlError>,
    ) -> Result<(), ScriptError> {
        if let Some(next) = self.after_rollback.take() {
            self.block = Block::Outside;
            self.next = next;
            return self.settle(program);
        }

        let Some(step) = self.step(program) else { return Ok(()) };
        let Instruction::Send { statement, into } = &step.instruction else { return Ok(()) };
        let start = if self.block == Block::Outside { self.next } else { self.transaction_start };
        if statement.ends_transaction() {
            self.block = Block::Outside;
        }

        match result {
            Err(error)
                if error.state.is_conflict() && self.retries_on_abort && self.retries < MAX_RETRIES =>
            {
                self.retries += 1;
                self.leave_transaction(start);
                return self.settle(program);
            }
            Err(_) if self.block == Block::Open => self.block = Block::Failed,
            Err(_) => {}
            Ok(_) if matches!(statement, Statement::Begin(_)) => {
                self.block = Block::Open;
                self.transaction_start = start;
            }
            Ok(reply) => store_result(&mut self.variables, step, into, reply)?,
        }

        if statement.ends_transaction() {
            self.retries = 0;
        }
        self.next += 1;
        self.settle(program)
    }

    fn leave_transaction(&mut self, next: u32) {
        match self.block {
            Block::Outside => self.next = next,
            Block::Open | Block::Failed => self.after_rollback = Some(next),
        }
    }

    /// Carries out the instructions that send nothing.
    fn settle(&mut self, program: &[ScriptStep]) -> Result<(), ScriptError> {
        let end = program.len() as u32;
        while let Some(step) = self.step(program).filter(|_| self.after_rollback.is_none()) {
            match &step.instruction {
                Instruction::Send { .. } => break,
                Instruction::StopIf(condition) if self.holds(condition, step)? => self.leave_transaction(end),
                Instruction::RetryIf(_) if self.block == Block::Outside => {
                    return Err(step.mistake("RETRY IF must come between BEGIN and COMMIT"));
                }
                Instruction::RetryIf(condition) if self.holds(condition, step)? => {
                    let gives_up = self.retries == MAX_RETRIES;
                    self.retries += u8::from(!gives_up);
                    self.leave_transaction(if gives_up { end } else { self.transaction_start });
                }
                other => {
                    self.retries_on_abort |= *other == Instruction::RetryOnAbort;
                    self.next += 1;
                }
            }
        }
        Ok(())
    }

    /// No condition holds in a failed transaction, because its variables may have no values.
    fn holds(&self, condition: &Expression, step: &ScriptStep) -> Result<bool, ScriptError> {
        if self.block == Block::Failed {
            return Ok(false);
        }

        let mut condition = condition.clone();
        condition.substitute(&self.variables);
        condition.holds().map_err(|error| step.locate(error))
    }
}

/// Sets the variables `into` to the first row of a reply, or to NULL if it has none.
pub(crate) fn store_result(
    variables: &mut Vec<(Name, Value)>,
    step: &ScriptStep,
    into: &[Name],
    reply: &Reply,
) -> Result<(), ScriptError> {
    let mut set = |name: &str, value: Value| match variables.iter_mut().find(|(other, _)| **other == *name) {
        Some((_, old)) => *old = value,
        None => variables.push((name.into(), value)),
    };

    match reply {
        Reply::Count(count) => set(ROW_COUNT, Value::Integer((*count).into())),
        Reply::Rows(rows) if !into.is_empty() && rows.first().is_some_and(|row| row.len() != into.len()) => {
            return Err(step.mistake("INTO needs one variable for each value that is selected"));
        }
        Reply::Rows(rows) => {
            for (index, name) in into.iter().enumerate() {
                set(name, rows.first().map_or(Value::Null, |row| row[index].clone()));
            }
        }
        Reply::Committed | Reply::RolledBack | Reply::Done => {}
    }
    Ok(())
}
