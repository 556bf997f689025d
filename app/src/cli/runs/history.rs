//! Writes a run's history as JSON Lines or as Jepsen's EDN.

use std::path::Path;

use ::check::names::Guarantee;
use ::check::write::OutputFormat;
use console::{CliError, Console, atomic_write};
use run::Run;
use sim::Trace;

/// Writes the operation history in `trace` to `path`. The extension selects EDN or JSON, and any other gives JSON Lines.
pub(crate) fn write_history_file(
    run: &Run,
    trace: &Trace,
    path: &Path,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    let file = ::run::format::history::export_run_history(run, trace).map_err(CliError::from_display)?;
    if file.history.asked == [Guarantee::Progress] {
        out.print_error(&format!(
            "potholes: note: none of this run's guarantees can be judged from its history, so “potholes check {}” cannot \
             confirm them",
            path.display()
        ));
    }
    let has_extension = |ending: &str| path.extension().is_some_and(|end| end.eq_ignore_ascii_case(ending));
    let form = match (has_extension("edn"), has_extension("json")) {
        (true, _) => OutputFormat::Edn,
        (_, true) => OutputFormat::Json,
        _ => OutputFormat::JsonLines,
    };
    atomic_write::write_records_atomically(path, |writer| {
        ::check::write::write_history_file(&file, form, writer)
    })
}
