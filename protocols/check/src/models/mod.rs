//! Models: the sequential specifications of objects.
//!
//! A [`Model`] converts an operation and its outcome into a *call*, and defines the state after a call, or that the
//! call is illegal. Checkers know nothing else about an object, so adding one means implementing this trait: a few
//! required methods, plus optional hints that only speed up checking. Independent objects are checked separately
//! (locality: Herlihy and Wing 1990, § 3.2), and [`Model::part`] says which object an operation belongs to.
//!
//! ```
//! use check::linearizable::search::{LinearizabilitySearch, LinearizabilitySearchStatus};
//! use check::models::{Model, ModelError};
//! use check::{Invocation, Operation, Outcome, Value, Values};
//!
//! /// A lamp: `toggle` returns whether it is on afterwards.
//! #[derive(Clone)]
//! struct Lamp;
//!
//! impl Model for Lamp {
//!     type State = bool;
//!     type Call = Option<bool>; // whether it was on afterwards, once that is known
//!     fn initial(&self) -> bool {
//!         false
//!     }
//!     fn call(&self, operation: &Operation) -> Result<Option<Option<bool>>, ModelError> {
//!         if operation.function != "toggle" {
//!             return Err(ModelError::no_such_function(operation, "lamp", "toggle"));
//!         }
//!         let seen = operation.output.first().map(|value| *value == Value::Int(1));
//!         Ok((operation.outcome != Outcome::Failed).then_some(seen))
//!     }
//!     fn step(&self, on: &bool, call: &Option<bool>) -> Option<bool> {
//!         (*call != Some(*on)).then_some(!on)
//!     }
//! }
//!
//! let mut search = LinearizabilitySearch::new(Lamp);
//! for id in 0..2 {
//!     search.record_invocation(Some(None));
//!     search.record_completion(id, 10 + u64::from(id), Outcome::Ok, Some(Some(true)));
//! }
//! assert_eq!(search.advance(100), LinearizabilitySearchStatus::Broken { at: 11 }); // it cannot be switched on twice
//! ```
//!
//! # Built-in models and their operations
//!
//! | model | functions (input → output) |
//! |-|-|
//! | [`SingleValueModel::Register`], [`SingleValueModel::CasRegister`] | `read` → value; `write` value; `cas` expected, new (failed → value found) |
//! | [`SingleValueModel::KeyValue`] | the same and `get`, `put`, `append` value, `delete`; the key in [`Operation::key`] |
//! | [`MultiValueRegisterModel`] | `get` → nil, a value or a list; `put` value \[read\] \[written\]; `delete` \[read\] \[written\] |
//! | [`CounterModel`] | `add` number; `inc`, `increment`, `dec`, `decrement` \[number\]; `read` → number |
//! | [`SetModel`] | `add` element; `remove` element; `contains` element → 0 or 1; `read` → list |
//! | [`QueueModel`] | `enqueue` value; `dequeue` → value, or nil if it was empty |
//! | [`LogModel`] | `append` or `send` value → offset; `read` offset → value; `read` → list |
//! | [`LockModel`] | `acquire` or `lock` → increasing fencing token; `release` or `unlock`, by the holder (any process for a mutex) |
//! | [`BankModel`] | `transfer` from, to, amount; `read` → map of balances |
//! | [`UniqueIdsModel`] | `generate` → id |
//! | [`MultiRegisterModel`] | `txn` steps of [`read`, `write` or `append`, key, value] → the same with results; and all of `kv` |
//!
//! [`Any`] wraps these models, so that checkers are compiled once for all of them and once more for [`SingleValueModel`].
//!
//! Any output may be missing. It was then not recorded and constrains nothing.

mod any;
mod bank;
mod counter;
mod ids;
mod lock;
mod log;
mod multi_register;
mod multi_value_register;
mod persistent_seq;
mod queue;
mod set;
mod single_value;

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use thiserror::Error;

pub use any::{Any, AnyCall, AnyState};
pub use bank::{BankCall, BankModel};
pub use counter::{CounterCall, CounterModel};
pub use ids::{GenerateIdCall, UniqueIdsModel};
pub use lock::{LockCall, LockModel, LockState};
pub use log::{LogCall, LogModel};
pub use multi_register::{MultiRegisterCall, MultiRegisterModel};
pub use multi_value_register::{MultiValueCall, MultiValueRegisterModel, WriteCausalContext};
pub use persistent_seq::PersistentSeq;
pub use queue::{QueueCall, QueueModel, QueueState};
pub use set::{SetCall, SetModel};
pub use single_value::{RegisterCall, SingleValueModel};

