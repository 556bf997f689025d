//! Actions on the debugger's values, histories and watches.

use super::DebugAction;
use crate::action::InternalAction;

pub(crate) enum ValuesAction {
    /// Lists the changes of the value at this location.
    AskHistory(run::debug::Location),
}

impl From<ValuesAction> for InternalAction {
    fn from(action: ValuesAction) -> Self {
        Self::Debug(DebugAction::Values(action))
    }
}
