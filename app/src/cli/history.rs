//! Writes a run's history as JSON Lines or as Jepsen's EDN.

use std::path::Path;

use ::check::write::{OutputFormat, write_history};
use sim::Trace;

use super::{CliError, atomic_write};

/// Writes the operation history in `trace` to `path`. `model` names the lab's data model. The extension selects EDN or JSON, and
/// any other gives JSON Lines.
pub(super) fn write_history_file(trace: &Trace, model: &str, path: &Path) -> Result<(), CliError> {
    let history = ::run::history::export_history(trace, model).map_err(CliError::from_display)?;
    let has_extension = |ending: &str| path.extension().is_some_and(|end| end.eq_ignore_ascii_case(ending));
    let form = match (has_extension("edn"), has_extension("json")) {
        (true, _) => OutputFormat::Edn,
        (_, true) => OutputFormat::Json,
        _ => OutputFormat::JsonLines,
    };
    atomic_write::write_atomically_with(path, |file| write_history(&history, form, file))
}