use crate::english::pluralize;
use crate::history::{Operation, Outcome};
use crate::names::DataModelName;
use crate::value::{Value, Values};

/// Why a model rejects an operation.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ModelError {
    /// Operation `id` calls `function`, which `model` does not support. `known` lists the functions that it does support.
    #[error("operation {id}: a {model} does not support `{function}`; it supports {known}")]
    NoSuchFunction { id: u64, model: &'static str, function: String, known: &'static str },
    /// Operation `id` passed `given` arguments to `function`, which takes `expected`.
    #[error("operation {id}: `{function}` takes {}, but got {given}", pluralize(u64::from(*.expected), "argument"))]
    Arguments { id: u64, function: String, expected: u32, given: u32 },
    /// An argument or result of operation `id` has the wrong type. `value` is its text, and `expected` describes the type that
    /// `function` needs.
    #[error("operation {id}: `{function}` expects {expected}, but got {value}")]
    Kind { id: u64, function: String, value: String, expected: &'static str },
}

impl ModelError {
    /// The error for a function that `model` does not support. `supported` lists the supported ones.
    pub fn no_such_function(operation: &Operation, model: &'static str, supported: &'static str) -> Self {
        ModelError::NoSuchFunction {
            id: operation.id,
            model,
            function: operation.function.to_string(),
            known: supported,
        }
    }

    /// The error for a `value` of the wrong type. `expected` describes the right type.
    pub fn wrong_type(operation: &Operation, value: &Value, expected: &'static str) -> Self {
        let shown: String = value.to_string().chars().take(40).collect();
        ModelError::Kind {
            id: operation.id,
            function: operation.function.to_string(),
            value: shown,
            expected,
        }
    }
}

/// Which other calls a call may help make legal, as a write does for the reads of its value. Returned by [`Model::offers`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallsMadeLegal {
    /// The call never helps make another call legal, as is the case for a read.
    MakesNoCallLegal,
    /// The call may help make legal the calls that [need](Model::needs) this token, which is typically the hash of the written
    /// value. A hash collision only slows checking down.
    Token(u64),
    /// The call may help make any other call legal.
    MayMakeAnyCallLegal,
}

