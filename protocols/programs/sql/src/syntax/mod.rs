//! The statements that the engine understands, and their parser.
//!
//! A few additions stand for an application's code: `SELECT … INTO :name`, and the [`Instruction`]s that send nothing.

mod display;
mod expression;
pub(super) mod lexer;
pub(super) mod parser;

pub use expression::{Aggregate, Expression, Operator};
pub(super) use expression::{Scope, assign};

use super::{SqlError, Type, Value};
use serde::Serialize;
use std::fmt;
use std::sync::Arc;

/// The name of a table, a column or a variable. Unless it was quoted, it is in lower case.
pub type Name = Arc<str>;

/// From the weakest to the strongest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum IsolationLevel {
    #[default]
    ReadCommitted,
    RepeatableRead,
    Serializable,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Statement {
    CreateTable(Arc<Schema>),
    Query(Arc<Query>),
    Begin(Option<IsolationLevel>),
    SetTransaction(IsolationLevel),
    Commit,
    Rollback,
}

/// A statement of a client's program.
#[derive(Clone, Debug, PartialEq)]
pub enum Instruction {
    /// Sends a statement, and keeps the first row of its result in the variables `into`.
    Send { statement: Statement, into: Vec<Name> },
    /// Rolls back, and ends the program.
    StopIf(Expression),
    /// Rolls back, and starts the transaction again.
    RetryIf(Expression),
    /// From here on, a transaction starts again after a serialization failure or a deadlock.
    RetryOnAbort,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Schema {
    pub name: Name,
    pub columns: Vec<Column>,
    /// The primary key and the unique keys, each as the indices of its columns.
    pub keys: Vec<Vec<u8>>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    pub name: Name,
    pub data_type: Type,
    /// Whether an integer may need more than 32 bits.
    pub is_big: bool,
    pub is_not_null: bool,
}

/// A statement that reads or writes one table.
#[derive(Clone, Debug, PartialEq)]
pub struct Query {
    pub table: Name,
    /// The WHERE clause, which is `true` if there is none.
    pub filter: Expression,
    pub action: Action,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// `outputs` is empty for `SELECT *`.
    Select {
        outputs: Vec<Expression>,
        for_update: bool,
    },
    /// `columns` is empty if the statement lists none.
    Insert {
        columns: Vec<Name>,
        rows: Vec<Vec<Expression>>,
    },
    Update(Vec<(Name, Expression)>),
    Delete,
}

impl Instruction {
    pub fn statement(&self) -> Option<&Statement> {
        if let Self::Send { statement, .. } = self { Some(statement) } else { None }
    }
}

impl IsolationLevel {
    pub const ALL: [Self; 3] = [Self::ReadCommitted, Self::RepeatableRead, Self::Serializable];
}

impl fmt::Display for IsolationLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ReadCommitted => "read committed",
            Self::RepeatableRead => "repeatable read",
            Self::Serializable => "serializable",
        })
    }
}

impl std::str::FromStr for Statement {
    type Err = SqlError;

    /// Parses one statement, with or without its semicolon.
    fn from_str(text: &str) -> Result<Self, SqlError> {
        let mut tokens = lexer::tokenize(text).map_err(|(_, error)| error)?;
        tokens.retain(|token| !matches!(token.kind, lexer::TokenKind::Comment(_)));
        tokens.pop_if(|token| token.kind == lexer::TokenKind::Symbol(";"));

        match parser::parse(&tokens)? {
            Instruction::Send { statement, into } if into.is_empty() => Ok(statement),
            _ => {
                Err(super::SqlState::FeatureNotSupported.error("INTO, STOP and RETRY work only in a script"))
            }
        }
    }
}

impl Statement {
    pub fn ends_transaction(&self) -> bool {
        matches!(self, Self::Commit | Self::Rollback)
    }

    /// The level that it chooses for its transaction.
    pub fn level(&self) -> Option<IsolationLevel> {
        match self {
            Self::Begin(level) => *level,
            Self::SetTransaction(level) => Some(*level),
            _ => None,
        }
    }

    /// Replaces each variable with its value.
    pub fn with_variables(&self, variables: &[(Name, Value)]) -> Self {
        let Self::Query(query) = self else { return self.clone() };
        if variables.is_empty() {
            return self.clone();
        }

        let mut query = Query::clone(query);
        query.filter.substitute(variables);
        match &mut query.action {
            Action::Select { outputs, .. } => {
                outputs.iter_mut().for_each(|output| output.substitute(variables))
            }
            Action::Insert { rows, .. } => {
                rows.iter_mut().flatten().for_each(|value| value.substitute(variables))
            }
            Action::Update(assignments) => {
                assignments.iter_mut().for_each(|(_, value)| value.substitute(variables))
            }
            Action::Delete => {}
        }
        Self::Query(Arc::new(query))
    }
}
