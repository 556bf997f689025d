//! Errors, with the codes that PostgreSQL gives them (its manual, appendix A).

use serde::Serialize;
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum SqlState {
    FeatureNotSupported,
    NumericValueOutOfRange,
    DivisionByZero,
    NotNullViolation,
    UniqueViolation,
    ActiveTransaction,
    InFailedTransaction,
    SerializationFailure,
    DeadlockDetected,
    SyntaxError,
    DuplicateColumn,
    UndefinedColumn,
    GroupingError,
    DatatypeMismatch,
    UndefinedFunction,
    UndefinedTable,
    UndefinedParameter,
    DuplicateTable,
    InvalidTableDefinition,
    ProgramLimitExceeded,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SqlError {
    pub state: SqlState,
    pub message: String,
}

impl SqlState {
    /// The five characters by which a client recognises the error.
    pub fn code(self) -> &'static str {
        match self {
            Self::FeatureNotSupported => "0A000",
            Self::NumericValueOutOfRange => "22003",
            Self::DivisionByZero => "22012",
            Self::NotNullViolation => "23502",
            Self::UniqueViolation => "23505",
            Self::ActiveTransaction => "25001",
            Self::InFailedTransaction => "25P02",
            Self::SerializationFailure => "40001",
            Self::DeadlockDetected => "40P01",
            Self::SyntaxError => "42601",
            Self::DuplicateColumn => "42701",
            Self::UndefinedColumn => "42703",
            Self::GroupingError => "42803",
            Self::DatatypeMismatch => "42804",
            Self::UndefinedFunction => "42883",
            Self::UndefinedTable => "42P01",
            Self::UndefinedParameter => "42P02",
            Self::DuplicateTable => "42P07",
            Self::InvalidTableDefinition => "42P16",
            Self::ProgramLimitExceeded => "54000",
        }
    }

    /// Whether the transaction was aborted because of a concurrent one, and may succeed if it is retried.
    pub fn is_conflict(self) -> bool {
        matches!(self, Self::SerializationFailure | Self::DeadlockDetected)
    }

    /// Whether the statement is wrong, whatever the tables contain.
    pub fn is_mistake(self) -> bool {
        let depends_on_data = matches!(
            self,
            Self::NumericValueOutOfRange
                | Self::DivisionByZero
                | Self::NotNullViolation
                | Self::UniqueViolation
                | Self::InFailedTransaction
        );
        !depends_on_data && !self.is_conflict()
    }

    pub fn error(self, message: impl Into<String>) -> SqlError {
        SqlError { state: self, message: message.into() }
    }
}

impl fmt::Display for SqlError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (SQLSTATE {})", self.message, self.state.code())
    }
}

impl std::error::Error for SqlError {}