/// The sequential specification of an object.
pub trait Model: Clone + Send + 'static {
    /// The object's state.
    type State: Clone + Eq + Hash + Debug + Send;
    /// An operation together with its result, if known.
    type Call: Clone + Eq + Hash + Debug + Send;

    /// The state before the first operation.
    fn initial(&self) -> Self::State;

    /// Converts an operation and its outcome into a call. Returns `None` if the operation definitely did not take
    /// effect and observed nothing.
    ///
    /// # Errors
    /// If the model has no such function, or the arguments are invalid.
    fn call(&self, operation: &Operation) -> Result<Option<Self::Call>, ModelError>;

    /// Returns the state after the call, or `None` if the call is illegal in `state`. An unknown result matches any
    /// state.
    fn step(&self, state: &Self::State, call: &Self::Call) -> Option<Self::State>;

    // Hints. The defaults are correct for every model, but slow.

    /// Whether the call is read-only in every state.
    fn is_pure(&self, _call: &Self::Call) -> bool {
        false
    }

    /// Whether the call is a blind write: it is always legal, and its resulting state does not depend on the previous
    /// one.
    fn is_blind(&self, _call: &Self::Call) -> bool {
        false
    }

    /// Whether both calls are always legal and give the same state in either order.
    fn commute(&self, _one: &Self::Call, _other: &Self::Call) -> bool {
        false
    }

    /// Returns a token for what the call requires of the state, such as the hash of the value that a read returned, or `None` if
    /// no single token describes it. If the call is illegal, it stays so until some call [offers](Self::offers) this token.
    fn needs(&self, _call: &Self::Call) -> Option<u64> {
        None
    }

    /// Whether the call destroys the state that it [needs](Self::needs), as a compare-and-set does by replacing the value that it
    /// expected. Other calls with the same need are then illegal until some call [offers](Self::offers) that state again.
    fn uses_up(&self, _call: &Self::Call) -> bool {
        false
    }

    /// Returns which other calls this call may help make legal. For example, a write returns the hash of its value, which matches
    /// what [`Self::needs`] returns for the reads of that value. For a pending call, the result must cover every call that it
    /// could help once its outcome is known.
    fn offers(&self, call: &Self::Call) -> CallsMadeLegal {
        if self.is_pure(call) {
            CallsMadeLegal::MakesNoCallLegal
        } else {
            CallsMadeLegal::MayMakeAnyCallLegal
        }
    }

    /// Returns which element the call removes from a FIFO queue. A known element is given as the [`CallsMadeLegal::Token`] that
    /// [`Self::offers`] returns for its enqueue. `MayMakeAnyCallLegal` here means that the element is unknown, and
    /// `MakesNoCallLegal` that the call dequeues nothing.
    fn takes(&self, _call: &Self::Call) -> CallsMadeLegal {
        CallsMadeLegal::MakesNoCallLegal
    }

    /// Whether `writer` could ever help make `reader` legal. False positives are allowed, but false negatives are
    /// not.
    fn feeds(&self, writer: &Self::Call, reader: &Self::Call) -> bool {
        match (self.offers(writer), self.needs(reader)) {
            (CallsMadeLegal::MakesNoCallLegal, _) => false,
            (CallsMadeLegal::Token(offered), Some(needed)) => offered == needed,
            (CallsMadeLegal::MayMakeAnyCallLegal, _) | (CallsMadeLegal::Token(_), None) => true,
        }
    }

    /// Whether the call never removes or overwrites anything in the state, as with a read or an append. [`Self::leads_to`]
    /// considers only such calls.
    fn only_adds(&self, _call: &Self::Call) -> bool {
        false
    }

    /// Whether the call `goal` could become legal if calls [only add](Self::only_adds) to `state`. For example, no additions to a
    /// set can make a read legal if it lacks an element that is already there. False positives are allowed, but false negatives
    /// are not.
    fn leads_to(&self, _state: &Self::State, _goal: &Self::Call) -> bool {
        true
    }

    /// Whether `reader` observed exactly what `writer` wrote. Used only to explain counterexamples, never to decide a
    /// verdict.
    fn wrote(&self, writer: &Self::Call, reader: &Self::Call) -> bool {
        match (self.offers(writer), self.needs(reader)) {
            (CallsMadeLegal::Token(offered), Some(needed)) => offered == needed,
            _ => false,
        }
    }

    /// Returns the state after the call if it is the same wherever the call is legal, as for a write. Returns `None` if it
    /// depends on the previous state.
    fn left_by(&self, _call: &Self::Call) -> Option<Self::State> {
        None
    }

    /// Returns the call as a [`RegisterCall`] if the object is a register. The [zone checker](crate::linearizable::zones) can
    /// then decide most histories without a search.
    fn as_cell<'c>(&self, _call: &'c Self::Call) -> Option<&'c RegisterCall> {
        None
    }

    /// Returns the model's name if it is a built-in model. Explanations of violations use it to choose their wording.
    fn known_as(&self) -> Option<DataModelName> {
        None
    }

    /// The approximate size of a state in bytes, for enforcing memory limits.
    fn size(&self, _state: &Self::State) -> u64 {
        size_of::<Self::State>() as u64
    }

    /// The key of the independent object that the operation accesses. Each key is checked separately.
    fn part<'a>(&self, operation: &'a Operation) -> Option<&'a Arc<str>> {
        operation.key.as_ref()
    }
}

/// Returns the operation's arguments, or an error unless there are exactly `N`.
fn expect_arguments<const N: usize>(operation: &Operation) -> Result<&[Value; N], ModelError> {
    operation.input.as_slice().try_into().map_err(|_| ModelError::Arguments {
        id: operation.id,
        function: operation.function.to_string(),
        expected: N as u32,
        given: u32::try_from(operation.input.len()).unwrap_or(u32::MAX),
    })
}

/// The model's call for an operation, including its result if known. `None` if it definitely did not take effect.
pub(crate) fn to_call_unless_failed<M: Model>(model: &M, operation: &Operation) -> Option<M::Call> {
    // The operation was validated at invocation and at completion.
    model.call(operation).ok().flatten()
}

/// The model's call for an operation as it was invoked, ignoring its outcome.
pub(crate) fn to_call_ignoring_outcome<M: Model>(model: &M, operation: &Operation) -> Option<M::Call> {
    let mut open = operation.clone();
    open.outcome = Outcome::Pending;
    open.output = Values::new();
    to_call_unless_failed(model, &open)
}
