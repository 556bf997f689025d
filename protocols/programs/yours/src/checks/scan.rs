//! Checks the cluster's current state directly, independently of the monitor.

use super::invariants::Invariant;
use crate::UserProgramProtocol;
use sim::protocol::Cluster;

/// Returns a violation of `NoProgramError`, with the error message, if the learner's program failed to load. No node can run the
/// program in that case.
pub(crate) fn find_violations(cluster: &Cluster<'_, UserProgramProtocol>) -> Option<(Invariant, String)> {
    let program = &cluster.settings.program;
    let error = program.get().err().filter(|_| program.external.is_none())?;
    let text = crate::languages::errors::reword_error_with_hint(&error.text);
    Some((Invariant::NoProgramErrors, format!("{}: {text}", program.locate(error.line))))
}
