//! How an operation fails inside the interpreter.

use crate::error::{Error, ErrorKind};
use crate::heap::{Handle, Value};
use crate::types;

#[derive(Debug)]
pub enum Fault {
    /// An exception of a built-in class whose object has not been made yet.
    Pending(Handle, String),
    Raised(Value),
    /// An exception that is raised again, and so adds no line to its traceback in the current frame.
    Reraised(Value),
    /// An error that no handler sees.
    Fatal(Error),
}

pub type Outcome<T = Value> = Result<T, Box<Fault>>;

#[cold]
fn pending(class: Handle, message: &str) -> Box<Fault> {
    Box::new(Fault::Pending(class, message.to_owned()))
}

pub fn raise<T>(class: Handle, message: impl AsRef<str>) -> Outcome<T> {
    Err(pending(class, message.as_ref()))
}

pub fn type_error<T>(message: impl AsRef<str>) -> Outcome<T> {
    raise(types::TYPE_ERROR, message)
}

pub fn value_error<T>(message: impl AsRef<str>) -> Outcome<T> {
    raise(types::VALUE_ERROR, message)
}

pub fn limit<T>(message: String) -> Outcome<T> {
    Err(Error::limit(message).into())
}

pub fn unsupported<T>(feature: &str) -> Outcome<T> {
    Err(Error::refusal(feature).into())
}

impl From<Error> for Box<Fault> {
    fn from(error: Error) -> Self {
        match error.kind {
            ErrorKind::Exception => {
                pending(types::named(&error.type_name).unwrap_or(types::RUNTIME_ERROR), &error.message)
            }
            _ => Box::new(Fault::Fatal(error)),
        }
    }
}
