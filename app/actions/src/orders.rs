//! Actions of the panel that checks every order of moves.

use std::sync::Arc;

use run::search::every_order::Scope;
use run::search::order_check::Path;

pub const TITLE: &str = "Check every order";
pub const TOOLTIP: &str = "Try every order in which a few requests' messages could arrive";

#[derive(Clone, Debug, PartialEq)]
pub enum OrderAction {
    OpenPanel,
    ClosePanel,
    Check {
        scope: Scope,
        is_guided: bool,
    },
    Stop,
    /// Opens the run at the end of a path, on a new branch.
    OpenPath {
        path: Arc<Path>,
        is_failure: bool,
    },
    /// Returns to where the guided check began.
    Rewind,
}
