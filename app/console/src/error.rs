//! The error with which a command fails.

use std::io;
use std::path::Path;

/// An error that is printed to standard error and gives exit code 2.
#[derive(Debug, thiserror::Error)]
pub enum CliError {
    /// The requested run is invalid.
    #[error(transparent)]
    InvalidRequest(#[from] run::format::api::ApiRequestError),
    /// A file cannot be read or written.
    #[error("{path}: {error}")]
    FileIo { path: String, error: io::Error },
    /// Any other error, as a message for the user.
    #[error("{0}")]
    Other(String),
    /// Writing to standard output failed, for a reason other than a closed pipe.
    #[error("cannot write to standard output: {0}")]
    Stdout(#[from] io::Error),
    /// A result could not be serialised as JSON.
    #[error("cannot write the result as JSON: {0}")]
    Json(#[from] serde_json::Error),
}

impl CliError {
    pub fn from_file_io(path: &Path, error: io::Error) -> CliError {
        CliError::FileIo { path: path.display().to_string(), error }
    }

    pub fn from_display(error: impl std::fmt::Display) -> CliError {
        CliError::Other(error.to_string())
    }
}
