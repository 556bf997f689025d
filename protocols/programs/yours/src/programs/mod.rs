//! The built-in program of each workload, in Python and in Rhai.

use crate::settings::{BugInjectionEdit, WorkloadKind};

/// The language of the built-in program. Rhai is the default because saved runs and links that name no language ran it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, sim::Choice)]
pub enum BuiltInLanguage {
    #[default]
    Rhai,
    Python,
}

impl BuiltInLanguage {
    /// The source of the built-in program for `workload`.
    pub(crate) fn source(self, workload: WorkloadKind) -> &'static str {
        match workload {
            _ if self == Self::Rhai => workload.built_in_source(),
            WorkloadKind::Broadcast => include_str!("broadcast.py"),
            WorkloadKind::Echo => include_str!("echo.py"),
            WorkloadKind::UniqueIds => include_str!("unique-ids.py"),
            WorkloadKind::PnCounter | WorkloadKind::GCounter => include_str!("counter.py"),
            WorkloadKind::LinKv => include_str!("register.py"),
            WorkloadKind::Lock => include_str!("lock.py"),
            WorkloadKind::Election => include_str!("election.py"),
            WorkloadKind::GSet => include_str!("set.py"),
            WorkloadKind::Kafka => include_str!("log.py"),
            WorkloadKind::TxnListAppend | WorkloadKind::TxnRwRegister => include_str!("store.py"),
        }
    }
}

/// The lab's potholes, as edits to `counter.py`. They keep its line numbers, because the editor shows the correct program.
pub(crate) const PYTHON_BUG_EDITS: [BugInjectionEdit; 3] = [
    (|potholes| potholes.no_deduplication, "if not is_duplicate:", "if True:"),
    (|potholes| potholes.last_message_wins, "if theirs[\"changes\"] > ", "if theirs[\"changes\"] != "),
    (|potholes| potholes.no_flush, "flush()  # holds the response until the addition is durable", "pass"),
];
