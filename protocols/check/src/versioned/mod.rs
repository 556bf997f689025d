//! The versioned key-value store of MIT 6.5840's labs since 2025.
//!
//! A key starts empty, at version 0. A put names a version. If that is the key's version, the put stores its value and adds one
//! to the version, and otherwise it is refused. The store is a form of the `kv` model, with two functions of its own:
//!
//! | function | input | outcome and output |
//! |-|-|-|
//! | `versioned-get` | | ok: value, version |
//! | `versioned-put` | value, version | ok; failed: `ErrVersion` or `ErrNoKey`; unknown: `ErrMaybe` |
//!
//! `sweep` decides linearizability, and `proof` explains a violation.

pub(crate) mod proof;
pub(crate) mod sweep;

use crate::history::{History, Operation, Outcome};
use crate::models::ModelError;
use crate::value::Value;
use text::shorten;

pub(crate) const GET: &str = "versioned-get";
pub(crate) const PUT: &str = "versioned-put";

/// Whether the history has operations of the versioned store.
pub(crate) fn is_versioned(history: &History) -> bool {
    history.operations().iter().any(|operation| matches!(&*operation.function, GET | PUT))
}

/// A kind of request together with its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Get,
    /// A get whose version was not recorded.
    GetValue,
    /// A put that returned `OK`.
    Accepted,
    /// A put that returned `ErrVersion`, which shows that the key had another version.
    Refused,
    /// A put that returned `ErrNoKey`, which shows that the key was at version 0.
    NoKey,
    /// A put that returned `ErrMaybe`. Unlike a put that timed out, it was accepted or refused before it returned.
    Maybe,
    /// A put without a reply, which may take effect at any later time, or never.
    Unanswered,
}

/// An operation that may have changed or observed its key.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    /// The operation's index in the history.
    pub index: u32,
    kind: Kind,
    /// The value that a put sent or a get returned.
    value: Value,
    /// The version that a put sent or a get returned.
    version: u64,
    invoked: u64,
    pub returned: Option<u64>,
}

impl Call {
    /// Interprets an operation. Returns `None` if it had no effect and observed nothing.
    pub(crate) fn new(index: u32, operation: &Operation) -> Result<Option<Self>, ModelError> {
        let wrong =
            |values: &[Value], expected| ModelError::wrong_type(operation, &values.to_vec().into(), expected);
        let (input, output) = (operation.input.as_slice(), operation.output.as_slice());
        let returned = |error: &str| matches!(output, [Value::Text(text)] if **text == *error);
        let (kind, values) = match (&*operation.function, operation.outcome) {
            (GET, Outcome::Ok) if output.len() == 1 => (Kind::GetValue, output),
            (GET, Outcome::Ok) => (Kind::Get, output),
            (GET, _) => return Ok(None),
            (PUT, Outcome::Ok) if output.is_empty() => (Kind::Accepted, input),
            (PUT, Outcome::Failed) if output.is_empty() => return Ok(None),
            (PUT, _) if output.is_empty() => (Kind::Unanswered, input),
            (PUT, Outcome::Failed) if returned("ErrVersion") => (Kind::Refused, input),
            (PUT, Outcome::Failed) if returned("ErrNoKey") => (Kind::NoKey, input),
            (PUT, Outcome::Unknown) if returned("ErrMaybe") => (Kind::Maybe, input),
            (PUT, _) => {
                return Err(wrong(
                    output,
                    "no output, ErrVersion or ErrNoKey with fail, or ErrMaybe with info",
                ));
            }
            _ => {
                return Err(ModelError::no_such_function(
                    operation,
                    "versioned store",
                    "versioned-get, versioned-put",
                ));
            }
        };
        let (value, version) = match values {
            [value] if kind == Kind::GetValue => (value.clone(), 0),
            [value, Value::Int(version @ 0..)] => (value.clone(), version.unsigned_abs()),
            _ => return Err(wrong(values, "a value and a version in a put's input and a get's output")),
        };
        let returned = operation.completed.filter(|_| kind != Kind::Unanswered);
        Ok(Some(Self { index, kind, value, version, invoked: operation.invoked, returned }))
    }

    fn is_get(&self) -> bool {
        matches!(self.kind, Kind::Get | Kind::GetValue)
    }

    fn may_write(&self) -> bool {
        matches!(self.kind, Kind::Accepted | Kind::Maybe | Kind::Unanswered)
    }

    fn value_text(&self) -> String {
        if self.value == Value::Nil {
            "\"\"".to_owned()
        } else {
            shorten::middle(&self.value.to_string(), 60, "…")
        }
    }

    fn reply_text(&self) -> String {
        match self.kind {
            Kind::Get if self.version == 0 && self.value == Value::Nil => "no such key".to_owned(),
            Kind::Get => format!("{} at version {}", self.value_text(), self.version),
            Kind::GetValue => self.value_text(),
            Kind::Accepted => "OK".to_owned(),
            Kind::Refused => "ErrVersion".to_owned(),
            Kind::NoKey => "ErrNoKey".to_owned(),
            Kind::Maybe => "ErrMaybe".to_owned(),
            Kind::Unanswered => "no reply".to_owned(),
        }
    }
}

/// Describes an operation of the versioned store with its reply, as in `put shelf tea with version 0: OK`. Returns `None` for
/// other operations.
pub fn versioned_operation_label(operation: &Operation) -> Option<String> {
    let call = Call::new(0, operation).ok()??;
    let key = operation.key.as_ref().map_or_else(String::new, |key| format!(" {key}"));
    Some(match call.is_get() {
        true => format!("get{key}: {}", call.reply_text()),
        false => {
            format!("put{key} {} with version {}: {}", call.value_text(), call.version, call.reply_text())
        }
    })
}

/// The calls' events in order, each as (position, index in `calls`, whether it is a return).
fn events(calls: &[Call]) -> Vec<(u64, u32, bool)> {
    let mut events = Vec::new();
    for (number, call) in (0..).zip(calls) {
        events.push((call.invoked, number, false));
        events.extend(call.returned.map(|position| (position, number, true)));
    }
    events.sort_unstable();
    events
}
