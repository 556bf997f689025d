//! [`UniqueIdsModel`]: a generator that never returns the same ID twice.

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError};
use crate::history::{Operation, Outcome};

/// An ID generator with one function, `generate`, which must never return the same ID twice. Operations are keyed by the ID that
/// they returned, so each ID is checked separately.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UniqueIdsModel;

/// A call on [`UniqueIdsModel`]. The field is true if the returned ID is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct GenerateIdCall(pub bool);

impl Model for UniqueIdsModel {
    /// Whether the ID has been issued.
    type State = bool;
    type Call = GenerateIdCall;

    fn initial(&self) -> bool {
        false
    }

    fn call(&self, operation: &Operation) -> Result<Option<GenerateIdCall>, ModelError> {
        if operation.function != "generate" {
            return Err(ModelError::no_such_function(operation, "unique ID generator", "generate"));
        }
        let call = GenerateIdCall(!operation.output.is_empty());
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, is_issued: &bool, call: &GenerateIdCall) -> Option<bool> {
        match call {
            GenerateIdCall(false) => Some(*is_issued),
            GenerateIdCall(true) => (!is_issued).then_some(true),
        }
    }

    fn is_pure(&self, call: &GenerateIdCall) -> bool {
        !call.0
    }

    fn offers(&self, _call: &GenerateIdCall) -> CallsMadeLegal {
        CallsMadeLegal::MakesNoCallLegal
    }
}
