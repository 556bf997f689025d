//! [`LockModel`]: mutual exclusion, optionally with fencing tokens.

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::value::Value;

/// A lock that is initially free. `acquire` (or `lock`) requires it to be free, and `release` (or `unlock`) requires
/// the caller to hold it. Each `acquire` may return a fencing token larger than all earlier ones, which lets the
/// protected resource reject a stale holder. A `release` may specify the token that it gives up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LockModel {
    /// Whether any process may release the lock, not only its holder. If so, the lock is a plain mutex and fencing tokens are
    /// ignored.
    pub anybody: bool,
}

/// A call on a [`LockModel`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LockCall {
    /// The process acquires the free lock, and may receive a fencing token.
    Acquire { process: u64, token: Option<i64> },
    /// The holder releases the lock, and may specify the token that it received.
    Release { process: u64, token: Option<i64> },
}

/// The state of a [`LockModel`]: its current holder and the largest fencing token issued so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct LockState {
    /// The process that holds the lock, with its fencing token if known. `None` if the lock is free.
    holder_with_fencing_token: Option<(u64, Option<i64>)>,
    largest_fencing_token: Option<i64>,
}

impl Model for LockModel {
    type State = LockState;
    type Call = LockCall;

    fn initial(&self) -> LockState {
        LockState::default()
    }

    fn call(&self, operation: &Operation) -> Result<Option<LockCall>, ModelError> {
        let token = |value: Option<&Value>| match value {
            None | Some(Value::Nil) => Ok(None),
            Some(Value::Int(token)) => Ok(Some(*token)),
            Some(other) => Err(ModelError::wrong_type(operation, other, "an integer fencing token")),
        };
        let name = if self.anybody { "mutex" } else { "lock" };
        // A mutex does not distinguish between processes.
        let (process, asks) = if self.anybody { (0, false) } else { (operation.process, true) };
        let call = match &*operation.function {
            "acquire" | "lock" => {
                LockCall::Acquire { process, token: token(operation.output.first().filter(|_| asks))? }
            }
            "release" | "unlock" => {
                LockCall::Release { process, token: token(operation.input.first().filter(|_| asks))? }
            }
            _ => {
                let known = "acquire or lock, release or unlock";
                return Err(ModelError::no_such_function(operation, name, known));
            }
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &LockState, call: &LockCall) -> Option<LockState> {
        match (*call, state.holder_with_fencing_token) {
            (LockCall::Acquire { process, token }, None) => {
                if let (Some(token), Some(last)) = (token, state.largest_fencing_token)
                    && token <= last
                {
                    return None;
                }
                Some(LockState {
                    holder_with_fencing_token: Some((process, token)),
                    largest_fencing_token: token.or(state.largest_fencing_token),
                })
            }
            (LockCall::Release { process, token }, Some((holder, held))) if process == holder => {
                let same = token.is_none() || held.is_none() || token == held;
                same.then_some(LockState {
                    holder_with_fencing_token: None,
                    largest_fencing_token: state.largest_fencing_token,
                })
            }
            _ => None,
        }
    }

    fn needs(&self, call: &LockCall) -> Option<u64> {
        match call {
            LockCall::Acquire { .. } => Some(0),
            LockCall::Release { process, .. } => Some(intern::hash_of(&(1, process))),
        }
    }

    fn uses_up(&self, _call: &LockCall) -> bool {
        true
    }

    fn offers(&self, call: &LockCall) -> CallsMadeLegal {
        match call {
            LockCall::Acquire { process, .. } => CallsMadeLegal::Token(intern::hash_of(&(1, process))),
            LockCall::Release { .. } => CallsMadeLegal::Token(0),
        }
    }

    fn only_adds(&self, _call: &LockCall) -> bool {
        true
    }

    fn leads_to(&self, state: &LockState, goal: &LockCall) -> bool {
        match goal {
            LockCall::Acquire { token: Some(token), .. } => {
                state.largest_fencing_token.is_none_or(|last| last < *token)
            }
            _ => true,
        }
    }
}
